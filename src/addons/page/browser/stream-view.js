/** The view of one stream: its size over time, what the last scan found in it, its purge, its history, its record, and the receipts of its name. */
import { alarmNote } from './alarms.js';
import { decisionSection } from './decisions.js';
import { bytes, count, counted, duration, exactTime, qualified, sentence } from './format.js';
import { command, facts, h, prose, section, streamLink, table, timeAgo } from './elements.js';
import { receiptTable } from './guards.js';
import { ownPause, pauseText, purgeList } from './purges.js';
import { sizeChart } from './size-chart.js';
import { oldVersionsOf, scanAge, sizeText, trendText, withoutSizes } from './storage.js';
import { stateCell, whenCell } from './streams.js';

/** @import { CheckFinding, Hold } from '../../../generated/plain-types.js' */
/** @import { StatusDocument, StreamDetails, StreamFacts, Usage } from '../status-document.js' */
/** @import { Resource } from './resource.js' */

/**
 * @param {{ tenant: string, name: string }} named
 * @param {Resource<StreamDetails>} resource
 * @param {StatusDocument} status
 */
export function streamView(named, resource, status) {
  const value = resource.isOfOtherPath ? undefined : resource.value;
  const state = value?.stream?.state;
  const pause = ownPause(value?.stream?.purge);
  const nowMs = status.timeMs;
  return [
    h(
      'div',
      { key: 'title', class: 'stream-title' },
      h('a', { href: '#streams' }, '← All streams'),
      h('h2', {}, qualified(named)),
      value?.stream && stateCell(value.stream, status),
    ),
    alarmNote(status),
    resource.note('This view'),
    value !== undefined &&
      value.stream === undefined &&
      h('p', { key: 'gone', class: 'empty' }, 'The catalog has no such stream, or has forgotten it.'),
    ...(value?.stream?.holds ?? []).map((hold) => holdNote(hold, nowMs)),
    pause && h('p', { key: 'pause', class: 'hold' }, pauseText('Its purge was paused', pause, nowMs)),
    value !== undefined && [
      h(
        'div',
        { key: 'wide', class: 'wide' },
        ownPurgeSection(value, status),
        incarnationSection(value, status),
        value.stream !== undefined &&
          state !== 'PURGED' && [sizeSection(value.usage, nowMs), findingSection(value)],
        decisionSection(value.history),
        section(
          'receipts',
          'Receipts',
          value.hasOlderReceipts
            ? prose("These are the latest. 'sexton purge history' lists all of them")
            : 'of all streams with this name',
          receiptTable(value.receipts, nowMs),
        ),
      ),
      value.stream !== undefined &&
        h('div', { key: 'side', class: 'side' }, recordSections(value.stream, nowMs)),
    ],
  ];
}

/** The status has only the first purges, but those are the most recent figures. @param {StreamDetails | undefined} details @param {StatusDocument} status */
export function purgeInStatus(details, { leader, leaderProblem }) {
  if (leaderProblem !== '') return undefined;
  return leader?.pending.find(({ stream }) => stream.incarnation === details?.stream?.incarnation);
}

/** @param {StreamDetails} details @param {StatusDocument} status */
function ownPurgeSection(details, status) {
  const { stream } = details;
  if (stream?.state !== 'DELETED' && stream?.state !== 'PURGING') return null;
  const purge = purgeInStatus(details, status) ?? details.purge;
  const commands = new Set(purge?.stream.purge?.waitsFor.map((wait) => wait.command).filter(Boolean));
  const isDeleted = stream.state === 'DELETED';
  return section(
    'purge',
    'Purge',
    '',
    purge === undefined
      ? h('p', { class: 'empty' }, 'The leader has not reported the progress of this purge.')
      : purgeList([purge], status.timeMs),
    facts([
      isDeleted && ['Deadline', deadlineText(stream, status.timeMs)],
      isDeleted && [
        'To undelete',
        stream.undeleteCommand === ''
          ? 'The name has been created again. This stream can return only after the new one is deleted.'
          : command(stream.undeleteCommand, 'command'),
      ],
      commands.size > 0 && ['To purge', [...commands].map((text) => h('div', {}, command(text, 'command')))],
    ]),
  );
}

/** @param {StreamFacts} stream @param {number} nowMs */
function deadlineText(stream, nowMs) {
  const stoppedMs = stream.graceLeftUnderHoldMs ?? 0;
  if (stoppedMs > 0)
    return `The clock is stopped while the stream is held. After the release, ${duration(stoppedMs)} of the grace period will remain.`;
  const { purgeAfterMs = 0 } = stream;
  const leftMs = purgeAfterMs - nowMs;
  const deadline = exactTime(purgeAfterMs);
  return leftMs > 0
    ? `The grace period ends at ${deadline}, in ${duration(leftMs)}.`
    : `The grace period ended at ${deadline}.`;
}

/** @param {Hold} hold @param {number} nowMs */
function holdNote({ reason, heldBy, holdTimeMs }, nowMs) {
  return h(
    'p',
    { key: `hold ${reason}`, class: 'hold' },
    h('strong', {}, 'This stream is held.'),
    ' ',
    h('bdi', {}, reason),
    h('small', {}, 'The hold was placed ', whenAndWho(holdTimeMs, heldBy, nowMs), '.'),
  );
}

