/** The calls to one node and the interpretation of its answers, against a server that produces faults on request. */
import { afterEach, describe, expect, it } from 'vitest';
import { HttpCaller } from '../../../../src/addons/parseable/http-call.js';
import {
  NodeProblem,
  ParseableNode,
  StreamProblem,
  type NodeKind,
} from '../../../../src/addons/parseable/parseable-node.js';
import { systemClock } from '../../../../src/shared/clock.js';
import { clearStream } from '../../../../src/service/gate/destruction-gate.js';
import { streamOf } from '../../../support/parseable/fixtures.js';
import { FakeParseable, type Fault } from '../../../support/parseable/fake-parseable.js';
import { USER, type Mode } from '../../../support/parseable/parseable-model.js';

const never = new AbortController().signal;
const ends: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

async function start(mode: Mode = 'Distributed (Ingest)'): Promise<FakeParseable> {
  const fake = await FakeParseable.start(mode);
  ends.push(() => fake.stop());
  return fake;
}

function nodeOf(fake: FakeParseable, kind: NodeKind = 'ingest', settings = {}): ParseableNode {
  const all = { credentials: USER, callTimeoutMs: 5_000, deploymentId: undefined, ...settings };
  const node = new ParseableNode(fake.url, kind, all, new HttpCaller({ clock: systemClock }));
  ends.push(() => node.close());
  return node;
}

async function identified(
  fake: FakeParseable,
  kind: NodeKind = 'ingest',
  settings = {},
): Promise<ParseableNode> {
  const node = nodeOf(fake, kind, settings);
  await node.identify(never);
  return node;
}

function cleared(name: string) {
  const stream = streamOf({ name, state: 'PURGING' });
  const facts = {
    target: stream,
    stream,
    isClusterPaused: false,
    isBucketInDoubt: false,
    knowledge: 'recent',
    ownsPrefix: true,
    occupant: 'none',
  } as const;
  const clearance = clearStream('forget', facts);
  if (typeof clearance === 'string') throw new Error(clearance);
  return [clearance, stream] as const;
}

