/** Throwaway streams through the gateway. The simulator has the races with holds. */
import { describe, expect, it } from 'vitest';
import { SextonError } from '../../../../../src/client/index.js';
import { EDITOR, WRITER } from '../../../../support/parseable/parseable-model.js';
import { call, fakeNode, gateway, notFound, untilReady, useGatewayWorld } from './world.js';

useGatewayWorld();

async function world(settings: Parameters<typeof gateway>[0] = {}) {
  const node = await fakeNode();
  const at = await gateway({ node: node.url, ...settings });
  await untilReady(at);
  at.catalog.throwawayPrefixes = ['test-'];
  const { adoptStream, listPurgesPage } = at.catalog.client;
  Object.assign(at.calls, {
    getStream: notFound,
    listStreams: async function* () {},
    adoptStream,
    listPurgesPage,
  });
  const send = async (method: string, name = 'test-a', authorization = EDITOR, body?: string) => {
    const headers = { authorization, 'content-type': 'application/json' };
    return (await call(at.port, method, `/api/v1/logstream/${name}`, { headers, ...(body && { body }) }))
      .status;
  };
  const exists = async () => (await send('GET', 'test-a/info')) === 200;
  return { node, at, send, exists };
}

it('passes the delete of the statistics only for an admin', async () => {
  const { node, at, send } = await world();
  node.create('pstats');
  Object.assign(at.calls, { adoptStream: () => Promise.resolve({ throwaway: true }) });
  node.isEditorAdmin = false;
  expect([await send('DELETE', 'pstats'), await send('GET', 'pstats/info')]).toEqual([403, 200]);
  node.isEditorAdmin = true;
  expect(await send('DELETE', 'pstats')).toBeLessThan(300);
  expect(await send('GET', 'pstats/info')).not.toBe(200);
});

describe('a throwaway stream', () => {
  it('is created and deleted in Parseable alone', async () => {
    const { at, send, exists } = await world();
    expect([await send('PUT'), await exists()]).toEqual([200, true]);
    expect(await send('DELETE')).toBeLessThan(300);
    expect(await exists()).toBe(false);
    expect([at.catalog.streams.size, at.link.writesInFlight]).toEqual([0, 0]);
  });

  it('stays for a caller who may not delete, and while all purges are paused', async () => {
    const { node, at, send, exists } = await world();
    node.create('test-a');
    expect(await send('DELETE', 'test-a', WRITER)).toBe(403);
    at.catalog.isPaused = true;
    expect([await send('DELETE'), await exists()]).toEqual([503, true]);
  });

  it.each([
    ['NO_LEADER', 503],
    ['STREAM_EXISTS', 503],
  ] as const)('stays if the catalog answers the last question with %s', async (reason, status) => {
    const { node, at, send, exists } = await world();
    node.create('test-a');
    const change = (calls: typeof at.calls) => Object.assign(at.calls, calls);
    change({
      listPurgesPage: (...args) => {
        change({ adoptStream: () => Promise.reject(new SextonError(reason, 'as ordered')) });
        return at.catalog.client.listPurgesPage(...args);
      },
    });
    expect([await send('DELETE'), await exists(), at.link.writesInFlight]).toEqual([status, true, 0]);
  });

  it('gets events through a gateway that refuses unknown streams', async () => {
    const { send } = await world({ unknownStreams: 'refuse' });
    expect(await send('PUT')).toBe(200);
    expect(await send('POST', 'test-a', EDITOR, '[{"n":1}]')).toBe(200);
    expect(await send('POST', 'typo', EDITOR, '[{"n":1}]')).toBe(404);
  });
});
