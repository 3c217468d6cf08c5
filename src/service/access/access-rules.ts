/**
 * The access file: who exists, how they are recognised, and their roles. JSON:
 *
 *     {
 *       "principals": [
 *         { "name": "alice", "role": "admin", "tokens": ["<hash>"] },
 *         { "name": "ingest-1", "role": "ingest", "certificates": ["ingest-1.logs.example"],
 *           "namePrefixes": ["web-"], "extraPrefixes": ["archive/web/"], "requestsPerSecond": 100 },
 *         { "name": "parseable", "role": "operator",
 *           "subjects": [{ "issuer": "https://kubernetes.default.svc", "subject": "system:serviceaccount:logs:parseable" }] }
 *       ],
 *       "issuers": [
 *         { "issuer": "https://kubernetes.default.svc", "audience": "sexton", "jwksFile": "/etc/sexton/jwks.json" }
 *       ]
 *     }
 *
 * Unknown fields are refused, because a misspelt limit would otherwise limit nothing.
 */
import { createHash } from 'node:crypto';
import { tenantViolations } from '../catalog/names.js';
import { invalidArgument } from '../../shared/errors.js';
import { lineOf, parseJson } from './json-file.js';
import { FileProblem } from '../../shared/user-file.js';
import { isRole, type NamedPrincipal, ROLES } from './roles.js';
import { parseTokenHash, type TokenHash } from './tokens.js';

export interface Issuer {
  /** The `iss` claim. */
  readonly issuer: string;
  /** The `aud` claim that a token must have. */
  readonly audience: string;
  /** Exactly one of the two. */
  readonly jwksFile: string | undefined;
  readonly jwksUrl: string | undefined;
}

export interface AccessRules {
  /** The hash and the principal of each token, by the id of the token. */
  readonly tokens: ReadonlyMap<string, { readonly hash: TokenHash; readonly principal: NamedPrincipal }>;
  /** The principals that use certificates, by a name in the certificate (in lower case). */
  readonly certificates: ReadonlyMap<string, NamedPrincipal>;
  /** The principals that use JWTs, by {@link subjectKey}. */
  readonly subjects: ReadonlyMap<string, NamedPrincipal>;
  readonly issuers: readonly Issuer[];
  /** What is allowed in the file, but cannot be what its author meant. */
  readonly warnings: readonly string[];
}

const PRINCIPALS_MAX = 10_000;
const ISSUERS_MAX = 16;

/**
 * Equal for files that give the same callers the same rights, in any order. Rate limits and the places of key sets may differ by member.
 * `trusted`: the issuers and their keys.
 */
export function digestOf(
  { tokens, certificates, subjects }: AccessRules,
  trusted: readonly string[] = [],
): string {
  const lineOf = (credential: unknown, { name, role, streams = {} }: NamedPrincipal): string => {
    const limits = [streams.tenants, streams.namePrefixes, streams.extraPrefixes];
    return JSON.stringify([credential, name, role, ...limits.map((list) => list?.toSorted())]);
  };
  const lines = [
    ...trusted,
    ...Array.from(tokens.values(), ({ hash, principal }) => lineOf(hash, principal)),
    ...Array.from([...certificates, ...subjects], ([key, principal]) => lineOf(key, principal)),
  ];
  return createHash('sha256').update(lines.sort().join('\n')).digest('base64url');
}

export function subjectKey(issuer: string, subject: string): string {
  return JSON.stringify([issuer, subject]);
}

/** Throws INVALID_ARGUMENT, which names the field. */
export function parseAccessRules(text: string): AccessRules {
  let json: unknown;
  try {
    json = parseJson(text);
  } catch (error) {
    throw error instanceof FileProblem ? invalidArgument('access file', error.message) : error;
  }
  const file = new Fields(json, 'access file');
  const issuers: Issuer[] = [];
  for (const entry of file.list('issuers', ISSUERS_MAX)) {
    const read = readIssuer(entry);
    // A token names only its issuer, so one entry would hide the other.
    if (issuers.some(({ issuer }) => issuer === read.issuer))
      throw entry.wrong('issuer', `'${read.issuer}' is there twice; keep one entry`);
    issuers.push(read);
  }
  const tokens = new Map<string, { hash: TokenHash; principal: NamedPrincipal }>();
  const certificates = new Map<string, NamedPrincipal>();
  const subjects = new Map<string, NamedPrincipal>();
  const names = new Set<string>();
  const entries = file
    .list('principals', PRINCIPALS_MAX)
    .map((entry) => [entry, readPrincipal(entry)] as const);
  const knownTenants = [...new Set(entries.flatMap(([, { streams }]) => streams?.tenants ?? []))];
  for (const [entry, read] of entries) {
    const principal = { ...read, streams: read.streams && { ...read.streams, knownTenants } };
    if (names.has(principal.name)) throw entry.wrong('name', `'${principal.name}' is there twice`);
    names.add(principal.name);
    for (const hash of entry.texts('tokens') ?? []) {
      const parsed = parseTokenHash(hash);
      if (parsed === undefined)
        throw entry.wrong(
          'tokens',
          "must have the hashes of tokens, not the tokens; 'sexton token create --name alice --role reader' prints both",
        );
      addOnce(tokens, parsed.id, { hash: parsed, principal }, entry, 'tokens');
    }
    for (const name of entry.texts('certificates') ?? [])
      addOnce(certificates, name.toLowerCase(), principal, entry, 'certificates');
    for (const subject of entry.list('subjects', PRINCIPALS_MAX)) {
      const issuer = subject.text('issuer');
      if (!issuers.some((known) => known.issuer === issuer))
        throw subject.wrong('issuer', `'${issuer}' is not in 'issuers'`);
      addOnce(subjects, subjectKey(issuer, subject.text('subject')), principal, subject, 'subject');
      subject.end();
    }
    entry.end();
  }
  file.end();
  const warnings = knownTenants
    .flatMap((tenant) => tenantViolations(tenant, JSON.stringify(tenant)))
    .map(
      ({ field, description }) =>
        `the access file names the tenant ${field}, which cannot exist: ${description}`,
    );
  return { tokens, certificates, subjects, issuers, warnings };
}

