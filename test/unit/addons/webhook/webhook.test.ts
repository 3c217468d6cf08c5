import { describe, expect, it, onTestFinished } from 'vitest';
import type { AlarmView } from '../../../../src/service/node/api/alarm.js';
import type { NodeGauges } from '../../../../src/service/node/api/node-metrics.js';
import type { Observation } from '../../../../src/addons/webhook/alarm-news.js';
import type { WebhookMessage } from '../../../../src/addons/webhook/message.js';
import { observe } from '../../../../src/addons/webhook/observe.js';
import type { PostFailure } from '../../../../src/addons/webhook/post.js';
import { Webhook } from '../../../../src/addons/webhook/webhook.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '../../../../src/shared/time-units.js';
import { VirtualClock } from '../../../support/clocks.js';

const alarm = (kind: AlarmView['kind'], memberId?: number): AlarmView => ({
  kind,
  memberId,
  message: `the cause of ${kind}`,
  raisedMs: undefined,
});
const leading = (...alarms: AlarmView[]): Observation => ({ role: 'leader', term: 1, alarms });
const MEMBER_DOWN = [alarm('NO_FAULT_TOLERANCE'), alarm('MEMBER_UNREACHABLE', 3)];
const URGENT = alarm('GRACE_PERIOD_SHORT');
const about = (...subjects: number[]): Observation => leading({ ...URGENT, subjects });

function start() {
  const clock = new VirtualClock();
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const receiver = { failure: undefined as PostFailure | undefined, attemptsMs: [] as number[] };
  let accepted: WebhookMessage[] = [];
  let seen = leading();
  const webhook = new Webhook({
    sender: { clusterId: 'logs', memberId: 1 },
    url: { current: 'http://receiver.invalid/secret', refusal: undefined },
    post: async (_url, body) => {
      receiver.attemptsMs.push(clock.monotonicMs());
      if (receiver.failure === undefined) accepted.push(body as WebhookMessage);
      return receiver.failure;
    },
    clock,
    logger: silentLogger,
    signal: stop.signal,
  });
  void webhook.run(async () => seen);
  /** The messages that arrive while the member sees this. */
  const during = async (durationMs: number, observation: Observation): Promise<string[]> => {
    seen = observation;
    accepted = [];
    await clock.advance(durationMs);
    return accepted.map(({ alarms }) => alarms.map(({ state, kind }) => `${state} ${kind}`).join(', '));
  };
  return { webhook, receiver, during };
}

