/** Beside Parseable, a hold and a release are finished only when the helper has confirmed its change of the retention. */
import { setTimeout } from 'node:timers/promises';
import type { RetentionWork, SextonClient, Stream } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { printable } from '../../shared/text.js';
import { DAY_MS, SECOND_MS } from '../../shared/time-units.js';
import { formatDuration } from '../duration.js';
import { flag } from '../flags/flag.js';
import { duration } from '../flags/parsers.js';
import type { CliIo } from '../io.js';
import { qualifiedName } from '../terminal/format.js';
import { hasDefaultPrefix } from './newer-stream.js';

const WAIT_DEFAULT = '5m';
const POLL_MS = SECOND_MS;

export const WAIT_FOR_RETENTION = flag(
  '--wait [duration]',
  `wait until the helper has confirmed its change of Parseable's retention; at most ${WAIT_DEFAULT} if no duration is given`,
  { parse: duration(SECOND_MS, DAY_MS), preset: WAIT_DEFAULT },
);

/** Says so on stderr if the helper has work left for this stream. */
export async function notePendingRetention(io: CliIo, client: SextonClient, stream: Stream): Promise<void> {
  if (stream.state === 'PURGED') return;
  try {
    const { retentionsSuspending, retentionsRestoring } = await client.leaderStatus();
    if (retentionsSuspending + retentionsRestoring === 0) return;
    const { streams } = await client.storage.listRetentionWork({ incarnations: [stream.incarnation] });
    for (const work of streams) if (work.pending) io.stderr(`pending: ${pendingText(work)}\n`);
  } catch (error) {
    if (!(error instanceof SextonError)) throw error;
    io.stderr(`warning: a change of its retention may be pending: ${printable(error.message)}\n`);
  }
}

/** Throws DEADLINE_EXCEEDED. */
export async function waitForRetentions(
  io: CliIo,
  client: SextonClient,
  streams: readonly Stream[],
  waitMs: number,
): Promise<void> {
  const incarnations = streams.map(({ incarnation }) => incarnation);
  const untilMs = performance.now() + waitMs;
  for (;;) {
    const answer = await client.storage.listRetentionWork({ incarnations }, { signal: io.interrupt });
    const work = answer.streams.find(({ pending }) => pending);
    let state: string | undefined = 'the helper has not reported';
    if (work !== undefined) state = pendingText(work);
    else if (answer.complete) state = await storedDangerText(io, client, streams);
    if (state === undefined) return;
    if (performance.now() >= untilMs) {
      const text = `the change is made, but ${state}; --wait allows ${formatDuration(waitMs)}. See 'sexton status'. If Parseable is down, start it only when 'sexton check' finds no RETENTION_ON_HOLD`;
      throw new SextonError('DEADLINE_EXCEEDED', text);
    }
    await setTimeout(POLL_MS, undefined, { signal: io.interrupt });
  }
}

/** The leader awaits no confirmation while no node has a session, but a node that returns runs the stored retention. */
async function storedDangerText(
  io: CliIo,
  client: SextonClient,
  streams: readonly Stream[],
): Promise<string | undefined> {
  const held = streams.filter((stream) => stream.hold !== undefined && !hasDefaultPrefix(stream));
  if (held.length === 0) return undefined;
  let text: string | undefined;
  try {
    const items = client.storage.check({ streams: held, retentionOnly: true }, { signal: io.interrupt });
    for await (const item of items) {
      if (item.kind === 'summary' && !item.complete) text ??= 'the stored retention could not be read';
      if (item.kind === 'stream' && item.findings.some(({ kind }) => kind === 'RETENTION_ON_HOLD'))
        text = `the stored retention of ${printable(qualifiedName(item))} still deletes`;
    }
  } catch (error) {
    if (!(error instanceof SextonError) || io.interrupt.aborted) throw error;
    return `the stored retention could not be read (${printable(error.message)})`;
  }
  return text;
}

function pendingText(work: RetentionWork): string {
  const retention = `Parseable's retention of ${printable(qualifiedName(work))}`;
  return `the helper has not confirmed that ${retention} is ${work.held ? 'suspended' : 'restored'}`;
}
