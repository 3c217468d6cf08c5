/** The common interface of all kinds of Parseable processes, and their answers to HTTP requests. */
import { ObjectStoreError } from '../../../src/service/objectstore/object-store.js';
import { delay } from '../../../src/shared/clock.js';
import type { Prng } from '../prng.js';
import type { ProcessScope } from '../process-scope.js';
import type { SimulatedClock } from '../simulated-clock.js';
import type { BucketAccess } from './bucket-access.js';
import type { Incarnations } from './incarnations.js';
import { isStreamJson, metadataPrefix } from './layout.js';
import type { ParseableTimes } from './plan.js';

export interface NodeRequest {
  readonly method: 'GET' | 'DELETE' | 'POST' | 'PUT';
  /** Without the host. */
  readonly path: string;
  /** For POST: the stream of the event. */
  readonly stream?: string;
  /** The request has the header X-P-Tenant. */
  readonly namesTenant?: boolean;
  /**
   * For DELETE: the true time of the caller's last check of the bucket. Only the oracle uses it, and not the node. Absent:
   * there was no check.
   */
  readonly lookedMs?: number | undefined;
}

export interface NodeAnswer {
  readonly status: number;
  readonly body: string;
}

export interface ProcessDeps {
  readonly host: string;
  /** The id of the node in the names of its objects. */
  readonly id: string;
  readonly scope: ProcessScope;
  readonly bucket: BucketAccess;
  /** The location that the node reports for its store. */
  readonly store: string;
  /** Version 3 instead of 2.9.5. */
  readonly deletesInBackground: boolean;
  readonly clock: SimulatedClock;
  readonly random: Prng;
  readonly times: ParseableTimes;
  readonly incarnations: Incarnations;
  readonly nowMs: () => number;
  readonly note: (text: () => string) => void;
}

export interface NodeProcess {
  /** Starts the process, which then accepts requests. Rejects with ObjectStoreError if the bucket cannot be read. */
  start(): Promise<void>;
  handle(request: NodeRequest): Promise<NodeAnswer>;
}

export const DEPLOYMENT_ID = '01SIMULATEDDEPLOYMENT00000';
export const LIST_PATH = '/api/v1/logstream';
const STREAM_PATH = /^\/api\/v1\/logstream\/([^/]+)(?:\/(sync|info|hottier))?$/;

export function about(
  mode: string,
  store: string,
  { namesTenant }: NodeRequest,
  { deletesInBackground = false, hasHotTier = false } = {},
): NodeAnswer {
  if (namesTenant === true) return { status: 400, body: 'Unexpected header found- x-p-tenant' };
  const version = deletesInBackground ? 'v3.2.10' : 'v2.9.5';
  const hotTier = hasHotTier ? 'Enabled' : 'Disabled';
  return ok(JSON.stringify({ version, mode, hotTier, deploymentId: DEPLOYMENT_ID, store: { path: store } }));
}

export function ok(body = ''): NodeAnswer {
  return { status: 200, body };
}

export function notFound(name: string): NodeAnswer {
  return { status: 404, body: `Stream not found: ${name}` };
}

export const FAILED: NodeAnswer = { status: 500, body: 'object store error' };

/**
 * Parses a request for one stream. `what` is for example `DELETE`, `DELETE sync` or `GET info`. Returns undefined if the path
 * is not that of a stream.
 */
export function streamCall({
  method,
  path,
}: NodeRequest): { readonly name: string; readonly what: string } | undefined {
  const match = STREAM_PATH.exec(path);
  if (match?.[1] === undefined) return undefined;
  return { name: decodeURIComponent(match[1]), what: `${method} ${match[2] ?? ''}`.trim() };
}

/** The stream that a request deletes. A check of the permission deletes a name with dots, which no stream can have. */
export function deletedBy(request: NodeRequest): string | undefined {
  const name = request.method === 'DELETE' ? streamCall(request)?.name : undefined;
  return name?.includes('.') === true ? undefined : name;
}

/**
 * GET /api/v1/logstream: the names of all streams with metadata in the bucket. It lists folder by folder, like a real node, so
 * that its cost does not depend on the amount of data.
 */
export async function listStreams(bucket: BucketAccess, marked: readonly string[] = []): Promise<NodeAnswer> {
  const names = (await bucket.topFolders()).map((folder) => folder.slice(0, -1));
  const listed: { readonly name: string }[] = [];
  for (const name of names.filter((each) => !marked.includes(each)))
    if ((await bucket.list(metadataPrefix(name))).some(isStreamJson)) listed.push({ name });
  return ok(JSON.stringify(listed));
}

/** Repeats `work` until the process ends. Errors of the bucket do not stop it. */
export async function forever(
  clock: SimulatedClock,
  pauseMs: () => number,
  work: () => Promise<void> | void,
): Promise<never> {
  for (;;) {
    await delay(clock, pauseMs());
    try {
      await work();
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
    }
  }
}
