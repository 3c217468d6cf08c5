/** `sexton stream delete --wait`: waits until the objects of a deleted stream are removed, and shows the progress of its purge. */
import { setTimeout } from 'node:timers/promises';
import type { Purge, SextonClient, Stream } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { printable, streamWord } from '../../shared/text.js';
import { SECOND_MS } from '../../shared/time-units.js';
import { formatDuration } from '../duration.js';
import type { CliIo } from '../io.js';
import { hasDefaultPrefix } from '../streams/newer-stream.js';
import { count, qualifiedName, time, phaseName } from '../terminal/format.js';
import { ProgressLine } from '../terminal/progress-line.js';
import { refuseWhileInUse } from './in-use.js';
import { purgesOf } from './named-purges.js';
import { left } from './render.js';
import { graceWaitOf, waitsOf, waitText } from './waits.js';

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
  let shown = '';
  try {
    for (;;) {
      const { stream, clusterTimeMs = Infinity } = await client.getStream({ tenant, name, incarnation });
      if (stream.state === 'PURGED') {
        progress.clear();
        io.stderr(fenceNote(stream, clusterTimeMs));
        return stream;
      }
      if (stream.state === 'ACTIVE')
        throw new SextonError('STREAM_NOT_DELETED', `${qualifiedName(stream)} was undeleted in the meantime`);
      refuseWhileInUse(stream);
      const [purge] = (await purgesOf(client, [stream])).purges;
      const live = purge?.stream;
      // The wait continues, because a person may act. The line is also for a log, which has no line of progress.
      const obstacle =
        live && waitsOf(live).find(({ kind, needsDecision }) => needsDecision || kind === 'BLOCK');
      // The text of a block changes with every attempt.
      const cause = `${obstacle?.kind} ${live?.purge?.blockedReason}`;
      if (obstacle !== undefined && cause !== shown) {
        progress.clear();
        io.stderr(`${printable(`the purge of ${qualifiedName(stream)} waits: ${waitText(obstacle)}`)}\n`);
        shown = cause;
      }
      const leftMs = limitMs - progress.elapsedMs;
      const graceEndMs = live && graceWaitOf(live)?.endTimeMs;
      if (leftMs <= 0 || (graceEndMs ?? 0) - clusterTimeMs > leftMs)
        throw tooLate(stream, graceEndMs, limitMs);
      if (progress.isDue && purge !== undefined)
        progress.show(graceEndMs === undefined ? progressText(purge) : graceText(graceEndMs));
      await setTimeout(Math.min(intervalMs, leftMs), undefined, { signal: io.interrupt });
    }
  } finally {
    progress.clear();
  }
}

/** A script that creates the stream again right after the wait would be refused. */
function fenceNote(stream: Stream, clusterTimeMs: number): string {
  const leftMs = (stream.reusableAfterMs ?? 0) - clusterTimeMs;
  if (hasDefaultPrefix(stream) || leftMs <= 0 || isFencedForEver(stream)) return '';
  const when = `at ${time(stream.reusableAfterMs)}, in ${formatDuration(Math.ceil(leftMs / SECOND_MS) * SECOND_MS)}`;
  return `${printable(`note: ${qualifiedName(stream)} is purged, but a stream with its prefix can be created again only ${when}`)}\n`;
}

/** A fence that never ends has the last time of the year 9999. */
export function isFencedForEver({ reusableAfterMs = 0 }: Stream): boolean {
  return reusableAfterMs >= Date.UTC(9999, 0);
}

function tooLate(stream: Stream, graceEndMs: number | undefined, limitMs: number): SextonError {
  const after =
    graceEndMs === undefined
      ? ', but not purged yet'
      : `, and its objects are removed after ${time(graceEndMs)}`;
  return new SextonError(
    'DEADLINE_EXCEEDED',
    `${qualifiedName(stream)} is deleted${after}; --wait allows ${formatDuration(limitMs)}`,
    { metadata: { waiting_purge: streamWord(stream) } },
  );
}

const graceText = (endMs: number): string => `waiting for the end of the grace period at ${time(endMs)}`;

function progressText(purge: Purge): string {
  const status = purge.stream.purge;
  const deleted = `${phaseName(status?.phase ?? 'WAITING')}: ${count(status?.objectsDeleted ?? 0)} objects deleted`;
  const rest = left(purge);
  const delay = waitsOf(purge.stream).find(({ kind }) => kind !== 'REMOVAL');
  return `${deleted}${rest === '-' ? '' : `, ${rest} left`}${delay === undefined ? '' : `; ${delay.message}`}`;
}
