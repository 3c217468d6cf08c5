/**
 * `--wait`: repeats a request until the prefix of an earlier incarnation is free, or until a time limit. After the
 * purge, the server returns the time until which the prefix is fenced, by the leader's clock. Before the end of the
 * purge there is no such time, and the request is repeated at intervals. Each try uses a new request id, because the
 * cluster remembers a refusal under its request id.
 */
import { InvalidArgumentError } from 'commander';
import { type Clock, delay, systemClock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import { printable, quoted, streamWord } from '../../shared/text.js';
import { DAY_MS, SECOND_MS } from '../../shared/time-units.js';
import { formatDuration, parseDuration } from '../duration.js';
import { flag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { time } from '../terminal/format.js';

const DEFAULT_LIMIT = '5m';
/**
 * If the local clock is ahead of the leader's, the minimum prevents a busy loop. If it is behind, the maximum limits
 * the wait.
 */
const PAUSE_MS_MIN = 250;
const PAUSE_MS_MAX = 10_000;
/** The interval between two tries while the purge is running. */
const PURGE_PAUSE_MS = 2_000;

export const WAIT_FOR_PREFIX = flag(
  '--wait [duration]',
  `wait until the purge of an earlier stream frees the prefix; at most ${DEFAULT_LIMIT} if no duration is given`,
  { parse: parseLimit, preset: DEFAULT_LIMIT },
);

function parseLimit(text: string): number {
  try {
    return parseDuration(text, { minMs: SECOND_MS, maxMs: DAY_MS });
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    // Commander takes the next argument as the optional value, even if it is a stream name.
    throw new InvalidArgumentError(`${error.message} Put stream names before --wait, or write --wait=5m.`);
  }
}

/**
 * Resolves with the result of `attempt`. Rejects with the last PURGE_PENDING if the prefix is not free within `limitMs`
 * (undefined = do not wait), immediately if the fence ends later than that. Every other error is passed on at once. An
 * interrupt rejects with its reason.
 */
export async function whenPrefixIsFree<T>(
  io: Pick<CliIo, 'stderr' | 'interrupt'>,
  limitMs: number | undefined,
  attempt: () => Promise<T>,
  clock: Clock = systemClock,
): Promise<T> {
  if (limitMs === undefined) return attempt();
  const endMs = clock.monotonicMs() + limitMs;
  let lastCause: string | undefined;
  for (;;) {
    let refusal: SextonError;
    try {
      return await attempt();
    } catch (error) {
      if (!(error instanceof SextonError) || error.reason !== 'PURGE_PENDING') throw error;
      refusal = error;
    }
    const leftMs = endMs - clock.monotonicMs();
    const freeAtMs = freeTimeOf(refusal);
    const fenceMs = freeAtMs === undefined ? undefined : freeAtMs - clock.wallMs();
    if (leftMs <= 0 || (fenceMs !== undefined && fenceMs > leftMs)) throw refusal;
    const text =
      freeAtMs === undefined
        ? `waiting for at most ${formatDuration(limitMs)}: ${refusal.rawMessage}${holdAdvice(refusal)}`
        : `waiting until the prefix is free at ${time(freeAtMs)}`;
    const cause = `${freeAtMs ?? refusal.rawMessage}`;
    if (cause !== lastCause) io.stderr(`${printable(text)}\n`);
    lastCause = cause;
    const pauseMs = fenceMs === undefined ? PURGE_PAUSE_MS : fenceMs;
    const boundMs = Math.min(Math.max(pauseMs, PAUSE_MS_MIN), PAUSE_MS_MAX, Math.max(leftMs, PAUSE_MS_MIN));
    await delay(clock, boundMs, io.interrupt);
  }
}

/** The caller may be trying to rescue the very objects whose purge it waits for. */
function holdAdvice({ metadata }: SextonError): string {
  const { owner_tenant: tenant = '', owner_name: name } = metadata;
  if (name === undefined) return '';
  return `. Its purge removes the objects there. If you need them and have no copy, run: sexton stream hold ${quoted(streamWord({ tenant, name }))} --reason recovery`;
}

function freeTimeOf({ metadata }: SextonError): number | undefined {
  const text = metadata['reusable_after_ms'];
  if (text === undefined || !/^\d{1,15}$/.test(text)) return undefined;
  return Number(text);
}
