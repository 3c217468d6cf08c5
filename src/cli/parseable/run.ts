/** `sexton parseable run`: a member, the helper and the gateway beside one Parseable, from Parseable's own settings. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Command, InvalidArgumentError } from 'commander';
import type { SextonClientOptions } from '../../client/index.js';
import type { Store } from '../../addons/parseable/run/first-start.js';
import type { RunSettings } from '../../addons/parseable/run/run.js';
import type { FoundStore } from '../../addons/parseable/run/settings.js';
import { systemClock } from '../../shared/clock.js';
import { invalidArgument, SextonError } from '../../shared/errors.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { silentLogger } from '../../shared/logger.js';
import {
  DEFAULT_DIRECTORY,
  SERVICE_DIRECTORY,
  tokenFileOf,
  type OwnPrincipal,
} from '../../addons/parseable/run/own-tokens.js';
import { printable, shellWord } from '../../shared/text.js';
import { MINUTE_MS } from '../../shared/time-units.js';
import { clientOptions } from '../client-command.js';
import { localCommand } from '../command.js';
import { parseDuration } from '../duration.js';
import { TEN_YEARS_MS } from '../flags/common.js';
import { PARSEABLE_ENV } from '../flags/env-files.js';
import { isSwitchedOn, variableFor } from '../flags/environment.js';
import { flag, type FlagValues, numberFlag, onlyGiven } from '../flags/flag.js';
import { hostPort } from '../flags/parsers.js';
import type { CliIo } from '../io.js';
import { parseMembers } from '../serve/flags.js';
import { renderFields } from '../terminal/table.js';
import { checkParts } from './check-parts.js';
import {
  CA_FILE,
  CHECK_SETTINGS,
  nodesFlag,
  readCertificates,
  SAME_STORE,
  SETTINGS_VALID,
} from './common.js';

const HELP = `
Runs a member, the helper and the gateway, and restarts a part that ends. The store, the login and the address come from
Parseable's own variables: P_S3_*, P_AZR_*, P_FS_DIR, P_USERNAME, P_PASSWORD, P_ADDR and P_MODE.

The first start waits for Parseable, adopts its streams, and sets the recommended policy unless one exists. It deletes
nothing. Later starts change nothing. Every other setting of 'serve', 'parseable sync' and 'parseable gateway' can be given
as its SEXTON_ variable. On a terminal the parts log to files in --data-dir, elsewhere to stdout and stderr.
With --discover, the helper finds the nodes itself, and only the gateway uses --query and --ingest.

Without SEXTON_ACCESS_FILE, it makes an access file and tokens in --data-dir, which only its own user and root can read.
Their commands find the token if --data-dir is ${SERVICE_DIRECTORY}, ./${DEFAULT_DIRECTORY} or SEXTON_DATA_DIR.
To let another person in, create a token, and give --entry-to the access.json of that directory. To replace all tokens,
remove access.json and restart. After the first start you may move all tokens but parseable.token off the machine, and name
them in --token-file. The member has no TLS, so after its crash another user of the machine could listen at its
port and receive the tokens of your commands.

In an env file, put a password with a backslash, a ' #' or outer spaces in single quotes. 'docker run' keeps those quotes,
so it needs an env file of its own. An unreadable env file, a malformed address or a wrong setting of the gateway ends the
whole command with status 3; --dry-run finds these.

The systemd unit keeps the catalog in /var/lib/sexton-parseable. With that --data-dir, a trial can later become the service.

Examples:
  sexton parseable run --parseable-env /etc/default/parseable --data-dir /var/lib/sexton-parseable
  sexton parseable run --discover query-1:8000 --query query-1:8000 --ingest ingest-1:8000,ingest-2:8000`;

const ENDPOINT = '127.0.0.1:7401';

function fixedPort(text: string): string {
  if (/:0+$/.test(hostPort(text))) throw new InvalidArgumentError('Its port must not be 0.');
  return text;
}

const RUN_FLAGS = [
  PARSEABLE_ENV,
  flag('--data-dir <path>', 'directory for the catalog', { default: `./${DEFAULT_DIRECTORY}` }),
  flag('--gateway-listen <host:port>', "address for Parseable's clients and its console", {
    parse: fixedPort,
    default: '127.0.0.1:8080',
  }),
  flag('--node <url>', 'a Parseable that runs as a single process; default: P_ADDR on this machine'),
  flag('--query <url>', 'the query node of a distributed Parseable; default with P_MODE=query: P_ADDR'),
  nodesFlag('--ingest <urls>', 'all its ingest nodes, separated by commas; may be repeated'),
  flag('--discover <url>', 'a query node from which the helper learns all nodes of a distributed Parseable'),
  SAME_STORE,
  CA_FILE,
  flag('--object-store <url>', "Parseable's store, as for 'serve'; default: from its variables"),
  flag('--backup-to <location>', "directory or bucket for backups, or 'off'; default: Parseable's store"),
  flag('--alarm-webhook <url>', "where alarms are posted, as for 'serve'; use the variable, or file:PATH"),
  flag('--notice-webhook <url>', 'where deletes are announced, given in the same ways'),
  flag(
    '--members <list>',
    'all members as ID=host:port, separated by commas; default: this one, at --listen',
    { parse: parseMembers },
  ),
  numberFlag('--member-id <number>', 'id of the member that runs here', 1, 1, 0xffff_ffff),
  flag('--cluster-id <name>', 'name of the cluster; default: a random one, kept in --data-dir'),
  flag(
    '--listen <host:port>',
    'listen address for gRPC; default: the address in --members, or 127.0.0.1:7401',
    {
      parse: fixedPort,
    },
  ),
  flag('--http-listen <host:port>', "listen address for the status page and metrics, or 'off'", {
    parse: (text) => (text === 'off' ? text : fixedPort(text)),
    default: '127.0.0.1:7411',
  }),
  flag(
    '--insecure',
    'allow --listen and --http-listen on a network without TLS; tokens then travel in plain text',
  ),
  CHECK_SETTINGS,
];
type RunFlags = FlagValues<typeof RUN_FLAGS>;

export const runCommand = localCommand({
  name: 'run',
  description: 'run all of Sexton beside one Parseable, until interrupted',
  effect: 'serves',
  flags: RUN_FLAGS,
  help: HELP,
  run: (io, flags, _argument, command) => run(io, flags, command),
});

async function run(io: CliIo, flags: RunFlags, command: Command): Promise<number> {
  const isDirectoryDefault = command.getOptionValueSource('dataDir') === 'default';
  // Loaded here, so that help and other commands load neither the client nor the stores.
  const [
    { SextonClient },
    { runBesideParseable },
    { deploymentOf, findObjectStore, oidcWarning, onThisMachine },
    { localPath },
    { BACKUP_PREFIX },
    { createToken },
    { hasOwnAccess },
  ] = await Promise.all([
    import('../../client/index.js'),
    import('../../addons/parseable/run/run.js'),
    import('../../addons/parseable/run/settings.js'),
    import('../../service/backup/backup-place.js'),
    import('../../service/objectstore/reserved-keys.js'),
    import('../../service/access/tokens.js'),
    import('../../addons/parseable/run/own-access.js'),
  ]);
  const { memberId } = flags;
  const members = flags.members ?? [{ id: memberId, address: onThisMachine(flags.listen ?? ENDPOINT) }];
  const own = members.find(({ id }) => id === memberId)?.address;
  if (own === undefined)
    throw invalidArgument('--members', `must include member ${memberId}, which runs here`);
  const endpoints = members.map(({ address }) => address).join(',');
  const directory = resolve(flags.dataDir);
  const { backupTo } = flags;
  const env = {
    ...io.env,
    ...onlyGiven({ SEXTON_CA_FILE: flags.caFile, SEXTON_DISCOVER: flags.discover }),
    SEXTON_SAME_STORE: flags.sameStore.join(','),
    SEXTON_MEMBERS: members.map(({ id, address }) => `${id}=${address}`).join(','),
    SEXTON_MEMBER_ID: String(memberId),
    ...onlyGiven({
      SEXTON_BACKUP_TO: backupTo,
      SEXTON_ALARM_WEBHOOK: flags.alarmWebhook,
      SEXTON_NOTICE_WEBHOOK: flags.noticeWebhook,
    }),
    ...(flags.insecure && { SEXTON_INSECURE: 'true' }),
    // Never those of the environment: they may name another cluster.
    SEXTON_ENDPOINTS: endpoints,
  };
  const deployment = deploymentOf(flags, env);
  const store = await storeAt(
    () => (flags.objectStore === undefined ? findObjectStore(env) : { location: flags.objectStore }),
    env,
  ).catch(unknownStore);
  const gateway = `http://${onThisMachine(flags.gatewayListen)}`;
  const scheme = io.env['SEXTON_TLS_CERT_FILE'] ? 'https' : 'http';
  const page = flags.httpListen === 'off' ? 'off' : `${scheme}://${onThisMachine(flags.httpListen)}/`;
  // Several members need the same access file, so their operator must provide it.
  const makesAccess = !io.env['SEXTON_ACCESS_FILE'] && members.length === 1;
  const isMoved = (principal: OwnPrincipal): boolean =>
    makesAccess && hasOwnAccess(directory) && !existsSync(tokenFileOf(directory, principal));
  const hasAdminToken = makesAccess && !isMoved('admin');
  const connection = [
    ...(own === ENDPOINT ? [] : ['--endpoints', endpoints]),
    ...connectionFlags(io.env, makesAccess),
    ...(isMoved('admin') ? ['--token-file', 'admin.token'] : []),
  ].map(shellWord);
  const variable =
    hasAdminToken && directory !== SERVICE_DIRECTORY ? `SEXTON_DATA_DIR=${shellWord(directory)} ` : '';
  const sexton = (command: string): string => `${variable}sexton ${[command, ...connection].join(' ')}`;
  const pageToken = isMoved('prometheus') ? 'prometheus.token' : tokenFileOf(directory, 'prometheus');
  const aboutTokens =
    `${hasAdminToken ? 'Only this user and root can run these commands.' : 'Run them where you keep admin.token.'} The status page asks for the token in ${pageToken},\n` +
    'which can only read. Give Prometheus a copy of that file as its credentials_file.\n';
  const aboutAlarms =
    (flags.alarmWebhook ?? 'off') === 'off'
      ? 'A purge that is in doubt waits, and raises an alarm. To get alarms in Slack or Mattermost, set SEXTON_ALARM_WEBHOOK, and for notices of deletes SEXTON_NOTICE_WEBHOOK.\n'
      : `Alarms are posted to the webhook. To try it, run: ${sexton('doctor --test-webhook')}\n`;
  const aboutUptime =
    page === 'off'
      ? 'A member that is down cannot report itself. For an uptime check, give it an --http-listen.\n'
      : `A member that is down cannot report itself, so let an uptime check ask ${page}readyz\n`;
  const summary =
    renderFields([
      ['clients and console', gateway],
      ['Parseable', [deployment.url, ...deployment.ingest].join(' ')],
      ['store', store.description],
      ['status page', page],
      [
        io.isTerminal ? 'catalog and logs' : 'catalog',
        isDirectoryDefault
          ? `${directory} (from another working directory, give it as --data-dir)`
          : directory,
      ],
      ['backups', backupTo?.replace(/\?.*/s, '') ?? `${homeIn(store)}/${BACKUP_PREFIX}`],
    ]) +
    `\nNext: point Parseable's clients at ${gateway}. Only a delete through that address can be undone.\n` +
    `  ${sexton('stream list')}\n  ${sexton('audit')}\n${makesAccess ? aboutTokens : ''}` +
    `\n${aboutAlarms}${members.length === 1 ? aboutUptime : ''}`;
  const lines = (text: string): string => `${text.split('\n').map(printable).join('\n')}\n`;
  const warn = (text: string): void => io.stderr(lines(`warning: ${text}`));
  const aboutOidc = oidcWarning(env, deployment, gateway);
  if (aboutOidc !== undefined) warn(aboutOidc);
  const settings: RunSettings = {
    deployment,
    store,
    directory,
    backupDirectory:
      backupTo === undefined || backupTo === 'off' || backupTo.includes('://')
        ? undefined
        : localPath(backupTo),
    isDirectoryDefault,
    clusterId: flags.clusterId,
    member: { id: memberId, address: own },
    otherMembers: members.filter(({ id }) => id !== memberId),
    listeners: {
      '--listen': flags.listen ?? own,
      '--http-listen': flags.httpListen,
      '--gateway-listen': flags.gatewayListen,
    },
    ca: flags.caFile === undefined ? undefined : readCertificates(flags.caFile),
    env,
    makesAccess,
    defaultGracePeriodMs: configuredGraceMs(env),
    hasLogFiles: io.isTerminal,
  };
  const openClient = (tokenFile?: string) =>
    new SextonClient(clientOptionsOf(endpoints, { ...env, ...onlyGiven({ SEXTON_TOKEN_FILE: tokenFile }) }));
  if (flags.dryRun) {
    for (const warning of await checkParts(io, command, settings, openClient)) warn(warning);
    io.stdout(SETTINGS_VALID);
    return EXIT_STATUS.OK;
  }
  return runBesideParseable(settings, {
    openClient,
    createToken,
    say: (text) => io.stdout(lines(text)),
    warn,
    onStarted: (isReady) =>
      io.stdout(`\nSexton ${isReady ? 'is running' : 'is not ready: see the warnings'}.\n${summary}`),
    stop: io.interrupt,
  });
}

