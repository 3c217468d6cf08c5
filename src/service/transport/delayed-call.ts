/**
 * A gRPC call that waits for something before it is sent. The real call is created only afterwards, because grpc-js never reports
 * the end of a call whose deadline passes, or that is cancelled, between its creation and its start.
 */
import { Metadata, type NextCall, status } from '@grpc/grpc-js';
import { errorText } from '../../shared/error-text.js';

type Call = ReturnType<NextCall>;
type Listener = Parameters<Call['start']>[1];

export class DelayedCall implements Call {
  #call: Call | undefined;
  #listener: Listener;
  /** What the caller has done meanwhile. A stream sends its next message only when the last one is written, so this stays short. */
  readonly #queued: ((call: Call) => void)[] = [];

  /** `ready` needs a time limit of its own: the deadline and a cancellation take effect after it. If it rejects, the call ends as UNAVAILABLE. */
  constructor(ready: Promise<void>, create: () => Call) {
    ready
      .then(() => {
        this.#call = create();
        for (const action of this.#queued.splice(0)) action(this.#call);
      })
      .catch((error: unknown) => {
        const details = errorText(error);
        this.#listener?.onReceiveStatus?.({ code: status.UNAVAILABLE, details, metadata: new Metadata() });
      });
  }

  start(metadata: Metadata, listener: Listener): void {
    this.#listener = listener;
    this.#whenCreated((call) => call.start(metadata, listener));
  }

  sendMessageWithContext(context: Parameters<Call['sendMessageWithContext']>[0], message: unknown): void {
    this.#whenCreated((call) => call.sendMessageWithContext(context, message));
  }

  sendMessage(message: unknown): void {
    this.#whenCreated((call) => call.sendMessage(message));
  }

  startRead(): void {
    this.#whenCreated((call) => call.startRead());
  }

  halfClose(): void {
    this.#whenCreated((call) => call.halfClose());
  }

  cancelWithStatus(code: status, details: string): void {
    this.#whenCreated((call) => call.cancelWithStatus(code, details));
  }

  getPeer(): string {
    return this.#call?.getPeer() ?? 'unknown';
  }

  getAuthContext(): ReturnType<Call['getAuthContext']> {
    return this.#call?.getAuthContext() ?? null;
  }

  #whenCreated(action: (call: Call) => void): void {
    if (this.#call === undefined) this.#queued.push(action);
    else action(this.#call);
  }
}
