/**
 * A second catalog, simple on purpose: a list of incarnations, prefixes that are compared with each other as text,
 * no keys, no counters, no encodings. The property tests compare the real one with it.
 */
import type {
  Policy,
  Command,
  CommandEnvelope,
  StreamState,
} from '../../../../../src/service/catalog/types.js';

interface Incarnation {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
  readonly prefix: string;
  state: StreamState | 'DRAINING' | 'FORGOTTEN';
  revision: number;
  /** A counter: the current incarnation of a name is the one that became ACTIVE last. */
  activation: number;
  purgeAfterMs: number;
  reusableAfterMs: number;
  paused: boolean;
  tombstone: number;
  drain: number;
  emptied: number | undefined;
  wasEmptied: boolean;
  discards: boolean;
  progress: string;
  totals: [objects: number, bytes: number, attempts: number];
  nextSweepMs: number;
  sweeps: number;
  /** By how much the grace period began late. Absent: there is none, or an admin has ended it. */
  lagMs?: number | undefined;
  heldSinceMs: number | undefined;
  /** The time of each hold, by its reason. */
  readonly holds: Map<string, number>;
  approval: 'not needed' | 'awaited' | 'given';
}

interface ModelSession {
  readonly id: number;
  readonly openedRevision: number;
  readonly ttlMs: number;
  readonly uploadDeadlineMs: number;
  /** Undefined while OPEN. */
  settledAfterMs: number | undefined;
}

/** The reason of a refusal; otherwise whether something changed, and the incarnation in the answer. */
export type ModelAnswer = string | { readonly changed: boolean; readonly incarnation: number | undefined };

export class ModelCatalog {
  readonly incarnations: Incarnation[] = [];
  sessions: ModelSession[] = [];
  #nowMs = 0;
  #clusterUid = '';
  #featureLevel = 0;
  #bucket: string | undefined;
  #paused = false;
  #activations = 0;
  #policy: Policy | undefined;
  #policyIndex = 0;
  /** The tombstones that the budget has counted when they were set, and at their points of no return. No log lasts an hour. */
  readonly #ordered = new Set<number>();
  readonly #passed = new Set<number>();
  readonly #requests = new Map<string, { command: string; answer: ModelAnswer }>();

  apply({ command, requestId, stampMs }: CommandEnvelope, index: number): ModelAnswer {
    this.#nowMs = Math.max(this.#nowMs, stampMs);
    // The digest of a request leaves out fields that were added to its command later.
    const text = JSON.stringify(command.kind === 'releaseHold' ? { ...command, reason: undefined } : command);
    const known = requestId === undefined ? undefined : this.#requests.get(requestId);
    if (requestId !== undefined && known !== undefined) {
      if (known.command !== text) return 'INVALID_ARGUMENT';
      if (typeof known.answer === 'string') return known.answer;
      if (command.kind.endsWith('Session')) return { changed: false, incarnation: undefined };
      const stream = this.incarnations.find(
        ({ incarnation, state }) =>
          incarnation === (known.answer as { incarnation: number }).incarnation && state !== 'FORGOTTEN',
      );
      return { changed: false, incarnation: stream?.incarnation };
    }
    const answer = this.#execute(command, index);
    if (requestId !== undefined) this.#requests.set(requestId, { command: text, answer });
    return answer;
  }

