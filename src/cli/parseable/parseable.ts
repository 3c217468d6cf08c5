/** `sexton parseable ...`: keeps the nodes of a Parseable deployment in step with the catalog. */
import type { SextonClient } from '../../client/index.js';
import { unlessEmpty } from '../../shared/absent.js';
import { SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { ALL_GATEWAYS } from '../../shared/session-holders.js';
import { printable } from '../../shared/text.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../shared/time-units.js';
import {
  CLIENT_FLAGS,
  clientCommand,
  type ClientFlags,
  clientHelp,
  clientOptions,
  reportError,
} from '../client-command.js';
import { commandGroup, localCommand } from '../command.js';
import { durationFlag, flag, type FlagValues, switchFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { jsonLine } from '../terminal/print.js';
import { CA_FILE, logger, nodesFlag, readCertificates, SAME_STORE, withStatus } from './common.js';
import { ParseableCredentials } from './credentials.js';
import { gatewayCommand } from './gateway.js';
import { runCommand } from './run.js';
import { syncView } from './sync-status.js';

const HELP = `
Watches the catalog, and makes every node of a Parseable deployment forget deleted streams, through Parseable's own HTTP
API. It does nothing during the grace period: an undelete finds all data. After the grace period it makes each ingest node
forget the stream. An object is deleted only after the node has not held the stream for one --upload-deadline. While
clients continue to send to the stream, its purge waits ('sexton purge list' shows this). The stream is PURGED only when
every ingest and query node has confirmed that it has forgotten it. Purges wait for a node that is down, and for the helper
itself, for as long as it takes. No node forgets a stream that is held or whose purge is paused.
After you have removed a node for good, run 'sexton parseable release URL'.

Every node must use the store that Sexton purges. While a node reports another store, it receives no delete, deleted streams
stay DELETED, and 'sexton status' shows both locations. If they are two names of one store, as with a container, pass the
--same-store that the status shows.

At every --compare-every interval it compares the catalog with the streams that a query node or a standalone node lists.
It adopts streams that were created only in Parseable. Streams that were deleted through Parseable's own API are shown as
missing. With --follow-deletes they are also deleted in the catalog, and can be undeleted for the server's grace period.

Let a supervisor restart it. If two instances run, the one that started last works, and the other stands by.

Credentials: P_USERNAME and P_PASSWORD in the environment, or as lines NAME=value in --credentials-file. The file may be
replaced while the helper runs. The user needs Parseable's privilege admin; editor is enough without --discover.

Examples:
  sexton parseable sync --ingest-node ingest-1:8000,ingest-2:8000 --query-node query-1:8000
  sexton parseable sync --standalone-node logs:8000
  sexton parseable sync --discover https://query-1:8000 --ca-file /etc/ssl/logs-ca.pem -o json`;

/** The server's limit. */
const SESSION_TTL_MS_MIN = 5_000;

const SYNC_FLAGS = [
  ...CLIENT_FLAGS,
  nodesFlag('--ingest-node <urls>', 'ingest nodes, separated by commas; may be repeated'),
  nodesFlag('--query-node <urls>', 'query nodes'),
  nodesFlag('--standalone-node <urls>', 'Parseable deployments that run as a single process each'),
  flag(
    '--discover <url>',
    'a query node that lists the nodes of the deployment; they are used in addition to the named ones',
    { default: '' },
  ),
  flag('--deployment-id <id>', "accept only nodes of this deployment (see /api/v1/about); '' = any", {
    default: '',
  }),
  flag(
    '--tenant <name>',
    "in a deployment with tenants: the tenant of the credentials, '' for the default one; no other tenant's stream is touched",
  ),
  flag(
    '--credentials-file <path>',
    'file with lines P_USERNAME=... and P_PASSWORD=...; default: the environment',
  ),
  SAME_STORE,
  CA_FILE,
  durationFlag(
    '--session-ttl <duration>',
    'deprecated: purges wait for a stopped helper until it is back, whatever this value is',
    '1h',
    SESSION_TTL_MS_MIN,
    HOUR_MS,
  ),
  durationFlag(
    '--upload-deadline <duration>',
    'longest time after an event in which a node that has forgotten the stream may still try to upload it',
    '5m',
    1_000,
    HOUR_MS,
  ),
  durationFlag('--call-timeout <duration>', 'time limit for each call to a node', '10s', 100, MINUTE_MS),
  durationFlag(
    '--compare-every <duration>',
    "how often to compare Parseable's streams with the catalog",
    '60s',
    10_000,
    HOUR_MS,
  ),
  flag('--adopt-new <choice>', 'adopt streams that were created only in Parseable', {
    choices: ['on', 'off'] as const,
    default: 'on',
  }),
  durationFlag(
    '--missing-after <duration>',
    'show a stream as missing after no node has listed or held it for this long',
    '10m',
    MINUTE_MS,
    DAY_MS,
  ),
  switchFlag(
    '--follow-deletes',
    "also delete missing streams in the catalog, with the cluster's grace period",
  ),
];
type SyncFlags = FlagValues<typeof SYNC_FLAGS>;

const syncCommand = localCommand({
  name: 'sync',
  description: 'make nodes forget deleted streams, until interrupted',
  effect: 'serves',
  flags: SYNC_FLAGS,
  help: clientHelp(HELP),
  run: (io, flags) => sync(io, flags).catch((error: unknown) => reportError(io, error, flags.output)),
});

const releaseCommand = clientCommand({
  name: 'release <nodes...>',
  description: 'release nodes that were removed for good, so that purges no longer wait for them',
  help: `
Run this after you have stopped a node for good, for example to scale down or to replace it under a new name. Purges then wait
for one more --upload-deadline, because the last uploads of the node may still arrive. The release lasts until the node answers
the helper again. The name 'gateway' declares that you have removed the last gateway, and ends the alarm about it.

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

async function sync(io: CliIo, flags: SyncFlags): Promise<number> {
  // Loaded here, so that help and other commands load neither the client nor the helper.
  const [{ SextonClient }, { createParseableSync }, { loggerOf }] = await Promise.all([
    import('../../client/index.js'),
    import('../../parseable/sync/create.js'),
    import('../../parseable/log.js'),
  ]);
  const log = logger(io, flags);
  const credentials = new ParseableCredentials(flags.credentialsFile, io.env, loggerOf(log));
  const client = new SextonClient(clientOptions(flags));
  try {
    const helper = createParseableSync(
      client,
      {
        ingestNodes: flags.ingestNode,
        queryNodes: flags.queryNode,
        standaloneNodes: flags.standaloneNode,
        discover: unlessEmpty(flags.discover),
        credentials,
        deploymentId: unlessEmpty(flags.deploymentId),
        sameStores: flags.sameStore,
        tenant: flags.tenant,
        sessionTtlMs: flags.sessionTtl,
        uploadDeadlineMs: flags.uploadDeadline,
        callTimeoutMs: flags.callTimeout,
        comparison: {
          compareEveryMs: flags.compareEvery,
          adoptNew: flags.adoptNew === 'on',
          missingAfterMs: flags.missingAfter,
          followDeletes: flags.followDeletes,
        },
        ...(flags.caFile === undefined ? {} : { ca: readCertificates(flags.caFile) }),
      },
      log,
    );
    const view = syncView(() => helper.status());
    await withStatus(io, flags, view, () => helper.run(io.interrupt));
  } finally {
    credentials.close();
    client.close();
  }
  return EXIT_STATUS.OK;
}

function stagingWarning(nodeId: string): string {
  return (
    `warning: ${printable(nodeId)} keeps its staged events, and would upload them into later streams of the same names. ` +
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
    const { sessions } = await client.sessions.listPage({ nodeId, pageSize: 1_000 });
    const open = sessions.filter(({ state }) => state === 'OPEN' && nodeId !== ALL_GATEWAYS);
    const refusal =
      open.length === 0 && nodeId !== ALL_GATEWAYS
        ? `there is no open session with node id ${nodeId}; 'sexton session list' shows all node ids`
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
