/**
 * What the status page shows, as JSON. Each message is complete, so that a viewer may miss any of them. All lists are
 * bounded. `null`: not known. A field with "time" in its name is a time of the day, the other milliseconds are durations.
 *
 * All viewers share one {@link StatusDocument}. Each viewer asks for streams and storage use itself, and gets only what is within
 * its limits. The code that fills these types names every field: a spread of a record would publish all of it.
 *
 * The scripts in `browser/` are checked against these types. This file therefore imports only names.
 */
import type { AlarmSeverity } from '../../shared/vocabulary/alarm-table.js';
import type { PURGE_PHASES, STREAM_STATES } from '../../shared/vocabulary/enum-names.js';

export interface StatusDocument {
  /** The clock of the node that answers. */
  readonly timeMs: number;
  readonly clusterId: string;
  readonly node: { readonly memberId: number; readonly version: string };
  /** Why the leader does not answer; '' = it does. */
  readonly leaderProblem: string;
  /** 0 = the leader answers. */
  readonly leaderProblemTimeMs: number;
  /** The leader's view, or the last one that this node saw. Null: it has seen none since the first viewer came. */
  readonly leader: LeaderPart | null;
  readonly alarms: readonly AlarmRow[];
  readonly alarmsOmitted: number;
  readonly members: readonly MemberRow[];
  readonly history: History;
  /** As this node has applied them. Null: not read yet. */
  readonly guards: GuardsPart | null;
  /** When `guards` was read. 0 = not yet. */
  readonly guardsTimeMs: number;
  /** The viewer has limits: the lists leave out other streams, and the totals are those of the cluster. */
  readonly isLimited: boolean;
  /** Changes with the streams that the viewer may see. The page then drops what it has read. */
  readonly scope: string;
}

export interface LeaderPart {
  readonly memberId: number;
  readonly address: string;
  readonly term: number;
  readonly sinceTimeMs: number;
  /** When the leader gave this answer. */
  readonly asOfTimeMs: number;
  readonly commitIndex: number;
  readonly revision: number;
  readonly membershipChangePending: boolean;
  /** The voters whose own alarms the leader does not know. */
  readonly unreportedVoters: number;
  readonly features: FeaturesPart;
  readonly streams: Readonly<Record<StreamStateName, number>>;
  readonly purges: PurgesPart;
  readonly sessions: SessionsPart;
  readonly store: StorePart;
}

/** The level of features that the cluster uses. Older programs are refused. */
export interface FeaturesPart {
  readonly level: number;
  /** The highest level that the leader's program knows. */
  readonly levelMax: number;
  /** Ids of the members for which the cluster still waits before it moves to `levelMax`. */
  readonly waitsFor: readonly number[];
}

export type StreamStateName = (typeof STREAM_STATES)[number];

export interface PurgesPart {
  /** The first ones, the next one and blocked ones, in the order of their deadlines. */
  readonly rows: readonly PurgeRow[];
  /** There are more than these. */
  readonly hasMore: boolean;
  /** What is destroyed next. Null: not known, or not visible to this viewer. */
  readonly next: { readonly stream: NextPurgeRow | null; readonly streamCount: number } | null;
  /** Why nothing is purged at all; '' = purges run. */
  readonly stopMessage: string;
  /** Of all purges. Null: not paused, not stored, or not visible to this viewer. */
  readonly pause: PauseFacts | null;
  readonly objectsDeleted: number;
  readonly bytesDeleted: number;
  /** Objects that were written after a purge, and that sweeps removed. */
  readonly lateObjects: number;
  /** Sweeps whose last attempt failed. */
  readonly sweepsRetrying: number;
}

export interface NextPurgeRow extends NamedStream {
  readonly deletedBy: string;
  /** Null: its purge is in progress. */
  readonly purgeAfterMs: number | null;
}

export type PhaseName = Exclude<(typeof PURGE_PHASES)[number], 'DONE'>;

