/** The file in which `sexton dev` keeps the id of its cluster. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { clusterIdOf } from '../../../../src/addons/demo/dev.js';

it('keeps the id, reads a file without a version, and refuses a newer one', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'sexton-dev-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const created = await clusterIdOf(directory);
  expect(await clusterIdOf(directory)).toBe(created);
  writeFileSync(join(directory, 'cluster-id'), 'dev-old\n');
  expect(await clusterIdOf(directory)).toBe('dev-old');
  writeFileSync(join(directory, 'cluster-id'), 'format 2\ndev-new\n');
  await expect(clusterIdOf(directory)).rejects.toThrow(/format version 2.*use a newer version/);
});
