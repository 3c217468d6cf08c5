/** A follower's relay and the leader's handler, joined by the real codecs, on a clock that the test moves. */
import { PassThrough } from 'node:stream';
import { describe, expect, it, vi } from 'vitest';
import { ANYONE, type Principal } from '../../../../../src/service/access/roles.js';
import type { RelayKeepAlivesRequest } from '../../../../../src/generated/sexton/raft/v1/RelayKeepAlivesRequest.js';
import type { KeepAliveRequest } from '../../../../../src/generated/sexton/v1/KeepAliveRequest.js';
import type { CallContext } from '../../../../../src/service/node/api/calls.js';
import type { LeaderSessions } from '../../../../../src/service/node/api/session-api.js';
import { ingestServiceDefinition, relayServiceDefinition } from '../../../../../src/rpc/proto.js';
import { KeepAliveCall } from '../../../../../src/service/server/sessions/keep-alive-call.js';
import {
  BATCH_EVERY_MS,
  BATCH_FRAMES_MAX,
  BATCHES_IN_FLIGHT_MAX,
  HOLD_MS,
  KeepAliveRelay,
} from '../../../../../src/service/server/sessions/keep-alive-relay.js';
import { relayHandler, type RelayMembers } from '../../../../../src/service/server/sessions/relay-call.js';
import { sleep } from '../../../../../src/shared/clock.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { NO_ROLLBACKS } from '../../../../support/no-rollbacks.js';

const { KeepAlive } = ingestServiceDefinition;
const { RelayKeepAlives } = relayServiceDefinition;
const LEADER = { id: 1, address: 'leader' };
const LEASE = { leaseMs: 30_000, drainedRevision: 1, awaitedRevision: 0, revision: 1 };

const frameOf = (fields: KeepAliveRequest) =>
  KeepAlive.requestDeserialize(KeepAlive.requestSerialize({ sessionId: '1', sequence: 1, ...fields }));
const outcomeOf = (answer: Promise<unknown>): Promise<string> =>
  answer.then(
    () => 'OK',
    (error: unknown) => (error as SextonError).reason,
  );
const streams = (length: number) =>
  Array.from({ length }, (_, at) => ({ incarnation: at + 1, problem: 'x'.repeat(1_000) }));

function setUp({ transitMs = 0 } = {}) {
  const clock = new VirtualClock();
  const leader = new FakeNode({ memberId: 1, clock });
  const follower = new FakeNode({ memberId: 2, clock });
  follower.setLeader(LEADER);
  const keepAlive = vi.fn<LeaderSessions['keepAlive']>().mockResolvedValue(LEASE);
  for (const node of [leader, follower])
    node.sessions.asLeader = () =>
      node.leader?.id === node.memberId ? ({ keepAlive } as unknown as LeaderSessions) : undefined;
  const calls = { fromMember: (_name: string, handle: unknown) => handle } as never;
  const handle = relayHandler({
    history: NO_ROLLBACKS,
    sessions: leader.sessions,
    cluster: leader.cluster,
    calls,
  }) as unknown as (request: object) => Promise<object>;
  const batches: { address: string; frames: number | undefined }[] = [];
  const unary = async (
    _: unknown,
    address: string,
    request: RelayKeepAlivesRequest,
    { signal }: CallContext,
  ) => {
    batches.push({ address, frames: request.frames?.length });
    await sleep(clock, transitMs, signal);
    if (signal.aborted) throw new SextonError('CANCELLED', 'given up');
    const response = await handle(
      RelayKeepAlives.requestDeserialize(RelayKeepAlives.requestSerialize(request)),
    );
    return RelayKeepAlives.responseDeserialize(RelayKeepAlives.responseSerialize(response));
  };
  const { sessions, cluster } = follower;
  const relay = new KeepAliveRelay({
    history: NO_ROLLBACKS,
    clock,
    sessions,
    cluster,
    members: { unary } as unknown as RelayMembers,
  });

  /** A call of one frame, which its sender half-closes at once. */
  const send = (fields: KeepAliveRequest = {}, principal: Principal = ANYONE) => {
    const leaving = new AbortController();
    const answers: unknown[] = [];
    const scope = {
      call: { principal },
      signal: leaving.signal,
      writer: { write: (answer: unknown) => answers.push(answer) },
      frameLane: { admit: (_: unknown, { begin }: { begin: () => void }) => begin() },
    };
    const call = new PassThrough({ objectMode: true }).end({ ok: true, request: frameOf(fields) });
    const outcome = outcomeOf(
      new KeepAliveCall({ clock, cluster, relay }, call as never, scope as never).run(),
    );
    return { answers, outcome, leave: () => leaving.abort(new SextonError('CANCELLED', 'left')) };
  };
  const sendMany = (length: number, fields: KeepAliveRequest = {}) => {
    const received = { frame: frameOf(fields), principal: ANYONE, receivedMs: 0, isGone: () => false };
    return Promise.all(Array.from({ length }, () => relay.renew(received)));
  };
  return { clock, leader, follower, keepAlive, batches, send, sendMany };
}

