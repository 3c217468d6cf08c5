/** Calls over one stream: what shares a message, and how each call ends when the stream, the node or the caller does. */
import { beforeEach, describe, expect, it } from 'vitest';
import { CallMultiplexer, type CallLinkEvents } from '../../../../src/client/transport/call-multiplexer.js';
import { TransportError } from '../../../../src/client/transport/transport.js';
import type { CallItem } from '../../../../src/rpc/multiplexed-calls.js';
import { SextonError } from '../../../../src/shared/errors.js';
import { settle, VirtualClock } from '../../../support/clocks.js';

let clock: VirtualClock;
let node: CallLinkEvents;
let messages: (readonly CallItem[])[];
let hasRoom: boolean;
let linkState: 'open' | 'half-closed' | 'cancelled';
let ends: (Error | undefined)[];
let multiplexer: CallMultiplexer;

beforeEach(() => {
  clock = new VirtualClock();
  messages = [];
  hasRoom = true;
  linkState = 'open';
  ends = [];
  multiplexer = new CallMultiplexer({
    endpoint: 'n1:7401',
    clock,
    open: (events) => {
      node = events;
      return {
        write: (calls) => {
          messages.push(calls);
          return hasRoom;
        },
        halfClose: () => (linkState = 'half-closed'),
        cancel: () => (linkState = 'cancelled'),
      };
    },
    errorOf: (status) => new Error(status.toString()),
    ended: (error) => ends.push(error),
  });
});

/** Makes a call and returns how it ended so far. */
function call(text: string, timeoutMs = 1_000, signal = new AbortController().signal): { outcome: unknown } {
  const state: { outcome: unknown } = { outcome: 'waits' };
  const answer = multiplexer.call('CreateStream', Buffer.from(text), { timeoutMs, signal });
  if (answer === undefined) return { outcome: 'does not fit' };
  answer.then(
    (response) => (state.outcome = response.toString()),
    (error: unknown) => {
      state.outcome = error instanceof TransportError ? error.kind : error;
    },
  );
  return state;
}

const sent = (): string[][] =>
  messages.map((calls) =>
    calls.map(({ id, action, request }) => (action === 'cancel' ? `cancel ${id}` : request.toString())),
  );
const answer = (id: number, text: string): void =>
  node.onAnswers([{ id, result: 'CreateStream', bytes: Buffer.from(text) }]);

/** The node has accepted the stream, and the first call is answered. */
async function accepted(): Promise<void> {
  call('first');
  await settle();
  node.onAccepted();
  answer(1, 'done');
  messages = [];
}

describe('messages', () => {
  it('contain the calls of one turn', async () => {
    await accepted();
    call('a');
    await Promise.resolve();
    call('b');
    await settle();
    call('c');
    await settle();
    expect(sent()).toEqual([['a', 'b'], ['c']]);
  });

  it('wait for the header of the node after the first one', async () => {
    call('a');
    await settle();
    call('b');
    await settle();
    expect(sent()).toEqual([['a']]);
    node.onAccepted();
    expect(sent()).toEqual([['a'], ['b']]);
  });

  it('wait while the stream has no room, and then share a message', async () => {
    await accepted();
    hasRoom = false;
    call('a');
    await settle();
    call('b');
    await settle();
    call('c');
    await settle();
    expect(sent()).toEqual([['a']]);
    node.onWritable();
    expect(sent()).toEqual([['a'], ['b', 'c']]);
  });

  it('contain at most 1,000 calls, and little more than 256 KiB', async () => {
    await accepted();
    for (let at = 0; at < 1_500; at++) call('x');
    await settle();
    expect(messages.map((calls) => calls.length)).toEqual([1_000, 500]);
    messages = [];
    for (let at = 0; at < 10; at++) call('x'.repeat(60_000));
    await settle();
    expect(messages.map((calls) => calls.length)).toEqual([5, 5]);
  });

  it('contain how long each caller still waits', async () => {
    await accepted();
    hasRoom = false;
    call('a', 700);
    await settle();
    call('b', 700);
    await settle();
    clock.advanceSync(300);
    node.onWritable();
    expect(messages.map(([item]) => item?.timeoutMs)).toEqual([700, 400]);
  });
});

