/**
 * The status output of a running gateway. On a terminal it is a list of fields that is updated each second. Elsewhere
 * it is one JSON object on a line, printed after a relevant change and once a minute.
 */
import type { GatewayStatus } from '../../addons/parseable/gateway/create.js';
import { count } from '../terminal/format.js';
import { jsonLine } from '../terminal/print.js';
import { renderFields, renderTable, type TableLook } from '../terminal/table.js';
import { ALL_EVERY_MS, type StatusView } from './common.js';

export function gatewayTable(status: GatewayStatus, look: TableLook = {}): string {
  const { revision, problem, ready, sessionId, drainedRevision } = status;
  const fields: [string, string][] = [
    ['catalog', revision === undefined ? 'not read yet' : `revision ${revision}`],
    ['session', sessionId === '' ? 'none' : `${sessionId}, drained to ${drainedRevision}`],
    ['writes', problem === '' ? 'accepted' : `${ready ? 'only events are accepted' : 'refused'}: ${problem}`],
    ['known names', count(status.knownNames)],
    ['in flight', `${count(status.requestsInFlight)} requests, ${count(status.writesInFlight)} writes`],
    ['refused', count(status.refusedTotal)],
    ['unchecked', count(status.uncheckedTotal)],
  ];
  const rows = status.nodes.map(({ node, state }) => [node, state]);
  return `${renderFields(fields)}\n${renderTable([{ title: 'NODE' }, { title: 'STATE' }], rows, look)}`;
}

export function gatewayView(status: () => GatewayStatus): StatusView {
  let shown = '';
  let shownAtMs = -Infinity;
  return {
    table: (look) => gatewayTable(status(), look),
    news: () => {
      const now = status();
      const nowMs = Date.now();
      const { problem, sessionId, nodes } = now;
      // Counts and revisions change all the time. A change in them alone is not worth a line.
      const news = JSON.stringify({ problem: problem.replace(/\d+/g, '#'), sessionId, nodes });
      if (news === shown && nowMs - shownAtMs < ALL_EVERY_MS) return '';
      shown = news;
      shownAtMs = nowMs;
      return jsonLine({ time: new Date(nowMs).toISOString(), kind: 'gateway', ...now });
    },
  };
}
