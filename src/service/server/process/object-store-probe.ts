/**
 * Checks the object store once when a node starts. At the first start, a problem that only an operator can fix ends the node with a
 * clear message, because the settings are probably wrong. Nothing else does: consensus must not wait for a bucket, a store may refuse
 * valid credentials for a while, and the purger retries and raises an alarm.
 */
import { ObjectStoreError, type ObjectStore, type StoreErrorKind } from '../../objectstore/object-store.js';
import type { Clock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { FatalError } from '../../../shared/fatal.js';
import type { Logger } from '../../../shared/logger.js';
import { withTimeLimit } from '../../../shared/time-limit.js';

const PROBE_MS_MAX = 15_000;

const NEEDS_AN_OPERATOR: ReadonlySet<StoreErrorKind> = new Set([
  'ACCESS_DENIED',
  'BAD_CREDENTIALS',
  'NO_SUCH_BUCKET',
  'UNSUPPORTED',
  'INVALID',
]);

export interface StoreProbeOptions {
  readonly isFirstStart: boolean;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Ends the probe without a message. */
  readonly signal: AbortSignal;
}

/** Only the first start waits for the result. It rejects with FatalError OBJECT_STORE_UNUSABLE. */
export async function probeObjectStore(
  store: Pick<ObjectStore, 'probe' | 'description'>,
  options: StoreProbeOptions,
): Promise<void> {
  const probed = probe(store, options);
  if (options.isFirstStart) await probed;
}

async function probe(
  store: Pick<ObjectStore, 'probe' | 'description'>,
  { isFirstStart, clock, logger, signal }: StoreProbeOptions,
): Promise<void> {
  try {
    const late = (): Error => new Error(`no answer within ${PROBE_MS_MAX} ms`);
    const limit = { clock, limitMs: PROBE_MS_MAX, error: late, signal };
    const capabilities = await withTimeLimit(limit, (limited) => store.probe({ signal: limited }));
    logger.info({ store: store.description, ...capabilities }, 'object store probed');
  } catch (error) {
    if (signal.aborted) return;
    if (isFirstStart && error instanceof ObjectStoreError && NEEDS_AN_OPERATOR.has(error.kind)) {
      throw new FatalError('OBJECT_STORE_UNUSABLE', `object store ${store.description}: ${error.message}`, {
        cause: error,
      });
    }
    logger.error(
      { event: 'store.failed', store: store.description, cause: errorText(error) },
      'the object store failed its probe; this member purges nothing until a probe succeeds',
    );
  }
}
