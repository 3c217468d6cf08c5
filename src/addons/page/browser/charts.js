/** Two small charts: how fast objects are deleted now, and what the last day's purges and sweeps removed. */
import { bytes, clockTime, count, counted } from './format.js';
import { h, section } from './elements.js';

/** @import { PurgeHistory, StatusDocument } from '../status-document.js' */

const WIDTH = 360;
const HEIGHT = 56;
const WINDOW_MS = 600_000;
/** Two samples further apart than this have a time between them in which nobody looked. */
const GAP_MS = 12_000;

/** @param {StatusDocument} status */
export function historySection({ history, leader, timeMs }) {
  return section(
    'history',
    'Purged',
    leader !== undefined &&
      `${counted(leader.purges.objectsDeletedTotal, 'object')} so far, ${bytes(leader.purges.bytesDeletedTotal)}`,
    rateChart(history, timeMs),
    hourChart(history, 'Purged, last 24\u00a0h', 'objectsPurged', 'bar'),
    hourChart(history, 'Late objects removed, last 24\u00a0h', 'lateObjects', 'bar late'),
    leader !== undefined &&
      leader.purges.lateObjectsTotal > 0 &&
      h(
        'p',
        { class: 'hint' },
        `Sweeps have removed ${counted(leader.purges.lateObjectsTotal, 'late object')} so far.`,
      ),
    history.isPartial && h('p', { class: 'hint' }, 'There are more purged streams than were counted here.'),
  );
}

/**
 * A chart without any mark would be an empty box: then only its title and value are shown.
 *
 * @param {string} title
 * @param {string} value
 * @param {string} label
 * @param {import('./elements.js').Described[]} marks
 */
function chart(title, value, label, marks) {
  const hasMarks = marks.length > 0;
  return h(
    'figure',
    {},
    h('figcaption', {}, h('span', {}, title), h('strong', {}, value)),
    hasMarks &&
      h(
        'svg',
        { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': label },
        h('line', { class: 'axis', x1: 0, x2: WIDTH, y1: HEIGHT - 0.5, y2: HEIGHT - 0.5 }),
        marks,
      ),
  );
}

/** @param {PurgeHistory} history @param {number} nowMs */
function rateChart({ rates }, nowMs) {
  const top = Math.max(1, ...rates.map(({ objectsPerSecond }) => objectsPerSecond));
  const last = rates.at(-1);
  const isCurrent = last !== undefined && nowMs - last.timeMs < GAP_MS;
  /** @type {[number, number][][]} */
  const runs = [];
  let beforeMs = -Infinity;
  for (const { timeMs, objectsPerSecond } of rates) {
    const x = WIDTH * (1 - (nowMs - timeMs) / WINDOW_MS);
    const y = HEIGHT - 1 - (HEIGHT - 4) * (objectsPerSecond / top);
    if (timeMs - beforeMs > GAP_MS) runs.push([]);
    if (x >= 0) runs.at(-1)?.push([x, y]);
    beforeMs = timeMs;
  }
  const marks = runs
    .filter((run) => run.length > 1)
    .flatMap((run) => {
      const line = run.map(([x, y]) => `${x.toFixed(1)},${y.toFixed(1)}`).join(' L');
      const first = run[0]?.[0] ?? 0;
      const end = run.at(-1)?.[0] ?? 0;
      return [
        h('path', {
          class: 'area',
          d: `M${first.toFixed(1)},${HEIGHT} L${line} L${end.toFixed(1)},${HEIGHT} Z`,
        }),
        h('path', { class: 'line', d: `M${line}` }),
      ];
    });
  const now = isCurrent ? `${count(last.objectsPerSecond)} objects/s` : '-';
  const hasAny = rates.some(({ objectsPerSecond }) => objectsPerSecond > 0);
  return chart(
    'Now, last 10 min',
    now,
    `Objects deleted per second, at most ${count(top)}`,
    hasAny ? marks : [],
  );
}

/** @param {PurgeHistory} history @param {string} title @param {'objectsPurged' | 'lateObjects'} field @param {string} look */
function hourChart({ hours }, title, field, look) {
  const top = Math.max(1, ...hours.map((hour) => hour[field]));
  const total = hours.reduce((sum, hour) => sum + hour[field], 0);
  const step = WIDTH / Math.max(1, hours.length);
  const marks = hours.map((hour, at) => {
    const value = hour[field];
    const height = value === 0 ? 0 : Math.max(2, (HEIGHT - 3) * (value / top));
    const from = clockTime(hour.beginTimeMs).slice(0, 5);
    return h(
      'rect',
      {
        class: look,
        x: (at * step + 1).toFixed(1),
        y: (HEIGHT - height).toFixed(1),
        width: (step - 2).toFixed(1),
        height: height.toFixed(1),
      },
      h('title', {}, `from ${from}: ${counted(value, 'object')}`),
    );
  });
  return chart(
    title,
    counted(total, 'object'),
    `${title}: ${counted(total, 'object')}`,
    total > 0 ? marks : [],
  );
}
