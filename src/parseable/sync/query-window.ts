/**
 * The time window in which a query node may be asked to forget a stream. An ingest node is asked again by the same rules,
 * because it must not drop events of the next incarnation. Pure.
 *
 * A query node forgets a stream only by the delete that its users call. That delete also removes every object below the
 * stream's prefix from the bucket, and the node derives the prefix from the name. Before PURGED it would delete too
 * early, because a stream in its grace period can still be undeleted. Once another incarnation may own the prefix, it could
 * delete the objects of that incarnation. Between these two moments the prefix is proved empty, and the catalog gives it to no
 * stream. Only then does the delete free the node's memory, staging area and hot tier without removing anything else.
 *
 * - A query node receives no delete before its stream is PURGED.
 * - No delete is sent so late that it could still be running when another incarnation may own the prefix. The cluster's
 *   time decides this, because the catalog compares `reusable_after` with that time: a helper whose own clock was hours
 *   behind would ask too late. Right before each request a linearizable read returns the time, and whether this incarnation is
 *   still the latest one of the name.
 * - After the window, a query node that still holds the stream is asked only if the bucket has no metadata of the
 *   stream, and no other stream owns a part of the prefix. Otherwise a stale entry and hot-tier files would stay
 *   until the node restarts. First the catalog must confirm that this incarnation is the latest one and still PURGED.
 *
 * No rule covers a stream that a client creates again in Parseable between that check and the request.
 */

/** Covers the difference between the time that one member reports and the time that the leader stamps. */
const CLUSTER_TIME_MARGIN_MS = 5_000;

export interface QueryWindow {
  /** On the monotonic clock. */
  readonly nowMs: number;
  /** As a node of the cluster reported it. Undefined: it did not know the time. */
  readonly clusterTimeMs: number | undefined;
  /** At most so much time has passed since that report. */
  readonly reportAgeMs: number;
  /** In the cluster's time. */
  readonly reusableAfterMs: number;
  readonly callTimeoutMs: number;
}

/**
 * The latest monotonic time at which a request may start. At or before `nowMs`: the window is over. Without the
 * cluster's time there is no window; the node is then checked for a stale entry.
 */
export function queryWindowEndMs(window: QueryWindow): number {
  const { nowMs, clusterTimeMs, reportAgeMs, reusableAfterMs, callTimeoutMs } = window;
  if (clusterTimeMs === undefined) return -Infinity;
  const leftMs = reusableAfterMs - (clusterTimeMs + reportAgeMs);
  return nowMs + leftMs - callTimeoutMs - CLUSTER_TIME_MARGIN_MS;
}
