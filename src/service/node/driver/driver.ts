/**
 * The one caller of the consensus core. Inputs gather during a turn of the event loop; then the core is
 * asked once for its effects, which go to the parts that carry them out:
 *
 *     inputs --> core --> Effects --+--> transport      sendNow
 *                                   +--> LogWriter      truncate, append, hard state; then sendAfterPersist
 *                                   +--> Applier        committed
 *                                   +--> Reads          readStates
 *                                   +--> Snapshots      snapshotsToSend
 *                                   +--> roleChanged    leader services, open proposals
 *                                   +--> contradiction, contradictedBy   the node stops serving; the leader's alarm
 *
 * These parts are {@link EffectPorts}. They report finished work as inputs (`persisted`, `applied`, ...). The driver
 * itself never waits.
 */
import type { RaftCore } from '../../raft/core.js';
import type {
  Contradiction,
  Effects,
  Entry,
  EntryPayload,
  Input,
  MemberId,
  Message,
  ReadState,
  RoleChange,
  StepOutcome,
  Term,
} from '../../raft/types.js';
import { assertDefined } from '../../../shared/assert.js';
import type { Transport } from '../../transport/transport.js';
import type { WriteJob } from './log-writer.js';

export interface DriverDeps {
  readonly core: RaftCore;
  readonly transport: Pick<Transport, 'send'>;
  /** Runs the callback after the events that are already queued, so that one turn gathers many inputs. */
  readonly defer: (callback: () => void) => void;
  readonly fatal: (error: unknown) => void;
}

/** Who leads, as this node knows it. */
export interface Leadership {
  readonly isLeader: boolean;
  /** Undefined: no leader is known. */
  readonly leader: MemberId | undefined;
  readonly term: Term;
}

/**
 * The parts that carry out effects. They in turn feed the driver, so they are built after it and handed over when it
 * starts.
 */
export interface EffectPorts {
  readonly ticker: { wake(): void };
  readonly writer: QueuePort<WriteJob>;
  readonly applier: QueuePort<readonly Entry[]> & { flush(): void };
  readonly proposals: {
    readonly hasBatch: boolean;
    appendBatch(leadership: Leadership, step: (payloads: readonly EntryPayload[]) => StepOutcome): void;
    leadershipChanged(now: Leadership): void;
  };
  readonly reads: {
    readonly hasBatch: boolean;
    /** Returns the context to ask the core with. */
    startRound(): number;
    answered(states: readonly ReadState[]): void;
  };
  readonly snapshots: { start(to: MemberId, term: Term): void };
  roleChanged(change: RoleChange): void;
  /** Called once: the core takes part in nothing from then on. */
  contradiction(contradiction: Contradiction): void;
  /** The member reports that its committed entries contradict this leader's log. */
  contradictedBy(member: MemberId): void;
}

/** Takes work in order and does it in its own time. */
interface QueuePort<Work> {
  enqueue(work: Work): void;
  /** Resolves once everything enqueued so far is done. */
  idle(): Promise<void>;
}

/** Inputs that report finished work: the only ones accepted while log and catalog are being replaced. */
const COMPLETIONS: ReadonlySet<Input['kind']> = new Set([
  'persisted',
  'applied',
  'compacted',
  'snapshotInstalled',
]);

export class Driver {
  readonly #deps: DriverDeps;
  #ports: EffectPorts | undefined;
  #turnAsked = false;
  #suspended = false;
  #stopped = false;

  constructor(deps: DriverDeps) {
    this.#deps = deps;
  }

  start(ports: EffectPorts): void {
    this.#ports = ports;
    this.wake();
  }

  get leadership(): Leadership {
    const { core } = this.#deps;
    return { isLeader: core.role === 'leader', leader: core.leader, term: core.term };
  }

