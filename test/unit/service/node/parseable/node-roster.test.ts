/** The helper's sessions in the leader: how they end, and what they must confirm (P15). */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readStreamByIncarnation } from '../../../../../src/service/catalog/queries.js';
import type { NodeKind, OpenSession, StreamRecord } from '../../../../../src/service/catalog/types.js';
import { RAISE_LEVEL } from '../../catalog/support/memory-catalog.js';
import { DEADLINE_MS, TTL_MS, World } from '../leader/session-world.js';

const NODE = 'http://node:8000';
let world: World;

beforeEach(async () => {
  world = new World();
  world.apply(RAISE_LEVEL);
  await world.lead();
});
afterEach(() => world.depose());

const open = (nodeKind: NodeKind | undefined, nodeId = NODE, fields: Partial<OpenSession> = {}) =>
  world.open({ coversEarlier: true, nodeKind, ...fields }, nodeId);
const release = (sessionId: number, fields = {}) =>
  world.apply(
    world.service.releases.endingOf({ kind: 'closeSession', sessionId, settled: false, ...fields }),
  );

describe('the end of a drain', () => {
  it('is one upload deadline after its beginning, also under a new leader, and unknown while a node is down', async () => {
    const id = open('INGEST');
    await world.keepAlive(id, 0);
    await world.clock.advance(10_000);
    const stream = world.draining('web');
    const endsInMs = () => (world.service.waitingFor(stream).endTimeMs ?? Number.NaN) - world.clock.wallMs();
    await world.clock.advance(10_000);
    await world.keepAlive(id, 0);
    expect(endsInMs()).toBeCloseTo(DEADLINE_MS - 10_000, -3.5);
    await world.lead();
    await world.clock.advance(1_000);
    await world.keepAlive(id, 0);
    expect(endsInMs()).toBeCloseTo(DEADLINE_MS - 11_000, -3.5);
    await world.keepAlive(id, 0, { nodeDown: true });
    expect(endsInMs()).toBeNaN();
    await world.keepAlive(id, 0);
    expect(endsInMs()).toBeCloseTo(DEADLINE_MS, -3.5);
  });

  it('is not delayed by a new leader after a release', async () => {
    const id = open('INGEST');
    const stream = world.draining('web');
    release(id);
    const { endTimeMs = 0 } = world.service.waitingFor(stream);
    await world.clock.advance(DEADLINE_MS - 1_000);
    await world.lead();
    await world.clock.advance(1_000);
    expect(world.mayProceed(stream)).toBe(false);
    await world.clock.advance(endTimeMs - world.clock.wallMs() + 1_000);
    expect([world.stateOf(id), world.mayProceed(stream)]).toEqual(['gone', true]);
  });
});

