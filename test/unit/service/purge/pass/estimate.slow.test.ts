/** The estimate of what is left of a purge, `service/purge/pass/estimate.ts`, and the requests that it rests on. */
import { describe, expect, it } from 'vitest';
import { RemainderEstimate } from '../../../../../src/service/purge/pass/estimate.js';
import { storeError } from '../../../../support/memory-object-store.js';
import { PurgeWorld } from '../purge-world.js';

describe('the estimate of what is left', () => {
  it('is undefined before the listing', () => {
    expect(new RemainderEstimate().current()).toBeUndefined();
  });

  it('is a lower bound while the listing is running: the objects listed and not yet deleted', () => {
    const estimate = new RemainderEstimate();
    estimate.passBegan();
    estimate.saw(100);
    estimate.deleted(40);
    expect(estimate.current()).toEqual({ basis: 'atLeast', objectsLeft: 60 });
  });

  it('uses the folders as soon as a range of them is listed', () => {
    const estimate = new RemainderEstimate();
    estimate.passBegan();
    estimate.saw(100);
    estimate.rangeListed(0, 100);
    estimate.saw(200);
    expect(estimate.current()?.basis).toBe('atLeast');
    estimate.rangeListed(0.1, 50);
    estimate.deleted(150);
    // 100 before the division, and 50 in a tenth of the rest.
    expect(estimate.current()).toEqual({ basis: 'folders', objectsLeft: 100 + 500 - 150 });
    estimate.rangeListed(0.1, 70);
    expect(estimate.current()).toEqual({ basis: 'folders', objectsLeft: 100 + 600 - 150 });
  });

  it('never falls below the objects listed and not yet deleted', () => {
    const estimate = new RemainderEstimate();
    estimate.passBegan();
    estimate.saw(1_000);
    estimate.rangeListed(0.5, 1);
    expect(estimate.current()).toEqual({ basis: 'folders', objectsLeft: 1_000 });
  });

  it('is exact when the listing has ended, and starts again with the next pass', () => {
    const estimate = new RemainderEstimate();
    estimate.passBegan();
    estimate.saw(20);
    estimate.rangeListed(0.5, 10);
    estimate.listingEnded();
    estimate.deleted(15);
    expect(estimate.current()).toEqual({ basis: 'listed', objectsLeft: 5 });
    estimate.passBegan();
    expect(estimate.current()).toEqual({ basis: 'atLeast', objectsLeft: 0 });
  });
});

describe('a purge of many folders', () => {
  const fill = (world: PurgeWorld): ReturnType<PurgeWorld['stream']> => {
    const stream = world.stream('app', 0);
    for (let date = 10; date < 60; date++) {
      for (let at = 0; at < 100; at++) {
        world.store.put(`${stream.prefix}date=2026-01-${date}/${String(at).padStart(3, '0')}`);
      }
    }
    world.catalog.markDraining('app');
    return stream;
  };
  const surveys = (world: PurgeWorld): number =>
    world.store
      .requestsOf('listObjects')
      .filter(({ request }) => 'delimiter' in request && request.delimiter !== undefined).length;

  it('is estimated to within a few folders, at the cost of a few requests', async () => {
    const world = new PurgeWorld({ pageKeys: 20, latencyMs: 20 });
    const stream = fill(world);
    const { purger } = world.lead();
    const offBy: number[] = [];
    while (world.state(stream) !== 'PURGED') {
      await world.clock.advance(20);
      const [active] = purger.status().active;
      if (active?.estimate?.basis === 'folders')
        offBy.push(Math.abs(active.estimate.objectsLeft + active.objectsDeleted - 5_000));
    }
    expect(offBy.length).toBeGreaterThan(5);
    expect(Math.max(...offBy)).toBeLessThanOrEqual(300);
    expect(surveys(world)).toBeLessThan(20);
    await world.assertClean();
  });

  it('continues without an estimate when the store does not answer those requests', async () => {
    const world = new PurgeWorld({ pageKeys: 50, latencyMs: 20 });
    const stream = fill(world);
    world.onRequest = (request) =>
      'delimiter' in request && request.delimiter !== undefined
        ? { error: storeError('TRANSIENT') }
        : undefined;
    const { purger } = world.lead();
    await world.clock.advance(600);
    expect(purger.status().active[0]?.estimate?.basis).toBe('atLeast');
    await world.until(stream, 'PURGED');
    await world.assertClean();
  });

  it('sends no such request for a stream of one page', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 20);
    world.catalog.markDeleted('app');
    world.lead();
    await world.until(stream, 'PURGED');
    expect(surveys(world)).toBe(0);
  });
});
