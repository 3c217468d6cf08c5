/** How long a leader waits for a session that has expired. */
import { expect, it } from 'vitest';
import type { SessionRecord } from '../../../src/catalog/types.js';
import { SessionLeases } from '../../../src/node/leader/session-leases.js';
import { asSessionId } from '../../../src/shared/ids.js';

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
