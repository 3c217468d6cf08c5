/** P12 after the purge: a sweep deletes nothing of a stream that a writer created again, and reports it. */
import { describe, expect, it } from 'vitest';
import { TIME_MS_MAX } from '../../../../src/service/catalog/limits.js';
import type { StreamRecord } from '../../../../src/service/catalog/types.js';
import { noPurgeMetrics } from '../../../../src/service/purge/metrics.js';
import { RecreatedStreams } from '../../../../src/service/purge/sweep/recreated-streams.js';
import { unlessEmpty } from '../../../../src/shared/absent.js';
import { VirtualClock } from '../../../support/clocks.js';
import {
  DAY_MS,
  HOUR_MS,
  MINUTE_MS,
  once,
  recreatedOf,
  recordOf,
  type Scene,
} from './new-incarnation-scene.js';
import { PurgeWorld, stagedKey, streamJson, type WorldOptions } from './purge-world.js';

/** `app/`, purged ten minutes ago. */
async function purged(
  more: Parameters<PurgeWorld['lead']>[1] = {},
  options: WorldOptions = {},
  prefix = 'app/',
): Promise<Scene> {
  const world = new PurgeWorld(options);
  const dead = world.stream('app', 2, unlessEmpty(prefix));
  world.catalog.markDeleted('app');
  world.lead({}, more);
  await world.until(dead, 'PURGED');
  await world.clock.advance(10 * MINUTE_MS);
  return { world, dead };
}

