/**
 * More creates than the cluster can answer in time, at a fixed rate. None is repeated, so a refused one must never exist. Most are
 * multiplexed without the library, because this process could not make so many calls otherwise.
 */
import { credentials } from '@grpc/grpc-js';
import {
  type AnswerItem,
  type CallItem,
  multiplexCallsDefinition,
} from '../../../../src/rpc/multiplexed-calls.js';
import { StreamClient } from '../../../../src/rpc/proto.js';
import { decodeCallStatus, errorDetails } from '../../../../src/rpc/status.js';
import { streamMethods } from '../../../../src/rpc/stream-responses.js';
import { pause } from '../cluster.js';
import type { Arena, Nemesis } from './arena.js';

/** For each member. */
const CALLS_PER_MESSAGE = 300;
const PAUSE_MS = 50;
const TIMEOUT_MS = 1_000;

let nextId = 1;

export const overload: Nemesis = {
  name: 'overload',
  lane: 'links',
  strike: async (arena) => {
    const { cluster, workload, prng, say } = arena;
    const forMs = prng.between(3_000, 8_000);
    say(`${(CALLS_PER_MESSAGE * 1_000) / PAUSE_MS} creates a second on each member, for ${forMs} ms`);
    const before = workload.refusedNames.size;
    await Promise.all(cluster.nodes.map(({ directAddress }) => flood(arena, directAddress, forMs)));
    say(`${workload.refusedNames.size - before} were refused`);
  },
};

async function flood({ workload }: Arena, address: string, forMs: number): Promise<void> {
  const client = new StreamClient(address, credentials.createInsecure(), {
    'grpc.use_local_subchannel_pool': 1,
  });
  const { path, requestSerialize, responseDeserialize } = multiplexCallsDefinition;
  const create = streamMethods.CreateStream;
  const stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
  const failed = (id: number, error: unknown): void => {
    if (errorDetails(error)?.reason === 'TOO_MANY_REQUESTS') workload.refusedNames.add(`o${id}`);
  };
  let untilMs = performance.now() + forMs;
  // Another nemesis has struck the member.
  stream.on('error', () => (untilMs = 0));
  stream.on('data', (answers: readonly AnswerItem[]) => {
    for (const { id, result, bytes } of answers) {
      if (result === 'error') failed(id, decodeCallStatus(bytes));
      else workload.filled.push(Number(create.responseDeserialize(bytes).stream?.incarnation));
    }
  });
  while (performance.now() < untilMs) {
    const calls = Array.from({ length: CALLS_PER_MESSAGE }, (): CallItem => {
      const id = nextId++;
      return {
        id,
        timeoutMs: TIMEOUT_MS,
        action: 'CreateStream',
        request: create.requestSerialize({ name: `o${id}` }),
      };
    });
    if (!stream.writableNeedDrain) stream.write(calls);
    // On the same connection, so that it is refused too.
    const id = nextId++;
    client.CreateStream({ name: `o${id}` }, { deadline: Date.now() + TIMEOUT_MS }, (error) =>
      failed(id, error),
    );
    await pause(PAUSE_MS);
  }
  await pause(TIMEOUT_MS);
  stream.cancel();
  client.close();
}
