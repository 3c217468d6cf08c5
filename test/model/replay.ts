/**
 * A run of the real system as a run of the model: any number of incarnations, sessions and requests, each driven through
 * the states of the model by what was seen of it, each step asked of the same guards as the search asks. A step
 * that the model does not allow is answered with why; so is a catalog that ends up in another state than the model.
 *
 * Where a run shows less than the model knows, the step is taken for allowed: leases, deadlines and outcomes of
 * uploads are known to their holders alone, and are asked about where their effect is seen.
 */
import { lifecycleStateOf, type LifecycleState } from '../../src/service/catalog/lifecycle.js';
import type {
  Policy,
  AdoptStream,
  BeginPurge,
  BeginPurgeUndrained,
  Command,
  CommandResult,
  CreateStream,
  Incarnation,
  MarkDeleted,
  Revision,
  SessionId,
  StreamRecord,
} from '../../src/service/catalog/types.js';
import { ReplayedIncarnation, ReplayedIncarnations } from './replayed-incarnations.js';
import { ReplayedSessions, type SeenReports } from './replayed-sessions.js';
import { ALL_RULES } from './rules.js';
import * as may from './guards.js';

export interface SeenCommit {
  readonly index: number;
  readonly stampMs: number;
  readonly command: Command;
  readonly result: CommandResult;
}

export interface SeenProposal {
  readonly command: Command;
  /** The incarnation as applied where the proposer runs. */
  readonly seen: LifecycleState;
  /** Of markPurged: what listings since its last delete have shown. */
  readonly proof: may.Proof;
  /** What sessions have reported to this leader; undefined: not seen. */
  readonly reports: SeenReports | undefined;
}

export interface SeenDelete {
  readonly keys: readonly string[];
  readonly isConfirmed: boolean;
  /** An incarnation as applied where the purger runs. */
  readonly seen: (incarnation: Incarnation) => LifecycleState;
  /**
   * P12: the metadata below its prefix was looked at since the quorum round trip, or need not be: an operator has said to
   * discard what was written since. What the look has found is the purger's to judge.
   */
  readonly isLookedAt: (incarnation: Incarnation) => boolean;
  readonly expiresAtMs: number;
}

/** An upload that `guard` lets begin. */
export interface SeenUpload {
  readonly sessionId: SessionId;
  readonly incarnation: Incarnation;
  /** Every change up to here had been seen by the node. */
  readonly viewRevision: Revision;
}

/** P13. */
const STOPPED_BY_HOLD: ReadonlySet<Command['kind']> = new Set([
  'markDeleted',
  'beginDrain',
  'beginPurge',
  'markPurged',
]);

export class Replay {
  readonly #incarnations = new ReplayedIncarnations();
  readonly #sessions = new ReplayedSessions();
  /** By {@link proposalKey}: what its proposers knew. */
  readonly #proposals = new Map<string, SeenProposal[]>();
  /** By key: the incarnations for which a delete of it was sent. */
  readonly #sent = new Map<string, Set<Incarnation>>();
  #nowMs = 0;
  #policy: Policy | undefined;

  // -------------------------------------------------------------------------------- the log

