import { beforeEach, expect, it } from 'vitest';
import { RefusedEvents } from '../../../../../src/addons/parseable/gateway/refused-events.js';
import type { NameState } from '../../../../../src/addons/parseable/gateway/stream-states.js';
import { MINUTE_MS } from '../../../../../src/shared/time-units.js';

const PURGING: NameState = {
  state: 'PURGING',
  incarnation: 7,
  tombstoneRevision: 9,
  purgeAfterMs: 0,
  reusableAfterMs: undefined,
};
let known: NameState | undefined;
let events: RefusedEvents;

beforeEach(() => {
  known = PURGING;
  events = new RefusedEvents({ get: () => known });
});

function refuseFor(minutes: number): void {
  for (let minute = 0; minute <= minutes; minute++)
    events.note({ tenant: '', name: 'web' }, minute * MINUTE_MS);
}

it('reports nothing during a purge of the usual length', () => {
  refuseFor(14);
  expect(events.report(16 * MINUTE_MS)).toEqual([]);
});

it('reports events that have been refused for a quarter of an hour, until their client stops', () => {
  refuseFor(15);
  expect(events.report(16 * MINUTE_MS)).toEqual([
    { incarnation: 7, agoMs: MINUTE_MS, refusedForMs: 15 * MINUTE_MS },
  ]);
  expect(events.report(21 * MINUTE_MS)).toEqual([]);
});

it.each([undefined, { ...PURGING, state: 'PURGED' }, { ...PURGING, tombstoneRevision: 12 }] as const)(
  'ends the report when the name is %j',
  (later) => {
    refuseFor(15);
    known = later;
    expect(events.report(15 * MINUTE_MS)).toEqual([]);
  },
);
