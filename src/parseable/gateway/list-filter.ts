/** Removes dead streams from the lists of streams that Parseable's API and its console use. Pure. */
import { isObject } from '../../bucket-layout/json-pieces.js';
import { parseJson } from '../node-answers.js';

export interface StreamList {
  readonly method: string;
  readonly path: string;
  /** The member of the answer that holds the items. Absent: the answer itself. */
  readonly member?: string;
  /** The name of the stream that an item stands for, if any. */
  readonly streamOf: (item: Readonly<Record<string, unknown>>) => unknown;
}

const LISTS: readonly StreamList[] = [
  { method: 'GET', path: 'api/v1/logstream', streamOf: (item) => item['name'] },
  { method: 'GET', path: 'api/prism/v1/home', member: 'datasets', streamOf: (item) => item['title'] },
  {
    method: 'GET',
    path: 'api/prism/v1/home/search',
    member: 'resources',
    streamOf: (item) => (item['resource_type'] === 'DataSet' ? item['name'] : undefined),
  },
  { method: 'POST', path: 'api/prism/v1/datasets', streamOf: (item) => item['stream'] },
];

/** `segments`: of the path, decoded. Undefined: the answer to this request is not a list of streams. */
export function listAt(method: string, segments: readonly (string | undefined)[]): StreamList | undefined {
  // An encoded slash does not separate segments.
  const path = segments.map((segment) => encodeURIComponent(segment ?? '')).join('/');
  return LISTS.find((list) => list.method === method && list.path === path);
}

/** Undefined: the body has no dead stream or another form, and must be passed on unchanged. */
export function withoutDead(
  { member, streamOf }: StreamList,
  body: string,
  isDead: (name: string) => boolean,
): string | undefined {
  const parsed = parseJson(body);
  const outer = isObject(parsed) ? parsed : {};
  const items = member === undefined ? parsed : outer[member];
  if (!Array.isArray(items)) return undefined;
  const left = (items as unknown[]).filter((item) => {
    const name = isObject(item) ? streamOf(item) : undefined;
    return typeof name !== 'string' || !isDead(name);
  });
  if (left.length === items.length) return undefined;
  return JSON.stringify(member === undefined ? left : { ...outer, [member]: left });
}
