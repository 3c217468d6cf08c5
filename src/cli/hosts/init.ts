/** `sexton cluster init`: makes the cluster directory, for a new cluster or from the hosts of an existing one. */
import { join } from 'node:path';
import { Argument, type Command } from 'commander';
import { SETTINGS_FILE } from '../../addons/cluster/directory/location.js';
import { parseHost, parseHosts } from '../../addons/cluster/host.js';
import { invalidArgument } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { printable } from '../../shared/text.js';
import { localCommand } from '../command.js';
import { CLUSTER } from '../flags/cluster-directory.js';
import { flag, type FlagValues } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { directoryPath, forDirectory, reportingFailure, sshOptions } from './common.js';

const HELP = `
It changes no host: 'sexton cluster apply' does that. Each host needs Linux with systemd, and ssh must let you in as root, or as a user
whose sudo asks for no password. The hosts and your clients reach each other by the same names.

The store's credentials come from the variables of this shell, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
It copies no AWS_PROFILE, and no keys that come with an AWS_SESSION_TOKEN.

A cluster has up to 9 hosts, with one member on each, and only on port 7401. A port or a jump host for ssh belongs in ~/.ssh/config.
These commands manage no helper or gateway, and no host of 'sexton parseable run'.

--from takes over a cluster that was set up by hand, or whose directory is lost or stale. Without ca.key, you can neither renew
certificates nor prepare a new host. Unless the directory has a valid admin.token, it gets a new one. Each file that changes is kept
as FILE.before. A unit in /etc/systemd/system keeps your edits: a drop-in sets only its program and its working directory.

The files of the directory:
  settings.env          HOSTS, the cluster's first NAME, and the variables of the members
  HOST.env              optional: the variables in which one host differs
  ca.crt, ca.key        the certificate authority
  access.json, *.token  the access file, and the first tokens
  applied.json          what this copy has sent to the hosts, and the ids of revoked tokens
  members.txt           the hosts that other commands call
  program/, backups/    the archives for the hosts, and the backups that an upgrade or a restore has saved

Examples:
  sexton cluster init sexton-1 sexton-2 sexton-3 --object-store s3://logs
  sexton cluster init --from deploy@sexton-1 --authority certificates`;

const FLAGS = [
  flag('--object-store <url>', "the bucket of the logs, as for 'sexton serve'"),
  flag('--backup-to <location>', "where the catalog's backups go; default: .sexton/backups/ in that bucket"),
  flag(
    '--alarm-webhook <url>',
    'URL to which alarms are posted; it is a secret, so use the variable, or file:PATH',
  ),
  flag('--notice-webhook <url>', "URL to which deletes are announced, or 'off'; default: that for alarms"),
  flag('--from <host>', 'take the hosts and the settings from this member of an existing cluster'),
  flag('--authority <directory>', "with --from: the folder that has the certificate authority's ca.key"),
  CLUSTER,
];
type Flags = FlagValues<typeof FLAGS>;

export const initCommand = localCommand({
  name: 'init',
  description: "make the directory with a cluster's settings, certificate authority and tokens",
  argument: new Argument(
    '[hosts...]',
    'the machines of a new cluster, each as HOST or USER@HOST; usually three',
  ),
  flags: FLAGS,
  help: HELP,
  run: (io, flags, hosts: readonly string[], command) =>
    reportingFailure(io, command, async (signal) => {
      const path = directoryPath(flags.cluster, io);
      const { from } = flags;
      const lines = await (from === undefined
        ? forNew(io, flags, hosts, path)
        : forExisting(io, { ...flags, from }, command, path, signal));
      const next = forDirectory(
        command,
        from === undefined ? 'sexton cluster apply' : 'sexton cluster apply --dry-run',
      );
      io.stdout([...lines, `Next: ${next}`].map((line) => `${printable(line)}\n`).join(''));
      return EXIT_STATUS.OK;
    }),
});

async function forNew(
  io: CliIo,
  flags: Flags,
  words: readonly string[],
  path: string,
): Promise<readonly string[]> {
  const { objectStore, backupTo, alarmWebhook, noticeWebhook = alarmWebhook } = flags;
  const hosts = parseHosts('hosts', words.join(','));
  if (objectStore === undefined) throw invalidArgument('--object-store', 'is required, such as s3://logs');
  if (flags.authority !== undefined) throw invalidArgument('--authority', 'needs --from');
  const { initNew } = await import('../../addons/cluster/directory/new-directory.js');
  const copied = await initNew(path, {
    hosts,
    objectStore,
    backupTo,
    alarmWebhook,
    noticeWebhook,
    env: io.env,
  });
  const hasKeys = copied.some((name) => /KEY|SECRET|CONNECTION_STRING|SAS/.test(name));
  return [
    `Made ${path}. Keep a copy in a safe place: it has the keys of the cluster.`,
    `  ${SETTINGS_FILE}      the hosts and their settings${copied.length > 0 ? `, with your ${copied.join(', ')}` : ''}`,
    '  admin.token       yours; every command uses it from now on',
    '  approver.token    give it to a second person, because no admin can approve their own deletes',
    '  ingest.token      for your writers, with ca.crt',
    '  prometheus.token  for Prometheus and the status page',
    ...(hasKeys
      ? []
      : [
          `This shell has no lasting key for the store. Unless the hosts have a role of their own, add one to ${join(path, SETTINGS_FILE)}.`,
        ]),
    ...(hosts.length < 3
      ? ['With fewer than three hosts, the cluster stops whenever one of them does.']
      : []),
  ];
}

async function forExisting(
  io: CliIo,
  flags: Flags & { readonly from: string },
  command: Command,
  path: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const isGiven = (key: string): boolean => command.getOptionValueSource(key) === 'cli';
  if (command.args.length > 0 || ['objectStore', 'backupTo', 'alarmWebhook', 'noticeWebhook'].some(isGiven))
    throw invalidArgument(
      '--from',
      `takes the hosts and all settings from the cluster; change them afterwards in ${SETTINGS_FILE}`,
    );
  const { initFrom } = await import('../../addons/cluster/directory/take-over.js');
  const { notes, earlierTokenIds } = await initFrom(path, {
    ...sshOptions(io, signal),
    from: parseHost('--from', flags.from),
    authority: flags.authority,
  });
  const revocations = earlierTokenIds.map(
    (id) =>
      `If the admin's earlier token is lost, revoke it: ${forDirectory(command, `sexton token revoke ${id}`)}`,
  );
  return [`Wrote ${path}.`, ...notes.flatMap((note) => note.split('\n')), ...revocations];
}
