/** More creates than the cluster can answer in time, multiplexed and unary. None is repeated, so a refused one must never exist. */
import { SextonClient, SextonError } from '../../../../src/client/index.js';
import { pause } from '../cluster.js';
import type { Nemesis } from './arena.js';

/** More than the library multiplexes. */
const CALLERS = 6_000;
const TIMEOUT_MS = 1_000;
const PAUSE_MS = 200;

let nextName = 0;

export const overload: Nemesis = {
  name: 'overload',
  lane: 'links',
  strike: async ({ cluster, workload, prng, say }) => {
    const forMs = prng.between(3_000, 8_000);
    say(`${CALLERS} creates at once, for ${forMs} ms`);
    const untilMs = performance.now() + forMs;
    const before = workload.refusedNames.size;
    const client = new SextonClient({
      endpoints: cluster.endpoints,
      requestTimeoutMs: TIMEOUT_MS,
      maxTries: 1,
    });
    const call = async (): Promise<void> => {
      while (performance.now() < untilMs) {
        const name = `o${nextName++}`;
        try {
          workload.filled.push((await client.createStream({ name })).incarnation);
        } catch (error) {
          if (!(error instanceof SextonError)) throw error;
          if (error.reason === 'TOO_MANY_REQUESTS') workload.refusedNames.add(name);
          await pause(PAUSE_MS);
        }
      }
    };
    await Promise.all(Array.from({ length: CALLERS }, call)).finally(() => client.close());
    say(`${workload.refusedNames.size - before} were refused`);
  },
};
