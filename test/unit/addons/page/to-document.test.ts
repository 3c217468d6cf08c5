import { expect, it } from 'vitest';
import type { Alarm__Output } from '../../../../src/generated/sexton/v1/Alarm.js';
import type { GetNodeStatusResponse__Output } from '../../../../src/generated/sexton/v1/GetNodeStatusResponse.js';
import type { LeaderAnswer } from '../../../../src/addons/page/status-sources.js';
import { toAlarms, toLeaderPart } from '../../../../src/addons/page/to-document.js';

const alarm = (
  kind: 'DISK_NEARLY_FULL' | 'INGEST_NODE_DOWN' | 'INSECURE' | 'PURGE_BLOCKED',
  memberId = 0,
): Alarm__Output => ({
  kind: `ALARM_KIND_${kind}`,
  memberId,
  message: 'do something',
  raiseTime: null,
});
const withAlarms = (...alarms: Alarm__Output[]): GetNodeStatusResponse__Output =>
  ({ alarms }) as Partial<GetNodeStatusResponse__Output> as GetNodeStatusResponse__Output;

it('shows the alarms of the leader and of the members once each, the worst first', () => {
  const status = { alarms: [alarm('PURGE_BLOCKED'), alarm('INSECURE', 1)] };
  const leader = { status } as Partial<LeaderAnswer> as LeaderAnswer;
  const members = [withAlarms(alarm('INSECURE', 1)), undefined, withAlarms(alarm('DISK_NEARLY_FULL', 3))];
  const { alarms, alarmsOmitted } = toAlarms(leader, members);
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

it('has a limit, and counts what it omits', () => {
  const members = Array.from({ length: 130 }, (_, at) => withAlarms(alarm('INSECURE', at + 1)));
  const { alarms, alarmsOmitted } = toAlarms(undefined, [
    ...members,
    withAlarms(alarm('DISK_NEARLY_FULL', 3)),
  ]);
  expect([alarms.length, alarmsOmitted]).toEqual([100, 31]);
  expect(alarms[0]?.kind).toBe('DISK_NEARLY_FULL');
});

it('marks only the session of a node that the helper cannot use', () => {
  const reported = {
    state: 'SESSION_STATE_OPEN',
    nodeKind: 'NODE_KIND_INGEST',
    libraryLevel: 2,
    openTime: null,
  };
  const sessions = [
    { ...reported, nodeId: 'down' },
    { ...reported, nodeId: 'up', nodeVersion: 'v2.9.5' },
    { ...reported, nodeId: 'unreported', libraryLevel: undefined },
    { ...reported, nodeId: 'released', state: 'SESSION_STATE_EXPIRED' },
    { ...reported, nodeId: 'gateway', nodeKind: 'NODE_KIND_GATEWAY' },
    { ...reported, nodeId: 'writer', nodeKind: 'NODE_KIND_UNSPECIFIED' },
  ];
  const marked = (...alarms: Alarm__Output[]) => {
    const status = { alarms, streamCounts: [], members: [], leaderSince: null };
    const answer = { status, purges: { purges: [] }, sessions } as unknown as LeaderAnswer;
    return toLeaderPart(answer, 0).sessions.rows?.flatMap((row) => (row.isNodeDown ? row.nodeId : []));
  };
  expect([marked(), marked(alarm('INGEST_NODE_DOWN'))]).toEqual([[], ['down']]);
});
