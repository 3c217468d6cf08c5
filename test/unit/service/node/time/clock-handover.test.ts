import { describe, expect, it } from 'vitest';
import { ClockHandover } from '../../../../../src/service/node/time/clock-handover.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { VirtualClock } from '../../../../support/clocks.js';

const MINUTE_MS = 60_000;

/** A leader that is `ownOffsetMs` off, among voters whose clocks are off by `offsets`. */
function leader(ownOffsetMs: number | undefined, offsets: Record<number, number>, successors?: number[]) {
  const clock = new VirtualClock();
  const transfers: number[] = [];
  const world = { ownOffsetMs, isLeader: true, accepts: true };
  const handover = new ClockHandover({
    clock,
    logger: silentLogger,
    everyTicks: 1,
    boundMs: 500,
    isLeader: () => world.isLeader,
    ownOffsetMs: () => world.ownOffsetMs,
    successors: () => successors ?? Object.keys(offsets).map(Number),
    clockOf: (id) => {
      const offsetMs = offsets[id];
      return offsetMs === undefined
        ? undefined
        : { offsetMs: offsetMs - (world.ownOffsetMs ?? 0), errorMs: 20 };
    },
    transfer: (to) => {
      if (world.accepts) transfers.push(to);
      return world.accepts;
    },
  });
  return { clock, transfers, world, handover };
}

describe('a leader with a wrong clock', () => {
  it('hands over to the voter that has most of the log and a clock that is right', () => {
    const { handover, transfers } = leader(7_200_000, { 2: 0, 3: 100, 4: 9_000, 5: -50 }, [4, 3, 2, 5]);
    handover.tick();
    expect(transfers).toEqual([3]);
  });

  it.each<[string, number | undefined, Record<number, number>, number[]?]>([
    ['its clock is right', 300, { 2: 0, 3: 0 }],
    ['its clock may be right: the measurement is no better', 510, { 2: 0, 3: 0 }],
    ['the time is not known', undefined, { 2: 0, 3: 0 }],
    ['no other clock is right', 7_200_000, { 2: 4_000, 3: -4_000 }],
    ['nobody can serve', 7_200_000, { 2: 0 }, []],
  ])('keeps the lead where %s', (_case, ownOffsetMs, offsets, successors) => {
    const { handover, transfers } = leader(ownOffsetMs, offsets, successors);
    handover.tick();
    expect(transfers).toEqual([]);
  });

  it('does so once, and again only after a while that doubles', async () => {
    const { clock, handover, transfers } = leader(7_200_000, { 2: 0, 3: 0 });
    const at: number[] = [];
    for (let minute = 0; minute < 16; minute++) {
      handover.tick();
      while (at.length < transfers.length) at.push(minute);
      await clock.advance(MINUTE_MS);
    }
    expect(at).toEqual([0, 1, 3, 7, 15]);
  });

  it('tries again soon when the transfer did not begin', () => {
    const { handover, transfers, world } = leader(7_200_000, { 2: 0 });
    world.accepts = false;
    handover.tick();
    world.accepts = true;
    handover.tick();
    expect(transfers).toEqual([2]);
  });
});
