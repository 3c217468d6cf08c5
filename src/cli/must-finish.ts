/**
 * Whether a command continues when its reader closes the pipe. Most must: ending early with status 0 would leave a change half done,
 * or hide a verdict. The exceptions only deliver output, or never end by themselves.
 */
const MAY_END_EARLY = [
  ['audit'],
  ['backup', 'save'],
  ['dev'],
  ['parseable', 'gateway'],
  ['parseable', 'run'],
  ['parseable', 'sync'],
  ['purge', 'history'],
  ['purge', 'list'],
  ['serve'],
  ['session', 'list'],
  ['status'],
  ['stream', 'list'],
  ['stream', 'watch'],
];

/** `args`: the arguments of the program, from the name of the command on. */
export function mustFinish(args: readonly string[]): boolean {
  return !MAY_END_EARLY.some((words) => words.every((word, at) => args[at] === word));
}
