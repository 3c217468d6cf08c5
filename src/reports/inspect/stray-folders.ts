/** On a local disk, Parseable takes every top-level folder for a stream, and fails if one has no metadata. */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { WRITER_LAYOUT } from '../../bucket-layout/layouts.js';
import { joinNotes } from '../../shared/text.js';
import { STRAY_NOTE } from '../../shared/verdict.js';
import type { InspectedPrefix } from './inspection.js';
import { blankRow } from './rows.js';

/** Returns their prefixes. It reads the directory itself, because a listing of objects omits empty folders. */
export async function findStrayFolders(
  directory: string,
  deployment: Uint8Array | undefined,
): Promise<string[]> {
  const { liveFormat, keys } = WRITER_LAYOUT;
  const allowed = liveFormat.foldersWithoutSnapshot(deployment);
  if (allowed === undefined) return [];
  const strays: string[] = [];
  for (const entry of await readdir(directory, { withFileTypes: true })) {
    if (!entry.isDirectory() || allowed.includes(entry.name)) continue;
    const lacks = (key: string): Promise<boolean> => isMissing(join(directory, entry.name, key));
    if ((await lacks(liveFormat.snapshots.policyKey)) && (await lacks(keys.tenantMarker)))
      strays.push(`${entry.name}/`);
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
    unnoted.delete(row.prefix) ? { ...row, note: joinNotes([row.note || undefined, STRAY_NOTE]) ?? '' } : row,
  );
}
