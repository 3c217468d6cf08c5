/** `sexton parseable ...`: keeps the nodes of a Parseable deployment in step with the catalog. */
import type { Session, SextonClient } from '../../client/index.js';
import { unlessEmpty } from '../../shared/absent.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { holderOf, USES_OTHER_STORE } from '../../shared/session-holders.js';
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
clients continue to send to the stream, its purge waits ('sexton purge list' shows this). A node that is down delays purges
until it is back. No node forgets a stream that is held or whose purge is paused.
After you have removed a node for good, run 'sexton parseable release URL'.

Every node must use the store that Sexton purges. While a node reports another store, it receives no delete, deleted streams
stay DELETED, and 'sexton status' shows both locations. If they are two names of one store, as with a container, pass the
--same-store that the status shows.

At every --compare-every interval it compares the catalog with the streams that a query node or a standalone node lists.
It adopts streams that were created only in Parseable. Streams that were deleted through Parseable's own API are shown as
missing. With --follow-deletes they are also deleted in the catalog, and can be undeleted for the server's grace period.

Run one instance, and let a supervisor restart it. Its sessions stay open for --session-ttl, and the next run resumes them.

Credentials: P_USERNAME and P_PASSWORD in the environment, or as lines NAME=value in --credentials-file. The file may be
replaced while the helper runs.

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
    'how long purges wait for this helper after it has stopped',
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
for one more --upload-deadline, because the last uploads of the node may still arrive. A running helper detects the release, and
opens a new session if the node answers again. A helper that starts with the node in its flags waits for the node again.

The node keeps the events that it has staged, and receipts name them as STAGED_EVENTS. Before it ever starts again, remove from
its P_STAGING_DIR the folders of the streams that were purged since it stopped. Otherwise it uploads their events into the next
stream of the same name. Keep the other folders: they have events of live streams.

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

/**
 * A session that is closed as unsettled delays purges for its TTL and one upload deadline, because its holder may upload until
 * its lease ends. A Parseable node knows nothing of the helper's lease, so only the deadline matters. The helper's session is
 * therefore replaced by one with the shortest TTL. At every step at least one of the two delays all purges.
 */
async function giveUp({ sessions }: SextonClient, session: Session): Promise<void> {
  const { sessionId, nodeId, uploadDeadlineMs } = session;
  const isReplaced = holderOf(session) === 'helper';
  if (isReplaced) {
    const times = { ttlMs: SESSION_TTL_MS_MIN, uploadDeadlineMs };
    const short = await sessions.hold({
      nodeId,
      ...times,
      coversEarlier: true,
      drainedRevision: () => undefined,
      problems: () => ({ objection: `${nodeId} is being released` }),
    });
    await short.close({ settled: false });
  }
  await sessions.close(sessionId, { settled: isReplaced });
}

async function release(
  io: CliIo,
  flags: ClientFlags,
  client: SextonClient,
  nodes: readonly string[],
): Promise<number> {
  const { parseNodeUrl } = await import('../../parseable/node-address.js');
  let status: number = EXIT_STATUS.OK;
  const { alarms } = await client.leaderStatus();
  for (const nodeId of nodes.map((node) => parseNodeUrl(node, 'node'))) {
    // Only the session of such a node keeps deleted streams from their point of no return.
    if (alarms.some(({ message }) => message.includes(`${nodeId}: ${USES_OTHER_STORE}`))) {
      status = EXIT_STATUS.REFUSED;
      io.stderr(
        `error: ${printable(nodeId)} cannot be released, because it uses another store than Sexton; 'sexton status' says what to do\n`,
      );
      continue;
    }
    const open: Session[] = [];
    for await (const session of client.sessions.list({ nodeId })) {
      if (session.nodeId === nodeId && session.state === 'OPEN') open.push(session);
    }
    for (const session of open) await giveUp(client, session);
    const sessionIds = open.map(({ sessionId }) => sessionId);
    if (flags.output === 'json') io.stdout(jsonLine({ nodeId, released: sessionIds }));
    else if (sessionIds.length > 0) io.stdout(`released ${printable(nodeId)}\n`);
    if (sessionIds.length > 0) {
      io.stderr(stagingWarning(nodeId));
      continue;
    }
    status = EXIT_STATUS.REFUSED;
    io.stderr(
      `error: there is no open session with node id ${printable(nodeId)}; 'sexton session list' shows all node ids\n`,
    );
  }
  return status;
}
