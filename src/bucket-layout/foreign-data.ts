/**
 * Recognises data below a prefix that cannot belong to the stream that owns the prefix. A caller may choose any prefix, and the
 * catalog does not see the bucket. Creation, adoption and the purger therefore all use these rules. Pure.
 */
import type { KeyRules } from './bucket-layout.js';

/** The name of a scheduled backup (`backup/schedule.ts`). */
const BACKUP_NAME = /-\d{8}T\d{6}Z(?:\.recent)?\.backup$/;

/** What the key, `relative` to the prefix, is a sign of. Undefined: it may be the stream's own. */
export function foreignSignOf(keys: KeyRules, relative: string): string | undefined {
  // The values of custom partitions can give the folders of a day almost any name.
  if (relative.startsWith(keys.dataFolderStart) && !relative.includes(`/${keys.metadataFolder}`))
    return undefined;
  if (relative === keys.tenantMarker || relative.endsWith(`/${keys.tenantMarker}`))
    return 'the marker of a Parseable tenant';
  const at = relative.indexOf(`/${keys.metadataKeysPrefix}`);
  if (at >= 0 && !relative.startsWith(keys.metadataFolder) && keys.makesStream(relative.slice(at + 1)))
    return 'the metadata of another complete stream';
  return BACKUP_NAME.test(relative) ? 'a backup of a Sexton cluster' : undefined;
}

/** Whether the key, `relative` to the prefix, lies in a dot folder other than the stream's own metadata folder. */
export function isInDotFolder(keys: KeyRules, relative: string): boolean {
  return !relative.startsWith(keys.metadataFolder) && /(?:^|\/)\.[^/]*\//.test(relative);
}

/** The files of a day. Their exact names differ between Parseable's versions. The last one is written by `sexton check --repair`. */
const DAY_FILE = /(?:\.parquet|manifest\.json|\/sexton-repair\.txt)$/;
/** Not, for example, `date=2026-08-08.bak/` or `date=2026-08-08/export/`. */
const IN_DAY = /^date=[\d-]+\/(?:hour=\d+\/|[^/]*$)/;
/** Such as `.DS_Store`. */
const DOT_FILE = /\/\.(?!stream\.json$)[^/]*$/;

/** Whether Parseable can have written the key, which is `relative` to the prefix. */
export function isInWritersPlace(keys: KeyRules, relative: string): boolean {
  if (!relative.startsWith(keys.dataFolderStart)) return keys.partOf(relative).kind !== 'other';
  return (
    (IN_DAY.test(relative) && DAY_FILE.test(relative)) ||
    DOT_FILE.test(relative) ||
    keys.partOf(relative).kind === 'data'
  );
}
