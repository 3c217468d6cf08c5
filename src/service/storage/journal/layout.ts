/**
 * Where the two copies of a record lie in the two files of the journal. The journal has two segments, which are written by turns.
 *
 *   mirrored    journal-0   | 7 8 9 . | 4 5 6 6 |      each file has one copy of both segments, in opposite halves
 *               journal-1   | 4 5 6 6 | 7 8 9 . |
 *
 *   adjacent    journal-0   | 7 7 8 8 9 9 . . |        each file is one segment; the second copy follows the first
 *               journal-1   | 4 4 5 5 6 6 6 6 |
 *
 * Mirrored records survive any damage to the contents of one file, a read error included, and damage to the same range of both, up to
 * half of their length. A file that is missing or has another size is refused, because no fault of a block explains that. A few bad
 * blocks in a row destroy both copies of an adjacent record. That layout is written only below the feature level `mirroredJournal`,
 * because older programs read no other.
 */

/** What a disk writes as a whole, or a multiple of it. */
export const BLOCK_BYTES = 4096;
export const JOURNAL_FILES = ['journal-0', 'journal-1'] as const;

/** The values are the version byte of a record. */
export const LAYOUT = { adjacent: 1, mirrored: 2 } as const;
export type Layout = (typeof LAYOUT)[keyof typeof LAYOUT];

/** Where a record begins. */
export interface Place {
  readonly layout: Layout;
  readonly segment: 0 | 1;
  /** Counted from the start of the segment. */
  readonly block: number;
}

/** Where one copy begins. */
export interface Location {
  readonly file: 0 | 1;
  readonly block: number;
}

export function locationsOf(
  { layout, segment, block }: Place,
  copyBlocks: number,
  fileBlocks: number,
): readonly [Location, Location] {
  const second =
    layout === LAYOUT.adjacent
      ? { file: segment, block: block + copyBlocks }
      : { file: other(segment), block: block + fileBlocks / 2 };
  return [{ file: segment, block }, second];
}

/** The place behind a record that begins at `place`. */
export function placeAfter(place: Place, copyBlocks: number): Place {
  return { ...place, block: place.block + (place.layout === LAYOUT.adjacent ? 2 : 1) * copyBlocks };
}

export function fits(place: Place, copyBlocks: number, fileBlocks: number): boolean {
  return locationsOf(place, copyBlocks, fileBlocks)[1].block + copyBlocks <= fileBlocks;
}

export function other(segment: 0 | 1): 0 | 1 {
  return segment === 0 ? 1 : 0;
}
