/** What the gateway shows of a deleted stream: nothing to a query, and nothing at all to a caller without a login. */
import type { OutgoingHttpHeaders } from 'node:http';
import { brotliCompressSync, deflateSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { IMPOSSIBLE_NAME } from '../../../../../src/addons/parseable/node-answers.js';
import { WRITER } from '../../../../support/parseable/parseable-model.js';
import { call, fakeNode, gateway, reasonOf, untilReady, useGatewayWorld } from './world.js';

useGatewayWorld();

const TOOL_CALL = '/api/prism/v1/llm/tools/call';
const LOGIN = { authorization: WRITER };

async function deployment() {
  const node = await fakeNode();
  for (const name of ['api', 'web', 'draining']) node.create(name);
  const world = await gateway({ node: node.url }, (catalog) => {
    catalog.change('DELETED', { name: 'web', state: 'DELETED', incarnation: 7 });
    catalog.drain('draining');
    catalog.purged('fenced', Date.now() + 3_600_000);
  });
  await untilReady(world);
  return { node, world };
}

describe('queries', () => {
  async function asking() {
    const { node, world } = await deployment();
    // The node repeats the body that it has got.
    node.handler = (request, response) => request.method === 'POST' && request.pipe(response) === response;
    const ask = (path: string, body: string | Buffer, headers: OutgoingHttpHeaders = {}) =>
      call(world.port, 'POST', path, { headers: { ...LOGIN, ...headers }, body });
    return { node, world, ask };
  }
  const JOIN = JSON.stringify({ query: 'select * from api join web on true', startTime: '1h' });
  const MASKED = JSON.stringify({ query: 'select 1 from "web"', startTime: '1h' });

  it.each([
    ['/api/v1/query?fields=true', { query: 'select 1 from "web"', startTime: '1h' }],
    ['/api/v1/%71uery', ['select 1 from "draining"', '1h', 'now']],
    ['/api/v1/counts', { stream: 'web' }],
    ['/api/v1/query/context', { dataset: 'web' }],
    ['/api/prism/v1/dataset_stats', { datasetName: 'web' }],
    ['/api/prism/v1/services/traces/list', { dataset: 'web' }],
    ['/api/prism/v1/services/traces/detail', { dataset: 'web' }],
    [TOOL_CALL, { name: 'query_sql', arguments: { query: 'select 1 from "web"' } }],
    [TOOL_CALL, { arguments: { dataset: 'web' }, name: 'a_later_tool' }],
    [TOOL_CALL, ['resolve_dataset', { query: 'errors from api', contextDataset: 'web' }]],
  ])('%s asks the node for a missing stream, and names the dead one in the answer', async (path, body) => {
    const { node, ask } = await asking();
    let received = '';
    node.handler = (request, response) =>
      request.method === 'POST' &&
      request.on('data', (chunk: Buffer) => (received += chunk.toString())).pipe(response) === response;
    expect((await ask(path, JSON.stringify(body))).body).toBe(JSON.stringify(body));
    expect(received).toBe(JSON.stringify(body).replace(/web|draining/, IMPOSSIBLE_NAME));
  });

  it.each([
    [{ 'transfer-encoding': 'chunked' }, JOIN],
    [{ expect: '100-continue' }, JOIN],
    [{}, JOIN.replace('web', '\\u0077eb' + ' '.repeat(200_000))],
    [{ 'content-encoding': 'gzip' }, gzipSync(JOIN)],
    [{ 'content-encoding': 'deflate' }, deflateSync(JOIN)],
    [{ 'content-encoding': 'br' }, brotliCompressSync(JOIN)],
    [{ 'content-encoding': 'ZSTD' }, zstdCompressSync(JOIN)],
    [{ 'content-encoding': 'UTF-8' }, JOIN],
  ])('reads a body with %j', async (headers, body) => {
    const { ask } = await asking();
    expect((await ask('/api/v1/query', body, headers)).body).toBe(MASKED);
  });

  it('removes dead streams from the answer of a tool', async () => {
    const { node, ask } = await asking();
    const answerOf = (...names: string[]): string => {
      const result = names.map((name) => ({ name }));
      const content = [{ type: 'text', text: JSON.stringify(result) }];
      return JSON.stringify({ content, structuredContent: { result }, isError: false });
    };
    node.handler = (request, response) =>
      request.method === 'POST' && response.end(answerOf('api', 'web')) === response;
    expect((await ask(TOOL_CALL, '{"name":"list_datasets"}')).body).toBe(answerOf('api'));
  });

  it('shows a caller without a login the same headers for a dead stream, however deep the body is', async () => {
    const { node, world } = await deployment();
    node.handler = ({ headers }, response) =>
      response.writeHead(401, { 'x-accepted': headers['accept-encoding'] ?? '' }).end() === response;
    for (const name of ['api', 'web']) {
      const body = `{"stream":"${name}","more":${'['.repeat(8_000)}${']'.repeat(8_000)}}`;
      const headers = { 'accept-encoding': 'gzip' };
      const answer = await call(world.port, 'POST', '/api/v1/counts', { headers, body });
      expect([answer.status, answer.headers['x-accepted']]).toEqual([401, 'gzip']);
    }
  });

  it('leaves other queries as they are, and shows the stream again after an undelete', async () => {
    const { world, ask } = await asking();
    for (const body of [
      '{ "query": "select web from api" }',
      '{"query":"select * from fenced"}',
      'query=up',
      '',
    ])
      expect((await ask('/api/v1/query', body)).body).toBe(body);
    await world.link.reached(world.catalog.change('UNDELETED', { name: 'web', state: 'ACTIVE' }), 60_000);
    expect((await ask('/api/v1/query', JOIN)).body).toBe(JOIN);
  });

  it.each([
    [413, {}, ' '.repeat(2_100_000)],
    [413, { 'content-encoding': 'gzip' }, gzipSync(' '.repeat(2_100_000))],
    [400, { 'content-encoding': 'gzip' }, JOIN],
    [413, { 'content-encoding': 'zstd' }, zstdCompressSync(' '.repeat(2_100_000))],
  ])('answers %d to a body that it cannot examine, with %j', async (status, headers, body) => {
    const { ask } = await asking();
    const answer = await ask('/api/v1/query', body, headers);
    expect([answer.status, reasonOf(answer)]).toEqual([status, 'INVALID_ARGUMENT']);
  });
});

describe.each([{}, { authorization: 'Basic d3Jvbmc6d3Jvbmc=' }])('a caller with %j', (login) => {
  it.each([
    ['POST', '/api/v1/ingest'],
    ['POST', '/api/v1/unknown'],
    ['POST', '/api/v1/logstream/NAME'],
    ['GET', '/api/v1/logstream/NAME/info'],
    ['GET', '/api/prism/v1/logstream/NAME/info'],
    ['PUT', '/api/v1/logstream/NAME'],
    ['PUT', '/api/v1/logstream/NAME/retention'],
    ['PUT', '/api/v1/logstream/NAME/hottier'],
    ['DELETE', '/api/v1/logstream/NAME'],
    ['POST', '/api/v1/counts'],
  ])('gets the answer of a live name to %s %s', async (method, path) => {
    const { node, world } = await deployment();
    const answers = [];
    for (const name of ['api', 'web', 'draining', 'fenced']) {
      const { status, body } = await call(world.port, method, path.replace('NAME', name), {
        headers: { ...login, 'x-p-stream': name },
        ...(method === 'GET' || method === 'DELETE' ? {} : { body: JSON.stringify({ stream: name }) }),
      });
      answers.push({ status, body });
    }
    expect([401, 403]).toContain(answers[0]?.status);
    expect(answers).toEqual(Array(4).fill(answers[0]));
    expect(node.events).toEqual([]);
    expect([...world.sessions.holders.values()].map((holder) => holder.problems())).toEqual([{}]);
  });
});

describe('a shipper, which may only send events', () => {
  it('gets 503 from the point of no return on, and nothing reaches the stream', async () => {
    const { node, world } = await deployment();
    node.handler = (request, response) =>
      request.method === 'GET' && response.writeHead(403).end() === response;
    const headers = { ...LOGIN, 'x-p-stream': 'draining' };
    const answer = await call(world.port, 'POST', '/api/v1/ingest', { headers, body: '[{}]' });
    expect([answer.status, reasonOf(answer)]).toEqual([503, 'STREAM_PURGING']);
    expect(node.events).toEqual([]);
  });

  it('does not cost a connection for each refusal', async () => {
    const { node, world } = await deployment();
    const ports = new Set<number | undefined>();
    node.handler = ({ socket }) => !ports.add(socket.remotePort);
    for (let sent = 0; sent < 3; sent++)
      await call(world.port, 'POST', '/api/v1/logstream/draining', { headers: LOGIN, body: '[{}]' });
    expect(ports.size).toBe(1);
  });

  it('learns of the purge although one ingest node has just died', async () => {
    const [dead, alive] = [await fakeNode(), await fakeNode()];
    const world = await gateway({ ingest: [dead.url, alive.url], query: alive.url }, (catalog) =>
      catalog.drain('web'),
    );
    await untilReady(world);
    await dead.stop();
    const post = () => call(world.port, 'POST', '/api/v1/logstream/web', { headers: LOGIN, body: '[{}]' });
    expect([reasonOf(await post()), reasonOf(await post())]).toEqual(['STREAM_PURGING', 'STREAM_PURGING']);
  });

  it('gets advice to retry while no node can check its login', async () => {
    const { node, world } = await deployment();
    await node.stop();
    const answer = await call(world.port, 'POST', '/api/v1/logstream/draining', {
      headers: LOGIN,
      body: '[{}]',
    });
    expect([answer.status, reasonOf(answer)]).toEqual([503, 'NODE_UNREACHABLE']);
  });
});
