/**
 * The address says what the page shows, so that a reload, a link and the Back button lead to the same view:
 *
 *   #stream=TENANT/NAME&incarnation=NUMBER              one stream
 *   #state=DELETED&search=web&sort=size&after=TOKEN     the front page with its list of streams; one `after` for each turned page
 */

/**
 * The browser cannot import the list of states. The type keeps this copy equal to it.
 * @type {readonly ['', ...typeof import('../../../shared/vocabulary/enum-names.js').STREAM_STATES]}
 */
export const STATES = ['', 'ACTIVE', 'DELETED', 'PURGING', 'PURGED'];
export const SORTS = ['name', 'size', 'growth'];

/** @typedef {{ state: (typeof STATES)[number], search: string, sort: string, after: readonly string[] }} ListChoice */

/** Undefined: the address is that of the front page. */
export function streamInAddress() {
  const fragment = new URLSearchParams(location.hash.slice(1));
  const text = fragment.get('stream');
  if (text === null) return undefined;
  const at = text.indexOf('/');
  const incarnation = fragment.get('incarnation') ?? '';
  return { tenant: text.slice(0, Math.max(0, at)), name: text.slice(at + 1), incarnation };
}

/** @returns {ListChoice} */
export function listInAddress(address = location.hash) {
  const fragment = new URLSearchParams(address.slice(1));
  return {
    state: STATES.find((each) => each === fragment.get('state')) ?? '',
    search: fragment.get('search') ?? '',
    sort: SORTS.find((each) => each === fragment.get('sort')) ?? 'name',
    after: fragment.getAll('after'),
  };
}

/** The view of a stream keeps the list that has led to it in its entry of the history, which survives a reload. @param {ListChoice} choice */
export function keepListInHistory(choice) {
  history.replaceState(listAddress(choice), '');
}

export function listInHistory() {
  return typeof history.state === 'string' ? listInAddress(history.state) : undefined;
}

/** @param {ListChoice} choice */
export function listAddress({ state, search, sort, after }) {
  const fragment = new URLSearchParams();
  if (state !== '') fragment.set('state', state);
  if (search !== '') fragment.set('search', search);
  if (sort !== 'name') fragment.set('sort', sort);
  for (const token of after) fragment.append('after', token);
  return `#${fragment}`;
}
