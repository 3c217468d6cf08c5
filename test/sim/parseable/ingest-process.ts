/**
 * One process of an ingest node, or of a Parseable that consists of a single process. It accepts events, stages and uploads
 * them, and forgets streams on request. It behaves like Parseable 2.9.5, or like version 3 with its deletes in the background.
 *
 * The process trusts its memory: it never checks again whether a known stream still has metadata in the bucket. The first event
 * for an unknown stream loads or creates it.
 */
import { ObjectStoreError } from '../../../src/service/objectstore/object-store.js';
import { ACCEPTED, BackgroundDeletes, BEING_DELETED } from './background-deletes.js';
import type { BucketIncarnation } from './incarnations.js';
import {
  decodeStreamJson,
  encodeStreamJson,
  isIngestorJson,
  isStreamJson,
  metadataPrefix,
  nameOf,
  prefixOf,
  SCHEMA_BODY,
  schemaKey,
  streamJsonKey,
} from './layout.js';
import {
  about,
  FAILED,
  forever,
  LIST_PATH,
  listStreams,
  notFound,
  ok,
  streamCall,
  type NodeAnswer,
  type NodeProcess,
  type NodeRequest,
  type ProcessDeps,
} from './node-process.js';
import type { Staging } from './staging.js';
import { UploadCycle } from './upload-cycle.js';

export interface IngestProcessDeps extends ProcessDeps {
  readonly staging: Staging;
  /** The deployment is a single process. Its objects contain no node id, and its delete empties the prefix. */
  readonly standalone: boolean;
}

/** A stream in the memory of a node. */
export interface Entry {
  /** Undefined: the stream has no metadata of this node, and its events never become visible. */
  readonly incarnation: BucketIncarnation | undefined;
  /** Without an incarnation: the time of the node's clock at which it loaded the stream. It reports this as the time of creation. */
  readonly loadedMs?: number;
  /** The true time at which it entered the memory. */
  readonly sinceMs?: number;
}

/** The time of creation that the node reports. */
export function createdMsOf({ incarnation, loadedMs = 0 }: Entry): number {
  return incarnation === undefined ? loadedMs : Date.parse(incarnation.createdAt);
}

export class IngestProcess implements NodeProcess {
  readonly #deps: IngestProcessDeps;
  readonly #memory = new Map<string, Entry>();
  /** Streams that are being loaded or created. New events wait for this. */
  readonly #takingUp = new Map<string, Promise<Entry>>();
  /** Undefined: version 2.9.5. */
  readonly #deletes: BackgroundDeletes | undefined;
  readonly #cycle: UploadCycle;
  #isServing = false;

