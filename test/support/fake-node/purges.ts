import { type Guards, readGuards } from '../../../src/service/catalog/guards/state.js';
import type { CallContext, Consistency } from '../../../src/service/node/api/calls.js';
import type {
  HistoryPage,
  HistoryQuery,
  PurgeListPage,
  PurgeListQuery,
  PurgesApi,
  ReceiptPage,
  ReceiptQuery,
} from '../../../src/service/node/api/purges-api.js';
import { FakeCommands } from './commands.js';
import { contextOf } from './state.js';

export class FakePurges extends FakeCommands implements PurgesApi {
  async listPurges(
    query: PurgeListQuery,
    consistency: Consistency,
    context: CallContext,
  ): Promise<PurgeListPage> {
    this.node.note('listPurges', { consistency, ...contextOf(context) });
    await this.node.read(consistency, context);
    return this.node.reads.purges(query);
  }

  async getGuards(consistency: Consistency, context: CallContext): Promise<Guards> {
    this.node.note('getGuards', { consistency, ...contextOf(context) });
    await this.node.read(consistency, context);
    return readGuards(this.node.catalog);
  }

  async listHistory(
    query: HistoryQuery,
    consistency: Consistency,
    context: CallContext,
  ): Promise<HistoryPage> {
    this.node.note('listHistory', { consistency, ...contextOf(context) });
    await this.node.read(consistency, context);
    return this.node.reads.history(query, this.node.clock.wallMs());
  }

  async listReceipts(
    query: ReceiptQuery,
    consistency: Consistency,
    context: CallContext,
  ): Promise<ReceiptPage> {
    this.node.note('listReceipts', { consistency, ...contextOf(context) });
    await this.node.read(consistency, context);
    return this.node.reads.receipts(query, this.node.clock.wallMs());
  }
}
