import { expect, it, onTestFinished } from 'vitest';
import type { Scans } from '../../../../src/addons/reports/scan/report.js';
import { VirtualClock } from '../../../support/clocks.js';
import { FakeNode } from '../../../support/fake-node/node.js';
import { failure, startGrpc, unary } from '../../../support/grpc-fixture.js';

it('StartScan names the bucket if the results of the last scan do not arrive in time', async () => {
  const clock = new VirtualClock();
  let loadMs = 6_000;
  const scans = { scanNow: () => clock.advance(loadMs).then(() => 7) } as Scans;
  const { storage, close } = await startGrpc(new FakeNode(), { clock, scans: () => scans });
  onTestFinished(close);
  expect(await failure(unary(storage, storage.StartScan, {}))).toMatchObject({
    reason: 'STORAGE_NOT_READY',
    retryAfterMs: 1_000,
  });
  loadMs = 1_000;
  expect(await unary(storage, storage.StartScan, {})).toEqual({ number: 7 });
});
