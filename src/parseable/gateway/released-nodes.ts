/**
 * Tells the pools which of their nodes an operator has released. Parseable accepts events for any stream, also in another deployment.
 *
 * A release begins when a node has the address of a released URL, and ends when the helper has identified a node at that address.
 * Addresses are compared because the helper may know a node by another name. No outage and no failed lookup ends a release.
 * If all nodes of a pool are released, the gateway uses them as its last resort, except those of another deployment.
 */
import { type Clock, sleep } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import { type LookUp, targetsOf } from '../node-address.js';
import type { RosterEntry, RosterPort } from '../sync/client-sessions.js';
import type { Pools } from './options.js';
import type { Upstream, UpstreamPool } from './upstreams.js';

const ASK_EVERY_MS = 5_000;
const ADDRESSES_KEPT_MS = 30_000;
const LOOKUP_MS_MAX = 1_000;
/** Older releases are compared as they are written. Most of their names no longer exist, and each would cost a lookup. */
const RESOLVED_RELEASES_MAX = 16;

export interface ReleasedNodesDeps {
  readonly hasReleases: (signal: AbortSignal) => Promise<boolean>;
  readonly entries: RosterPort['entries'];
  readonly lookUp: LookUp;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Runs until `signal` aborts. While the catalog is unavailable, the last known releases hold. */
export async function followReleases(
  pools: Pools,
  deps: ReleasedNodesDeps,
  signal: AbortSignal,
): Promise<void> {
  const { hasReleases, entries, clock, logger } = deps;
  const lookUp = cachedLookUp(deps, signal);
  const nodes = [...new Set([...pools.ingest.upstreams, ...pools.query.upstreams])];
  let released: readonly Upstream[] = [];
  let problem: string | undefined;
  while (!signal.aborted) {
    const earlier = problem;
    try {
      const roster = released.length > 0 || (await hasReleases(signal)) ? await entries(signal) : [];
      const answers = await Promise.all(nodes.map((node) => isReleased(node, roster, lookUp)));
      released = nodes.filter((_, at) => answers[at]);
      problem = undefined;
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof SextonError)) throw error;
      problem = error.message;
    }
    if (problem !== undefined && earlier === undefined)
      logger.warn({ err: problem }, 'cannot ask which nodes are released');
    for (const pool of new Set([pools.ingest, pools.query])) mark(pool, released, deps);
    await sleep(clock, ASK_EVERY_MS, signal);
  }
}

async function isReleased(
  { url, release }: Upstream,
  roster: readonly RosterEntry[],
  lookUp: LookUp,
): Promise<boolean> {
  const nodes = roster.filter(({ nodeId }) => URL.canParse(nodeId));
  const released = nodes.flatMap(({ nodeId, openIds }) => (openIds.length === 0 ? nodeId : []));
  // An operator who retires the helper releases all nodes, although they run.
  if (released.length === nodes.length) return false;
  // The helper also holds a session for an address that Parseable merely lists.
  const identified = nodes.flatMap(({ nodeId, isIdentified }) => (isIdentified === true ? nodeId : []));
  const asWritten: LookUp = (host) => Promise.resolve([host]);
  const own = [...(await targetsOf(url, asWritten)), ...(await targetsOf(url, lookUp))];
  const isAmong = async (urls: readonly string[], resolve: LookUp): Promise<boolean> => {
    const targets = await Promise.all(urls.map((each) => targetsOf(each, resolve)));
    return targets.flat().some((target) => own.includes(target));
  };
  if (identified.includes(url) || (await isAmong(identified, lookUp))) return false;
  if (release !== undefined) return true;
  return (await isAmong(released, asWritten)) || isAmong(released.slice(-RESOLVED_RELEASES_MAX), lookUp);
}

function mark(pool: UpstreamPool, released: readonly Upstream[], { clock, logger }: ReleasedNodesDeps): void {
  const isFirm = pool.upstreams.some((node) => !released.includes(node));
  for (const node of pool.upstreams) {
    const release = released.includes(node) ? (isFirm ? 'firm' : 'lastResort') : undefined;
    if (release !== node.release)
      logger.info({ node: node.url, release }, release ? 'node is released' : 'node is in use again');
    node.release = release;
  }
  for (const node of pool.upstreams) {
    // No purge waits for a released node, so even one of this deployment is used only while no other answers.
    if (node.release === undefined || (node.finding === 'own' && !pool.needsReleasedNode))
      node.finding = undefined;
    const standsIn = node.release !== undefined && !node.isDown && !node.isAvoided;
    node.standsInSinceMs = standsIn ? (node.standsInSinceMs ?? clock.monotonicMs()) : undefined;
  }
}

/** A lookup that hangs counts as failed until it answers, so that it delays no release. */
function cachedLookUp({ lookUp, clock }: ReleasedNodesDeps, signal: AbortSignal): LookUp {
  const lookups = new Map<string, { answer: ReturnType<LookUp>; timeout: ReturnType<LookUp> }>();
  let expiresMs = -Infinity;
  return (host) => {
    if (clock.monotonicMs() >= expiresMs) {
      lookups.clear();
      expiresMs = clock.monotonicMs() + ADDRESSES_KEPT_MS;
    }
    const lookup = lookups.get(host) ?? {
      answer: lookUp(host),
      timeout: sleep(clock, LOOKUP_MS_MAX, signal).then(() => []),
    };
    lookups.set(host, lookup);
    return Promise.race([lookup.answer, lookup.timeout]);
  };
}
