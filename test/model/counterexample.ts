/** A counterexample as a person reads it. */
import { fileURLToPath } from 'node:url';
import { RULES, type Rule } from './rules.js';
import type { DescribedStep, SearchResult } from './search.js';
import type { Config } from './step.js';

const LAYOUTS = { own: 'a prefix for each incarnation', reused: 'one prefix for both incarnations' } as const;

export function counterexampleFile(rule: string): string {
  const name = rule.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return fileURLToPath(new URL(`counterexamples/${name}.txt`, import.meta.url));
}

export function stepLines(steps: readonly DescribedStep[]): string[] {
  return steps.map(
    ({ action, description }, at) => `${String(at + 1).padStart(3)}  ${action.padEnd(19)}${description}`,
  );
}

export function counterexampleText(off: Rule, config: Config, result: SearchResult): string {
  const { layout, withForgettingNode } = config;
  const { counterexample } = result;
  if (counterexample === undefined) return `without ${off} nothing breaks\n`;
  const { broken, steps } = counterexample;
  return [
    `without  ${off}: ${RULES[off]}`,
    `layout   ${LAYOUTS[layout]}`,
    `broken   ${broken}`,
    '',
    withForgettingNode
      ? '     incarnation 1 is ACTIVE, a node that is not a client holds it and a helper watches for it, A leads'
      : '     incarnation 1 is ACTIVE, the ingest node watches, A leads',
    ...stepLines(steps),
    '',
  ].join('\n');
}
