/** What the command line says while purges cannot finish. */
import { expect, it } from 'vitest';
import { verdictText } from '../../../../src/cli/cluster/verdict.js';
import { purgeDetails, purgeRow } from '../../../../src/cli/purges/render.js';
import { waitForPurge } from '../../../../src/cli/purges/wait-for-purge.js';

const stream = (state: string, purge: object) => ({
  tenant: '',
  name: 'web',
  prefix: 'web/7/',
  incarnation: 7,
  state,
  purge: { lastError: '', waitingSessions: 0, ...purge },
});

const verdict = ({ purges = {}, ...status }: Record<string, unknown>, nowMs = 0) =>
  verdictText(
    {
      alarms: [],
      members: [],
      ...status,
      purges: { retrying: 0, sweepsRetrying: 0, ...(purges as object) },
    } as never,
    [],
    nowMs,
  );

it.each([
  [{ retrying: 0, sweepsRetrying: 0 }, /^OK +all is well/],
  [
    { stopReason: 'LEADER_STARTING', stopMessage: 'not probed' },
    /^OK +no alarm so far, but purges wait: not probed/,
  ],
  [{ retrying: 2, sweepsRetrying: 1 }, /^WARNING +2 purges have failed and are retried/],
  [{ retrying: 0, sweepsRetrying: 1 }, /^WARNING +1 sweep has failed/],
])('status without an alarm and with %j begins with %s', (purges, line) => {
  expect(verdict({ purges })).toMatch(line);
});

it.each([
  ['VOTER', /^OK +no alarm so far, but .* whether member 2 is well .*no report/],
  ['LEARNER', /all is well/],
])('status without the report of a %s begins with %s', (role, line) => {
  const members = [{ member: { memberId: 2, role }, reachable: true, alarmsReported: false }];
  expect(verdict({ members })).toMatch(line);
});

it.each([
  [1, 30, /^OK +no alarm so far, but the leader is too new/],
  [1, undefined, /all is well/],
  [5, 2, /all is well/],
  [8, 30, /all is well/],
])(
  'status after %d min of a term, with a purge that is %s min old, begins with %s',
  (ledMinutes, ageMinutes, line) => {
    const status = { leaderSinceMs: 0, purges: { oldestPendingAgeMs: ageMinutes && ageMinutes * 60_000 } };
    expect(verdict(status, ledMinutes * 60_000)).toMatch(line);
  },
);

it('a purge that is held with all others shows why', () => {
  const purge = {
    stream: stream('DELETED', { phase: 'HELD' }),
    waitingNodeIds: [],
    unsettledNodeIds: [],
    takenUp: [],
  };
  expect(purgeRow(purge as never, 0, 'storage: InternalError').at(-1)).toBe('storage: InternalError');
});

it.each([
  ['DELETED', /waits for its turn or for the end of its last look$/m],
  ['PURGING', /waits for its turn$/m],
])('a queued purge of a %s stream says what it may wait for', (state, why) => {
  const purge = {
    stream: { ...stream(state, { phase: 'QUEUED' }), holds: [] },
    waitingNodeIds: [],
    unsettledNodeIds: [],
    takenUp: [],
  };
  expect(purgeDetails(purge as never, {} as never, 0)).toMatch(why);
});

it.each([
  [{ phase: 'BLOCKED', blockedReason: 'ACCESS_DENIED', lastError: 'allow it' }, 'is BLOCKED: allow it'],
  [{ phase: 'PAUSED' }, "is PAUSED: 'sexton purge list web' says why"],
  [
    { phase: 'WAITING', awaitsApproval: true },
    "waits for an admin's approval: 'sexton purge approve web', with that admin's credentials",
  ],
])('delete --wait reports %j once, also without a terminal, and keeps waiting', async (purge, text) => {
  const blocked = stream('PURGING', purge);
  const answers = [blocked, stream('PURGED', {})];
  const lines: string[] = [];
  const io = { isErrorTerminal: false, stderr: (text: string) => lines.push(text) };
  const client = { getStream: () => Promise.resolve({ stream: answers.shift() }) };
  const purged = await waitForPurge(io as never, client as never, blocked as never, {
    limitMs: 60_000,
    intervalMs: 1,
  });
  expect([purged.state, lines]).toEqual(['PURGED', [`the purge of web ${text}\n`]]);
});

it('delete --wait says why a stream has failed its last look', async () => {
  const due = { ...stream('DELETED', { phase: 'WAITING' }), purgeAfterMs: 0 };
  const live = stream('DELETED', { phase: 'BLOCKED', blockedReason: 'STREAM_REBORN', lastError: 'in use' });
  const lines: string[] = [];
  const io = { isErrorTerminal: false, stderr: (text: string) => lines.push(text) };
  const client = {
    getStream: () => Promise.resolve({ stream: stream('PURGED', {}) }),
    listPurgesPage: () => Promise.resolve({ purges: [{ stream: live }] }),
  };
  await waitForPurge(io as never, client as never, due as never, { limitMs: 60_000, intervalMs: 1 });
  expect(lines).toEqual(['the purge of web is BLOCKED: in use\n']);
});
