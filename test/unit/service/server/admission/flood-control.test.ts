/** A flood must not make one turn of the event loop long. The test controls the time and the turns. */
import { expect, it, vi } from 'vitest';
import { FloodControl } from '../../../../../src/service/server/admission/flood-control.js';
import { VirtualClock } from '../../../../support/clocks.js';

function control() {
  const clock = new VirtualClock();
  const limits = new Map<string, number>();
  const closed = new Set<string>();
  const client = { acknowledges: true };
  const onFlood = vi.fn<() => void>();
  const subject = new FloodControl<string>({
    clock,
    defer: (callback) => void clock.setTimer(1, callback),
    openCalls: () => 100,
    limit: (connection, openCallsMax) => client.acknowledges && Boolean(limits.set(connection, openCallsMax)),
    readsLimits: (connection) => !connection.startsWith('blind'),
    close: (connection) => closed.add(connection),
    onFlood,
  });
  const turn = (calls: Record<string, number>, areRefused = true): void => {
    for (const [connection, count] of Object.entries(calls))
      for (let nth = 0; nth < count; nth++) subject.arrived(connection, areRefused);
    clock.advanceSync(1);
  };
  return { subject, clock, limits, closed, client, onFlood, turn };
}

it('limits the connections that crowd a turn with refusals, and no others', () => {
  const { limits, closed, turn } = control();
  turn({ a: 4_096 }, false);
  turn({ a: 160 });
  expect(limits.size).toBe(0);
  turn({ a: 400, b: 400, polite: 4 });
  expect(Object.fromEntries(limits)).toEqual({ a: 180, b: 180 });
  expect(closed.size).toBe(0);
});

it('lifts a limit step by step, also if the client acknowledges late', () => {
  const { clock, limits, client, turn } = control();
  turn({ a: 400, b: 400 });
  clock.advanceSync(500);
  expect(limits.get('a')).toBe(220);
  client.acknowledges = false;
  clock.advanceSync(10_000);
  client.acknowledges = true;
  clock.advanceSync(500);
  expect({ limit: limits.get('a'), timers: clock.pendingTimers }).toEqual({ limit: 4_096, timers: 0 });
});

it('closes the connections that add more than their share to an overfull turn', () => {
  const { closed, turn } = control();
  turn({ a: 4_096, b: 513, c: 65, polite: 64 });
  expect([...closed]).toEqual(['b', 'c']);
});

it('reports a flood also if it refuses none of its calls', () => {
  const { onFlood, turn } = control();
  turn({ a: 512, b: 512 }, false);
  expect(onFlood).not.toHaveBeenCalled();
  turn({ a: 512, b: 513 }, false);
  expect(onFlood).toHaveBeenCalledOnce();
});

it('allows a smaller burst to a client that has never acknowledged a limit', () => {
  const { closed, turn } = control();
  turn({ blind: 1_024, blindButPolite: 64, a: 3_000 }, false);
  expect(closed.size).toBe(0);
  turn({ blind: 1_025 }, false);
  expect([...closed]).toEqual(['blind']);
});

it('closes a connection that keeps flooding, but only if it does not acknowledge its limit', () => {
  const { closed, client, turn } = control();
  for (let nth = 0; nth < 20; nth++) turn({ a: 512 });
  client.acknowledges = false;
  for (let nth = 0; nth < 9; nth++) turn({ a: 512 });
  expect(closed.size).toBe(0);
  turn({ a: 512 });
  expect([...closed]).toEqual(['a']);
});

it('limits new connections for as long as a flood lasts', () => {
  const { subject, clock, limits, turn } = control();
  subject.opened('before');
  turn({ a: 5_000 }, false);
  for (const connection of ['b', 'c', 'polite']) {
    clock.advanceSync(1_500);
    subject.opened(connection);
    expect(limits.get(connection)).toBe(228);
    turn({ [connection]: 128 }, false);
    subject.violatedProtocol(connection === 'polite' ? 'before' : connection);
  }
  clock.advanceSync(500);
  subject.opened('after');
  clock.advanceSync(2_500);
  expect(Object.fromEntries(limits)).toEqual({ b: 4_096, c: 4_096, polite: 4_096 });
  expect(clock.pendingTimers).toBe(0);
});

it('announces nothing more to a connection that it was told to forget', () => {
  const { subject, clock, limits } = control();
  subject.shed('a');
  subject.opened('member');
  subject.forget('member');
  limits.clear();
  clock.advanceSync(10_000);
  expect(limits.size).toBe(0);
});
