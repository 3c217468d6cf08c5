/** Tests the time limits of tries with the default settings, on modelled links and a virtual clock. */
import { expect, it } from 'vitest';
import { CallRunner } from '../../../../src/client/calls/call-runner.js';
import { LeaderRouting } from '../../../../src/client/calls/leader-routing.js';
import { Lifetime } from '../../../../src/client/calls/lifetime.js';
import { COOLDOWN } from '../../../../src/client/calls/unary-caller.js';
import { resolveOptions } from '../../../../src/client/options.js';
import { mutateStreams, type MutateDeps } from '../../../../src/client/streams/mutations.js';
import { TransportError, type TrySettings } from '../../../../src/client/transport/transport.js';
import { delay } from '../../../../src/shared/clock.js';
import { VirtualClock } from '../../../support/clocks.js';

/** Makes one call to nodes that need these times. Returns which node has answered, and when. */
async function call(nodes: { connectMs: number; answerMs: number }[], options = {}) {
  const clock = new VirtualClock();
  const endpoints = nodes.map((_, at) => `node-${at}:1`);
  const step =
    (kind: 'connectMs' | 'answerMs') =>
    async (endpoint: string, { timeoutMs }: TrySettings) => {
      const neededMs = nodes[endpoints.indexOf(endpoint)]![kind];
      await delay(clock, Math.min(neededMs, timeoutMs));
      if (neededMs > timeoutMs) throw new TransportError('timeout', endpoint, 'no answer in time');
    };
  const runner = new CallRunner({
    ...resolveOptions({ endpoints, clock }),
    routing: new LeaderRouting({ endpoints, startAt: 0, ...COOLDOWN }),
    lifetime: new Lifetime(),
    transport: { connectForTry: step('connectMs') },
  });
  const attempt = (endpoint: string, settings: TrySettings) =>
    step('answerMs')(endpoint, settings).then(() => ({
      node: endpoints.indexOf(endpoint),
      atMs: clock.monotonicMs(),
    }));
  return clock.run(runner.run({ write: false, repeatable: true, route: 'any', attempt }, options));
}

const NEAR = { connectMs: 0, answerMs: 0 };

it.each([30, 300, 600])(
  'stays with its first node at %i ms, although that must connect to the leader too',
  async (tripMs) => {
    const node = { connectMs: 3 * tripMs, answerMs: 8 * tripMs };
    expect(await call([node, node, node])).toEqual({ node: 0, atMs: 11 * tripMs });
  },
);

it('gets an answer that takes every node longer than one try', async () => {
  const node = { connectMs: 0, answerMs: 3_500 };
  expect(await call([node, node, node])).toEqual({ node: 1, atMs: 5_500 });
});

it('leaves a near node that hangs after one try', async () => {
  expect(await call([{ connectMs: 0, answerMs: Infinity }, NEAR])).toEqual({ node: 1, atMs: 2_000 });
});

it.each([
  { hanging: 1, timeoutMs: 3_000 },
  { hanging: 1, timeoutMs: 10_000 },
  { hanging: 2, timeoutMs: 5_000 },
  { hanging: 2, timeoutMs: 10_000 },
])('gets past $hanging hanging nodes within $timeoutMs ms', async ({ hanging, timeoutMs }) => {
  for (const connectMs of [0, 800, 1_500, 2_500, 3_000, Infinity]) {
    const nodes = [0, 1, 2].map((at) =>
      at < hanging ? { connectMs, answerMs: Infinity } : { connectMs: 300, answerMs: 600 },
    );
    expect(await call(nodes, { timeoutMs })).toMatchObject({ node: hanging });
  }
});

it('leaves a node that never connects, and sooner if the call is short', async () => {
  const nodes = [{ connectMs: Infinity, answerMs: 0 }, NEAR];
  expect(await call(nodes)).toEqual({ node: 1, atMs: 3_000 });
  expect(await call(nodes, { timeoutMs: 2_500 })).toEqual({ node: 1, atMs: 2_000 });
});

it('lets a pipeline reach the third node after two that connect late and hang', async () => {
  const clock = new VirtualClock();
  const endpoints = ['a:1', 'b:1', 'c:1'];
  const called: string[] = [];
  const transport = {
    connectForTry: (endpoint: string) => delay(clock, endpoint === 'c:1' ? 500 : 1_500),
    mutateStreams: (endpoint: string, signal: AbortSignal) => ({
      send: () => Promise.resolve(called.push(endpoint)),
      halfClose: () => undefined,
      answers: (async function* () {
        await delay(clock, endpoint === 'c:1' ? 100 : 60_000, signal);
        yield [{ sequence: 1 }];
      })(),
    }),
  };
  const deps = {
    ...resolveOptions({ endpoints, clock }),
    routing: new LeaderRouting({ endpoints, startAt: 0, ...COOLDOWN }),
    lifetime: new Lifetime(),
    newRequestId: () => 'id',
    transport,
  } as unknown as MutateDeps;
  const results = mutateStreams(deps, [{ kind: 'delete', name: 'web' }], {});
  expect((await clock.run(results.next())).value).toMatchObject({ ok: true });
  expect(called).toEqual(endpoints);
  await clock.run(results.return());
});
