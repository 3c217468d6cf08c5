/** The plan of confirmations, rule by rule. */
import { beforeEach, describe, expect, it } from 'vitest';
import { ConfirmationPlan } from '../../../../../src/addons/parseable/sync/confirmation-plan.js';
import { tombstoneOf } from '../../../../support/parseable/fixtures.js';

const DEADLINE_MS = 300_000;
const SESSION_REVISION = 50;
const WEB = tombstoneOf('web/', 10);
let plan: ConfirmationPlan;

beforeEach(() => {
  const backoff = { initialMs: 1_000, maxMs: 60_000 };
  plan = new ConfirmationPlan(
    { uploadDeadlineMs: DEADLINE_MS, backoff, tombstonesMax: 1 },
    { next: () => 0.5 },
  );
  plan.sessionBegan(SESSION_REVISION);
});

/** Answers 404 from `fromMs` on, until no request is left. Returns the time of the last one. */
function confirmedAtMs(fromMs = 0): number {
  let atMs = fromMs;
  while (plan.nextTimeMs() < Infinity) {
    expect(plan.answers(Infinity).forgotten).toEqual([]);
    atMs = Math.max(atMs, plan.nextTimeMs());
    plan.answered(plan.due(atMs)!, 'forgotten', atMs, atMs);
  }
  return atMs;
}

describe('an emptied stream', () => {
  it('is confirmed by the first 404, for good', () => {
    plan.require(WEB, 60, 0);
    expect(confirmedAtMs()).toBe(0);
    plan.nodeFailed();
    plan.require(WEB, 60, 1);
    expect(plan.nextTimeMs()).toBe(Infinity);
    expect([plan.answers(59).forgotten, plan.answers(60).forgotten]).toEqual([[], [60]]);
  });

  it('from before the session needs one deadline without a failure of the node', () => {
    plan.require(WEB, SESSION_REVISION, 0);
    plan.answered(plan.due(0)!, 'forgotten', 0, 0);
    plan.nodeFailed();
    expect(confirmedAtMs(100_000)).toBe(100_000 + DEADLINE_MS);
  });

  it('is not confirmed by a slow answer to a request from within the deadline', () => {
    plan.require(WEB, SESSION_REVISION, 0);
    plan.answered(plan.due(0)!, 'forgotten', 0, 0);
    plan.answered(plan.due(DEADLINE_MS - 1)!, 'forgotten', DEADLINE_MS - 1, 2 * DEADLINE_MS);
    expect(plan.unanswered).toHaveLength(1);
  });

  it('is not confirmed by a delete, and has a problem if it needs another one', () => {
    plan.require(WEB, 60, 0);
    plan.deleted(plan.due(0)!, 0);
    plan.deleted(plan.due(0)!, 0);
    expect(plan.unanswered).toMatchObject([{ problem: 'the node had the stream again after a delete' }]);
    expect(plan.due(0)).toBeUndefined();
  });

  it('ignores the answer of an earlier round, whose delete may still be running', () => {
    plan.require(WEB, 60, 0);
    const earlier = plan.due(0)!;
    plan.beginListing();
    plan.endListing();
    plan.require(WEB, 70, 0);
    plan.answered(earlier, 'forgotten', 0, 0);
    expect(confirmedAtMs()).toBe(DEADLINE_MS);
    expect(plan.answers(Infinity).forgotten).toEqual([70]);
  });

  it('that does not fit is listed again when there is room', () => {
    plan.require(WEB, 60, 0);
    plan.require(tombstoneOf('app/', 11, 8), 61, 0);
    confirmedAtMs();
    expect([plan.answers(Infinity).forgotten, plan.wantsListing]).toEqual([[60], false]);
    expect([plan.release(WEB.incarnation), plan.wantsListing]).toEqual(['forgotten', true]);
  });

  it('loses its answer when a listing no longer has it', () => {
    plan.require(WEB, 60, 0);
    confirmedAtMs();
    plan.beginListing();
    plan.endListing();
    expect(plan.answers(Infinity).forgotten).toEqual([]);
  });
});