describe('the webhook', () => {
  it('posts an incident once it has lasted, once a day, and when it ends', async () => {
    const { during } = start();
    expect(await during(2 * MINUTE_MS, leading(...MEMBER_DOWN))).toEqual([]);
    expect(await during(HOUR_MS, leading(...MEMBER_DOWN))).toEqual([
      'raised NO_FAULT_TOLERANCE, raised MEMBER_UNREACHABLE',
    ]);
    expect(await during(DAY_MS, leading(...MEMBER_DOWN))).toEqual([
      'lasting NO_FAULT_TOLERANCE, lasting MEMBER_UNREACHABLE',
    ]);
    expect(await during(2 * MINUTE_MS, leading())).toEqual([
      'ended NO_FAULT_TOLERANCE, ended MEMBER_UNREACHABLE',
    ]);
    expect(await during(DAY_MS + HOUR_MS, leading())).toEqual([]);
  });

  it('posts an absent member once, although the cause keeps changing', async () => {
    const { during } = start();
    const posts: string[] = [];
    for (let minute = 0; minute < 30; minute++)
      posts.push(
        ...(await during(
          MINUTE_MS,
          leading({ ...alarm('MEMBER_UNREACHABLE', 3), message: `cause ${minute}` }),
        )),
      );
    expect(posts).toEqual(['raised MEMBER_UNREACHABLE']);
  });

  it('is silent during a rolling restart, an election and a hold, and about alarms that can wait', async () => {
    const { during } = start();
    const routine: readonly (readonly [number, Observation])[] = [
      [90 * SECOND_MS, leading(...MEMBER_DOWN)],
      [20 * SECOND_MS, leading()],
      [90 * SECOND_MS, leading(alarm('NO_FAULT_TOLERANCE'), alarm('MEMBER_UNREACHABLE', 2))],
      [20 * SECOND_MS, { role: 'leaderless' }],
      [HOUR_MS, { role: 'follower' }],
      [50 * SECOND_MS, leading(alarm('RETENTION_NOT_SUSPENDED'))],
      [2 * HOUR_MS, leading(alarm('INSECURE', 1), alarm('RESIDUE_FOUND'))],
    ];
    for (const [durationMs, seen] of routine) expect(await during(durationMs, seen)).toEqual([]);
  });

  it('does not add the alarms of a rolling restart to an urgent one that a new leader repeats', async () => {
    const { during } = start();
    expect(await during(50 * SECOND_MS, leading(URGENT, ...MEMBER_DOWN))).toEqual([
      'raised GRACE_PERIOD_SHORT',
    ]);
    expect(await during(HOUR_MS, leading(URGENT))).toEqual([]);
  });

  it('makes one message of a storm, and keeps a minute between two', async () => {
    const { during } = start();
    const storm = [URGENT, alarm('PURGES_AWAIT_APPROVAL')];
    expect(await during(10 * SECOND_MS, leading(URGENT))).toEqual([]);
    expect(await during(20 * SECOND_MS, leading(...storm))).toEqual([
      'raised PURGES_AWAIT_APPROVAL, raised GRACE_PERIOD_SHORT',
    ]);
    const more = leading(...storm, alarm('DELETE_PENDING'));
    expect(await during(50 * SECOND_MS, more)).toEqual([]);
    expect(await during(10 * SECOND_MS, more)).toEqual([
      'raised DELETE_PENDING, lasting PURGES_AWAIT_APPROVAL, lasting GRACE_PERIOD_SHORT',
    ]);
  });

  it('posts a further stream of an alarm that lasts, but not the end of one', async () => {
    const { during } = start();
    expect(await during(HOUR_MS, about(1, 2))).toEqual(['raised GRACE_PERIOD_SHORT']);
    expect(await during(HOUR_MS, about(1))).toEqual([]);
    expect(await during(40 * SECOND_MS, about(1, 2))).toEqual(['raised GRACE_PERIOD_SHORT']);
    expect(await during(HOUR_MS, about(2, 1))).toEqual([]);
  });

  it.each([0, 30 * SECOND_MS])('posts a stream that replaces another after %i ms', async (gapMs) => {
    const { during } = start();
    await during(HOUR_MS, about(1));
    expect(await during(gapMs, leading())).toEqual([]);
    expect(await during(40 * SECOND_MS, about(2))).toEqual(['raised GRACE_PERIOD_SHORT']);
    expect(await during(30 * SECOND_MS, leading())).toEqual([]);
    expect(await during(HOUR_MS, about(2))).toEqual([]);
  });

  it('posts an alarm whose streams are not known yet', async () => {
    expect(await start().during(HOUR_MS, about())).toEqual(['raised GRACE_PERIOD_SHORT']);
  });

  it('lets a further cause last as long as the first', async () => {
    const { during } = start();
    const [one, two] = [
      leading(alarm('PURGE_BLOCKED')),
      leading(alarm('PURGE_BLOCKED'), alarm('PURGE_BLOCKED')),
    ];
    await during(HOUR_MS, one);
    for (const seen of [two, one, two, one]) expect(await during(3 * MINUTE_MS, seen)).toEqual([]);
    expect(await during(HOUR_MS, two)).toEqual(['raised PURGE_BLOCKED, raised PURGE_BLOCKED']);
  });

  it('takes an alarm that returns at once for the same one', async () => {
    const { during } = start();
    await during(MINUTE_MS, leading(URGENT));
    for (let round = 0; round < 5; round++) {
      expect(await during(40 * SECOND_MS, leading())).toEqual([]);
      expect(await during(40 * SECOND_MS, leading(URGENT))).toEqual([]);
    }
  });

  it('says that its member has no leader, and claims no end for the alarms that it cannot see', async () => {
    const { during } = start();
    const overdue = alarm('PURGE_OVERDUE');
    expect(await during(HOUR_MS, leading(overdue))).toEqual(['raised PURGE_OVERDUE']);
    expect(await during(5 * MINUTE_MS, { role: 'leaderless' })).toEqual([]);
    expect(await during(HOUR_MS, { role: 'leaderless' })).toEqual(['raised NO_LEADER']);
    // A new leader needs minutes to find this alarm again.
    expect(await during(6 * MINUTE_MS, { role: 'leader', term: 2, alarms: [] })).toEqual([
      'ended NO_LEADER, lasting PURGE_OVERDUE',
    ]);
    expect(await during(HOUR_MS, { role: 'leader', term: 2, alarms: [] })).toEqual(['ended PURGE_OVERDUE']);
  });

  it('leaves the alarms to a new leader', async () => {
    const { during } = start();
    await during(MINUTE_MS, leading(URGENT));
    expect(await during(DAY_MS + HOUR_MS, { role: 'follower' })).toEqual([]);
  });
});

