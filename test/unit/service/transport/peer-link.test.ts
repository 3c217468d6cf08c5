/** Tests when a link gives up a connection, and what it logs. The connections are fakes. */
import { EventEmitter } from 'node:events';
import { status } from '@grpc/grpc-js';
import { expect, it, vi } from 'vitest';
import { silentLogger } from '../../../../src/shared/logger.js';
import { PeerFailures } from '../../../../src/service/transport/peer-failures.js';
import { PeerLink } from '../../../../src/service/transport/peer-link.js';
import type { RaftClient } from '../../../../src/service/transport/wire/raft-service.js';
import { VirtualClock } from '../../../support/clocks.js';

function setUp() {
  const clock = new VirtualClock();
  const calls: EventEmitter[] = [];
  const error = vi.fn();
  const Connect = () => {
    calls.push(Object.assign(new EventEmitter(), { write: () => true, cancel: () => undefined }));
    return calls.at(-1);
  };
  const link = new PeerLink({
    member: { id: 2, address: 'tls-2:7401', directoryId: undefined },
    clock,
    random: { next: () => 0 },
    logger: silentLogger,
    failures: new PeerFailures({ ...silentLogger, error }),
    processEpoch: 1,
    defer: queueMicrotask,
    connect: () => ({ Connect, close: () => undefined }) as unknown as RaftClient,
    info: () => ({
      clusterId: 'c',
      from: 1,
      to: 2,
      directoryId: 'd',
      initialized: true,
      knownDirectories: new Map(),
    }),
    unreachable: () => undefined,
    dropped: () => undefined,
    checkAck: () => undefined,
  });
  const fail = (cause: string): void => {
    const details = `No connection established. Last error: Error: ${cause}. Resolution note: `;
    calls.at(-1)!.emit('error', { code: status.UNAVAILABLE, details });
    clock.advanceSync(1_000);
  };
  return { clock, calls, link, error, fail };
}

it('tries again if Hello is never answered', () => {
  const { clock, calls } = setUp();
  clock.advanceSync(16_000);
  expect(calls).toHaveLength(2);
});

it('replaces its connection when the peer connects from a new process, and only then', () => {
  const { calls, link } = setUp();
  calls[0]!.emit('data', { helloAck: { bootId: 7 } });
  link.peerIsUp(7);
  expect([link.isConnected, calls.length]).toEqual([true, 1]);
  link.peerIsUp(8);
  expect([link.isConnected, calls.length]).toEqual([false, 2]);
});

it('keeps a slow attempt when the peer connects', () => {
  const { clock, calls, link } = setUp();
  clock.advanceSync(3_000);
  link.peerIsUp(7);
  expect(calls).toHaveLength(1);
});

it('logs each failure of TLS once with its cause, and not a peer that is down', () => {
  const { error, fail } = setUp();
  for (const second of [1, 2]) {
    fail('connect ECONNREFUSED 127.0.0.1:7401');
    fail(`certificate has expired (2026-01-01T00:00:0${second}.000Z)`);
  }
  expect(error.mock.calls).toEqual([
    [
      { event: 'peer.refused', peer: 2, address: 'tls-2:7401', cause: 'certificate has expired' },
      'cannot establish a secure connection to a peer',
    ],
  ]);
});
