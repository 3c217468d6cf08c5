import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Ticker } from '../../../../../src/service/node/driver/ticker.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { VirtualClock } from '../../../../support/clocks.js';

const TICK_MS = 50;
const ELECTION_TIMEOUT_MS = 1_000;

let clock: VirtualClock;
let ticks: number;
let stepDowns: string[];
let lags: number[];
let isLeader: boolean;
let isSettled: boolean;
let diskMs: number;

let ticker: Ticker;
let onTick: () => void;

beforeEach(() => {
  clock = new VirtualClock();
  ticks = 0;
  stepDowns = [];
  lags = [];
  isLeader = true;
  isSettled = false;
  diskMs = 0;
  onTick = () => undefined;
  ticker = new Ticker({
    clock,
    tickMs: TICK_MS,
    restTicks: 4,
    electionTimeoutMs: ELECTION_TIMEOUT_MS,
    isSettled: () => isSettled,
    logger: silentLogger,
    diskLagMs: () => diskMs,
    isLeader: () => isLeader,
    tick: () => {
      ticks++;
      onTick();
    },
    stepDown: (cause) => {
      stepDowns.push(cause);
    },
    observeLag: (lagMs) => {
      lags.push(lagMs);
    },
  });
  ticker.start();
});
afterEach(() => {
  ticker.stop();
});

describe('Ticker', () => {
  it('ticks at its pace and sees nothing wrong', () => {
    clock.advanceSync(20 * TICK_MS);
    expect(ticks).toBe(20);
    expect(lags.every((lagMs) => lagMs === 0)).toBe(true);
    expect(stepDowns).toEqual([]);
    expect(ticker.lagMs).toBe(0);
  });

  it('ends with the node, also when a tick ends it', () => {
    onTick = () => {
      ticker.stop();
    };
    clock.advanceSync(5 * TICK_MS);
    expect([ticks, clock.pendingTimers]).toEqual([1, 0]);
  });

  it('does not add up small delays', () => {
    clock.advanceSync(TICK_MS);
    clock.lateMs = 10;
    clock.advanceSync(100 * TICK_MS);
    // A timer that is 10 ms late each time still gives one tick every 50 ms.
    expect(ticks).toBeGreaterThan(98);
    expect(ticker.lagMs).toBe(10);
  });

  it('makes a leader step down whose event loop stood still for two election timeouts (etcd #13527)', () => {
    clock.advanceSync(TICK_MS);
    clock.lateMs = 2 * ELECTION_TIMEOUT_MS + 1;
    clock.advanceSync(TICK_MS);
    clock.lateMs = 0;
    clock.advanceSync(3 * ELECTION_TIMEOUT_MS);
    expect(stepDowns).toEqual([`event loop stalled for ${2 * ELECTION_TIMEOUT_MS + 1} ms`]);
    expect(ticker.lagMs).toBe(2 * ELECTION_TIMEOUT_MS + 1);
  });

  it('lets a shorter pause pass', () => {
    clock.advanceSync(TICK_MS);
    clock.lateMs = 2 * ELECTION_TIMEOUT_MS - TICK_MS;
    clock.advanceSync(TICK_MS);
    clock.lateMs = 0;
    clock.advanceSync(3 * ELECTION_TIMEOUT_MS);
    expect(stepDowns).toEqual([]);
  });

  it('does not make up for the ticks that a pause missed', () => {
    clock.advanceSync(TICK_MS);
    clock.lateMs = 10_000;
    clock.advanceSync(TICK_MS);
    clock.lateMs = 0;
    const before = ticks;
    clock.advanceSync(10_000 + TICK_MS);
    // The late one, and the next one's time has come.
    expect(ticks - before).toBe(2);
  });

  it('makes a leader step down whose disk does not finish a write, at each tick that it lasts', () => {
    diskMs = ELECTION_TIMEOUT_MS;
    clock.advanceSync(TICK_MS);
    expect(stepDowns).toEqual([]);
    diskMs = ELECTION_TIMEOUT_MS + 1;
    clock.advanceSync(TICK_MS);
    expect(stepDowns).toEqual([`disk stalled for ${ELECTION_TIMEOUT_MS + 1} ms`]);
  });

  it('reports nothing to a follower, and continues to tick', () => {
    isLeader = false;
    diskMs = 10 * ELECTION_TIMEOUT_MS;
    clock.advanceSync(TICK_MS);
    clock.lateMs = 5 * ELECTION_TIMEOUT_MS;
    clock.advanceSync(12 * ELECTION_TIMEOUT_MS);
    expect(stepDowns).toEqual([]);
    expect(ticks).toBeGreaterThan(1);
  });

  it('ends when it is stopped', () => {
    ticker.stop();
    clock.advanceSync(100 * TICK_MS);
    expect(ticks).toBe(0);
    expect(clock.pendingTimers).toBe(0);
  });
});

describe('a ticker at rest', () => {
  beforeEach(() => {
    isSettled = true;
    clock.advanceSync(ELECTION_TIMEOUT_MS);
    ticks = 0;
    lags = [];
  });

  it('runs every tick, with a quarter of the wake-ups, and reports no lag', () => {
    clock.advanceSync(8 * TICK_MS);
    expect({ ticks, lags }).toEqual({ ticks: 8, lags: [0, 0] });
  });

  it('runs the ticks that are due before a heartbeat, and no others', () => {
    clock.advanceSync(2.5 * TICK_MS);
    expect(ticks).toBe(0);
    ticker.beforeHeartbeat();
    ticker.beforeHeartbeat();
    expect(ticks).toBe(2);
  });

  it('needs no timer while heartbeats arrive, and loses no tick when they stop', () => {
    clock.advanceSync(1.5 * TICK_MS);
    for (const expected of [1, 5, 9]) {
      ticker.beforeHeartbeat();
      clock.advanceSync(4 * TICK_MS);
      expect(ticks).toBe(expected);
    }
    clock.advanceSync(0.5 * TICK_MS);
    expect(ticks).toBe(14);
  });

  it('runs single ticks on a follower whose heartbeats have stopped, and rests again when they return', () => {
    isLeader = false;
    clock.advanceSync(8 * TICK_MS);
    expect({ ticks, wakeUps: lags.length }).toEqual({ ticks: 8, wakeUps: 5 });
    ticker.beforeHeartbeat();
    clock.advanceSync(4 * TICK_MS);
    expect(ticks).toBe(9);
  });

  it('does not count the rest against work that begins, and then runs single ticks', () => {
    clock.advanceSync(3.5 * TICK_MS);
    ticker.wake();
    clock.advanceSync(2 * TICK_MS);
    expect({ ticks, lags }).toEqual({ ticks: 3, lags: [0, 0, 0] });
  });

  it('still notices a stall, and runs only the ticks that it had planned', () => {
    clock.lateMs = 5 * ELECTION_TIMEOUT_MS;
    clock.advanceSync(8 * TICK_MS + clock.lateMs);
    expect(ticks).toBe(8);
    expect(stepDowns).toEqual(['event loop stalled for 5000 ms']);
  });

  it('stays stopped', () => {
    ticker.stop();
    clock.advanceSync(2 * TICK_MS);
    ticker.beforeHeartbeat();
    ticker.wake();
    clock.advanceSync(ELECTION_TIMEOUT_MS);
    expect(ticks).toBe(0);
  });
});
