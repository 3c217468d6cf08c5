/** The object store as the leader uses it, and the sessions of ingest nodes. */
import { count, counted, duration, exactTime, milliseconds, offset } from './format.js';
import { facts, h, prose, section, table } from './elements.js';

/** @import { StatusDocument } from '../status-document.js' */

/** @param {StatusDocument} status */
export function storeSection({ leader, timeMs }) {
  if (leader === null) return null;
  const { store } = leader;
  const { concurrencyLimit, concurrencyMax, requestsPerSecondMax, probeTimeMs } = store;
  /** @type {[string, import('./elements.js').Child][]} */
  const all = [
    ['In flight', `${counted(store.requestsInFlight, 'request')}, ${count(store.requestsWaiting)} waiting`],
    [
      'Limit now',
      concurrencyMax === 0
        ? 'not known yet'
        : `${counted(concurrencyLimit, 'request')} at a time, at most ${count(concurrencyMax)}`,
    ],
    [
      'Rate',
      `${store.requestsPerSecond.toFixed(1)} requests/s${requestsPerSecondMax === 0 ? '' : `, at most ${count(requestsPerSecondMax)}`}`,
    ],
    ['Throttled', store.throttledTotal === 0 ? 'never' : counted(store.throttledTotal, 'time')],
    [
      'Batches',
      store.deleteBatchMax === 0 ? 'not known yet' : `up to ${counted(store.deleteBatchMax, 'object')}`,
    ],
    [
      'Versions',
      probeTimeMs === 0
        ? 'not known yet'
        : store.isVersioned
          ? 'kept by the bucket, and purged too'
          : 'not kept',
    ],
    [
      'Clock',
      store.clockOffsetMs === null
        ? 'not known'
        : `${offset(store.clockOffsetMs)} ± ${milliseconds(store.clockErrorMs)}`,
    ],
    [
      'Last tested',
      probeTimeMs === 0
        ? 'not yet'
        : h('span', { title: exactTime(probeTimeMs) }, `${duration(timeMs - probeTimeMs)} ago`),
    ],
  ];
  return section(
    'store',
    'Object store',
    store.problem === '' ? 'ready' : '',
    h('p', { class: 'where' }, h('code', {}, store.description)),
    store.problem !== '' && h('p', { class: 'hint serious' }, prose(store.problem)),
    store.quietMs > 0 &&
      h(
        'p',
        { class: 'hint warning' },
        `The store asked for a pause: no request for ${duration(store.quietMs)}.`,
      ),
    facts(all),
  );
}

/** @param {StatusDocument} status */
export function sessionSection({ leader, isLimited, timeMs }) {
  if (leader === null || isLimited) return null;
  const { open, rows } = leader.sessions;
  if (rows === null) {
    const text = 'The leader is new, and does not know the sessions yet.';
    return section('sessions', 'Ingest sessions', '', h('p', { class: 'empty' }, text));
  }
  const hidden = open - rows.filter(({ isOpen }) => isOpen).length;
  return section(
    'sessions',
    'Ingest sessions',
    `${count(open)} open`,
    rows.length === 0
      ? h('p', { class: 'empty' }, 'No ingest node delays purges.')
      : table(
          'Ingest sessions',
          ['Node', 'Delays', { title: 'Lease', class: 'number' }],
          rows.map((row) => ({
            key: row.id,
            class: row.waitingPurges > 0 ? 'delays' : undefined,
            cells: [
              h(
                'span',
                { title: `session ${row.id}, for ${duration(timeMs - row.openTimeMs)}` },
                nameParts(row.nodeId),
                row.isNodeDown && h('small', {}, h('span', { class: 'hint warning' }, 'down or unusable')),
              ),
              [
                row.waitingPurges === 0 ? '-' : counted(row.waitingPurges, 'purge'),
                row.takenUpStreams > 0 &&
                  h('small', {}, `receives for ${counted(row.takenUpStreams, 'deleted stream')}`),
              ],
              row.isOpen
                ? duration(row.leaseMs)
                : ['expired', h('small', {}, `ends in ${duration(row.leaseMs)}`)],
            ],
          })),
        ),
    hidden > 0 && h('p', { class: 'hint' }, `and ${count(hidden)} more`),
  );
}

/** A long name wraps after its punctuation or before its port, and not inside a word or a number. @param {string} nodeId */
function nameParts(nodeId) {
  return nodeId.split(/(?<=[./@_])(?!\/)|(?=:\d)/).map((part, at) => [at > 0 && h('wbr'), part]);
}
