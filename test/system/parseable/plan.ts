/** Which scenarios run, and which of them share a deployment. */
import { SHARED, USUAL, type Settings } from './settings.js';
import type { Scenario } from './stage.js';

/** The scenarios of one fresh deployment. */
export interface Group {
  /** That of its first scenario. */
  readonly name: string;
  readonly kind: Scenario['kind'];
  readonly settings: Settings;
  readonly scenarios: Scenario[];
}

/** A release runs each part as one step, so that a failure repeats only that part. */
export function partOf({ isRandom, kind, turn }: Scenario): string {
  if (isRandom) return 'random';
  return turn === 'alone' ? kind : 'shared';
}

/** `list` has names with commas between them. An empty one chooses all. */
export function choose(scenarios: readonly Scenario[], list: string): readonly Scenario[] {
  const names = list.split(/[\s,]+/).filter((name) => name !== '');
  const known = scenarios.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new Error(`SEXTON_TEST_PARSEABLE_SCENARIOS names '${unknown}'; there are ${known.join(', ')}`);
  return scenarios.filter(({ name }) => names.length === 0 || names.includes(name));
}

/** The groups are in the order of their first scenarios. */
export function groupsOf(scenarios: readonly Scenario[]): readonly Group[] {
  const groups: Group[] = [];
  for (const scenario of scenarios) {
    const { name, kind, settings = scenario.turn === 'alone' ? USUAL : SHARED } = scenario;
    const shared = groups.find(
      (group) =>
        group.kind === kind &&
        group.settings === settings &&
        [scenario, ...group.scenarios].every(({ turn }) => turn !== 'alone'),
    );
    if (shared === undefined) groups.push({ name, kind, settings, scenarios: [scenario] });
    else shared.scenarios.push(scenario);
  }
  return groups;
}