describe('forgetting', () => {
  it('is acknowledged by 200, and by 404 when the node does not hold the stream', async () => {
    const fake = await start();
    const node = nodeOf(fake);
    fake.streams.add('web');
    expect(await node.forget(...cleared('web'), never)).toBe(true);
    expect(await node.forget(...cleared('web'), never)).toBe(false);
    expect(fake.deletes).toEqual(Array(2).fill('/api/v1/logstream/web/sync'));
  });

  it('on a query node is the delete that its users call', async () => {
    const fake = await start('Distributed (Query)');
    fake.streams.add('größe_1');
    expect(await nodeOf(fake, 'query').forget(...cleared('größe_1'), never)).toBe(true);
    expect(fake.deletes).toEqual(['/api/v1/logstream/gr%C3%B6%C3%9Fe_1']);
  });

  it('that fails on a standalone node advises against a restart', async () => {
    const fake = await start('Standalone');
    fake.poisoned.add('web');
    await expect(nodeOf(fake, 'standalone').forget(...cleared('web'), never)).rejects.toThrow(
      /^answered 500: cannot remove web\. .* do not restart Parseable.*#a-node-that-cannot-forget-a-stream$/,
    );
  });

  it('of one stream may fail without a failure of the whole node', async () => {
    const fake = await start();
    fake.poisoned.add('web');
    const forgetting = nodeOf(fake).forget(...cleared('web'), never);
    await expect(forgetting).rejects.toThrow(new StreamProblem('answered 500: cannot remove web'));
  });

  it.each([400, 404, 405, 409, 410, 418, 500, 502, 504])(
    'is not acknowledged by status %d',
    async (status) => {
      const fake = await start();
      fake.fault = { kind: 'status', status, body: '<html>no</html>' };
      const forgetting = nodeOf(fake).forget(...cleared('web'), never);
      await expect(forgetting).rejects.toThrow(new StreamProblem(`answered ${status}: <html>no</html>`));
    },
  );

  it.each([301, 302, 303, 307, 308])('follows no redirect (%d), even to a working server', async (status) => {
    const [fake, elsewhere] = [await start(), await start()];
    fake.fault = { kind: 'status', status, location: `${elsewhere.url}/api/v1/logstream/web/sync` };
    await expect(nodeOf(fake).forget(...cleared('web'), never)).rejects.toThrow(NodeProblem);
    expect(elsewhere.requests).toEqual([]);
  });

  const broken: readonly [string, Fault, RegExp][] = [
    [
      'a connection that breaks after the effect',
      { kind: 'reset-after-effect' },
      /ECONNRESET|socket hang up/,
    ],
    ['half an answer', { kind: 'half-answer' }, /connection broke|aborted/],
    ['an answer without end', { kind: 'flood' }, /larger than 65536 bytes/],
    ['refused credentials', { kind: 'status', status: 401 }, /refuses the credentials \(401\).*backslash/],
    ['a wrong password', { kind: 'status', status: 403 }, /refuses the credentials \(403\).*backslash/],
    [
      'a node that shuts down',
      { kind: 'status', status: 503, body: 'Server is shutting down' },
      /503: Server is/,
    ],
  ];
  it.each(broken)('is not acknowledged by %s', async (_what, fault, message) => {
    const fake = await start();
    const node = nodeOf(fake);
    fake.streams.add('web');
    fake.fault = fault;
    const error: unknown = await node.forget(...cleared('web'), never).catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(NodeProblem);
    expect((error as Error).message).toMatch(message);
  });

  it('can be repeated after a lost answer', async () => {
    const fake = await start();
    const node = nodeOf(fake);
    fake.streams.add('web');
    fake.fault = { kind: 'reset-after-effect' };
    await expect(node.forget(...cleared('web'), never)).rejects.toThrow(NodeProblem);
    fake.fault = { kind: 'none' };
    expect(await node.forget(...cleared('web'), never)).toBe(false);
  });

  it('waits no longer than the timeout', async () => {
    const fake = await start();
    fake.fault = { kind: 'hang' };
    const node = nodeOf(fake, 'ingest', { callTimeoutMs: 50 });
    await expect(node.forget(...cleared('web'), never)).rejects.toThrow('no answer in 50 ms');
  });

  it('ends with its signal', async () => {
    const fake = await start();
    fake.fault = { kind: 'hang' };
    const stop = new AbortController();
    const forgetting = nodeOf(fake).forget(...cleared('web'), stop.signal);
    stop.abort(new Error('enough'));
    await expect(forgetting).rejects.toThrow('enough');
  });

  it('sends the credentials nowhere else', async () => {
    const [fake, other] = [await start(), await start()];
    fake.fault = { kind: 'status', status: 307, location: `${other.url}/api/v1/logstream/web/sync` };
    await expect(nodeOf(fake).forget(...cleared('web'), never)).rejects.toThrow(/redirects to http/);
    expect(other.requests).toEqual([]);
  });

  it('does not repeat credentials that a node echoes', async () => {
    const fake = await start();
    const token = Buffer.from(`${USER.username}:${USER.password}`).toString('base64');
    fake.fault = { kind: 'status', status: 500, body: `you said Basic ${token} (${USER.password})` };
    const error: unknown = await nodeOf(fake)
      .forget(...cleared('web'), never)
      .catch((reason: unknown) => reason);
    expect((error as Error).message).toBe('answered 500: you said Basic *** (***)');
  });
});

