import { expect, it } from 'vitest';
import { SESSION_TTL_MS_MIN } from '../../../../../src/service/catalog/limits.js';
import type { SessionRecord } from '../../../../../src/service/catalog/types.js';
import { Instability } from '../../../../../src/service/node/monitoring/instability.js';
import { MINUTE_MS, SECOND_MS } from '../../../../../src/shared/time-units.js';

const IDS = [1, 2, 3];

/** Three members, of which the first has the sessions. */
function start() {
  const world = { nowMs: 0, term: 1, silent: 0, sessions: [] as SessionRecord[] };
  const members = new Map<number, Instability>();
  let reported = new Map<number, Instability['electionAlarms']>();
  const startMember = (memberId: number): void => {
    for (const [id, other] of members)
      if (id !== memberId && world.nowMs > 0) other.memberRestarted(memberId);
    const member = new Instability({
      memberId,
      clock: { monotonicMs: () => world.nowMs },
      members: () => IDS,
      leaderTerm: () => world.term,
      appliedIndex: () => world.sessions.length,
      sessions: (isWanted) => (memberId === 1 ? world.sessions.filter(isWanted) : []),
      reports: { alarmsOf: (id) => (id === memberId || id === world.silent ? undefined : reported.get(id)) },
    });
    members.set(memberId, member);
  };
  IDS.forEach(startMember);
  const run = (durationMs: number): void => {
    for (const endMs = world.nowMs + durationMs; world.nowMs < endMs; world.nowMs += SECOND_MS) {
      for (const member of members.values()) member.tick();
      reported = new Map(IDS.map((id) => [id, members.get(id)!.electionAlarms]));
    }
  };
  const repeat = (times: number, everyMs: number, act: (round: number) => unknown): void => {
    for (let round = 0; round < times; round++) {
      act(round);
      run(everyMs);
    }
  };
  const open = (nodeId: string, ttlMs = 30_000) =>
    world.sessions.push({ id: world.sessions.length + 1, nodeId, ttlMs } as SessionRecord);
  /** As member 1 shows them when it leads. */
  const alarms = (): string[] =>
    [...members.get(1)!.restartAlarms, ...[...reported.values()].flat()].map(
      ({ kind, memberId }) => `${kind} ${memberId}`,
    );
  run(SECOND_MS);
  return { world, startMember, run, repeat, open, alarms };
}

it.each([20 * SECOND_MS, 7 * MINUTE_MS])('a start every %i ms is a loop, until it stops', (everyMs) => {
  const { startMember, run, repeat, alarms } = start();
  repeat(4, everyMs, () => startMember(3));
  expect(alarms()).toEqual([]);
  repeat(1, 9 * MINUTE_MS, () => startMember(3));
  expect(alarms()).toEqual(['RESTART_LOOP 3']);
  run(2 * MINUTE_MS);
  expect(alarms()).toEqual([]);
});

it("a gateway's starts count, but not those of many gateways, of a writer, or its orderly stops", () => {
  const { repeat, open, alarms } = start();
  repeat(9, MINUTE_MS, (round) => [
    open(`gateway ${round}`),
    open('writer'),
    open('gateway a', SESSION_TTL_MS_MIN),
  ]);
  expect(alarms()).toEqual([]);
  repeat(5, MINUTE_MS, () => open('gateway a'));
  expect(alarms()).toEqual(['RESTART_LOOP undefined']);
});

it('rolling restarts raise nothing, even with an election for each member', () => {
  const { world, startMember, repeat, alarms } = start();
  repeat(30, 30 * SECOND_MS, (round) => {
    expect(alarms()).toEqual([]);
    world.term++;
    startMember(1 + (round % 3));
  });
});

it('one member has the alarm about elections, and another takes over only if it stays away', () => {
  const { world, startMember, run, repeat, alarms } = start();
  repeat(5, 30 * SECOND_MS, () => world.term++);
  expect(alarms()).toEqual(['FREQUENT_ELECTIONS 1']);
  world.silent = 1;
  run(30 * SECOND_MS);
  expect(alarms()).toEqual(['FREQUENT_ELECTIONS 1']);
  world.silent = 0;
  startMember(1);
  repeat(10, 30 * SECOND_MS, () => world.term++);
  expect(alarms()).toEqual(['FREQUENT_ELECTIONS 2']);
  run(10 * MINUTE_MS);
  expect(alarms()).toEqual([]);
});
