import { describe, expect, it } from 'vitest';
import type { Stream, StreamEventType, WatchItem, Timed } from '../../../../../src/client/index.js';
import { StreamStates } from '../../../../../src/addons/parseable/gateway/stream-states.js';
import { streamOf } from '../../../../support/parseable/fixtures.js';

const NOW_MS = 1_000_000;
const WEB = { tenant: '', name: 'web' };

function states(
  options: { readonly entriesMax?: number; readonly keepsActive?: boolean } = {},
): StreamStates {
  return new StreamStates({ entriesMax: 100, keepsActive: false, ...options });
}

const streamIn = (incarnation: number, state: Stream['state'], more: Partial<Stream> = {}): Stream =>
  streamOf({ name: 'web', incarnation, state, ...more });

const listing = (streams: readonly Stream[], revision = 50): Timed<WatchItem> => ({
  kind: 'snapshot',
  streams,
  revision,
  clusterTimeMs: NOW_MS,
  first: true,
  last: true,
});

const bookmark = (clusterTimeMs: number): Timed<WatchItem> => ({
  kind: 'progress',
  revision: 70,
  clusterTimeMs,
});

const event = (type: StreamEventType, stream: Stream, revision = 60): Timed<WatchItem> => ({
  kind: 'event',
  type,
  revision,
  clusterTimeMs: NOW_MS,
  stream,
});

