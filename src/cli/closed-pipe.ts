/**
 * What a command does when its reader closes the pipe. Most finish without the reader: ending early with status 0 would leave a change
 * half done, or hide a verdict.
 */
export type OnClosedPipe = 'finish' | 'end' | 'fail';

/** The output of these is only a log. Events must keep flowing when the volume of that log is full. */
const ONLY_LOG = ['parseable gateway', 'parseable run', 'parseable sync'];

/** These only list, or never end by themselves. */
const MAY_END = [
  'dev',
  'parseable gateway',
  'parseable run',
  'parseable sync',
  'purge history',
  'purge list',
  'serve',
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
