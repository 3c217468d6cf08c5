/**
 * What a command does when its reader closes the pipe. Most finish without the reader: ending early with status 0 would leave a change
 * half done, or hide a verdict.
 */
export type OnClosedPipe = 'finish' | 'end' | 'fail';

/** The output of these is only a log. A service must keep running when that log is full or has lost its reader. */
const ONLY_LOG = ['parseable gateway', 'parseable run', 'parseable sync', 'serve'];

/** These only list, or never end by themselves. */
const MAY_END = [
  'dev',
  'purge history',
  'purge list',
  'session list',
  'status',
  'stream list',
  'stream watch',
];

/** `args`: the arguments of the program, from the name of the command on. */
export function onClosedPipe(args: readonly string[]): OnClosedPipe {
  // A part of a backup is worth nothing.
  if (isCommand(args, 'backup save') && args.includes('-')) return 'fail';
  return MAY_END.some((command) => isCommand(args, command)) ? 'end' : 'finish';
}

export function isOutputOnlyLog(args: readonly string[]): boolean {
  return ONLY_LOG.some((command) => isCommand(args, command));
}

function isCommand(args: readonly string[], command: string): boolean {
  return command.split(' ').every((word, at) => args[at] === word);
}
