/** The rule for overload, on a node of known speed. The test controls the time. */
import { describe, expect, it } from 'vitest';
import { CallAdmission } from '../../../../../src/service/server/admission/call-admission.js';
import {
  CallLane,
  CALLS_PER_STEP,
  WAITING_MAX,
} from '../../../../../src/service/server/admission/call-lane.js';
import { VirtualClock } from '../../../../support/clocks.js';

const LIMITS = { inProgressMin: 64, inProgressMax: 4_096 };

interface Call {
  readonly caller: string;
  readonly timeoutMs: number;
  readonly sentMs: number;
  outcome?: 'answered' | 'refused';
  tookMs?: number;
  isGone?: boolean;
}

/** The node works on one call after the other for `costMs`. Each then waits `diskMs`, which costs nothing. */
function node(speed: { costMs?: number; diskMs?: number } = {}) {
  const clock = new VirtualClock();
  const calls: Call[] = [];
  const begun: Call[] = [];
  const counts = { ended: 0, reported: 0, inProgress: 0, inProgressMax: 0 };
  let busyUntilMs = 0;
  let workMs = 0;
  const lane = new CallLane(
    {
      clock,
      defer: (callback) => void clock.setTimer(1, callback),
      idleMs: () => Math.max(busyUntilMs, clock.monotonicMs()) - workMs,
      onRefused: () => counts.reported++,
    },
    LIMITS,
  );
  const send = (caller: string, timeoutMs: number, { isRefusable = true } = {}): Call => {
    const call: Call = { caller, timeoutMs, sentMs: clock.monotonicMs() };
    calls.push(call);
    const end = (outcome: Call['outcome']): void => {
      counts.ended++;
      Object.assign(call, { outcome, tookMs: clock.monotonicMs() - call.sentMs });
    };
    const begin = (): void => {
      const { costMs = 1, diskMs = 0 } = speed;
      begun.push(call);
      const leave = lane.enter(timeoutMs);
      counts.inProgressMax = Math.max(counts.inProgressMax, ++counts.inProgress);
      busyUntilMs = Math.max(busyUntilMs, clock.monotonicMs()) + costMs;
      workMs += costMs;
      clock.setTimer(busyUntilMs + diskMs - clock.monotonicMs(), () => {
        counts.inProgress--;
        leave();
        end('answered');
      });
    };
    const waiting = { timeoutMs, begin, isGone: () => call.isGone === true };
    if (!isRefusable) lane.admit(caller, waiting);
    else if (lane.refuses(caller, timeoutMs)) end('refused');
    else lane.admit(caller, { ...waiting, refuse: () => end('refused') });
    return call;
  };
  return { clock, calls, begun, counts, send };
}

/** Four times the capacity of 1,000 calls a second, for 12 s, beside a polite caller. Returns the calls of the last 4 s. */
function flood(connections: number, timeoutMs: number) {
  const { clock, calls, send, counts } = node();
  for (let atMs = 0; atMs < 12_000; atMs++) {
    for (let nth = 0; nth < 4; nth++) send(`busy-${(4 * atMs + nth) % connections}`, timeoutMs);
    // Among 200 connections, this is more than an equal share.
    if (atMs % 150 === 0) send('polite', 5_000);
    clock.advanceSync(1);
  }
  clock.advanceSync(20_000);
  return {
    counts,
    calls,
    polite: calls.filter(({ caller }) => caller === 'polite'),
    busy: calls.filter(({ caller, sentMs }) => caller !== 'polite' && sentMs >= 8_000),
    pendingTimers: clock.pendingTimers,
  };
}

const withOutcome = (calls: readonly Call[], outcome: Call['outcome']) =>
  calls.filter((call) => call.outcome === outcome);
const longestMs = (calls: readonly Call[]) =>
  calls.reduce((most, { tookMs = Infinity }) => Math.max(most, tookMs), 0);

