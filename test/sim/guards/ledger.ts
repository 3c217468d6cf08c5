/**
 * The oracle's own account of one cluster: who ordered what, and which guards stood in the way. It is kept from the commands that
 * changed something, and not from the records that apply wrote. Each method returns why a step was not allowed, or undefined.
 */
import type { LifecycleState } from '../../../src/service/catalog/lifecycle.js';
import type {
  Policy,
  AdoptStream,
  Command,
  MarkDeleted,
  Pause,
  SetPurgePaused,
  StreamRecord,
} from '../../../src/service/catalog/types.js';
import { hasRight } from './principals.js';

export interface Order {
  readonly by: string | undefined;
  /** In true time. A decision to discard new writes renews it. */
  orderedMs: number;
  /** The end of the grace period, in committed time. */
  dueMs: number;
  /** It took a place of the budget when it was given. */
  isCounted: boolean;
  isOverBudget: boolean;
  approvedBy?: string | undefined;
  /** The index of its entry. */
  readonly revision: number;
  graceEndedBy?: string | undefined;
}

export interface Incarnation {
  readonly incarnation: number;
  readonly tenant: string;
  readonly name: string;
  readonly prefix: string;
  /** Who gave it the prefix. */
  readonly createdBy: string | undefined;
  state: LifecycleState;
  order: Order | undefined;
  heldSinceMs: number | undefined;
  holdReasons: readonly string[];
  isPaused: boolean;
  /** What the catalog must say about its pause. */
  pauseNote?: Pause | undefined;
  /** A person has paused it after a recovery had. */
  laterPauseNote?: Pause | undefined;
  /** Objects and versions that its purge has removed from the bucket. */
  removed: number;
  /** Objects that a node of the log system has removed since the point of no return. */
  removedByNode: number;
  /** Deletes that the store confirmed without carrying them out. */
  falselyConfirmed: number;
}

interface Account {
  readonly incarnations: Map<number, Incarnation>;
  policy: Policy | undefined;
  pause: 'none' | 'ordered' | 'restore';
  pauseNote?: Pause | undefined;
  /** From the resume of a restored cluster to the finish. */
  isRecovering?: true;
  /** Points of no return without approval while there was a budget. No run lasts an hour. */
  passed: number;
  nowMs: number;
}

export class Ledger {
  readonly #account: Account;

  constructor(
    account: Account = { incarnations: new Map(), policy: undefined, pause: 'none', passed: 0, nowMs: 0 },
  ) {
    this.#account = account;
  }

