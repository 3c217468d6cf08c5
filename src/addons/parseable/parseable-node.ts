/**
 * The HTTP calls to a Parseable node, and the meaning of its answers. Nothing here waits or repeats.
 *
 *   GET    /api/v1/about                      identifies the node: mode, deployment, store, and whether it has tenants
 *   DELETE /api/v1/logstream/NAME/sync        an ingest node drops staging, memory and statistics of a stream. The bucket is
 *                                             not touched, but the next event for the name makes everything invisible that
 *                                             the node has uploaded
 *   DELETE /api/v1/logstream/NAME             a query node or a standalone node does the same, and deletes every object
 *                                             below the stream's prefix in the bucket: see forget-permission.ts
 *   GET    /api/v1/logstream                  a query node or a standalone node lists the streams in the bucket
 *   GET    /api/v1/logstream/NAME/info        200: the node holds the stream, or has loaded it from the bucket
 *   GET    /api/v1/logstream/NAME/hottier     200: a query node has the stream in its hot tier. It loads the stream first
 *   GET    /api/v1/logstream/NAME/retention   the rules in the memory of a query or standalone node. It loads the stream first
 *   PUT    /api/v1/logstream/NAME/retention   sets them there and in the bucket: see sync/retention-rules.ts
 *   GET    /api/v1/cluster/info               a query node lists all nodes
 *   DELETE /api/v1/cluster/ADDRESS            a query node removes a node that it cannot reach from that list
 *
 * - An answer counts only from a node that has just identified itself, with these credentials, as a Parseable node of
 *   the right kind. A 404 counts only with Parseable's own text.
 * - With 200 or 202, the node has let go of the stream. After 202 it may still empty the prefix, and only its marker in the
 *   bucket shows the end of that. The leader waits for it: see purge/streams/writers-delete.ts.
 * - A Parseable with tenants takes the tenant from the credentials, whatever the request says. A request about a stream
 *   of any other tenant would reach the stream of the same name in that tenant, and is therefore never sent.
 * - Credentials are sent only to the configured node. No text made here contains them.
 */
import { isObject } from '../../service/bucket-layout/json-pieces.js';
import { assert } from '../../shared/assert.js';
import type { NodeFault } from '../../shared/vocabulary/session-holders.js';
import type { Clearance } from '../../service/gate/destruction-gate.js';
import { HttpFailure, type HttpAnswer, type HttpHeaders, type HttpPort } from './http-call.js';
import {
  hasTenants,
  IMPOSSIBLE_NAME,
  isHotTierNotFound,
  isStreamNotFound,
  parseJson,
  parseObject,
  parseRetention,
  streamEntryOf,
  TENANT_PROBE_HEADERS,
  textOf,
  type RetentionRules,
  type StreamEntry,
} from './node-answers.js';
import { prefixOf, type StreamKey } from './stream-key.js';

/**
 * Decides how a node forgets a stream: ingest nodes by `/sync`, the others by the delete that also empties the prefix.
 */
export type NodeKind = 'ingest' | 'query' | 'standalone';

/**
 * UP: the node answers. DOWN: it does not answer, refuses the credentials, is of another kind, or uses another store.
 * UNKNOWN: not asked yet.
 */
export type NodeState = 'UP' | 'DOWN' | 'UNKNOWN';

/** Read for each call, because they may change. */
export interface Credentials {
  readonly username: string;
  readonly password: string;
}

export interface NodeSettings {
  readonly credentials: Credentials;
  readonly callTimeoutMs: number;
  /**
   * For a query node, in all calls but the identification. In 2.9.5 it lists every folder of the bucket before it answers 404. It waits for
   * other nodes in a delete and in its list of nodes. Default: {@link callTimeoutMs}.
   */
  readonly queryTimeoutMs?: number;
  /** Only nodes of this deployment; undefined: any. */
  readonly deploymentId: string | undefined;
  /** In a deployment with tenants: the tenant of the credentials, '' for the default one. Undefined: not known. */
  readonly tenant?: string | undefined;
}

