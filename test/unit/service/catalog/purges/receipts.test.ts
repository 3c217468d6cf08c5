/** What a purge leaves in the catalog, and for how long. */
import { describe, expect, it } from 'vitest';
import { isKeptByRestore } from '../../../../../src/service/catalog/cluster/after-restore.js';
import { levelOf } from '../../../../../src/service/catalog/features.js';
import { readImage } from '../../../../../src/service/catalog/image.js';
import {
  RECEIPT_RETENTION_MS_DEFAULT,
  RECEIPT_RETENTION_MS_MIN,
} from '../../../../../src/service/catalog/limits.js';
import {
  addReceipt,
  readReceipt,
  readReceiptNumbers,
} from '../../../../../src/service/catalog/purges/receipts.js';
import {
  amend,
  approve,
  beginPurge,
  closeSession,
  create,
  forget,
  markDeleted,
  markPurged,
  openSession,
  progress,
  RAISE_LEVEL,
  recordSweep,
  START_MS,
  TestCatalog,
} from '../support/memory-catalog.js';

const storedNames = ({ store }: TestCatalog) =>
  [...readImage(store.entries()).receipts.values()].map(({ name }) => name);

describe('a receipt', () => {
  it('tells the whole purge, follows the sweeps, and outlasts the stream and a restore', () => {
    const catalog = TestCatalog.guarded();
    const { incarnation } = catalog.stream(create('web', { tenant: 'acme', prefix: 'web/', by: 'ci' }));
    const later = () => (catalog.nowMs += 1_000);
    const deleteTimeMs = later();
    catalog.stream(markDeleted('web', { tenant: 'acme', gracePeriodMs: 2_000, by: 'ops' }));
    const approvalMs = later();
    catalog.stream(approve('web', { tenant: 'acme', by: 'root' }));
    const drainTimeMs = later();
    catalog.purging(incarnation);
    catalog.stream(progress(incarnation, { objectsDeleted: 5, versionsDeleted: 3 }));
    const purgeTimeMs = later();
    const totals = { objectsDeleted: 9, bytesDeleted: 900, uploadsAborted: 1 };
    const findings = { countsExact: true, mayRemain: ['REPLICAS' as const] };
    catalog.stream(markPurged(incarnation, { ...totals, ...findings, nextSweepTimeMs: purgeTimeMs }));
    catalog.stream(recordSweep(incarnation, { nextSweepTimeMs: purgeTimeMs }));
    expect(readReceipt(catalog.store, 1)).toMatchObject({ countsExact: true, sweep: { done: 1 } });
    catalog.stream(recordSweep(incarnation, { objectsFound: 2, bytesFound: 20, newestWriteMs: 7 }));
    catalog.stream(forget(incarnation));

    const restored = readImage(catalog.store.entries().filter(([key]) => isKeptByRestore(key)));
    expect([...restored.receipts.values()]).toEqual([
      {
        tenant: 'acme',
        name: 'web',
        incarnation,
        prefix: 'web/',
        createdBy: 'ci',
        createTimeMs: START_MS,
        deletedBy: 'ops',
        deleteTimeMs,
        gracePeriodMs: 2_000,
        approval: { by: 'root', timeMs: approvalMs },
        drainTimeMs,
        purgeTimeMs,
        ...totals,
        versionsDeleted: 3,
        countsExact: false,
        discardedNewWrites: false,
        mayRemain: ['REPLICAS'],
        sweep: { done: 2, objectsFound: 2, bytesFound: 20, newestWriteMs: 7 },
      },
    ]);
  });

  it.each([
    [undefined, RECEIPT_RETENTION_MS_DEFAULT],
    [{ receiptRetentionMs: RECEIPT_RETENTION_MS_MIN }, RECEIPT_RETENTION_MS_MIN],
  ])(
    'is kept under the policy %j for %i ms, and its stream can be swept afterwards',
    (policy, retentionMs) => {
      const catalog = TestCatalog.guarded(policy);
      const { incarnation } = catalog.streamIn('PURGING', 'a');
      catalog.stream(markPurged(incarnation, { nextSweepTimeMs: START_MS }));
      catalog.nowMs += retentionMs;
      catalog.streamIn('PURGED', 'b');
      expect(storedNames(catalog)).toEqual(['a', 'b']);
      catalog.nowMs += 1;
      catalog.streamIn('PURGED', 'c');
      expect(catalog.stream(recordSweep(incarnation)).sweep.done).toBe(1);
      expect(storedNames(catalog)).toEqual(['b', 'c']);
    },
  );

  it.each([
    [
      'says that a sweep was skipped',
      'recovery',
      { sweep: { done: 0 }, mayRemain: ['LATE_OBJECTS_NOT_CHECKED'] },
    ],
    ['keeps its old bytes below the level', 'guards', { sweep: { done: 1 }, mayRemain: [] }],
  ] as const)('%s, when another stream has taken over the prefix', (_, feature, expected) => {
    const catalog = new TestCatalog();
    catalog.apply({ kind: 'raiseFeatureLevel', level: levelOf(feature), programVersion: '0.0.0' });
    const { incarnation } = catalog.stream(create('web', { prefix: 'web/' }));
    catalog.stream(markDeleted('web'));
    catalog.purging(incarnation);
    catalog.stream(markPurged(incarnation, { reusableAfterMs: START_MS, nextSweepTimeMs: START_MS }));
    catalog.stream(create('web', { prefix: 'web/' }));
    catalog.stream(recordSweep(incarnation));
    expect(readReceipt(catalog.store, 1)).toMatchObject(expected);
  });

  it('has at least what a node deleted, and what was added before or after PURGED', () => {
    const catalog = TestCatalog.guarded();
    const { incarnation } = catalog.streamIn('DRAINING', 'web');
    catalog.stream(amend('web', incarnation, { deletedByNode: { objects: 30, bytes: 300 } }));
    catalog.stream(amend('web', incarnation, { deletedByNode: { objects: 0, bytes: 0 } }));
    catalog.stream(beginPurge(incarnation, catalog.stream(amend('web', incarnation)).drainRevision!));
    const own = { objectsDeleted: 2, bytesDeleted: 400, countsExact: true, mayRemain: ['REPLICAS' as const] };
    catalog.stream(markPurged(incarnation, own));
    const late = amend('web', incarnation, { deletedByNode: { objects: 99, bytes: 0 } });
    expect(catalog.refusal(late).reason).toBe('PURGE_STARTED');
    for (let times = 0; times < 2; times++)
      catalog.stream(amend('web', incarnation, { mayRemain: ['HOT_TIER'] }));
    expect(readReceipt(catalog.store, 1)).toMatchObject({
      objectsDeleted: 30,
      bytesDeleted: 400,
      countsExact: false,
      mayRemain: ['REPLICAS', 'HOT_TIER'],
    });
  });

  describe('names staged events', () => {
    const open = (catalog: TestCatalog, coversEarlier = true) =>
      catalog.session(openSession('http://ingest-1', { coversEarlier })).id;
    const giveUp = (catalog: TestCatalog, id: number) => catalog.session(closeSession(id, false));

    function remainsAfter(act: (catalog: TestCatalog) => unknown, catalog = TestCatalog.guarded()) {
      const { incarnation } = catalog.stream(create('web', { prefix: 'web/' }));
      act(catalog);
      catalog.stream(markDeleted('web'));
      catalog.purging(incarnation);
      // Too late: the node would find no metadata.
      open(catalog);
      catalog.stream(markPurged(incarnation));
      return readReceipt(catalog.store, 1).mayRemain;
    }

    it('of a node that was given up while the stream existed', () => {
      expect(remainsAfter((catalog) => giveUp(catalog, open(catalog)))).toEqual(['STAGED_EVENTS']);
    });

    it.each<[string, (catalog: TestCatalog) => unknown]>([
      ['has returned', (catalog) => [giveUp(catalog, open(catalog)), open(catalog)]],
      ['has a newer session', (catalog) => giveUp(catalog, [open(catalog), open(catalog)][0]!)],
      ['has ended in order', (catalog) => catalog.session(closeSession(open(catalog), true))],
      ['has no helper', (catalog) => giveUp(catalog, open(catalog, false))],
    ])('not of a node that %s', (_, act) => {
      expect(remainsAfter(act)).toEqual([]);
    });

    it('not of a query node, but its hot tier, unless it has returned', () => {
      const openQuery = (catalog: TestCatalog) =>
        catalog.session(openSession('http://query-1', { coversEarlier: true, nodeKind: 'QUERY' })).id;
      expect(remainsAfter((catalog) => giveUp(catalog, openQuery(catalog)))).toEqual(['HOT_TIER']);
      expect(remainsAfter((catalog) => [giveUp(catalog, openQuery(catalog)), openQuery(catalog)])).toEqual(
        [],
      );
    });

    it('not of a node that was given up before the stream was created', () => {
      const catalog = TestCatalog.guarded();
      giveUp(catalog, open(catalog));
      expect(remainsAfter(() => undefined, catalog)).toEqual([]);
    });

    it('only from its level on, like an amendment', () => {
      const catalog = new TestCatalog();
      catalog.apply({
        kind: 'raiseFeatureLevel',
        level: levelOf('amendReceipt') - 1,
        programVersion: '0.0.0',
      });
      expect(remainsAfter(() => giveUp(catalog, open(catalog)), catalog)).toEqual([]);
      expect(catalog.refusal(amend('web', 2)).reason).toBe('FEATURE_NOT_ENABLED');
    });
  });

  it('makes room for a new one at the limit of the count', () => {
    const catalog = TestCatalog.guarded();
    catalog.streamIn('PURGED', 'a');
    const purged = catalog.streamIn('PURGED', 'b');
    catalog.store.write(addReceipt(catalog.store, { ...purged, name: 'c' }, {}, 2).writes);
    expect([storedNames(catalog), readReceiptNumbers(catalog.store)]).toEqual([
      ['b', 'c'],
      { first: 2, end: 4 },
    ]);
  });

  it('is written for every purge that ends after the feature level was raised', () => {
    const catalog = new TestCatalog();
    catalog.streamIn('PURGED', 'a');
    const { incarnation } = catalog.streamIn('PURGING', 'b');
    catalog.apply(RAISE_LEVEL);
    catalog.stream(markPurged(incarnation));
    expect(storedNames(catalog)).toEqual(['b']);
  });
});
