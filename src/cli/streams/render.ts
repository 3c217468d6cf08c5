/** Formats streams for a terminal: as a row of a table, and with all details. */
import type { DrainWait, Stream } from '../../client/index.js';
import { approveCommand, graceLeftUnderHoldMs } from '../../shared/vocabulary/deleted-stream.js';
import { printable } from '../../shared/text.js';
import { undeleteCommand } from '../../shared/vocabulary/undelete-command.js';
import { formatDuration } from '../duration.js';
import { forAdmin, forCaller } from '../error-advice.js';
import type { CliIo } from '../io.js';
import { MAY_BE_EMPTIED, mayBeEmptied } from '../purges/standalone.js';
import {
  by,
  holdText,
  bytes,
  count,
  counted,
  deleterOf,
  deleteText,
  phaseText,
  pauseText,
  qualifiedName,
  stateText,
  time,
} from '../terminal/format.js';
import type { ListFormat } from '../terminal/print.js';
import { type Column, renderFields } from '../terminal/table.js';

/** A table that begins with the stream and its state. `cells`: by the title of each further column. */
function streamTable(cells: Readonly<Record<string, (stream: Stream) => string>>): ListFormat<Stream> {
  const column = (title: string): Column =>
    /^(INCARNATION|REVISION)$/.test(title) ? { title, align: 'right' } : { title };
  return {
    columns: ['STREAM', 'INCARNATION', 'STATE', ...Object.keys(cells)].map(column),
    row: (stream) => [
      qualifiedName(stream),
      String(stream.incarnation),
      stateText(stream),
      ...Object.values(cells).map((cell) => cell(stream)),
    ],
  };
}

/** The grace period of a held stream does not run. */
export function purgeAfterText({ hold, purgeAfterMs }: Stream): string {
  return hold !== undefined && purgeAfterMs !== undefined ? 'not while held' : time(purgeAfterMs);
}

export const { columns: STREAM_COLUMNS, row: streamRow } = streamTable({
  REVISION: ({ revision }) => String(revision),
  CREATED: ({ createTimeMs }) => time(createTimeMs),
  'PURGE AFTER': purgeAfterText,
  PREFIX: ({ prefix }) => prefix,
});

export const HELD_TABLE = streamTable({
  'HELD SINCE': ({ hold }) => time(hold?.holdTimeMs),
  'HELD BY': (stream) => listed(stream.holds.map(({ heldBy }) => heldBy)),
  REASON: (stream) => stream.holds.map(({ reason }) => reason).join('; '),
});

export const PAUSED_TABLE = streamTable({
  'PAUSED SINCE': ({ purge }) => time(purge?.pauseTimeMs),
  'PAUSED BY': (stream) => pausesText(stream, 'pausedBy'),
  'PURGE AFTER': purgeAfterText,
  REASON: (stream) => pausesText(stream, 'reason'),
});

function pausesText({ purge }: Stream, field: 'pausedBy' | 'reason'): string {
  return listed([purge?.pause?.[field], purge?.laterPause?.[field]]);
}

/** A recovery's pause has no principal, and neither has any guard without access control. */
function listed(texts: readonly (string | undefined)[]): string {
  return texts.filter(Boolean).join('; ') || '-';
}

export const DELETED_TABLE = streamTable({
  DELETED: ({ deleteTimeMs }) => time(deleteTimeMs),
  'DELETED BY': (stream) => deleterOf(stream) || '-',
  'PURGE AFTER': purgeAfterText,
  PREFIX: ({ prefix }) => prefix,
});

const DRAIN_WAIT_TEXT: Readonly<Record<DrainWait, string>> = {
  SESSIONS: "nodes that still hold the stream; see 'sexton purge list'",
  CLIENTS_STILL_SENDING: "clients that still send to the stream; see 'sexton purge list'",
  UNKNOWN: 'a reason that this version of sexton does not know',
};

/** The answer to --dry-run. The details would look as if the change had happened, and have no revision yet. */
export function validatedLine(stream: Stream): string {
  const { hold, prefix, purgeAfterMs } = stream;
  const purge =
    purgeAfterMs === undefined || hold !== undefined
      ? ''
      : `, and ${prefix} purged after ${time(purgeAfterMs)}`;
  return `${printable(`the request is valid, and nothing was changed: ${qualifiedName(stream)} would be ${stateText(stream)}${purge}`)}\n`;
}

function deadlineText({ state, hold, purgeAfterMs = 0 }: Stream): string {
  const leftMs =
    state === 'DELETED' && hold?.holdTimeMs ? graceLeftUnderHoldMs(purgeAfterMs, hold.holdTimeMs) : 0;
  return leftMs === 0
    ? time(purgeAfterMs)
    : `not while held: the clock is stopped, and ${formatDuration(leftMs)} will remain after the release`;
}

