/**
 * Runs a client through the scenarios. Each scenario has a cluster, a bucket and a process of the client for itself, so that several can
 * run at the same time.
 */
import { systemClock } from '../../shared/clock.js';
import { invalidArgument } from '../../shared/errors.js';
import { mapParallel } from '../../shared/parallel.js';
import { ScenarioFailure } from './scenario-failure.js';
import { SCENARIOS, type Scenario } from './scenarios.js';
import { Stage } from './stage.js';

export interface ConformanceOptions {
  /** The program under test and its arguments. */
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** The names of the scenarios to run; empty: all. */
  readonly scenarios: readonly string[];
  /** How many scenarios run at the same time. */
  readonly atOnce: number;
  /** Ends the run with the signal's reason. */
  readonly signal: AbortSignal;
  readonly onResult: (result: ScenarioResult) => void;
}

export interface ScenarioResult {
  readonly scenario: string;
  /** The rule of proto/INGEST_CLIENT.md that the scenario is about. */
  readonly rule: number;
  readonly passed: boolean;
  /** The scenario is for clients of the other form. `passed` is true then. */
  readonly skipped: boolean;
  /** What the client does if it passes, or what it did instead. */
  readonly text: string;
  readonly tookMs: number;
  /** The last output of a client that failed. */
  readonly output: string;
}

/** All scenarios if `names` is empty. Throws INVALID_ARGUMENT for a name that does not exist. */
function scenariosNamed(names: readonly string[]): readonly Scenario[] {
  const known = SCENARIOS.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw invalidArgument('--scenario', `"${unknown}" does not exist; there are ${known.join(', ')}`);
  return SCENARIOS.filter(({ name }) => names.length === 0 || names.includes(name));
}

/** Returns whether the client has passed all scenarios. Throws INVALID_ARGUMENT if the program cannot be started. */
export async function runConformance(options: ConformanceOptions): Promise<boolean> {
  const { scenarios, atOnce, onResult } = options;
  const results = await mapParallel(scenariosNamed(scenarios), atOnce, async (scenario) => {
    const result = await play(scenario, options);
    onResult(result);
    return result;
  });
  return results.every(({ passed }) => passed);
}

async function play(
  { name, rule, title, form, run }: Scenario,
  { command, env, signal }: ConformanceOptions,
): Promise<ScenarioResult> {
  const clock = systemClock;
  const startMs = clock.monotonicMs();
  const stage = new Stage({ command, env, clock, signal });
  const result = { scenario: name, skipped: false, tookMs: 0, output: '' };
  try {
    let applies = true;
    await stage.play(async () => {
      if (form !== undefined) {
        await stage.uploadTo('web');
        applies = stage.judge.hasView === (form === 'watch');
      }
      if (applies) await run(stage);
    });
    return {
      ...result,
      rule,
      passed: true,
      skipped: !applies,
      text: applies ? title + stage.remark : `only for clients of the ${form} form`,
      tookMs: clock.monotonicMs() - startMs,
    };
  } catch (error) {
    if (!(error instanceof ScenarioFailure)) throw error;
    const text =
      error.rule === undefined || error.rule === rule
        ? error.message
        : `rule ${error.rule}: ${error.message}`;
    const tookMs = clock.monotonicMs() - startMs;
    return { ...result, rule, passed: false, text, tookMs, output: stage.program.output };
  }
}
