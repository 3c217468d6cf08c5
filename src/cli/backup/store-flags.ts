/** The flags with which a command reads backups as a member does. */
import type { BackupFile } from '../../service/backup/backup-place.js';
import type { MemberStores } from '../../service/backup/member-location.js';
import { MEMBER_ENV } from '../flags/env-files.js';
import { flag, type FlagValues } from '../flags/flag.js';
import type { CliIo } from '../io.js';

export const STORE_FLAGS = [
  MEMBER_ENV,
  flag('--backup-to <location>', "the members' backup location; default: .sexton/backups/ in --object-store"),
  flag('--object-store <url>', "the members' bucket; default: from Parseable's variables"),
];
type StoreFlags = FlagValues<typeof STORE_FLAGS>;

export const BACKUP_FORMS =
  "a name that 'sexton backup list' shows, a path, s3://BUCKET/PATH or azure://CONTAINER/PATH";

export async function memberStores(
  { backupTo, objectStore }: StoreFlags,
  { env }: CliIo,
): Promise<MemberStores> {
  const { parseableDirectoryOf } = await import('../../addons/parseable/run/settings.js');
  return { backupTo, objectStore: objectStore ?? parseableDirectoryOf(env), env };
}

/** Opens the backup that the user has named, while `use` runs. */
export async function withBackup<T>(
  location: string,
  flags: StoreFlags,
  io: CliIo,
  use: (file: BackupFile) => Promise<T>,
): Promise<T> {
  const { withBackupFile } = await import('../../service/backup/backup-place.js');
  const { openMemberBackup } = await import('../../service/backup/member-location.js');
  return withBackupFile(openMemberBackup(location, await memberStores(flags, io)), use);
}
