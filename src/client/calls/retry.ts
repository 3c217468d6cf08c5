/**
 * Decides what to do after a failed try. Each call has its own {@link RetryPlan}. The plan only decides;
 * `call-runner.ts` waits and sends.
 *
 * - All tries of a write carry the same request id (AIP-155). A write without a request id is never sent again after
 *   it may have been proposed.
 * - After one try may have been proposed, a later refusal to propose does not make the call a failure, because the
 *   first try may still commit. Unless the catalog answers in time, the call ends with OUTCOME_UNKNOWN.
 * - The caller receives OUTCOME_UNKNOWN only when another try cannot help. It is the least useful answer, and a
 *   repetition with the same id nearly always turns it into a definite one.
 * - Another endpoint is tried at once. A wait follows only after every endpoint has failed; it has jitter and grows
 *   from round to round. A leader change therefore costs one hop, and a cluster without a leader is not flooded with
 *   requests.
 * - If a wait would exceed the deadline, the call ends immediately.
 * - A try that the deadline of the call cuts short says nothing about its node, and does not replace a refusal.
 */
import { backoffMs, type BackoffOptions } from '../../shared/backoff.js';
import { SextonError } from '../../shared/errors.js';
import type { Random } from '../../shared/random.js';
import type { TransportError } from '../transport/transport.js';

/** The properties of a call that decide whether it can be repeated. */
export interface CallKind {
  /** False for reads: a read without an answer has changed nothing. */
  readonly write: boolean;
  /** True for reads, and for writes with a request id. */
  readonly repeatable: boolean;
  /** The request id of the write, which a final error reports to the caller. */
  readonly requestId?: string;
}

export interface RetryLimits {
  /** Maximum number of tries for one call. */
  readonly maxTries: number;
  /** The wait between rounds. */
  readonly backoff: BackoffOptions;
}

/** How one try failed. */
export type TryFailure =
  | { readonly kind: 'refused'; readonly error: SextonError }
  | { readonly kind: 'unanswered'; readonly error: TransportError };

export type RetryDecision =
  /** Try the next endpoint of this round; if there is none left, begin a new round. */
  | { readonly kind: 'next-endpoint' }
  /** Wait, then begin a new round. */
  | { readonly kind: 'wait'; readonly waitMs: number }
  | { readonly kind: 'give-up'; readonly error: SextonError };

/** Final refusals that a node makes before the catalog has looked up the request id. */
const INCONCLUSIVE_REASONS = new Set([
  'INTERNAL',
  'UNIMPLEMENTED',
  'UNAUTHENTICATED',
  'PERMISSION_DENIED',
  'FEATURE_NOT_ENABLED',
  'PREFIX_EMPTY',
  'PREFIX_NOT_RESIDUE',
  'PREFIX_TOO_YOUNG',
]);

/**
 * After a whole round of refusals, no try begins with less time than this. It could hardly succeed, and its timeout would
 * make the outcome of a write unknown.
 */
const LAST_TRY_MIN_MS = 50;

/** Whether a refusal shows that no earlier try of the same write has taken effect. */
export function isConclusive(refusal: SextonError): boolean {
  return refusal.advice === 'never' && !INCONCLUSIVE_REASONS.has(refusal.reason);
}

/** The retry time of a refusal, with jitter so that refused callers do not return together. 0: the error has none. */
export function requestedWaitMs(error: unknown, random: Random): number {
  const retryAfterMs = error instanceof SextonError ? error.retryAfterMs : undefined;
  return retryAfterMs === undefined ? 0 : retryAfterMs * (1 + random.next() / 4);
}

export class RetryPlan {
  readonly #call: CallKind;
  readonly #limits: RetryLimits;
  readonly #random: Random;
  #tries = 0;
  #rounds = 0;
  /** A try may have been proposed. */
  #uncertain = false;
  /** A try was sent, so the error UNREACHABLE would be wrong for a read. */
  #wasSent = false;
  /** The last refusal in the current round. */
  #refusal: SextonError | undefined;
  /** The last refusal of any round after which the try had no effect. */
  #definiteRefusal: SextonError | undefined;
  #roundBegins = true;
  #last: Error | undefined;

  constructor(call: CallKind, limits: RetryLimits, random: Random) {
    this.#call = call;
    this.#limits = limits;
    this.#random = random;
  }

  get tries(): number {
    return this.#tries;
  }