/** @param {StreamDetails} details @param {StatusDocument} status */
function incarnationSection({ otherIncarnations, hasMoreIncarnations }, status) {
  if (otherIncarnations.length === 0) return null;
  return section(
    'incarnations',
    'Other incarnations',
    hasMoreIncarnations
      ? prose("These are the oldest. 'sexton stream list --all' lists all of them")
      : 'they have this name, and still have data',
    table(
      'Other incarnations',
      ['Stream', 'Incarnation', 'State', 'Prefix', { title: 'When', class: 'number' }],
      otherIncarnations.map((row) => ({
        key: row.incarnation,
        cells: [
          streamLink(row),
          String(row.incarnation),
          stateCell(row, status),
          h('code', {}, row.prefix),
          whenCell(row, status.timeMs),
        ],
      })),
    ),
  );
}

/** @param {Usage} usage @param {number} nowMs */
function sizeSection(usage, nowMs) {
  const [measured] = usage.streams;
  const none = h('p', { class: 'empty' }, 'The last scan has no size for it: the stream is empty or newer.');
  if (measured === undefined)
    return section('size', 'Size', scanAge(usage, nowMs), usage.scans?.last ? none : withoutSizes(usage));
  const { stored, history, retentionDays } = measured;
  return section(
    'size',
    'Size',
    scanAge(usage, nowMs),
    usage.problem !== '' && h('p', { class: 'hint warning' }, prose(usage.problem)),
    h(
      'div',
      { class: 'chart-and-facts' },
      sizeChart('Size', history),
      facts([
        ['Stored', sizeText(stored)],
        stored.oldVersionCount > 0 && ['Old versions', sizeText(oldVersionsOf(stored))],
        ['Growth', trendText(measured)],
        retentionDays !== undefined && ['Retention', counted(retentionDays, 'day')],
      ]),
    ),
  );
}

/** @param {StreamDetails} details */
function findingSection({ usage, stream }) {
  const [measured] = usage.streams;
  if (measured === undefined || (stream?.state !== 'ACTIVE' && !measured.damaged)) return null;
  const { damaged, leftOut, findings } = measured;
  const none = damaged
    ? 'The stream is damaged, but the scan has not kept the details.'
    : 'The last scan has no findings for this stream.';
  return section(
    'findings',
    'Findings',
    prose("'sexton check' shows the current state"),
    leftOut !== '' && h('p', { class: 'hint' }, `Left out: ${leftOut}`),
    findings.length === 0 ? h('p', { class: 'empty' }, none) : findings.map(findingCard),
  );
}

/** @param {CheckFinding} finding */
function findingCard(finding) {
  const { kind, days, dayCount, files, objectCount } = finding;
  const isDamage = finding.severity === 'DAMAGE';
  const size = `${counted(objectCount, 'file')}, ${bytes(finding.byteCount)}`;
  return h(
    'article',
    { key: kind, class: isDamage ? 'finding damage' : 'finding' },
    h('h3', {}, `${isDamage ? 'Damage' : 'Notice'}: ${sentence(kind).toLowerCase()}`),
    facts([
      ['Effect', finding.effect],
      ['Cause', finding.cause],
      ['Remedy', finding.remedy.split('`').map((part, at) => (at % 2 === 0 ? part : command(part)))],
      dayCount > 0 && [
        'Days',
        days.join(', ') + (dayCount > days.length ? ` and ${count(dayCount - days.length)} more` : ''),
      ],
    ]),
    files.length > 0 &&
      h(
        'details',
        {},
        h('summary', {}, objectCount > files.length ? `Examples of ${size}` : size),
        files.map(({ key, rowCount, note }) =>
          h(
            'p',
            {},
            h('code', {}, key),
            h(
              'small',
              {},
              [rowCount !== undefined && counted(rowCount, 'row'), note].filter(Boolean).join(', '),
            ),
          ),
        ),
      ),
  );
}

/** @param {StreamFacts} stream @param {number} nowMs */
function recordSections(stream, nowMs) {
  const { deleteTimeMs, purgeTimeMs } = stream;
  const { deleteNote = '', lateEvents } = stream.purge ?? {};
  const labels = Object.entries(stream.labels);
  return [
    section(
      'record',
      'Record',
      '',
      facts([
        ['Prefix', h('code', {}, stream.prefix)],
        ['Incarnation', String(stream.incarnation)],
        ['Created', whenAndWho(stream.createTimeMs, stream.createdBy, nowMs)],
        deleteTimeMs !== undefined && ['Deleted', whenAndWho(deleteTimeMs, stream.deletedBy, nowMs)],
        deleteNote !== '' && ['Deleted for', h('bdi', {}, deleteNote)],
        lateEvents !== undefined && [
          'Latest event',
          whenAndWho(lateEvents.latestTimeMs, lateEvents.sender, nowMs),
        ],
        purgeTimeMs !== undefined && ['Purged', timeAgo(purgeTimeMs, nowMs)],
      ]),
    ),
    section(
      'labels',
      'Labels',
      '',
      labels.length === 0
        ? h('p', { class: 'empty' }, 'This stream has no labels.')
        : facts(labels.map(([key, value]) => [key, h('bdi', {}, value)])),
    ),
  ];
}

/** `principal` is '' if access control was off. @param {number | undefined} timeMs @param {string} principal @param {number} nowMs */
function whenAndWho(timeMs, principal, nowMs) {
  return [timeAgo(timeMs, nowMs), principal !== '' && ` by ${principal}`];
}
