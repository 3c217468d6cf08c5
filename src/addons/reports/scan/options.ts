/** The settings of the scan, what it depends on, and all its limits. */
import type { AuditCatalog } from '../../../service/audit/catalog-port.js';
import type { CatalogSummary, Incarnation, StreamRecord } from '../../../service/catalog/types.js';
import type { CheckBudget } from '../check/budget.js';
import type { ReadAhead } from '../check/read-ahead.js';
import type { Capabilities, ObjectReader, ObjectStore } from '../../../service/objectstore/object-store.js';
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import type { Random } from '../../../shared/random.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../shared/time-units.js';

export interface ScanSettings {
  /** Time between the beginnings of two scans. Undefined: only on request. */
  readonly everyMs: number | undefined;
  /** 0 = no limit. */
  readonly requestsPerSecondMax: number;
}

export interface ScanLimits {
  /** Streams with an entry and a history of their own. The others are only in the totals. */
  readonly streamsMax: number;
  /** Findings in streams, for each severity. */
  readonly findingsMax: number;
  /** The files and days that such a finding names. */
  readonly sampleMax: number;
  /** Days that the memos of all streams remember as checked. Every scan reads the manifests of the others. */
  readonly memoDaysMax: number;
  /** Findings of the audit. */
  readonly prefixFindingsMax: number;
  /** Younger objects are no residue: a sweep may still remove them. */
  readonly residueAgeMs: number;
  /** Younger files are not judged. It is longer than for a check on request, because nobody watches. */
  readonly settleMs: number;
  /** Top-level prefixes that are scanned in parallel, and streams in all of them that are checked in parallel. */
  readonly prefixesAtOnce: number;
  /** The next three are at most `everyMs`. A new leader waits this long before it begins a scan. */
  readonly startDelayMs: number;
  /** The same for a scan that an earlier leader has begun. */
  readonly resumeDelayMs: number;
  /** The least time between two writes of the position. */
  readonly checkpointEveryMs: number;
}

export const SCAN_LIMITS: ScanLimits = {
  streamsMax: 10_000,
  findingsMax: 2_000,
  sampleMax: 5,
  memoDaysMax: 300_000,
  prefixFindingsMax: 100,
  residueAgeMs: DAY_MS,
  settleMs: HOUR_MS,
  prefixesAtOnce: 8,
  startDelayMs: 5 * MINUTE_MS,
  resumeDelayMs: 30_000,
  checkpointEveryMs: MINUTE_MS,
};

/** What the scan needs from the node that leads, for one term. */
export interface ScanCluster {
  readonly clusterId: string;
  readonly term: number;
  /** As applied here. Undefined: the stream is forgotten. */
  stream(incarnation: Incarnation): StreamRecord | undefined;
  /** The stream that owns exactly this prefix, or has owned it last. */
  ownerOf(prefix: string): StreamRecord | undefined;
  summary(): Pick<CatalogSummary, 'bucketId'>;
  /** Returns a function that ends the calls. */
  onStreamChanged(listener: (stream: StreamRecord | undefined) => void): () => void;
  /** Resolves only if this node still led after the call began. */
  confirmLeadership(): Promise<void>;
}

export interface ScanMetrics {
  scanEnded(outcome: 'complete' | 'incomplete' | 'failed'): void;
}

/** The streams with which a scan compares the bucket. */
export interface StreamList extends AuditCatalog {
  /** Undefined: the stream is forgotten. */
  stream(incarnation: Incarnation): StreamRecord | undefined;
}

/** All that one scan needs. It only reads, and knows nothing of members, terms or schedules. */
export interface BucketScanDeps {
  readonly store: ObjectReader;
  readonly catalog: StreamList;
  /** A bucket with the marker of another cluster is refused. Undefined: the scan is not that of a cluster. */
  readonly clusterId: string | undefined;
  readonly budget: CheckBudget;
  /** Absent: each stream is listed page by page, which needs fewer requests and less memory. */
  readonly readAhead?: ReadAhead;
  readonly settings: Pick<ScanSettings, 'requestsPerSecondMax'>;
  readonly limits: ScanLimits;
  /** The leader follows each suspension of a retention, and has an alarm for it that ends in time. Absent: it does not. */
  readonly watchesRetentions?: () => boolean;
  /** Awaited between pieces of work of a few milliseconds, so that writes come first. */
  readonly takeTurn: () => Promise<void>;
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
}

/** What a leader needs for its scans. The signal fires when it stops leading. */
export interface ScanDeps extends Omit<BucketScanDeps, 'catalog' | 'clusterId'> {
  readonly store: ObjectStore;
  readonly settings: ScanSettings;
  readonly cluster: ScanCluster;
  readonly clusterUid: () => string | undefined;
  readonly catalog: AuditCatalog;
  /** From the purger's probe. Undefined: none has succeeded yet. */
  readonly capabilities: () => Pick<Capabilities, 'versioning' | 'deleteBatchMax'> | undefined;
  readonly logger: Logger;
  readonly metrics: ScanMetrics;
}

const ITEMS_PER_TURN = 200;

/** Calls `visit` for each item, and lets other work run in between. Rejects with the signal's reason. */
export async function forEachInTurns<T>(
  { takeTurn, signal }: Pick<ScanDeps, 'takeTurn' | 'signal'>,
  items: Iterable<T>,
  visit: (item: T) => void,
): Promise<void> {
  let count = 0;
  for (const item of items) {
    if (++count % ITEMS_PER_TURN === 0) await takeTurn();
    signal.throwIfAborted();
    visit(item);
  }
}
