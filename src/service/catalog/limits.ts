/**
 * All limits of the catalog.
 *
 * The limits on fields are part of the replicated format. Apply checks them again, and all members must agree on a refusal (C3).
 * A cluster of mixed versions therefore stays consistent only if the versions have the same limits. To widen a limit, add a new
 * command version; do not change the number.
 */
import { DAY_MS, HOUR_MS, SECOND_MS } from '../../shared/time-units.js';

/** Bytes of UTF-8. */
export const NAME_BYTES_MAX = 255;
export const TENANT_CHARACTERS_MAX = 36;

/** Bytes of UTF-8. S3 keys have at most 1,024 bytes, so 124 remain for the names of the objects. */
export const PREFIX_BYTES_MAX = 900;
/** Each segment costs apply one point read and one write (C1). */
export const PREFIX_SEGMENTS_MAX = 16;

export const LABELS_MAX = 64;
export const LABEL_KEY_BYTES_MAX = 63;
export const LABEL_VALUE_BYTES_MAX = 255;
/** All keys and values together. */
export const LABELS_BYTES_MAX = 8 * 1024;

/** Ten years of 365 days. */
export const GRACE_PERIOD_MS_MAX = 10 * 365 * DAY_MS;
/** 9999-12-31T23:59:59.999Z: the last time that google.protobuf.Timestamp can represent. */
export const TIME_MS_MAX = 253_402_300_799_999;

export const LAST_ERROR_BYTES_MAX = 1024;

/** OPEN sessions. Below the level of `expiredSessionLimit`, the EXPIRED ones count too. The leader holds all of them in memory. */
export const SESSIONS_MAX = 10_000;
/**
 * With this many EXPIRED sessions, no new one opens. It has room for 100 crashes a second with the library's upload deadline. The open
 * ones still expire, and none is dropped early, because each delays purges until its last upload is past its deadline (P3).
 */
export const EXPIRED_SESSIONS_MAX = 70_000;
/** Limit on the streams that one session report may name as loaded again by their node. A holder with more reports a lower revision. */
export const TAKEN_UP_MAX = 1_000;
/** Limit on the emptied streams that one session report may answer for. */
export const CONFIRMATIONS_MAX = 10_000;
/** Bytes of UTF-8. */
export const NODE_ID_BYTES_MAX = 255;
/** Tenants, and name prefixes, in the scope of a session. */
export const SCOPE_ENTRIES_MAX = 1_000;
export const SESSION_TTL_MS_MIN = 5 * SECOND_MS;
export const SESSION_TTL_MS_MAX = HOUR_MS;
export const UPLOAD_DEADLINE_MS_MIN = SECOND_MS;
export const UPLOAD_DEADLINE_MS_MAX = HOUR_MS;

/** A request id is remembered for at least this long in committed time, unless REQUESTS_MAX is reached first. */
export const REQUEST_RETENTION_MS = HOUR_MS;
/** Hard limit on remembered request ids. Beyond it the oldest is forgotten, whatever its age. */
export const REQUESTS_MAX = 200_000;
/** One entry adds at most one request, so forgetting two per entry always catches up. */
export const REQUESTS_EVICTED_PER_ENTRY_MAX = 2;

/** Events of this many most recent log indexes are kept. One entry creates at most one event. */
export const EVENT_HISTORY_ENTRIES = 100_000;
/** Each entry advances one index, and sometimes one more for an entry of the Raft core. Two therefore always catch up. */
export const EVENTS_TRIMMED_PER_ENTRY_MAX = 2;

/** Of a hold or a pause, in bytes of UTF-8. */
export const REASON_BYTES_MAX = 1024;
/** Holds on one incarnation. Together they are about as large as its labels may be. */
export const HOLDS_MAX = 10;
/** In the history of one incarnation, and in that of the cluster. */
export const DECISIONS_MAX = 100;
/** Principals that are counted by name for each alarm of the guards. */
export const COUNTED_PRINCIPALS_MAX = 32;

export const RECEIPT_RETENTION_MS_DEFAULT = 400 * DAY_MS;
export const RECEIPT_RETENTION_MS_MIN = DAY_MS;
export const RECEIPT_RETENTION_MS_MAX = 10 * 365 * DAY_MS;
/** Beyond it the oldest receipt is removed, whatever its age. It has room for 100 purges an hour over 400 days. */
export const RECEIPTS_MAX = 1_000_000;
/** Nodes that are remembered for receipts, see `purges/given-up-nodes.ts`. Beyond it, the one with the oldest change is dropped. */
export const REPRESENTED_NODES_MAX = 1_000;
/** More than the one receipt that a purge adds, so that removal catches up. */
export const RECEIPTS_EVICTED_PER_PURGE_MAX = 4;

/** Saturates. A total beyond nine petabytes must not stop every node. */
export function add(total: number, increment: number): number {
  return Math.min(Number.MAX_SAFE_INTEGER, total + increment);
}