describe('a call', () => {
  it('ends with its own answer or error, in any order', async () => {
    await accepted();
    const [a, b] = [call('a'), call('b')];
    await settle();
    node.onAnswers([
      { id: 3, result: 'error', bytes: Buffer.from('refused') },
      { id: 2, result: 'CreateStream', bytes: Buffer.from('created') },
    ]);
    await settle();
    expect(a.outcome).toBe('created');
    expect(b.outcome).toEqual(new Error('refused'));
  });

  it('that has no answer in time is unknown if it was sent, and certainly not executed if not', async () => {
    await accepted();
    hasRoom = false;
    const wasSent = call('sent');
    await settle();
    const unsent = call('unsent');
    await settle();
    clock.advanceSync(1_001);
    await settle();
    expect([wasSent.outcome, unsent.outcome]).toEqual(['timeout', 'unreachable']);
    node.onWritable();
    // The node stops working on the first. It never hears of the second.
    expect(sent()).toEqual([['sent'], ['cancel 2']]);
  });

  it('that its caller aborts is cancelled at the node', async () => {
    await accepted();
    const caller = new AbortController();
    const one = call('a', 1_000, caller.signal);
    const other = call('b');
    await settle();
    caller.abort();
    await settle();
    expect([one.outcome, other.outcome]).toEqual(['cancelled', 'waits']);
    expect(sent()).toEqual([['a', 'b'], ['cancel 2']]);
    answer(2, 'too late');
    expect(call('c', 1_000, caller.signal).outcome).toBe('waits');
    await settle();
    expect(sent()).toHaveLength(2);
  });

  it('does not fit if it is large, or if too many calls wait', async () => {
    expect(call('x'.repeat(64 * 1024 + 1)).outcome).toBe('does not fit');
    const outcomes = Array.from({ length: 4_001 }, () => call('').outcome);
    expect(outcomes.indexOf('does not fit')).toBe(4_000);
  });
});

describe('when the stream ends', () => {
  it('by a broken connection, exactly the calls that were sent and not answered are unknown', async () => {
    await accepted();
    hasRoom = false;
    const [answered, unanswered] = [call('a'), call('b')];
    await settle();
    const unsent = call('c');
    answer(2, 'created');
    node.onEnd(new TransportError('broken', 'n1:7401', 'reset'));
    await settle();
    expect([answered.outcome, unanswered.outcome, unsent.outcome]).toEqual([
      'created',
      'broken',
      'unreachable',
    ]);
    expect(call('d').outcome).toBe('does not fit');
    expect(ends).toHaveLength(1);
  });

  it('by an error after its header, the calls that were sent are unknown too', async () => {
    await accepted();
    const sentCall = call('a');
    await settle();
    node.onEnd(new SextonError('TOO_MANY_REQUESTS', 'the receiver reads nothing'));
    await settle();
    expect(sentCall.outcome).toBe('broken');
  });

  it('with OK, the node has not executed the calls without an answer', async () => {
    await accepted();
    const [a, b] = [call('a'), call('b')];
    await settle();
    const unsent = call('c');
    node.onEnd(undefined);
    await settle();
    for (const { outcome } of [a, b, unsent]) expect(outcome).toMatchObject({ reason: 'NODE_STOPPING' });
  });

  it('by a refusal instead of a header, all calls fail with the refusal', async () => {
    const sentCall = call('a');
    await settle();
    const unsent = call('b');
    node.onEnd(new SextonError('CLUSTER_REPLACED', 'another cluster'));
    await settle();
    for (const { outcome } of [sentCall, unsent])
      expect(outcome).toMatchObject({ reason: 'CLUSTER_REPLACED' });
  });

  it('because there is no connection, no call was sent', async () => {
    const sentCall = call('a');
    await settle();
    node.onEnd(new TransportError('unreachable', 'n1:7401', 'refused'));
    await settle();
    expect(sentCall.outcome).toBe('unreachable');
  });

  it('because the client is closed, all calls are cancelled', async () => {
    await accepted();
    const [a] = [call('a')];
    multiplexer.close();
    await settle();
    expect([a.outcome, linkState, clock.pendingTimers]).toEqual(['cancelled', 'cancelled', 0]);
  });
});

describe('without calls', () => {
  it('the stream ends after a second, and takes no more calls', async () => {
    await accepted();
    clock.advanceSync(600);
    call('a');
    await settle();
    answer(2, 'done');
    clock.advanceSync(999);
    expect(linkState).toBe('open');
    clock.advanceSync(1);
    expect([linkState, clock.pendingTimers]).toEqual(['half-closed', 0]);
    expect(call('b').outcome).toBe('does not fit');
    node.onEnd(undefined);
    expect(ends).toEqual([undefined]);
  });

  it('a stream that the node never accepted is cancelled, so that it executes nothing later', async () => {
    const late = call('a');
    await settle();
    clock.advanceSync(1_000);
    await settle();
    expect([late.outcome, linkState, ends]).toEqual(['timeout', 'cancelled', [undefined]]);
  });
});
