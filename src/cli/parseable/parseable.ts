/** `sexton parseable ...`: keeps the nodes of a Parseable deployment in step with the catalog. */
import type { SextonClient } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { ALL_GATEWAYS } from '../../shared/session-holders.js';
import { printable } from '../../shared/text.js';
import { clientCommand, type ClientFlags } from '../client-command.js';
import { commandGroup } from '../command.js';
import type { CliIo } from '../io.js';
import { jsonLine } from '../terminal/print.js';
import { gatewayCommand } from './gateway.js';
import { runCommand } from './run.js';
import { syncCommand } from './sync.js';

const releaseCommand = clientCommand({
  name: 'release <nodes...>',
  description: 'release nodes that were removed for good, so that purges no longer wait for them',
  help: `
Run this after you have stopped a node for good, for example to scale down or to replace it under a new name. Purges then wait
for one more --upload-deadline, because the last uploads of the node may still arrive. The release lasts until the node answers
the helper again, and may be repeated. With --discover, a node has the address that Parseable lists. The name 'gateway' declares
that you have removed the last gateway, and ends the alarm about it.

A node that accepts events keeps the events that it has staged, and receipts name them as STAGED_EVENTS. Before it ever starts
again, remove from its P_STAGING_DIR the folders of the streams that were purged since it stopped. Otherwise it uploads their
events into the next stream of the same name. Keep the other folders: they have events of live streams.

Example:
  sexton parseable release http://ingest-2:8000`,
  run: release,
});

export const parseableCommands = commandGroup(
  'parseable',
  'work with a Parseable deployment: run beside it, forget deleted streams, proxy deletes',
  [runCommand, gatewayCommand, syncCommand, releaseCommand],
);

function stagingWarning(nodeId: string): string {
  return (
    `warning: unless it already runs under another address, ${printable(nodeId)} keeps its staged events, and would upload them into later streams of the same names. ` +
    'Right before it starts again, remove from its P_STAGING_DIR the folders of the streams that were purged since it stopped, ' +
    "and no others; 'sexton purge history' shows the times\n"
  );
}

async function release(
  io: CliIo,
  flags: ClientFlags,
  client: SextonClient,
  nodes: readonly string[],
): Promise<number> {
  const { parseNodeUrl } = await import('../../parseable/node-address.js');
  let status: number = EXIT_STATUS.OK;
  for (const nodeId of nodes.map((node) => (node === ALL_GATEWAYS ? node : parseNodeUrl(node, 'node')))) {
    const { sessions, releasedNodeIds = [] } = await client.sessions.listPage({ nodeId, pageSize: 1_000 });
    const open = sessions.filter(({ state }) => state === 'OPEN' && nodeId !== ALL_GATEWAYS);
    const refusal =
      open.length === 0 && nodeId !== ALL_GATEWAYS && !releasedNodeIds.includes(nodeId)
        ? `there is no open session with node id ${nodeId}; 'sexton session list' shows all node ids. If the node is new, the helper may not have discovered it yet: repeat this in a minute`
        : await tryRelease(client, nodeId);
    const released = refusal === undefined ? open : [];
    if (flags.output === 'json')
      io.stdout(jsonLine({ nodeId, released: released.map(({ sessionId }) => sessionId) }));
    else if (refusal === undefined) io.stdout(`released ${printable(nodeId)}\n`);
    if (released.some(({ nodeKind }) => nodeKind !== 'QUERY')) io.stderr(stagingWarning(nodeId));
    if (refusal === undefined) continue;
    status = EXIT_STATUS.REFUSED;
    io.stderr(`error: ${printable(refusal)}\n`);
  }
  return status;
}

/** Returns why the leader refuses. */
async function tryRelease(client: SextonClient, nodeId: string): Promise<string | undefined> {
  try {
    await client.sessions.release(nodeId);
    return undefined;
  } catch (error) {
    const violation = error instanceof SextonError ? error.violations[0] : undefined;
    if (violation === undefined) throw error;
    return violation.field === 'session_id'
      ? 'a member runs version 0.5.0 or older; finish the upgrade, or use the command of that version'
      : violation.description;
  }
}
