/** The helper's keeper of retentions between a catalog and nodes that treat a retention as Parseable 2.9.5 does, in virtual time. */
import { onTestFinished } from 'vitest';
import type { CheckInput, Stream } from '../../../../../src/client/index.js';
import {
  type HttpAnswer,
  HttpFailure,
  type HttpRequest,
} from '../../../../../src/addons/parseable/http-call.js';
import type { RetentionRules } from '../../../../../src/addons/parseable/node-answers.js';
import { type NodeKind, ParseableNode } from '../../../../../src/addons/parseable/parseable-node.js';
import {
  type RetentionClient,
  RetentionKeeper,
} from '../../../../../src/addons/parseable/sync/retention-keeper.js';
import type { RetentionReport } from '../../../../../src/addons/parseable/sync/held-entries.js';
import { deletes } from '../../../../../src/addons/parseable/sync/retention-rules.js';
import { delay } from '../../../../../src/shared/clock.js';
import { suspensionOf } from '../../../../../src/service/bucket-layout/suspended-retention.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { DAY_MS } from '../../../../../src/shared/time-units.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { streamOf } from '../../../../support/parseable/fixtures.js';
import { USER } from '../../../../support/parseable/parseable-model.js';

export const rules = (days: number, description = `"${days}" days \\ ü`): RetentionRules => [
  { description, action: 'delete', duration: `${days}d` },
];
export const daysOf = (found: RetentionRules | undefined): number | undefined =>
  found?.[0] && Number.parseInt(found[0].duration, 10);

export class RetentionWorld {
  readonly clock = new VirtualClock();
  /** The file in the bucket, by stream. */
  readonly stored = new Map<string, RetentionRules>();
  readonly nodes: readonly ModelNode[];
  readonly streams = new Map<string, Stream>();
  isPaused = false;
  isRecovering = false;
  hasOldLeader = false;
  isStoreDown = false;
  /** The leader does not hear which streams the helper has yet to restore. */
  areReportsLost = false;
  /** Runs when the cluster has read a stream in the bucket, before the helper learns the result. */
  onRead: () => void = () => undefined;
  /** The store has a conditional write, and the cluster may use it. */
  canWriteStore = true;
  graceDays = 7;
  /** The retention in an ingest node's copy of the file, by stream. */
  readonly ingestCopies = new Map<string, RetentionRules>();
  /** The streams that the cluster has read for the helper, in the catalog and in the bucket. */
  readonly cost = { listed: 0, read: 0 };
  /** How long the cluster takes to read one stream in the bucket. */
  readMs = 0;
  /** The revisions of the holds and releases that the leader knows, by stream. */
  readonly #holdChanges = new Map<string, number>();
  readonly #released = new Set<string>();
  #leaderSince = 1;
  #revision = 1;
  #keeper: RetentionKeeper | undefined;
  #stop = new AbortController();

  constructor(...kinds: readonly NodeKind[]) {
    this.nodes = kinds.map((kind, at) => new ModelNode(this, kind, `http://node-${at}:8000`));
    onTestFinished(() => this.stopHelper());
  }

  /** In the bucket and on every node. The catalog does not have `pstats`. */
  create(name: string, retention: RetentionRules = []): void {
    this.stored.set(name, retention);
    for (const node of this.nodes) node.memory.set(name, retention);
    if (name !== 'pstats') this.streams.set(name, streamOf({ name, incarnation: ++this.#revision }));
  }

  change(name: string, fields: Partial<Stream>): void {
    this.streams.set(name, { ...this.streams.get(name)!, ...fields });
    this.#revision++;
  }

  hold(name: string): void {
    this.change(name, { hold: { reason: 'case', heldBy: '', holdTimeMs: 0 } });
    this.#holdChanges.set(name, this.#revision);
  }

  release(name: string): void {
    this.change(name, { hold: undefined });
    this.#released.add(name);
    this.#holdChanges.set(name, this.#revision);
  }

  changeLeader(): void {
    this.#holdChanges.clear();
    this.#leaderSince = this.#revision;
  }

  delete(name: string): void {
    this.change(name, { state: 'DELETED' });
    const { prefix, incarnation } = this.streams.get(name)!;
    this.#keeper?.onStep({
      kind: 'owned',
      prefix,
      stream: { tenant: '', name, incarnation, state: 'DELETED' },
    });
  }

  async startHelper(): Promise<void> {
    const { clock } = this;
    this.#stop = new AbortController();
    const settings = { credentials: USER, callTimeoutMs: 10_000, deploymentId: undefined };
    const known = this.nodes.map((model) => {
      const port = { call: async (request: HttpRequest) => model.answer(request), close: () => undefined };
      return { model, node: new ParseableNode(model.url, model.kind, settings, port) };
    });
    for (const { model, node } of known) {
      const { isUp } = model;
      model.isUp = true;
      await node.identify(this.#stop.signal);
      model.isUp = isUp;
    }
    this.#keeper = new RetentionKeeper({
      client: this.#client(),
      nodes: () => known.map(({ model, node }) => ({ node, isUsable: model.isUp, isAway: !model.isUp })),
      revision: () => this.#revision,
      tenant: '',
      clock,
      logger: silentLogger,
    });
    void this.#keeper.run(this.#stop.signal);
  }

  stopHelper(): void {
    this.#stop.abort(new Error('the helper stops'));
  }

  /** Whether the helper says that each node spares the stream. */
  confirmations(name: string): readonly boolean[] {
    const { incarnation } = this.streams.get(name)!;
    return this.nodes.map(
      ({ url }) => this.#keeper?.reportFor(url).safeHolds?.includes(incarnation) === true,
    );
  }

