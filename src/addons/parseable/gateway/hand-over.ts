/**
 * Shortens the wait of purges after a gateway has stopped with broken writes, for example because a client gave up shortly before.
 *
 * A session that is closed as unsettled delays all purges for its TTL and its upload deadline, seven minutes by default. A node
 * can work on a broken write only for `brokenWriteMs`. The gateway therefore leaves a second session with that deadline behind.
 * The second session delays the purge of every stream that begins to drain after it has opened. If none of the streams with a broken
 * write has begun before then, the first session is no longer needed.
 */
import type { SextonClient } from '../../../client/index.js';
import type { StreamKey } from '../stream-key.js';
import { currentIncarnation } from './catalog-calls.js';

/** The shortest that the cluster accepts. */
const TTL_MS = 5_000;
/** The port is closed meanwhile, and a restart must be short. */
const WITHIN_MS = 2_000;
const STREAMS_MAX = 100;

/** True: the gateway's own session can be closed as settled. Rejects if a call fails. */
export async function handOver(
  client: SextonClient,
  { nodeId, brokenWriteMs }: { readonly nodeId: string; readonly brokenWriteMs: number },
  streams: readonly StreamKey[],
): Promise<boolean> {
  if (streams.length > STREAMS_MAX) return false;
  const signal = AbortSignal.timeout(WITHIN_MS);
  const short = await client.sessions.hold({
    nodeId,
    ttlMs: TTL_MS,
    uploadDeadlineMs: brokenWriteMs,
    countsDeletes: false,
    drainedRevision: () => undefined,
    signal,
  });
  short.leave();
  await client.sessions.close(short.sessionId, { settled: false, signal });
  // These reads are linearizable, and therefore show every drain from before the second session.
  const found = await Promise.all(streams.map((stream) => currentIncarnation(client, stream, signal)));
  return found.every((each) => each === undefined || ['ACTIVE', 'DELETED'].includes(each.stream.state));
}
