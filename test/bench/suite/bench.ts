/** The parts of a benchmark, and what it receives from the suite. */
import type { Cleanup } from './cleanup.js';
import type { IngestForm } from '../options.js';
import type { EtcdProgram } from '../systems/etcd-program.js';

/** One figure that every round of a contestant returns. */
export interface Measure {
  /** The name of the figure in {@link Figures}. */
  readonly key: string;
  /** For people, with the unit. */
  readonly label: string;
  readonly better: 'higher' | 'lower';
  /** Which quantile of all rounds is reported. Default 0.5, the median. */
  readonly quantile?: number;
  /** A contestant whose figure is above this is marked with the text. */
  readonly warning?: {
    readonly above: number;
    readonly text: string;
    /** The contestant plays no further round. If it is the first contestant, the program ends with status 1. */
    readonly isFailure?: boolean;
  };
}

/** The figures of one round. A figure is undefined if it cannot be measured for this contestant. */
export type Figures = Readonly<Record<string, number | undefined>>;

/** One side of a comparison. The first contestant of a benchmark is compared with each of the others. */
export interface Contestant {
  readonly name: string;
  /** Runs alone: the suite never measures two contestants at the same time. */
  round(): Promise<Figures>;
  /** The suite calls this after the last round. */
  close?(): Promise<void>;
}

export interface Context {
  /** How long one measurement under load takes. */
  readonly seconds: number;
  /** Returns a number of streams or objects, multiplied by `--scale`. */
  readonly scaled: (count: number) => number;
  /** Undefined: etcd was not found. Benchmarks then measure only Sexton. */
  readonly etcd: EtcdProgram | undefined;
  /** The commit of `--against`. */
  readonly against: string | undefined;
  /** The ingest nodes of `--nodes`. */
  readonly nodes: number | undefined;
  readonly form: IngestForm;
  /** A new directory, which is deleted after the benchmark. */
  readonly directory: string;
  readonly cleanup: Cleanup;
  /** Reports progress. */
  readonly say: (text: string) => void;
}

/** A benchmark cannot run on this machine. The message says why. The other benchmarks still run. */
export class Skipped extends Error {}

export interface Bench {
  readonly name: string;
  readonly summary: string;
  /** Replaces the summary in the result, if options change what is measured. */
  summaryOfRun?(context: Context): string;
  readonly measures: readonly Measure[];
  /** The default of `--rounds`. */
  readonly rounds: number;
  /** True if the benchmark measures etcd when it is there. */
  readonly usesEtcd: boolean;
  /** True if a contestant is busy even between its rounds. Each then plays all its rounds before the next one begins. */
  readonly isSequential?: boolean;
  /** Starts everything that the rounds need, and registers its end with `context.cleanup`. */
  open(context: Context): Promise<readonly Contestant[]>;
}
