/**
 * One world for the check: a few days of a stream's life, and three checks that share a memo. While a request of the check is
 * under way, time passes and the writer continues. Half of the worlds have accidents that damage the stream.
 */
import { Lister } from '../../../src/service/audit/lister.js';
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import { checkStream } from '../../../src/addons/reports/check/check-stream.js';
import type { CheckMemo, StreamCheck } from '../../../src/addons/reports/check/findings.js';
import type { CheckDeps } from '../../../src/addons/reports/check/options.js';
import { ObjectStoreError } from '../../../src/service/objectstore/object-store.js';
import type { Clock } from '../../../src/shared/clock.js';
import { Prng } from '../prng.js';
import { LiveBucket, type Request } from './bucket.js';
import { dataKey, DAY_MS, dayAt, dayOfKey, HOUR_MS, type DataFile, type Policy } from './files.js';
import { Losses } from './losses.js';
import { Oracle, type PolicySeen } from './oracle.js';
import { POLICY_KEY, PREFIX, StreamState } from './stream-state.js';
import { Timeline } from './timeline.js';
import { BLOCKER_KEY, Writer, type Node } from './writer.js';

const CHECKS = 3;

export interface WorldResult {
  readonly violations: readonly string[];
  readonly checks: readonly StreamCheck[];
}

export async function runWorld(seed: number): Promise<WorldResult> {
  const world = new World(new Prng(seed).fork('live'));
  // As one accident among many, this hardly ever comes between a check and a run of retention.
  const losesPolicy = seed % 20 === 10;
  // The first check meets a new stream without data, as after a hold. Some of these streams are then erased.
  const isErased = [15, 27].includes(seed % 40);
  const isNew = isErased || seed % 40 === 5;
  const violations: string[] = [];
  const checks: StreamCheck[] = [];
  for (let round = 0; round < CHECKS && checks.at(-1)?.scope !== 'GONE'; round++) {
    if (losesPolicy && round === 1) world.losePolicy();
    if (isNew && round === 0) world.passCreateOn();
    else world.live(round === 0 ? 16 : 3);
    if (isErased && round === 1) world.erase();
    checks.push(await world.check(checks.at(-1)?.memo, violations));
  }
  return { violations, checks };
}

class World {
  readonly #prng: Prng;
  readonly #timeline: Timeline;
  readonly #bucket: LiveBucket;
  readonly #state: StreamState;
  readonly #writer: Writer;
  readonly #losses: Losses;
  readonly #hasAccidents: boolean;
  readonly #isHeld: boolean;
  #shortestRetentionDays = Infinity;
  #policySeen: PolicySeen = 'no';
  #rememberedDays: number | undefined;
  #lostSinceMs = Infinity;
  #acknowledged = new Set<string>();
  #wiping: readonly string[] = [];
  #isPurging = false;
  #hasUpload = false;

