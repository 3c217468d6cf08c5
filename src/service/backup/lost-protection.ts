/**
 * P10: which protections does this catalog lack? The choice of a backup and the blockers of a recovery both ask {@link isLacking}.
 * Revisions cannot answer that, because they repeat after a rollback, and mean nothing in a new catalog.
 */
import { isDeepStrictEqual } from 'node:util';
import { isPausedInRecovery, recoveryPhaseOf } from '../catalog/cluster/recovery.js';
import { GUARDS, readGuards } from '../catalog/guards/state.js';
import { draftOf, readDecision, readHistory, revisionsOf } from '../catalog/history/stored.js';
import { KEY_SPACE } from '../catalog/keys.js';
import { readCurrent, readMeta } from '../catalog/queries.js';
import { type CatalogMeta, decodeStream } from '../catalog/record-codec.js';
import { readPrefix } from '../catalog/streams/ownership.js';
import type { CatalogReader, StreamRecord } from '../catalog/types.js';
import { fromPrintable } from '../../shared/text.js';
import type { CatalogRecord } from '../storage/snapshot/chunk.js';
import {
  type HoldOrPause,
  holdsAndPauseOf,
  pauseProtections,
  policyProtection,
  type PolicyRules,
  protectedStream,
  type ProtectedStream,
  type Protection,
  rulesOf,
  wholePolicy,
} from './protections.js';

/** What one record of a backup protects. `meta`: of that backup. Throws DecodeError. */
export function protectionsInBackup(
  [key, value]: CatalogRecord,
  meta: CatalogMeta,
  catalog: CatalogReader,
): readonly Protection[] {
  if (key[0] === KEY_SPACE.META) return pauseProtections(meta.pause);
  if (key[0] === KEY_SPACE.STREAM) return protectionsOf(decodeStream(value), meta.committedTimeMs, catalog);
  const guards = key[0] === KEY_SPACE.GUARDS ? GUARDS.decode(value) : undefined;
  if (guards?.policy === undefined) return [];
  return [policyProtection(wholePolicy(guards), guards.policy, recoveryPhaseOf(meta) !== 'none')];
}

function protectionsOf(theirs: StreamRecord, savedMs: number, catalog: CatalogReader): readonly Protection[] {
  const stream = protectedStream(theirs);
  const { state, deleteTimeMs, purgeAfterMs } = theirs;
  const found: Protection[] = [...holdsAndPauseOf(theirs)];
  const undelete = { kind: 'undelete', stream, isTimeUnknown: true } as const;
  const ourDelete = ownerOf(stream, catalog)?.tombstoneRevision ?? Infinity;
  // The record shows an undelete only by a state that is later than the catalog's delete.
  if (
    state === 'DELETED' &&
    theirs.tombstoneRevision !== ourDelete &&
    deleteTimeMs !== undefined &&
    purgeAfterMs !== undefined
  )
    found.push({ ...undelete, timeMs: deleteTimeMs - 1, purgeAfterMs });
  if (state === 'ACTIVE' && theirs.revision > ourDelete) found.push({ ...undelete, timeMs: savedMs });
  return found;
}

export function isLacking(protection: Protection, catalog: CatalogReader): boolean {
  const target = targetOf(protection, catalog);
  switch (protection.kind) {
    case 'hold':
      if (protection.isEnded || target?.state === 'PURGED') return false;
      return target === undefined || !isRepeated(protection, holdsAndPauseOf(target));
    case 'pause':
      if (protection.isEnded) return false;
      if (protection.stream === undefined)
        return !isRepeated(protection, pauseProtections(readMeta(catalog).pause));
      if (target?.state === 'PURGED') return !target.purge.paused;
      // A stream that the catalog lacks is a blocker of its own.
      return target !== undefined && !isRepeated(protection, holdsAndPauseOf(target));
    case 'undelete':
      // A stream that the catalog lacks is a blocker of its own.
      if (target?.deleteTimeMs === undefined || target.state === 'PURGED') return false;
      if (target.state === 'PURGING' && target.hold !== undefined) return false;
      // An operator who repeats the lost deletes may repeat one that was undone.
      if (isPausedInRecovery(target) && protection.purgeAfterMs === undefined) return true;
      // Revisions repeat after a rollback, so the times decide.
      return target.deleteTimeMs <= protection.timeMs;
    case 'policy':
      // Whoever has replaced these rules since has seen them.
      return (
        !isDeepStrictEqual(wholePolicy(readGuards(catalog)), protection.rules && rulesOf(protection.rules)) &&
        !setTimesMs(protection.rules, catalog).some((timeMs) => timeMs >= protection.timeMs)
      );
    case 'unnamed':
      return true;
  }
}

/** When the catalog's history has set these rules. Without rules: when it has removed the policy. */
export function setTimesMs(rules: PolicyRules | undefined, catalog: CatalogReader): readonly number[] {
  const history = draftOf(readHistory(catalog, undefined), undefined);
  return revisionsOf(history)
    .map((revision) => readDecision(catalog, history, revision))
    .filter(({ kind }) => kind === 'SET_POLICY' || kind === 'REMOVE_POLICY')
    .filter((decision) => isDeepStrictEqual(wholePolicy(decision), rules && rulesOf(rules)))
    .map(({ timeMs }) => timeMs);
}

/** A hold also stands in for a pause, because a stream has only one pause, and none before its delete. */
function isRepeated(lost: HoldOrPause, present: readonly HoldOrPause[]): boolean {
  // The command line takes the six characters `\u200b` for one.
  const wanted = fromPrintable(lost.reason);
  return present.some(
    ({ kind, reason }) => (kind === 'hold' || kind === lost.kind) && fromPrintable(reason) === wanted,
  );
}

/** The stream of the catalog that should have the protection. */
export function targetOf(
  { kind, stream, timeMs }: Protection,
  catalog: CatalogReader,
): StreamRecord | undefined {
  const owner = stream && ownerOf(stream, catalog);
  if (stream === undefined || owner !== undefined || kind !== 'hold') return owner;
  // A stream without objects cannot be adopted. It is created again, with another prefix. An older stream of the name is not it.
  const current = readCurrent(catalog, stream.tenant, stream.name);
  return current?.state === 'ACTIVE' && current.createTimeMs >= timeMs ? current : undefined;
}

/** A purged predecessor with the same prefix does not count. */
function ownerOf({ prefix, incarnation }: ProtectedStream, catalog: CatalogReader): StreamRecord | undefined {
  const { owner } = readPrefix(catalog, prefix);
  return owner?.state === 'PURGED' && owner.incarnation !== incarnation ? undefined : owner;
}
