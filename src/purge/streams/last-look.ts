/**
 * P14: the last look at a DELETED stream, before its point of no return. The stream can still be undeleted then, and no node has been
 * asked to forget it. It stays DELETED unless all of this is true:
 *
 *   1. Nobody uses it: it has no metadata of a later incarnation, and no events from after the delete.
 *   2. Nothing below its prefix belongs to somebody else.
 *   3. The helper has just reported that its nodes are up, and use this store.
 *   4. The store's clock agrees that the grace period is over.
 *
 * `held-back-streams.ts` keeps the results. Nothing is committed about them: a new leader looks again.
 */
import { isInWritersPlace } from '../../bucket-layout/foreign-data.js';
import { SKEW_MS } from '../../bucket-layout/incarnation-of-metadata.js';
import {
  EVENT_MARGIN_MS,
  hasEventTime,
  hasNewEvents,
  LATE_OBJECTS_MAX,
  OR_CLOCK,
  UPLOAD_MARGIN_MS,
} from '../../bucket-layout/late-uploads.js';
import { internalPrefixNote, layoutOf, WRITER_LAYOUT } from '../../bucket-layout/layouts.js';
import { mayHaveLostUndelete } from '../../catalog/cluster/after-restore.js';
import { reliesOnClock, tombstoneOf } from '../../catalog/streams/milestones.js';
import type { StreamRecord } from '../../catalog/types.js';
import { compareKeys, sortByKey } from '../../objectstore/key-order.js';
import type { ObjectInfo } from '../../objectstore/object-store.js';
import { joinNotes } from '../../shared/text.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import { shownKey, undeleteCommand, withAnswers } from '../command-text.js';
import { realDeleteTimeMs, storeOffsetMs, type PurgeEnvironment } from '../environment.js';
import { PurgeFailure, StreamRecreated } from '../failure.js';
import { assertNotHidden } from '../pass/hidden-prefix.js';
import { internalStreamNote } from '../pass/internal-stream.js';
import { listUploads } from '../pass/listing.js';
import type { PrefixDeletion } from '../pass/prefix-deletion.js';
import { readPrefix } from '../pass/read-prefix.js';
import { retried } from '../pass/request-retry.js';
import { findStreamAbove } from '../pass/survey.js';

/** A store's clock may be so far behind without delaying a purge. */
const STORE_CLOCK_LAG_MS_MAX = MINUTE_MS;
const STRAY_EXAMPLES_MAX = 3;

/**
 * A look can find nothing new right after a delete without a grace period. The purge then checks each page for data of others, unless
 * a session's node may empty the prefix first.
 */
export function needsLook({ cluster, clock }: PurgeEnvironment, stream: StreamRecord): boolean {
  const { deleteTimeMs, purgeAfterMs } = tombstoneOf(stream);
  return (
    purgeAfterMs > deleteTimeMs ||
    clock.wallMs() > deleteTimeMs + EVENT_MARGIN_MS ||
    (cluster.summary().sessions.OPEN > 0 && layoutOf(stream) === WRITER_LAYOUT) ||
    mayHaveLostUndelete(stream, cluster.lostRevisions()) ||
    internalPrefixNote(stream.prefix) !== undefined
  );
}

/** Returns if the stream may pass its point of no return. Throws PurgeFailure, PurgeStopped. */
export async function lastLook(deletion: PrefixDeletion): Promise<void> {
  const { env, stream, occupants } = deletion;
  const internal = await internalStreamNote(deletion);
  if (internal !== undefined)
    throw new PurgeFailure('METADATA_UNCLEAR', `${internal}. Run \`${undeleteCommand(stream)}\``);
  await assertNotHidden(deletion);
  await findStreamAbove(deletion);
  const signs = await readPrefix(deletion, (pages) => readSigns(deletion, pages));
  const { discardNewWrites } = stream.purge;
  // A doubt that remains after an answer is one that the answer did not cover.
  if (occupants.found instanceof PurgeFailure && (occupants.doubt === undefined || discardNewWrites))
    throw occupants.found;
  if (discardNewWrites) return;
  // One answer overrides all of these, so the operator must see all of them.
  const use = signs.use ?? (signs.hasNewMetadata ? await otherIncarnation(deletion) : undefined);
  const doubts = joinNotes([
    use && `it seems to be in use, because ${use}`,
    occupants.doubt,
    signs.hasMetadata && strayText(signs),
    storeClockText(env, stream),
  ]);
  if (doubts === undefined) return;
  throw new PurgeFailure(
    use === undefined ? 'METADATA_UNCLEAR' : 'STREAM_REBORN',
    withAnswers(doubts, stream),
  );
}

