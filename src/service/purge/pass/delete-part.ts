/**
 * Deletes one part of a stream: passes of list and delete, until a pass finds nothing. Each pass retries what the one
 * before it left (P6: unaccounted and failed keys appear in the next listing).
 */
import { assertDefined } from '../../../shared/assert.js';
import { forEachParallel } from '../../../shared/parallel.js';
import { cutText, failureOf, PurgeFailure } from '../failure.js';
import { deleteBatch } from './delete-batch.js';
import type { ListedKey } from './listed-key.js';
import { PassListing, type ListingPlan } from './pass-listing.js';
import { PassTally } from './pass-tally.js';
import type { PrefixDeletion } from './prefix-deletion.js';

/** Limit for one key in a message. */
const EXAMPLE_BYTES_MAX = 200;

export interface DeletePartOptions {
  /** Skips the last, empty pass if the store confirmed every key. That is correct only where a proof by listing follows (P4). */
  readonly trustAnswers: boolean;
  /** What a complete listing has just shown of this part. The first pass then needs no listing. */
  readonly listed?: readonly ListedKey[] | undefined;
}

export interface PartResult {
  /**
   * Undefined: everything is deleted. Otherwise the reason why keys remain, after everything else is deleted: blocked, or retrying
   * when passes no longer help.
   */
  readonly kept: PurgeFailure | undefined;
  /** What the last listing showed of the other part. Undefined: not known, or more than one page. */
  readonly others: readonly ListedKey[] | undefined;
}

/**
 * Metadata is deleted only after a listing without data keys (P7), which is the last pass of the data part. Throws PurgeStopped, and
 * PurgeFailure when the store fails.
 */
export async function deletePart(
  deletion: PrefixDeletion,
  plan: ListingPlan,
  { trustAnswers, listed }: DeletePartOptions,
): Promise<PartResult> {
  let previous: PassTally | undefined;
  let previousWasWhole = true;
  for (let pass = 1; ; pass++) {
    const isFirst = pass === 1;
    // Only the first pass lists in ranges, which may miss keys. Unless a listing was whole, its empty result proves nothing, and the
    // next pass may find more.
    const listing = new PassListing(deletion, { ...plan, inRanges: plan.inRanges && isFirst });
    const tally = await onePass(deletion, plan, isFirst && listed !== undefined ? [listed] : listing.pages());
    deletion.confirmed.set(plan.part, tally.confirmed);
    if (previous !== undefined) {
      const settled = previous.settledBy(tally);
      deletion.removed(settled.objects, settled.bytes, plan.versions);
    }
    const madeProgress = previous === undefined || !previousWasWhole || tally.isProgressOver(previous);
    const { found, deleted, blocked } = tally;
    const { isWhole } = listing;
    switch (verdictOf({ number: pass, found, deleted, blocked, isWhole, madeProgress }, trustAnswers)) {
      case 'empty':
        return { kept: undefined, others: listing.others };
      case 'confirmed':
        return { kept: undefined, others: undefined };
      case 'blocked':
        return { kept: blockedFailure(deletion, tally), others: undefined };
      case 'retry-later':
        return { kept: retryingFailure(deletion, tally, { pass, madeProgress }), others: undefined };
      case 'again':
    }
    previous = tally;
    previousWasWhole = listing.isWhole;
  }
}

async function onePass(
  deletion: PrefixDeletion,
  { part }: ListingPlan,
  pages: AsyncIterable<readonly ListedKey[]> | Iterable<readonly ListedKey[]>,
): Promise<PassTally> {
  const tally = new PassTally(deletion.beganMs, deletion.confirmed.get(part));
  const { estimate } = deletion;
  estimate.passBegan();
  const room = (): number => deletion.maxParallelRequests;
  await forEachParallel(batches(deletion, pages), room, async (batch) => {
    tally.saw(batch);
    for (const { writtenMs } of batch) deletion.sawWritten(writtenMs);
    estimate.saw(batch.length);
    await deleteBatch(deletion, batch, tally);
    estimate.deleted(tally.deleted);
  });
  return tally;
}

