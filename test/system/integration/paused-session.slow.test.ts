/**
 * Sessions on real processes: the leader is stopped by SIGSTOP until it has a successor and each lease that it knows has run
 * out. What waited in its socket is answered when it wakes, before it hears of its successor.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, it } from 'vitest';
import { GrpcTransport } from '../../../src/client/transport/grpc-transport.js';
import { SextonError } from '../../../src/shared/errors.js';
import { testCluster, type TestCluster } from './processes.js';

/** The lease of 5 s and a tenth, and some. */
const STOPPED_MS = 7_000;

let running: TestCluster | undefined;
afterEach(async () => {
  await running?.close();
  running = undefined;
});

it('a leader that was stopped refuses no session that its successor keeps', async () => {
  const { cluster, client } = (running = await testCluster());
  cluster.start();
  await client.createStream({ name: 'web' });
  const session = await client.openIngestSession({ nodeId: 'ingest-1', ttlMs: 5_000 });
  const { leader } = await client.leaderStatus();
  const stopped = cluster.member(leader.memberId);
  const transport = new GrpcTransport();
  // Connected before: then a frame is in the sleeper's socket, and read right when it wakes.
  const signal = new AbortController().signal;
  await transport.unary(leader.address, 'GetNodeStatus', {}, { timeoutMs: 5_000, signal });
  stopped.signal('SIGSTOP');
  await sleep(STOPPED_MS);
  const { revision } = await client.getStream({ name: 'web' });
  const reports = [{ drainedRevision: revision + 1_000 }, { renewOnly: true }];
  const answers = reports.map(
    (report) =>
      new Promise<string>((resolve) => {
        const call = transport.openKeepAlive(leader.address, {
          onAnswer: () => resolve('answered'),
          onEnd: (error) => resolve(error instanceof SextonError ? error.reason : error.message),
        });
        call.send({ sessionId: session.sessionId, ...report, sequence: 1 });
      }),
  );
  stopped.signal('SIGCONT');
  // The first is beyond everything: whoever leads refuses it. The sleeper has no say, or passes both on to its successor.
  // Three calls report for this session at once, so a frame may also be overtaken.
  const [beyond = '', own = ''] = await Promise.all(answers);
  expect(['NO_LEADER', 'UNREACHABLE', 'INVALID_ARGUMENT']).toContain(beyond);
  expect(['NO_LEADER', 'UNREACHABLE', 'answered']).toContain(own);
  expect(session.status().leaseRemainingMs).toBeGreaterThan(0);
  transport.close();
  await session.close();
});