export interface PurgeRow extends NamedStream {
  readonly phase: PhaseName;
  readonly isHeld: boolean;
  /** Null: it has no pause of its own. */
  readonly pause: PauseFacts | null;
  readonly awaitsApproval: boolean;
  /** '' = access control was off. */
  readonly deletedBy: string;
  readonly objectsDeleted: number;
  readonly bytesDeleted: number;
  readonly objectsPerSecond: number;
  /** What it has yet to delete, by the last scan. */
  readonly willFree: Size | null;
  readonly attempts: number;
  /** Null before the first listing. `atLeast`: the listing is not finished. `about`: from the folders seen so far. */
  readonly left: {
    readonly basis: 'atLeast' | 'about' | 'exactly';
    readonly objects: number;
    readonly timeMs: number | null;
  } | null;
  /** WAITING: the end of the grace period. DRAINING: the end of the wait. RETRYING and BLOCKED: the next try. 0 = none. */
  readonly nextTimeMs: number;
  /** '' = none. */
  readonly blockedReason: string;
  readonly lastError: string;
  /** Sessions that have not drained the stream; `nodes` names the first of them. */
  readonly waitingSessions: number;
  readonly nodes: readonly {
    readonly id: string;
    readonly isSilent: boolean;
    readonly hasFailedUpload: boolean;
  }[];
  /** Nodes that hold the stream again because clients still send to it. */
  readonly takenUp: readonly { readonly id: string; readonly lastSeenTimeMs: number }[];
}

/** The counts are complete. The lists have only the first entries. */
export interface GuardsPart {
  /** Of the catalog on this node. What the page asks for afterwards is at least this new. */
  readonly revision: number;
  /** Null: no policy is set. */
  readonly policy: { readonly minGracePeriodMs: number; readonly purgesPerHourMax: number | null } | null;
  readonly heldStreams: number;
  readonly holds: readonly HoldRow[];
  readonly areAllPurgesPaused: boolean;
  /** Streams with a pause of their own. */
  readonly pausedStreams: number;
  readonly pauses: readonly PauseRow[];
  readonly awaitingApproval: number;
  readonly unapproved: readonly UnapprovedRow[];
  /** Newest first. */
  readonly receipts: readonly ReceiptRow[];
}

export interface NamedStream {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
  readonly prefix: string;
}

/** Here and below, a principal is '' if access control was off. */
export interface HoldFacts {
  readonly reason: string;
  readonly heldBy: string;
  readonly holdTimeMs: number;
}

/** The reason and the principal are '' if they were not given, or not stored. */
export interface PauseFacts {
  readonly reason: string;
  readonly pausedBy: string;
  readonly pauseTimeMs: number;
}

export interface HoldRow extends NamedStream, HoldFacts {
  /** The row shows the oldest hold. This is the number of the others. */
  readonly laterHolds: number;
  readonly state: StreamStateName;
  /** What a purge had deleted before the hold. */
  readonly objectsDeleted: number;
}

export interface PauseRow extends NamedStream, PauseFacts {
  readonly state: StreamStateName;
}

export interface UnapprovedRow extends NamedStream {
  readonly deletedBy: string;
  readonly deleteTimeMs: number;
}

export interface ReceiptRow extends NamedStream {
  readonly deletedBy: string;
  /** For whom that principal has acted. '' = unknown. */
  readonly deleteNote: string;
  /** Null: nobody approved it. */
  readonly approvedBy: string | null;
  /** Null: nobody ended its grace period early. */
  readonly graceEndedBy: string | null;
  readonly purgeTimeMs: number;
  readonly objectsDeleted: number;
  readonly bytesDeleted: number;
  /** What sweeps removed afterwards. */
  readonly lateObjects: number;
  /** False: the counts are a lower bound. */
  readonly countsExact: boolean;
  readonly mayRemain: readonly string[];
  /** One sentence for each note in {@link mayRemain}. */
  readonly mayRemainTexts: readonly string[];
}

export interface SessionsPart {
  readonly open: number;
  /** Those that delay purges come first. Null: the leader is new and does not know them yet. */
  readonly rows: readonly SessionRow[] | null;
}

export interface SessionRow {
  readonly id: string;
  readonly nodeId: string;
  readonly isOpen: boolean;
  /** The helper cannot use the node. */
  readonly isNodeDown: boolean;
  readonly openTimeMs: number;
  readonly leaseMs: number;
  readonly waitingPurges: number;
  readonly takenUpStreams: number;
}