/** Cuts pages into requests and yields them one at a time. */
async function* batches(
  deletion: PrefixDeletion,
  pages: AsyncIterable<readonly ListedKey[]> | Iterable<readonly ListedKey[]>,
): AsyncGenerator<[readonly ListedKey[]]> {
  const { batchSize } = deletion.env;
  for await (const page of pages) {
    for (let start = 0; start < page.length;) {
      const batch = page.slice(start, start + batchSize.current);
      start += batch.length;
      yield [batch];
    }
  }
  deletion.estimate.listingEnded();
}

function blockedFailure(deletion: PrefixDeletion, { blocked, firstBlocked }: PassTally): PurgeFailure {
  const { error, key } = assertDefined(
    firstBlocked,
    `${blocked} keys are blocked, but the first one is not recorded`,
  );
  const others = blocked > 1 ? ` and ${blocked - 1} more` : '';
  return failureOf(error, 'deleteObjects', `${JSON.stringify(key)}${others}`, deletion);
}

function retryingFailure(
  deletion: PrefixDeletion,
  tally: PassTally,
  { pass, madeProgress }: { readonly pass: number; readonly madeProgress: boolean },
): PurgeFailure {
  const { firstFailure, unaccounted, found, failed, deleted } = tally;
  const store = deletion.env.store.description;
  if (firstFailure !== undefined) {
    const { error, key } = firstFailure;
    const code = error.code ?? error.kind;
    return new PurgeFailure(
      'retrying',
      `${failed} of ${found} keys could not be deleted in ${store} (pass ${pass}), ` +
        `the first ${JSON.stringify(key)}: ${code}: ${error.message}`,
      { cause: error, noProgress: deleted > 0 && !madeProgress },
    );
  }
  return new PurgeFailure(
    'retrying',
    `${found === 1 ? '1 key is' : `${found} keys are`} still listed in ${store} after ${pass} passes; ` +
      `the store reported ${deleted} of them as deleted and did not mention ${unaccounted}. ` +
      `The store keeps or still lists deleted keys, as MinIO does with tiers, or a writer is still active below the prefix: ${someKeys(tally)}`,
    { noProgress: !madeProgress },
  );
}

/** The last part of its message, because the end may be cut. */
function someKeys({ examples, found }: PassTally): string {
  const others = found - examples.length;
  const named = examples.map((key) => JSON.stringify(cutText(key, EXAMPLE_BYTES_MAX))).join(', ');
  return others > 0 ? `${named} and ${others} more` : named;
}

/** Passes in one attempt. */
export const PASSES_MAX = 20;

export interface PassFacts {
  /** Counted from 1. */
  readonly number: number;
  readonly found: number;
  /** The keys of `found` that the store reported as deleted. */
  readonly deleted: number;
  /** The keys of `found` that fail until an operator acts. */
  readonly blocked: number;
  /** The listing covered the whole prefix in one sequence of pages. */
  readonly isWhole: boolean;
  /** False: the pass before this one had a whole listing, and this one found neither fewer keys nor other old ones. */
  readonly madeProgress: boolean;
}

export type PassVerdict =
  /** A whole listing showed no key. */
  | 'empty'
  /** The store confirmed every key, and the caller trusts it. */
  | 'confirmed'
  | 'again'
  | 'blocked'
  | 'retry-later';

/** Decides after each pass whether the deletion of a part is complete, continues, or has failed. Pure. */
export function verdictOf(pass: PassFacts, trustAnswers: boolean): PassVerdict {
  if (pass.found === 0 && pass.isWhole) return 'empty';
  if (trustAnswers && pass.deleted === pass.found) return 'confirmed';
  if (pass.blocked > 0 && (pass.blocked === pass.found || !pass.madeProgress)) return 'blocked';
  if (!pass.madeProgress || pass.number === PASSES_MAX) return 'retry-later';
  return 'again';
}
