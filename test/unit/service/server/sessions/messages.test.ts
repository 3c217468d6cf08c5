/** A keep-alive frame: what it reports, its limits, and which field an error names. */
import { describe, expect, it } from 'vitest';
import type { KeepAliveRequest__Output } from '../../../../../src/generated/sexton/v1/KeepAliveRequest.js';
import { fromKeepAlive, sessionIdOf } from '../../../../../src/service/server/sessions/messages.js';
import { SextonError } from '../../../../../src/shared/errors.js';

const YEAR_9999_S = Date.UTC(9999, 11, 31, 23, 59, 59) / 1000;

function frame(fields: object = {}): KeepAliveRequest__Output {
  const empty = {
    sessionId: '9',
    sequence: 2,
    drainedRevision: 7,
    takenUp: [],
    renewOnly: false,
    nodeDown: false,
    nodeProblem: '',
    objection: '',
    libraryLevel: 0,
    countsDeletes: false,
    nodeFault: 'NODE_FAULT_UNSPECIFIED' as const,
    forgotten: [],
    occupied: [],
    refusedEvents: [],
    safeHolds: [],
    unsettled: [],
    retentionProblem: '',
    unrestored: [],
    restoreProblem: '',
  };
  return Object.assign(empty, fields);
}

const takenUp = (incarnation: number, lastSeenTime: object | null = { seconds: 5, nanos: 0 }): object => ({
  incarnation,
  lastSeenTime,
  undrained: false,
  problem: '',
});

/** The fields that an error names. */
function fieldsOf(fields: object, after = 1): readonly string[] {
  try {
    fromKeepAlive(frame(fields), after);
  } catch (error) {
    if (error instanceof SextonError && error.reason === 'INVALID_ARGUMENT')
      return error.violations.map(({ field }) => field);
    throw error;
  }
  return [];
}

describe('a keep-alive', () => {
  it('limits the length of its sentences', () => {
    const sentences = (text: string) => ({
      objection: text,
      nodeProblem: text,
      takenUp: [{ ...takenUp(3), problem: text }],
    });
    expect(fieldsOf(sentences('x'.repeat(1_024)))).toEqual([]);
    expect(fieldsOf(sentences('x'.repeat(1_025)))).toEqual([
      'taken_up[0].problem',
      'objection',
      'node_problem',
    ]);
  });

  it('reports a revision, and streams with the time in whole milliseconds', () => {
    const named = [
      takenUp(3, { seconds: 1, nanos: 234_999_999 }),
      takenUp(4, null),
      takenUp(5, { seconds: 0, nanos: 0 }),
    ];
    expect(fromKeepAlive(frame({ takenUp: named }), 1)).toEqual({
      drainedRevision: 7,
      takenUp: [
        { incarnation: 3, lastSeenTimeMs: 1_234, isUndrained: false },
        { incarnation: 4, lastSeenTimeMs: 0, isUndrained: false },
        { incarnation: 5, lastSeenTimeMs: 0, isUndrained: false },
      ],
      renewOnly: false,
      nodeDown: false,
      libraryLevel: 0,
      countsDeletes: false,
      forgotten: [],
      occupied: [],
      refusedEvents: [],
      safeHolds: [],
      unrestored: [],
      unsettled: [],
    });
  });

  it('reports refused events for at most 100 valid incarnations', () => {
    const refused = (length: number, incarnation: number) =>
      fieldsOf({ refusedEvents: Array.from({ length }, () => ({ incarnation, agoMs: 0 })) });
    expect(refused(100, 1)).toEqual([]);
    for (const fields of [refused(101, 1), refused(1, 0), refused(1, 2 ** 53)])
      expect(fields).toEqual(['refused_events']);
  });

  it('confirms at most 10,000 holds of valid incarnations', () => {
    const safe = (length: number, incarnation: number) =>
      fieldsOf({ safeHolds: Array.from({ length }, () => incarnation) });
    expect([safe(10_000, 1), safe(10_001, 1), safe(1, 0)]).toEqual([[], ['safe_holds'], ['safe_holds']]);
  });

  it('answers for at most 10,000 emptied streams', () => {
    const forgotten = Array.from({ length: 10_000 }, (_, at) => at + 1);
    expect([fieldsOf({ forgotten }), fieldsOf({ forgotten, occupied: [10_001] })]).toEqual([
      [],
      ['forgotten'],
    ]);
  });

  it('has at most a thousand streams', () => {
    const many = (count: number): object => ({
      takenUp: Array.from({ length: count }, (_, at) => takenUp(at + 1)),
    });
    expect(fieldsOf(many(1_000))).toEqual([]);
    expect(fieldsOf(many(1_001))).toEqual(['taken_up']);
  });

  it.each<[string, object, string]>([
    ['no incarnation', takenUp(0), 'taken_up[1].incarnation'],
    ['a negative one', takenUp(-1), 'taken_up[1].incarnation'],
    ['one of 2^53 or more', takenUp(2 ** 53), 'taken_up[1].incarnation'],
    ['one that is repeated', takenUp(3), 'taken_up[1].incarnation'],
    ['a time before 1970', takenUp(4, { seconds: -1, nanos: 0 }), 'taken_up[1].last_seen_time'],
    ['a time after 9999', takenUp(4, { seconds: YEAR_9999_S + 1, nanos: 0 }), 'taken_up[1].last_seen_time'],
    ['a time that is not a number', takenUp(4, { seconds: NaN, nanos: 0 }), 'taken_up[1].last_seen_time'],
  ])('is refused for %s, by the place of the stream', (_what, bad, field) => {
    expect(fieldsOf({ takenUp: [takenUp(3), bad] })).toEqual([field]);
  });

  it('is refused for an invalid revision or sequence, with all errors together', () => {
    expect(fieldsOf({ drainedRevision: -1 })).toEqual(['drained_revision']);
    expect(fieldsOf({ drainedRevision: 2 ** 53, sequence: 1, takenUp: [takenUp(0)] })).toEqual([
      'drained_revision',
      'taken_up[0].incarnation',
      'sequence',
    ]);
    expect(fieldsOf({}, 2)).toEqual(['sequence']);
  });

  it('that only renews is not checked further, except for its sequence', () => {
    const renewal = { renewOnly: true, drainedRevision: -1, takenUp: [takenUp(0)] };
    expect(fromKeepAlive(frame(renewal), 1)).toMatchObject({ takenUp: [], renewOnly: true });
    expect(fieldsOf(renewal, 2)).toEqual(['sequence']);
  });
});

describe('the id of a session', () => {
  it('is valid in one cluster, and in any cluster without a uid', () => {
    const [here, elsewhere] = ['1234abcd'.repeat(4), 'f'.repeat(32)];
    expect(sessionIdOf('17.1234abcd', here)).toBe(17);
    expect(sessionIdOf('17.1234abcd', elsewhere)).toBeUndefined();
    expect(sessionIdOf('17.1234abcd', undefined)).toBe(17);
    // Opened before the cluster had a uid.
    expect(sessionIdOf('17', here)).toBe(17);
    expect(sessionIdOf('17.', here)).toBeUndefined();
  });
});
