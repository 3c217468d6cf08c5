/** One stream on the status page: its record and receipts as this node has applied them, and its size from the leader. */
import { nameViolations, tenantViolations } from '../../catalog/names.js';
import type { PurgeReceipt } from '../../catalog/purges/receipts.js';
import { hasData } from '../../catalog/streams/incarnations.js';
import type { StreamRecord } from '../../catalog/types.js';
import type { NodeApi } from '../../node/api/node-api.js';
import type { PurgesApi } from '../../node/api/purges-api.js';
import { requireStream, type StreamName } from '../admission/principal-limits.js';
import { Violations } from '../convert/violations.js';
import type { Caller } from '../grpc/call-scope.js';
import { toReceiptRow } from './guard-reader.js';
import { findStream, toStreamRow } from './stream-search.js';
import type { StreamDetails, StreamFacts } from './usage-document.js';
import type { UsageReader } from './usage-reader.js';

const INCARNATIONS_MAX = 50;
const RECEIPTS_MAX = 20;
/** Receipts have no index by name, and each page reads a limited number of them. */
const RECEIPT_PAGES_MAX = 4;

/** `query`: `name`, and optionally `tenant` and `incarnation`. Rejects with INVALID_ARGUMENT or PERMISSION_DENIED. */
export async function streamDetails(
  node: NodeApi,
  usage: UsageReader,
  query: URLSearchParams,
  caller: Caller,
): Promise<StreamDetails> {
  const [tenant = '', name = '', number = ''] = ['tenant', 'name', 'incarnation'].map(
    (key) => query.get(key) ?? '',
  );
  const violations = new Violations();
  violations.addAll([...tenantViolations(tenant), ...nameViolations(name)]);
  if (!/^\d{0,15}$/.test(number)) violations.add('incarnation', 'must be a whole number');
  violations.throwIfAny();
  requireStream(caller.principal, { tenant, name });
  const incarnation = Number(number) || undefined;
  const { streams: withData, next } = await node.streams.listStreams(
    {
      tenant,
      namePrefix: name,
      isWholeName: true,
      states: [],
      select: hasData,
      pageSize: INCARNATIONS_MAX,
      after: undefined,
    },
    'local',
    caller,
  );
  // The current incarnation may be forgotten while an older one is still held.
  const record =
    (await findStream(node.streams, { tenant, name, incarnation }, caller)) ??
    (incarnation === undefined ? withData.at(-1) : undefined);
  return {
    stream: record === undefined ? null : toFacts(record),
    otherIncarnations: withData.filter((each) => each.incarnation !== record?.incarnation).map(toStreamRow),
    hasMoreIncarnations: next !== undefined,
    // No stream has the incarnation 0.
    ...(await usage.details(record?.incarnation ?? 0)),
    ...(await receiptsOf(node.purges, { tenant, name }, caller)),
  };
}

function toFacts(record: StreamRecord): StreamFacts {
  const { labels, createdBy = '', deletedBy = '', hold } = record;
  return {
    ...toStreamRow(record),
    labels,
    createdBy,
    deletedBy,
    hold: hold === undefined ? null : { reason: hold.reason, heldBy: hold.by ?? '', holdTimeMs: hold.timeMs },
  };
}

async function receiptsOf(
  purges: PurgesApi,
  { tenant, name }: StreamName,
  caller: Caller,
): Promise<Pick<StreamDetails, 'receipts' | 'hasOlderReceipts'>> {
  const select = (receipt: PurgeReceipt): boolean => receipt.tenant === tenant && receipt.name === name;
  const found: PurgeReceipt[] = [];
  let before: number | undefined;
  for (let pages = 0; pages < RECEIPT_PAGES_MAX && found.length < RECEIPTS_MAX; pages++) {
    const page = await purges.listReceipts(
      { pageSize: RECEIPTS_MAX - found.length, before, select },
      'local',
      caller,
    );
    found.push(...page.receipts);
    before = page.next;
    if (before === undefined) break;
  }
  return { receipts: found.map(toReceiptRow), hasOlderReceipts: before !== undefined };
}
