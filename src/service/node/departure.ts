/**
 * How a node stops taking part while it runs: its cluster has removed it, knows it with another disk, or has shown that
 * its directory must not be used again.
 */
import type { Contradiction } from '../raft/types.js';
import { delay, type Clock } from '../../shared/clock.js';
import type { FatalError } from '../../shared/fatal.js';
import type { Logger } from '../../shared/logger.js';
import { lostEntriesError, setBackError } from '../storage/files/identity-file.js';
import type { DirectoryOwner } from '../storage/files/rejoin-advice.js';
import type { CondemnedAs, NodeStorage } from '../storage/node-storage.js';
import type { Transport } from '../transport/transport.js';
import { electionTimeoutMs, type NodeOptions } from './api/options.js';
import type { Engine } from './engine.js';
import { removedError, wipedError } from './membership/refusals.js';
import { describeContradiction } from './monitoring/lost-entries.js';
import type { NodePhase } from './node-phase.js';

/** Time for the leader to learn why this node leaves: a few heartbeats, and no longer than a supervisor would notice. */
const FAREWELL_MAX_MS = 2_000;

export interface DepartureDeps {
  readonly options: NodeOptions;
  readonly storage: Pick<NodeStorage, 'condemn'>;
  readonly transport: Pick<Transport, 'setPeers'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly phase: NodePhase;
  readonly owner: () => DirectoryOwner;
  readonly fatal: (error: unknown) => void;
}

/** The end of a node that must not be started on its directory again. */
interface Halt {
  readonly as: CondemnedAs;
  readonly what: string;
  readonly error: FatalError;
  /** How long messages are still answered. */
  readonly farewellMs: number;
}

export class Departure {
  readonly #deps: DepartureDeps;
  #tookPart = false;

  constructor(deps: DepartureDeps) {
    this.#deps = deps;
  }

  /** This node has followed a leader, or led, since its process began. */
  tookPart(): void {
    this.#tookPart = true;
  }

  /**
   * A node that was removed while it ran stays up, to answer calls with the reason. A node that is started on the
   * directory of a removed member ends at once.
   */
  removed(engine: Engine, by: string, message: string): void {
    const { logger, transport, phase, owner, fatal } = this.#deps;
    if (phase.current.kind !== 'running') return;
    const error = removedError(by, message, owner());
    if (!this.#tookPart) {
      fatal(error);
      return;
    }
    logger.error({ event: 'node.halted', by }, `this node is no longer a member. ${error.message}`);
    transport.setPeers([]);
    phase.current = { kind: 'removed', engine, ended: engine.stop().catch(fatal) };
    phase.leaderMayHaveChanged();
  }

  wiped(by: string, message: string): void {
    this.#deps.fatal(wipedError(by, message, this.#deps.owner()));
  }

  /** The mark is durable, and the leader had time to learn of it, before the process ends. */
  async holdsLostEntries(engine: Engine, contradiction: Contradiction): Promise<void> {
    const { options, owner } = this.#deps;
    const what = describeContradiction(options.memberId, contradiction);
    await this.#halt(engine, {
      as: 'COMMITTED_ENTRIES_LOST',
      what,
      error: lostEntriesError(what, owner()),
      farewellMs: Math.min(FAREWELL_MAX_MS, electionTimeoutMs(options)),
    });
  }

  async wasSetBack(engine: Engine, by: string, message: string): Promise<void> {
    const what = `${by} remembers: ${message}`;
    const error = setBackError(what, this.#deps.owner());
    // It must not vote or acknowledge any more, not even for a moment.
    this.#deps.transport.setPeers([]);
    await this.#halt(engine, { as: 'DISK_SET_BACK', what, error, farewellMs: 0 });
  }

  async #halt(engine: Engine, { as, what, error, farewellMs }: Halt): Promise<void> {
    const { storage, clock, logger, phase, fatal } = this.#deps;
    if (phase.current.kind !== 'running') return;
    phase.current = { kind: 'halted', engine, what };
    if (as === 'COMMITTED_ENTRIES_LOST') engine.lostEntries.found(what);
    logger.error({ event: 'node.halted', as }, `this node no longer serves calls. ${error.message}`);
    engine.stopServing();
    phase.leaderMayHaveChanged();
    try {
      await storage.condemn(what, as);
    } catch (markFailed) {
      // A failed write stops the process (S5). The reason is in the log, and the next start finds it again.
      fatal(markFailed);
      return;
    }
    await delay(clock, farewellMs);
    fatal(error);
  }
}
