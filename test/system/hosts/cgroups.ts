/** Each host has a cgroup, which its systemd needs, and through which the rig ends all of its processes. */
import { readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import assert from 'node:assert/strict';
import { eventually } from '../runbooks/eventually.js';

/** Kills its processes first. */
export async function removeCgroup(path: string): Promise<void> {
  writeFileSync(join(path, 'cgroup.kill'), '1');
  await eventually(() => assert.match(readFileSync(join(path, 'cgroup.events'), 'utf8'), /^populated 0$/m));
  removeEmpty(path);
}

function removeEmpty(path: string): void {
  for (const entry of readdirSync(path, { withFileTypes: true }))
    if (entry.isDirectory()) removeEmpty(join(path, entry.name));
  rmdirSync(path);
}
