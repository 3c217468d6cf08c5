/** Guards on the status page: the policy, holds, purges that wait for approval, and receipts, from what this node has applied. */
import type { PurgeReceipt } from '../../catalog/purges/receipts.js';
import type { StreamRecord } from '../../catalog/types.js';
import type { CallContext } from '../../node/api/calls.js';
import type { NodeApi } from '../../node/api/node-api.js';
import type { Clock } from '../../shared/clock.js';
import { remainderText } from '../../shared/remainder-texts.js';
import type {
  GuardsPart,
  HoldFacts,
  HoldRow,
  NamedStream,
  ReceiptRow,
  UnapprovedRow,
} from '../page/status-document.js';
import { countAwaitingApproval } from './messages.js';

const ROWS = 20;
/** Each page reads at most 20,000 keys. */
const PAGES_MAX = 4;
/** A search for streams is repeated when their number changes, and otherwise this seldom. */
const SEARCH_EVERY_MS = 30_000;

interface Search {
  readonly count: number;
  readonly atMs: number;
  readonly found: readonly StreamRecord[];
}

export class GuardReader {
  readonly #node: NodeApi;
  readonly #clock: Clock;
  readonly #context: CallContext;
  readonly #searches = new Map<'hold' | 'awaitsApproval', Search>();

  constructor(node: NodeApi, clock: Clock, context: CallContext) {
    this.#node = node;
    this.#clock = clock;
    this.#context = context;
  }

  async read(): Promise<GuardsPart> {
    const { purges } = this.#node;
    const guards = await purges.getGuards('local', this.#context);
    const { policy, heldStreams } = guards;
    const awaitingApproval = countAwaitingApproval(guards);
    const { receipts } = await purges.listReceipts(
      { pageSize: ROWS, before: undefined },
      'local',
      this.#context,
    );
    return {
      policy:
        policy === undefined
          ? null
          : { minGracePeriodMs: policy.minGracePeriodMs, purgesPerHourMax: policy.purgesPerHourMax ?? null },
      heldStreams,
      holds: (await this.#streamsWith('hold', heldStreams)).map(toHoldRow),
      awaitingApproval,
      unapproved: (await this.#streamsWith('awaitsApproval', awaitingApproval)).map(toUnapprovedRow),
      receipts: receipts.map(toReceiptRow),
    };
  }

  /** The catalog counts these streams, but has no index of them. */
  async #streamsWith(field: 'hold' | 'awaitsApproval', count: number): Promise<readonly StreamRecord[]> {
    const atMs = this.#clock.monotonicMs();
    const last = this.#searches.get(field);
    if (last?.count === count && atMs - last.atMs < SEARCH_EVERY_MS) return last.found;
    const wanted = Math.min(count, ROWS);
    const found: StreamRecord[] = [];
    const select = (record: StreamRecord): boolean => record[field] !== undefined;
    let after: Uint8Array | undefined;
    for (let pages = 0; pages < PAGES_MAX && found.length < wanted; pages++) {
      const query = {
        tenant: undefined,
        namePrefix: '',
        states: [],
        pageSize: wanted - found.length,
        after,
        select,
      };
      const page = await this.#node.streams.listStreams(query, 'local', this.#context);
      found.push(...page.streams);
      after = page.next;
      if (after === undefined) break;
    }
    this.#searches.set(field, { count, atMs, found });
    return found;
  }
}

function named({ tenant, name, incarnation, prefix }: NamedStream): NamedStream {
  return { tenant, name, incarnation, prefix };
}

export function toHoldFacts(hold: StreamRecord['hold']): HoldFacts {
  return { reason: hold?.reason ?? '', heldBy: hold?.by ?? '', holdTimeMs: hold?.timeMs ?? 0 };
}

function toHoldRow(record: StreamRecord): HoldRow {
  const { state, hold, laterHolds = [], purge } = record;
  return {
    ...named(record),
    state,
    ...toHoldFacts(hold),
    laterHolds: laterHolds.length,
    objectsDeleted: purge.objectsDeleted,
  };
}

function toUnapprovedRow(record: StreamRecord): UnapprovedRow {
  return { ...named(record), deletedBy: record.deletedBy ?? '', deleteTimeMs: record.deleteTimeMs ?? 0 };
}

export function toReceiptRow(receipt: PurgeReceipt): ReceiptRow {
  const { approval, graceEnd, purgeTimeMs, objectsDeleted, bytesDeleted } = receipt;
  return {
    ...named(receipt),
    deletedBy: receipt.deletedBy ?? '',
    approvedBy: approval === undefined ? null : (approval.by ?? ''),
    graceEndedBy: graceEnd === undefined ? null : (graceEnd.by ?? ''),
    purgeTimeMs,
    objectsDeleted,
    bytesDeleted,
    lateObjects: receipt.sweep.objectsFound,
    countsExact: receipt.countsExact,
    mayRemain: receipt.mayRemain,
    mayRemainTexts: receipt.mayRemain.map(remainderText),
  };
}
