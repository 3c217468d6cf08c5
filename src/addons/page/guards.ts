/** Guards on the status page: the policy, holds, pauses, purges that wait for approval, and receipts, from what this node has applied. */
import type { CatalogSummary, StreamRecord } from '../../service/catalog/types.js';
import type { CallContext } from '../../service/node/api/calls.js';
import type { NodeApi } from '../../service/node/api/node-api.js';
import type { PurgeListPage, PurgeListPosition } from '../../service/node/api/purges-api.js';
import type { Clock } from '../../shared/clock.js';
import { ignoreReasons } from '../../shared/errors.js';
import type { GuardsPart } from './status-document.js';
import { toPlainStream, toReceiptRow } from './to-document.js';
import { countAwaitingApproval } from '../../service/server/guards/messages.js';

const ROWS = 20;
/** Each page reads at most 20,000 keys. */
const PAGES_MAX = 4;
/** Without a change, the guards are read again this seldom, because receipts expire. So is a search that has not found enough. */
const REPEAT_MS = 30_000;

const QUEUE_START: PurgeListPosition = { list: 'queue', after: undefined };

/** The catalog counts the streams with each of these guards, but has no index of them. */
const GUARDS = {
  hold: (record: StreamRecord) => record.hold !== undefined,
  pause: (record: StreamRecord) => record.purge.paused,
  approval: (record: StreamRecord) => record.awaitsApproval === true,
};
type Guard = keyof typeof GUARDS;

interface Search {
  readonly count: number;
  readonly atMs: number;
  readonly found: readonly StreamRecord[];
}

export class GuardReader {
  readonly #node: NodeApi;
  readonly #clock: Clock;
  readonly #context: CallContext;
  readonly #searches = new Map<Guard, Search>();
  #last: { readonly part: GuardsPart; readonly atMs: number } | undefined;

  constructor(node: NodeApi, clock: Clock, context: CallContext) {
    this.#node = node;
    this.#clock = clock;
    this.#context = context;
  }

  async read(): Promise<GuardsPart> {
    // An empty page has only the summary.
    const { summary } = await this.#purges(QUEUE_START, 0, () => false);
    const atMs = this.#clock.monotonicMs();
    if (this.#last?.part.revision !== summary.revision || atMs - this.#last.atMs >= REPEAT_MS)
      this.#last = { part: await this.#readPart(summary), atMs };
    return this.#last.part;
  }

  async #readPart({ revision, purgesPaused, pausedStreams }: CatalogSummary): Promise<GuardsPart> {
    const { purges } = this.#node;
    const guards = await purges.getGuards('local', this.#context);
    const { policy, heldStreams, throwawayPrefixes } = guards;
    const awaitingApproval = countAwaitingApproval(guards);
    const { receipts } = await purges.listReceipts(
      { pageSize: ROWS, before: undefined },
      'local',
      this.#context,
    );
    return {
      revision,
      policy: policy && {
        minGracePeriodMs: policy.minGracePeriodMs,
        purgesPerHourMax: policy.purgesPerHourMax,
        ...(throwawayPrefixes && { throwawayPrefixes }),
      },
      heldStreams,
      held: (await this.#streamsWith('hold', heldStreams)).map(toPlainStream),
      areAllPurgesPaused: purgesPaused,
      pausedStreams,
      paused: (await this.#streamsWith('pause', pausedStreams)).map(toPlainStream),
      awaitingApproval,
      unapproved: (await this.#streamsWith('approval', awaitingApproval)).map(toPlainStream),
      receipts: receipts.map(toReceiptRow),
    };
  }

  /** A search is costly, so the streams that it found are remembered. Their records are always read again. */
  async #streamsWith(guard: Guard, count: number): Promise<readonly StreamRecord[]> {
    const atMs = this.#clock.monotonicMs();
    const wanted = Math.min(count, ROWS);
    const last = this.#searches.get(guard);
    const records = await Promise.all((last?.found ?? []).map((record) => this.#readAgain(record)));
    const current = records.filter((record) => record !== undefined).filter(GUARDS[guard]);
    const isUnchanged =
      last?.count === count && last.found.length === current.length && atMs - last.atMs < REPEAT_MS;
    if (current.length >= wanted || isUnchanged) return current;
    const found = await (guard === 'hold' ? this.#searchHolds(wanted) : this.#searchPurges(guard, wanted));
    this.#searches.set(guard, { count, atMs, found });
    return found;
  }

  async #readAgain({ tenant, name, incarnation }: StreamRecord): Promise<StreamRecord | undefined> {
    const answer = this.#node.streams.getStream({ tenant, name, incarnation }, 'local', this.#context);
    return (await answer.catch(ignoreReasons('STREAM_NOT_FOUND', 'INCARNATION_MISMATCH')))?.stream;
  }

  /** Only a deleted stream can have these guards, and there are usually far fewer of those. */
  async #searchPurges(guard: Exclude<Guard, 'hold'>, wanted: number): Promise<readonly StreamRecord[]> {
    const found: StreamRecord[] = [];
    let from: PurgeListPosition | undefined = QUEUE_START;
    for (let pages = 0; pages < PAGES_MAX && found.length < wanted && from !== undefined; pages++) {
      const page: PurgeListPage = await this.#purges(from, wanted - found.length, GUARDS[guard]);
      found.push(...page.streams);
      from = page.next;
    }
    return found;
  }

  #purges(
    from: PurgeListPosition,
    pageSize: number,
    isSelected: (record: StreamRecord) => boolean,
  ): Promise<PurgeListPage> {
    const query = { tenant: undefined, pageSize, from, withPurged: true, select: () => isSelected };
    return this.#node.purges.listPurges(query, 'local', this.#context);
  }

  async #searchHolds(wanted: number): Promise<readonly StreamRecord[]> {
    const select = GUARDS.hold;
    const found: StreamRecord[] = [];
    let after: Uint8Array | undefined;
    for (let pages = 0; pages < PAGES_MAX && found.length < wanted; pages++) {
      const pageSize = wanted - found.length;
      const query = { tenant: undefined, namePrefix: '', states: [], pageSize, after, select };
      const page = await this.#node.streams.listStreams(query, 'local', this.#context);
      found.push(...page.streams);
      after = page.next;
      if (after === undefined) break;
    }
    return found;
  }
}
