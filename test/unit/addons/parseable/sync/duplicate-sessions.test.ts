/** The keeper and its port, with several sessions of one node in the cluster. In virtual time. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Session, SessionLeaseEnd } from '../../../../../src/client/index.js';
import { BACKOFF } from '../../../../../src/addons/parseable/catalog-follower.js';
import { SessionKeeper } from '../../../../../src/addons/parseable/session-keeper.js';
import {
  ClientSessions,
  type SessionsClient,
} from '../../../../../src/addons/parseable/sync/client-sessions.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { seededRandom, VirtualClock } from '../../../../support/clocks.js';

const NODE = 'http://ingest-1:8000';
const MINUTE_MS = 60_000;
const TIMES = { ttlMs: 60 * MINUTE_MS, uploadDeadlineMs: 5 * MINUTE_MS };

interface Row extends Pick<Session, 'sessionId' | 'openedRevision'> {
  readonly end: PromiseWithResolvers<SessionLeaseEnd>;
  silentSinceMs?: number;
}

let clock: VirtualClock;
let rows: Row[];
let opened: number;
const ends: (() => Promise<void>)[] = [];

/** Like the leader, it closes the older sessions of helpers. */
const sessions: SessionsClient['sessions'] = {
  async hold({ nodeKind }) {
    const row: Row = { sessionId: String(++opened), openedRevision: 0, end: Promise.withResolvers() };
    for (const { end } of rows)
      end.resolve({ reason: 'EXPIRED', error: new SextonError('SESSION_EXPIRED', 'replaced') });
    rows = [...rows.filter(({ openedRevision }) => openedRevision > 0), row];
    return {
      sessionId: row.sessionId,
      nodeKind,
      initialDrainWatermark: 0,
      ended: row.end.promise,
      leaseRemainingMs: () => TIMES.ttlMs,
      nudge: () => undefined,
      leave: () => {
        row.silentSinceMs = clock.monotonicMs();
        row.end.resolve({ reason: 'LEFT' });
      },
    };
  },
  close: () => Promise.reject(new Error('a keeper closes no session')),
  async listPage() {
    const unused = { drainedRevision: undefined, openTimeMs: 0, waitingPurges: 0, takenUpStreams: 0 };
    const nowMs = clock.monotonicMs();
    const listed = rows.map(({ silentSinceMs = nowMs, ...row }): Session => ({
      ...row,
      ...TIMES,
      ...unused,
      nodeId: NODE,
      nodeKind: undefined,
      nodeVersion: undefined,
      libraryLevel: undefined,
      state: 'OPEN',
      leaseRemainingMs: TIMES.ttlMs - (nowMs - silentSinceMs),
    }));
    return { sessions: listed, nextPageToken: '', releasedNodeIds: [], revision: 1 };
  },
};

/** Its node is down throughout. */
async function startHelper(isKnown = () => true, isReady = () => true) {
  const port = new ClientSessions({ sessions }, TIMES);
  const keeper = new SessionKeeper({
    nodeId: NODE,
    nodeKind: 'INGEST',
    port,
    clock,
    random: seededRandom(1),
    logger: silentLogger,
    backoff: BACKOFF,
    report: () => undefined,
    node: {
      sessions: (signal) => port.list(NODE, signal),
      isKnown,
      isReady,
      isDown: () => true,
      hasAnsweredSince: () => false,
      outlastsRelease: () => false,
      sessionBegan: () => undefined,
      sessionEnded: () => undefined,
    },
  });
  const stopping = new AbortController();
  const done = keeper.run(stopping.signal);
  const stop = () => {
    stopping.abort(new Error('stopped'));
    return clock.run(done);
  };
  ends.push(stop);
  await clock.advance(1_000);
  return { stop, notify: () => keeper.notify(), state: () => keeper.status().session };
}

beforeEach(() => {
  clock = new VirtualClock();
  rows = [];
  opened = 0;
});

afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

describe('of two helpers for one node', () => {
  it('one that cannot do the work takes over only when the other has stopped', async () => {
    const first = await startHelper();
    const second = await startHelper(undefined, () => false);
    await clock.advance(MINUTE_MS);
    expect([first.state(), second.state()]).toEqual(['OPEN', 'STANDBY']);
    await first.stop();
    await clock.advance(29_000);
    expect(second.state()).toBe('OPEN');
  });

  it('the first stands by, and takes over before an alarm when the second stops', async () => {
    // An ingest client with the same node id is no helper.
    rows.push({ sessionId: 'client', openedRevision: 3, end: Promise.withResolvers() });
    const [first, second] = [await startHelper(), await startHelper()];
    await clock.advance(20 * MINUTE_MS);
    expect([first.state(), second.state(), opened]).toEqual(['STANDBY', 'OPEN', 2]);
    await second.stop();
    await clock.advance(15_000);
    expect(first.state()).toBe('STANDBY');
    await clock.advance(14_000);
    expect([first.state(), opened]).toEqual(['OPEN', 3]);
  });

  it('the one that stands by does not undo a release', async () => {
    const first = await startHelper();
    await startHelper();
    rows = [];
    await clock.advance(MINUTE_MS);
    expect([first.state(), opened]).toEqual(['RELEASED', 2]);
  });

  it('the second asks the node before it takes over, so that an alarm continues', async () => {
    const first = await startHelper();
    let isKnown = false;
    const second = await startHelper(() => isKnown);
    expect(first.state()).toBe('OPEN');
    isKnown = true;
    second.notify();
    await clock.advance(MINUTE_MS);
    expect(first.state()).toBe('STANDBY');
  });
});
