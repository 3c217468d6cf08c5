/** Incomplete listings and changed answers of the catalog: the audit must conclude nothing from them. */
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { inspectForAdoption } from '../../../../src/service/audit/adoption.js';
import { audit } from '../../../../src/service/audit/audit.js';
import { TIME_MS_MAX } from '../../../../src/service/catalog/limits.js';
import { ObjectStoreError } from '../../../../src/service/objectstore/object-store.js';
import { cases } from '../../../support/suite/random-cases.js';
import { NOW_MS } from './bucket.js';
import { clock, dataKey, NODE_A, request, World } from './world.js';

/** Waits for nothing. */
const hasty = { ...clock, setTimer: (_ms: number, run: () => void) => clock.setTimer(0, run) };

/** Each request of the bucket takes a turn of the event loop. */
async function turns(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn++) await new Promise((resolve) => setImmediate(resolve));
}

describe('failing closed', () => {
  const broken = new ObjectStoreError('ACCESS_DENIED', 'AccessDenied', 'injected');

  it('reports nothing about a prefix with a failed listing, and is not complete', async () => {
    const world = new World();
    for (let day = 10; day < 20; day++) world.bucket.put(dataKey('gone', `2026-05-${day}`));
    world.data('other');
    world.bucket.onRequest = ({ prefix }) => {
      if (prefix === 'gone/date=2026-05-15/') throw broken;
    };
    const { said, summary } = await world.audit();
    expect(said).toEqual(['RESIDUE other/']);
    expect(summary).toMatchObject({
      complete: false,
      incompleteReason: 'listing "gone/date=2026-05-15/": AccessDenied: injected',
    });
  });

  it('is never complete, whichever single request fails', async () => {
    const world = new World();
    world.create('again', 'again/');
    world.purge(world.remove('again'));
    world.create('web', 'web/');
    for (const name of ['again', 'web', 'unknown']) world.live(name);
    world.data('gone');
    world.bucket.putUpload(dataKey('parts'));
    let total = 0;
    world.bucket.onRequest = () => {
      total++;
    };
    expect((await world.audit()).summary?.complete).toBe(true);
    for (let failing = 0; failing < total; failing++) {
      let nth = 0;
      world.bucket.onRequest = () => {
        if (nth++ === failing) throw broken;
      };
      const reason = await world.audit().then(({ summary }) => summary?.incompleteReason, String);
      expect(reason, `request ${failing}`).toContain('injected');
    }
  });

  it('is not complete when a store lists a folder outside the prefix', async () => {
    const world = new World();
    world.live('web');
    world.create('web', 'web/');
    world.data('gone');
    const { store } = world.bucket;
    const listObjects = store.listObjects.bind(store);
    store.listObjects = async (options, call) => {
      const page = await listObjects(options, call);
      const isBelow = options.delimiter !== undefined && options.prefix === 'gone/';
      return isBelow ? { ...page, commonPrefixes: [...page.commonPrefixes, 'web/date=2026-05-02/'] } : page;
    };
    const { said, summary } = await world.audit();
    expect(said).toEqual([]);
    expect(summary?.incompleteReason).toContain('outside the requested prefix');
  });

  it('limits the numbers of the store to the range of the protocol, and rejects listings with invalid numbers', async () => {
    const written = fc.oneof(
      fc.double(),
      fc.constantFrom(NaN, -Infinity, 1_796_063_410_643.784, -1.5, 2 ** 60),
    );
    const size = fc.oneof(fc.double(), fc.constantFrom(NaN, Infinity, -1, 0.5, 2 ** 63));
    await fc.assert(
      fc.property(written, size, async (writtenMs, sizeBytes) => {
        const world = new World();
        const { store } = world.bucket;
        world.data('gone');
        world.bucket.putUpload('gone/part');
        const listObjects = store.listObjects.bind(store);
        store.listObjects = async (options, call) => {
          const page = await listObjects(options, call);
          const hostile = page.items.map((item) =>
            item.key.startsWith('gone/') ? { ...item, sizeBytes, lastModifiedMs: writtenMs } : item,
          );
          return { ...page, items: hostile };
        };
        const { findings, summary } = await world.audit({ minimumAgeMs: 0 }, {}, { clock: hasty });
        if (Number.isNaN(writtenMs) || !(sizeBytes >= 0)) {
          expect(findings).toEqual([]);
          expect(summary?.incompleteReason).toContain('MalformedAnswer');
          return;
        }
        expect(summary?.complete).toBe(true);
        for (const { bytes, oldestWriteMs, newestWriteMs, newestMadeMs } of findings) {
          expect(Number.isSafeInteger(bytes) && bytes >= 0).toBe(true);
          for (const timeMs of [oldestWriteMs, newestWriteMs, newestMadeMs])
            expect(Number.isSafeInteger(timeMs) && timeMs! >= 0 && timeMs! <= TIME_MS_MAX).toBe(true);
        }
      }),
      { numRuns: cases(60) },
    );
  });

  it('ends when the pages of a listing repeat', async () => {
    const world = new World();
    world.data('gone');
    const { store } = world.bucket;
    const listUploads = store.listUploads.bind(store);
    let pages = 0;
    store.listUploads = async (options, call) => {
      const page = await listUploads({ prefix: options.prefix }, call);
      if (++pages > 100) throw new Error('it continues forever');
      return { ...page, next: `p${pages % 3}` };
    };
    expect((await world.audit()).summary?.incompleteReason).toContain('does not advance');
  });

  it('is not complete when the listing of the root fails', async () => {
    const world = new World();
    for (let nth = 0; nth < 30; nth++) world.data(`gone${nth}`);
    world.bucket.pageKeys = 10;
    world.bucket.onRequest = ({ prefix, page, kind }) => {
      if (kind === 'listObjects' && prefix === '' && page !== undefined) throw broken;
    };
    const { summary, said } = await world.audit();
    expect(summary?.complete).toBe(false);
    expect(said.length).toBeGreaterThan(0);
  });

  it('reports no uploads below a prefix if a stream is created there during the listing', async () => {
    const world = new World();
    world.bucket.pageKeys = 1;
    world.bucket.putUpload(dataKey('app'));
    world.bucket.putUpload(dataKey('app/zoo'), NOW_MS);
    world.bucket.onRequest = ({ kind, page }) => {
      if (kind === 'listUploads' && page !== undefined) world.create('zoo', 'app/zoo/');
    };
    const { said, summary } = await world.audit();
    expect(said).toEqual([]);
    expect(summary?.incompleteReason).toContain('app/: its streams changed');
  });

  it('is not complete when uploads cannot be listed', async () => {
    const world = new World();
    world.bucket.onRequest = ({ kind }) => {
      if (kind === 'listUploads') throw broken;
    };
    expect((await world.audit()).summary).toMatchObject({ complete: false });
  });

  it('does not accuse a stream that was created while its prefix was listed', async () => {
    const world = new World();
    world.data('late');
    let created = false;
    world.bucket.onRequest = ({ prefix }) => {
      if (created || prefix !== 'late/date=2026-05-02/') return;
      created = true;
      world.create('late', 'late/');
    };
    expect((await world.audit()).said).toEqual([]);
    expect(created).toBe(true);
  });

  it('reports nothing below a prefix that a stream has owned since the listing began', async () => {
    const world = new World();
    world.bucket.put('acme/.parseable.json', '{}');
    world.data('acme/gone');
    let isTaken = false;
    world.bucket.onRequest = ({ kind, prefix }) => {
      if (kind !== 'listObjects' || prefix !== 'acme/' || isTaken) return;
      isTaken = true;
      world.create('acme', 'acme/');
    };
    expect((await world.audit()).said).toEqual([]);
    expect(isTaken).toBe(true);
  });

  it('does not report the prefix of a stream that was purged during the listing', async () => {
    const world = new World();
    world.create('web', 'web/');
    world.live('web');
    const deleted = world.remove('web');
    world.begin(deleted);
    let purged = false;
    world.bucket.onRequest = ({ prefix, page }) => {
      if (purged || prefix !== 'web/date=2026-05-02/' || page !== undefined) return;
      purged = true;
      for (const key of [dataKey('web'), 'web/.stream/.stream.json', 'web/.stream/.schema'])
        world.bucket.remove(key);
      world.bucket.remove(`web/.stream/.ingestor.${NODE_A}.stream.json`);
      world.bucket.remove(`web/date=2026-05-02/ingestor.ing-0.${NODE_A}.manifest.json`);
      world.purge(deleted);
    };
    expect((await world.audit()).said).toEqual([]);
    expect(purged).toBe(true);
  });

  it('judges the prefixes below only once when the prefix above is explored again', async () => {
    const world = new World();
    const first = world.create('app');
    world.purge(world.remove('app'), { forget: true });
    world.data(first.prefix.slice(0, -1));
    let created = false;
    world.bucket.onRequest = ({ prefix }) => {
      if (prefix !== `${first.prefix}date=2026-05-02/` || created) return;
      created = true;
      // The catalog did not know of anything below `app/` before.
      world.create('other', 'app/other/');
    };
    expect((await world.audit()).said).toEqual([`PURGED_PREFIX ${first.prefix}`]);
  });

  it('gives up on a prefix that changes during each listing', async () => {
    const world = new World();
    world.data('busy');
    let nth = 0;
    world.bucket.onRequest = ({ prefix }) => {
      if (prefix !== 'busy/date=2026-05-02/' && prefix !== 'busy/.stream/') return;
      if (nth++ % 2 === 0) world.create('busy', 'busy/');
      else world.purge(world.remove('busy'));
    };
    const { summary } = await world.audit();
    expect(summary).toMatchObject({
      complete: false,
      incompleteReason: expect.stringContaining('changed during each listing'),
    });
  });

  it('reads the bucket of the cluster that it takes over, before the leader has replaced the marker', async () => {
    const world = new World();
    world.takeOverFrom = 'predecessor';
    world.bucket.put('.sexton/owner.json', '{"format":1,"cluster_id":"predecessor"}');
    world.data('gone');
    expect((await world.audit()).said).toEqual(['RESIDUE gone/']);
  });

  it.each([
    ['{"format":1,"cluster_id":"somebody-else"}', "belongs to the Sexton cluster 'somebody-else'"],
    ['not json', 'has an owner that cannot be read'],
  ])('refuses a bucket with a marker of %s', async (body, text) => {
    const world = new World();
    world.bucket.put('.sexton/owner.json', body);
    world.data('gone');
    await expect(world.audit()).rejects.toMatchObject({
      reason: 'STORAGE_NOT_READY',
      message: expect.stringContaining(text),
    });
    world.bucket.put('.sexton/owner.json', JSON.stringify({ cluster_id: world.node.cluster.clusterId }));
    expect((await world.audit()).said).toEqual(['RESIDUE gone/']);
  });

  it('refuses a bucket that cannot be read at all', async () => {
    const world = new World();
    world.bucket.onRequest = () => {
      throw broken;
    };
    await expect(world.audit()).rejects.toMatchObject({ reason: 'STORAGE_NOT_READY' });
  });

  it('continues after throttling and temporary failures', async () => {
    const world = new World();
    world.data('gone');
    let nth = 0;
    world.bucket.onRequest = ({ prefix }) => {
      if (prefix === 'gone/date=2026-05-02/' && nth++ === 0)
        throw new ObjectStoreError('TRANSIENT', 'InternalError', 'once');
    };
    expect((await world.audit()).said).toEqual(['RESIDUE gone/']);
  });

  it('ends when the signal aborts, and leaves nothing running', async () => {
    const world = new World();
    for (let nth = 0; nth < 100; nth++) world.data(`gone${nth}`);
    const abort = new AbortController();
    const items = audit(world.deps, request(), abort.signal);
    await items.next();
    abort.abort(new Error('enough'));
    await expect(
      (async () => {
        for await (const _ of items);
      })(),
    ).rejects.toThrow('enough');
    const after = world.bucket.requests.length;
    await turns(100);
    expect(world.bucket.requests.length).toBe(after);
  });

  it('stops its work when the reader stops', async () => {
    const world = new World();
    for (let nth = 0; nth < 200; nth++) world.data(`gone${nth}`);
    for await (const item of audit(world.deps, request(), new AbortController().signal))
      if (item.kind === 'finding') break;
    await turns(100);
    const after = world.bucket.requests.length;
    await turns(100);
    expect(world.bucket.requests.length).toBe(after);
    expect(after).toBeLessThan(400);
  });
});

it.each([
  ['TRANSIENT', 1, 2, { objects: 1 }],
  ['THROTTLED', 4, 5, { objects: 1 }],
  ['TRANSIENT', 5, 5, { reason: 'STORAGE_NOT_READY' }],
  ['ACCESS_DENIED', 1, 1, { reason: 'STORAGE_NOT_READY' }],
] as const)(
  'an adoption whose probe fails as %s %i times makes %i tries',
  async (kind, failures, tries, outcome) => {
    const world = new World();
    world.bucket.put(dataKey('web'));
    const deps = { ...world.deps, clock: hasty };
    const probe = vi.spyOn(deps.store, 'probe');
    for (let count = 0; count < failures; count++)
      probe.mockRejectedValueOnce(new ObjectStoreError(kind, undefined, 'injected'));
    const adoption = { prefix: 'web/', as: 'ACTIVE', minimumAgeMs: 0, force: false } as const;
    const inspected = inspectForAdoption(deps, adoption, new AbortController().signal);
    expect(await inspected.catch((error: unknown) => error)).toMatchObject(outcome);
    expect(probe).toHaveBeenCalledTimes(tries);
  },
);