/** The whole node is unusable now: it is down, refuses the credentials, or is of another kind or deployment. */
export class NodeProblem extends Error {
  override readonly name = 'NodeProblem';
  readonly fault: NodeFault;
  /** It may end without a change of any setting. */
  readonly isTemporary: boolean;
  /** The message without `flagAdvice`, for a command that has other flags. */
  readonly problem: string;

  constructor(
    problem: string,
    options: ErrorOptions & {
      readonly fault?: NodeFault;
      readonly isTemporary?: boolean;
      readonly flagAdvice?: string | undefined;
    } = {},
  ) {
    super(options.flagAdvice === undefined ? problem : `${problem}; ${options.flagAdvice}`, options);
    this.problem = problem;
    this.fault = options.fault ?? 'AWAY';
    this.isTemporary = options.isTemporary ?? false;
  }
}

/** The request failed for this stream. Other streams are not affected. */
export class StreamProblem extends Error {
  override readonly name = 'StreamProblem';
}

export interface NodeIdentity {
  /** The node's own words, such as `Distributed (Ingest)`. */
  readonly mode: string;
  readonly deploymentId: string;
  readonly version: string;
  /** Where the node stores its data: see store-check.ts. '' = not reported. */
  readonly store: string;
  /** It keeps copies of files on its own disk. */
  readonly hasHotTier: boolean;
}

export interface ListedNode {
  /** As the deployment lists it: `http://host:port/`. '' = not given. The same holds for `type`. */
  readonly address: string;
  readonly type: string;
  /** The query node has just reached it. */
  readonly isReachable: boolean;
}

/** What a node calls itself. */
const KIND_OF_MODE: ReadonlyMap<string, NodeKind> = new Map([
  ['Distributed (Ingest)', 'ingest'],
  ['Distributed (Query)', 'query'],
  ['Standalone', 'standalone'],
]);

const ABOUT_PATH = '/api/v1/about';
const NODES_PATH = '/api/v1/cluster/info';
/** For its list of nodes, a query node waits 30 s for one that hangs. */
const NODES_TIMEOUT_MS_MIN = 45_000;

/** Answers to /about and to deletes are short. A list of nodes has a few hundred bytes per node. */
const ANSWER_BYTES_MAX = 64 * 1024;
const LIST_BYTES_MAX = 4 * 1024 * 1024;
const EXCERPT_CHARS_MAX = 500;

/**
 * A standalone node of 2.9.5 keeps a stream in memory as long as its own delete fails, and loads only streams with metadata when it starts. On a
 * local disk, a folder that a failed delete has left without metadata keeps it from starting.
 */
const CANNOT_DELETE_ADVICE =
  "If the stream's folder still exists on a local disk, do not restart Parseable: give all of that folder to Parseable's user with chown -R, and the purge continues. " +
  "If it was removed by hand, create it again with mkdir, as Parseable's user. " +
  'Otherwise see docs/parseable/alarms.md#a-node-that-cannot-forget-a-stream';

export class ParseableNode {
  readonly url: string;
  readonly kind: NodeKind;
  readonly #settings: NodeSettings;
  readonly #http: HttpPort;
  /** Undefined: the node has not identified itself yet. */
  #hasTenants: boolean | undefined;
  #reportedKind: NodeKind | undefined;

  constructor(url: string, kind: NodeKind, settings: NodeSettings, port: HttpPort) {
    this.url = url;
    this.kind = kind;
    this.#settings = settings;
    this.#http = port;
  }

