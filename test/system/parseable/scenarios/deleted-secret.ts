/**
 * Plants a secret in a stream of logs and in one of traces, deletes both, and searches the answers of every call that reads. The tools
 * come from Parseable's own list, so a new tool is searched too. Parseable does not list its routes: add a new one to `routesOf`.
 */
import { answerTo, basic, queryOf, type Call } from '../api-calls.js';
import type { Scenario, Stage } from '../stage.js';
import { UPLOAD_CYCLE_MS } from '../test-stream.js';
import { untilTrue } from '../waiting.js';

/** It is the value of a field, and the name of another. */
const SECRET = 'hunter2';
const TRACE_ID = '5b8efff798038103d269b633813fc60c';
const TOOL_CALL = 'prism/v1/llm/tools/call';
/** Parseable rounds the end of the window down to a minute, so a shorter one can exclude its own event. */
const CONTEXT_WINDOW = '1m';
/** The first version with tools. */
const TOOLS_SINCE_MAJOR = 3;
/** Parseable's own counters, which show a name but no content. */
const MAY_SHOW_NAMES = new Set(['v1/metrics']);

interface Tool {
  readonly name: string;
  readonly annotations: { readonly readOnlyHint: boolean };
  readonly inputSchema: { readonly properties: object; readonly required: readonly string[] };
}

interface Planted {
  readonly name: string;
  readonly telemetryType: 'logs' | 'traces';
  /** Of its first event. */
  readonly pTimestamp: string;
}

function range(): { startTime: string; endTime: string } {
  const timeIn = (minutes: number): string => new Date(Date.now() + minutes * 60_000).toISOString();
  return { startTime: timeIn(-60), endTime: timeIn(10) };
}

function routesOf({ name, pTimestamp }: Planted): readonly Call[] {
  const reads = (prefix: string, paths: string): Call[] =>
    paths.split(' ').map((path) => ['GET', `${prefix}/${path}`]);
  const dataset = { dataset: name, ...range() };
  return [
    ...reads('v1', 'about alerts alerts/list_tags cluster/info cluster/metrics dashboards filters logstream'),
    ...reads('v1', 'metrics roles targets user users'),
    ...reads(`v1/logstream/${name}`, 'info schema stats retention hottier'),
    ...reads('prism/v1', `home home/search?key=secret logstream/${name}/info otel_generator`),
    queryOf(`select * from "${name}"`),
    ['POST', 'v1/query?streaming=true&fields=true', { query: `select * from "${name}"`, ...range() }],
    [
      'POST',
      'v1/query/context',
      { dataset: name, pTimestamp, message: 'anchor', contextWindow: CONTEXT_WINDOW },
    ],
    ['POST', 'v1/counts', { stream: name, ...range(), conditions: { groupBy: ['message'] } }],
    ['POST', 'prism/v1/datasets', {}],
    ['POST', 'prism/v1/datasets', { streams: [name] }],
    ['POST', 'prism/v1/dataset_stats', { datasetName: name, ...range() }],
    ['POST', 'prism/v1/services/traces/list', dataset],
    ['POST', 'prism/v1/services/traces/detail', { ...dataset, traceId: TRACE_ID }],
  ];
}

/** Fails for an argument that it does not know, because that could name a stream in a new way. */
function toolCallsOf(stage: Stage, { name: tool, inputSchema }: Tool, planted: Planted): readonly Call[] {
  const { name, telemetryType, pTimestamp } = planted;
  const values: Readonly<Record<string, readonly unknown[]>> = {
    ...Object.fromEntries(Object.entries(range()).map(([member, time]) => [member, [time]])),
    dataset: [name],
    query: [`select p_timestamp, message from "${name}"`, 'secret'],
    telemetryType: [telemetryType],
    pTimestamp: [pTimestamp],
    message: ['anchor'],
    contextWindow: [CONTEXT_WINDOW],
    traceId: [TRACE_ID],
    selectedDataset: [undefined, name.toUpperCase()],
    contextDataset: [undefined, name],
    ...Object.fromEntries(
      'alert_id target_id dashboardId id userid name expression'.split(' ').map((other) => [other, ['x']]),
    ),
  };
  const members = Object.keys(inputSchema.properties);
  const unknown = members.filter(
    (member) =>
      !(member in values) && (inputSchema.required.includes(member) || /dataset|stream|sql/i.test(member)),
  );
  stage.must(unknown.length === 0, `the tool ${tool} has the new arguments ${unknown.join()}`);
  let all: object[] = [{}];
  for (const member of members)
    all = all.flatMap((some) => (values[member] ?? [undefined]).map((each) => ({ ...some, [member]: each })));
  return all.map((each) => ['POST', TOOL_CALL, { name: tool, arguments: each }]);
}

