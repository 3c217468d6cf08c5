/** What the purger contributes to the receipt of a purge. */
import { describe, expect, it } from 'vitest';
import type { ObjectStore, RetainedCopies } from '../../../../src/service/objectstore/object-store.js';
import { prefixesOfRules, softDeleteAt } from '../../../../src/service/objectstore/s3/retained-copies.js';
import { storeError } from '../../../support/memory-object-store.js';
import { PurgeWorld, type WorldOptions } from './purge-world.js';

function deletedStream(objects: number, options: WorldOptions = {}) {
  const world = new PurgeWorld(options);
  const stream = world.stream('app', objects, 'app/');
  world.catalog.markDeleted('app');
  const receipt = async () => {
    await world.until(stream, 'PURGED');
    await world.assertClean();
    return world.catalog.log.find(({ kind }) => kind === 'markPurged');
  };
  return { world, receipt };
}

describe('the counts', () => {
  it.each([
    ['never', 12, 0],
    ['enabled', 13, 13],
  ] as const)(
    'are exact after one attempt, with versioning %s',
    async (versioning, objectsDeleted, versionsDeleted) => {
      const { world, receipt } = deletedStream(10, { versioning });
      world.store.put('app/.stream/.schema');
      world.lead();
      expect(await receipt()).toMatchObject({
        objectsDeleted,
        versionsDeleted,
        countsExact: true,
        mayRemain: [],
      });
    },
  );

  it('are a lower bound after a failover', async () => {
    const { world, receipt } = deletedStream(500, { pageKeys: 10, latencyMs: 50 });
    const { leader } = world.lead();
    await world.clock.runUntil(() => world.store.keys('app/').length < 450);
    leader.depose();
    world.lead();
    expect(await receipt()).toMatchObject({ countsExact: false });
  });
});

describe('what may remain', () => {
  const NONE: RetainedCopies = { replicatedPrefixes: [], softDelete: 'never', hidesUploads: false };

  it.each<[Partial<RetainedCopies>, string[]]>([
    [{ replicatedPrefixes: ['apple/'] }, []],
    [{ replicatedPrefixes: [''] }, ['REPLICAS']],
    [{ replicatedPrefixes: ['app/date='] }, ['REPLICAS']],
    [
      { replicatedPrefixes: undefined, softDelete: 'unknown' },
      ['REPLICAS_NOT_CHECKED', 'SOFT_DELETE_NOT_CHECKED'],
    ],
    [{ softDelete: 'default', hidesUploads: true }, ['SOFT_DELETED_COPIES', 'UNLISTED_UPLOADS']],
  ])('of a store with %j', async (copies, mayRemain) => {
    const { world, receipt } = deletedStream(1);
    const retainedCopies = () => Promise.resolve({ ...NONE, ...copies });
    const store: ObjectStore = { ...world.store.as('leader-1'), retainedCopies };
    world.lead({}, { store });
    expect(await receipt()).toMatchObject({ mayRemain });
  });

  it('is unknown if the store does not answer, and the purge ends nevertheless', async () => {
    const { world, receipt } = deletedStream(1);
    const retainedCopies = () => new Promise<never>(() => undefined);
    world.lead({}, { store: { ...world.store.as('leader-1'), retainedCopies } });
    expect(await receipt()).toMatchObject({ mayRemain: expect.arrayContaining(['REPLICAS_NOT_CHECKED']) });
  });

  it.each(['has them', 'does not say'])(
    "includes Parseable's field statistics if the bucket %s",
    async (how) => {
      const { world, receipt } = deletedStream(1);
      if (how === 'has them') world.store.put('pstats/.stream/.stream.json');
      else
        world.onRequest = (request) =>
          request.kind === 'listObjects' && request.prefix.startsWith('pstats/')
            ? { error: storeError('ACCESS_DENIED') }
            : undefined;
      world.lead();
      expect(await receipt()).toMatchObject({ mayRemain: ['PARSEABLE_FIELD_STATS'] });
    },
  );

  it('does not take an empty page for field statistics', async () => {
    const { world, receipt } = deletedStream(1);
    world.store.emptyPages = true;
    world.lead();
    expect(await receipt()).not.toMatchObject({ mayRemain: ['PARSEABLE_FIELD_STATS'] });
  });

  it('reads every form of an enabled replication rule', () => {
    const rule = (status: string, rest: string) => `<Rule><Status>${status}</Status>${rest}</Rule>`;
    const rules = [
      rule('Enabled', '<Prefix>a/</Prefix>'),
      rule('Enabled', '<Filter><Prefix>b/</Prefix></Filter>'),
      rule('Enabled', '<Filter><And><Prefix>c/</Prefix></And></Filter>'),
      rule('Enabled', '<Filter></Filter>'),
      rule('Disabled', '<Prefix>d/</Prefix>'),
    ];
    const xml = `<ReplicationConfiguration>${rules.join('')}</ReplicationConfiguration>`;
    expect(prefixesOfRules(xml)).toEqual(['a/', 'b/', 'c/', '']);
    expect(prefixesOfRules('<ListBucketResult></ListBucketResult>')).toBeUndefined();
  });

  it('knows soft delete by the provider', () => {
    const endpoints = [undefined, 'https://storage.googleapis.com', 'http://127.0.0.1:9000'];
    expect(endpoints.map((each) => softDeleteAt(each, 'us-east-1'))).toEqual(['never', 'default', 'unknown']);
    expect(softDeleteAt('https://s3.cn-north-1.amazonaws.com.cn', 'cn-north-1')).toBe('never');
  });
});
