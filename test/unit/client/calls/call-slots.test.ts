/** A client's own burst waits in the client, in order, and does not delay its urgent calls. The test controls the time. */
import { expect, it } from 'vitest';
import {
  CALLS_AT_ONCE_MAX,
  CallSlots,
  REFUSALS_AT_ONCE_MAX,
} from '../../../../src/client/calls/call-slots.js';
import { SextonClient, SextonError } from '../../../../src/client/index.js';
import type { ClientTransport, TrySettings } from '../../../../src/client/transport/transport.js';
import { VirtualClock } from '../../../support/clocks.js';

/** Its slots are all taken by creates that get no answer until `refuse` is called. */
function busyClient() {
  const clock = new VirtualClock();
  const sent: { readonly name: string; readonly timeoutMs: number; readonly refuse: () => void }[] = [];
  const unary = (
    _endpoint: string,
    _method: string,
    { name }: { name: string },
    { signal, timeoutMs }: TrySettings,
  ) =>
    new Promise((_resolve, reject) => {
      const refuse = (): void => reject(new SextonError('STREAM_EXISTS', 'it exists'));
      signal.addEventListener('abort', refuse);
      sent.push({ name, timeoutMs, refuse });
    });
  const transport = { unary, close: () => undefined } as unknown as ClientTransport;
  const client = new SextonClient({ endpoints: 'a:1', transport, clock, perTryTimeoutMs: 10_000 });
  const reasonOf = (call: Promise<unknown>) => call.catch((error: unknown) => (error as SextonError).reason);
  const create = (name: string, signal?: AbortSignal) =>
    reasonOf(client.createStream({ name }, signal && { signal }));
  for (let nth = 0; nth < CALLS_AT_ONCE_MAX; nth++) void create(`s${nth}`);
  return { clock, client, sent, create, reasonOf, later: () => sent.slice(CALLS_AT_ONCE_MAX) };
}

it('sends a waiting call when another ends, with the rest of its time, and an undelete at once', async () => {
  const { clock, client, sent, create, reasonOf, later } = busyClient();
  const aborted = new AbortController();
  const calls = [create('aborted', aborted.signal), create('first'), create('second')];
  void reasonOf(client.undeleteStream({ name: 'urgent' }));
  aborted.abort(new SextonError('CANCELLED', 'no longer needed'));
  await clock.advance(3_000);
  sent[0]?.refuse();
  await clock.advance(0);
  expect(later()).toMatchObject([{ name: 'urgent' }, { name: 'first', timeoutMs: 7_000 }]);
  client.close();
  expect(await Promise.all(calls)).toEqual(['CANCELLED', 'OUTCOME_UNKNOWN', 'CANCELLED']);
  expect(clock.pendingTimers).toBe(0);
});

it('refuses a call that it has not sent near the end of its timeout, and loses no slot', async () => {
  const { clock, client, sent, create, later } = busyClient();
  const late = create('late');
  await clock.advance(9_000);
  expect(await late).toBe('TOO_MANY_REQUESTS');
  sent[0]?.refuse();
  await clock.advance(0);
  void create('next');
  void create('one-too-many');
  await clock.advance(0);
  expect(later()).toMatchObject([{ name: 'next' }]);
  client.close();
});

it('sends reads while all writes are stuck, and local reads while the others are stuck too', async () => {
  const { clock, client, sent, reasonOf } = busyClient();
  for (let nth = 0; nth <= CALLS_AT_ONCE_MAX; nth++) void reasonOf(client.getStream({ name: 'read' }));
  void reasonOf(client.getStream({ name: 'local' }, { consistency: 'local' }));
  await clock.advance(0);
  expect(sent.filter(({ name }) => name === 'read')).toHaveLength(CALLS_AT_ONCE_MAX);
  expect(sent.at(-1)).toMatchObject({ name: 'local' });
  client.close();
});

it('lets other work run while it refuses a burst', async () => {
  const clock = new VirtualClock();
  const slots = new CallSlots(clock, 0);
  const events: unknown[] = [];
  for (let nth = 0; nth <= REFUSALS_AT_ONCE_MAX; nth++)
    void slots.take(1_000)?.catch(() => events.push('refusal'));
  const other = new Promise<void>((resolve) => void clock.setTimer(900, () => clock.setTimer(0, resolve)));
  void other.then(() => events.push('other'));
  await clock.advance(900);
  expect(events.slice(REFUSALS_AT_ONCE_MAX)).toEqual(['other', 'refusal']);
});

it('gives no slot to a call whose time is up, even if its timer is late', async () => {
  const clock = new VirtualClock();
  const slots = new CallSlots(clock, 1);
  const { signal } = new AbortController();
  expect(slots.take(1_000, signal)).toBeUndefined();
  clock.setTimer(900, () => slots.giveBack());
  const late = slots.take(1_000, signal);
  clock.advanceSync(900);
  await expect(late).rejects.toMatchObject({ reason: 'TOO_MANY_REQUESTS' });
  expect(slots.take(1_000, signal)).toBeUndefined();
});