function readPrincipal(entry: Fields): NamedPrincipal {
  const name = entry.text('name');
  if (!/^[!-~]{1,128}$/.test(name))
    throw entry.wrong('name', 'must be 1 to 128 printable ASCII characters without spaces');
  const role = entry.text('role');
  if (!isRole(role)) throw entry.wrong('role', `must be one of ${ROLES.join(', ')}`);
  const tenants = entry.texts('tenants');
  const namePrefixes = entry.texts('namePrefixes');
  const requestsPerSecond = entry.number('requestsPerSecond', 0.1, 1_000_000);
  const extraPrefixes = entry.texts('extraPrefixes');
  const isLimited = tenants !== undefined || namePrefixes !== undefined;
  if (extraPrefixes !== undefined && !isLimited)
    throw entry.wrong(
      'extraPrefixes',
      "needs 'tenants' or 'namePrefixes': without them, every prefix is allowed",
    );
  if (extraPrefixes?.some((prefix) => !prefix.endsWith('/') || prefix.startsWith('/')))
    throw entry.wrong('extraPrefixes', "must be folders of the bucket, like 'archive/web/'");
  const streams = isLimited ? { tenants, namePrefixes, extraPrefixes } : undefined;
  return { name, role, streams, requestsPerSecond };
}

function readIssuer(entry: Fields): Issuer {
  const issuer = entry.text('issuer');
  const audience = entry.text('audience');
  const jwksFile = entry.optionalText('jwksFile');
  const jwksUrl = entry.optionalText('jwksUrl');
  if ((jwksFile === undefined) === (jwksUrl === undefined))
    throw entry.wrong('jwksFile', "or 'jwksUrl' must be set, and not both");
  if (jwksUrl !== undefined && !/^https:\/\/|^http:\/\/(?:127\.0\.0\.1|localhost|\[::1\])[:/]/.test(jwksUrl))
    throw entry.wrong(
      'jwksUrl',
      'must begin with https://, because an attacker who replaces the keys in transit could act as any user',
    );
  entry.end();
  return { issuer, audience, jwksFile, jwksUrl };
}

function addOnce<Value>(
  map: Map<string, Value>,
  key: string,
  value: Value,
  entry: Fields,
  field: string,
): void {
  if (map.has(key)) throw entry.wrong(field, 'belongs to two principals; it must belong to one');
  map.set(key, value);
}

/** An object of the file, whose errors name the place of a field, and never a value that could be a secret. */
class Fields {
  readonly #fields: Map<string, unknown>;
  readonly #object: object;
  readonly #place: string;

  constructor(value: unknown, place: string) {
    if (typeof value !== 'object' || value === null || Array.isArray(value))
      throw invalidArgument(place, 'must be a JSON object');
    this.#fields = new Map(Object.entries(value));
    this.#object = value;
    this.#place = place;
  }

  wrong(field: string, description: string): Error {
    return invalidArgument(
      `${this.#place}: ${field}`,
      `${description} (line ${lineOf(this.#object, field)})`,
    );
  }

  text(field: string): string {
    const value = this.optionalText(field);
    if (value === undefined) throw this.wrong(field, 'is missing');
    return value;
  }

  optionalText(field: string): string | undefined {
    const value = this.#take(field);
    if (value === undefined) return undefined;
    if (typeof value !== 'string' || value === '')
      throw this.wrong(field, 'must be a text that is not empty');
    return value;
  }

  number(field: string, min: number, max: number): number | undefined {
    const value = this.#take(field);
    if (value === undefined) return undefined;
    if (typeof value !== 'number' || !(value >= min && value <= max))
      throw this.wrong(field, `must be a number from ${min} to ${max}`);
    return value;
  }

  texts(field: string): readonly string[] | undefined {
    const value = this.#take(field);
    if (value === undefined) return undefined;
    if (!Array.isArray(value) || value.length === 0 || !value.every((item) => typeof item === 'string'))
      throw this.wrong(field, 'must be a list of texts that is not empty');
    return value;
  }

  list(field: string, max: number): readonly Fields[] {
    const value = this.#take(field) ?? [];
    if (!Array.isArray(value) || value.length > max)
      throw this.wrong(field, `must be a list of at most ${max} objects`);
    return value.map((item, at) => new Fields(item, `${this.#place}: ${field}[${at}]`));
  }

  /** Call this after every known field was read. */
  end(): void {
    const [unknown] = this.#fields.keys();
    if (unknown !== undefined) throw this.wrong(unknown, 'is not a known field');
  }

  #take(field: string): unknown {
    const value = this.#fields.get(field);
    this.#fields.delete(field);
    return value;
  }
}
