/**
 * A variable must not change unseen what a command does. Somebody who has set SEXTON_TENANT for a listing sees only that tenant, and
 * expects the next delete to concern it too. A command that changes something therefore names each variable that it obeys, and
 * refuses to run with one that it would have to ignore.
 */
import type { Command, Option } from 'commander';
import { printable } from '../../shared/text.js';
import type { CliIo } from '../io.js';
import { isSwitchedOff, variableOf, variablesOf } from './environment.js';

/**
 * What a command does. `check` reads, but changes something with --repair or --acknowledge. One that serves runs for long, and
 * variables are its usual configuration.
 */
export type Effect = 'reads' | 'changes' | 'serves';

/** Commands that take stream names as arguments. Without a name, such a command applies to many streams. */
const ABOUT_STREAMS = /^(stream .*|purge .*|adopt|check)$/;

/** These flags say how to reach the cluster and how to print. `policy set` does not read a node's default grace period. */
const NOT_NAMED =
  /^--(endpoints|cluster|output|timeout|tls.*|token-file|ca-file|credentials-file|default-grace-period)$/;

/** Call it after the variables are applied. Ends the command with an error, or prints notes. */
export function validateTargetVariables(command: Command, effect: Effect, io: CliIo): void {
  const path = pathOf(command);
  const names = command.args;
  if (effect === 'reads' && !isChanging(command, effect)) {
    // A scan writes its results into the bucket.
    if (command.getOptionValue('scan') === true) refuse(command, dryRunProblem(command, true, io));
    const problem = path === 'stream get' || path === 'check' ? tenantProblem(command, io.env) : undefined;
    if (problem !== undefined) io.stderr(`warning: ${printable(problem)}\n`);
    return;
  }
  const isAboutStreams = ABOUT_STREAMS.test(path);
  const problem =
    swallowedDryRun(command) ??
    dryRunProblem(command, effect === 'serves' || path === 'backup save', io) ??
    (isAboutStreams ? problemOf(command, path, io.env) : undefined);
  refuse(command, problem);
  const hasNames = isAboutStreams && names.length > 0;
  const tenant = io.env['SEXTON_TENANT'];
  if (hasNames && tenant && names.some((name) => !name.startsWith(`${tenant}/`)))
    io.stderr(
      `note: SEXTON_TENANT=${printable(tenant)} does not apply to a name that already includes a tenant\n`,
    );
  for (const option of command.options.filter((each) => isFromVariable(command, each))) {
    const flag = option.long ?? '';
    if (effect === 'serves' ? flag !== '--tenant' : NOT_NAMED.test(flag)) continue;
    if (hasNames && (flag === '--tenant' || flag === '--name-prefix')) continue;
    const variable = variablesOf(option).find((name) => !isSwitchedOff(io.env[name])) ?? variableOf(option);
    io.stderr(`note: ${printable(flagText(option, io.env))} comes from the variable ${variable}\n`);
  }
}

/** The name of a command with that of its group, such as `stream delete`. */
export function pathOf(command: Command): string {
  return command.parent?.parent ? `${command.parent.name()} ${command.name()}` : command.name();
}

export function isChanging(command: Command, effect: Effect): boolean {
  if (pathOf(command) !== 'check') return effect === 'changes';
  return ['repair', 'acknowledge'].some((key) => command.getOptionValue(key) === true);
}

export function refuse(command: Command, problem: string | undefined): void {
  if (problem !== undefined) command.error(`error: ${printable(problem)}. Nothing was changed`);
}

/** A switch that a variable turns off changes nothing. */
export function isFromVariable(command: Command, option: Option): boolean {
  const key = option.attributeName();
  return command.getOptionValueSource(key) === 'env' && command.getOptionValue(key) !== false;
}

/** In `--reason $EMPTY --dry-run`, the parser takes the second flag for the value of the first. */
function swallowedDryRun(command: Command): string | undefined {
  const option = command.options.find((each) =>
    [command.getOptionValue(each.attributeName())]
      .flat()
      .some((value) => value === '--dry-run' || value === '--validate-only'),
  );
  return option && `${option.long} needs a value, and is followed by a flag`;
}

/**
 * Somebody who has set one of the two variables expects that no command changes anything. `isExempt`: the command
 * only warns of SEXTON_VALIDATE_ONLY, as the manual says.
 */
function dryRunProblem(command: Command, isExempt: boolean, io: CliIo): string | undefined {
  const hasBothNames = command.options.some(({ long }) => long === '--validate-only');
  if (hasBothNames || command.getOptionValue('dryRun') === true) return undefined;
  const variable = ['SEXTON_DRY_RUN', 'SEXTON_VALIDATE_ONLY'].find((name) => !isSwitchedOff(io.env[name]));
  if (variable === undefined) return undefined;
  if (variable === 'SEXTON_DRY_RUN' || !isExempt)
    return `${variable} is set, and this command has no --dry-run: unset the variable`;
  io.stderr(`warning: ${variable} does not apply to this command, which runs as usual\n`);
  return undefined;
}

function problemOf(command: Command, path: string, env: NodeJS.ProcessEnv): string | undefined {
  const { options, args: names } = command;
  const optionOf = (flag: string): Option | undefined => options.find(({ long }) => long === flag);
  const isInherited = (flag: string): boolean =>
    options.some((option) => option.long === flag && isFromVariable(command, option));
  if (names.length > 0) {
    const prefix = isInherited('--name-prefix') ? (env['SEXTON_NAME_PREFIX'] ?? '') : '';
    const outside = names.find((name) => !name.slice(name.indexOf('/') + 1).startsWith(prefix));
    return outside === undefined
      ? tenantProblem(command, env)
      : `'${outside}' does not begin with SEXTON_NAME_PREFIX=${prefix}: unset the variable`;
  }
  // SEXTON_ALL also belongs to `stream list`, and a resume cannot be undone.
  if (path === 'purge resume' && isInherited('--all'))
    return 'SEXTON_ALL does not resume the purges of the whole cluster: name a stream, or write --all';
  // A pause destroys nothing, and in an emergency no variable may stand in its way.
  if (path === 'purge pause') return undefined;
  const [ignored] = [
    ['--tenant', 'SEXTON_TENANT'],
    ['--name-prefix', 'SEXTON_NAME_PREFIX'],
  ].flatMap(([flag = '', variable = '']) => (optionOf(flag) === undefined && env[variable] ? variable : []));
  return (
    ignored &&
    `${ignored} is set, and this command cannot be limited by it: name the streams, or unset the variable`
  );
}

/** A name without a slash has no tenant, whatever the variable says. */
function tenantProblem({ args: names }: Command, env: NodeJS.ProcessEnv): string | undefined {
  const tenant = env['SEXTON_TENANT'];
  const bare = names.find((name) => !name.includes('/'));
  if (!tenant || bare === undefined) return undefined;
  return `SEXTON_TENANT=${tenant} does not apply to the name '${bare}': write ${tenant}/${bare}, or /${bare} for the stream without a tenant`;
}

/** A URL may contain a secret. */
function flagText(option: Option, env: NodeJS.ProcessEnv): string {
  const value = env[variableOf(option) ?? ''] ?? '';
  if (option.long === '--validate-only') return '--dry-run';
  return option.isBoolean() || value.includes('://') ? `${option.long}` : `${option.long} ${value}`;
}