  #execute(command: Command, index: number): ModelAnswer {
    const isGuard = ['holdStream', 'releaseHold', 'approvePurge', 'endGracePeriod', 'setPolicy'].includes(
      command.kind,
    );
    if (isGuard && this.#featureLevel === 0) return 'FEATURE_NOT_ENABLED';
    if (command.kind === 'createStream' || command.kind === 'adoptStream')
      return this.#create(command, index);
    if (command.kind === 'openSession') {
      this.sessions.push({
        id: index,
        openedRevision: command.coversEarlier ? 0 : index,
        ttlMs: command.ttlMs,
        uploadDeadlineMs: command.uploadDeadlineMs,
        settledAfterMs: undefined,
      });
      return { changed: true, incarnation: undefined };
    }
    if (command.kind === 'closeSession' || command.kind === 'expireSession') {
      const isSettled = command.kind === 'closeSession' && command.settled;
      return {
        changed: this.#endSession(command.sessionId, command.kind, isSettled),
        incarnation: undefined,
      };
    }
    if (command.kind === 'assignClusterUid') {
      const changed = this.#clusterUid === '';
      if (changed) this.#clusterUid = command.clusterUid;
      return { changed, incarnation: undefined };
    }
    if (command.kind === 'raiseFeatureLevel') {
      const changed = command.level > this.#featureLevel;
      this.#featureLevel = Math.max(command.level, this.#featureLevel);
      return { changed, incarnation: undefined };
    }
    if (command.kind === 'setPolicy') {
      const changed = JSON.stringify(command.policy) !== JSON.stringify(this.#policy);
      this.#policy = command.policy;
      if (changed) this.#policyIndex = index;
      return { changed, incarnation: undefined };
    }
    if (command.kind === 'recordAbsences') return { changed: true, incarnation: undefined };
    // The model's catalog is never outdated, and has no backups.
    if (command.kind === 'finishRecovery' || command.kind === 'raiseGeneration')
      return { changed: false, incarnation: undefined };
    if (command.kind === 'bindBucket') {
      const changed = command.replaces === this.#bucket && command.bucketId !== this.#bucket;
      if (changed) this.#bucket = command.bucketId;
      return { changed, incarnation: undefined };
    }
    if (command.kind === 'setPurgePaused' && command.name === undefined) {
      const changed = this.#paused !== command.paused;
      this.#paused = command.paused;
      return { changed, incarnation: undefined };
    }
    if ('name' in command) {
      const { tenant, name, incarnation } = command;
      const named = this.#kept().filter((stream) => stream.tenant === tenant && stream.name === name);
      const current = this.#current(tenant, name!);
      const stream =
        incarnation === undefined ? current : named.find((one) => one.incarnation === incarnation);
      if (command.kind === 'markDeleted') {
        if (stream === undefined && current === undefined) {
          return command.allowMissing ? { changed: false, incarnation: undefined } : 'STREAM_NOT_FOUND';
        }
        if (stream === undefined || (current !== undefined && stream !== current))
          return 'INCARNATION_MISMATCH';
      }
      if (stream === undefined) return current === undefined ? 'STREAM_NOT_FOUND' : 'INCARNATION_MISMATCH';
      return this.#onIncarnation(stream, command, index);
    }
    const stream = this.#kept().find(({ incarnation }) => incarnation === command.incarnation);
    if (stream !== undefined) return this.#onIncarnation(stream, command, index);
    return command.kind === 'forgetStream' ? { changed: false, incarnation: undefined } : 'STREAM_NOT_FOUND';
  }

  #endSession(id: number, kind: string, isSettled: boolean): boolean {
    const session = this.sessions.find((one) => one.id === id);
    if (session === undefined) return false;
    const { settledAfterMs } = session;
    const isOver = settledAfterMs !== undefined && kind === 'expireSession' && this.#nowMs > settledAfterMs;
    if (isSettled || isOver) {
      this.sessions = this.sessions.filter((one) => one !== session);
      return true;
    }
    const leaseMs = kind === 'closeSession' ? session.ttlMs : 0;
    session.settledAfterMs ??= this.#nowMs + leaseMs + session.uploadDeadlineMs;
    return settledAfterMs === undefined;
  }

