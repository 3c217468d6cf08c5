/** The notice for a stream on a local disk whose paths begin with another directory than the one that Sexton reads. */
import type { CheckFinding } from './findings.js';
import type { CheckContext } from './metadata-reader.js';
import type { Snapshots } from './snapshots.js';

/**
 * Only the text of the paths is compared. A symbolic link at the other place proves nothing: Parseable finds the rows only if
 * its own setting has the same text as the paths.
 */
export function otherDirectoryNotice(context: CheckContext, snapshots: Snapshots): CheckFinding[] {
  const { directory } = context.lister;
  const others = directory === undefined ? [] : [...snapshots.otherDirectories(directory, context)];
  if (others.length === 0) return [];
  return [
    {
      kind: 'PATH_OUTSIDE_STREAM',
      severity: 'NOTICE',
      days: [],
      dayCount: 0,
      objects: others.length,
      bytes: others.reduce((sum, [{ sizeBytes }]) => sum + sizeBytes, 0),
      rows: undefined,
      files: others
        .slice(0, context.limits.sampleMax)
        .map(([{ key, sizeBytes }, other]) => ({ key, sizeBytes, note: `names ${other}` })),
      effect: `Sexton reads ${directory}, but the snapshots below name another directory. Queries may omit these rows unless Parseable sees the data under that other path, and has that path as its P_FS_DIR.`,
      cause:
        'Parseable sees the directory under another name, for example in a container, or this is a copy. Both are harmless. Or the directory was moved, and queries omit these rows without an error.',
      remedy:
        'If the directory was moved and Parseable has stored no event since, put a symbolic link to it at the old place, set P_FS_DIR to the old path again, and restart Parseable. The link alone is not enough. This notice ends when Sexton is given the old path too. If Parseable has stored events under both paths, do not switch again before you have read "A data directory that was moved" in docs/internals/reports.md: a switch can make queries return those events twice.',
    },
  ];
}
