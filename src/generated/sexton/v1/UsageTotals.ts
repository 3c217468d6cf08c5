// Original file: proto/sexton/v1/usage.proto

import type { StoredAmount as _sexton_v1_StoredAmount, StoredAmount__Output as _sexton_v1_StoredAmount__Output } from '../../sexton/v1/StoredAmount.js';
import type { Amount as _sexton_v1_Amount, Amount__Output as _sexton_v1_Amount__Output } from '../../sexton/v1/Amount.js';
import type { UsagePoint as _sexton_v1_UsagePoint, UsagePoint__Output as _sexton_v1_UsagePoint__Output } from '../../sexton/v1/UsagePoint.js';
import type { Growth as _sexton_v1_Growth, Growth__Output as _sexton_v1_Growth__Output } from '../../sexton/v1/Growth.js';
import type { Long } from '@grpc/proto-loader';

/**
 * Totals of the whole bucket. For one tenant, and for a principal with limits, they include only
 * the streams that ListUsage lists, and the prefixes in their folders.
 */
export interface UsageTotals {
  /**
   * Streams that were ACTIVE at the scan.
   */
  'live'?: (_sexton_v1_StoredAmount | null);
  /**
   * Streams that were DELETED or PURGING at the scan.
   */
  'deleted'?: (_sexton_v1_StoredAmount | null);
  /**
   * Complete streams that the catalog does not know, other than `internal`.
   */
  'unknown'?: (_sexton_v1_Amount | null);
  /**
   * Leftovers, as AuditStorage finds them. An unfinished upload counts as an object without bytes.
   */
  'residue'?: (_sexton_v1_Amount | null);
  /**
   * Streams of the catalog that have objects.
   */
  'streamCount'?: (number | string | Long);
  'damagedStreams'?: (number | string | Long);
  /**
   * What the purges of the streams that are DELETED or PURGING now have yet to delete.
   */
  'willFree'?: (_sexton_v1_Amount | null);
  /**
   * What all purges have deleted. Absent unless the totals are those of the whole bucket; see
   * ListReceipts.
   */
  'freed'?: (_sexton_v1_Amount | null);
  /**
   * Oldest first. Points thin out with age. For the whole bucket: the first four fields together.
   * Otherwise: the streams alone.
   */
  'history'?: (_sexton_v1_UsagePoint)[];
  /**
   * Absent: the history has only one point.
   */
  'growthWeek'?: (_sexton_v1_Growth | null);
  'growthMonth'?: (_sexton_v1_Growth | null);
  /**
   * The streams that Parseable keeps for itself, such as `pstats`. They are never adopted.
   */
  'internal'?: (_sexton_v1_Amount | null);
  /**
   * Streams with damage that was acknowledged. It does not count in `damaged_streams`.
   */
  'acknowledgedStreams'?: (number | string | Long);
  /**
   * Streams with the finding OVERSIZED_METADATA. Damage beyond the limit is not found.
   */
  'oversizedStreams'?: (number | string | Long);
}

/**
 * Totals of the whole bucket. For one tenant, and for a principal with limits, they include only
 * the streams that ListUsage lists, and the prefixes in their folders.
 */
export interface UsageTotals__Output {
  /**
   * Streams that were ACTIVE at the scan.
   */
  'live': (_sexton_v1_StoredAmount__Output | null);
  /**
   * Streams that were DELETED or PURGING at the scan.
   */
  'deleted': (_sexton_v1_StoredAmount__Output | null);
  /**
   * Complete streams that the catalog does not know, other than `internal`.
   */
  'unknown': (_sexton_v1_Amount__Output | null);
  /**
   * Leftovers, as AuditStorage finds them. An unfinished upload counts as an object without bytes.
   */
  'residue': (_sexton_v1_Amount__Output | null);
  /**
   * Streams of the catalog that have objects.
   */
  'streamCount': (number);
  'damagedStreams': (number);
  /**
   * What the purges of the streams that are DELETED or PURGING now have yet to delete.
   */
  'willFree': (_sexton_v1_Amount__Output | null);
  /**
   * What all purges have deleted. Absent unless the totals are those of the whole bucket; see
   * ListReceipts.
   */
  'freed': (_sexton_v1_Amount__Output | null);
  /**
   * Oldest first. Points thin out with age. For the whole bucket: the first four fields together.
   * Otherwise: the streams alone.
   */
  'history': (_sexton_v1_UsagePoint__Output)[];
  /**
   * Absent: the history has only one point.
   */
  'growthWeek': (_sexton_v1_Growth__Output | null);
  'growthMonth': (_sexton_v1_Growth__Output | null);
  /**
   * The streams that Parseable keeps for itself, such as `pstats`. They are never adopted.
   */
  'internal': (_sexton_v1_Amount__Output | null);
  /**
   * Streams with damage that was acknowledged. It does not count in `damaged_streams`.
   */
  'acknowledgedStreams': (number);
  /**
   * Streams with the finding OVERSIZED_METADATA. Damage beyond the limit is not found.
   */
  'oversizedStreams': (number);
}
