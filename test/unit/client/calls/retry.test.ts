/** Tests the decisions after a failed try: the rules of client/calls/retry.ts, for every reason and transport failure. */
import { describe, expect, it } from 'vitest';
import {
  RetryPlan,
  type CallKind,
  type RetryDecision,
  type TryFailure,
} from '../../../../src/client/calls/retry.js';
import { TransportError, type TransportFailure } from '../../../../src/client/transport/transport.js';
import { REASONS, RETRY_ADVICE, SextonError, type Reason } from '../../../../src/shared/errors.js';

const READ: CallKind = { write: false, repeatable: true };
const WRITE: CallKind = { write: true, repeatable: true };
const WRITE_ONCE: CallKind = { write: true, repeatable: false };
const LIMITS = { maxTries: 10, backoff: { initialMs: 100, maxMs: 1_000 } };

function plan(call: CallKind, maxTries = LIMITS.maxTries): RetryPlan {
  return new RetryPlan(call, { ...LIMITS, maxTries }, { next: () => 0.5 });
}

function refused(reason: Reason, retryAfterMs?: number): TryFailure {
  const details = retryAfterMs === undefined ? {} : { retryAfterMs };
  return { kind: 'refused', error: new SextonError(reason, 'no', details) };
}

function unanswered(kind: TransportFailure): TryFailure {
  return { kind: 'unanswered', error: new TransportError(kind, 'a:1', kind) };
}

function reasonOf(decision: RetryDecision): string {
  return decision.kind === 'give-up' ? decision.error.reason : decision.kind;
}

describe('RetryPlan', () => {
  it.each(REASONS)('follows the advice of %s', (reason) => {
    const expected = {
      never: reason,
      'same-request': 'next-endpoint',
      'other-node': 'next-endpoint',
      later: reason,
    }[RETRY_ADVICE[reason]];
    expect(reasonOf(plan(WRITE).decide(refused(reason), false, 5_000))).toBe(expected);
  });

  it('waits for the time that the server asked for, plus up to a quarter', () => {
    const decision = plan(WRITE).decide(refused('TOO_MANY_REQUESTS', 200), false, 5_000);
    expect(decision).toEqual({ kind: 'wait', waitMs: 225 });
  });

  it('repeats a write without a request id only when it was certainly not proposed', () => {
    const once = plan(WRITE_ONCE);
    expect(reasonOf(once.decide(unanswered('unreachable'), false, 5_000))).toBe('next-endpoint');
    expect(reasonOf(once.decide(refused('NOT_LEADER'), false, 5_000))).toBe('next-endpoint');
    expect(reasonOf(once.decide(unanswered('broken'), false, 5_000))).toBe('OUTCOME_UNKNOWN');
    expect(reasonOf(plan(WRITE_ONCE).decide(unanswered('timeout'), false, 5_000))).toBe('OUTCOME_UNKNOWN');
    expect(reasonOf(plan(WRITE_ONCE).decide(refused('OUTCOME_UNKNOWN'), false, 5_000))).toBe(
      'OUTCOME_UNKNOWN',
    );
  });

  it.each(['broken', 'timeout'] as const)('a refusal after a %s try leaves the outcome unknown', (kind) => {
    const write = plan(WRITE);
    write.decide(unanswered(kind), false, 5_000);
    write.decide(refused('NO_LEADER'), false, 5_000);
    expect(write.outOfTime('in time').reason).toBe('OUTCOME_UNKNOWN');
    const crashed = plan(WRITE);
    crashed.decide(unanswered(kind), false, 5_000);
    expect(reasonOf(crashed.decide(refused('INTERNAL'), false, 5_000))).toBe('OUTCOME_UNKNOWN');
    const spared = plan(WRITE);
    spared.decide(unanswered(kind), false, 5_000);
    expect(reasonOf(spared.decide(refused('TOO_MANY_REQUESTS', 9_000), false, 5_000))).toBe(
      'OUTCOME_UNKNOWN',
    );
  });

  it('a definite answer settles an uncertain write', () => {
    const write = plan(WRITE);
    write.decide(unanswered('broken'), false, 5_000);
    expect(reasonOf(write.decide(refused('STREAM_EXISTS'), false, 5_000))).toBe('STREAM_EXISTS');
  });

  it('a read never ends with an unknown outcome', () => {
    const read = plan(READ);
    expect(reasonOf(read.decide(unanswered('broken'), false, 5_000))).toBe('next-endpoint');
    expect(read.outOfTime('in time').reason).toBe('DEADLINE_EXCEEDED');
  });

  it('does not return OUTCOME_UNKNOWN while there is time', () => {
    const write = plan(WRITE);
    expect(reasonOf(write.decide(refused('OUTCOME_UNKNOWN'), false, 5_000))).toBe('next-endpoint');
    expect(reasonOf(write.decide(refused('OUTCOME_UNKNOWN'), true, 5_000))).toBe('wait');
    expect(reasonOf(write.decide(refused('OUTCOME_UNKNOWN'), true, 1))).toBe('OUTCOME_UNKNOWN');
  });

  it('waits only after a whole round, and longer after each round up to the limit', () => {
    const read = plan(READ);
    const waits: number[] = [];
    for (let round = 0; round < 5; round++) {
      expect(reasonOf(plan(READ).decide(unanswered('unreachable'), false, 5_000))).toBe('next-endpoint');
      const decision = read.decide(unanswered('unreachable'), true, 5_000);
      if (decision.kind === 'wait') waits.push(decision.waitMs);
    }
    expect(waits).toEqual([75, 150, 300, 600, 750]);
  });

  it('fails at once if the wait would exceed the deadline', () => {
    expect(reasonOf(plan(READ).decide(unanswered('unreachable'), true, 75))).toBe('UNREACHABLE');
    expect(reasonOf(plan(READ).decide(unanswered('unreachable'), true, 76))).toBe('wait');
    const error = plan(READ).decide(refused('NO_LEADER'), true, 10);
    expect(reasonOf(error)).toBe('NO_LEADER');
  });

  it('returns a server’s refusal in the last round rather than an error of unreachable nodes', () => {
    const read = plan(READ);
    read.decide(refused('NO_LEADER'), false, 5_000);
    read.decide(unanswered('unreachable'), true, 5_000);
    expect(read.outOfTime('in time').reason).toBe('NO_LEADER');
    read.decide(unanswered('unreachable'), true, 5_000);
    expect(read.outOfTime('in time').reason).not.toBe('NO_LEADER');
  });

  it('fails after the maximum number of tries', () => {
    const read = plan(READ, 3);
    read.decide(unanswered('unreachable'), false, 5_000);
    read.decide(unanswered('unreachable'), false, 5_000);
    expect(reasonOf(read.decide(unanswered('unreachable'), false, 5_000))).toBe('UNREACHABLE');
    expect(read.tries).toBe(3);
  });

  it('returns different errors for a write and a read when the client is closed', () => {
    expect(plan(WRITE).closed().reason).toBe('OUTCOME_UNKNOWN');
    expect(plan(READ).closed().reason).toBe('CANCELLED');
  });
});

