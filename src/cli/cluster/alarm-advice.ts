/** The alarms that `status` and `doctor` show, and their advice. */
import type { Alarm, LeaderStatus, NodeStatus } from '../../client/index.js';
import { alarmAdvice, describeAlarm } from '../../shared/alarm-table.js';
import type { NextCommand } from '../error-advice.js';

export function adviceFor({
  kind,
  memberId,
  message,
}: Alarm): readonly [whatToDo: string, next: NextCommand] {
  const advice = alarmAdvice(kind, memberId);
  // Only the message says what an unknown alarm is about.
  return [kind === 'UNKNOWN' ? `${message}; ${advice}` : advice, describeAlarm(kind).next];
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
