/**
 * The gate (P13): the one decision that permits a program of Sexton to destroy data, or to start its destruction. Pure.
 *
 * A function that destroys something takes a {@link Clearance}, and only this file can make one. The lint rule
 * `sexton/destruction-fence` refuses a destructive call in any other function. A clearance describes the moment of its facts:
 * get it right before the request, and do not keep it.
 *
 *   act      what it permits                                                    who asks
 *   order    a tombstone that a program orders by itself or for somebody else   the gateway, the Parseable helper
 *   pass     a delete that Parseable executes at once, outside the catalog      the gateway
 *   adopt    a tombstone for a prefix that no stream owns                       adoption as DELETED
 *   drain    the point of no return of a DELETED stream                         the purger
 *   forget   a request that makes a node drop a stream, and perhaps its data    the Parseable helper
 *   purge    a delete or an abort below the prefix of a PURGING stream          the purger
 *   sweep    the same for a PURGED stream, and the removal of its checkpoint    the purger
 *   prune    the removal of an old backup                                       scheduled backups
 *   tidy     the removal of a scratch object, or of old results of a scan       the probe of the store, `doctor`, the scan
 */
import { ALLOWED, type Knowledge } from './history-knowledge.js';

export type StreamAct = 'order' | 'adopt' | 'drain' | 'forget' | 'purge' | 'sweep';
export type Act = StreamAct | 'pass' | 'prune' | 'tidy';

/** Why the gate refuses. If several apply, it names the first of this list. */
export type Denial =
  /** The catalog has not committed the step that this act needs, or the stream is already past it. */
  | 'not-committed'
  /** The data does not belong to this incarnation of this cluster. */
  | 'not-owned'
  | 'held'
  | 'paused'
  /** A later incarnation or another program's data is there, or may be. */
  | 'occupied'
  /** The leader has no recent rollback check, so its catalog may lack a hold or an undelete (P10). */
  | 'unchecked';

/** What the caller found in the place besides the data that is to be destroyed. `unknown` counts as occupied. */
export type Occupant = 'none' | 'other' | 'unknown';

class Clearance<A extends Act = Act> {
  /** A private field makes the type nominal: an object with the same properties is not a clearance. */
  readonly #act: A;
  /** The prefix of a stream, or the name of one backup, checkpoint or scratch object. */
  readonly scope: string;

  constructor(act: A, scope: string) {
    this.#act = act;
    this.scope = scope;
  }

  get act(): A {
    return this.#act;
  }
}
export type { Clearance };

interface Conditions {
  readonly isCommitted: boolean;
  readonly isOwned: boolean;
  readonly isHeld: boolean;
  readonly isPaused: boolean;
  readonly occupant: Occupant;
}

function decide<A extends Act>(act: A, scope: string, conditions: Conditions): Clearance<A> | Denial {
  if (!conditions.isCommitted) return 'not-committed';
  if (!conditions.isOwned) return 'not-owned';
  if (conditions.isHeld) return 'held';
  if (conditions.isPaused) return 'paused';
  if (conditions.occupant !== 'none') return 'occupied';
  return new Clearance(act, scope);
}

/** The fields that the catalog's record and the client's `Stream` have in common. */
export interface GatedStream {
  readonly incarnation: number;
  readonly prefix: string;
  readonly state: string;
  /** Undefined: not held. */
  readonly hold?: object | undefined;
  readonly purge:
    | {
        readonly phase: string;
        readonly beginTimeMs: number | undefined;
        readonly pauseTimeMs: number | undefined;
        readonly paused?: boolean;
        readonly emptiedRevision?: number | undefined;
      }
    | undefined;
}

export interface StreamFacts {
  /** What the caller wants to destroy. For `adopt`: the prefix, and the incarnation of its last owner, if there is one. */
  readonly target: { readonly prefix: string; readonly incarnation: number | undefined };
  /** From the leader's applied state, or from a linearizable read. Undefined: the catalog has no such stream. */
  readonly stream: GatedStream | undefined;
  /** All purges are paused: by an operator, or because the catalog is outdated. */
  readonly isClusterPaused: boolean;
  /** The other voters have not confirmed the bucket in which this act would delete (P9). That counts as a pause. */
  readonly isBucketInDoubt: boolean;
  /** What the leader's rollback check has shown for this request. A tombstone needs none. */
  readonly knowledge: Knowledge;
  /** False: the prefix has been reassigned, or the bucket or the request belongs to another cluster or tenant. */
  readonly ownsPrefix: boolean;
  readonly occupant: Occupant;
}

