/** The choice among the nodes, and the checks that inform it. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { checkNodes } from '../../../../../src/addons/parseable/gateway/node-checks.js';
import { UpstreamPool, type Upstream } from '../../../../../src/addons/parseable/gateway/upstreams.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { memoryHttp, NONE, type Fault } from '../../../../support/parseable/fake-parseable.js';
import { fakeNode, useGatewayWorld } from './world.js';
import { NO_ANSWER_YET, NO_INGEST_NODE } from '../../../../../src/addons/parseable/gateway/refusal.js';

useGatewayWorld();

function poolOf(...urls: readonly string[]) {
  const pool = new UpstreamPool(urls, '--ingest');
  const [a, b] = pool.upstreams as [Upstream, Upstream];
  /** Who gets the next four requests, as sorted letters. */
  const chosen = (nowMs: number): string =>
    Array.from({ length: 4 }, () => (pool.next(nowMs) === a ? 'a' : 'b'))
      .sort()
      .join('');
  return { pool, a, b, chosen };
}

describe('the choice of a node', () => {
  it('avoids the node that has more requests in flight', () => {
    const { a, chosen } = poolOf('a:1', 'b:1');
    expect(chosen(0)).toBe('aabb');
    a.inFlight = 1;
    expect(chosen(0)).toBe('bbbb');
  });

  it('takes a node back after its rest and a later check, and doubles the rest while requests fail', () => {
    const { a, chosen } = poolOf('a:1', 'b:1');
    a.requestFailed('503', 100);
    a.requestFailed('503', 101);
    // Both were sent before the failure.
    a.requestPassed(99, 101);
    a.checkPassed(99);
    expect(chosen(5_000)).toBe('bbbb');
    a.checkPassed(200);
    expect([chosen(1_099), chosen(1_100)]).toEqual(['bbbb', 'aabb']);
    a.requestFailed('503', 2_000);
    a.checkPassed(2_100);
    expect([chosen(3_999), chosen(4_000)]).toEqual(['bbbb', 'aabb']);
    a.requestPassed(4_000, 4_000);
    a.requestFailed('503', 5_000);
    a.checkPassed(5_100);
    expect(chosen(6_000)).toBe('aabb');
  });

  it('gives a node that keeps failing few requests although the other is busy, and takes it back', () => {
    const { pool, a, b, chosen } = poolOf('a:1', 'b:1');
    b.inFlight = 8;
    let failed = 0;
    for (let nowMs = 0; nowMs < 60_000; nowMs += 10) {
      if (pool.next(nowMs) !== a) continue;
      a.countError(nowMs);
      failed += 1;
    }
    expect(failed).toBeLessThan(100);
    b.inFlight = 0;
    expect([chosen(60_000), chosen(240_000)]).toEqual(['bbbb', 'aabb']);
  });

  it('tries a node that keeps failing about once a minute when requests are rare', () => {
    const { pool, a } = poolOf('a:1', 'b:1');
    let failed = 0;
    for (let nowMs = 0; nowMs < 600_000; nowMs += 5_000) {
      if (pool.next(nowMs) !== a) continue;
      a.countError(nowMs);
      failed += 1;
    }
    expect(failed).toBeGreaterThan(5);
    expect(failed).toBeLessThan(15);
  });

  it.each([2, 3, 50])('shares the good events evenly when one request in %i is bad', (period) => {
    const { pool, a } = poolOf('a:1', 'b:1');
    const good: boolean[] = [];
    for (let at = 0; at < 6_000; at++) {
      const node = pool.next(at * 10);
      if (at % period === 0) node?.countError(at * 10);
      else {
        node?.requestPassed(at * 10, at * 10);
        good.push(node === a);
      }
    }
    expect(good.filter(Boolean).length / good.length).toBeCloseTo(0.5, 1);
  });

  it('prefers a resting node to one that is down, and tries each node once when all are down', () => {
    const { pool, a, b, chosen } = poolOf('a:1', 'b:1');
    a.requestFailed('503', 0);
    b.checkFailed('frozen', 0);
    expect([pool.next(1, [a]), pool.next(1, [b]), pool.next(1, [a, b])]).toEqual([b, a, undefined]);
    a.checkPassed(1);
    expect(chosen(2)).toBe('aaaa');
  });
});

describe('an outage', () => {
  it('begins when all nodes have been down for three seconds, and ends when one answers', () => {
    const { pool, a, b } = poolOf('a:1', 'b:1');
    a.checkFailed('refused', 0);
    expect(pool.outage(5_000)).toBeUndefined();
    b.checkFailed('frozen', 5_000);
    b.checkFailed('frozen', 7_000);
    expect(pool.outage(7_999)).toBeUndefined();
    expect(pool.outage(8_000)).toBe('http://a:1: refused, http://b:1: frozen');
    b.checkPassed(8_001);
    expect(pool.outage(8_002)).toBeUndefined();
  });
});

describe('the liveness checks', () => {
  it.each<Fault>([{ kind: 'status', status: 502 }, { kind: 'hang' }, { kind: 'reset-after-effect' }])(
    'decide the readiness beside a single node with the fault $kind',
    async (fault) => {
      const node = await fakeNode();
      const { pool, a } = poolOf(node.url);
      const clock = new VirtualClock();
      const ending = new AbortController();
      const after = async (waitMs: number) => {
        await clock.advance(waitMs);
        return pool.notReadyBecause(clock.monotonicMs());
      };
      expect(await after(0)).toBe(NO_ANSWER_YET);
      const deps = { http: memoryHttp([node], clock), clock, timeoutMs: 2_000 };
      const checking = checkNodes({ ingest: pool, query: pool }, deps, ending.signal);
      onTestFinished(() => {
        ending.abort();
        return checking;
      });
      expect(await after(100)).toBeUndefined();
      a.requestPassed(clock.monotonicMs(), clock.monotonicMs());
      node.aboutFault = fault;
      await clock.advance(1_000);
      expect(node.calls()).toHaveLength(1);
      expect(await after(6_000)).toBe(NO_INGEST_NODE);
      node.aboutFault = NONE;
      expect(await after(3_000)).toBeUndefined();
    },
  );

  it('leave the gateway ready while a node that is too slow for them serves requests', () => {
    const { pool, a } = poolOf('a:1');
    a.checkFailed('no answer', 2_000);
    a.requestPassed(1_000, 4_000);
    expect(pool.notReadyBecause(6_999)).toBeUndefined();
    expect(pool.notReadyBecause(7_000)).toBe(NO_INGEST_NODE);
  });

  it.each<Fault>([{ kind: 'status', status: 503 }, { kind: 'hang' }, { kind: 'reset-after-effect' }])(
    'notice a node with the fault $kind, and its return, without any request of a client',
    async (fault) => {
      const [sick, healthy, query] = [await fakeNode(), await fakeNode(), await fakeNode()];
      const { pool, chosen } = poolOf(sick.url, healthy.url);
      const clock = new VirtualClock();
      const ending = new AbortController();
      const checking = checkNodes(
        { ingest: pool, query: poolOf(query.url).pool },
        { http: memoryHttp([sick, healthy, query], clock), clock, timeoutMs: 2_000 },
        ending.signal,
      );
      onTestFinished(() => {
        ending.abort();
        return checking;
      });
      sick.aboutFault = fault;
      await clock.advance(3_000);
      expect(chosen(clock.monotonicMs())).toBe('bbbb');
      sick.aboutFault = NONE;
      await clock.advance(1_000);
      expect(chosen(clock.monotonicMs())).toBe('aabb');
    },
  );
});
