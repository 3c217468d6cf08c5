/** `sexton health` and `sexton leader transfer`. */
import type { Command } from 'commander';
import type { HealthAnswer, SextonClient } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { clientCommand, type ClientFlags, reportNext } from '../client-command.js';
import { commandGroup } from '../command.js';
import { DOCTOR } from '../error-advice.js';
import { flag } from '../flags/flag.js';
import { wholeNumber } from '../flags/parsers.js';
import type { CliIo } from '../io.js';
import { printAnswer } from '../terminal/print.js';
import { paintFor } from '../terminal/style.js';
import { expectedEndpoints } from './default-endpoints.js';
import { healthLine } from './render.js';

export const healthCommand = clientCommand({
  name: 'health',
  description: 'make a linearizable read through each endpoint; exit status 0 only if all succeed',
  effect: 'reads',
  help:
    '\nA member that has just started must also be connected with every other running member, as for /readyz.\n' +
    '\nExample:\n  sexton health --endpoints 127.0.0.1:7401 --timeout 2s',
  run: health,
});

const transferCommand = clientCommand({
  name: 'transfer',
  description: 'transfer leadership to another member, without waiting for an election timeout',
  flags: [
    flag('--to <member-id>', 'the new leader; default: the most up-to-date voter', {
      parse: wholeNumber(1, 0xffff_ffff),
      default: 0,
      defaultText: 'any',
    }),
  ],
  help: '\nExample:\n  sexton leader transfer --to 2',
  run: async (io, flags, client) => {
    const answer = await client.transferLeadership(flags.to);
    const { leader, term } = answer;
    printAnswer(
      io,
      flags,
      answer,
      () => `member ${leader.memberId} at ${leader.address} is the leader in term ${term}\n`,
    );
  },
});

export const leaderCommands = commandGroup('leader', 'transfer leadership', [transferCommand]);

async function health(
  io: CliIo,
  flags: ClientFlags,
  client: SextonClient,
  _: undefined,
  command: Command,
): Promise<number> {
  const endpoints = await expectedEndpoints(client, command, flags.timeout);
  const answers = await Promise.all(
    endpoints.map((endpoint) => checkReadiness(client, endpoint, flags.timeout)),
  );
  const json = answers.map((answer) =>
    answer.healthy ? answer : { ...answer, error: answer.error.message },
  );
  printAnswer(io, flags, json, () => answers.map((answer) => healthLine(answer, paintFor(io))).join(''));
  if (answers.every(({ healthy }) => healthy)) return EXIT_STATUS.OK;
  reportNext(io, flags.output, DOCTOR);
  return EXIT_STATUS.UNAVAILABLE;
}

/** The rule of /readyz (`service/server/process/read-probe.ts`) without its time limit: a rolling restart continues as soon as this succeeds. */
async function checkReadiness(
  client: SextonClient,
  endpoint: string,
  timeoutMs: number,
): Promise<HealthAnswer> {
  const read = await client.checkHealth(endpoint, { timeoutMs });
  if (!read.healthy) return read;
  try {
    const unlinked = (await client.nodeStatus(endpoint, { timeoutMs })).unlinkedMemberIds?.[0];
    if (unlinked === undefined) return read;
    const error = new SextonError('UNREACHABLE', `this member is still connecting with member ${unlinked}`);
    return { ...read, healthy: false, error };
  } catch (error) {
    if (!(error instanceof SextonError)) throw error;
    return { ...read, healthy: false, error };
  }
}
