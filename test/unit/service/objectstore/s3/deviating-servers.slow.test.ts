/** Purges and audits over the real S3 store, on servers whose listings deviate and in buckets with strict settings. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { audit } from '../../../../../src/service/audit/audit.js';
import { OWNERSHIP_MARKER_KEY } from '../../../../../src/service/objectstore/reserved-keys.js';
import { S3Store } from '../../../../../src/service/objectstore/s3/store.js';
import { startPurger } from '../../../../../src/service/purge/purger.js';
import { nodeCatalog } from '../../../../../src/service/server/audit/audit-catalog.js';
import { systemClock } from '../../../../../src/shared/clock.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { systemRandom } from '../../../../../src/shared/random.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { FakeCatalog, FakeLeader } from '../../../../support/fake-purge-cluster.js';
import type { Bucket } from '../../../../support/s3-endpoint/bucket.js';
import { S3Endpoint } from '../../../../support/s3-endpoint/endpoint.js';
import type { Quirks } from '../../../../support/s3-endpoint/faults.js';
import { answerOf, request } from '../../audit/world.js';
import { s3Config } from '../s3-subject.js';

const call = { signal: new AbortController().signal };
const deps = { clock: systemClock, logger: silentLogger, random: systemRandom };
const ends: (() => unknown)[] = [];
let endpoint: S3Endpoint;
let bucket: Bucket;
let store: S3Store;

beforeEach(async () => {
  endpoint = await S3Endpoint.start();
  bucket = endpoint.createBucket('logs');
  bucket.put(OWNERSHIP_MARKER_KEY, Buffer.from('{"cluster_id":"test-cluster"}'));
  store = new S3Store(s3Config(endpoint.storeUrl('logs'), endpoint.environment), {
    ...deps,
    sameKeyWaitMs: 0,
  });
});
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
  await store.close();
  await endpoint.stop();
});

function put(...keys: string[]): void {
  for (const key of keys) bucket.put(key, Buffer.from('x'));
}

/** Starts the purge of a stream with the objects `names`. */
function purge(names: readonly string[], before: (prefix: string) => void = () => undefined) {
  const catalog = new FakeCatalog(systemClock);
  const { prefix, incarnation } = catalog.create('web');
  put(...names.map((name) => prefix + name));
  before(prefix);
  catalog.markDraining('web');
  let sequence = 0;
  const leader = new FakeLeader(catalog, () => sequence++);
  const options = { blockedBackoffInitialMs: 20, blockedBackoffMaxMs: 50 };
  const purger = startPurger({ ...deps, cluster: leader, store, signal: leader.signal, options });
  ends.push(
    () => leader.depose(),
    () => purger.done,
  );
  const until = (expected: object) =>
    expect.poll(() => catalog.stream(incarnation), { interval: 5 }).toMatchObject(expected);
  return { prefix, until };
}

describe('a purge', () => {
  it.each<[string, Quirks]>([
    ['uploads without a time', { omitUploadTimes: true }],
    ['a terse listing of uploads', { terseUploadListing: true }],
    ['raw plus signs', { rawPlus: true }],
    ['versions in the format of Google', { nativeVersionListing: true }],
    ['objects that hide folders of the stream', { objectsHideFolders: true }],
  ])('removes everything in spite of %s', async (_name, quirks) => {
    endpoint.quirks = quirks;
    bucket.versioning = quirks.nativeVersionListing === true ? 'Enabled' : '';
    const { prefix, until } = purge(['a+b', 'c d', 'e', 'e/f', 'g+h i'], (below) =>
      bucket.uploads.set('u', { key: `${below}u`, uploadId: 'u', initiatedMs: Date.now(), parts: new Map() }),
    );
    await until({ state: 'PURGED' });
    expect([bucket.keys(prefix), bucket.uploads.size]).toEqual([[], 0]);
  });

  it.each(['an object', 'a delete marker'])('is blocked while %s hides its prefix', async (what) => {
    endpoint.quirks = { objectsHideFolders: true };
    bucket.versioning = what === 'an object' ? '' : 'Enabled';
    const names = ['.stream/.stream.json', 'a'];
    await store.probe(call);
    const { prefix, until } = purge(names, (below) => {
      put(below.slice(0, -1));
      if (what === 'a delete marker') bucket.remove(below.slice(0, -1), undefined);
    });
    const hider = prefix.slice(0, -1);
    const lastError = expect.stringContaining(`the object "${hider}" hides`) as string;
    await until({ purge: { phase: 'BLOCKED', blockedReason: 'LISTING_UNTRUSTED', lastError } });
    expect(bucket.keys(prefix)).toEqual(names.map((name) => prefix + name));
    bucket.objects.delete(hider);
    await until({ state: 'PURGED' });
    expect(bucket.keys()).toEqual([OWNERSHIP_MARKER_KEY]);
  });

  it('is blocked if the prefix gets hidden after it has begun', async () => {
    endpoint.quirks = { objectsHideFolders: true };
    const { prefix, until } = purge(['a']);
    endpoint.onRequest = ({ query }) => {
      if (query.get('prefix') === prefix) put(prefix.slice(0, -1));
      return undefined;
    };
    await until({ purge: { blockedReason: 'LISTING_UNTRUSTED' } });
  });

  it('is not blocked by an object of that name where it hides nothing', async () => {
    const { prefix, until } = purge(['a'], (below) => put(below.slice(0, -1)));
    await until({ state: 'PURGED' });
    expect(bucket.keys()).toEqual([OWNERSHIP_MARKER_KEY, prefix.slice(0, -1)]);
  });
});

