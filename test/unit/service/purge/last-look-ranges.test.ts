/** P14: the last look lists in parallel. It still sees each object once, and its result does not depend on the order of the pages. */
import { describe, expect, it } from 'vitest';
import type { ListOptions, ObjectStore } from '../../../../src/service/objectstore/object-store.js';
import { delay } from '../../../../src/shared/clock.js';
import { HOUR_MS } from './new-incarnation-scene.js';
import { PurgeWorld, streamJson } from './purge-world.js';

const DAYS = Array.from({ length: 20 }, (_, at) => `web/date=2020-01-${at + 10}/`);
const PAGES = 60;
const LIMIT = 8;

/** Runs before each listing request, and may change it. */
type Oddity = (options: ListOptions, world: PurgeWorld) => ListOptions | Promise<ListOptions>;

/** Each day begins and ends with a file of another program. */
async function look(oddity: Oddity, world = new PurgeWorld({ pageKeys: 10, latencyMs: 100 })) {
  const stream = world.stream('web', 0, 'web/');
  for (const day of DAYS) {
    for (let at = 10; at < 38; at++) world.store.put(`${day}hour=01/minute=${at}/host.data.parquet`);
    for (const name of ['a.csv', 'z.csv']) world.store.put(day + name);
  }
  world.catalog.markDeleted('web', HOUR_MS);
  await world.clock.advance(HOUR_MS);
  const store = world.store.as('leader-1');
  const timesMs: number[] = [];
  let inFlightMax = 0;
  const listObjects: ObjectStore['listObjects'] = async (options, call) => {
    if (options.prefix !== stream.prefix) return store.listObjects(options, call);
    timesMs.push(world.clock.monotonicMs());
    const page = store.listObjects(await oddity(options, world), call);
    inFlightMax = Math.max(inFlightMax, world.store.inFlight);
    return page;
  };
  const { purger } = world.lead({ requestConcurrencyMax: LIMIT }, { store: { ...store, listObjects } });
  const text = () => purger.status().heldBack.get(stream.incarnation)?.lastError;
  await world.clock.runUntil(() => text() !== undefined, HOUR_MS);
  expect(world.state(stream)).toBe('DELETED');
  return { text: text(), inFlightMax, elapsedMs: Math.max(...timesMs) - Math.min(...timesMs) };
}

const ALL_STRAYS = /40 objects, such as \S+-10\/a\.csv\S+ \S+-11\/a\.csv\S+ \S+-12\/a\.csv\S+ were/;

const secondDayLast: Oddity = async (options, { clock }) => {
  if (options.startAfter === DAYS[1]) await delay(clock, 5_000, new AbortController().signal);
  return options;
};

describe('the last look at a stream of many pages', () => {
  it('takes a fraction of the time of one sequence, within the limit on requests', async () => {
    const { text, inFlightMax, elapsedMs } = await look((options) => options);
    expect(text).toMatch(ALL_STRAYS);
    expect(inFlightMax).toBe(LIMIT);
    expect(elapsedMs).toBeLessThan((PAGES * 100) / 3);
  });

  const beginsAt =
    (move: (startAfter: string) => string): Oddity =>
    (options) =>
      options.startAfter === undefined || options.delimiter !== undefined
        ? options
        : { ...options, startAfter: move(options.startAfter) };

  it.each<[string, Oddity]>([
    ['answers one range late', secondDayLast],
    ['ignores where a listing is to begin', beginsAt(() => '')],
    ['skips the first key of a range', beginsAt((folder) => `${folder}b`)],
    ['skips the folder at which a range begins', beginsAt((folder) => `${folder}~`)],
    ['shows nothing of the last range', beginsAt((folder) => (folder === DAYS.at(-1) ? '~' : folder))],
  ])('has the same result if the store %s', async (_, oddity) => {
    expect((await look(oddity)).text).toMatch(ALL_STRAYS);
  });

  it.each([{ unsorted: true }, { ignoresDelimiter: true }, { emptyPages: true }, { foldersCut: 3 }])(
    'has the same result in a store with %j',
    async (oddity) => {
      const world = new PurgeWorld({ pageKeys: 10 });
      Object.assign(world.store, oddity);
      expect((await look((options) => options, world)).text).toMatch(ALL_STRAYS);
    },
  );

  it('names the first stream of somebody else, although a mere doubt and a later stream arrive before it', async () => {
    const world = new PurgeWorld({ pageKeys: 10 });
    world.store.put('web/2019/old.csv');
    await world.clock.advance(2 * HOUR_MS);
    for (const day of DAYS.slice(1)) world.store.put(`${day}api/.stream/.stream.json`, streamJson(0));
    const { text } = await look(secondDayLast, world);
    expect(text).toMatch(/-11\/api.*another complete stream/);
    expect(text).not.toContain('--discard-new-writes');
  });
});
