/**
 * The behaviour of one node of Parseable, without a network: its users, the streams in its memory and in its bucket, and its
 * answers. fake-parseable.ts serves it. The simulator has a model of its own, in which each access to the bucket takes time and
 * can fail.
 *
 * When an event names a stream that the node does not hold, the node loads the stream from the bucket or creates it
 * there. In both cases it writes its own metadata with an empty list of manifests, and everything that it uploaded
 * before becomes invisible.
 *
 * With {@link ParseableModel.deletesInBackground}, a delete only flags the stream and writes a marker. The test decides when the node's
 * job runs, and a job that never runs is one that has failed.
 */
import type { IncomingHttpHeaders } from 'node:http';

export type Mode = 'Distributed (Ingest)' | 'Distributed (Query)' | 'Standalone';

export const USER = { username: 'admin', password: 'correct horse' };
/** The header `Authorization` of {@link USER}, who may create and delete streams. */
export const EDITOR = basic(`${USER.username}:${USER.password}`);
/** The same of a user who may not. */
export const WRITER = basic('writer:secret');

export interface NodeRequest {
  readonly method: string;
  /** As in the request line. */
  readonly target: string;
  /** The target without its query. */
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

export interface NodeAnswer {
  readonly status: number;
  readonly body: string;
  readonly isJson?: true;
}

const NO_ROUTE: NodeAnswer = { status: 404, body: '' };
/** For a wrong login as well as for a missing privilege. */
const FORBIDDEN: NodeAnswer = { status: 403, body: 'You do not have permission' };

export abstract class ParseableModel {
  /** `tenant/name` or `name`, in memory. */
  readonly streams = new Set<string>();
  /** Objects by key; of metadata, the number of events in its manifests. */
  bucket = new Map<string, string>();
  /** By stream: events acknowledged and not uploaded. */
  readonly staged = new Map<string, number>();
  /** Every event that the node has accepted. */
  readonly events: { readonly stream: string; readonly body: string }[] = [];
  mode: Mode;
  version = 'v2.9.5';
  /** As version 3 does. */
  deletesInBackground = false;
  /** The streams in memory that a delete has flagged. The node denies them. */
  readonly #deleting = new Set<string>();
  deploymentId = '01ARZ3NDEKTSV4RRFFQ69G5FAV';
  /** Deletes of these names alone are answered with 500. */
  readonly poisoned = new Set<string>();
  clusterInfo: unknown = [];
  clusterInfoStatus = 200;
  clusterInfoError: string | undefined;
  hasHotTier = false;
  /** Whether {@link EDITOR} has the role of an admin too. */
  isEditorAdmin = true;
  /** The streams that have a folder in the hot tier. It outlasts {@link streams}. */
  readonly inHotTier = new Set<string>();
  /** The tenant of the credentials, which every call gets whatever it names. Undefined: the deployment has no tenants. */
  tenant: string | undefined;
  /** By stream: the time of creation that the node reports. Default: long ago. */
  readonly createdAt = new Map<string, string>();
  /** By stream, as JSON. */
  readonly retentions = new Map<string, string>();
  readonly firstEventAt = new Map<string, string>();
  /** The node in the keys of its objects. */
  protected abstract readonly id: string;

  /** Where the node says that its data is. Undefined: it does not say. */
  store: string | undefined;

  protected constructor(mode: Mode) {
    this.mode = mode;
  }

