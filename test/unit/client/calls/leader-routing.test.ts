/** Tests which endpoint is next: every rule in the header of client/calls/leader-routing.ts. */
import { describe, expect, it } from 'vitest';
import { LeaderRouting } from '../../../../src/client/calls/leader-routing.js';

const NONE: ReadonlySet<string> = new Set();

function routing(startAt = 0): LeaderRouting {
  return new LeaderRouting({
    endpoints: ['a:1', 'b:1', 'c:1'],
    startAt,
    cooldownInitialMs: 100,
    cooldownMaxMs: 1_000,
  });
}

describe('LeaderRouting', () => {
  it('selects a leader that is not configured only after it has answered', () => {
    const routes = routing();
    routes.onHint('d:1', 0);
    expect(routes.pick('leader', NONE, 0)).toBe('a:1');
    routes.onAnswered('d:1');
    expect(routes.pick('leader', NONE, 0)).toBe('d:1');
    expect(routes.pick('any', NONE, 0)).toBe('a:1');
  });

  it('follows a refusal to an address that is not configured, until that address has failed', () => {
    const routes = routing();
    routes.onRedirect('d:1', 0);
    expect(routes.pick('leader', NONE, 0)).toBe('d:1');
    routes.onFailed('d:1', 0);
    routes.onRedirect('d:1', 60_000);
    expect(routes.pick('leader', NONE, 60_000)).toBe('a:1');
  });

  it('ignores an empty hint', () => {
    const routes = routing();
    routes.onHint('b:1', 0);
    routes.onHint('', 5);
    expect(routes.leader).toBe('b:1');
  });

  it('forgets a leader that fails a try or denies to lead', () => {
    const routes = routing();
    routes.onHint('b:1', 0);
    routes.onFailed('b:1', 0);
    expect(routes.leader).toBeUndefined();
    routes.onHint('c:1', 0);
    routes.onDenied('c:1');
    expect(routes.leader).toBeUndefined();
  });

  it('keeps the leader if another node denies to lead', () => {
    const routes = routing();
    routes.onHint('b:1', 0);
    routes.onDenied('a:1');
    expect(routes.leader).toBe('b:1');
  });

  it('does not use a failed endpoint during its cooldown, even after a hint, and extends the cooldown with each failure', () => {
    const routes = routing();
    routes.onFailed('a:1', 0);
    routes.onHint('a:1', 10);
    expect(routes.pick('leader', NONE, 50)).toBe('b:1');
    expect(routes.pick('leader', NONE, 100)).toBe('a:1');
    routes.onFailed('a:1', 100);
    expect(routes.pick('any', NONE, 299)).toBe('b:1');
    expect(routes.pick('any', NONE, 300)).toBe('a:1');
  });

  it('resets the count of failures after an answer', () => {
    const routes = routing();
    routes.onFailed('a:1', 0);
    routes.onFailed('a:1', 100);
    routes.onAnswered('a:1');
    expect(routes.pick('any', NONE, 101)).toBe('a:1');
    routes.onFailed('a:1', 200);
    expect(routes.pick('any', NONE, 300)).toBe('a:1');
  });

  it('selects the endpoint with the shortest remaining cooldown if all of them cool down', () => {
    const routes = routing();
    routes.onFailed('b:1', 0);
    routes.onFailed('a:1', 10);
    routes.onFailed('c:1', 20);
    expect(routes.pick('any', NONE, 30)).toBe('b:1');
  });

  it('selects no endpoint twice in a round, and reports the end of the round', () => {
    const routes = routing();
    routes.onHint('b:1', 0);
    const tried = new Set<string>();
    for (const expected of ['b:1', 'a:1', 'c:1']) {
      const picked = routes.pick('leader', tried, 0);
      expect(picked).toBe(expected);
      tried.add(expected);
    }
    expect(routes.pick('leader', tried, 0)).toBeUndefined();
  });

  it('starts at the given endpoint, so that clients spread, and stays with it', () => {
    const routes = routing(2);
    expect(routes.pick('any', NONE, 0)).toBe('c:1');
    expect(routes.pick('any', NONE, 1)).toBe('c:1');
    routes.onFailed('c:1', 1);
    expect(routes.pick('any', NONE, 2)).toBe('a:1');
  });

  it('returns how long ago the leader was confirmed', () => {
    const routes = routing();
    expect(routes.leaderAgeMs(5)).toBe(Infinity);
    routes.onHint('a:1', 5);
    expect(routes.leaderAgeMs(25)).toBe(20);
  });
});
