/** Notes what the leader's requests show about its backup location, for `status` and `doctor`. It sends no request of its own. */
import { isStoreError } from '../objectstore/object-store.js';
import type { Clock } from '../../shared/clock.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import { clusterOf, savedAtMs } from './backup-names.js';
import type { BackupPlace } from './backup-place.js';

/** Between two leaders. A later name comes from a wrong clock. */
const CLOCK_ERROR_MS = MINUTE_MS;

export interface BackupStatus {
  /** When the cluster's newest scheduled backup began, whichever leader saved it. Undefined: none was seen. */
  readonly lastBackupMs: number | undefined;
  /** The store retains the backups, so removing one frees nothing. */
  readonly isLocked: boolean;
}

export interface WatchedPlace extends BackupPlace {
  status(clock: Pick<Clock, 'wallMs'>): BackupStatus;
}

export function watchedPlace(place: BackupPlace): WatchedPlace {
  let timesMs: readonly number[] = [];
  let lastSaved: string | undefined;
  // Object Lock lets a delete succeed, but shows in a read. Other locks show only in a refused delete.
  let isRetained = false;
  let isRemovalRefused = false;
  return {
    description: place.description,
    status: (clock) => ({
      lastBackupMs: timesMs.findLast((atMs) => atMs <= clock.wallMs() + CLOCK_ERROR_MS),
      isLocked: isRetained || isRemovalRefused,
    }),
    async list(clusterId) {
      const names = await place.list(clusterId);
      if (clusterId !== undefined)
        timesMs = names
          .flatMap((name) => (clusterOf(name) === clusterId ? (savedAtMs(name) ?? []) : []))
          .sort((a, b) => a - b);
      return names;
    },
    async save(name, content, signal) {
      await place.save(name, content, signal);
      if (savedAtMs(name) !== undefined) lastSaved = name;
    },
    read: (name, onOpen) =>
      place.read(name, (sizeBytes, hasRetention) => {
        // An old backup shows the bucket's settings of its own time.
        if (name === lastSaved) isRetained = hasRetention === true;
        onOpen?.(sizeBytes, hasRetention);
      }),
    async remove(clearance) {
      try {
        await place.remove(clearance);
        isRemovalRefused = false;
      } catch (error) {
        isRemovalRefused ||= isStoreError(error, 'OBJECT_LOCKED');
        throw error;
      }
    },
    close: () => place.close(),
  };
}
