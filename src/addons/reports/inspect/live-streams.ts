/** Stands in for the catalog: the streams that Parseable has metadata of are ACTIVE, and nothing else is known. */
import type { PrefixView } from '../../../service/audit/catalog-port.js';
import { Contents } from '../../../service/audit/contents.js';
import { isTenant } from '../../../service/audit/explorer.js';
import { ListingFailed, type Child, type Lister } from '../../../service/audit/lister.js';
import type { KeyOwner } from '../../../service/bucket-layout/bucket-layout.js';
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import { isHidden } from '../../../service/bucket-layout/segments.js';
import { NO_PROGRESS, NO_SWEEP } from '../../../service/catalog/record-codec.js';
import type { Incarnation, StreamRecord } from '../../../service/catalog/types.js';
import type { StreamList } from '../scan/options.js';
import { forEachParallel } from '../../../shared/parallel.js';

export const STREAMS_MAX = 100_000;
const FOLDERS_AT_ONCE = 32;

export class LiveStreams implements StreamList {
  /** Folders that could not be listed, and that may be streams. */
  readonly unlisted: KeyOwner[] = [];
  readonly #nowMs: number;
  /** The incarnation of a stream is its position, from 1. */
  readonly all: StreamRecord[] = [];
  readonly #byPrefix = new Map<string, StreamRecord>();
  readonly #byName = new Map<string, StreamRecord>();
  /** The number of streams below the folder of each tenant. */
  readonly #tenants = new Map<string, number>();
  /** A symbolic link in the place of a stream. Parseable follows it, but a listing does not. */
  linkKey: string | undefined;

  private constructor(nowMs: number) {
    this.#nowMs = nowMs;
  }

  /**
   * Leaves out Parseable's internal streams. The audit reports them.
   * Throws ListingFailed if the root cannot be listed.
   */
  static async find(lister: Lister, nowMs: number, onFound: (count: number) => void): Promise<LiveStreams> {
    const found = new LiveStreams(nowMs);
    const search = (folder: string): Promise<void> =>
      forEachParallel(lister.children(folder), FOLDERS_AT_ONCE, async (child: Child) => {
        const prefix = child.kind === 'object' ? `${child.object.key}/` : child.prefix;
        const owner = WRITER_LAYOUT.streamAt(prefix);
        if (isHidden(prefix.slice(folder.length)) || owner === undefined || found.count >= STREAMS_MAX)
          return;
        if (child.kind === 'object') {
          if (child.object.isLink) found.linkKey ??= child.object.key;
          return;
        }
        if (WRITER_LAYOUT.deployment.isInternalStream(owner.name)) return;
        try {
          if (await isComplete(lister, prefix)) found.#add(owner);
          else if (folder === '' && (await isTenant(lister, prefix))) await search(prefix);
        } catch (error) {
          if (!(error instanceof ListingFailed)) throw error;
          if (found.unlisted.length < STREAMS_MAX) found.unlisted.push(owner);
        }
        onFound(found.count);
      });
    await search('');
    return found;
  }

  get count(): number {
    return this.all.length;
  }

  stream(incarnation: Incarnation): StreamRecord | undefined {
    return this.all[incarnation - 1];
  }

  lookUp(prefix: string): Promise<PrefixView> {
    // A stream has one segment, or two with a tenant.
    const ancestors = [/^[^/]+\/(?=.)/s, /^[^/]+\/[^/]+\/(?=.)/s].map(
      (start) => start.exec(prefix)?.[0] ?? '',
    );
    const ownedBelow = this.#tenants.get(prefix) ?? 0;
    return Promise.resolve({
      revision: 0,
      owner: this.#byPrefix.get(prefix),
      above: ancestors.map((each) => this.#byPrefix.get(each)).find((stream) => stream !== undefined),
      ownedBelow,
      anyBelow: ownedBelow > 0,
      fencedUntilMs: undefined,
      lostRevisions: [],
    });
  }

  current(tenant: string, name: string): Promise<StreamRecord | undefined> {
    return Promise.resolve(this.#byName.get(`${tenant}/${name}`));
  }

  hasReceipt(): Promise<boolean> {
    return Promise.resolve(false);
  }

  async *activeStreams(): AsyncGenerator<readonly StreamRecord[]> {
    yield await Promise.resolve(this.all);
  }

  #add({ tenant, name, prefix }: KeyOwner): void {
    const stream: StreamRecord = {
      tenant,
      name,
      prefix,
      incarnation: this.all.length + 1,
      state: 'ACTIVE',
      prefixReusable: true,
      labels: [],
      revision: 0,
      // The audit then does not look for its metadata again.
      createTimeMs: this.#nowMs,
      deleteTimeMs: undefined,
      purgeAfterMs: undefined,
      tombstoneRevision: undefined,
      drainRevision: undefined,
      purgeTimeMs: undefined,
      reusableAfterMs: undefined,
      purge: NO_PROGRESS,
      sweep: NO_SWEEP,
    };
    this.all.push(stream);
    this.#byPrefix.set(prefix, stream);
    this.#byName.set(`${tenant}/${name}`, stream);
    const top = prefix.slice(0, prefix.indexOf('/') + 1);
    if (top !== prefix) this.#tenants.set(top, (this.#tenants.get(top) ?? 0) + 1);
  }
}

/** Whether Parseable regards the prefix as a stream now. Throws ListingFailed. */
export async function isComplete(lister: Lister, prefix: string): Promise<boolean> {
  const contents = new Contents(prefix);
  await contents.addFolder(lister, prefix + WRITER_LAYOUT.keys.metadataKeysPrefix);
  return contents.hasStreamJson;
}
