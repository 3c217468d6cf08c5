/** The caller's side of one call: how long it waits, and whether it is still connected. */
import { type Deadline, Metadata } from '@grpc/grpc-js';
import type { CallContext } from '../../node/api/calls.js';
import { ANYONE, type Principal } from '../../access/roles.js';
import { SextonError } from '../../../shared/errors.js';
import type { MemberId } from '../../../shared/ids.js';
import type { Span } from '../../../shared/tracing.js';
import { TRACEPARENT_HEADER } from '../../../rpc/call-span.js';
import { type AccessedCall, FORWARDED_KEY, setForwarding } from '../security/call-access.js';
import type { LeaveWindow } from '../admission/call-window.js';

/**
 * Answers are due a little before the caller's deadline. At the deadline gRPC ends the call with
 * DEADLINE_EXCEEDED and no details, and the caller would not learn whether its write was proposed.
 */
const ANSWER_MARGIN_MS = 20;
/** The helper trusts an answer for twice as long. */
const STORE_WAIT_MS_MAX = 5_000;

/** What the server calls of grpc-js have in common. */
export interface SurfaceCall extends AccessedCall {
  readonly cancelled: boolean;
  sendMetadata(metadata: Metadata): void;
  getDeadline(): Deadline;
  /** Replaces {@link getDeadline} for a call that has a deadline by the monotonic clock. Infinity: it has none. */
  remainingMs?(): number;
  /** Replaces the header for a call without its own header. */
  traceparent?(): string | undefined;
  on(event: 'cancelled', listener: () => void): unknown;
}

/** What the handler of an operation knows about its call, however the request arrived. */
export interface Caller extends CallContext {
  readonly principal: Principal;
}

export class CallScope implements Caller {
  readonly #call: SurfaceCall;
  /** Who makes the call. It is set before the handler sees the call. */
  principal: Principal = ANYONE;
  /** Undefined: tracing is off, or the call only carries other calls. */
  span: Span | undefined;
  /** Frees the call's place among those in progress. Undefined: it has none. */
  leaveWindow: LeaveWindow | undefined;
  /** Created on demand: most calls end before anything asks for it. */
  #controller: AbortController | undefined;
  #cancelled = false;
  #answered = false;

  constructor(call: SurfaceCall) {
    this.#call = call;
    call.on('cancelled', () => {
      if (this.#answered) return;
      this.#cancelled = true;
      this.#controller?.abort(cancelled());
    });
  }

  /** grpc-js reports every call as cancelled when its stream closes, even after the answer. */
  markAnswered(): void {
    this.#answered = true;
  }

  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      this.#controller = new AbortController();
      if (this.isCancelled) this.#controller.abort(cancelled());
    }
    return this.#controller.signal;
  }

  get isCancelled(): boolean {
    return this.#cancelled || this.#call.cancelled;
  }

  get deadlineMs(): number {
    const remaining = this.#call.remainingMs?.() ?? msUntil(this.#call.getDeadline());
    return Math.max(0, remaining - Math.min(ANSWER_MARGIN_MS, remaining / 10));
  }

  /** Address and port of the other end. */
  get peer(): string {
    return this.#call.getPeer();
  }

  get isForwarded(): boolean {
    return this.#call.metadata.get(FORWARDED_KEY).length > 0;
  }
}

/** How long a handler may wait for the bucket. The caller must still get the answer, or it would blame this member for the bucket's silence. */
export function storeWaitMs({ deadlineMs }: CallContext): number {
  return Math.min(STORE_WAIT_MS_MAX, Math.floor((deadlineMs * 3) / 4));
}

export function forwardingMetadata(memberId: MemberId, principal: Principal, span?: Span): Metadata {
  const metadata = new Metadata();
  setForwarding(metadata, memberId, principal);
  const traceparent = span?.traceparent;
  if (traceparent !== undefined) metadata.set(TRACEPARENT_HEADER, traceparent);
  return metadata;
}

function msUntil(deadline: Deadline): number {
  return (deadline instanceof Date ? deadline.getTime() : deadline) - Date.now();
}

function cancelled(): SextonError {
  return new SextonError('CANCELLED', 'the caller cancelled the call, or its deadline passed');
}
