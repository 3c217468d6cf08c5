/**
 * The write path in one process: nodes with real LevelDB directories and an in-memory network, so that gRPC does not
 * count.
 *
 *   NODES=1 ENTRIES=10000 npm run bench -- write-path
 *
 * The processor time is that of all threads, and includes LevelDB's compactions. LevelDB operations are puts and deletes.
 */
import { randomUUID } from 'node:crypto';
import { LevelStore } from '../../src/storage/level-store.js';
import { NodeCluster } from '../support/node-cluster.js';

const NODES = Number(process.env['NODES'] ?? 1);
const ENTRIES = Number(process.env['ENTRIES'] ?? 10_000);

let operations = 0;
const { batch } = LevelStore.prototype;
LevelStore.prototype.batch = function (this: LevelStore, list, options) {
  operations += list.length;
  return batch.call(this, list, options);
};

// The timers of the nodes do not keep a process alive.
const alive = setInterval(() => undefined, 1_000);
const cluster = await NodeCluster.start(NODES, { tickMs: 50, electionTicks: 20 });
const leader = await cluster.leader();
const { signal } = new AbortController();
let created = 0;

async function create(count: number, inFlight: number): Promise<readonly number[]> {
  const latenciesMs: number[] = [];
  const end = created + count;
  const caller = async (): Promise<void> => {
    while (created < end) {
      const name = `s${++created}`;
      const startedMs = performance.now();
      await leader.streams.propose(
        { kind: 'createStream', tenant: '', name, prefix: undefined, labels: [] },
        { requestId: randomUUID(), deadlineMs: 10_000, signal },
      );
      latenciesMs.push(performance.now() - startedMs);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, caller));
  return latenciesMs.sort((a, b) => a - b);
}

await create(ENTRIES / 2, 256);
for (const [inFlight, count] of [
  [1, ENTRIES / 10],
  [256, ENTRIES],
] as const) {
  const operationsBefore = operations;
  const cpuBefore = process.cpuUsage();
  const startedMs = performance.now();
  const latenciesMs = await create(count, inFlight);
  const { user, system } = process.cpuUsage(cpuBefore);
  const perSecond = Math.round((count * 1_000) / (performance.now() - startedMs));
  process.stdout.write(
    `${NODES} node(s), ${String(inFlight).padStart(3)} in flight  ${String(perSecond).padStart(6)}/s   ` +
      `p50 ${(latenciesMs[Math.floor(count / 2)] ?? 0).toFixed(2)} ms   CPU ${((user + system) / count).toFixed(0)} us/entry   ` +
      `${((operations - operationsBefore) / count).toFixed(1)} LevelDB operations/entry\n`,
  );
}
await cluster.stop();
clearInterval(alive);
