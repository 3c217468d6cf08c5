/** The command line program as a function: it takes arguments and I/O, and returns the exit status. */
import { Command, CommanderError, Help, type Option } from 'commander';
import { EXIT_STATUS } from '../shared/fatal.js';
import { packageVersion } from '../shared/package-path.js';
import { printable, printableJson } from '../shared/text.js';
import { permissionsCommand } from './access/permissions.js';
import { tokenCommands } from './access/token.js';
import { adoptCommand } from './audit/adopt.js';
import { auditCommand } from './audit/audit.js';
import { backupCommands } from './backup/backup.js';
import { restoreCommand } from './backup/restore.js';
import { checkCommand } from './check/check.js';
import { reportError } from './client-command.js';
import { healthCommand, leaderCommands } from './cluster/leader.js';
import { memberCommands } from './cluster/member.js';
import { statusCommand } from './cluster/status.js';
import { completionCommand } from './completion/completion.js';
import { conformanceCommands } from './conformance/conformance.js';
import { doctorCommand } from './doctor/doctor.js';
import { flagsLine, namesBareCommand, seeHelp } from './error-advice.js';
import { applyClusterDirectory } from './flags/cluster-directory.js';
import { loadEnvFiles } from './flags/env-files.js';
import { applyEnvironment, variablesOf } from './flags/environment.js';
import { applyOwnToken } from './flags/own-token.js';
import { unknownVariables, variablesWithLineEnds } from './flags/variable-warnings.js';
import { policyCommands } from './guards/policy.js';
import { clusterCommands } from './hosts/cluster.js';
import { inspectCommand } from './inspect/inspect.js';
import type { CliIo } from './io.js';
import { parseableCommands } from './parseable/parseable.js';
import { purgeCommands } from './purges/purge.js';
import { demoCommand, devCommand } from './serve/local.js';
import { serveCommand } from './serve/serve.js';
import { sessionCommands } from './sessions/session.js';
import { streamCommands } from './streams/stream.js';
import { usageCommand } from './usage/usage.js';

/** In the order of --help. */
const COMMANDS = [
  inspectCommand,
  serveCommand,
  devCommand,
  demoCommand,
  clusterCommands,
  statusCommand,
  doctorCommand,
  permissionsCommand,
  healthCommand,
  leaderCommands,
  memberCommands,
  streamCommands,
  purgeCommands,
  policyCommands,
  usageCommand,
  checkCommand,
  auditCommand,
  adoptCommand,
  sessionCommands,
  backupCommands,
  restoreCommand,
  parseableCommands,
  conformanceCommands,
  tokenCommands,
  completionCommand,
];

export async function runCli(args: readonly string[], outer: CliIo): Promise<number> {
  let hasBareCommand = false;
  // For every command: a text from the cluster or the bucket must not reverse or hide others. JSON keeps its value.
  const safe = (text: string): string => {
    hasBareCommand ||= namesBareCommand(text);
    return printableJson(text);
  };
  const io: CliIo = {
    ...outer,
    stdout: (text: string) => outer.stdout(safe(text)),
    stderr: (text: string) => outer.stderr(safe(text)),
    get columns() {
      return outer.columns;
    },
    get rows() {
      return outer.rows;
    },
  };
  let status: number = EXIT_STATUS.OK;
  const program = createProgram(io, (code) => (status = code));
  program.hook('preAction', async (_program, command) => {
    await loadEnvFiles(command, io);
    for (const warning of [...unknownVariables(program, io.env), ...variablesWithLineEnds(io.env)])
      io.stderr(`warning: ${warning}\n`);
    applyEnvironment(command, io.env);
    // Unless a directory is named, a `parseable run` on this machine comes first.
    if (command.getOptionValue('cluster') === undefined) applyOwnToken(command, io.env);
    applyClusterDirectory(command, io.env);
  });
  try {
    await program.parseAsync([...args], { from: 'user' });
    return status;
  } catch (error) {
    // Commander has already printed the error. Help and version have exit code 0.
    if (error instanceof CommanderError)
      return error.exitCode === 0 ? EXIT_STATUS.OK : EXIT_STATUS.INVALID_INPUT;
    // An error from before there was a client, such as a certificate that cannot be read.
    // An env file fails even before the variables are applied.
    const isDefault = io.command?.getOptionValueSource('output') === 'default';
    const output: unknown = isDefault ? io.env['SEXTON_OUTPUT'] : io.command?.getOptionValue('output');
    return reportError(io, error, output === 'json' ? 'json' : 'table');
  } finally {
    // Most hints come from a node, which does not know the caller's flags. A service that was stopped gets no such line.
    // An interrupt is the normal end of a watch, which has shown the line already if it had a terminal.
    const isStopped = io.interrupt.aborted && (io.isTerminal || io.command?.getOptionValue('watch') !== true);
    const isRead = io.command?.getOptionValue('output') !== 'json' && !isStopped;
    const line = hasBareCommand && isRead ? flagsLine(io) : undefined;
    if (line !== undefined) io.stderr(`${printable(line)}\n`);
  }
}

/** All commands with their flags. A command reports its exit status through `exit`. */
export function createProgram(io: CliIo, exit: (status: number) => void): Command {
  const program: Command = new Command('sexton')
    .description('Keeps the lifecycle of log streams, and purges deleted streams from object storage.')
    .version(packageVersion(), '-V, --version')
    .showHelpAfterError(seeHelp(io))
    .exitOverride()
    .configureHelp({ optionDescription })
    .hook('preAction', (_program, command) => {
      io.command = command;
    })
    .configureOutput({
      writeOut: io.stdout,
      writeErr: io.stderr,
      outputError: outputGroupError,
    })
    .addHelpText(
      'after',
      '\nEvery flag can also be set as an environment variable: for example, --data-dir as SEXTON_DATA_DIR.',
    );
  for (const add of COMMANDS) add(program, io, exit);
  inherit(program);
  return program;
}

/** Commander quotes a refused value as it is. A carriage return in it would be invisible. */
function outputError(text: string, write: (text: string) => void): void {
  write(printableJson(text).split('\n').map(printable).join('\n'));
}

/** The program and its groups of commands take no flags. Users of etcdctl and kubectl put them there. */
function outputGroupError(text: string, write: (text: string) => void): void {
  const order = "; flags follow the command, as in 'sexton member list --endpoints sexton-1:7401'";
  outputError(text.replace(/^error: unknown option .*/, `$&${order}`), write);
}

/** Adds the name of the environment variable to commander's description of an option. */
function optionDescription(option: Option): string {
  const variables = variablesOf(option);
  const text = new Help().optionDescription(option);
  return variables.length === 0 ? text : `${text} [${variables.join(', ')}]`;
}

/**
 * Subcommands copy the settings of their parent when they are created. Settings that change later must be copied again.
 */
function inherit(command: Command): void {
  for (const child of command.commands) {
    child.copyInheritedSettings(command).showHelpAfterError(seeHelp({ command: child }));
    child.configureOutput({ outputError: child.commands.length > 0 ? outputGroupError : outputError });
    inherit(child);
  }
}
