/**
 * Damage that an operator has declared as known. Each incarnation has one object with the ids of that damage. An id is a hash
 * of one kind, one day and the affected files, so more damage gives another id.
 */
import type { AuditDeps } from '../../../service/audit/audit.js';
import { notReady } from '../../../service/audit/bucket-facts.js';
import { ListingFailed, type Lister } from '../../../service/audit/lister.js';
import { parseObject } from '../../../service/bucket-layout/json-object.js';
import { ObjectStoreError } from '../../../service/objectstore/object-store.js';
import { ACKNOWLEDGED_PREFIX } from '../../../service/objectstore/reserved-keys.js';
import { SextonError } from '../../../shared/errors.js';
import { DAMAGE_IDS_MAX } from './findings.js';
import { openCheck, type StreamName } from './open.js';
import { INTERNAL_INCARNATION, targetsNamed, type CheckedStream } from './targets.js';

export interface AcknowledgeRequest extends StreamName {
  readonly incarnation: number;
  /** They are added to the earlier ones. An empty list withdraws those. */
  readonly damageIds: readonly string[];
  /** The principal, for a person who reads the object. */
  readonly by: string | undefined;
}

/** Throws STREAM_NOT_FOUND, STORAGE_NOT_READY, and the signal's reason. */
export async function acknowledge(
  deps: AuditDeps,
  request: AcknowledgeRequest,
  signal: AbortSignal,
): Promise<void> {
  const { store, catalog, clock } = deps;
  const { name, incarnation, by } = request;
  const stream = (await targetsNamed(catalog, request, signal)).find(
    (one) => one.incarnation === incarnation && one.state !== 'PURGED',
  );
  if (stream === undefined)
    throw new SextonError('STREAM_NOT_FOUND', `stream '${name}' has no incarnation ${incarnation} with data`);
  const { lister } = await openCheck(deps, signal);
  try {
    // The check may have left out damage that was acknowledged before.
    const earlier = request.damageIds.length === 0 ? [] : await readAcknowledged(lister, stream);
    const damageIds = [...new Set([...request.damageIds, ...earlier])].slice(0, DAMAGE_IDS_MAX);
    const content = JSON.stringify({ damageIds, by, time: new Date(clock.wallMs()).toISOString() });
    await store.putObject(keyOf(stream), Buffer.from(content), {}, { signal });
  } catch (error) {
    const isOfStore = error instanceof ObjectStoreError || error instanceof ListingFailed;
    throw isOfStore ? notReady(store.description, error.message, error) : error;
  }
}

/** An object that is not valid acknowledges nothing. Throws ListingFailed. */
export async function readAcknowledged(lister: Lister, stream: CheckedStream): Promise<ReadonlySet<unknown>> {
  const bytes = await lister.get(keyOf(stream));
  const ids = bytes && parseObject(bytes)?.['damageIds'];
  return new Set(Array.isArray(ids) ? ids : []);
}

/** A new cluster on the same bucket uses the same incarnations again. An internal stream has only its name. */
function keyOf({ prefix, incarnation, createTimeMs }: CheckedStream): string {
  const id = incarnation === INTERNAL_INCARNATION ? prefix.slice(0, -1) : `${incarnation}-${createTimeMs}`;
  return `${ACKNOWLEDGED_PREFIX}${id}.json`;
}
