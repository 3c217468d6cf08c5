import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  growthOf,
  POINTS_MAX,
  pointsOf,
  sumOfHistories,
  withPoint,
  type History,
} from '../../../../../src/addons/reports/scan/history.js';
import { cases } from '../../../../support/suite/random-cases.js';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const START_MS = Date.UTC(2026, 0, 1, 3);

/** The stream grows by one object of 10 bytes a day. */
function daily(days: number, from = 0): History {
  let history: History = [];
  for (let day = from; day < days; day++)
    history = withPoint(history, { atMs: START_MS + day * DAY_MS, objects: day, bytes: 10 * day });
  return history;
}

describe('a history', () => {
  it('keeps each day of five weeks, then weeks, then periods of four weeks', () => {
    const days = pointsOf(daily(1_000)).map(({ objects }) => objects);
    const gaps = days.slice(1).map((day, at) => day - days[at]!);
    expect(days[0]).toBe(0);
    expect(gaps.slice(-34)).toEqual(Array(34).fill(1));
    expect(gaps.slice(-44, -36)).toEqual(Array(8).fill(7));
    expect(gaps.slice(1, 30)).toEqual(Array(29).fill(28));
  });

  it('stays bounded and in order, and ends with the newest point, whatever the clock does', async () => {
    const steps = fc.oneof(
      fc.integer({ min: -HOUR_MS, max: 2 * HOUR_MS }),
      fc.integer({ min: 0, max: 60 * DAY_MS }),
    );
    const property = fc.property(fc.array(steps, { minLength: 300, maxLength: 400 }), (stepsMs) => {
      let history: History = [];
      let atMs = START_MS;
      for (const stepMs of stepsMs)
        history = withPoint(history, { atMs: (atMs += stepMs), objects: 1, bytes: 1 });
      const times = pointsOf(history).map((point) => point.atMs);
      expect(times.length).toBeLessThanOrEqual(POINTS_MAX);
      expect(times).toEqual([...new Set(times)].sort((a, b) => a - b));
      expect(times.at(-1)).toBe(atMs);
    });
    await fc.assert(property, { numRuns: cases(10) });
  });

  it('gives the growth over a period, or over the time that it covers', () => {
    expect(growthOf(daily(100), 7)).toEqual({ objects: 7, bytes: 70, spanMs: 7 * DAY_MS });
    expect(growthOf(daily(100), 30)).toEqual({ objects: 30, bytes: 300, spanMs: 30 * DAY_MS });
    expect(growthOf(daily(3), 30)).toEqual({ objects: 2, bytes: 20, spanMs: 2 * DAY_MS });
    expect(growthOf(daily(1), 7)).toBeUndefined();
  });

  it('adds up streams that began at different times', () => {
    const sum = pointsOf(sumOfHistories([daily(200), daily(200, 100)]));
    expect(sum.map(({ atMs }) => atMs)).toEqual(pointsOf(daily(200)).map(({ atMs }) => atMs));
    for (const { atMs, objects } of sum) {
      const day = (atMs - START_MS) / DAY_MS;
      expect(objects).toBe(day < 100 ? day : 2 * day);
    }
  });
});
