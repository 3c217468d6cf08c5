/**
 * The connection to the node: events by `fetch`, because an EventSource cannot send a token. The token stays in this tab. While
 * the tab is hidden there is no connection, because a browser makes only six to one node, for all its tabs together.
 */

/** @import { StatusDocument } from '../status-document.js' */

const TOKEN_KEY = 'sexton-token';
/** The node sends every second. */
const SILENCE_MS = 10_000;
const RETRY_MS = { least: 500, most: 10_000 };
const HIDDEN_MS = 20_000;
/** A header can carry no other characters, and `fetch` would fail as if the node were down. */
const TOKEN_CHARACTERS = /^[!-~]*$/;

/** Why a request has failed. For a failure of the network, `fetch` throws a TypeError with the browser's own words. @param {unknown} error */
export function failureText(error) {
  return error instanceof Error && !(error instanceof TypeError)
    ? error.message
    : 'the node cannot be reached';
}

/** The token is missing or not accepted. Another attempt with it would fail too. */
class RefusedError extends Error {}

export class Connection {
  /** Why the node refuses this viewer; '' = it does not. */
  refusal = '';
  /** Why there is no connection; '' = there is one, or the first is being made. */
  problem = '';
  #retryMs = RETRY_MS.least;
  #received;
  #changed;
  /** @type {AbortController | undefined} */
  #open;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /**
   * @param {(status: StatusDocument) => void} received
   * @param {() => void} changed
   */
  constructor(received, changed) {
    this.#received = received;
    this.#changed = changed;
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    let hiding;
    document.addEventListener('visibilitychange', () => {
      clearTimeout(hiding);
      if (document.hidden) hiding = setTimeout(() => this.#close(), HIDDEN_MS);
      else if (this.#open === undefined && this.refusal === '') this.open();
    });
  }

  get hasToken() {
    return sessionStorage.getItem(TOKEN_KEY) !== null;
  }

  /** '' forgets it. @param {string} token */
  useToken(token) {
    if (token === '') sessionStorage.removeItem(TOKEN_KEY);
    else sessionStorage.setItem(TOKEN_KEY, token);
    this.open();
  }

  /** @param {string} path @param {AbortSignal} signal */
  async ask(path, signal) {
    const token = sessionStorage.getItem(TOKEN_KEY);
    /** @type {Record<string, string>} */
    const headers = token === null ? {} : { authorization: `Bearer ${token}` };
    return fetch(path, { headers, signal, cache: 'no-store' });
  }

  open() {
    this.#close();
    const open = new AbortController();
    this.#open = open;
    this.#read(open).then(
      () => this.#lost(open, new Error('the node has closed the connection')),
      (error) => this.#lost(open, error),
    );
  }

  #close() {
    clearTimeout(this.#timer);
    this.#open?.abort();
    this.#open = undefined;
  }

  /** @param {AbortController} open */
  async #read(open) {
    if (!TOKEN_CHARACTERS.test(sessionStorage.getItem(TOKEN_KEY) ?? '')) {
      throw new RefusedError(
        'This token is not valid: it has curly quotes, a space or another character that no token has.',
      );
    }
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    let silence;
    const expect = () => {
      clearTimeout(silence);
      silence = setTimeout(() => open.abort(new Error('the node is silent')), SILENCE_MS);
    };
    expect();
    try {
      const response = await this.ask('status/events', open.signal);
      if (!response.ok) {
        const text = (await response.text()).trim();
        throw response.status === 401 || response.status === 403 ? new RefusedError(text) : new Error(text);
      }
      if (response.body === null) throw new Error('the answer is empty');
      const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
      let rest = '';
      for (;;) {
        const { done, value } = await reader.read();
        if (done) return;
        expect();
        const events = (rest + value).split('\n\n');
        rest = events.pop() ?? '';
        const last = events.at(-1);
        if (last === undefined || open !== this.#open) continue;
        this.refusal = '';
        this.problem = '';
        this.#retryMs = RETRY_MS.least;
        this.#received(JSON.parse(last.replace(/^data: /, '')));
      }
    } finally {
      clearTimeout(silence);
    }
  }

  /** @param {AbortController} open @param {unknown} error */
  #lost(open, error) {
    if (open !== this.#open) return;
    this.#open = undefined;
    this.refusal = error instanceof RefusedError ? error.message : '';
    this.problem = this.refusal === '' ? failureText(error) : '';
    this.#changed();
    if (this.refusal !== '') return;
    this.#timer = setTimeout(() => this.open(), this.#retryMs);
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS.most);
  }
}