async function readingTools(stage: Stage, ask: (call: Call) => Promise<string>): Promise<readonly Tool[]> {
  if ((await stage.world.query.majorVersion()) < TOOLS_SINCE_MAJOR) return [];
  const { tools } = bodyOf(await ask(['GET', 'prism/v1/llm/tools/list'])) as { tools: readonly Tool[] };
  return tools.filter(({ annotations }) => annotations.readOnlyHint);
}

function bodyOf(answer: string): unknown {
  return JSON.parse(answer.slice('200 '.length));
}

function spans(): object {
  const nanos = `${Date.now()}000000`;
  const span = {
    traceId: TRACE_ID,
    spanId: 'eee19b7ec3c1b174',
    parentSpanId: '',
    name: SECRET,
    kind: 2,
    startTimeUnixNano: nanos,
    endTimeUnixNano: nanos,
    status: { code: 2 },
  };
  const resource = { attributes: [{ key: 'service.name', value: { stringValue: SECRET } }] };
  return { resourceSpans: [{ resource, scopeSpans: [{ scope: { name: 'test' }, spans: [span] }] }] };
}

async function run(stage: Stage): Promise<void> {
  const { gateway, deployment } = stage.world;
  const ask = (call: Call) => answerTo(gateway.node.url, call, basic(deployment.credentials));
  const streams = { logs: stage.stream('secret-logs'), traces: stage.stream('secret-traces') };
  const events = ['anchor', `error: ${SECRET}`].map((message) => ({ message, [SECRET]: 1 }));
  stage.must((await gateway.node.ingest(streams.logs.name, events)) === 200, 'the logs must be accepted');
  stage.must((await gateway.node.trace(streams.traces.name, spans())) === 200, 'the span must be accepted');

  const tools = await readingTools(stage, ask);
  const calls: (readonly [name: string, call: Call])[] = [];
  for (const telemetryType of ['logs', 'traces'] as const) {
    const { name } = streams[telemetryType];
    // The context of an event is found only after its upload.
    await untilTrue(`the events of ${name} are uploaded`, 2 * UPLOAD_CYCLE_MS, async () => {
      const [key] = await streams[telemetryType].dataKeys();
      return key !== undefined && (await stage.world.bucket.hasSnapshotSince(key));
    });
    await streams[telemetryType].untilCount(
      telemetryType === 'logs' ? events.length : 1,
      'before the delete',
    );
    const answer = await ask(queryOf(`select p_timestamp from "${name}"`));
    const [{ p_timestamp: time }] = bodyOf(answer) as [{ p_timestamp: string }];
    const planted = { name, telemetryType, pTimestamp: `${time}Z` };
    for (const call of [...routesOf(planted), ...tools.flatMap((tool) => toolCallsOf(stage, tool, planted))])
      calls.push([name, call]);
  }

  /** The routes and tools that show the secret, or a name that the caller has not given. */
  const showing = async (): Promise<ReadonlySet<string>> => {
    const found = new Set<string>();
    for (const [name, call] of calls) {
      const [, path, body] = call;
      const answer = await ask(call);
      const mayShowName = MAY_SHOW_NAMES.has(path) || JSON.stringify(call).includes(name);
      if (answer.includes(SECRET) || (answer.includes(name) && !mayShowName))
        found.add(path === TOOL_CALL ? (body as Tool).name : path.replace(name, 'NAME'));
    }
    return found;
  };
  const before = await showing();
  const expected = [
    ...['v1/query', 'v1/query/context', 'v1/counts', 'v1/logstream', 'v1/logstream/NAME/schema'],
    ...['prism/v1/services/traces/list', 'prism/v1/services/traces/detail'],
    ...(tools.length > 0
      ? ['query_sql', 'get_log_context', 'get_trace', 'list_datasets', 'resolve_dataset']
      : []),
  ];
  const blind = expected.filter((each) => !before.has(each));
  stage.must(blind.length === 0, `before the delete, the search must find the secret in ${blind.join(', ')}`);

  for (const stream of Object.values(streams)) {
    await stream.adopt();
    await stream.delete('1h');
    await untilTrue(`the gateway hides ${stream.name}`, UPLOAD_CYCLE_MS, async () => {
      return !(await gateway.node.holds(stream.name));
    });
  }
  const after = await showing();
  stage.must(after.size === 0, `a deleted stream shows in ${[...after].join(', ')}`);
  stage.note(
    `${calls.length} calls; ${before.size} routes and tools showed the streams, and none after the delete`,
  );
}

export function deletedSecret(kind: Scenario['kind']): Scenario {
  return {
    name: `deleted-secret-${kind}`,
    about: 'no route and no tool shows anything of a deleted stream',
    kind,
    turn: 'alone',
    run,
  };
}
