/**
 * The features of the replicated format, and the level at which each may be used. One number says what a program knows: all
 * levels up to {@link NEWEST_LEVEL}. The members agree on a level by an entry of the log (`cluster/feature-level.ts`), and use nothing
 * above it. `docs/internals/catalog.md` has the rule and the table of levels.
 *
 * The level of a command is its tag in the log. Whatever else older programs would not understand gets a number of its own.
 * Numbers only grow, and none is used twice. Nothing is proposed below {@link FLOOR_LEVEL}, so only apply asks about lower levels.
 */
import type { CommandKind, Refusal } from './types.js';

/**
 * The level of the last release. A leader commits it before anything else, and members that do not know it are refused. Below its own
 * level, a newer feature behaves as in that release, and gets no substitute.
 */
export const FLOOR_LEVEL = 46;

export const COMMAND_TAGS: Readonly<Record<CommandKind, number>> = {
  createStream: 1,
  markDeleted: 2,
  undelete: 3,
  beginPurgeUndrained: 4,
  recordPurgeProgress: 5,
  markPurged: 6,
  forgetStream: 7,
  retryPurge: 8,
  setPurgePaused: 9,
  openSession: 10,
  closeSession: 11,
  expireSession: 12,
  recordSweep: 13,
  adoptStream: 14,
  beginSweep: 15,
  beginDrain: 16,
  beginPurge: 17,
  bindBucket: 18,
  assignClusterUid: 19,
  raiseFeatureLevel: 21,
  holdStream: 25,
  releaseHold: 26,
  approvePurge: 27,
  setPolicy: 28,
  amendReceipt: 31,
  endGracePeriod: 32,
  markEmptied: 35,
  recordAbsences: 36,
  correctDeleteTime: 38,
  finishRecovery: 42,
  raiseGeneration: 43,
  recordLateEvents: 46,
};

/**
 * `by`: the principal in commands about streams. `sessionOwner`: the principal in commands about sessions, and the refusal to close
 * the session of another. `historyPages`: events and requests in pages, on disk and in snapshots. `mirroredJournal`: the journal's
 * layout with one copy of each record in each file. `guards`: the four commands before it, receipts, the scope of a session, and the
 * principal that a request id belongs to. `recovery`: the decision to discard new writes of a DELETED stream after a restore, and
 * skipped sweeps in receipts. `pauseReason`: who paused purges, why and when. `lastLook`: the decision to discard new
 * writes for every DELETED stream.
 */
const OTHER_FEATURES = {
  by: 20,
  sessionOwner: 22,
  historyPages: 23,
  mirroredJournal: 24,
  guards: 29,
  recovery: 30,
  pauseReason: 33,
  lastLook: 34,
  /** Several holds on one stream, and the reason in a release. */
  severalHolds: 37,
  /** The decision to discard older dot folders, and objects that a sweep has kept in receipts. */
  keptObjects: 39,
  /** The leader can mark the catalog as outdated, and the end of that state leaves a person's pause. */
  outdatedCatalog: 40,
  /** A purge remembers that the prefix was emptied. */
  wasEmptied: 41,
  /** A discard of new writes ends when the prefix is first emptied. */
  discardEnds: 42,
  /** A delete during a recovery pauses the purge of a stream from before the resume. */
  pausedInRecovery: 43,
  /** Every delete during a recovery pauses its purge, and so does an adoption as DELETED. */
  allPausedInRecovery: 44,
  /** A create says what its member has seen in the bucket: the layout, and the default prefixes that have objects. */
  bucketFactsInCreate: 44,
  /** The record of a stream with a chosen prefix says whether it was created or adopted, and whether the prefix was empty. */
  streamOrigin: 45,
  /** Expired sessions have a limit of their own, and no longer take the places of open ones. */
  expiredSessionLimit: 46,
  /** The note of a delete, in the stream's record and its receipt. */
  deleteNote: 46,
  /** The record of a stream with a default prefix says that the prefix was empty. */
  emptyDefaultPrefix: 46,
  /** The record of a stream says that a hold was released. */
  wasHeld: 46,
  /** `endGracePeriod` is recorded after the deadline too, so that it ends a wait for the store's clock. */
  lateGraceEnd: 47,
  /** The pause of a stream has a cause, and a person's pause is kept beside that of a recovery. */
  pauseCause: 47,
  /** The extension of a grace period after an outage has a field of its own. */
  extendedGrace: 47,
  /** The refusal of an act that a policy reserves for admins names that role in its metadata. */
  neededRole: 47,
  /** The decisions of people, for each stream and for the cluster. */
  history: 47,
  /** The policy names prefixes of streams that stay outside the catalog. */
  throwaway: 47,
} as const;

export type Feature = CommandKind | keyof typeof OTHER_FEATURES;

const LEVELS: Readonly<Record<Feature, number>> = { ...COMMAND_TAGS, ...OTHER_FEATURES };

/** The highest level that this program knows. */
export const NEWEST_LEVEL = Math.max(...Object.values(LEVELS));

/** The highest level of programs that cannot agree on one: they do not know the command for it. */
export const LEVEL_BEFORE_AGREEMENT = COMMAND_TAGS.raiseFeatureLevel - 1;

export function levelOf(feature: Feature): number {
  return LEVELS[feature];
}

// ---------------------------------------------------------------------------------------- refusals
// Apply stores some of these, so their texts are permanent.

/** `what` is the subject of the sentence. */
export function featureNotEnabled(what: string, feature: Feature): Refusal {
  const level = levelOf(feature);
  return {
    reason: 'FEATURE_NOT_ENABLED',
    message:
      `${what} needs feature level ${level}: the cluster reaches it when every member is up ` +
      'and has run this version for its rollback window',
    metadata: { feature_level: String(level) },
  };
}

export function guardsNotEnabled(): Refusal {
  const level = levelOf('guards');
  return {
    reason: 'FEATURE_NOT_ENABLED',
    message:
      `holds, approvals and the policy need feature level ${level}: the cluster reaches it when every member is up ` +
      'and has run this version for its rollback window',
    metadata: { feature_level: String(level) },
  };
}

export function amendmentsNotEnabled(): Refusal {
  const level = levelOf('amendReceipt');
  return {
    reason: 'FEATURE_NOT_ENABLED',
    message: `a receipt can be amended only from feature level ${level} on`,
    metadata: { feature_level: String(level) },
  };
}

export function graceEndNotEnabled(): Refusal {
  return featureNotEnabled('ending a grace period', 'endGracePeriod');
}
