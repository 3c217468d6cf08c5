/**
 * Recognises data below a prefix that cannot belong to the stream that owns the prefix. A caller may choose any prefix, and the
 * catalog does not see the bucket. Creation, adoption and the purger therefore all use these rules. Pure.
 */
import { isStreamJson, METADATA_FOLDER, METADATA_KEYS_PREFIX, TENANT_MARKER } from './stream-metadata.js';

/** Parseable puts values of events into the names of folders below it, so those names prove nothing. */
export const DATE_FOLDER_START = 'date=';
/** The name of a scheduled backup (`backup/schedule.ts`). */
const BACKUP_NAME = /-\d{8}T\d{6}Z\.backup$/;

/** What the key, `relative` to the prefix, is a sign of. Undefined: it may be the stream's own. */
export function foreignSignOf(relative: string): string | undefined {
  if (relative.startsWith(DATE_FOLDER_START)) return undefined;
  if (relative === TENANT_MARKER || relative.endsWith(`/${TENANT_MARKER}`))
    return 'the marker of a Parseable tenant';
  const at = relative.indexOf(`/${METADATA_KEYS_PREFIX}`);
  if (at >= 0 && !relative.startsWith(METADATA_FOLDER) && isStreamJson(relative.slice(at + 1)))
    return 'the metadata of another complete stream';
  return BACKUP_NAME.test(relative) ? 'a backup of a Sexton cluster' : undefined;
}

/** Whether the key, `relative` to the prefix, lies in a dot folder other than the stream's own `.stream/`. */
export function isInDotFolder(relative: string): boolean {
  return !relative.startsWith(METADATA_FOLDER) && /(?:^|\/)\.[^/]*\//.test(relative);
}

/** Whether the prefix has the form that Sexton gives to a default prefix. */
export function endsInIncarnation(prefix: string): boolean {
  return /\/[1-9]\d*\/$/.test(prefix);
}
