/** Alarms about Parseable's nodes, their helper and the gateways. Pure. */
import { ALL_GATEWAYS } from '../../../shared/vocabulary/session-holders.js';
import { inQuotes, shellWord } from '../../../shared/text.js';
import type { AlarmKind, AlarmView } from '../api/alarm.js';
import { durationText, some } from '../leader/alarm-text.js';
import type { SessionTroubles } from './session-health.js';

const START_GUIDE = 'docs/parseable/alarms.md#parseable-does-not-start';

export function sessionAlarms(troubles: SessionTroubles): readonly AlarmView[] {
  const messages: readonly (readonly [AlarmKind, string | undefined])[] = [
    ['INGEST_NODE_DOWN', unusableText(troubles)],
    ['HELPER_GONE', helperText(troubles)],
    ['GATEWAY_GONE', gatewayText(troubles)],
    ['GATEWAY_WITHOUT_NODES', cutOffText(troubles)],
  ];
  // The webhook must not take the restarts of several nodes for one fault that keeps returning.
  const subjects = troubles.unusableNodes.map(({ nodeId }) => nodeId);
  return messages.flatMap(([kind, message]) => {
    if (message === undefined) return [];
    const alarm = { kind, memberId: undefined, message, raisedMs: undefined };
    return kind === 'INGEST_NODE_DOWN' ? { ...alarm, subjects } : alarm;
  });
}

function unusableText({ unusableNodes }: SessionTroubles): string | undefined {
  if (unusableNodes.length === 0) return undefined;
  // The gateways have their own alarm, and their long reports would hide the remedy for a node.
  const nodes = unusableNodes.filter(({ isGateway }) => !isGateway);
  const problems = some((nodes.length > 0 ? nodes : unusableNodes).map(({ problem }) => problem));
  const awaited = unusableNodes.filter(({ fault }) => fault !== undefined);
  if (awaited.length === 0) return problems;
  const text = awaited.every(({ isQueryNode, fault }) => isQueryNode && fault === 'AWAY')
    ? `${problems}. Until every query node is back, a purge that still needs its confirmation cannot end, and that name stays blocked`
    : `${problems}. Purges cannot finish until this is corrected`;
  const nodeIds = awaited.filter(({ fault }) => fault === 'AWAY').map(({ nodeId }) => nodeId);
  if (nodeIds.length === 0) return text;
  // The command is not filled in for several nodes: the operator must decide about each one.
  const command = releaseCommand(nodeIds.length === 1 ? nodeIds : ['URL']);
  return `${text}. Start the node, or if it was removed for good or has another URL now, run ${command}. If it does not start, see ${START_GUIDE}`;
}

function helperText({
  unreportedNodeIds,
  helperSilentMs,
  unusableNodes,
}: SessionTroubles): string | undefined {
  if (unreportedNodeIds.length === 0) return undefined;
  // The command has every node, because a gateway stops using the released nodes unless all are released.
  if (helperSilentMs !== undefined)
    return (
      `the helper has not reported for at least ${durationText(helperSilentMs)}, and purges wait until it is back. ` +
      "Start 'sexton parseable sync' or 'sexton parseable run', or see its log. " +
      `Only if you have removed the helper for good, run ${releaseCommand(unreportedNodeIds)}; a running Parseable then needs a restart after each purge`
    );
  // These nodes may be healthy, so no release is offered.
  if (unusableNodes.some(({ isQueryNode }) => isQueryNode))
    return `the helper does not report for ${some(unreportedNodeIds, ', ')}. First correct what the other alarm says: with discovery, the helper finds its nodes only through a query node`;
  // The command is not filled in, because a helper that has just started may not have found a healthy node yet.
  return (
    `the helper runs, but no longer reports for ${some(unreportedNodeIds, ', ')}, and purges wait for every node. ` +
    'A helper that has just started can need a minute to find its nodes. ' +
    `If a node was removed for good, or has another URL now, run ${releaseCommand(['URL'])} with its URL from this list. Otherwise name it in the helper's flags`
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

/** INGEST_NODE_DOWN is raised too. It is only a warning, because it usually concerns one node of several. */
function cutOffText({ unusableNodes }: SessionTroubles): string | undefined {
  const problems = unusableNodes.filter(({ isGateway }) => isGateway).map(({ problem }) => problem);
  return problems.length === 0 ? undefined : some(problems);
}

function releaseCommand(nodeIds: readonly string[]): string {
  return inQuotes(`sexton parseable release ${nodeIds.map(shellWord).join(' ')}`);
}
