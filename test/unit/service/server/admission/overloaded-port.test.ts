/** Overload over real gRPC: what a refused caller sees, and what still gets through. The test controls the lanes' time. */
import { Metadata } from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { SextonClient, SextonError } from '../../../../../src/client/index.js';
import { FORWARDED_KEY } from '../../../../../src/service/server/security/call-access.js';
import { CallAdmission } from '../../../../../src/service/server/admission/call-admission.js';
import { shortenTimeout, timeoutMsOf } from '../../../../../src/service/server/grpc/unbegun-calls.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { failure, startGrpc, unary } from '../../../../support/grpc-fixture.js';

const TIMEOUT_MS = 60_000;

/** A node whose ordinary calls all wait, until `relieve` is called. */
async function overloaded() {
  const clock = new VirtualClock();
  const admission = new CallAdmission({
    clock,
    defer: (callback) => void setImmediate(callback),
    idleMs: () => 0,
    onRefused: () => undefined,
  });
  const { ordinary } = admission.lanes;
  const inProgress = Array.from({ length: 4_096 }, () => ordinary.enter(Infinity));
  const admit = vi.spyOn(ordinary, 'admit');
  const node = new FakeNode();
  node.cluster.uid = 'ab'.repeat(16);
  const grpc = await startGrpc(node, { admission });
  const client = new SextonClient({
    endpoints: grpc.address,
    maxTries: 1,
    requestTimeoutMs: TIMEOUT_MS,
    perTryTimeoutMs: TIMEOUT_MS,
  });
  onTestFinished(async () => {
    client.close();
    await grpc.close();
  });
  const { streams } = grpc;
  return {
    clock,
    grpc,
    client,
    admission,
    create: (name: string) =>
      unary(streams, streams.CreateStream.bind(streams), { name }, { deadline: Date.now() + TIMEOUT_MS }),
    proposals: () => node.seen.filter(({ method }) => method === 'propose'),
    waitFor: (count: number) => expect.poll(() => admit.mock.calls.length).toBe(count),
    relieve: () => {
      for (const leave of inProgress) leave();
    },
  };
}