describe('a sweep', () => {
  /** The prefix is purged and empty. The first sweep is due after an hour. */
  it('finds a new incarnation, deletes nothing, raises no fence, and adopts it', async () => {
    const scene = await purged();
    const { world, dead } = scene;
    const sent = world.store.requestsOf('delete').length;
    const keys = world.recreate('app/');
    await world.clock.advance(HOUR_MS);
    expect(recreatedOf(scene)).toMatchObject([
      { incarnation: dead.incarnation, name: 'app', obstacle: undefined },
    ]);
    expect(world.store.requestsOf('delete')).toHaveLength(sent);
    expect(world.catalog.count('beginSweep')).toBe(0);
    expect(world.store.keys('app/')).toEqual([...keys].sort());
    expect(recordOf(scene).sweep).toMatchObject({ done: 1, objectsFound: 0 });
    await world.assertClean();
  });

  it('that finds it halfway deletes nothing more', async () => {
    const scene = await purged({}, { pageKeys: 10 });
    const { world } = scene;
    for (let at = 0; at < 100; at++) world.store.put(stagedKey(at));
    once(
      world,
      ({ kind }) => kind === 'delete',
      () => world.recreate('app/'),
    );
    const sent = world.store.requestsOf('delete').length;
    await world.clock.advance(HOUR_MS);
    expect(world.store.requestsOf('delete')).toHaveLength(sent + 1);
    expect(world.store.keys('app/')).toHaveLength(90 + 3);
    expect(recreatedOf(scene)).toHaveLength(1);
    await world.assertClean();
  });

  it.each([
    [20, '.stream/.schema', 0],
    [20, 'notes.schema', 21],
    [1, 'date=2026-01-01/manifest.json', 2],
    [0, 'date=2026-01-01/manifest.json', 0],
  ])('of %i staged files and %s leaves %i objects', async (staged, key, left) => {
    const scene = await purged();
    const { world } = scene;
    for (let at = 0; at < staged; at++) world.store.put(stagedKey(at));
    world.store.put(`app/${key}`);
    await world.clock.advance(HOUR_MS);
    expect(world.store.keys('app/')).toHaveLength(left);
    expect(recreatedOf(scene)).toMatchObject(left === 0 ? [] : [{ obstacle: expect.stringContaining(key) }]);
    await world.assertClean();
  });

  it('leaves it to an operator if the policy is `alarm`, and forgets it when it is gone', async () => {
    const ended: string[] = [];
    const metrics = { ...noPurgeMetrics, sweepFinished: (outcome: string) => void ended.push(outcome) };
    const scene = await purged({ recreatedPolicy: 'alarm', metrics });
    const { world } = scene;
    const keys = world.recreate('app/');
    const createdTimeMs = world.clock.wallMs();
    await world.clock.advance(2 * HOUR_MS);
    expect(world.catalog.count('adoptStream')).toBe(0);
    const [held] = recreatedOf(scene) ?? [];
    expect(held).toMatchObject({ adoptedAs: undefined, createdTimeMs, prefix: 'app/' });
    expect(held?.obstacle).toMatch(
      /not adopted, because of --reborn-streams alarm: run `sexton adopt 'app' --prefix 'app\/' --wait --yes`/,
    );
    const { purger } = world.terms[0] ?? {};
    expect(purger?.status().retryingSweeps).toHaveLength(1);
    expect(world.store.keys('app/')).toEqual([...keys].sort());
    expect(ended.length).toBeGreaterThan(1);
    expect(new Set(ended)).toEqual(new Set(['reborn']));
    // The stream is deleted where it was created.
    for (const key of keys) world.store.remove(key);
    await world.clock.advance(HOUR_MS);
    expect([recreatedOf(scene), purger?.status().retryingSweeps]).toEqual([[], []]);
    expect(recordOf(scene).sweep.done).toBe(1);
    await world.assertClean();
  });

  it('cannot adopt it below a prefix that the store cannot fence, and reports it', async () => {
    const scene = await purged({}, { requestExpiry: false });
    const { world } = scene;
    expect(recordOf(scene).reusableAfterMs).toBe(TIME_MS_MAX);
    const keys = world.recreate('app/');
    await world.clock.advance(3 * HOUR_MS);
    expect(recreatedOf(scene)).toMatchObject([{ adoptedAs: undefined }]);
    expect(recreatedOf(scene)?.[0]?.obstacle).toMatch(/^it could not be adopted: .*never used again/);
    expect(world.store.keys('app/')).toEqual([...keys].sort());
    await world.assertClean();
  });

  it('cannot adopt it while another stream has the name, and adopts it afterwards', async () => {
    const scene = await purged();
    const { world } = scene;
    const other = world.stream('app', 1, 'elsewhere/');
    world.recreate('app/');
    await world.clock.advance(2 * HOUR_MS);
    expect(recreatedOf(scene)?.[0]?.obstacle).toMatch(/could not be adopted: .*already exists/);
    expect(world.logged.filter(({ message }) => message.includes('scan for due sweeps failed'))).toEqual([]);
    world.catalog.markDeleted('app');
    await world.until(other, 'PURGED');
    await world.clock.advance(HOUR_MS);
    expect(recreatedOf(scene)).toMatchObject([{ obstacle: undefined }]);
    await world.assertClean();
  });

  it('P5: delays no later sweep when it cannot adopt', async () => {
    const world = new PurgeWorld();
    const first = world.stream('app', 1, 'app/');
    const second = world.stream('web', 1, 'web/');
    for (const name of ['app', 'web']) world.catalog.markDeleted(name);
    const { leader } = world.lead();
    await world.until(first, 'PURGED');
    await world.until(second, 'PURGED');
    await world.clock.advance(MINUTE_MS);
    world.recreate('app/');
    const propose = leader.propose.bind(leader);
    leader.propose = (command) =>
      command.kind === 'adoptStream' ? Promise.reject(new Error('refused permanently')) : propose(command);
    await world.clock.advance(2 * HOUR_MS);
    expect(world.catalog.stream(second.incarnation)?.sweep.done).toBe(1);
    expect(world.terms[0]?.purger.status().rebornStreams[0]?.obstacle).toContain('refused permanently');
    await world.assertClean();
  });

  it('reports metadata that does not identify its incarnation, and resolves it later', async () => {
    const scene = await purged();
    const { world } = scene;
    world.store.put('app/.stream/.stream.json', 'garbage');
    await world.clock.advance(2 * HOUR_MS);
    expect(recreatedOf(scene)).toMatchObject([{ adoptedAs: undefined, createdTimeMs: undefined }]);
    expect(recreatedOf(scene)?.[0]?.obstacle).toContain('has no readable time of creation');
    expect(world.store.keys('app/')).toEqual(['app/.stream/.stream.json']);
    world.store.put('app/.stream/.stream.json', streamJson(0));
    await world.clock.advance(HOUR_MS);
    expect([recreatedOf(scene), world.store.keys('app/')]).toEqual([[], []]);
    await world.assertClean();
  });

  it('recognises a new incarnation by a first event after PURGED, even if its metadata was copied', async () => {
    const scene = await purged();
    const { world } = scene;
    const more = { 'first-event-at': new Date(world.clock.wallMs()).toISOString() };
    world.store.put('app/.stream/.stream.json', streamJson(0, more));
    world.newIncarnation.add('app/.stream/.stream.json');
    await world.clock.advance(HOUR_MS);
    expect(recreatedOf(scene)).toMatchObject([{ obstacle: undefined }]);
    await world.assertClean();
  });

  it.each<[string, string, readonly string[], number]>([
    ['data alone', 'app/', ['date=2026-01-01/late.parquet'], 1],
    [
      'a manifest beside metadata of the deleted life',
      'app/',
      ['date=2026-01-01/manifest.json', '.stream/.stream.json'],
      0,
    ],
    ['nothing', 'app/', [], 0],
    ['data below a default prefix', '', ['date=2026-01-01/late.parquet'], 0],
  ])(
    'that found %s below %j requests another notification of nodes, or not',
    async (_what, prefix, found, events) => {
      const scene = await purged({}, {}, prefix);
      const { world, dead } = scene;
      for (const key of found) world.store.put(dead.prefix + key, streamJson(0));
      await world.clock.advance(HOUR_MS);
      expect(recordOf(scene).sweep).toMatchObject({ done: 1, objectsFound: found.length });
      const reported = world.catalog.events.filter(({ kind }) => kind === 'RESIDUE_SWEPT');
      expect(reported.map(({ stream }) => stream.incarnation)).toEqual(Array(events).fill(dead.incarnation));
      await world.assertClean();
    },
  );
});

