/**
 * What the status page shows about storage use and about one stream, as JSON. Unlike the status, each viewer asks for it, and gets
 * only what is within its limits. The conventions are those of `status-document.ts`.
 */
import type { HoldRow, ReceiptRow, StreamList, StreamRow } from './status-document.js';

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
  readonly live: Size;
  /** Part of the live and the deleted streams. */
  readonly oldVersions: Size;
  readonly unknown: Size;
  /** The streams that Parseable keeps for itself. */
  readonly internal: Size;
  readonly residue: Size;
  readonly willFree: Size;
  readonly damagedStreams: number;
}

/** A stream at the last scan. */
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
  readonly hold: Pick<HoldRow, 'reason' | 'heldBy' | 'holdTimeMs'> | null;
}

export interface DetailedUsage extends RowUsage, Trend {
  readonly oldVersions: Size;
  /** The writer's policy. Null: none was seen. */
  readonly retentionDays: number | null;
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
