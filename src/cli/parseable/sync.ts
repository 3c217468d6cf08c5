/** `sexton parseable sync`: the helper, which makes Parseable's nodes forget deleted streams. */
import { unlessEmpty } from '../../shared/absent.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../shared/time-units.js';
import { clientHelp, clientOptions, CONNECTION_FLAGS, reportError } from '../client-command.js';
import { localCommand } from '../command.js';
import { durationFlag, flag, type FlagValues, switchFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { type CaFile, watchCaFile } from './ca-file.js';
import { CA_FILE, CREDENTIALS_FILE, logger, nodesFlag, SAME_STORE, withStatus } from './common.js';
import { ParseableCredentials } from './credentials.js';
import { syncView } from './sync-status.js';

const HELP = `
Watches the catalog, and makes every node of a Parseable deployment forget deleted streams, through Parseable's own HTTP
API. It leaves a stream alone during its grace period: an undelete finds all data. After the grace period it makes each ingest node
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
A missing stream also starts a scan, if the helper's token has no limits and scans are not off. Each comparison costs the query
node one request to the bucket for each stream, so raise --compare-every if you have thousands. If the cluster runs with
--reborn-streams alarm, set --adopt-new off.

It suspends the retention of a held stream, and restores it after the last release. At the first delete, it gives Parseable's
stream pstats a retention if that has none, because pstats keeps values of the events.

Let a supervisor restart it. If two instances run, the one that started last works, and the other stands by.
The other takes over after 20 s of silence.

Credentials: P_USERNAME and P_PASSWORD in the environment, or as lines NAME=value in --credentials-file. The file may be
replaced while the helper runs. The user needs Parseable's privilege admin; editor is enough without --discover,
but the helper then cannot notice that more nodes run than you have named.

A proxy in front of a node must not replace error pages, because the helper believes only Parseable's own 404.

Examples:
  sexton parseable sync --ingest-node ingest-1:8000,ingest-2:8000 --query-node query-1:8000
  sexton parseable sync --standalone-node logs:8000
  sexton parseable sync --discover https://query-1:8000 --ca-file /etc/ssl/logs-ca.pem -o json`;

export const SYNC_FLAGS = [
  ...CONNECTION_FLAGS,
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
  CREDENTIALS_FILE,
  SAME_STORE,
  CA_FILE,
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

export const syncCommand = localCommand({
  name: 'sync',
  description: 'make nodes forget deleted streams, until interrupted',
  effect: 'serves',
  flags: SYNC_FLAGS,
  help: clientHelp(HELP),
  run: (io, flags) => sync(io, flags).catch((error: unknown) => reportError(io, error, flags.output)),
});

/** Throws INVALID_ARGUMENT as a start would. */
export async function checkSync(io: CliIo, flags: SyncFlags): Promise<void> {
  await sync(io, flags, { isDryRun: true });
}

async function sync(io: CliIo, flags: SyncFlags, { isDryRun = false } = {}): Promise<number> {
  // Loaded here, so that help and other commands load neither the client nor the helper.
  const [{ SextonClient }, { createParseableSync }, { loggerOf }] = await Promise.all([
    import('../../client/index.js'),
    import('../../addons/parseable/sync/create.js'),
    import('../../addons/parseable/log.js'),
  ]);
  const log = logger(io, flags);
  const credentials = new ParseableCredentials(flags.credentialsFile, io.env, loggerOf(log));
  const client = new SextonClient(clientOptions(flags));
  let caFile: CaFile | undefined;
  try {
    if (flags.caFile !== undefined) caFile = watchCaFile(flags.caFile, loggerOf(log));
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
        uploadDeadlineMs: flags.uploadDeadline,
        callTimeoutMs: flags.callTimeout,
        comparison: {
          compareEveryMs: flags.compareEvery,
          adoptNew: flags.adoptNew === 'on',
          missingAfterMs: flags.missingAfter,
          followDeletes: flags.followDeletes,
        },
        ...(caFile === undefined ? {} : { ca: caFile.pem }),
      },
      log,
    );
    if (isDryRun) return EXIT_STATUS.OK;
    const view = syncView(() => helper.status());
    await withStatus(io, flags, view, () => helper.run(io.interrupt));
  } finally {
    credentials.close();
    caFile?.close();
    client.close();
  }
  return EXIT_STATUS.OK;
}
