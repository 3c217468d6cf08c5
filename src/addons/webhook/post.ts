/** One request to the receiver. Its result never contains a part of the URL, although errors and answers often quote one. */
import type { Clock } from '../../shared/clock.js';
import { withTimeLimit } from '../../shared/time-limit.js';
import { SECOND_MS } from '../../shared/time-units.js';

const POST_MS_MAX = 10 * SECOND_MS;
/** Slack explains a refusal in one such word, for example `channel_is_archived`. */
const ERROR_WORD = /^[a-z]+(?:_[a-z]+){1,5}$/;
const ERROR_WORD_BYTES_MAX = 60;

export interface PostFailure {
  readonly cause: string;
  /** From `Retry-After`. */
  readonly retryAfterMs?: number;
}

/** Undefined: the receiver has accepted the message. */
export type Post = (url: string, body: object, signal: AbortSignal) => Promise<PostFailure | undefined>;

/** The result never rejects. */
export function httpPost(clock: Clock): Post {
  return async (url, body, signal) => {
    const late = new Error(`the receiver has not answered within ${POST_MS_MAX / SECOND_MS} s`);
    const limit = { clock, limitMs: POST_MS_MAX, error: () => late, signal };
    try {
      return await withTimeLimit(limit, (limited) => exchange(url, body, limited));
    } catch (error) {
      return { cause: error === late ? late.message : `the receiver cannot be reached (${codeOf(error)})` };
    }
  };
}

async function exchange(url: string, body: object, signal: AbortSignal): Promise<PostFailure | undefined> {
  const answer = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
    // A redirect could lead away from https, and most kinds turn the request into a GET without the message.
    redirect: 'manual',
    signal,
  });
  if (answer.ok) {
    await answer.body?.cancel();
    return undefined;
  }
  const word = await beginningOf(answer);
  const detail = ERROR_WORD.test(word) && !url.includes(word) ? ` (${word})` : '';
  const seconds = answer.headers.get('retry-after') ?? '';
  return {
    cause: `the receiver answers with the HTTP status ${answer.status}${detail}`,
    ...(/^\d+$/.test(seconds) && { retryAfterMs: Number(seconds) * SECOND_MS }),
  };
}

/** Reads only the first chunk. Leaving the loop cancels the rest. */
async function beginningOf({ body }: Response): Promise<string> {
  for await (const chunk of (body ?? []) as AsyncIterable<Uint8Array>)
    return new TextDecoder().decode(chunk.subarray(0, ERROR_WORD_BYTES_MAX)).trim();
  return '';
}

/** `fetch` says only "fetch failed". The message of its cause names the host, but the code does not. */
function codeOf(error: unknown): string {
  const { cause } = error as { readonly cause?: { readonly code?: unknown } };
  return typeof cause?.code === 'string' ? cause.code : 'check the port of the URL';
}
