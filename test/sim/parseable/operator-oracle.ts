/**
 * A late node alone never needs an operator. Whenever the simulated operator has to step in, clients must have given a reason:
 * they have created the stream around or after its delete, or have sent events long after it. Or they have created it in the
 * catalog, instead of adopting it, long after the nodes had begun to fill its folder.
 *
 * The store can give a reason too, by silently keeping what a standalone node deletes. Those objects are the same as the ones of a
 * stream that was put back with its times, which Sexton must keep.
 */
import { SKEW_MS } from '../../../src/service/bucket-layout/incarnation-of-metadata.js';
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import { VIRTUAL_EPOCH_MS } from '../../support/clocks.js';
import type { SimulatedBucket } from '../object-store.js';
import { Violation } from '../violation.js';
import type { Incarnations } from './incarnations.js';

export const NO_OPERATOR = 'a late node never needs an operator';
/** The product takes events for use of a stream if they come this long after its delete. */
const USE_AFTER_MS = 60_000;
/** It takes objects for those of another program if they were written this long before the create. */
const FOREIGN_BEFORE_MS = 60_000;

export interface OperatorOracleDeps {
  readonly incarnations: Incarnations;
  readonly bucket: Pick<SimulatedBucket, 'silentlyKept'>;
  readonly nodeHosts: readonly string[];
  readonly clockErrorMs: number;
  readonly violated: (violation: Violation) => void;
}

/** `step`: what the operator has to do about the stream. */
export function judgeOperatorStep(
  { incarnations, bucket, nodeHosts, clockErrorMs, violated }: OperatorOracleDeps,
  { name, prefix, incarnation, origin, createTimeMs, deleteTimeMs, purge }: StreamRecord,
  step: string,
): void {
  const earliestMs = deleteTimeMs! - VIRTUAL_EPOCH_MS - clockErrorMs;
  const isCreated = incarnations.of(name).some(({ beganMs }) => beganMs >= earliestMs - SKEW_MS);
  const isUsed = incarnations.events.some(
    ({ stream, acknowledgedMs }) => stream === name && acknowledgedMs > earliestMs + USE_AFTER_MS,
  );
  const foreignBeforeMs = createTimeMs - VIRTUAL_EPOCH_MS + clockErrorMs - FOREIGN_BEFORE_MS;
  const wasFilledBefore =
    origin === 'CREATED' &&
    step.includes('METADATA_UNCLEAR') &&
    incarnations
      .of(name)
      .some((each) => each.beganMs < foreignBeforeMs && incarnations.killer(each) === undefined);
  const isKeptByStore =
    purge.wasEmptied === true &&
    purge.blockedReason === 'STREAM_REBORN' &&
    bucket.silentlyKept.some(
      ({ key, request }) =>
        key.startsWith(prefix) && nodeHosts.includes(request.label) && request.sentMs >= earliestMs,
    );
  if (isCreated || isUsed || wasFilledBefore || isKeptByStore) return;
  violated(
    new Violation(NO_OPERATOR, `nobody has used ${name}#${incarnation} since its delete, but: ${step}`),
  );
}