export interface StorePart {
  readonly description: string;
  /** '' = ready. */
  readonly problem: string;
  /** 0 = never probed. */
  readonly probeTimeMs: number;
  readonly deleteBatchMax: number;
  readonly isVersioned: boolean;
  readonly clockOffsetMs: number | null;
  readonly clockErrorMs: number | null;
  readonly requestsInFlight: number;
  readonly requestsWaiting: number;
  readonly concurrencyLimit: number;
  readonly concurrencyMax: number;
  readonly requestsPerSecond: number;
  /** 0 = no limit. */
  readonly requestsPerSecondMax: number;
  readonly throttledTotal: number;
  /** The store asked us to slow down: no request is sent for this long. */
  readonly quietMs: number;
}

export interface AlarmRow {
  readonly kind: string;
  readonly severity: AlarmSeverity;
  readonly title: string;
  readonly advice: string;
  /** 0 = the whole cluster. */
  readonly memberId: number;
  readonly message: string;
  /** 0 = not recorded. */
  readonly raiseTimeMs: number;
}

export type MemberRole = 'leader' | 'follower' | 'candidate' | 'learner' | 'joining' | 'removed';

export interface MemberRow {
  readonly id: number;
  readonly address: string;
  readonly isVoter: boolean;
  /** As the member says about itself, at `asOfTimeMs`. */
  readonly role: MemberRole | null;
  readonly term: number | null;
  readonly diskSyncP50Ms: number | null;
  readonly diskSyncP99Ms: number | null;
  readonly diskFreeBytes: number | null;
  readonly version: string;
  /** The last answer of the member to this node. 0 = none yet. */
  readonly asOfTimeMs: number;
  /** Why it does not answer this node; '' = it does. */
  readonly problem: string;
  /** The leader has not heard from it for an election timeout. False while there is no leader. */
  readonly isSilent: boolean;
  /** As the leader measures it; without a leader, as this node does. */
  readonly entriesBehind: number | null;
  readonly lastContactMs: number | null;
  readonly roundTripMs: number | null;
  readonly clockOffsetMs: number | null;
  readonly note: string;
}

export interface History {
  /** Objects deleted per second while somebody looked, oldest first. */
  readonly rates: readonly { readonly timeMs: number; readonly objectsPerSecond: number }[];
  /** The last 24 hours, oldest first, from the purged streams that the catalog still remembers. */
  readonly hours: readonly HistoryHour[];
  /** Not all purged streams were counted. */
  readonly isPartial: boolean;
}

export interface HistoryHour {
  readonly beginTimeMs: number;
  readonly purges: number;
  readonly objectsPurged: number;
  readonly lateObjects: number;
}

/** The answer to a search in the list of streams. */
export interface StreamList {
  readonly streams: readonly StreamRow[];
  /** Ask for the next page with it. '' = this is the last one. */
  readonly next: string;
  /** Names that were compared for this page. */
  readonly examined: number;
}

export interface StreamRow extends NamedStream {
  readonly state: StreamStateName;
  readonly createTimeMs: number;
  readonly deleteTimeMs: number;
  readonly purgeAfterMs: number;
  readonly purgeTimeMs: number;
  readonly isHeld: boolean;
  /** It has a pause of its own. */
  readonly isPaused: boolean;
  readonly awaitsApproval: boolean;
  /** As the catalog has it. Only the leader knows that the last look blocks a DELETED stream. */
  readonly isBlocked: boolean;
}

// ------------------------------------------------------------------------------- storage use and one stream

export interface Size {
  readonly objects: number;
  readonly bytes: number;
}

export interface SizePoint extends Size {
  readonly timeMs: number;
}

export interface GrowthPart {
  /** May be negative. */
  readonly bytes: number;
  readonly spanMs: number;
}

export interface Trend {
  /** Oldest first. */
  readonly history: readonly SizePoint[];
  /** Over about 7 and 30 days. Null: there was only one scan. */
  readonly week: GrowthPart | null;
  readonly month: GrowthPart | null;
}

