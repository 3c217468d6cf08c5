/**
 * A call of OpenSession with an unknown outcome may have left a session that nobody holds, and purges would wait for its lease and its
 * upload deadline. The next equal call therefore repeats that request id, and gets that session.
 */
import type { OpenSessionRequest } from '../../generated/sexton/v1/OpenSessionRequest.js';
import { SextonError } from '../../shared/errors.js';

export class SessionOpener {
  /** Only the latest is kept. A call takes it away while it runs, so that two callers never get the same session. */
  #unknown: { readonly key: string; readonly requestId: string } | undefined;

  async open<Answer>(
    request: OpenSessionRequest,
    newRequestId: () => string,
    send: (requestId: string) => Promise<Answer>,
  ): Promise<Answer> {
    const key = JSON.stringify(request);
    const repeated = this.#unknown?.key === key ? this.#unknown.requestId : undefined;
    if (repeated !== undefined) this.#unknown = undefined;
    const requestId = repeated ?? newRequestId();
    try {
      return await send(requestId);
    } catch (error) {
      // The helper finds its earlier sessions by itself.
      if (!(error instanceof SextonError) || request.coversEarlier === true) throw error;
      const isAnswered = error.advice === 'never' || error.reason === 'TOO_MANY_REQUESTS';
      if (error.reason === 'SESSION_EXPIRED' && repeated !== undefined)
        return this.open(request, newRequestId, send);
      if (error.reason === 'OUTCOME_UNKNOWN' || (repeated !== undefined && !isAnswered))
        this.#unknown = { key, requestId };
      throw error;
    }
  }
}
