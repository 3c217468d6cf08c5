/** Keys of Sexton itself. A stream's prefix never begins with a dot (C6), so they belong to no stream. */

/** Names the cluster that may delete in this bucket (P9). */
export const OWNERSHIP_MARKER_KEY = '.sexton/owner.json';

/** Below it are objects that exist only for a moment, to find out what the store supports or allows. */
export const SCRATCH_PREFIX = '.sexton/probe/';
/** A scratch object of this age belongs to a probe that died. */
export const SCRATCH_STALE_MS = 10 * 60 * 1000;
