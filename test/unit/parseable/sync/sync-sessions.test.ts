/** The sessions that the complete helper holds for ingest nodes. */
import { describe, expect, it } from 'vitest';
import { SextonError } from '../../../../src/shared/errors.js';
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

describe('a session', () => {
  it('that an operator closes releases the node until it answers again', async () => {
    const ingest = await node();
    await ingest.stop();
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sessions.holders.has(ingest.url));
    sessions.end(ingest.url);
    await clock.advance(10 * MINUTE_MS);
    expect(statusOf(sync, ingest)).toMatchObject({ session: 'RELEASED', state: 'DOWN', sessionId: '' });
    expect(sessions.opened).toHaveLength(1);
    await ingest.listen();
    await clock.runUntil(() => sessions.holders.has(ingest.url));
    expect(statusOf(sync, ingest)).toMatchObject({ session: 'OPEN', state: 'UP', sessionId: '2' });
  });

  it('that expired is replaced at once', async () => {
    const ingest = await node();
    await ingest.stop();
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sessions.holders.has(ingest.url));
    sessions.leaseRemainingMs = 0;
    sessions.end(ingest.url);
    await clock.runUntil(() => sessions.holders.has(ingest.url));
    expect(statusOf(sync, ingest)).toMatchObject({ session: 'OPEN', sessionId: '2', state: 'DOWN' });
  });

  it('is requested until it opens', async () => {
    const ingest = await node();
    sessions.refuse = new SextonError('NO_LEADER', 'nobody leads');
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.advance(10 * MINUTE_MS);
    expect(statusOf(sync, ingest).session).toBe('OPENING');
    sessions.refuse = undefined;
    await clock.runUntil(() => sessions.holders.has(ingest.url));
  });

  it('that refuses a report is resumed', async () => {
    const ingest = await node();
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sessions.holders.has(ingest.url));
    sessions.end(ingest.url, 'REFUSED');
    await clock.runUntil(() => sessions.holders.has(ingest.url));
    expect(statusOf(sync, ingest)).toMatchObject({ session: 'OPEN', sessionId: '2' });
  });

  it('reports early only for changes that a purge waits for', async () => {
    const ingest = await node();
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(
      () => statusOf(sync, ingest).session === 'OPEN' && sync.status().revision !== undefined,
    );
    const revision = catalog.drain('web');
    await clock.runUntil(() => statusOf(sync, ingest).settling === 1);
    await clock.advance(DEADLINE_MS);
    expect(sessions.nudges).toBe(0);
    sessions.holders.get(ingest.url)?.onConfirmed({ drainedRevision: 100, awaitedRevision: revision });
    // At once: what drained while a report was on its way could not ask for one of its own.
    expect(sessions.nudges).toBe(1);
    sessions.holders.get(ingest.url)?.onConfirmed({ drainedRevision: revision, awaitedRevision: revision });
    catalog.progress();
    await clock.advance(MINUTE_MS);
    expect(sessions.nudges).toBe(1);
    expect(statusOf(sync, ingest).drainedRevision).toBe(revision);
  });

  it('reports at once that a stream was taken up again and that this has ended, and nothing in between', async () => {
    const ingest = await node();
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sessions.holders.has(ingest.url) && sync.status().revision !== undefined);
    catalog.drain('web');
    await clock.runUntil(() => statusOf(sync, ingest).settling === 1);
    sessions.drained(ingest.url);
    ingest.post('web');
    await clock.runUntil(() => sessions.nudges > 0);
    sessions.drained(ingest.url);
    const { nudges } = sessions;
    ingest.post('web');
    await clock.advance(DEADLINE_MS - 1_000);
    expect(sessions.nudges).toBe(nudges);
    await clock.runUntil(() => sessions.nudges > nudges);
    expect(statusOf(sync, ingest)).toMatchObject({ takenUp: 0, settling: 0, heldAgainTotal: 2 });
  });

  it('closes expired sessions of the same node after it has opened', async () => {
    const ingest = await node();
    sessions.expired.set(ingest.url, 2);
    sessions.refuse = new SextonError('NO_LEADER', 'nobody leads');
    run({ ingestNodes: [ingest.url] });
    await clock.advance(10 * MINUTE_MS);
    expect(sessions.expired.get(ingest.url)).toBe(2);
    sessions.refuse = undefined;
    await clock.runUntil(() => !sessions.expired.has(ingest.url));
    expect(sessions.holders.has(ingest.url)).toBe(true);
  });

  it('is kept when older ones cannot be closed', async () => {
    const ingest = await node();
    sessions.settleProblem = new SextonError('NO_LEADER', 'nobody leads');
    const sync = run({ ingestNodes: [ingest.url] });
    const revision = catalog.drain('web');
    await clock.runUntil(() => statusOf(sync, ingest).settling === 1);
    await clock.advance(DEADLINE_MS);
    expect(sessions.holdsUp(ingest.url, revision)).toBe(false);
    expect(statusOf(sync, ingest)).toMatchObject({ session: 'OPEN' });
  });
});
