import { expect, it } from 'vitest';
import { type Part, type PartName, Supervisor } from '../../../../../src/addons/parseable/run/supervisor.js';
import type { ExitInfo } from '../../../../../src/shared/child-program.js';
import { EXIT_STATUS } from '../../../../../src/shared/fatal.js';
import { MINUTE_MS } from '../../../../../src/shared/time-units.js';
import { VirtualClock } from '../../../../support/clocks.js';

function supervised(names: readonly PartName[], isFirstStart = true) {
  const clock = new VirtualClock();
  const events: string[] = [];
  const warnings: string[] = [];
  const supervisor = new Supervisor({
    clock,
    random: { next: () => 1 },
    warn: (text) => warnings.push(text),
    isFirstStart,
  });
  const ends = new Map<PartName, (info: ExitInfo) => void>();
  const add = (name: PartName): void => {
    let exited = Promise.withResolvers<ExitInfo>();
    const part: Part = {
      start() {
        events.push(`start ${name}`);
        exited = Promise.withResolvers();
        ends.set(name, exited.resolve);
      },
      get exited() {
        return exited.promise;
      },
      stop() {
        events.push(`stop ${name}`);
        exited.resolve({ code: 0, signal: null });
        return exited.promise;
      },
      describeEnd: () => Promise.resolve('ended'),
    };
    void supervisor.keep(name, part);
  };
  for (const name of names) add(name);
  events.length = 0;
  /** Ends a part, and lets `thenMs` pass. */
  const end = (name: PartName, code: number, thenMs = MINUTE_MS, more: Pick<ExitInfo, 'volume'> = {}) => {
    ends.get(name)?.({ code, signal: null, ...more });
    return clock.advance(thenMs);
  };
  return { clock, supervisor, events, warnings, end, add };
}

it('restarts a part ever more slowly, and quickly again after a steady run', async () => {
  const { clock, warnings, events, end } = supervised(['helper']);
  for (let round = 0; round < 8; round++) await end('helper', EXIT_STATUS.ERROR, 15_000);
  await clock.advance(MINUTE_MS);
  await end('helper', EXIT_STATUS.OK, 249);
  const waits = warnings.flatMap((text) => /in (\S+) s$/.exec(text)?.[1] ?? []).map(Number);
  expect(waits).toEqual([0.3, 0.5, 1, 2, 4, 8, 15, 15, 0.3]);
  expect(events).toHaveLength(8);
});

it.each([EXIT_STATUS.INVALID_INPUT, EXIT_STATUS.DATA_DIRECTORY_LOCKED])(
  'ends with status %i at the start, instead of a loop',
  async (status) => {
    const { supervisor, events, end } = supervised(['member', 'gateway']);
    await end('member', status);
    expect([supervisor.signal.aborted, supervisor.status, events]).toEqual([true, status, []]);
  },
);

it.each([
  [EXIT_STATUS.STORAGE_DAMAGED, 0, []],
  [EXIT_STATUS.CONFIG, MINUTE_MS, []],
  [EXIT_STATUS.INVALID_INPUT, MINUTE_MS, ['start member']],
  [EXIT_STATUS.PORT_IN_USE, MINUTE_MS, ['start member']],
])('keeps the gateway when the member ends with %i after %i ms', async (status, afterMs, expected) => {
  const { clock, supervisor, events, end } = supervised(['member', 'gateway']);
  await clock.advance(afterMs);
  await end('member', status);
  expect([supervisor.signal.aborted, events]).toEqual([false, expected]);
});

it.each([
  ['member', EXIT_STATUS.WRONG_DATA_DIRECTORY, false, []],
  ['member', EXIT_STATUS.DATA_DIRECTORY_UNUSABLE, false, ['start member']],
  ['helper', EXIT_STATUS.INVALID_INPUT, false, ['start helper']],
  ['gateway', EXIT_STATUS.INVALID_INPUT, true, []],
  ['member', EXIT_STATUS.PORT_IN_USE, false, ['start member']],
  ['member', EXIT_STATUS.DATA_DIRECTORY_LOCKED, true, []],
] as const)(
  'at a later start, the %s ends with %i; the command ends: %s',
  async (name, status, ends, expected) => {
    const { supervisor, events, end } = supervised(['member', 'helper', 'gateway'], false);
    await end(name, status);
    expect([supervisor.signal.aborted, events]).toEqual([ends, expected]);
  },
);

it.each([
  [EXIT_STATUS.STORAGE_WRITE_FAILED, { volume: 'full' }, ['start member'], EXIT_STATUS.OK],
  [EXIT_STATUS.DATA_DIRECTORY_UNUSABLE, { volume: 'read-only' }, ['start member'], EXIT_STATUS.OK],
  [EXIT_STATUS.STORAGE_WRITE_FAILED, {}, [], EXIT_STATUS.STORAGE_WRITE_FAILED],
] as const)('after status %i with %j, it does %j', async (status, reported, expected, ownStatus) => {
  const { supervisor, events, end } = supervised(['member', 'gateway']);
  await end('member', status, MINUTE_MS, reported);
  expect([events, supervisor.status]).toEqual([expected, ownStatus]);
});

it('ends at the first start if the volume is read-only', async () => {
  const { supervisor, end } = supervised(['member']);
  await end('member', EXIT_STATUS.DATA_DIRECTORY_UNUSABLE, MINUTE_MS, { volume: 'read-only' });
  expect(supervisor.signal.aborted).toBe(true);
});

it('stops a part before it starts its replacement, and does not restart the old one', async () => {
  const { clock, events, warnings, add } = supervised(['gateway'], false);
  add('gateway');
  await clock.advance(MINUTE_MS);
  expect([events, warnings]).toEqual([['stop gateway', 'start gateway'], []]);
});

it('stops the gateway after the helper, while the member can still close its session, and restarts nothing afterwards', async () => {
  const { clock, supervisor, events, end } = supervised(['member', 'helper', 'gateway']);
  await end('helper', EXIT_STATUS.ERROR, 1);
  await supervisor.stopParts();
  await clock.advance(MINUTE_MS);
  expect(events).toEqual(['stop helper', 'stop gateway', 'stop member']);
  expect(supervisor.status).toBe(EXIT_STATUS.OK);
});
