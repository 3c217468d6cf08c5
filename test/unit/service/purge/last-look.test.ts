/** P14: what keeps a stream DELETED when its grace period is over, and what does not. */
import { describe, expect, it } from 'vitest';
import { folderOfMinute } from '../../../../src/service/bucket-layout/parseable/keys.js';
import { SkewedClock } from '../../../support/clocks.js';
import { HOUR_MS, MINUTE_MS } from './new-incarnation-scene.js';
import { PurgeWorld, streamJson, type WorldOptions } from './purge-world.js';

const GRACE_MS = 2 * HOUR_MS;
const file = (eventMs: number, nth = 0) => `${folderOfMinute(eventMs)}/host${nth}.data.parquet`;
const range = (count: number) => Array.from({ length: count }, (_, at) => at);

/** `web` with Parseable's prefix and files, or with a default prefix. It is deleted now. */
function deleted(prefix: string | undefined, options: WorldOptions = {}, graceMs = GRACE_MS) {
  const world = new PurgeWorld(options);
  const stream = world.stream('web', 0, prefix);
  const deletedMs = world.clock.wallMs();
  const put = (key: string, body?: string) => world.store.put(stream.prefix + key, body);
  for (const at of range(30)) put(file(deletedMs - HOUR_MS, at));
  world.catalog.markDeleted('web', graceMs);
  const result = () => world.terms.at(-1)?.purger.status().heldBack.get(stream.incarnation);
  const untilBlocked = async () => {
    await world.clock.runUntil(() => (result()?.blockedReason ?? 'NONE') !== 'NONE', 2 * GRACE_MS);
    expect(world.state(stream)).toBe('DELETED');
    return result()?.lastError;
  };
  return { world, stream, deletedMs, put, result, untilBlocked };
}
type Scene = ReturnType<typeof deleted>;

