/** `sexton cluster`: sets up and changes a cluster on hosts with systemd, through ssh. */
import { text as readText } from 'node:stream/consumers';
import { commandGroup, localCommand } from '../command.js';
import { applyCommand, replaceCommand, restoreCommand } from './change.js';
import { initCommand } from './init.js';

const onHostCommand = localCommand({
  name: 'on-host',
  description: "do one step on this host; the other commands of 'sexton cluster' run it through ssh",
  effect: 'serves',
  isHidden: true,
  run: async (io) => {
    const { answerRequest } = await import('../../addons/cluster/on-host/on-host.js');
    io.stdout(await answerRequest(await readText(process.stdin), io.env));
  },
});

export const clusterCommands = commandGroup(
  'cluster',
  'set up, change and repair a cluster on your machines, through ssh',
  [initCommand, applyCommand, replaceCommand, restoreCommand, onHostCommand],
);