describe('a session of the helper', () => {
  it.each([0, 1])('is refused at the library level %d, and keeps purges waiting', async (libraryLevel) => {
    const id = open(undefined);
    const stream = world.draining('web');
    await expect(world.keepAlive(id, stream.drainRevision!, { libraryLevel })).rejects.toThrow(
      `the helper for ${NODE} is too old`,
    );
    await world.clock.advance(2 * (TTL_MS + DEADLINE_MS));
    expect([world.stateOf(id), world.mayProceed(stream)]).toEqual(['OPEN', false]);
    expect(world.service.objectionTo(stream)).toContain('waits for a report of the helper');
    await world.keepAlive(id, stream.drainRevision!, { libraryLevel: 2 });
    expect(world.service.objectionTo(stream)).toBeUndefined();
  });

  it('is the only one that needs a library level', async () => {
    for (const id of [world.open({}, NODE), open(undefined, 'writer-1'), world.open({}, 'gateway 1')]) {
      const lease = await world.keepAlive(id, world.catalog.index, { libraryLevel: 0 });
      expect(lease.leaseMs).toBe(TTL_MS);
    }
  });

  it.each(['INGEST', 'QUERY', 'STANDALONE', undefined] as const)(
    'of the kind %s never expires',
    async (kind) => {
      const [id, gateway] = [open(kind), open('GATEWAY', 'other')];
      await world.clock.advance(2 * (TTL_MS + DEADLINE_MS));
      expect([world.stateOf(gateway), await world.reasonOf(id, 0)]).toEqual(['gone', 'ok']);
    },
  );

  it('replaces older ones of its node at its first report, which is no release', async () => {
    const [older, client, other] = [open(undefined), world.open({}, NODE), open('INGEST', 'http://other')];
    const newer = open('QUERY');
    await world.keepAlive(older, 0);
    await world.keepAlive(newer, 0);
    expect([older, client, other].map((id) => world.stateOf(id))).toEqual(['gone', 'OPEN', 'OPEN']);
    expect(world.service.releases.releasedNodeIds()).toEqual([]);
  });

  it('replaces a newer one only when nobody has reported for it', async () => {
    const [held, orphan] = [open('INGEST'), open('INGEST')];
    await world.keepAlive(held, 0);
    expect(world.stateOf(orphan)).toBe('OPEN');
    await world.clock.advance(15_000);
    await world.keepAlive(held, 0);
    expect(world.stateOf(orphan)).toBe('gone');
  });

  it('is listed as released although it has replaced a newer one', async () => {
    const [held] = [open('INGEST'), open('INGEST')];
    await world.clock.advance(15_000);
    await world.keepAlive(held, 0);
    release(held);
    expect(world.service.releases.releasedNodeIds()).toEqual([NODE]);
  });

  it('and another one never close each other', async () => {
    const ids = [open('INGEST'), open('INGEST')];
    await world.clock.advance(15_000);
    await Promise.all(ids.map((id) => world.reasonOf(id, 0)));
    expect(ids.map((id) => world.stateOf(id)).sort()).toEqual(['OPEN', 'gone']);
  });

  it.each<Partial<OpenSession>>([
    { nodeKind: undefined },
    { by: 'other' },
    { by: 'team', scope: { namePrefixes: ['web'] } },
  ])('is not replaced by one with %o', async (fields) => {
    const older = open('INGEST', NODE, { by: 'team' });
    await world.keepAlive(open('INGEST', NODE, fields), 0, { by: fields.by, scope: fields.scope });
    expect(world.stateOf(older)).toBe('OPEN');
  });
});

describe('a release', () => {
  it('delays drains for one upload deadline, whatever the TTL, and lasts until the next session', async () => {
    const web = world.draining('web');
    release(open('INGEST', NODE, { ttlMs: 3_600_000 }));
    await world.clock.advance(DEADLINE_MS - 1_000);
    expect(world.mayProceed(web)).toBe(false);
    await world.clock.advance(10_000);
    expect([world.mayProceed(web), world.service.releases.releasedNodeIds()]).toEqual([true, [NODE]]);
    open('INGEST');
    expect(world.service.releases.releasedNodeIds()).toEqual([]);
  });

  it('is refused after the report of another store, until the helper is gone', async () => {
    const report = { nodeFault: 'OTHER_STORE', nodeProblem: 'any words' } as const;
    const id = open('INGEST');
    await world.keepAlive(id, 0, report);
    for (const settled of [false, true]) expect(() => release(id, { settled })).toThrow('uses another store');
    await world.clock.advance(1_000);
    await world.lead();
    expect(() => release(id)).toThrow('[NO_LEADER]');
    await world.clock.advance(30_000);
    release(id);
    expect(world.stateOf(id)).toBe('EXPIRED');
  });

  it.each([
    [{ nodeDown: true }, true],
    [{ objection: 'no answer yet' }, true],
    [{ objection: 'no list', keepsNoData: false }, false],
  ])(
    'knows of no hot tier under a new leader and a new helper that reports %j: %s',
    async (report, isKnown) => {
      await world.keepAlive(open('QUERY'), 0, { keepsNoData: true });
      await world.clock.advance(2_000);
      expect(world.proposed).toMatchObject([{ withoutHotTier: [NODE] }]);
      await world.lead();
      const sessionId = open('QUERY');
      await world.keepAlive(sessionId, 0, report);
      const ending = world.service.releases.endingOf({ kind: 'closeSession', sessionId, settled: false });
      expect('keepsNoData' in ending).toBe(isKnown);
    },
  );

  it('is refused to another principal', () => {
    expect(() => release(open('INGEST', NODE, { by: 'team' }), { by: 'other' })).toThrow(
      '[PERMISSION_DENIED]',
    );
  });
});