  /** Gives the stream an entry in memory and metadata in the bucket, unless the node holds it. */
  create(stream: string): void {
    if (this.streams.has(stream)) return;
    this.streams.add(stream);
    this.bucket.set(this.#metadataKey(stream), '0');
  }

  /** A client sends one event. */
  post(stream: string, body = ''): NodeAnswer {
    if (this.#isBeingDeleted(stream)) return beingDeleted(stream);
    this.create(stream);
    this.staged.set(stream, (this.staged.get(stream) ?? 0) + 1);
    this.events.push({ stream, body });
    return { status: 200, body: '' };
  }

  /** What is staged goes to the bucket: data first, then the metadata that makes it visible, where there is any. */
  upload(stream: string): void {
    const events = this.staged.get(stream) ?? 0;
    if (events === 0) return;
    this.staged.delete(stream);
    this.bucket.set(
      `${stream}/date=2026-01-01/hour=00/minute=00/${this.id}.data.${this.bucket.size}.parquet`,
      String(events),
    );
    const before = this.bucket.get(this.#metadataKey(stream));
    if (before !== undefined) this.bucket.set(this.#metadataKey(stream), String(Number(before) + events));
  }

  /** The job of a query or standalone node, or the next cycle of an ingest node, which keeps a flagged stream while it has a marker. */
  finishDeletes(): void {
    for (const stream of this.#deleting) {
      if (this.#isIngest && this.bucket.has(markerOf(stream))) continue;
      this.#deleting.delete(stream);
      this.streams.delete(stream);
      if (this.#isIngest) continue;
      this.#empty(stream);
      this.bucket.delete(markerOf(stream));
    }
  }

  /** What a query counts: the events in the manifests of all nodes. */
  visibleEvents(stream: string): number {
    let events = 0;
    for (const [key, value] of this.bucket) if (isMetadataOf(stream, key)) events += Number(value);
    return events;
  }

  protected execute(request: NodeRequest): NodeAnswer {
    const { method, path, headers, body } = request;
    if (headers.authorization === undefined) return { status: 401, body: 'Unauthorized' };
    if (headers.authorization !== EDITOR && headers.authorization !== WRITER) return FORBIDDEN;
    if (this.tenant === undefined && headers['x-p-tenant'] !== undefined)
      return { status: 400, body: 'Unexpected header found- x-p-tenant' };
    const [, name, below = ''] = /^\/api\/v1\/logstream\/([^/]+)(\/.*)?$/.exec(path) ?? [];
    if (name !== undefined) return this.#ofStream(request, decodeURIComponent(name), below);
    const [, address] = /^\/api\/v1\/cluster\/([^/]+)$/.exec(path) ?? [];
    if (method === 'DELETE' && address !== undefined) return this.#unregister(decodeURIComponent(address));
    switch (`${method} ${path}`) {
      case 'GET /api/v1/about': {
        const { version, mode, deploymentId } = this;
        return json({
          version,
          mode,
          deploymentId,
          hotTier: this.hasHotTier ? 'Enabled, Path: /hot' : 'Disabled',
          staging: '/staging',
          store: this.store && { path: this.store },
        });
      }
      case 'GET /api/v1/role/default':
        return this.isEditorAdmin && headers.authorization === EDITOR ? json(null) : FORBIDDEN;
      case 'GET /api/v1/cluster/info':
        return this.mode === 'Distributed (Query)'
          ? { ...json(this.clusterInfoError ?? this.clusterInfo), status: this.clusterInfoStatus }
          : NO_ROUTE;
      case 'GET /api/v1/logstream':
        return this.#isIngest ? NO_ROUTE : this.#list();
      case 'POST /api/v1/query':
        return this.#isIngest ? NO_ROUTE : json([]);
      case 'POST /api/v1/ingest':
      case 'POST /v1/logs':
        return this.post(this.#streamOf(String(headers['x-p-stream'])), body);
      default:
        return NO_ROUTE;
    }
  }

  #ofStream({ method, headers, body }: NodeRequest, name: string, below: string): NodeAnswer {
    const stream = this.#streamOf(name);
    if (method === 'DELETE' || (method === 'PUT' && below === '')) {
      if (headers.authorization !== EDITOR) return FORBIDDEN;
      if (method === 'DELETE')
        return below === (this.#isIngest ? '/sync' : '') ? this.#delete(name) : NO_ROUTE;
      if (this.#isBeingDeleted(stream)) return beingDeleted(name);
      if (this.streams.has(stream)) return { status: 400, body: `Logstream ${name} already exists` };
      if (headers['x-p-custom-partition'] === 'bad') return { status: 400, body: 'invalid partition' };
      this.create(stream);
      return { status: 200, body: 'Log stream created' };
    }
    if (method === 'POST' && headers['content-length'] === '0')
      return { status: 400, body: 'Content type error' };
    if (this.#deleting.has(stream)) return method === 'POST' ? beingDeleted(name) : notFound(name);
    if (this.mode === 'Distributed (Query)' && this.#isInBucket(stream)) this.streams.add(stream);
    if (!this.streams.has(stream)) return notFound(name);
    if (method === 'POST' && below === '') return this.post(stream, body);
    if (below === '/hottier' && method === 'GET' && this.hasHotTier && !this.inHotTier.has(stream))
      return { status: 500, body: `Hot tier not found for stream ${name}` };
    if (below === '/retention' && method === 'PUT') this.retentions.set(stream, body);
    if (below === '/retention' && method === 'GET')
      return { status: 200, body: this.retentions.get(stream) ?? '[]', isJson: true };
    if (below !== '/info') return json({ name, below });
    return json({
      createdAt: this.createdAt.get(stream) ?? '2020-01-01T00:00:00.123456789+00:00',
      firstEventAt: this.firstEventAt.get(stream),
    });
  }

  /** An ingest node only forgets the stream. The others also empty its prefix. */
  #delete(name: string): NodeAnswer {
    if (this.poisoned.has(name)) return { status: 500, body: `cannot remove ${name}` };
    const stream = this.#streamOf(name);
    if (this.deletesInBackground) return this.#flag(name);
    if (this.streams.delete(stream)) this.staged.delete(stream);
    else if (this.#isIngest || !this.#isInBucket(stream)) return notFound(name);
    this.inHotTier.delete(stream);
    if (!this.#isIngest) this.#empty(stream);
    return { status: 200, body: `log stream ${name} deleted` };
  }

  #flag(name: string): NodeAnswer {
    const stream = this.#streamOf(name);
    if (!this.#isIngest && this.#isBeingDeleted(stream) && !this.streams.has(stream))
      return { status: 202, body: `log stream ${name} deletion already in progress` };
    if (!this.streams.has(stream) && (this.#isIngest || !this.#isInBucket(stream))) return notFound(name);
    this.streams.add(stream);
    this.#deleting.add(stream);
    this.staged.delete(stream);
    this.inHotTier.delete(stream);
    if (!this.#isIngest) this.bucket.set(markerOf(stream), '');
    return { status: 202, body: `log stream ${name} deletion started` };
  }

  #empty(stream: string): void {
    for (const key of this.bucket.keys()) if (key.startsWith(`${stream}/`)) this.bucket.delete(key);
  }

  #isBeingDeleted(stream: string): boolean {
    return this.#deleting.has(stream) || this.bucket.has(markerOf(stream));
  }

  /** Removes only the first row of the address. */
  #unregister(address: string): NodeAnswer {
    const rows = this.clusterInfo as { domain_name: string; reachable: boolean }[];
    const row = rows.find(({ domain_name: listed }) => listed === address);
    if (row === undefined) return { status: 400, body: `node ${address} not found` };
    if (row.reachable) return { status: 400, body: 'The node is currently live and cannot be removed' };
    this.clusterInfo = rows.filter((each) => each !== row);
    return { status: 200, body: `node ${address} removed successfully` };
  }

  /** The streams of the tenant that have metadata in the bucket, whatever the node holds in memory. */
  #list(): NodeAnswer {
    const names = new Set<string>();
    for (const key of this.bucket.keys()) {
      const [name = ''] = key.slice(this.#streamOf('').length).split('/');
      // Parseable never lists a name that it encodes in its keys.
      if (
        /^[\w-]+$/.test(name) &&
        isMetadataOf(this.#streamOf(name), key) &&
        !this.bucket.has(markerOf(this.#streamOf(name)))
      )
        names.add(name);
    }
    return json(Array.from(names, (name) => ({ name })));
  }

  get #isIngest(): boolean {
    return this.mode === 'Distributed (Ingest)';
  }

  #streamOf(name: string): string {
    return (this.tenant ?? '') === '' ? name : `${this.tenant}/${name}`;
  }

  #metadataKey(stream: string): string {
    return `${stream}/.stream/.ingestor.${this.id}.stream.json`;
  }

  #isInBucket(stream: string): boolean {
    return (
      !this.bucket.has(markerOf(stream)) && [...this.bucket.keys()].some((key) => isMetadataOf(stream, key))
    );
  }
}

function isMetadataOf(stream: string, key: string): boolean {
  return key.startsWith(`${stream}/.stream/`) && key.endsWith('stream.json');
}

function markerOf(stream: string): string {
  return `.tombstones/${stream}/.tombstone`;
}

function beingDeleted(name: string): NodeAnswer {
  return { status: 409, body: `${name} is being deleted` };
}

function json(value: unknown): NodeAnswer {
  return { status: 200, body: JSON.stringify(value), isJson: true };
}

function notFound(name: string): NodeAnswer {
  return { status: 404, body: `Stream not found: ${name}` };
}

function basic(credentials: string): string {
  return `Basic ${Buffer.from(credentials).toString('base64')}`;
}