describe('an audit', () => {
  async function run(prefix = '') {
    const node = new FakeNode({ clock: systemClock });
    node.apply({ kind: 'createStream', tenant: '', name: 'known', prefix: 'known/', labels: [] });
    const items = [];
    const auditDeps = {
      ...deps,
      store,
      catalog: nodeCatalog(node, systemClock),
      clusterId: 'test-cluster',
    };
    for await (const item of audit(auditDeps, request({ prefix }), call.signal)) items.push(item);
    return answerOf(items);
  }

  it.each([
    ['known', ''],
    ['known', 'known/'],
    ['unknown', ''],
  ])('is not complete if an object hides the stream %s (prefix %j)', async (name, prefix) => {
    endpoint.quirks = { objectsHideFolders: true };
    put(name, `${name}/.stream/.stream.json`, 'notes');
    const { summary } = await run(prefix);
    expect(summary?.complete).toBe(false);
    expect(summary?.incompleteReason).toMatch(new RegExp(`^the object "${name}" hides [^;]*$`));
  });

  it('does not report a folder that is listed but empty', async () => {
    const body =
      '<ListBucketResult><IsTruncated>false</IsTruncated><CommonPrefixes><Prefix>FOLDER</Prefix></CommonPrefixes></ListBucketResult>';
    endpoint.onRequest = ({ query }) => {
      const folder = { '': 'ghost/', 'ghost/': 'ghost/old/' }[query.get('prefix') ?? '-'];
      if (folder === undefined || !query.has('delimiter')) return undefined;
      return { kind: 'answer', status: 200, body: body.replace('FOLDER', folder) };
    };
    expect(await run()).toMatchObject({ findings: [], summary: { complete: true } });
  });
});

it('reads a plus sign as a space where the server encodes plus signs', async () => {
  put('web/a b', 'web/a+b');
  const { items } = await store.listObjects({ prefix: 'web/' }, call);
  expect(items.map(({ key }) => key)).toEqual(['web/a b', 'web/a+b']);
});

it.each([
  ['no more prefixes where objects hide nothing', false, false, 0],
  ['every prefix where objects hide folders', true, false, 1],
  ['every prefix if the experiment fails', false, true, 1],
])('after a hundred prefixes, lists %s', async (_name, objectsHideFolders, refusesWrites, listings) => {
  endpoint.quirks = { objectsHideFolders };
  let requests = 0;
  endpoint.onRequest = ({ method }) => {
    requests++;
    return refusesWrites && method === 'PUT'
      ? { kind: 'error', status: 403, code: 'AccessDenied' }
      : undefined;
  };
  for (let nth = 0; nth < 100; nth++) expect(await store.isHiddenByObject(`app${nth}/`, call)).toBe(false);
  requests = 0;
  expect(await store.isHiddenByObject('web/', call)).toBe(false);
  expect([requests, bucket.keys()]).toEqual([listings, [OWNERSHIP_MARKER_KEY]]);
});

it.each([
  ['in both orders', /\/(a\/inner|b)$/, Infinity, false],
  ['in one order', /\/a\/inner$/, Infinity, true],
  ['once', /\/(a\/inner|b)$/, 1, true],
])(
  'knows whether objects hide folders if writing both fails %s',
  async (_name, refused, failures, isHidden) => {
    endpoint.quirks = { objectsHideFolders: true };
    put('web');
    let failed = 0;
    endpoint.onRequest = ({ method, key }) =>
      method === 'PUT' && refused.test(key) && failed++ < failures
        ? { kind: 'error', status: 500, code: 'InternalError' }
        : undefined;
    expect(await store.isHiddenByObject('web/', call)).toBe(isHidden);
    expect(bucket.keys()).toEqual([OWNERSHIP_MARKER_KEY, 'web']);
  },
);

it('keeps the keys that a store may trim out of a batch', async () => {
  await store.listObjects({ prefix: '' }, call);
  const plain = ['web/a b', 'web/c'];
  const spaced = [' web/a', 'web/a ', '\u00a0web/a', 'web/a\u0085'];
  put(...plain, ...spaced);
  const single: string[] = [];
  endpoint.onRequest = ({ operation, key }) => {
    if (operation === 'DeleteObject') single.push(key);
    return undefined;
  };
  const targets = [...plain, ...spaced].map((key) => ({ key }));
  await (await store.prepareDelete(targets, call)).send(call);
  expect(single.toSorted()).toEqual(spaced.toSorted());
  expect((await store.listObjects({ prefix: '' }, call)).items).toMatchObject([
    { key: OWNERSHIP_MARKER_KEY },
  ]);
});
