/** Purges, their guards and their receipts as calls, from the applied catalog. */
import { type Guards, readGuards } from '../../catalog/guards/state.js';
import type { CallContext, Consistency } from '../api/calls.js';
import type {
  PurgeListPage,
  PurgeListQuery,
  PurgesApi,
  ReceiptPage,
  ReceiptQuery,
} from '../api/purges-api.js';
import { CommandCalls } from './command-calls.js';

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

  async listReceipts(
    query: ReceiptQuery,
    consistency: Consistency,
    context: CallContext,
  ): Promise<ReceiptPage> {
    const reads = await this.readable(consistency, context);
    return reads.receipts(query, this.running().clusterClock.wallMs());
  }
}
