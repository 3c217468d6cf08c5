/** Tests how a failed try changes the routing, and the deadlines of calls. The test controls the clock. */
import { describe, expect, it, vi } from 'vitest';
import { CallRunner, learnFrom } from '../../../../src/client/calls/call-runner.js';
import { LeaderRouting } from '../../../../src/client/calls/leader-routing.js';
import { Lifetime } from '../../../../src/client/calls/lifetime.js';
import { TransportError, type TransportFailure } from '../../../../src/client/transport/transport.js';
import { delay, type Clock } from '../../../../src/shared/clock.js';
import { SextonError } from '../../../../src/shared/errors.js';
import { VirtualClock } from '../../../support/clocks.js';

const NONE: ReadonlySet<string> = new Set();

function routing(): LeaderRouting {
  const endpoints = ['a:1', 'b:1'];
  return new LeaderRouting({ endpoints, startAt: 0, cooldownInitialMs: 100, cooldownMaxMs: 1_000 });
}

describe('learnFrom', () => {
  it.each(['unreachable', 'broken', 'timeout'] as const)(
    'starts the cooldown of an endpoint that was %s',
    (kind) => {
      const routes = routing();
      routes.onHint('a:1', 0);
      learnFrom({ kind: 'unanswered', error: new TransportError(kind, 'a:1', kind) }, 'a:1', routes, 0);
      expect(routes.leader).toBeUndefined();
      expect(routes.pick('any', NONE, 50)).toBe('b:1');
    },
  );

  it('starts the cooldown of a node that is stopping, but not of one that refuses', () => {
    const routes = routing();
    learnFrom({ kind: 'refused', error: new SextonError('NO_LEADER', '') }, 'a:1', routes, 0);
    expect(routes.pick('any', NONE, 0)).toBe('a:1');
    learnFrom({ kind: 'refused', error: new SextonError('NODE_STOPPING', '') }, 'a:1', routes, 0);
    expect(routes.pick('any', NONE, 0)).toBe('b:1');
  });

  it('moves on from a node that refuses the token, however late the next call is', () => {
    const routes = routing();
    const refusal = { kind: 'refused', error: new SextonError('UNAUTHENTICATED', '') } as const;
    learnFrom(refusal, 'a:1', routes, 0);
    expect(routes.pick('leader', NONE, 60_000)).toBe('b:1');
    learnFrom(refusal, 'b:1', routes, 60_000);
    expect(routes.pick('leader', NONE, 120_000)).toBe('a:1');
  });

  it('ignores the hint of a node that names itself as leader, after it has denied to lead', () => {
    const routes = routing();
    const metadata = { leader_address: 'a:1' };
    learnFrom({ kind: 'refused', error: new SextonError('NOT_LEADER', '', { metadata }) }, 'a:1', routes, 0);
    expect(routes.leader).toBeUndefined();
    learnFrom({ kind: 'refused', error: new SextonError('NOT_LEADER', '', { metadata }) }, 'b:1', routes, 0);
    expect(routes.leader).toBe('a:1');
  });
});

function runnerWith(clock: Clock, requestTimeoutMs: number): CallRunner {
  return new CallRunner({
    routing: routing(),
    clock,
    random: { next: () => 0 },
    limits: { maxTries: 100, backoff: { initialMs: 40, maxMs: 160 } },
    lifetime: new Lifetime(),
    requestTimeoutMs,
    perTryTimeoutMs: 300,
  });
}

/** Every try fails with this error after this time. */
async function timeoutsOf(clock: VirtualClock, kind: TransportFailure, tookMs: number): Promise<number[]> {
  const timeouts: number[] = [];
  const call = {
    write: false,
    repeatable: true,
    route: 'any' as const,
    attempt: async (endpoint: string, { timeoutMs }: { readonly timeoutMs: number }) => {
      timeouts.push(timeoutMs);
      if (tookMs > 0) await delay(clock, Math.min(tookMs, timeoutMs));
      throw new TransportError(kind, endpoint, kind);
    },
  };
  await expect(clock.run(runnerWith(clock, 1_000).run(call))).rejects.toBeInstanceOf(SextonError);
  return timeouts;
}

describe('CallRunner', () => {
  it('gives the last try the rest of the time, and never exceeds the deadline', async () => {
    const clock = new VirtualClock();
    expect(await timeoutsOf(clock, 'timeout', 300)).toEqual([300, 600, 300, 80]);
    expect(clock.monotonicMs()).toBe(1_000);
  });

  it('waits longer after each round, and fails instead of waiting beyond the deadline', async () => {
    const clock = new VirtualClock();
    const setTimer = vi.spyOn(clock, 'setTimer');
    await timeoutsOf(clock, 'unreachable', 0);
    expect(setTimer.mock.calls.slice(0, 5).map(([waitMs]) => waitMs)).toEqual([20, 40, 80, 80, 80]);
    expect(clock.monotonicMs()).toBeLessThan(1_000);
  });

  it('leaves no listener on the caller’s signal, and no operation in progress', async () => {
    const controller = new AbortController();
    const runner = runnerWith(new VirtualClock(), 1_000);
    const call = { write: false, repeatable: true, route: 'any' as const, attempt: async () => 'done' };
    const many = Array.from({ length: 20 }, () => runner.run(call, { signal: controller.signal }));
    expect(await Promise.all(many)).toHaveLength(20);
    controller.abort(new Error('late'));
    await expect(runner.run(call, { signal: controller.signal })).rejects.toThrow('late');
  });
});
