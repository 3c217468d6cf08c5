import type { CallContext, Consistency } from '../../../src/service/node/api/calls.js';
import type {
  ListStreamsQuery,
  PrefixLookup,
  StreamPage,
  StreamRead,
  StreamsApi,
  StreamSelector,
  WatchItem,
  WatchOptions,
} from '../../../src/service/node/api/streams-api.js';
import { FakeCommands } from './commands.js';
import { contextOf } from './state.js';

export class FakeStreams extends FakeCommands implements StreamsApi {
  async getStream(
    selector: StreamSelector,
    consistency: Consistency,
    context: CallContext,
  ): Promise<StreamRead> {
    this.node.note('getStream', { consistency, ...contextOf(context) });
    await this.node.read(consistency, context);
    return this.node.reads.get(selector);
  }

  async listStreams(
    query: ListStreamsQuery,
    consistency: Consistency,
    context: CallContext,
  ): Promise<StreamPage> {
    this.node.note('listStreams', { consistency, ...contextOf(context) });
    await this.node.read(consistency, context);
    return this.node.reads.list(query);
  }

  async lookUpPrefix(prefix: string, context: CallContext): Promise<PrefixLookup> {
    this.node.note('lookUpPrefix', contextOf(context));
    await this.node.read('linearizable', context);
    return this.node.reads.prefix(prefix);
  }

  watchStreams(options: WatchOptions): AsyncIterable<WatchItem> {
    this.node.note('watchStreams', { signal: options.signal });
    return this.node.watches.watch(options);
  }
}
