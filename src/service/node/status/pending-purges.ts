/**
 * What the cluster is about to destroy, read from the purge queue. It is derived and not stored, so it needs no feature level and
 * also covers deletes that an older version applied.
 */
import { isPausedInRecovery, withRecoveryPause } from '../../catalog/cluster/recovery.js';
import { purgeObstacleOf } from '../../catalog/guards/rules.js';
import { hasShortGrace } from '../../catalog/guards/short-grace.js';
import { hasUnapprovedShortGrace, type PrincipalCount, readGuards } from '../../catalog/guards/state.js';
import { decodePurgeQueueKey, purgeQueueRange, streamKey } from '../../catalog/keys.js';
import { COUNTED_PRINCIPALS_MAX } from '../../catalog/limits.js';
import { personsPauseOf } from '../../catalog/purges/pauses.js';
import { decodeStream, readSummary } from '../../catalog/queries.js';
import { postponedByLeaderMs } from '../../catalog/streams/milestones.js';
import type { Incarnation, Revision, StreamRecord } from '../../catalog/types.js';
import type { Term } from '../../raft/types.js';
import { assertDefined } from '../../../shared/assert.js';
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import { notedUserOf } from '../../../shared/vocabulary/deleter.js';
import type { CatalogView, NodeStorage } from '../../storage/node-storage.js';
import type { NextPurge } from '../api/cluster-api.js';

/** Streams in one read. A caller waits for a queue of this length, and a longer one is read in the background. */
const PAGE_STREAMS = 1_000;
/** The pause after reading a long queue. It keeps the reading to a few percent of the event loop. */
const REST_MS_PER_STREAM = 0.25;
/** For DELETED streams, and again for PURGING ones. */
const CANDIDATES_MAX = 1_000;
/** For each guard. The deletes of a program may each have another note. */
const NOTED_USERS_MAX = 8;

export type Guard = 'awaitingApproval' | 'gracePeriodRaised' | 'shortGrace';

export interface NotedUser {
  readonly principal: string;
  readonly user: string;
}

export interface PendingPurges extends NextPurge {
  /** DELETED streams with less than the policy's default grace period, to which nobody has reacted. */
  readonly shortGrace: readonly PrincipalCount[];
  /** How many of the streams that the guards count are held. */
  readonly held?: { readonly awaitingApproval: number; readonly gracePeriodRaised: number };
  /** The tombstones of the streams that each guard counts, without the held ones. A repeated delete has another tombstone. */
  readonly tombstones?: Readonly<Record<Guard, readonly Revision[]>>;
  /** The first of those streams, so that an alarm about a single one can name it. */
  readonly firsts?: Readonly<Partial<Record<Guard, StreamRecord>>>;
  /** The first users for whom those deletes were made. */
  readonly notedUsers?: Readonly<Record<Guard, readonly NotedUser[]>>;
  /** The first streams that no guard stops, and whose grace period the leader has extended. */
  readonly extended?: readonly StreamRecord[];
  /** The streams whose purge has begun, and is blocked. */
  readonly blocked?: readonly Incarnation[];
  /** The deletes that a recovery has paused and that no person holds or has paused, with the one that is due first. It is absent without such deletes. */
  readonly undecided?: { readonly first: StreamRecord; readonly count: number } | undefined;
}

const NOTHING_PENDING: Queue = { candidates: [], streamCount: 0, shortGrace: [] };

export interface PendingPurgeReaderDeps {
  readonly storage: Pick<NodeStorage, 'catalog' | 'openCatalogView'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Only the leader's memory knows which purges are stuck, and that changes without a new revision. A reading therefore leaves the choice open. */
interface Queue extends Omit<PendingPurges, 'stream'> {
  /** The first streams that no guard stops. A long purge must not hide the stream that can still be saved, so DELETED ones come first. */
  readonly candidates: readonly StreamRecord[];
}

interface Reading {
  readonly term: Term;
  readonly revision: Revision;
  readonly pending: Queue;
}

export class PendingPurgeReader {
  readonly #deps: PendingPurgeReaderDeps;
  #last: Reading | undefined;
  /** Monotonic. Infinity while a long queue is being read. */
  #restUntilMs = 0;

  constructor(deps: PendingPurgeReaderDeps) {
    this.#deps = deps;
  }

  /**
   * For a long queue, the result of the previous reading in this term. Undefined: the first one has not ended.
   * A purge that `isStuck` is named only if no other is pending.
   */
  async read(term: Term, isStuck: (stream: StreamRecord) => boolean): Promise<PendingPurges | undefined> {
    const queue = await this.#queue(term);
    if (queue === undefined) return undefined;
    const { candidates, ...counts } = queue;
    return { ...counts, stream: candidates.find((stream) => !isStuck(stream)) ?? candidates[0] };
  }

