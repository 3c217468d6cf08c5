/**
 * For the receipt: what may remain of a purged stream outside its prefix, as far as the bucket shows it. No purge depends on the
 * answers. A request that fails counts as "may remain", and answers are shared between purges for a minute.
 */
import { METADATA_FOLDER } from '../../bucket-layout/stream-metadata.js';
import type { Remainder } from '../../catalog/guard-types.js';
import type { StreamRecord } from '../../catalog/types.js';
import {
  ObjectStoreError,
  type CallOptions,
  type Capabilities,
  type ObjectStore,
} from '../../objectstore/object-store.js';
import type { RetainedCopies } from '../../objectstore/retained-copies.js';
import { abortable } from '../../shared/abort.js';
import type { Clock } from '../../shared/clock.js';
import { prefixOfParseableStream } from '../../shared/parseable-prefix.js';
import { withTimeLimit } from '../../shared/time-limit.js';

const ANSWER_LIFE_MS = 60_000;
/** Every purge that ends meanwhile waits for the answer. */
const PATIENCE_MS = 5_000;
const UNKNOWN_COPIES: RetainedCopies = {
  replicatedPrefixes: undefined,
  softDelete: 'unknown',
  hidesUploads: true,
};
/** Parseable's internal stream with frequent values of every field of every stream. */
const FIELD_STATS_STREAM = 'pstats';

export class Remainders {
  readonly #store: ObjectStore;
  readonly #clock: Clock;
  readonly #leading: AbortSignal;
  /** Monotonic. */
  #expiresMs = -Infinity;
  #copies: Promise<RetainedCopies | undefined> | undefined;
  /** By tenant. It holds at most the tenants of one minute's purges. */
  readonly #hasFieldStats = new Map<string, Promise<boolean>>();

  constructor(store: ObjectStore, clock: Clock, leading: AbortSignal) {
    this.#store = store;
    this.#clock = clock;
    this.#leading = leading;
  }

  async of(stream: StreamRecord, capabilities: Capabilities): Promise<readonly Remainder[]> {
    if (this.#clock.monotonicMs() >= this.#expiresMs) {
      this.#expiresMs = this.#clock.monotonicMs() + ANSWER_LIFE_MS;
      this.#copies = this.#ask(UNKNOWN_COPIES, async (call) => this.#store.retainedCopies?.(call));
      this.#hasFieldStats.clear();
    }
    const copies = await this.#copies;
    const found = copies === undefined ? [] : remaindersOf(copies, stream.prefix, capabilities);
    const { tenant, name, prefix } = stream;
    if (prefix !== prefixOfParseableStream(tenant, name) || name === FIELD_STATS_STREAM) return found;
    const hasFieldStats = this.#hasFieldStats.get(tenant) ?? this.#findFieldStats(tenant);
    this.#hasFieldStats.set(tenant, hasFieldStats);
    return (await hasFieldStats) ? [...found, 'PARSEABLE_FIELD_STATS'] : found;
  }

  #findFieldStats(tenant: string): Promise<boolean> {
    const prefix = prefixOfParseableStream(tenant, FIELD_STATS_STREAM) + METADATA_FOLDER;
    return this.#ask(true, async (call) => {
      const { items, next } = await this.#store.listObjects({ prefix, maxKeys: 1 }, call);
      return items.length > 0 || next !== undefined;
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