export interface ScanPart {
  /** When the last scan ended. 0 = none has. */
  readonly endTimeMs: number;
  readonly isRunning: boolean;
  readonly isRegular: boolean;
  /** The time between regular scans. 0 = none, or not known. */
  readonly intervalMs: number;
  /** The scan that the sizes come from was not complete: they are a lower bound. */
  readonly isPartial: boolean;
  /** Why sizes are missing, old or incomplete; '' = they are not. */
  readonly problem: string;
}

export interface UsageOverview {
  readonly scan: ScanPart;
  /** Null: there are no results. */
  readonly totals: TotalsPart | null;
  /** The largest of the damaged streams. */
  readonly damaged: readonly Pick<StreamRow, 'tenant' | 'name' | 'incarnation'>[];
}

export interface TotalsPart extends Trend {
  /** Live, deleted, unknown and internal streams, and residue. */
  readonly stored: Size;
  readonly live: Size;
  /** Part of the live and the deleted streams. */
  readonly oldVersions: Size;
  readonly unknown: Size;
  /** The streams that Parseable keeps for itself. */
  readonly internal: Size;
  readonly residue: Size;
  readonly willFree: Size;
  /** The folders that no size includes. '' = none. */
  readonly uncounted: string;
  readonly damagedStreams: number;
  readonly uncheckedStreams: number;
  readonly partlyCheckedStreams: number;
}

/** A stream at the last scan, less what its purge has deleted since. */
export interface RowUsage extends Size {
  readonly week: GrowthPart | null;
  readonly isDamaged: boolean;
}

export interface SizedRow extends StreamRow {
  /** Null: the last scan has no size for it, or the leader does not answer. */
  readonly usage: RowUsage | null;
}

export interface SizedList extends StreamList {
  readonly streams: readonly SizedRow[];
}

export interface StreamDetails {
  /** Null: the catalog has forgotten it. Its receipts may remain. */
  readonly stream: StreamFacts | null;
  /** Null: no purge is pending, or the leader does not answer. */
  readonly purge: PurgeRow | null;
  /** Those of the name that still have data, oldest first. */
  readonly otherIncarnations: readonly StreamRow[];
  /** The list has reached its limit. */
  readonly hasMoreIncarnations: boolean;
  readonly scan: ScanPart;
  /** Null: the last scan has no size for it. */
  readonly usage: DetailedUsage | null;
  /** Of all incarnations of the name, newest first. */
  readonly receipts: readonly ReceiptRow[];
  /** Only the newest receipts of the cluster were searched. */
  readonly hasOlderReceipts: boolean;
}

export interface StreamFacts extends StreamRow {
  readonly labels: readonly (readonly [key: string, value: string])[];
  readonly createdBy: string;
  readonly deletedBy: string;
  /** For whom that principal has acted. '' = unknown. */
  readonly deleteNote: string;
  /** Null: no gateway has recorded events since the delete. */
  readonly lateEvents: { readonly latestTimeMs: number; readonly sender: string } | null;
  /** '' = it cannot be undeleted. */
  readonly undeleteCommand: string;
  /** '' = it waits for no approval. */
  readonly approveCommand: string;
  /** What a release will leave of its grace period. Null: it has no hold. */
  readonly graceLeftUnderHoldMs: number | null;
  readonly holds: readonly HoldFacts[];
  readonly pause: PauseFacts | null;
}

export interface DetailedUsage extends RowUsage, Trend {
  readonly oldVersions: Size;
  /** The writer's policy. Null: none was seen. */
  readonly retentionDays: number | null;
  /** What the scan did not compare, and why. '' = nothing. */
  readonly leftOut: string;
  readonly findings: readonly FindingRow[];
}

export interface FindingRow extends Size {
  readonly kind: string;
  readonly isDamage: boolean;
  readonly effect: string;
  readonly cause: string;
  readonly remedy: string;
  readonly days: readonly string[];
  readonly dayCount: number;
  /** The first of `objects`. */
  readonly files: readonly { readonly key: string; readonly rows: number | null; readonly note: string }[];
}
