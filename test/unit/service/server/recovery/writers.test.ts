/** Writers must try again until a restore is finished, and everybody else can work. */
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { reasonOf, securedCluster } from '../secured-cluster.js';

async function restored() {
  const cluster = await securedCluster({ writer: { role: 'ingest' }, bob: { role: 'operator' } });
  cluster.node.sessions.recoveryState = { phase: 'writersWait', inheritedUpTo: Infinity };
  return cluster;
}

it.each([
  ['StreamService/GetStream', { name: 'orders' }, 'STREAM_NOT_FOUND'],
  ['StreamService/CreateStream', { name: 'orders', validateOnly: true }, 'OK'],
  ['StreamService/ListStreams', {}, 'OK'],
  ['StreamService/WatchStreams', {}, 'OK'],
])('%s answers an operator at once, and the role ingest afterwards', async (method, request, answer) => {
  const { node, outcome } = await restored();
  expect(await outcome('writer', method, request)).toBe('SESSION_NOT_READY');
  expect(await outcome('bob', method, request)).toBe(answer);
  node.sessions.recoveryState = { phase: 'none', inheritedUpTo: 0 };
  expect(await outcome('writer', method, request)).toBe(answer);
});

it('a read for a writer is refused, whatever the role', async () => {
  const { outcome } = await restored();
  expect(await outcome('bob', 'StreamService/GetStream', { name: 'orders', forWriter: true })).toBe(
    'SESSION_NOT_READY',
  );
});

it('a create says that it does not own the objects of a lost stream', async () => {
  const { node, call } = await restored();
  const create = (name: string) => call('bob', 'StreamService/CreateStream', { name });
  expect(await create('orders')).toMatchObject({ note: expect.stringContaining('sexton audit') });
  node.sessions.recoveryState = { phase: 'none', inheritedUpTo: 0 };
  expect(await create('web')).toMatchObject({ note: '' });
});

it('the role ingest opens no pipeline', async () => {
  const { leader, bearer } = await restored();
  const errors = await once(leader.streams.mutateStreams(bearer('writer')).resume(), 'error');
  expect(errors.map(reasonOf)).toEqual(['SESSION_NOT_READY']);
});

it("no session opens, whatever the role, except one like the helper's", async () => {
  const { outcome, follower } = await restored();
  const open = (coversEarlier: boolean) =>
    outcome('bob', 'IngestService/OpenSession', { nodeId: 'a', coversEarlier }, follower);
  expect([await open(false), await open(true)]).toEqual(['SESSION_NOT_READY', 'OK']);
});
