/**
 * A standalone Parseable behind an ingress, as far as permissions are concerned: its users, its tenants, and the streams that
 * it has. Objects appear and disappear at once, because the worlds in `../parseable/` test uploads.
 */
import type { HttpAnswer, HttpPort, HttpRequest } from '../../../src/addons/parseable/http-call.js';
import { delay, type Clock } from '../../../src/shared/clock.js';
import { STORE_LOCATION, type SimulatedBucket } from '../object-store.js';
import { DAY, encodeParquet, encodeStreamJson, parquetKey, streamJsonKey } from '../parseable/layout.js';
import {
  about,
  DEPLOYMENT_ID,
  LIST_PATH,
  notFound,
  ok,
  streamCall,
  type NodeAnswer,
} from '../parseable/node-process.js';
import type { Prng } from '../prng.js';

export interface User {
  readonly name: string;
  /** Counts only in a deployment with tenants. */
  readonly tenant: string;
  /** May create and delete streams. */
  readonly isEditor: boolean;
}

export const EDITOR: User = { name: 'editor', tenant: 'acme', isEditor: true };
export const USERS: readonly User[] = [
  EDITOR,
  { name: 'reader', tenant: 'acme', isEditor: false },
  { name: 'other-editor', tenant: 'globex', isEditor: true },
];

export const NODE_URL = 'http://parse-1:8000';

const INGRESS_PAGES = ['404 page not found', 'default backend - 404', '<html><h1>404 Not Found</h1></html>'];

export function authorizationOf({ name }: User): string {
  return `Basic ${Buffer.from(`${name}:secret`).toString('base64')}`;
}

export interface ParseableDeps {
  readonly hasTenants: boolean;
  readonly bucket: SimulatedBucket;
  readonly clock: Clock;
  readonly random: Prng;
  readonly onRemoved: (key: string) => void;
}

type Headers = Readonly<Record<string, string>>;

/** Streams are known by their folder: `NAME` or `TENANT/NAME`. */
export class GuardedParseable {
  /** The share of requests that the ingress answers itself. */
  ingressFailure = 0;
  readonly #deps: ParseableDeps;
  /** Since when each stream has been in the node's memory. */
  readonly #memory = new Map<string, number>();
  /** Since when each stream has had metadata in the bucket. */
  readonly #stored = new Map<string, number>();

  constructor(deps: ParseableDeps) {
    this.#deps = deps;
    const deployment = Buffer.from(JSON.stringify({ deployment_id: DEPLOYMENT_ID, server_mode: 'All' }));
    const tenants = deps.hasTenants ? USERS.map(({ tenant }) => tenant) : [];
    for (const folder of ['.parseable', ...tenants]) this.#put(`${folder}/.parseable.json`, deployment);
  }

  /** The user as whom Parseable would execute a request. Undefined: it would refuse the request. */
  userOf(headers: Headers): User | undefined {
    if (!this.#deps.hasTenants && 'x-p-tenant' in headers) return undefined;
    return USERS.find((user) => authorizationOf(user) === headers['authorization']);
  }

  /** The tenant comes from the credentials, whatever the request says. */
  folderOf({ tenant }: User, name: string): string {
    return this.#deps.hasTenants ? `${tenant}/${name}` : name;
  }

  /** Since when the node's memory or the bucket has had the stream. Infinity: neither has it. */
  presentSinceMs(folder: string): number {
    return Math.min(this.#memory.get(folder) ?? Infinity, this.#stored.get(folder) ?? Infinity);
  }

  /** Infinity: the stream is not in the node's memory. */
  heldSinceMs(folder: string): number {
    return this.#memory.get(folder) ?? Infinity;
  }

  create(folder: string): void {
    const { clock, bucket } = this.#deps;
    if (this.presentSinceMs(folder) < Infinity) return;
    const createdAt = new Date(bucket.wallMs()).toISOString();
    this.#put(streamJsonKey(folder, undefined), encodeStreamJson({ createdAt, manifests: [] }));
    this.#put(parquetKey(folder, `date=${DAY}/hour=00/minute=00/1.data.parquet`), encodeParquet([]));
    for (const since of [this.#memory, this.#stored]) since.set(folder, clock.monotonicMs());
  }

  /** Events create a stream that the node does not have. */
  receiveEvents(name: string, headers: Headers): boolean {
    const user = this.senderOf(headers);
    if (user !== undefined) this.create(this.folderOf(user, name));
    return user !== undefined;
  }

  /** Undefined: the caller may not send events. */
  senderOf(headers: Headers): User | undefined {
    const user = this.userOf(headers);
    const isOwnTenant = !this.#deps.hasTenants || headers['x-p-tenant'] === user?.tenant;
    return user?.isEditor === true && isOwnTenant ? user : undefined;
  }

  /** The node neither holds nor lists the stream any more, as if it had been started with another bucket. */
  overlook(folder: string): void {
    this.#memory.delete(folder);
  }

  /** The node still holds the stream, and its clients still send. */
  loseObjects(folder: string): void {
    const { bucket, onRemoved } = this.#deps;
    for (const key of bucket.keys(`${folder}/`)) {
      bucket.contents.delete({ key }, bucket.wallMs());
      onRemoved(key);
    }
    this.#stored.delete(folder);
  }

  delete(folder: string): void {
    this.loseObjects(folder);
    this.overlook(folder);
  }

  /** `sent` is called when a request leaves its caller. */
  port(sent: (path: string) => void = () => undefined): HttpPort {
    const { clock, random } = this.#deps;
    return {
      call: async (request): Promise<HttpAnswer> => {
        sent(new URL(request.url).pathname);
        await delay(clock, random.latencyMs(5));
        const isLost = random.chance(this.ingressFailure);
        const answer = isLost ? { status: 404, body: random.pick(INGRESS_PAGES) } : this.#answer(request);
        await delay(clock, random.latencyMs(5));
        return { ...answer, location: undefined };
      },
      close: () => undefined,
    };
  }

  #answer({ method, url, headers }: HttpRequest): NodeAnswer {
    const request = { method, path: new URL(url).pathname };
    if (!this.#deps.hasTenants && 'x-p-tenant' in headers)
      return about('', STORE_LOCATION, { ...request, namesTenant: true });
    const user = this.userOf(headers);
    if (user === undefined) return { status: 401, body: 'Unauthorized' };
    if (request.path === '/api/v1/about') return about('Standalone', STORE_LOCATION, request);
    if (request.path === LIST_PATH) return this.#list(user);
    const { name = '' } = streamCall(request) ?? {};
    const folder = this.folderOf(user, name);
    const sinceMs = this.#memory.get(folder);
    if (method === 'DELETE' && !user.isEditor) return { status: 403, body: 'Forbidden' };
    if (sinceMs === undefined) return notFound(name);
    if (method === 'DELETE') this.delete(folder);
    const { clock, bucket } = this.#deps;
    return ok(JSON.stringify({ createdAt: new Date(bucket.wallMs() - clock.monotonicMs() + sinceMs) }));
  }

  #list(user: User): NodeAnswer {
    const parent = this.folderOf(user, '');
    const listed = [...this.#memory.keys()].filter(
      (folder) => folder.startsWith(parent) && this.#stored.has(folder),
    );
    return ok(JSON.stringify(listed.map((folder) => ({ name: folder.slice(parent.length) }))));
  }

  #put(key: string, body: Uint8Array): void {
    const { bucket } = this.#deps;
    bucket.contents.put({ key, body, lastModifiedMs: Math.floor(bucket.wallMs()) });
  }
}
