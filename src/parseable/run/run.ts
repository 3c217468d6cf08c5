/** `sexton parseable run`: a member, the helper and the gateway beside one Parseable. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { WRITER_LAYOUT } from '../../bucket-layout/layouts.js';
import type { SextonClient } from '../../client/index.js';
import { aborted, onAbort } from '../../shared/abort.js';
import { ChildProgram, PROGRAM } from '../../shared/child-program.js';
import { delay, systemClock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { invalidArgument } from '../../shared/errors.js';
import { EXIT_STATUS, FatalError } from '../../shared/fatal.js';
import { systemRandom } from '../../shared/random.js';
import { quoted } from '../../shared/text.js';
import { SECOND_MS } from '../../shared/time-units.js';
import { parseListen } from '../gateway/options.js';
import { HttpCaller, HttpFailure } from '../http-call.js';
import {
  adoptStreams,
  awaitParseable,
  ownerToContinue,
  setPolicyIfNone,
  type Store,
  type Voice,
} from './first-start.js';
import { type Deployment, onThisMachine, type Variables } from './settings.js';
import { type PartName, Supervisor } from './supervisor.js';

export interface RunSettings {
  readonly deployment: Deployment;
  readonly store: Store;
  /** An absolute path. */
  readonly directory: string;
  /** Undefined: the one in the directory, or a new one. */
  readonly clusterId: string | undefined;
  /** Undefined: `--members` names others too. */
  readonly onlyMember: { readonly id: number; readonly address: string } | undefined;
  /** `host:port`, by the flag that sets it. */
  readonly listeners: Readonly<Record<'--listen' | '--http-listen' | '--gateway-listen', string>>;
  /** PEM certificates to trust for Parseable's https. */
  readonly ca: string | undefined;
  /** The environment of the parts, with Parseable's variables and the flags of this command. */
  readonly env: Variables;
  /** The parts write to files, instead of stdout and stderr. */
  readonly hasLogFiles: boolean;
}

export interface RunHooks extends Voice {
  readonly client: SextonClient;
  readonly onStarted: (isReady: boolean) => void;
  readonly stop: AbortSignal;
}

const CLUSTER_ID_FILE = 'parseable-cluster-id';
/** It exists once the first start is complete. */
const SET_UP_FILE = 'set-up';
const MEMBER_DIRECTORY = 'member';
const POLL_MS = 200;
const READY_WAIT_MS = 30 * SECOND_MS;

const COMMANDS: Readonly<Record<PartName, readonly string[]>> = {
  member: ['serve'],
  helper: ['parseable', 'sync'],
  gateway: ['parseable', 'gateway'],
};

/** Resolves to the exit status. */
export async function runBesideParseable(settings: RunSettings, hooks: RunHooks): Promise<number> {
  const { directory, deployment, store, listeners, onlyMember } = settings;
  const { client, say, warn } = hooks;
  const isFirstStart = !existsSync(join(directory, SET_UP_FILE));
  const supervisor = new Supervisor({ clock: systemClock, random: systemRandom, warn, isFirstStart });
  const { signal } = supervisor;
  const forget = onAbort(hooks.stop, () => supervisor.end());
  let failure: { readonly error: unknown } | undefined;
  const begin = (work: Promise<void>): void =>
    void work.catch((error: unknown) => {
      if (!signal.aborted) failure = { error };
      supervisor.end();
    });

  async function start(): Promise<void> {
    if (isFirstStart) await awaitParseable(deployment, store, settings.ca, hooks, signal);
    const member = join(directory, MEMBER_DIRECTORY);
    // Other members would refuse an empty directory. The only member would begin again, without its holds and deletes.
    const beginsEmpty = onlyMember !== undefined && isEmpty(member);
    const given = {
      clusterId: settings.clusterId,
      takeOverFrom: settings.env['SEXTON_TAKE_OVER_BUCKET_FROM'],
    };
    // If the whole directory is lost, only the store shows that this is not a new installation.
    const owner = isFirstStart && beginsEmpty ? await ownerToContinue(store, given, signal) : undefined;
    const setsUp = isFirstStart && owner === undefined;
    for (const [flag, address] of Object.entries(listeners))
      // No part calls the status page, so its port must not keep the gateway down later.
      if (setsUp || flag !== '--http-listen') await requireFree(flag, address);
    if (owner !== undefined && settings.hasLogFiles) await mkdir(directory, { recursive: true, mode: 0o700 });
    const clusterId = owner ?? (await clusterIdOf(settings));
    const keep = (name: PartName): Promise<void> => {
      const logFile = settings.hasLogFiles ? join(directory, `${name}.log`) : undefined;
      const env = environmentOf(name, settings, clusterId);
      return supervisor.keep(name, new ChildProgram([PROGRAM, ...COMMANDS[name]], env, logFile));
    };
    const keepMember = async (): Promise<void> => {
      if (!setsUp && beginsEmpty) {
        warn(
          `the catalog of the cluster '${clusterId}' is not in ${member}, and the member stays down; the gateway keeps running. ` +
            'If the catalog is elsewhere, restart this command with that --data-dir',
        );
      } else {
        await awaitDirectory(store, say, signal);
        await keep('member');
        if (supervisor.status !== EXIT_STATUS.STORAGE_DAMAGED) return;
      }
      if (onlyMember !== undefined) warn(restoreAdvice(onlyMember, member, clusterId));
    };
    begin(keepMember());
    if (setsUp) {
      const leader = await client.leaderStatus({ signal });
      if (leader.clusterId !== clusterId)
        throw invalidArgument(
          '--members',
          `names a member of the cluster ${leader.clusterId}, not of ${clusterId}`,
        );
      say(`Looking for streams in ${store.description} ...`);
      await adoptStreams(client, hooks, signal);
      await setPolicyIfNone(client, hooks, signal);
      await writeFile(join(directory, SET_UP_FILE), '', { flush: true });
    }
    // On later starts the gateway does not wait for the member, because ingestion must not depend on it.
    begin(keep('gateway'));
    // A failure of the helper would end a first start.
    if (owner === undefined) begin(keep('helper'));
    const problem = await awaitGateway(listeners['--gateway-listen'], signal);
    if (problem !== undefined) warn(`deletes are not possible yet; the gateway: ${problem}`);
    hooks.onStarted(problem === undefined);
  }

  begin(start());
  await aborted(signal);
  forget();
  await supervisor.stopParts();
  if (failure !== undefined) throw failure.error;
  return supervisor.status;
}

