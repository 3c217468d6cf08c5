/** `sexton backup list`: the backups in the members' backup location, and the one to restore. It needs no cluster, and writes nothing. */
import { Argument } from 'commander';
import type { BackupList, DescribedBackup } from '../../service/backup/backup-list.js';
import type { FoundBackup } from '../../service/backup/backup-reading.js';
import type { MemberStores } from '../../service/backup/member-location.js';
import { abortable } from '../../shared/abort.js';
import { errorText } from '../../shared/error-text.js';
import { SextonError } from '../../shared/errors.js';
import { EXIT_STATUS, isUnrecoverable } from '../../shared/fatal.js';
import { printable } from '../../shared/text.js';
import { OUTPUT, reportError } from '../client-command.js';
import { localCommand } from '../command.js';
import type { CliIo } from '../io.js';
import { count, time } from '../terminal/format.js';
import { printAnswer } from '../terminal/print.js';
import { withStepProgress } from '../terminal/steps.js';
import { type Column, renderTable } from '../terminal/table.js';
import { memberStores, STORE_FLAGS } from './store-flags.js';

const HELP = `
It needs no cluster, and writes nothing. It checks the chosen backup completely, and reads only the beginning of the others.
It chooses none while the backup location is missing or empty. To choose among the files alone, add --backup-to off.

Marks:
  KEPT          a rollback has lost its changes, or a clone has saved it; it is never removed
  OUTDATED      it was saved during a recovery, so an earlier backup may have more
  OTHER_BUCKET  its cluster has never owned the bucket of the logs
  DAMAGED       it cannot be restored
  UNREADABLE    this program cannot read it now

Exit status:
  0  a backup is chosen
  1  no backup can be chosen, or an unreadable one may be newer
  3  invalid input
  5  interrupted

Examples:
  sexton backup list --member-env /etc/sexton/sexton.env
  sexton backup list --backup-to s3://logs-backup/sexton last.backup
  sexton backup list --backup-to off first.backup second.backup`;

const COLUMNS: readonly Column[] = [
  { title: 'BACKUP' },
  { title: 'LAST CHANGE' },
  { title: 'ACTIVE', align: 'right' },
  { title: 'DELETED', align: 'right' },
  { title: 'MARKS' },
];

interface Listing extends BackupList {
  /** The backup location, or 'off'. */
  readonly location: string;
}

export const listCommand = localCommand({
  name: 'list',
  description: 'show the scheduled backups, and say which to restore; needs no cluster',
  effect: 'reads',
  argument: new Argument('[files...]', 'further backups to choose from, such as those of stopped members'),
  flags: [...STORE_FLAGS, OUTPUT],
  help: HELP,
  run: async (io, flags, files: readonly string[]) => {
    try {
      const stores = await memberStores(flags, io);
      const listing = await withStepProgress(io, { name: 'reading the backups' }, () =>
        abortable(read(io, stores, files), io.interrupt),
      );
      if (listing.backups.length + listing.failed.length > 0)
        printAnswer(io, flags, listing, () => listingText(listing));
      if (listing.restore.length === 0) throw new Error(noneText(listing));
      const doubt = listing.failed.find(({ marks, mayBeNewer }) => mayBeNewer && marks[0] === 'UNREADABLE');
      if (doubt !== undefined) throw new Error(`the choice is not certain until ${doubt.name} can be read`);
      return EXIT_STATUS.OK;
    } catch (error) {
      const failure = io.interrupt.aborted
        ? new SextonError('CANCELLED', 'the listing was interrupted')
        : error;
      return reportError(io, failure, flags.output);
    }
  },
});

async function read(io: CliIo, stores: MemberStores, files: readonly string[]): Promise<Listing> {
  const [{ listForRestore }, { findBackups }, { openMemberBackup, openMemberPlace, readMemberMarker }] =
    await Promise.all([
      import('../../service/backup/backup-list.js'),
      import('../../service/backup/backup-reading.js'),
      import('../../service/backup/member-location.js'),
    ]);
  using opened = new DisposableStack();
  const place = await openMemberPlace(stores);
  opened.defer(() => place?.close());
  const found: FoundBackup[] = place === undefined ? [] : [...(await findBackups(place))];
  const isEmpty = place !== undefined && found.length === 0;
  for (const location of files) {
    const file = await openMemberBackup(location, stores);
    opened.defer(() => file.place.close());
    found.push({ ...file, location, isMarked: false });
  }
  // The backups are needed most when that bucket is lost.
  const marker = await readMemberMarker(stores, io.interrupt).catch((error: unknown) => {
    if (io.interrupt.aborted || isUnrecoverable(error)) throw error;
    io.stderr(`warning: the owner of the bucket of the logs is unknown: ${printable(errorText(error))}\n`);
    return undefined;
  });
  const list = await listForRestore(found, marker, io.interrupt);
  // A volume that is not mounted looks empty, and may have a later backup than any of the files.
  return { location: place?.description ?? 'off', ...list, restore: isEmpty ? [] : list.restore };
}

function noneText({ location, backups }: Listing): string {
  if (location === 'off') return 'scheduled backups are off, and no intact backup was named';
  const check = `${location} has no intact backup. Check that these are the members' settings, and that any volume is mounted`;
  return backups.length === 0
    ? check
    : `${check}. No file is chosen, because a scheduled backup may be newer. Only if those are lost, give --backup-to off to 'sexton backup list'`;
}

function listingText({ location, backups, failed, restore }: Listing): string {
  const rows = [
    ...backups.map(({ name, lastChangeTimeMs, streamCounts: { ACTIVE, DELETED, PURGING }, marks }) => [
      name,
      time(lastChangeTimeMs),
      count(ACTIVE),
      count(DELETED + PURGING),
      marks.join(' '),
    ]),
    ...failed.map(({ name, marks }) => [name, '-', '-', '-', marks.join(' ')]),
  ];
  const lines = [
    ...failed.map(
      ({ name, problem, mayBeNewer }) =>
        `${problem.startsWith(name) ? '' : `${name}: `}${problem}${mayBeNewer ? '. It may have had later changes.' : ''}`,
    ),
    ...(restore.length > 1 ? ['These backups are of several buckets. Take the line of your cluster.'] : []),
    ...restore.map(choiceText),
  ];
  // The table is not fitted to the terminal, because a name that is cut cannot be copied.
  const table = renderTable(COLUMNS, rows);
  return `Backup location: ${printable(location)}\n\n${table}\n${lines.map((line) => `${printable(line)}\n`).join('')}`;
}

function choiceText({ name, clusterId, marks }: DescribedBackup): string {
  const doubt = marks.includes('OUTDATED')
    ? '. Every backup is OUTDATED, and this is the latest'
    : marks.includes('KEPT')
      ? ', unless a clone of the cluster has saved it'
      : '';
  return `Restore ${name} (cluster ${clusterId})${doubt}.`;
}
