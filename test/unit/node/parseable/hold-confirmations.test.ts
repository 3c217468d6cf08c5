/** RETENTION_NOT_SUSPENDED, from the reports of the helper to the text of the alarm. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { NodeKind } from '../../../../src/catalog/types.js';
import { create, hold, RAISE_LEVEL, release } from '../../catalog/support/memory-catalog.js';
import { World } from '../leader/session-world.js';

let world: World;
let web: number;

beforeEach(async () => {
  world = new World();
  world.apply(RAISE_LEVEL);
  await world.lead();
  world.apply(create('web'));
  web = world.catalog.index;
  world.apply(create('api'));
});
afterEach(() => world.depose());

const open = (nodeKind: NodeKind, host = 'node') =>
  world.open({ coversEarlier: true, nodeKind }, `http://${host}:8000`);
const alarm = () =>
  world.service.nodes.alarms().find(({ kind }) => kind === 'RETENTION_NOT_SUSPENDED')?.message;

it('lasts from a hold until every node that runs a retention is confirmed', async () => {
  const [one, other] = [open('QUERY', 'one'), open('QUERY', 'other')];
  for (const id of [one, other, open('INGEST')]) await world.keepAlive(id, 0);
  expect(alarm()).toBeUndefined();
  world.apply(hold('web'));
  expect(alarm()).toContain('1 held stream on http://one:8000; 1 held stream on http://other:8000.');
  await world.keepAlive(one, 0, { safeHolds: [web] });
  await world.keepAlive(other, 0, { retentionProblem: 'web: answered 500' });
  expect(alarm()).toContain('spares 1 held stream on http://other:8000 (web: answered 500).');
  await world.keepAlive(other, 0, { safeHolds: [web] });
  expect(alarm()).toBeUndefined();
});

it('is raised for a new hold while the helper is silent, whatever it has confirmed before', async () => {
  world.apply(hold('web'));
  await world.keepAlive(open('STANDALONE'), 0, { safeHolds: [web, web] });
  world.apply(hold('api'));
  expect(alarm()).toContain('1 held stream');
  world.apply(release('web'));
  expect(alarm()).toContain('1 held stream');
  world.apply(release('api'));
  expect(alarm()).toBeUndefined();
});

it('gives the helper time to report to a new leader', async () => {
  world.apply(hold('web'));
  expect(alarm()).toBeUndefined();
  await world.keepAlive(open('STANDALONE'), 0, { safeHolds: [web] });
  await world.lead();
  expect(alarm()).toBeUndefined();
  await world.clock.advance(30_000);
  expect(alarm()).toContain('1 held stream');
});
