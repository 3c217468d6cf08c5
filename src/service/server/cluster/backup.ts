/**
 * Backup: sends a snapshot of the catalog of this node. The snapshot is sent no faster than the caller reads, so that memory
 * stays bounded. While a snapshot is open, LevelDB cannot compact old records. Therefore the number of concurrent backups and
 * their duration are limited.
 */
import { onlineBackup } from '../../backup/backup-frames.js';
import type { ClusterApi } from '../../node/api/cluster-api.js';
import type { RequestOf, ResponseOf } from '../../../rpc/methods.js';
import type { Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import { HOUR_MS, MINUTE_MS } from '../../../shared/time-units.js';
import type { StreamScope } from '../grpc/calls.js';

/** Per node. */
const AT_ONCE_MAX = 2;
const RETRY_AFTER_MS = 10_000;
/** Enough for more than three gigabytes at 1 MB/s. */
const DURATION_MS_MAX = HOUR_MS;

export class BackupRunner {
  readonly #cluster: ClusterApi;
  readonly #clock: Clock;
  #running = 0;

  constructor(cluster: ClusterApi, clock: Clock) {
    this.#cluster = cluster;
    this.#clock = clock;
  }

  /** Rejects with TOO_MANY_REQUESTS, and with NO_LEADER unless `allowLocal` is set. */
  async serve(
    { allowLocal }: RequestOf<'Backup'>,
    { call, signal, writer }: StreamScope<ResponseOf<'Backup'>>,
  ): Promise<void> {
    if (this.#running >= AT_ONCE_MAX) {
      const text = `this node already sends ${AT_ONCE_MAX} backups; wait until one ends, or use another node`;
      throw new SextonError('TOO_MANY_REQUESTS', text, { retryAfterMs: RETRY_AFTER_MS });
    }
    this.#running++;
    try {
      const clock = this.#clock;
      const endMs = clock.monotonicMs() + DURATION_MS_MAX;
      for await (const frame of onlineBackup(this.#cluster, clock, allowLocal ? undefined : call)) {
        if (clock.monotonicMs() > endMs)
          throw new SextonError(
            'DEADLINE_EXCEEDED',
            `the backup took longer than ${DURATION_MS_MAX / MINUTE_MS} minutes`,
          );
        // The frames are also the stored format, which must not gain the fields that the API adds to a member.
        await writer.write(frame as ResponseOf<'Backup'>, signal);
      }
    } finally {
      this.#running--;
    }
  }
}
