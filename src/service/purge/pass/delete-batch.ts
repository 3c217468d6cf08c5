/**
 * Deletes one batch of listed keys (P2, P12). The order is: read the metadata, prepare the request, confirm leadership by
 * a quorum round trip that began after the prepare, read the metadata again, ask the gate (P13), send. Nothing may
 * come between that last check and the send.
 *
 * A batch that fails as a whole is prepared again, in the size that the store now accepts. Keys that fail inside an
 * answered batch are left to the next listing.
 */
import { DELETE_EXPIRY_MS } from '../../objectstore/limits.js';
import { ObjectStoreError, type DeleteOutcome } from '../../objectstore/object-store.js';
import type { Permit } from '../../objectstore/pacing/throttle.js';
import { assert } from '../../../shared/assert.js';
import { confirmLeadership } from '../environment.js';
import { prepareDelete } from './cleared-requests.js';
import { EXPOSED_EXPIRY_MS } from './incarnation-verifier.js';
import type { ListedKey } from './listed-key.js';
import { totalBytes, type PassTally } from './pass-tally.js';
import type { PrefixDeletion } from './prefix-deletion.js';
import { RequestRetry } from './request-retry.js';

/** Keys per pass that the store may reject as invalid before the whole pass is abandoned. */
const INVALID_KEYS_MAX = 16;

/** Deletes as much of `batch` as possible and adds the outcomes to `tally`. Throws PurgeFailure, PurgeStopped. */
export async function deleteBatch(
  deletion: PrefixDeletion,
  batch: readonly ListedKey[],
  tally: PassTally,
): Promise<void> {
  const { env } = deletion;
  const retry = new RequestRetry(deletion, 'deleteObjects');
  const rest: (readonly ListedKey[])[] = [batch];
  let expired = 0;
  for (let part = rest.pop(); part !== undefined; part = rest.pop()) {
    if (part.length > env.batchSize.current) {
      rest.push(part.slice(env.batchSize.current), part.slice(0, env.batchSize.current));
      continue;
    }
    try {
      account(deletion, part, await sendOnce(deletion, part, expired), tally);
      retry.succeeded();
      env.batchSize.requestSucceeded(part.length);
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      if (error.kind === 'INVALID' && isolateInvalid(part, error, tally, rest)) continue;
      if (error.kind === 'TRANSIENT') env.batchSize.requestDied();
      if (error.kind === 'EXPIRED') expired += 1;
      await retry.afterError(error, part[0]?.target.key ?? '');
      rest.push(part);
    }
  }
}

async function sendOnce(
  deletion: PrefixDeletion,
  batch: readonly ListedKey[],
  expired: number,
): Promise<readonly DeleteOutcome[]> {
  const { env } = deletion;
  const call = { signal: env.leading };
  return env.requests.run('delete', deletion.stopSignal, async (permit) => {
    // Reads the metadata's files now, so that the look right before the send is a single listing (P12).
    await deletion.verifier.assertNoneListed();
    let knowledge = await env.cluster.confirmHistory();
    deletion.clearance(knowledge); // Before a sweep raises a fence for nothing.
    await deletion.coverRequests(); // The prefix gets no new owner while this request can land (P11).
    const prepared = await prepareDelete(
      deletion.clearance(knowledge),
      env.store,
      batch.map(({ target }) => target),
      { ...call, expiryMs: expiryFor(deletion, batch, expired) },
    );
    deletion.fence.prepared(prepared.expiresAtMs, env.clock.wallMs());
    knowledge = await confirmLeadership(env); // After the prepare: a deposed leader must not send (P2).
    // The keys were listed before this look, so they cannot belong to an incarnation that it does not see (P12).
    await deletion.verifier.assertNoNewIncarnation(); // Again, after the round trip.
    const clearance = deletion.clearance(knowledge); // The gate decides last, by the state applied here (P1, P13).
    deletion.assertFenced(prepared.expiresAtMs); // The request expires before the fence ends (P11).
    if (env.clock.wallMs() >= prepared.expiresAtMs) {
      // P11: a process that slept here must not rely on the store's clock alone.
      throw new ObjectStoreError('EXPIRED', undefined, 'the prepared delete expired before it was sent');
    }
    env.metrics.batchSent(batch.length);
    const outcomes = await prepared.send(clearance, call);
    assert(
      outcomes.length === batch.length,
      () => `${outcomes.length} outcomes for ${batch.length} delete targets`,
    );
    noteThrottledKeys(outcomes, permit);
    return outcomes;
  });
}

/**
 * P12: a new incarnation may write a recurring key again. A delete of such a key without a condition must therefore expire
 * soon. Recurring keys are metadata and manifests, and also a data file that a node kept and uploads again under its old
 * name. If the store is too slow for the short expiry, each retry (`expired`) gets more time, and the exposure grows.
 */
function expiryFor({ stream }: PrefixDeletion, batch: readonly ListedKey[], expired: number): number {
  // While versioning is suspended, an object of every incarnation has the version 'null'.
  const isExposed = ({ target: { ifMatch, versionId = 'null' } }: ListedKey): boolean =>
    ifMatch === undefined && versionId === 'null';
  if (!stream.prefixReusable || !batch.some(isExposed)) return DELETE_EXPIRY_MS;
  return Math.min(DELETE_EXPIRY_MS, EXPOSED_EXPIRY_MS * 2 ** expired);
}

/** P6: a 200 response in which keys were refused for rate counts as a throttled response. */
function noteThrottledKeys(outcomes: readonly DeleteOutcome[], permit: Permit): void {
  if (outcomes.some((outcome) => outcome.kind === 'failed' && outcome.error.kind === 'THROTTLED'))
    permit.throttled();
}

function account(
  deletion: PrefixDeletion,
  batch: readonly ListedKey[],
  outcomes: readonly DeleteOutcome[],
  tally: PassTally,
): void {
  const gone: ListedKey[] = [];
  const counts = new Map<string, ListedKey[]>();
  batch.forEach((listed, index) => {
    const outcome = outcomes[index];
    assert(outcome !== undefined, 'a delete outcome is missing');
    if (tally.answered(listed, outcome)) gone.push(listed);
    const label = outcome.kind === 'failed' ? outcome.error.kind : outcome.kind;
    const sameLabel = counts.get(label);
    if (sameLabel === undefined) counts.set(label, [listed]);
    else sameLabel.push(listed);
  });
  for (const [label, keys] of counts) {
    deletion.env.metrics.keysAnswered(
      label as 'deleted' | ObjectStoreError['kind'],
      keys.length,
      totalBytes(keys),
    );
  }
  if (gone.length < batch.length) deletion.progress.isExact = false;
  deletion.removed(gone.length, totalBytes(gone), batch[0]?.target.versionId !== undefined);
}

/**
 * One key that the protocol cannot carry (a control character in XML) makes the store reject the whole request.
 * The batch is halved until that key stands alone, so that it delays no other key. False: too many such keys, give up.
 */
function isolateInvalid(
  batch: readonly ListedKey[],
  error: ObjectStoreError,
  tally: PassTally,
  rest: (readonly ListedKey[])[],
): boolean {
  const [only, second] = batch;
  if (only !== undefined && second === undefined) {
    if (tally.failed >= INVALID_KEYS_MAX) return false;
    tally.answered(only, { kind: 'failed', error });
    return true;
  }
  const middle = Math.ceil(batch.length / 2);
  rest.push(batch.slice(middle), batch.slice(0, middle));
  return true;
}
