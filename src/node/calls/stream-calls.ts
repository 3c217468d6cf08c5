/** Streams as calls: reads from the applied catalog, and watches. */
import type { CallContext, Consistency } from '../api/calls.js';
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
import { CommandCalls } from './command-calls.js';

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
