/** The current objects in the folder of one day. Beyond `dayFilesMax` they are only counted. */
import { createHash } from 'node:crypto';
import { ListingFailed, type Listed } from '../../../service/audit/lister.js';
import type { Day, LiveKey } from '../../../service/bucket-layout/live-format.js';
import { addCounts } from '../../../service/objectstore/store-numbers.js';
import type { CheckContext } from './metadata-reader.js';
import type { Entry } from './snapshots.js';

export class DayListing {
  readonly day: Day;
  /** By their ids. */
  readonly data = new Map<string, Listed>();
  readonly manifests = new Map<string, Listed>();
  objects = 0;
  bytes = 0;
  newestMs = 0;
  /** Objects from before the check. Their number can only fall. */
  settledFiles = 0;
  readonly #context: CheckContext;
  readonly #hash = createHash('sha256');

  constructor(context: CheckContext, day: Day) {
    this.#context = context;
    this.day = day;
  }

  /** Lists one day. Throws ListingFailed, also for a symbolic link, because the files behind it are unknown. */
  static async list(context: CheckContext, day: Day): Promise<DayListing> {
    const { lister, format, prefix } = context;
    const listing = new DayListing(context, day);
    for await (const page of lister.objects(prefix + format.folderOf(day))) {
      for (const object of page) {
        if (object.isLink) throw new ListingFailed(object.key, 'the check does not follow a symbolic link');
        const key = format.classify(object.key.slice(prefix.length));
        if (object.current && 'day' in key) listing.add(key, object);
      }
    }
    return listing;
  }

  get isTooLarge(): boolean {
    return this.objects > this.#context.limits.dayFilesMax;
  }

  add({ kind, id }: Extract<LiveKey, { day: Day }>, object: Listed): void {
    this.objects++;
    this.bytes = addCounts(this.bytes, object.sizeBytes);
    this.newestMs = Math.max(this.newestMs, object.lastModifiedMs);
    if (this.isTooLarge || kind === 'otherInDay') return;
    (kind === 'data' ? this.data : this.manifests).set(id, object);
    if (kind === 'data' && object.lastModifiedMs < this.#context.settledMs) this.settledFiles++;
    // The time changes without the content, for example in a copy of the bucket. It is used only if there is no ETag.
    this.#hash.update(`${object.sizeBytes} ${object.etag ?? object.lastModifiedMs} ${id}\n`);
  }

  /** Covers everything on which the verdict about this day depends. Call it once. */
  fingerprint(entries: readonly Entry[]): string {
    const entered = entries.map(({ id }) => id).sort();
    return this.#hash.update(entered.join('\n')).digest('base64url').slice(0, 14);
  }
}

/** Whether the day has a folder now. Throws ListingFailed. */
export async function hasObjects({ lister, format, prefix }: CheckContext, day: Day): Promise<boolean> {
  for await (const page of lister.objects(prefix + format.folderOf(day)))
    if (page.some(({ current }) => current)) return true;
  return false;
}
