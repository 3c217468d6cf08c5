/** The alarms that `status` and `doctor` show. */
import type { Alarm, LeaderStatus, NodeStatus } from '../../client/index.js';
import { alarmAdvice, describeAlarm, worstFirst } from '../../shared/vocabulary/alarm-table.js';
import { printable } from '../../shared/text.js';
import type { Paint } from '../terminal/style.js';

/** The worst alarm comes first. Alarms that have the same advice share its line, below the last of them. */
export function alarmLines(alarms: readonly Alarm[], paint: Paint): string {
  const sorted = worstFirst(alarms);
  const advices = sorted.map(adviceLine);
  return sorted
    .map(({ kind, message }, at) => {
      const name = kind === 'UNKNOWN' ? '' : `${kind}  `;
      const advice = advices[at] === advices[at + 1] ? '' : advices[at];
      return `${paint('ALARM')}  ${name}${printable(message)}\n${advice}`;
    })
    .join('');
}

function adviceLine({ kind, memberId }: Alarm): string {
  const { next } = describeAlarm(kind);
  const parts = [alarmAdvice(kind, memberId), next === 'sexton status' ? '' : `see '${next}'`];
  const text = parts.filter((part) => part !== '').join('; ');
  return text === '' ? '' : `       ${text}\n`;
}

/** The alarms of the leader, and those that the nodes have not reported to it. An error is a node that did not answer. */
export function withNodeAlarms(
  leader: Pick<LeaderStatus, 'alarms'>,
  nodes: readonly (NodeStatus | Error)[],
): readonly Alarm[] {
  const all = [...leader.alarms];
  for (const node of nodes) {
    if (node instanceof Error) continue;
    for (const alarm of node.alarms) {
      const isKnown = all.some(({ kind, memberId }) => kind === alarm.kind && memberId === alarm.memberId);
      if (!isKnown) all.push(alarm);
    }
  }
  return all;
}
