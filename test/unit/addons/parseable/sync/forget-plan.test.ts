/** The plan, rule by rule. */
import { describe, expect, it } from 'vitest';
import { ForgetPlan, type ForgetRequest } from '../../../../../src/addons/parseable/sync/forget-plan.js';
import { tombstoneOf } from '../../../../support/parseable/fixtures.js';

const DEADLINE_MS = 300_000;
const AGAIN_MS = 30_000;
const OPTIONS = {
  uploadDeadlineMs: DEADLINE_MS,
  backoff: { initialMs: 1_000, maxMs: 60_000 },
  tombstonesMax: 2,
};
const fixed = { next: () => 0.5 };

function planWith(...tombstones: readonly [prefix: string, drainRevision: number][]): ForgetPlan {
  const plan = new ForgetPlan(OPTIONS, fixed);
  for (const [prefix, drainRevision] of tombstones) plan.require(tombstoneOf(prefix, drainRevision), 0);
  return plan;
}

function ask(plan: ForgetPlan, nowMs: number): ForgetRequest {
  const due = plan.due(nowMs);
  expect(due).toBeDefined();
  return due!;
}

/** Asked and answered in one moment. */
function answer(plan: ForgetPlan, nowMs: number, held: boolean): ForgetRequest {
  const asked = ask(plan, nowMs);
  plan.sent(asked);
  plan.acknowledged(asked, held, { askedMs: nowMs, answeredMs: nowMs, wallMs: 1_000_000 + nowMs });
  return asked;
}

/** Asked whenever it is due, and held by nobody, up to and including `untilMs`. */
function stayQuiet(plan: ForgetPlan, untilMs: number): number {
  let asks = 0;
  for (let atMs = plan.nextTimeMs(); atMs <= untilMs; atMs = plan.nextTimeMs()) {
    answer(plan, atMs, false);
    asks += 1;
  }
  return asks;
}

const drained = (plan: ForgetPlan): number | undefined => plan.report(90, 0)?.drainedRevision;

