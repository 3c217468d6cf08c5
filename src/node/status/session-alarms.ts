/** Alarms about the programs that hold sessions, and about purges that take too long. Pure. */
import type { StreamRecord } from '../../catalog/types.js';
import { ALL_GATEWAYS } from '../../shared/session-holders.js';
import { quoted } from '../../shared/text.js';
import { MINUTE_MS, SECOND_MS } from '../../shared/time-units.js';
import type { AlarmKind, AlarmView } from '../api/alarm.js';
import type { OverduePurge, SessionTroubles } from '../api/session-api.js';

const NAMED_MAX = 5;

/** `failing`: a purge whose attempts keep failing. */
export function sessionAlarms(troubles: SessionTroubles, failing?: StreamRecord): readonly AlarmView[] {
  const overdue = [
    ...(failing === undefined ? [] : [failingText(failing)]),
    ...troubles.overdue.map(overdueText),
  ];
  const messages: readonly (readonly [AlarmKind, string | undefined])[] = [
    ['INGEST_NODE_DOWN', unusableText(troubles)],
    ['HELPER_GONE', helperText(troubles)],
    ['GATEWAY_GONE', gatewayText(troubles)],
    ['PURGE_OVERDUE', overdue.length === 0 ? undefined : some(overdue)],
  ];
  return messages.flatMap(([kind, message]) =>
    message === undefined ? [] : [{ kind, memberId: undefined, message, raisedMs: undefined }],
  );
}

function unusableText({ unusableNodes }: SessionTroubles): string | undefined {
  if (unusableNodes.length === 0) return undefined;
  const problems = some(unusableNodes.map(({ problem }) => problem));
  const awaited = unusableNodes.filter(({ fault }) => fault !== undefined);
  if (awaited.length === 0) return problems;
  const text = awaited.every(({ isQueryNode, fault }) => isQueryNode && fault === 'AWAY')
    ? `${problems}. No purge can end, and no deleted name becomes free, until every query node is back`
    : `${problems}. Purges cannot finish until this is corrected`;
  const nodeIds = awaited.filter(({ fault }) => fault === 'AWAY').map(({ nodeId }) => nodeId);
  if (nodeIds.length === 0) return text;
  // The command is not filled in for several nodes: the operator must decide about each one.
  const command = releaseCommand(nodeIds.length === 1 ? nodeIds : ['URL']);
  return `${text}. If a node was removed for good, or the helper now has it under another URL, run ${command}`;
}

function helperText({ unreportedNodeIds, helperSilentMs }: SessionTroubles): string | undefined {
  if (unreportedNodeIds.length === 0) return undefined;
  const command = releaseCommand(unreportedNodeIds.slice(0, NAMED_MAX));
  if (helperSilentMs !== undefined)
    return (
      `the helper has not reported for at least ${durationText(helperSilentMs)}, and purges wait until it is back. ` +
      "Start 'sexton parseable sync' or 'sexton parseable run', or see its log. " +
      `Only if you have removed the helper for good, run ${command}; a running Parseable then needs a restart after each purge`
    );
  return (
    `the helper runs, but no longer reports for ${some(unreportedNodeIds, ', ')}, and purges wait for every node. ` +
    `If a node was removed for good, or has another URL now, run ${command}. Otherwise name it in the helper's flags`
  );
}

function gatewayText({ gatewaySilentMs }: SessionTroubles): string | undefined {
  if (gatewaySilentMs === undefined) return undefined;
  return (
    `no gateway has reported for at least ${durationText(gatewaySilentMs)}, so clients may be unable to reach Parseable. ` +
    "Start 'sexton parseable gateway' or 'sexton parseable run', or see its log. " +
    `If you have removed the last gateway on purpose, run ${releaseCommand([ALL_GATEWAYS])}`
  );
}

function overdueText(purge: OverduePurge): string {
  const { nodeId, waitedMs, problem, endsInMs } = purge;
  const unreported =
    'its session has not reported that it is done with the stream; see the log of its program';
  const cause = endsInMs === undefined ? (problem ?? unreported) : abandonedText(endsInMs);
  return `the purge of ${nameOf(purge)} has waited ${durationText(waitedMs)} for ${nodeId}: ${cause}`;
}

function abandonedText(endsInMs: number): string {
  const minutes = Math.max(1, Math.ceil(endsInMs / MINUTE_MS));
  return (
    'that program has left a session open, after a crash or a lost connection, and its last writes may still arrive. ' +
    `This wait ends by itself in about ${minutes} min`
  );
}

function failingText(stream: StreamRecord): string {
  return `the purge of ${nameOf(stream)} has failed ${stream.purge.attempts} times: ${stream.purge.lastError}`;
}

function nameOf({ tenant, name }: Pick<StreamRecord, 'tenant' | 'name'>): string {
  return tenant === '' ? name : `${tenant}/${name}`;
}

function releaseCommand(nodeIds: readonly string[]): string {
  const words = nodeIds.map((nodeId) => (/^[\w:/.-]+$/.test(nodeId) ? nodeId : quoted(nodeId)));
  return `'sexton parseable release ${words.join(' ')}'`;
}

function some(texts: readonly string[], separator = '; '): string {
  const more = texts.length > NAMED_MAX ? `${separator}and ${texts.length - NAMED_MAX} more` : '';
  return texts.slice(0, NAMED_MAX).join(separator) + more;
}

/** Coarse, so that the text of an alarm does not change with every request. */
function durationText(ms: number): string {
  if (ms < MINUTE_MS) return `${Math.floor(ms / (30 * SECOND_MS)) * 30} s`;
  return `${Math.floor(ms / MINUTE_MS)} min`;
}
