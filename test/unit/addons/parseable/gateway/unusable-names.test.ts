/** Parseable accepts a name outside ASCII, and cannot serve it. */
import { describe, expect, it } from 'vitest';
import { streamOf } from '../../../../support/parseable/fixtures.js';
import { EDITOR } from '../../../../support/parseable/parseable-model.js';
import { answerOf, call, fakeNode, gateway, untilReady, useGatewayWorld } from './world.js';

useGatewayWorld();

async function started(isDistributed: boolean) {
  const node = await fakeNode();
  const world = await gateway(isDistributed ? { ingest: [node.url], query: node.url } : { node: node.url });
  await untilReady(world);
  Object.assign(world.calls, { getStream: ({ name }: { name: string }) => answerOf(streamOf({ name })) });
  const send = (method: string, target: string, headers = {}) =>
    call(world.port, method, target, {
      headers: { authorization: EDITOR, ...headers },
      ...(method === 'POST' && { body: '{}' }),
    });
  return { node, send };
}

const pathOf = (name: string): string => `/api/v1/logstream/${encodeURIComponent(name)}`;

describe('a name outside ASCII', () => {
  it.each(['größe', '日志', 'a٣', 'e\u0301', '𝐀'])(
    'gets neither a create nor events beside a distributed Parseable: %s',
    async (name) => {
      const { node, send } = await started(true);
      const inHeader = Buffer.from(name).toString('latin1');
      const answers = [
        await send('PUT', pathOf(name)),
        await send('POST', pathOf(name)),
        await send('POST', '/api/v1/ingest', { 'x-p-stream': inHeader }),
        await send('POST', '/v1/logs', { 'x-p-stream': inHeader }),
        await send('POST', pathOf('web'), { 'x-p-tenant': inHeader }),
      ];
      for (const { status, body } of answers)
        expect([status, body]).toEqual([400, expect.stringContaining('outside ASCII')]);
      expect(node.requests).toEqual([]);
    },
  );

  it('can still be read there', async () => {
    const { node, send } = await started(true);
    node.create('größe');
    expect((await send('GET', `${pathOf('größe')}/info`)).status).toBe(200);
  });

  it('gets neither beside a standalone Parseable, even if the stream exists', async () => {
    const { node, send } = await started(false);
    node.create('größe');
    expect([
      (await send('PUT', pathOf('größe'))).status,
      (await send('POST', pathOf('größe'))).status,
    ]).toEqual([400, 400]);
  });

  it.each([true, false])('is the only name that is refused (distributed: %s)', async (isDistributed) => {
    const name = 'Web_2-b';
    const { node, send } = await started(isDistributed);
    expect([(await send('PUT', pathOf(name))).status, (await send('POST', pathOf(name))).status]).toEqual([
      200, 200,
    ]);
    expect(node.events).toHaveLength(1);
  });
});
