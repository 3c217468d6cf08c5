/**
 * Executes a delete request at a simulated bucket. The effect on a key and the answer about it can differ (P4, P6): a key may
 * be reported as deleted and still exist, or it may be deleted and missing in the answer.
 */
import type { DeleteOutcome, DeleteTarget } from '../../src/service/objectstore/object-store.js';
import { etagOf } from '../support/bucket-contents.js';
import type { BucketContents } from '../support/bucket-contents.js';
import type { BucketCounts, BucketFaults } from './object-store-faults.js';
import type { Removed, UploadRecord } from './object-store-records.js';
import { failure } from './object-store-wire.js';
import type { Prng } from './prng.js';

export interface DeleteContext {
  readonly contents: BucketContents<UploadRecord>;
  readonly random: Prng;
  readonly faults: BucketFaults;
  readonly counts: BucketCounts;
  readonly conditionalDelete: boolean;
  readonly wallMs: number;
}

/** Share of the affected keys in a request with faults for single keys. */
const BAD_KEY_SHARE = 1 / 3;

export function deleteTargets(
  targets: readonly DeleteTarget[],
  context: DeleteContext,
): {
  readonly outcomes: readonly DeleteOutcome[];
  readonly removed: readonly Removed[];
  readonly silentlyKept: readonly string[];
} {
  const { random, faults, counts } = context;
  const removed: Removed[] = [];
  const silentlyKept: string[] = [];
  const meant = {
    throttle: random.chance(faults.keyThrottleProbability),
    fail: random.chance(faults.keyErrorProbability),
    forget: random.chance(faults.keyUnaccountedProbability),
    lie: random.chance(faults.keyLieProbability),
  };
  const isBad = (isMeant: boolean): boolean => isMeant && random.chance(BAD_KEY_SHARE);
  const outcomes = targets.map((target): DeleteOutcome => {
    const failed = (kind: 'THROTTLED' | 'TRANSIENT', code: string): DeleteOutcome => ({
      kind: 'failed',
      error: failure(kind, code, `deleting ${target.key}: ${code}`),
    });
    if (isBad(meant.throttle)) {
      counts.keysThrottled += 1;
      return failed('THROTTLED', 'SlowDown');
    }
    if (isBad(meant.fail)) {
      counts.keysFailed += 1;
      if (random.chance(0.5)) deleteOne(target, context, removed);
      return failed('TRANSIENT', 'InternalError');
    }
    if (isBad(meant.forget)) {
      counts.keysUnaccounted += 1;
      if (random.chance(0.5)) deleteOne(target, context, removed);
      else silentlyKept.push(target.key);
      return { kind: 'unaccounted' };
    }
    if (isBad(meant.lie)) {
      counts.keysLied += 1;
      silentlyKept.push(target.key);
      return { kind: 'deleted' };
    }
    return deleteOne(target, context, removed);
  });
  return { outcomes, removed, silentlyKept };
}

function deleteOne(target: DeleteTarget, context: DeleteContext, removed: Removed[]): DeleteOutcome {
  const { contents, faults, counts } = context;
  const { key, versionId, ifMatch } = target;
  const refused = (
    kind: 'ACCESS_DENIED' | 'OBJECT_LOCKED' | 'PRECONDITION_FAILED',
    code: string,
  ): DeleteOutcome => ({
    kind: 'failed',
    error: failure(kind, code, `deleting ${key}: ${code}`),
  });
  if (isUnder(faults.deniedPrefixes, key)) {
    counts.denied += 1;
    return refused('ACCESS_DENIED', 'AccessDenied');
  }
  const victim = contents.victim(target);
  // A delete marker hides a locked object, but destroys nothing.
  const destroys = versionId !== undefined || contents.versioning === 'never';
  if (destroys && victim?.isDeleteMarker === false && isUnder(faults.lockedPrefixes, key)) {
    counts.locked += 1;
    return refused('OBJECT_LOCKED', 'ObjectLocked');
  }
  const isConditional = ifMatch !== undefined && context.conditionalDelete;
  if (isConditional && victim !== undefined && etagOf(victim) !== ifMatch)
    return refused('PRECONDITION_FAILED', 'PreconditionFailed');
  const gone = contents.delete(target, context.wallMs);
  if (gone !== undefined) removed.push(gone);
  return { kind: 'deleted' };
}

export function isUnder(prefixes: ReadonlySet<string>, name: string): boolean {
  for (const prefix of prefixes) if (name.startsWith(prefix)) return true;
  return false;
}
