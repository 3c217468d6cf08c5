import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  clusterIdOf,
  isInStore,
  isRestored,
  lacksCatalog,
  memberDirectoryIn,
  moveAdvice,
} from '../../../../../src/addons/parseable/run/data-directory.js';

it('names another directory only if it has the catalog of this cluster', async () => {
  const root = mkdtempSync(join(tmpdir(), 'sexton-run-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const make = async (name: string, clusterId: string, hasCatalog: boolean): Promise<string> => {
    const directory = join(root, name);
    await clusterIdOf(directory, clusterId);
    mkdirSync(memberDirectoryIn(directory));
    if (hasCatalog) writeFileSync(join(memberDirectoryIn(directory), 'identity'), '');
    return directory;
  };
  const wrong = [
    join(root, 'absent'),
    await make('foreign', 'other', true),
    await make('emptied', 'ours', false),
  ];
  const right = await make('trial', 'ours', true);
  expect(await moveAdvice('/new', 'ours', wrong)).toContain('mv OLD/* ');
  expect(await moveAdvice('/new', 'ours', [...wrong, right])).toContain(`The catalog is in ${right}.`);
});

it('tells a restored catalog from that of an interrupted first start', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'sexton-run-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(memberDirectoryIn(directory));
  expect(isRestored(directory)).toBe(false);
  writeFileSync(join(memberDirectoryIn(directory), 'identity'), '');
  expect(isRestored(directory)).toBe(true);
  await clusterIdOf(directory, undefined);
  expect(isRestored(directory)).toBe(false);
});

it('does not take the dot files that `mv DIR/*` leaves for a catalog', () => {
  const directory = mkdtempSync(join(tmpdir(), 'sexton-run-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, 'member', '.aws'), { recursive: true });
  expect(lacksCatalog(directory)).toBe(true);
});

it('uses a catalog that was restored into the directory itself', () => {
  const directory = mkdtempSync(join(tmpdir(), 'sexton-run-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'identity'), '');
  expect([memberDirectoryIn(directory), isRestored(directory)]).toEqual([directory, true]);
});

it('finds a folder inside the store, also through a link and before it exists', async () => {
  const root = mkdtempSync(join(tmpdir(), 'sexton-run-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'data'));
  symlinkSync(join(root, 'data'), join(root, 'link'));
  const paths = ['data', 'data/new/backups', 'link/backups', 'data-sexton', '.'];
  for (const store of ['data', 'link']) {
    const answers = await Promise.all(paths.map((path) => isInStore(join(root, path), join(root, store))));
    const inside = paths.filter((_, at) => answers[at]);
    expect(inside).toEqual(['data', 'data/new/backups', 'link/backups']);
  }
});
