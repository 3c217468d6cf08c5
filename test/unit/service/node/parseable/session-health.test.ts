import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { markOutdated } from '../../../../../src/service/catalog/cluster/recovery.js';
import type { SessionReport } from '../../../../../src/service/node/api/session-api.js';
import { IDLE_PURGES, type StalledWork } from '../../../../../src/service/purge/purge-status.js';
import { RAISE_LEVEL } from '../../catalog/support/memory-catalog.js';
import { World } from '../leader/session-world.js';

const NODE = 'http://ingest-1:8000';
let world: World;

beforeEach(async () => {
  world = new World();
  await world.lead();
});
afterEach(() => world.depose());

it('knows that Parseable is served from the session of a helper, even a silent one', async () => {
  world.open({}, 'writer');
  expect(world.service.nodes.servesParseable()).toBe(false);
  world.open({ coversEarlier: true }, NODE);
  await world.lead();
  expect(world.service.nodes.servesParseable()).toBe(true);
});

describe('objections', () => {
  it('last until the helper has reported to this leader that it has none', async () => {
    const stream = world.deleted('web');
    const id = world.open({ coversEarlier: true }, NODE);
    expect(world.service.objectionTo(stream)).toContain(`waits for a report of the helper about ${NODE}`);
    expect(world.mayProceed(stream)).toBe(false);
    await world.keepAlive(id, 0, { renewOnly: true, objection: 'another store' });
    expect([world.service.objectionTo(stream), world.freed]).toEqual(['another store', []]);
    await world.keepAlive(id, 0);
    expect([world.service.objectionTo(stream), world.freed]).toEqual([undefined, ['(any)']]);
    await world.lead();
    expect(world.service.objectionTo(stream)).toContain('waits for a report');
  });

  it('begin again when the helper has been silent for 30 s', async () => {
    const stream = world.deleted('web');
    const id = world.open({ coversEarlier: true }, NODE);
    await world.keepAlive(id, 0);
    await world.clock.advance(29_000);
    expect(world.service.objectionTo(stream)).toBeUndefined();
    await world.clock.advance(1_000);
    expect(world.mayProceed(stream)).toBe(false);
    expect(world.service.objectionTo(stream)).toContain('waits for a report');
    await world.keepAlive(id, 0);
    expect([world.service.objectionTo(stream), world.freed]).toEqual([undefined, ['(any)']]);
  });

  it.each([
    ['INGEST', true],
    ['STANDALONE', true],
    [undefined, true],
    ['QUERY', false],
  ] as const)('are made for a node of the kind %s that is down: %s', async (nodeKind, objects) => {
    await world.keepAlive(world.open({ coversEarlier: true, nodeKind }, NODE), 0, { nodeDown: true });
    expect(world.service.objectionTo(world.draining('web'))).toBe(objects ? `${NODE} is down` : undefined);
  });

  it('end with the session', async () => {
    const stream = world.deleted('web');
    const sessionId = world.open({ coversEarlier: true }, NODE);
    await world.keepAlive(sessionId, 0, { objection: 'another store' });
    expect(world.mayProceed(stream)).toBe(false);
    expect(world.service.objectionTo(stream)).toBe('another store');
    world.apply({ kind: 'closeSession', sessionId, settled: false });
    expect([world.service.objectionTo(stream), world.freed]).toEqual([undefined, ['(any)']]);
  });

  it('concern only the streams of the session, and are not assumed of other programs', async () => {
    const [web, api] = [world.draining('web'), world.draining('api')];
    const id = world.open({ coversEarlier: true, by: 'team', scope: { namePrefixes: ['web'] } });
    expect(world.service.objectionTo(web)).toBeUndefined();
    await world.keepAlive(id, 0, { objection: 'not now', scope: { namePrefixes: ['web'] } });
    expect([web, api].map((stream) => world.service.objectionTo(stream))).toEqual(['not now', undefined]);
  });
});

