/** An excuse that is too wide would hide a needless alarm in every world. */
import { expect, it } from 'vitest';
import { reasonToStay } from './alarm-reasons.js';
import type { Machine } from './machine.js';
import { Trio } from './trio.js';

it.each([
  { wrongByMs: 0, isExcused: false },
  { wrongByMs: 20_000, isExcused: true },
])(
  'a member has died with a clock that was $wrongByMs ms off: its alarm is excused: $isExcused',
  async ({ wrongByMs, isExcused }) => {
    await Trio.play(1, async (trio) => {
      const [leader, dead] = (await trio.led()) as [Machine, Machine];
      dead.clock.wrongByMs = wrongByMs;
      await trio.loop.advance(3_000);
      dead.crash('process');
      dead.clock.wrongByMs = 0;

      const { machines, bucket } = trio;
      const alarm = {
        kind: 'CLOCK_OFFSET',
        memberId: dead.member,
        message: '',
        raisedMs: undefined,
      } as const;
      expect(
        reasonToStay(
          alarm,
          { leader, voters: machines, machines, bucket, isAway: (id) => id === dead.member },
          {},
        ),
      ).toBe(isExcused);
    });
  },
);
