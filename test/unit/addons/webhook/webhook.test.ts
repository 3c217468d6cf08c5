import { describe, expect, it, onTestFinished } from 'vitest';
import type { AlarmView, ProcessAlarm } from '../../../../src/service/node/api/alarm.js';
import type { NodeGauges } from '../../../../src/service/node/api/node-metrics.js';
import type { Observation } from '../../../../src/addons/webhook/faults.js';
import type { WebhookMessage } from '../../../../src/addons/webhook/message.js';
import { observe } from '../../../../src/addons/webhook/observe.js';
import type { PostFailure } from '../../../../src/addons/webhook/post.js';
import { alarmsAsNews, Webhook } from '../../../../src/addons/webhook/webhook.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '../../../../src/shared/time-units.js';
import { VirtualClock } from '../../../support/clocks.js';

const alarm = (kind: AlarmView['kind'], memberId?: number): AlarmView => ({
  kind,
  memberId,
  message: `the cause of ${kind}`,
  raisedMs: undefined,
});
const leadingIn = (term: number, ...alarms: AlarmView[]) =>
  ({ role: 'leader', term, alarms }) satisfies Observation;
const leading = (...alarms: AlarmView[]): Observation => leadingIn(1, ...alarms);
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
  const sender = { clusterId: 'logs', memberId: 1 };
  const webhook = new Webhook({
    topic: 'alarm',
    sender,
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
  void webhook.run(alarmsAsNews(sender, clock, async () => seen));
  /** The messages that arrive while the member sees this. */
  const during = async (durationMs: number, observation: Observation): Promise<string[]> => {
    seen = observation;
    accepted = [];
    await clock.advance(durationMs);
    return accepted.map(({ alarms }) => alarms.map(({ state, kind }) => `${state} ${kind}`).join(', '));
  };
  /** The messages of so many rounds, each with these observations. */
  const repeat = async (
    rounds: number,
    steps: (round: number) => readonly (readonly [number, Observation])[],
  ) => {
    const posts: string[] = [];
    for (let round = 0; round < rounds; round++)
      for (const step of steps(round)) posts.push(...(await during(...step)));
    return posts;
  };
  return { webhook, receiver, during, repeat, texts: () => accepted.map(({ text }) => text).join('\n') };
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
      [20 * SECOND_MS, { role: 'leaderless', term: 1, alarms: [] }],
      [HOUR_MS, { role: 'follower', term: 1, alarms: [] }],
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
    expect(await during(5 * MINUTE_MS, { role: 'leaderless', term: 1, alarms: [] })).toEqual([]);
    expect(await during(HOUR_MS, { role: 'leaderless', term: 1, alarms: [] })).toEqual(['raised NO_LEADER']);
    // A new leader needs minutes to find this alarm again.
    expect(await during(6 * MINUTE_MS, leadingIn(2))).toEqual(['ended NO_LEADER']);
    expect(await during(HOUR_MS, leadingIn(2))).toEqual(['ended PURGE_OVERDUE']);
  });

  it('leaves the alarms to a new leader', async () => {
    const { during } = start();
    await during(MINUTE_MS, leading(URGENT));
    expect(await during(DAY_MS + HOUR_MS, { role: 'follower', term: 1, alarms: [] })).toEqual([]);
  });
});

