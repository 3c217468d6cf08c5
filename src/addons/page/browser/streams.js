/** The list of streams: by state, by a part of the name, one page at a time. It is read again after a change of the catalog or a scan. */
import { keepListInHistory, listAddress, listInAddress, listInHistory, SORTS, STATES } from './address.js';
import { bytes, count, counted, duration, exactTime, growth, sentence } from './format.js';
import { goTo, h, section, streamLink, table, timeAgo } from './elements.js';
import { Resource } from './resource.js';

/** @import { Stream } from '../../../generated/plain-types.js' */
/** @import { StatusDocument, StreamList, StreamRow } from '../status-document.js' */
/** @import { ListChoice } from './address.js' */
/** @import { Ask } from './resource.js' */

const STREAM_COLUMNS = [
  'Stream',
  'State',
  { title: 'Size', class: 'number' },
  { title: 'Objects', class: 'number' },
  { title: '7 days', class: 'number' },
  { title: 'When', class: 'number' },
];
const TYPING_MS = 250;

export class StreamBrowser {
  #choice = listInHistory() ?? listInAddress();
  /** The text in the search box. It becomes the search when the typing pauses. */
  #typed = this.#choice.search;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #typing;
  /** @type {Resource<StreamList>} */
  #list;
  #changed;

  /** @param {Ask} ask @param {() => void} changed */
  constructor(ask, changed) {
    this.#list = new Resource(ask, changed);
    this.#changed = changed;
  }