describe('the last look', () => {
  it.each(['objectsCut', 'versionsCut'] as const)(
    'sees a foreign file in a versioned bucket despite %s',
    async (cut) => {
      const { world, put, untilBlocked } = deleted('web/', { versioning: 'enabled' });
      put('reports/contract.pdf');
      world.store[cut] = 5;
      world.lead();
      expect(await untilBlocked()).toContain('reports/contract.pdf');
    },
  );

  it.each<[string, string | undefined, (scene: Scene) => void]>([
    ['events from after the delete', 'web/', ({ put, deletedMs }) => put(file(deletedMs + 2 * MINUTE_MS))],
    [
      'a later incarnation',
      'web/',
      ({ put, world }) => put('.stream/.stream.json', streamJson(world.clock.wallMs())),
    ],
    [
      'new events of an older Parseable',
      'web/',
      ({ put, world }) => put(`${folderOfMinute(world.clock.wallMs())}/host.data.Ab3dEf7hIj1lM10.parquet`),
    ],
    ['unreadable new metadata', 'web/', ({ put }) => put('.stream/.stream.json', '{')],
    ['one late object of another writer', undefined, ({ put }) => put('batch.log')],
    ['a copy of a day', 'web/', ({ put }) => put('date=2026-01-01.bak/hour=01/minute=01/host.data.parquet')],
    ['an export in a day', 'web/', ({ put }) => put('date=2026-01-01/export/all.parquet')],
    ["another program's folder", 'web/', ({ put }) => put('exports/a.csv')],
    [
      "another program's file in an old day",
      'web/',
      ({ put, deletedMs }) => put(`${folderOfMinute(deletedMs - HOUR_MS)}/z.csv`),
    ],
  ])('keeps a stream with %s, until it is purged anyway', async (_, prefix, write) => {
    const scene = deleted(prefix, { pageKeys: 5 });
    const { world, stream } = scene;
    await world.clock.advance(GRACE_MS);
    write(scene);
    world.lead();
    const text = await scene.untilBlocked();
    expect(text).toContain(`sexton stream undelete 'web' --incarnation ${stream.incarnation}`);
    expect(text).toContain(
      `sexton purge retry 'web' --incarnation ${stream.incarnation} --discard-new-writes`,
    );
    await world.clock.advance(25 * MINUTE_MS);
    expect([world.catalog.count('beginDrain'), world.store.requestsOf('delete')]).toEqual([0, []]);
    world.catalog.retry('web', true);
    await world.until(stream, 'PURGED', MINUTE_MS);
    await world.assertClean();
  });

  it.each<[string, string | undefined, (scene: Scene) => void]>([
    [
      'old events, however late and many',
      'web/',
      ({ put, deletedMs }) => range(50).map((at) => put(file(deletedMs, at))),
    ],
    ['events of the first minute', 'web/', ({ put, deletedMs }) => put(file(deletedMs + MINUTE_MS))],
    [
      'metadata that a restart has rewritten',
      'web/',
      ({ put }) => put('.stream/.stream.json', streamJson(0)),
    ],
    [
      'all else that a late node uploads',
      'web/',
      ({ put }) =>
        [
          '.stream/.ingestor.n.schema',
          'date=2026-01-01/ingestor.h.n.manifest.json',
          `date=+12026-01-01/hour=00/minute=00/h.data.${'0'.repeat(26)}.parquet`,
        ].map((key) => put(key)),
    ],
    [
      'uploads of another writer in the first hour',
      undefined,
      ({ world, stream, deletedMs }) =>
        range(20).map((at) => world.store.put(`${stream.prefix}${at}.log`, 'x', deletedMs + HOUR_MS)),
    ],
  ])('needs no operator for %s', async (_, prefix, write) => {
    const scene = deleted(prefix);
    await scene.world.clock.advance(GRACE_MS);
    write(scene);
    scene.world.lead();
    await scene.world.until(scene.stream, 'PURGED', MINUTE_MS);
  });

  it("keeps another program's table beside Parseable's files", async () => {
    const { world, put, untilBlocked } = deleted('web/', {}, 0);
    put('date=2026-03-10/data_0.parquet');
    world.lead();
    expect(await untilBlocked()).toContain('data_0.parquet" was not written by Parseable');
  });

  it('is taken without a grace period too', async () => {
    const { world, put, untilBlocked } = deleted('web/', {}, 0);
    put('contract.pdf');
    world.lead();
    expect(await untilBlocked()).toContain('web/contract.pdf');
  });

  it('keeps a backup below a default prefix, whatever the answer', async () => {
    const { world, put, untilBlocked } = deleted(undefined, {}, 0);
    put('backups/logs-20261221T041500Z.backup');
    world.catalog.retry('web', true);
    world.lead();
    expect(await untilBlocked()).toContain('a backup of a Sexton cluster');
  });

  it("asks about a stream that looks new because our clock is behind the writer's and the store's", async () => {
    const { world, put, untilBlocked } = deleted('web/', {}, 0);
    const createdMs = world.clock.wallMs() + HOUR_MS - MINUTE_MS;
    put('.stream/.stream.json', streamJson(createdMs));
    world.store.numbersOf = () => ({ writtenMs: createdMs });
    const store = world.store.as('leader-1');
    const probe: typeof store.probe = async (call) => ({
      ...(await store.probe(call)),
      clockOffsetMs: HOUR_MS,
    });
    world.lead({}, { store: { ...store, probe } });
    expect(await untilBlocked()).toContain("a node's clock was ahead");
  });

  it('shows every doubt that one answer would override, also during the grace period', async () => {
    const { world, put, untilBlocked } = deleted('web/', { pageKeys: 5 });
    world.lead();
    await world.clock.advance(3 * MINUTE_MS);
    put(file(world.clock.wallMs()));
    for (const key of ['exports/a.csv', 'exports/b.csv', 'zz/c.csv']) put(key);
    expect(await untilBlocked()).toMatch(
      /events from after the delete.*3 objects.*exports\/a\.csv.*zz\/c\.csv/,
    );
  });

  it('offers no override for another stream that lies in the folder of a day', async () => {
    const { world, put, untilBlocked } = deleted('web/');
    await world.clock.advance(GRACE_MS);
    put('date=2026-01-01/api/.stream/.stream.json', streamJson(world.clock.wallMs()));
    world.lead();
    const text = await untilBlocked();
    expect(text).toContain('another complete stream');
    expect(text).not.toContain('--discard-new-writes');
  });

  it('takes events that were dated ahead for as old as their upload', async () => {
    const { world, stream, put, deletedMs } = deleted('web/');
    put(file(deletedMs + HOUR_MS));
    await world.clock.advance(GRACE_MS);
    world.lead();
    await world.until(stream, 'PURGED', MINUTE_MS);
  });

  it('never gives up another stream, and looks again at once after a retry', async () => {
    const { world, stream, put, untilBlocked } = deleted('web/', {}, 1_000);
    put('other/.stream/.stream.json');
    world.catalog.retry('web', true);
    world.lead();
    expect(await untilBlocked()).toContain('another complete stream');
    world.store.remove('web/other/.stream/.stream.json');
    world.catalog.retry('web');
    await world.until(stream, 'PURGED', MINUTE_MS);
  });

  it.each(['events', 'metadata'])(
    'sees new %s although the delete was stamped while committed time was ahead',
    async (what) => {
      const { world, untilBlocked } = deleted('web/', {}, 5 * MINUTE_MS);
      for (const key of world.store.keys('web/date=')) world.store.remove(key);
      await world.clock.advance(5 * MINUTE_MS);
      const realMs = world.clock.wallMs() - HOUR_MS;
      const key = what === 'events' ? file(realMs) : '.stream/.stream.json';
      world.store.put(`web/${key}`, streamJson(realMs), realMs);
      const store = world.store.as('leader-1');
      const probe: typeof store.probe = async (call) => ({
        ...(await store.probe(call)),
        clockOffsetMs: -HOUR_MS,
      });
      world.lead({}, { committedAheadMs: () => HOUR_MS, store: { ...store, probe } });
      expect(await untilBlocked()).toContain(key);
    },
  );

  it.each([false, true])(
    'reports new events during the grace period, and stops after an undelete (empty pages: %s)',
    async (emptyPages) => {
      const { world, stream, put, result, untilBlocked } = deleted('web/');
      // This store sends an empty page only at the start of a prefix.
      Object.assign(world.store, { emptyPages, ignoresStartAfter: emptyPages });
      world.lead();
      await world.clock.advance(3 * MINUTE_MS);
      put(file(world.clock.wallMs()));
      const putMs = world.clock.wallMs();
      expect(await untilBlocked()).toContain(
        "has events from after the delete (or a node's clock was ahead)",
      );
      expect(world.clock.wallMs() - putMs).toBeLessThan(5 * MINUTE_MS);
      const { tenant, name, incarnation } = stream;
      world.catalog.must({ kind: 'undelete', tenant, name, incarnation, ifRevision: undefined });
      expect(result()).toBeUndefined();
      await world.assertClean();
    },
  );

  it("waits for a session's objection, even if new writes are discarded", async () => {
    const { world, stream, result } = deleted('web/', {}, 0);
    world.catalog.sessionObjection = () => 'the node uses another store';
    world.catalog.retry('web', true);
    world.lead();
    await world.clock.advance(25 * MINUTE_MS);
    expect([world.state(stream), result()]).toEqual(['DELETED', undefined]);
    world.catalog.sessionObjection = () => undefined;
    for (const listener of world.catalog.listeners) listener(undefined);
    await world.until(stream, 'PURGED', 5_000);
  });

  it("waits until the store's clock agrees that the grace period is over", async () => {
    const { world, stream, untilBlocked } = deleted('web/');
    await world.clock.advance(GRACE_MS);
    const store = world.store.as('leader-1');
    const probe: typeof store.probe = async (call) => ({
      ...(await store.probe(call)),
      clockOffsetMs: -HOUR_MS,
    });
    world.lead({}, { store: { ...store, probe } });
    expect(await untilBlocked()).toContain("the object store's clock showed only");
    await world.clock.advance(50 * MINUTE_MS);
    expect(world.state(stream)).toBe('DELETED');
    await world.until(stream, 'PURGED', 25 * MINUTE_MS);
  });

  it("keeps the offset of the store's clock true while ours is set between two probes", async () => {
    const world = new PurgeWorld();
    const clock = new SkewedClock(0, world.clock);
    const store = world.store.as('leader-1');
    const probe: typeof store.probe = async (call) => ({
      ...(await store.probe(call)),
      clockOffsetMs: -9_000,
    });
    const { purger } = world.lead({}, { clock, store: { ...store, probe } });
    await world.clock.runUntil(() => purger.status().running, MINUTE_MS);
    clock.shiftMs = -9_000;
    expect(purger.status().store?.capabilities.clockOffsetMs).toBe(0);
  });
});