describe('four times the capacity', () => {
  it.each([
    [1, 5_000],
    [20, 5_000],
    [200, 5_000],
    [20, 300],
    [20, 60_000],
    [20, Infinity],
  ])('from %i connections with a timeout of %d ms', (connections, timeoutMs) => {
    const { busy, polite, calls, counts, pendingTimers } = flood(connections, timeoutMs);
    const inTime = withOutcome(calls, 'answered').filter(
      ({ tookMs = 0, timeoutMs: limitMs }) => tookMs <= limitMs,
    );
    expect(inTime.length).toBeGreaterThan(11_500);
    expect(withOutcome(calls, undefined)).toEqual([]);
    expect(longestMs(withOutcome(busy, 'answered'))).toBeLessThanOrEqual(Math.min(timeoutMs, 1_000));
    const atOnce = withOutcome(busy, 'refused').filter(({ tookMs }) => tookMs === 0);
    expect(atOnce.length).toBeGreaterThan(0.7 * busy.length);
    expect(withOutcome(polite, 'refused')).toEqual([]);
    expect(longestMs(polite)).toBeLessThan(1_000);
    expect(counts.reported).toBe(withOutcome(calls, 'refused').length);
    expect(pendingTimers).toBe(0);
  });
});

describe('a burst', () => {
  it.each([
    [1_000, 2_000],
    [4_000, 5_000],
    [WAITING_MAX, 20_000],
  ])('of %i calls is answered within their timeout of %i ms', (count, timeoutMs) => {
    const { clock, calls, send } = node();
    for (let nth = 0; nth < count; nth++) send('one', timeoutMs);
    clock.advanceSync(timeoutMs);
    expect(withOutcome(calls, 'answered')).toHaveLength(count);
  });

  it('is answered although the node is slow while it arrives', () => {
    const speed = { costMs: 10 };
    const { clock, calls, send } = node(speed);
    for (let atMs = 0; atMs < 1_500; atMs++) {
      for (let nth = 0; nth < 4; nth++) send(`c${atMs % 20}`, 10_000);
      clock.advanceSync(1);
    }
    speed.costMs = 0.5;
    clock.advanceSync(10_000);
    expect(withOutcome(calls, 'answered')).toHaveLength(6_000);
  });

  it('that is too large loses only its end, which is refused before its deadline', () => {
    const { clock, calls, begun, send } = node();
    for (let nth = 0; nth < 3_000; nth++) send('one', 2_000);
    clock.advanceSync(2_000);
    expect(withOutcome(calls, undefined)).toEqual([]);
    expect(withOutcome(calls, 'answered')).toEqual(begun);
    expect(begun).toEqual(calls.slice(0, begun.length));
    expect(begun.length).toBeGreaterThan(1_600);
    // In several turns.
    const refused = withOutcome(calls, 'refused');
    expect(refused.filter(({ tookMs }) => tookMs === refused[0]?.tookMs)).toHaveLength(128);
  });

  it('is answered again when an overload is over', () => {
    const { clock, calls, send } = node();
    const sendFor = (forMs: number, callsPerMs: number, timeoutMs: number): void => {
      for (let atMs = 0; atMs < forMs; atMs++) {
        for (let nth = 0; nth < callsPerMs; nth++) send('busy', timeoutMs);
        clock.advanceSync(1);
      }
    };
    sendFor(3_000, 4, 1_000);
    clock.advanceSync(3_000);
    const from = calls.length;
    sendFor(1_000, 3, 5_000);
    clock.advanceSync(5_000);
    expect(withOutcome(calls.slice(from), 'answered')).toHaveLength(3_000);
  });

  it('waits for a slow disk all at once, not a window at a time', () => {
    const { clock, calls, send } = node({ costMs: 0.1, diskMs: 1_000 });
    for (let nth = 0; nth < 1_000; nth++) send('one', 2_000);
    clock.advanceSync(1_500);
    expect(withOutcome(calls, 'answered')).toHaveLength(1_000);
  });
});

