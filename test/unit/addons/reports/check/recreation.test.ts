/** A stream that is erased and created again, and the changes of its times of creation that mean no such thing. */
import { describe, expect, it } from 'vitest';
import { acknowledge } from '../../../../../src/addons/reports/check/acknowledged.js';
import type { CheckMemo, StreamCheck } from '../../../../../src/addons/reports/check/findings.js';
import { CREATION_TIMES_MAX } from '../../../../../src/addons/reports/check/recreation.js';
import { isCheckMemo } from '../../../../../src/addons/reports/check/stored.js';
import { DAY_MS } from '../../../../../src/shared/time-units.js';
import { dataKey, snapshotJson, snapshotKey } from '../../../../sim/live/files.js';
import { NOW_MS } from '../../../service/audit/bucket.js';
import { signal, Streams } from './streams.js';

const DAY = '2026-05-31';
const FIRST_MS = NOW_MS - 9 * DAY_MS;

/** By node. '' is the query or standalone node. */
type Times = Readonly<Record<string, number>>;

/** A stream whose first scan has seen these snapshots and data files. */
async function scanned(times: Times = { '': FIRST_MS }, ...files: string[]) {
  const streams = new Streams();
  const web = streams.world.create('web', 'web/');
  let memo: CheckMemo | undefined;
  let nowMs = NOW_MS;
  const check = (): Promise<StreamCheck> => streams.checkOne(web, { storeNowMs: () => nowMs++ }, memo);
  const site = {
    streams,
    check,
    write(created: Times, fields: object = {}): void {
      for (const [node, createdMs] of Object.entries(created)) {
        const snapshot = JSON.parse(snapshotJson([], 'absent', createdMs).toString()) as object;
        const content = Buffer.from(JSON.stringify({ ...snapshot, ...fields }));
        streams.put(snapshotKey('web/', node || undefined), content);
      }
    },
    upload(...names: string[]): void {
      for (const name of names) streams.put(dataKey('web/', DAY, name), 1);
    },
    erase(prefix = 'web/'): void {
      for (const key of streams.bucket.keys(prefix)) streams.bucket.remove(key);
    },
    /** Returns the severity of MISSING_DATA. */
    async scan(): Promise<string | undefined> {
      const result = await check();
      memo = JSON.parse(JSON.stringify(result.memo)) as CheckMemo;
      expect(isCheckMemo(memo)).toBe(true);
      return result.findings.find(({ kind }) => kind === 'MISSING_DATA')?.severity;
    },
    acknowledge: async () => acknowledge(streams.deps, { ...(await check()), by: undefined }, signal),
  };
  site.write(times);
  site.upload(...files);
  expect(await site.scan()).toBeUndefined();
  return site;
}

describe('a stream that is erased and created again, after a scan that saw no data', () => {
  it.each([
    { about: 'a millisecond later', times: { '': FIRST_MS + 1 } },
    { about: 'by a clock that is behind', times: { '': FIRST_MS - DAY_MS } },
    { about: 'by an ingest node', times: { a: NOW_MS } },
    { about: 'with a time partition', times: { '': NOW_MS }, fields: { time_partition: 'time' } },
  ])('is damaged at every scan: $about', async ({ times, fields }) => {
    const site = await scanned();
    site.erase();
    site.write(times, fields);
    site.upload('new');
    expect((await site.check()).findings[0]).toMatchObject({
      kind: 'MISSING_DATA',
      effect: expect.stringContaining('created the stream again') as string,
      remedy: expect.stringContaining('`sexton check web --acknowledge`') as string,
    });
    expect([await site.scan(), await site.scan(), await site.scan()]).toEqual(['DAMAGE', 'DAMAGE', 'DAMAGE']);
  });

  it('is damaged although the scans in between could not read its snapshot, or found nothing', async () => {
    const site = await scanned();
    site.erase();
    expect(await site.scan()).toBe('DAMAGE');
    site.streams.put(snapshotKey('web/', 'a'), Buffer.from('{'));
    site.write({ '': NOW_MS });
    site.upload('new');
    await site.scan();
    site.write({ a: NOW_MS });
    expect(await site.scan()).toBe('DAMAGE');
  });

  it.each(['empty', 'created again'])('is acknowledged once, while it is %s', async (when) => {
    const site = await scanned();
    site.erase();
    if (when === 'created again') site.write({ '': NOW_MS });
    await site.scan();
    await site.acknowledge();
    site.write({ '': NOW_MS });
    expect([await site.scan(), await site.scan()]).toEqual(['NOTICE', undefined]);
    site.write({ '': NOW_MS + 1 });
    expect(await site.scan()).toBe('DAMAGE');
  });

  it('is sound when its metadata is restored', async () => {
    const site = await scanned();
    site.write({ '': NOW_MS });
    expect(await site.scan()).toBe('DAMAGE');
    site.write({ '': FIRST_MS });
    expect(await site.scan()).toBeUndefined();
  });
});

