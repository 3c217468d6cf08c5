import { expect, it, onTestFinished } from 'vitest';
import { IDLE_PURGES } from '../../../../../src/service/purge/purge-status.js';
import { World } from './session-world.js';

it('the wait for a crashed writer raises no alarm, and its end is known', async () => {
  const world = new World();
  await world.lead();
  onTestFinished(() => world.depose());
  const { clock, service } = world;
  world.open({ ttlMs: 30_000, uploadDeadlineMs: 600_000 }, 'dead');
  const stream = world.draining('web');
  for (let minute = 0; minute < 11; minute++) {
    expect(world.mayProceed(stream)).toBe(false);
    await clock.advance(60_000);
    expect(service.overdueAlarms({ ...IDLE_PURGES, stopKind: undefined })).toEqual([]);
  }
  const leftMs = service.waitingFor(stream).endTimeMs! - clock.wallMs();
  await clock.advance(leftMs - 2_000);
  expect(world.mayProceed(stream)).toBe(false);
  await clock.advance(4_000);
  expect(world.mayProceed(stream)).toBe(true);
});
