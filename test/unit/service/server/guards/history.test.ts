/** ListHistory over gRPC: its pages, the limits of the caller, and the end of a history. */
import { expect, it } from 'vitest';
import { RECEIPT_RETENTION_MS_DEFAULT } from '../../../../../src/service/catalog/limits.js';
import { failure } from '../../../../support/grpc-fixture.js';
import { securedCluster } from '../secured-cluster.js';

const PRINCIPALS = { root: { role: 'admin' }, acme: { role: 'reader', tenants: ['acme'] } };
const METHOD = 'StorageService/ListHistory';

async function withForgottenStream() {
  const cluster = await securedCluster(PRINCIPALS);
  const { incarnation } = cluster.create('acme', 'web');
  cluster.purge('acme', 'web', 'bob');
  cluster.node.apply({ kind: 'forgetStream', incarnation });
  return { ...cluster, incarnation };
}

it('lists the incarnations of exactly one name in pages, also a forgotten one', async () => {
  const { call, create, purge, incarnation: forgotten } = await withForgottenStream();
  const purged = create('acme', 'web').incarnation;
  purge('acme', 'web', 'ci');
  const active = create('acme', 'web').incarnation;
  create('acme', 'web-2');
  const target = { tenant: 'acme', name: 'web' };
  const list = async (fields: object) => {
    const { histories, nextPageToken } = await call('acme', METHOD, { target, ...fields });
    const shown = histories.map(({ incarnation, decisions }) => [
      incarnation,
      ...decisions.map(({ decidedBy }) => decidedBy),
    ]);
    return { shown, pageToken: nextPageToken };
  };
  const { shown, pageToken } = await list({ pageSize: 2 });
  expect(shown).toEqual([
    [forgotten, 'bob'],
    [purged, 'ci'],
  ]);
  expect(await list({ pageToken })).toEqual({ shown: [[active]], pageToken: '' });
  expect((await list({ target: { ...target, incarnation: purged } })).shown).toEqual([[purged, 'ci']]);
  expect((await failure(list({ pageToken, target: { ...target, name: 'web-2' } }))).fields).toEqual([
    'page_token',
  ]);
});

it("keeps to the caller's limits, also for the incarnation of another stream", async () => {
  const { outcome, create } = await withForgottenStream();
  const { incarnation } = create('globex', 'web');
  const outcomes = [
    { tenant: 'globex', name: 'web' },
    undefined,
    { tenant: 'acme', name: 'web', incarnation },
  ].map((target) => outcome('acme', METHOD, { target }));
  expect(await Promise.all(outcomes)).toEqual(['PERMISSION_DENIED', 'PERMISSION_DENIED', 'STREAM_NOT_FOUND']);
  expect(await outcome('root', METHOD, {})).toBe('OK');
});

it('refuses a target without a name, which must not stand for the cluster', async () => {
  const { call } = await securedCluster(PRINCIPALS);
  expect((await failure(call('root', METHOD, { target: {} }))).fields).toEqual(['target.name']);
});

it('hides the history of a forgotten stream once its receipt has expired', async () => {
  const { node } = await withForgottenStream();
  const query = { stream: { tenant: 'acme', name: 'web', incarnation: undefined }, pageSize: 10 };
  const countAfter = async (ms: number) =>
    (await node.reads.history(query, node.clock.wallMs() + ms)).histories.length;
  expect([await countAfter(0), await countAfter(RECEIPT_RETENTION_MS_DEFAULT + 1_000)]).toEqual([1, 0]);
});
