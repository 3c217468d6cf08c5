/**
 * One process of an ingest node, or of a Parseable that consists of a single process. It accepts events, stages and uploads
 * them, and forgets streams on request. It behaves like Parseable v2.9.5.
 *
 * The process trusts its memory: it never checks again whether a known stream still has metadata in the bucket. The first event
 * for an unknown stream loads or creates it.
 */
import { ObjectStoreError } from '../../../src/objectstore/object-store.js';
import { delay } from '../../../src/shared/clock.js';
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
  /** As proposed for later versions. Until a delete has finished, the node denies the stream and answers deletes with 202. */
  readonly deletesInBackground: boolean;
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
  readonly #deleting = new Set<string>();
  readonly #cycle: UploadCycle;
  #isServing = false;

  constructor(deps: IngestProcessDeps) {
    this.#deps = deps;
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
  }

  async handle(request: NodeRequest): Promise<NodeAnswer> {
    const { standalone, deletesInBackground } = this.#deps;
    if (!this.#isServing) return { status: 503, body: 'starting' };
    const { method, path, stream } = request;
    if (method === 'GET' && path === '/api/v1/about')
      return about(
        standalone ? 'Standalone' : 'Distributed (Ingest)',
        this.#deps.store,
        request,
        deletesInBackground ? { version: 'v3.0.0' } : {},
      );
    try {
      if (method === 'POST' && stream !== undefined) return await this.#ingest(stream);
      if (standalone && method === 'GET' && path === LIST_PATH) return await listStreams(this.#deps.bucket);
      const { name = '', what } = streamCall(request) ?? {};
      if (what === 'GET info') return this.#info(name);
      if (what === 'DELETE sync' && !standalone) return this.#forget(name, request.lookedMs);
      if (what === 'DELETE' && deletesInBackground) return this.#deleteLater(name, request.lookedMs);
      return what === 'DELETE' && standalone ? await this.#delete(name, request.lookedMs) : notFound(name);
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      return FAILED;
    }
  }

  entryOf(name: string): Entry | undefined {
    return this.#memory.get(name);
  }

  isDeleting(name: string): boolean {
    return this.#deleting.has(name);
  }

  #info(name: string): NodeAnswer {
    const { host, incarnations, nowMs } = this.#deps;
    if (this.#deleting.has(name)) return notFound(name);
    const entry = this.#memory.get(name);
    if (entry !== undefined) return ok(JSON.stringify({ createdAt: new Date(createdMsOf(entry)) }));
    incarnations.notified(name, host, nowMs());
    return notFound(name);
  }

  async #ingest(name: string): Promise<NodeAnswer> {
    const { incarnations, host, nowMs, clock, staging, note } = this.#deps;
    if (this.#deleting.has(name)) return { status: 409, body: 'being deleted' };
    if (!this.#memory.has(name)) await this.#takeUp(name);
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

  /** The job often lasts longer than the upload deadline. It ends with the process. */
  #deleteLater(name: string, lookedMs: number | undefined): NodeAnswer {
    const { clock, random, times } = this.#deps;
    if (!this.#memory.has(name)) return this.#forget(name, lookedMs);
    if (!this.#deleting.has(name)) {
      this.#deleting.add(name);
      void delay(clock, random.between(0, 4 * times.uploadDeadlineMs))
        .then(() => this.#delete(name, lookedMs))
        .catch((error: unknown) => {
          if (!(error instanceof ObjectStoreError)) throw error;
        })
        .finally(() => this.#deleting.delete(name));
    }
    return { status: 202, body: `log stream ${name} is being deleted` };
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
