/** `sexton cluster apply`, `replace` and `restore`. */
import { join } from 'node:path';
import type { Command } from 'commander';
import { ADMIN_TOKEN_FILE, AUTHORITY_FILE, endpointsIn } from '../../addons/cluster/directory/location.js';
import { refusal } from '../../addons/cluster/failure.js';
import { parseHost } from '../../addons/cluster/host.js';
import type { Job } from '../../addons/cluster/run/run-command.js';
import { invalidArgument } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable } from '../../shared/text.js';
import { SECOND_MS } from '../../shared/time-units.js';
import { withClient } from '../client-command.js';
import { localCommand } from '../command.js';
import { doctor } from '../doctor/doctor.js';
import { CLUSTER } from '../flags/cluster-directory.js';
import { dryRunFlag } from '../flags/common.js';
import { flag, type FlagValues, switchFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { isYes } from '../streams/many-streams.js';
import { directoryPath, EXIT_STATUS_HELP, forDirectory, reportingFailure, sshOptions } from './common.js';
import { validateMemberSettings } from './member-settings.js';

const DOCTOR_CALL_MS_MAX = 10 * SECOND_MS;

const FLAGS = [
  dryRunFlag('look at the hosts, show the plan, and change nothing'),
  flag(
    '--program <archive>',
    'send this archive instead of the running program, also in later runs; repeat it for each processor',
    {
      add: (path: string, before: readonly string[]): readonly string[] => [...before, path],
      default: [],
      defaultText: 'none',
    },
  ),
  switchFlag('--downgrade', 'allow a program that is older than that of the hosts'),
  CLUSTER,
];
const RENEW = switchFlag(
  '--renew',
  'give every host a new certificate; without it, only those that expire within 400 days',
);
const YES = switchFlag('-y, --yes', 'do not ask');
type Flags = FlagValues<typeof FLAGS> & { readonly renew?: boolean; readonly yes?: boolean };

export const applyCommand = localCommand({
  name: 'apply',
  description: 'make the hosts match the cluster directory and this program',
  flags: [...FLAGS, RENEW],
  help: `${EXIT_STATUS_HELP}

It starts a new cluster, sends changed settings, tokens and certificates, adds new hosts, and upgrades. It restarts one member at a
time, the leader last, and puts back one that does not return. It never removes a member or its data.
The first start needs every host. Later, while a host is down or has lost its data, the others get tokens and certificates, but no
running member is restarted, and the command exits with 1.

The hosts get this program with its Node, so a new Node on this machine restarts the members. An archive of --program stays in use,
also after you have upgraded this program, until you give another one or remove it from program/ in the cluster directory.

Example:
  sexton cluster apply --dry-run`,
  run: (io, flags, _argument, command) => change(io, flags, command, { kind: 'apply' }),
});

export const replaceCommand = localCommand({
  name: 'replace <host> [new-host]',
  description: 'replace a member that has lost its disk, or move its place to another machine',
  flags: [...FLAGS, YES],
  help: `${EXIT_STATUS_HELP}

The new member gets a new id and a new data directory. The old directory stays.
With a new host, the old machine may still run, and the command changes HOSTS in settings.env.

Examples:
  sexton cluster replace sexton-3
  sexton cluster replace sexton-3 sexton-4`,
  run: (io, flags, host: string, command) => {
    const old = parseHost('host', host).name;
    const [, other] = command.args;
    const successor = other === undefined ? undefined : parseHost('new-host', other);
    return change(io, flags, command, {
      kind: 'replace',
      old,
      successor: successor?.name === old ? undefined : successor,
    });
  },
});

export const restoreCommand = localCommand({
  name: 'restore',
  description: 'replace a cluster that has lost most of its members by a new one, from a backup',
  flags: [
    flag(
      '--backup <backup>',
      'a file on this machine, a URL, or the name of a scheduled backup; default: the best one',
    ),
    ...FLAGS,
    YES,
  ],
  help: `${EXIT_STATUS_HELP}

It needs every host in HOSTS, so first put new machines there in place of lost ones. It stops all members, and chooses among the
scheduled backups and the data directories that are left. The old directories stay.

It chooses no backup while the backup location is empty, because a volume that is not mounted looks the same. Name one with --backup.
If the location is gone for good, first change SEXTON_BACKUP_TO in settings.env.
To take a healthy cluster back to a backup, first stop the member on every host.

Example:
  sexton cluster restore`,
  run: (io, flags, _argument, command) => {
    if (flags.backup === '') throw invalidArgument('--backup', 'must not be empty');
    return change(io, flags, command, { kind: 'restore', backup: flags.backup });
  },
});

function change(io: CliIo, flags: Flags, command: Command, job: Job): Promise<number> {
  return reportingFailure(io, command, async (signal) => {
    const directory = directoryPath(flags.cluster, io);
    const startMs = performance.now();
    const print = (line: string): void => io.stdout(`${printable(line)}\n`);
    const unknown = new Set<string>();
    const { runClusterCommand } = await import('../../addons/cluster/run/run-command.js');
    const { hasChanged, needsRecovery, oldDirectories } = await runClusterCommand(job, {
      ...sshOptions(io, signal),
      directory,
      archives: flags.program,
      renews: flags.renew === true,
      downgrades: flags.downgrade,
      isDryRun: flags.validateOnly,
      validate: (variables) => {
        for (const name of validateMemberSettings(variables).filter((each) => !unknown.has(each))) {
          unknown.add(name);
          io.stderr(`warning: ${name} in the cluster directory is not a setting of 'sexton serve'\n`);
        }
      },
      show: (steps, notes) => {
        if (steps.length > 0) print('Plan:');
        for (const step of steps) print(`  ${step}`);
        for (const note of notes) print(note);
      },
      say: (line) =>
        print(`${String(Math.round((performance.now() - startMs) / SECOND_MS)).padStart(4)}s  ${line}`),
      confirm: flags.yes === true ? undefined : () => confirm(io),
    });
    if (flags.validateOnly) {
      print('Nothing was changed, because of --dry-run.');
      return EXIT_STATUS.OK;
    }
    print(
      hasChanged ? `Done in ${Math.round((performance.now() - startMs) / SECOND_MS)} s.` : 'Nothing to do.',
    );
    if (oldDirectories.length > 0)
      print('No member uses these directories. They stay until you remove them:');
    for (const each of oldDirectories) print(`  ${each}`);
    if (!needsRecovery) return verdict(io, command, directory);
    io.stdout(recoveryText((next) => printable(forDirectory(command, next))));
    return EXIT_STATUS.OK;
  });
}

async function confirm(io: CliIo): Promise<void> {
  if (io.ask === undefined)
    throw refusal('this plan cannot be undone, and nobody is there to agree to it. Add --yes');
  if (!isYes(await io.ask('This cannot be undone. Continue? [y/N] ')))
    throw refusal('you have not agreed to the plan');
}

/** Only an error of `doctor` fails the command, because a warning may be about anything in the cluster. */
async function verdict(io: CliIo, command: Command, directory: string): Promise<number> {
  const flags = {
    endpoints: endpointsIn(directory),
    output: 'table',
    timeout: DOCTOR_CALL_MS_MAX,
    tls: undefined,
    tlsCaFile: join(directory, AUTHORITY_FILE),
    tlsCertFile: undefined,
    tlsKeyFile: undefined,
    tokenFile: join(directory, ADMIN_TOKEN_FILE),
    objectStore: undefined,
    testWebhook: undefined,
  } as const;
  const status = await withClient(io, flags, (client) => doctor(io, flags, client, undefined, command));
  return status === EXIT_STATUS.ERROR ? EXIT_STATUS.OK : status;
}

function recoveryText(forCluster: (command: string) => string): string {
  return `The cluster runs, but its catalog lacks the changes after the backup. Writers wait until step 4, and earlier deletes until step 6.
Continue as in docs/operating/backup.md:
3. Adopt the streams that are newer than the backup, and repeat the lost deletes. This command shows the streams:
     ${forCluster('sexton adopt --all')}
4. Admit the writers. This ends the outage, and destroys nothing:
     ${forCluster('sexton purge resume --all')}
5. List the lost holds, undeletes, pauses and changes of the policy, and run the command that repeats each:
     ${forCluster('sexton purge finish-recovery')}
6. Read which deletes the end of the recovery releases. Then repeat that command with --yes.
`;
}
