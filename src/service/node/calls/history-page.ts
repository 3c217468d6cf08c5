/** One page of the histories of a name, oldest incarnation first, or the history of the cluster. */
import { hasFeature } from '../../catalog/cluster/feature-level.js';
import { featureNotEnabled } from '../../catalog/features.js';
import {
  draftOf,
  readBeginTimeMs,
  readDecision,
  readHistory,
  revisionsOf,
} from '../../catalog/history/stored.js';
import { historyKey, incarnationOfListKey, type ListedStream, listingKey } from '../../catalog/keys.js';
import { oldestReceiptTimeMs } from '../../catalog/purges/receipts.js';
import { readStreamByIncarnation } from '../../catalog/queries.js';
import type { CatalogReader, Incarnation } from '../../catalog/types.js';
import type { CatalogView } from '../../storage/node-storage.js';
import type { History, HistoryPage, HistoryQuery } from '../api/purges-api.js';
import type { StreamSelector } from '../api/streams-api.js';
import { refusalError } from '../driver/refusals.js';

/** A page ends with the history that reaches this number. It is read in one turn of the event loop. */
const PAGE_DECISIONS = 500;

/** `nowMs` decides which receipts have expired. Throws SextonError. */
export async function readHistoryPage(
  view: CatalogView,
  { stream, pageSize, after }: HistoryQuery,
  nowMs: number,
): Promise<HistoryPage> {
  if (!hasFeature(view, 'history')) throw refusalError(featureNotEnabled('the history', 'history'));
  if (stream === undefined) return { histories: historyOf(view, undefined, nowMs), next: undefined };
  const incarnations = await incarnationsOf(view, stream, after ?? 0, pageSize + 1);
  const histories: History[] = [];
  let decisionCount = 0;
  for (const [at, incarnation] of incarnations.entries()) {
    if (at === pageSize || decisionCount >= PAGE_DECISIONS) return { histories, next: incarnations[at - 1] };
    for (const history of historyOf(view, { ...stream, incarnation }, nowMs)) {
      histories.push(history);
      decisionCount += history.decisions.length;
    }
  }
  return { histories, next: undefined };
}

/** The first ones that have a record or a stored history, ascending. */
async function incarnationsOf(
  view: CatalogView,
  { tenant, name, incarnation: only }: StreamSelector,
  after: Incarnation,
  limit: number,
): Promise<readonly Incarnation[]> {
  const first = only ?? Math.min(after + 1, Number.MAX_SAFE_INTEGER);
  const last = only ?? Number.MAX_SAFE_INTEGER;
  const keysOf = (keyOf: (incarnation: Incarnation) => Uint8Array): Promise<readonly Uint8Array[]> =>
    view.keys({ gte: keyOf(first), lt: Uint8Array.of(...keyOf(last), 0), limit });
  const keys = await Promise.all([
    keysOf((incarnation) => listingKey(tenant, name, incarnation)),
    keysOf((incarnation) => historyKey({ tenant, name, incarnation })),
  ]);
  return [...new Set(keys.flat().map(incarnationOfListKey))].sort((a, b) => a - b).slice(0, limit);
}

/** Empty: it has expired with its receipt, which is still stored. */
function historyOf(catalog: CatalogReader, stream: ListedStream | undefined, nowMs: number): History[] {
  const record = stream && readStreamByIncarnation(catalog, stream.incarnation);
  const draft = draftOf(readHistory(catalog, stream), record);
  if (draft.purgeTimeMs !== undefined && draft.purgeTimeMs < oldestReceiptTimeMs(catalog, nowMs)) return [];
  const decisions = revisionsOf(draft).map((revision) => ({
    ...readDecision(catalog, draft, revision),
    revision,
  }));
  const beginTimeMs = readBeginTimeMs(catalog, stream);
  return [{ incarnation: stream?.incarnation, decisions, droppedCount: draft.droppedCount, beginTimeMs }];
}
