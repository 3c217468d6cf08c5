/** A worker thread that runs one seed for each request. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { parentPort } from 'node:worker_threads';
import { isAbsenceSeed } from './absences/plan.js';
import { AbsenceWorld } from './absences/world.js';
import { gatewayPlanOf } from './gateway/plan.js';
import { GatewayWorld } from './gateway/world.js';
import { guardedPlanOf, isGuardedSeed } from './guards/plan.js';
import { GuardedWorld } from './guards/world.js';
import type { WorldKind } from './kinds.js';
import { ACTIVE_MUTANT } from './mutants/mutant.js';
import { planOf } from './plan.js';
import { HistoryWorld } from './history/world.js';
import { ProtectionWorld } from './protections/world.js';
import { isRecoverySeed } from './recovery/plan.js';
import { RecoveryWorld } from './recovery/world.js';
import { RelayWorld } from './relay/world.js';
import { BucketWorld } from './buckets/world.js';
import { playScene } from './scenes/world.js';
import { playSlowDisks } from './slow-disks/world.js';
import { ThrowawayWorld } from './throwaway/world.js';
import { playWatchers } from './watchers/world.js';
import { simulate, type RunOptions, type RunResult } from './world.js';

export interface WorkerAnswer {
  readonly seed: number;
  readonly result: Omit<RunResult, 'violation'>;
  readonly violation: { readonly invariant: string; readonly facts: string } | undefined;
  /** False: the world may still run after an unhandled rejection, and its thread must not run another one. */
  readonly hasEnded: boolean;
}

export interface WorkerRequest {
  readonly seed: number;
  readonly trace: boolean;
  /** Undefined: the seed decides. */
  readonly world: WorldKind | undefined;
  readonly switchedOn: string | undefined;
}

/** The last unhandled rejection. Without a handler Node would end the thread, and the seed would be lost. */
let unhandled: unknown;
/** Ends the run. The world may wait for the promise whose rejection was not handled. */
let broken: (result: RunResult) => void = () => undefined;
process.on('unhandledRejection', (error) => {
  unhandled ??= error;
  broken(NO_RESULT);
});

const STACK_FRAMES = 20;

const NO_RESULT: RunResult = {
  violation: undefined,
  machines: [],
  trace: [],
  events: 0,
  virtualMs: 0,
  committed: 0,
  calls: 0,
  purged: 0,
  undecided: 0,
  faults: {},
};

const WORLDS: Readonly<Record<WorldKind, (seed: number, options: RunOptions) => Promise<RunResult>>> = {
  cluster: (seed, options) => simulate(planOf(seed, false), options),
  parseable: (seed, options) => simulate(planOf(seed, true), options),
  guarded: (seed, options) => new GuardedWorld(guardedPlanOf(seed), options).run(),
  absences: (seed, options) => new AbsenceWorld(seed, options).run(),
  recovery: (seed, options) => new RecoveryWorld(seed, options).run(),
  protections: (seed, options) => new ProtectionWorld(seed, options).run(),
  history: (seed, options) => new HistoryWorld(seed, options).run(),
  gateway: (seed, options) => new GatewayWorld(gatewayPlanOf(seed), options).run(),
  throwaway: (seed, options) => new ThrowawayWorld(seed, options).run(),
  scenes: playScene,
  disks: playSlowDisks,
  relay: (seed, options) => new RelayWorld(seed, options).run(),
  buckets: (seed, options) => new BucketWorld(seed, options).run(),
  watchers: playWatchers,
};

/** The other kinds run only when they are asked for. */
function kindOf(seed: number): WorldKind {
  if (isRecoverySeed(seed)) return 'recovery';
  if (isAbsenceSeed(seed)) return 'absences';
  if (isGuardedSeed(seed)) return 'guarded';
  return planOf(seed).parseable === undefined ? 'cluster' : 'parseable';
}

export async function runSeed(request: WorkerRequest): Promise<WorkerAnswer> {
  const { seed, trace, world = kindOf(seed), switchedOn } = request;
  unhandled = undefined;
  Object.assign(globalThis, { [ACTIVE_MUTANT]: switchedOn });
  // Clients get thousands of errors, and a stack is more expensive than an event. `--trace` shows the failure with its stack.
  Error.stackTraceLimit = trace ? STACK_FRAMES : 0;
  const isBroken = new Promise<RunResult>((resolve) => {
    broken = resolve;
  });
  const { violation, ...result } = await Promise.race([WORLDS[world](seed, { trace }), isBroken]);
  // Node reports rejections between turns. The next world must not be blamed for those of this one.
  await nextTurn();
  const hasEnded = unhandled === undefined;
  const reported =
    violation === undefined ? undefined : { invariant: violation.invariant, facts: violation.message };
  if (reported !== undefined || hasEnded) return { seed, result, hasEnded, violation: reported };
  const facts =
    unhandled instanceof Error ? (unhandled.stack ?? unhandled.message) : JSON.stringify(unhandled);
  return { seed, result, hasEnded, violation: { invariant: 'no rejection goes unhandled', facts } };
}

parentPort?.on('message', (request: WorkerRequest) => {
  void runSeed(request).then((answer) => parentPort?.postMessage(answer));
});
