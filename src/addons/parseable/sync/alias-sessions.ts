/**
 * Ends the sessions that stand for no node of their own, because the helper has that node under another address. Unlike a release,
 * this needs no operator and leaves no trace in receipts. It needs an answer of the node: an address that is merely silent, or no longer
 * listed, keeps its session. The address of a stored session is never contacted, because any client of the cluster can open one.
 */
import { isIP } from 'node:net';
import type { Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import type { Logger } from '../../../shared/logger.js';
import { isWildcardUrl, type LookUp, targetsOf } from '../node-address.js';
import { NodeProblem, type ParseableNode } from '../parseable-node.js';
import type { RosterEntry, RosterPort } from './client-sessions.js';
import { LISTED_KINDS, type ListedKind, type NodeList } from './node-list.js';

export interface AliasSessionsDeps {
  /** The URL in `--discover`. */
  readonly entryUrl: string | undefined;
  readonly namedUrls: readonly string[];
  readonly roster: RosterPort;
  /** Undefined unless this helper holds the node's session, and the node was up at the last request. */
  readonly workingNode: (url: string) => ParseableNode | undefined;
  /** `needed`: the address is named or discovered. `spare`: this helper may give up its session. Undefined: it has none. */
  readonly useOf: (url: string) => 'needed' | 'spare' | undefined;
  readonly drop: (url: string) => void;
  readonly lookUp: LookUp;
  readonly uploadDeadlineMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class AliasSessions {
  readonly #deps: AliasSessionsDeps;
  readonly #startedMs: number;
  /** An alias must be found twice in a row. Its node has then answered both before and after a list. */
  #found: ReadonlySet<string> = new Set();

  constructor(deps: AliasSessionsDeps) {
    this.#deps = deps;
    this.#startedMs = deps.clock.monotonicMs();
  }

  /** What was found so far no longer counts. */
  reset(): void {
    this.#found = new Set();
  }

  /** `list`: undefined if there is none, or it leaves a doubt. Resolves to whether another list is needed soon. */
  async retire(list: NodeList | undefined, signal: AbortSignal): Promise<boolean> {
    const { roster, useOf, drop, logger } = this.#deps;
    const foundBefore = this.#found;
    this.reset();
    try {
      const entries = (await roster.entries(signal)).filter(({ nodeId }) => useOf(nodeId) !== 'needed');
      const urls = entries.map(({ nodeId }) => nodeId).filter((nodeId) => URL.canParse(nodeId));
      this.#found = new Set([
        ...(await this.#spellingsOfNamed(urls, signal)),
        ...(list === undefined ? [] : await this.#aliasesAmong(urls, list, signal)),
      ]);
      for (const entry of entries) {
        const { nodeId } = entry;
        if (!this.#found.has(nodeId) || !foundBefore.has(nodeId) || !this.#isIdle(entry)) continue;
        drop(nodeId);
        await roster.erase(entry, signal);
        logger.info({ node: nodeId }, 'session ended: the helper has this node under another address');
      }
      return this.#found.size > 0;
    } catch (error) {
      if (signal.aborted || !(error instanceof SextonError || error instanceof NodeProblem)) throw error;
      logger.warn({ problem: error.message }, 'cannot check for duplicate sessions; trying again later');
      return false;
    }
  }

  /** A node may still execute a delete of another helper. This helper waits only for deletes that were sent before it started. */
  #isIdle({ nodeId, abandonedForMs }: RosterEntry): boolean {
    const { useOf, clock, uploadDeadlineMs } = this.#deps;
    const use = useOf(nodeId);
    if (use !== undefined) return use === 'spare';
    return abandonedForMs > Math.min(uploadDeadlineMs, clock.monotonicMs() - this.#startedMs);
  }

  /** Needs no list. A name with several IP addresses proves nothing, because any of them may have given the answer. */
  async #spellingsOfNamed(urls: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
    const { namedUrls, useOf } = this.#deps;
    const unused = urls.filter((url) => useOf(url) === undefined);
    if (unused.length === 0 || namedUrls.length === 0) return [];
    const namedTargets = await Promise.all(namedUrls.map((url) => this.#onlyTargetOf(url)));
    const found: string[] = [];
    for (const url of unused) {
      const target = await this.#onlyTargetOf(url);
      // Two host names at one address may be two nodes behind a proxy.
      const named = namedUrls.filter(
        (each, at) => target !== undefined && namedTargets[at] === target && [url, each].some(hasIpAddress),
      );
      if (await this.#allAnswer(named, signal)) found.push(url);
    }
    return found;
  }

  async #onlyTargetOf(url: string): Promise<string | undefined> {
    const targets = await targetsOf(url, this.#deps.lookUp);
    return targets.length === 1 ? targets[0] : undefined;
  }

  async #aliasesAmong(urls: readonly string[], list: NodeList, signal: AbortSignal): Promise<string[]> {
    const { entryUrl } = this.#deps;
    const isLocal = (url: string): boolean =>
      isWildcardUrl(url) || list.rows.some((row) => row.isLocal && row.url === url);
    const aliases = urls.filter((url) => url !== entryUrl && isLocal(url) && list.hiddenNode === undefined);
    if (entryUrl === undefined) {
      for (const kind of LISTED_KINDS) {
        const unnamed = list.unnamed(kind).flatMap(({ url }) => (urls.includes(url) ? url : []));
        if (unnamed.length > 0 && (await this.#areAllNamed(list, kind, signal))) aliases.push(...unnamed);
      }
      return aliases;
    }
    for (const url of urls.filter((each) => !list.has(each) && !isLocal(each))) {
      const listed = url === entryUrl ? queryUrlsOf(list) : await this.#listedAt(url, list);
      if (await this.#allAnswer(listed, signal)) aliases.push(url);
    }
    return aliases;
  }

  /** Whether as many different named nodes answer as Parseable has running under other addresses. */
  async #areAllNamed(list: NodeList, kind: ListedKind, signal: AbortSignal): Promise<boolean> {
    const urls = list.unlisted(kind).flatMap(({ url, isReleased }) => (isReleased ? [] : url));
    if (!list.isCountable(kind) || urls.length !== list.unnamed(kind).length) return false;
    const targets = (await Promise.all(urls.map((url) => targetsOf(url, this.#deps.lookUp)))).flat();
    return new Set(targets).size === targets.length && this.#allAnswer(urls, signal);
  }

  /** The listed nodes to which this URL leads too. */
  async #listedAt(url: string, { rows }: NodeList): Promise<readonly string[]> {
    const targets = await targetsOf(url, this.#deps.lookUp);
    const found: string[] = [];
    for (const row of targets.length === 0 ? [] : rows)
      if ((await targetsOf(row.url, this.#deps.lookUp)).some((target) => targets.includes(target)))
        found.push(row.url);
    return found;
  }

  /** False for no nodes. Rejects with NodeProblem if one has just failed. */
  async #allAnswer(urls: readonly string[], signal: AbortSignal): Promise<boolean> {
    const nodes = urls.flatMap((url) => this.#deps.workingNode(url) ?? []);
    if (nodes.length === 0 || nodes.length < urls.length) return false;
    await Promise.all(nodes.map((node) => node.identify(signal)));
    return true;
  }
}

function hasIpAddress(url: string): boolean {
  const { hostname } = new URL(url);
  return hostname.startsWith('[') || isIP(hostname) !== 0;
}

/** The query nodes that may be behind the URL in `--discover`. */
export function queryUrlsOf({ rows }: NodeList): readonly string[] {
  return rows.flatMap(({ url, kind, isRunning, isLocal }) =>
    kind === 'query' && (isRunning || isLocal) ? url : [],
  );
}