  /** Of the front page with this list. */
  get address() {
    return listAddress(this.#choice);
  }

  /** The address has changed. In the view of one stream, the list keeps its choice. @param {boolean} isShown */
  navigated(isShown) {
    clearTimeout(this.#typing);
    this.#choice = isShown ? listInAddress() : (listInHistory() ?? this.#choice);
    if (!isShown) keepListInHistory(this.#choice);
    this.#typed = this.#choice.search;
  }

  /** @param {string} version */
  follow(version) {
    const { state, search, sort, after } = this.#choice;
    const query = new URLSearchParams({ state, search, sort, after: after.at(-1) ?? '' });
    this.#list.follow(`status/streams?${query}`, version, state !== '' || search !== '' || sort !== 'name');
  }

  /** @param {StatusDocument} status */
  view(status) {
    const list = this.#list.value;
    // The counts are those of the whole cluster.
    const counts = status.isLimited ? undefined : status.leader?.streamCounts;
    const all = counts === undefined ? undefined : Object.values(counts).reduce((sum, each) => sum + each, 0);
    return section(
      'streams',
      'Streams',
      this.#choice.sort === 'name' ? '' : 'only streams that the last scan measured',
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
                'aria-pressed': String(state === this.#choice.state),
                onclick: () => this.#choose({ state }),
              },
              state === '' ? 'All' : sentence(state),
              ' ',
              counts !== undefined && h('span', {}, count((state === '' ? all : counts[state]) ?? 0)),
            ),
          ),
        ),
        this.#sortButtons(),
        h('input', {
          type: 'search',
          id: 'search',
          value: this.#typed,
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
      this.#list.note('The list'),
      list === undefined || (list.streams.length === 0 && this.#list.isOfOtherPath)
        ? h('p', { class: 'empty' }, 'Reading the list')
        : list.streams.length === 0
          ? h('p', { class: 'empty' }, this.#emptyText(list))
          : table(
              'Streams',
              STREAM_COLUMNS,
              list.streams.map((row) => ({ key: row.incarnation, cells: streamCells(row, status) })),
            ),
      list !== undefined && this.#pager(list),
    );
  }

  #sortButtons() {
    return h(
      'div',
      { role: 'group', 'aria-label': 'Order', class: 'states' },
      SORTS.map((sort) =>
        h(
          'button',
          {
            type: 'button',
            'aria-pressed': String(sort === this.#choice.sort),
            onclick: () => this.#choose({ sort }),
          },
          `By ${sort}`,
        ),
      ),
    );
  }

  /** @param {StreamList} list */
  #emptyText({ next, examined }) {
    if (next !== '') return `No match among ${counted(examined, 'name')}. There are more.`;
    const { state, search, sort, after } = this.#choice;
    const kind = [after.length > 0 && 'further', state.toLowerCase(), 'stream'].filter(Boolean).join(' ');
    const subject = sort === 'name' ? kind : `${kind} that the last scan measured`;
    return search === '' ? `There is no ${subject}.` : `No ${subject} has '${search}' in its name.`;
  }

  /** @param {StreamList} list */
  #pager({ next, streams }) {
    const { after } = this.#choice;
    if (next === '' && after.length === 0) return null;
    // A button with the attribute `disabled` would lose the focus.
    const button = (/** @type {string} */ title, /** @type {string[] | false} */ pages) =>
      h(
        'button',
        {
          type: 'button',
          'aria-disabled': String(!pages),
          onclick: () => pages && this.#choose({ after: pages }),
        },
        title,
      );
    return h(
      'nav',
      { 'aria-label': 'Pages of streams' },
      button('Back', after.length > 0 && after.slice(0, -1)),
      h('span', {}, `Page ${count(after.length + 1)}`),
      button(
        streams.length === 0 && next !== '' ? 'Search on' : 'Next',
        next !== '' && !this.#list.isOfOtherPath && [...after, next],
      ),
    );
  }

  /** @param {string} text */
  #type(text) {
    this.#typed = text;
    clearTimeout(this.#typing);
    this.#typing = setTimeout(() => this.#choose({ search: text.trim() }), TYPING_MS);
  }

  /** Begins with the first page, unless the change names another. @param {Partial<ListChoice>} change */
  #choose(change) {
    const before = this.address;
    this.#choice = { ...this.#choice, after: [], ...change };
    // The browser's Back button undoes a click, but not each pause in the typing.
    if (change.search !== undefined || this.address === before) history.replaceState(null, '', this.address);
    else history.pushState(null, '', this.address);
    this.#changed();
    if (change.after !== undefined) goTo('streams');
  }
}

/** @param {StreamRow} row @param {StatusDocument} status */
function streamCells(row, status) {
  const { usage } = row;
  return [
    [streamLink(row), usage?.damaged === true && [' ', h('span', { class: 'damaged' }, 'damaged')]],
    stateCell(row, status),
    usage === undefined ? '-' : bytes(usage.stored.byteCount),
    usage === undefined ? '-' : count(usage.stored.objectCount),
    usage?.growthWeek ? growth(usage.growthWeek, 7) : '-',
    whenCell(row, status.timeMs),
  ];
}

/** @param {Stream} stream @param {StatusDocument} status */
export function stateCell(stream, status) {
  const mark = markOf(stream, status);
  const look = mark === 'held' || mark === 'paused' ? 'held' : stream.state.toLowerCase();
  return h('span', { class: `state ${look}` }, sentence(stream.state), mark && ` (${mark})`);
}

/** One word beside the state. All that a purge waits for is in the stream's view. @param {Stream} stream @param {StatusDocument} status */
function markOf({ incarnation, state, hold, purge }, { guards, leader }) {
  if (hold !== undefined) return 'held';
  if (purge?.pauseTimeMs !== undefined) return 'paused';
  if (state !== 'DELETED' && state !== 'PURGING') return '';
  if (guards?.areAllPurgesPaused) return 'paused';
  if (purge?.awaitsApproval) return 'unapproved';
  // Only the leader knows that the last look blocks a DELETED stream.
  const ofLeader = leader?.pending.find(({ stream }) => stream.incarnation === incarnation)?.stream.purge;
  return (ofLeader ?? purge)?.phase === 'BLOCKED' ? 'blocked' : '';
}

/** The record has the deadline. Only the leader knows whether the purge begins then. @param {Stream} stream @param {number} nowMs */
export function whenCell({ state, hold, createTimeMs, deleteTimeMs, purgeAfterMs = 0, purgeTimeMs }, nowMs) {
  if (state === 'ACTIVE') return h('span', {}, 'created ', timeAgo(createTimeMs, nowMs));
  if (state === 'PURGED') return h('span', {}, 'purged ', timeAgo(purgeTimeMs, nowMs));
  // A hold stops the clock of the grace period.
  if (state !== 'DELETED' || hold !== undefined)
    return h('span', {}, 'deleted ', timeAgo(deleteTimeMs, nowMs));
  const leftMs = purgeAfterMs - nowMs;
  const text = leftMs > 0 ? `grace ends in ${duration(leftMs)}` : `grace ended ${duration(-leftMs)} ago`;
  return h('span', { title: exactTime(purgeAfterMs) }, text);
}
