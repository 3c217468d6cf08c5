/** Storage use on the front page: its history, what it consists of, and the damaged streams. */
import { bytes, count, counted, DAY_MS, duration, exactTime, growth } from './format.js';
import { facts, h, prose, section, streamLink } from './elements.js';
import { sizeChart } from './size-chart.js';

/** @import { ScanPart, Size, Trend, UsageOverview } from '../status-document.js' */

/** @param {UsageOverview | undefined} overview @param {boolean} isLimited @param {number} nowMs */
export function storageSection(overview, isLimited, nowMs) {
  if (overview === undefined) return null;
  const { scan, totals, damaged } = overview;
  const title = isLimited ? 'Storage of your streams' : 'Storage';
  if (totals === null) return section('storage', title, '', withoutSizes(scan));
  const more = totals.damagedStreams - damaged.length;
  return section(
    'storage',
    title,
    scanAge(scan, nowMs),
    scan.problem !== '' && h('p', { class: 'hint warning' }, prose(scan.problem)),
    h(
      'div',
      { class: 'chart-and-facts' },
      sizeChart(title, totals.history),
      facts([
        ['Live streams', sizeText(totals.live)],
        ['To be purged', sizeText(totals.willFree)],
        totals.oldVersions.objects > 0 && ['Old versions', `${sizeText(totals.oldVersions)}, included above`],
        ['Growth', trendText(totals)],
        totals.unknown.objects > 0 && ['Not adopted', sizeText(totals.unknown)],
        totals.internal.objects > 0 && ["Parseable's own", sizeText(totals.internal)],
        totals.partlyCheckedStreams > 0 && [
          'Not fully compared',
          counted(totals.partlyCheckedStreams, 'stream'),
        ],
        ['Residue', totals.residue.objects > 0 ? sizeText(totals.residue) : 'None older than a day'],
      ]),
    ),
    totals.uncounted !== '' && h('p', { class: 'hint' }, uncountedNote(totals.uncounted)),
    damaged.length > 0 &&
      h(
        'p',
        { class: 'hint serious' },
        `Damage in ${counted(totals.damagedStreams, 'stream')}: `,
        damaged.map((stream, at) => [at > 0 && ', ', streamLink(stream)]),
        more > 0 && ` and ${count(more)} more`,
      ),
  );
}

/** @param {string} uncounted */
export function uncountedNote(uncounted) {
  return prose(`Not counted: ${uncounted}`);
}

/** Why there are no sizes at all. @param {ScanPart} scan */
export function withoutSizes({ problem, isRunning, isRegular }) {
  const first = isRegular ? 'No scan has ended yet.' : 'Regular scans are switched off.';
  const state = isRunning
    ? 'Sizes follow when the scan has ended.'
    : `${first} An operator can start one with 'sexton usage --scan'.`;
  return h('p', { class: 'empty' }, prose(problem || state));
}

/** Older than two intervals, and than two days if scans are frequent or switched off. @param {ScanPart} scan @param {number} nowMs */
export function isOld({ endTimeMs, intervalMs }, nowMs) {
  return nowMs - endTimeMs > 2 * Math.max(intervalMs, DAY_MS);
}

/** @param {ScanPart} scan @param {number} nowMs */
export function scanAge({ endTimeMs, isRunning, isRegular }, nowMs) {
  const rest = isRunning ? ', another scan runs' : isRegular ? '' : ', regular scans are switched off';
  return (
    endTimeMs > 0 &&
    h('span', { title: exactTime(endTimeMs) }, `scanned ${duration(nowMs - endTimeMs)} ago${rest}`)
  );
}

/** @param {Size} size */
export function sizeText(size) {
  return size.objects === 0 ? 'nothing' : `${bytes(size.bytes)}, ${counted(size.objects, 'object')}`;
}

/** @param {Trend} trend */
export function trendText({ week, month }) {
  if (week === null || month === null) return 'not known yet';
  return [...new Set([week, month].map((each) => growth(each)))].map((text) => h('div', {}, text));
}
