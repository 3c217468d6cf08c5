/** The complete helper beside versions of Parseable that were not tested, and that delete in the background. */
import { describe, expect, it } from 'vitest';
import { syncTable } from '../../../../src/cli/parseable/sync-status.js';
import { NONE } from '../../../support/parseable/fake-parseable.js';
import {
  catalog,
  clock,
  DEADLINE_MS,
  MINUTE_MS,
  node,
  run,
  sessions,
  statusOf,
  useSyncWorld,
} from './sync-world.js';

useSyncWorld();

const ACCEPTED = { kind: 'status', status: 202 } as const;

it('reports a version that was not tested, also after an upgrade', async () => {
  const fake = await node();
  const sync = run({ ingestNodes: [fake.url] });
  await clock.advance(MINUTE_MS);
  expect(statusOf(sync, fake).versionWarning).toBe('');
  expect(syncTable(sync.status(), 0)).not.toContain('version');
  fake.version = 'v3.0.0';
  await clock.advance(MINUTE_MS);
  expect(syncTable(sync.status(), 0)).toMatch(
    /version +Sexton is tested with Parseable v2.9.5, not with v3.0.0/,
  );
});

describe('a delete that is answered with 202', () => {
  it.each([
    ['Standalone', 'standaloneNodes'],
    ['Distributed (Ingest)', 'ingestNodes'],
  ] as const)('delays the purge until a node in mode %s has finished it', async (mode, flag) => {
    const fake = await node(mode);
    fake.streams.add('web');
    fake.fault = ACCEPTED;
    const drain = catalog.drain('web');
    const sync = run({ [flag]: [fake.url] });
    await clock.advance(MINUTE_MS);
    // The node denies the stream while it deletes.
    fake.streams.delete('web');
    await clock.advance(2 * DEADLINE_MS);
    expect(sessions.holdsUp(fake.url, drain)).toBe(true);
    expect(statusOf(sync, fake)).toMatchObject({ pending: 1, acknowledgedTotal: 0 });
    expect(statusOf(sync, fake).lastError).toContain('answered 202');
    fake.fault = NONE;
    await clock.advance(2 * DEADLINE_MS);
    expect(sessions.holdsUp(fake.url, drain)).toBe(false);
  });

  it('delays no other purge if clients create the stream again and again', async () => {
    const fake = await node('Standalone');
    fake.streams.add('web');
    fake.fault = ACCEPTED;
    const drain = catalog.drain('web');
    run({ standaloneNodes: [fake.url] });
    await clock.advance(2 * DEADLINE_MS);
    expect(sessions.holdsUp(fake.url, drain)).toBe(true);
    expect(sessions.drained(fake.url)).toBeGreaterThanOrEqual(drain);
  });

  it('delays the purge although an earlier run of the helper has sent it', async () => {
    const fake = await node('Standalone');
    fake.version = 'v3.0.0';
    fake.fault = ACCEPTED;
    const drain = catalog.drain('web');
    run({ standaloneNodes: [fake.url] });
    await clock.advance(2 * DEADLINE_MS);
    expect(sessions.holdsUp(fake.url, drain)).toBe(true);
  });
});