describe('a stream that drains', () => {
  it('is not replaced by an earlier incarnation of its prefix', () => {
    const plan = planWith(['web/', 50]);
    plan.require(tombstoneOf('web/', 4, 3), 0);
    expect(drained(plan)).toBe(49);
  });

  it('has drained when the node does not hold it one upload deadline after it forgot it', () => {
    const plan = planWith(['web/', 50]);
    expect(drained(plan)).toBe(49);
    answer(plan, 10, true);
    expect(plan.counts()).toMatchObject({ pending: 0, settling: 1, takenUp: 0, heldAgain: 0 });
    expect(stayQuiet(plan, DEADLINE_MS + 9)).toBe(9);
    expect(drained(plan)).toBe(49);
    expect(plan.nextTimeMs()).toBe(DEADLINE_MS + 10);
    answer(plan, DEADLINE_MS + 10, false);
    expect(drained(plan)).toBe(90);
    expect(plan.nextTimeMs()).toBe(Infinity);
  });

  it('is blamed on clients only when the node takes it up twice without a failure in between', () => {
    const plan = planWith(['web/', 50]);
    const named = () => plan.report(90, 0)?.takenUp;
    answer(plan, 0, true);
    answer(plan, AGAIN_MS, true);
    expect(named()).toEqual([{ incarnation: 7 }]);
    plan.nodeFailed();
    answer(plan, 2 * AGAIN_MS, true);
    expect(named()).toEqual([{ incarnation: 7 }]);
    answer(plan, 3 * AGAIN_MS, true);
    expect(named()).toEqual([{ incarnation: 7, lastSeenTimeMs: 1_000_000 + 3 * AGAIN_MS }]);
  });

  it('is asked about every half minute, or every quarter of a short deadline', () => {
    const plan = planWith(['web/', 50]);
    answer(plan, 0, false);
    expect(plan.nextTimeMs()).toBe(AGAIN_MS);
    expect(plan.due(AGAIN_MS - 1)).toBeUndefined();
    const short = new ForgetPlan({ ...OPTIONS, uploadDeadlineMs: 1_000 }, fixed);
    short.require(tombstoneOf('web/', 50), 0);
    answer(short, 0, false);
    expect(short.nextTimeMs()).toBe(250);
  });

  it('has not drained by a request from before the end of the deadline, whenever the answer arrives', () => {
    const plan = planWith(['web/', 50]);
    answer(plan, 0, true);
    stayQuiet(plan, DEADLINE_MS - 1);
    const late = ask(plan, DEADLINE_MS);
    plan.sent(late);
    plan.acknowledged(late, false, { askedMs: DEADLINE_MS - 1, answeredMs: DEADLINE_MS + 5_000, wallMs: 0 });
    expect(drained(plan)).toBe(49);
    answer(plan, DEADLINE_MS + 5_000, false);
    expect(drained(plan)).toBe(90);
  });

  it('that the node holds again is named, and its deadline restarts', () => {
    const plan = planWith(['web/', 50], ['app/', 60]);
    answer(plan, 0, true);
    answer(plan, 0, true);
    const first = answer(plan, AGAIN_MS, true);
    expect(first.tombstone.prefix).toBe('web/');
    expect(plan.counts()).toMatchObject({ settling: 2, takenUp: 1, heldAgain: 1 });
    const name = { incarnation: 7 };
    expect(plan.report(90, 0)).toEqual({ drainedRevision: 59, takenUp: [name] });
    stayQuiet(plan, DEADLINE_MS);
    expect(plan.report(90, 59)).toEqual({ drainedRevision: 90, takenUp: [name] });
    stayQuiet(plan, DEADLINE_MS + AGAIN_MS - 1);
    expect(plan.report(90, 90)).toEqual({ drainedRevision: 90, takenUp: [name] });
    answer(plan, DEADLINE_MS + AGAIN_MS, false);
    expect(plan.report(90, 90)).toEqual({ drainedRevision: 90, takenUp: [] });
  });

  it('restarts its deadline after a lost answer, because the node may have held it again', () => {
    const plan = planWith(['web/', 50]);
    answer(plan, 0, true);
    const lost = ask(plan, AGAIN_MS);
    plan.sent(lost);
    plan.withdrawn(lost, AGAIN_MS);
    expect(plan.counts()).toMatchObject({ pending: 1, settling: 0 });
    answer(plan, AGAIN_MS + 5_000, false);
    stayQuiet(plan, DEADLINE_MS + AGAIN_MS + 4_999);
    expect(drained(plan)).toBe(49);
    answer(plan, DEADLINE_MS + AGAIN_MS + 5_000, false);
    expect(drained(plan)).toBe(90);
  });

  it('does not count as taken up again after a lost first answer', () => {
    const plan = planWith(['web/', 50]);
    const lost = ask(plan, 0);
    plan.sent(lost);
    plan.failed(lost, 0, 'answered 500');
    answer(plan, 1_000, true);
    expect(plan.counts()).toMatchObject({ takenUp: 0, heldAgain: 0, settling: 1 });
  });

  it('restarts its deadline after a failure of the node, which may have been frozen with an upload', () => {
    const plan = planWith(['web/', 50]);
    answer(plan, 0, true);
    plan.nodeFailed();
    answer(plan, DEADLINE_MS, false);
    stayQuiet(plan, 2 * DEADLINE_MS - 1);
    expect(drained(plan)).toBe(49);
    stayQuiet(plan, 2 * DEADLINE_MS);
    expect(drained(plan)).toBe(90);
  });

  it('keeps its deadline when the request was never sent', () => {
    const plan = planWith(['web/', 50]);
    answer(plan, 0, true);
    plan.withdrawn(ask(plan, DEADLINE_MS), DEADLINE_MS);
    answer(plan, DEADLINE_MS + 1, false);
    expect(drained(plan)).toBe(90);
  });
});

describe('answers', () => {
  it('to a request about an older tombstone do not count for a newer one', () => {
    const plan = planWith(['web/', 50]);
    const old = ask(plan, 0);
    plan.release('web/');
    plan.require(tombstoneOf('web/', 70, 60), 5);
    plan.acknowledged(old, true, { askedMs: 0, answeredMs: 6, wallMs: 6 });
    expect(plan.counts()).toMatchObject({ pending: 1, settling: 0 });
    answer(plan, 10, true);
    expect(plan.counts()).toMatchObject({ pending: 0, settling: 1 });
  });

  it('that failed are requested again after increasing delays, and delay no other stream', () => {
    const plan = planWith(['web/', 50], ['app/', 60]);
    plan.failed(ask(plan, 0), 0, 'answered 500');
    expect(ask(plan, 0).tombstone.prefix).toBe('app/');
    expect(plan.due(749)).toBeUndefined();
    const again = ask(plan, 750);
    expect(again.attempts).toBe(1);
    plan.failed(again, 750, 'answered 500');
    expect(plan.due(750 + 1_499)).toBeUndefined();
    expect(plan.counts().failing).toEqual(['web/']);
    expect(answer(plan, 750 + 1_500, true).tombstone.prefix).toBe('web/');
    expect(plan.counts().failing).toEqual([]);
  });

  it('that did not arrive because the node failed are requested again without a delay of their own', () => {
    const plan = planWith(['web/', 50]);
    plan.withdrawn(ask(plan, 0), 0);
    expect(ask(plan, 0).attempts).toBe(0);
  });
});

