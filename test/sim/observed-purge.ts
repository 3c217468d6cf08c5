/**
 * Connects the observer to a purger's cluster and store. Events are numbered in the order in which the purger sees them,
 * because P2 and P4 are about this order.
 */
import type {
  CallOptions,
  DeleteTarget,
  ListOptions,
  ObjectStore,
  Page,
  PreparedDelete,
} from '../../src/service/objectstore/object-store.js';
import type { PurgeCluster } from '../../src/service/purge/purge-cluster.js';
import type { StreamRecord } from '../../src/service/catalog/types.js';
import type { Machine } from './machine.js';
import type { Checks } from './observer.js';
import type { ProcessScope } from './process-scope.js';

type ListingKind = 'objects' | 'versions' | 'uploads';

/** The progress of a listing over all its pages, or a complete listing. */
interface Walk {
  readonly startedAt: number;
  /** In true time. */
  readonly startedMs: number;
  readonly empty: boolean;
  /** The time at which the oldest listed object was written. */
  readonly oldestMs: number;
}

/** A quorum round trip. `began` and `ended` are event numbers. */
interface Confirmation {
  readonly began: number;
  readonly ended: number;
}

/** Number of remembered round trips. A batch waits for only a few. */
const CONFIRMATIONS_MAX = 1_000;
/** The difference between the clocks of writers and of the cluster that purges allow for (P12). */
const SKEW_MS = 5_000;

export class ObservedPurge {
  readonly #machine: Machine;
  readonly #scope: ProcessScope;
  readonly #checks: Required<Checks>;
  #sequence = 0;
  /** Completed round trips, from oldest to newest. */
  readonly #confirmations: Confirmation[] = [];
  #term = 0;
  /** Listings in progress, by `kind prefix`. */
  readonly #walks = new Map<string, Walk>();
  /** The latest complete listings, by `kind prefix`. */
  readonly #complete = new Map<string, Walk>();
  /** By `kind prefix`: the event number at which the latest complete and empty listing began. */
  readonly #emptyFrom = new Map<string, number>();
  /** By key: the creation time of the stream according to the metadata that was read last. */
  readonly #createdMs = new Map<string, number>();
  /** By key: the event number at which its latest delete ended. */
  readonly #deletes = new Map<string, number>();

  /** `scope`: the process that purges. */
  constructor(machine: Machine, scope: ProcessScope, checks: Required<Checks>) {
    this.#machine = machine;
    this.#scope = scope;
    this.#checks = checks;
  }

  cluster(cluster: PurgeCluster): PurgeCluster {
    this.#term = cluster.term;
    return {
      clusterId: cluster.clusterId,
      term: cluster.term,
      stream: (incarnation) => cluster.stream(incarnation),
      summary: () => cluster.summary(),
      inDoubt: () => cluster.inDoubt(),
      noteSessionWait: (stream) => cluster.noteSessionWait(stream),
      bucketDoubt: () => cluster.bucketDoubt(),
      msSinceOutage: () => cluster.msSinceOutage(),
      hasSessionAlarm: () => cluster.hasSessionAlarm(),
      nodesVerdict: (stream) => cluster.nodesVerdict(stream),
      pendingPurges: () => cluster.pendingPurges(),
      pendingSweeps: () => cluster.pendingSweeps(),
      maySweep: (stream) => cluster.maySweep(stream),
      isNameInUse: (stream) => cluster.isNameInUse(stream),
      ownerOf: (prefix) => cluster.ownerOf(prefix),
      isThrowaway: (prefix) => cluster.isThrowaway(prefix),
      servesParseable: () => cluster.servesParseable(),
      hasFeature: (feature) => cluster.hasFeature(feature),
      receiptOf: (stream) => cluster.receiptOf(stream),
      lostRevisions: () => cluster.lostRevisions(),
      onStreamChanged: (listener) => cluster.onStreamChanged(listener),
      propose: (command) => {
        // The process is dead. Its unfinished calls have no effect, and its catalog can no longer be read.
        if (!this.#scope.isAlive) return cluster.propose(command);
        const stream =
          'incarnation' in command && command.incarnation !== undefined
            ? cluster.stream(command.incarnation)
            : undefined;
        const prefix = stream?.prefix;
        this.#checks.proposedByPurger({
          machine: this.#machine,
          term: cluster.term,
          command,
          provenEmpty: {
            objects: this.#isProvenEmpty('objects', prefix),
            versions: this.#isProvenEmpty('versions', prefix),
            uploads: this.#isProvenEmpty('uploads', prefix),
            butNewIncarnation: stream !== undefined && this.#isNewIncarnationAlone(stream),
          },
        });
        return cluster.propose(command);
      },
      confirmLeadership: async () => {
        const began = ++this.#sequence;
        await cluster.confirmLeadership();
        this.#confirmations.push({ began, ended: ++this.#sequence });
        if (this.#confirmations.length > CONFIRMATIONS_MAX) this.#confirmations.shift();
      },
    };
  }

