/**
 * P15: Parseable 3 empties a prefix in the background, and denies the stream from the first moment. Only its marker in the bucket shows
 * the end. A marker that stays blocks the name, and makes a starting node empty the prefix again, whatever it holds by then. The purge
 * never removes the marker, because the node's job may still run.
 */
import { layoutOf } from '../../bucket-layout/layouts.js';
import { delay } from '../../../shared/clock.js';
import { PurgeFailure } from '../failure.js';
import { hasObject } from '../pass/listing.js';
import type { PrefixDeletion } from '../pass/prefix-deletion.js';

/** A healthy job is over within moments. The purge keeps its slot for so long, and reports no failure. */
const PATIENCE_MS = 30_000;
const POLL_MS = 1_000;

/**
 * Before an attempt. What a node is still deleting would look like a stream that was put back, and in a versioned bucket its deletes
 * would leave delete markers after the proof. Throws PurgeFailure, PurgeStopped.
 */
export function awaitWritersDelete(deletion: PrefixDeletion): Promise<void> {
  const { phase } = deletion.stream.purge;
  // P5: a purge that has failed before gives its slot back at once.
  return untilUnmarked(deletion, phase === 'RETRYING' || phase === 'BLOCKED' ? 0 : PATIENCE_MS);
}

/** After the proof, which a delete that has begun meanwhile makes void. Throws PurgeFailure, PurgeStopped. */
export function assertNoWritersDelete(deletion: PrefixDeletion): Promise<void> {
  return untilUnmarked(deletion, 0);
}

async function untilUnmarked(deletion: PrefixDeletion, patienceMs: number): Promise<void> {
  const { env, stream, stopSignal } = deletion;
  const { deployment, writer } = layoutOf(stream);
  if (deployment === undefined) return;
  const untilMs = env.clock.monotonicMs() + patienceMs;
  for (const key of deployment.deletionMarkerKeys(stream.prefix)) {
    while (await hasObject(deletion, key)) {
      if (env.clock.monotonicMs() >= untilMs)
        throw new PurgeFailure(
          'retrying',
          `${writer} has not finished its own delete: ${JSON.stringify(key)} still exists. ${deployment.stuckDeletionAdvice}`,
        );
      await delay(env.clock, POLL_MS, stopSignal);
    }
  }
}