  async #queue(term: Term): Promise<Queue | undefined> {
    const { storage, clock, logger } = this.#deps;
    const { revision, streams } = readSummary(storage.catalog);
    const queued = streams.DELETED + streams.PURGING;
    if (queued === 0) {
      // Not kept: after a mass delete, "not known yet" is true and "nothing" is not.
      this.#last = undefined;
      return NOTHING_PENDING;
    }
    const last = this.#last?.term === term ? this.#last : undefined;
    if (last?.revision === revision) return last.pending;
    if (queued <= PAGE_STREAMS) return this.#readAgain(term);
    if (clock.monotonicMs() >= this.#restUntilMs) {
      this.#restUntilMs = Infinity;
      void this.#readAgain(term)
        .catch((err: unknown) => logger.warn({ err }, 'could not read the pending purges for the status'))
        .finally(() => (this.#restUntilMs = clock.monotonicMs() + queued * REST_MS_PER_STREAM));
    }
    return last?.pending;
  }

  async #readAgain(term: Term): Promise<Queue> {
    const view = await this.#deps.storage.openCatalogView();
    try {
      const pending = await readPendingPurges(view);
      const { revision } = readSummary(view);
      if (revision >= (this.#last?.revision ?? 0)) this.#last = { term, revision, pending };
      return pending;
    } finally {
      await view.close();
    }
  }
}

async function readPendingPurges(view: CatalogView): Promise<Queue> {
  const { policy } = readGuards(view);
  const shortGrace = new Map<string, number>();
  const held = { awaitingApproval: 0, gracePeriodRaised: 0 };
  const tombstones: Record<Guard, Revision[]> = {
    awaitingApproval: [],
    gracePeriodRaised: [],
    shortGrace: [],
  };
  const notedUsers: Record<Guard, NotedUser[]> = {
    awaitingApproval: [],
    gracePeriodRaised: [],
    shortGrace: [],
  };
  const firsts: Partial<Record<Guard, StreamRecord>> = {};
  const add = (guard: Guard, stream: StreamRecord): void => {
    firsts[guard] ??= stream;
    tombstones[guard].push(assertDefined(stream.tombstoneRevision, 'a queued stream has no tombstone'));
    addNotedUser(notedUsers[guard], stream);
  };
  const blocked: Incarnation[] = [];
  const deleted: StreamRecord[] = [];
  const purging: StreamRecord[] = [];
  let streamCount = 0;
  let undecided: PendingPurges['undecided'];
  for await (const streams of queuePages(view)) {
    for (const stream of streams) {
      if (hasShortGrace(stream, policy)) {
        add('shortGrace', stream);
        const { deletedBy = '' } = stream;
        const principal =
          shortGrace.has(deletedBy) || shortGrace.size < COUNTED_PRINCIPALS_MAX ? deletedBy : '';
        shortGrace.set(principal, (shortGrace.get(principal) ?? 0) + 1);
      }
      const note = (guard: keyof typeof held): void => {
        if (stream.hold === undefined) add(guard, stream);
        else held[guard]++;
      };
      if (stream.awaitsApproval === true) note('awaitingApproval');
      if (hasUnapprovedShortGrace(stream)) note('gracePeriodRaised');
      if (stream.purge.phase === 'BLOCKED') blocked.push(stream.incarnation);
      if (isUndecided(stream))
        undecided = { first: undecided?.first ?? stream, count: (undecided?.count ?? 0) + 1 };
      if (purgeObstacleOf(withRecoveryPause(view, stream)) !== undefined) continue;
      streamCount++;
      const candidates = stream.state === 'DELETED' ? deleted : purging;
      if (candidates.length < CANDIDATES_MAX) candidates.push(stream);
    }
  }
  return {
    candidates: [...deleted, ...purging],
    extended: deleted.filter((stream) => postponedByLeaderMs(stream) > 0),
    streamCount,
    undecided,
    held,
    tombstones,
    firsts,
    notedUsers,
    blocked,
    shortGrace: [...shortGrace].map(([principal, streams]) => ({ principal, streams })),
  };
}

function addNotedUser(known: NotedUser[], stream: StreamRecord): void {
  const [principal, user] = [stream.deletedBy ?? '', notedUserOf(stream)];
  if (user === '' || known.length >= NOTED_USERS_MAX) return;
  if (!known.some((each) => each.principal === principal && each.user === user))
    known.push({ principal, user });
}

function isUndecided(stream: StreamRecord): boolean {
  return isPausedInRecovery(stream) && (stream.hold ?? personsPauseOf(stream)) === undefined;
}

/** The DELETED and PURGING streams, earliest deadline first. */
async function* queuePages(view: CatalogView): AsyncGenerator<readonly StreamRecord[]> {
  let keys: readonly Uint8Array[] = [];
  do {
    keys = await view.keys({ ...purgeQueueRange(keys.at(-1)), limit: PAGE_STREAMS });
    const records = await view.getMany(keys.map((key) => streamKey(decodePurgeQueueKey(key).incarnation)));
    yield records.map((bytes) => decodeStream(assertDefined(bytes, 'a queued stream has no record')));
  } while (keys.length === PAGE_STREAMS);
}