const DELETING_PHASES: readonly string[] = ['RUNNING', 'RETRYING', 'BLOCKED'];

const IS_COMMITTED: Readonly<Record<StreamAct, (stream: GatedStream | undefined) => boolean>> = {
  order: (stream) => stream?.state === 'ACTIVE',
  // The catalog refuses a prefix that is in use, and names its owner.
  adopt: () => true,
  drain: (stream) => stream?.state === 'DELETED',
  // Only while the purge waits for the node. A request names no incarnation, and after PURGED it could hit the next one.
  forget: (stream) =>
    stream?.state === 'PURGING' &&
    (stream.purge?.beginTimeMs === undefined || stream.purge.emptiedRevision !== undefined),
  purge: (stream) => stream?.state === 'PURGING' && DELETING_PHASES.includes(stream.purge?.phase ?? ''),
  sweep: (stream) => stream?.state === 'PURGED',
};

export function clearStream<A extends StreamAct>(act: A, facts: StreamFacts): Clearance<A> | Denial {
  const { target, stream } = facts;
  const isTarget =
    stream?.incarnation === target.incarnation && (stream?.prefix ?? target.prefix) === target.prefix;
  // A tombstone removes nothing and can be undone. The pause stops every act that follows it.
  const isTombstone = act === 'order' || act === 'adopt';
  const isStreamPaused = stream?.purge?.paused === true || stream?.purge?.pauseTimeMs !== undefined;
  const decided = decide(act, target.prefix, {
    isCommitted: IS_COMMITTED[act](stream),
    isOwned: isTarget && facts.ownsPrefix,
    isHeld: stream?.hold !== undefined,
    isPaused: !isTombstone && (facts.isClusterPaused || isStreamPaused || facts.isBucketInDoubt),
    occupant: facts.occupant,
  });
  if (typeof decided === 'string' || isTombstone) return decided;
  return ALLOWED[facts.knowledge].destroy ? decided : 'unchecked';
}

/**
 * A writer's checkpoint of a swept stream is one object outside the stream's prefix. `enclosing`: the catalog's stream whose prefix
 * contains the key. The object then belongs to that stream.
 */
export function clearCheckpoint(
  sweep: Clearance<'sweep' | 'purge'>,
  key: string,
  enclosing: GatedStream | undefined,
): Clearance<'sweep'> | Denial {
  return decide('sweep', key, {
    isCommitted: sweep.act === 'sweep',
    isOwned: enclosing === undefined || enclosing.state === 'PURGED',
    isHeld: false,
    isPaused: false,
    occupant: 'none',
  });
}

export interface PassFacts {
  readonly prefix: string;
  /** The catalog has answered that it leaves the folder to Parseable (P16). */
  readonly isThrowaway: boolean;
  /** A leader without a recent rollback check reports a pause too. */
  readonly isClusterPaused: boolean;
  /** The gateway's session has covered the delete since before that answer, so that a later hold waits for it. */
  readonly isAwaited: boolean;
}

export function clearPass(facts: PassFacts): Clearance<'pass'> | Denial {
  return decide('pass', facts.prefix, {
    isCommitted: facts.isAwaited,
    isOwned: facts.isThrowaway,
    isHeld: false,
    isPaused: facts.isClusterPaused,
    occupant: 'none',
  });
}

export interface BackupFacts {
  readonly name: string;
  /** The uid of the cluster that the backup contains. Undefined: it has none, or cannot be read. */
  readonly backupUid: string | undefined;
  readonly clusterUid: string | undefined;
  /** The number of backups that are newer than this one, without those that are known to be another cluster's. */
  readonly newerCount: number;
  readonly keepCount: number;
  readonly isClusterPaused: boolean;
}

/** The name of a cluster is only a setting, and the next cluster on the same machines has it too. Only the uid shows the owner. */
export function clearBackup(facts: BackupFacts): Clearance<'prune'> | Denial {
  return decide('prune', facts.name, {
    isCommitted: facts.newerCount >= facts.keepCount,
    isOwned: facts.clusterUid !== undefined && facts.backupUid === facts.clusterUid,
    isHeld: false,
    isPaused: facts.isClusterPaused,
    occupant: 'none',
  });
}

/** Scratch objects contain no data and lie where no stream can own a prefix. The store is probed during a pause too. */
export function clearScratch(key: string, scratchPrefix: string): Clearance<'tidy'> | Denial {
  return decide('tidy', key, {
    isCommitted: true,
    isOwned: key.startsWith(scratchPrefix),
    isHeld: false,
    isPaused: false,
    occupant: 'none',
  });
}