describe('an overloaded node', () => {
  it('refuses a waiting write when its time is up and the next one at once, with a retry time, and proposes neither', async () => {
    const { clock, create, waitFor, proposals, relieve, admission } = await overloaded();
    const late = failure(create('late'));
    await waitFor(1);
    clock.advanceSync(1_000);
    const refusal = { reason: 'TOO_MANY_REQUESTS', code: 8, retryAfterMs: 500 };
    vi.spyOn(admission.lanes.ordinary, 'refuses').mockReturnValueOnce(true);
    expect(await failure(create('next'))).toMatchObject(refusal);
    clock.advanceSync(0.9 * TIMEOUT_MS);
    expect(await late).toMatchObject(refusal);
    expect(admission.alarms()).toMatchObject([
      { kind: 'CALLS_REFUSED', message: expect.stringMatching(/most recently from 127\.0\.0\.1:\d+$/) },
    ]);
    relieve();
    await create('last');
    expect(proposals()).toMatchObject([{ command: { name: 'last' } }]);
  });

  it('does the same for multiplexed calls', async () => {
    const { clock, client, waitFor, proposals, grpc } = await overloaded();
    // The library multiplexes once it knows the node.
    await client.leaderStatus();
    const calls = Array.from({ length: 50 }, (_, nth) =>
      client.createStream({ name: `s${nth}` }).catch((error: unknown) => error),
    );
    await waitFor(50);
    clock.advanceSync(TIMEOUT_MS);
    for (const error of await Promise.all(calls)) {
      expect(error).toBeInstanceOf(SextonError);
      expect(error).toMatchObject({ reason: 'TOO_MANY_REQUESTS', retryAfterMs: 500 });
    }
    expect(proposals()).toEqual([]);
    client.close();
    await expect
      .poll(() => grpc.requests.map(({ method }) => method))
      .toContain('StreamService/MultiplexCalls');
  });

  it('lets a call that a member has forwarded wait, where it refuses a client at once', async () => {
    const { grpc, admission } = await overloaded();
    const { cluster } = grpc;
    vi.spyOn(admission.lanes.status, 'refuses').mockReturnValue(true);
    const direct = unary(cluster, cluster.GetLeaderStatus.bind(cluster), {});
    expect((await failure(direct)).reason).toBe('TOO_MANY_REQUESTS');
    const metadata = new Metadata();
    metadata.set(FORWARDED_KEY, '2');
    const error = await new Promise((resolve) => cluster.GetLeaderStatus({}, metadata, resolve));
    expect(error).toBeNull();
  });

  it('subtracts the wait from the time that the handler has', async () => {
    const { clock, create, waitFor, proposals, relieve } = await overloaded();
    const created = create('web');
    await waitFor(1);
    clock.advanceSync(20_000);
    relieve();
    await created;
    expect(proposals()[0]?.deadlineMs).toBeLessThanOrEqual(TIMEOUT_MS - 20_000);
  });

  it('lets a pipeline wait instead of refusing it, and keeps its order', async () => {
    const { clock, client, waitFor, proposals, relieve } = await overloaded();
    const names = Array.from({ length: 20 }, (_, nth) => `s${nth}`);
    const results: boolean[] = [];
    const done = (async () => {
      const mutations = names.map((name) => ({ kind: 'create', name }) as const);
      for await (const { ok } of client.mutateStreams(mutations)) results.push(ok);
    })();
    await waitFor(names.length);
    clock.advanceSync(10 * TIMEOUT_MS);
    expect(proposals()).toEqual([]);
    relieve();
    await done;
    expect(results).toEqual(names.map(() => true));
    expect(proposals()).toMatchObject(names.map((name) => ({ command: { name } })));
  });

  it('opens a watch while holds wait, because they have different lanes', async () => {
    const { client, admission } = await overloaded();
    for (let nth = 0; nth < 2_048; nth++) admission.lanes.control.enter(Infinity);
    const admit = vi.spyOn(admission.lanes.watch, 'admit');
    const first = client
      .watchStreams()
      .next()
      .catch(() => undefined);
    await expect.poll(() => admit.mock.calls.length).toBe(1);
    client.close();
    await first;
  });

  it('still answers the status, reads, undeletes, holds, lists and watches', async () => {
    const { client, grpc } = await overloaded();
    await expect(client.getStream({ name: 'web' })).rejects.toMatchObject({ reason: 'STREAM_NOT_FOUND' });
    const { cluster } = grpc;
    await unary(cluster, cluster.GetLeaderStatus.bind(cluster), {});
    await expect(client.undeleteStream({ name: 'web' })).rejects.toMatchObject({
      reason: 'STREAM_NOT_FOUND',
    });
    const { streams } = grpc;
    const hold = unary(streams, streams.HoldStream.bind(streams), { name: 'web', reason: 'case 7' });
    expect((await failure(hold)).reason).not.toBe('TOO_MANY_REQUESTS');
    for await (const item of client.watchStreams({ from: 'list' })) {
      expect(item.kind).toBe('snapshot');
      break;
    }
  });
});

it.each([
  ['2H', 7_200_000],
  ['3M', 180_000],
  ['5S', 5_000],
  ['250m', 250],
  ['4000000u', 4_000],
  ['50000000n', 50],
  ['soon', Infinity],
  ['5', Infinity],
  [undefined, Infinity],
])('reads the timeout %s as %d ms', (text, timeoutMs) => {
  expect(timeoutMsOf({ 'grpc-timeout': text })).toBeCloseTo(timeoutMs);
});

it('does not shorten a timeout to more digits than gRPC reads', () => {
  const headers = { 'grpc-timeout': '48H' };
  shortenTimeout(headers, 48 * 3_600_000 - 5);
  expect(headers['grpc-timeout']).toBe('48H');
});
