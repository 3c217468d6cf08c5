/** `health` and `leader transfer`. */
import { type Command, Option } from 'commander';
import type { SextonClient } from '../../client/index.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { addClientOptions, type ClientFlags, withClient } from '../client-command.js';
import { DOCTOR, forCaller } from '../error-advice.js';
import { wholeNumberFlag } from '../flags/parsers.js';
import type { CliIo } from '../io.js';
import { paintFor } from '../terminal/style.js';
import { healthLine } from './render.js';

export function addCluster(program: Command, io: CliIo, exit: (status: number) => void): void {
  addClientOptions(
    program
      .command('health')
      .description('make a linearizable read through each endpoint; exit status 0 only if all succeed'),
  )
    .addHelpText('after', '\nExample:\n  sexton health --endpoints 127.0.0.1:7401 --timeout 2s')
    .action(async (flags: ClientFlags) => {
      exit(await withClient(io, flags, (client) => health(io, flags, client)));
    });

  const leader = program.command('leader').description('transfer leadership');
  addClientOptions(
    leader
      .command('transfer')
      .description('transfer leadership to another member, without waiting for an election timeout'),
  )
    .addOption(
      new Option('--to <member-id>', 'the new leader; default: the most up-to-date voter')
        .default(0, 'any')
        .argParser(wholeNumberFlag(1, 0xffff_ffff)),
    )
    .addHelpText('after', '\nExample:\n  sexton leader transfer --to 2')
    .action(async (flags: ClientFlags & { readonly to: number }) => {
      exit(
        await withClient(io, flags, async (client) => {
          const answer = await client.transferLeadership(flags.to);
          io.stdout(
            flags.output === 'json'
              ? `${JSON.stringify(answer, undefined, 2)}\n`
              : `member ${answer.leader.memberId} at ${answer.leader.address} is the leader in term ${answer.term}\n`,
          );
        }),
      );
    });
}

async function health(io: CliIo, flags: ClientFlags, client: SextonClient): Promise<number> {
  const answers = await Promise.all(
    client.endpoints.map((endpoint) => client.checkHealth(endpoint, { timeoutMs: flags.timeout })),
  );
  if (flags.output === 'json') {
    const printable = answers.map((answer) =>
      answer.healthy ? answer : { ...answer, error: answer.error.message },
    );
    io.stdout(`${JSON.stringify(printable, undefined, 2)}\n`);
  } else {
    for (const answer of answers) io.stdout(healthLine(answer, paintFor(io)));
  }
  if (answers.every(({ healthy }) => healthy)) return EXIT_STATUS.OK;
  if (flags.output === 'table' && !io.interrupt.aborted) io.stderr(`Next: ${forCaller(io, DOCTOR)}\n`);
  return EXIT_STATUS.UNAVAILABLE;
}
