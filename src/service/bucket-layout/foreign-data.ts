/**
 * Recognises data below a prefix that cannot belong to the stream that owns the prefix. A caller may choose any prefix, and the
 * catalog does not see the bucket. Creation, adoption and the purger therefore all use these rules. Pure.
 */
import type { KeyRules } from './bucket-layout.js';

/** The name of a scheduled backup (`service/backup/schedule.ts`). */
const BACKUP_NAME = /-\d{8}T\d{6}Z(?:\.recent)?\.backup$/;

/** What the key, `relative` to the prefix, is a sign of. Undefined: it may be the stream's own. */
export function foreignSignOf(keys: KeyRules, relative: string): string | undefined {
  // The values of custom partitions can give the folders of a day almost any name.
  if (relative.startsWith(keys.dataFolderStart) && !relative.includes(`/${keys.metadataFolder}`))
    return backupSignOf(relative);
  if (relative === keys.tenantMarker || relative.endsWith(`/${keys.tenantMarker}`))
    return 'the marker of a Parseable tenant';
  const at = relative.indexOf(`/${keys.metadataKeysPrefix}`);
  if (at >= 0 && !relative.startsWith(keys.metadataFolder) && keys.makesStream(relative.slice(at + 1)))
    return 'the metadata of another complete stream';
  return backupSignOf(relative);
}

/** The only sign that counts below a default prefix too, because `--backup-to` may name any folder. */
export function backupSignOf(relative: string): string | undefined {
  return BACKUP_NAME.test(relative) ? 'a backup of a Sexton cluster' : undefined;
}

/** Whether the key, `relative` to the prefix, lies in a dot folder other than the stream's own metadata folder. */
export function isInDotFolder(keys: KeyRules, relative: string): boolean {
  return !relative.startsWith(keys.metadataFolder) && /(?:^|\/)\.[^/]*\//.test(relative);
}
