/** Purges as calls, from the applied catalog. */
import type { CallContext, Consistency } from '../api/calls.js';
import type { PurgeListPage, PurgeListQuery, PurgesApi } from '../api/purges-api.js';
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
}
