/** Formats streams for a terminal: as a row of a table, and with all details. */
import type { DrainWait, Stream } from '../../client/index.js';
import { printable } from '../../shared/text.js';
import { by, bytes, count, counted, qualifiedName, time } from '../terminal/format.js';
import { type Column, renderFields } from '../terminal/table.js';

export const STREAM_COLUMNS: readonly Column[] = [
  { title: 'STREAM' },
  { title: 'INCARNATION', align: 'right' },
  { title: 'STATE' },
  { title: 'REVISION', align: 'right' },
  { title: 'CREATED' },
  { title: 'PURGE AFTER' },
  { title: 'PREFIX' },
];

export function streamRow(stream: Stream): string[] {
  return [
    qualifiedName(stream),
    String(stream.incarnation),
    stream.state,
    String(stream.revision),
    time(stream.createTimeMs),
    time(stream.purgeAfterMs),
    stream.prefix,
  ];
}

const DRAIN_WAIT_TEXT: Readonly<Record<DrainWait, string>> = {
  SESSIONS: "nodes that still hold the stream; see 'sexton purge list'",
  CLIENTS_STILL_SENDING: "clients that still send to the stream; see 'sexton purge list'",
  UNKNOWN: 'a reason that this version of sexton does not know',
};

/** The answer to --validate-only. The details would look as if the change had happened, and have no revision yet. */
export function validatedLine(stream: Stream): string {
  const { state, prefix, purgeAfterMs } = stream;
  const purge = purgeAfterMs === undefined ? '' : `, and ${prefix} purged after ${time(purgeAfterMs)}`;
  return `${printable(`the request is valid, and nothing was changed: ${qualifiedName(stream)} would be ${state}${purge}`)}\n`;
}

export function streamDetails(stream: Stream): string {
  const { purge, hold } = stream;
  const fields: [string, string][] = [
    ['stream', qualifiedName(stream)],
    ['incarnation', String(stream.incarnation)],
    ['state', stream.state],
    ['prefix', stream.prefix],
    ['revision', String(stream.revision)],
    ['etag', stream.etag],
    ['created', time(stream.createTimeMs) + by(stream.createdBy)],
  ];
  for (const [key, value] of Object.entries(stream.labels)) fields.push([`label ${key}`, value]);
  if (hold !== undefined) fields.push(['held', `${time(hold.holdTimeMs)}${by(hold.heldBy)}: ${hold.reason}`]);
  if (stream.deleteTimeMs !== undefined)
    fields.push(['deleted', time(stream.deleteTimeMs) + by(stream.deletedBy)]);
  if (stream.tombstoneRevision !== undefined)
    fields.push(['tombstone', `revision ${stream.tombstoneRevision}`]);
  if (stream.purgeAfterMs !== undefined) fields.push(['purge after', time(stream.purgeAfterMs)]);
  if (stream.purgeTimeMs !== undefined) fields.push(['purged', time(stream.purgeTimeMs)]);
  if (stream.reusableAfterMs !== undefined)
    fields.push(['prefix reusable after', time(stream.reusableAfterMs)]);
  if (purge !== undefined) {
    const hasCounts = purge.objectsDeleted > 0 || purge.phase === 'DONE';
    const deleted = `${counted(purge.objectsDeleted, 'object')}, ${bytes(purge.bytesDeleted)}`;
    fields.push([
      'purge',
      `${purge.phase}, ${hasCounts ? deleted : 'no object deleted yet'}` +
        (purge.uploadsAborted > 0 ? `, ${count(purge.uploadsAborted)} uploads` : ''),
    ]);
    if (purge.gracePeriodRaised === true) fields.push(['grace period', "raised to the policy's minimum"]);
    if (purge.awaitsApproval === true) fields.push(['waits for', "an admin's 'sexton purge approve NAME'"]);
    if (purge.approval !== undefined)
      fields.push(['approved', time(purge.approval.approveTimeMs) + by(purge.approval.approvedBy)]);
    if (purge.blockedReason !== undefined) fields.push(['blocked by', purge.blockedReason]);
    if (purge.drainTimeMs !== undefined) fields.push(['drain started', time(purge.drainTimeMs)]);
    if (purge.drainWait !== undefined) fields.push(['waits for', DRAIN_WAIT_TEXT[purge.drainWait]]);
    if (purge.discardNewWrites) fields.push(['new writes', 'are also removed']);
    if (purge.beginTimeMs !== undefined) fields.push(['purge started', time(purge.beginTimeMs)]);
    if (purge.pauseTimeMs !== undefined) fields.push(['paused', time(purge.pauseTimeMs)]);
    if (purge.lastError !== '') fields.push(['last error', purge.lastError]);
    if (purge.lastErrorTimeMs !== undefined) fields.push(['last error at', time(purge.lastErrorTimeMs)]);
    if (purge.lateObjectsDeleted > 0)
      fields.push(['late objects', `${count(purge.lateObjectsDeleted)}, written after the purge`]);
    if (purge.nextAttemptTimeMs !== undefined)
      fields.push([purge.phase === 'DONE' ? 'next sweep' : 'next try', time(purge.nextAttemptTimeMs)]);
  }
  return renderFields(fields);
}
