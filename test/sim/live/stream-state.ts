/** One stream in the bucket, and beside it what each of its files means. The oracle reads the meaning, and the check the bytes. */
import type { Prng } from '../prng.js';
import type { LiveBucket } from './bucket.js';
import { HOUR_MS, manifestJson, snapshotJson, snapshotKey, zstdFrame } from './files.js';
import type { DataFile, Entry, Policy } from './files.js';
import type { Timeline } from './timeline.js';

export const PREFIX = 'web/';
export const POLICY_KEY = snapshotKey(PREFIX);

export class StreamState {
  /** Every current object, and when it was written. */
  readonly writtenMs = new Map<string, number>();
  /** Data files and their sizes. */
  readonly data = new Map<string, number>();
  readonly manifests = new Map<string, readonly DataFile[]>();
  readonly snapshots = new Map<string, readonly Entry[]>();
  readonly unreadable = new Map<string, 'CORRUPT_METADATA' | 'OVERSIZED_METADATA'>();
  /** Files that are half written at this moment. */
  readonly torn = new Set<string>();
  /** Keys whose object was deleted or replaced, in order. */
  readonly replaced: string[] = [];
  /** Data files that retention has deleted, with the days of its policy. */
  readonly expired = new Map<string, number>();
  /** Data files that were deleted, with the time. A bucket with versions shows that, even if no check saw them. */
  readonly deletedData = new Map<string, number>();
  /** When snapshots were deleted. */
  readonly snapshotLossesMs: number[] = [];
  /** Snapshots and manifests whose paths lead to another folder. */
  readonly misleading = new Set<string>();
  /** What the paths in metadata have before the key. A local disk has its directory there. */
  readonly root: string;
  policy: Policy = 'absent';
  policySetMs = 0;
  /** How often the stream was created: a node has written a snapshot, and found no other one to copy. */
  creates = 0;
  /** Changes with every write. */
  revision = 0;
  /** By snapshot. */
  readonly #createdMs = new Map<string, number>();
  readonly #bucket: LiveBucket;
  readonly #timeline: Timeline;
  readonly #prng: Prng;

  constructor(bucket: LiveBucket, timeline: Timeline, prng: Prng) {
    this.#bucket = bucket;
    this.#timeline = timeline;
    this.#prng = prng;
    this.root = prng.chance(0.2) ? 'srv/data/' : '';
    bucket.put('.parseable/.parseable.json', Buffer.from(`{"mode":"${this.root === '' ? 's3' : 'drive'}"}`));
  }

  put(key: string, content: Uint8Array | number): void {
    this.#bucket.put(key, content);
    this.writtenMs.set(key, this.#timeline.nowMs);
    this.unreadable.delete(key);
    this.torn.delete(key);
    this.misleading.delete(key);
    this.revision++;
  }

  putData(key: string, sizeBytes: number): void {
    if (this.data.has(key)) this.replaced.push(key);
    this.put(key, sizeBytes);
    this.data.set(key, sizeBytes);
    this.expired.delete(key);
  }

  putManifest(key: string, files: readonly DataFile[], root = this.root): void {
    const json = manifestJson(files.map((file) => ({ ...file, key: root + file.key })));
    this.put(key, this.#prng.chance(0.2) ? zstdFrame(json) : json);
    this.manifests.set(key, files);
  }

  putSnapshot(
    key: string,
    change: (entries: readonly Entry[]) => readonly Entry[] = (same) => same,
    root = this.root,
  ): void {
    const entries = change(this.snapshots.get(key) ?? []);
    const named = entries.map((entry) => ({ ...entry, manifest: root + entry.manifest }));
    if (this.snapshots.size === 0) this.creates++;
    const createdMs = this.#createdMs.getOrInsertComputed(
      key,
      () => this.#createdMs.get(POLICY_KEY) ?? this.#firstIngestTimeMs() ?? this.#newTimeMs(),
    );
    this.put(key, snapshotJson(named, key === POLICY_KEY ? this.policy : 'absent', createdMs));
    this.snapshots.set(key, entries);
  }

  /** The query node passes a create on, and each ingest node stores its own time. */
  joinCreate(key: string): void {
    if (!this.snapshots.has(key)) this.#createdMs.set(key, this.#newTimeMs() + this.snapshots.size);
    this.putSnapshot(key);
  }

  /** A node that loads the stream again takes the time of the first ingest node. */
  reloadSnapshot(key: string): void {
    const createdMs = this.#firstIngestTimeMs();
    if (createdMs !== undefined) this.#createdMs.set(key, createdMs);
    this.putSnapshot(key);
  }

  /** Rewrites a snapshot or a manifest as if it had been copied from another place. The next write corrects it. */
  mislead(key: string): void {
    const root = this.root === '' && this.#prng.chance(0.5) ? 'srv/data/' : `${this.root}old-`;
    const files = this.manifests.get(key);
    if (files === undefined) this.putSnapshot(key, undefined, root);
    else this.putManifest(key, files, root);
    this.misleading.add(key);
  }

  setPolicy(policy: Policy): void {
    if (policy !== this.policy) this.policySetMs = this.#timeline.nowMs;
    this.policy = policy;
    this.putSnapshot(POLICY_KEY);
  }

  /** Like a write to a local disk that has truncated the file, and has not finished yet. */
  tear(key: string): void {
    if (!this.writtenMs.has(key)) return;
    this.put(key, Buffer.from('{"version":'));
    this.torn.add(key);
  }

  spoil(key: string, kind: 'CORRUPT_METADATA' | 'OVERSIZED_METADATA'): void {
    this.put(key, zstdFrame(Buffer.from('{"files":['), kind === 'CORRUPT_METADATA' ? 15 : 30));
    this.unreadable.set(key, kind);
  }

  remove(key: string): void {
    if (!this.writtenMs.has(key)) return;
    this.#bucket.remove(key);
    if (this.data.has(key)) this.deletedData.set(key, this.#timeline.nowMs);
    if (this.snapshots.has(key)) this.snapshotLossesMs.push(this.#timeline.nowMs);
    for (const kept of [
      this.writtenMs,
      this.data,
      this.manifests,
      this.snapshots,
      this.unreadable,
      this.torn,
      this.misleading,
      this.#createdMs,
    ])
      kept.delete(key);
    if (key === POLICY_KEY) this.policy = 'absent';
    this.replaced.push(key);
    this.revision++;
  }

  #firstIngestTimeMs(): number | undefined {
    const [first] = [...this.#createdMs.keys()].filter((key) => key !== POLICY_KEY).sort();
    return first === undefined ? undefined : this.#createdMs.get(first);
  }

  /** The writer's clock is ever further behind, so that the order of two times says nothing. */
  #newTimeMs(): number {
    return this.#timeline.nowMs - this.creates * HOUR_MS;
  }
}
