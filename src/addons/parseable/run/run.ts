/** `sexton parseable run`: a member, the helper and the gateway beside one Parseable. */
import { join } from 'node:path';
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import type { SextonClient } from '../../../client/index.js';
import { aborted, onAbort } from '../../../shared/abort.js';
import { ChildProgram, PROGRAM } from '../../../shared/child-program.js';
import { delay, systemClock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { invalidArgument, SextonError } from '../../../shared/errors.js';
import { EXIT_STATUS, FatalError } from '../../../shared/fatal.js';
import { tokenFileOf } from './own-tokens.js';
import { systemRandom } from '../../../shared/random.js';
import { SECOND_MS } from '../../../shared/time-units.js';
import { pathExists } from '../../../shared/volume.js';
import { HttpCaller, HttpFailure } from '../http-call.js';
import {
  clusterIdOf,
  createDataDirectory,
  isInStore,
  isRestored,
  isSetUp,
  lacksCatalog,
  markSetUp,
  type MemberAddress,
  memberDirectoryIn,
  moveAdvice,
  restoreAdvice,
} from './data-directory.js';
import {
  adoptStreams,
  awaitParseable,
  finishTakeOver,
  ownerToContinue,
  setPolicyIfNone,
  warnOfOverriddenDefault,
  type Store,
  type Voice,
} from './first-start.js';
import {
  createOwnAccess,
  type CreateToken,
  hasOwnAccess,
  ownAccessVariables,
  whilePublished,
} from './own-access.js';
import { awaitFree, clusterAt, listenError, requireFree } from './ports.js';
import { type Deployment, onThisMachine, type Variables } from './settings.js';
import { type PartName, Supervisor } from './supervisor.js';

export interface RunSettings {
  readonly deployment: Deployment;
  readonly store: Store;
  /** An absolute path. */
  readonly directory: string;
  /** An absolute path. Undefined: backups are off, or go to a bucket or to Parseable's store. */
  readonly backupDirectory: string | undefined;
  /** Nobody has named the directory, so it depends on the working directory. */
  readonly isDirectoryDefault: boolean;
  /** Undefined: the one in the directory, or a new one. */
  readonly clusterId: string | undefined;
  /** The member that runs here. */
  readonly member: MemberAddress;
  readonly otherMembers: readonly MemberAddress[];
  /** `host:port`, by the flag that sets it. */
  readonly listeners: Readonly<Record<'--listen' | '--http-listen' | '--gateway-listen', string>>;
  /** PEM certificates to trust for Parseable's https. */
  readonly ca: string | undefined;
  /** The environment of the parts, with Parseable's variables and the flags of this command. */
  readonly env: Variables;
  /** The operator has no access file, so the command makes one. */
  readonly makesAccess: boolean;
  /** From SEXTON_DEFAULT_GRACE_PERIOD. */
  readonly defaultGracePeriodMs?: number | undefined;
  /** The parts write to files, instead of stdout and stderr. */
  readonly hasLogFiles: boolean;
}

export interface RunHooks extends Voice {
  /** Throws if a TLS file or the token file cannot be used. `tokenFile` replaces that of the settings. */
  readonly openClient: (tokenFile?: string) => SextonClient;
  readonly createToken: CreateToken;
  readonly onStarted: (isReady: boolean) => void;
  readonly stop: AbortSignal;
}

/** No Sexton listens on this reserved port, so a gateway with this endpoint runs without a catalog. */
const NO_ENDPOINT = '127.0.0.1:1';
/** Such a gateway calls no member, and needs no credentials. */
const WITHOUT_CATALOG: Variables = {
  SEXTON_ENDPOINTS: NO_ENDPOINT,
  SEXTON_TLS_CA_FILE: '',
  SEXTON_TLS_CERT_FILE: '',
  SEXTON_TLS_KEY_FILE: '',
  SEXTON_TOKEN_FILE: '',
};
const STATISTICS_NOTE =
  'Parseable copies values of the events into its stream pstats. If that has no retention, the first delete gives it one.';
const POLL_MS = 200;
const READ_AGAIN_MS = 5 * SECOND_MS;
const READY_WAIT_MS = 30 * SECOND_MS;
/** A gateway is not ready until its first check of a node has passed. With working nodes, that takes less time. */
const FIRST_CHECKS_MS = 5 * SECOND_MS;

const COMMANDS: Readonly<Record<PartName, readonly string[]>> = {
  member: ['serve'],
  helper: ['parseable', 'sync'],
  gateway: ['parseable', 'gateway'],
};

/** Resolves to the exit status. */
export async function runBesideParseable(settings: RunSettings, hooks: RunHooks): Promise<number> {
  const { directory, deployment, store, listeners, member, otherMembers } = settings;
  const { say, warn } = hooks;
  // Clients already depend on the gateway, so a failing member must not end the command.
  if (isRestored(directory)) await markSetUp(directory);
  const isFirstStart = !isSetUp(directory);
  const misplaced = isFirstStart ? await folderInStore(settings) : undefined;
  if (misplaced !== undefined) throw misplaced;
  // A first start refuses its settings before it waits for Parseable, or writes anything.
  if (isFirstStart && store.problem !== undefined) throw store.problem;
  if (isFirstStart) hooks.openClient().close();
  let client: SextonClient | SextonError | undefined;
  const supervisor = new Supervisor({ clock: systemClock, random: systemRandom, warn, isFirstStart });
  const { signal } = supervisor;
  const forget = onAbort(hooks.stop, () => supervisor.end());
  /** Resolves when the member's address has left the directory. */
  let withdrawn: Promise<unknown> | undefined;
  let failure: { readonly error: unknown } | undefined;
  const begin = (work: Promise<void>): void =>
    void work.catch((error: unknown) => {
      if (!signal.aborted) failure = { error };
      supervisor.end();
    });

  function keep(name: PartName, clusterId: string, changes: Variables = {}): Promise<void> {
    const logFile = logFileOf(name, settings);
    const env = { ...environmentOf(name, settings, clusterId), ...changes };
    // Somebody may have removed the file since it was made.
    if (name === 'member' && settings.makesAccess && !env['SEXTON_ACCESS_FILE'])
      throw invalidArgument('--data-dir', 'has lost its access file; start this command again');
    return supervisor.keep(name, new ChildProgram([PROGRAM, ...COMMANDS[name]], env, logFile));
  }

  async function keepMember(clusterId: string): Promise<void> {
    await awaitDirectory(store, say, signal);
    const address = settings.makesAccess ? member.address : undefined;
    const kept = whilePublished(directory, address, warn, () => keep('member', clusterId));
    withdrawn = Promise.allSettled([kept]);
    await kept;
    if (supervisor.status === EXIT_STATUS.STORAGE_DAMAGED && otherMembers.length === 0)
      warn(`the catalog is damaged. ${restoreAdvice(member, directory, clusterId)}`);
  }

  /**
   * The first start. All parts run before the adoption, which can take long. `catalog`: `elsewhere` if the other members have it.
   * They may refuse this member, which has lost its disk, so the gateway must not depend on it.
   */
  async function setUp(
    client: SextonClient,
    clusterId: string,
    catalog: 'new' | 'here' | 'elsewhere',
  ): Promise<void> {
    if (catalog !== 'elsewhere') begin(keepMember(clusterId));
    const leader = await client.leaderStatus({ signal });
    if (leader.clusterId !== clusterId)
      throw invalidArgument(
        '--members',
        `names a member of the cluster ${leader.clusterId}, not of ${clusterId}, which is this member's --cluster-id`,
      );
    begin(keep('gateway', clusterId));
    if (catalog === 'elsewhere') begin(keepMember(clusterId));
    await setPolicyIfNone(client, settings.defaultGracePeriodMs, hooks, signal);
    // A purge would not wait for Parseable without the helper's sessions.
    begin(keep('helper', clusterId));
    say(`Looking for streams in ${store.description} ...`);
    await adoptStreams(client, hooks, signal);
    if (catalog === 'new') await finishTakeOver(client, hooks, signal);
    await markSetUp(directory);
    say(STATISTICS_NOTE);
  }

  /** Every later start. Clients depend on the gateway now, so it starts first, whatever keeps the member down. */
  async function resume(client: SextonClient, clusterId: string, hasCatalog: boolean): Promise<void> {
    const listener = listeners['--listen'];
    const obstacle = await listenError(listener);
    const occupant = obstacle && (await clusterAt(client, member.address, signal));
    if (occupant === clusterId)
      throw new FatalError(
        'PORT_IN_USE',
        `a member of this cluster already runs at ${listener}. Stop the other copy of this command first`,
      );
    // The gateway must never follow the catalog of another cluster.
    const others = otherMembers.map(({ address }) => address).join(',') || NO_ENDPOINT;
    begin(keep('gateway', clusterId, occupant === undefined ? {} : { SEXTON_ENDPOINTS: others }));
    if (!hasCatalog) {
      warn(
        `${await missingCatalog(settings, clusterId)}\nUntil then the member stays down. The gateway forwards all events, also those for deleted streams.`,
      );
      return;
    }
    const startOthers = async (): Promise<void> => {
      if (obstacle !== undefined) {
        const cause =
          occupant === undefined ? obstacle.message : `a node of the cluster '${occupant}' uses it`;
        warn(
          `the member cannot listen at ${listener} (${cause}). It starts as soon as that address is free; the gateway keeps running`,
        );
        await awaitFree(listener, signal);
      }
      begin(keepMember(clusterId));
      if (occupant !== undefined) begin(keep('gateway', clusterId));
      // On a small machine, loading the helper would delay the first events. The caller reports a gateway that is not ready.
      await awaitGateway(listeners['--gateway-listen'], signal);
      await keep('helper', clusterId);
    };
    begin(startOthers());
  }

  /** A TLS file or the token file may be on a mount that comes late. */
  async function resumeWhenReadable(clusterId: string, hasCatalog: boolean): Promise<void> {
    do {
      await delay(systemClock, READ_AGAIN_MS, signal);
      client = await clientOrProblem(settings, hooks, { setsUp: false, hasCatalog });
    } while (client instanceof SextonError);
    say('The files can be used now. The member starts, and the gateway restarts once.');
    await resume(client, clusterId, hasCatalog);
  }

  async function start(): Promise<void> {
    if (isFirstStart) await awaitParseable(deployment, store, settings.ca, hooks, signal);
    // Other members would refuse an empty directory. The only member would begin again, without its holds and deletes.
    const beginsEmpty = otherMembers.length === 0 && lacksCatalog(directory);
    const given = {
      clusterId: settings.clusterId,
      takeOverFrom: settings.env['SEXTON_TAKE_OVER_BUCKET_FROM'],
    };
    // If the whole directory is missing, only the store shows that this is not a new installation.
    const owner = isFirstStart && beginsEmpty ? await ownerToContinue(store, given, signal) : undefined;
    // The command was most likely typed in another working directory. A gateway would accept events for deleted streams.
    if (owner !== undefined && settings.isDirectoryDefault) {
      warn(await missingCatalog(settings, owner));
      throw invalidArgument(
        '--data-dir',
        'is needed, because the store already has a catalog, which is not below this working directory',
      );
    }
    const setsUp = isFirstStart && owner === undefined;
    for (const [flag, address] of Object.entries(listeners))
      if (setsUp || flag === '--gateway-listen') await requireFree(flag, address);
    if (owner !== undefined && settings.hasLogFiles) await createDataDirectory(directory);
    const mayJoin = isFirstStart && otherMembers.length > 0 && lacksCatalog(directory);
    const formed = mayJoin ? await store.readOwner(signal) : undefined;
    const clusterId = owner ?? (await clusterIdOf(directory, settings.clusterId ?? formed));
    const existing = formed === clusterId ? 'elsewhere' : 'here';
    client = await clientOrProblem(settings, hooks, { setsUp, hasCatalog: !beginsEmpty });
    if (client instanceof SextonError) {
      if (setsUp) throw client;
      const isAboutFile = store.problem === undefined;
      const until = isAboutFile
        ? 'the file can be used, or you start this command with other settings'
        : 'you correct that and start this command again';
      warn(
        `${client.message}\nThe member stays down until ${until}. The gateway forwards all events, also those for deleted streams.`,
      );
      begin(keep('gateway', clusterId, WITHOUT_CATALOG));
      if (isAboutFile) begin(resumeWhenReadable(clusterId, !beginsEmpty));
    } else if (setsUp) await setUp(client, clusterId, beginsEmpty ? 'new' : existing);
    else await resume(client, clusterId, !beginsEmpty);
    const problem = await awaitGateway(listeners['--gateway-listen'], signal);
    if (problem !== undefined)
      warn(
        `${problem.isNotReady ? 'events cannot pass' : 'deletes are not possible'} yet; the gateway: ${problem.text}`,
      );
    hooks.onStarted(problem === undefined);
    if (problem === undefined && !(client instanceof SextonError))
      await warnOfOverriddenDefault(client, settings.defaultGracePeriodMs, hooks, signal);
  }

  // The gateway does not wait for this check, because the mount of the store or of the backups may hang.
  if (!isFirstStart)
    void folderInStore(settings).then(
      (problem) => problem && warn(problem.message),
      (error: unknown) =>
        warn(`cannot check that Sexton's folders are outside the store: ${errorText(error)}`),
    );
  begin(start());
  await aborted(signal);
  forget();
  await supervisor.stopParts();
  await withdrawn;
  if (!(client instanceof SextonError)) client?.close();
  if (failure !== undefined) throw failure.error;
  return supervisor.status;
}

function logFileOf(name: string, { hasLogFiles, directory }: RunSettings): string | undefined {
  return hasLogFiles ? join(directory, `${name}.log`) : undefined;
}

export function logFilesOf(settings: RunSettings): readonly string[] {
  return Object.keys(COMMANDS).flatMap((name) => logFileOf(name, settings) ?? []);
}

export async function folderInStore({
  store,
  directory,
  backupDirectory,
}: RunSettings): Promise<SextonError | undefined> {
  const folders = { '--data-dir': directory, '--backup-to': backupDirectory };
  for (const [flag, path] of Object.entries(folders)) {
    if (path === undefined || store.directory === undefined || !(await isInStore(path, store.directory)))
      continue;
    return invalidArgument(
      flag,
      `must not be inside Parseable's store ${store.directory}, because Parseable can neither list its streams nor start beside Sexton's folders. Choose another place. If ${path} exists, stop this command and move the folder itself out of the store: even an empty one stops Parseable`,
    );
  }
  return undefined;
}

/**
 * After the first start, unusable credentials or settings of the store must not stop ingestion. Without a member no tokens are
 * made, because the directory may be the mount point of a missing volume.
 */
async function clientOrProblem(
  settings: RunSettings,
  { openClient, createToken }: RunHooks,
  { setsUp, hasCatalog }: { readonly setsUp: boolean; readonly hasCatalog: boolean },
): Promise<SextonClient | SextonError> {
  const { store, directory, makesAccess } = settings;
  if (store.problem !== undefined) return store.problem;
  try {
    if (makesAccess && (setsUp || hasCatalog)) await createOwnAccess(directory, createToken);
    return openClient(ownTokenFileOf(settings, setsUp));
  } catch (error) {
    if (!(error instanceof SextonError)) throw error;
    return error;
  }
}

/**
 * Only the set-up needs an admin, for the policy. Afterwards the operator may take the admins' tokens off the machine.
 * Undefined: the command uses the credentials of its settings.
 */
export function ownTokenFileOf({ makesAccess, directory }: RunSettings, setsUp: boolean): string | undefined {
  if (!makesAccess || !hasOwnAccess(directory)) return undefined;
  return tokenFileOf(directory, setsUp ? 'admin' : 'parseable');
}

/**
 * Settings reach a part only as variables, because every user of the machine can read a command line. Of Parseable's variables the
 * helper gets the login, the member all others, and the gateway none.
 */
export function environmentOf(
  name: PartName,
  {
    env: given,
    deployment,
    store,
    directory,
    listeners,
    makesAccess,
  }: Pick<RunSettings, 'env' | 'deployment' | 'store' | 'directory' | 'listeners' | 'makesAccess'>,
  clusterId: string,
): Variables {
  const env = {
    ...given,
    ...(makesAccess && hasOwnAccess(directory) && ownAccessVariables(directory, given)),
  };
  const without = (names: RegExp) =>
    Object.fromEntries(Object.entries(env).filter(([each]) => !names.test(each)));
  if (name === 'member')
    return {
      ...without(/^P_(USERNAME|PASSWORD)$/),
      SEXTON_CLUSTER_ID: clusterId,
      SEXTON_DATA_DIR: memberDirectoryIn(directory),
      SEXTON_OBJECT_STORE: store.location,
      SEXTON_LISTEN: listeners['--listen'],
      SEXTON_HTTP_LISTEN: listeners['--http-listen'],
    };
  const common = without(/^(P_|AWS_|AZURE_|S3_PROXY_URL$|SEXTON_(OUTPUT|ALARM_WEBHOOK|NOTICE_WEBHOOK)$)/);
  const { url, credentials } = deployment;
  const ingest = deployment.ingest.join(',');
  const [standalone, query] = ingest === '' ? [url, ''] : ['', url];
  if (name === 'gateway')
    return {
      ...common,
      SEXTON_LISTEN: listeners['--gateway-listen'],
      SEXTON_NODE: standalone,
      SEXTON_QUERY: query,
      SEXTON_INGEST: ingest,
    };
  return {
    ...common,
    P_USERNAME: credentials.username,
    P_PASSWORD: credentials.password,
    SEXTON_STANDALONE_NODE: standalone,
    // The gateway's addresses may differ from the listed ones, and would give each node a second session.
    ...(env['SEXTON_DISCOVER'] ? {} : { SEXTON_QUERY_NODE: query, SEXTON_INGEST_NODE: ingest }),
  };
}

export async function missingCatalog({ directory, member }: RunSettings, clusterId: string): Promise<string> {
  return [
    `the catalog of the cluster '${clusterId}' is not in ${directory}.`,
    await moveAdvice(directory, clusterId),
    restoreAdvice(member, directory, clusterId),
  ].join('\n');
}

/** Parseable refuses to start in a new directory that already has Sexton's folders. */
async function awaitDirectory({ directory }: Store, say: Voice['say'], signal: AbortSignal): Promise<void> {
  const isReady = async () =>
    directory === undefined || pathExists(join(directory, WRITER_LAYOUT.deployment.key));
  if (!(await isReady()))
    say(
      `Waiting until Parseable has initialised ${directory}. The member starts then. If Parseable uses a bucket, its name is missing from the settings`,
    );
  while (!(await isReady())) await delay(systemClock, POLL_MS, signal);
  signal.throwIfAborted();
}

/** Waits until the gateway accepts deletes. Returns the reason if it does not in time. */
async function awaitGateway(
  listener: string,
  signal: AbortSignal,
): Promise<{ readonly text: string; readonly isNotReady: boolean } | undefined> {
  const caller = new HttpCaller({ clock: systemClock });
  const url = `http://${onThisMachine(listener)}/sexton/readyz`;
  const request = { method: 'GET', url, headers: {}, timeoutMs: SECOND_MS, bodyBytesMax: 4_096 } as const;
  let untilMs = systemClock.monotonicMs() + READY_WAIT_MS;
  try {
    for (;;) {
      await delay(systemClock, POLL_MS, signal);
      const answer = await caller.call(request, signal).then(
        ({ status, body }) => ({ text: body.trim(), isNotReady: status === 503 }),
        (error: unknown) => {
          if (error instanceof HttpFailure) return { text: error.message, isNotReady: false };
          throw error;
        },
      );
      if (answer.text === 'ok') return undefined;
      // Parseable may be down for long, and the helper must start meanwhile.
      if (answer.isNotReady) untilMs = Math.min(untilMs, systemClock.monotonicMs() + FIRST_CHECKS_MS);
      if (systemClock.monotonicMs() >= untilMs) return answer;
    }
  } finally {
    caller.close();
  }
}
