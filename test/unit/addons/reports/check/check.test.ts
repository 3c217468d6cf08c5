import { describe, expect, it } from 'vitest';
import type { CheckRequest } from '../../../../../src/addons/reports/check/check.js';
import type { CheckItem } from '../../../../../src/addons/reports/check/findings.js';
import { ObjectStoreError } from '../../../../../src/service/objectstore/object-store.js';
import { dataKey, snapshotJson, snapshotKey } from '../../../../sim/live/files.js';
import { Streams } from './streams.js';

const DAY = '2026-05-30';

const namesIn = (items: readonly CheckItem[]): string[] =>
  items.flatMap((item) =>
    item.kind === 'stream' ? [item.result.name] : item.kind === 'purged' ? [`purged ${item.name}`] : [],
  );

describe('check', () => {
  it('yields every hidden file on request, and sums up the streams', async () => {
    const streams = new Streams();
    streams.create('api', [DAY]);
    streams.create('web', [DAY]);
    const hidden = Array.from({ length: 1_500 }, (_, at) => dataKey('web/', DAY, `x${at}`)).sort();
    for (const key of hidden) streams.put(key, 1);

    const items = await streams.check({ listFiles: true });
    expect(items.map(({ kind }) => kind).filter((kind) => kind !== 'progress')).toEqual([
      'header',
      'stream',
      'files',
      'files',
      'stream',
      'summary',
    ]);
    expect(items.flatMap((item) => (item.kind === 'files' ? item.files.map(({ key }) => key) : []))).toEqual(
      hidden,
    );
    expect(items.at(-1)).toMatchObject({
      summary: { streamsDone: 2, streamCount: 2, damagedStreams: 1, damageCount: 1, complete: true },
    });
  });

  it('finds the statistics of purged streams, and shows a principal only its own streams', async () => {
    const streams = new Streams();
    for (const name of ['web', 'gone', 'secret', 'secret-gone']) {
      streams.create(name, [DAY]);
      streams.put(dataKey('pstats/', DAY, `dataset_name=${name}/a`), 9);
      if (name.endsWith('gone')) streams.world.purge(streams.world.remove(name));
    }
    const items = await streams.check({ mayRead: (_, name) => !name.startsWith('secret') });
    expect(namesIn(items)).toEqual(['web', 'purged gone']);
    expect(items.at(-2)).toMatchObject({
      finding: { kind: 'STATISTICS_OF_PURGED', days: [DAY], objects: 1, bytes: 9 },
    });
    expect(namesIn(await streams.check({ streams: [{ tenant: '', name: 'gone' }] }))).toEqual([
      'purged gone',
    ]);
  });

  it('uses the policy of the last scan, and reads every manifest all the same', async () => {
    const streams = new Streams();
    const { memo } = await streams.checkOne(streams.create('web', [DAY]));
    const [, item] = await streams.check({}, { previous: () => ({ ...memo, retention: { days: 3 } }) });
    expect(item).toMatchObject({ result: { manifestsRead: 1, findings: [{ kind: 'RETENTION_LOST' }] } });
  });

  it.each(['list web/', 'list pstats/'])('is incomplete if the request "%s" fails', async (denied) => {
    const streams = new Streams();
    streams.create('web', [DAY]);
    streams.bucket.around = (request, serve) => {
      if (request === denied) throw new ObjectStoreError('ACCESS_DENIED', undefined, 'denied');
      return serve();
    };
    expect((await streams.check()).at(-1)).toMatchObject({ summary: { complete: false, damageCount: 0 } });
  });

  it('covers deleted and shadowed incarnations, and an internal stream by name', async () => {
    const streams = new Streams();
    const { world } = streams;
    world.node.raiseFeatureLevel();
    const { incarnation } = streams.create('web', [DAY], 30);
    streams.create('web-2', [DAY]);
    world.remove('web');
    const hold = { kind: 'holdStream', tenant: '', name: 'web', incarnation, reason: 'case' } as const;
    world.node.apply(hold);
    world.create('web', 'other/7/');
    streams.put(snapshotKey('pstats/'), snapshotJson([]));
    const results = async (fields: Partial<CheckRequest>) =>
      (await streams.check(fields)).flatMap((item) =>
        item.kind === 'stream'
          ? [
              [item.result.prefix, item.result.scope, ...item.result.findings.map(({ kind }) => kind)].join(
                ' ',
              ),
            ]
          : [],
      );
    const named = (name: string) => [{ tenant: '', name }];
    const ownLayout = expect.stringMatching(/^other\/7\/ /) as unknown;

    expect(await results({})).toEqual(['web/ COMPARED RETENTION_ON_HOLD', ownLayout, 'web-2/ COMPARED']);
    expect(await results({ streams: named('pstats') })).toEqual(['pstats/ COMPARED']);
    streams.requests.length = 0;
    expect(await results({ streams: named('web'), retentionOnly: true })).toEqual([
      'web/ RETENTION_ONLY RETENTION_ON_HOLD',
      ownLayout,
    ]);
    expect(streams.requests.filter((request) => / web\/(?!\.stream)/.test(request))).toEqual([]);
  });

  it('refuses a name that the catalog does not have', async () => {
    const unknown = { streams: [{ tenant: '', name: 'web' }] };
    await expect(new Streams().check(unknown)).rejects.toMatchObject({ reason: 'STREAM_NOT_FOUND' });
  });
});
