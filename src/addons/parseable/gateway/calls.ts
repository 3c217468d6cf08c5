/**
 * Parseable's routes, and what each of them means to the gateway. Pure. A call that is missing here is forwarded unseen. The scenario
 * `deleted-secret` of `test:parseable` shows whether a release of Parseable has added one that reads a stream.
 */
import { withoutItems, withoutToolItems, type StreamList } from './list-filter.js';
import type { QueryCall, ToolCall } from './query-filter.js';

type Meaning =
  /** Events for the stream in the headers. `isJson`: they are plain JSON, and no message of OpenTelemetry. */
  | { readonly kind: 'events'; readonly isJson?: true }
  /** The stream in the path itself: its events, its create and its delete. */
  | { readonly kind: 'stream' }
  /** Something that belongs to the stream in the path. */
  | { readonly kind: 'detail' }
  | { readonly kind: 'list'; readonly list: StreamList }
  | { readonly kind: 'query'; readonly call: QueryCall }
  | { readonly kind: 'health' }
  | { readonly kind: 'own' }
  /** Concerns no stream, although its path looks so. */
  | { readonly kind: 'other' }
  /** Is no event, even if a client sets `X-P-Stream` on all of its requests. */
  | { readonly kind: 'queryNode' };

/** `method`: `*` is any. `path`: `*` is one segment, and `**` is any number of them at the end. */
type Row = readonly [method: string, path: string, meaning: Meaning];

/** Every tool that reads one stream has its name in `dataset`. */
const OTHER_TOOL: ToolCall = { names: ['dataset'] };
const TOOLS = new Map<string, ToolCall>([
  ['query_sql', { sql: ['query'] }],
  ['explain_query', { sql: ['query'] }],
  ['list_datasets', { list: withoutToolItems }],
  ['discover_datasets', { list: withoutToolItems }],
  ['resolve_dataset', { names: ['selectedDataset', 'contextDataset'], list: withoutToolItems }],
]);

const QUERY_NODE_SCOPES =
  'alert-target-policy alerts apikeys cluster correlation counts dashboards demodata filters internal llm o role roles targets user users';

/** The first row that matches counts. Events come first, because most requests are events. */
const ROWS: readonly Row[] = [
  ['*', 'api/v1/ingest', { kind: 'events', isJson: true }],
  ['*', 'v1/logs', { kind: 'events' }],
  ['*', 'v1/metrics', { kind: 'events' }],
  ['*', 'v1/traces', { kind: 'events' }],
  ['*', 'api/v1/logstream/*', { kind: 'stream' }],
  ['*', 'api/v1/logstream/schema/detect', { kind: 'other' }],
  ['*', 'api/v1/logstream/*/**', { kind: 'detail' }],
  ['*', 'api/prism/v1/logstream/*/**', { kind: 'detail' }],

  ['POST', 'api/v1/query', query({ sql: ['query'] })],
  ['POST', 'api/v1/query/context', query({ names: ['dataset'] })],
  ['POST', 'api/v1/counts', query({ names: ['stream'] })],
  ['POST', 'api/prism/v1/dataset_stats', query({ names: ['datasetName'] })],
  ['POST', 'api/prism/v1/services/traces/list', query({ names: ['dataset'] })],
  ['POST', 'api/prism/v1/services/traces/detail', query({ names: ['dataset'] })],
  ['POST', 'api/prism/v1/llm/tools/call', query({ toolNamed: (name) => TOOLS.get(name) ?? OTHER_TOOL })],

  ['GET', 'api/v1/logstream', list((item) => item['name'])],
  ['*', 'api/v1/logstream', { kind: 'other' }],
  ['GET', 'api/prism/v1/home', list((item) => item['title'], 'datasets')],
  [
    'GET',
    'api/prism/v1/home/search',
    list((item) => item['resource_type'] === 'DataSet' && item['name'], 'resources'),
  ],
  ['POST', 'api/prism/v1/datasets', list((item) => item['stream'])],

  ['GET', 'api/v1/liveness', { kind: 'health' }],
  ['HEAD', 'api/v1/liveness', { kind: 'health' }],
  ['OPTIONS', 'api/v1/liveness', { kind: 'health' }],
  ['GET', 'api/v1/readiness', { kind: 'health' }],
  ['HEAD', 'api/v1/readiness', { kind: 'health' }],
  ['OPTIONS', 'api/v1/readiness', { kind: 'health' }],
  ['*', 'sexton/**', { kind: 'own' }],

  ['*', 'api/prism/**', { kind: 'queryNode' }],
  ...QUERY_NODE_SCOPES.split(' ').map((scope): Row => ['*', `api/*/${scope}/**`, { kind: 'queryNode' }]),
];

function query(call: QueryCall): Meaning {
  return { kind: 'query', call };
}

function list(...form: Parameters<typeof withoutItems>): Meaning {
  return { kind: 'list', list: withoutItems(...form) };
}

export type Call = Meaning & {
  /** The segments of the path before its first wildcard. */
  readonly prefix: readonly string[];
};

const PATTERNS = ROWS.map(([method, path, meaning]) => {
  const parts = path.split('/');
  const wildcard = parts.findIndex((part) => part.startsWith('*'));
  const call: Call = { ...meaning, prefix: wildcard === -1 ? parts : parts.slice(0, wildcard) };
  const isOpen = parts.at(-1) === '**';
  return { method, parts: isOpen ? parts.slice(0, -1) : parts, isOpen, call };
});

export const CALLS: readonly Call[] = PATTERNS.map(({ call }) => call);

/** `segments`: of the path, decoded. */
export function callAt(method: string, segments: readonly (string | undefined)[]): Call | undefined {
  return PATTERNS.find(
    ({ method: wanted, parts, isOpen }) =>
      (wanted === '*' || wanted === method) &&
      (isOpen ? segments.length >= parts.length : segments.length === parts.length) &&
      parts.every((part, at) => part === '*' || part === segments[at]),
  )?.call;
}