describe('a tombstone', () => {
  it('that is listed again changes nothing; one of the next incarnation starts from the beginning', () => {
    const plan = planWith(['web/', 50]);
    answer(plan, 0, true);
    plan.require(tombstoneOf('web/', 50), 1);
    expect(plan.due(1)).toBeUndefined();
    plan.require(tombstoneOf('web/', 70, 60), 2);
    expect(ask(plan, 2).tombstone.incarnation).toBe(60);
  });

  it('of an ended incarnation is removed, but not one of the next incarnation', () => {
    const plan = planWith(['web/', 50]);
    plan.release('web/', 6);
    expect(plan.counts().pending).toBe(1);
    plan.release('web/', 7);
    expect(plan.counts().pending).toBe(0);
    expect(plan.nextTimeMs()).toBe(Infinity);
    expect(drained(plan)).toBe(90);
  });

  it('that a listing does not contain is removed', () => {
    const plan = new ForgetPlan({ ...OPTIONS, tombstonesMax: 3 }, fixed);
    plan.require(tombstoneOf('web/', 50), 0);
    plan.require(tombstoneOf('app/', 60), 0);
    plan.beginListing();
    plan.require(tombstoneOf('app/', 60), 0);
    plan.endListing();
    expect(plan.counts().pending).toBe(1);
    expect(drained(plan)).toBe(59);
    expect(ask(plan, 0).tombstone.prefix).toBe('app/');
  });
});

describe('a full plan', () => {
  it('does not store a stream again that has drained on this node and still waits for others', () => {
    const plan = planWith(['a/', 50], ['b/', 51]);
    stayQuiet(plan, DEADLINE_MS);
    plan.require(tombstoneOf('c/', 52), DEADLINE_MS);
    plan.beginListing();
    for (const [prefix, revision] of [
      ['a/', 50],
      ['b/', 51],
      ['c/', 52],
    ] as const) {
      plan.require(tombstoneOf(prefix, revision), DEADLINE_MS);
    }
    plan.endListing();
    expect(plan.counts().pending).toBe(1);
    expect(plan.report(90, 51)).toEqual({ drainedRevision: 51, takenUp: [] });
    // The next incarnation of the name is another matter, and so is this one once it was released.
    plan.require(tombstoneOf('a/', 80, 70), DEADLINE_MS);
    expect(plan.counts().pending).toBe(2);
    plan.release('a/');
    plan.release('b/', 7);
    plan.require(tombstoneOf('b/', 51), DEADLINE_MS);
    expect(plan.counts().pending).toBe(2);
  });

  it('keeps the drained revision below streams that did not fit, until they are listed again', () => {
    const plan = planWith(['a/', 50], ['b/', 51], ['c/', 52]);
    expect(plan.counts().pending).toBe(2);
    stayQuiet(plan, DEADLINE_MS);
    expect(plan.counts()).toMatchObject({ pending: 0, settling: 0 });
    expect(drained(plan)).toBe(51);
    expect(plan.wantsListing).toBe(true);
    plan.beginListing();
    plan.require(tombstoneOf('c/', 52), DEADLINE_MS);
    expect(drained(plan)).toBe(51);
    plan.endListing();
    expect(plan.wantsListing).toBe(false);
    expect(drained(plan)).toBe(51);
    stayQuiet(plan, 2 * DEADLINE_MS);
    expect(drained(plan)).toBe(90);
  });

  it('keeps it down for streams of a listing that do not fit, during and after the listing', () => {
    const plan = planWith();
    plan.beginListing();
    plan.require(tombstoneOf('c/', 52), 0);
    plan.require(tombstoneOf('d/', 53), 0);
    plan.require(tombstoneOf('a/', 40), 0); // Does not fit.
    expect(drained(plan)).toBe(39);
    plan.endListing();
    stayQuiet(plan, DEADLINE_MS);
    expect(drained(plan)).toBe(39);
    expect(plan.wantsListing).toBe(true);
  });

  it('makes no report while a stream that did not fit lies at or below the revision of an earlier run', () => {
    const plan = planWith(['a/', 50], ['b/', 51], ['c/', 52]);
    expect(plan.report(90, 51)?.takenUp).toHaveLength(2);
    expect(plan.report(90, 52)).toBeUndefined();
  });
});