describe('alarms', () => {
  const HELPER = { coversEarlier: true, ttlMs: 120_000, uploadDeadlineMs: 1_000 };
  const alarms = (stalled: StalledWork[] = []) =>
    [
      ...world.service.nodes.alarms(),
      ...world.service.overdueAlarms({ ...IDLE_PURGES, stopKind: undefined, stalled }),
    ].map(({ kind, message }) => `${kind}: ${message}`);

  async function reportFor(ms: number, id: number, revision = 0, fields: Partial<SessionReport> = {}) {
    for (let passedMs = 0; passedMs < ms; passedMs += 10_000) {
      await world.clock.advance(10_000);
      await world.keepAlive(id, revision, fields);
    }
  }

  it('offer no release of an unreported node while the query node, which would list it, is down', async () => {
    world.open(HELPER, NODE);
    const query = world.open({ ...HELPER, nodeKind: 'QUERY' }, 'http://query');
    await reportFor(40_000, query, 0, { nodeDown: true });
    expect(alarms()[1]).toMatch(/^HELPER_GONE: the helper does not report for/);
    expect(alarms()[1]).not.toContain('release');
    await world.keepAlive(query, 0);
    expect(alarms()).toEqual([expect.stringContaining('release URL')]);
  });

  it('name the problem of a node although no purge waits, and end with it', async () => {
    const id = world.open(HELPER, NODE);
    await world.keepAlive(id, 0, {
      nodeDown: true,
      nodeFault: 'REFUSES_HELPER',
      nodeProblem: `${NODE}: refuses the credentials`,
    });
    expect(alarms()).toEqual([expect.stringMatching(/^INGEST_NODE_DOWN: \S+ refuses the credentials\./)]);
    expect(alarms().join()).not.toContain('release');
    await world.keepAlive(id, 0);
    expect(alarms()).toEqual([]);
  });

  it('name a node that the helper has left out, until it is released', async () => {
    const [kept, sessionId] = [world.open(HELPER, 'http://kept'), world.open(HELPER, NODE)];
    await reportFor(30_000, kept);
    expect(alarms()).toEqual([
      expect.stringMatching(`reports for ${NODE}, .* 'sexton parseable release URL'`),
    ]);
    world.apply({ kind: 'closeSession', sessionId, settled: false });
    expect(alarms()).toEqual([]);
  });

  it('print one command that retires the helper of many nodes', async () => {
    const nodes = Array.from({ length: 8 }, (_, at) => `http://ingest-${at}:8000`);
    for (const node of [...nodes, 'http://[::1]:8000']) world.open(HELPER, node);
    await world.clock.advance(31_000);
    expect(alarms().join()).toContain(`\`sexton parseable release 'http://[::1]:8000' ${nodes.join(' ')}\``);
  });

  it('show a helper that is gone under every leader, until it is back', async () => {
    world.apply(RAISE_LEVEL);
    const id = world.open({ ...HELPER, ttlMs: 40_000 }, NODE);
    await world.clock.advance(31_000);
    expect(alarms()).toEqual([expect.stringMatching(/^HELPER_GONE: .* 30 s, and purges wait/)]);
    await world.clock.advance(60_000);
    expect(world.proposed).toMatchObject([{ kind: 'recordAbsences' }]);
    await world.lead();
    expect(alarms()).toEqual([expect.stringMatching(/^HELPER_GONE: .* purges wait/)]);
    await reportFor(10_000, id);
    await world.clock.advance(1_000);
    await world.lead();
    expect(alarms()).toEqual([]);
  });

  it('show a node that is down under a new leader, before any report', async () => {
    world.apply(RAISE_LEVEL);
    const id = world.open(HELPER, NODE);
    await reportFor(20_000, id, 0, { nodeDown: true });
    await world.lead();
    expect(alarms()).toEqual([expect.stringContaining(`INGEST_NODE_DOWN: ${NODE}`)]);
    await world.keepAlive(id, 0);
    expect(alarms()).toEqual([]);
  });

  it.each([true, false])(
    'blame a gateway only for its silence after a restore (status read: %s)',
    async (isRead) => {
      world.apply(RAISE_LEVEL);
      const id = world.open({ nodeKind: 'GATEWAY' });
      await world.keepAlive(id, id);
      const outdated = markOutdated('a backup is newer');
      world.apply(outdated);
      await world.clock.advance(120_000);
      expect(isRead ? alarms() : []).toEqual([]);
      world.apply({ ...outdated, paused: false, isOutdated: undefined, reason: undefined });
      expect(alarms()).toEqual([]);
      await world.clock.advance(31_000);
      expect(alarms()).toEqual([expect.stringMatching(/^GATEWAY_GONE/)]);
    },
  );

  it('show a gateway that reaches no ingest node, until it reaches one', async () => {
    const id = world.open({ nodeKind: 'GATEWAY' }, 'front');
    await world.keepAlive(id, id, { nodeProblem: 'refused' });
    expect(alarms()).toEqual(['INGEST_NODE_DOWN: refused', 'GATEWAY_WITHOUT_NODES: refused']);
    await world.keepAlive(id, id);
    expect(alarms()).toEqual([]);
  });

  it("do not repeat a gateway's report in the alarm about a node", async () => {
    world.apply(RAISE_LEVEL);
    await reportFor(20_000, world.open(HELPER, NODE), 0, { nodeDown: true });
    const id = world.open({ nodeKind: 'GATEWAY' }, 'front');
    await world.keepAlive(id, id, { nodeProblem: 'refused' });
    expect(alarms()).toEqual([
      expect.not.stringContaining('refused'),
      expect.stringMatching(/^GATEWAY_WITHOUT_NODES.*refused/),
    ]);
  });

  it('show a missing gateway under every leader, until it is released', async () => {
    world.apply(RAISE_LEVEL);
    const id = world.open({ nodeKind: 'GATEWAY' });
    await world.keepAlive(id, id);
    await world.clock.advance(120_000);
    await world.lead();
    expect(alarms()).toEqual([expect.stringMatching(/^GATEWAY_GONE: .* 'sexton parseable release gateway'/)]);
    await world.service.releases.releaseGateways();
    await world.lead();
    await world.clock.advance(31_000);
    expect(alarms()).toEqual([]);
  });

  it('explain an objection that has no alarm of its own after a minute', async () => {
    const id = world.open(HELPER, NODE);
    world.mayProceed(world.deleted('web'));
    await reportFor(50_000, id, 0, { objection: 'an upgrade' });
    expect(alarms()).toEqual([]);
    await reportFor(20_000, id, 0, { objection: 'an upgrade' });
    expect(alarms()).toEqual([
      `PURGE_OVERDUE: the purge of web has waited at least 1 min for ${NODE}: an upgrade`,
    ]);
  });

  it('do not time a wait that only the status has asked about', async () => {
    const id = world.open(HELPER, NODE);
    expect(world.service.objectionTo(world.deleted('web'))).toBeDefined();
    await reportFor(70_000, id, 0, { objection: 'an upgrade' });
    expect(alarms()).toEqual([]);
  });

  it('name a wait once, and by its node as soon as that is late', async () => {
    const id = world.open(HELPER, NODE);
    const stream = world.draining('web');
    const stalled = [{ stream, idleMs: 3_600_000, waitsForNodes: true, lastError: undefined }];
    world.mayProceed(stream);
    expect([world.service.hasAlarm(), ...alarms(stalled)]).toEqual([
      false,
      expect.stringContaining('no progress for 60 min'),
    ]);
    await reportFor(70_000, id);
    expect([world.service.hasAlarm(), ...alarms()]).toEqual([
      true,
      expect.stringContaining(`1 min for ${NODE}`),
    ]);
    expect(alarms(stalled)).toEqual(alarms());
    expect(world.service.overdueAlarms({ ...IDLE_PURGES, stopKind: 'paused', stalled })).toEqual([]);
  });

  it('show that the last gateway is gone, however it has ended', async () => {
    const [one, two] = [world.open({}, 'gateway a'), world.open({}, 'gateway b')];
    world.apply({ kind: 'closeSession', sessionId: one, settled: true });
    await reportFor(30_000, two, two);
    expect(alarms()).toEqual([]);
    world.apply({ kind: 'closeSession', sessionId: two, settled: true });
    await world.clock.advance(31_000);
    expect(alarms()).toEqual([expect.stringMatching(/^GATEWAY_GONE/)]);
  });

  it('mark the node that is down among those that must drain, and name it first', async () => {
    const [up, down] = [world.open(HELPER, 'http://up'), world.open(HELPER, NODE)];
    const web = world.draining('web');
    for (const id of [up, down]) await world.keepAlive(id, 0);
    expect(world.service.waitingFor(web)).toMatchObject({ count: 2, silentNodeIds: [] });
    await world.keepAlive(down, 0, { nodeDown: true });
    expect(world.service.waitingFor(web)).toMatchObject({
      nodeIds: [NODE, 'http://up'],
      silentNodeIds: [NODE],
    });
  });

  it('mark the node that is down among those that must confirm, and name it first', async () => {
    const ingest = world.open({ ...HELPER, nodeKind: 'INGEST' }, 'ingest');
    const query = world.open({ ...HELPER, nodeKind: 'QUERY' }, 'query');
    const web = world.draining('web');
    const emptied = { revision: world.catalog.index, countsExact: true };
    const waiting = () =>
      world.service.waitingFor({ ...web, purge: { ...web.purge, phase: 'RUNNING', emptied } });
    for (const id of [ingest, query]) await world.keepAlive(id, 0);
    expect(waiting()).toMatchObject({ nodeIds: ['ingest', 'query'], silentNodeIds: [] });
    await world.keepAlive(query, 0, { nodeDown: true });
    expect(waiting()).toMatchObject({ nodeIds: ['query', 'ingest'], silentNodeIds: ['query'] });
  });

  it('give the cause of an overdue purge, which delays no other and cannot be discarded', async () => {
    const id = world.open({ ...HELPER, uploadDeadlineMs: 300_000 }, NODE);
    const [web, api] = [world.draining('web'), world.draining('api')];
    const discarding = { ...web, purge: { ...web.purge, discardNewWrites: true } };
    const revision = world.catalog.index;
    const named = { incarnation: web.incarnation, lastSeenTimeMs: 0, isUndrained: true };
    const failing = { takenUp: [{ ...named, problem: 'answered 500' }] };
    await world.keepAlive(id, revision, failing);
    expect([discarding, api].map((stream) => world.mayProceed(stream))).toEqual([false, true]);
    expect(world.service.waitingFor(web)).toMatchObject({ count: 1, nodeIds: [NODE], takenUp: [] });
    await reportFor(50_000, id, revision, failing);
    expect([alarms(), world.service.totals().stillSentTo]).toEqual([[], []]);
    await reportFor(10_000, id, revision, failing);
    expect(alarms()).toEqual([
      `PURGE_OVERDUE: the purge of web has waited at least 1 min for ${NODE}: answered 500`,
    ]);
    await world.keepAlive(id, revision, { takenUp: [named] });
    expect(alarms()).toEqual([]);
    await world.keepAlive(id, revision, { takenUp: [{ ...named, isUndrained: false }] });
    expect(world.freed).toEqual(['web']);
  });

  it('explain the wait for a crashed gateway, before and after its session expires', async () => {
    world.open({ ttlMs: 120_000, uploadDeadlineMs: 300_000 }, 'gateway a');
    expect(world.mayProceed(world.draining('web'))).toBe(false);
    const overdue = () => alarms().filter((alarm) => alarm.startsWith('PURGE_OVERDUE'));
    await world.clock.advance(59_000);
    expect(overdue()).toEqual([]);
    await world.clock.advance(1_000);
    expect(overdue()).toEqual([
      expect.stringMatching(/1 min for gateway a: that program has left .* about 7 min$/),
    ]);
    await world.clock.advance(120_000);
    expect(overdue()).toEqual([expect.stringMatching(/3 min for gateway a: .* about 5 min$/)]);
  });

  it('explain the wait for a dead writer whose session is kept while a fleet returns', async () => {
    const writer = { ttlMs: 30_000, uploadDeadlineMs: 1_000 };
    world.open(writer, 'dead');
    const fleet = Array.from({ length: 40 }, (_, at) => world.open(writer, `node ${at}`));
    expect(world.mayProceed(world.draining('web'))).toBe(false);
    await world.clock.advance(21_000);
    for (const id of fleet) {
      await world.keepAlive(id, world.catalog.index);
      await world.clock.advance(1_000);
    }
    expect(alarms()).toEqual([expect.stringMatching(/1 min for dead: its lease has ended, but .* kept/)]);
  });

  it('are silent about the upload deadline after a release', async () => {
    const sessionId = world.open({ ...HELPER, ttlMs: 5_000, uploadDeadlineMs: 300_000 }, NODE);
    world.apply({ kind: 'closeSession', sessionId, settled: false });
    expect(world.mayProceed(world.draining('web'))).toBe(false);
    await world.clock.advance(120_000);
    expect(alarms()).toEqual([]);
  });
});
