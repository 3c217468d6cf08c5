/** `sexton policy ...`: the cluster's rules for deletes. */
import type { PolicyAnswer, SextonClient } from '../../client/index.js';
import { invalidArgument } from '../../shared/errors.js';
import { DAY_MS, MINUTE_MS } from '../../shared/time-units.js';
import { clientCommand, type ClientFlags } from '../client-command.js';
import { commandGroup } from '../command.js';
import { formatDuration } from '../duration.js';
import { PREVIEW_ONLY, TEN_YEARS_MS } from '../flags/common.js';
import { flag, switchFlag } from '../flags/flag.js';
import { duration, wholeNumber } from '../flags/parsers.js';
import type { CliIo } from '../io.js';
import { by, count, counted, time } from '../terminal/format.js';
import { printAnswer, warningOfNotes } from '../terminal/print.js';
import { renderFields } from '../terminal/table.js';
import { policyHistoryCommand } from './history.js';
import { explainPrefixes, prefixesOf, warnOfDropped } from './throwaway.js';

const PURGES_PER_HOUR_MAX = 1_000_000;
/** The cluster lists each existing stream that a new throwaway prefix matches. */
const ADOPTIONS_TIMEOUT_MS = 10 * MINUTE_MS;

const SET_HELP = `
A rule that is not named stays as it is. The policy applies to later deletes.
The minimum grace period also applies to a folder that is adopted as deleted. Receipts can be kept for 1 day to 10 years.
A throwaway prefix applies only to new streams: the command first adopts the existing ones.
SEXTON_DEFAULT_GRACE_PERIOD is the setting of a node, and is ignored here.

Example:
  sexton policy set --default-grace-period 7d --min-grace-period 1d --max-purges-per-hour 20`;

const orOff =
  (parse: (text: string) => number) =>
  (text: string): number | 'off' =>
    text === 'off' ? text : parse(text);

const getCommand = clientCommand({
  name: 'get',
  description: 'show the policy',
  effect: 'reads',
  isDefault: true,
  run: show,
});

const SET_FLAGS = [
  flag(
    '--default-grace-period <duration>',
    "grace period of a delete that does not set one; 'off': use the node's default",
    {
      parse: orOff(duration(0, TEN_YEARS_MS)),
    },
  ),
  flag('--min-grace-period <duration>', 'minimum grace period; a delete that asks for less gets this one', {
    parse: duration(0, TEN_YEARS_MS),
  }),
  flag(
    '--max-purges-per-hour <number>',
    "purges above this number wait for an admin's approval; 0: every purge needs approval; 'off': no limit",
    { parse: orOff(wholeNumber(0, PURGES_PER_HOUR_MAX)) },
  ),
  flag('--receipt-retention <duration>', 'how long receipts are kept; 400d until you change it', {
    parse: duration(DAY_MS, TEN_YEARS_MS),
  }),
  flag(
    '--throwaway-prefix <prefix>',
    "beside Parseable, the delete of a new stream with such a name is final; repeat it to name all prefixes; 'off': none",
    {
      add: (text: string, before: readonly string[] | undefined): readonly string[] => [
        ...(before ?? []),
        text,
      ],
    },
  ),
  switchFlag('--if-unset', 'change nothing if the cluster has a policy; for scripts that run at every start'),
  PREVIEW_ONLY,
];
type SetFlags = ClientFlags<typeof SET_FLAGS>;

const setCommand = clientCommand({
  name: 'set',
  description: 'change rules of the policy; for admins',
  flags: SET_FLAGS,
  help: SET_HELP,
  run: async (io, flags, client, _argument, command) => {
    // The variable of this flag is also the setting of a node, whose environment must not change the policy.
    const isGiven = command.getOptionValueSource('defaultGracePeriod') === 'cli';
    await set(io, isGiven ? flags : { ...flags, defaultGracePeriod: undefined }, client);
  },
});

const removeCommand = clientCommand({
  name: 'remove',
  description: 'remove the policy; for admins',
  flags: [PREVIEW_ONLY],
  run: async (io, flags, client) => {
    if (flags.validateOnly) io.stderr('Nothing was changed. This would be removed:\n');
    else await client.guards.removePolicy(warningOfNotes(io));
    await show(io, flags, client);
  },
});

export const policyCommands = commandGroup(
  'policy',
  "show and set the cluster's grace periods and its budget of purges",
  [getCommand, setCommand, removeCommand, policyHistoryCommand],
);

