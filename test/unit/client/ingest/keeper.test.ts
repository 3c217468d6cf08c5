/** Tests when and where the keeper of a lease sends frames, and what ends it. The test controls the time. */
import { describe, expect, it } from 'vitest';
import { LeaderRouting } from '../../../../src/client/calls/leader-routing.js';
import { TransportError } from '../../../../src/client/index.js';
import { FRAME_GAP_MS, LeaseKeeper } from '../../../../src/client/ingest/keeper.js';
import { SextonError, type Reason } from '../../../../src/shared/errors.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';
import { FakeIngestTransport } from '../ingest-transport.js';

const EVERY_MS = 10_000;

function keeper(endpoints = ['a:1', 'b:1']) {
  const clock = new VirtualClock();
  const transport = new FakeIngestTransport(() => clock.monotonicMs());
  const answers: number[] = [];
  const refused: Reason[] = [];
  transport.onFrame = () => undefined;
  let drainedRevision = 10;
  let stops = true;
  const subject = new LeaseKeeper({
    transport,
    clock,
    routing: new LeaderRouting({ endpoints, startAt: 0, cooldownInitialMs: 100, cooldownMaxMs: 2_000 }),
    random: { next: () => 1 },
    logger: silentLogger,
    limits: { maxTries: 100, backoff: { initialMs: 25, maxMs: 1_000 } },
    perTryTimeoutMs: 2_000,
    everyMs: EVERY_MS,
    leaseNowMs: () => clock.monotonicMs(),
    frame: () => ({ sessionId: '9', drainedRevision }),
    onAnswer: (_answer, sentMs) => answers.push(sentMs),
    onRefused: ({ reason }) => {
      refused.push(reason);
      return stops;
    },
  });
  subject.start();
  return {
    subject,
    clock,
    transport,
    answers,
    refused,
    drain: (revision: number) => (drainedRevision = revision),
    goOnWhenRefused: () => (stops = false),
    answer: () => transport.link.answer({ sequence: Number(transport.frames.at(-1)!.sequence) }),
    /** [endpoint, ms since the start, sequence, drained] of each frame. */
    sent: () =>
      transport.frames.map(({ endpoint, atMs, sequence, drainedRevision: drained }) => [
        endpoint,
        atMs,
        sequence,
        drained,
      ]),
  };
}

describe('LeaseKeeper', () => {
  it('sends a frame at once, and then after each third of the TTL, counted from the previous frame', () => {
    const { clock, answer, sent, answers } = keeper();
    clock.advanceSync(300);
    answer();
    clock.advanceSync(EVERY_MS);
    answer();
    clock.advanceSync(EVERY_MS);
    expect(sent()).toEqual([
      ['a:1', 0, 1, 10],
      ['a:1', EVERY_MS, 2, 10],
      ['a:1', 2 * EVERY_MS, 3, 10],
    ]);
    expect(answers).toEqual([0, EVERY_MS]);
  });

  it('sends earlier on request, but never while a frame is unanswered, and never within the gap', () => {
    const { subject, clock, answer, sent, drain } = keeper();
    drain(11);
    subject.nudge();
    expect(sent()).toHaveLength(1);
    answer();
    subject.nudge();
    subject.nudge();
    clock.advanceSync(FRAME_GAP_MS - 1);
    expect(sent()).toHaveLength(1);
    clock.advanceSync(1);
    expect(sent().at(-1)).toEqual(['a:1', FRAME_GAP_MS, 2, 11]);
    answer();
    clock.advanceSync(5_000);
    drain(12);
    subject.nudge();
    expect(sent().at(-1)).toEqual(['a:1', FRAME_GAP_MS + 5_000, 3, 12]);
  });

  it('tries the next node at once, and waits after a whole round', () => {
    const { clock, transport, sent, answer } = keeper();
    transport.link.break();
    expect(sent()).toEqual([
      ['a:1', 0, 1, 10],
      ['b:1', 0, 1, 10],
    ]);
    transport.link.break();
    expect(sent()).toHaveLength(2);
    clock.advanceSync(25);
    expect(sent()).toHaveLength(3);
    answer();
    transport.link.break();
    expect(sent()).toHaveLength(4);
  });

  it('closes a call if a frame is not answered in time', () => {
    const { clock, transport, sent } = keeper();
    clock.advanceSync(2_000);
    expect(sent().at(-1)).toEqual(['b:1', 2_000, 1, 10]);
    expect(transport.links.map(({ closed }) => closed)).toEqual([true, false]);
  });

  it('treats an answer to another frame as a broken call', () => {
    const { transport, answers } = keeper();
    transport.link.answer({ sequence: 2 });
    expect(transport.links).toHaveLength(2);
    expect(answers).toEqual([]);
  });

  it('follows the hint to the leader, and waits for the requested time with jitter', () => {
    const { clock, transport, sent } = keeper(['a:1']);
    const metadata = { leader_address: 'c:1' };
    transport.link.end(new SextonError('NOT_LEADER', 'not here', { metadata }));
    expect(sent().at(-1)).toEqual(['c:1', 0, 1, 10]);
    transport.link.end(new SextonError('TOO_MANY_REQUESTS', 'busy', { retryAfterMs: 700 }));
    clock.advanceSync(874);
    expect(sent()).toHaveLength(2);
    clock.advanceSync(1);
    expect(sent()).toHaveLength(3);
  });

  it('waits longer after each timeout, but never for more than half of what is left of the lease', () => {
    const { clock, sent, answer } = keeper(['a:1', 'b:1', 'c:1', 'd:1', 'e:1', 'f:1', 'g:1', 'h:1']);
    answer();
    clock.advanceSync(30_000);
    expect(sent().map(([, atMs]) => atMs)).toEqual([0, 10_000, 12_000, 16_000, 23_000, 26_500, 28_500]);
  });

  it('stops after a permanent refusal, unless `onRefused` returns false', () => {
    const gone = keeper();
    gone.transport.link.end(new SextonError('SESSION_EXPIRED', 'gone'));
    gone.clock.advanceSync(100_000);
    expect(gone.refused).toEqual(['SESSION_EXPIRED']);
    expect(gone.sent()).toHaveLength(1);
    const odd = keeper();
    odd.goOnWhenRefused();
    odd.transport.link.end(new SextonError('INVALID_ARGUMENT', 'never heard'));
    expect(odd.refused).toEqual(['INVALID_ARGUMENT']);
    expect(odd.sent()).toHaveLength(2);
  });

  it('leaves no timer and no call behind when it stops', () => {
    const { subject, clock, transport, answer } = keeper();
    answer();
    subject.stop();
    subject.nudge();
    expect(clock.pendingTimers).toBe(0);
    expect(transport.link.closed).toBe(true);
    transport.link.end(new TransportError('broken', 'a:1', 'late'));
    expect(transport.links).toHaveLength(1);
  });
});
