/** What the command line says while purges cannot finish. */
import { expect, it } from 'vitest';
import { verdictText } from '../../../../src/cli/cluster/verdict.js';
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

it.each([
  [{ kind: 'BLOCK', message: 'allow it', command: '' }, 'allow it'],
  [
    { kind: 'PAUSE', message: 'paused', needsDecision: true, command: 'resume' },
    "paused; to end that: 'resume'",
  ],
])('delete --wait reports %j once, also without a terminal, and keeps waiting', async (wait, text) => {
  const waiting = stream('PURGING', { waitsFor: [wait] });
  const answers = [waiting, waiting, { ...stream('PURGED', {}), prefix: 'web/' }];
  let printed = '';
  const io = { isErrorTerminal: false, stderr: (text: string) => (printed += text) };
  const client = {
    getStream: () => Promise.resolve({ stream: answers.shift() }),
    listPurgesPage: () => Promise.resolve({ purges: [{ stream: waiting }] }),
  };
  const purged = await waitForPurge(io as never, client as never, waiting as never, {
    limitMs: 60_000,
    intervalMs: 1,
  });
  expect([purged.state, printed]).toEqual(['PURGED', `the purge of web waits: ${text}\n`]);
});
