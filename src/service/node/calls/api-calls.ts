/** The calls of a node about streams, purges and sessions. `status/cluster-calls.ts` has those about the cluster. */
import { readRecovery, type Recovery } from '../../catalog/cluster/recovery.js';
import { givenUpNodeIds } from '../../catalog/purges/given-up-nodes.js';
import { type Guards, readGuards } from '../../catalog/guards/state.js';
import type { CatalogReader, Command } from '../../catalog/types.js';
import type { CallContext, Consistency, CommandsApi, ProposeOptions, ProposeResult } from '../api/calls.js';
import type {
  HistoryPage,
  HistoryQuery,
  PurgeListPage,
  PurgeListQuery,
  PurgesApi,
  ReceiptPage,
  ReceiptQuery,
} from '../api/purges-api.js';
import type { LeaderSessions, SessionsApi } from '../api/session-api.js';
import type {
  ListStreamsQuery,
  PrefixLookup,
  StreamPage,
  StreamRead,
  StreamsApi,
  StreamSelector,
  WatchItem,
  WatchOptions,
} from '../api/streams-api.js';
import type { LeadershipServices } from '../leader/leadership.js';
import { CommandCalls } from './command-calls.js';

/** Streams as calls: reads from the applied catalog, and watches. */
export class StreamCalls extends CommandCalls implements StreamsApi {
  async getStream(
    selector: StreamSelector,
    consistency: Consistency,
    context: CallContext,
  ): Promise<StreamRead> {
    const reads = await this.readable(consistency, context);
    return reads.get(selector);
  }

  async listStreams(
    query: ListStreamsQuery,
    consistency: Consistency,
    context: CallContext,
  ): Promise<StreamPage> {
    const reads = await this.readable(consistency, context);
    return reads.list(query);
  }

  async lookUpPrefix(prefix: string, context: CallContext): Promise<PrefixLookup> {
    const reads = await this.readable('linearizable', context);
    return reads.prefix(prefix);
  }

  watchStreams(options: WatchOptions): AsyncIterable<WatchItem> {
    return this.running().watches.watch(options);
  }
}

/** Purges, their guards and their receipts as calls, from the applied catalog. */
export class PurgeCalls extends CommandCalls implements PurgesApi {
  async listPurges(
    query: PurgeListQuery,
    consistency: Consistency,
    context: CallContext,
  ): Promise<PurgeListPage> {
    const reads = await this.readable(consistency, context);
    return reads.purges(query);
  }

  async getGuards(consistency: Consistency, context: CallContext): Promise<Guards> {
    const reads = await this.readable(consistency, context);
    return readGuards(reads.current);
  }

  async listHistory(
    query: HistoryQuery,
    consistency: Consistency,
    context: CallContext,
  ): Promise<HistoryPage> {
    const reads = await this.readable(consistency, context);
    return reads.history(query, this.running().clusterClock.wallMs());
  }

  async listReceipts(
    query: ReceiptQuery,
    consistency: Consistency,
    context: CallContext,
  ): Promise<ReceiptPage> {
    const reads = await this.readable(consistency, context);
    return reads.receipts(query, this.running().clusterClock.wallMs());
  }
}

/** Sessions as calls: any node proposes changes, and only the leader holds leases. */
export class SessionCalls implements SessionsApi {
  readonly #commands: Pick<CommandsApi, 'propose'>;
  readonly #leadership: () => LeadershipServices | undefined;
  readonly #catalog: () => CatalogReader | undefined;

  /** `leadership`, `catalog`: undefined while this node does not run as a member. */
  constructor(
    commands: Pick<CommandsApi, 'propose'>,
    leadership: () => LeadershipServices | undefined,
    catalog: () => CatalogReader | undefined,
  ) {
    this.#commands = commands;
    this.#leadership = leadership;
    this.#catalog = catalog;
  }

  propose(command: Command, options: ProposeOptions): Promise<ProposeResult> {
    return this.#commands.propose(command, options);
  }

  asLeader(): LeaderSessions | undefined {
    return this.#leadership()?.sessions;
  }

  recovery(): Recovery | undefined {
    const catalog = this.#catalog();
    return catalog && readRecovery(catalog);
  }

  releasedNodeIds(): readonly string[] {
    const catalog = this.#catalog();
    return catalog === undefined ? [] : givenUpNodeIds(catalog);
  }
}
