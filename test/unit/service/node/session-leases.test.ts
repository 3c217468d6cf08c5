/** How long a leader waits for a session that is silent or has expired. */
import { expect, it } from 'vitest';
import type { SessionRecord } from '../../../../src/service/catalog/types.js';
import { ReturningFleet } from '../../../../src/service/node/leader/returning-fleet.js';
import { SessionLeases } from '../../../../src/service/node/leader/session-leases.js';
import { asSessionId } from '../../../../src/shared/ids.js';

const SETTLED_MS = 1_000_000;
const GATEWAY: SessionRecord = {
  id: asSessionId(5),
  nodeId: 'one',
  nodeKind: 'GATEWAY',
  state: 'EXPIRED',
  ttlMs: 60_000,
  uploadDeadlineMs: 360_000,
  openedRevision: 5,
  openTimeMs: 0,
  settledAfterMs: SETTLED_MS,
};

/** The leader learns the records at its time 0, when `leftMs` of the committed wait remain. */
function secondsUntilDue(records: readonly SessionRecord[], leftMs: number): number {
  const leases = new SessionLeases();
  const wallMs = SETTLED_MS - leftMs;
  for (const record of records) leases.learn(record, 0, wallMs);
  return Array.from({ length: 1_000 }, (_, seconds) => seconds * 1_000).findIndex(
    (nowMs) => leases.takeDue(nowMs, wallMs + nowMs, 1).length > 0,
  );
}

it('a new leader waits for a killed gateway only for the rest of the time, and a tenth of the deadline', () => {
  expect(secondsUntilDue([GATEWAY], 100_000)).toBe(136);
  expect(secondsUntilDue([GATEWAY], -100_000)).toBe(0);
});

it('a clock that is ahead does not shorten the wait for a writer to the store', () => {
  expect(secondsUntilDue([{ ...GATEWAY, nodeKind: undefined }], -100_000)).toBe(462);
});

it('a clock that is ahead does not shorten the wait of the leader that saw the gateway go', () => {
  expect(secondsUntilDue([{ ...GATEWAY, state: 'OPEN', settledAfterMs: undefined }, GATEWAY], -100_000)).toBe(
    462,
  );
});

/** All sessions get 30 s at time 0. `renewed` lists those that renew in a second. Session 0 stays silent. */
function secondOfExpiry(renewed: (second: number) => number[]): number {
  const leases = new SessionLeases();
  const open = {
    ...GATEWAY,
    nodeKind: undefined,
    state: 'OPEN',
    ttlMs: 30_000,
    settledAfterMs: undefined,
  } as const;
  for (let id = 0; id < 100; id++) leases.learn({ ...open, id: asSessionId(id + 1) }, 0, 0);
  for (let second = 0; second < 1_000; second++) {
    const nowMs = second * 1_000;
    for (const id of renewed(second).map((at) => asSessionId(at + 1))) {
      expect(leases.isHeld(id, nowMs)).toBe(true);
      leases.renew(id, nowMs);
    }
    if (leases.takeDue(nowMs, 0, 100).includes(asSessionId(1))) return second;
  }
  return Infinity;
}

const every = (seconds: number, count: number) => (second: number) =>
  Array.from({ length: count }, (_, at) => at + 1).filter((id) => id % seconds === second % seconds);

it.each([
  ['the others renew in time', every(10, 99), 33],
  ['nine others renew late', every(25, 9), 33],
  [
    'one more returns each second until 99',
    (second: number) => (second > 0 && second < 100 ? [second] : []),
    105,
  ],
  ['the others always renew late', every(25, 99), 58],
])('a silent session expires when no fleet is returning: %s', (_, renewed, second) => {
  expect(secondOfExpiry(renewed)).toBe(second);
});

it('a fleet that returns revives no session that was due before', () => {
  const fleet = new ReturningFleet();
  for (let id = 1; id <= 10; id++) fleet.renewedLate(1_000);
  expect([999, 1_001].map((dueMs) => fleet.postponed(dueMs))).toEqual([999, 16_000]);
});
