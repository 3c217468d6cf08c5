/** A batch without events ends a Parseable node. The gateway answers it, and passes every other body on byte for byte. */
import { once } from 'node:events';
import http from 'node:http';
import { buffer } from 'node:stream/consumers';
import { brotliCompressSync, constants, deflateSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { EDITOR } from '../../../../support/parseable/parseable-model.js';
import { call, fakeNode, gateway, raw, until, untilReady, useGatewayWorld } from './world.js';
import type { GatewaySettings } from '../../../../../src/addons/parseable/gateway/options.js';

useGatewayWorld();

const INGEST = '/api/v1/ingest';
const HEADERS = { authorization: EDITOR, 'x-p-stream': 'web' };
const HEAD = `POST ${INGEST} HTTP/1.1\r\nhost: a\r\nauthorization: ${EDITOR}\r\nx-p-stream: web\r\n`;
const ENCODERS: Readonly<Record<string, (text: string) => Buffer>> = {
  identity: (text) => Buffer.from(text),
  gzip: gzipSync,
  GZIP: gzipSync,
  deflate: deflateSync,
  br: brotliCompressSync,
  zstd: zstdCompressSync,
  // Parseable reads a body in an unknown encoding as it is.
  other: (text) => Buffer.from(text),
};
const FRAMINGS = [{}, { 'transfer-encoding': 'chunked' }, { expect: '100-continue' }];

async function started(settings: Partial<GatewaySettings> = {}) {
  const node = await fakeNode();
  const bodies: Buffer[] = [];
  // The model answers requests without a body, which are the questions about the login.
  node.handler = (request, response) => {
    if (request.headers['content-length'] === '0') return false;
    buffer(request).then(
      (body) => response.writeHead(200).end(`stored ${bodies.push(body)}`),
      () => response.destroy(),
    );
    return true;
  };
  const world = await gateway({ node: node.url, ...settings });
  await untilReady(world);
  const post = (body: string | Buffer, more: http.OutgoingHttpHeaders = {}, target = INGEST) =>
    call(world.port, 'POST', target, { headers: { ...HEADERS, ...more }, body });
  return { world, bodies, post };
}

function firehose(...records: readonly string[]): string {
  return JSON.stringify({
    requestId: 'r',
    timestamp: 1,
    records: records.map((each) => ({ data: btoa(each) })),
  });
}

describe('a batch without events', () => {
  it.each(Object.entries(ENCODERS))('gets 200 and reaches no node: %s', async (encoding, encode) => {
    const { bodies, post } = await started();
    for (const target of [INGEST, '/api/v1/logstream/web'])
      for (const framing of FRAMINGS)
        for (const text of ['[]', ' [\r\n\t]\n', '[[]]', '[[], [[], []]]', `[${' '.repeat(510)}]`]) {
          const answer = await post(encode(text), { 'content-encoding': encoding, ...framing }, target);
          expect([answer.status, answer.body]).toEqual([200, '']);
        }
    expect(bodies).toEqual([]);
  });

  it('is recognised although its compressor was only flushed', async () => {
    const { bodies, post } = await started();
    const flushed = {
      deflate: deflateSync('[]', { finishFlush: constants.Z_SYNC_FLUSH }),
      br: brotliCompressSync('[]', { finishFlush: constants.BROTLI_OPERATION_FLUSH }),
      zstd: zstdCompressSync('[]', { finishFlush: constants.ZSTD_e_flush }),
    };
    for (const [encoding, body] of Object.entries(flushed))
      expect((await post(body, { 'content-encoding': encoding })).status).toBe(200);
    expect(bodies).toEqual([]);
  });

  it('is recognised in chunks that follow 100 Continue', async () => {
    const { world, bodies } = await started();
    const headers = { ...HEADERS, expect: '100-continue' };
    const sent = http.request({
      port: world.port,
      method: 'POST',
      path: INGEST,
      host: '127.0.0.1',
      headers,
      agent: false,
    });
    await once(sent, 'continue');
    sent.write('[');
    sent.write(' ');
    sent.end(']');
    const [answer] = (await once(sent, 'response')) as [http.IncomingMessage];
    expect([answer.resume().statusCode, bodies]).toEqual([200, []]);
  });

  it.each([
    { 'x-p-log-source': 'Kinesis' },
    { 'x-amz-firehose-common-attributes': '{"commonAttributes":{"X-P-Stream":"web"}}' },
  ])('is recognised in a message of Firehose: %j', async (headers) => {
    const { bodies, post } = await started();
    for (const body of [firehose(), firehose('[]', '[[]]')])
      expect((await post(body, headers)).status).toBe(200);
    await post(gzipSync(firehose('[]')), { ...headers, 'content-encoding': 'gzip' });
    expect(bodies).toEqual([]);
    await post(firehose('[]', '{"n":1}'), headers);
    expect(bodies).toHaveLength(1);
  });

  it("gets Parseable's refusal without a valid login", async () => {
    const { world, bodies, post } = await started();
    const anonymous = await call(world.port, 'POST', INGEST, {
      headers: { 'x-p-stream': 'web' },
      body: '[]',
    });
    const wrong = await post('[]', { authorization: 'Basic d3Jvbmc=' });
    expect([anonymous.status, wrong.status, bodies]).toEqual([401, 403, []]);
  });

  it('does not count as events for a deleted stream', async () => {
    const { world, post } = await started();
    world.catalog.change('DELETED', { name: 'web', state: 'DELETED' });
    await until(() => world.link.knowledge().hasDead);
    expect((await post('[]')).status).toBe(200);
    const knowledge = world.link.knowledge();
    expect(knowledge.hasRecordedEvents(knowledge.stateOf({ tenant: '', name: 'web' })!)).toBe(false);
  });
});

describe('any other request', () => {
  it.each(Object.entries(ENCODERS))('reaches the node unchanged: %s', async (encoding, encode) => {
    const { bodies, post } = await started();
    const texts = [
      '{}',
      '[{}]',
      '[[],{"n":1}]',
      '{"a":[]}',
      firehose(),
      '[',
      '[,]',
      '[][]',
      ' ',
      `[${' '.repeat(5_000)}{}]`,
    ];
    const expected = FRAMINGS.flatMap(() => texts.map((text) => encode(text)));
    for (const framing of FRAMINGS)
      for (const text of texts) await post(encode(text), { 'content-encoding': encoding, ...framing });
    expect(bodies).toEqual(expected);
  });

  it.each([
    ['/v1/logs', {}],
    ['/api/v1/later', {}],
    [INGEST, { 'content-encoding': 'gzip' }],
    [INGEST, { 'x-p-stream': '..' }],
    [INGEST, { 'x-p-stream': '' }],
  ])(
    'is left to Parseable, which refuses it or takes no plain JSON there: %s %j',
    async (target, headers) => {
      const { post } = await started();
      expect((await post('[]', headers, target)).body).toBe('stored 1');
    },
  );

  it('keeps the chunks that the gateway has looked at, and also may have none', async () => {
    const { world, bodies } = await started();
    for (const chunks of ['1\r\n[\r\n1\r\n \r\n2\r\n{}\r\n1\r\n]\r\n', ''])
      await raw(
        world.port,
        `${HEAD}connection: close\r\ntransfer-encoding: chunked\r\n\r\n${chunks}0\r\n\r\n`,
      );
    expect(bodies.map(String).filter((body) => body !== '')).toEqual(['[ {}]']);
  });

  it('leaves its connection usable if it is refused after the look', async () => {
    const { world } = await started();
    world.catalog.change('DELETED', { name: 'web', state: 'DELETED' });
    await until(() => world.link.knowledge().hasDead);
    const large = `10000\r\n${'{'.repeat(65_536)}\r\n`.repeat(16);
    const denied = `POST ${INGEST} HTTP/1.1\r\nhost: a\r\nx-p-stream: web\r\ntransfer-encoding: chunked\r\n\r\n${large}0\r\n\r\n`;
    const answers = await raw(
      world.port,
      `${denied}GET /sexton/livez HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n`,
    );
    expect(answers.match(/HTTP\/1.1 \d+/g)).toEqual(['HTTP/1.1 401', 'HTTP/1.1 200']);
  });

  it('gets 503 if it stops before it shows an event', async () => {
    const { world, bodies } = await started({ writeTimeoutMs: 20 });
    const sent = http.request(`http://127.0.0.1:${world.port}${INGEST}`, {
      method: 'POST',
      headers: HEADERS,
    });
    sent.write('[');
    const [answer] = (await once(sent, 'response')) as [http.IncomingMessage];
    sent.destroy();
    expect([answer.statusCode, bodies]).toEqual([503, []]);
  });
});
