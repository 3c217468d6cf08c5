/**
 * What the status page shows, as JSON: the messages of the API in the plain form that the client returns, and what the page adds
 * to them. Each document is complete, so that a viewer may miss any of them. All lists are bounded.
 *
 * A new field of the API reaches the browser without a change here. `limited-fields.test.ts` fails until somebody has decided
 * whether a viewer with limits may see it.
 *
 * The scripts in `browser/` are checked against these types. This file therefore imports only types.
 */
import type {
  Alarm,
  History,
  LeaderStatus,
  Member,
  MemberLink,
  MemberProgress,
  NodeStatus,
  Policy,
  Purge,
  PurgeReceipt,
  ScanState,
  Session,
  Stream,
  StreamUsage,
  UsageTotals,
} from '../../generated/plain-types.js';
import type { AlarmSeverity } from '../../shared/vocabulary/alarm-table.js';

export interface StatusDocument {
  /** The clock of the node that answers. */
  readonly timeMs: number;
  readonly clusterId: string;
  readonly node: Pick<NodeStatus, 'memberId' | 'version'>;
  /** Why the leader does not answer; '' = it does. */
  readonly leaderProblem: string;
  /** Undefined: the leader answers. */
  readonly leaderProblemTimeMs: number | undefined;
  /** The leader's view, or the last one that this node saw. Undefined: it has seen none since the first viewer came. */
  readonly leader: LeaderPart | undefined;
  readonly alarms: readonly AlarmRow[];
  readonly alarmsOmitted: number;
  readonly members: readonly MemberRow[];
  readonly history: PurgeHistory;
  /** As this node has applied them. Undefined: not read yet. */
  readonly guards: GuardsPart | undefined;
  /** When `guards` was read. 0 = not yet. */
  readonly guardsTimeMs: number;
  /** The viewer has limits: the lists leave out other streams, and the totals are those of the cluster. */
  readonly isLimited: boolean;
  /** Changes with the streams that the viewer may see. The page then drops what it has read. */
  readonly scope: string;
}

export interface LeaderPart extends Omit<LeaderStatus, 'alarms'> {
  /** When the leader gave this answer. */
  readonly asOfTimeMs: number;
  /** The first purges, the next one and blocked ones, in the order of their deadlines. */
  readonly pending: readonly Purge[];
  readonly hasMorePending: boolean;
  /** Those that delay purges come first. Undefined: the leader is new and does not know them yet. */
  readonly sessions: readonly SessionRow[] | undefined;
}

export interface SessionRow extends Session {
  /** The helper cannot use the node. */
  readonly isNodeDown: boolean;
}

/** The counts are complete. The lists have only the first entries. */
export interface GuardsPart {
  /** Of the catalog on this node. What the page asks for afterwards is at least this new. */
  readonly revision: number;
  /** Undefined: no policy is set. */
  readonly policy:
    | (Pick<Policy, 'minGracePeriodMs' | 'purgesPerHourMax'> & Partial<Pick<Policy, 'throwawayPrefixes'>>)
    | undefined;
  readonly heldStreams: number;
  readonly held: readonly Stream[];
  readonly areAllPurgesPaused: boolean;
  /** Streams with a pause of their own. */
  readonly pausedStreams: number;
  readonly paused: readonly Stream[];
  readonly awaitingApproval: number;
  readonly unapproved: readonly Stream[];
  /** Newest first. */
  readonly receipts: readonly ReceiptRow[];
}

export interface ReceiptRow extends PurgeReceipt {
  /** One sentence for each note in `mayRemain`. */
  readonly mayRemainTexts: readonly string[];
}

/** Members that report the same fault share one row. Its message names them all. */
export interface AlarmRow extends Alarm {
  readonly severity: AlarmSeverity;
  readonly title: string;
  readonly advice: string;
  /** The command to begin with. */
  readonly next: string;
}

export interface MemberRow extends Member {
  /** What the member says about itself, at `asOfTimeMs`. Undefined: it has not answered this node yet. */
  readonly status:
    | Pick<NodeStatus, 'role' | 'term' | 'version' | 'diskSyncP50Ms' | 'diskSyncP99Ms' | 'diskFreeBytes'>
    | undefined;
  readonly asOfTimeMs: number;
  /** Why it does not answer this node; '' = it does. */
  readonly problem: string;
  /** What the leader measures. Undefined: no leader answers. */
  readonly progress: MemberProgress | undefined;
  /** What this node measures. Undefined: it is this node. */
  readonly link: MemberLink | undefined;
}

export interface PurgeHistory {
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

// ---------------------------------------------------------------------------- what each viewer asks for itself

/** The answer to a search in the list of streams. */
export interface StreamList {
  readonly streams: readonly StreamRow[];
  /** Ask for the next page with it. '' = this is the last one. */
  readonly next: string;
  /** Names that were compared for this page. */
  readonly examined: number;
}

export interface StreamRow extends Stream {
  /** Undefined: the last scan has no size for it, or the leader does not answer. */
  readonly usage: StreamUsage | undefined;
}

export interface Usage {
  /** Undefined: the leader does not answer. */
  readonly scans: ScanState | undefined;
  /** Why sizes are missing, old or incomplete; '' = they are not. */
  readonly problem: string;
  /** Undefined: there are no results. */
  readonly totals: UsageTotals | undefined;
  /** The folders that no size includes. '' = none. */
  readonly uncounted: string;
  /** On the front page, the largest of the damaged streams. In the view of a stream, that stream, if the last scan has its size. */
  readonly streams: readonly StreamUsage[];
}

export interface StreamDetails {
  /** Undefined: the catalog has forgotten it. Its receipts may remain. */
  readonly stream: StreamFacts | undefined;
  /** Undefined: no purge is pending, or the leader does not answer. */
  readonly purge: Purge | undefined;
  /** Those of the name that still have data, oldest first. */
  readonly otherIncarnations: readonly Stream[];
  /** The list has reached its limit. */
  readonly hasMoreIncarnations: boolean;
  readonly usage: Usage;
  /** Who has decided what about this incarnation. Undefined: it has expired, or the cluster keeps no histories yet. */
  readonly history: History | undefined;
  /** Of all incarnations of the name, newest first. */
  readonly receipts: readonly ReceiptRow[];
  /** Only the newest receipts of the cluster were searched. */
  readonly hasOlderReceipts: boolean;
}

export interface StreamFacts extends Stream {
  /** '' = it cannot be undeleted. */
  readonly undeleteCommand: string;
  /** What a release will leave of its grace period. Undefined: it has no hold. */
  readonly graceLeftUnderHoldMs: number | undefined;
}