async function show(io: CliIo, flags: ClientFlags, client: SextonClient): Promise<void> {
  const answer = await client.guards.getPolicy();
  printAnswer(io, flags, { ...answer, policy: answer.policy ?? null }, () => policyText(answer));
}

/** The call replaces the whole policy. A flag that is left out must not weaken it. */
async function set(io: CliIo, flags: SetFlags, client: SextonClient): Promise<void> {
  const { defaultGracePeriod, minGracePeriod, maxPurgesPerHour, receiptRetention } = flags;
  const throwawayPrefixes = flags.throwawayPrefix && prefixesOf(flags.throwawayPrefix);
  if (
    (defaultGracePeriod ?? minGracePeriod ?? maxPurgesPerHour ?? receiptRetention ?? throwawayPrefixes) ===
    undefined
  ) {
    throw invalidArgument('the policy', 'needs a rule, such as --min-grace-period 1d');
  }
  const { policy } = await client.guards.getPolicy();
  if (flags.ifUnset && policy !== undefined) {
    io.stderr('the cluster has a policy, and --if-unset leaves it as it is\n');
    await show(io, flags, client);
    return;
  }
  const rule = (flag: number | 'off' | undefined, before: number | undefined): number | undefined =>
    flag === 'off' ? undefined : (flag ?? before);
  const rules = {
    defaultGracePeriodMs: rule(defaultGracePeriod, policy?.defaultGracePeriodMs),
    minGracePeriodMs: rule(minGracePeriod, policy?.minGracePeriodMs),
    purgesPerHourMax: rule(maxPurgesPerHour, policy?.purgesPerHourMax),
    receiptRetentionMs: rule(receiptRetention, policy?.receiptRetentionMs),
  };
  if (flags.validateOnly) {
    io.stderr('Nothing was changed. The cluster would be asked for these rules:\n');
    warnOfDropped(io, policy?.throwawayPrefixes ?? [], throwawayPrefixes);
    const shown = { ...rules, throwawayPrefixes: throwawayPrefixes ?? policy?.throwawayPrefixes };
    printAnswer(io, flags, { policy: shown }, () => renderFields(ruleFields(shown)));
    return;
  }
  const added =
    throwawayPrefixes?.filter((prefix) => policy?.throwawayPrefixes.includes(prefix) !== true) ?? [];
  await client.guards.setPolicy(
    { ...rules, throwawayPrefixes },
    {
      ...warningOfNotes(io),
      ...(policy && { etag: policy.etag }),
      ...(added.length > 0 && { timeoutMs: ADOPTIONS_TIMEOUT_MS }),
    },
  );
  warnOfDropped(io, policy?.throwawayPrefixes ?? [], throwawayPrefixes);
  if (added.length > 0) await explainPrefixes(io, client, added);
  await show(io, flags, client);
}

function policyText({ policy, heldStreams, awaitingApproval }: PolicyAnswer): string {
  const waiting = [
    ['held', counted(heldStreams, 'stream')],
    ['wait for approval', counted(awaitingApproval, 'stream')],
  ] as const;
  if (policy === undefined)
    return renderFields([['policy', "none; 'sexton policy set' sets one"], ...waiting]);
  return renderFields([
    ...ruleFields(policy),
    ['set', time(policy.updateTimeMs) + by(policy.updatedBy)],
    ...waiting,
  ]);
}

function ruleFields({
  defaultGracePeriodMs,
  minGracePeriodMs,
  purgesPerHourMax,
  receiptRetentionMs,
  throwawayPrefixes = [],
}: Parameters<SextonClient['guards']['setPolicy']>[0]): [string, string][] {
  const period = (periodMs: number | undefined, otherwise: string): string =>
    periodMs ? formatDuration(periodMs) : otherwise;
  return [
    [
      'default grace period',
      period(defaultGracePeriodMs, defaultGracePeriodMs === 0 ? 'none' : "the node's default"),
    ],
    ['minimum grace period', period(minGracePeriodMs, 'none')],
    [
      'purges in an hour',
      purgesPerHourMax === undefined ? 'no limit' : `${count(purgesPerHourMax)} without approval`,
    ],
    ['receipts are kept for', period(receiptRetentionMs, '-')],
    ['throwaway prefixes', throwawayPrefixes.join(' ') || 'none'],
  ];
}
