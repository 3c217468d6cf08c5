/**
 * P14: the last look at a DELETED stream, before its point of no return. The stream can still be undeleted then, and no node has been
 * asked to forget it. It stays DELETED unless all of this is true:
 *
 *   1. Nobody uses it: it has no metadata of a later incarnation, and neither the bucket nor its record shows events from after the delete.
 *   2. Nothing below its prefix belongs to somebody else.
 *   3. The helper has just reported that its nodes are up, and use this store.
 *   4. The store's clock agrees that the grace period is over.
 *
 * `evidence/rules.ts` decides the first two, and `store-clock.ts` the last. `held-back-streams.ts` keeps the results. Nothing is committed about them:
 * a new leader looks again.
 */
import { undecidedEventsOf } from '../../catalog/streams/late-events.js';
import type { StreamRecord } from '../../catalog/types.js';
import { lateEventsText } from '../../../shared/vocabulary/late-events.js';
import { joinNotes } from '../../../shared/text.js';
import { undeleteCommand, withAnswers } from '../command-text.js';
import { rulesOf, storeOffsetMs } from '../environment.js';
import { OR_CLOCK, SignsOfUse } from '../evidence/findings.js';
import { counts, isTooEarlyForMetadata } from '../evidence/rules.js';
import { PurgeFailure, StreamRecreated } from '../failure.js';
import { assertNotHidden } from '../pass/hidden-prefix.js';
import { internalStreamNote } from '../pass/internal-stream.js';
import { listingsToDeleteFrom, listUploads, type StoredObject } from '../pass/listing.js';
import type { PrefixDeletion } from '../pass/prefix-deletion.js';
import { readPrefix } from '../pass/read-prefix.js';
import { retried } from '../pass/request-retry.js';
import { findStreamAbove } from '../pass/survey.js';
import { isStoreClockBehind, isTooEarlyForStore, TooEarlyForStore, unclearAgeText } from './store-clock.js';

/** What a look has found, and an operator can override. */
export class StreamInDoubt extends PurgeFailure {
  readonly #use: string | undefined;
  readonly #others: string | undefined;

  /** `use`: a sign of use in the bucket. */
  constructor(stream: StreamRecord, use: string | undefined, others: string | undefined) {
    super((use ?? undecidedEventsOf(stream)) === undefined ? 'METADATA_UNCLEAR' : 'STREAM_REBORN', '');
    this.#use = use;
    this.#others = others;
    this.message = this.messageFor(stream);
  }

  /** The latest event and its sender change after the look. */
  messageFor(stream: StreamRecord): string {
    const events = undecidedEventsOf(stream);
    const doubts = joinNotes([
      events && `it is still in use: ${lateEventsText(events)}`,
      this.#use && `it seems to be in use, because ${this.#use}`,
      this.#others,
    ]);
    return withAnswers(doubts ?? '', stream);
  }
}

/** Returns if the stream may pass its point of no return. Throws PurgeFailure, PurgeStopped. */
export async function lastLook(deletion: PrefixDeletion): Promise<void> {
  const { env, stream } = deletion;
  // This comes first, because a wrong clock also makes old objects look new.
  if (isTooEarlyForStore(env, stream)) throw new TooEarlyForStore(env, stream);
  const internal = await internalStreamNote(deletion);
  if (internal !== undefined && counts('internalStream', stream))
    throw new PurgeFailure('METADATA_UNCLEAR', `${internal}. Run \`${undeleteCommand(stream)}\``);
  await assertNotHidden(deletion);
  await findStreamAbove(deletion);
  for (const versions of listingsToDeleteFrom(deletion)) await judgeListing(deletion, versions);
}

async function judgeListing(deletion: PrefixDeletion, versions: boolean): Promise<void> {
  const { env, stream, occupants } = deletion;
  const { signs, byStoreClock } = await readPrefix(deletion, versions, (pages) => readSigns(deletion, pages));
  const { discardNewWrites } = stream.purge;
  // A doubt that remains after an answer is one that the answer did not cover.
  if (occupants.found instanceof PurgeFailure && (occupants.doubt === undefined || discardNewWrites))
    throw occupants.found;
  // One answer overrides all of these, so the operator must see all of them.
  const hasEvents = undecidedEventsOf(stream) !== undefined;
  const use = hasEvents
    ? undefined
    : (byStoreClock.use ?? (signs.hasNewMetadata ? await otherIncarnation(deletion) : undefined));
  const isAgeUnclear = !hasEvents && use === undefined && signs.use !== undefined;
  const others = joinNotes([
    isAgeUnclear ? unclearAgeText(env) : undefined,
    occupants.doubt,
    signs.older,
    signs.strays,
  ]);
  if (hasEvents || (use ?? others) !== undefined) throw new StreamInDoubt(stream, use, others);
}

interface Signs {
  /** By the times of the objects, converted to the members' clocks. */
  readonly signs: SignsOfUse;
  /** The same, unless the store's clock is behind. The members' clocks may have jumped after the delete, and only these times are then right. */
  readonly byStoreClock: SignsOfUse;
}

/** Shows each object to `deletion.occupants` too. */
async function readSigns(
  deletion: PrefixDeletion,
  pages: AsyncIterable<readonly StoredObject[]>,
): Promise<Signs> {
  const { env, stream, occupants } = deletion;
  const rules = rulesOf(env, stream);
  const offsetMs = storeOffsetMs(env);
  const keepsVersions = env.capabilities().versioning !== 'never';
  const signs = new SignsOfUse(rules, keepsVersions);
  const unconverted = isStoreClockBehind(env) ? new SignsOfUse(rules, keepsVersions) : undefined;
  const result = { signs, byStoreClock: unconverted ?? signs };
  for await (const objects of pages) {
    for (const { key, lastModifiedMs, isLink, isLatest = true } of objects) {
      if (isLink) occupants.sawLink(key);
      occupants.saw(key, lastModifiedMs, isLatest);
      if (isLatest) signs.saw(key, lastModifiedMs - offsetMs, lastModifiedMs);
      else signs.sawOldVersion(key, lastModifiedMs - offsetMs, lastModifiedMs);
      if (isLatest) unconverted?.saw(key, lastModifiedMs, lastModifiedMs);
    }
  }
  if (!rules.mayHaveLostUndelete || !env.capabilities().multipartUploads) return result;
  for await (const uploads of listUploads(deletion)) {
    for (const { key, initiatedMs, isAgeUnknown = false } of uploads) {
      if (!isAgeUnknown) {
        signs.sawUpload(key, initiatedMs - offsetMs);
        unconverted?.sawUpload(key, initiatedMs);
      }
    }
  }
  return result;
}

/** What shows that the metadata belongs to a later incarnation. Throws PurgeFailure if that is unclear. */
async function otherIncarnation(deletion: PrefixDeletion): Promise<string | undefined> {
  const { env, stream, verifier } = deletion;
  const isTooEarly = isTooEarlyForMetadata(stream, env.clock.wallMs());
  try {
    await retried(deletion, 'listMetadata', stream.prefix, () => verifier.assertNoneListed());
    return undefined;
  } catch (error) {
    if (error instanceof StreamRecreated) return `${error.message} ${OR_CLOCK}`;
    if (isTooEarly && error instanceof PurgeFailure && error.blockedReason === 'METADATA_UNCLEAR')
      return undefined;
    throw error;
  }
}
