/**
 * What a command does when its reader closes the pipe. Most finish without the reader: ending early with status 0 would leave a change
 * half done, or hide a verdict.
 */
export type OnClosedPipe = 'finish' | 'end' | 'fail';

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
  const is = (command: string): boolean => command.split(' ').every((word, at) => args[at] === word);
  // A part of a backup is worth nothing.
  if (is('backup save') && args.includes('-')) return 'fail';
  return MAY_END.some(is) ? 'end' : 'finish';
}
