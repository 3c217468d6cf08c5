/**
 * Hides the latency of the store from the check of a stream. A listing waits for each page, and a check for each manifest, so a large
 * stream would take one round trip for each of them. This lists the next days in parallel and downloads their manifests. The check
 * gets the objects in key order, as from one listing.
 *
 * The findings stay the same: a day that looks wrong is read again (`days.ts`), and a download is handed out only once.
 */
import { ListingFailed, type Child, type Listed, type Lister } from '../../../service/audit/lister.js';
import type { LiveFormat } from '../../../service/bucket-layout/live-format.js';
import { sortByKey } from '../../../service/objectstore/key-order.js';

/** For all streams together, except `pagesPerFolderMax`. */
export interface ReadAheadLimits {
  readonly requestsMax: number;
  readonly foldersMax: number;
  /** The rest of a larger folder is listed when its turn has come. */
  readonly pagesPerFolderMax: number;
  readonly manifestBytesMax: number;
}

export const READ_AHEAD_LIMITS: ReadAheadLimits = {
  requestsMax: 32,
  foldersMax: 12,
  pagesPerFolderMax: 8,
  manifestBytesMax: 48 * 2 ** 20,
};

/** A prefix with more entries is not made of days, and gets one listing. */
const CHILDREN_MAX = 10_000;

type Pages = AsyncGenerator<readonly Listed[], void, undefined>;

/** A folder whose listing has begun. `rest` undefined: it has ended. */
interface Begun {
  readonly pages: (readonly Listed[])[];
  readonly rest: Pages | undefined;
}

export class ReadAhead {
  readonly limits: ReadAheadLimits;
  readonly #downloads = new Map<string, { sizeBytes: number; body: Promise<Uint8Array | undefined> }>();
  #heldBytes = 0;
  #streams = 0;

  constructor(limits: ReadAheadLimits = READ_AHEAD_LIMITS) {
    this.limits = limits;
  }

  /** Like `Lister.objects`. Call {@link forget} when the check of the stream has ended. */
  async *objects(lister: Lister, prefix: string, format: LiveFormat): Pages {
    const window: Promise<Begun>[] = [];
    this.#streams++;
    try {
      const children = await childrenOf(lister, prefix);
      if (children === undefined) return yield* lister.objects(prefix);
      const isManifest = ({ key, current }: Listed): boolean =>
        current && format.classify(key.slice(prefix.length)).kind === 'manifest';
      for (const child of children) {
        const begun = this.#begin(lister, child, isManifest);
        begun.catch(() => undefined); // The failure is thrown in its turn.
        window.push(begun);
        while (window.length > this.limits.foldersMax / this.#streams) yield* nextFolder(window);
      }
      while (window.length > 0) yield* nextFolder(window);
    } finally {
      this.#streams--;
      // After a failure, no download may begin once the stream is forgotten.
      await Promise.allSettled(window);
    }
  }

  /** Undefined: the caller must read the object itself, and so meets any failure again. */
  take(key: string): Promise<Uint8Array | undefined> | undefined {
    const download = this.#downloads.get(key);
    this.#downloads.delete(key);
    this.#heldBytes -= download?.sizeBytes ?? 0;
    return download?.body;
  }

  /** Drops the downloads that the check did not need. */
  forget(prefix: string): void {
    for (const key of this.#downloads.keys()) if (key.startsWith(prefix)) void this.take(key);
  }

  async #begin(lister: Lister, child: Child, isManifest: (object: Listed) => boolean): Promise<Begun> {
    if (child.kind === 'object') return { pages: [[child.object]], rest: undefined };
    const rest = lister.objects(child.prefix);
    const pages = [];
    while (pages.length < this.limits.pagesPerFolderMax) {
      const next = await rest.next();
      if (next.done === true) return { pages, rest: undefined };
      pages.push(next.value);
      for (const object of next.value) if (isManifest(object)) this.#download(lister, object);
    }
    return { pages, rest };
  }

  #download(lister: Lister, { key, sizeBytes }: Listed): void {
    if (this.#downloads.has(key) || this.#heldBytes + sizeBytes > this.limits.manifestBytesMax) return;
    this.#heldBytes += sizeBytes;
    const body = lister.get(key, sizeBytes).catch((error: unknown) => {
      if (error instanceof ListingFailed) return undefined;
      throw error;
    });
    body.catch(() => undefined); // Only the end of the whole run or a bug is left. Whoever takes the download gets it.
    this.#downloads.set(key, { sizeBytes, body });
  }
}

async function* nextFolder(window: Promise<Begun>[]): Pages {
  const { pages = [], rest } = (await window.shift()) ?? {};
  for (let page = pages.shift(); page !== undefined; page = pages.shift()) yield page;
  if (rest !== undefined) yield* rest;
}

/** In key order. Undefined: there are too many. */
async function childrenOf(lister: Lister, prefix: string): Promise<readonly Child[] | undefined> {
  const children: Child[] = [];
  for await (const page of lister.children(prefix))
    if (children.push(...page) > CHILDREN_MAX) return undefined;
  return sortByKey(children, (child) => (child.kind === 'folder' ? child.prefix : child.object.key));
}
