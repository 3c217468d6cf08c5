import { describe, expect, it } from 'vitest';
import {
  decide,
  notReadyBecause,
  type Decision,
  type Knowledge,
  type Rules,
} from '../../../../../src/addons/parseable/gateway/decide.js';
import { routeOf, type Route } from '../../../../../src/addons/parseable/gateway/route.js';
import type { NameState } from '../../../../../src/addons/parseable/gateway/stream-states.js';

const WEB = { tenant: '', name: 'web' };
const RULES: Rules = { unknownStreams: 'pass', refusesWhenStale: false, trustsTenantHeader: false };
const NOW_MS = 1_000_000;

const ROUTES: Readonly<Record<string, Route>> = {
  events: { kind: 'events', streams: [WEB] },
  create: { kind: 'create', stream: WEB, isUpdate: false },
  update: { kind: 'create', stream: WEB, isUpdate: true },
  delete: { kind: 'delete', stream: WEB },
  detail: { kind: 'detail', stream: WEB, writes: false },
  change: { kind: 'detail', stream: WEB, writes: true },
  removal: { kind: 'detail', stream: WEB, writes: true, removesRetention: true },
  hotTier: routeOf({ method: 'DELETE', target: '/api/v1/logstream/web/hottier', headers: {} }),
  list: { kind: 'list', list: () => undefined },
  internal: { kind: 'internal' },
  other: { kind: 'other' },
};

function knowing(state: NameState['state'] | undefined, unknownBecause?: string): Knowledge {
  const known =
    state === undefined
      ? undefined
      : {
          state,
          incarnation: 7,
          tombstoneRevision: 9,
          purgeAfterMs: NOW_MS + 1,
          reusableAfterMs: NOW_MS + 90_000,
        };
  return {
    unknownBecause,
    stateOf: () => known,
    hasRecordedEvents: () => true,
    isListed: true,
    hasDead: known !== undefined,
    clusterTimeMs: NOW_MS,
  };
}

const shown = (decision: Decision): string => {
  if (decision.kind === 'refuse') return `${decision.refusal.status} ${decision.refusal.reason}`;
  return decision.kind === 'forward' ? `to ${decision.to}` : decision.kind;
};

