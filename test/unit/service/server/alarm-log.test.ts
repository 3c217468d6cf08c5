import { expect, it } from 'vitest';
import type { AlarmKind, AlarmView } from '../../../../src/service/node/api/alarm.js';
import { AlarmLog } from '../../../../src/service/server/process/alarm-log.js';
import { type Logger, silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';

it('logs an alarm once when it begins and once when it ends, and none as over because another member leads now', async () => {
  const clock = new VirtualClock();
  let kinds: readonly AlarmKind[] = [];
  let knowsCluster = true;
  const events: string[] = [];
  const write: Logger['info'] = ({ event, kind }) => void events.push(`${event} ${String(kind)}`);
  const log = new AlarmLog({
    alarms: async () =>
      kinds.map((kind): AlarmView => ({ kind, memberId: 2, message: '', raisedMs: undefined })),
    knowsCluster: () => knowsCluster,
    clock,
    logger: { ...silentLogger, info: write, warn: write },
  });
  const after = async (next: readonly AlarmKind[]): Promise<readonly string[]> => {
    kinds = next;
    await clock.advance(10_000);
    return events.splice(0);
  };
  expect(await after(['MEMBER_UNREACHABLE'])).toEqual(['alarm.raised MEMBER_UNREACHABLE']);
  expect(await after(['MEMBER_UNREACHABLE', 'PURGE_BLOCKED'])).toEqual(['alarm.raised PURGE_BLOCKED']);
  expect(await after(['PURGE_BLOCKED'])).toEqual(['alarm.cleared MEMBER_UNREACHABLE']);
  knowsCluster = false;
  expect(await after(['DISK_NEARLY_FULL'])).toEqual(['alarm.raised DISK_NEARLY_FULL']);
  expect(await after([])).toEqual(['alarm.cleared DISK_NEARLY_FULL']);
  log.close();
});
