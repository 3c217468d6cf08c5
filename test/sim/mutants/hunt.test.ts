import { afterEach, beforeEach, expect, it } from 'vitest';
import {
  temporaryDirectory,
  type TemporaryDirectory,
} from '../../unit/service/storage/temporary-directory.js';
import { hunt, type Hunt } from './hunt.js';

let lastHits: TemporaryDirectory;
beforeEach(async () => {
  lastHits = await temporaryDirectory();
});
afterEach(() => lastHits.remove());

const failsAt =
  (...seeds: number[]) =>
  (seed: number) =>
    Promise.resolve(seeds.includes(seed) ? 'lost data' : undefined);

async function foundAt(changes: Partial<Hunt>): Promise<number | undefined> {
  const usual: Hunt = {
    name: 'bug',
    seeds: () => [1, 2, 3],
    withMutant: failsAt(3),
    withoutMutant: failsAt(),
  };
  return (await hunt({ ...usual, ...changes }, lastHits.path))?.seed;
}

it('refuses a hit whose world also fails without the mutant, even one that has counted before', async () => {
  expect(await foundAt({})).toBe(3);
  await expect(foundAt({ withoutMutant: failsAt(3) })).rejects.toThrow('seed 3 also fails without bug');
});

it('refuses a hit by an edit that cannot run', async () => {
  const withMutant = () => Promise.resolve('ReferenceError: term is not defined');
  await expect(foundAt({ withMutant })).rejects.toThrow('no longer fits');
});

it('tries the last hit first, and then searches from the beginning', async () => {
  await foundAt({});
  expect(await foundAt({ withMutant: failsAt(1, 3) })).toBe(3);
  expect(await foundAt({ withMutant: failsAt(1) })).toBe(1);
});

it('ignores a last hit that a fresh search would not reach', async () => {
  await foundAt({});
  expect(await foundAt({ seeds: () => [1, 2, 4] })).toBeUndefined();
});
