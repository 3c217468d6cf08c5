/** `sexton policy ...`: the cluster's rules for deletes. */
import { type Command, Option } from 'commander';
import type { PolicyAnswer, SextonClient } from '../../client/index.js';
import { invalidArgument } from '../../shared/errors.js';
import { addClientOptions, type ClientFlags, withClient } from '../client-command.js';
import { formatDuration, parseDuration } from '../duration.js';
import { TEN_YEARS_MS } from '../flags/common.js';
import { wholeNumberFlag } from '../flags/parsers.js';
import type { CliIo } from '../io.js';
import { count, counted, time } from '../terminal/format.js';
import { renderFields } from '../terminal/table.js';

interface SetFlags extends ClientFlags {
  readonly defaultGracePeriod?: number | 'off';
  readonly minGracePeriod?: number;
  readonly maxPurgesPerHour?: number | 'off';
  readonly receiptRetention?: number;
  readonly ifUnset: boolean;
}

const PURGES_PER_HOUR_MAX = 1_000_000;

const SET_HELP = `
A rule that is not named stays as it is. The policy applies to later deletes.
SEXTON_DEFAULT_GRACE_PERIOD is the setting of a node, and is ignored here.

Example:
  sexton policy set --default-grace-period 7d --min-grace-period 1d --max-purges-per-hour 20`;

const duration =
  (minMs: number) =>
  (text: string): number =>
    parseDuration(text, { minMs, maxMs: TEN_YEARS_MS });
const orOff =
  (parse: (text: string) => number) =>
  (text: string): number | 'off' =>
    text === 'off' ? text : parse(text);

export function addPolicy(program: Command, io: CliIo, exit: (status: number) => void): void {
  const policy = program
    .command('policy')
    .description("show and set the cluster's grace periods and its budget of purges");
  const showAfter = async (
    flags: ClientFlags,
    change?: (client: SextonClient) => Promise<void>,
  ): Promise<void> => {
    exit(
      await withClient(io, flags, async (client) => {
        await change?.(client);
        const answer = await client.guards.getPolicy();
        const json = { ...answer, policy: answer.policy ?? null };
        io.stdout(flags.output === 'json' ? `${JSON.stringify(json, undefined, 2)}\n` : policyText(answer));
      }),
    );
  };

  addClientOptions(policy.command('get', { isDefault: true }).description('show the policy')).action(
    (flags: ClientFlags) => showAfter(flags),
  );

  addClientOptions(policy.command('set').description('change rules of the policy; for admins'))
    .addOption(
      new Option(
        '--default-grace-period <duration>',
        "for a delete that names none; 'off': that of the node",
      ).argParser(orOff(duration(0))),
    )
    .addOption(
      new Option('--min-grace-period <duration>', 'a shorter grace period is raised to this one').argParser(
        duration(0),
      ),
    )
    .addOption(
      new Option(
        '--max-purges-per-hour <number>',
        "further purges wait for an admin's approval; 0: all do; 'off': none do",
      ).argParser(orOff(wholeNumberFlag(0, PURGES_PER_HOUR_MAX))),
    )
    .addOption(
      new Option('--receipt-retention <duration>', 'how long receipts are kept; at first 400d').argParser(
        duration(86_400_000),
      ),
    )
    .option(
      '--if-unset',
      'change nothing if the cluster has a policy; for scripts that run at every start',
      false,
    )
    .addHelpText('after', SET_HELP)
    .action(({ defaultGracePeriod, ...flags }: SetFlags, command: Command) => {
      // The variable of this flag is also the setting of a node, whose environment must not change the policy.
      const isGiven =
        defaultGracePeriod !== undefined && command.getOptionValueSource('defaultGracePeriod') === 'cli';
      return showAfter(flags, (client) =>
        set(io, isGiven ? { ...flags, defaultGracePeriod } : flags, client),
      );
    });

  addClientOptions(policy.command('remove').description('remove the policy; for admins')).action(
    (flags: ClientFlags) => showAfter(flags, (client) => client.guards.removePolicy()),
  );
}

/** The call replaces the whole policy. A flag that is left out must not weaken it. */
async function set(io: CliIo, flags: SetFlags, client: SextonClient): Promise<void> {
  const { defaultGracePeriod, minGracePeriod, maxPurgesPerHour, receiptRetention } = flags;
  if ((defaultGracePeriod ?? minGracePeriod ?? maxPurgesPerHour ?? receiptRetention) === undefined) {
    throw invalidArgument('the policy', 'needs a rule, such as --min-grace-period 1d');
  }
  const { policy } = await client.guards.getPolicy();
  if (flags.ifUnset && policy !== undefined) {
    io.stderr('the cluster has a policy, and --if-unset leaves it as it is\n');
    return;
  }
  const rule = (flag: number | 'off' | undefined, before: number | undefined): number | undefined =>
    flag === 'off' ? undefined : (flag ?? before);
  await client.guards.setPolicy(
    {
      defaultGracePeriodMs: rule(defaultGracePeriod, policy?.defaultGracePeriodMs),
      minGracePeriodMs: rule(minGracePeriod, policy?.minGracePeriodMs),
      purgesPerHourMax: rule(maxPurgesPerHour, policy?.purgesPerHourMax),
      receiptRetentionMs: rule(receiptRetention, policy?.receiptRetentionMs),
    },
    policy === undefined ? {} : { etag: policy.etag },
  );
}

function policyText({ policy, heldStreams, awaitingApproval }: PolicyAnswer): string {
  const waiting = [
    ['held', counted(heldStreams, 'stream')],
    ['wait for approval', counted(awaitingApproval, 'stream')],
  ] as const;
  if (policy === undefined)
    return renderFields([['policy', "none; 'sexton policy set' sets one"], ...waiting]);
  const period = (periodMs: number | undefined, otherwise: string): string =>
    periodMs ? formatDuration(periodMs) : otherwise;
  const {
    defaultGracePeriodMs,
    minGracePeriodMs,
    purgesPerHourMax,
    receiptRetentionMs,
    updateTimeMs,
    updatedBy,
  } = policy;
  return renderFields([
    [
      'default grace period',
      period(defaultGracePeriodMs, defaultGracePeriodMs === 0 ? 'none' : 'that of the node'),
    ],
    ['minimum grace period', period(minGracePeriodMs, 'none')],
    [
      'purges in an hour',
      purgesPerHourMax === undefined ? 'no limit' : `${count(purgesPerHourMax)} without approval`,
    ],
    ['receipts are kept for', period(receiptRetentionMs, '-')],
    ['set', time(updateTimeMs) + (updatedBy === '' ? '' : ` by ${updatedBy}`)],
    ...waiting,
  ]);
}