describe('a sweep whose writer uploads faster than it deletes', () => {
  /** A node that still holds the deleted stream. It uploads every deleted object again at once, and more. */
  function busyWriter({ world }: Scene, more: readonly string[] = []): void {
    let written = 0;
    // The time in the name is after the delete.
    const write = (): void =>
      world.store.put(
        `app/date=2026-01-01/hour=00/minute=00/again-${written++}.data.01ZZZZZZZZ0000000000000000.parquet`,
      );
    write();
    for (const key of more) world.store.put(`app/${key}`, streamJson(0));
    world.onRequest = (request) => {
      if (request.kind === 'listObjects' && request.prefix === 'app/') write();
      return undefined;
    };
  }

  it('is recorded, so that its writer is notified, and is followed by another after about a minute', async () => {
    const scene = await purged();
    const { world, dead } = scene;
    busyWriter(scene);
    await world.clock.advance(50 * MINUTE_MS + 2_000);
    const reported = world.catalog.events.filter(({ kind }) => kind === 'RESIDUE_SWEPT');
    expect(reported.map(({ stream }) => stream.incarnation)).toEqual([dead.incarnation]);
    const { sweep } = recordOf(scene);
    expect(sweep.done).toBe(1);
    expect(sweep.objectsFound).toBeGreaterThan(1);
    expect(sweep.nextTimeMs! - world.clock.wallMs()).toBeLessThanOrEqual(MINUTE_MS);
    // It is still reported as failing: an operator must look at the node if the notification does not help.
    expect(world.terms.at(-1)?.purger.status().retryingSweeps).toMatchObject([
      { incarnation: dead.incarnation },
    ]);

    world.onRequest = () => undefined;
    await world.clock.advance(2 * MINUTE_MS);
    expect(recordOf(scene).sweep).toMatchObject({ done: 2 });
    expect(world.store.keys('app/')).toEqual([]);
    expect(world.terms.at(-1)?.purger.status().retryingSweeps).toEqual([]);
    await world.clock.advance(2 * DAY_MS);
    expect(world.catalog.stream(dead.incarnation)).toBeUndefined();
    await world.assertClean();
  });

  it('counts an object once, however many attempts it takes', async () => {
    const scene = await purged();
    const { world } = scene;
    busyWriter(scene);
    await world.clock.advance(HOUR_MS + 5 * MINUTE_MS);
    world.onRequest = () => undefined;
    await world.clock.advance(HOUR_MS);
    const sent = world.store
      .requestsOf('delete')
      .flatMap(({ request }) => (request.kind === 'delete' ? request.targets : []));
    const late = new Set(sent.map(({ key }) => key).filter((key) => key.includes('again-')));
    expect(recordOf(scene).sweep.objectsFound).toBe(late.size);
    await world.assertClean();
  });

  it('keeps everything if metadata lies beside the data, and lets no node be asked to forget the stream', async () => {
    const scene = await purged();
    const { world } = scene;
    busyWriter(scene, ['.stream/.stream.json']);
    await world.clock.advance(HOUR_MS);
    expect(recordOf(scene).sweep.done).toBe(0);
    expect(world.catalog.events.filter(({ kind }) => kind === 'RESIDUE_SWEPT')).toEqual([]);
    expect(recreatedOf(scene)?.[0]?.obstacle).toContain('there is data beside');
    await world.assertClean();
  });
});

describe('the list of streams that were created again', () => {
  const stream = (incarnation: number): StreamRecord =>
    ({ incarnation, tenant: '', name: `s${incarnation}`, prefix: `s${incarnation}/` }) as StreamRecord;

  it('keeps the newest 1,024, each once', () => {
    const recreated = new RecreatedStreams(new VirtualClock());
    for (let at = 1; at <= 1_100; at++) recreated.held(stream(at), at, 'why');
    recreated.held(stream(100), 5, 'another reason');
    const list = recreated.list();
    expect(list).toHaveLength(1_024);
    expect(list[0]?.incarnation).toBe(77);
    expect(list.at(-1)).toMatchObject({ incarnation: 100, obstacle: 'another reason' });
  });

  it('shows adopted streams for an hour, and others until they are resolved', async () => {
    const clock = new VirtualClock();
    const recreated = new RecreatedStreams(clock);
    recreated.held(stream(1), undefined, 'unclear');
    recreated.held(stream(2), 9, 'not yet');
    recreated.adopted(stream(2), 9, 20);
    recreated.settled(2);
    await clock.advance(HOUR_MS - 1);
    expect(recreated.list().map(({ incarnation, adoptedAs }) => [incarnation, adoptedAs])).toEqual([
      [1, undefined],
      [2, 20],
    ]);
    await clock.advance(1);
    expect(recreated.list()).toMatchObject([
      { incarnation: 1, createdTimeMs: undefined, obstacle: 'unclear' },
    ]);
    recreated.settled(1);
    expect(recreated.list()).toEqual([]);
  });
});