/** The operator's shell lacks the variables of a service. `findsToken`: a command needs no credentials. */
function connectionFlags(env: NodeJS.ProcessEnv, findsToken: boolean): readonly string[] {
  const identity = env['SEXTON_TOKEN_FILE'] ? ['--token-file'] : ['--tls-cert-file', '--tls-key-file'];
  const files = ['--tls-ca-file', ...(findsToken ? [] : identity)].flatMap((name) => {
    const path = env[variableFor(name)];
    return path ? [name, resolve(path)] : [];
  });
  const usesTls = isSwitchedOn(env['SEXTON_TLS']) || Boolean(env['SEXTON_TLS_CERT_FILE']);
  return usesTls && !files.includes('--tls-ca-file') ? ['--tls', ...files] : files;
}

/** In a directory, Sexton keeps its own folder inside Parseable's. */
function homeIn({ directory, description }: Store): string {
  return directory === undefined ? description : `${directory}/.parseable`;
}

function configuredGraceMs({ SEXTON_DEFAULT_GRACE_PERIOD: text }: NodeJS.ProcessEnv): number | undefined {
  try {
    return text ? parseDuration(text, { minMs: 0, maxMs: TEN_YEARS_MS }) : undefined;
  } catch (error) {
    // The member reports the invalid value, and the gateway must start nevertheless.
    if (error instanceof InvalidArgumentError) return undefined;
    throw error;
  }
}