/**
 * Settings reach a part only as variables, because every user of the machine can read a command line. Of Parseable's variables the
 * helper gets the login, the member all others, and the gateway none.
 */
export function environmentOf(
  name: PartName,
  {
    env,
    deployment,
    store,
    directory,
    listeners,
  }: Omit<RunSettings, 'clusterId' | 'onlyMember' | 'ca' | 'hasLogFiles'>,
  clusterId: string,
): Variables {
  const without = (names: RegExp) =>
    Object.fromEntries(Object.entries(env).filter(([each]) => !names.test(each)));
  if (name === 'member')
    return {
      ...without(/^P_(USERNAME|PASSWORD)$/),
      SEXTON_CLUSTER_ID: clusterId,
      SEXTON_DATA_DIR: join(directory, MEMBER_DIRECTORY),
      SEXTON_OBJECT_STORE: store.location,
      SEXTON_LISTEN: listeners['--listen'],
      SEXTON_HTTP_LISTEN: listeners['--http-listen'],
    };
  const common = without(/^(P_|AWS_|AZURE_|S3_PROXY_URL$|SEXTON_OUTPUT$)/);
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
    SEXTON_QUERY_NODE: query,
    SEXTON_INGEST_NODE: ingest,
  };
}

/** A directory that cannot be read is left to the member, which names the cause. */
function isEmpty(directory: string): boolean {
  try {
    return readdirSync(directory).every((name) => name === 'lost+found');
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}

function restoreAdvice(
  { id, address }: NonNullable<RunSettings['onlyMember']>,
  member: string,
  clusterId: string,
): string {
  return `no other member has a copy of the catalog. If its disk does not come back, restore the newest backup under a new name (docs/backup.md):
  1. Move ${member} away, if it exists.
  2. Run: sexton restore BACKUP --cluster-id NEW --member-id ${id} --members ${id}=${address} --data-dir ${quoted(member)}
  3. Restart this command, from now on with SEXTON_CLUSTER_ID=NEW and SEXTON_TAKE_OVER_BUCKET_FROM=${clusterId}
Without a backup, do only step 3, with an empty --data-dir. That loses the holds and deletes, and adopts every complete stream again.`;
}

/** The id is random, so that a second installation does not take the bucket's ownership marker for its own. */
async function clusterIdOf({ directory, clusterId: given }: RunSettings): Promise<string> {
  const file = join(directory, CLUSTER_ID_FILE);
  try {
    const stored = existsSync(file) ? (await readFile(file, 'utf8')).trim() : '';
    // The member refuses an id that differs from that of its directory.
    if (stored !== '') return given ?? stored;
    const id = given ?? `parseable-${randomUUID().slice(0, 8)}`;
    await mkdir(directory, { recursive: true, mode: 0o700 });
    await writeFile(file, `${id}\n`, { flush: true });
    return id;
  } catch (error) {
    throw invalidArgument('--data-dir', `cannot be used: ${errorText(error)}`);
  }
}

/** Otherwise another program would answer in place of a part, and a second copy of this command would start a second helper. */
async function requireFree(flag: string, address: string): Promise<void> {
  if (address === 'off') return;
  const server = createServer().listen(parseListen(address));
  try {
    await once(server, 'listening');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE')
      throw invalidArgument(flag, `cannot be used: ${errorText(error)}`);
    throw new FatalError(
      'PORT_IN_USE',
      `another program uses ${address}. Stop it (it may be another Sexton), or choose another address with ${flag}`,
    );
  }
  await new Promise((resolve) => server.close(resolve));
}

/** Parseable refuses to start in a new directory that already has Sexton's folders. */
async function awaitDirectory({ directory }: Store, say: Voice['say'], signal: AbortSignal): Promise<void> {
  const isReady = () => directory === undefined || existsSync(join(directory, WRITER_LAYOUT.deployment.key));
  if (!isReady()) say(`Waiting until Parseable has initialised ${directory}`);
  while (!isReady()) await delay(systemClock, POLL_MS, signal);
}

/** Waits until the gateway accepts deletes. Returns the reason if it does not in time. */
async function awaitGateway(listener: string, signal: AbortSignal): Promise<string | undefined> {
  const caller = new HttpCaller({ clock: systemClock });
  const url = `http://${onThisMachine(listener)}/sexton/readyz`;
  const request = { method: 'GET', url, headers: {}, timeoutMs: SECOND_MS, bodyBytesMax: 4_096 } as const;
  const untilMs = systemClock.monotonicMs() + READY_WAIT_MS;
  try {
    for (;;) {
      await delay(systemClock, POLL_MS, signal);
      const answer = await caller.call(request, signal).then(
        ({ body }) => body.trim(),
        (error: unknown) => {
          if (error instanceof HttpFailure) return error.message;
          throw error;
        },
      );
      if (answer === 'ok') return undefined;
      if (systemClock.monotonicMs() >= untilMs) return answer;
    }
  } finally {
    caller.close();
  }
}
