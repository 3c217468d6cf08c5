/** Pending suspensions and restorings, from the reports of the helper to the texts of the alarms. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { NodeKind } from '../../../../../src/service/catalog/types.js';
import type { SessionReport } from '../../../../../src/service/node/api/session-api.js';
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

async function open(nodeKind: NodeKind, host = 'node'): Promise<number> {
  const id = world.open({ coversEarlier: true, nodeKind, ttlMs: 600_000 }, `http://${host}:8000`);
  await world.clock.advance(1_000);
  await report(id);
  return id;
}

const report = (id: number, fields: Partial<SessionReport> = {}) =>
  world.keepAlive(id, 0, { holdsRevision: world.catalog.index, ...fields });
const alarms = () =>
  world.service.nodes
    .alarms()
    .flatMap(({ kind, message }) => (kind.startsWith('RETENTION_') ? `${kind}: ${message}` : []))
    .join('\n');
function pending(): readonly number[] {
  const { suspending, restoring } = world.service.retentions.pending();
  return [suspending, restoring];
}

async function reportFor(seconds: number, id: number, fields: Partial<SessionReport> = {}): Promise<void> {
  for (let second = 0; second < seconds; second += 10) {
    await world.clock.advance(10_000);
    await report(id, fields);
  }
}

describe('a hold', () => {
  it('is pending without an alarm until every node that runs a retention is confirmed', async () => {
    const [one, other] = [await open('QUERY', 'one'), await open('QUERY', 'other')];
    await open('INGEST');
    world.apply(hold('web'));
    await report(one, { safeHolds: [web] });
    expect([pending(), alarms()]).toEqual([[1, 0], '']);
    await report(other, { retentionProblem: 'web: answered 500' });
    expect(alarms()).toMatch(
      /^RETENTION_NOT_SUSPENDED.* 1 held stream on http:..other:8000 \(web: answered 500\)\./,
    );
    await report(other, { safeHolds: [web] });
    expect([pending(), alarms()]).toEqual([[0, 0], '']);
  });

  it('raises the alarm when it is overdue, but not for a younger one', async () => {
    const id = await open('STANDALONE');
    world.apply(hold('web'));
    await reportFor(170, id, { nodeFault: 'AWAY' });
    world.apply(hold('api'));
    expect(alarms()).toBe('');
    await reportFor(20, id, { nodeFault: 'AWAY' });
    expect(alarms()).toContain('spares 1 held stream on');
  });

  it('raises it at once if the helper is silent, whatever that has confirmed before', async () => {
    const id = await open('STANDALONE');
    world.apply(hold('web'));
    await report(id, { safeHolds: [web] });
    await world.clock.advance(30_000);
    expect(alarms()).toBe('');
    world.apply(hold('api'));
    expect(alarms()).toContain('1 held stream on http://node:8000 (the helper is silent)');
  });

  it('is a new subject of the alarm when it replaces another', async () => {
    const subjects = () =>
      world.service.nodes.alarms().find(({ kind }) => kind === 'RETENTION_NOT_SUSPENDED')?.subjects;
    const id = await open('STANDALONE');
    const retentionProblem = 'answered 500';
    world.apply(hold('web'));
    await report(id, { retentionProblem });
    expect(subjects()).toEqual([web]);
    world.apply(hold('api'));
    await report(id, { retentionProblem, safeHolds: [web] });
    expect(subjects()).toEqual([web + 1]);
  });

  it('is not confirmed by a report about an earlier hold', async () => {
    const id = await open('STANDALONE');
    world.apply(hold('web'));
    const holdsRevision = world.catalog.index;
    world.apply(release('web'));
    world.apply(hold('web'));
    await report(id, { safeHolds: [web], holdsRevision });
    expect(pending()).toEqual([1, 0]);
  });

  it('gives the helper time to report to a new leader', async () => {
    const id = await open('STANDALONE');
    world.apply(hold('web'));
    await report(id, { safeHolds: [web] });
    await world.lead();
    await world.clock.advance(1_000);
    expect([alarms(), world.service.retentions.of([web]).isComplete]).toEqual(['', false]);
    await world.clock.advance(30_000);
    expect(alarms()).toContain('1 held stream');
  });

  it('leaves nothing pending without such a node, and neither does its release', () => {
    world.apply(hold('web'));
    expect(world.service.retentions.of([web])).toMatchObject({ streams: [], isComplete: true });
    world.apply(release('web'));
    expect(pending()).toEqual([0, 0]);
  });
});

describe('a release', () => {
  async function released(): Promise<number> {
    const id = await open('STANDALONE');
    world.apply(hold('web'));
    await report(id, { safeHolds: [web] });
    world.apply(release('web'));
    return id;
  }

  it('is pending from its first moment until the helper has restored the retention', async () => {
    const id = await released();
    expect(pending()).toEqual([0, 1]);
    await reportFor(60, id, { unrestored: [web] });
    expect([pending(), alarms()]).toEqual([[0, 1], '']);
    await report(id);
    expect(pending()).toEqual([0, 0]);
  });

  it('raises its own alarm if it is overdue or cannot proceed, also under a new leader', async () => {
    const id = await released();
    await world.lead();
    await reportFor(10, id, { unrestored: [web], restoreProblem: 'web: all purges are paused' });
    expect(alarms()).toMatch(/^RETENTION_NOT_RESTORED.* 1 released stream .*all purges are paused/);
    await reportFor(180, id, { unrestored: [web] });
    expect(alarms()).toMatch(/^RETENTION_NOT_RESTORED/);
  });

  it('is named to a helper that has just started, and to one that follows', async () => {
    await released();
    const { retentions } = world.service;
    const streams = [{ stream: { name: 'web' }, isPending: true }];
    expect(retentions.changedAfter(0)).toMatchObject({ streams, isComplete: false });
    expect(retentions.changedAfter(world.catalog.index - 1)).toMatchObject({ streams, isComplete: true });
    const { revision } = retentions.changedAfter(0);
    world.apply(create('other'));
    expect(retentions.changedAfter(revision)).toMatchObject({ streams: [], isComplete: true });
  });
});
