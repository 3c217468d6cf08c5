/** Finds mistakes in SEXTON_ variables that would otherwise stay silent. A misspelled name leaves its setting at the default. */
import type { Command } from 'commander';
import { printable } from '../../shared/text.js';
import { variablesOf } from './environment.js';

/** Those of the tests, and those that Kubernetes sets for each Service whose name begins with `sexton`. */
const OF_OTHERS = /^SEXTON_(TEST_|(\w+_)?(SERVICE_(HOST|PORT)|PORT(_\d+_|$)))/;
const NAME_LENGTH_MAX = 100;

/** One warning for each such variable. It has no value in it, because that may be a secret. */
export function unknownVariables(program: Command, env: NodeJS.ProcessEnv): string[] {
  const ours = Object.keys(env).filter((name) => /^sexton_/i.test(name) && !OF_OTHERS.test(name));
  if (ours.length === 0) return [];
  const known = new Set(knownVariables(program));
  return ours
    .filter((name) => !known.has(name))
    .map((name) => name.slice(0, NAME_LENGTH_MAX))
    .map((name) => {
      const [nearest] = [...known]
        .map((each) => ({ name: each, distance: editDistance(name.toUpperCase(), each) }))
        .sort((a, b) => a.distance - b.distance);
      return `the variable ${printable(name)} is not a setting, and is ignored; the nearest one is ${nearest?.name}`;
    });
}

/** An env file from Windows adds a carriage return. It is not removed, because a directory of that name may already have the data. */
export function variablesWithLineEnds(env: NodeJS.ProcessEnv): string[] {
  return Object.keys(env)
    .filter((name) => name.startsWith('SEXTON_') && !OF_OTHERS.test(name) && /[\r\n]$/.test(env[name] ?? ''))
    .map(
      (name) =>
        `the variable ${printable(name.slice(0, NAME_LENGTH_MAX))} ends in a line break, which counts as part of a path or a name; check the line ends of the file that sets it`,
    );
}

function knownVariables(command: Command): string[] {
  return [...command.options.flatMap(variablesOf), ...command.commands.flatMap(knownVariables)];
}

/** Levenshtein distance. */
function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, at) => at);
  for (let i = 0; i < a.length; i++) {
    const next = [i + 1];
    for (let j = 0; j < b.length; j++) {
      const replaced = (row[j] ?? 0) + (a[i] === b[j] ? 0 : 1);
      next.push(Math.min(replaced, (row[j + 1] ?? 0) + 1, (next[j] ?? 0) + 1));
    }
    row = next;
  }
  return row[b.length] ?? 0;
}
