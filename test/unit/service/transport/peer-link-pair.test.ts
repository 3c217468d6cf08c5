/** Two real links against each other, over a modelled network with seeded delays. The simulator replaces this layer. */
import { EventEmitter } from 'node:events';
import { status } from '@grpc/grpc-js';
import { expect, it } from 'vitest';
import { CONNECT_TIMEOUT_MS } from '../../../../src/rpc/connect-timeout.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { PeerFailures } from '../../../../src/service/transport/peer-failures.js';
import { PeerLink } from '../../../../src/service/transport/peer-link.js';
import type { RaftClient } from '../../../../src/service/transport/wire/raft-service.js';
import { seededRandom, VirtualClock } from '../../../support/clocks.js';
import { cases, FIRST_CASE_SEED } from '../../../support/suite/random-cases.js';

const SEEDS = Array.from({ length: cases(100) }, (_, n) => FIRST_CASE_SEED + n);
const JITTER = 1.2;

function pair(roundTripMs: number, seed: number) {
  const clock = new VirtualClock();
  const random = seededRandom(seed);
  const after = (trips: number, step: () => void) =>
    clock.setTimer(trips * roundTripMs * (1 + random.next() * (JITTER - 1)), step);
  const running = new Map<number, { link: PeerLink; bootId: number }>();
  const open = new Set<EventEmitter>();
  const fail = (call: EventEmitter) =>
    open.delete(call) && call.emit('error', { code: status.UNAVAILABLE, details: 'no connection' });
  const counts = { attempts: 0, boots: 0 };

  function connect(to: number, bootId: number) {
    counts.attempts++;
    const call: EventEmitter = Object.assign(new EventEmitter(), {
      write: () => true,
      cancel: () => open.delete(call),
    });
    open.add(call);
    const peer = running.get(to);
    // The old address of a member drops all packets.
    if (peer === undefined) clock.setTimer(CONNECT_TIMEOUT_MS, () => fail(call));
    else
      // TCP, TLS and HTTP/2 come first. A Hello that has left arrives even if its call is cancelled.
      after(3, () => {
        if (!open.has(call)) return;
        after(0.5, () => {
          peer.link.peerIsUp(bootId);
          after(0.5, () => call.emit('data', { helloAck: { bootId: peer.bootId } }));
        });
      });
    return call;
  }

  function start(from: number) {
    const [to, bootId] = [3 - from, ++counts.boots];
    const link = new PeerLink({
      member: { id: to, address: `member-${to}:7401`, directoryId: undefined },
      clock,
      random,
      logger: silentLogger,
      failures: new PeerFailures(silentLogger),
      processEpoch: bootId,
      defer: queueMicrotask,
      connect: () =>
        ({ Connect: () => connect(to, bootId), close: () => undefined }) as unknown as RaftClient,
      info: () => ({
        clusterId: 'c',
        from,
        to,
        directoryId: 'd',
        initialized: true,
        knownDirectories: new Map(),
      }),
      unreachable: () => undefined,
      dropped: () => undefined,
      checkAck: () => undefined,
    });
    running.set(from, { link, bootId });
  }

  return {
    clock,
    random,
    counts,
    start,
    stop: (member: number) => {
      running.get(member)?.link.close();
      running.delete(member);
      open.forEach(fail);
    },
    /** The longest time from the beginning of an attempt to the answer to its Hello. */
    attemptMs: 4 * roundTripMs * JITTER,
    /** Each side notices the break at its own time. */
    breakAll: () => open.forEach((call) => clock.setTimer(random.next() * roundTripMs, () => fail(call))),
    connected: () => [...running.values()].filter(({ link }) => link.isConnected).length,
  };
}

it.each([2, 80, 300, 600])('each break costs one attempt in each direction at %i ms', (roundTripMs) => {
  for (const seed of SEEDS) {
    const { clock, counts, start, attemptMs, breakAll, connected } = pair(roundTripMs, seed);
    start(1);
    start(2);
    clock.advanceSync(10_000);
    for (let breaks = 0; breaks < 20; breaks++) {
      counts.attempts = 0;
      breakAll();
      clock.advanceSync(roundTripMs + attemptMs);
      expect([connected(), counts.attempts], `seed ${seed}`).toEqual([2, 2]);
    }
  }
});

it.each([2, 600])(
  'connects to a member that returns at a new address in one attempt at %i ms',
  (roundTripMs) => {
    for (const seed of SEEDS) {
      const { clock, random, counts, start, stop, attemptMs, connected } = pair(roundTripMs, seed);
      start(1);
      start(2);
      clock.advanceSync(10_000);
      stop(2);
      clock.advanceSync(random.next() * 120_000);
      counts.attempts = 0;
      start(2);
      clock.advanceSync(2 * attemptMs);
      expect(connected(), `seed ${seed}`).toBe(2);
      // The first member may have begun an attempt of its own just before the other's Hello arrived.
      expect(counts.attempts, `seed ${seed}`).toBeLessThanOrEqual(3);
    }
  },
);

it.each([2, 600])(
  'tries a member that it has never heard from within the connect limit at %i ms',
  (roundTripMs) => {
    for (const seed of SEEDS) {
      const { clock, random, start, attemptMs, connected } = pair(roundTripMs, seed);
      start(1);
      clock.advanceSync(random.next() * 120_000);
      start(2);
      clock.advanceSync(CONNECT_TIMEOUT_MS + 20 + attemptMs);
      expect(connected(), `seed ${seed}`).toBe(2);
    }
  },
);
