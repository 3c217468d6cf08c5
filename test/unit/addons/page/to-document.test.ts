import { expect, it } from 'vitest';
import type { Alarm__Output } from '../../../../src/generated/sexton/v1/Alarm.js';
import type { Session } from '../../../../src/generated/plain-types.js';
import { toAlarm } from '../../../../src/generated/to-plain.js';
import { toAlarms, toSessionRow } from '../../../../src/addons/page/to-document.js';

const alarm = (
  kind: 'DISK_NEARLY_FULL' | 'INGEST_NODE_DOWN' | 'INSECURE' | 'PURGE_BLOCKED' | 'WEBHOOK_FAILED',
  memberId = 0,
): Alarm__Output => ({
  kind: `ALARM_KIND_${kind}`,
  memberId,
  message: 'do something',
  raiseTime: null,
});

it('shows the alarms of the leader and of the members once each, the worst first', () => {
  const { alarms, alarmsOmitted } = toAlarms(
    [alarm('PURGE_BLOCKED'), alarm('INSECURE', 1)],
    [alarm('INSECURE', 1), alarm('DISK_NEARLY_FULL', 3)],
  );
  expect(alarms).toMatchObject([
    {
      kind: 'DISK_NEARLY_FULL',
      memberId: 3,
      severity: 'critical',
      title: "A member's disk is nearly full.",
      advice: 'free space or inodes on the disk of member 3, or it will stop',
    },
    { kind: 'PURGE_BLOCKED', memberId: 0, severity: 'warning' },
    { kind: 'INSECURE', memberId: 1, severity: 'info' },
  ]);
  expect(alarmsOmitted).toBe(0);
});

it('has one row for the members that report the same cause', () => {
  const failed = (memberId: number, cause: string) => ({
    ...alarm('WEBHOOK_FAILED', memberId),
    message: `member ${memberId}: ${cause}`,
  });
  expect(
    toAlarms([failed(3, 'status 404')], [failed(1, 'status 404'), failed(2, 'timeout')]).alarms,
  ).toMatchObject([
    { message: 'members 1 and 3: status 404', advice: expect.stringContaining('from members 1 and 3 to') },
    { message: 'member 2: timeout', advice: expect.stringContaining('from member 2 to') },
  ]);
});

it('has a limit, and counts what it omits', () => {
  const members = Array.from({ length: 130 }, (_, at) => ({
    ...alarm('INSECURE', at + 1),
    message: `cause ${at}`,
  }));
  const { alarms, alarmsOmitted } = toAlarms([], [...members, alarm('DISK_NEARLY_FULL', 3)]);
  expect([alarms.length, alarmsOmitted]).toEqual([100, 31]);
  expect(alarms[0]?.kind).toBe('DISK_NEARLY_FULL');
});

it('marks only the session of a node that the helper cannot use', () => {
  const reported = { state: 'OPEN', nodeKind: 'INGEST', libraryLevel: 2 };
  const sessions = [
    { ...reported, nodeId: 'down' },
    { ...reported, nodeId: 'up', nodeVersion: 'v2.9.5' },
    { ...reported, nodeId: 'unreported', libraryLevel: undefined },
    { ...reported, nodeId: 'released', state: 'EXPIRED' },
    { ...reported, nodeId: 'gateway', nodeKind: 'GATEWAY' },
    { ...reported, nodeId: 'writer', nodeKind: undefined },
  ] as Session[];
  const marked = (...alarms: Alarm__Output[]) =>
    sessions.filter((each) => toSessionRow(each, alarms.map(toAlarm)).isNodeDown).map(({ nodeId }) => nodeId);
  expect([marked(), marked(alarm('INGEST_NODE_DOWN'))]).toEqual([[], ['down']]);
});
