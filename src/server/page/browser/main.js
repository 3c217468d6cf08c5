/** Puts the page together, and draws it again for each status, and each second while no status arrives. */
import { alarmList, alarmsOf } from './alarms.js';
import { historySection } from './charts.js';
import { Connection } from './connection.js';
import { h, update } from './elements.js';
import { count, duration, qualified } from './format.js';
import { approvalSection, holdSection, receiptSection } from './guards.js';
import { memberSection } from './members.js';
import { purgeSection } from './purges.js';
import { Resource } from './resource.js';
import { storageSection } from './storage.js';
import { sessionSection, storeSection } from './store.js';
import { streamView } from './stream-view.js';
import { StreamBrowser } from './streams.js';
import { ageNote, figures, pageHeader, plainHeader } from './summary.js';

/** @import { StatusDocument, StreamDetails, UsageOverview } from '../status-document.js' */

/** Without a status for this long the page says that it is old. */
const STALE_MS = 3_500;

const root = /** @type {HTMLElement} */ (document.getElementById('page'));
/** @type {StatusDocument | undefined} */
let status;
let receivedMs = 0;

const connection = new Connection((received) => {
  status = received;
  receivedMs = performance.now();
  refresh();
}, draw);
/** @param {string} path @param {AbortSignal} signal */
const askNode = (path, signal) => connection.ask(path, signal);
let front = frontData();
let chosen = chosenStream();

function frontData() {
  /** @type {Resource<UsageOverview>} */
  const usage = new Resource('status/usage', askNode, draw);
  return { usage, streams: new StreamBrowser(askNode, draw) };
}

/** The stream that the address names: `#stream=TENANT/NAME`, optionally with `&incarnation=NUMBER`. */
function chosenStream() {
  const fragment = new URLSearchParams(location.hash.slice(1));
  const text = fragment.get('stream');
  if (text === null) return undefined;
  const at = text.indexOf('/');
  const named = { tenant: text.slice(0, Math.max(0, at)), name: text.slice(at + 1) };
  const query = new URLSearchParams({ ...named, incarnation: fragment.get('incarnation') ?? '' });
  /** @type {Resource<StreamDetails>} */
  const details = new Resource(`status/stream?${query}`, askNode, draw);
  return { named, details };
}

/** Asks for what the present view needs besides the status. */
function refresh() {
  if (status !== undefined) {
    void (chosen?.details ?? front.usage).refresh();
    if (chosen === undefined) front.streams.follow(status, front.usage.value?.scan.endTimeMs ?? 0);
  }
  draw();
}

function draw() {
  // What an earlier token was allowed to see must not stay on the page.
  if (connection.refusal !== '' && status !== undefined)
    [status, front, chosen] = [undefined, frontData(), chosenStream()];
  const ageMs = performance.now() - receivedMs;
  const isLive = status !== undefined && ageMs < STALE_MS;
  document.title = titleOfPage(isLive);
  root.classList.toggle('stale', status !== undefined && !isLive);
  if (connection.refusal !== '') update(root, plainHeader(), tokenForm());
  else update(root, pageHeader(status, { text: linkText(isLive, ageMs), isLive }), content(isLive));
}

/** What an operator asks comes first, and how the cluster works comes last. @param {StatusDocument} shown @param {boolean} isLive */
function frontPage(shown, isLive) {
  const { isLimited, timeMs } = shown;
  return [
    figures(shown, front.usage.value, isLive),
    alarmList(shown),
    ageNote(shown),
    isLimited &&
      h(
        'p',
        { key: 'limited', class: 'hint' },
        'Your access is limited. Storage counts only your streams, and other totals count the whole cluster. Lists leave out sessions and other streams, and only the list of streams is complete.',
      ),
    h(
      'div',
      { key: 'wide', class: 'wide' },
      storageSection(front.usage.value, isLimited, timeMs),
      approvalSection(shown),
      purgeSection(shown),
      holdSection(shown),
      front.streams.view(shown),
      receiptSection(shown),
    ),
    h('div', { key: 'side', class: 'side' }, historySection(shown), sessionSection(shown)),
    h('div', { key: 'members', class: 'wide' }, memberSection(shown)),
    h('div', { key: 'store', class: 'side' }, storeSection(shown)),
  ];
}

/** @param {boolean} isLive */
function content(isLive) {
  if (status === undefined) return null;
  const look = chosen === undefined ? (status.leaderProblem === '' ? '' : 'leaderless') : 'one-stream';
  return [
    h(
      'main',
      { key: 'main', id: 'main', tabindex: '-1', class: look },
      chosen === undefined
        ? frontPage(status, isLive)
        : streamView(chosen.named, chosen.details, status.timeMs),
    ),
    h(
      'footer',
      { key: 'footer' },
      h('span', {}, `Sexton ${status.node.version}. This page only reads.`),
      chosen === undefined && h('span', {}, h('kbd', {}, '/'), ' searches streams'),
      connection.hasToken &&
        h('button', { type: 'button', onclick: () => connection.useToken('') }, 'Forget the token'),
    ),
  ];
}

/** @param {boolean} isLive @param {number} ageMs */
function linkText(isLive, ageMs) {
  if (isLive) return `live from member ${status?.node.memberId ?? ''}`;
  const why = connection.problem === '' ? '' : `: ${connection.problem}`;
  if (status === undefined) return connection.problem === '' ? '' : `no connection${why}`;
  return `old, last heard ${duration(ageMs)} ago${why}`;
}

/** @param {boolean} isLive */
function titleOfPage(isLive) {
  if (status === undefined) return 'Sexton';
  const alarms = alarmsOf(status).length;
  const mark = isLive ? (alarms > 0 ? `(${count(alarms)}) ` : '') : '(old) ';
  return `${mark}${chosen === undefined ? '' : `${qualified(chosen.named)} - `}${status.clusterId} - Sexton`;
}

function tokenForm() {
  return h(
    'main',
    { key: 'token', id: 'main', class: 'token', tabindex: '-1' },
    h('h2', {}, 'Sign in'),
    h('p', {}, 'This page needs a token. Enter a token of any role. The browser keeps it only in this tab.'),
    h(
      'form',
      {
        onsubmit: (/** @type {SubmitEvent} */ event) => {
          event.preventDefault();
          const form = /** @type {HTMLFormElement} */ (event.target);
          connection.useToken(String(new FormData(form).get('token') ?? '').trim());
        },
      },
      h('label', { for: 'token' }, 'Token'),
      h('input', {
        id: 'token',
        name: 'token',
        type: 'password',
        required: true,
        autocomplete: 'off',
        spellcheck: 'false',
      }),
      h('button', { type: 'submit' }, 'Show the status'),
    ),
    h('p', { class: 'hint serious', role: 'alert' }, connection.hasToken ? connection.refusal : ''),
  );
}

document.addEventListener('keydown', (event) => {
  const isTyping = event.target instanceof HTMLInputElement;
  if (event.key !== '/' || isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
  const search = document.getElementById('search');
  if (search === null) return;
  event.preventDefault();
  search.focus();
});

window.addEventListener('hashchange', () => {
  // A link to a part of the present view stays in that view.
  if (document.getElementById(location.hash.slice(1)) !== null) return;
  chosen = chosenStream();
  refresh();
  document.getElementById('main')?.focus({ preventScroll: true });
  if (chosen !== undefined) window.scrollTo(0, 0);
});

setInterval(() => {
  if (performance.now() - receivedMs > STALE_MS) draw();
}, 1_000);
connection.open();
draw();
