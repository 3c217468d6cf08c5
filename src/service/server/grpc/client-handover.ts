/**
 * A member that stops sends its clients away a few at a time, and serves the rest meanwhile. Each needs a new connection elsewhere. If
 * thousands asked for one at once, their attempts would time out and be repeated while their leases run out.
 */
import type { ClusterApi } from '../../node/api/cluster-api.js';
import { type Clock, delay } from '../../../shared/clock.js';

/** About what another member can accept with half of a slow core. */
const CONNECTIONS_PER_SECOND = 100;
/** A larger fleet leaves faster, because the stop has a limit (`process/stop-limit.ts`). */
export const HANDOVER_MS_MAX = 15_000;
const STEP_MS = 100;

export interface HandoverDeps {
  readonly cluster: Pick<ClusterApi, 'memberId' | 'leaderHint'>;
  readonly clock: Clock;
}

/** `connections`: the streaming calls of each. Ends early unless another member leads, because the clients then have nowhere to go. */
export async function handOverClients(
  { cluster, clock }: HandoverDeps,
  connections: readonly (readonly AbortController[])[],
  reason: Error,
): Promise<void> {
  const perMs = Math.max(CONNECTIONS_PER_SECOND / 1000, connections.length / HANDOVER_MS_MAX);
  const beganMs = clock.monotonicMs();
  for (let gone = 0; (cluster.leaderHint()?.id ?? cluster.memberId) !== cluster.memberId;) {
    const due = Math.ceil((clock.monotonicMs() - beganMs + STEP_MS) * perMs);
    for (const call of connections.slice(gone, due).flat()) call.abort(reason);
    gone = due;
    if (gone >= connections.length) return;
    await delay(clock, STEP_MS);
  }
}