describe('a waiting call', () => {
  it('does not begin when its caller has gone, and is not reported as refused', () => {
    const { clock, begun, counts, send } = node();
    for (let nth = 0; nth < 1_000; nth++) send('one', 5_000).isGone = nth % 2 === 1;
    clock.advanceSync(5_000);
    expect(begun.slice(CALLS_PER_STEP).filter(({ isGone }) => isGone)).toEqual([]);
    expect({ begun: begun.length, reported: counts.reported }).toEqual({ begun: 508, reported: 0 });
  });

  it('is let go at the next review when its caller has gone, even if the node has no time for a step', () => {
    const clock = new VirtualClock();
    const nothing = () => undefined;
    const lane = new CallLane({ clock, defer: nothing, idleMs: () => 0, onRefused: nothing }, LIMITS);
    let endedCount = 0;
    const call = { timeoutMs: Infinity, isGone: () => true, begin: nothing, refuse: () => endedCount++ };
    for (let nth = 0; nth < 1_000; nth++) lane.admit('closed', call);
    clock.advanceSync(100);
    expect(endedCount).toBe(1_000 - CALLS_PER_STEP);
  });

  it('of a pipeline keeps its order and is never refused, and others pass it', () => {
    const { clock, calls, begun, send } = node();
    for (let nth = 0; nth < 4_000; nth++) send('pipeline', Infinity, { isRefusable: false });
    clock.advanceSync(2_000);
    const polite = send('polite', 1_000);
    clock.advanceSync(3_000);
    expect(begun.filter((call) => call !== polite)).toEqual(calls.slice(0, 4_000));
    expect(polite.outcome).toBe('answered');
  });

  it('is refused before its caller fills the connection, where the node would no longer see the wait', () => {
    const { clock, calls, counts, send } = node({ costMs: 0.25 });
    let hidden = 0;
    for (let atMs = 0, open = 0; atMs < 8_000; atMs++) {
      clock.advanceSync(1);
      if (atMs % 10 === 0) open = calls.length - counts.ended;
      for (hidden += 6; hidden > 0 && open < 4_096; hidden--)
        if (send('one', 5_000).outcome === undefined) open++;
    }
    expect(hidden).toBe(0);
  });
});

describe('CallAdmission', () => {
  function admission() {
    const clock = new VirtualClock();
    const refused: string[] = [];
    const subject = new CallAdmission({
      clock,
      defer: (callback) => void clock.setTimer(1, callback),
      idleMs: () => 0,
      onRefused: (lane) => refused.push(lane),
    });
    return { clock, refused, subject };
  }

  it('begins keep-alive calls in time although twice as many arrive as can begin, and their frames at once', () => {
    const { clock, subject } = admission();
    const waitsMs: number[] = [];
    for (let nowMs = 0; nowMs < 1_000; nowMs++) {
      const isGone = () => clock.monotonicMs() - arrivedMs > 300;
      const arrivedMs = clock.monotonicMs();
      const frame = {
        timeoutMs: Infinity,
        isGone,
        begin: () => waitsMs.push(clock.monotonicMs() - arrivedMs),
      };
      for (let nth = 0; nth < 8; nth++)
        subject.lanes.lease.admit({}, { ...frame, begin: () => subject.frames.admit({}, frame) });
      clock.advanceSync(1);
    }
    expect(waitsMs.slice(-1_000).filter((waitMs) => waitMs < 10).length).toBeGreaterThan(750);
  });

  it('refuses a new session while keep-alives are behind, and has an alarm for 30 s', () => {
    const { clock, refused, subject } = admission();
    for (let nth = 0; nth < 1_000; nth++)
      subject.lanes.lease.admit(nth, { timeoutMs: Infinity, isGone: () => false, begin: () => undefined });
    expect(subject.alarms()).toEqual([]);
    expect(() => subject.admitSession()).toThrow(
      expect.objectContaining({ reason: 'TOO_MANY_REQUESTS', retryAfterMs: 500 }),
    );
    clock.advanceSync(30_000);
    subject.admitSession();
    expect({ refused, alarms: subject.alarms() }).toMatchObject({
      refused: ['lease'],
      alarms: [{ kind: 'CALLS_REFUSED' }],
    });
    clock.advanceSync(1);
    expect(subject.alarms()).toEqual([]);
  });
});
