/** Which calls share the stream to a node, and which have a stream of their own. */
import { beforeEach, expect, it } from 'vitest';
import type { CallLinkEvents } from '../../../../src/client/transport/call-multiplexer.js';
import { CallStreams } from '../../../../src/client/transport/call-streams.js';
import type { TrySettings, UnaryMethod } from '../../../../src/client/transport/transport.js';
import type { CallItem } from '../../../../src/rpc/multiplexed-calls.js';
import { streamServiceDefinition } from '../../../../src/rpc/proto.js';
import { type Reason, SextonError } from '../../../../src/shared/errors.js';
import { settle, VirtualClock } from '../../../support/clocks.js';

const { signal } = new AbortController();

let clock: VirtualClock;
let mayOpen: boolean;
let opened: CallLinkEvents[];
let shared: CallItem[];
/** The calls that had a stream of their own. */
let single: { readonly method: UnaryMethod; readonly request: unknown; readonly settings: TrySettings }[];
let cancelled: number;
let refusal: SextonError | undefined;
let streams: CallStreams;

beforeEach(() => {
  clock = new VirtualClock();
  mayOpen = true;
  opened = [];
  shared = [];
  single = [];
  cancelled = 0;
  refusal = undefined;
  streams = new CallStreams({
    clock,
    mayOpen: () => mayOpen,
    open: (_, events) => {
      opened.push(events);
      return {
        write: (calls) => {
          shared.push(...calls);
          return true;
        },
        halfClose: () => undefined,
        cancel: () => {
          cancelled++;
        },
      };
    },
    single: (_, method, request, settings) => {
      single.push({ method, request, settings });
      return refusal === undefined ? Promise.resolve({ stream: null } as never) : Promise.reject(refusal);
    },
    errorOf: (_, status) => new SextonError(status.toString() as Reason, 'refused'),
  });
});

const create = (name: string): Promise<unknown> =>
  streams.unary('n1:7401', 'CreateStream', { name, requestId: `id of ${name}` }, { timeoutMs: 900, signal });

it('a call in the stream has the bytes of the single call, and its answer', async () => {
  const answer = create('app');
  await settle();
  const [item] = shared as [CallItem];
  expect(streamServiceDefinition.CreateStream.requestDeserialize(item.request)).toMatchObject({
    name: 'app',
    requestId: 'id of app',
  });
  const bytes = streamServiceDefinition.CreateStream.responseSerialize({ stream: { name: 'app' } });
  opened[0]?.onAnswers([{ id: item.id, result: 'CreateStream', bytes }]);
  expect(await answer).toMatchObject({ stream: { name: 'app' } });
  expect(single).toEqual([]);
});

it('methods that the stream does not carry, and calls before it may be opened, have their own streams', async () => {
  await streams.unary('n1:7401', 'ListStreams', {}, { timeoutMs: 900, signal });
  mayOpen = false;
  await create('app');
  expect(single.map(({ method }) => method)).toEqual(['ListStreams', 'CreateStream']);
  expect(opened).toEqual([]);
});

it('a call to a node without the shared stream is repeated on its own, in the time that is left', async () => {
  const answer = create('a');
  await settle();
  clock.advanceSync(100);
  opened[0]?.onEnd(new SextonError('UNIMPLEMENTED', 'unknown method'));
  await answer;
  expect(single.map(({ request, settings }) => [request, settings.timeoutMs])).toEqual([
    [{ name: 'a', requestId: 'id of a' }, 800],
  ]);
});

it('an answer that cannot be decoded leaves the outcome unknown', async () => {
  const answer = create('app');
  await settle();
  opened[0]?.onAnswers([{ id: 1, result: 'CreateStream', bytes: Buffer.from([0xff]) }]);
  await expect(answer).rejects.toMatchObject({ name: 'TransportError', kind: 'broken' });
});

it('a stream that has ended is opened again by the next call', async () => {
  const answer = create('a');
  await settle();
  opened[0]?.onAccepted();
  opened[0]?.onEnd(undefined);
  await expect(answer).rejects.toMatchObject({ reason: 'NODE_STOPPING' });
  create('b').catch(() => undefined);
  expect(opened).toHaveLength(2);
});

it('a call that is refused because of old credentials is repeated with the current ones, and so are the next calls', async () => {
  const refuseFirst = async (): Promise<void> => {
    await settle();
    opened[0]?.onAccepted();
    opened[0]?.onAnswers([
      { id: shared.at(-1)?.id ?? 0, result: 'error', bytes: Buffer.from('UNAUTHENTICATED') },
    ]);
  };
  refusal = new SextonError('UNAUTHENTICATED', 'the token has expired');
  const [refused] = [create('a'), refuseFirst()];
  await expect(refused).rejects.toBe(refusal);
  // The current credentials are not better. The stream stays.
  refusal = undefined;
  const [accepted] = [create('b'), refuseFirst()];
  await accepted;
  expect(opened).toHaveLength(1);
  const last = create('c');
  expect(opened).toHaveLength(2);
  streams.close();
  await expect(last).rejects.toMatchObject({ kind: 'cancelled' });
  expect(cancelled).toBe(2);
});

it('a stream carries less than the 1 MiB at which nginx ends it', async () => {
  for (let count = 0; count < 20; count++) {
    const settings = { timeoutMs: 900, signal: new AbortController().signal };
    streams.unary('n1:7401', 'CreateStream', { name: 'n'.repeat(50_000) }, settings).catch(() => undefined);
  }
  await settle();
  expect([opened.length, single.length]).toEqual([2, 0]);
  streams.close();
});
