/**
 * The audit. It explores the top-level prefixes of the bucket in parallel, compares each with the catalog, and yields
 * what no stream owns, in the order of the prefixes. An interrupted audit can therefore be resumed. Memory does not
 * grow with the bucket: it holds a few pages of keys and a few findings for each prefix that is being explored.
 *
 * The audit changes nothing. It reports `complete: false` when any listing failed.
 */
import { setMaxListeners } from 'node:events';
import type { ObjectReader, ObjectStore, ReadCapabilities } from '../objectstore/object-store.js';
import { compareKeys } from '../objectstore/key-order.js';
import { ObjectStoreError } from '../objectstore/object-store.js';
import type { Clock } from '../../shared/clock.js';
import type { Random } from '../../shared/random.js';
import { inOrder } from './in-order.js';
import { notReady, readBucketFacts, type BucketFacts, type Owners } from './bucket-facts.js';
import type { AuditCatalog } from './catalog-port.js';
import { PrefixExplorer } from './explorer.js';
import {
  type AuditItem,
  type AuditProgress,
  type AuditSummary,
  type Finding,
  type FindingKind,
  RESIDUE_KINDS,
} from './findings.js';
import { HiddenPrefixes } from './hidden-prefixes.js';
import type { Ages } from './judgement.js';
import { isHidden } from '../bucket-layout/segments.js';
import { Lister, ListingFailed, probeWithRetries } from './lister.js';
import { auditMetadata } from './missing-metadata.js';
import {
  AUDIT_LIMITS,
  checkPrefix,
  decodeResumeToken,
  encodeResumeToken,
  type AuditLimits,
  type AuditRequest,
} from './options.js';
import type { RecentProbe } from './recent-probe.js';
import { ticking } from './ticking.js';
import type { StreamHook } from './stream-hook.js';
import { auditUploads } from './uploads.js';
import { onAbort } from '../../shared/abort.js';

export interface ReadingDeps extends Owners {
  readonly store: ObjectReader;
  readonly catalog: AuditCatalog;
  readonly clock: Clock;
  readonly random: Random;
  readonly limits?: Partial<AuditLimits>;
  readonly streamHook?: StreamHook;
  /** Absent: the store is probed each time. */
  readonly recentProbe?: RecentProbe;
}

/** What a member has. Adoptions, repairs and acknowledgements share it, and need more than an audit. */
export interface AuditDeps extends ReadingDeps {
  readonly store: ObjectStore;
  readonly clusterId: string;
}

/** The number of reasons that the summary names. */
const REASONS_MAX = 3;

/**
 * Throws INVALID_ARGUMENT for an invalid request, STORAGE_NOT_READY for a bucket that cannot be read or belongs to
 * another cluster, and the signal's reason.
 */
export async function* audit(
  deps: ReadingDeps,
  request: AuditRequest,
  signal: AbortSignal,
): AsyncGenerator<AuditItem, void, undefined> {
  checkPrefix(request.prefix);
  const after = decodeResumeToken(request.resumeToken, request.prefix);
  const ending = new AbortController();
  const stop = (): void => ending.abort(new Error('the audit has ended'));
  const forget = onAbort(signal, () => ending.abort(signal.reason));
  const going = ending.signal;
  try {
    setMaxListeners(0, going); // One listener for each request that is in flight or waiting. Their number is limited, and this is no leak.
    const run = await AuditRun.begin(deps, request, after, going);
    yield* run.items(stop);
  } finally {
    forget();
    stop();
  }
}

/** Throws STORAGE_NOT_READY. */
export async function openLister(
  { store, clock, random, limits, recentProbe }: Omit<ReadingDeps, 'catalog' | 'clusterId'>,
  signal: AbortSignal,
): Promise<{ readonly lister: Lister; readonly capabilities: ReadCapabilities }> {
  const probe = (): Promise<ReadCapabilities> => probeWithRetries({ store, clock, random, signal });
  let capabilities: ReadCapabilities;
  try {
    capabilities = await (recentProbe?.orElse(probe) ?? probe());
  } catch (error) {
    if (error instanceof ObjectStoreError) throw notReady(store.description, error.message, error);
    throw error;
  }
  const { requestsMax, requestsPerSecondMax } = { ...AUDIT_LIMITS, ...limits };
  const pace = { requestsMax, requestsPerSecondMax };
  return { capabilities, lister: new Lister({ store, capabilities, clock, random, ...pace, signal }) };
}

