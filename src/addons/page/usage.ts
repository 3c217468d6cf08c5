/** Storage use for one viewer of the status page. It asks the leader in the viewer's name, so that the leader applies the limits. */
import type { StreamUsage } from '../../generated/plain-types.js';
import type { ListUsageRequest__Output } from '../../generated/sexton/v1/ListUsageRequest.js';
import type { ListUsageResponse__Output } from '../../generated/sexton/v1/ListUsageResponse.js';
import { toUsagePage } from '../../generated/to-plain.js';
import { SextonError } from '../../shared/errors.js';
import { uncountedText } from '../../shared/vocabulary/uncounted-folders.js';
import { ALL_USAGE } from '../reports/api/usage/messages.js';
import type { Usage } from './status-document.js';

const DAMAGED_SHOWN = 5;

export class UsageReader {
  readonly #ask: (request: ListUsageRequest__Output) => Promise<ListUsageResponse__Output>;

  constructor(ask: (request: ListUsageRequest__Output) => Promise<ListUsageResponse__Output>) {
    this.#ask = ask;
  }

  async overview(): Promise<Usage> {
    const usage = await this.#read({ order: 'USAGE_ORDER_DAMAGE', pageSize: DAMAGED_SHOWN });
    const streams = usage.streams.slice(0, usage.totals?.damagedStreams).filter(({ damaged }) => damaged);
    return { ...usage, streams };
  }

  details(incarnation: number): Promise<Usage> {
    return this.#read({ incarnations: [incarnation], includeDetails: true });
  }

  /** Returns the sizes of streams, by incarnation. */
  async sizes(incarnations: number[]): Promise<ReadonlyMap<number, StreamUsage>> {
    const streams = incarnations.length === 0 ? [] : (await this.#read({ incarnations })).streams;
    return new Map(streams.map((stream) => [stream.incarnation, stream]));
  }

  /** All streams that have a size. Rejects if the leader does not answer. */
  async *sorted(order: ListUsageRequest__Output['order']): AsyncGenerator<StreamUsage, void, undefined> {
    let pageToken = '';
    do {
      const page = toUsagePage(await this.#ask({ ...ALL_USAGE, order, pageToken }));
      yield* page.streams;
      pageToken = page.nextPageToken;
    } while (pageToken !== '');
  }

  /** Without a leader, the page still shows what this node knows about a stream. */
  async #read(request: Partial<ListUsageRequest__Output>): Promise<Usage> {
    try {
      const { scans, totals, streams } = toUsagePage(await this.#ask({ ...ALL_USAGE, ...request }));
      const failure = scans.lastFailure || scans.last?.incompleteReason;
      const problem = failure ? `The last scan was not complete: ${failure}` : '';
      return { scans, problem, totals, uncounted: uncountedText(totals ?? {}), streams };
    } catch (error) {
      if (!(error instanceof SextonError)) throw error;
      const problem =
        error.reason === 'NO_LEADER'
          ? 'Only a leader has the sizes, and no leader is known'
          : `The leader sends no sizes: ${error.rawMessage}`;
      return { scans: undefined, problem, totals: undefined, uncounted: '', streams: [] };
    }
  }
}
