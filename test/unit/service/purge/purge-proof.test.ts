/** P4: a purge ends only after listings have proved that its prefix is empty. */
import { describe, expect, it } from 'vitest';
import { storeError } from '../../../support/memory-object-store.js';
import { PurgeWorld } from './purge-world.js';

describe('P4: the proof', () => {
  it('a key that was confirmed but remains prevents PURGED', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 20);
    world.catalog.markDeleted('app');
    const stubborn = `${stream.prefix}date=2026-01-01/0000007.parquet`;
    world.store.onKey = ({ key }) => (key === stubborn ? { kind: 'lie' } : undefined);
    world.lead();
    await world.untilPhase(stream, 'RETRYING');
    await world.clock.advance(120_000);
    expect(world.state(stream)).toBe('PURGING');
    // A failure that repeats in every attempt needs an operator.
    const { phase, blockedReason, lastError } = world.catalog.stream(stream.incarnation)?.purge ?? {};
    expect({ phase, blockedReason }).toEqual({ phase: 'BLOCKED', blockedReason: 'NO_PROGRESS' });
    expect(lastError).toContain('still listed');
    // Backed off to the longest wait: the log does not fill while the store lies.
    expect(world.catalog.count('recordPurgeProgress')).toBeLessThan(15);
    expect(world.store.keys(`${stream.prefix}.stream/`)).toHaveLength(2);
    world.store.onKey = () => undefined;
    await world.until(stream, 'PURGED', 600_000);
    await world.assertClean();
  });

  it('a false confirmation for metadata is detected by the next listing', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 20);
    world.catalog.markDeleted('app');
    let lies = 4;
    world.store.onKey = ({ key }) => (key.endsWith('.schema') && lies-- > 0 ? { kind: 'lie' } : undefined);
    world.lead();
    await world.until(stream, 'PURGED', 60_000);
    expect(world.store.residue(stream.prefix)).toBe(0);
    await world.assertClean();
  });

  it('an object that appears between the last delete and the proof is found and removed', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 20);
    world.catalog.markDeleted('app');
    let late = true;
    world.onRequest = ({ kind }) => {
      if (kind === 'listUploads' && late) {
        late = false;
        world.store.put(`${stream.prefix}date=2026-01-01/late.parquet`);
      }
      return undefined;
    };
    world.lead();
    await world.until(stream, 'PURGED');
    expect(world.store.residue(stream.prefix)).toBe(0);
    expect(world.catalog.stream(stream.incarnation)?.purge.objectsDeleted).toBe(23);
    await world.assertClean();
  });

  it('a writer that never stops is reported to the operator, and the stream does not become PURGED', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 2);
    world.catalog.markDeleted('app');
    let serial = 0;
    let writing = true;
    world.onRequest = ({ kind }) => {
      if (kind === 'listUploads' && writing)
        world.store.put(`${stream.prefix}date=2026-01-01/late-${serial++}`);
      return undefined;
    };
    world.lead();
    await world.untilPhase(stream, 'RETRYING');
    expect(world.catalog.stream(stream.incarnation)?.purge.lastError).toContain('a writer is still active');
    writing = false;
    await world.until(stream, 'PURGED', 60_000);
    await world.assertClean();
  });

  it('an upload that completes during the listing of uploads is found as an object', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 2);
    world.store.putUpload(`${stream.prefix}date=2026-01-01/big.parquet`);
    world.catalog.markDeleted('app');
    let completes = true;
    world.onRequest = ({ kind }) => {
      if (kind === 'abort' && completes) {
        completes = false;
        world.store.put(`${stream.prefix}date=2026-01-01/big.parquet`);
      }
      return undefined;
    };
    world.lead();
    await world.until(stream, 'PURGED');
    expect(world.store.residue(stream.prefix)).toBe(0);
    await world.assertClean();
  });

  it('aborts unfinished uploads in several rounds', async () => {
    const world = new PurgeWorld({ pageKeys: 10 });
    const stream = world.stream('app', 2);
    for (let at = 0; at < 35; at++) world.store.putUpload(`${stream.prefix}part-${at}`);
    world.catalog.markDeleted('app');
    world.lead();
    await world.until(stream, 'PURGED');
    expect(world.store.uploadCount()).toBe(0);
    const { objectsDeleted, uploadsAborted } = world.catalog.stream(stream.incarnation)?.purge ?? {};
    expect({ objectsDeleted, uploadsAborted }).toEqual({ objectsDeleted: 4, uploadsAborted: 35 });
    await world.assertClean();
  });

  it('deletes every version and marker, those of deleted objects too', async () => {
    for (const versioning of ['enabled', 'suspended'] as const) {
      const world = new PurgeWorld({ versioning: 'enabled', pageKeys: 7 });
      const stream = world.stream('app', 40);
      for (let round = 0; round < 3; round++) {
        for (const key of world.store.keys(stream.prefix)) world.store.put(key);
      }
      world.store.versioning = versioning;
      world.catalog.markDeleted('app');
      world.lead();
      await world.until(stream, 'PURGED');
      expect(world.store.versionCount()).toBe(0);
      expect(world.catalog.stream(stream.incarnation)?.purge.objectsDeleted).toBe(42 * 4);
      await world.assertClean();
    }
  });

  it('finds the markers of plain deletes when versioning was switched on after the probe', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 20);
    world.lead();
    await world.clock.advance(1_000);
    world.store.versioning = 'enabled';
    world.catalog.markDeleted('app');
    await world.until(stream, 'PURGED');
    expect(world.store.versionCount()).toBe(0);
    await world.assertClean();
  });

  it('accepts a store without versions only if its probe agrees', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 20);
    world.catalog.markDeleted('app');
    world.onRequest = ({ kind }) =>
      kind === 'listVersions' ? { error: storeError('UNSUPPORTED') } : undefined;
    world.lead();
    await world.until(stream, 'PURGED');
    await world.assertClean();
  });

  it('an empty page with a next page proves nothing', async () => {
    const world = new PurgeWorld();
    const stream = world.stream('app', 3);
    world.store.emptyPages = true;
    world.store.putUpload(`${stream.prefix}part`);
    let lies = 1;
    world.store.onKey = ({ key }) => (key.endsWith('.schema') && lies-- > 0 ? { kind: 'lie' } : undefined);
    world.catalog.markDeleted('app');
    world.lead();
    await world.until(stream, 'PURGED');
    expect(world.store.leftBelow(stream.prefix)).toEqual([]);
    await world.assertClean();
  });

  it('continues after an empty page with a next page, and in an unsorted listing', async () => {
    for (const oddity of ['emptyPages', 'unsorted'] as const) {
      const world = new PurgeWorld({ pageKeys: 10 });
      const stream = world.stream('app', 300);
      world.store.put(stream.prefix); // A directory's own key.
      world.store.put(`${stream.prefix}.stream0`); // Sorts directly after `.stream/`.
      world.store.put(`${stream.prefix}.stream/é`);
      world.store[oddity] = true;
      world.catalog.markDeleted('app');
      world.lead();
      await world.until(stream, 'PURGED');
      expect(world.store.residue(stream.prefix)).toBe(0);
      await world.assertClean();
    }
  });
});