  get #authorization(): string {
    const { username, password } = this.#settings.credentials;
    return `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
  }

  /** What the node last called itself. */
  get reportedKind(): NodeKind | undefined {
    return this.#reportedKind;
  }

  /** Throws {@link NodeProblem} unless the node has this kind and belongs to the deployment. */
  async identify(signal: AbortSignal): Promise<NodeIdentity> {
    const answer = await this.#call('GET', ABOUT_PATH, {}, ANSWER_BYTES_MAX, signal);
    if (answer.status !== 200)
      throw new NodeProblem(`answered ${this.#said(answer)} to GET /api/v1/about`, {
        isTemporary: answer.status >= 500,
      });
    const about = parseObject(answer.body);
    const store = about?.['store'];
    const identity: NodeIdentity = {
      mode: textOf(about?.['mode']),
      deploymentId: textOf(about?.['deploymentId']),
      version: excerpt(textOf(about?.['version'])),
      // The URL of an endpoint may contain a login.
      store: textOf(isObject(store) ? store['path'] : '').replace(/^(\w+:\/\/)[^/]*@/, '$1'),
      hasHotTier: textOf(about?.['hotTier']).startsWith('Enabled'),
    };
    if (identity.mode === '' || identity.deploymentId === '') {
      throw new NodeProblem('is not a Parseable node: its answer has no mode or no deployment id');
    }
    const kind = KIND_OF_MODE.get(identity.mode);
    this.#reportedKind = kind;
    if (kind !== this.kind) {
      const flagAdvice =
        kind === undefined
          ? undefined
          : `name it in --${kind}-node, or in --${kind === 'standalone' ? 'node' : kind} of 'sexton parseable run'`;
      const mode = excerpt(identity.mode);
      throw new NodeProblem(`is not a node of the kind '${this.kind}': it says that its mode is ${mode}`, {
        flagAdvice,
      });
    }
    const { deploymentId } = this.#settings;
    if (deploymentId !== undefined && identity.deploymentId !== deploymentId) {
      throw new NodeProblem(`belongs to deployment ${excerpt(identity.deploymentId)}, not ${deploymentId}`);
    }
    const probe = await this.#call('GET', ABOUT_PATH, TENANT_PROBE_HEADERS, ANSWER_BYTES_MAX, signal);
    const found = hasTenants(probe);
    if (found === undefined)
      throw new NodeProblem(`answered ${this.#said(probe)} to the check for tenants`, {
        isTemporary: probe.status >= 500,
      });
    this.#hasTenants = found;
    return identity;
  }

  /** Throws {@link NodeProblem} unless a delete of the helper would reach the node, and be allowed. */
  async probeDelete(signal: AbortSignal): Promise<void> {
    // oxlint-disable-next-line sexton/destruction-fence -- no stream can have this name.
    const answer = await this.#call(
      'DELETE',
      this.#deletePath(IMPOSSIBLE_NAME),
      {},
      ANSWER_BYTES_MAX,
      signal,
    );
    if (isStreamNotFound(answer, IMPOSSIBLE_NAME)) return;
    throw new NodeProblem(
      `answered ${this.#said(answer)} to the check whether the helper may delete streams; give the helper the node's own address, not that of a gateway or proxy`,
      { fault: 'REFUSES_HELPER' },
    );
  }

  /** Whether requests to this node reach the streams of this tenant. False before {@link identify} has succeeded. */
  servesTenant(tenant: string): boolean {
    if (this.#hasTenants === undefined) return false;
    return tenant === (this.#hasTenants ? this.#settings.tenant : '');
  }

  /**
   * Resolves to whether the node held the stream until now. Idempotent: after a lost answer, the caller can simply ask
   * again.
   */
  async forget(clearance: Clearance<'forget'>, stream: StreamKey, signal: AbortSignal): Promise<boolean> {
    const { tenant, name } = stream;
    assert(clearance.scope === prefixOf(stream), 'the clearance is for another stream');
    const path = this.#deletePath(name);
    const answer = await this.#call('DELETE', path, tenantHeaders(tenant), ANSWER_BYTES_MAX, signal);
    if (answer.status >= 200 && answer.status < 300) return true;
    if (isStreamNotFound(answer, name)) return false;
    const advice = this.kind === 'standalone' && answer.status === 500 ? `. ${CANNOT_DELETE_ADVICE}` : '';
    throw new StreamProblem(`answered ${this.#said(answer)}${advice}`);
  }

  /**
   * Undefined: the node does not hold the stream. A query node first loads the stream from the bucket. Nothing else
   * changes.
   */
  async entryOf({ tenant, name }: StreamKey, signal: AbortSignal): Promise<StreamEntry | undefined> {
    if (this.#hasTenants === false && tenant !== '') return undefined;
    if (!this.servesTenant(tenant)) throw new StreamProblem(this.#otherTenant());
    const path = `/api/v1/logstream/${encodeURIComponent(name)}/info`;
    const answer = await this.#call('GET', path, tenantHeaders(tenant), ANSWER_BYTES_MAX, signal);
    if (answer.status === 200) return streamEntryOf(answer.body);
    if (isStreamNotFound(answer, name)) return undefined;
    throw new StreamProblem(`answered ${this.#said(answer)} when asked for its info`);
  }

  /** True only if a query node says so. The request makes it load the stream from the bucket, and write its metadata. */
  async lacksHotTier({ tenant, name }: StreamKey, signal: AbortSignal): Promise<boolean> {
    if (!this.servesTenant(tenant)) throw new StreamProblem(this.#otherTenant());
    const path = `/api/v1/logstream/${encodeURIComponent(name)}/hottier`;
    const answer = await this.#call('GET', path, tenantHeaders(tenant), ANSWER_BYTES_MAX, signal);
    if (isHotTierNotFound(answer, name)) return true;
    // A node that cannot load the stream does not look at its disk.
    if (answer.status === 200 || isStreamNotFound(answer, name)) return false;
    throw new StreamProblem(`answered ${this.#said(answer)} when asked for its hot tier`);
  }

  /** Undefined: the node does not have the stream. A query node first loads it, which overwrites the retention in the bucket. */
  async retentionOf({ tenant, name }: StreamKey, signal: AbortSignal): Promise<RetentionRules | undefined> {
    if (this.#hasTenants === false && tenant !== '') return undefined;
    if (!this.servesTenant(tenant)) throw new StreamProblem(this.#otherTenant());
    const answer = await this.#call(
      'GET',
      retentionPath(name),
      tenantHeaders(tenant),
      LIST_BYTES_MAX,
      signal,
    );
    if (isStreamNotFound(answer, name)) return undefined;
    const rules = answer.status === 200 ? parseRetention(answer.body) : undefined;
    if (rules === undefined)
      throw new StreamProblem(`answered ${this.#said(answer)} when asked for its retention`);
    return rules;
  }

  async setRetention({ tenant, name }: StreamKey, rules: RetentionRules, signal: AbortSignal): Promise<void> {
    if (!this.servesTenant(tenant)) throw new StreamProblem(this.#otherTenant());
    const headers = { ...tenantHeaders(tenant), 'content-type': 'application/json' };
    const body = JSON.stringify(rules);
    const answer = await this.#call('PUT', retentionPath(name), headers, ANSWER_BYTES_MAX, signal, body);
    if (answer.status !== 200)
      throw new StreamProblem(`answered ${this.#said(answer)} to a change of its retention`);
  }

  /** The names of the streams that have metadata in the bucket. Ingest nodes cannot list them. */
  async listStreams(tenant: string, signal: AbortSignal): Promise<readonly string[]> {
    if (!this.servesTenant(tenant)) throw new NodeProblem(this.#otherTenant());
    const rows = await this.#list('streams', '/api/v1/logstream', tenantHeaders(tenant), signal);
    return rows.map((row) => {
      const name = isObject(row) ? textOf(row['name']) : '';
      if (name === '') throw new NodeProblem('lists a stream without a name');
      return name;
    });
  }

  /** Every node of the deployment that this query node knows. */
  async listNodes(signal: AbortSignal): Promise<readonly ListedNode[]> {
    const rows = await this.#list('nodes', NODES_PATH, {}, signal);
    return rows.map((row) => {
      const { domain_name: address, node_type: type, reachable } = isObject(row) ? row : {};
      return { address: textOf(address), type: textOf(type), isReachable: reachable === true };
    });
  }

  /** `address`: exactly as {@link listNodes} gives it. A node that starts again adds itself to the list. */
  async unregister(address: string, signal: AbortSignal): Promise<void> {
    const path = `/api/v1/cluster/${encodeURIComponent(address)}`;
    // oxlint-disable-next-line sexton/destruction-fence -- it removes no data of any stream.
    const answer = await this.#call('DELETE', path, {}, ANSWER_BYTES_MAX, signal);
    if (answer.status !== 200) throw new NodeProblem(`answered ${this.#said(answer)} to the removal`);
  }

  close(): void {
    this.#http.close();
  }

  #deletePath(name: string): string {
    return `/api/v1/logstream/${encodeURIComponent(name)}${this.kind === 'ingest' ? '/sync' : ''}`;
  }

  #otherTenant(): string {
    const { tenant } = this.#settings;
    if (this.#hasTenants !== true) return 'has no tenants';
    return tenant === undefined
      ? 'has tenants, and the tenant of the credentials is not known; name it in --tenant'
      : `has tenants, and the credentials reach only the streams of --tenant '${tenant}'`;
  }

  async #list(what: string, path: string, headers: HttpHeaders, signal: AbortSignal): Promise<unknown[]> {
    const answer = await this.#call('GET', path, headers, LIST_BYTES_MAX, signal);
    if (answer.status !== 200)
      throw new NodeProblem(`answered the request for its ${what} with ${this.#said(answer)}`);
    const rows = parseJson(answer.body);
    if (!Array.isArray(rows)) throw new NodeProblem(`returned a list of ${what} in an unknown format`);
    return rows as unknown[];
  }

  async #call(
    method: 'GET' | 'PUT' | 'DELETE',
    path: string,
    moreHeaders: HttpHeaders,
    bodyBytesMax: number,
    signal: AbortSignal,
    body?: string,
  ): Promise<HttpAnswer> {
    const headers = { authorization: this.#authorization, accept: 'application/json', ...moreHeaders };
    const { callTimeoutMs, queryTimeoutMs = callTimeoutMs } = this.#settings;
    const usualMs = this.kind === 'query' && path !== ABOUT_PATH ? queryTimeoutMs : callTimeoutMs;
    const timeoutMs = path === NODES_PATH ? Math.max(usualMs, NODES_TIMEOUT_MS_MIN) : usualMs;
    const request = { method, url: `${this.url}${path}`, headers, body, timeoutMs, bodyBytesMax };
    let answer: HttpAnswer;
    try {
      answer = await this.#http.call(request, signal);
    } catch (error) {
      if (error instanceof HttpFailure)
        throw new NodeProblem(error.message, { cause: error, isTemporary: true });
      throw error;
    }
    const { status, location } = answer;
    if (status >= 300 && status < 400) {
      throw new NodeProblem(`redirects to ${excerpt(location ?? '')}: configure the final address instead`);
    }
    // Parseable answers a wrong password and a missing privilege alike. systemd may have dropped a backslash before Sexton could see it.
    if (status === 401 || status === 403) {
      const privilege = path === NODES_PATH ? 'admin' : 'admin or editor';
      throw new NodeProblem(
        `refuses the credentials (${status}); the password is wrong, or the user lacks the privilege ${privilege}. In an env file, a password loses each backslash unless it is in single quotes. Give the helper Parseable's current P_USERNAME and P_PASSWORD, and restart the helper or 'sexton parseable run', unless it has a --credentials-file`,
        { fault: 'REFUSES_HELPER' },
      );
    }
    if (status === 429 || status === 503)
      throw new NodeProblem(`is not serving: answered ${this.#said(answer)}`, { isTemporary: true });
    return answer;
  }

  /** A proxy may echo the request. The credentials in it must not reach a screen or a log. */
  #said({ status, body }: HttpAnswer): string {
    const { password } = this.#settings.credentials;
    const harmless = body.replaceAll(this.#authorization.slice('Basic '.length), '***');
    const text = excerpt(password === '' ? harmless : harmless.replaceAll(password, '***'));
    return text === '' ? String(status) : `${status}: ${text}`;
  }
}

function retentionPath(name: string): string {
  return `/api/v1/logstream/${encodeURIComponent(name)}/retention`;
}

function tenantHeaders(tenant: string): HttpHeaders {
  return tenant === '' ? {} : { 'x-p-tenant': tenant };
}

/** One short line of a node's answer, for people. */
export function excerpt(text: string): string {
  const line = text.replace(/\s+/g, ' ').trim();
  return line.length <= EXCERPT_CHARS_MAX ? line : `${line.slice(0, EXCERPT_CHARS_MAX)}…`;
}