describe('the streams of a node', () => {
  it('are found by their info, which makes a query node load them from the bucket, and no other node', async () => {
    const [ingest, query] = [await start(), await start('Distributed (Query)')];
    ingest.streams.add('web');
    for (const fake of [ingest, query]) fake.bucket.set('app/.stream/.stream.json', '0');
    const web = { tenant: '', name: 'web' };
    const app = { tenant: '', name: 'app' };
    const [ingestNode, queryNode] = [await identified(ingest), await identified(query, 'query')];
    const entry = { hasMetadata: true, createdMs: Date.parse('2020-01-01T00:00:00.123Z') };
    expect(await ingestNode.entryOf(web, never)).toEqual(entry);
    expect(await ingestNode.entryOf(app, never)).toBeUndefined();
    expect(await queryNode.entryOf(app, never)).toEqual(entry);
    expect(await queryNode.entryOf(web, never)).toBeUndefined();
    query.aboutFault = { kind: 'status', status: 404, body: 'default backend - 404' };
    await expect(queryNode.entryOf(web, never)).rejects.toThrow(StreamProblem);
    query.aboutFault = { kind: 'status', status: 500, body: 'no' };
    await expect(queryNode.entryOf(app, never)).rejects.toThrow(
      new StreamProblem('answered 500: no when asked for its info'),
    );
  });

  it('in the bucket are listed by a query node, only for the tenant of the credentials', async () => {
    const fake = await start('Distributed (Query)');
    const node = await identified(fake, 'query');
    fake.streams.add('stale');
    for (const key of [
      'web/.stream/.ingestor.1.stream.json',
      'acme/app/.stream/.stream.json',
      'late/a.parquet',
    ])
      fake.bucket.set(key, '0');
    expect(await node.listStreams('', never)).toEqual(['web']);
    await expect(node.listStreams('acme', never)).rejects.toThrow('has no tenants');
    fake.tenant = 'acme';
    const ofAcme = await identified(fake, 'query', { tenant: 'acme' });
    expect(await ofAcme.listStreams('acme', never)).toEqual(['app']);
    await expect(ofAcme.listStreams('', never)).rejects.toThrow("only the streams of --tenant 'acme'");
  });

  it.each<readonly [string, Fault]>([
    ['something else', { kind: 'status', status: 200, body: '{"name":"web"}' }],
    ['a stream without a name', { kind: 'status', status: 200, body: '[{"name":"web"},{}]' }],
    ['nothing', { kind: 'status', status: 404 }],
  ])('are unknown after a list of %s', async (_what, fault) => {
    const fake = await start('Distributed (Query)');
    const node = await identified(fake, 'query');
    fake.aboutFault = fault;
    await expect(node.listStreams('', never)).rejects.toThrow(NodeProblem);
  });
});

describe('the identity of a node', () => {
  it('is what the node reports', async () => {
    const fake = await start();
    fake.store = 'http://user:secret@minio:9000/logs';
    expect(await nodeOf(fake).identify(never)).toEqual({
      store: 'http://minio:9000/logs',
      mode: 'Distributed (Ingest)',
      deploymentId: fake.deploymentId,
      version: 'v2.9.5',
      hasHotTier: false,
    });
  });

  it.each<readonly [NodeKind, Mode, string]>([
    ['ingest', 'Distributed (Query)', '--query-node'],
    ['ingest', 'Standalone', '--standalone-node'],
    ['query', 'Standalone', '--standalone-node'],
    ['query', 'Distributed (Ingest)', '--ingest-node'],
    ['standalone', 'Distributed (Query)', '--query-node'],
  ])('must match its configured kind: as %s, %s is refused', async (kind, mode, flag) => {
    const fake = await start(mode);
    await expect(nodeOf(fake, kind).identify(never)).rejects.toThrow(
      `is not a node of the kind '${kind}': it says that its mode is ${mode}; name it in ${flag}`,
    );
  });

  it('must match the configured deployment', async () => {
    const fake = await start();
    const node = nodeOf(fake, 'ingest', { deploymentId: '01BX5ZZKBKACTAV9WEVGEMMVS0' });
    await expect(node.identify(never)).rejects.toThrow(/belongs to deployment 01ARZ3.*, not 01BX5/);
  });

  it.each<readonly [string, Fault]>([
    ['a page of something else', { kind: 'status', status: 200, body: '<html>welcome</html>' }],
    ['json of something else', { kind: 'status', status: 200, body: '[1]' }],
    ['a server that does not know the path', { kind: 'status', status: 404, body: 'not found' }],
  ])('is unknown after %s', async (_what, fault) => {
    const fake = await start();
    fake.aboutFault = fault;
    await expect(nodeOf(fake).identify(never)).rejects.toThrow(NodeProblem);
  });

  it('of all nodes is listed by a query node', async () => {
    const fake = await start('Distributed (Query)');
    fake.clusterInfo = [
      { domain_name: 'http://ingest-1:8000/', reachable: true, node_type: 'ingestor' },
      { node_type: 'ingestor' },
      'nonsense',
    ];
    expect(await nodeOf(fake, 'query').listNodes(never)).toEqual([
      { address: 'http://ingest-1:8000/', type: 'ingestor', isReachable: true },
      // Whoever asks must see that there is a node that it cannot know.
      { address: '', type: 'ingestor', isReachable: false },
      { address: '', type: '', isReachable: false },
    ]);
    fake.clusterInfo = { error: 'no' };
    await expect(nodeOf(fake, 'query').listNodes(never)).rejects.toThrow(NodeProblem);
  });
});