  constructor(prng: Prng) {
    this.#prng = prng;
    this.#timeline = new Timeline(Date.UTC(2026, 1, 24) + prng.between(0, DAY_MS));
    this.#bucket = new LiveBucket(() => this.#timeline.nowMs, prng.chance(0.2) ? 'enabled' : 'never');
    this.#bucket.pageKeys = prng.pick([3, 10, 1_000]);
    this.#state = new StreamState(this.#bucket, this.#timeline, prng);
    this.#writer = new Writer(this.#state, this.#timeline, prng);
    this.#losses = new Losses(this.#state, this.#bucket.contents.versioning !== 'never');
    for (const node of this.#writer.nodes) this.#bucket.put(registryKey(node), 1);
    this.#hasAccidents = prng.chance(0.5);
    this.#isHeld = this.#hasAccidents && prng.chance(0.05);
    if (prng.chance(0.5)) this.#setPolicy(prng.between(1, 3));
  }

  /** Ends at any time, or shortly before a midnight, or just after something has begun. */
  live(actions: number): void {
    const prng = this.#prng;
    const timeline = this.#timeline;
    for (let action = 0; action < actions; action++) {
      this.#act();
      timeline.advance(prng.chance(0.4) ? prng.between(0, 3_000) : prng.between(0, 18 * HOUR_MS));
    }
    const toMidnightMs = prng.pick([0, this.#writer.msToMidnight, DAY_MS - (timeline.nowMs % DAY_MS)]);
    timeline.advance(Math.max(0, toMidnightMs + prng.between(-10_000, 10_000)));
    if (prng.chance(0.3)) this.#act();
  }

  passCreateOn(): void {
    for (const { snapshot } of this.#writer.nodes) this.#state.joinCreate(snapshot);
  }

  /** A shipper creates the stream again at once. */
  erase(): void {
    this.#removeAll(PREFIX);
    this.#writer.upload(this.#prng.pick(this.#writer.nodes));
  }

  losePolicy(): void {
    this.#setPolicy('absent');
  }

  async check(previous: CheckMemo | undefined, violations: string[]): Promise<StreamCheck> {
    const prng = this.#prng;
    const timeline = this.#timeline;
    this.#rememberedDays = previous?.retention?.days;
    const hadUpload = this.#hasUpload;
    const hadOldVersions = this.#bucket.contents.versioning !== 'never' && this.#state.replaced.length > 0;
    const oracle = this.#newOracle(previous);
    const [failures, activity] = [prng.pick([0, 0, 0.03]), prng.pick([0, 0.1, 0.4])];
    const seen = { hasFailed: false, hasMetBadFile: false };
    timeline.onStep = () => oracle.observe();
    this.#bucket.around = (request, serve) => {
      this.#wipeOne();
      this.#wait(activity, oracle);
      if (prng.chance(failures)) throw new ObjectStoreError('TRANSIENT', undefined, 'try again');
      if (prng.chance(failures / 3)) {
        seen.hasFailed = oracle.wasDisturbed = true;
        throw new ObjectStoreError('ACCESS_DENIED', undefined, 'denied');
      }
      seen.hasMetBadFile ||= this.#readsBadFile(request, this.#state.unreadable);
      oracle.wasDisturbed ||= this.#readsBadFile(request, this.#state.torn);
      return serve();
    };
    const result = await checkStream(this.#deps(), this.#stream(), previous);
    timeline.onStep = () => undefined;
    while (this.#wiping.length > 0) this.#wipeOne();
    this.#rememberedDays = result.memo.retention?.days;

    const kinds = result.findings.map(({ kind }) => kind);
    const expect = (isTrue: boolean, violation: string): unknown => isTrue || violations.push(violation);
    if (this.#isPurging) {
      const others = kinds.filter((kind) => !(this.#isHeld && kind === 'RETENTION_ON_HOLD'));
      expect(result.scope === 'GONE' && others.length === 0, 'findings about a stream that is being purged');
      return result;
    }
    violations.push(...oracle.judge(result));
    expect(!(result.complete && seen.hasFailed), 'complete after a failed request');
    expect(
      result.complete || oracle.wasDisturbed || seen.hasMetBadFile || oracle.hasLostAnything,
      `incomplete: ${result.incompleteReasons[0]}`,
    );
    expect(this.#hasUpload || !kinds.includes('UNFINISHED_UPLOADS'), 'false finding: UNFINISHED_UPLOADS');
    expect(
      !result.complete || !hadUpload || kinds.includes('UNFINISHED_UPLOADS'),
      'not found: UNFINISHED_UPLOADS',
    );
    expect(!result.complete || !hadOldVersions || kinds.includes('OLD_VERSIONS'), 'not found: OLD_VERSIONS');
    this.#policySeen = oracle.policySeenAfter(result);
    this.#losses.endCheck(result);
    this.#lostSinceMs = kinds.includes('RETENTION_LOST')
      ? Math.min(this.#lostSinceMs, timeline.nowMs)
      : Infinity;
    for (const known of this.#acknowledged)
      if (result.complete && !kinds.some((kind) => known.startsWith(`${kind} `)))
        this.#acknowledged.delete(known);
    if (prng.chance(0.3)) this.#acknowledge(result);
    return result;
  }

  #acknowledge({ findings, damageIds }: StreamCheck): void {
    this.#bucket.put('.sexton/acknowledged/1-0.json', Buffer.from(JSON.stringify({ damageIds })));
    this.#losses.acknowledge();
    const passing = findings.filter(({ kind }) => !/^RETENTION_(LOST|BLOCKED|ON_HOLD)/.test(kind));
    this.#acknowledged = new Set(
      passing.flatMap(({ kind, files }) => files.map(({ key }) => `${kind} ${key}`)),
    );
  }

  #newOracle(previous: CheckMemo | undefined): Oracle {
    const scene = {
      state: this.#state,
      writer: this.#writer,
      losses: this.#losses,
      lostSinceMs: this.#lostSinceMs,
      acknowledged: this.#acknowledged,
      nowMs: () => this.#timeline.nowMs,
      isHeld: this.#isHeld,
      remembered: previous?.retention,
      wiping: () => this.#wiping,
      shortestRetentionDays: () => this.#shortestRetentionDays,
    };
    return new Oracle(scene, this.#policySeen);
  }

  #readsBadFile(request: Request, bad: { has(key: string): boolean }): boolean {
    return request.startsWith('get ') && bad.has(request.slice('get '.length));
  }

  /** The time that one request of the check takes. It is sometimes longer than an upload, or than a day. */
  #wait(activity: number, oracle: Oracle): void {
    const prng = this.#prng;
    if (prng.chance(activity)) this.#act();
    if (activity > 0 && this.#hasAccidents && prng.chance(0.003)) this.#beginPurge();
    oracle.observe();
    const slowMs = prng.chance(0.1) ? 30 * HOUR_MS : 20 * 60_000;
    this.#timeline.advance(prng.between(0, prng.chance(0.04) ? slowMs : 1_500));
  }

  #stream(): StreamRecord {
    const state = this.#isPurging ? 'PURGING' : 'ACTIVE';
    const hold = this.#isHeld ? {} : undefined;
    return {
      tenant: '',
      name: 'web',
      incarnation: 1,
      prefix: PREFIX,
      state,
      hold,
      createTimeMs: 0,
    } as StreamRecord;
  }

  #deps(): CheckDeps {
    const timeline = this.#timeline;
    const { signal } = new AbortController();
    const clock: Clock = {
      monotonicMs: () => timeline.nowMs,
      wallMs: () => timeline.nowMs,
      setTimer(delayMs, callback) {
        queueMicrotask(() => {
          timeline.advance(Math.ceil(delayMs));
          callback();
        });
        return { cancel: () => undefined };
      },
    };
    const { store, capabilities } = this.#bucket;
    const view = { above: undefined, ownedBelow: 0, fencedUntilMs: undefined, lostRevisions: [] };
    return {
      lister: new Lister({ store, capabilities, clock, random: this.#prng, requestsMax: 4, signal }),
      catalog: {
        lookUp: () => Promise.resolve({ ...view, owner: this.#stream(), revision: 1, anyBelow: false }),
        current: () => Promise.resolve(this.#stream()),
      },
      storeNowMs: () => timeline.nowMs,
      signal,
      limits: { sampleMax: 1_000 },
      takeTurn: () => Promise.resolve(),
    };
  }

  #act(): void {
    const prng = this.#prng;
    const writer = this.#writer;
    const node = prng.pick(writer.nodes);
    if (this.#hasAccidents && prng.chance(0.2)) {
      prng.pick(this.#accidents())();
      return;
    }
    const oldDay = dayAt(this.#timeline.nowMs - prng.between(1, 5) * DAY_MS);
    const dice = prng.between(1, 20);
    if (dice <= 12) writer.upload(node);
    else if (dice <= 14) writer.upload(node, oldDay);
    else if (dice <= 16) writer.restart(node);
    else if (dice === 17) writer.restartQueryNode();
    else if (dice === 18) this.#startMultipartUpload();
    else {
      this.#setPolicy(prng.pick([1, 2, 3, 'off'] as const));
      if (prng.chance(0.5)) writer.restartQueryNode();
    }
  }

  #accidents(): (() => unknown)[] {
    const [prng, state, writer] = [this.#prng, this.#state, this.#writer];
    const node = prng.pick(writer.nodes);
    const withOne = (keys: Iterable<string>, act: (key: string) => void) => (): void => {
      const idle = [...keys].filter((key) => !state.torn.has(key));
      if (idle.length > 0) act(prng.pick(idle));
    };
    const crashInUpload = (): void => {
      writer.upload(node);
      this.#timeline.advance(prng.between(0, 4_000));
      node.isUp = false;
    };
    const renameHost = (): void => {
      writer.restart(node, `${node.host}x`);
      for (let upload = prng.between(1, 3); upload > 0; upload--) {
        writer.upload(node);
        this.#timeline.advance(30_000);
      }
    };
    return [
      crashInUpload,
      renameHost,
      () => {
        crashInUpload();
        this.#timeline.advance(HOUR_MS);
        renameHost();
      },
      () => (writer.isQueryNodeUp = false),
      () => state.putSnapshot(node.snapshot, () => []),
      withOne(state.data.keys(), (key) => state.remove(key)),
      withOne(state.data.keys(), (key) => state.putData(key, 7)),
      withOne(state.manifests.keys(), (key) => state.remove(key)),
      withOne(state.manifests.keys(), (key) => {
        if (prng.chance(0.5))
          state.spoil(key, prng.pick(['CORRUPT_METADATA', 'OVERSIZED_METADATA'] as const));
      }),
      withOne(state.manifests.keys(), (key) => state.putManifest(key, this.#misspelled(key))),
      withOne(state.data.keys(), (key) => this.#beginWipe(dayOfKey(key))),
      () => prng.chance(0.3) && state.put(BLOCKER_KEY, 1),
      () => state.putData(dataKey(PREFIX, '2026-01-31', 'old'), 500),
      () => this.losePolicy(),
      () => this.#abandonUpload(),
      withOne([...state.manifests.keys(), ...state.snapshots.keys()], (key) => state.mislead(key)),
      withOne(state.data.keys(), (key) => this.#removeAll(`${PREFIX}date=${dayOfKey(key)}/`)),
      () => this.#removeAll(prng.pick([PREFIX, `${PREFIX}.stream/`])),
      () => this.#removeNode(node),
    ];
  }

  /** A delete in the console, or a lifecycle rule. The clients go on sending, which creates the stream again. */
  #removeAll(prefix: string): void {
    const [state, writer] = [this.#state, this.#writer];
    if (writer.expiring.length > 0) return;
    if (POLICY_KEY.startsWith(prefix)) writer.retentionDays = undefined;
    // No store removes a folder in one step, so for a moment the manifests name files that are gone.
    for (const key of state.data.keys()) if (key.startsWith(prefix)) state.remove(key);
    this.#timeline.onStep();
    for (const key of state.writtenMs.keys()) if (key.startsWith(prefix)) state.remove(key);
    if (prefix !== PREFIX) return;
    // The names of real files grow with the time.
    for (const node of writer.nodes) node.host = `z${node.host}`;
    if (this.#prng.chance(0.5)) writer.upload(this.#prng.pick(writer.nodes));
  }

  #removeNode(node: Node): void {
    if (node.id === undefined) return;
    node.isUp = false;
    node.isGone = true;
    this.#bucket.remove(registryKey(node));
  }

  /** The same number of bytes, and one file less. */
  #misspelled(manifest: string): DataFile[] {
    const files = this.#state.manifests.get(manifest) ?? [];
    return files.map((file, at) => (at === 0 ? { ...file, key: file.key.replace('=05', '=06') } : file));
  }

  /** The check cannot know about a run whose policy no check has seen. Such a run is not simulated. */
  #setPolicy(policy: Policy): void {
    const writer = this.#writer;
    if (writer.expiring.length > 0) return;
    const keepsRunning =
      policy === 'absent' && this.#policySeen === 'yes' && writer.retentionDays === this.#rememberedDays;
    if (!keepsRunning) writer.retentionDays = typeof policy === 'number' ? policy : undefined;
    this.#shortestRetentionDays = Math.min(this.#shortestRetentionDays, writer.retentionDays ?? Infinity);
    this.#state.setPolicy(policy);
  }

  #startMultipartUpload(): void {
    const { contents } = this.#bucket;
    const upload = contents.beginUpload(`${PREFIX}large.parquet`, this.#timeline.nowMs);
    this.#timeline.start(
      (function* () {
        yield 5 * 60_000;
        contents.endUpload(upload);
      })(),
    );
  }

  #abandonUpload(): void {
    this.#bucket.contents.beginUpload(`${PREFIX}large.parquet`, this.#timeline.nowMs - HOUR_MS);
    this.#hasUpload = true;
  }

  #beginWipe(day: string): void {
    const { data, writtenMs } = this.#state;
    const isOld = (key: string): boolean => (writtenMs.get(key) ?? 0) < this.#timeline.nowMs - DAY_MS;
    if (this.#wiping.length === 0)
      this.#wiping = [...data.keys()].filter((key) => dayOfKey(key) === day && isOld(key));
  }

  #wipeOne(): void {
    const state = this.#state;
    const [next, another] = this.#wiping.filter((key) => state.data.has(key));
    if (next !== undefined) state.remove(next);
    if (another !== undefined || this.#wiping.length === 0) return;
    this.#wiping = [];
    state.revision++;
  }

  /** A purge deletes the data first. */
  #beginPurge(): void {
    this.#isPurging = true;
    for (const key of this.#state.data.keys()) this.#state.remove(key);
  }
}

function registryKey({ id }: Node): string {
  return `.parseable/${id === undefined ? 'querier.q' : `ingestor.${id}`}.json`;
}