describe('StreamStates', () => {
  it('knows nothing before the first listing is complete', () => {
    const view = states();
    expect(view.isListed).toBe(false);
    view.apply({ kind: 'snapshot', streams: [], revision: 50, first: true, last: false });
    expect(view.isListed).toBe(false);
    view.apply({ kind: 'snapshot', streams: [], revision: 50, first: false, last: true });
    expect(view).toMatchObject({ isListed: true, revision: 50 });
  });

  it('keeps no entry for living streams and for those purged long ago', () => {
    const view = states();
    view.apply(
      listing([
        streamIn(1, 'PURGED', { reusableAfterMs: NOW_MS - 6_000 }),
        streamIn(2, 'ACTIVE'),
        streamOf({ name: 'b' }),
      ]),
    );
    expect(view.size).toBe(0);
    view.apply(event('CREATED', streamOf({ name: 'c' })));
    expect(view.size).toBe(0);
  });

  it('follows an incarnation to its end', () => {
    const view = states();
    view.apply(listing([streamIn(1, 'ACTIVE')]));
    const dead = streamIn(1, 'DELETED', { purgeAfterMs: NOW_MS + 1, tombstoneRevision: 60 });
    expect(view.apply(event('DELETED', dead))).toEqual([{ key: '/web', revision: 60 }]);
    expect(view.apply(listing([dead], 60))).toEqual([]);
    expect(view.get(WEB)).toMatchObject({ state: 'DELETED', purgeAfterMs: NOW_MS + 1 });
    expect(view.apply(event('PURGE_STARTED', streamIn(1, 'PURGING', { drainRevision: 61 }), 61))).toEqual([
      { key: '/web', revision: 61 },
    ]);
    expect(view.get(WEB)?.state).toBe('PURGING');
    view.apply(event('PURGED', streamIn(1, 'PURGED', { reusableAfterMs: NOW_MS + 10_000 }), 62));
    expect(view.get(WEB)).toMatchObject({ state: 'PURGED', reusableAfterMs: NOW_MS + 10_000 });
    view.apply(bookmark(NOW_MS + 9_999));
    view.prune();
    expect(view.size).toBe(1);
    view.apply(bookmark(NOW_MS + 10_000));
    view.prune();
    expect(view.size).toBe(0);
  });

  it('uses the time of the latest purge when the cluster does not report its time', () => {
    const view = states();
    const purged = { kind: 'event', type: 'PURGED', revision: 60 } as const;
    const at = (purgeTimeMs: number) => ({ purgeTimeMs, reusableAfterMs: purgeTimeMs + 60_000 });
    view.apply({ ...purged, stream: streamIn(1, 'PURGED', at(NOW_MS)) });
    expect(view).toMatchObject({ size: 1, clusterTimeMs: NOW_MS });
    view.apply({ ...purged, stream: streamOf({ name: 'b', state: 'PURGED', ...at(NOW_MS + 60_000) }) });
    view.prune();
    expect(view.get(WEB)).toBeUndefined();
    expect(view.size).toBe(1);
  });

  it('reports each point of no return once, also if only a listing shows it', () => {
    const view = states();
    const at = (incarnation: number, drainRevision: number) =>
      streamIn(incarnation, 'PURGING', { drainRevision });
    view.apply(listing([streamIn(1, 'DELETED')]));
    expect(view.apply(listing([at(1, 55)], 56))).toEqual([{ key: '/web', revision: 55 }]);
    expect(view.apply(event('DRAINED', at(1, 55)))).toEqual([]);
    expect(view.apply(listing([at(1, 55)], 61))).toEqual([]);
    expect(view.apply(listing([at(65, 70)], 71))).toEqual([{ key: '/web', revision: 70 }]);
  });

  it('ignores changes of an earlier incarnation elsewhere while the name lives again', () => {
    const view = states();
    const earlier = { prefix: 'elsewhere/', reusableAfterMs: NOW_MS + 60_000 };
    view.apply(listing([streamIn(1, 'DELETED', earlier), streamIn(2, 'ACTIVE')]));
    expect(view.get(WEB)?.state).toBe('ACTIVE');
    view.apply(event('PURGE_STARTED', streamIn(1, 'PURGING', earlier)));
    expect(view.get(WEB)?.state).toBe('ACTIVE');
    view.apply(event('PURGED', streamIn(1, 'PURGED', earlier)));
    expect(view.get(WEB)?.state).toBe('ACTIVE');
    view.apply(bookmark(NOW_MS + 60_000));
    view.prune();
    expect(view.size).toBe(0);
  });

  it("follows the incarnation with Parseable's prefix to the end of its fence, whatever else has the name", () => {
    const view = states();
    const other = streamIn(2, 'ACTIVE', { prefix: 'elsewhere/' });
    view.apply(listing([streamIn(1, 'DELETED')]));
    view.apply(event('CREATED', other));
    expect(view.get(WEB)).toMatchObject({ state: 'DELETED', incarnation: 1 });
    view.apply(listing([streamIn(1, 'PURGING'), other], 70));
    expect(view.get(WEB)?.state).toBe('PURGING');
    view.apply(event('PURGED', streamIn(1, 'PURGED', { reusableAfterMs: NOW_MS + 60_000 }), 71));
    expect(view.get(WEB)?.state).toBe('PURGED');
    expect(view.get(WEB, NOW_MS + 60_000)).toMatchObject({ state: 'ACTIVE', incarnation: 2 });
  });

  it("accepts events while a stream with Sexton's own prefix is deleted and purged", () => {
    const view = states();
    const own = { prefix: 'web/5/', reusableAfterMs: NOW_MS + 60_000 };
    view.apply(listing([streamIn(5, 'DELETED', own)]));
    expect(view.get(WEB)).toBeUndefined();
    view.apply(event('PURGED', streamIn(5, 'PURGED', own)));
    expect(view.get(WEB)).toBeUndefined();
  });

  it('uses an earlier incarnation that was undeleted', () => {
    const view = states();
    const later = streamIn(2, 'DELETED', { prefix: 'elsewhere/' });
    view.apply(listing([streamIn(1, 'DELETED'), later]));
    view.apply(event('UNDELETED', streamIn(1, 'ACTIVE')));
    expect(view.get(WEB)).toMatchObject({ state: 'ACTIVE', incarnation: 1 });
    view.apply(listing([streamIn(1, 'ACTIVE'), later], 70));
    expect(view.get(WEB)).toMatchObject({ state: 'ACTIVE', incarnation: 1 });
    view.apply(event('DELETED', streamIn(1, 'DELETED'), 71));
    expect(view.get(WEB)).toMatchObject({ state: 'DELETED', incarnation: 1 });
  });

  it('is incomplete beyond its limit, until a listing fits again', () => {
    const view = states({ entriesMax: 2 });
    const dead = (name: string): Stream => streamOf({ name, state: 'DELETED' });
    view.apply(listing([dead('a'), dead('b')]));
    expect(view.isOverflowed).toBe(false);
    view.apply(event('DELETED', dead('c')));
    expect(view).toMatchObject({ isOverflowed: true, size: 2 });
    view.apply(listing([dead('a'), dead('b'), dead('c')]));
    expect(view.isOverflowed).toBe(true);
    view.apply(listing([dead('a')]));
    expect(view.isOverflowed).toBe(false);
  });

  it('keeps living streams if unknown ones are refused', () => {
    const view = states({ keepsActive: true });
    view.apply(listing([streamIn(1, 'ACTIVE')]));
    expect(view.get(WEB)?.state).toBe('ACTIVE');
    view.prune();
    expect(view.get(WEB)?.state).toBe('ACTIVE');
  });
});