  store(store: ObjectStore): ObjectStore {
    return {
      description: store.description,
      probe: (call) => store.probe(call),
      listObjects: async (options, call) =>
        this.#walked('objects', options, isWhole(options), () => store.listObjects(options, call)),
      listVersions: async (options, call) =>
        this.#walked('versions', options, isWhole(options), () => store.listVersions(options, call)),
      listUploads: async (options, call) =>
        this.#walked('uploads', options, true, () => store.listUploads(options, call)),
      prepareDelete: async (targets, call) => {
        const prepared = await store.prepareDelete(targets, call);
        const preparedAt = ++this.#sequence;
        return {
          targets: prepared.targets,
          expiresAtMs: prepared.expiresAtMs,
          send: (sendCall) => this.#send(prepared, preparedAt, sendCall),
        };
      },
      abortUpload: async (upload, call) => {
        await store.abortUpload(upload, call);
        this.#deletes.set(upload.key, ++this.#sequence);
        this.#checks.uploadAborted(upload.key);
      },
      putObject: (key, body, options, call) => store.putObject(key, body, options, call),
      getObject: async (key, call) => {
        const body = await store.getObject(key, call);
        if (body !== undefined && key.endsWith('stream.json')) this.#createdMs.set(key, createdMsOf(body));
        return body;
      },
      deleteObject: (key, call) => store.deleteObject(key, call),
      close: () => store.close(),
    };
  }

  async #send(
    prepared: PreparedDelete,
    preparedAt: number,
    call: CallOptions,
  ): ReturnType<PreparedDelete['send']> {
    // As for a proposal: a process that is resumed and killed in one event still runs its pending steps.
    if (!this.#scope.isAlive) return prepared.send(call);
    const keys = prepared.targets.map(({ key }: DeleteTarget) => key);
    const confirmed = this.#confirmations.find(({ began }) => began > preparedAt);
    this.#checks.deleteSent({
      machine: this.#machine,
      term: this.#term,
      targets: prepared.targets,
      confirmedSincePrepared: confirmed !== undefined,
      lookedMs: (prefix) => this.#complete.get(`objects ${prefix}.stream`)?.startedMs,
      lookedSinceConfirmed: (prefix) => {
        const look = this.#complete.get(`objects ${prefix}.stream`);
        return look !== undefined && look.startedAt > (confirmed?.ended ?? Infinity);
      },
      expiresAtMs: prepared.expiresAtMs,
    });
    try {
      const outcomes = await prepared.send(call);
      this.#checks.deleteAnswered(prepared.targets, outcomes);
      return outcomes;
    } finally {
      const endedAt = ++this.#sequence;
      for (const key of keys) this.#deletes.set(key, endedAt);
    }
  }

  async #walked<P extends Page<object>>(
    kind: ListingKind,
    options: { readonly prefix: string; readonly page?: string },
    whole: boolean,
    list: () => Promise<P>,
  ): Promise<P> {
    const key = `${kind} ${options.prefix}`;
    const startedAt = ++this.#sequence;
    const startedMs = this.#machine.deps.scheduler.nowMs;
    const first: Walk = { startedAt, startedMs, empty: whole, oldestMs: whole ? Infinity : -Infinity };
    // Listings overlap. The next page of a look is requested as soon as the page before it has arrived.
    const before = options.page === undefined ? first : this.#walks.get(key);
    const page = await list();
    const written = page.items.map((item) =>
      'lastModifiedMs' in item ? Number(item.lastModifiedMs) : -Infinity,
    );
    const walk: Walk = {
      startedAt: before?.startedAt ?? startedAt,
      startedMs: before?.startedMs ?? startedMs,
      empty: before?.empty === true && page.items.length === 0,
      oldestMs: Math.min(before?.oldestMs ?? -Infinity, ...written),
    };
    this.#walks.set(key, walk);
    if (page.next !== undefined) return page;
    // One that began earlier and ended later must not hide a newer one.
    if (walk.startedAt >= (this.#complete.get(key)?.startedAt ?? 0)) this.#complete.set(key, walk);
    if (walk.empty) this.#emptyFrom.set(key, walk.startedAt);
    return page;
  }

  /**
   * P12 accepts this instead of an empty listing (P4): everything in a complete listing is younger than an incarnation that
   * began after the tombstone.
   */
  #isNewIncarnationAlone({ prefix, deleteTimeMs }: StreamRecord): boolean {
    const walk = this.#complete.get(`objects ${prefix}`);
    if (walk === undefined || this.#isDeletedSince(walk.startedAt, prefix)) return false;
    const born = [...this.#createdMs]
      .filter(([key, createdMs]) => key.startsWith(prefix) && createdMs > deleteTimeMs! + SKEW_MS)
      .map(([, createdMs]) => createdMs);
    return born.length > 0 && walk.oldestMs >= Math.min(...born) - SKEW_MS;
  }

  #isProvenEmpty(kind: ListingKind, prefix: string | undefined): boolean {
    if (prefix === undefined) return false;
    const since = this.#emptyFrom.get(`${kind} ${prefix}`);
    if (since === undefined) return false;
    return !this.#isDeletedSince(since, prefix);
  }

  #isDeletedSince(since: number, prefix: string): boolean {
    for (const [key, endedAt] of this.#deletes) {
      if (endedAt > since && key.startsWith(prefix)) return true;
    }
    return false;
  }
}

/** Whether the listing shows every key below its prefix. */
function isWhole({ startAfter, delimiter }: ListOptions): boolean {
  return startAfter === undefined && delimiter === undefined;
}

/** Returns -Infinity if the metadata does not contain the creation time. */
function createdMsOf(body: Uint8Array): number {
  try {
    const { 'created-at': created } = JSON.parse(new TextDecoder().decode(body)) as {
      'created-at'?: unknown;
    };
    const createdMs = typeof created === 'string' ? Date.parse(created) : NaN;
    return Number.isNaN(createdMs) ? -Infinity : createdMs;
  } catch {
    return -Infinity;
  }
}
