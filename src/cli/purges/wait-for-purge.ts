/** `sexton stream delete --wait`: waits until the objects of a deleted stream are removed, and shows the progress of its purge. */
import { setTimeout } from 'node:timers/promises';
import type { Purge, SextonClient, Stream } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { printable, streamWord } from '../../shared/text.js';
import { formatDuration } from '../duration.js';
import type { CliIo } from '../io.js';
import { count, qualifiedName, time, phaseName } from '../terminal/format.js';
import { ProgressLine } from '../terminal/progress-line.js';
import { refuseWhileInUse } from './in-use.js';
import { left, reason } from './render.js';

type PurgeReader = Pick<SextonClient, 'getStream' | 'listPurgesPage'>;

interface WaitOptions {
  readonly limitMs: number;
  readonly intervalMs?: number;
  readonly nowMs?: () => number;
}

/** Resolves with the purged stream. Rejects with DEADLINE_EXCEEDED after `limitMs`, at once if the grace period ends later.
 * Rejects with PURGE_PENDING if the stream is still in use. */
export async function waitForPurge(
  io: CliIo,
  client: PurgeReader,
  deleted: Stream,
  { limitMs, intervalMs = 1_000, nowMs }: WaitOptions,
): Promise<Stream> {
  const { tenant, name, incarnation } = deleted;
  const progress = new ProgressLine(io, nowMs);
  let stream = deleted;
  let shownCause = 'NONE';
  try {
    while (stream.state !== 'PURGED') {
      if (stream.state === 'ACTIVE')
        throw new SextonError('STREAM_NOT_DELETED', `${qualifiedName(stream)} was undeleted in the meantime`);
      refuseWhileInUse(stream);
      // The wait continues, because Sexton retries. The line is also for a log, which has no line of progress.
      // Only the list of purges shows that a stream has failed its last look.
      const isDue = stream.state === 'DELETED' && (stream.purgeAfterMs ?? Infinity) < Date.now() - intervalMs;
      const status = (isDue ? (await livePurge(client, stream))?.stream : stream)?.purge;
      const obstacle = status && obstacleOf(stream, status);
      if (obstacle !== undefined && obstacle.cause !== shownCause) {
        progress.clear();
        io.stderr(`the purge of ${qualifiedName(stream)} ${printable(obstacle.text)}\n`);
        shownCause = obstacle.cause;
      }
      const leftMs = limitMs - progress.elapsedMs;
      const graceMs =
        stream.state === 'DELETED' && stream.purgeAfterMs !== undefined
          ? stream.purgeAfterMs - Date.now()
          : 0;
      if (leftMs <= 0 || graceMs > leftMs) throw tooLate(stream, limitMs);
      if (progress.isDue) progress.show(graceMs > 0 ? graceText(stream) : await purgeText(client, stream));
      await setTimeout(Math.min(intervalMs, leftMs), undefined, { signal: io.interrupt });
      stream = (await client.getStream({ tenant, name, incarnation })).stream;
    }
    return stream;
  } finally {
    progress.clear();
  }
}

/** What only a person can end. `cause` stays the same while the text of a block changes. */
function obstacleOf(
  stream: Stream,
  { phase, blockedReason = 'UNKNOWN', lastError, awaitsApproval }: NonNullable<Stream['purge']>,
): { readonly cause: string; readonly text: string } | undefined {
  if (phase === 'BLOCKED') return { cause: blockedReason, text: `is BLOCKED: ${lastError}` };
  if (phase === 'PAUSED')
    return { cause: phase, text: `is PAUSED: 'sexton purge list ${streamWord(stream)}' says why` };
  return awaitsApproval
    ? {
        cause: 'approval',
        text: `waits for an admin's approval: 'sexton purge approve ${streamWord(stream)}', with that admin's credentials`,
      }
    : undefined;
}

function tooLate(stream: Stream, limitMs: number): SextonError {
  const name = qualifiedName(stream);
  const after =
    stream.state === 'DELETED' && (stream.purgeAfterMs ?? 0) > Date.now()
      ? `, and its objects are removed after ${time(stream.purgeAfterMs)}`
      : ', but not purged yet';
  return new SextonError(
    'DEADLINE_EXCEEDED',
    `${name} is deleted${after}; --wait allows ${formatDuration(limitMs)}. 'sexton purge list ${streamWord(stream)}' shows what it waits for`,
  );
}

const graceText = ({ purgeAfterMs }: Stream): string =>
  `waiting for the end of the grace period at ${time(purgeAfterMs)}`;

async function livePurge(client: PurgeReader, { tenant, incarnation }: Stream): Promise<Purge | undefined> {
  // The leader lists the purge that has been due the longest first. A page always has those that are running.
  const { purges } = await client.listPurgesPage({ tenant, pageSize: 1_000 });
  return purges.find(({ stream }) => stream.incarnation === incarnation);
}

async function purgeText(client: PurgeReader, stream: Stream): Promise<string> {
  const purge = await livePurge(client, stream);
  return purge === undefined ? 'waiting for the purge to begin' : progressText(purge);
}

function progressText(purge: Purge): string {
  const status = purge.stream.purge;
  const deleted = `${phaseName(status?.phase ?? 'WAITING')}: ${count(status?.objectsDeleted ?? 0)} objects deleted`;
  const rest = left(purge);
  const why = reason(purge);
  return `${deleted}${rest === '-' ? '' : `, ${rest} left`}${why === '' ? '' : `; ${why}`}`;
}
