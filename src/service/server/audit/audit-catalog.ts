/**
 * The catalog for audits and adoptions: linearizable reads through this node, whichever node leads. Reads are
 * retried during an election, so that an audit of several hours survives a change of leader.
 */
import type { AuditCatalog } from '../../audit/catalog-port.js';
import { incarnationAt } from '../../bucket-layout/default-layout.js';
import type { PurgeReceipt } from '../../catalog/purges/receipts.js';
import type { CallContext } from '../../node/api/calls.js';
import type { NodeApi } from '../../node/api/node-api.js';
import type { ListStreamsQuery } from '../../node/api/streams-api.js';
import { delay, type Clock } from '../../../shared/clock.js';
import { ignoreReasons, SextonError } from '../../../shared/errors.js';

/** Longer than any election. If the cluster has no majority for longer, the caller gets the error. */
const WITHOUT_LEADER_MS_MAX = 30_000;
const AGAIN_MS = 100;
const PAGE_STREAMS = 500;
const PAGE_RECEIPTS = 1_000;
/** Older receipts prove nothing, because an audit keeps the prefixes in memory. */
const RECEIPTS_READ_MAX = 200_000;

export function nodeCatalog(
  { streams, purges, sessions }: Pick<NodeApi, 'streams' | 'purges' | 'sessions'>,
  clock: Clock,
): AuditCatalog {
  const read = async <T>(signal: AbortSignal, ask: (context: CallContext) => Promise<T>): Promise<T> => {
    const untilMs = clock.monotonicMs() + WITHOUT_LEADER_MS_MAX;
    for (;;) {
      signal.throwIfAborted();
      try {
        return await ask({ signal, deadlineMs: WITHOUT_LEADER_MS_MAX });
      } catch (error) {
        if (!(error instanceof SextonError) || !passes(error) || clock.monotonicMs() >= untilMs) throw error;
      }
      await delay(clock, AGAIN_MS, signal);
    }
  };
  const readPurgedPrefixes = async (signal: AbortSignal): Promise<ReadonlySet<string>> => {
    const prefixes = new Set<string>();
    let before: number | undefined;
    do {
      const query = { pageSize: PAGE_RECEIPTS, before, select: hadDefaultPrefix };
      const page = await read(signal, (context) => purges.listReceipts(query, 'linearizable', context));
      for (const { prefix } of page.receipts) prefixes.add(prefix);
      before = page.next;
    } while (before !== undefined && prefixes.size < RECEIPTS_READ_MAX);
    return prefixes;
  };
  const purgedPrefixes = new WeakMap<AbortSignal, Promise<ReadonlySet<string>>>();
  return {
    async hasReceipt(prefix, signal) {
      const prefixes = purgedPrefixes.get(signal) ?? readPurgedPrefixes(signal);
      purgedPrefixes.set(signal, prefixes);
      return (await prefixes).has(prefix);
    },
    releasedNodeUrls: () => sessions.releasedNodeIds(),
    lookUp: (prefix, signal) => read(signal, (context) => streams.lookUpPrefix(prefix, context)),
    current: (tenant, name, signal) =>
      read(signal, async (context) => {
        const answer = streams.getStream({ tenant, name, incarnation: undefined }, 'linearizable', context);
        return (await answer.catch(ignoreReasons('STREAM_NOT_FOUND')))?.stream;
      }),
    async *activeStreams(signal, { states, tenant, name } = { states: ['ACTIVE'] }) {
      const query = {
        tenant,
        namePrefix: name ?? '',
        ...(name !== undefined && { isWholeName: true }),
        states,
        pageSize: PAGE_STREAMS,
      };
      let after: ListStreamsQuery['after'];
      do {
        const from = after;
        const page = await read(signal, (context) =>
          streams.listStreams({ ...query, after: from }, 'linearizable', context),
        );
        yield page.streams;
        after = page.next;
      } while (after !== undefined);
    },
  };
}

function hadDefaultPrefix({ prefix, incarnation }: PurgeReceipt): boolean {
  return incarnationAt(prefix) === incarnation;
}

/** Worth a retry: an election ends, and so does an overload. If this node stops, a retry does not help. */
function passes(error: SextonError): boolean {
  return (
    error.reason === 'NO_LEADER' || error.reason === 'NOT_LEADER' || error.reason === 'TOO_MANY_REQUESTS'
  );
}
