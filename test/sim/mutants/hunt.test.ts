import { expect, it } from 'vitest';
import { failsWithMutant, hunt, replay, type Play, type Quarry } from './hunt.js';

const NONE = new Set<number>();

/** Fails at the given seeds, after so many events. Other worlds pass after 20,000. */
const failsAt =
  (events: Record<number, number>): Play =>
  (seed) =>
    Promise.resolve({ failure: seed in events ? 'lost data' : undefined, events: events[seed] ?? 20_000 });

const quarry = (changes: Partial<Quarry> = {}): Quarry => ({
  name: 'bug',
  world: 'cluster',
  code: new Map(),
  seeds: () => Array.from({ length: 100 }, (_, at) => at + 1),
  withMutant: failsAt({ 3: 100 }),
  withoutMutant: failsAt({}),
  ...changes,
});

it('replays only the given seed', async () => {
  expect(await replay(quarry(), 3, NONE)).toEqual({ seed: 3, events: 20_100 });
  expect(await replay(quarry(), 2, NONE)).toBeUndefined();
});

it('tells a hit from a miss without the control', async () => {
  const alone = quarry({ withoutMutant: () => Promise.reject(new Error('the control has run')) });
  expect(await failsWithMutant(alone, 3)).toBe(true);
  expect(await failsWithMutant(alone, 2)).toBe(false);
});

it('refuses a hit whose world also fails without the mutant', async () => {
  const broken = quarry({ withoutMutant: failsAt({ 3: 100 }) });
  await expect(replay(broken, 3, NONE)).rejects.toThrow('seed 3 also fails without bug');
  await expect(hunt(broken, NONE)).rejects.toThrow('seed 3 also fails without bug');
});

it('refuses a hit by an edit that cannot run', async () => {
  const withMutant = () => Promise.resolve({ failure: 'ReferenceError: term is not defined', events: 1 });
  await expect(replay(quarry({ withMutant }), 1, NONE)).rejects.toThrow('no longer fits');
  await expect(failsWithMutant(quarry({ withMutant }), 1)).rejects.toThrow('no longer fits');
});

it('finds nothing if no seed shows the bug', async () => {
  expect(await hunt(quarry({ withMutant: failsAt({}) }), NONE)).toBeUndefined();
});

it('prefers a world that another mutant needs anyway', async () => {
  const withMutant = failsAt({ 1: 100, 90: 200 });
  expect(await hunt(quarry({ withMutant }), new Set([90]))).toEqual({ seed: 90, events: 200 });
});

it('searches a little beyond a costly hit, and keeps the cheapest', async () => {
  const withMutant = failsAt({ 1: 50_000, 2: 5_000, 3: 9_000, 90: 1 });
  expect(await hunt(quarry({ withMutant }), NONE)).toMatchObject({ seed: 2 });
  expect(await hunt(quarry({ withMutant }), NONE, { seed: 70, events: 15_000 })).toMatchObject({ seed: 70 });
});
