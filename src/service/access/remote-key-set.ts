/**
 * The keys of an issuer, from its `jwksUrl`. They are fetched at an interval, so that a withdrawn key stops working, and when a token
 * names an unknown key. While the issuer does not answer, the last keys stay in use for a limited time.
 */
import { createLocalJWKSet, errors, type JSONWebKeySet, type JWTVerifyGetKey } from 'jose';
import type { Clock, Timer } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import type { Logger } from '../../shared/logger.js';
import { withTimeLimit } from '../../shared/time-limit.js';
import { DAY_MS, MINUTE_MS } from '../../shared/time-units.js';
import { nameLookups } from '../../shared/name-lookups.js';

const FETCH_EVERY_MS = 5 * MINUTE_MS;
/** Between two tries. Anybody can send a token with an unknown key, and must not make the node flood the issuer. */
const PAUSE_MS = 10_000;
const FETCH_MS_MAX = 5_000;
/** The issuer may have withdrawn a key in the meantime. */
const KEYS_AGE_MS_MAX = DAY_MS;
const KEY_SET_BYTES_MAX = 1024 * 1024;

export interface RemoteKeySetDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** A token that was valid may not be any more. */
  readonly keysReplaced: () => void;
}

interface Fetched {
  readonly text: string;
  readonly keys: JWTVerifyGetKey;
  readonly atMs: number;
}

export class RemoteKeySet {
  readonly #issuer: string;
  readonly #url: string;
  readonly #deps: RemoteKeySetDeps;
  readonly #closing = new AbortController();
  #fetched: Fetched | undefined;
  #failure: string | undefined;
  #fetching: Promise<void> | undefined;
  #triedMs = -Infinity;
  #timer: Timer | undefined;

  /** Begins to fetch at once, so that the keys are there before an outage. */
  constructor(issuer: string, url: string, deps: RemoteKeySetDeps) {
    this.#issuer = issuer;
    this.#url = url;
    this.#deps = deps;
    void this.refresh();
  }

  /** For the alarm. Undefined: the issuer answered at the last try. */
  get problem(): string | undefined {
    if (this.#failure === undefined) return undefined;
    const effect =
      this.#fetched === undefined ? 'its tokens are refused' : 'its last keys stay in use for up to 24 hours';
    return `the keys of ${this.#issuer} cannot be fetched, and ${effect}: ${this.#failure}`;
  }

  /** Rejects with an error of `jose` if the token is at fault, and with another one if the issuer is. */
  readonly keyFor: JWTVerifyGetKey = async (header, token) => {
    try {
      if (this.#fetched !== undefined) return await this.#fetched.keys(header, token);
    } catch (error) {
      if (!(error instanceof errors.JWKSNoMatchingKey)) throw error;
    }
    await (this.#deps.clock.monotonicMs() - this.#triedMs >= PAUSE_MS ? this.refresh() : this.#fetching);
    if (this.#fetched === undefined || this.#failure !== undefined) throw new Error(this.#failure);
    return this.#fetched.keys(header, token);
  };

  /** Fetches the keys now. Never rejects. */
  refresh(): Promise<void> {
    return (this.#fetching ??= this.#fetch().finally(() => (this.#fetching = undefined)));
  }

  close(): void {
    this.#closing.abort();
    this.#timer?.cancel();
  }

  async #fetch(): Promise<void> {
    const { clock, logger, keysReplaced } = this.#deps;
    const issuer = this.#issuer;
    const { signal } = this.#closing;
    const before = this.#fetched;
    this.#timer?.cancel();
    try {
      const late = (): Error =>
        new Error(nameLookups.delayOf(new URL(this.#url).hostname) ?? `no answer within ${FETCH_MS_MAX} ms`);
      const limit = { clock, limitMs: FETCH_MS_MAX, error: late, signal };
      const text = await withTimeLimit(limit, (limited) => download(this.#url, limited));
      this.#fetched = { text, keys: keySetOf(text), atMs: clock.monotonicMs() };
      if (this.#failure !== undefined)
        logger.info({ event: 'issuer.ready', issuer }, 'the issuer answers again');
      this.#failure = undefined;
    } catch (error) {
      if (signal.aborted) return;
      // `fetch` says only "fetch failed", and has the reason as its cause.
      const cause = errorText(error instanceof TypeError ? (error.cause ?? error) : error);
      if (this.#failure === undefined)
        logger.error({ event: 'issuer.failed', issuer, cause }, 'the keys of the issuer cannot be fetched');
      this.#failure = cause;
      if (before !== undefined && clock.monotonicMs() - before.atMs > KEYS_AGE_MS_MAX)
        this.#fetched = undefined;
    }
    this.#triedMs = clock.monotonicMs();
    this.#timer = clock.setTimer(
      this.#failure === undefined ? FETCH_EVERY_MS : PAUSE_MS,
      () => void this.refresh(),
    );
    if (before !== undefined && before.text !== this.#fetched?.text) keysReplaced();
  }
}

async function download(url: string, signal: AbortSignal): Promise<string> {
  // A redirect could lead away from https.
  const headers = { accept: 'application/json, application/jwk-set+json' };
  const { status, body } = await fetch(url, { signal, headers, redirect: 'manual' });
  if (status !== 200 || body === null) {
    await body?.cancel();
    throw new Error(`the answer has the HTTP status ${status}`);
  }
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body as AsyncIterable<Uint8Array>) {
    bytes += chunk.length;
    if (bytes > KEY_SET_BYTES_MAX) throw new Error(`the answer has more than ${KEY_SET_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  return new TextDecoder().decode(Buffer.concat(chunks));
}

function keySetOf(text: string): JWTVerifyGetKey {
  try {
    return createLocalJWKSet(JSON.parse(text) as JSONWebKeySet);
  } catch (cause) {
    throw new Error('the answer is not a JSON Web Key Set', { cause });
  }
}