describe('a receiver that fails', () => {
  const REFUSAL = { cause: 'the receiver answers with the HTTP status 503' };

  it('raises an alarm, and later hears what it has missed in one message', async () => {
    const { webhook, receiver, during } = start();
    receiver.failure = REFUSAL;
    await during(MINUTE_MS, leading(URGENT));
    await during(10 * MINUTE_MS, leading(...MEMBER_DOWN));
    expect(webhook.alarms()).toEqual([
      { kind: 'WEBHOOK_FAILED', message: `the last message to the webhook has failed: ${REFUSAL.cause}` },
    ]);
    receiver.failure = undefined;
    expect(await during(HOUR_MS, leading(...MEMBER_DOWN))).toEqual([
      'raised NO_FAULT_TOLERANCE, raised MEMBER_UNREACHABLE, ended GRACE_PERIOD_SHORT',
    ]);
    expect(webhook.alarms()).toEqual([]);
  });

  it('gets 32 attempts, and its alarm ends a day after the last', async () => {
    const { webhook, receiver, during } = start();
    receiver.failure = REFUSAL;
    await during(MINUTE_MS, leading(URGENT));
    await during(DAY_MS + 2 * HOUR_MS, leading());
    expect(receiver.attemptsMs).toHaveLength(32);
    expect(webhook.alarms()).toHaveLength(1);
    await during(DAY_MS, leading());
    expect(receiver.attemptsMs).toHaveLength(32);
    expect(webhook.alarms()).toEqual([]);
  });

  it.each([
    [5 * MINUTE_MS, 5 * MINUTE_MS],
    [DAY_MS, HOUR_MS],
  ])('is left alone after a Retry-After of %i ms, for %i ms', async (retryAfterMs, waitMs) => {
    const { receiver, during } = start();
    receiver.failure = { ...REFUSAL, retryAfterMs };
    await during(2 * HOUR_MS, leading(URGENT));
    const [first = 0, second] = receiver.attemptsMs;
    expect(second).toBe(first + waitMs);
  });

  it('gets the waiting alarms as soon as a test has succeeded', async () => {
    const { webhook, receiver, during } = start();
    receiver.failure = REFUSAL;
    await during(2 * HOUR_MS, leading(URGENT));
    expect(await webhook.test()).toBe(REFUSAL.cause);
    receiver.failure = undefined;
    expect(await webhook.test()).toBeUndefined();
    expect(webhook.alarms()).toEqual([]);
    expect(await during(10 * SECOND_MS, leading(URGENT))).toEqual(['raised GRACE_PERIOD_SHORT']);
  });
});

describe('what a member observes', () => {
  const alarms = [alarm('PURGES_STOPPED'), alarm('WEBHOOK_FAILED', 1)];
  const seenWith = (gauges: object, isRemoved = false) =>
    observe({
      alarms: async () => alarms,
      gauges: () => gauges as NodeGauges,
      cluster: { isRemoved: () => isRemoved },
    });
  const core = { role: 'leader', leader: 1, term: 1 };

  it("leaves out an operator's pause, but no other stop of the purges", async () => {
    expect(await seenWith({ core, purge: { stopKind: 'paused' } })).toEqual(leading());
    expect(await seenWith({ core, purge: { stopKind: 'stateInDoubt' } })).toEqual(
      leading(alarm('PURGES_STOPPED')),
    );
  });

  it('misses a leader unless it was removed', async () => {
    expect(await seenWith({ core: { role: 'follower', leader: 2 } })).toEqual({ role: 'follower' });
    expect(await seenWith({ core: { role: 'follower' } })).toEqual({ role: 'leaderless' });
    expect(await seenWith({}, true)).toEqual({ role: 'follower' });
  });
});
