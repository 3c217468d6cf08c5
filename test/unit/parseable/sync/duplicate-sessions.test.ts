/** The keeper and its port, with several sessions of one node in the cluster. In virtual time. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Session, SessionLeaseEnd } from '../../../../src/client/index.js';
import { BACKOFF } from '../../../../src/parseable/catalog-follower.js';
import { SessionKeeper } from '../../../../src/parseable/session-keeper.js';
import { ClientSessions, type SessionsClient } from '../../../../src/parseable/sync/client-sessions.js';
import { deferred } from '../../../../src/shared/deferred.js';
import { SextonError } from '../../../../src/shared/errors.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { seededRandom, VirtualClock } from '../../../support/clocks.js';

const NODE = 'http://ingest-1:8000';
const MINUTE_MS = 60_000;
const TIMES = { ttlMs: 60 * MINUTE_MS, uploadDeadlineMs: 5 * MINUTE_MS };

interface Row extends Pick<Session, 'sessionId' | 'openedRevision'> {
  state: Session['state'];
  holders: number;
  silentSinceMs: number;
}

let clock: VirtualClock;
/** Oldest first. */
let rows: Row[];
let closeProblem: SextonError | undefined;
const ends: (() => Promise<void>)[] = [];

function commit(sessionId: string, fields: Partial<Row> = {}): Row {
  const silentSinceMs = clock.monotonicMs();
  const row: Row = { sessionId, state: 'OPEN', openedRevision: 0, holders: 0, silentSinceMs, ...fields };
  rows.push(row);
  return row;
}

const sessions: SessionsClient['sessions'] = {
  async hold() {
    const row = rows.findLast(({ state }) => state === 'OPEN')!;
    const end = deferred<SessionLeaseEnd>();
    row.holders += 1;
    return {
      sessionId: row.sessionId,
      resumed: true,
      initialDrainWatermark: row.openedRevision,
      ended: end.promise,
      leaseRemainingMs: () => TIMES.ttlMs,
      nudge: () => undefined,
      leave: () => {
        row.holders -= 1;
        row.silentSinceMs = clock.monotonicMs();
        end.resolve({ reason: 'LEFT' });
      },
    };
  },
  async *list() {
    const unused = { drainedRevision: undefined, openTimeMs: 0, waitingPurges: 0, takenUpStreams: 0 };
    for (const { holders, silentSinceMs, ...row } of rows) {
      const silentMs = holders > 0 ? 0 : clock.monotonicMs() - silentSinceMs;
      yield { ...row, ...TIMES, ...unused, nodeId: NODE, leaseRemainingMs: TIMES.ttlMs - silentMs };
    }
  },
  async close(sessionId, { settled }) {
    if (closeProblem !== undefined) throw closeProblem;
    expect(settled).toBe(true);
    rows = rows.filter((row) => row.sessionId !== sessionId);
    return undefined;
  },
};

async function startHelper(): Promise<SessionKeeper> {
  const keeper = new SessionKeeper({
    nodeId: NODE,
    port: new ClientSessions({ sessions }, TIMES),
    clock,
    random: seededRandom(1),
    logger: silentLogger,
    backoff: BACKOFF,
    report: () => undefined,
    hasAnsweredSince: () => false,
  });
  const stop = new AbortController();
  const done = keeper.run(stop.signal);
  ends.push(() => {
    stop.abort(new Error('the test is over'));
    return clock.run(done);
  });
  await clock.advance(1_000);
  return keeper;
}

async function sessionsAfter(minutes: number): Promise<string[]> {
  await clock.advance(minutes * MINUTE_MS);
  return rows.map(({ sessionId }) => sessionId);
}

beforeEach(() => {
  clock = new VirtualClock();
  rows = [];
  closeProblem = undefined;
});

afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

describe('a helper whose node has several sessions', () => {
  it('closes an older one that nobody renews', async () => {
    commit('6');
    commit('9');
    await startHelper();
    expect(await sessionsAfter(1)).toEqual(['9']);
  });

  it('closes an older one that has expired at once', async () => {
    commit('6', { state: 'EXPIRED' });
    commit('9');
    await startHelper();
    expect(await sessionsAfter(0)).toEqual(['9']);
  });

  it('moves to one that commits later, although the node is down', async () => {
    commit('6');
    const keeper = await startHelper();
    commit('9');
    expect(await sessionsAfter(6)).toEqual(['9']);
    expect(keeper.status()).toMatchObject({ session: 'OPEN', sessionId: '9' });
  });

  it('tries again after a failure', async () => {
    commit('6');
    commit('9');
    closeProblem = new SextonError('NO_LEADER', 'nobody leads');
    await startHelper();
    expect(await sessionsAfter(3)).toEqual(['6', '9']);
    closeProblem = undefined;
    expect(await sessionsAfter(5)).toEqual(['9']);
  });

  it('neither closes nor takes the session of another running helper', async () => {
    commit('6');
    const first = await startHelper();
    commit('9');
    const second = await startHelper();
    expect(await sessionsAfter(20)).toEqual(['6', '9']);
    expect([first.status().sessionId, second.status().sessionId]).toEqual(['6', '9']);
  });

  it('closes no newer one', async () => {
    commit('6');
    commit('9', { state: 'EXPIRED' });
    await startHelper();
    expect(await sessionsAfter(20)).toEqual(['6', '9']);
  });

  it('closes nothing after an operator has closed its own', async () => {
    commit('6');
    const own = commit('9');
    await startHelper();
    own.state = 'EXPIRED';
    expect(await sessionsAfter(20)).toEqual(['6', '9']);
  });

  it('leaves the open sessions of other programs alone', async () => {
    commit('3', { openedRevision: 3 });
    commit('6');
    const keeper = await startHelper();
    commit('9', { openedRevision: 9 });
    expect(await sessionsAfter(20)).toEqual(['3', '6', '9']);
    expect(keeper.status().sessionId).toBe('6');
  });

  it('closes nothing if its own does not cover earlier drains', async () => {
    commit('6');
    commit('9', { openedRevision: 9 });
    await startHelper();
    expect(await sessionsAfter(20)).toEqual(['6', '9']);
  });
});
