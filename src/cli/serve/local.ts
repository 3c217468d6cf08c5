/** `dev` and `demo`: run a cluster of several processes on this machine. */
import { type Command, Option } from 'commander';
import { reportError } from '../client-command.js';
import { leaderStatusText } from '../cluster/render.js';
import { basePortOption, numberOption } from '../flags/common.js';
import { type CliIo, tableColumns } from '../io.js';
import { paintFor } from '../terminal/style.js';

interface DevFlags {
  readonly dataDir: string;
  readonly basePort: number;
  readonly nodes: number;
  readonly objectStore: string;
}

interface DemoFlags {
  readonly streams: number;
  readonly objects: number;
  readonly basePort: number;
  readonly keep: boolean;
}

async function printStatus(io: CliIo, endpoints: readonly string[]): Promise<void> {
  const { SextonClient } = await import('../../client/index.js');
  const client = new SextonClient({ endpoints });
  try {
    const look = { columns: tableColumns(io), paint: paintFor(io) };
    io.stdout(leaderStatusText(await client.leaderStatus(), Date.now(), look));
  } finally {
    client.close();
  }
}

export function addLocal(program: Command, io: CliIo, exit: (status: number) => void): void {
  const output = { write: io.stdout, isTerminal: io.isTerminal };
  const statusOf = (endpoints: readonly string[]): Promise<void> => printStatus(io, endpoints);

  program
    .command('dev')
    .description('run a cluster on this machine until interrupted')
    .addOption(
      new Option('--data-dir <path>', 'directory for data and logs of all nodes').default('./sexton-data'),
    )
    .addOption(basePortOption(7401))
    .addOption(numberOption('--nodes <number>', 'number of nodes', 3, 1, 5))
    .addOption(
      new Option('--object-store <url>', 'bucket to purge; default: a directory in --data-dir').default(''),
    )
    .addHelpText('after', '\nExample:\n  sexton dev --data-dir ./sexton-data\n  sexton status')
    .action(async ({ dataDir, basePort, nodes, objectStore }: DevFlags) => {
      try {
        const { runDev } = await import('../../demo/dev.js');
        const options = { dataDirectory: dataDir, basePort, nodes, objectStore };
        exit(await runDev(options, { output, printStatus: statusOf, stop: io.interrupt }));
      } catch (error) {
        exit(reportError(io, error));
      }
    });

  program
    .command('demo')
    .description('show a purge that survives a killed leader: three nodes, and a count of what is left')
    .addOption(numberOption('--streams <number>', 'number of streams', 4, 3, 50))
    .addOption(
      numberOption(
        '--objects <number>',
        'number of objects in all streams together',
        12_000,
        2_000,
        1_000_000,
      ),
    )
    .addOption(basePortOption(0))
    .addOption(new Option('--keep', 'keep data and logs after the demo').default(false))
    .action(async (flags: DemoFlags) => {
      try {
        const { runDemo } = await import('../../demo/demo.js');
        exit(await runDemo(flags, { output, printStatus: statusOf, stop: io.interrupt }));
      } catch (error) {
        exit(reportError(io, error));
      }
    });
}
