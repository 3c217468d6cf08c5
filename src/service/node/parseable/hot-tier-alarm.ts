/**
 * Names the purged streams that a query node may keep in its hot tier. Parseable has no call that removes or even shows the folder of
 * a stream that it no longer knows, so the alarm can only end by time. It is derived from the receipts, and survives every restart.
 */
import { readQueryNodes } from '../../catalog/purges/given-up-nodes.js';
import { type PurgeReceipt, readReceipt, readReceiptNumbers } from '../../catalog/purges/receipts.js';
import { readAbsences } from '../../catalog/sessions/absences.js';
import type { CatalogReader } from '../../catalog/types.js';
import { DAY_MS } from '../../../shared/time-units.js';
import type { AlarmView } from '../api/alarm.js';
import { some } from '../leader/alarm-text.js';

/** Limit on the receipts that one call reads, and on those that are remembered. The newest count. */
const RECEIPTS_MAX = 1_000;
const NAMED_MAX = 20;

export class HotTierAlarm {
  /** The newest first. */
  #found: readonly PurgeReceipt[] = [];
  #nextNumber = 0;

  /** `nowMs`: by the clock that stamps receipts. */
  alarms(reader: CatalogReader, nowMs: number): readonly AlarmView[] {
    this.#found = [...this.#readNew(reader), ...this.#found]
      .filter(({ purgeTimeMs, mayRemain }) => mayRemain.includes('HOT_TIER') && nowMs < purgeTimeMs + DAY_MS)
      .slice(0, RECEIPTS_MAX);
    const [newest] = this.#found;
    if (newest === undefined) return [];
    const folders = [...new Set(this.#found.map(({ prefix }) => prefix))];
    const more =
      folders.length > NAMED_MAX ? " and more, which 'sexton purge history' shows with HOT_TIER" : '';
    const message =
      `${nodesText(reader, this.#found)} may have missed the delete of purged streams, and may keep their data in its hot tier: ${folders.slice(0, NAMED_MAX).join(', ')}${more}. ` +
      'This is also reported if there was no time to ask the node, as when many streams are purged at once. ' +
      'If a query node has such a folder in its P_HOT_TIER_DIR, stop the node, remove the folder, and start the node again. ' +
      `The alarm ends at ${new Date(newest.purgeTimeMs + DAY_MS).toISOString()}; docs/parseable/alarms.md#hot-tiers has its causes`;
    return [{ kind: 'HOT_TIER_REMAINS', memberId: undefined, message, raisedMs: undefined }];
  }

  #readNew(reader: CatalogReader): readonly PurgeReceipt[] {
    const { first, end } = readReceiptNumbers(reader);
    const from = Math.max(first, this.#nextNumber, end - RECEIPTS_MAX);
    this.#nextNumber = end;
    return Array.from({ length: end - from }, (_, at) => readReceipt(reader, end - 1 - at));
  }
}

/** A receipt does not store the node, so this names every query node that the catalog cannot rule out. */
function nodesText(reader: CatalogReader, receipts: readonly PurgeReceipt[]): string {
  const { withoutHotTier = [] } = readAbsences(reader);
  const names = readQueryNodes(reader).flatMap(({ nodeId, givenUpRevision }) => {
    if (givenUpRevision === 0) return withoutHotTier.includes(nodeId) ? [] : nodeId;
    return receipts.some(({ incarnation }) => incarnation < givenUpRevision) ? `${nodeId} (released)` : [];
  });
  if (names.length === 0) return 'a query node';
  return `${names.length === 1 ? 'the query node' : 'any of the query nodes'} ${some(names.toSorted(), ', ', NAMED_MAX)}`;
}
