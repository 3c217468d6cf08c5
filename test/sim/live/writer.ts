/**
 * The nodes of a Parseable that write one stream: uploads, crashes, restarts and retention, one store request at a time. Their
 * known faults are included. A node continues only the manifest of its first entry for a day, and otherwise overwrites its
 * manifest and adds an entry. Retention skips the nodes that are down.
 */
import type { Prng } from '../prng.js';
import { dataKey, DAY_MS, dayAt, dayOfKey, HOUR_MS, manifestKey, snapshotKey } from './files.js';
import type { DataFile, Entry } from './files.js';
import { POLICY_KEY, PREFIX, type StreamState } from './stream-state.js';
import type { Process, Timeline } from './timeline.js';

export const BLOCKER_KEY = `${PREFIX}dates/readme.txt`;

export interface Node {
  /** Undefined: a standalone node. */
  readonly id: string | undefined;
  readonly snapshot: string;
  host: string;
  isUp: boolean;
  /** It was removed from the deployment, and never starts again. */
  isGone: boolean;
  /** An upload that has not been recorded. The node repeats it after a crash. */
  staged: { readonly day: string; readonly files: readonly DataFile[] } | undefined;
  isUploading: boolean;
}

export class Writer {
  readonly nodes: readonly Node[];
  /** The days that a retention run is deleting. */
  expiring: readonly string[] = [];
  isQueryNodeUp = true;
  /** The policy in the memory of the query node. */
  retentionDays: number | undefined;
  /** When a run last failed, or should have begun and did not. */
  failedRunMs = 0;
  readonly #state: StreamState;
  readonly #timeline: Timeline;
  readonly #prng: Prng;
  /** Of the query node. */
  readonly #zoneMs: number;
  readonly #skewMs: number;
  #serial = 0;

  constructor(state: StreamState, timeline: Timeline, prng: Prng) {
    this.#state = state;
    this.#timeline = timeline;
    this.#prng = prng;
    this.#zoneMs = prng.between(-48, 56) * (HOUR_MS / 4);
    this.#skewMs = prng.between(-HOUR_MS / 2, HOUR_MS / 2);
    const ids = prng.pick([[undefined], ['a'], ['a', 'b'], ['a', 'b', 'c']]);
    this.nodes = ids.map((id) => ({
      id,
      snapshot: snapshotKey(PREFIX, id),
      // A listing has these manifests before or after the data.
      host: prng.pick(['app', 'pod']),
      isUp: true,
      isGone: false,
      staged: undefined,
      isUploading: false,
    }));
    state.putSnapshot(POLICY_KEY);
    timeline.start(this.#everyMidnight());
  }

  get msToMidnight(): number {
    return DAY_MS - ((this.#timeline.nowMs + this.#skewMs + this.#zoneMs) % DAY_MS);
  }

  /** `day`: of the manifest. A file near midnight may lie in the folder of the day before or after. */
  upload(node: Node, day = dayAt(this.#timeline.nowMs)): void {
    if (!node.isUp || node.isUploading) return;
    const prng = this.#prng;
    const files = Array.from({ length: prng.between(1, 2) }, () => {
      const folder = prng.chance(0.04) ? dayAt(Date.parse(day) + prng.pick([-DAY_MS, DAY_MS])) : day;
      const key = dataKey(PREFIX, folder, `${node.host}${++this.#serial}`);
      return { key, rows: prng.between(1, 99), sizeBytes: prng.between(100, 999) };
    });
    node.staged ??= { day, files };
    this.#timeline.start(this.#uploading(node, node.staged));
  }

  restart(node: Node, host = node.host): void {
    if (node.isUploading || node.isGone) return;
    node.isUp = true;
    node.host = host;
    this.#state.reloadSnapshot(node.snapshot);
    if (node.staged !== undefined) this.upload(node);
  }

  restartQueryNode(): void {
    this.isQueryNodeUp = true;
    if (this.#state.policy === 'absent') this.retentionDays = undefined;
    this.#state.reloadSnapshot(POLICY_KEY);
    this.#timeline.start(this.#retention());
  }

  #requestMs(): number {
    return this.#prng.chance(0.05) ? this.#prng.between(0, 120_000) : this.#prng.between(0, 2_000);
  }

  *#uploading(node: Node, { day, files }: NonNullable<Node['staged']>): Process {
    const state = this.#state;
    const isUp = (): boolean => node.isUp;
    node.isUploading = true;
    try {
      if (!state.snapshots.has(node.snapshot)) state.putSnapshot(node.snapshot);
      for (const { key, sizeBytes } of files) {
        state.putData(key, sizeBytes);
        yield this.#requestMs();
        if (!isUp()) return;
      }
      const manifest = manifestKey(PREFIX, day, node.host, node.id);
      if (state.unreadable.has(manifest)) return;
      const first = state.snapshots.get(node.snapshot)?.find((entry) => dayOfKey(entry.manifest) === day);
      const before = first?.manifest === manifest ? state.manifests.get(manifest) : undefined;
      const kept = before?.filter(({ key }) => !files.some((file) => file.key === key)) ?? [];
      yield* this.#maybeTorn(manifest);
      state.putManifest(manifest, [...kept, ...files]);
      yield this.#requestMs();
      if (!isUp()) return;
      yield* this.#maybeTorn(node.snapshot);
      const entry: Entry = { manifest, events: ++this.#serial };
      state.putSnapshot(node.snapshot, (entries) =>
        before === undefined ? [...entries, entry] : entries.map((old) => (old === first ? entry : old)),
      );
      node.staged = undefined;
    } finally {
      node.isUploading = false;
      state.revision++;
    }
  }

  *#maybeTorn(key: string): Process {
    if (!this.#prng.chance(0.1)) return;
    this.#state.tear(key);
    yield this.#requestMs();
  }

  *#everyMidnight(): Process {
    for (;;) {
      yield this.msToMidnight;
      this.#timeline.start(this.#retention());
    }
  }

  *#retention(): Process {
    const state = this.#state;
    const { retentionDays } = this;
    const hasFailed = (): boolean => {
      const isFailure = !this.isQueryNodeUp || state.writtenMs.has(BLOCKER_KEY);
      if (isFailure) this.failedRunMs = this.#timeline.nowMs;
      return isFailure;
    };
    if (this.expiring.length > 0) this.failedRunMs = this.#timeline.nowMs;
    if (retentionDays === undefined || hasFailed() || this.expiring.length > 0) return;
    const keptFrom = dayAt(this.#timeline.nowMs + this.#skewMs - retentionDays * DAY_MS);
    const days = [...new Set([...state.writtenMs.keys()].map(dayOfKey))].filter(
      (day) => day !== '' && day < keptFrom,
    );
    if (days.length === 0) return;
    this.expiring = days;
    try {
      for (const { snapshot, isUp, id } of this.nodes) {
        if ((isUp || id === undefined) && state.snapshots.has(snapshot))
          state.putSnapshot(snapshot, (entries) =>
            entries.filter(({ manifest }) => !days.includes(dayOfKey(manifest))),
          );
        yield this.#requestMs();
      }
      for (const key of [...state.writtenMs.keys()].filter((key) => days.includes(dayOfKey(key))).sort()) {
        if (hasFailed()) return;
        if (state.data.has(key)) state.expired.set(key, retentionDays);
        state.remove(key);
        yield this.#requestMs();
      }
    } finally {
      this.expiring = [];
      state.revision++;
    }
  }
}