/** Validates the settings of the store, without a request. */
async function storeAt(find: () => FoundStore, env: NodeJS.ProcessEnv): Promise<Store> {
  const { location, doubt } = find();
  const [
    { parseObjectStoreUrl, resolveObjectStoreConfig },
    { openReadOnlyStore },
    { parseOwnerMarker },
    { OWNERSHIP_MARKER_KEY },
    { isStoreError },
  ] = await Promise.all([
    import('../../service/objectstore/object-store-url.js'),
    import('../../service/objectstore/open-object-store.js'),
    import('../../service/objectstore/owner-marker.js'),
    import('../../service/objectstore/reserved-keys.js'),
    import('../../service/objectstore/object-store.js'),
  ]);
  const config = resolveObjectStoreConfig(parseObjectStoreUrl(location), env);
  const read: Store['read'] = async (key, signal) => {
    const store = await openReadOnlyStore(config, { clock: systemClock, logger: silentLogger });
    try {
      return await store.getObject(key, { signal });
    } catch (error) {
      // The caller explains a missing directory better than the store can.
      if (config.kind === 'local' && isStoreError(error, 'NO_SUCH_BUCKET')) return undefined;
      throw error;
    } finally {
      await store.close();
    }
  };
  return {
    location,
    doubt,
    description: location.replace(/\?.*/s, ''),
    directory: config.kind === 'local' ? config.directory : undefined,
    read,
    readOwner: async (signal) => {
      const marker = await read(OWNERSHIP_MARKER_KEY, signal);
      return marker === undefined ? undefined : parseOwnerMarker(marker)?.clusterId;
    },
  };
}

/** The gateway needs no store, so wrong settings for it do not always end the command. */
function unknownStore(problem: unknown): Store {
  if (!(problem instanceof SextonError)) throw problem;
  const read = (): Promise<never> => Promise.reject(problem);
  return { problem, location: '', description: 'unknown', directory: undefined, read, readOwner: read };
}

/** This command reaches the cluster as the helper and the gateway do. */
function clientOptionsOf(endpoints: string, env: NodeJS.ProcessEnv): SextonClientOptions {
  return clientOptions({
    endpoints,
    output: 'table',
    timeout: MINUTE_MS,
    tls: isSwitchedOn(env['SEXTON_TLS']) || undefined,
    tlsCaFile: env['SEXTON_TLS_CA_FILE'] || undefined,
    tlsCertFile: env['SEXTON_TLS_CERT_FILE'] || undefined,
    tlsKeyFile: env['SEXTON_TLS_KEY_FILE'] || undefined,
    tokenFile: env['SEXTON_TOKEN_FILE'] || undefined,
  });
}
