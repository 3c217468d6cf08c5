/**
 * The objects below one prefix, classified by the rules of the layout and added up. The folders are listed in parallel.
 * Only totals are kept, no keys.
 */
import type { KeyPart } from '../bucket-layout/bucket-layout.js';
import { CAUTIOUS_KEYS } from '../bucket-layout/default-layout.js';
import { foreignSignOf, isInDotFolder } from '../bucket-layout/foreign-data.js';
import type { Child, Listed, Lister } from './lister.js';
import { Tally, TallyByAge } from './tally.js';
import { forEachParallel } from '../../shared/parallel.js';

/** Folders of one prefix that are listed in parallel. */
export const FOLDERS_AT_ONCE = 8;
/** If a deployment has more ingest nodes, the metadata of the others is ignored. */
const METADATA_NODES_MAX = 1_000;

export class Contents {
  readonly prefix: string;
  readonly everything: TallyByAge;
  /** Log data and its metadata. */
  readonly layout: TallyByAge;
  /** Objects that no Parseable node writes. */
  readonly other = new Tally();
  /** Written after `lateAfterMs`. Delete markers do not count, nor does metadata, which a node rewrites at every start. */
  readonly late = new Tally();
  /** Old versions and delete markers. */
  readonly old = new Tally();
  readonly metadataNodes = new Set<string>();
  /** Only current objects count, because older versions make no stream. */
  hasStreamJson = false;
  streamJsonKey: string | undefined;
  readonly streamJsonKeys: string[] = [];
  /** At least one object has one of Parseable's own names. */
  hasOwnName = false;
  /** At least one of them has a ULID, which also proves it in a bucket that no Parseable uses. */
  hasCertainData = false;
  /** The first key in a dot folder that is not the metadata folder; undefined: none. */
  hiddenKey: string | undefined;
  /** The first current key in such a folder. Unlike {@link hiddenKey}, it is never only a dot file. */
  dotFolderKey: string | undefined;
  /** The first current key that no stream at this prefix can own, and why. */
  foreign: { readonly key: string; readonly sign: string } | undefined;
  /** The first symbolic link. */
  linkKey: string | undefined;
  readonly #lateAfterMs: number;

  /** Both limits are in the store's time. */
  constructor(prefix: string, { lateAfterMs = Infinity, youngAfterMs = Infinity } = {}) {
    this.prefix = prefix;
    this.everything = new TallyByAge(youngAfterMs);
    this.layout = new TallyByAge(youngAfterMs);
    this.#lateAfterMs = lateAfterMs;
  }

  add(object: Listed): void {
    const relative = object.key.slice(this.prefix.length);
    const part = CAUTIOUS_KEYS.partOf(relative);
    const nodeId = 'nodeId' in part ? part.nodeId : undefined;
    const contentMs = madeMs(part, object.lastModifiedMs);
    this.everything.add(object, nodeId, contentMs);
    if (object.isLink) this.linkKey ??= object.key;
    if (!object.current) this.old.add(object);
    const isMetadata = part.kind === 'metadata' || part.kind === 'streamJson';
    if (object.lastModifiedMs > this.#lateAfterMs && !object.isDeleteMarker && !isMetadata)
      this.late.add(object, nodeId, contentMs);
    if (part.kind === 'other' || part.kind === 'hidden') {
      this.other.add(object);
      if (part.kind === 'hidden' && this.hiddenKey === undefined) this.hiddenKey = object.key;
      if (!object.current) return;
      if (isInDotFolder(CAUTIOUS_KEYS, relative)) this.dotFolderKey ??= object.key;
      const sign = foreignSignOf(CAUTIOUS_KEYS, relative);
      if (sign !== undefined) this.foreign ??= { key: object.key, sign };
      return;
    }
    this.layout.add(object, nodeId, contentMs);
    this.hasOwnName ||= CAUTIOUS_KEYS.isOwnName(relative);
    if (part.kind === 'data') {
      this.hasCertainData ||= part.certain;
      return;
    }
    if (nodeId !== undefined && object.current && this.metadataNodes.size < METADATA_NODES_MAX)
      this.metadataNodes.add(nodeId);
    if (part.kind !== 'streamJson' || !object.current) return;
    if (!this.hasStreamJson || nodeId === undefined) this.streamJsonKey = object.key;
    this.hasStreamJson = true;
    if (this.streamJsonKeys.length <= METADATA_NODES_MAX && !this.streamJsonKeys.includes(object.key))
      this.streamJsonKeys.push(object.key);
  }

  /** Adds only the objects in the metadata folder. */
  async addMetadata(lister: Lister): Promise<void> {
    await this.addFolder(lister, this.prefix + CAUTIOUS_KEYS.metadataFolder);
  }

  /**
   * Determines whether this is a complete stream, in any layout, without a complete listing. The totals do not change.
   */
  async noteStreamJson(lister: Lister): Promise<void> {
    const metadata = new Contents(this.prefix);
    await metadata.addMetadata(lister);
    const oldKey = this.prefix + CAUTIOUS_KEYS.looseMetadataKey;
    for (const object of await lister.peek(oldKey, 10)) if (object.key === oldKey) metadata.add(object);
    if (!metadata.hasStreamJson || this.hasStreamJson) return;
    this.hasStreamJson = true;
    this.streamJsonKey = metadata.streamJsonKey;
    this.streamJsonKeys.push(...metadata.streamJsonKeys);
  }

  async addFolder(lister: Lister, folder: string): Promise<void> {
    for await (const page of lister.objects(folder)) for (const object of page) this.add(object);
  }

  /** Everything whose key starts with `narrowed`, which starts with the prefix. */
  async addAll(lister: Lister, narrowed: string = this.prefix): Promise<void> {
    await forEachParallel(lister.children(narrowed), FOLDERS_AT_ONCE, async (child: Child) => {
      if (child.kind === 'object') this.add(child.object);
      else await this.addFolder(lister, child.prefix);
    });
  }

  async addFolders(lister: Lister, folders: readonly string[]): Promise<void> {
    await forEachParallel<string>([folders], FOLDERS_AT_ONCE, (folder) => this.addFolder(lister, folder));
  }
}

/**
 * When the content of an object was created. Ages are judged by it. A node repeats the upload of a file that it cannot
 * add to a manifest. Each upload makes the object new, but its content is no newer, and the time in its name stays the same.
 */
export function madeMs(part: KeyPart, lastModifiedMs: number): number {
  return Math.min((part.kind === 'data' ? part.namedMs : undefined) ?? Infinity, lastModifiedMs);
}
