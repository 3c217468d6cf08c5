/** What a delete would remove, and when: shown before the question of `sexton stream delete`. */
import type { Session, SessionPage, SextonClient, Stream } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { replaceCommand } from '../../shared/vocabulary/late-events.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import { undeleteCommand } from '../../shared/vocabulary/undelete-command.js';
import { formatDuration } from '../duration.js';
import { amountText, bytes, count, qualifiedName, time } from '../terminal/format.js';
import { renderFields } from '../terminal/table.js';
import { ago } from '../usage/render.js';
import { hasDefaultPrefix } from './newer-stream.js';

/** Counting ends after this time: a question must not wait for a long listing. */
const COUNT_MS_MAX = 3_000;
const SESSIONS_MAX = 1_000;
const NODES_SHOWN = 5;
const NOT_KNOWN = 'not known';
/** Parseable uploads the events of a stream in use about once a minute. */
const RECENT_MS = 5 * MINUTE_MS;

/** `active`: the stream as it is. `deleted`: the stream as it would be after the delete. */
export interface PlannedDelete {
  readonly active: Stream;
  readonly deleted: Stream;
}

interface Contents {
  readonly objects: string;
  readonly lastWrite: string;
  readonly lastWriteTimeMs?: number | undefined;
}

export async function deletePreview(
  client: SextonClient,
  { active, deleted }: PlannedDelete,
): Promise<string> {
  const [contents, scanned, sessions] = await Promise.all([
    contentsOf(client, active),
    scannedSize(client, active),
    sessionsOf(client),
  ]);
  return renderFields([
    ['delete', `${qualifiedName(active)}, incarnation ${active.incarnation}`],
    ['prefix', active.prefix],
    ['objects', contents.objects],
    ...(scanned === undefined || contents.lastWrite !== NOT_KNOWN ? [] : [['last scan', scanned] as const]),
    ['last write', contents.lastWrite],
    ...inUseTexts(active, contents).map((text) => ['in use', text] as const),
    ['waits for', sessions],
    ['grace period', gracePeriodText(deleted)],
  ]);
}

function inUseTexts(stream: Stream, { lastWriteTimeMs = 0 }: Contents): readonly string[] {
  if (Date.now() - lastWriteTimeMs > RECENT_MS) return [];
  const seems = 'probably, because it was written in the last five minutes';
  if (hasDefaultPrefix(stream)) return [seems];
  return [
    seems,
    `Parseable's gateway stores further events, and the purge then waits for '${undeleteCommand(stream)}' or '${replaceCommand(stream)}'`,
  ];
}

export function gracePeriodText({ deleteTimeMs, purgeAfterMs }: Stream): string {
  if (deleteTimeMs === undefined || purgeAfterMs === undefined) return 'not known';
  const periodMs = purgeAfterMs - deleteTimeMs;
  return periodMs <= 0
    ? 'none: the objects are removed at once, and the delete cannot be undone'
    : `${formatDuration(periodMs)}: until ${time(purgeAfterMs)} the stream can be undeleted`;
}

/** Lists the prefix on a node, as an audit does, and stops when the stream has been counted or the time is over. */
export async function contentsOf(client: SextonClient, { prefix, incarnation }: Stream): Promise<Contents> {
  const timeLimit = AbortSignal.timeout(COUNT_MS_MAX);
  let listed = { objectsListed: 0, bytesListed: 0 };
  try {
    const items = client.auditStorage(
      { prefix, includeUsage: true },
      { signal: timeLimit, patienceMs: COUNT_MS_MAX },
    );
    for await (const item of items) {
      if (item.kind === 'progress') listed = item;
      if (item.kind === 'summary' && !item.complete)
        return { objects: `not known: ${item.incompleteReason}`, lastWrite: NOT_KNOWN };
      if (item.kind !== 'finding' || item.finding !== 'USAGE' || item.stream?.incarnation !== incarnation)
        continue;
      return {
        objects: `${count(item.objectCount)}, ${bytes(item.byteCount)}`,
        lastWrite: time(item.newestWriteTimeMs),
        lastWriteTimeMs: item.newestWriteTimeMs,
      };
    }
    return { objects: 'none found', lastWrite: '-' };
  } catch (error) {
    if (timeLimit.aborted) {
      const { objectsListed, bytesListed } = listed;
      const objects = `more than ${count(objectsListed)}, ${bytes(bytesListed)}: counting was stopped after ${formatDuration(COUNT_MS_MAX)}`;
      return { objects, lastWrite: NOT_KNOWN };
    }
    // The delete itself does not need the bucket, and the caller may have no permission to audit it.
    if (error instanceof SextonError && error.reason !== 'CANCELLED')
      return { objects: `not known: ${error.message}`, lastWrite: NOT_KNOWN };
    throw error;
  }
}

/** For a stream that is too large to count now. Undefined: no scan has its size. */
async function scannedSize(
  client: SextonClient,
  { tenant, name, incarnation }: Stream,
): Promise<string | undefined> {
  try {
    const { streams } = await client.storage.listUsagePage({ tenant, name }, { timeoutMs: COUNT_MS_MAX });
    const found = streams.find((stream) => stream.incarnation === incarnation);
    return found && `${amountText(found.stored)} (${ago(found.scanTimeMs, Date.now())})`;
  } catch (error) {
    if (error instanceof SextonError && error.reason !== 'CANCELLED') return undefined;
    throw error;
  }
}

/** A purge waits until the uploads of all sessions that were open at the delete have settled. */
export async function sessionsOf(client: SextonClient): Promise<string> {
  let page: SessionPage;
  try {
    page = await client.sessions.listPage({ pageSize: SESSIONS_MAX }, { timeoutMs: COUNT_MS_MAX });
  } catch (error) {
    if (error instanceof SextonError && error.reason !== 'CANCELLED') return `not known: ${error.message}`;
    throw error;
  }
  const { sessions, nextPageToken } = page;
  if (sessions.length === 0) return 'nothing: no ingest node has a session';
  const names = sessions.slice(0, NODES_SHOWN).map(nodeText).join(', ');
  const more = sessions.length > NODES_SHOWN ? ', ...' : '';
  const number = `${count(sessions.length)}${nextPageToken === '' ? '' : ' or more'}`;
  return `the uploads of ${number} ${sessions.length === 1 ? 'session' : 'sessions'}: ${names}${more}`;
}

function nodeText({ nodeId, state }: Session): string {
  return state === 'EXPIRED' ? `${nodeId} (silent)` : nodeId;
}
