/** What `sexton purge now` and `purge history` say about the values that Parseable keeps of a stream beyond its purge. */
import type { PurgeReceipt, SextonClient, Stream } from '../../client/index.js';
import { systemClock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import { printable } from '../../shared/text.js';
import { withTimeLimit } from '../../shared/time-limit.js';

/** The note is optional, and must not keep an urgent purge waiting. */
const PATIENCE_MS = 5_000;
const OLD_VERSIONS =
  'The bucket keeps versions, and Parseable leaves the old ones. Let a lifecycle rule expire the noncurrent versions below pstats/.';
const HOT_TIERS =
  'A query node with a hot tier also has copies in P_HOT_TIER_DIR/pstats. Only the delete removes them, and only on a node that gets it.';

/** For streams that are about to be purged. Whole lines, or '' if nothing of them stays in Parseable's statistics. */
export async function statisticsNote(
  client: SextonClient,
  streams: readonly Stream[],
  mayHaveQueryNodes: boolean,
  interrupt: AbortSignal,
): Promise<string> {
  const { isParseableStream } = await import('../../addons/parseable/field-statistics.js');
  const stream = streams.find(isParseableStream);
  if (stream === undefined) return '';
  // The gateway forwards events until the point of no return.
  return noteOf(client, { tenant: stream.tenant, lastEventMs: Date.now(), mayHaveQueryNodes }, interrupt);
}

/** Whole lines, or '' if `pstats` is gone. The receipt stores no date, because a later change of the retention moves it. */
export function receiptNote(
  client: SextonClient,
  receipt: PurgeReceipt,
  interrupt: AbortSignal,
): Promise<string> {
  const { tenant, purgeTimeMs = Date.now(), drainTimeMs = purgeTimeMs } = receipt;
  return noteOf(client, { tenant, lastEventMs: drainTimeMs, mayHaveQueryNodes: false }, interrupt);
}

interface Purged {
  readonly tenant: string;
  readonly lastEventMs: number;
  readonly mayHaveQueryNodes: boolean;
}

async function noteOf(client: SextonClient, purged: Purged, interrupt: AbortSignal): Promise<string> {
  const error = (): Error => new SextonError('DEADLINE_EXCEEDED', 'no answer in time');
  try {
    const lines = await withTimeLimit(
      { clock: systemClock, limitMs: PATIENCE_MS, error, signal: interrupt },
      (signal) => linesFor(client, purged, signal),
    );
    if (lines.length > 0 && purged.mayHaveQueryNodes) lines.push(HOT_TIERS);
    return lines.map((line) => `${printable(line)}\n`).join('');
  } catch (failure) {
    if (interrupt.aborted || !(failure instanceof SextonError)) throw failure;
    return `warning: beside Parseable, its stream pstats may keep values of the events: see docs/parseable/known-limits.md#values-in-pstats. That was not checked: ${printable(failure.message)}\n`;
  }
}

async function linesFor(
  client: SextonClient,
  { tenant, lastEventMs }: Purged,
  signal: AbortSignal,
): Promise<string[]> {
  const { deleteCommand, deleteTargets, readFieldStatistics, statisticsText } =
    await import('../../addons/parseable/field-statistics.js');
  const statistics = await readFieldStatistics(client, tenant, signal);
  if (!statistics.exists) return [];
  const urls = await deleteTargets(client, signal);
  const { objectStore } = await client.leaderStatus({ signal });
  return [
    `${statisticsText(statistics, lastEventMs)}.`,
    'To remove the statistics of all streams at once, run this after the purge. It also removes any retention of pstats:',
    `  ${deleteCommand(urls)}`,
    ...(objectStore?.versioned ? [OLD_VERSIONS] : []),
  ];
}
