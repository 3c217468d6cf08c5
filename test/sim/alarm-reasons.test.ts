/** An excuse that is too wide would hide a needless alarm in every world. */
import { expect, it } from 'vitest';
import { reasonToStay, unservedTenants, type Circumstances } from './alarm-reasons.js';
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

const waits = (stream: string): string =>
  `the purge of ${stream} has waited at least 2 min for parse-1: it has not reported; see its log`;

it.each([
  [[waits('other/a')], true],
  [[waits('other/a'), waits('other/b')], true],
  [[waits('other/a'), 'and 1 more'], true],
  [[waits('other/a'), 'and 2 more'], false],
  [[waits('other/a'), waits('served/a')], false],
  [[waits('served/a'), waits('other/a')], false],
  [[waits('other/a'), 'the sweep of other/b has made no progress for 5 min: denied'], false],
  [['a text of another form'], false],
])('an unserved tenant excuses the overdue purges %j: %s', (texts, isExcused) => {
  const streams = [
    { tenant: 'other', name: 'a', state: 'DELETED' },
    { tenant: 'other', name: 'b', state: 'PURGING' },
    { tenant: 'served', name: 'a', state: 'PURGING' },
  ] as const;
  const message = texts.join('; ');
  const alarm = { kind: 'PURGE_OVERDUE', memberId: undefined, message, raisedMs: undefined } as const;
  const reasons = unservedTenants(() => streams, 'served');
  expect(reasonToStay(alarm, {} as Circumstances, reasons)).toBe(isExcused);
});