  constructor(deps: IngestProcessDeps) {
    this.#deps = deps;
    if (deps.deletesInBackground)
      this.#deletes = new BackgroundDeletes(deps, (name) => this.#memory.delete(name));
    this.#cycle = new UploadCycle({
      ...deps,
      fileId: this.#fileId,
      isHeld: (name) => this.#memory.has(name),
    });
  }

  get #fileId(): string | undefined {
    return this.#deps.standalone ? undefined : this.#deps.id;
  }

  async start(): Promise<void> {
    const { bucket, clock, times, staging } = this.#deps;
    const names = new Set((await bucket.list('')).filter(isStreamJson).map(nameOf));
    for (const name of (await this.#deletes?.markedNames()) ?? []) names.delete(name);
    for (const name of names)
      this.#memory.set(name, { ...(await this.#load(name)), sinceMs: this.#deps.nowMs() });
    this.#isServing = true;
    void forever(
      clock,
      () => times.flushMs,
      () => {
        for (const name of this.#memory.keys()) staging.convert(name);
      },
    );
    void forever(
      clock,
      () => times.uploadMs,
      async () => {
        for (const name of [...this.#memory.keys()]) await this.#cycle.run(name);
      },
    );
    const deletes = this.#deletes;
    if (deletes !== undefined)
      void forever(
        clock,
        () => times.uploadMs,
        () => this.#followMarkers(deletes),
      );
  }

  async handle(request: NodeRequest): Promise<NodeAnswer> {
    const { standalone } = this.#deps;
    if (!this.#isServing) return { status: 503, body: 'starting' };
    const { method, path, stream } = request;
    if (method === 'GET' && path === '/api/v1/about')
      return about(standalone ? 'Standalone' : 'Distributed (Ingest)', this.#deps.store, request, this.#deps);
    try {
      if (method === 'POST' && stream !== undefined) return await this.#ingest(stream);
      if (standalone && method === 'GET' && path === LIST_PATH)
        return await listStreams(this.#deps.bucket, await this.#deletes?.markedNames());
      const { name = '', what } = streamCall(request) ?? {};
      if (what === 'GET info') return this.#info(name);
      if (what !== (standalone ? 'DELETE' : 'DELETE sync')) return notFound(name);
      if (this.#deletes !== undefined) return await this.#deleteLater(this.#deletes, name, request.lookedMs);
      return standalone ? await this.#delete(name, request.lookedMs) : this.#forget(name, request.lookedMs);
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      return FAILED;
    }
  }

  /** A flagged stream takes no events, and no later stream inherits anything from it. */
  entryOf(name: string): Entry | undefined {
    return this.#isFlagged(name) ? undefined : this.#memory.get(name);
  }

  #isFlagged(name: string): boolean {
    return this.#deletes?.flagged.has(name) === true;
  }

  #info(name: string): NodeAnswer {
    const { host, incarnations, nowMs } = this.#deps;
    const entry = this.entryOf(name);
    if (entry !== undefined) return ok(JSON.stringify({ createdAt: new Date(createdMsOf(entry)) }));
    incarnations.notified(name, host, nowMs());
    return notFound(name);
  }

  async #ingest(name: string): Promise<NodeAnswer> {
    const { incarnations, host, nowMs, clock, staging, note } = this.#deps;
    if (!this.#memory.has(name) && this.#deletes !== undefined && (await this.#deletes.isMarked(name)))
      return BEING_DELETED;
    if (!this.#memory.has(name)) await this.#takeUp(name);
    if (this.#isFlagged(name)) return BEING_DELETED;
    const entry = this.#memory.get(name);
    // The stream was forgotten in the meantime.
    if (entry === undefined) return FAILED;
    const event = incarnations.acknowledge({
      stream: name,
      node: host,
      acknowledgedMs: nowMs(),
      incarnation: entry.incarnation,
    });
    staging.add(name, event, clock.wallMs());
    note(() => `takes event ${event.id} for ${name}, life ${entry.incarnation?.createdAt ?? 'none'}`);
    return ok(String(event.id));
  }

  #takeUp(name: string): Promise<Entry> {
    const underWay = this.#takingUp.get(name);
    if (underWay !== undefined) return underWay;
    const taken = this.#loadOrCreate(name)
      .then((entry) => {
        this.#memory.set(name, { ...entry, sinceMs: this.#deps.nowMs() });
        return entry;
      })
      .finally(() => this.#takingUp.delete(name));
    this.#takingUp.set(name, taken);
    return taken;
  }

  async #loadOrCreate(name: string): Promise<Entry> {
    const { bucket, clock, incarnations, nowMs, standalone, note } = this.#deps;
    if (!standalone) {
      const keys = await bucket.list(metadataPrefix(name));
      if (keys.some(isStreamJson)) return this.#copy(name, keys.find(isIngestorJson));
    }
    const incarnation = incarnations.begin(name, clock.wallMs(), nowMs());
    note(() => `creates ${name}, life ${incarnation.createdAt}`);
    await this.#write(name, incarnation);
    return { incarnation };
  }

  /** Loads a stream at the start of the process, from the metadata of this node or another one. */
  async #load(name: string): Promise<Entry> {
    const { bucket, incarnations } = this.#deps;
    const own = await bucket.get(streamJsonKey(name, this.#fileId));
    if (own !== undefined)
      return { incarnation: incarnations.incarnationOf(name, decodeStreamJson(own).createdAt) };
    const keys = await bucket.list(metadataPrefix(name));
    return this.#copy(
      name,
      keys.find((key) => !isIngestorJson(key) && isStreamJson(key)) ?? keys.find(isIngestorJson),
    );
  }

  /**
   * Copies the metadata of another node, without the manifests. Files that this node's metadata had listed before are no longer
   * listed. If `from` is undefined or no longer exists, the stream gets no metadata.
   */
  async #copy(name: string, from: string | undefined): Promise<Entry> {
    const { bucket, incarnations, note } = this.#deps;
    const body = from === undefined ? undefined : await bucket.get(from);
    if (body === undefined) return { incarnation: undefined, loadedMs: this.#deps.clock.wallMs() };
    const { createdAt } = decodeStreamJson(body);
    const incarnation = incarnations.incarnationOf(name, createdAt);
    note(() => `loads ${name}, life ${createdAt}`);
    if (incarnation !== undefined) await this.#write(name, incarnation);
    return { incarnation };
  }

  async #write(name: string, { createdAt }: BucketIncarnation): Promise<void> {
    const { bucket } = this.#deps;
    await bucket.put(streamJsonKey(name, this.#fileId), encodeStreamJson({ createdAt, manifests: [] }));
    await bucket.put(schemaKey(name, this.#fileId), SCHEMA_BODY);
  }

  /** Removes the stream from staging and memory. The bucket does not change. */
  #forget(name: string, lookedMs: number | undefined): NodeAnswer {
    const { host, staging, incarnations, nowMs, note } = this.#deps;
    incarnations.notified(name, host, nowMs());
    const entry = this.#memory.get(name);
    if (entry === undefined) return notFound(name);
    this.#memory.delete(name);
    note(() => `forgets ${name}`);
    incarnations.dropped(entry.incarnation, staging.removeAll(name), nowMs(), lookedMs);
    return ok(`log stream ${name} deleted`);
  }

  async #deleteLater(
    deletes: BackgroundDeletes,
    name: string,
    lookedMs: number | undefined,
  ): Promise<NodeAnswer> {
    const { standalone } = this.#deps;
    if (!this.#memory.has(name))
      return standalone && (await deletes.isMarked(name)) ? ACCEPTED : this.#forget(name, lookedMs);
    if (this.#isFlagged(name)) return ACCEPTED;
    if (standalone) await deletes.mark(name, lookedMs);
    this.#flag(deletes, name, lookedMs);
    if (standalone) deletes.startJob(name);
    return ACCEPTED;
  }

  /** The stream stays in memory, without its staged events. */
  #flag(deletes: BackgroundDeletes, name: string, lookedMs: number | undefined): void {
    const { host, staging, incarnations, nowMs, note } = this.#deps;
    deletes.flagged.add(name);
    note(() => `flags ${name}`);
    incarnations.notified(name, host, nowMs());
    incarnations.dropped(this.#memory.get(name)?.incarnation, staging.removeAll(name), nowMs(), lookedMs);
  }

  /** In each cycle, a node flags the streams that have a marker. A standalone node repeats their jobs, and an ingest node forgets the others. */
  async #followMarkers(deletes: BackgroundDeletes): Promise<void> {
    const { standalone, incarnations } = this.#deps;
    const flagged = [...deletes.flagged];
    const marked = await deletes.markedNames();
    for (const name of marked) {
      const entry = this.entryOf(name);
      if (entry !== undefined && (await deletes.isMarked(name)) && entry === this.entryOf(name))
        this.#flag(deletes, name, incarnations.lookedBeforeDeleteMs(name));
      if (standalone) deletes.startJob(name);
    }
    if (!standalone) for (const name of flagged) if (!marked.includes(name)) deletes.evict(name);
  }

  /** Deletes all objects below the prefix without version ids, and then does the same as {@link #forget}. */
  async #delete(name: string, lookedMs: number | undefined): Promise<NodeAnswer> {
    const { host, bucket, incarnations, note } = this.#deps;
    if (!this.#memory.has(name)) return this.#forget(name, lookedMs);
    incarnations.deletes(name, host, lookedMs);
    note(() => `deletes ${name}`);
    const keys = await bucket.list(prefixOf(name));
    if (keys.length > 0) await bucket.delete(keys);
    return this.#forget(name, lookedMs);
  }
}
