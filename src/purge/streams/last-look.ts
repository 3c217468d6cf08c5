/**
 * P14: the last look at a DELETED stream, before its point of no return. The stream can still be undeleted then, and no node has been
 * asked to forget it. It stays DELETED unless all of this is true:
 *
 *   1. Nobody uses it: it has no metadata of a later incarnation, and neither the bucket nor its record shows events from after the delete.
 *   2. Nothing below its prefix belongs to somebody else.
 *   3. The helper has just reported that its nodes are up, and use this store.
 *   4. The store's clock agrees that the grace period is over.
 *
 * `evidence/rules.ts` decides the first two. `held-back-streams.ts` keeps the results. Nothing is committed about them:
 * a new leader looks again.
 */
import { undecidedEventsOf } from '../../catalog/streams/late-events.js';
import { reliesOnClock, tombstoneOf } from '../../catalog/streams/milestones.js';
import type { StreamRecord } from '../../catalog/types.js';
import { lateEventsText } from '../../shared/late-events.js';
import { joinNotes } from '../../shared/text.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import { undeleteCommand, withAnswers } from '../command-text.js';
import { rulesOf, storeOffsetMs, type PurgeEnvironment } from '../environment.js';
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

/** A store's clock may be so far behind without delaying a purge. */
const STORE_CLOCK_LAG_MS_MAX = MINUTE_MS;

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
  const { stream } = deletion;
  const internal = await internalStreamNote(deletion);
  if (internal !== undefined && counts('internalStream', stream))
    throw new PurgeFailure('METADATA_UNCLEAR', `${internal}. Run \`${undeleteCommand(stream)}\``);
  await assertNotHidden(deletion);
  await findStreamAbove(deletion);
  for (const versions of listingsToDeleteFrom(deletion)) await judgeListing(deletion, versions);
}

async function judgeListing(deletion: PrefixDeletion, versions: boolean): Promise<void> {
  const { env, stream, occupants } = deletion;
  const signs = await readPrefix(deletion, versions, (pages) => readSigns(deletion, pages));
  const { discardNewWrites } = stream.purge;
  // A doubt that remains after an answer is one that the answer did not cover.
  if (occupants.found instanceof PurgeFailure && (occupants.doubt === undefined || discardNewWrites))
    throw occupants.found;
  // One answer overrides all of these, so the operator must see all of them.
  const hasEvents = undecidedEventsOf(stream) !== undefined;
  const use = hasEvents
    ? undefined
    : (signs.use ?? (signs.hasNewMetadata ? await otherIncarnation(deletion) : undefined));
  const others = joinNotes([
    occupants.doubt,
    signs.older,
    signs.strays,
    discardNewWrites ? undefined : storeClockText(env, stream),
  ]);
  if (hasEvents || (use ?? others) !== undefined) throw new StreamInDoubt(stream, use, others);
}

function storeClockText(env: PurgeEnvironment, stream: StreamRecord): string | undefined {
  const { purgeAfterMs } = tombstoneOf(stream);
  const { clockOffsetMs } = env.capabilities();
  if (clockOffsetMs === undefined || !reliesOnClock(stream)) return undefined;
  const storeNowMs = env.clock.wallMs() + clockOffsetMs;
  const isOverInStore = storeNowMs + STORE_CLOCK_LAG_MS_MAX >= purgeAfterMs;
  if (isOverInStore || env.clock.wallMs() < purgeAfterMs) return undefined;
  return (
    `the grace period ends at ${new Date(purgeAfterMs).toISOString()}, but at the last look the object store's clock showed only ` +
    `${new Date(storeNowMs).toISOString()}. Once the wrong clock is corrected, a later look ends this alarm`
  );
}

/** Shows each object to `deletion.occupants` too. */
async function readSigns(
  deletion: PrefixDeletion,
  pages: AsyncIterable<readonly StoredObject[]>,
): Promise<SignsOfUse> {
  const { env, stream, occupants } = deletion;
  const rules = rulesOf(env, stream);
  const offsetMs = storeOffsetMs(env);
  const signs = new SignsOfUse(rules, env.capabilities().versioning !== 'never');
  for await (const objects of pages) {
    for (const { key, lastModifiedMs, isLink, isLatest = true } of objects) {
      if (isLink) occupants.sawLink(key);
      occupants.saw(key, lastModifiedMs, isLatest);
      if (isLatest) signs.saw(key, lastModifiedMs - offsetMs, lastModifiedMs);
      else signs.sawOldVersion(key, lastModifiedMs - offsetMs, lastModifiedMs);
    }
  }
  if (!rules.mayHaveLostUndelete || !env.capabilities().multipartUploads) return signs;
  for await (const uploads of listUploads(deletion)) {
    for (const { key, initiatedMs, isAgeUnknown = false } of uploads)
      if (!isAgeUnknown) signs.sawUpload(key, initiatedMs - offsetMs);
  }
  return signs;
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