describe('a stream that is erased and created again, after a scan that saw data', () => {
  it.each([true, false])(
    'is sound when the data is restored beside the new metadata, with a scan before that: %s',
    async (isScanned) => {
      const site = await scanned({ '': FIRST_MS }, 'old');
      site.erase();
      site.write({ '': NOW_MS });
      site.upload('young');
      if (isScanned) expect(await site.scan()).toBe('DAMAGE');
      site.upload('old');
      expect([await site.scan(), await site.scan()]).toEqual([undefined, undefined]);
    },
  );

  it('is damaged although its new files lie between the old ones, as with a time partition', async () => {
    const site = await scanned({ '': FIRST_MS }, 'a', 'z');
    site.erase();
    site.write({ '': NOW_MS });
    site.upload('m');
    expect([await site.scan(), await site.scan()]).toEqual(['DAMAGE', 'DAMAGE']);
  });
});

describe('a stream that nobody erases', () => {
  const many = Object.fromEntries(
    Array.from({ length: 2 * CREATION_TIMES_MAX }, (_, at) => [`n${100 + at}`, FIRST_MS + 1 + at]),
  );
  const allWith = (createdMs: number): Times =>
    Object.fromEntries(['', ...Object.keys(many)].map((node) => [node, createdMs]));

  it.each<[string, Times, Times]>([
    ['its first event comes', {}, { '': NOW_MS }],
    ['the create reaches an ingest node', { '': FIRST_MS }, { a: FIRST_MS + 9 }],
    ['all nodes load it again', { '': 1, a: 2, b: 3 }, { '': 2, b: 2 }],
    ['many nodes copy the first ingest node', { '': FIRST_MS, ...many }, allWith(FIRST_MS + 1)],
    ['many nodes copy the query node', { '': FIRST_MS, ...many }, allWith(FIRST_MS)],
  ])('is sound after %s', async (_, before, after) => {
    const site = await scanned(before);
    site.write(after);
    site.upload('first');
    expect([await site.scan(), await site.scan()]).toEqual([undefined, undefined]);
  });

  it('is not judged while the only snapshot with a known time cannot be read', async () => {
    const site = await scanned({ a: FIRST_MS });
    site.write({ b: FIRST_MS + 1 });
    site.streams.put(snapshotKey('web/', 'a'), Buffer.from('{'));
    site.write({ '': FIRST_MS + 1 });
    expect(await site.scan()).toBeUndefined();
  });

  it('is sound if its time is written in another form', async () => {
    const site = await scanned({ '': Date.parse('2026-05-20T12:00:00.123Z') });
    site.write({ '': 0 }, { 'created-at': '2026-05-20T08:00:00.123456789-04:00' });
    expect(await site.scan()).toBeUndefined();
  });
});

it.each([[[]], [['now']], [1]])('a memo with the times of creation %j is not valid', (createdMs) => {
  expect(isCheckMemo({ incarnation: 1, days: {}, identity: { createdMs } })).toBe(false);
});