/** `others`: the other incarnations of the name. */
export function streamDetails(
  io: CliIo,
  stream: Stream,
  others: readonly Stream[],
  showsEtag = false,
): string {
  const { purge } = stream;
  const fields: (readonly [string, string])[] = [
    ['stream', qualifiedName(stream)],
    ['incarnation', String(stream.incarnation)],
    ['state', stream.state],
    ['prefix', stream.prefix],
    ['revision', String(stream.revision)],
    ...(showsEtag ? [['etag', stream.etag] as const] : []),
    ['created', time(stream.createTimeMs) + by(stream.createdBy)],
  ];
  for (const [key, value] of Object.entries(stream.labels)) fields.push([`label ${key}`, value]);
  for (const hold of stream.holds) fields.push(['held', holdText(hold)]);
  if (stream.deleteTimeMs !== undefined) fields.push(['deleted', deleteText(stream)]);
  if (stream.state === 'DELETED')
    fields.push([
      'to undelete',
      others.some(({ state }) => state === 'ACTIVE')
        ? 'first delete the new stream that has this name'
        : forCaller(io, undeleteCommand(stream)),
    ]);
  if (stream.purgeAfterMs !== undefined) fields.push(['purge after', deadlineText(stream)]);
  if (stream.purgeTimeMs !== undefined) fields.push(['purged', time(stream.purgeTimeMs)]);
  if (stream.reusableAfterMs !== undefined)
    fields.push(['prefix reusable after', time(stream.reusableAfterMs)]);
  if (purge !== undefined) {
    const hasCounts = purge.objectsDeleted > 0 || purge.phase === 'DONE';
    const deleted = `${counted(purge.objectsDeleted, 'object')}, ${bytes(purge.bytesDeleted)}`;
    const uncounted = mayBeEmptied(stream) ? MAY_BE_EMPTIED : 'no object deleted yet';
    fields.push([
      'purge',
      `${phaseText(stream)}, ${hasCounts ? deleted : uncounted}` +
        (purge.uploadsAborted > 0 ? `, ${count(purge.uploadsAborted)} uploads` : ''),
    ]);
    if (purge.gracePeriodRaised) fields.push(['grace period', "raised to the policy's minimum"]);
    if (purge.graceEnd !== undefined)
      fields.push(['grace ended', time(purge.graceEnd.endTimeMs) + by(purge.graceEnd.endedBy)]);
    if (purge.awaitsApproval)
      fields.push([
        'waits for',
        `an admin's approval, with that admin's credentials: ${forAdmin(io, approveCommand(stream))}`,
      ]);
    if (purge.approval !== undefined)
      fields.push(['approved', time(purge.approval.approveTimeMs) + by(purge.approval.approvedBy)]);
    if (purge.lateEvents !== undefined) {
      const { firstTimeMs, latestTimeMs, sender } = purge.lateEvents;
      fields.push([
        'late events',
        `first at ${time(firstTimeMs)}, latest at ${time(latestTimeMs)} from ${sender}`,
      ]);
    }
    if (purge.blockedReason !== undefined) fields.push(['blocked by', purge.blockedReason]);
    if (purge.drainTimeMs !== undefined) fields.push(['drain started', time(purge.drainTimeMs)]);
    if (purge.drainWait !== undefined) fields.push(['waits for', DRAIN_WAIT_TEXT[purge.drainWait]]);
    if (purge.discardNewWrites) fields.push(['new writes', 'are also removed']);
    if (purge.beginTimeMs !== undefined) fields.push(['purge started', time(purge.beginTimeMs)]);
    if (purge.pauseTimeMs !== undefined) fields.push(['paused', pauseText(purge.pause, purge.pauseTimeMs)]);
    if (purge.laterPause !== undefined) fields.push(['also paused', pauseText(purge.laterPause)]);
    if (purge.lastError !== '')
      fields.push([purge.phase === 'WAITING' ? 'reason' : 'last error', purge.lastError]);
    if (purge.lastErrorTimeMs !== undefined) fields.push(['last error at', time(purge.lastErrorTimeMs)]);
    if (purge.lateObjectsDeleted > 0)
      fields.push(['late objects', `${count(purge.lateObjectsDeleted)}, written after the purge`]);
    if (purge.nextAttemptTimeMs !== undefined)
      fields.push([purge.phase === 'DONE' ? 'next sweep' : 'next try', time(purge.nextAttemptTimeMs)]);
  }
  return renderFields(fields);
}