describe('RetryPlan after a try that may have taken effect', () => {
  it.each([
    ['UNAUTHENTICATED', 'OUTCOME_UNKNOWN'],
    ['PERMISSION_DENIED', 'OUTCOME_UNKNOWN'],
    ['PREFIX_TOO_YOUNG', 'OUTCOME_UNKNOWN'],
    ['STREAM_NOT_FOUND', 'STREAM_NOT_FOUND'],
  ] as const)('reports the refusal %s as %s', (reason, told) => {
    const retries = plan(WRITE);
    retries.decide(unanswered('broken'), false, 5_000);
    expect(reasonOf(retries.decide(refused(reason), false, 5_000))).toBe(told);
  });
});

describe('RetryPlan near the deadline', () => {
  it.each([
    [true, 'NO_LEADER'],
    [false, 'DEADLINE_EXCEEDED'],
  ])('keeps a refusal only if the last try was cut short (%s)', (wasCutShort, told) => {
    const retries = plan(READ);
    retries.decide(refused('NO_LEADER'), true, 5_000);
    expect(reasonOf(retries.decide(unanswered('timeout'), true, 0, wasCutShort))).toBe(told);
  });

  it.each([
    [WRITE, 'timeout', 'OUTCOME_UNKNOWN'],
    [READ, 'timeout', 'DEADLINE_EXCEEDED'],
    [WRITE, 'unreachable', 'UNREACHABLE'],
  ] as const)('names the last refusal if the last try gets no answer: %j, %s', (call, failure, reason) => {
    const retries = plan(call);
    retries.decide({ kind: 'refused', error: new SextonError('NO_LEADER', 'nobody leads') }, true, 5_000);
    expect(retries.decide(unanswered(failure), true, 0)).toMatchObject({
      error: { reason, message: expect.stringMatching(/; last refusal: .*nobody leads; last error: /) },
    });
  });

  it('keeps what the server said of an unknown outcome, if the last try was cut short', () => {
    const retries = plan(WRITE);
    retries.decide({ kind: 'refused', error: new SextonError('OUTCOME_UNKNOWN', 'is held') }, true, 5_000);
    expect(retries.decide(unanswered('timeout'), true, 0, true)).toMatchObject({
      error: { reason: 'OUTCOME_UNKNOWN', message: expect.stringContaining('is held') },
    });
  });

  it('says that a write had no effect if the nodes refused it and then went away', () => {
    const retries = plan(WRITE);
    retries.decide(refused('NO_LEADER'), true, 5_000);
    expect(reasonOf(retries.decide(unanswered('unreachable'), true, 0))).toBe('UNREACHABLE');
  });

  it('does not risk the definite refusal of a write for a try of a few milliseconds', () => {
    const retries = plan(WRITE);
    retries.decide(refused('NO_LEADER'), true, 5_000);
    expect(reasonOf(retries.decide(refused('NO_LEADER'), false, 5))).toBe('NO_LEADER');
  });
});
