/**
 * The status output of `sexton parseable sync`. On a terminal it is one table that is updated each second. Elsewhere it
 * is one JSON object on a line for each node that has changed, and for all nodes once a minute.
 */
import type { ComparisonStatus } from '../../addons/parseable/compare/catalog-comparison.js';
import type { NodeStatus, SyncStatus } from '../../addons/parseable/sync/status.js';
import { formatDuration } from '../duration.js';
import { count, qualifiedName, time } from '../terminal/format.js';
import { jsonLine } from '../terminal/print.js';
import { type Column, renderFields, renderTable, type TableLook } from '../terminal/table.js';
import { ALL_EVERY_MS, type StatusView } from './common.js';

const COLUMNS: readonly Column[] = [
  { title: 'NODE' },
  { title: 'KIND' },
  { title: 'STATE' },
  { title: 'SESSION' },
  { title: 'PENDING', align: 'right' },
  { title: 'SETTLING', align: 'right' },
  { title: 'TAKEN UP', align: 'right' },
  { title: 'DRAINED', align: 'right' },
  { title: 'LAST ACK' },
  { title: 'NEXT TRY' },
  { title: 'ERROR' },
];

export function syncTable(status: SyncStatus, nowMs: number, look: TableLook = {}): string {
  const fields: [string, string][] = [
    [
      'catalog',
      status.catalogError === ''
        ? `revision ${status.revision ?? '-'}`
        : `not readable: ${status.catalogError}`,
    ],
  ];
  if (status.discoveryError !== '') fields.push(['discovery', status.discoveryError]);
  for (const warning of new Set(status.nodes.map((node) => node.versionWarning)))
    if (warning !== '') fields.push(['version', warning]);
  const heldAgain = status.nodes.reduce((sum, node) => sum + node.heldAgainTotal, 0);
  const missed = status.nodes.reduce((sum, node) => sum + node.missedTotal, 0);
  if (heldAgain > 0)
    fields.push(['held again', `${count(heldAgain)}: clients still send to deleted streams`]);
  if (missed > 0)
    fields.push([
      'missed',
      `${count(missed)} streams: a node still had them after their purge, and needed a restart`,
    ]);
  if (status.comparison !== undefined) fields.push(...comparisonFields(status.comparison));
  return `${renderFields(fields)}\n${renderTable(
    COLUMNS,
    status.nodes.map((node) => nodeRow(node, nowMs)),
    look,
  )}`;
}

/** Differences between the deployment and the catalog. Without a difference there is no line. */
function comparisonFields(comparison: ComparisonStatus): [string, string][] {
  const fields: [string, string][] = [];
  const { problem, heldBack, adoptedTotal, followedTotal, newCount, newStreams } = comparison;
  const { missingCount, missingStreams, adoptNew, followDeletes } = comparison;
  if (problem !== '' && comparison.lastLookTimeMs !== undefined) fields.push(['not compared', problem]);
  if (adoptedTotal > 0)
    fields.push(['adopted', `${count(adoptedTotal)} streams that were created only in Parseable`]);
  if (newCount > 0) {
    const tail = adoptNew ? '' : `; to add them to the catalog, use 'sexton adopt NAME' or --adopt-new on`;
    fields.push(['not in catalog', `${count(newCount)}: ${namesOf(newStreams)}${tail}`]);
  }
  if (followedTotal > 0)
    fields.push([
      'deleted',
      `${count(followedTotal)} streams in the catalog, because they were deleted in Parseable`,
    ]);
  if (missingCount > 0) {
    const tail = followDeletes ? '' : `; 'sexton check NAME' shows what is left`;
    fields.push(['missing', `${count(missingCount)}: ${namesOf(missingStreams)}${tail}`]);
  }
  if (missingCount > 0 && followDeletes && heldBack !== '' && heldBack !== problem)
    fields.push(['not deleted', heldBack]);
  return fields;
}

/** The table shows only a few names. `-o json` has up to twenty, each with its reason. */
const NAMES_SHOWN_MAX = 3;

function namesOf(streams: ComparisonStatus['newStreams'] | ComparisonStatus['missingStreams']): string {
  const texts = streams.slice(0, NAMES_SHOWN_MAX).map((stream) => {
    const since = `since ${time(stream.sinceTimeMs)}`;
    return `${qualifiedName(stream)} (${stream.problem === '' ? since : `${since}; ${stream.problem}`})`;
  });
  return `${texts.join(', ')}${streams.length > NAMES_SHOWN_MAX ? ', ...' : ''}`;
}

function nodeRow(node: NodeStatus, nowMs: number): string[] {
  const { nextTryTimeMs } = node;
  return [
    node.node,
    node.kind,
    node.state,
    node.session,
    count(node.pending),
    count(node.settling),
    count(node.takenUp),
    node.drainedRevision === 0 ? '-' : String(node.drainedRevision),
    time(node.lastAcknowledgedTimeMs),
    nextTryTimeMs === undefined || nextTryTimeMs <= nowMs
      ? '-'
      : `in ${formatDuration(nextTryTimeMs - nowMs)}`,
    node.lastError,
  ];
}

export function syncView(status: () => SyncStatus): StatusView {
  const lines = new StatusLines();
  return {
    table: (look) => syncTable(status(), Date.now(), look),
    news: () => lines.next(status(), Date.now()),
  };
}

/** Selects what to print: everything at first and once a minute, otherwise only what has changed. */
export class StatusLines {
  readonly #shown = new Map<string, string>();
  #allAtMs = -Infinity;

  next(status: SyncStatus, nowMs: number): string {
    const all = nowMs - this.#allAtMs >= ALL_EVERY_MS;
    if (all) this.#allAtMs = nowMs;
    const { nodes, revision, comparison, ...errors } = status;
    const stamp = new Date(nowMs).toISOString();
    let text = this.#line(
      'catalog',
      JSON.stringify(errors),
      { time: stamp, kind: 'catalog', revision, ...errors },
      all,
    );
    if (comparison !== undefined) {
      const { lastLookTimeMs: _last, ...news } = comparison;
      text += this.#line(
        'comparison',
        JSON.stringify(news),
        { time: stamp, kind: 'comparison', ...comparison },
        all,
      );
    }
    for (const { kind, ...node } of nodes) {
      // Revisions and times change all the time. A change in them alone is not worth a line.
      const {
        drainedRevision: _revision,
        nextTryTimeMs: _next,
        lastAcknowledgedTimeMs: _last,
        ...news
      } = node;
      text += this.#line(
        node.node,
        JSON.stringify(news),
        { time: stamp, kind: 'node', nodeKind: kind, ...node },
        all,
      );
    }
    return text;
  }

  #line(key: string, news: string, record: object, always: boolean): string {
    if (!always && this.#shown.get(key) === news) return '';
    this.#shown.set(key, news);
    return jsonLine(record);
  }
}
