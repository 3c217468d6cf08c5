/** `sexton parseable ...`: keeps the nodes of a Parseable deployment in step with the catalog. */
import { commandGroup } from '../command.js';
import { gatewayCommand } from './gateway.js';
import { releaseCommand } from './release.js';
import { runCommand } from './run.js';
import { syncCommand } from './sync.js';

export const parseableCommands = commandGroup(
  'parseable',
  'work with a Parseable deployment: run beside it, forget deleted streams, proxy deletes',
  [runCommand, gatewayCommand, syncCommand, releaseCommand],
);
