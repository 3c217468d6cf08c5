/**
 * Keeps queries from reading dead streams. Pure. The node gets the same request for a stream that cannot exist, so that it checks
 * the login and words the answer itself. The answer then gets the name that the client has used.
 */
import { isObject } from '../../bucket-layout/json-pieces.js';
import { IMPOSSIBLE_NAME, parseJson } from '../node-answers.js';
import { tablesOf } from './sql-tables.js';

/** A call that reads the streams which its body names. */
export interface QueryCall {
  readonly path: string;
  /** The member of the body that names them. Parseable also accepts a list of values, in which this one comes first. */
  readonly member: string;
  readonly isSql?: true;
}

const CALLS: readonly QueryCall[] = [
  { path: 'api/v1/query', member: 'query', isSql: true },
  { path: 'api/v1/counts', member: 'stream' },
  { path: 'api/v1/query/context', member: 'dataset' },
  { path: 'api/prism/v1/dataset_stats', member: 'datasetName' },
];

/** `segments`: of the path, decoded. A proxy behind the gateway may drop empty ones. */
export function queryCallAt(
  method: string,
  segments: readonly (string | undefined)[],
): QueryCall | undefined {
  if (method !== 'POST') return undefined;
  const path = segments.filter((segment) => segment !== '').join('/');
  return CALLS.find((call) => call.path === path);
}

export interface MaskedQuery {
  /** The first dead stream that the request names. */
  readonly name: string;
  readonly body: string;
}

/** Undefined: the body names no dead stream, or is not valid, and must be passed on unchanged. */
export function maskQuery(
  { member, isSql }: QueryCall,
  body: string,
  isDead: (name: string) => boolean,
): MaskedQuery | undefined {
  const parsed = parseJson(body);
  const values = Array.isArray(parsed) ? (parsed as unknown[]) : undefined;
  const members = isObject(parsed) ? parsed : {};
  const value = values === undefined ? members[member] : values[0];
  if (typeof value !== 'string') return undefined;
  const name = (isSql ? [...tablesOf(value)] : [value]).find(isDead);
  if (name === undefined) return undefined;
  const mask = isSql ? `select * from "${IMPOSSIBLE_NAME}"` : IMPOSSIBLE_NAME;
  const masked = values === undefined ? { ...members, [member]: mask } : [mask, ...values.slice(1)];
  return { name, body: JSON.stringify(masked) };
}

export function unmaskAnswer({ name }: MaskedQuery, answer: string): string {
  return answer.replaceAll(IMPOSSIBLE_NAME, () => name);
}
