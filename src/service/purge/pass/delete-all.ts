/**
 * Deletes everything below one prefix and proves it gone. Purges and sweeps share this sequence.
 *
 *   data -> metadata (P7) -> uploads -> proof by listing (P4)
 *    ^                                   | something is left
 *    +-----------------------------------+ (a few rounds)
 */
import { ObjectStoreError } from '../../objectstore/object-store.js';
import { allInOrder } from '../../../shared/all-in-order.js';
import { abortUploads } from './abort-uploads.js';
import { deletePart, type DeletePartOptions } from './delete-part.js';
import { PurgeFailure } from '../failure.js';
import { assertNotHidden } from './hidden-prefix.js';
import { firstObjectLeft, firstVersionLeft, type ListingKind } from './listing.js';
import type { ListingPlan } from './pass-listing.js';
import type { PrefixDeletion } from './prefix-deletion.js';
import { survey } from './survey.js';

/** Rounds of delete and proof in one attempt. A second round is needed when an object appeared or a 200 was false. */
const PROOF_ROUNDS_MAX = 3;

/** Returns when a listing has proved the prefix empty. Throws PurgeFailure, PurgeStopped. */
export async function deleteAll(deletion: PrefixDeletion): Promise<void> {
  deletion.assertMayProceed(); // Nothing is deleted before beginPurge is applied here (P1).
  await assertNotHidden(deletion); // Metadata goes last (P7), but may be listed while the data is hidden.
  await survey(deletion);
  let versions = deletion.env.capabilities().versioning !== 'never';
  /** Rounds in a row after which only the listing of objects showed something. One can be a race with a writer. */
  let unlistedRounds = 0;
  for (let round = 1; ; round++) {
    const kind: ListingKind = unlistedRounds === 2 ? { versions: false, asNullVersions: true } : { versions };
    deletion.step = 'data';
    const isFirst = round === 1;
    const data: ListingPlan = { part: 'data', ...kind, inRanges: isFirst };
    const ofData = await deletePart(deletion, data, { trustAnswers: false });
    let { kept } = ofData;
    if (kept === undefined) {
      deletion.step = 'metadata'; // Metadata goes last (P7): a listing has just shown no data.
      // After a proof has found something, responses are not trusted any more: the listing may have been cut short.
      const options = isFirst ? { trustAnswers: true, listed: ofData.others } : { trustAnswers: false };
      kept = await deleteMetadata(deletion, kind, options);
    }
    if (kept !== undefined && kind.asNullVersions === true) kept = unlistedFailure(kept);
    await abortBeside(kept, deletion);
    deletion.step = 'verifying';
    const left = await findLeft(deletion);
    if (left === undefined) return;
    // A version that the listing of objects does not show: versioning was switched on in the meantime.
    versions ||= left.kind === 'version';
    unlistedRounds = versions && left.kind === 'object without version' ? unlistedRounds + 1 : 0;
    if (round === PROOF_ROUNDS_MAX) {
      throw new PurgeFailure(
        'retrying',
        `${JSON.stringify(left.key)} is still there after ${round} rounds of deleting everything: ` +
          'the store still lists keys whose deletes it has confirmed, as MinIO does with tiers, or a writer is still active below the prefix',
        { noProgress: true },
      );
    }
  }
}

/**
 * Returns why keys remain, if any do. Delete markers go after the versions that they hide. If one of those is locked, Parseable would
 * otherwise find the stream again at its next start, and write new locked versions.
 */
async function deleteMetadata(
  deletion: PrefixDeletion,
  kind: ListingKind,
  options: DeletePartOptions,
): Promise<PurgeFailure | undefined> {
  const plan: ListingPlan = { part: 'metadata', ...kind, inRanges: false };
  const mayHaveMarkers = options.listed?.some(({ isDeleteMarker }) => isDeleteMarker) ?? kind.versions;
  if (!mayHaveMarkers) return (await deletePart(deletion, plan, options)).kept;
  const { kept } = await deletePart(deletion, { ...plan, keepsDeleteMarkers: true }, { trustAnswers: false });
  return kept ?? (await deletePart(deletion, plan, { trustAnswers: options.trustAnswers })).kept;
}

function unlistedFailure(kept: PurgeFailure): PurgeFailure {
  const message = `the store's listing of versions omits objects that exist, and their versions are therefore unknown: ${kept.message}`;
  return new PurgeFailure('LISTING_UNTRUSTED', message, { cause: kept });
}

/** Keys may remain until an operator acts. Unfinished uploads cost money meanwhile, so they are aborted now. */
async function abortBeside(kept: PurgeFailure | undefined, deletion: PrefixDeletion): Promise<void> {
  const { env, step, stream } = deletion;
  deletion.step = 'uploads';
  try {
    await abortUploads(deletion);
  } catch (error) {
    if (kept === undefined || !(error instanceof PurgeFailure)) throw error;
    const facts = { incarnation: stream.incarnation, err: error.message };
    env.logger.warn(facts, 'unfinished uploads could not be aborted either');
  }
  if (kept === undefined) return;
  deletion.step = step;
  throw kept;
}

/**
 * P4: uploads were listed as empty just before this call (an upload that completes in between is an object by now),
 * and every delete has been answered or abandoned. Versions are listed even if the last probe found that versioning was
 * never on: it may have been switched on since, and then plain deletes have left markers.
 */
export async function findLeft(
  deletion: PrefixDeletion,
): Promise<
  { readonly kind: 'object' | 'object without version' | 'version'; readonly key: string } | undefined
> {
  const [object, version] = await allInOrder([firstObjectLeft(deletion), versionLeft(deletion)]);
  if (object !== undefined)
    return { kind: version === undefined ? 'object without version' : 'object', key: object };
  if (version !== undefined) return { kind: 'version', key: version };
  await assertNotHidden(deletion);
  return undefined;
}

/** A store without versions may answer UNSUPPORTED, if the probe found the same. */
async function versionLeft(deletion: PrefixDeletion): Promise<string | undefined> {
  try {
    return await firstVersionLeft(deletion);
  } catch (error) {
    const unsupported =
      error instanceof PurgeFailure &&
      error.cause instanceof ObjectStoreError &&
      error.cause.kind === 'UNSUPPORTED';
    if (unsupported && deletion.env.capabilities().versioning === 'never') return undefined;
    throw error;
  }
}
