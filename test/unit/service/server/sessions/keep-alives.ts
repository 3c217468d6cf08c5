/** The client side of IngestService.KeepAlive, for tests. */
import { type ClientDuplexStream, Metadata, type ServiceError } from '@grpc/grpc-js';
import type { KeepAliveRequest } from '../../../../../src/generated/sexton/v1/KeepAliveRequest.js';
import type { KeepAliveResponse__Output } from '../../../../../src/generated/sexton/v1/KeepAliveResponse.js';
import { errorDetails } from '../../../../../src/rpc/status.js';
import type { GrpcFixture } from '../../../../support/grpc-fixture.js';

/** One call, answers in order. */
export class KeepAlives {
  readonly #call: ClientDuplexStream<KeepAliveRequest, KeepAliveResponse__Output>;
  readonly #answers: KeepAliveResponse__Output[] = [];
  #wake: () => void = () => undefined;
  error: ServiceError | undefined;
  ended = false;

  constructor(at: GrpcFixture, metadata = new Metadata()) {
    this.#call = at.ingest.KeepAlive(metadata);
    this.#call.on('data', (answer: KeepAliveResponse__Output) => {
      this.#answers.push(answer);
      this.#wake();
    });
    this.#call.on('error', (error: ServiceError) => {
      this.error = error;
      this.#wake();
    });
    this.#call.on('end', () => {
      this.ended = true;
      this.#wake();
    });
  }

  send(
    sessionId: number | string,
    sequence: number,
    drainedRevision: number,
    fields: Pick<KeepAliveRequest, 'takenUp' | 'renewOnly' | 'countsDeletes' | 'unsettled'> = {},
  ): void {
    this.#call.write({ sessionId: String(sessionId), sequence, drainedRevision, ...fields });
  }

  async answer(): Promise<KeepAliveResponse__Output> {
    while (this.#answers.length === 0) {
      if (this.error !== undefined) throw this.error;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    return this.#answers.shift() as KeepAliveResponse__Output;
  }

  /** The error that ended the call. */
  async refusal(): Promise<{ code: number; reason: string | undefined; fields: readonly string[] }> {
    while (this.error === undefined) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    const details = errorDetails(this.error);
    return {
      code: this.error.code,
      reason: details?.reason,
      fields: details?.violations.map(({ field }) => field) ?? [],
    };
  }

  async halfClose(): Promise<void> {
    this.#call.end();
    while (!this.ended) {
      if (this.error !== undefined) throw this.error;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  cancel(): void {
    this.#call.cancel();
  }
}
