/** A known bug, as edits of production files. */
export interface Mutant {
  readonly name: string;
  /** The rule that it breaks, and the source that describes the bug. */
  readonly about: string;
  readonly edits: readonly Edit[];
  /** One of this many consecutive seeds finds it. Measured, with a margin. */
  readonly withinSeeds: number;
  /** All worlds of the search contain a Parseable. Absent: none of them does. */
  readonly inParseableWorlds?: true;
}

export interface Edit {
  /** Path relative to the root of the project. */
  readonly file: string;
  /** The file must contain this text exactly once. */
  readonly find: string;
  readonly replace: string;
}