  /**
   * Decides after a failed try. `roundIsOver`: every endpoint was tried in this round. `wasCutShort`: the try had less time
   * than usual, because the deadline of the call was near.
   */
  decide(failure: TryFailure, roundIsOver: boolean, remainingMs: number, wasCutShort = false): RetryDecision {
    this.#tries += 1;
    this.#last = failure.error;
    this.#wasSent ||= failure.kind === 'refused' || failure.error.kind !== 'unreachable';
    if (failure.kind === 'refused') this.#refusal = failure.error;
    else if (this.#roundBegins && !(wasCutShort && failure.error.kind === 'timeout'))
      this.#refusal = undefined;
    if (failure.kind === 'refused' && failure.error.advice !== 'same-request')
      this.#definiteRefusal = failure.error;
    this.#roundBegins = false;
    const waitMs = this.#waitAfter(failure);
    if (waitMs === 'give-up') return { kind: 'give-up', error: this.#definite(failure) };
    if (this.#tries >= this.#limits.maxTries) {
      return { kind: 'give-up', error: this.outOfTime(`after ${this.#tries} tries`) };
    }
    if (waitMs === undefined && !roundIsOver)
      return this.#ifTimeAllows({ kind: 'next-endpoint' }, remainingMs);
    this.#rounds += 1;
    this.#roundBegins = true;
    const paused = waitMs ?? backoffMs(this.#limits.backoff, this.#rounds, this.#random);
    return this.#ifTimeAllows({ kind: 'wait', waitMs: paused }, remainingMs - paused);
  }

  #ifTimeAllows(decision: RetryDecision, leftMs: number): RetryDecision {
    const isRefused = this.#rounds > 0 && this.#refusal !== undefined && !this.#uncertain;
    if (leftMs > (isRefused ? LAST_TRY_MIN_MS : 0)) return decision;
    return { kind: 'give-up', error: this.outOfTime('within its deadline') };
  }

  /** Returns the error of a call that ends because its time or its tries are used up. */
  outOfTime(limit: string): SextonError {
    const answered = this.#definiteRefusal ?? this.#refusal;
    const refusal = answered === this.#last ? undefined : answered;
    const last =
      (refusal === undefined ? '' : `; last refusal: ${refusal.message}`) +
      (this.#last === undefined ? '' : `; last error: ${this.#last.message}`);
    const metadata = { tries: String(this.#tries) };
    if (this.#uncertain) {
      const { requestId } = this.#call;
      const message = `no definite answer ${limit}; the write may have taken effect, or may still do so${last}`;
      const named = requestId === undefined ? metadata : { ...metadata, request_id: requestId };
      return new SextonError('OUTCOME_UNKNOWN', message, { metadata: named, cause: this.#last });
    }
    // The refusal of a server is more useful than the fact that other nodes could not be reached.
    if (this.#refusal !== undefined) return this.#refusal;
    // Every try of this write was refused or not sent. DEADLINE_EXCEEDED would not tell the caller that it had no effect.
    const reason = this.#wasSent && !this.#call.write ? 'DEADLINE_EXCEEDED' : 'UNREACHABLE';
    const message =
      this.#tries === 1 && this.#last !== undefined ? this.#last.message : `no answer ${limit}${last}`;
    return new SextonError(reason, message, { metadata, cause: this.#last });
  }

  /** Returns the error of a call whose client was closed. A write may have been proposed by then. */
  closed(): SextonError {
    this.#uncertain ||= this.#call.write;
    return this.#uncertain
      ? this.outOfTime('before the client was closed')
      : new SextonError('CANCELLED', 'the client was closed');
  }

  /** Returns how long to wait before the next try, undefined for the normal order of the round, or 'give-up'. */
  #waitAfter(failure: TryFailure): number | undefined | 'give-up' {
    if (failure.kind === 'unanswered') {
      if (failure.error.kind === 'unreachable' || !this.#call.write) return undefined;
      return this.#afterPossibleProposal();
    }
    const { advice, retryAfterMs } = failure.error;
    switch (advice) {
      case 'never':
        return 'give-up';
      case 'other-node':
        return undefined;
      case 'same-request':
        return this.#afterPossibleProposal();
      case 'later':
        // Without a time, the server does not expect the condition to end soon. The caller must decide.
        return retryAfterMs === undefined ? 'give-up' : requestedWaitMs(failure.error, this.#random);
    }
  }

  #afterPossibleProposal(): undefined | 'give-up' {
    this.#uncertain ||= this.#call.write;
    return this.#call.repeatable ? undefined : 'give-up';
  }

  #definite(failure: TryFailure): SextonError {
    if (failure.kind === 'unanswered')
      return this.outOfTime('and it cannot be sent again without a request id');
    const { error } = failure;
    return this.#uncertain && !isConclusive(error) && error.reason !== 'OUTCOME_UNKNOWN'
      ? this.outOfTime('from any endpoint')
      : error;
  }
}
