/** `dev` and `demo`: run a cluster of several processes on this machine. */
import type { Hooks } from '../../addons/demo/narrator.js';
import { leaderStatusText } from '../cluster/render.js';
import { localCommand } from '../command.js';
import { flag, numberFlag, switchFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { tableLook } from '../terminal/print.js';

async function printStatus(io: CliIo, endpoints: readonly string[]): Promise<void> {
  const { SextonClient } = await import('../../client/index.js');
  const client = new SextonClient({ endpoints });
  try {
    const look = tableLook(io);
    io.stdout(leaderStatusText(await client.leaderStatus(), Date.now(), look));
  } finally {
    client.close();
  }
}

const basePortFlag = (byDefault: number) =>
  numberFlag(
    '--base-port <port>',
    'first gRPC port; HTTP ports are 10 higher; 0 = any free ports',
    byDefault,
    0,
    65_000,
  );

export const devCommand = localCommand({
  name: 'dev',
  description: 'run a cluster on this machine until interrupted',
  effect: 'serves',
  flags: [
    flag('--data-dir <path>', 'directory for data and logs of all nodes', { default: './sexton-data' }),
    basePortFlag(7401),
    numberFlag('--nodes <number>', 'number of nodes', 3, 1, 5),
    flag('--object-store <url>', 'bucket to purge; default: a directory in --data-dir', { default: '' }),
  ],
  help: '\nExample:\n  sexton dev --data-dir ./sexton-data\n  sexton status',
  run: async (io, { dataDir, basePort, nodes, objectStore }) => {
    const { runDev } = await import('../../addons/demo/dev.js');
    return runDev({ dataDirectory: dataDir, basePort, nodes, objectStore }, hooksOf(io));
  },
});

export const demoCommand = localCommand({
  name: 'demo',
  description: 'show a purge that survives a killed leader: three nodes, and a count of what is left',
  effect: 'serves',
  flags: [
    numberFlag('--streams <number>', 'number of streams', 4, 3, 50),
    numberFlag('--objects <number>', 'number of objects in all streams together', 12_000, 2_000, 1_000_000),
    basePortFlag(0),
    switchFlag('--keep', 'keep data and logs after the demo'),
  ],
  run: async (io, flags) => {
    const { runDemo } = await import('../../addons/demo/demo.js');
    return runDemo(flags, hooksOf(io));
  },
});

function hooksOf(io: CliIo): Hooks {
  return {
    output: { write: io.stdout, isTerminal: io.isTerminal },
    printStatus: (endpoints) => printStatus(io, endpoints),
    stop: io.interrupt,
  };
}
