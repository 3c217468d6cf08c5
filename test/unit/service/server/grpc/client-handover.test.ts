import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { HANDOVER_MS_MAX, handOverClients } from '../../../../../src/service/server/grpc/client-handover.js';
import { VirtualClock } from '../../../../support/clocks.js';

function stopping(count: number) {
  const clock = new VirtualClock();
  const state = { leader: 2 as number | undefined, isOver: false };
  const leaderHint = () => (state.leader === undefined ? undefined : { id: state.leader, address: '' });
  const connections = Array.from({ length: count }, () => [new AbortController(), new AbortController()]);
  void handOverClients({ clock, cluster: { memberId: 1, leaderHint } }, connections, new Error('stop')).then(
    () => (state.isOver = true),
  );
  const after = async (ms: number) => {
    clock.advanceSync(ms);
    await nextTurn();
    return [connections.filter((calls) => calls.every(({ signal }) => signal.aborted)).length, state.isOver];
  };
  return { state, after };
}

it('sends a few clients away at once', async () => {
  expect(await stopping(10).after(0)).toEqual([10, true]);
});

it('sends a hundred away in a second', async () => {
  const { after } = stopping(200);
  expect([await after(900), await after(1_000)]).toEqual([
    [100, false],
    [200, true],
  ]);
});

it('ends in time for a large fleet', async () => {
  const { after } = stopping(3_000);
  expect([await after(900), await after(HANDOVER_MS_MAX - 900)]).toEqual([
    [200, false],
    [3_000, true],
  ]);
});

it.each([undefined, 1])('does not delay the stop when the leader is %s', async (leader) => {
  const { state, after } = stopping(200);
  state.leader = leader;
  expect(await after(100)).toEqual([10, true]);
});
