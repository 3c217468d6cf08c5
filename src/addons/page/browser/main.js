/** Puts the page together, and draws it again for each status, and each second while no status arrives. */
import { streamInAddress } from './address.js';
import { alarmList, alarmsOf } from './alarms.js';
import { historySection } from './charts.js';
import { Connection } from './connection.js';
import { goTo, h, update } from './elements.js';
import { count, duration, qualified, STALE_MS } from './format.js';
import { approvalSection, holdSection, pauseSection, receiptSection } from './guards.js';
import { memberSection } from './members.js';
import { purgeSection } from './purges.js';
import { Resource } from './resource.js';
import { storageSection } from './storage.js';
import { sessionSection, storeSection } from './store.js';
import { purgeInStatus, streamView } from './stream-view.js';
import { StreamBrowser } from './streams.js';
import { ageNote, catalogAgeNote, figures, pageHeader, plainHeader } from './summary.js';

/** @import { StatusDocument, StreamDetails, Usage } from '../status-document.js' */

/** Nothing in the status shows that a scan has ended, so sizes are also read this often. */
const SIZES_EVERY_MS = 10_000;

const root = /** @type {HTMLElement} */ (document.getElementById('page'));
/** @type {StatusDocument | undefined} */
let status;
let receivedMs = 0;

const connection = new Connection((received) => {
  if (status !== undefined && status.scope !== received.scope) forgetData();
  status = received;
  receivedMs = performance.now();
  refresh();
}, draw);
/** @param {string} path @param {AbortSignal} signal */
const askNode = (path, signal) => connection.ask(path, signal);
let data = noData();
let chosen = streamInAddress();

function noData() {
  /** @type {Resource<Usage>} */
  const usage = new Resource(askNode, refresh);
  /** @type {Resource<StreamDetails>} */
  const details = new Resource(askNode, refresh);
  return { usage, details, streams: new StreamBrowser(askNode, refresh) };
}

/** What a token was allowed to see must not stay on the page after the token or its limits have changed. */
function forgetData() {
  status = undefined;
  data = noData();
}

/** It does not wait for the node, which may be down. */
function forgetToken() {
  forgetData();
  connection.useToken('');
  draw();
}

/** Asks for what the present view needs besides the status. */
function refresh() {
  if (status !== undefined && connection.refusal === '') {
    if (chosen === undefined) followFront(status);
    else followStream(status, chosen);
  }
  draw();
}

/** @param {StatusDocument} shown */
function followFront({ leader, leaderProblem, guards, alarms, timeMs }) {
  const purges = leader
    ? [leader.streamCounts.DELETED, leader.streamCounts.PURGING, leader.purges.objectsDeletedTotal]
    : [];
  data.usage.follow('status/usage', [Math.floor(timeMs / SIZES_EVERY_MS), alarms.length, ...purges].join());
  // The list comes from this node, so it follows this node's revision, and not the leader's.
  data.streams.follow(
    [guards?.revision, leaderProblem === '', data.usage.value?.scans?.last?.endTimeMs].join(),
  );
}

/** @param {StatusDocument} shown @param {NonNullable<typeof chosen>} stream */
function followStream(shown, stream) {
  const { guards, timeMs } = shown;
  const details = data.details.value;
  const { purge, purgeAfterMs = 0 } = details?.purge?.stream ?? {};
  const isDue = purge && (purge.phase === 'WAITING' ? purgeAfterMs <= timeMs : purge.phase !== 'PAUSED');
  // The progress of a purge changes without a new revision.
  const isMoving = isDue && purgeInStatus(details, shown) === undefined;
  const tick = isMoving ? timeMs : Math.floor(timeMs / SIZES_EVERY_MS);
  const path = `status/stream?${new URLSearchParams(stream)}`;
  data.details.follow(path, [guards?.revision, tick].join(), details?.hasOlderReceipts);
}

function draw() {
  const focused = document.activeElement;
  const around = focused?.closest('section');
  drawParts();
  // The focused row or button is gone. The keyboard continues from its section, and not from the top of the page.
  if (focused?.isConnected === false)
    (around?.isConnected ? around : document.getElementById('main'))?.focus({ preventScroll: true });
}

