/** What a mutant is, and how it changes the source. */
import { readFileSync } from 'node:fs';
import { packagePath } from '../../../src/shared/package-path.js';
import type { WorldKind } from '../kinds.js';

/** A known bug, as edits of production files. */
export interface Mutant {
  readonly name: string;
  /** The rule that it breaks, and the source that describes the bug. */
  readonly about: string;
  readonly edits: readonly Edit[];
  /** The kind of world that shows it. Default: a cluster. */
  readonly world?: WorldKind;
}

export const worldOf = ({ world }: Mutant): WorldKind => world ?? 'cluster';

export interface Edit {
  /** Path relative to the root of the project. */
  readonly file: string;
  /** The file must contain this text exactly once. */
  readonly find: string;
  readonly replace: string;
}

/** Texts that replace files, by the path relative to the root of the project. */
export type Sources = ReadonlyMap<string, string>;

/** The global variable that names the active mutant in a build with switches (`switches.ts`). */
export const ACTIVE_MUTANT = 'sextonActiveMutant';

export function mutatedSources({ edits }: Mutant): Sources {
  const sources = new Map<string, string>();
  for (const edit of edits)
    sources.set(
      edit.file,
      mutate(sources.get(edit.file) ?? readFileSync(packagePath(edit.file), 'utf8'), edit),
    );
  return sources;
}

/** Throws if the source has changed and the edit does not apply. */
export function mutate(source: string, { file, find, replace }: Edit): string {
  const parts = source.split(find);
  if (parts.length !== 2)
    throw new Error(
      `${file} must contain this text exactly once, but contains it ${parts.length - 1} times:\n${find}`,
    );
  return parts.join(replace);
}
