/** What the simulated writer does not cover: other layouts, the texts, the choice of streams, and the limits of a memo. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { acknowledge } from '../../../../../src/addons/reports/check/acknowledged.js';
import {
  dayAt,
  decodeDays,
  encodeDays,
  isEncodedDays,
} from '../../../../../src/addons/reports/check/day-set.js';
import type { CheckMemo } from '../../../../../src/addons/reports/check/findings.js';
import { isCheckMemo } from '../../../../../src/addons/reports/check/stored.js';
import { ObjectStoreError } from '../../../../../src/service/objectstore/object-store.js';
import { ACKNOWLEDGED_PREFIX } from '../../../../../src/service/objectstore/reserved-keys.js';
import { DAY_MS } from '../../../../../src/shared/time-units.js';
import { dataKey, manifestJson, manifestKey, snapshotJson, snapshotKey } from '../../../../sim/live/files.js';
import { NOW_MS } from '../../../service/audit/bucket.js';
import { signal, Streams } from './streams.js';

const DAYS = ['2026-05-30', '2026-05-31'] as const;

function removeAll({ bucket }: Streams, prefix: string): void {
  for (const key of bucket.keys(prefix)) bucket.remove(key);
}

it.each([
  ['ADOPTED', ['MISSING_DATA']],
  ['CREATED_EMPTY', []],
] as const)(
  'an empty stream that no check has seen is damaged only if it was adopted: %s',
  async (origin, kinds) => {
    const streams = new Streams();
    const web = streams.create('web', DAYS);
    removeAll(streams, 'web/');
    const { findings } = await streams.checkOne({ ...web, origin });
    expect(findings.map(({ kind }) => kind)).toEqual(kinds);
  },
);

describe('a stream that an earlier check saw', () => {
  it('is damaged while it is empty, also with old versions, and sound when it is restored', async () => {
    const streams = new Streams('enabled');
    const web = streams.create('web', DAYS);
    const objects = [...streams.bucket.contents.objectsUnder('web/')];
    let { memo } = await streams.checkOne(web);
    removeAll(streams, 'web/');
    for (let checks = 0; checks < 2; checks++) {
      const result = await streams.checkOne(web, {}, JSON.parse(JSON.stringify(memo)) as never);
      expect(result.findings).toMatchObject([
        {
          kind: 'MISSING_DATA',
          days: DAYS,
          effect: 'The stream is empty. It had data of 2 days before.',
        },
        { kind: 'OLD_VERSIONS', remedy: expect.stringContaining('First restore') as string },
      ]);
      ({ memo } = result);
    }
    expect([isCheckMemo(memo), isCheckMemo({ ...memo, seen: { days: '2026-13-01 AQ' } })]).toEqual([
      true,
      false,
    ]);

    for (const { key, body, sizeBytes } of objects)
      streams.bucket.put(key, body.length > 0 ? body : sizeBytes);
    expect((await streams.checkOne(web, {}, memo)).findings).toMatchObject([{ kind: 'OLD_VERSIONS' }]);
  });

  it('has not lost a day that cannot be listed, which hides no other loss', async () => {
    const streams = new Streams();
    const web = streams.create('web', DAYS);
    const { memo } = await streams.checkOne(web);
    streams.removeDay(web, DAYS[0]);
    streams.bucket.around = (request, serve) => {
      if (request.includes(DAYS[0])) throw new ObjectStoreError('ACCESS_DENIED', undefined, 'a link');
      return serve();
    };
    expect(await streams.checkOne(web, {}, memo)).toMatchObject({ complete: false, findings: [] });
    streams.removeDay(web, DAYS[1]);
    expect((await streams.checkOne(web, {}, memo)).findings).toMatchObject([
      { kind: 'MISSING_DATA', days: [DAYS[1]] },
      { kind: 'DANGLING_ENTRY', days: [DAYS[1]] },
    ]);
  });

  it('has not lost the files behind a symbolic link in a day', async () => {
    const streams = new Streams();
    const web = streams.create('web', DAYS);
    const { memo } = await streams.checkOne(web);
    const link = `web/date=${DAYS[1]}/hour=00`;
    streams.bucket.remove(dataKey('web/', DAYS[1], 'first'));
    streams.put(link, 1);
    streams.bucket.around = (_, serve) => {
      const answer = serve();
      for (const item of (answer as { items?: { key: string }[] } | undefined)?.items ?? [])
        if (item.key === link) Object.assign(item, { isLink: true });
      return answer;
    };
    expect(await streams.checkOne(web, {}, memo)).toMatchObject({
      findings: [],
      incompleteReasons: [expect.stringContaining('symbolic link')],
    });
  });

  it.each(['own layout', 'prefix of Parseable'])(
    'of another writer with its %s may lose days, but not everything',
    async (layout) => {
      const streams = new Streams();
      const stream = streams.world.create('own', layout === 'own layout' ? undefined : 'own/');
      for (const day of DAYS) streams.put(dataKey(stream.prefix, day, 'a'), 1);
      const { memo } = await streams.checkOne(stream);
      streams.removeDay(stream, DAYS[0]);
      expect((await streams.checkOne(stream, {}, memo)).findings).toEqual([]);
      streams.removeDay(stream, DAYS[1]);
      expect((await streams.checkOne(stream, {}, memo)).findings).toMatchObject([{ kind: 'MISSING_DATA' }]);
    },
  );
});

describe('an emptied stream that no check saw', () => {
  it('is damaged if a delete marker of its snapshot is newer than the stream', async () => {
    const streams = new Streams('enabled');
    const web = streams.create('web', DAYS);
    removeAll(streams, 'web/');
    const kinds = async (createTimeMs: number): Promise<string[]> =>
      (await streams.checkOne({ ...web, createTimeMs })).findings.map(({ kind }) => kind);
    expect(await kinds(NOW_MS - DAY_MS)).toEqual(['MISSING_DATA', 'OLD_VERSIONS']);
    expect(await kinds(NOW_MS + 1)).toEqual(['OLD_VERSIONS']);
  });

  it.each(['restored', 'acknowledged'])(
    'stays damaged after it is created again, until it is %s',
    async (end) => {
      const streams = new Streams('enabled');
      const web = { ...streams.create('web', DAYS), createTimeMs: 1 };
      const objects = [...streams.bucket.contents.objectsUnder('web/')];
      removeAll(streams, 'web/');
      let memo: CheckMemo | undefined;
      const check = () => streams.checkOne(web, { storeNowMs: () => NOW_MS + DAY_MS }, memo);
      const scan = async (): Promise<string | undefined> => {
        const result = await check();
        ({ memo } = result);
        return result.findings.find(({ kind }) => kind === 'MISSING_DATA')?.severity;
      };
      expect(await scan()).toBe('DAMAGE');
      streams.put(snapshotKey('web/'), Buffer.from('{"snapshot":{"manifest_list":[]}}'));
      streams.put(dataKey('web/', DAYS[1], 'new'), 1);
      expect([await scan(), await scan()]).toEqual(['DAMAGE', 'DAMAGE']);
      if (end === 'restored')
        for (const { key, body, sizeBytes } of objects)
          streams.bucket.put(key, body.length > 0 ? body : sizeBytes);
      else {
        const { damageIds } = await check();
        streams.put(
          `${ACKNOWLEDGED_PREFIX}${web.incarnation}-1.json`,
          Buffer.from(JSON.stringify({ damageIds })),
        );
        expect(await scan()).toBe('NOTICE');
      }
      expect([await scan(), await scan()]).toEqual([undefined, undefined]);
    },
  );
});

describe('a day that retention deletes', () => {
  it.each([
    ['during', NOW_MS - DAY_MS, true],
    ['before', NOW_MS + DAY_MS, false],
  ])(
    'is lost, although it expired before the hold, if a check saw it during the hold: the check ran %s it',
    async (_, timeMs, isLost) => {
      const streams = new Streams();
      const days = [dayAt(NOW_MS - 9 * DAY_MS), dayAt(NOW_MS - DAY_MS)] as const;
      const web = streams.create('web', days, 5);
      const held = { ...web, hold: { timeMs } } as typeof web;
      let { memo } = await streams.checkOne(held);
      streams.removeDay(web, days[0]);
      for (let checks = 0; checks < 2; checks++) {
        const result = await streams.checkOne(held, {}, memo);
        expect(result.findings.some(({ kind }) => kind === 'MISSING_DATA')).toBe(isLost);
        ({ memo } = result);
      }
    },
  );

  it('is lost if it expired under the hold, although no check ran between the hold and the loss', async () => {
    const streams = new Streams();
    const days = [9, 3, 1].map((age) => dayAt(NOW_MS - age * DAY_MS));
    const web = streams.create('web', days, 10);
    let { memo } = await streams.checkOne(web);
    for (const day of days.slice(0, 2)) streams.removeDay(web, day);
    const held = { ...web, hold: { timeMs: NOW_MS + 4 * DAY_MS } } as typeof web;
    for (let checks = 0; checks < 2; checks++) {
      const result = await streams.checkOne(held, { storeNowMs: () => NOW_MS + 9 * DAY_MS }, memo);
      expect(result.findings.find(({ kind }) => kind === 'MISSING_DATA')?.days).toEqual([days[1]]);
      ({ memo } = result);
    }
  });
});

describe("the query node's snapshot", () => {
  it('is missing from its loss until it is back, but not if no check has seen it', async () => {
    const streams = new Streams();
    const web = streams.create('web', DAYS);
    const key = snapshotKey('web/');
    let { memo } = await streams.checkOne(web);
    streams.bucket.remove(key);
    expect((await streams.checkOne(web)).findings).toEqual([]);
    for (let checks = 0; checks < 2; checks++) {
      const result = await streams.checkOne(web, {}, JSON.parse(JSON.stringify(memo)) as never);
      expect(result.findings).toMatchObject([{ kind: 'MISSING_SNAPSHOT', files: [{ key }] }]);
      expect(result.findings[0]?.remedy).toContain('Restart the query node');
      ({ memo } = result);
    }
    expect(isCheckMemo(memo)).toBe(true);
    streams.put(key, snapshotJson([]));
    expect((await streams.checkOne(web, {}, memo)).findings).toEqual([]);
  });
});

describe("a snapshot that is beyond the check's limits", () => {
  it('hides neither a lost day nor the retention of a held stream', async () => {
    const streams = new Streams();
    const web = streams.create('web', DAYS, 30);
    const { memo } = await streams.checkOne(web);
    streams.removeDay(web, DAYS[0]);
    const held = { ...web, hold: {} } as typeof web;
    const { findings } = await streams.checkOne(held, { limits: { entriesMax: 1 } }, memo);
    expect(findings.map(({ kind }) => kind)).toEqual([
      'MISSING_DATA',
      'RETENTION_ON_HOLD',
      'OVERSIZED_METADATA',
    ]);
  });
});

describe('an acknowledgement', () => {
  it('holds from a check on request to the next scans, and ends when the damage has healed', async () => {
    const streams = new Streams();
    const web = streams.world.create('web');
    let memo: CheckMemo | undefined;
    let nowMs = NOW_MS;
    const scan = async (): Promise<string[]> => {
      const result = await streams.checkOne(web, { storeNowMs: () => nowMs++ }, memo);
      ({ memo } = result);
      return result.findings.map(({ severity }) => severity);
    };
    const fillAndEmpty = async (): Promise<void> => {
      streams.put(`${web.prefix}a`, 1);
      expect(await scan()).toEqual([]);
      removeAll(streams, web.prefix);
    };
    await fillAndEmpty();
    await acknowledge(streams.deps, { ...(await streams.checkOne(web, {}, memo)), by: undefined }, signal);
    expect([await scan(), await scan()]).toEqual([['NOTICE'], ['NOTICE']]);
    await fillAndEmpty();
    expect(await scan()).toEqual(['DAMAGE']);
  });

  it('does not cover a second loss of the same day', async () => {
    const streams = new Streams();
    const web = streams.create('web', DAYS);
    let { memo } = await streams.checkOne(web);
    const scan = async (): Promise<string | undefined> => {
      const result = await streams.checkOne(web, { storeNowMs: () => NOW_MS + DAY_MS }, memo);
      ({ memo } = result);
      return result.findings.find(({ kind }) => kind === 'MISSING_DATA')?.severity;
    };
    const replaceDay = (file: string): void => {
      streams.removeDay(web, DAYS[1]);
      streams.put(dataKey('web/', DAYS[1], file), 1);
    };
    replaceDay('second');
    await acknowledge(streams.deps, { ...(await streams.checkOne(web, {}, memo)), by: undefined }, signal);
    expect(await scan()).toBe('NOTICE');
    replaceDay('third');
    expect(await scan()).toBe('DAMAGE');
  });

  it('is kept by a second one, and withdrawn by an empty one', async () => {
    const streams = new Streams();
    const web = streams.create('web', DAYS);
    streams.removeDay(web, DAYS[0]);
    const first = { ...(await streams.checkOne(web)), by: undefined };
    const severities: unknown[] = [];
    for (const damageIds of [first.damageIds, ['other'], []]) {
      await acknowledge(streams.deps, { ...first, damageIds }, signal);
      severities.push((await streams.checkOne(web)).findings[0]?.severity);
    }
    expect(severities).toEqual(['NOTICE', 'NOTICE', 'DAMAGE']);
  });
});

describe('manifests without a snapshot', () => {
  it('are damage at the first check, unless they are residue or of an old version', async () => {
    const streams = new Streams();
    const web = streams.create('web', DAYS);
    removeAll(streams, 'web/.stream/');
    const { findings } = await streams.checkOne(web);
    expect(findings).toMatchObject([{ kind: 'MISSING_SNAPSHOT', files: [{ key: snapshotKey('web/') }] }]);
    expect(findings[0]?.remedy).toMatch(/^Do not delete the stream/);
    expect((await streams.checkOne({ ...web, state: 'DELETED' })).findings).toEqual([]);
    streams.put('web/.stream.json', Buffer.from('{}'));
    expect((await streams.checkOne(web)).findings).toEqual([]);
  });
});

describe('the schemas of a stream', () => {
  const BLANK = 27;
  it.each([
    [{ '.schema': BLANK, '.ingestor.a.schema': 300 }, DAYS, undefined],
    [{ '.ingestor.a.schema': 300 }, DAYS, undefined],
    [{ '.schema': BLANK }, [], undefined],
    [{}, DAYS, 'is missing'],
    [{ '.schema': BLANK }, DAYS, 'has no columns'],
    [{ '.schema': 300, '.ingestor.a.schema': 0 }, DAYS, 'is empty, which can keep Parseable from starting'],
  ])('with the sizes %j and the days %j have the fault: %s', async (sizes, days, note) => {
    const streams = new Streams();
    const web = streams.create('web', days);
    const key = snapshotKey('web/', 'a');
    const entries = days.map((day) => ({ manifest_path: manifestKey('web/', day, 'pod', 'a') }));
    streams.put(
      key,
      Buffer.from(JSON.stringify({ schema_version: 'v1', snapshot: { manifest_list: entries } })),
    );
    for (const [name, sizeBytes] of Object.entries(sizes))
      streams.put(`web/.stream/${name}`, Buffer.from('{"fields":[]}'.padEnd(sizeBytes).slice(0, sizeBytes)));
    expect((await streams.checkOne(web)).findings).toMatchObject(
      note === undefined ? [] : [{ kind: 'CORRUPT_METADATA', files: [{ note }] }],
    );
  });
});

describe('a file', () => {
  it('with a time in the future makes the check incomplete, because it would stay young', async () => {
    const streams = new Streams();
    const web = streams.create('web', DAYS);
    streams.bucket.put(dataKey('web/', DAYS[0], 'hidden'), 1, NOW_MS + DAY_MS);
    expect((await streams.checkOne(web)).incompleteReasons).toEqual([
      expect.stringContaining('in the future'),
    ]);
  });

  it('in a custom partition with the name "date" belongs to the day of its folder', async () => {
    const streams = new Streams();
    const web = streams.create('web', [DAYS[0]]);
    streams.removeDay(web, DAYS[0]);
    const key = dataKey('web/', DAYS[0], 'date=2020-01-01/a');
    streams.put(key, 1);
    streams.put(manifestKey('web/', DAYS[0], 'pod', 'a'), manifestJson([{ key, rows: 1, sizeBytes: 1 }]));
    expect(await streams.checkOne(web)).toMatchObject({ findings: [], complete: true });
  });
});

describe('a set of days', () => {
  it('survives its encoding', async () => {
    await fc.assert(
      fc.property(fc.uniqueArray(fc.integer({ min: -1, max: 3_660 })), (ages) => {
        const days = ages.map((age) => dayAt(NOW_MS - age * DAY_MS));
        const text = encodeDays(days);
        expect([isEncodedDays(text), decodeDays(text)]).toEqual([true, days.toSorted()]);
      }),
    );
  });
});
