/** The clock that entries are stamped with, over a machine's clock and readings of others that a test sets. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ClusterClock, agreedTimeMs } from '../../../../../src/service/node/time/cluster-clock.js';
import { VIRTUAL_EPOCH_MS, VirtualClock } from '../../../../support/clocks.js';

const HOUR_MS = 3_600_000;

/** Member 1 on `machine`, with others whose clocks are off by so much; undefined: not measured. */
function memberOne(others: Record<number, number | undefined> = { 2: 0, 3: 0 }) {
  const machine = new VirtualClock();
  const clock = new ClusterClock(machine);
  const asked: number[] = [];
  clock.follow({
    memberId: 1,
    voters: () => [1, ...Object.keys(others).map(Number)],
    readings: {
      aheadOfMonotonicMs: (member) => {
        const offsetMs = others[member];
        return offsetMs === undefined ? undefined : VIRTUAL_EPOCH_MS + offsetMs;
      },
      measureAgain: () => asked.push(machine.monotonicMs()),
    },
  });
  const trueMs = (): number => VIRTUAL_EPOCH_MS + machine.monotonicMs();
  return { machine, clock, others, asked, trueMs };
}

describe('the clock of the cluster', () => {
  it.each([2 * HOUR_MS, -2 * HOUR_MS, 365 * 24 * HOUR_MS])(
    'does not move with its own machine, which is off by %i ms',
    async (wrongByMs) => {
      const { machine, clock, asked, trueMs } = memberOne();
      expect(clock.stampMs()).toBe(trueMs());
      machine.wallOffsetMs = wrongByMs;
      expect(clock.stampMs()).toBe(trueMs());
      expect(asked).toHaveLength(1);
      expect(clock.ownOffsetMs).toBe(wrongByMs);
      await machine.advance(60_000);
      expect(clock.stampMs()).toBe(trueMs());
    },
  );

  it('stamps nothing before a majority is measured, and knows the time while others are away', () => {
    const { machine, clock, others, trueMs } = memberOne({ 2: undefined, 3: undefined });
    expect(clock.stampMs()).toBeUndefined();
    others[2] = 40;
    expect(clock.stampMs()).toBe(trueMs());
    // Only the earlier measurements show which of the two is wrong now.
    machine.wallOffsetMs = 2 * HOUR_MS;
    expect(clock.stampMs()).toBe(trueMs() + 40);
    machine.wallOffsetMs = 0;
    others[2] = -2 * HOUR_MS;
    expect(clock.stampMs()).toBe(trueMs());
  });

  it("is the machine's own before there is a cluster, and in a cluster of one", () => {
    const machine = new VirtualClock();
    expect(new ClusterClock(machine).wallMs()).toBe(machine.wallMs());
    const alone = memberOne({});
    alone.machine.wallOffsetMs = 5 * HOUR_MS;
    expect(alone.clock.stampMs()).toBe(alone.trueMs() + 5 * HOUR_MS);
    expect(alone.asked).toEqual([]);
  });

  it('follows real time at once after an outage, however long', () => {
    const { clock, trueMs } = memberOne();
    clock.committed(trueMs() - 1_000 * HOUR_MS);
    expect(clock.stampMs()).toBe(trueMs());
    expect(clock.committedAheadMs).toBe(0);
  });

  it('runs at half speed while committed time is ahead, never back, and meets real time', async () => {
    const { machine, clock, trueMs } = memberOne();
    const startMs = trueMs();
    clock.committed(startMs + 2 * HOUR_MS);
    expect(clock.stampMs()).toBe(startMs + 2 * HOUR_MS);
    expect(clock.committedAheadMs).toBe(2 * HOUR_MS);
    // Each entry that is committed meanwhile takes nothing from it, however many there are.
    for (let entries = 0; entries < 1_000; entries++) {
      await machine.advance(3_600);
      clock.committed(clock.stampMs() ?? NaN);
    }
    expect(clock.stampMs()).toBe(startMs + 2.5 * HOUR_MS);
    await machine.advance(3 * HOUR_MS);
    expect(clock.committedAheadMs).toBe(0);
    await machine.advance(HOUR_MS);
    expect(clock.stampMs()).toBe(trueMs());
  });

  it('does not pass the end of the calendar', () => {
    const { clock } = memberOne();
    clock.committed(Number.MAX_VALUE);
    expect(clock.stampMs()).toBe(253_402_300_799_999);
  });
});

const NOW_MS = 1_700_000_000_000;

describe('the agreed time', () => {
  it('lies among the clocks that are right, whatever a single one says', async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(3, 5),
        fc.array(fc.integer({ min: -500, max: 500 }), { minLength: 5, maxLength: 5 }),
        fc.integer({ min: -1e12, max: 1e12 }),
        fc.boolean(),
        (members, errors, wrongMs, holds) => {
          const right = errors.slice(0, members - 1).map((errorMs) => NOW_MS + errorMs);
          const heldMs = holds ? NOW_MS : undefined;
          const timeMs = agreedTimeMs({ knownMs: [wrongMs, ...right], members, heldMs });
          expect(timeMs).toBeGreaterThanOrEqual(Math.min(...right));
          expect(timeMs).toBeLessThanOrEqual(Math.max(...right));
        },
      ),
    );
  });

  it('is not known while a majority of clocks is not', () => {
    expect(agreedTimeMs({ knownMs: [NOW_MS], members: 3, heldMs: undefined })).toBeUndefined();
    expect(agreedTimeMs({ knownMs: [NOW_MS], members: 3, heldMs: NOW_MS })).toBeUndefined();
    expect(agreedTimeMs({ knownMs: [NOW_MS, NOW_MS], members: 4, heldMs: NOW_MS })).toBeUndefined();
    expect(agreedTimeMs({ knownMs: [NOW_MS], members: 1, heldMs: undefined })).toBe(NOW_MS);
  });

  it.each([2 * HOUR_MS, -2 * HOUR_MS])(
    'of two clocks that differ by %i ms is the one that agrees with what was known',
    (wrongByMs) => {
      const knownMs = [NOW_MS + wrongByMs, NOW_MS];
      expect(agreedTimeMs({ knownMs, members: 3, heldMs: undefined })).toBeUndefined();
      expect(agreedTimeMs({ knownMs, members: 3, heldMs: NOW_MS - 80 })).toBeCloseTo(NOW_MS, -3);
    },
  );

  it('of two clocks that are as good as one is the earlier', () => {
    expect(agreedTimeMs({ knownMs: [NOW_MS + 900, NOW_MS], members: 3, heldMs: undefined })).toBe(NOW_MS);
  });
});