  get incarnations(): readonly Incarnation[] {
    return [...this.#account.incarnations.values()];
  }

  incarnation(incarnation: number): Incarnation | undefined {
    return this.#account.incarnations.get(incarnation);
  }

  /** What the catalog must say about the pause of all purges. */
  get pauseNote(): Pause | undefined {
    return this.#account.pauseNote;
  }

  /** The account of a cluster that is restored from a backup of this moment. */
  restored(): Ledger {
    return new Ledger({ ...structuredClone(this.#account), pause: 'restore', isRecovering: true });
  }

  /** Called for every committed command, before {@link changed}. */
  stamped(stampMs: number): void {
    this.#account.nowMs = Math.max(this.#account.nowMs, stampMs);
  }

  /** `stream`: the one that the command changed. Only its identity, state and revision are read. */
  changed(command: Command, stream: StreamRecord | undefined, trueMs: number): string | undefined {
    if (stream === undefined) return this.#clusterChanged(command);
    const { incarnation, tenant, name, prefix } = stream;
    const by = 'by' in command ? command.by : undefined;
    const fresh = {
      state: 'ACTIVE',
      order: undefined,
      heldSinceMs: undefined,
      holdReasons: [],
      isPaused: false,
      removed: 0,
      removedByNode: 0,
      falselyConfirmed: 0,
    } as const;
    const record = this.incarnation(incarnation) ?? {
      incarnation,
      tenant,
      name,
      prefix,
      createdBy: by,
      ...fresh,
    };
    this.#account.incarnations.set(incarnation, record);
    // The leader itself adopts a new stream that a sweep finds below a purged prefix.
    const isOwnAdoption =
      command.kind === 'adoptStream' &&
      command.state === 'ACTIVE' &&
      by === undefined &&
      this.incarnations.some((each) => each.prefix === prefix && each.state === 'PURGED');
    const role = isOwnAdoption ? undefined : ROLE_FOR[command.kind];
    if (role !== undefined && !hasRight(by, role, tenant)) return `${by} has no right to it`;
    return this.#incarnationChanged(record, command, stream, trueMs);
  }

  #clusterChanged(command: Command): string | undefined {
    const account = this.#account;
    if (command.kind === 'setPolicy') {
      account.policy = command.policy;
      return hasRight(command.by, 'admin', undefined) ? undefined : `${command.by} has no right to it`;
    }
    if (command.kind === 'finishRecovery') delete account.isRecovering;
    if (command.kind !== 'setPurgePaused') return undefined;
    const endsRestore = account.pause === 'restore' && !command.paused;
    if (endsRestore) account.isRecovering = true;
    const role = endsRestore && account.policy !== undefined ? 'admin' : 'operator';
    // The end of a restore leaves a person's pause, and such a pause does not end the restore.
    if (!endsRestore) account.pauseNote = this.#noteOf(command);
    if (endsRestore || account.pause !== 'restore')
      account.pause = command.paused || account.pauseNote !== undefined ? 'ordered' : 'none';
    return hasRight(command.by, role, undefined) ? undefined : `${command.by} has no right to it`;
  }

  #noteOf({ paused, by, reason = '' }: SetPurgePaused): Pause | undefined {
    const { nowMs } = this.#account;
    if (!paused) return undefined;
    return { reason, ...(by === undefined ? {} : { by }), timeMs: nowMs };
  }

  #isPausedByRecovery(): boolean {
    const { pause, isRecovering } = this.#account;
    return pause === 'restore' || isRecovering === true;
  }

  #incarnationChanged(
    incarnation: Incarnation,
    command: Command,
    { state, revision }: StreamRecord,
    trueMs: number,
  ): string | undefined {
    const { nowMs } = this.#account;
    const { order, heldSinceMs } = incarnation;
    switch (command.kind) {
      case 'adoptStream':
      case 'markDeleted':
        if (command.kind === 'adoptStream' && command.state !== 'DELETED') return undefined;
        if (this.#isPausedByRecovery()) {
          const reason =
            'it was deleted during a recovery, and may have data that is newer than the lost delete';
          Object.assign(incarnation, { isPaused: true, pauseNote: { reason, timeMs: nowMs } });
        }
        return this.#order(incarnation, command, revision, trueMs);
      case 'undelete':
        Object.assign(incarnation, {
          state: 'ACTIVE',
          order: undefined,
          isPaused: false,
          pauseNote: undefined,
          laterPauseNote: undefined,
        });
        return undefined;
      case 'holdStream':
        incarnation.heldSinceMs ??= nowMs;
        incarnation.holdReasons = [...incarnation.holdReasons, command.reason];
        return undefined;
      case 'releaseHold':
        if (command.reason === undefined && incarnation.holdReasons.length > 1)
          return 'it does not say which hold ends';
        incarnation.holdReasons = incarnation.holdReasons.filter(
          (reason) => reason !== (command.reason ?? reason),
        );
        if (incarnation.holdReasons.length > 0) return undefined;
        if (incarnation.state === 'DELETED' && order!.dueMs > heldSinceMs!)
          order!.dueMs += nowMs - heldSinceMs!;
        incarnation.heldSinceMs = undefined;
        return undefined;
      case 'approvePurge':
        order!.approvedBy = command.by;
        return command.by === order!.by ? `${command.by} approves its own delete` : undefined;
      case 'endGracePeriod':
        if (heldSinceMs !== undefined) return 'the stream is held';
        if (command.ifRevision !== order!.revision)
          return `${command.by} has not seen delete ${order!.revision}`;
        Object.assign(order!, { dueMs: nowMs, graceEndedBy: command.by });
        return command.by === order!.by ? `${command.by} ends the grace period of its own delete` : undefined;
      case 'setPurgePaused':
        // A resume ends only the oldest pause.
        if (command.paused && incarnation.isPaused) incarnation.laterPauseNote = this.#noteOf(command);
        else {
          const pauseNote = this.#noteOf(command) ?? incarnation.laterPauseNote;
          Object.assign(incarnation, {
            isPaused: pauseNote !== undefined,
            pauseNote,
            laterPauseNote: undefined,
          });
        }
        return undefined;
      case 'retryPurge': {
        if (!command.discardNewWrites) return undefined;
        order!.orderedMs = trueMs;
        const isAllowed =
          this.#account.policy === undefined || hasRight(command.by, 'admin', incarnation.tenant);
        return isAllowed ? undefined : `${command.by} discards new writes although there is a policy`;
      }
      case 'beginDrain':
        // Otherwise the budget has stopped it.
        return state === 'PURGING' ? this.#pointOfNoReturn(incarnation, order!) : undefined;
      case 'beginPurge':
        incarnation.state = 'PURGING';
        return this.#obstacle(incarnation);
      case 'beginSweep':
        return this.#obstacle(incarnation);
      case 'markPurged':
        incarnation.state = 'PURGED';
        return heldSinceMs === undefined ? undefined : 'the stream is held';
      default:
        return undefined;
    }
  }

