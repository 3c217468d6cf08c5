/**
 * P10: after a restore, a stream that is DELETED in the backup may have been undeleted and used since, or purged early by an admin and
 * created again. Objects from after its delete are the only trace of that. The check runs before the point of no return: the stream
 * can still be undeleted then, and no node has been asked to forget it.
 *
 * A deleted stream that the writer keeps for itself must be undeleted too, and waits at the same place.
 *
 * Nothing is committed about the result. A new leader checks again.
 */
import { SKEW_MS } from '../../bucket-layout/incarnation-of-metadata.js';
import { internalPrefixNote } from '../../bucket-layout/layouts.js';
import { mayHaveLostUndelete } from '../../catalog/cluster/after-restore.js';
import { tombstoneOf } from '../../catalog/streams/milestones.js';
import type { Incarnation, StreamRecord } from '../../catalog/types.js';
import { streamArgument } from '../command-text.js';
import { storeOffsetMs, type PurgeEnvironment } from '../environment.js';
import { cutText, PurgeFailure } from '../failure.js';
import { assertNotHidden } from '../pass/hidden-prefix.js';
import { internalStreamNote } from '../pass/internal-stream.js';
import { listObjects, listUploads } from '../pass/listing.js';
import type { PrefixDeletion } from '../pass/prefix-deletion.js';
import type { SuspectedUndelete } from '../purge-status.js';

export class UndeleteDetector {
  readonly #env: PurgeEnvironment;
  /** At most one entry for each tombstone in the backup. */
  readonly #failed = new Map<Incarnation, SuspectedUndelete>();

  constructor(env: PurgeEnvironment) {
    this.#env = env;
  }

  get failed(): ReadonlyMap<Incarnation, SuspectedUndelete> {
    return this.#failed;
  }

  isNeeded(stream: StreamRecord): boolean {
    const mayBeInternal = stream.state === 'DELETED' && internalPrefixNote(stream.prefix) !== undefined;
    return mayBeInternal || this.#mayBeRevived(stream);
  }

  #mayBeRevived(stream: StreamRecord): boolean {
    return !stream.purge.discardNewWrites && mayHaveLostUndelete(stream, this.#env.cluster.lostRevisions());
  }

  /** Call it when the record has changed. The next check is then due at once. */
  forget(incarnation: Incarnation): void {
    this.#failed.delete(incarnation);
  }

  /** Undefined: the stream may pass the point of no return. Throws PurgeStopped. */
  async run(deletion: PrefixDeletion): Promise<PurgeFailure | undefined> {
    try {
      await assertNotInternal(deletion);
      if (this.#mayBeRevived(deletion.stream)) await assertUnusedSinceDelete(deletion);
      this.forget(deletion.stream.incarnation);
      return undefined;
    } catch (error) {
      if (!(error instanceof PurgeFailure)) throw error;
      this.#note(deletion.stream.incarnation, error);
      return error;
    }
  }

  #note(incarnation: Incarnation, { outcome, blockedReason, message }: PurgeFailure): void {
    const { cluster, clock, options, logger } = this.#env;
    // An operator may have decided while the listing ran.
    const stream = cluster.stream(incarnation);
    if (stream === undefined || !this.isNeeded(stream)) return;
    const failedTimeMs = Math.ceil(clock.wallMs());
    const waitMs = outcome === 'blocked' ? options.blockedBackoffMaxMs : options.transientBackoffMaxMs;
    const nextTryTimeMs = failedTimeMs + waitMs;
    this.#failed.set(incarnation, {
      blockedReason,
      lastError: cutText(message),
      failedTimeMs,
      nextTryTimeMs,
    });
    const facts = { incarnation, tenant: stream.tenant, stream: stream.name, err: message };
    if (outcome === 'blocked')
      logger.warn({ event: 'purge.blocked', ...facts }, 'purge blocked, an operator must act');
    else logger.warn({ event: 'purge.retrying', ...facts }, 'purge failed, will retry');
  }
}

async function assertNotInternal(deletion: PrefixDeletion): Promise<void> {
  const note = await internalStreamNote(deletion);
  if (note === undefined) return;
  const target = `${streamArgument(deletion.stream)} --incarnation ${deletion.stream.incarnation}`;
  throw new PurgeFailure('METADATA_UNCLEAR', `run \`sexton stream undelete ${target}\`: ${note}`);
}

async function assertUnusedSinceDelete(deletion: PrefixDeletion): Promise<void> {
  const { env, stream } = deletion;
  await assertNotHidden(deletion);
  const afterMs = tombstoneOf(stream).deleteTimeMs + SKEW_MS + storeOffsetMs(env);
  const key = await newerKey(deletion, afterMs);
  if (key === undefined) return;
  const target = `${streamArgument(stream)} --incarnation ${stream.incarnation}`;
  throw new PurgeFailure(
    'STREAM_REBORN',
    `keep the stream with \`sexton stream undelete ${target}\`, or purge all of it with ` +
      `\`sexton purge retry ${target} --discard-new-writes\`. It may have been undeleted, or purged and created again, ` +
      `after the backup from which this cluster was restored: ${JSON.stringify(key)} was written after the delete`,
  );
}

/** An object or an unfinished upload from after `afterMs`, by the store's clock. */
async function newerKey(deletion: PrefixDeletion, afterMs: number): Promise<string | undefined> {
  for await (const objects of listObjects(deletion, deletion.stream.prefix)) {
    const newer = objects.find(({ lastModifiedMs }) => lastModifiedMs > afterMs);
    if (newer !== undefined) return newer.key;
  }
  if (!deletion.env.capabilities().multipartUploads) return undefined;
  for await (const uploads of listUploads(deletion)) {
    const newer = uploads.find(
      ({ initiatedMs, isAgeUnknown = false }) => !isAgeUnknown && initiatedMs > afterMs,
    );
    if (newer !== undefined) return newer.key;
  }
  return undefined;
}
