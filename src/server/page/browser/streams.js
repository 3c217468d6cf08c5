/** The list of streams: by state, by a part of the name, one page at a time. It is read again after a change of the catalog or a scan. */
import { bytes, count, counted, duration, exactTime, growth } from './format.js';
import { h, section, streamLink, table } from './elements.js';

/** @import { SizedList, SizedRow, StatusDocument, StreamList, StreamRow, StreamStateName } from '../status-document.js' */

/**
 * The browser cannot import the list of states. The type keeps this copy equal to it.
 * @type {readonly ['', ...typeof import('../../../shared/enum-names.js').STREAM_STATES]}
 */
const STATES = ['', 'ACTIVE', 'DELETED', 'PURGING', 'PURGED'];
const SORTS = ['name', 'size', 'growth'];
const STREAM_COLUMNS = [
  'Stream',
  'State',
  { title: 'Size', class: 'number' },
  { title: 'Objects', class: 'number' },
  { title: '7 days', class: 'number' },
  { title: 'When', class: 'number' },
];
const TYPING_MS = 250;
const RELOAD_MS = 2_000;
/** A search that takes long is repeated less often: at most this part of the time is spent on it. */
const LOAD_PART = 1 / 20;

export class StreamBrowser {
  /** @type {(typeof STATES)[number]} */
  #state = '';
  #search = '';
  #sort = 'name';
  /** Where each page begins, up to the present one. */
  #pages = [''];
  /** @type {SizedList | undefined} */
  #list;
  #problem = '';
  /** The revision and the scan that the list shows at least. */
  #version = '';
  #nextLoadMs = 0;
  /** @type {AbortController | undefined} */
  #loading;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #typing;
  /** @type {(path: string, signal: AbortSignal) => Promise<Response>} */
  #ask;
  #changed;

  /**
   * @param {(path: string, signal: AbortSignal) => Promise<Response>} ask
   * @param {() => void} changed
   */
  constructor(ask, changed) {
    this.#ask = ask;
    this.#changed = changed;
  }

