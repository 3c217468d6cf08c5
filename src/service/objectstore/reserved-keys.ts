/** Keys of Sexton itself. A stream's prefix never begins with a dot (C6), so they belong to no stream. A key that Sexton reads must also be in `access-policy.ts`. */
import { MINUTE_MS } from '../../shared/time-units.js';

/** Names the cluster that may delete in this bucket (P9). */
export const OWNERSHIP_MARKER_KEY = '.sexton/owner.json';

/** Below these are the results of the last scan, and the damage that operators have acknowledged. */
export const SCAN_PREFIX = '.sexton/scan/';
export const ACKNOWLEDGED_PREFIX = '.sexton/acknowledged/';

/** Below it are the scheduled backups, unless `--backup-to` names another location. */
export const BACKUP_PREFIX = '.sexton/backups/';

/** Below it are objects that exist only for a moment, to find out what the store supports or allows. */
export const SCRATCH_PREFIX = '.sexton/probe/';
/** A probe leaves it where the store retains scratch objects. Later probes then store nothing, so that the objects do not pile up. */
export const LOCK_NOTE_KEY = `${SCRATCH_PREFIX}locked`;
/** A scratch object of this age belongs to a probe that died. */
export const SCRATCH_STALE_MS = 10 * MINUTE_MS;
