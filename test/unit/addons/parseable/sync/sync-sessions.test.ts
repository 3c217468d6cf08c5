/** The sessions that the complete helper holds for ingest nodes. */
import { describe, expect, it } from 'vitest';
import { SextonError } from '../../../../../src/shared/errors.js';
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

/** Sends the reports that end the objections of a starting helper. */
async function settleStart(): Promise<void> {
  await clock.advance(1_000);
  for (const nodeId of sessions.holders.keys()) sessions.drained(nodeId);
  sessions.nudges = 0;
}

describe('a session', () => {
  it('that an operator closes releases the node until it answers again', async () => {
    const ingest = await node();
    await ingest.stop();
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.runUntil(() => sessions.holders.has(ingest.url));
    sessions.end(ingest.url);
    await clock.advance(10 * MINUTE_MS);
    expect(statusOf(sync, ingest)).toMatchObject({ session: 'RELEASED', state: 'DOWN', sessionId: '' });
    expect(sessions.holders.has(ingest.url)).toBe(false);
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

  it('that refuses a report is replaced', async () => {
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
    await settleStart();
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
    await settleStart();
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

  it('reports a confirmation at once', async () => {
    run({ queryNodes: [(await node('Distributed (Query)')).url] });
    await settleStart();
    catalog.emptied('web');
    await clock.advance(100);
    expect(sessions.nudges).toBeGreaterThan(0);
  });

  it('is not opened by a starting helper for a released node, until that answers', async () => {
    const ingest = await node();
    await ingest.stop();
    sessions.released.add(ingest.url);
    const sync = run({ ingestNodes: [ingest.url] });
    await clock.advance(10 * MINUTE_MS);
    expect(statusOf(sync, ingest).session).toBe('RELEASED');
    expect(sessions.opened).not.toContain(ingest.url);
    await ingest.listen();
    await clock.advance(2 * MINUTE_MS);
    expect(statusOf(sync, ingest).session).toBe('OPEN');
  });
});