  /** @param {StatusDocument} status @param {number} scanTimeMs */
  follow({ leader }, scanTimeMs) {
    const version = `${leader?.revision ?? 0} ${scanTimeMs}`;
    if (version === this.#version || this.#loading !== undefined || performance.now() < this.#nextLoadMs)
      return;
    this.#version = version;
    void this.#load();
  }

  /** @param {StatusDocument} status */
  view({ leader, timeMs }) {
    const list = this.#list;
    const counts = leader?.streams;
    const all = counts === undefined ? undefined : Object.values(counts).reduce((sum, each) => sum + each, 0);
    return section(
      'streams',
      'Streams',
      this.#sort === 'name' ? '' : 'only streams that the last scan measured',
      h(
        'div',
        { class: 'filters' },
        h(
          'div',
          { role: 'group', 'aria-label': 'State', class: 'states' },
          STATES.map((state) =>
            h(
              'button',
              {
                type: 'button',
                key: state,
                'aria-pressed': String(state === this.#state),
                onclick: () => this.#show(state, this.#search),
              },
              state === '' ? 'All' : titleOf(state),
              ' ',
              counts !== undefined && h('span', {}, count(state === '' ? (all ?? 0) : counts[state])),
            ),
          ),
        ),
        this.#sortButtons(),
        h('input', {
          type: 'search',
          id: 'search',
          value: this.#search,
          placeholder: 'Part of a name',
          'aria-label': 'Search streams by a part of the name',
          'aria-keyshortcuts': '/',
          maxlength: 255,
          spellcheck: 'false',
          autocomplete: 'off',
          oninput: (/** @type {Event} */ event) =>
            this.#type(/** @type {HTMLInputElement} */ (event.target).value),
        }),
      ),
      this.#problem !== '' && h('p', { class: 'hint warning', role: 'alert' }, this.#problem),
      list === undefined
        ? h('p', { class: 'empty' }, 'Reading the list')
        : list.streams.length === 0
          ? h('p', { class: 'empty' }, this.#emptyText(list))
          : table(
              'Streams',
              STREAM_COLUMNS,
              list.streams.map((row) => ({ key: row.incarnation, cells: streamCells(row, timeMs) })),
            ),
      list !== undefined && this.#pager(list),
    );
  }

  #sortButtons() {
    const choose = (/** @type {string} */ sort) => () => {
      this.#sort = sort;
      this.#show(this.#state, this.#search);
    };
    return h(
      'div',
      { role: 'group', 'aria-label': 'Order', class: 'states' },
      SORTS.map((sort) =>
        h(
          'button',
          { type: 'button', 'aria-pressed': String(sort === this.#sort), onclick: choose(sort) },
          `By ${sort}`,
        ),
      ),
    );
  }

  /** @param {StreamList} list */
  #emptyText({ next, examined }) {
    if (next !== '') return `No match among ${counted(examined, 'name')}. There are more.`;
    return this.#search === '' ? 'There are none.' : `No stream has '${this.#search}' in its name.`;
  }

  /** @param {StreamList} list */
  #pager({ next, streams }) {
    const page = this.#pages.length;
    if (next === '' && page === 1) return null;
    const turn = (/** @type {string[]} */ pages) => () => {
      this.#pages = pages;
      void this.#load();
    };
    return h(
      'nav',
      { 'aria-label': 'Pages of streams' },
      h('button', { type: 'button', disabled: page === 1, onclick: turn(this.#pages.slice(0, -1)) }, 'Back'),
      h('span', {}, `Page ${count(page)}`),
      h(
        'button',
        { type: 'button', disabled: next === '', onclick: turn([...this.#pages, next]) },
        streams.length === 0 ? 'Search on' : 'Next',
      ),
    );
  }

  /** @param {string} search */
  #type(search) {
    clearTimeout(this.#typing);
    this.#typing = setTimeout(() => this.#show(this.#state, search.trim()), TYPING_MS);
  }

  /** @param {(typeof STATES)[number]} state @param {string} search */
  #show(state, search) {
    this.#state = state;
    this.#search = search;
    this.#pages = [''];
    void this.#load();
    this.#changed();
  }

  async #load() {
    this.#loading?.abort();
    const loading = new AbortController();
    this.#loading = loading;
    const beganMs = performance.now();
    const query = new URLSearchParams({
      state: this.#state,
      search: this.#search,
      sort: this.#sort,
      after: this.#pages.at(-1) ?? '',
    });
    try {
      const response = await this.#ask(`status/streams?${query}`, loading.signal);
      if (!response.ok) throw new Error((await response.text()).trim());
      this.#list = await response.json();
      this.#problem = '';
    } catch (error) {
      if (loading.signal.aborted) return;
      this.#problem = `The list cannot be read: ${error instanceof Error ? error.message : 'unknown error'}`;
      this.#version = '';
    }
    if (this.#loading !== loading) return;
    this.#loading = undefined;
    const nowMs = performance.now();
    this.#nextLoadMs = nowMs + Math.max(RELOAD_MS, (nowMs - beganMs) / LOAD_PART);
    this.#changed();
  }
}

/** @param {SizedRow} row @param {number} nowMs */
function streamCells(row, nowMs) {
  const { usage } = row;
  return [
    [streamLink(row), usage?.isDamaged === true && [' ', h('span', { class: 'damaged' }, 'damaged')]],
    stateCell(row),
    usage === null ? '-' : bytes(usage.bytes),
    usage === null ? '-' : count(usage.objects),
    usage?.week ? growth(usage.week, 7) : '-',
    whenCell(row, nowMs),
  ];
}

/** @param {StreamRow} row */
export function stateCell({ state, isHeld }) {
  return h(
    'span',
    { class: `state ${isHeld ? 'held' : state.toLowerCase()}` },
    isHeld ? `${titleOf(state)} (held)` : titleOf(state),
  );
}

/** @param {StreamRow} row @param {number} nowMs */
export function whenCell(row, nowMs) {
  const { state, createTimeMs, deleteTimeMs, purgeAfterMs, purgeTimeMs } = row;
  /** @param {string} what @param {number} timeMs */
  const since = (what, timeMs) =>
    h('span', { title: exactTime(timeMs) }, `${what} ${duration(nowMs - timeMs)} ago`);
  const when = {
    ACTIVE: () => since('created', createTimeMs),
    DELETED: () =>
      purgeAfterMs > nowMs
        ? h('span', { title: exactTime(purgeAfterMs) }, `purge in ${duration(purgeAfterMs - nowMs)}`)
        : since('due', purgeAfterMs),
    PURGING: () => since('deleted', deleteTimeMs),
    PURGED: () => since('purged', purgeTimeMs),
  };
  if (row.isHeld && state !== 'ACTIVE') return since('deleted', deleteTimeMs);
  return row.awaitsApproval ? 'waits for approval' : when[state]();
}

/** @param {StreamStateName} state */
function titleOf(state) {
  return state.charAt(0) + state.slice(1).toLowerCase();
}
