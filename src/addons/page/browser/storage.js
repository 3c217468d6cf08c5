/** Storage use on the front page: its history, what it consists of, and the damaged streams. */
import { bytes, count, counted, DAY_MS, growth } from './format.js';
import { facts, h, prose, section, streamLink, timeAgo } from './elements.js';
import { sizeChart } from './size-chart.js';

/** @import { Amount, StoredAmount, StreamUsage, UsageTotals } from '../../../generated/plain-types.js' */
/** @import { Usage } from '../status-document.js' */

/** @param {Usage | undefined} usage @param {boolean} isLimited @param {number} nowMs */
export function storageSection(usage, isLimited, nowMs) {
  if (usage === undefined) return null;
  const { problem, totals, uncounted, streams: damaged } = usage;
  const title = isLimited ? 'Storage of your streams' : 'Storage';
  if (totals === undefined) return section('storage', title, '', withoutSizes(usage));
  const more = totals.damagedStreams - damaged.length;
  const oldVersions = sumOf([totals.live, totals.deleted].map(oldVersionsOf));
  return section(
    'storage',
    title,
    scanAge(usage, nowMs),
    problem !== '' && h('p', { class: 'hint warning' }, prose(problem)),
    h(
      'div',
      { class: 'chart-and-facts' },
      sizeChart(title, totals.history),
      facts([
        ['Live streams', sizeText(totals.live)],
        ['Deleted streams', sizeText(totals.deleted)],
        oldVersions.objectCount > 0 && ['Old versions', `${sizeText(oldVersions)}, included above`],
        ['Growth', trendText(totals)],
        totals.unknown.objectCount > 0 && ['Not adopted', sizeText(totals.unknown)],
        totals.internal.objectCount > 0 && ["Parseable's own", sizeText(totals.internal)],
        totals.throwaway.objectCount > 0 && ['Throwaway streams', sizeText(totals.throwaway)],
        totals.partlyCheckedStreams > 0 && [
          'Not fully compared',
          counted(totals.partlyCheckedStreams, 'stream'),
        ],
        ['Residue', totals.residue.objectCount > 0 ? sizeText(totals.residue) : 'None older than a day'],
      ]),
    ),
    uncounted !== '' && h('p', { class: 'hint' }, uncountedNote(uncounted)),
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

/** Why there are no sizes at all. @param {Usage} usage */
export function withoutSizes(usage) {
  const first = usage.scans?.intervalMs ? 'No scan has ended yet.' : 'Regular scans are switched off.';
  const state = isScanning(usage)
    ? 'Sizes follow when the scan has ended.'
    : `${first} An operator can start one with 'sexton usage --scan'.`;
  return h('p', { class: 'empty' }, prose(usage.problem || state));
}

/** @param {Usage} usage */
export function isScanning({ scans }) {
  return scans?.running !== undefined || scans?.loading === true;
}

/** The time since the last scan ended. @param {Usage} usage @param {number} nowMs */
export function scanAgeMs({ scans }, nowMs) {
  return nowMs - (scans?.last?.endTimeMs ?? 0);
}

/** Older than two intervals, and than two days if scans are frequent or switched off. @param {Usage} usage @param {number} nowMs */
export function isOld(usage, nowMs) {
  return scanAgeMs(usage, nowMs) > 2 * Math.max(usage.scans?.intervalMs ?? 0, DAY_MS);
}

/** @param {Usage} usage @param {number} nowMs */
export function scanAge(usage, nowMs) {
  const { last, intervalMs } = usage.scans ?? {};
  const rest = isScanning(usage)
    ? ', another scan runs'
    : intervalMs
      ? ''
      : ', regular scans are switched off';
  return last && ['scanned ', timeAgo(last.endTimeMs, nowMs), rest];
}

/** @param {readonly Amount[]} amounts @returns {Amount} */
export function sumOf(amounts) {
  return {
    objectCount: amounts.reduce((sum, each) => sum + each.objectCount, 0),
    byteCount: amounts.reduce((sum, each) => sum + each.byteCount, 0),
  };
}

/** @param {StoredAmount} stored @returns {Amount} */
export function oldVersionsOf(stored) {
  return { objectCount: stored.oldVersionCount, byteCount: stored.oldVersionBytes };
}

/** @param {Amount} size */
export function sizeText(size) {
  return size.objectCount === 0
    ? 'nothing'
    : `${bytes(size.byteCount)}, ${counted(size.objectCount, 'object')}`;
}

/** @param {UsageTotals | StreamUsage} usage */
export function trendText({ growthWeek: week, growthMonth: month }) {
  if (week === undefined || month === undefined) return 'not known yet';
  return [...new Set([week, month].map((each) => growth(each)))].map((text) => h('div', {}, text));
}
