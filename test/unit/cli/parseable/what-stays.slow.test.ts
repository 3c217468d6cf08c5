/** What the commands say about the data that a delete or a purge leaves in Parseable. */
import { describe, expect, it } from 'vitest';
import { REMAINDERS } from '../../../../src/service/catalog/types.js';
import { ObjectStoreError } from '../../../../src/service/objectstore/object-store.js';
import { remainderText } from '../../../../src/shared/vocabulary/remainder-texts.js';
import { DAY_MS } from '../../../../src/shared/time-units.js';
import { create } from '../../service/catalog/support/memory-catalog.js';
import { served } from './served.js';

const SETS_FIVE_DAYS = `"duration":"5d"}]' 'http://query-1:8000/api/v1/logstream/pstats/retention' 'http://query-2:8000/api/v1/logstream/pstats/retention'`;

async function deployment(pstats: 'absent' | 'for ever' | `${number}d`) {
  const world = await served();
  const { node, bucket, openFor, sexton } = world;
  node.apply(create('web', { prefix: 'web/' }));
  await sexton('policy set --default-grace-period 7d');
  await openFor('http://ingest-1:8000', 'INGEST', { nodeVersion: 'v3.1.0' });
  for (const url of ['http://query-1:8000', 'http://query-2:8000'])
    await openFor(url, 'QUERY', { nodeVersion: 'v2.9.5' });
  const snapshot = { manifest_list: [] };
  if (pstats !== 'absent') bucket.put('pstats/.stream/.ingestor.a.stream.json', JSON.stringify({ snapshot }));
  if (pstats.endsWith('d'))
    bucket.put(
      'pstats/.stream/.stream.json',
      JSON.stringify({ snapshot, retention: [{ action: 'delete', duration: pstats }] }),
    );
  return world;
}

describe('the statistics in pstats', () => {
  it.each([
    { pstats: 'absent', isAdvised: false },
    { pstats: 'for ever', isAdvised: true },
    { pstats: '8d', isAdvised: true },
    { pstats: '7d', isAdvised: false },
  ] as const)(
    'get a notice of doctor while they outlast the grace period: %j',
    async ({ pstats, isAdvised }) => {
      const { sexton } = await deployment(pstats);
      await sexton('stream delete web');
      const { stdout } = await sexton('doctor');
      expect(/^NOTICE .*pstats/m.test(stdout)).toBe(isAdvised);
      expect(stdout.includes(SETS_FIVE_DAYS)).toBe(isAdvised);
    },
  );

  it('get no notice before the first delete', async () => {
    const { stdout } = await (await deployment('for ever')).sexton('doctor');
    expect(stdout).toMatch(/^OK .*pstats a retention at the first delete/m);
  });

  it.each([
    { pstats: 'for ever', keptDays: 7 },
    { pstats: '30d', keptDays: 32 },
  ] as const)('get a date from purge now: %j', async ({ pstats, keptDays }) => {
    const { sexton } = await deployment(pstats);
    await sexton('stream delete web');
    const lastDay = () => (Math.floor(Date.now() / DAY_MS) + keptDays) * DAY_MS;
    const earliestMs = lastDay();
    const { stderr } = await sexton('purge now web --dry-run');
    expect([earliestMs, lastDay()]).toContain(
      Date.parse(/until (\S+) at the latest/.exec(stderr)?.[1] ?? ''),
    );
    expect(stderr.includes('The helper sets one of 5 days')).toBe(pstats === 'for ever');
  });

  it('are named for all streams of a bulk delete', async () => {
    const { sexton } = await deployment('for ever');
    expect((await sexton('stream delete --name-prefix w --yes')).stderr).toMatch(
      /applies to each.*\n.*\n.*pstats/,
    );
  });

  it.each(['--dry-run', '--yes', '-o table'])('are named by purge now %s, with the remedy', async (flags) => {
    const { sexton } = await deployment('for ever');
    expect((await sexton('stream delete web')).stderr).toMatch(
      /^If Parseable writes this stream:\n.*SQL can read.*sexton purge now web --incarnation \d+.*\n.*pstats/,
    );
    const { stderr } = await sexton(`purge now web ${flags}`);
    expect(stderr).toContain("-X DELETE 'http://query-1:8000/api/v1/logstream/pstats' 'http://query-2:8000");
    expect(stderr).toContain('P_HOT_TIER_DIR/pstats');
  });

  it('do not stop purge now if the bucket cannot be read', async () => {
    const { sexton, bucket } = await deployment('for ever');
    await sexton('stream delete web');
    bucket.onRequest = () => ({ error: new ObjectStoreError('ACCESS_DENIED', undefined, 'denied') });
    expect(await sexton('purge now web --yes')).toMatchObject({
      status: 0,
      stderr: expect.stringMatching(/pstats may keep values.*not checked.*is ended/s),
    });
  });

  it("are not mentioned for a stream with Sexton's own prefix", async () => {
    const { sexton, node } = await deployment('for ever');
    node.apply(create('own'));
    expect(
      (await sexton('stream delete own')).stderr + (await sexton('purge now own --yes')).stderr,
    ).not.toContain('pstats');
  });
});

it.each([
  { prefix: undefined, kind: 'STANDALONE', warnings: [] },
  { prefix: 'logs/web/', kind: undefined, warnings: ['same prefix'] },
  { prefix: 'web/', kind: 'STANDALONE', warnings: ['same prefix', 'standalone', 'pstats', 'shippers'] },
  { prefix: 'web/', kind: 'QUERY', warnings: ['same prefix', 'pstats', 'hot tier', 'shippers'] },
] as const)('purge now gives only the warnings that may apply: %j', async ({ prefix, kind, warnings }) => {
  const { node, bucket, openFor, sexton } = await served();
  node.apply(create('web', prefix === undefined ? {} : { prefix }));
  if (kind !== undefined) await openFor('http://node-1:8000', kind);
  bucket.put('pstats/.stream/.stream.json', JSON.stringify({ snapshot: { manifest_list: [] } }));
  await sexton('stream delete web --grace-period 1d');
  const text = (await sexton('purge now web --dry-run')).stderr + (await sexton('purge now web -y')).stderr;
  const all = ['same prefix', 'standalone', 'pstats', 'hot tier', 'versions', 'shippers'];
  expect(all.filter((words) => text.includes(words))).toEqual(warnings);
  expect(text).toMatch(/cannot be undeleted.*bucket without a session/s);
});

it('doctor names the nodes with an untested version', async () => {
  const { stdout } = await (await deployment('absent')).sexton('doctor');
  expect(stdout.match(/^NOTICE .*tested.*/gm)).toEqual([
    expect.stringMatching(/not with v3.1.0, which runs on http:..ingest-1:8000$/),
  ]);
});

it('every note of a receipt has its own explanation', () => {
  expect(new Set([...REMAINDERS, 'NEWER'].map(remainderText)).size).toBe(REMAINDERS.length + 1);
});
