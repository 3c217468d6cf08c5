/**
 * For the receipt: what may remain of a purged stream outside its prefix, as far as the bucket shows it. No purge depends on the
 * answers. A request that fails counts as "may remain", and answers are shared between purges for a minute.
 */
import { layoutOf } from '../../bucket-layout/layouts.js';
import type { Remainder, StreamRecord } from '../../catalog/types.js';
import { firstItems, listPages } from '../../objectstore/lister.js';
import {
  ObjectStoreError,
  type CallOptions,
  type Capabilities,
  type ObjectStore,
  type RetainedCopies,
} from '../../objectstore/object-store.js';
import { abortable } from '../../../shared/abort.js';
import type { Clock } from '../../../shared/clock.js';
import { withTimeLimit } from '../../../shared/time-limit.js';
import { MINUTE_MS } from '../../../shared/time-units.js';

const ANSWER_LIFETIME_MS = MINUTE_MS;
/** Every purge that ends meanwhile waits for the answer. */
const PATIENCE_MS = 5_000;
const UNKNOWN_COPIES: RetainedCopies = {
  replicatedPrefixes: undefined,
  softDelete: 'unknown',
  hidesUploads: true,
};

export class Remainders {
  readonly #store: ObjectStore;
  readonly #clock: Clock;
  readonly #leading: AbortSignal;
  /** Monotonic. */
  #expiresMs = -Infinity;
  #copies: Promise<RetainedCopies | undefined> | undefined;
  /** By the prefix of a tenant's statistics. It holds at most the tenants of one minute's purges. */
  readonly #hasFieldStats = new Map<string, Promise<boolean>>();

  constructor(store: ObjectStore, clock: Clock, leading: AbortSignal) {
    this.#store = store;
    this.#clock = clock;
    this.#leading = leading;
  }

  async of(stream: StreamRecord, capabilities: Capabilities): Promise<readonly Remainder[]> {
    if (this.#clock.monotonicMs() >= this.#expiresMs) {
      this.#expiresMs = this.#clock.monotonicMs() + ANSWER_LIFETIME_MS;
      this.#copies = this.#ask(UNKNOWN_COPIES, async (call) => this.#store.retainedCopies?.(call));
      this.#hasFieldStats.clear();
    }
    const copies = await this.#copies;
    const found = copies === undefined ? [] : remaindersOf(copies, stream.prefix, capabilities);
    const { tenant, name, prefix } = stream;
    const layout = layoutOf(stream);
    const statsStream = layout.deployment?.fieldStatsStream;
    if (statsStream === undefined || name === statsStream || prefix !== layout.defaultPrefix(tenant, name))
      return found;
    const stats = `${layout.defaultPrefix(tenant, statsStream)}${layout.keys.metadataFolder}`;
    const hasFieldStats = this.#hasFieldStats.get(stats) ?? this.#hasObjects(stats);
    this.#hasFieldStats.set(stats, hasFieldStats);
    return (await hasFieldStats) ? [...found, 'PARSEABLE_FIELD_STATS'] : found;
  }

  #hasObjects(prefix: string): Promise<boolean> {
    return this.#ask(true, async (call) => {
      const pages = listPages({ prefix, maxKeys: 1 }, (page) => this.#store.listObjects(page, call));
      return (await firstItems(pages)).length > 0;
    });
  }

  async #ask<T>(ifUnknown: T, request: (call: CallOptions) => Promise<T>): Promise<T> {
    const error = (): Error =>
      new ObjectStoreError('TRANSIENT', undefined, `no answer within ${PATIENCE_MS} ms`);
    try {
      const limit = { clock: this.#clock, limitMs: PATIENCE_MS, error, signal: this.#leading };
      return await withTimeLimit(limit, (signal) => abortable(request({ signal }), signal));
    } catch (failure) {
      if (failure instanceof ObjectStoreError) return ifUnknown;
      throw failure;
    }
  }
}

function remaindersOf(
  { replicatedPrefixes, softDelete, hidesUploads }: RetainedCopies,
  prefix: string,
  { multipartUploads }: Capabilities,
): Remainder[] {
  const found: Remainder[] = [];
  if (replicatedPrefixes === undefined) found.push('REPLICAS_NOT_CHECKED');
  else if (replicatedPrefixes.some((rule) => prefix.startsWith(rule) || rule.startsWith(prefix)))
    found.push('REPLICAS');
  if (softDelete === 'enabled' || softDelete === 'default') found.push('SOFT_DELETED_COPIES');
  if (softDelete === 'unknown') found.push('SOFT_DELETE_NOT_CHECKED');
  if (hidesUploads || !multipartUploads) found.push('UNLISTED_UPLOADS');
  return found;
}
