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

/** Runs until `signal` aborts. While the catalog is away, its last answer holds. */
export async function followReleases(
  pools: Pools,
  deps: ReleasedNodesDeps,
  signal: AbortSignal,
): Promise<void> {
  const { sessions, clock, logger } = deps;
  // A single node is used in any case.
  const nodes = [...new Set([pools.ingest, pools.query])].flatMap(({ upstreams }) =>
    upstreams.length > 1 ? upstreams : [],
  );
  let problem: string | undefined;
  while (nodes.length > 0 && !signal.aborted) {
    const earlier = problem;
    try {
      const { releasedNodeIds = [] } = await sessions.listPage({ pageSize: 1 }, { signal });
      mark(nodes, releasedNodeIds, logger);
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

function mark(nodes: readonly Upstream[], releasedNodeIds: readonly string[], logger: Logger): void {
  for (const node of nodes) {
    const isReleased = releasedNodeIds.some((id) => isSameNodeUrl(id, node.url));
    if (isReleased === node.isReleased) continue;
    node.isReleased = isReleased;
    logger.info({ node: node.url }, isReleased ? 'node is released' : 'node is no longer released');
  }
}
