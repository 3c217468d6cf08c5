/**
 * Tells the pools which of their nodes an operator has released. Such a node gets no request of a client: no purge waits for it, and
 * its address may belong to another program by now.
 *
 * A release begins when a node has the address of a released URL, and ends when the helper has identified a node at that address.
 * Addresses are compared because the helper may know a node by another name. No outage and no failed lookup ends a release.
 */
import { type Clock, sleep } from '../../../shared/clock.js';
import { Condition } from '../../../shared/condition.js';
import { SextonError } from '../../../shared/errors.js';
import type { Logger } from '../../../shared/logger.js';
import { type LookUp, targetsOf } from '../node-address.js';
import {
  readRoster,
  type RosterEntry,
  type RosterPort,
  type SessionsClient,
} from '../sync/client-sessions.js';
import type { Pools } from './options.js';
import type { Upstream } from './upstreams.js';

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

export function catalogReleases(client: SessionsClient): Pick<ReleasedNodesDeps, 'hasReleases' | 'entries'> {
  return {
    hasReleases: async (signal) =>
      (await client.sessions.listPage({ pageSize: 1 }, { signal })).releasedNodeIds[0] !== undefined,
    entries: (signal) => readRoster(client, signal),
  };
}

export class ReleasedNodes {
  readonly #nodes: readonly Upstream[];
  readonly #deps: ReleasedNodesDeps;
  readonly #changed = new Condition();
  #lastTry: 'none' | 'passed' | 'failed' = 'none';
  #isHelperRetired = false;
  /** An open session alone proves nothing, because the helper also holds one for an address that Parseable merely lists. */
  #identifiedUrls: readonly string[] = [];

  constructor({ ingest, query }: Pools, deps: ReleasedNodesDeps) {
    this.#nodes = [...new Set([...ingest.upstreams, ...query.upstreams])];
    this.#deps = deps;
  }

  /** Resolves when the first question to the catalog has ended, and after `waitMs` at the latest. */
  async asked(waitMs: number, signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    await this.#changed.until(() => this.#lastTry !== 'none', { clock, maxMs: waitMs, signal });
  }

  /** Runs until `signal` aborts. While the catalog is unavailable, the last known releases hold. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#deps;
    const lookUp = cachedLookUp(this.#deps, signal);
    while (!signal.aborted) {
      try {
        await this.#update(lookUp, signal);
        this.#lastTry = 'passed';
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof SextonError)) throw error;
        if (this.#lastTry !== 'failed')
          logger.warn({ err: error.message }, 'cannot ask which nodes are released');
        this.#lastTry = 'failed';
      }
      this.#changed.notify();
      await sleep(clock, ASK_EVERY_MS, signal);
    }
  }

  async #update(lookUp: LookUp, signal: AbortSignal): Promise<void> {
    const { hasReleases, entries, logger } = this.#deps;
    const needsRoster = this.#nodes.some(({ isReleased }) => isReleased) || (await hasReleases(signal));
    const roster = needsRoster ? (await entries(signal)).filter(({ nodeId }) => URL.canParse(nodeId)) : [];
    // A new leader knows no identification until the helper reports. An old release of the same address must not return meanwhile.
    this.#identifiedUrls = roster.flatMap(({ nodeId, openIds, isIdentified }) =>
      isIdentified === true || (openIds.length > 0 && this.#identifiedUrls.includes(nodeId)) ? nodeId : [],
    );
    // An operator who retires the helper releases all nodes, although they run. A later helper that identifies none must not stop them.
    if (roster.length === 0 || this.#identifiedUrls.length > 0) this.#isHelperRetired = false;
    else this.#isHelperRetired ||= roster.every(({ openIds }) => openIds.length === 0);
    await Promise.all(
      this.#nodes.map(async (node) => {
        const wasReleased = node.isReleased;
        node.releasedAs = await this.#releaseOf(node, roster, lookUp);
        if (node.isReleased === wasReleased) return;
        if (wasReleased) logger.info({ node: node.url }, 'node is in use again');
        else logger.info({ node: node.url, release: 'firm' }, 'node is released');
      }),
    );
  }

  /** The released URL that applies to a node, if there is one. */
  async #releaseOf(
    { url, releasedAs }: Upstream,
    roster: readonly RosterEntry[],
    lookUp: LookUp,
  ): Promise<string | undefined> {
    const released = roster.flatMap(({ nodeId, openIds }) => (openIds.length === 0 ? nodeId : []));
    if (released.length === 0 && releasedAs === undefined) return undefined;
    if (this.#isHelperRetired || this.#identifiedUrls.includes(url)) return undefined;
    const asWritten: LookUp = (host) => Promise.resolve([host]);
    const own = [...(await targetsOf(url, asWritten)), ...(await targetsOf(url, lookUp))];
    const findAmong = async (urls: readonly string[], resolve: LookUp): Promise<string | undefined> => {
      const targets = await Promise.all(urls.map((each) => targetsOf(each, resolve)));
      return urls.find((_, at) => targets[at]?.some((target) => own.includes(target)));
    };
    if ((await findAmong(this.#identifiedUrls, lookUp)) !== undefined) return undefined;
    // The helper erases a URL, such as that of a Service, when it has identified the node behind it under another address.
    if (roster.some(({ nodeId }) => nodeId === releasedAs)) return releasedAs;
    return (
      (await findAmong(released, asWritten)) ?? findAmong(released.slice(-RESOLVED_RELEASES_MAX), lookUp)
    );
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