describe('a fault that comes and goes', () => {
  const down = (memberId: number) =>
    leading(alarm('NO_FAULT_TOLERANCE'), alarm('MEMBER_UNREACHABLE', memberId));

  it('is posted once, and ends when it has stayed away', async () => {
    const { during, repeat } = start();
    const posts = await repeat(40, () => [
      [20 * SECOND_MS, leading(alarm('GATEWAY_GONE'))],
      [3 * MINUTE_MS, leading()],
    ]);
    expect(posts).toEqual(['raised GATEWAY_GONE']);
    expect(await during(15 * MINUTE_MS, leading())).toEqual(['ended GATEWAY_GONE']);
  });

  it('says when it was last seen, if it is absent at the time of the post', async () => {
    const { during, texts } = start();
    const posted: string[] = [];
    for (let round = 0; round < 10; round++) {
      await during(10 * SECOND_MS, down(2));
      await during(MINUTE_MS, leading());
      posted.push(texts());
    }
    expect(posted.join()).toMatch(/It was last seen \d+s ago/);
  });

  it('is posted once beside a subject that lasts', async () => {
    const { during, repeat } = start();
    const blocked = (...subjects: number[]) => leading({ ...alarm('PURGE_BLOCKED'), subjects });
    await during(HOUR_MS, blocked(1));
    const posts = await repeat(30, () => [
      [MINUTE_MS, blocked(1, 2)],
      [MINUTE_MS, blocked(1)],
    ]);
    expect(posts).toEqual(['raised PURGE_BLOCKED']);
  });

  it('is not seen in the restarts of many nodes, or in one restart every ten minutes', async () => {
    const { repeat } = start();
    const ofNodes = await repeat(20, (node) => [
      [MINUTE_MS, leading({ ...alarm('INGEST_NODE_DOWN'), subjects: [node] })],
      [MINUTE_MS, leading()],
    ]);
    const ofMember = await repeat(20, () => [
      [30 * SECOND_MS, down(3)],
      [10 * MINUTE_MS, leading()],
    ]);
    expect([...ofNodes, ...ofMember]).toEqual([]);
  });

  it('is posted once by the member that has counted the elections, whoever leads', async () => {
    const { during, repeat } = start();
    const alarms = [alarm('FREQUENT_ELECTIONS', 1)];
    const roles = ['follower', 'leader'] as const;
    const posts = await repeat(200, (term) =>
      roles.slice(0, term < 100 ? 1 : 2).map((role) => [20 * SECOND_MS, { role, term, alarms }]),
    );
    expect(posts).toEqual(['raised FREQUENT_ELECTIONS']);
    expect(await during(HOUR_MS, { role: 'follower', term: 200, alarms: [] })).toEqual([
      'ended FREQUENT_ELECTIONS',
    ]);
  });

  it('has the short terms of a member add up, and is not repeated in each', async () => {
    const posts = await start().repeat(12, (round) => [
      [6 * MINUTE_MS, leadingIn(2 * round + 1, alarm('PURGE_OVERDUE'))],
      [20 * MINUTE_MS, { role: 'follower', term: 2 * round + 2, alarms: [] }],
    ]);
    expect(posts[0]).toBe('raised PURGE_OVERDUE');
    // Each is half an hour or more after the one before.
    expect(posts.slice(1)).toEqual(Array(6).fill('lasting PURGE_OVERDUE'));
  });

  it('is posted although no term outlasts the wait for more news', async () => {
    const posts = await start().repeat(40, (round) => [
      [10 * SECOND_MS, leadingIn(2 * round + 1, URGENT)],
      [20 * SECOND_MS, { role: 'follower', term: 2 * round + 2, alarms: [] }],
    ]);
    expect(posts).toEqual(['raised GRACE_PERIOD_SHORT']);
  });

  it('is posted by one in ten starts of a crashing leader, if the catalog shows that it has lasted', async () => {
    const posts: string[] = [];
    for (let term = 1; term <= 20; term++)
      posts.push(
        ...(await start().during(
          12 * SECOND_MS,
          leadingIn(term, { ...alarm('PURGE_OVERDUE'), hasLasted: true }),
        )),
      );
    expect(posts).toEqual(['raised PURGE_OVERDUE', 'raised PURGE_OVERDUE']);
  });

  it('is not posted as raised after its end', async () => {
    const { during, texts } = start();
    await during(10 * SECOND_MS, leading(URGENT));
    expect(await during(HOUR_MS, leading())).toEqual(['ended GRACE_PERIOD_SHORT']);
    expect(texts()).toMatch(/CAME AND WENT `GRACE_PERIOD_SHORT`: Data will be[^]*Check: `sexton stream list/);
    await during(HOUR_MS, leading(URGENT));
    await during(HOUR_MS, leading());
    expect(texts()).toContain('ENDED `GRACE_PERIOD_SHORT`');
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
      {
        kind: 'WEBHOOK_FAILED',
        message: `the last message to the webhook for alarms has failed: ${REFUSAL.cause}`,
      },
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
  const alarms = [alarm('PURGES_STOPPED'), alarm('WEBHOOK_FAILED', 1), alarm('FREQUENT_ELECTIONS', 2)];
  const seenWith = (gauges: object, isRemoved = false, ofNotices: ProcessAlarm[] = [], memberId = 1) =>
    observe(
      {
        alarms: async () => alarms,
        gauges: () => gauges as NodeGauges,
        memberId,
        cluster: { isRemoved: () => isRemoved },
      },
      ofNotices,
    );
  const core = { role: 'leader', leader: 1, term: 1 };

  it("leaves out an operator's pause, but no other stop of the purges", async () => {
    expect(await seenWith({ core, purge: { stopKind: 'paused' } })).toEqual(leading());
    expect(await seenWith({ core, purge: { stopKind: 'stateInDoubt' } })).toEqual(
      leading(alarm('PURGES_STOPPED')),
    );
  });

  it('has the failure of the webhook for notices', async () => {
    const failure = { kind: 'WEBHOOK_FAILED', message: 'the cause of WEBHOOK_FAILED' } as const;
    expect(await seenWith({ core, purge: { stopKind: 'paused' } }, false, [failure])).toEqual(
      leading(alarm('WEBHOOK_FAILED', 1)),
    );
  });

  it('has its own alarm about elections as a follower too', async () => {
    const { alarms: seen } = await seenWith({ core: { role: 'follower', leader: 1 } }, false, [], 2);
    expect(seen).toEqual([alarm('FREQUENT_ELECTIONS', 2)]);
  });

  it('misses a leader unless it was removed', async () => {
    expect(await seenWith({ core: { role: 'follower', leader: 2 } })).toMatchObject({
      role: 'follower',
      alarms: [],
    });
    expect(await seenWith({ core: { role: 'follower' } })).toMatchObject({ role: 'leaderless', alarms: [] });
    expect(await seenWith({}, true)).toMatchObject({ role: 'follower', alarms: [] });
  });
});
