import { expect, it } from 'vitest';
import { checkListings, HARD_NAME } from '../../../../src/service/objectstore/probe.js';

const call = { signal: new AbortController().signal };
const page = (...keys: string[]) => Promise.resolve({ items: keys.map((key) => ({ key })), next: undefined });
const right = () => page(`s/${HARD_NAME}`);
const SOUND = { where: 'here', objects: right, versions: right, isVersioned: true };

it('waits for a listing that lags', async () => {
  let calls = 0;
  const objects = () => (calls++ === 0 ? page() : right());
  expect(await checkListings({ ...SOUND, objects }, 's/', call)).toEqual([]);
});

it('refuses a store that changes only the names of folders', async () => {
  const versions = ({ delimiter }: { delimiter?: '/' }) =>
    delimiter === undefined
      ? right()
      : Promise.resolve({ items: [], commonPrefixes: ['s/date%3D1/'], next: undefined });
  await expect(checkListings({ ...SOUND, versions }, 's/', call)).rejects.toThrow('as "s/date%3D1/"');
});

it('only states a limit if a bucket without versions lists none', async () => {
  const limits = await checkListings({ ...SOUND, versions: () => page(), isVersioned: false }, 's/', call);
  expect(limits).toEqual([expect.stringContaining('listing of versions')]);
});