  committed({ index, stampMs, command, result }: SeenCommit): may.Verdict {
    this.#nowMs = Math.max(this.#nowMs, stampMs); // C3
    if (!result.ok || !result.changed) return undefined;
    if (this.#sessions.takes(command)) return this.#sessions.committed(index, this.#nowMs, command);
    if (command.kind === 'setPolicy') this.#policy = command.policy;
    const { stream } = result;
    if (stream === undefined) return undefined;
    return this.#step(index, command, stream) ?? this.#differs(command, stream);
  }

  #step(index: number, command: Command, stream: StreamRecord): may.Verdict {
    if (command.kind === 'createStream' || command.kind === 'adoptStream')
      return this.#create(index, command, stream);
    const record = this.#incarnations.get(stream.incarnation);
    if (record === undefined) return `incarnation ${stream.incarnation} was never created`;
    const { state } = record;
    const isHeld = record.heldSinceMs !== undefined;
    const stopped = may.advance({ stop: isHeld ? 'hold' : undefined }, ALL_RULES);
    if (stopped !== undefined && STOPPED_BY_HOLD.has(command.kind)) return stopped;
    switch (command.kind) {
      case 'holdStream':
        return took(undefined, () => (record.heldSinceMs = this.#nowMs));
      case 'releaseHold':
        return took(undefined, () => record.released(this.#nowMs));
      case 'endGracePeriod':
        if (state !== 'DELETED' || isHeld)
          return 'only a DELETED stream without a hold has a grace period to end';
        return took(undefined, () => (record.purgeAfterMs = this.#nowMs));
      case 'markDeleted':
        return took(may.markDeleted({ state }), () => record.tombstoned(index, this.#purgeAfterMs(command)));
      case 'undelete': {
        const nameIsActive = this.#incarnations.activeOf(record) !== undefined;
        return took(may.undelete({ state, nameIsActive }, ALL_RULES), () => record.becomes('ACTIVE', index));
      }
      case 'beginDrain': {
        // Over the budget, the entry only marks the stream.
        if (stream.state === 'DELETED' && stream.awaitsApproval) return undefined;
        const graceOver = this.#nowMs >= record.purgeAfterMs;
        return took(may.beginDrain({ state, graceOver }, ALL_RULES), () => record.draining(index));
      }
      case 'beginPurge':
        return took(this.#mayBegin(record, command), () => record.becomes('PURGING', index));
      case 'beginPurgeUndrained':
        if (stream.state === 'DELETED' && stream.awaitsApproval) return undefined;
        return took(this.#mayBeginUndrained(record, command), () => record.becomes('PURGING', index));
      case 'markPurged':
        if (!this.#proposals.has(proposalKey(command))) return 'no purger has proposed it';
        return took(may.markPurged({ state }), () => record.purged(index, command.reusableAfterMs));
      case 'beginSweep': {
        const prefixIsFree = this.#incarnations.ownerOver(record.prefix) === undefined;
        return took(may.beginSweep({ state, prefixIsFree }), () =>
          record.fencedUntil(command.reusableAfterMs),
        );
      }
      case 'forgetStream': {
        const fencePassed = this.#nowMs >= record.reusableAfterMs;
        return took(may.forgetStream({ state, fencePassed }), () => record.becomes('ABSENT', index));
      }
      default:
        return undefined;
    }
  }

  #purgeAfterMs({ gracePeriodMs, usesDefaultGrace }: MarkDeleted | AdoptStream): number {
    const wantedMs = (usesDefaultGrace && this.#policy?.defaultGracePeriodMs) ?? gracePeriodMs;
    return this.#nowMs + Math.max(wantedMs, this.#policy?.minGracePeriodMs ?? 0);
  }

  #create(index: number, command: CreateStream | AdoptStream, { prefix }: StreamRecord): may.Verdict {
    const incarnation = new ReplayedIncarnation(index, command, prefix);
    const nameIsActive = this.#incarnations.activeOf(incarnation) !== undefined;
    const verdict = may.createStream({ nameIsActive, prefix: this.#prefixState(prefix) }, ALL_RULES);
    return took(verdict, () => {
      this.#incarnations.add(incarnation);
      if (command.kind === 'createStream' || command.state === 'ACTIVE') incarnation.becomes('ACTIVE', index);
      else incarnation.tombstoned(index, this.#purgeAfterMs(command));
    });
  }

  #prefixState(prefix: string): may.PrefixState {
    if (this.#incarnations.ownerOver(prefix) !== undefined) return 'owned';
    const isFenced = this.#incarnations
      .overlapping(prefix)
      .some(({ state, reusableAfterMs }) => state === 'PURGED' && reusableAfterMs > this.#nowMs);
    return isFenced ? 'fenced' : 'free';
  }

  /**
   * P3 is looked at here and not where the purge was proposed: what the proposer had applied by then comes before this entry,
   * so that a session that is still there was there for the proposer too.
   */
  #mayBegin(incarnation: ReplayedIncarnation, command: BeginPurge): may.Verdict {
    const { state, drain } = incarnation;
    const verdict = may.beginPurge({ state, sameDrain: command.drainRevision === drain });
    if (verdict !== undefined) return verdict;
    const proposals = this.#proposals.get(proposalKey(command));
    if (proposals === undefined) return 'no purger has proposed it';
    const verdicts = proposals.map(({ reports }) =>
      reports === undefined
        ? undefined
        : may.proposeBeginPurge(
            { seen: 'DRAINING', sessions: this.#sessions.waitedFor(incarnation, reports) },
            ALL_RULES,
          ),
    );
    return verdicts.includes(undefined) ? undefined : verdicts[0];
  }

  /** Of an older log: whom it waited for is not known any more. */
  #mayBeginUndrained(
    incarnation: ReplayedIncarnation,
    { tombstoneRevision }: BeginPurgeUndrained,
  ): may.Verdict {
    const graceOver = this.#nowMs >= incarnation.purgeAfterMs;
    const sameTombstone = tombstoneRevision === undefined || tombstoneRevision === incarnation.tombstone;
    return may.beginPurgeUndrained({ state: incarnation.state, graceOver, sameTombstone }, ALL_RULES);
  }

  #differs(command: Command, stream: StreamRecord): may.Verdict {
    const here = this.#incarnations.get(stream.incarnation)?.state;
    const there = lifecycleStateOf(stream);
    if (command.kind === 'forgetStream' || here === there) return undefined;
    return `the catalog has it ${there}, the model ${here ?? 'ABSENT'}`;
  }

  // -------------------------------------------------------------------------------- the purger

  proposed(proposal: SeenProposal): may.Verdict {
    const { command, seen, proof } = proposal;
    const key = proposalKey(command);
    this.#proposals.set(key, [...(this.#proposals.get(key) ?? []), proposal]);
    switch (command.kind) {
      case 'beginDrain':
        // A repetition changes nothing.
        if (seen === 'DRAINING' || seen === 'PURGING' || seen === 'ABSENT') return undefined;
        return may.proposeBeginDrain({ seen });
      case 'beginPurgeUndrained':
        return seen === 'ABSENT' ? undefined : 'it is of older logs, and begins a purge without a drain';
      case 'beginPurge':
        if (seen === 'PURGING' || seen === 'ABSENT') return undefined;
        return may.proposeBeginPurge({ seen, sessions: [] }, ALL_RULES);
      case 'markPurged':
        if (seen === 'PURGED') return undefined;
        return may.proposeMarkPurged({ seen, proof }, ALL_RULES);
      default:
        return undefined;
    }
  }

  deleteSent({ keys, isConfirmed, seen, isLookedAt, expiresAtMs }: SeenDelete): may.Verdict {
    for (const key of keys) {
      let verdict: may.Verdict = 'it belongs to no incarnation';
      for (const stream of this.#incarnations.owning(key)) {
        const looksDead = !stream.prefixReusable || isLookedAt(stream.incarnation);
        const facts = { seen: seen(stream.incarnation), isConfirmed, looksDead };
        const prefixIsFree = !this.#incarnations
          .overlapping(stream.prefix)
          .some((other) => other !== stream && isOwner(seen(other.incarnation)));
        const isFenced = !stream.prefixReusable || stream.reusableAfterMs > expiresAtMs;
        verdict =
          facts.seen === 'PURGED'
            ? may.sendSweep({ ...facts, prefixIsFree, isFenced }, ALL_RULES)
            : may.sendDelete(facts, ALL_RULES);
        if (verdict !== undefined) continue;
        const sentFor = this.#sent.get(key) ?? new Set();
        this.#sent.set(key, sentFor.add(stream.incarnation));
        break;
      }
      if (verdict !== undefined) return `delete of ${key}: ${verdict}`;
    }
    return undefined;
  }

  /** At the moment in which the store carries it out. Keys that are below no incarnation's prefix are nobody's business here. */
  deleteApplied(keys: readonly string[], storeMs: number): may.Verdict {
    for (const key of keys) {
      const owners = this.#incarnations.owning(key);
      if (owners.length === 0) continue;
      const living = owners.find(({ state }) => may.takesLivingObject({ state }));
      if (living !== undefined)
        return `${key} of incarnation ${living.incarnation} goes, which is ${living.state}`;
      const asked = owners.filter(({ incarnation }) => this.#sent.get(key)?.has(incarnation));
      if (asked.length === 0) return `${key} goes, and no purger has sent a delete of it`;
      // P11: what was sent for an incarnation dies before its prefix is anybody else's.
      const inTime = asked.some(
        ({ state, prefixReusable, reusableAfterMs }) =>
          state === 'PURGING' || !prefixReusable || storeMs < reusableAfterMs,
      );
      if (!inTime) return `${key} goes, and reusable_after of its prefix has passed`;
    }
    return undefined;
  }

  // -------------------------------------------------------------------------------- ingest nodes

  /** An upload begins. */
  guardAdmits({ sessionId, incarnation, viewRevision }: SeenUpload): may.Verdict {
    const session = this.#sessions.get(sessionId);
    if (session === undefined) return `session ${sessionId} is gone`;
    const facts = {
      seenActive: this.#incarnations.get(incarnation)?.wasActiveSince(viewRevision) === true,
      viewReachedOpening: viewRevision >= session.openedRevision,
      // A lease that is sure is one that no leader has taken for over.
      leaseIsSure: session.state === 'OPEN',
    };
    return may.guardAdmits(facts, ALL_RULES);
  }
}

/** A step, if it is allowed. */
function took(verdict: may.Verdict, effect: () => void): may.Verdict {
  if (verdict === undefined) effect();
  return verdict;
}

/** An incarnation that has its prefix. */
function isOwner(state: LifecycleState): boolean {
  return state !== 'ABSENT' && state !== 'PURGED';
}

function proposalKey(command: Command): string {
  const incarnation = 'incarnation' in command ? command.incarnation : undefined;
  const drain = command.kind === 'beginPurge' ? command.drainRevision : 0;
  return `${command.kind} ${incarnation} ${drain}`;
}
