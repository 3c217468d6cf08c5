/**
 * A range of keys, which can be listed on its own, and its division by folders. Pure.
 *
 *   folders   |  date=01/  |  date=02/  |  date=03/  |  ...
 *   ranges    |---------------->|------------------->|----->
 *
 * The ranges of one division cover all keys of the divided one. Folders are only the points at which it is divided: keys outside
 * folders, folders that appear later, and folders that the store did not name lie in one of the ranges nevertheless.
 */
import { compareKeys, sortByKey } from '../../objectstore/key-order.js';

/** The number of ranges into which one range is divided. */
const RANGES_MAX = 32;

export class KeyRange {
  /** The keys of the range come after this one. It moves on as the range is listed. */
  after: string;
  /** The last key that the range may contain. Undefined: no limit. */
  upTo: string | undefined;
  /** The folders in this one may divide the range. Undefined: nothing does. */
  folder: string | undefined;
  /** Its fraction of the keys in all folders, if the folders are alike. */
  share: number;

  constructor(range: Pick<KeyRange, 'after' | 'upTo' | 'folder' | 'share'>) {
    this.after = range.after;
    this.upTo = range.upTo;
    this.folder = range.folder;
    this.share = range.share;
  }

  /**
   * Takes the next keys of a listing, and moves on. Returns how many of them belong to the range: if fewer than all, the range has
   * ended. Undefined: the keys are not in order, or come from before the range.
   */
  take(keys: readonly string[]): number | undefined {
    const { upTo } = this;
    let { after } = this;
    for (const key of keys) {
      // The engine's own comparison is much faster, and differs only for a few characters.
      if (key < after && compareKeys(key, after) < 0) return undefined;
      after = key;
    }
    let count = keys.length;
    const isBeyond = (key = ''): boolean => upTo !== undefined && compareKeys(key, upTo) > 0;
    while (count > 0 && isBeyond(keys[count - 1])) count--;
    this.after = keys[count - 1] ?? this.after;
    return count;
  }

  /**
   * Divides what has not been listed yet. This range ends at the first of `folders` that lies in it, and the others are returned. If
   * none does, the next attempt uses the folders one level below.
   */
  divide(folders: readonly string[]): readonly KeyRange[] {
    const { after, upTo, folder, share } = this;
    const inside = folders.filter(
      (each) => compareKeys(each, after) > 0 && (upTo === undefined || compareKeys(each, upTo) < 0),
    );
    if (inside.length === 0) {
      this.folder = folderBelow(folder, after);
      return [];
    }
    sortByKey(inside, (each) => each);
    const count = Math.min(inside.length, RANGES_MAX - 1);
    const starts = Array.from({ length: count + 1 }, (_, at) => Math.floor((at * inside.length) / count));
    const ranges = Array.from({ length: count }, (_, at) => {
      const [first = 0, end = 0] = starts.slice(at);
      return new KeyRange({
        after: inside[first] ?? after,
        upTo: inside[end] ?? upTo,
        folder,
        share: (share * (end - first)) / inside.length,
      });
    });
    this.upTo = inside[0];
    // It is the rest of a folder, and says nothing about the others.
    this.share = 0;
    return ranges;
  }
}

/** The folder in `folder` that contains the key. */
function folderBelow(folder: string | undefined, key: string): string | undefined {
  if (folder === undefined || !key.startsWith(folder)) return undefined;
  const end = key.indexOf('/', folder.length);
  return end < 0 ? undefined : key.slice(0, end + 1);
}
