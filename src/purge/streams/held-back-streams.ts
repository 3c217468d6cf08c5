/** The DELETED streams that a look has kept from their point of no return (P14), and when to look at each of them again. */
import type { Incarnation, StreamRecord } from '../../catalog/types.js';
import type { PurgeEnvironment } from '../environment.js';
import { cutText, type PurgeFailure } from '../failure.js';
import type { HeldBackStream } from '../purge-status.js';

/** Beyond this limit the oldest result is dropped, and its stream is therefore looked at again early. */
const STREAMS_MAX = 10_000;

export class HeldBackStreams {
  readonly #env: PurgeEnvironment;
  readonly #streams = new Map<Incarnation, HeldBackStream>();

  constructor(env: PurgeEnvironment) {
    this.#env = env;
  }

  get all(): ReadonlyMap<Incarnation, HeldBackStream> {
    return this.#streams;
  }

  /** The next look is due at once. */
  forget(incarnation: Incarnation): void {
    this.#streams.delete(incarnation);
  }

  /** `looked`: the record at the start of the look. */
  note(looked: StreamRecord, { outcome, blockedReason, message }: PurgeFailure): void {
    const { cluster, clock, options, logger } = this.#env;
    const { incarnation, tenant, name } = looked;
    // An operator may have decided while the listing ran.
    const now = cluster.stream(incarnation);
    if (now?.revision !== looked.revision || now.purge.discardNewWrites !== looked.purge.discardNewWrites)
      return;
    const lastError = cutText(message);
    const isNew = this.#streams.get(incarnation)?.blockedReason !== blockedReason;
    const failedTimeMs = Math.ceil(clock.wallMs());
    // A denial costs one request to repeat, and ends by itself when a renewed key arrives.
    const isLasting = outcome === 'blocked' && blockedReason !== 'ACCESS_DENIED';
    const waitMs = isLasting ? options.blockedBackoffMaxMs : options.transientBackoffMaxMs;
    const nextTryTimeMs = failedTimeMs + waitMs;
    this.#streams.set(incarnation, { tenant, name, blockedReason, lastError, failedTimeMs, nextTryTimeMs });
    const [oldest] = this.#streams.keys();
    if (oldest !== undefined && this.#streams.size > STREAMS_MAX) this.forget(oldest);
    if (!isNew) return;
    const facts = { incarnation, tenant, stream: name, err: message };
    if (outcome === 'blocked')
      logger.warn({ event: 'purge.blocked', ...facts }, 'purge blocked, an operator must act');
    else logger.warn({ event: 'purge.retrying', ...facts }, 'purge failed, will retry');
  }
}