describe('a held frame', () => {
  it.each([
    ['another member', LEADER],
    ['its own member', { id: 2, address: 'follower' }],
  ])('is answered only when %s leads, which learns its age', async (_, elected) => {
    const { clock, follower, keepAlive, send } = setUp();
    follower.setLeader(undefined);
    const { answers, outcome } = send();
    await clock.advance(2_000);
    expect(answers).toEqual([]);
    follower.setLeader(elected);
    expect(await clock.run(outcome)).toBe('OK');
    expect(answers).toMatchObject([{ sequence: 1, leaseRemaining: { seconds: 30 } }]);
    expect(keepAlive.mock.calls).toMatchObject([[{ sessionId: 1 }, 2_000 + BATCH_EVERY_MS]]);
  });

  it.each(['follower', 'leader'] as const)(
    'is refused at the limit if the %s knows no leader',
    async (who) => {
      const { clock, send, ...nodes } = setUp();
      nodes[who].setLeader(undefined);
      expect(await clock.run(send().outcome, 2 * HOLD_MS)).toBe('NO_LEADER');
      expect([clock.monotonicMs(), clock.pendingTimers]).toEqual([HOLD_MS, 0]);
    },
  );

  it('is dropped when its caller has left, or the member has ended its call', async () => {
    const { clock, follower, batches, send } = setUp();
    follower.setLeader(undefined);
    const [left, objecting] = [send(), send({ objection: 'another store' })];
    await clock.advance(100);
    left.leave();
    follower.setLeader(LEADER);
    await clock.advance(100);
    expect([await left.outcome, await objecting.outcome]).toEqual(['CANCELLED', 'NO_LEADER']);
    expect([batches, clock.pendingTimers, follower.leaderListeners.size]).toEqual([[], 0, 0]);
  });
});

describe('a batch', () => {
  it('has a limit of frames, and only a few are in flight', async () => {
    const { clock, batches, sendMany } = setUp({ transitMs: 1_000 });
    const answered = sendMany(BATCH_FRAMES_MAX * BATCHES_IN_FLIGHT_MAX + 1);
    await clock.advance(999);
    expect(batches.map(({ frames }) => frames)).toEqual(Array(BATCHES_IN_FLIGHT_MAX).fill(BATCH_FRAMES_MAX));
    await clock.run(answered);
  });

  it('ends with the frame that reaches 1 MiB', async () => {
    const { clock, batches, sendMany } = setUp();
    await clock.run(sendMany(3, { takenUp: streams(600) }));
    expect(batches.map(({ frames }) => frames)).toEqual([2, 1]);
  });

  it('does not carry the unchecked streams of a frame that only renews', async () => {
    const { clock, batches, send } = setUp();
    send({ renewOnly: true, takenUp: streams(1_100) });
    await clock.run(send().outcome);
    expect(batches).toMatchObject([{ frames: 2 }]);
  });

  it('gives each frame its own answer or refusal', async () => {
    const { clock, batches, keepAlive, send } = setUp();
    keepAlive.mockRejectedValueOnce(new SextonError('SESSION_EXPIRED', 'expired'));
    const calls = [7, 8, 9].map((sequence) => send({ sequence }));
    const outcomes = await clock.run(Promise.all(calls.map(({ outcome }) => outcome)));
    expect([outcomes, batches.length]).toEqual([['SESSION_EXPIRED', 'OK', 'OK'], 1]);
    expect(calls.map(({ answers }) => answers)).toMatchObject([[], [{ sequence: 8 }], [{ sequence: 9 }]]);
  });

  it('is given up when another member leads', async () => {
    const { clock, follower, batches, send } = setUp({ transitMs: HOLD_MS });
    send();
    await clock.advance(100);
    follower.setLeader({ id: 3, address: 'successor' });
    await clock.advance(2 * BATCH_EVERY_MS);
    expect(batches.map(({ address }) => address)).toEqual(['leader', 'successor']);
  });

  it.each([
    [1_000, 1_700, 700],
    [1_700, 1_000, 0],
    [1_000, 99_000, 10_000],
    [undefined, 1_000, 0],
    [1_000, undefined, 0],
  ])('that leaves at %s and arrives at %s ages its frames by %i ms', async (sentMs, arrivedMs, ageMs) => {
    const { clock, leader, follower, keepAlive, send } = setUp();
    follower.cluster.estimateMs = sentMs;
    leader.cluster.estimateMs = arrivedMs;
    await clock.run(send().outcome);
    expect(keepAlive.mock.calls[0]?.[1]).toBe(ageMs);
  });

  it('carries the owner and the limits of each frame, and keeps an empty list apart from an absent one', async () => {
    const { clock, keepAlive, send } = setUp();
    const scopes = [
      undefined,
      { tenants: [] },
      { namePrefixes: [] },
      { tenants: ['', 'a'], namePrefixes: ['b'] },
    ];
    for (const [at, scope] of scopes.entries())
      send({}, { name: `node-${at}`, role: 'ingest', streams: scope });
    await clock.run(send({}, { name: 'root', role: 'admin' }).outcome);
    expect(keepAlive.mock.calls.map(([{ by, scope }]) => [by, scope])).toEqual([
      ...scopes.map((scope, at) => [`node-${at}`, scope]),
      [undefined, undefined],
    ]);
  });
});