/** The store's time, computed from the given clock and the offset that the probe measured. */
export function agesAt(clock: Clock, capabilities: ReadCapabilities, minimumAgeMs: number): Ages {
  const clockOffsetMs = capabilities.clockOffsetMs ?? 0;
  const clockErrorMs = capabilities.clockErrorMs ?? 0;
  return { storeNowMs: clock.wallMs() + clockOffsetMs, clockOffsetMs, clockErrorMs, minimumAgeMs };
}

class AuditRun {
  readonly #deps: ReadingDeps;
  readonly #limits: AuditLimits;
  readonly #request: AuditRequest;
  readonly #after: string | undefined;
  readonly #signal: AbortSignal;
  readonly #lister: Lister;
  readonly #hiddenPrefixes: HiddenPrefixes;
  readonly #capabilities: ReadCapabilities;
  readonly #facts: BucketFacts;
  readonly #startedMs: number;
  readonly #reasons: string[] = [];
  /** Units with a failed listing. */
  readonly #failed = new Set<string>();
  /** The resume token no longer advances, because a resumed audit must meet the same failure again. */
  #isStuck = false;
  #findings = 0;
  #leftoverObjects = 0;
  #leftoverBytes = 0;
  readonly #byKind = new Map<FindingKind, { objects: number; bytes: number }>();

  static async begin(
    deps: ReadingDeps,
    request: AuditRequest,
    after: string | undefined,
    signal: AbortSignal,
  ): Promise<AuditRun> {
    const { lister, capabilities } = await openLister(deps, signal);
    const facts = await readBucketFacts(lister, deps, deps.store.description);
    return new AuditRun(deps, request, after, signal, lister, capabilities, facts);
  }

  private constructor(
    deps: ReadingDeps,
    request: AuditRequest,
    after: string | undefined,
    signal: AbortSignal,
    lister: Lister,
    capabilities: ReadCapabilities,
    facts: BucketFacts,
  ) {
    this.#deps = deps;
    this.#limits = { ...AUDIT_LIMITS, ...deps.limits };
    this.#request = request;
    this.#after = after;
    this.#signal = signal;
    this.#lister = lister;
    this.#hiddenPrefixes = new HiddenPrefixes(lister, deps.catalog, signal);
    this.#capabilities = capabilities;
    this.#facts = facts;
    this.#startedMs = deps.clock.monotonicMs();
  }

