/**
 * One process of a query node. It answers queries, and writes metadata for streams that are new to it. It lists the nodes. On
 * request of a user it deletes a stream: first all objects below the prefix, without version ids, and then the data on the
 * ingest nodes. Version 3 empties the prefix last, in the background, and repeats a job that has failed only at its next start.
 */
import { ObjectStoreError } from '../../../src/service/objectstore/object-store.js';
import { ACCEPTED, BackgroundDeletes } from './background-deletes.js';
import type { BucketIncarnation } from './incarnations.js';
import {
  decodeStreamJson,
  encodeStreamJson,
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

export interface RegisteredNode {
  readonly url: string;
  readonly kind: string;
  readonly isUp: boolean;
}

export interface QueryProcessDeps extends ProcessDeps {
  /** No stream is in it. */
  readonly hasHotTier: boolean;
  readonly registered: () => readonly RegisteredNode[];
  /** Resolves with undefined if there is no answer. */
  readonly call: (url: string, request: NodeRequest) => Promise<NodeAnswer | undefined>;
}

export class QueryProcess implements NodeProcess {
  readonly #deps: QueryProcessDeps;
  /** The created-at of each stream. The process never checks it against the bucket again. */
  readonly #memory = new Map<string, string>();
  /** Undefined: version 2.9.5. */
  readonly #deletes: BackgroundDeletes | undefined;
  #isServing = false;

  constructor(deps: QueryProcessDeps) {
    this.#deps = deps;
    if (deps.deletesInBackground)
      this.#deletes = new BackgroundDeletes(deps, (name) => this.#memory.delete(name));
  }

  async start(): Promise<void> {
    const { bucket } = this.#deps;
    const marked = (await this.#deletes?.markedNames()) ?? [];
    for (const name of marked) this.#deletes?.startJob(name);
    for (const key of (await bucket.list('')).filter(isStreamJson)) {
      const body =
        this.#memory.has(nameOf(key)) || marked.includes(nameOf(key)) ? undefined : await bucket.get(key);
      if (body !== undefined) this.#memory.set(nameOf(key), decodeStreamJson(body).createdAt);
    }
    this.#isServing = true;
  }

  incarnationOf(name: string): BucketIncarnation | undefined {
    return this.#deps.incarnations.incarnationOf(name, this.#memory.get(name) ?? '');
  }

  async handle(request: NodeRequest): Promise<NodeAnswer> {
    const { method, path, stream } = request;
    if (!this.#isServing) return { status: 503, body: 'starting' };
    if (method === 'GET' && path === '/api/v1/about')
      return about('Distributed (Query)', this.#deps.store, request, this.#deps);
    if (method === 'GET' && path === '/api/v1/cluster/info') return this.#nodes();
    try {
      if (method === 'POST' && stream !== undefined) return await this.#query(stream);
      if (method === 'GET' && path === LIST_PATH)
        return await listStreams(this.#deps.bucket, await this.#deletes?.markedNames());
      const { name = '', what } = streamCall(request) ?? {};
      if (what === 'GET info')
        return (await this.#holds(name))
          ? ok(JSON.stringify({ createdAt: this.#memory.get(name) }))
          : notFound(name);
      if (what === 'GET hottier' && (await this.#holds(name)))
        return { status: 500, body: `Hot tier not found for stream ${name}` };
      return what === 'DELETE' ? await this.#delete(name, request.lookedMs) : notFound(name);
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      return FAILED;
    }
  }

  #nodes(): NodeAnswer {
    const rows = this.#deps.registered().map(({ url, kind, isUp }) => ({
      domain_name: `${url}/`,
      node_type: kind === 'ingest' ? 'ingestor' : 'querier',
      reachable: isUp,
    }));
    return ok(JSON.stringify(rows));
  }

  async #query(name: string): Promise<NodeAnswer> {
    const { bucket } = this.#deps;
    if (this.#deletes?.flagged.has(name) === true) return notFound(name);
    if (!this.#memory.has(name)) return (await this.#load(name)) ? ok() : notFound(name);
    await bucket.put(schemaKey(name, undefined), SCHEMA_BODY);
    return ok();
  }

  /** True if the stream is in memory or can be loaded now. */
  async #holds(name: string): Promise<boolean> {
    if (this.#deletes?.flagged.has(name) === true) return false;
    return this.#memory.has(name) || (await this.#load(name));
  }

  /** Returns false if the stream has no metadata. */
  async #load(name: string): Promise<boolean> {
    const { bucket } = this.#deps;
    const key = (await bucket.list(metadataPrefix(name))).find(isStreamJson);
    const body =
      key === undefined || (await this.#deletes?.isMarked(name)) === true ? undefined : await bucket.get(key);
    if (body === undefined) return false;
    const { createdAt } = decodeStreamJson(body);
    await bucket.put(streamJsonKey(name, undefined), encodeStreamJson({ createdAt, manifests: [] }));
    await bucket.put(schemaKey(name, undefined), SCHEMA_BODY);
    this.#memory.set(name, createdAt);
    return true;
  }

  async #delete(name: string, lookedMs: number | undefined): Promise<NodeAnswer> {
    const { host, incarnations, bucket, note } = this.#deps;
    if (this.#deletes !== undefined) return this.#deleteLater(this.#deletes, name, lookedMs);
    if (!(await this.#holds(name))) return notFound(name);
    incarnations.deletes(name, host, lookedMs);
    note(() => `deletes ${name}`);
    const keys = await bucket.list(prefixOf(name));
    if (keys.length > 0) await bucket.delete(keys);
    if (!(await this.#notifyIngestNodes(name, lookedMs))) return FAILED;
    this.#memory.delete(name);
    return ok();
  }

  /** A repeated delete starts no job. */
  async #deleteLater(
    deletes: BackgroundDeletes,
    name: string,
    lookedMs: number | undefined,
  ): Promise<NodeAnswer> {
    if (!(await this.#holds(name)))
      return deletes.flagged.has(name) || (await deletes.isMarked(name)) ? ACCEPTED : notFound(name);
    await deletes.mark(name, lookedMs);
    await this.#notifyIngestNodes(name, lookedMs);
    deletes.startJob(name);
    return ACCEPTED;
  }

  /** Returns false if a node that seemed to be up has not answered. */
  async #notifyIngestNodes(name: string, lookedMs: number | undefined): Promise<boolean> {
    const { call, registered } = this.#deps;
    for (const { url } of registered().filter(({ kind }) => kind === 'ingest')) {
      if ((await call(url, { method: 'GET', path: '/api/v1/about' })) === undefined) continue;
      const path = `/api/v1/logstream/${name}/sync`;
      if ((await call(url, { method: 'DELETE', path, lookedMs })) === undefined) return false;
    }
    return true;
  }
}
