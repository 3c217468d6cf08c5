/** Reads the answers of a Parseable node on which the helper and the gateway base a destructive step. Pure. */
import { isObject } from '../../service/bucket-layout/json-pieces.js';
import type { HttpAnswer } from './http-call.js';

type Answer = Pick<HttpAnswer, 'status' | 'body'>;

/**
 * Whether Parseable itself says that it has no such stream. The status proves nothing: an ingress without endpoints
 * answers 404 to every request and every caller. Parseable's text names the stream, as in `Stream not found: NAME`, or
 * `Log stream NAME does not exist` before 1.7.4. A page that only repeats the request contains slashes.
 */
export function isStreamNotFound({ status, body }: Answer, name: string): boolean {
  return (
    status === 404 &&
    body.includes(name) &&
    !body.includes('/') &&
    /^(log )?stream .*(not found|does not exist)/i.test(body)
  );
}

/** Whether a query node says that its hot tier does not have the stream. Version 2.9.5 gives this answer the status 500. */
export function isHotTierNotFound({ status, body }: Answer, name: string): boolean {
  return status >= 400 && body.trim() === `Hot tier not found for stream ${name}`;
}

/**
 * No call reports whether a deployment has tenants, but this header on `GET /api/v1/about` shows it. A Parseable
 * without tenants refuses the header with 400. One with tenants ignores it, and takes the tenant from the credentials.
 */
export const TENANT_PROBE_HEADERS = { 'x-p-tenant': 'sexton-probe' } as const;

/**
 * Parseable has no call that returns a caller's permissions. The gateway and the helper therefore delete a name that no stream can
 * have. Parseable's own 404 means that the caller may delete streams, 401 or 403 that it may not. The permission
 * covers all streams or none, and the roles that have it are the roles that may create streams.
 */
export const IMPOSSIBLE_NAME = 'sexton.permission.probe';

/** Earlier versions have no tenants and ignore the header. */
const FIRST_VERSION_WITH_TENANTS = '2.5.14';

/** `answer`: to the request with {@link TENANT_PROBE_HEADERS}. Undefined: it is not an answer of Parseable. */
export function hasTenants({ status, body }: Answer): boolean | undefined {
  if (status === 400 && /x-p-tenant/i.test(body)) return false;
  const about = status === 200 ? parseObject(body) : undefined;
  if (about === undefined) return undefined;
  const version = /^v?(\d+\.\d+\.\d+)/.exec(textOf(about['version']))?.[1] ?? FIRST_VERSION_WITH_TENANTS;
  return version.localeCompare(FIRST_VERSION_WITH_TENANTS, 'en', { numeric: true }) >= 0;
}

/** The versions against which a release needs `npm run test:parseable` to pass. */
const TESTED_VERSIONS: readonly string[] = ['v3.2.10', 'v2.9.5'];

/** `version`: as `GET /api/v1/about` reports it. */
export function isTestedVersion(version: string): boolean {
  return TESTED_VERSIONS.includes(version);
}

/** '' for a tested version. */
export function versionWarning(version: string): string {
  if (isTestedVersion(version)) return '';
  return `Sexton is tested with Parseable ${TESTED_VERSIONS.join(' and ')}, not with ${version || 'a version without a number'}`;
}

/** A stream in the memory of a node. */
export interface StreamEntry {
  /** False: the entry is only a name. An upload that overlaps a delete leaves such an entry. */
  readonly hasMetadata: boolean;
  /** By the clock of the node that created the stream. Undefined: the answer has no readable time. */
  readonly createdMs: number | undefined;
  /** The node reads it from the folders in the bucket. Absent: there are none. */
  readonly firstEventMs?: number;
}

/** `body`: of `GET /api/v1/logstream/NAME/info`. Older versions write the field with a hyphen. */
export function streamEntryOf(body: string): StreamEntry {
  const info = parseObject(body);
  const created = info?.['createdAt'] ?? info?.['created-at'];
  const createdMs = Date.parse(textOf(created));
  const firstEventMs = Date.parse(textOf(info?.['firstEventAt'] ?? info?.['first-event-at']));
  return {
    hasMetadata: created !== '',
    createdMs: Number.isNaN(createdMs) ? undefined : createdMs,
    ...(Number.isNaN(firstEventMs) ? {} : { firstEventMs }),
  };
}

/**
 * Whether a node's list of streams contains this name if the stream exists. Parseable encodes other names in its keys.
 * It then searches for their metadata below a prefix that is encoded twice, and never lists them.
 */
export function isListable(name: string): boolean {
  return /^[\w-]+$/.test(name);
}

/** The retention of a stream, as Parseable shows and takes it. It allows one rule for each action, and its only action is `delete`. */
export type RetentionRules = readonly {
  readonly description: string;
  readonly action: string;
  /** Days, as in `30d`. */
  readonly duration: string;
}[];

/** Undefined: the text has another format. Unknown fields are kept. */
export function parseRetention(text: string): RetentionRules | undefined {
  const rules = parseJson(text);
  const isRule = (rule: unknown): rule is RetentionRules[number] =>
    isObject(rule) &&
    typeof rule['description'] === 'string' &&
    typeof rule['action'] === 'string' &&
    /^\d+d$/.test(textOf(rule['duration']));
  return Array.isArray(rules) && rules.every(isRule) ? rules : undefined;
}

/** Undefined: not JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

export function parseObject(text: string): Readonly<Record<string, unknown>> | undefined {
  const value = parseJson(text);
  return isObject(value) ? value : undefined;
}

/** '' = not a string. */
export function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