  async *items(stop: () => void): AsyncGenerator<AuditItem, void, undefined> {
    const { store, catalog, clock, streamHook } = this.#deps;
    const { prefix, resumeToken } = this.#request;
    const startMs = clock.wallMs();
    const { revision } = await catalog.lookUp(prefix === '' ? '/' : prefix, this.#signal);
    const { deploymentId: parseableDeploymentId, note } = this.#facts;
    yield { kind: 'header', description: store.description, revision, startMs, parseableDeploymentId, note };
    let token = resumeToken;
    let saidMs = clock.monotonicMs();
    let findingsSaid = 0;
    let tokenSaid = token;
    const steps = inOrder<string, Finding>(
      this.#units(),
      { width: this.#limits.unitsAtOnce, buffered: this.#limits.findingsBufferedMax },
      (unit, put) => this.#explore(unit, put),
      stop,
    );
    for await (const step of ticking(steps, clock, this.#limits.progressIntervalMs)) {
      if (step !== 'tick' && step.kind === 'item') {
        this.#count(step.item);
        yield { kind: 'finding', finding: step.item };
        continue;
      }
      if (step !== 'tick') {
        this.#isStuck ||= this.#failed.has(step.unit);
        if (!this.#isStuck && isPrefix(step.unit)) token = encodeResumeToken(prefix, step.unit);
      }
      const isDue = clock.monotonicMs() - saidMs >= this.#limits.progressIntervalMs;
      // After new findings, progress is reported at once. Few findings are then repeated after an interruption.
      const hasNews = this.#findings !== findingsSaid || (streamHook !== undefined && token !== tokenSaid);
      if (!isDue && !hasNews) continue;
      tokenSaid = token;
      saidMs = clock.monotonicMs();
      findingsSaid = this.#findings;
      yield this.#progress(token);
    }
    yield this.#summary();
  }

  /** The top-level prefixes after the token, followed by the checks that cover the whole bucket. */
  async *#units(): AsyncGenerator<readonly string[], void, undefined> {
    const { prefix } = this.#request;
    const top = prefix.slice(0, prefix.indexOf('/') + 1);
    if (top !== '') {
      yield [top, ...this.#otherUnits];
      return;
    }
    // A store that sorts folders by their names has `a/` before `a-x/`. The listing therefore begins before both.
    const startAfter = /^[0-\uffff]+/.exec(this.#after ?? '')?.[0];
    try {
      for await (const children of this.#lister.children(prefix, startAfter)) {
        for (const child of children)
          if (child.kind === 'object')
            await this.#hiddenPrefixes.check(child.object.key, (reason) => {
              this.#isStuck = true;
              this.#incomplete(reason);
            });
        yield children.flatMap((child) =>
          child.kind === 'folder' && !isHidden(child.prefix) && isBehind(child.prefix, this.#after)
            ? [child.prefix]
            : [],
        );
      }
    } catch (error) {
      if (!(error instanceof ListingFailed)) throw error;
      this.#incomplete(error.message);
    }
    yield this.#otherUnits;
  }

  get #otherUnits(): readonly string[] {
    return this.#facts.hasMetadata ? [UPLOADS, METADATA] : [UPLOADS];
  }

  async #explore(unit: string, put: (finding: Finding) => Promise<void>): Promise<void> {
    const { catalog, clock, streamHook } = this.#deps;
    const { prefix, includeUsage, minimumAgeMs } = this.#request;
    const shared = {
      lister: this.#lister,
      hiddenPrefixes: this.#hiddenPrefixes,
      catalog,
      ages: () => agesAt(clock, this.#capabilities, minimumAgeMs),
      put,
      incomplete: (reason: string) => {
        this.#failed.add(unit);
        this.#incomplete(reason);
      },
      signal: this.#signal,
    };
    if (unit === UPLOADS) {
      await auditUploads(shared, prefix);
      return;
    }
    if (unit === METADATA) {
      await auditMetadata({ ...shared, facts: this.#facts, nowMs: () => clock.wallMs() }, prefix);
      return;
    }
    const narrow = (below: string): string | undefined =>
      below.startsWith(prefix) ? below : prefix.startsWith(below) ? prefix : undefined;
    const nowMs = (): number => clock.wallMs();
    const explorer = new PrefixExplorer({
      ...shared,
      facts: this.#facts,
      includeUsage,
      streamHook,
      nowMs,
      narrow,
    });
    await explorer.exploreTop(unit);
  }

  #incomplete(reason: string): void {
    if (this.#reasons.length < REASONS_MAX) this.#reasons.push(reason);
    else if (this.#reasons.length === REASONS_MAX) this.#reasons.push('and more');
  }

  #count({ kind, objects, bytes, leftover }: Finding): void {
    if (kind !== 'USAGE') this.#findings++;
    if (leftover) {
      this.#leftoverObjects += objects;
      this.#leftoverBytes += bytes;
    }
    // An alert takes the metrics of these kinds for leftovers.
    if (RESIDUE_KINDS.has(kind) && !leftover) return;
    const before = this.#byKind.get(kind) ?? { objects: 0, bytes: 0 };
    this.#byKind.set(kind, { objects: before.objects + objects, bytes: before.bytes + bytes });
  }

  #progress(resumeToken: string | undefined): AuditProgress {
    return { kind: 'progress', ...this.#lister.counts, lastKey: this.#lister.lastKey, resumeToken };
  }

  #summary(): AuditSummary {
    return {
      kind: 'summary',
      ...this.#lister.counts,
      complete: this.#reasons.length === 0,
      incompleteReason: this.#reasons.join('; '),
      findingCount: this.#findings,
      leftoverObjects: this.#leftoverObjects,
      leftoverBytes: this.#leftoverBytes,
      elapsedMs: this.#deps.clock.monotonicMs() - this.#startedMs,
      byKind: this.#byKind,
    };
  }
}

/**
 * Units that are not prefixes, which end in `/`: all unfinished uploads, and all streams of the catalog that Parseable
 * should have.
 */
const UPLOADS = 'uploads';
const METADATA = 'metadata';

function isPrefix(unit: string): boolean {
  return unit.endsWith('/');
}

/** Whether `prefix` comes after `after` in the order of listings. There a prefix is followed by everything below it. */
function isBehind(prefix: string, after: string | undefined): boolean {
  return after === undefined || compareKeys(prefix, after) > 0;
}