  get report(): RetentionReport | undefined {
    return this.#keeper?.reportFor(this.nodes[0]!.url);
  }

  get problem(): string | undefined {
    return this.report?.retentionProblem;
  }

  /** That of the bucket, and then that of each node. */
  retentions(name: string): readonly (RetentionRules | undefined)[] {
    return [this.stored.get(name), ...this.nodes.map(({ memory }) => memory.get(name))];
  }

  async *#check(named: readonly { name: string }[]): AsyncGenerator<object> {
    if (this.isStoreDown) throw new SextonError('STORAGE_NOT_READY', 'the store is down');
    if (this.readMs > 0) await delay(this.clock, this.readMs * named.length, this.#stop.signal);
    for (const { name } of named) {
      this.cost.read++;
      const found = { hasMetadata: this.stored.has(name), retentionDays: daysOf(this.stored.get(name)) };
      this.onRead();
      yield { ...this.streams.get(name), kind: 'stream', complete: true, ...found };
    }
  }

  #client(): RetentionClient {
    const { streams, cost } = this;
    const check = ({ streams: named, releasedOnly }: CheckInput) =>
      this.#check(
        named ?? [...streams.values()].filter(({ name }) => !releasedOnly || this.#released.has(name)),
      );
    const changesAfter = (changedAfter: number) => ({
      streams: [...this.#holdChanges].flatMap(([name, revision]) =>
        revision > changedAfter ? { ...streams.get(name), held: streams.get(name)?.hold !== undefined } : [],
      ),
      complete: changedAfter >= this.#leaderSince,
      revision: this.#revision,
    });
    const listRetentionWork = async (
      input: { changedAfter: number } | { incarnations: readonly number[] },
    ) => {
      if ('changedAfter' in input) return changesAfter(input.changedAfter);
      const reported = this.areReportsLost ? [] : (this.report?.unrestored ?? []);
      const pending = input.incarnations.filter((incarnation) => reported.includes(incarnation));
      return { streams: pending.map((incarnation) => ({ incarnation, pending: true })) };
    };
    const suspendRetention = async ({ name }: Stream) => {
      if (!this.canWriteStore) throw new SextonError('STORAGE_NOT_READY', 'access denied');
      const stored = this.stored.get(name) ?? [];
      if (deletes(stored)) this.stored.set(name, suspensionOf(stored));
    };
    return {
      storage: { check, listRetentionWork, suspendRetention },
      guards: { getPolicy: async () => ({ policy: { defaultGracePeriodMs: this.graceDays * DAY_MS } }) },
      listStreams: ({ held = false }) => {
        cost.listed += streams.size;
        return [...streams.values()].filter(({ hold }) => !held || hold !== undefined);
      },
      getStream: async ({ name }: Stream) => ({ stream: streams.get(name) }),
      listPurgesPage: async () => {
        const phase = this.isRecovering ? 'UNFINISHED' : 'NONE';
        return {
          summary: { clusterPaused: this.isPaused, recoveryPhase: this.hasOldLeader ? undefined : phase },
        };
      },
    } as unknown as RetentionClient;
  }
}

class ModelNode {
  readonly kind: NodeKind;
  readonly url: string;
  memory = new Map<string, RetentionRules>();
  isUp = true;
  /** The second of the minute in which each change arrived. */
  readonly changedAt: number[] = [];
  readonly askedAbout = new Set<string>();
  /** So many of the next changes are overwritten in the bucket by an upload that ends 5 s later. */
  slowUploads = 0;
  readonly #world: RetentionWorld;

  constructor(world: RetentionWorld, kind: NodeKind, url: string) {
    this.#world = world;
    this.kind = kind;
    this.url = url;
  }

  restart(): void {
    this.memory = new Map(this.#world.stored);
    this.isUp = true;
  }

  /** As a user would, past the gateway. */
  set(name: string, retention: RetentionRules): void {
    this.#world.stored.set(name, retention);
    this.memory.set(name, retention);
  }

  answer({ method, url, headers, body = '' }: HttpRequest): HttpAnswer {
    const answer = (status: number, text: string): HttpAnswer => ({
      status,
      body: text,
      location: undefined,
    });
    const { stored, clock } = this.#world;
    if (!this.isUp) throw new HttpFailure('connect ECONNREFUSED');
    if (headers['x-p-tenant'] !== undefined) return answer(400, 'x-p-tenant');
    const name = /logstream\/(\w+)\/retention$/.exec(url)?.[1];
    const mode = this.kind === 'query' ? 'Distributed (Query)' : 'Standalone';
    if (name === undefined) return answer(200, JSON.stringify({ mode, deploymentId: 'one' }));
    this.askedAbout.add(name);
    // A query node that loads a stream writes its file anew from an ingest node's copy, and remembers no retention.
    if (!this.memory.has(name) && stored.has(name) && this.kind === 'query') {
      this.memory.set(name, []);
      stored.set(name, this.#world.ingestCopies.get(name) ?? []);
    }
    if (!this.memory.has(name)) return answer(404, `Stream not found: ${name}`);
    if (method === 'GET') return answer(200, JSON.stringify(this.memory.get(name)));
    const before = stored.get(name) ?? [];
    if (this.slowUploads-- > 0) clock.setTimer(5_000, () => stored.set(name, before));
    this.set(name, JSON.parse(body) as RetentionRules);
    this.changedAt.push(new Date(clock.wallMs()).getUTCSeconds());
    return answer(200, 'set');
  }
}
