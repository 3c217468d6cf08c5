/** The complete helper beside versions of Parseable that were not tested. */
import { expect, it } from 'vitest';
import { syncTable } from '../../../../../src/cli/parseable/sync-status.js';
import { clock, MINUTE_MS, node, run, statusOf, useSyncWorld } from './sync-world.js';

useSyncWorld();

it('reports a version that was not tested, also after an upgrade', async () => {
  const fake = await node();
  const sync = run({ ingestNodes: [fake.url] });
  await clock.advance(MINUTE_MS);
  expect(statusOf(sync, fake).versionWarning).toBe('');
  expect(syncTable(sync.status(), 0)).not.toContain('version');
  fake.version = 'v3.2.10';
  await clock.advance(MINUTE_MS);
  expect(statusOf(sync, fake)).toMatchObject({ version: 'v3.2.10', versionWarning: '' });
  fake.version = 'v3.0.0';
  await clock.advance(MINUTE_MS);
  expect(syncTable(sync.status(), 0)).toMatch(
    /version +Sexton is tested with Parseable v3.2.10 and v2.9.5, not with v3.0.0/,
  );
});
