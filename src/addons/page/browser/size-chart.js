/**
 * Stored bytes over time, with both axes. The drawing stretches to the width of the page. The labels are therefore text beside
 * it, which keeps its size on a phone.
 */
import { bytes, counted, exactTime } from './format.js';
import { h } from './elements.js';

/** @import { UsagePoint } from '../../../generated/plain-types.js' */

const TICK_HOUR_MS = 3_600_000;
const TICK_DAY_MS = 24 * TICK_HOUR_MS;
/** Distances between the labels of the time axis, in hours: from one hour to a year. */
const TIME_STEPS = [1, 3, 6, 12, 24, 48, 168, 336, 672, 2_184, 4_368, 8_736];
/** As many as fit on a phone. */
const TIME_TICKS_MAX = 5;
const BYTE_STEPS_MAX = 4;

/** `points`: oldest first. @param {string} title @param {readonly UsagePoint[]} points */
export function sizeChart(title, points) {
  const [first, last] = [points[0], points.at(-1)];
  if (first === undefined || last === undefined || first.timeMs === last.timeMs)
    return h('p', { class: 'empty' }, 'A chart follows after the second scan.');
  const levels = byteTicks(Math.max(...points.map((point) => point.byteCount)));
  /** @param {number} timeMs */
  const x = (timeMs) => (100 * (timeMs - first.timeMs)) / (last.timeMs - first.timeMs);
  /** @param {number} value */
  const y = (value) => 100 - (100 * value) / (levels.at(-1) ?? 1);
  const line = points
    .map((point) => `${x(point.timeMs).toFixed(2)},${y(point.byteCount).toFixed(2)}`)
    .join(' L');
  const label = `${title}: from ${pointText(first)} to ${pointText(last)}`;
  return h(
    'div',
    { class: 'size-chart', role: 'img', 'aria-label': label },
    h(
      'div',
      { class: 'ticks y' },
      levels.map((level) => tick(y(level), bytes(level).replace('.0 ', ' '))),
    ),
    h(
      'svg',
      { viewBox: '0 0 100 100', preserveAspectRatio: 'none' },
      levels.map((level) => h('line', { class: 'axis', x1: 0, x2: 100, y1: y(level), y2: y(level) })),
      h('path', { class: 'area', d: `M0,100 L${line} L100,100 Z` }),
      h('path', { class: 'line', d: `M${line}` }),
      points.map((point, at) => {
        const from = x((point.timeMs + (points[at - 1] ?? point).timeMs) / 2);
        const to = x((point.timeMs + (points[at + 1] ?? point).timeMs) / 2);
        const tip = h('title', {}, `${pointText(point)}, ${counted(point.objectCount, 'object')}`);
        return h('rect', { class: 'point', x: from, width: to - from, y: 0, height: 100 }, tip);
      }),
    ),
    h(
      'div',
      { class: 'ticks x' },
      timeTicks(first.timeMs, last.timeMs).map(({ timeMs, text }) => tick(x(timeMs), text)),
    ),
  );
}

/** @param {number} percent @param {string} text */
function tick(percent, text) {
  return h('span', { style: { '--at': `${percent.toFixed(2)}%` } }, text);
}

/** @param {UsagePoint} point */
function pointText(point) {
  return `${bytes(point.byteCount)} at ${exactTime(point.timeMs)}`;
}

/** From 0 to at least `highest`, in steps that are round numbers of one unit. @param {number} highest */
function byteTicks(highest) {
  const least = Math.max(1, highest / BYTE_STEPS_MAX);
  const unit = 1024 ** Math.floor(Math.log2(least) / 10);
  const step =
    unit * ([1, 2, 5, 10, 20, 50, 100, 200, 256, 512].find((each) => each * unit >= least) ?? 1024);
  return Array.from({ length: Math.max(1, Math.ceil(highest / step)) + 1 }, (_, at) => at * step);
}

/** Whole hours or days, in UTC like every exact time on the page. @param {number} fromMs @param {number} toMs */
function timeTicks(fromMs, toMs) {
  const spanMs = toMs - fromMs;
  const stepMs =
    TICK_HOUR_MS * (TIME_STEPS.find((hours) => spanMs / (hours * TICK_HOUR_MS) < TIME_TICKS_MAX) ?? 0);
  /** @type {number[]} */
  let times = [];
  for (let atMs = Math.ceil(fromMs / stepMs) * stepMs; atMs <= toMs; atMs += stepMs) times.push(atMs);
  if (times.length < 2) times = [fromMs, toMs];
  return times.map((timeMs) => {
    const date = new Date(timeMs);
    if (stepMs < TICK_DAY_MS) return { timeMs, text: `${date.toISOString().slice(11, 16)} UTC` };
    const year = spanMs > 300 * TICK_DAY_MS ? '2-digit' : undefined;
    return {
      timeMs,
      text: date.toLocaleDateString('en-GB', { timeZone: 'UTC', day: 'numeric', month: 'short', year }),
    };
  });
}
