import { expect, it, onTestFinished } from 'vitest';
import { SextonClient } from '../../../../../src/client/index.js';
import { clusterReplaced } from '../../../../../src/rpc/cluster-uid.js';
import { StrandedWriters } from '../../../../../src/service/server/recovery/stranded-writers.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { MINUTE_MS } from '../../../../../src/shared/time-units.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { startGrpc } from '../../../../support/grpc-fixture.js';

const REPLACED = clusterReplaced('old', 'new');

/** Each outcome follows the one before by 15 s. */
function after(outcomes: readonly unknown[], admitsWriters = true) {
  const clock = new VirtualClock();
  const writers = new StrandedWriters(clock, () => admitsWriters);
  for (const outcome of outcomes) {
    clock.advanceSync(15_000);
    writers.note('ingest-1', outcome);
  }
  return { clock, writers };
}

it('names a writer that keeps being refused, until it has stopped asking', () => {
  const { clock, writers } = after([REPLACED, REPLACED]);
  expect(writers.alarms()).toEqual([
    { kind: 'SESSIONS_REFUSED', message: expect.stringContaining('ingest-1') },
  ]);
  clock.advanceSync(6 * MINUTE_MS);
  expect(writers.alarms()).toEqual([]);
  writers.note('ingest-1', REPLACED);
  expect(writers.alarms()).toEqual([]);
});

it.each([
  ['is refused once', [REPLACED], true],
  ['has got its session', [REPLACED, REPLACED, undefined], true],
  ['fails for another reason', Array(2).fill(new SextonError('NO_LEADER', 'no leader')), true],
  ['waits for the resume of a recovery', [REPLACED, REPLACED], false],
])('is quiet about a writer that %s', (_, outcomes, admitsWriters) => {
  expect(after(outcomes, admitsWriters).writers.alarms()).toEqual([]);
});

it('learns of a writer whose call is refused by its header, before any handler', async () => {
  const { clock, writers } = after([]);
  const node = new FakeNode();
  node.cluster.uid = 'b'.repeat(32);
  const grpc = await startGrpc(node, { strandedWriters: writers });
  const client = new SextonClient({ endpoints: grpc.address, clusterUid: 'a'.repeat(32) });
  onTestFinished(async () => {
    client.close();
    await grpc.close();
  });
  for (let tries = 0; tries < 2; tries++) {
    clock.advanceSync(15_000);
    await expect(client.openIngestSession({ nodeId: 'ingest-7' })).rejects.toMatchObject({
      reason: 'CLUSTER_REPLACED',
    });
  }
  expect(writers.alarms()).toMatchObject([{ message: expect.stringContaining('ingest-7') }]);
});