function drawParts() {
  if (connection.refusal !== '' && status !== undefined) forgetData();
  const ageMs = performance.now() - receivedMs;
  const isLive = status !== undefined && ageMs < STALE_MS;
  document.title = titleOfPage(isLive);
  root.classList.toggle('stale', status !== undefined && !isLive);
  if (connection.refusal !== '') update(root, plainHeader(), tokenForm());
  else update(root, pageHeader(status, { text: linkText(isLive, ageMs), isLive }), content(isLive, ageMs));
}

/** What an operator asks comes first, and how the cluster works comes last. @param {StatusDocument} shown @param {boolean} isLive */
function frontPage(shown, isLive) {
  const { isLimited, timeMs } = shown;
  return [
    figures(shown, data.usage.value, isLive),
    alarmList(shown),
    ageNote(shown),
    catalogAgeNote(shown),
    data.usage.note('Storage use'),
    isLimited &&
      h(
        'p',
        { key: 'limited', class: 'hint' },
        'Your access is limited. Storage counts only your streams, and other totals count the whole cluster. Lists leave out sessions and other streams, and only the list of streams is complete.',
      ),
    h(
      'div',
      { key: 'wide', class: 'wide' },
      storageSection(data.usage.value, isLimited, timeMs),
      approvalSection(shown),
      purgeSection(shown),
      pauseSection(shown),
      holdSection(shown),
      data.streams.view(shown),
      receiptSection(shown),
    ),
    h('div', { key: 'side', class: 'side' }, historySection(shown), sessionSection(shown)),
    h('div', { key: 'members', class: 'wide' }, memberSection(shown)),
    h('div', { key: 'store', class: 'side' }, storeSection(shown)),
  ];
}

/** @param {boolean} isLive @param {number} ageMs */
function content(isLive, ageMs) {
  const forget =
    connection.hasToken && h('button', { type: 'button', onclick: forgetToken }, 'Forget the token');
  if (status === undefined) {
    const isRetrying = connection.problem !== '';
    const note = isRetrying && h('p', { class: 'age' }, 'The status appears as soon as the node answers.');
    return [
      h('main', { key: 'main', id: 'main', tabindex: '-1' }, note),
      // The token itself may be why no status arrives.
      isRetrying && forget && h('footer', { key: 'footer' }, forget),
    ];
  }
  // Deadlines come closer also while the node is silent.
  const shown = isLive ? status : { ...status, timeMs: status.timeMs + ageMs };
  const look = chosen === undefined ? (status.leaderProblem === '' ? '' : 'leaderless') : 'one-stream';
  return [
    h(
      'main',
      { key: 'main', id: 'main', tabindex: '-1', class: look },
      chosen === undefined
        ? frontPage(shown, isLive)
        : [streamView(chosen, data.details, shown), catalogAgeNote(shown)],
    ),
    h(
      'footer',
      { key: 'footer' },
      h('span', {}, `Sexton ${status.node.version}. This page only reads.`),
      chosen === undefined && h('span', {}, h('kbd', {}, '/'), ' searches streams'),
      forget,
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
  return `${mark}${chosen === undefined ? '' : `${qualified(chosen)} - `}${status.clusterId} - Sexton`;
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

function navigated() {
  chosen = streamInAddress();
  data.streams.navigated(chosen === undefined);
  refresh();
}

window.addEventListener('hashchange', () => {
  navigated();
  document.getElementById('main')?.focus({ preventScroll: true });
  if (chosen !== undefined) window.scrollTo(0, 0);
});

// A link to a part of the page, such as `#alarms`, must not replace the address, which says what the page shows.
document.addEventListener('click', (event) => {
  const link = event.target instanceof Element ? event.target.closest('a') : null;
  const [, id] = /^#(\w+)$/.exec(link?.getAttribute('href') ?? '') ?? [];
  if (id === undefined || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  if (id !== 'main' && chosen !== undefined) {
    history.pushState(null, '', data.streams.address);
    navigated();
  }
  goTo(id);
});

setInterval(() => {
  if (performance.now() - receivedMs > STALE_MS) draw();
}, 1_000);
// A tab that was opened in the background connects when it is shown.
if (!document.hidden) connection.open();
draw();
