/**
 * The watch of a program that keeps a copy of the streams: a session, a `StreamView`, the helper or the gateway. It begins with a linearizable list. If the cluster no longer keeps the events after the last
 * known revision, the watch begins again with a new list. `known-streams.ts` can process a list after a gap without losing
 * a change.
 */
import { backoffMs, type BackoffOptions } from '../../shared/backoff.js';
import { delay, type Clock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { SextonError } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import type { Random } from '../../shared/random.js';
import { requestedWaitMs } from '../calls/retry.js';
import type { Timed } from '../streams/answers.js';
import type { WatchOptions } from '../streams/watch.js';
import type { WatchItem } from '../types.js';

export interface FollowDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The wait before each new list. */
  readonly backoff: BackoffOptions;
  /** If its items end, a new list begins. */
  readonly watch: (options: WatchOptions) => AsyncIterable<Timed<WatchItem>>;
  /** Decides whether a new list follows an error. Default: it does, with a warning, if that can repair the watch. */
  readonly onError?: (error: SextonError) => 'retry' | 'end';
  readonly tenant?: string;
  readonly namePrefix?: string;
  /** Default: that of a watch. */
  readonly progressIntervalMs?: number;
  readonly signal: AbortSignal;
}

/**
 * Watches until the signal is aborted, and then resolves with undefined. Resolves with an error if the watch cannot
 * continue; an exception of `onItem` ends it too.
 */
export async function followStreams(
  deps: FollowDeps,
  onItem: (item: Timed<WatchItem>) => void,
): Promise<SextonError | undefined> {
  const { clock, random, backoff, logger, signal, tenant, namePrefix, progressIntervalMs } = deps;
  const onError = deps.onError ?? ((error: SextonError) => decide(error, logger));
  const filter = {
    ...(tenant === undefined ? {} : { tenant }),
    ...(namePrefix === undefined ? {} : { namePrefix }),
    ...(progressIntervalMs === undefined ? {} : { progressIntervalMs }),
  };
  let revision = 0;
  let rounds = 0;
  while (true) {
    let requestedMs = 0;
    try {
      for await (const item of deps.watch({ ...filter, from: 'list', signal })) {
        if (item.kind === 'snapshot' && item.revision < revision) {
          const text = `the cluster went back from revision ${revision} to ${item.revision}: it is not the same cluster`;
          throw new SextonError('INTERNAL', text, {
            metadata: { confirmed_revision: String(item.revision) },
          });
        }
        revision = Math.max(revision, item.revision);
        onItem(item);
        // A list alone does not reset the backoff: the events after it may be gone before it is read to its end.
        if (item.kind !== 'snapshot') rounds = 0;
      }
    } catch (error) {
      if (signal.aborted) return undefined;
      if (!(error instanceof SextonError)) {
        return new SextonError('INTERNAL', `the watch failed: ${errorText(error)}`, { cause: error });
      }
      if (onError(error) === 'end') return error;
      requestedMs = requestedWaitMs(error, random);
    }
    rounds += 1;
    try {
      await delay(clock, Math.max(requestedMs, backoffMs(backoff, rounds, random)), signal);
    } catch {
      return undefined; // Only the signal ends a delay.
    }
  }
}

function decide(error: SextonError, logger: Logger): 'retry' | 'end' {
  if (!isRecoverable(error)) return 'end';
  logger.warn({ err: error }, 'restarting the watch with a new list');
  return 'retry';
}

/**
 * Whether a new list can repair the watch. It cannot if the cluster was replaced: the session belongs to the old one.
 */
function isRecoverable(error: SextonError): boolean {
  if (error.reason === 'REVISION_COMPACTED') return error.metadata['cluster_id'] === undefined;
  return error.advice !== 'never' || error.reason === 'DEADLINE_EXCEEDED';
}
