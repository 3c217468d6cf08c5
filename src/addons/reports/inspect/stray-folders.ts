/** On a local disk, Parseable takes every top-level folder for a stream, and fails if one has neither metadata nor the marker of a delete. */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import { joinNotes } from '../../../shared/text.js';
import type { InspectedPrefix } from './inspection.js';
import { blankRow } from './rows.js';

const STRAY_NOTE = 'Parseable cannot start or list its streams while this folder is here';

/** Returns their prefixes. It reads the directory itself, because a listing of objects omits empty folders. */
export async function findStrayFolders(
  directory: string,
  deployment: Uint8Array | undefined,
): Promise<string[]> {
  const { liveFormat, keys, deployment: format } = WRITER_LAYOUT;
  const allowed = liveFormat.foldersWithoutSnapshot(deployment);
  if (allowed === undefined) return [];
  const strays: string[] = [];
  for (const entry of await readdir(directory, { withFileTypes: true })) {
    if (!entry.isDirectory() || allowed.includes(entry.name)) continue;
    const prefix = `${entry.name}/`;
    const signs = [
      prefix + liveFormat.snapshots.policyKey,
      prefix + keys.tenantMarker,
      ...format.deletionMarkerKeys(prefix),
    ];
    const missing = await Promise.all(signs.map((key) => isMissing(join(directory, key))));
    if (missing.every(Boolean)) strays.push(prefix);
  }
  return strays;
}

/** The inspection reports a folder that it cannot read anyway. */
function isMissing(path: string): Promise<boolean> {
  return stat(path).then(
    () => false,
    (error: unknown) => ['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? ''),
  );
}

/** Gives each of these folders a row with a note. */
export function withStrays(rows: readonly InspectedPrefix[], strays: readonly string[]): InspectedPrefix[] {
  const listed = new Set(rows.map(({ prefix }) => prefix));
  const blanks = strays
    .filter((prefix) => !listed.has(prefix))
    .map((prefix) => blankRow({ prefix, tenant: '', name: '' }, 'FOREIGN'));
  // A folder with residue and recent data has two rows, and only the first gets the note.
  const unnoted = new Set(strays);
  return [...rows, ...blanks].map((row) =>
    unnoted.delete(row.prefix)
      ? { ...row, stray: true, note: joinNotes([row.note || undefined, STRAY_NOTE]) ?? '' }
      : row,
  );
}