function strayText({ strayKeys, strayCount }: Signs): string | undefined {
  if (strayCount === 0) return undefined;
  const keys = strayKeys.map(shownKey).join(', ');
  return strayCount === 1
    ? `${keys} was not written by Parseable, so move it away if another program needs it`
    : `${strayCount} objects, such as ${keys}, were not written by Parseable, so move them away if another program needs them`;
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

interface Signs {
  /** What shows that the stream is in use. */
  use?: string | undefined;
  hasMetadata?: true;
  /** Only metadata that was written since the delete can belong to a later incarnation. */
  hasNewMetadata?: true;
  /** Objects that Parseable cannot have written, and an example from each of the first folders that have any. */
  strayCount: number;
  strayKeys: readonly string[];
}

/** Shows each object to `deletion.occupants` too. The examples are the first in key order, in whichever order the pages arrive. */
async function readSigns(
  deletion: PrefixDeletion,
  pages: AsyncIterable<readonly ObjectInfo[]>,
): Promise<Signs> {
  const { env, stream, keyRules, occupants } = deletion;
  const deleteTimeMs = realDeleteTimeMs(env, stream);
  const offsetMs = storeOffsetMs(env);
  // P10: a restore may have lost an undelete, and then any newer object is a sign of use.
  const isRestored = mayHaveLostUndelete(stream, env.cluster.lostRevisions());
  const restoredText = (key: string): string =>
    `${shownKey(key)} was written after the delete, and the catalog may have lost an undelete`;
  const signs: Signs = { strayCount: 0, strayKeys: [] };
  const isWriters = layoutOf(stream) === WRITER_LAYOUT;
  let lateObjects = 0;
  const first: { restored?: string; newEvents?: string; late?: string } = {};
  for await (const objects of pages) {
    for (const { key, lastModifiedMs, isLink } of objects) {
      const relative = key.slice(stream.prefix.length);
      const writtenMs = lastModifiedMs - offsetMs;
      if (isLink) occupants.sawForeign(key, 'a symbolic link, whose target Sexton never deletes');
      occupants.saw(key, lastModifiedMs, true);
      if (keyRules.makesStream(relative)) {
        signs.hasMetadata = true;
        if (writtenMs > deleteTimeMs - SKEW_MS) signs.hasNewMetadata = true;
      }
      if (isWriters && !isInWritersPlace(keyRules, relative) && !key.endsWith('/')) {
        signs.strayCount++;
        signs.strayKeys = withStray(signs.strayKeys, key, stream.prefix);
      }
      if (writtenMs <= deleteTimeMs) continue;
      if (isRestored && writtenMs > deleteTimeMs + SKEW_MS) first.restored = firstOf(first.restored, key);
      if (hasNewEvents(relative, writtenMs, deleteTimeMs)) first.newEvents = firstOf(first.newEvents, key);
      // A node rewrites its metadata and manifests at every start.
      if (hasEventTime(relative) || keyRules.recurs(relative) || key.endsWith('/')) continue;
      if (writtenMs > deleteTimeMs + UPLOAD_MARGIN_MS) {
        lateObjects++;
        first.late = firstOf(first.late, key);
      }
    }
  }
  if (first.restored !== undefined) signs.use = restoredText(first.restored);
  else if (first.newEvents !== undefined)
    signs.use = `${shownKey(first.newEvents)} has events from after the delete ${OR_CLOCK}`;
  else if (first.late !== undefined && lateObjects > LATE_OBJECTS_MAX)
    signs.use = `at least ${LATE_OBJECTS_MAX + 1} objects, such as ${shownKey(first.late)}, were written over an hour after the delete`;
  if (!isRestored || !env.capabilities().multipartUploads) return signs;
  for await (const uploads of listUploads(deletion)) {
    for (const { key, initiatedMs, isAgeUnknown = false } of uploads)
      if (!isAgeUnknown && initiatedMs - offsetMs > deleteTimeMs + SKEW_MS) signs.use ??= restoredText(key);
  }
  return signs;
}

function firstOf(known: string | undefined, key: string): string {
  return known !== undefined && compareKeys(known, key) <= 0 ? known : key;
}

function withStray(examples: readonly string[], key: string, prefix: string): readonly string[] {
  const folderOf = (each: string): string => each.slice(0, each.indexOf('/', prefix.length) + 1);
  const rival = examples.find((each) => folderOf(each) === folderOf(key)) ?? examples[STRAY_EXAMPLES_MAX - 1];
  if (firstOf(rival, key) === rival) return examples;
  return sortByKey([...examples.filter((each) => each !== rival), key], (each) => each);
}

/** What shows that the metadata belongs to a later incarnation. Throws PurgeFailure if that is unclear. */
async function otherIncarnation(deletion: PrefixDeletion): Promise<string | undefined> {
  const { env, stream, verifier } = deletion;
  // So soon after the delete the times prove nothing. The purge reads the metadata again before each request (P12).
  if (env.clock.wallMs() < tombstoneOf(stream).deleteTimeMs + 2 * SKEW_MS) return undefined;
  try {
    await retried(deletion, 'listMetadata', stream.prefix, () => verifier.assertNoneListed());
    return undefined;
  } catch (error) {
    if (error instanceof StreamRecreated) return `${error.message} ${OR_CLOCK}`;
    throw error;
  }
}