  /** Reassigned to a later incarnation of the same prefix, or to a stream that is not PURGED and overlaps it. */
  #isTakenOver({ prefix, incarnation }: Incarnation): boolean {
    return this.incarnations.some((other) => {
      if (other.prefix === prefix) return other.incarnation > incarnation;
      const isLive = other.state !== 'PURGED' && other.state !== 'FORGOTTEN';
      return isLive && (other.prefix.startsWith(prefix) || prefix.startsWith(other.prefix));
    });
  }

  #create(command: Extract<Command, { kind: 'createStream' | 'adoptStream' }>, index: number): ModelAnswer {
    const { tenant, name } = command;
    const standard = `${tenant === '' ? '' : `${tenant}/`}${name}/${index}/`;
    const prefix = command.prefix === undefined ? standard : command.prefix;
    const reasons = new Set<string>();
    for (const stream of this.#kept()) {
      const isSame = stream.tenant === tenant && stream.name === name;
      if (isSame && stream.state === 'ACTIVE') return 'STREAM_EXISTS';
      if (!prefix.startsWith(stream.prefix) && !stream.prefix.startsWith(prefix)) continue;
      if (stream.state === 'PURGED') {
        if (stream.reusableAfterMs > this.#nowMs) reasons.add('PURGE_PENDING');
        continue;
      }
      const isEqual = stream.prefix === prefix;
      const isAbove = !isEqual && prefix.startsWith(stream.prefix);
      const willPass = stream.state !== 'ACTIVE' && (isEqual || (isAbove && isSame));
      reasons.add(willPass ? 'PURGE_PENDING' : 'PREFIX_OVERLAP');
    }
    // If several conflict, either reason is true. The model does not determine which one is reported.
    if (reasons.size > 1) return 'PREFIX_OVERLAP or PURGE_PENDING';
    for (const reason of reasons) return reason;
    const isDead = command.kind === 'adoptStream' && command.state === 'DELETED';
    const stream: Incarnation = {
      tenant,
      name,
      incarnation: index,
      prefix,
      state: isDead ? 'DELETED' : 'ACTIVE',
      revision: index,
      activation: ++this.#activations,
      purgeAfterMs: 0,
      tombstone: 0,
      drain: 0,
      emptied: undefined,
      wasEmptied: false,
      discards: false,
      nextSweepMs: 0,
      sweeps: 0,
      reusableAfterMs: 0,
      paused: false,
      progress: '',
      totals: [0, 0, 0],
      heldSinceMs: undefined,
      holds: new Map(),
      approval: 'not needed',
    };
    this.incarnations.push(stream);
    if (isDead) this.#delete(stream, command.gracePeriodMs, index);
    return { changed: true, incarnation: index };
  }

  #delete(incarnation: Incarnation, gracePeriodMs: number, index: number): void {
    incarnation.purgeAfterMs = this.#nowMs + Math.max(gracePeriodMs, this.#policy?.minGracePeriodMs ?? 0);
    incarnation.tombstone = index;
    incarnation.lagMs = incarnation.purgeAfterMs > this.#nowMs ? 0 : undefined;
    incarnation.approval = 'not needed';
    this.#charge(this.#ordered, incarnation);
  }

  /** False: the incarnation has to wait for approval. */
  #charge(counted: Set<number>, incarnation: Incarnation): boolean {
    const max = this.#policy?.purgesPerHourMax;
    if (max === undefined || incarnation.approval === 'given') return true;
    if (counted.size >= max) incarnation.approval = 'awaited';
    else counted.add(incarnation.tombstone);
    return incarnation.approval !== 'awaited';
  }

  #onIncarnation(stream: Incarnation, command: Command, index: number): ModelAnswer {
    const done = (changed: boolean): ModelAnswer => ({ changed, incarnation: stream.incarnation });
    const moveTo = (state: Incarnation['state']): ModelAnswer => {
      stream.state = state;
      stream.revision = index;
      return done(true);
    };
    if ((command.kind === 'approvePurge' || command.kind === 'endGracePeriod') && stream.state !== 'DELETED')
      return stream.state === 'ACTIVE' ? 'STREAM_NOT_DELETED' : done(false);
    const isHeld = stream.heldSinceMs !== undefined;
    if (
      'ifRevision' in command &&
      command.ifRevision !== undefined &&
      command.ifRevision !== stream.revision
    ) {
      return 'ETAG_MISMATCH';
    }
    switch (command.kind) {
      case 'markDeleted':
        if (stream.state !== 'ACTIVE') return done(false);
        if (isHeld) return 'STREAM_HELD';
        this.#delete(stream, command.gracePeriodMs, index);
        stream.progress = '';
        stream.totals = [0, 0, 0];
        return moveTo('DELETED');
      case 'undelete': {
        if (stream.state === 'ACTIVE') return 'STREAM_NOT_DELETED';
        if (stream.state !== 'DELETED') return 'PURGE_STARTED';
        if (this.#current(stream.tenant, stream.name)?.state === 'ACTIVE') return 'STREAM_EXISTS';
        stream.activation = ++this.#activations;
        stream.paused = false;
        stream.discards = false;
        if (stream.approval === 'not needed' && stream.tombstone > this.#policyIndex)
          this.#ordered.delete(stream.tombstone);
        return moveTo('ACTIVE');
      }
      case 'beginDrain':
        if (stream.state === 'ACTIVE') return 'STREAM_NOT_DELETED';
        if (stream.state === 'DRAINING' || stream.state === 'PURGING') return done(false);
        if (stream.state === 'PURGED') return 'PURGE_STARTED';
        if (this.#nowMs < stream.purgeAfterMs) return 'PURGE_PENDING';
        if (isHeld) return 'STREAM_HELD';
        if (stream.paused || this.#paused || stream.approval === 'awaited') return 'PURGE_PENDING';
        if (!this.#charge(this.#passed, stream)) return done(true);
        stream.drain = index;
        return moveTo('DRAINING');
      case 'beginPurge':
        if (stream.state === 'ACTIVE') return 'STREAM_NOT_DELETED';
        if (stream.state === 'PURGING') return done(false);
        if (stream.state === 'PURGED') return 'PURGE_STARTED';
        if (stream.state === 'DELETED' || command.drainRevision !== stream.drain) return 'PURGE_PENDING';
        if (isHeld) return 'STREAM_HELD';
        if (stream.paused || this.#paused) return 'PURGE_PENDING';
        stream.progress = 'RUNNING,,0';
        return moveTo('PURGING');
      case 'beginPurgeUndrained':
        if (stream.state === 'ACTIVE') return 'STREAM_NOT_DELETED';
        if (stream.state === 'PURGING') return done(false);
        if (stream.state === 'PURGED') return 'PURGE_STARTED';
        if (stream.state === 'DRAINING') return 'PURGE_PENDING';
        if (this.#nowMs < stream.purgeAfterMs) return 'PURGE_PENDING';
        if (![undefined, stream.tombstone].includes(command.tombstoneRevision)) return 'PURGE_PENDING';
        if (isHeld) return 'STREAM_HELD';
        if (stream.paused || this.#paused || stream.approval === 'awaited') return 'PURGE_PENDING';
        if (!this.#charge(this.#passed, stream)) return done(true);
        stream.progress = 'RUNNING,,0';
        return moveTo('PURGING');
      case 'recordPurgeProgress': {
        if (stream.state === 'ACTIVE') return 'STREAM_NOT_DELETED';
        if (stream.state === 'DELETED' || stream.state === 'DRAINING') return 'PURGE_PENDING';
        if (stream.state === 'PURGED') return 'PURGE_STARTED';
        const nextMs = command.phase === 'RUNNING' ? undefined : command.nextAttemptTimeMs;
        const before = JSON.stringify([stream.progress, stream.totals, stream.emptied]);
        stream.wasEmptied ||= stream.emptied !== undefined && this.#featureLevel >= 41;
        stream.emptied = undefined;
        stream.progress = `${command.phase},${command.lastError ?? ''},${nextMs ?? 0}`;
        stream.totals = [
          Math.max(stream.totals[0], command.objectsDeleted),
          Math.max(stream.totals[1], command.bytesDeleted),
          Math.max(stream.totals[2], command.attempts),
        ];
        return done(JSON.stringify([stream.progress, stream.totals, stream.emptied]) !== before);
      }
      case 'markEmptied':
        if (stream.state === 'ACTIVE') return 'STREAM_NOT_DELETED';
        if (stream.state === 'DELETED' || stream.state === 'DRAINING') return 'PURGE_PENDING';
        if (stream.state === 'PURGED') return 'PURGE_STARTED';
        if (stream.emptied === undefined && !stream.wasEmptied && this.#featureLevel >= 42)
          stream.discards = false;
        stream.emptied = index;
        stream.progress = 'RUNNING,,0';
        stream.totals[0] = Math.max(stream.totals[0], command.objectsDeleted);
        stream.totals[1] = Math.max(stream.totals[1], command.bytesDeleted);
        return moveTo('PURGING');
      case 'markPurged':
        if (stream.state === 'ACTIVE') return 'STREAM_NOT_DELETED';
        if (stream.state === 'DELETED' || stream.state === 'DRAINING') return 'PURGE_PENDING';
        if (stream.state === 'PURGED') return done(false);
        if (isHeld) return 'STREAM_HELD';
        stream.reusableAfterMs = command.reusableAfterMs;
        stream.nextSweepMs = command.nextSweepTimeMs ?? 0;
        stream.emptied = undefined;
        return moveTo('PURGED');
      case 'beginSweep': {
        if (stream.state === 'ACTIVE') return 'STREAM_NOT_DELETED';
        if (stream.state !== 'PURGED') return 'PURGE_PENDING';
        if (stream.nextSweepMs === 0) return done(false);
        if (stream.paused || this.#paused) return 'PURGE_PENDING';
        if (this.#isTakenOver(stream)) return 'PREFIX_OVERLAP';
        const isLater = command.reusableAfterMs > stream.reusableAfterMs;
        if (isLater) stream.reusableAfterMs = command.reusableAfterMs;
        return done(isLater);
      }
      case 'recordSweep':
        if (stream.state === 'ACTIVE') return 'STREAM_NOT_DELETED';
        if (stream.state !== 'PURGED') return 'PURGE_PENDING';
        if (stream.nextSweepMs === 0 || this.#nowMs < stream.nextSweepMs) return done(false);
        stream.nextSweepMs = command.nextSweepTimeMs ?? 0;
        stream.sweeps++;
        return done(true);
      case 'forgetStream':
        if (stream.state === 'ACTIVE') return 'STREAM_NOT_DELETED';
        if (stream.state !== 'PURGED' || this.#nowMs < stream.reusableAfterMs) return 'PURGE_PENDING';
        if (stream.nextSweepMs !== 0) return 'PURGE_PENDING';
        return moveTo('FORGOTTEN');
      case 'retryPurge': {
        if (stream.state === 'ACTIVE') return 'STREAM_NOT_DELETED';
        const isPurged = stream.state === 'DRAINING' || stream.state === 'PURGING';
        if (!isPurged && !(stream.state === 'DELETED' && this.#featureLevel > 0))
          return command.discardNewWrites ? 'PURGE_PENDING' : done(false);
        if (isHeld && command.discardNewWrites) return 'STREAM_HELD';
        const before = `${stream.progress} ${stream.discards}`;
        stream.discards ||= command.discardNewWrites;
        if (stream.state === 'PURGING') {
          const lastError = stream.progress.split(',')[1] ?? '';
          stream.progress = `RUNNING,${lastError},0`;
        }
        return done(`${stream.progress} ${stream.discards}` !== before);
      }
      case 'setPurgePaused': {
        if (stream.state === 'ACTIVE') return 'STREAM_NOT_DELETED';
        const changed = stream.paused !== command.paused;
        stream.paused = command.paused;
        return done(changed);
      }
      case 'holdStream':
        if (stream.state === 'PURGED') return 'PURGE_STARTED';
        if (stream.holds.has(command.reason)) return done(false);
        stream.holds.set(command.reason, this.#nowMs);
        stream.heldSinceMs ??= this.#nowMs;
        return done(true);
      case 'releaseHold': {
        if (!isHeld) return done(false);
        const [first, second] = stream.holds.keys();
        if (!stream.holds.delete(command.reason ?? (second === undefined ? first! : '')))
          return 'STREAM_HELD';
        const [nextMs] = stream.holds.values();
        if (stream.state === 'DELETED' && stream.purgeAfterMs > stream.heldSinceMs!)
          stream.purgeAfterMs += (nextMs ?? this.#nowMs) - stream.heldSinceMs!;
        stream.heldSinceMs = nextMs;
        return done(true);
      }
      case 'endGracePeriod': {
        if (isHeld) return 'STREAM_HELD';
        const isRecordedLate = stream.lagMs !== undefined && this.#featureLevel >= 47;
        const changed = stream.purgeAfterMs > this.#nowMs || isRecordedLate;
        if (changed)
          Object.assign(stream, {
            purgeAfterMs: Math.min(stream.purgeAfterMs, this.#nowMs),
            lagMs: undefined,
          });
        return done(changed);
      }
      case 'correctDeleteTime': {
        if (stream.state === 'ACTIVE') return 'STREAM_NOT_DELETED';
        const delayMs = command.deleteLagMs! - (stream.lagMs ?? Infinity);
        if (stream.state !== 'DELETED' || command.tombstoneRevision !== stream.tombstone || delayMs <= 0)
          return done(false);
        stream.purgeAfterMs += delayMs;
        stream.lagMs = command.deleteLagMs;
        return done(true);
      }
      case 'approvePurge': {
        const changed = stream.approval !== 'given';
        stream.approval = 'given';
        return done(changed);
      }
      default:
        throw new Error(`no incarnation is needed for ${command.kind}`);
    }
  }

  #kept(): Incarnation[] {
    return this.incarnations.filter(({ state }) => state !== 'FORGOTTEN');
  }

  /** Undefined if the incarnation that was ACTIVE last is forgotten, even if older ones exist. */
  #current(tenant: string, name: string): Incarnation | undefined {
    const named = this.incarnations.filter(
      (incarnation) => incarnation.tenant === tenant && incarnation.name === name,
    );
    const last = named.sort((a, b) => b.activation - a.activation)[0];
    return last?.state === 'FORGOTTEN' ? undefined : last;
  }
}