  #order(
    incarnation: Incarnation,
    command: MarkDeleted | AdoptStream,
    revision: number,
    orderedMs: number,
  ): string | undefined {
    const { policy, nowMs } = this.#account;
    const askedMs =
      (command.usesDefaultGrace ? policy?.defaultGracePeriodMs : undefined) ?? command.gracePeriodMs;
    const dueMs = nowMs + Math.max(askedMs, policy?.minGracePeriodMs ?? 0);
    const budget = policy?.purgesPerHourMax;
    const isOverBudget =
      this.incarnations.filter(({ order }) => order?.isCounted).length >= (budget ?? Infinity);
    const isCounted = budget !== undefined && !isOverBudget;
    incarnation.state = 'DELETED';
    incarnation.order = { by: command.by, revision, orderedMs, dueMs, isCounted, isOverBudget };
    return incarnation.heldSinceMs === undefined ? undefined : 'the stream is held';
  }

  #pointOfNoReturn(incarnation: Incarnation, { dueMs, approvedBy, isOverBudget }: Order): string | undefined {
    const account = this.#account;
    const budget = account.policy?.purgesPerHourMax;
    incarnation.state = 'DRAINING';
    if (account.nowMs < dueMs) return `${dueMs - account.nowMs} ms of the grace period are left`;
    if (approvedBy === undefined && isOverBudget)
      return 'it was ordered over the budget, and nobody approved';
    if (approvedBy === undefined && budget !== undefined && ++account.passed > budget)
      return `it is number ${account.passed} without approval, and the budget is ${budget}`;
    return this.#obstacle(incarnation);
  }

  #obstacle({ heldSinceMs, isPaused }: Incarnation): string | undefined {
    if (heldSinceMs !== undefined) return 'the stream is held';
    return isPaused || this.#account.pause !== 'none' ? 'purges are paused' : undefined;
  }
}

/** The least role for the commands of callers. */
const ROLE_FOR: Readonly<Partial<Record<Command['kind'], Parameters<typeof hasRight>[1]>>> = {
  createStream: 'ingest',
  adoptStream: 'operator',
  markDeleted: 'operator',
  undelete: 'operator',
  holdStream: 'operator',
  retryPurge: 'operator',
  setPurgePaused: 'operator',
  releaseHold: 'admin',
  approvePurge: 'admin',
  endGracePeriod: 'admin',
};
