/** Tells the pools which of their nodes an operator has released. Parseable accepts events for any stream, also in another deployment. */
import type { SextonClient } from '../../client/index.js';
import { type Clock, sleep } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import { isSameNodeUrl } from '../node-address.js';
import type { Pools } from './options.js';
import type { Upstream } from './upstreams.js';

const ASK_EVERY_MS = 5_000;

export interface ReleasedNodesDeps {
  readonly sessions: Pick<SextonClient['sessions'], 'listPage'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Runs until `signal` aborts. While the catalog is unavailable, its last answer holds. */
export async function followReleases(
  pools: Pools,
  deps: ReleasedNodesDeps,
  signal: AbortSignal,
): Promise<void> {
  const { sessions, clock, logger } = deps;
  const withChoice = [...new Set([pools.ingest, pools.query])].filter(
    ({ upstreams }) => upstreams.length > 1,
  );
  let problem: string | undefined;
  while (withChoice.length > 0 && !signal.aborted) {
    const earlier = problem;
    try {
      const { releasedNodeIds = [] } = await sessions.listPage({ pageSize: 1 }, { signal });
      for (const { upstreams } of withChoice) mark(upstreams, releasedNodeIds, logger);
      problem = undefined;
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof SextonError)) throw error;
      problem = error.message;
    }
    if (problem !== undefined && earlier === undefined)
      logger.warn({ err: problem }, 'cannot ask which nodes are released');
    await sleep(clock, ASK_EVERY_MS, signal);
  }
}

/**
 * Releases never empty a pool. An operator who retires the helper, or gives it other addresses, releases all nodes although they run.
 * That must not stop ingestion.
 */
function mark(nodes: readonly Upstream[], releasedNodeIds: readonly string[], logger: Logger): void {
  const released = nodes.filter(({ url }) => releasedNodeIds.some((id) => isSameNodeUrl(id, url)));
  for (const node of nodes) {
    const isReleased = released.includes(node) && released.length < nodes.length;
    if (isReleased === node.isReleased) continue;
    node.isReleased = isReleased;
    logger.info({ node: node.url }, isReleased ? 'node is released' : 'node is in use again');
  }
}