describe('an emptied stream', () => {
  /** Its revision is that of the round. */
  function emptied({ incarnation, drainRevision = 0 } = world.draining('web')): StreamRecord {
    world.apply({ kind: 'beginPurge', incarnation, drainRevision });
    const totals = { objectsDeleted: 0, bytesDeleted: 0, uploadsAborted: 0 };
    world.apply({ kind: 'markEmptied', incarnation, ...totals, countsExact: true });
    return readStreamByIncarnation(world.catalog.store, incarnation)!;
  }

  it.each(['forgotten', 'occupied'])('waits for every node, also when the first says %s', async (answer) => {
    const [ingest, query, web] = [open('INGEST'), open('QUERY', 'http://query'), emptied()];
    expect(world.mayProceed(web)).toBe(false);
    await world.keepAlive(ingest, 0, { [answer]: [web.revision] });
    expect([world.service.nodes.verdict(web), world.freed]).toEqual(['awaited', []]);
    expect(world.service.waitingFor(web).nodeIds).toEqual(['http://query']);
    await world.keepAlive(query, 0, { forgotten: [web.revision] });
    expect([world.service.nodes.verdict(web), world.freed]).toEqual([answer, ['web']]);
  });

  it.each<[string, (id: number, web: StreamRecord) => unknown]>([
    ['a report without the answer', (id) => world.keepAlive(id, 0, { renewOnly: true })],
    ['a change of leader', () => world.lead()],
    ['a new node', () => open('INGEST', 'http://new')],
    ['a new round', (_id, web) => emptied(web)],
  ])('waits again after %s', async (_name, change) => {
    const [id, web] = [open('QUERY'), emptied()];
    await world.keepAlive(id, 0, { forgotten: [web.revision] });
    await change(id, web);
    expect(world.service.nodes.verdict(readStreamByIncarnation(world.catalog.store, web.incarnation)!)).toBe(
      'awaited',
    );
  });

  it('asks the ingest nodes again after a query node has got a new session', async () => {
    const [ingest, web] = [open('INGEST'), emptied()];
    const answer = { forgotten: [web.revision] };
    await world.keepAlive(ingest, 0, answer);
    await world.keepAlive(open('QUERY', 'http://query'), 0, answer);
    expect(world.service.nodes.verdict(web)).toBe('awaited');
    await world.keepAlive(ingest, 0, answer);
    expect(world.service.nodes.verdict(web)).toBe('forgotten');
  });

  it.each([
    { kind: 'QUERY', verdict: 'awaited' },
    { kind: 'INGEST', verdict: 'forgotten' },
  ] as const)('is $verdict after the release of the missing $kind node', async ({ kind, verdict }) => {
    const [ingest, missing, web] = [open('INGEST'), open(kind, 'http://missing'), emptied()];
    const answer = { forgotten: [web.revision] };
    await world.keepAlive(ingest, 0, answer);
    release(missing);
    expect(world.service.nodes.verdict(web)).toBe(verdict);
    await world.keepAlive(ingest, 0, answer);
    expect(world.service.nodes.verdict(web)).toBe('forgotten');
  });

  it('waits for no other session', () => {
    for (const kind of ['STANDALONE', 'GATEWAY', undefined] as const) open(kind);
    open('INGEST', NODE, { by: 'team', scope: { namePrefixes: ['api'] } });
    release(open('QUERY'));
    expect(world.service.nodes.verdict(emptied())).toBe('forgotten');
  });
});
