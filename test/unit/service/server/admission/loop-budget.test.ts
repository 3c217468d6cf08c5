/** The test controls the time, and counts the real iterations of the event loop. */
import { setImmediate as nextIteration } from 'node:timers/promises';
import { expect, it } from 'vitest';
import {
  BUDGET_MS,
  LoopBudget,
  PAUSE_ACCEPTS_MAX,
  PAUSE_MS_MAX,
} from '../../../../../src/service/server/admission/loop-budget.js';

function loop() {
  const time = { ms: 0 };
  const budget = new LoopBudget({ monotonicMs: () => time.ms });
  const ran: string[] = [];
  /** Each step takes half a budget, in promises that it only starts. */
  const queue = (name: string, steps: number): void =>
    budget.defer(() => {
      ran.push(name);
      if (steps > 1) queue(name, steps - 1);
      process.nextTick(() => queueMicrotask(() => queueMicrotask(() => (time.ms += BUDGET_MS / 2))));
    });
  const iterate = async () => nextIteration().then(() => ran.splice(0).join(''));
  return { time, budget, queue, iterate };
}

it('lets queues take turns, for one budget in each iteration', async () => {
  const { queue, iterate } = loop();
  queue('a', 4);
  queue('b', 1);
  expect([await iterate(), await iterate(), await iterate(), await iterate()]).toEqual(['ab', 'aa', 'a', '']);
});

it.each([
  ['count', 0, PAUSE_ACCEPTS_MAX],
  ['time', PAUSE_MS_MAX / 4, 3],
])('pauses while connections arrive, up to its limit of %s', async (_, iterationMs, expected) => {
  const { time, budget, queue, iterate } = loop();
  queue('a', 4);
  await iterate();
  let paused = -1;
  do {
    paused++;
    time.ms += iterationMs;
    budget.noteAccepted();
  } while ((await iterate()) === '');
  expect(paused).toBe(expected);
});

it('continues as soon as no connection arrives', async () => {
  const { budget, queue, iterate } = loop();
  queue('a', 4);
  await iterate();
  budget.noteAccepted();
  expect([await iterate(), await iterate()]).toEqual(['', 'aa']);
});

it('begins few handshakes while connections arrive, however long that takes, and the rest afterwards', async () => {
  const { time, budget, iterate } = loop();
  let handshakes = 0;
  const handshake = (): void => {
    if (++handshakes < 9) budget.deferBehindAccepts(handshake);
  };
  budget.deferBehindAccepts(handshake);
  for (let accepts = 0; accepts < 2 * PAUSE_ACCEPTS_MAX; accepts++) {
    time.ms += PAUSE_MS_MAX;
    budget.noteAccepted();
    await iterate();
  }
  expect(handshakes).toBe(2);
  await iterate();
  expect(handshakes).toBe(9);
});
