/** A worker thread that runs one seed for each request. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { parentPort } from 'node:worker_threads';
import { isAbsenceSeed } from './absences/plan.js';
import { AbsenceWorld } from './absences/world.js';
import { gatewayPlanOf } from './gateway/plan.js';
import { GatewayWorld } from './gateway/world.js';
import { guardedPlanOf, isGuardedSeed } from './guards/plan.js';
import { GuardedWorld } from './guards/world.js';
import { ACTIVE_MUTANT } from './mutants/mutant.js';
import { planOf } from './plan.js';
import { isRecoverySeed } from './recovery/plan.js';
import { RecoveryWorld } from './recovery/world.js';
import { RelayWorld } from './relay/world.js';
import { BucketWorld } from './buckets/world.js';
import { playScene } from './scenes/world.js';
import { playSlowDisks } from './slow-disks/world.js';
import { simulate, type RunResult } from './world.js';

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
  /** Whether the world contains a Parseable. Undefined: the seed decides. */
  readonly parseable: boolean | undefined;
  /** Whether it is a guarded world. Undefined: the seed decides, unless `parseable` is given. */
  readonly guarded: boolean | undefined;
  /** Whether it is a world with Parseable's gateway. */
  readonly gateway?: boolean | undefined;
  /** Whether it is a scene. */
  readonly scenes?: boolean | undefined;
  /** Whether it is a world about absences. Undefined: the seed decides, unless another kind is given. */
  readonly absences?: boolean | undefined;
  /** Whether it is a story about slow disks. */
  readonly disks?: boolean | undefined;
  /** Whether its catalog goes back in time. Undefined: the seed decides, unless another kind is given. */
  readonly recovery?: boolean | undefined;
  /** Whether it is a story about held and late keep-alives. */
  readonly relay?: boolean | undefined;
  readonly buckets?: boolean | undefined;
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

function runWorld({
  seed,
  trace,
  parseable,
  guarded,
  gateway,
  scenes,
  absences,
  disks,
  recovery,
  relay,
  buckets,
}: WorkerRequest): Promise<RunResult> {
  if (relay === true) return new RelayWorld(seed, { trace }).run();
  if (buckets === true) return new BucketWorld(seed, { trace }).run();
  if (disks === true) return playSlowDisks(seed, { trace });
  if (scenes === true) return playScene(seed, { trace });
  if (gateway === true) return new GatewayWorld(gatewayPlanOf(seed), { trace }).run();
  const isAnyKind = parseable === undefined && guarded === undefined && absences === undefined;
  if (recovery ?? (isAnyKind && isRecoverySeed(seed))) return new RecoveryWorld(seed, { trace }).run();
  if (absences ?? (isAnyKind && isAbsenceSeed(seed))) return new AbsenceWorld(seed, { trace }).run();
  if (guarded ?? (parseable === undefined && isGuardedSeed(seed)))
    return new GuardedWorld(guardedPlanOf(seed), { trace }).run();
  return simulate(planOf(seed, parseable), { trace });
}

export async function runSeed(request: WorkerRequest): Promise<WorkerAnswer> {
  const { seed, trace, switchedOn } = request;
  unhandled = undefined;
  Object.assign(globalThis, { [ACTIVE_MUTANT]: switchedOn });
  // Clients get thousands of errors, and a stack is more expensive than an event. `--trace` shows the failure with its stack.
  Error.stackTraceLimit = trace ? STACK_FRAMES : 0;
  const isBroken = new Promise<RunResult>((resolve) => {
    broken = resolve;
  });
  const { violation, ...result } = await Promise.race([runWorld(request), isBroken]);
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
