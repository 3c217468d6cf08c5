import type { Recovery } from '../../../src/service/catalog/cluster/recovery.js';
import { givenUpNodeIds } from '../../../src/service/catalog/purges/given-up-nodes.js';
import type { Command, StreamRecord } from '../../../src/service/catalog/types.js';
import type { ProposeOptions, ProposeResult } from '../../../src/service/node/api/calls.js';
import type { LeaderSessions, SessionsApi } from '../../../src/service/node/api/session-api.js';
import { SessionService } from '../../../src/service/node/leader/session-service.js';
import { watchParseable } from '../../../src/service/node/parseable/parseable-watch.js';
import { silentLogger } from '../../../src/shared/logger.js';
import type { FakeNodeState } from './state.js';

export class FakeSessions implements SessionsApi {
  readonly #node: FakeNodeState;
  #sessions: SessionService | undefined;
  recoveryState: Recovery = { phase: 'none', inheritedUpTo: 0 };

  constructor(node: FakeNodeState) {
    this.#node = node;
  }

  propose(command: Command, options: ProposeOptions): Promise<ProposeResult> {
    return this.#node.propose(command, options);
  }

  /** The node's real sessions, once {@link serve} has been called. */
  asLeader(): LeaderSessions | undefined {
    return this.#node.leader?.id === this.#node.memberId ? this.#sessions : undefined;
  }

  recovery(): Recovery {
    return this.recoveryState;
  }

  releasedNodeIds(): readonly string[] {
    return givenUpNodeIds(this.#node.catalog);
  }

  get clientsStillSending(): number {
    return this.#sessions?.totals().stillSentTo.length ?? 0;
  }

  /** Serves sessions as the leader until the signal fires. */
  async serve(signal: AbortSignal): Promise<void> {
    const sessions = new SessionService({
      storage: { catalog: this.#node.catalog, iterateCatalog: (range) => this.#node.iterate(range) },
      clock: this.#node.clock,
      logger: silentLogger,
      commitIndex: () => this.#node.index,
      propose: async (command) => ({ ok: true, ...this.#node.apply(command) }),
      confirm: async () => {
        await this.#node.read('linearizable', { signal, deadlineMs: Infinity });
      },
      watchNodes: watchParseable(),
      freed: () => undefined,
      signal,
    });
    this.#sessions = sessions;
    this.#node.appliedListeners.add((index, { session, stream }) => {
      sessions.applied(index, session === undefined ? [] : [session.id]);
      if (stream !== undefined) sessions.streamsChanged([stream]);
    });
    await sessions.load(() => this.#node.index);
    void sessions.run();
  }

  /** The purger's question (P3). */
  askBarrier(stream: StreamRecord): boolean | undefined {
    return this.#sessions && !this.#sessions.noteWait(stream);
  }
}
