/** The object store as the leader uses it, and the sessions of ingest nodes. */
import { count, counted, duration, milliseconds, offset } from './format.js';
import { facts, h, prose, section, table, timeAgo } from './elements.js';

/** @import { StatusDocument } from '../status-document.js' */

/** @param {StatusDocument} status */
export function storeSection({ leader, timeMs }) {
  if (leader === undefined) return null;
  const store = leader.objectStore;
  const { load, clock, probeTimeMs } = store;
  const { concurrencyLimit, concurrencyMax, requestsPerSecondMax, quietMs = 0 } = load;
  /** @type {[string, import('./elements.js').Child][]} */
  const all = [
    ['In flight', `${counted(load.requestsInFlight, 'request')}, ${count(load.requestsWaiting)} waiting`],
    [
      'Limit now',
      concurrencyMax === 0
        ? 'not known yet'
        : `${counted(concurrencyLimit, 'request')} at a time, at most ${count(concurrencyMax)}`,
    ],
    [
      'Rate',
      `${load.requestsPerSecond.toFixed(1)} requests/s${requestsPerSecondMax === 0 ? '' : `, at most ${count(requestsPerSecondMax)}`}`,
    ],
    ['Throttled', load.throttledTotal === 0 ? 'never' : counted(load.throttledTotal, 'time')],
    [
      'Batches',
      store.deleteBatchLimit === 0 ? 'not known yet' : `up to ${counted(store.deleteBatchLimit, 'object')}`,
    ],
    [
      'Versions',
      probeTimeMs === undefined
        ? 'not known yet'
        : store.versioned
          ? 'kept by the bucket, and purged too'
          : 'not kept',
    ],
    [
      'Clock',
      clock === undefined ? 'not known' : `${offset(clock.offsetMs)} ± ${milliseconds(clock.errorMs)}`,
    ],
    ['Last tested', probeTimeMs === undefined ? 'not yet' : timeAgo(probeTimeMs, timeMs)],
  ];
  return section(
    'store',
    'Object store',
    store.problem === '' ? 'ready' : '',
    h('p', { class: 'where' }, h('code', {}, store.description)),
    store.problem !== '' && h('p', { class: 'hint serious' }, prose(store.problem)),
    quietMs > 0 &&
      h('p', { class: 'hint warning' }, `The store asked for a pause: no request for ${duration(quietMs)}.`),
    facts(all),
  );
}

/** @param {StatusDocument} status */
export function sessionSection({ leader, isLimited, timeMs }) {
  if (leader === undefined || isLimited) return null;
  const { openSessions: open, sessions: rows } = leader;
  if (rows === undefined) {
    const text = 'The leader is new, and does not know the sessions yet.';
    return section('sessions', 'Ingest sessions', '', h('p', { class: 'empty' }, text));
  }
  const hidden = open - rows.filter(({ state }) => state === 'OPEN').length;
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
            key: row.sessionId,
            class: row.waitingPurges > 0 ? 'delays' : undefined,
            cells: [
              h(
                'span',
                { title: `session ${row.sessionId}, for ${duration(timeMs - (row.openTimeMs ?? 0))}` },
                nameParts(row.nodeId),
                row.isNodeDown && h('small', {}, h('span', { class: 'hint warning' }, 'down or unusable')),
              ),
              [
                row.waitingPurges === 0 ? '-' : counted(row.waitingPurges, 'purge'),
                row.takenUpStreams > 0 &&
                  h('small', {}, `receives for ${counted(row.takenUpStreams, 'deleted stream')}`),
              ],
              row.state === 'OPEN'
                ? duration(row.leaseRemainingMs ?? 0)
                : ['expired', h('small', {}, `ends in ${duration(row.leaseRemainingMs ?? 0)}`)],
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
