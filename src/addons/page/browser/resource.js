/**
 * A JSON document of the node that is read again when what it shows may have changed. The last answer stays until the next one
 * arrives, and says its age if that takes long.
 */
import { failureText } from './connection.js';
import { h } from './elements.js';
import { duration, STALE_MS } from './format.js';

/** @typedef {(path: string, signal: AbortSignal) => Promise<Response>} Ask */

const ANSWER_MS_MAX = 20_000;
const REST_MS = 2_000;
/** A document that takes long is read less often: at most this part of the time is spent on it. */
const LOAD_PART = 1 / 20;

/** @template Value */
export class Resource {
  /** @type {Value | undefined} */
  value;
  #path = '';
  /** The request that `value` answers. */
  #read = { path: '', version: '', atMs: 0 };
  /** Since when a newer version is wanted. Infinity: none is. */
  #outdatedMs = Infinity;
  /** Why the last request has failed; '' = it has not. */
  #problem = '';
  #restUntilMs = 0;
  /** @type {{ controller: AbortController, beganMs: number } | undefined} */
  #loading;
  #ask;
  #changed;

  /** @param {Ask} ask @param {() => void} changed */
  constructor(ask, changed) {
    this.#ask = ask;
    this.#changed = changed;
  }

  /** `value` belongs to an earlier path, or there is none. */
  get isOfOtherPath() {
    return this.#read.path !== this.#path;
  }

  /**
   * Reads another path at once, and another version after a rest.
   *
   * @param {string} path
   * @param {string} version Changes whenever the document may have changed.
   * @param {boolean} [isCostly] It searches the catalog. Any other request is slow only because the machine is busy.
   */
  follow(path, version, isCostly = false) {
    const nowMs = performance.now();
    if (path === this.#path) {
      if (!this.isOfOtherPath && version === this.#read.version) return;
      this.#outdatedMs = Math.min(this.#outdatedMs, nowMs);
      if (this.#loading !== undefined || nowMs < this.#restUntilMs) return;
    } else {
      this.#path = path;
      this.#outdatedMs = Infinity;
      this.#problem = '';
    }
    void this.#load(version, isCostly);
  }

  /** Says why `value` is missing or old. Null: it is current. @param {string} subject What the document is, as in "The list". */
  note(subject) {
    const nowMs = performance.now();
    const waitedMs = nowMs - (this.#loading?.beganMs ?? nowMs);
    const isOld = this.#problem !== '' || nowMs - this.#outdatedMs > REST_MS + STALE_MS;
    const sentences = [
      isOld && this.value !== undefined && `${subject} is from ${duration(nowMs - this.#read.atMs)} ago.`,
      this.#problem !== '' && `${subject} cannot be read: ${this.#problem}.`,
      waitedMs > STALE_MS &&
        `${subject} has been loading for ${duration(waitedMs)}. If this page is open in six tabs, close one: a browser makes only six connections to a node.`,
    ].filter(Boolean);
    return sentences.length === 0
      ? null
      : h('p', { key: `note ${subject}`, class: 'hint warning' }, sentences.join(' '));
  }

  /** Never rejects. @param {string} version @param {boolean} isCostly */
  async #load(version, isCostly) {
    this.#loading?.controller.abort();
    const loading = { controller: new AbortController(), beganMs: performance.now() };
    this.#loading = loading;
    const path = this.#path;
    const limit = setTimeout(() => loading.controller.abort(new Error('the node is silent')), ANSWER_MS_MAX);
    try {
      const response = await this.#ask(path, loading.controller.signal);
      if (response.status === 403) this.value = undefined;
      if (!response.ok) throw new Error((await response.text()).trim());
      this.value = await response.json();
      this.#read = { path, version, atMs: loading.beganMs };
      this.#outdatedMs = Infinity;
      this.#problem = '';
    } catch (error) {
      if (this.#loading === loading) this.#problem = failureText(error);
    }
    clearTimeout(limit);
    if (this.#loading !== loading) return;
    this.#loading = undefined;
    const nowMs = performance.now();
    this.#restUntilMs = nowMs + Math.max(REST_MS, isCostly ? (nowMs - loading.beganMs) / LOAD_PART : 0);
    this.#changed();
  }
}
