/**
 * Storage use over time. Each scan adds a point, and old points thin out. All histories use the same periods, so the
 * points of different streams have the same times. Pure.
 */
import { addCounts } from '../../../service/objectstore/store-numbers.js';
import { DAY_MS, HOUR_MS } from '../../../shared/time-units.js';

export interface Amount {
  readonly objects: number;
  readonly bytes: number;
}

export interface UsagePoint extends Amount {
  /** The end of the scan that measured it. Wall clock. */
  readonly atMs: number;
}

/** Time, objects and bytes of each point, oldest first. A flat array needs a third of the memory of objects. */
export type History = readonly number[];

export interface Growth extends Amount {
  /** The time between the two points that were compared. A young history or a gap makes it differ from the request. */
  readonly spanMs: number;
}

export const NOTHING: Amount = { objects: 0, bytes: 0 };
export const NUMBERS_PER_POINT = 3;

/** The first point of each period stays. Each period is a multiple of the one before it. */
const TIERS = [
  { ageMsMax: DAY_MS, periodMs: HOUR_MS },
  { ageMsMax: 35 * DAY_MS, periodMs: DAY_MS },
  { ageMsMax: 112 * DAY_MS, periodMs: 7 * DAY_MS },
  { ageMsMax: Infinity, periodMs: 28 * DAY_MS },
] as const;

/** About four years of daily scans. Older points are dropped. */
export const POINTS_MAX = 100;

export function sumOf(amounts: Iterable<Amount>): Amount {
  let objects = 0;
  let bytes = 0;
  for (const each of amounts) {
    objects = addCounts(objects, each.objects);
    bytes = addCounts(bytes, each.bytes);
  }
  return { objects, bytes };
}

export function pointsOf(history: History): UsagePoint[] {
  const points: UsagePoint[] = [];
  for (let at = 0; at < history.length; at += NUMBERS_PER_POINT)
    points.push({ atMs: history[at] ?? 0, objects: history[at + 1] ?? 0, bytes: history[at + 2] ?? 0 });
  return points;
}

/** Adds the newest point and thins out the others. Points with a later time come from a wrong clock and are dropped. */
export function withPoint(history: History, newest: UsagePoint): History {
  const kept: number[] = [];
  let lastMs = -Infinity;
  for (const { atMs, objects, bytes } of pointsOf(history)) {
    const periodMs = TIERS.find(({ ageMsMax }) => newest.atMs - atMs < ageMsMax)?.periodMs;
    if (periodMs === undefined || atMs >= newest.atMs) continue;
    if (Math.floor(atMs / periodMs) === Math.floor(lastMs / periodMs)) continue;
    kept.push(atMs, objects, bytes);
    lastMs = atMs;
  }
  return kept.concat(newest.atMs, newest.objects, newest.bytes).slice(-POINTS_MAX * NUMBERS_PER_POINT);
}

/** Compares the newest point with the one that is nearest to `days` before it. Undefined: there is only one point. */
export function growthOf(history: History, days: number): Growth | undefined {
  const points = pointsOf(history);
  const newest = points.pop();
  if (newest === undefined || points.length === 0) return undefined;
  const distanceMs = ({ atMs }: UsagePoint): number => Math.abs(newest.atMs - days * DAY_MS - atMs);
  const base = points.reduce((best, point) => (distanceMs(point) < distanceMs(best) ? point : best));
  return {
    objects: newest.objects - base.objects,
    bytes: newest.bytes - base.bytes,
    spanMs: newest.atMs - base.atMs,
  };
}

/**
 * The history of several streams together. A stream counts from its first point, and keeps its size until its next one.
 * A stream that began later can have a point where the others have none.
 */
export function sumOfHistories(histories: Iterable<History>): History {
  const changes = new Map<number, { objects: number; bytes: number }>();
  for (const history of histories) {
    let before = NOTHING;
    for (const point of pointsOf(history)) {
      const change = changes.get(point.atMs) ?? { objects: 0, bytes: 0 };
      change.objects += point.objects - before.objects;
      change.bytes += point.bytes - before.bytes;
      changes.set(point.atMs, change);
      before = point;
    }
  }
  let sum: History = [];
  let total = NOTHING;
  for (const [atMs, { objects, bytes }] of [...changes].sort(([a], [b]) => a - b)) {
    total = { objects: total.objects + objects, bytes: total.bytes + bytes };
    sum = withPoint(sum, { atMs, ...total });
  }
  return sum;
}
