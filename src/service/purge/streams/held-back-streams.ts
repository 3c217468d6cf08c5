/** The DELETED streams that a look has kept from their point of no return (P14), and when to look at each of them again. */
import { isDeepStrictEqual } from 'node:util';
import type { Incarnation, StreamRecord } from '../../catalog/types.js';
import type { PurgeEnvironment } from '../environment.js';
import { cutText, type PurgeFailure } from '../failure.js';
import type { HeldBackStream } from '../purge-status.js';
import { StreamInDoubt } from './last-look.js';
import { isTooEarlyForStore, TooEarlyForStore } from './store-clock.js';

/** Beyond this limit the oldest result is dropped, and its stream is therefore looked at again early. */
const STREAMS_MAX = 10_000;

interface Entry extends HeldBackStream {
  readonly failure: PurgeFailure;
  /** The latest record for which the result is valid. */
  readonly stream: StreamRecord;
}

export class HeldBackStreams {
  readonly #env: PurgeEnvironment;
  readonly #streams = new Map<Incarnation, Entry>();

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

  /** A corrected clock can put a stream back into its grace period, where no further look would end the alarm. */
  forgetCorrectedClocks(): void {
    for (const [incarnation, { failure, stream }] of this.#streams)
      if (failure instanceof TooEarlyForStore && !isTooEarlyForStore(this.#env, stream))
        this.forget(incarnation);
  }

  /** A change of the record ends the result. The exception is a further event: one is recorded every few seconds, and a look is costly. */
  changed(stream: StreamRecord): void {
    const entry = this.#streams.get(stream.incarnation);
    const before = entry?.stream.lateEvents;
    const isFurtherEvent =
      before !== undefined &&
      stream.lateEvents !== undefined &&
      !isDeepStrictEqual(before, stream.lateEvents);
    if (entry === undefined || !isFurtherEvent) this.forget(stream.incarnation);
    else
      this.#streams.set(stream.incarnation, { ...entry, stream, lastError: textOf(entry.failure, stream) });
  }

  /** `looked`: the record at the start of the look. */
  note(looked: StreamRecord, failure: PurgeFailure): void {
    const { outcome, blockedReason, message } = failure;
    const { cluster, clock, options, logger } = this.#env;
    const { incarnation, tenant, name } = looked;
    // An operator may have decided while the listing ran.
    const now = cluster.stream(incarnation);
    if (now?.revision !== looked.revision || now.purge.discardNewWrites !== looked.purge.discardNewWrites)
      return;
    const lastError = textOf(failure, now);
    const isNew = this.#streams.get(incarnation)?.blockedReason !== blockedReason;
    const failedTimeMs = Math.ceil(clock.wallMs());
    // A denial costs one request to repeat, and ends by itself when a renewed key arrives.
    const isLasting = outcome === 'blocked' && blockedReason !== 'ACCESS_DENIED';
    const waitMs = isLasting ? options.blockedBackoffMaxMs : options.transientBackoffMaxMs;
    const nextTryTimeMs = failedTimeMs + waitMs;
    this.#streams.set(incarnation, {
      tenant,
      name,
      blockedReason,
      lastError,
      failedTimeMs,
      nextTryTimeMs,
      failure,
      stream: now,
    });
    const [oldest] = this.#streams.keys();
    if (oldest !== undefined && this.#streams.size > STREAMS_MAX) this.forget(oldest);
    if (!isNew) return;
    const facts = { incarnation, tenant, stream: name, err: message };
    if (outcome === 'blocked')
      logger.warn({ event: 'purge.blocked', ...facts }, 'purge blocked, an operator must act');
    else logger.warn({ event: 'purge.retrying', ...facts }, 'purge failed, will retry');
  }
}

function textOf(failure: PurgeFailure, stream: StreamRecord): string {
  return cutText(failure instanceof StreamInDoubt ? failure.messageFor(stream) : failure.message);
}