describe('decide', () => {
  it.each([
    [NOW_MS, 'until 1970-01-01T00:16:40.001Z it can be undeleted'],
    [NOW_MS + 1, 'until its purge begins it can be undeleted'],
  ])('names the end of the grace period only while it lies ahead: %d', (clusterTimeMs, text) => {
    const decision = decide(ROUTES['change']!, { ...knowing('DELETED'), clusterTimeMs }, RULES);
    expect(decision).toMatchObject({ refusal: { error: expect.stringContaining(text) as string } });
    expect(JSON.stringify(decision).includes('undeletable_until')).toBe(clusterTimeMs === NOW_MS);
  });

  it.each([
    [9, '503 STREAM_DELETED'],
    [8, '410 STREAM_DELETED'],
  ])(
    'lets clients keep their events after a discard only for a delete that a recovery has inherited (%i)',
    (inheritedRevision, answer) => {
      const known = { ...knowing('DELETED').stateOf(WEB)!, discardsNewWrites: true };
      const knowledge = { ...knowing('DELETED'), stateOf: () => known, inheritedRevision };
      expect(shown(decide(ROUTES['events']!, knowledge, RULES))).toBe(answer);
    },
  );

  it.each([
    [{ state: 'DELETED' }, 'recordEvents'],
    [{ state: 'DELETED', discardsNewWrites: true }, '410 STREAM_DELETED'],
    [{ state: 'DELETED', discardsNewWrites: true, hasGraceEnded: true }, '503 STREAM_DELETED'],
    [{ state: 'DELETED', discardsNewWrites: true, purgeAfterMs: NOW_MS }, '503 STREAM_DELETED'],
    [{ state: 'DELETED', discardsNewWrites: true, purgeAfterMs: 0 }, '503 STREAM_DELETED'],
    [{ state: 'PURGING', purgeAfterMs: 0 }, '503 STREAM_PURGING'],
  ] as const)('answers the first events for %j with %s', (fields, answer) => {
    const known = { ...knowing('DELETED').stateOf(WEB)!, ...fields };
    const knowledge = { ...knowing('DELETED'), stateOf: () => known, hasRecordedEvents: () => false };
    const decision = decide(ROUTES['events']!, knowledge, RULES);
    expect(shown(decision)).toBe(answer);
    expect(decision.kind === 'refuse' && decision.refusal.retryAfterMs !== undefined).toBe(
      answer.startsWith('503'),
    );
  });

  it("neither creates nor deletes Parseable's own streams", () => {
    const stream = { tenant: '', name: 'pmeta' };
    for (const route of [
      { kind: 'delete', stream },
      { kind: 'create', stream, isUpdate: false },
    ] as const)
      expect(shown(decide(route, knowing(undefined), RULES))).toBe('409 CONFLICT');
  });

  it.each([
    // What, state unknown, no entry, DELETED, PURGING, PURGED and fenced
    ['removal', 'to query', 'to query', 'to query', 'to query', 'to query'],
    ['hotTier', '503 STATE_UNKNOWN', 'to query', 'to query', '410 STREAM_PURGING', '503 STREAM_FENCED'],
    ['events', 'to ingest', 'to ingest', 'to ingest', '503 STREAM_PURGING', '503 STREAM_FENCED'],
    ['create', '503 STATE_UNKNOWN', 'create', 'create', 'create', 'create'],
    [
      'update',
      '503 STATE_UNKNOWN',
      'to query',
      '410 STREAM_DELETED',
      '410 STREAM_PURGING',
      '503 STREAM_FENCED',
    ],
    ['delete', '503 STATE_UNKNOWN', 'delete', 'delete', 'delete', 'delete'],
    ['detail', 'to query', 'to query', '404 STREAM_DELETED', '404 STREAM_PURGING', 'to query'],
    [
      'change',
      '503 STATE_UNKNOWN',
      'to query',
      '410 STREAM_DELETED',
      '410 STREAM_PURGING',
      '503 STREAM_FENCED',
    ],
    ['list', 'to query', 'to query', 'list', 'list', 'list'],
    [
      'internal',
      '403 INTERNAL_CALL',
      '403 INTERNAL_CALL',
      '403 INTERNAL_CALL',
      '403 INTERNAL_CALL',
      '403 INTERNAL_CALL',
    ],
    ['other', 'to query', 'to query', 'to query', 'to query', 'to query'],
  ])('%s', (what, unknown, none, deleted, purging, fenced) => {
    const become = (knowledge: Knowledge): string => shown(decide(ROUTES[what]!, knowledge, RULES));
    expect([
      become(knowing(undefined, 'nobody says')),
      become(knowing(undefined)),
      become(knowing('DELETED')),
      become(knowing('PURGING')),
      become(knowing('PURGED')),
    ]).toEqual([unknown, none, deleted, purging, fenced]);
  });

  it.each<readonly [Partial<Rules>, readonly string[]]>([
    // No entry, ACTIVE, DELETED, PURGED and fenced
    [{}, ['to ingest', 'to ingest', '503 STATE_UNKNOWN', '503 STREAM_FENCED']],
    [
      { unknownStreams: 'refuse' },
      ['503 STATE_UNKNOWN', 'to ingest', '503 STATE_UNKNOWN', '503 STREAM_FENCED'],
    ],
    [{ refusesWhenStale: true }, Array<string>(4).fill('503 STATE_UNKNOWN')],
  ])('events while the state is unknown, with %j', (rules, expected) => {
    const decided = ([undefined, 'ACTIVE', 'DELETED', 'PURGED'] as const).map((state) =>
      shown(decide(ROUTES['events']!, knowing(state, 'nobody says'), { ...RULES, ...rules })),
    );
    expect(decided).toEqual(expected);
  });

  it.each<readonly [Partial<Rules>, boolean, string | undefined]>([
    [{}, false, undefined],
    [{ unknownStreams: 'refuse' }, true, undefined],
    [{ unknownStreams: 'refuse' }, false, 'nobody says'],
    [{ refusesWhenStale: true }, true, 'nobody says'],
  ])('is ready while some events pass: %j, listed %s', (rules, isListed, expected) => {
    const knowledge = { ...knowing(undefined, 'nobody says'), isListed };
    expect(notReadyBecause(knowledge, { ...RULES, ...rules })).toBe(expected);
  });

  it('counts a write for each stream that it names, and refuses it if any of them is being purged', () => {
    const two: Route = { kind: 'events', streams: [WEB, { tenant: '', name: 'hose' }] };
    expect(decide(two, knowing(undefined), RULES)).toMatchObject({ counts: [WEB, { name: 'hose' }] });
    const knowledge: Knowledge = {
      ...knowing(undefined),
      stateOf: ({ name }) => (name === 'hose' ? knowing('PURGING').stateOf(WEB) : undefined),
    };
    expect(decide(two, knowledge, RULES)).toMatchObject({
      refusal: { status: 503, stream: { name: 'hose' } },
    });
  });

  it('reports how long a fence lasts', () => {
    expect(decide(ROUTES['events']!, knowing('PURGED'), RULES)).toMatchObject({
      refusal: { retryAfterMs: 90_000, facts: { reusable_after: '1970-01-01T00:18:10.000Z' } },
    });
  });
});
