/** Storage use, as the leader's last scan of the bucket found it. */
import type { Amount, CheckFinding, StoredAmount } from './checks.js';
import type { StreamState } from './streams.js';

/** What the leader knows about its scans. For a principal with limits, the numbers of objects are 0. */
export interface ScanState {
  /** The time between regular scans. Undefined: they are switched off. */
  readonly intervalMs: number | undefined;
  /** The leader is new, and has not read the stored results yet. Ask again in a moment. */
  readonly loading: boolean;
  /** The scan that the results come from. Undefined: none has ended. */
  readonly last: FinishedScan | undefined;
  readonly running: RunningScan | undefined;
  /** Undefined: a scan runs, or none is planned. */
  readonly nextTimeMs: number | undefined;
  /** Scans in a row that have failed or were incomplete, and why the last of them did. */
  readonly failureCount: number;
  readonly lastFailure: string;
  /** Why results cannot be kept in the bucket; '' = they can. */
  readonly storeProblem: string;
}

/** A scan that has ended. */
export interface FinishedScan {
  /** Counts the scans of the bucket. */
  readonly number: number;
  readonly startTimeMs: number | undefined;
  readonly endTimeMs: number | undefined;
  /** '' = every listing and every read has succeeded. */
  readonly incompleteReason: string;
  readonly objectsListed: number;
}

/** A scan that has not ended. */
export interface RunningScan {
  readonly number: number;
  readonly startTimeMs: number | undefined;
  readonly objectsListed: number;
  /** What the last scan listed. Undefined: not known. */
  readonly objectsExpected: number | undefined;
}

/** The size that one scan found. */
export interface UsagePoint extends Amount {
  readonly timeMs: number;
}

/** The difference between two scans. The counts may be negative. */
export interface Growth extends Amount {
  /** The time between the two scans. A young history has less than 7 or 30 days. */
  readonly spanMs: number;
}

/** A size over time. */
export interface UsageTrend {
  /** Oldest first. Points thin out with age. For a stream it is empty without `includeDetails`. */
  readonly history: readonly UsagePoint[];
  /** Over about 7 and 30 days. Undefined: there was only one scan. */
  readonly growthWeek: Growth | undefined;
  readonly growthMonth: Growth | undefined;
}

/** Totals of the bucket. For one tenant, and for a principal with limits, they include only those streams and their folders. */
export interface UsageTotals extends UsageTrend {
  /** Streams that were ACTIVE at the scan. */
  readonly live: StoredAmount;
  /** Streams that were DELETED or PURGING at the scan. */
  readonly deleted: StoredAmount;
  /** Complete streams that the catalog does not know. */
  readonly unknown: Amount;
  /** The streams that Parseable keeps for itself, such as `pstats`. They do not count as unknown. */
  readonly internal: Amount;
  /** Residue, as an audit finds them. */
  readonly residue: Amount;
  /** Streams of the catalog that have objects. */
  readonly streamCount: number;
  readonly damagedStreams: number;
  /** Streams with damage that was acknowledged. It does not count in `damagedStreams`. */
  readonly acknowledgedStreams: number;
  /** Streams with the finding OVERSIZED_METADATA. Damage beyond the limit is not found. */
  readonly oversizedStreams: number;
  /** What the purges of the streams that are DELETED or PURGING now have yet to delete. */
  readonly willFree: Amount;
  /** What all purges have deleted. Undefined unless the totals are those of the whole bucket. */
  readonly freed: Amount | undefined;
}

/** What the last scan found in one stream. */
export interface StreamUsage extends UsageTrend {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: number;
  readonly prefix: string;
  /** The state now, not at the scan. */
  readonly state: StreamState;
  /** When it was listed. This is from an earlier scan if the last one could not list it. */
  readonly scanTimeMs: number | undefined;
  readonly stored: StoredAmount;
  /** It has a finding of the severity DAMAGE. */
  readonly damaged: boolean;
  /** The writer's retention policy that a scan saw last. Undefined: none. */
  readonly retentionDays: number | undefined;
  /** Only with `includeDetails`. */
  readonly findings: readonly CheckFinding[];
}

/** One page of streams, with the totals and the state of the scans. */
export interface UsagePage {
  readonly scans: ScanState;
  /** Only on the first page. Undefined: there are no results yet. */
  readonly totals: UsageTotals | undefined;
  /** A stream is missing if it was empty at the last scan, or did not exist. */
  readonly streams: readonly StreamUsage[];
  /** '' = the last page. */
  readonly nextPageToken: string;
}
