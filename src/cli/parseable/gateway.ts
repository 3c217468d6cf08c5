/** `sexton parseable gateway`: a reverse proxy for a Parseable deployment that sends deletes through the catalog. */
import { unlessEmpty } from '../../shared/absent.js';
import { systemClock } from '../../shared/clock.js';
import { SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { HOUR_MS, MINUTE_MS, SECOND_MS } from '../../shared/time-units.js';
import { clientHelp, clientOptions, CONNECTION_FLAGS, reportError } from '../client-command.js';
import { localCommand } from '../command.js';
import { gracePeriodFlag } from '../flags/common.js';
import { durationFlag, flag, type FlagValues, numberFlag, switchFlag } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { printAnswer } from '../terminal/print.js';
import { type CaFile, watchCaFile } from './ca-file.js';
import { CA_FILE, CHECK_SETTINGS, logger, nodesFlag, SETTINGS_VALID, withStatus } from './common.js';
import { gatewayView } from './gateway-status.js';

const HELP = `
A reverse proxy in front of a Parseable deployment, for its console, its API and its clients. It sends events to the ingest
nodes, and everything else to the query node. A delete through the gateway is a delete in the catalog: the stream can be
undeleted during the grace period. Lists and queries do not show it, but its events are stored until the purge begins.
If clients keep sending, the purge asks you first. Its objects are removed after every node has forgotten it.
A held stream can neither be deleted nor get a retention.
Run 'sexton parseable sync' as well, and make sure that deletes can reach the nodes only through the gateway.

While the catalog does not answer, the gateway refuses creates and deletes. It still forwards events, except for streams
that it knows to be deleted. With --unknown-streams refuse, it forwards only those of streams that it knows to be ACTIVE.
If you set --stale-after at all, it refuses all events instead, and is not ready.

If no node can be reached, a connection breaks or a node times out, events get 503, because that is the only status after
which all shippers retry by default. Other requests get 503, 502 and 504 in those three cases, with the reason
NODE_UNREACHABLE or NODE_TIMEOUT. If a saturated link causes that, raise --connect-timeout to 10s; the gateway then notices
a hanging node later.

A node's own errors are passed on. A node answers 500 if its P_STAGING_DIR is full, and also for some bad events, whose
retry would stall their stream for ever. An ingest node of Parseable 3 answers 503 for a single stream if it cannot agree
with the query node on a new column for three minutes.

Several gateways can run at the same time, each with its own session.

Examples:
  sexton parseable gateway --node 127.0.0.1:8000
  sexton parseable gateway --listen 0.0.0.0:8080 --ingest ingest-1:8000,ingest-2:8000 --query query-1:8000`;

export const GATEWAY_FLAGS = [
  ...CONNECTION_FLAGS,
  flag('--listen <address>', 'host:port to listen on', { default: '127.0.0.1:8080' }),
  nodesFlag('--ingest <urls>', 'ingest nodes, separated by commas; may be repeated'),
  flag('--query <url>', 'the query node, for everything except events', { default: '' }),
  flag('--node <url>', 'a Parseable that runs as a single process, instead of --ingest and --query', {
    default: '',
  }),
  gracePeriodFlag(),
  durationFlag(
    '--stale-after <duration>',
    'refuse creates and deletes when the catalog has not answered for this long; if you set it, events are refused too',
    '30s',
    1_000,
    10 * MINUTE_MS,
  ),
  flag('--unknown-streams <rule>', 'what to do with events for streams that are not in the catalog', {
    choices: ['pass', 'refuse'] as const,
    default: 'pass',
  }),
  switchFlag(
    '--trust-tenant-header',
    'trust the X-P-Tenant header of creates, deletes and retentions; only if a proxy that knows the tenant sets it',
  ),
  flag('--node-id <id>', "name of the session; '' = host name and --listen", { default: '' }),
  CA_FILE,
  durationFlag('--write-timeout <duration>', 'time limit for a whole write', '5m', 1_000, 30 * MINUTE_MS),
  durationFlag(
    '--broken-write <duration>',
    'how long a node may continue to process a write after its connection broke',
    '1m',
    1_000,
    10 * MINUTE_MS,
  ),
  durationFlag(
    '--connect-timeout <duration>',
    'time limit to connect to a node, and for its liveness check',
    '2s',
    100,
    MINUTE_MS,
  ),
  durationFlag(
    '--idle-timeout <duration>',
    'close a connection after this long without a byte in either direction',
    '5m',
    1_000,
    HOUR_MS,
  ),
  numberFlag('--max-requests <count>', 'limit of concurrent requests and WebSockets', 10_000, 1, 100_000),
  numberFlag('--max-header-bytes <bytes>', 'size limit of request headers', 32_768, 4_096, 1_048_576),
  durationFlag(
    '--drain-timeout <duration>',
    'how long to wait for requests in flight when stopping',
    '30s',
    0,
    10 * MINUTE_MS,
  ),
  CHECK_SETTINGS,
];
type GatewayFlags = FlagValues<typeof GATEWAY_FLAGS>;

export const gatewayCommand = localCommand({
  name: 'gateway',
  description: 'run a reverse proxy in front of the nodes that sends deletes through the catalog',
  effect: 'serves',
  flags: GATEWAY_FLAGS,
  help: clientHelp(HELP),
  run: async (io, flags, _argument, command) => {
    if (flags.dryRun) {
      await checkGateway(io, flags);
      const { requireFreeOrGateway } = await import('../../addons/parseable/run/occupants.js');
      await requireFreeOrGateway('--listen', flags.listen, io.interrupt);
      printAnswer(io, flags, { valid: true }, () => SETTINGS_VALID);
      return EXIT_STATUS.OK;
    }
    const isChosen = (name: keyof GatewayFlags): boolean => command.getOptionValueSource(name) !== 'default';
    return acrossRestores(io, flags, isChosen).catch((error: unknown) =>
      reportError(io, error, flags.output),
    );
  },
});

/** Throws INVALID_ARGUMENT as a start would. */
export async function checkGateway(io: CliIo, flags: GatewayFlags): Promise<void> {
  await gateway(io, { ...flags, dryRun: true }, () => false, { opensAtOnce: false });
  const { requireOwnHost } = await import('../../addons/parseable/run/ports.js');
  await requireOwnHost('--listen', flags.listen);
}

type IsChosen = (name: keyof GatewayFlags) => boolean;

/**
 * All that a gateway knows belongs to one cluster, so it begins anew after a restore. Changes in quick succession mean that
 * the endpoints lead to two clusters, and end the command.
 */
async function acrossRestores(io: CliIo, flags: GatewayFlags, isChosen: IsChosen): Promise<number> {
  for (let replacedMs = -Infinity; ; replacedMs = systemClock.monotonicMs()) {
    try {
      return await gateway(io, flags, isChosen, { opensAtOnce: replacedMs > -Infinity });
    } catch (error) {
      const isReplaced = error instanceof SextonError && error.reason === 'CLUSTER_REPLACED';
      if (!isReplaced || systemClock.monotonicMs() - replacedMs < 5 * SECOND_MS) throw error;
      logger(io, flags)(
        'warn',
        { err: error.message },
        'the cluster was replaced; the gateway follows the new one',
      );
    }
  }
}

async function gateway(
  io: CliIo,
  flags: GatewayFlags,
  isChosen: IsChosen,
  { opensAtOnce }: { readonly opensAtOnce: boolean },
): Promise<number> {
  // Loaded here, so that help and other commands load neither the client nor the proxy.
  const [{ SextonClient }, { createParseableGateway }, { loggerOf }] = await Promise.all([
    import('../../client/index.js'),
    import('../../addons/parseable/gateway/create.js'),
    import('../../addons/parseable/log.js'),
  ]);
  const client = new SextonClient(clientOptions(flags));
  let caFile: CaFile | undefined;
  try {
    const log = logger(io, flags);
    if (flags.caFile !== undefined) caFile = watchCaFile(flags.caFile, loggerOf(log));
    const made = createParseableGateway(
      client,
      {
        listen: flags.listen,
        opensAtOnce,
        ingest: flags.ingest,
        query: unlessEmpty(flags.query),
        node: unlessEmpty(flags.node),
        gracePeriodMs: flags.gracePeriod,
        staleAfterMs: flags.staleAfter,
        refusesWhenStale: isChosen('staleAfter'),
        unknownStreams: flags.unknownStreams,
        trustsTenantHeader: flags.trustTenantHeader,
        nodeId: unlessEmpty(flags.nodeId),
        writeTimeoutMs: flags.writeTimeout,
        brokenWriteMs: flags.brokenWrite,
        connectTimeoutMs: flags.connectTimeout,
        idleTimeoutMs: flags.idleTimeout,
        requestsMax: flags.maxRequests,
        headerBytesMax: flags.maxHeaderBytes,
        drainTimeoutMs: flags.drainTimeout,
        ...(caFile === undefined ? {} : { ca: caFile.pem }),
      },
      log,
    );
    if (flags.dryRun) return EXIT_STATUS.OK;
    const onListening = (port: number): void =>
      log('info', { listen: flags.listen, port }, 'gateway is listening');
    const view = gatewayView(() => made.status());
    await withStatus(io, flags, view, () => made.run(io.interrupt, onListening));
  } finally {
    caFile?.close();
    client.close();
  }
  return EXIT_STATUS.OK;
}