  /** Feeds one input; its effects follow in this turn. While suspended, only completions are accepted. */
  feed(input: Input): StepOutcome {
    if (this.#stopped) return { kind: 'refused', cause: 'this node is stopping' };
    if (this.#suspended && !COMPLETIONS.has(input.kind)) {
      return { kind: 'refused', cause: 'a snapshot is being installed' };
    }
    const outcome = this.#orFatal(() => this.#deps.core.step(input));
    // Most ticks, and most answers to heartbeats, change nothing. An idle node is spared a turn for each.
    if (this.#hasWork()) this.wake();
    return outcome ?? { kind: 'refused', cause: 'this node has failed' };
  }

  /** Asks for a turn, once. */
  wake(): void {
    if (this.#turnAsked || this.#stopped) return;
    this.#turnAsked = true;
    this.#deps.defer(() => {
      this.#turnAsked = false;
      if (!this.#suspended)
        this.#orFatal(() => {
          this.#turn();
        });
    });
  }

  /**
   * Runs `action` while nothing is being written or applied and no message is taken: a snapshot may
   * then take the place of log and catalog (etcd #18055: snapshot and apply must be serial).
   */
  async exclusively<T>(action: () => Promise<T>): Promise<T> {
    const ports = this.#startedPorts();
    this.#suspended = true;
    try {
      // Taking effects may commit more, and applying more may free the core to hand out more: until quiet.
      do {
        this.#turn();
        await ports.writer.idle();
        await ports.applier.idle();
      } while (this.#deps.core.hasEffects());
      return await action();
    } finally {
      this.#suspended = false;
      this.wake();
    }
  }

  stop(): void {
    this.#stopped = true;
  }

  /** Requests may have waited for the leader that the last input made known. */
  #hasWork(): boolean {
    const ports = this.#ports;
    return (
      this.#deps.core.hasEffects() || ports?.proposals.hasBatch === true || ports?.reads.hasBatch === true
    );
  }

  #turn(): void {
    if (this.#stopped) return;
    const ports = this.#startedPorts();
    const { core } = this.#deps;
    if (ports.proposals.hasBatch) {
      ports.proposals.appendBatch(this.leadership, (payloads: readonly EntryPayload[]) =>
        core.step({ kind: 'propose', payloads }),
      );
    }
    if (ports.reads.hasBatch && core.leader !== undefined) {
      core.step({ kind: 'readIndex', context: ports.reads.startRound() });
    }
    while (core.hasEffects()) this.#carryOut(ports, core.takeEffects());
  }

  #carryOut(ports: EffectPorts, effects: Effects): void {
    // Before anything is answered from a state that the cluster contradicts.
    if (effects.contradiction !== undefined) ports.contradiction(effects.contradiction);
    this.send(effects.sendNow);
    const { hardState, truncateFrom, entries, sendAfterPersist } = effects;
    if (
      hardState !== undefined ||
      truncateFrom !== undefined ||
      entries.length > 0 ||
      sendAfterPersist.length > 0
    ) {
      ports.ticker.wake();
      ports.writer.enqueue({ hardState, truncateFrom, entries, sendAfterPersist });
    }
    if (effects.roleChange !== undefined) {
      ports.ticker.wake();
      // Before results: a deposed leader's open proposals become unknown before anything is answered.
      ports.proposals.leadershipChanged(this.leadership);
      ports.roleChanged(effects.roleChange);
    }
    if (effects.committed.length > 0) ports.applier.enqueue(effects.committed);
    if (effects.readStates.length > 0) {
      // The readers may need entries that gathered before they came.
      ports.applier.flush();
      ports.reads.answered(effects.readStates);
    }
    for (const { to, term } of effects.snapshotsToSend) ports.snapshots.start(to, term);
    for (const member of effects.contradictedBy) ports.contradictedBy(member);
  }

  send(messages: readonly Message[]): void {
    for (const message of messages) this.#deps.transport.send(message.to, { kind: 'message', message });
  }

  #startedPorts(): EffectPorts {
    return assertDefined(this.#ports, 'the driver was not started');
  }

  /** An assertion that fails in the core is a bug: the node must not continue with the state that it left. */
  #orFatal<T>(action: () => T): T | undefined {
    try {
      return action();
    } catch (error) {
      this.#stopped = true;
      this.#deps.fatal(error);
      return undefined;
    }
  }
}
