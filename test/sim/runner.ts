/** Runs many worlds on all cores. Threads are reused, so that their compiled code stays warm. */
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { buildSimulator, type SimulatorBuild } from './build.js';
import type { WorldKind } from './kinds.js';
import { mutatedSources, type Mutant, type Sources } from './mutants/mutant.js';
import type { WorkerAnswer, WorkerRequest } from './worker.js';

/** A run produces much short-lived garbage. With Node's default size it would be collected too often. */
const YOUNG_GENERATION_MB = 64;

export interface SimulatorOptions {
  readonly mutant?: Mutant;
}

export interface RunOptions {
  /** Default: one for each core. */
  readonly threads?: number;
  readonly trace?: boolean;
  /** Default: the seed decides. */
  readonly world?: WorldKind | undefined;
  /** The name of the mutant to switch on, in a build with switches. */
  readonly switchedOn?: string | undefined;
  /** Called when a seed has ended. If it returns false, no more seeds are started. Running ones are still reported. */
  readonly ended: (answer: WorkerAnswer) => boolean;
}

/** `count` consecutive seeds that start with `from`. */
export function* seedsFrom(from: number, count: number): Generator<number> {
  for (let seed = from; seed < from + count; seed++) yield seed;
}

export class Simulator {
  readonly #build: SimulatorBuild;
  readonly #idle: Worker[] = [];

  private constructor(build: SimulatorBuild) {
    this.#build = build;
  }

  static async open(replaced?: Sources): Promise<Simulator> {
    return new Simulator(await buildSimulator(replaced));
  }

  /** Concurrent calls use different threads. */
  async run(
    seeds: Iterable<number>,
    { threads = availableParallelism(), trace = false, world, switchedOn, ended }: RunOptions,
  ): Promise<void> {
    const left = seeds[Symbol.iterator]();
    let isOver = false;
    const next = (): WorkerRequest | undefined => {
      if (isOver) return undefined;
      const { done, value } = left.next();
      return done === true ? undefined : { seed: value, trace, world, switchedOn };
    };
    const work = async (): Promise<void> => {
      for (let request = next(); request !== undefined; request = next()) {
        const worker = this.#idle.pop() ?? this.#start();
        try {
          const answer = await ask(worker, request);
          if (!ended(answer)) isOver = true;
          if (answer.hasEnded) this.#idle.push(worker);
          else await worker.terminate();
        } catch (error) {
          isOver = true;
          throw error;
        }
      }
    };
    const all = await Promise.allSettled(Array.from({ length: threads }, work));
    for (const each of all) if (each.status === 'rejected') throw each.reason;
  }

  async close(): Promise<void> {
    await Promise.all(this.#idle.map((worker) => worker.terminate()));
    this.#build.remove();
  }

  #start(): Worker {
    return new Worker(this.#build.program, {
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
    });
  }
}

export async function runSeeds(
  seeds: Iterable<number>,
  options: SimulatorOptions & RunOptions,
): Promise<void> {
  const simulator = await Simulator.open(options.mutant && mutatedSources(options.mutant));
  try {
    await simulator.run(seeds, options);
  } finally {
    await simulator.close();
  }
}

function ask(worker: Worker, request: WorkerRequest): Promise<WorkerAnswer> {
  return new Promise((resolve, reject) => {
    worker.once('error', reject);
    worker.once('message', (answer: WorkerAnswer) => {
      worker.off('error', reject);
      resolve(answer);
    });
    worker.postMessage(request);
  });
}
