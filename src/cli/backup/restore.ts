/** `sexton restore`: makes the data directory of an initial member of a new cluster from a backup. */
import { resolve } from 'node:path';
import { Argument } from 'commander';
import { unlessZero } from '../../shared/absent.js';
import { invalidArgument } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { silentLogger } from '../../shared/logger.js';
import { printable, quoted } from '../../shared/text.js';
import { reportError } from '../client-command.js';
import { localCommand } from '../command.js';
import { nextForBackup, nextForNode } from '../error-advice.js';
import { exitStatusOf } from '../exit-status.js';
import { type FlagValues, numberFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { MEMBER_FLAGS } from '../serve/flags.js';
import { memberSettings } from '../serve/options.js';
import { time } from '../terminal/format.js';
import { lastChangeText } from './last-change.js';
import { type ReportBytes, withByteProgress } from './progress.js';
import { BACKUP_FORMS, STORE_FLAGS, withBackup } from './store-flags.js';

const HELP = `
Run it once for each initial member, with the same backup. It needs no running node.
'sexton backup list' says which backup to restore.

Example, on each of three machines with its own --member-id:
  sexton restore sexton.backup --cluster-id logs-eu-2 --member-id 1 --data-dir /var/lib/sexton \\
    --members 1=sexton-1:7401,2=sexton-2:7401,3=sexton-3:7401`;

const RESTORE_FLAGS = [
  ...MEMBER_FLAGS,
  ...STORE_FLAGS,
  numberFlag(
    '--after-revision <number>',
    'if you have restored this backup before: the last revision of the cluster that you restored then; give every member the same value',
    0,
    0,
    9e15,
  ),
];
type RestoreFlags = FlagValues<typeof RESTORE_FLAGS>;

export const restoreCommand = localCommand({
  name: 'restore',
  description: 'make the data directory of a member of a new cluster from a backup',
  argument: new Argument('<file>', BACKUP_FORMS),
  flags: RESTORE_FLAGS,
  help: HELP,
  run: async (io, flags, file: string) => {
    try {
      io.stdout(await withByteProgress(io, (report) => restore(file, flags, io, report)));
      return EXIT_STATUS.OK;
    } catch (error) {
      const next = nextForBackup(error, file) ?? nextForNode(exitStatusOf(error), flags.dataDir ?? '.');
      return reportError(io, error, 'table', next);
    }
  },
});

async function restore(
  location: string,
  flags: RestoreFlags,
  io: CliIo,
  onProgress: ReportBytes,
): Promise<string> {
  const { clusterId, memberId, dataDirectory: directory, members, own } = memberSettings(flags);
  if (own === undefined) throw invalidArgument('--members', `must include member ${memberId}`);
  const { restoreBackup } = await import('../../service/backup/restore.js');
  const { backup, revision } = await withBackup(location, flags, io, (file) =>
    restoreBackup({
      file,
      clusterId,
      memberId,
      directory,
      afterRevision: unlessZero(flags.afterRevision),
      logger: silentLogger,
      onProgress,
    }),
  );
  const old = printable(backup.clusterId);
  const list = members.map(({ id, address }) => `${id}=${address}`).join(',');
  const serve = `sexton serve --cluster-id ${clusterId} --member-id ${memberId} --data-dir ${quoted(directory)} --members ${list}`;
  const isAlone = members.length === 1;
  const { isLoopbackUrl } = await import('../../addons/parseable/node-address.js');
  const url = `http://${own.address}`;
  const trial =
    isAlone && URL.canParse(url) && isLoopbackUrl(url) ? trialSteps(serve, directory, own.address) : '';
  const others = isAlone
    ? ''
    : 'Run the same command with the same backup and the same --members for each other member.\n   ';
  return `Restored member ${memberId} of cluster '${clusterId}' from the backup of '${old}' of ${time(backup.createTimeMs)}.
last change  ${lastChangeText(backup)}
Revisions continue after ${revision}.
${trial}
To replace the cluster '${old}', follow these steps. Writers wait until step 4, and earlier deletes until step 6.
1. ${others}Give ${isAlone ? 'the' : 'each'} directory to the user of its node, if that is not you. In the production guide, that user is sexton;
   the service of 'sexton parseable run' uses parseable-user instead, and the file /etc/sexton/run.env.
     chown -R sexton: ${quoted(directory)}
2. Start ${isAlone ? 'the member' : 'all members'} with these settings, and with the others as before. In /etc/sexton/sexton.env, remove SEXTON_JOIN and set:
     SEXTON_CLUSTER_ID=${clusterId}
     SEXTON_MEMBER_ID=${memberId}
     SEXTON_MEMBERS=${list}
     SEXTON_TAKE_OVER_BUCKET_FROM=${old}
   Or with flags:
     ${serve} --take-over-bucket-from ${old}
   If an address has changed, update the endpoints of all clients. If 'sexton status' names a newer backup, restore that one instead.
3. Adopt the streams that were created after the last change. This command shows them:
     sexton adopt --all
   Then repeat the deletes since the last change, before the writers can fill those streams.
   If the old nodes kept access logs, those list the deletes; also read the rotated files, such as access.log.1.
4. Admit the writers. This ends the outage, and destroys nothing:
     sexton purge resume --all
5. List the lost undeletes, holds, pauses and changes of the policy, and run the command that repeats each:
     sexton purge finish-recovery
6. Read which deletes the end of the recovery releases. Then repeat that command with --yes.
`;
}

/** A single member on loopback may be a trial, or the replacement of a small cluster. Only the operator knows which. */
function trialSteps(serve: string, directory: string, address: string): string {
  const bucket = `${resolve(directory)}-bucket`;
  return `
To try the backup, start this member with an empty bucket and without --backup-to, in a shell without SEXTON_* variables:
     mkdir ${quoted(bucket)}
     ${serve} --listen ${quoted(address)} --http-listen off --object-store ${quoted(`local:${bucket}`)}
   Its alarms about the catalog and the bucket are expected. List the streams in a second such shell, and then stop the member:
     sexton stream list --all --endpoints ${quoted(address)}
`;
}
