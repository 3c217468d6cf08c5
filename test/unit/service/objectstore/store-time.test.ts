/** The store's time by its `Date` headers: never later than the true time (P11), however long the response took. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { clockAlarms } from '../../../../src/service/node/status/alarms.js';
import type { Capabilities } from '../../../../src/service/objectstore/object-store.js';
import { deleteExpiry } from '../../../../src/service/objectstore/prepared-delete.js';
import { StoreTime } from '../../../../src/service/objectstore/store-time.js';
import { VirtualClock } from '../../../support/clocks.js';

const ALARM_BOUND_MS = 500;

/** The alarms in status about the store's clock. */
function alarmsOf(time: StoreTime): readonly string[] {
  const { offsetMs: clockOffsetMs, errorMs: clockErrorMs } = time;
  const store = { clockOffsetMs, clockErrorMs } as Capabilities;
  return clockAlarms([], store, ALARM_BOUND_MS).map(({ message }) => message);
}

const ROUNDINGS = ['floor', 'ceil'] as const;
const dateOf = (ms: number, rounding: (typeof ROUNDINGS)[number] = 'floor'): string =>
  new Date(Math[rounding](ms / 1_000) * 1_000).toUTCString();

describe('the time of the store', () => {
  it('is our own time before the first response, and while responses have no date', () => {
    const clock = new VirtualClock();
    const time = new StoreTime(clock);
    expect(time).toMatchObject({ hasAnswer: false, isReported: false, offsetMs: undefined });
    expect(time.nowMs()).toBe(clock.wallMs());
    time.answered(undefined, clock.monotonicMs());
    time.answered('yesterday', clock.monotonicMs());
    // Requests cannot be signed with this time.
    time.answered('Sun, 01 Jan 200000 00:00:00 GMT', clock.monotonicMs());
    time.answered('Wed, 01 Jan 1969 00:00:00 GMT', clock.monotonicMs());
    expect(time).toMatchObject({ hasAnswer: true, isReported: false, offsetMs: undefined });
    expect(time.nowMs()).toBe(clock.wallMs());
  });

  it('follows the newest response, even when the clock of the store was set back', () => {
    const clock = new VirtualClock();
    const time = new StoreTime(clock);
    const midnightMs = Date.UTC(2026, 0, 1);
    time.answered(dateOf(midnightMs), clock.monotonicMs());
    clock.advanceSync(5_000);
    expect(time.nowMs()).toBe(midnightMs + 4_000);
    time.answered(dateOf(midnightMs - 3_600_000), clock.monotonicMs());
    clock.advanceSync(1_500);
    expect(time.nowMs()).toBe(midnightMs - 3_600_000 + 500);
  });

  it('is never later than the time of the store, and earlier by less than two seconds plus the age of the header and the way back', async () => {
    const exchange = fc.record({
      idleMs: fc.nat(60_000),
      thereMs: fc.nat(20_000),
      // A server that renews its header by a timer sends a header of that age.
      cachedMs: fc.nat(1_500),
      rounding: fc.constantFrom(...ROUNDINGS),
      backMs: fc.nat(20_000),
      laterMs: fc.nat(60_000),
    });
    await fc.assert(
      fc.property(fc.integer(), fc.array(exchange, { minLength: 1, maxLength: 5 }), (skewMs, exchanges) => {
        const clock = new VirtualClock();
        const time = new StoreTime(clock);
        const truthMs = (): number => clock.wallMs() + skewMs;
        for (const { idleMs, thereMs, cachedMs, rounding, backMs, laterMs } of exchanges) {
          clock.advanceSync(idleMs);
          const sentMs = clock.monotonicMs();
          clock.advanceSync(thereMs);
          const date = dateOf(truthMs() - cachedMs, rounding);
          clock.advanceSync(backMs);
          time.answered(date, sentMs);
          clock.advanceSync(laterMs);
          expect(time.nowMs()).toBeLessThanOrEqual(truthMs());
          expect(time.nowMs()).toBeGreaterThan(truthMs() - backMs - cachedMs - 2_000);
          const { offsetMs = NaN, errorMs } = time;
          expect(Math.abs(offsetMs - skewMs)).toBeLessThanOrEqual(errorMs + 1);
        }
      }),
    );
  });

  it('causes no alarm for a server that renews its header once a second', () => {
    const clock = new VirtualClock();
    // For every moment at which the server's timer fires, and every moment of a response between two firings.
    for (let phaseMs = 0; phaseMs < 1_000; phaseMs += 125) {
      const time = new StoreTime(clock);
      let cachedAtMs = clock.wallMs() + phaseMs;
      clock.advanceSync(phaseMs);
      for (let answers = 0; answers < 40; answers++) {
        const sentMs = clock.monotonicMs();
        clock.advanceSync(70);
        while (clock.wallMs() - cachedAtMs >= 1_000) cachedAtMs += 1_000;
        time.answered(dateOf(cachedAtMs), sentMs);
        expect(alarmsOf(time)).toEqual([]);
      }
    }
  });

  it.each([
    [0, 0],
    [3_000, 1],
    [-4_100, 1],
  ])('that is %i ms off causes %i alarms, however and whenever it is rounded', (skewMs, alarms) => {
    const clock = new VirtualClock();
    for (const rounding of ROUNDINGS)
      for (let starts = 0; starts < 50; starts++) {
        const time = new StoreTime(clock);
        const sentMs = clock.monotonicMs();
        clock.advanceSync(20);
        time.answered(dateOf(clock.wallMs() + skewMs, rounding), sentMs);
        expect(alarmsOf(time)).toHaveLength(alarms);
      }
  });

  it.each(ROUNDINGS)('tells an expiry from a denial if it is rounded by %s', (rounding) => {
    const clock = new VirtualClock();
    const time = new StoreTime(clock);
    time.answered(dateOf(clock.wallMs(), rounding), clock.monotonicMs());
    const { diesAtMs, mayBeExpiredAtStore } = deleteExpiry(clock, time, 10_000);
    expect(diesAtMs).toBeLessThanOrEqual(clock.wallMs() + 10_000);
    expect(mayBeExpiredAtStore()).toBe(false);
    clock.advanceSync(diesAtMs - clock.wallMs());
    time.answered(dateOf(diesAtMs - 1_500, rounding), clock.monotonicMs());
    expect(mayBeExpiredAtStore()).toBe(true);
  });
});

it('a slow response corrects the offset after the machine has slept', () => {
  const clock = new VirtualClock();
  const time = new StoreTime(clock);
  const answer = (roundTripMs: number): void =>
    time.answered(new Date(clock.wallMs()).toUTCString(), clock.monotonicMs() - roundTripMs);
  answer(2);
  clock.wallOffsetMs = 120_000;
  answer(50);
  expect(Math.abs(time.offsetMs!)).toBeLessThanOrEqual(time.errorMs);
});
