/** The programs that Sexton's purges are compared with: s3cmd, rclone, and a bare one that shows the limit of the store. */
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { PAGE_KEYS_MAX } from '../../../src/service/objectstore/limits.js';
import {
  parseObjectStoreUrl,
  resolveObjectStoreConfig,
} from '../../../src/service/objectstore/object-store-url.js';
import { openObjectStore } from '../../../src/service/objectstore/open-object-store.js';
import { systemClock } from '../../../src/shared/clock.js';
import { silentLogger } from '../../../src/shared/logger.js';
import { mapParallel } from '../../../src/shared/parallel.js';
import { runProcess, startProcess } from '../../support/run-process.js';
import type { Context } from '../suite/bench.js';
import { BUCKET, CREDENTIALS, REGION, type PurgeStore } from './purge-store.js';

/** Sexton's default limit on parallel requests. */
const REQUESTS_AT_ONCE = 32;

/** What is to be deleted. */
export interface Targets {
  readonly prefixes: readonly string[];
  readonly keys: readonly string[];
}

export interface PurgePeer {
  readonly name: string;
  /** The CPU time that the program has used in all its runs. */
  readonly cpuSeconds: () => number | undefined;
  /** Returns the work to be timed. It may end after `timeoutMs` with objects left. */
  readonly prepare: (targets: Targets, timeoutMs: number) => Promise<() => Promise<unknown>>;
}

/** The bare program, and the others as far as they are on the PATH. */
export async function openPurgePeers(context: Context, store: PurgeStore): Promise<readonly PurgePeer[]> {
  const peers = [await bareDeletes(context, store)];
  for (const peer of [s3cmd(store), rclone(context, store)]) {
    if (await isOnPath(peer.name)) peers.push(peer);
    else context.say(`NO ${peer.name.toUpperCase()}: put it on the PATH to compare with it`);
  }
  return peers;
}

/** Knows all keys, and has signed full batches before the time starts. It lists nothing and proves nothing. */
export async function bareDeletes(context: Context, { url }: Pick<PurgeStore, 'url'>): Promise<PurgePeer> {
  const config = resolveObjectStoreConfig(parseObjectStoreUrl(url), CREDENTIALS);
  const store = await openObjectStore(config, { clock: systemClock, logger: silentLogger });
  context.cleanup.add(() => store.close());
  const call = { signal: new AbortController().signal };
  await store.probe(call);
  return {
    name: 'limit',
    cpuSeconds: () => (process.cpuUsage().user + process.cpuUsage().system) / 1e6,
    prepare: async ({ keys }) => {
      const batches = await mapParallel(chunksOf(keys, PAGE_KEYS_MAX), 1, (batch) =>
        store.prepareDelete(
          batch.map((key) => ({ key })),
          call,
        ),
      );
      return () => mapParallel(batches, 2 * REQUESTS_AT_ONCE, (batch) => batch.send(call));
    },
  };
}

/**
 * It lists a page and deletes it, one request after the other. Version 2.3 ignores every prefix but the first. Each prefix therefore
 * gets a process, as many at once as there are cores.
 */
function s3cmd({ endpoint }: PurgeStore): PurgePeer {
  const { host } = new URL(endpoint);
  const command = [
    ...['--config=/dev/null', `--host=${host}`, `--host-bucket=${host}`, `--region=${REGION}`],
    ...['--no-ssl', '--quiet', 'del', '--recursive'],
  ];
  return {
    name: 's3cmd',
    cpuSeconds: cpuSecondsOfChildren,
    prepare: ({ prefixes }, timeoutMs) =>
      Promise.resolve(() => {
        const endMs = performance.now() + timeoutMs;
        return mapParallel(prefixes, availableParallelism(), async (prefix) => {
          const leftMs = Math.ceil(endMs - performance.now());
          if (leftMs > 0) await run('s3cmd', [...command, `s3://${BUCKET}/${prefix}`], leftMs);
        });
      }),
  };
}

/** It sends one request for each key. It takes only one prefix, and therefore gets the keys of several as a list. */
function rclone({ directory }: Context, { endpoint }: PurgeStore): PurgePeer {
  const settings = [
    ...['--config=/dev/null', '--s3-provider=Other', '--s3-env-auth', '--s3-force-path-style'],
    ...[`--s3-endpoint=${endpoint}`, `--s3-region=${REGION}`, `--checkers=${REQUESTS_AT_ONCE}`],
    ...['--fast-list', '--use-server-modtime', '--quiet'],
  ];
  const list = join(directory, 'keys.txt');
  return {
    name: 'rclone',
    cpuSeconds: cpuSecondsOfChildren,
    prepare: ({ prefixes, keys }, timeoutMs) => {
      writeFileSync(list, keys.join('\n'));
      const what =
        prefixes.length === 1
          ? [`:s3:${BUCKET}/${prefixes[0]}`]
          : [`--files-from-raw=${list}`, `:s3:${BUCKET}`];
      return Promise.resolve(() => run('rclone', [...settings, 'delete', ...what], timeoutMs));
    },
  };
}

export async function isOnPath(program: string): Promise<boolean> {
  try {
    const { code, stderr } = await runProcess(program, ['--version'], 60_000);
    if (code !== 0) throw new Error(`${program} --version has failed with exit code ${code}: ${stderr}`);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}

/** Stops the program after `timeoutMs`. */
async function run(program: string, args: readonly string[], timeoutMs: number): Promise<void> {
  // Old versions of rclone refuse to start with AWS_CA_BUNDLE, even if nothing is encrypted.
  const env = { ...process.env, ...CREDENTIALS, AWS_SESSION_TOKEN: undefined, AWS_CA_BUNDLE: undefined };
  const { child, ran } = startProcess(program, args, timeoutMs, env);
  const { code, stderr } = await ran;
  if (code !== 0 && !child.killed) throw new Error(`${program} has failed with exit code ${code}: ${stderr}`);
}

/** Of the child processes that have ended: fields 16 and 17, in units of 10 ms. Undefined elsewhere than on Linux. */
function cpuSecondsOfChildren(): number | undefined {
  if (process.platform !== 'linux') return undefined;
  const text = readFileSync('/proc/self/stat', 'utf8');
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

function chunksOf<Item>(items: readonly Item[], size: number): Item[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, nth) =>
    items.slice(nth * size, (nth + 1) * size),
  );
}
