/** Does the work of one load request. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BenchClient } from '../systems/bench-client.js';
import { SextonBenchClient } from '../systems/sexton-bench-client.js';
import { Recorder } from './recorder.js';
import { keyOf, type LoadRequest, type LoadResult } from './work.js';

const FIRST_ANSWER_INTERVAL_MS = 10;
/** Limits how many calls wait at once. */
const FIRST_ANSWER_CALL_MS = 1_000;
const FIRST_ANSWER_TIMEOUT_MS = 120_000;

export async function perform(
  client: BenchClient,
  { work, seconds, warmUpSeconds }: LoadRequest,
  stopped: AbortSignal,
): Promise<LoadResult> {
  const recorder = new Recorder(warmUpSeconds * 1_000);
  const endMs = seconds === undefined ? Infinity : performance.now() + (warmUpSeconds + seconds) * 1_000;
  const isOver = (): boolean => stopped.aborted || performance.now() >= endMs;

  switch (work.kind) {
    case 'write': {
      let next = 0;
      const caller = async (): Promise<void> => {
        while (!isOver()) {
          const startedMs = performance.now();
          await client.write(keyOf(work.prefix, next++), work.valueBytes);
          recorder.answered(startedMs);
        }
      };
      await Promise.all(Array.from({ length: work.inFlight }, caller));
      break;
    }
    case 'bulk': {
      const { prefix, count } = work;
      function* keys(): Generator<string> {
        for (let nth = 0; nth < count && !isOver(); nth++) yield keyOf(prefix, nth);
      }
      await asSexton(client).writeAll(keys(), work.valueBytes, (acknowledged) =>
        recorder.acknowledged(acknowledged),
      );
      break;
    }
    case 'list':
      recorder.acknowledged(await asSexton(client).list());
      break;
    case 'first-write':
      await firstAnswer((nth) => client.write(keyOf(work.prefix, nth), 0, FIRST_ANSWER_CALL_MS));
      recorder.acknowledged(1);
      break;
    case 'first-read':
      await firstAnswer(() => asSexton(client).read(work.key, FIRST_ANSWER_CALL_MS));
      recorder.acknowledged(1);
      break;
  }
  return recorder.result();
}

function asSexton(client: BenchClient): SextonBenchClient {
  if (client instanceof SextonBenchClient) return client;
  throw new Error('this work is only for Sexton');
}

/**
 * Resolves with the first answer. A new call starts every 10 ms, because a call that was sent to a dead leader may hang
 * long after others succeed. The result therefore does not depend on how a client repeats calls.
 */
async function firstAnswer(call: (nth: number) => Promise<void>): Promise<void> {
  const endMs = performance.now() + FIRST_ANSWER_TIMEOUT_MS;
  let isAnswered = false;
  let failure: unknown;
  for (let nth = 0; performance.now() < endMs; nth++) {
    const answered = call(nth).then(
      () => (isAnswered = true),
      (error: unknown) => (failure = error),
    );
    await Promise.race([answered, sleep(FIRST_ANSWER_INTERVAL_MS)]);
    if (isAnswered) return;
  }
  throw new Error(`no call was answered within ${FIRST_ANSWER_TIMEOUT_MS / 1_000} s`, { cause: failure });
}
