/** `sexton dev`: runs a cluster on this machine until it is interrupted. */
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { SextonClient } from '../../client/index.js';
import { aborted } from '../../shared/abort.js';
import { checkVersion } from '../../shared/binary.js';
import { EXIT_STATUS } from '../../shared/fatal.js';
import { LocalCluster } from './local-cluster.js';
import { type Hooks, Narrator } from './narrator.js';

export interface DevOptions {
  readonly dataDirectory: string;
  readonly basePort: number;
  readonly nodes: number;
  /** '' = a directory next to the data of the nodes. */
  readonly objectStore: string;
}

const ID_FILE_FORMAT = 1;
const START_TIMEOUT_MS = 30_000;

export async function runDev(options: DevOptions, hooks: Hooks): Promise<number> {
  const say = new Narrator(hooks.output);
  const directory = resolve(options.dataDirectory);
  await mkdir(directory, { recursive: true });
  const objectStore = options.objectStore === '' ? `local:${join(directory, 'bucket')}` : options.objectStore;
  const cluster = await LocalCluster.create({
    clusterId: await clusterIdOf(directory),
    directory,
    members: options.nodes,
    basePort: options.basePort,
    objectStore,
    serveArguments: ['--backup-to=off'],
  });
  cluster.start();
  const nodes = new NodeWatch(cluster, say);
  const client = new SextonClient({ endpoints: cluster.endpoints, requestTimeoutMs: START_TIMEOUT_MS });
  try {
    const ready = await Promise.race([client.leaderStatus(), nodes.anyEnded, aborted(hooks.stop)]);
    if (typeof ready === 'number') return ready;
    if (ready !== undefined) {
      say.line(`Sexton is running: ${options.nodes} nodes, object store ${objectStore}`);
      say.line(`data and logs   ${directory}`);
      say.line(`endpoints       ${cluster.endpoints.join(',')}`);
      say.line(`status pages    ${cluster.members.map((member) => `${member.httpUrl}/`).join('  ')}`);
      say.line(
        `metrics         ${cluster.members.map((member) => `${member.httpUrl}/metrics`).join('  ')}\n`,
      );
      await hooks.printStatus(cluster.endpoints);
      say.line(`\nTry:  npx sexton stream create web --endpoints ${cluster.endpoints.join(',')}`);
      say.line('Press Ctrl-C to stop. The next start continues with the same data.');
      const status = await Promise.race([nodes.allEnded, aborted(hooks.stop)]);
      if (status !== undefined) return status;
    }
    say.line('\nStopping the nodes ...');
    return EXIT_STATUS.OK;
  } finally {
    nodes.stop();
    client.close();
    await cluster.stop();
  }
}

/** Reports which node has ended and why, unless the cluster is being stopped. */
class NodeWatch {
  /** Both resolve to the exit status of a node. */
  readonly anyEnded: Promise<number>;
  readonly allEnded: Promise<number>;
  #isStopping = false;

  constructor(cluster: LocalCluster, say: Narrator) {
    const ends = cluster.members.map(async (member) => {
      const info = await member.exited;
      if (!this.#isStopping) say.line(`node ${member.id} ${await member.describeEnd(info)}`);
      return info.code ?? EXIT_STATUS.ERROR;
    });
    this.anyEnded = Promise.race(ends);
    this.allEnded = Promise.all(ends).then((statuses) => Math.max(...statuses));
  }

  stop(): void {
    this.#isStopping = true;
  }
}

/**
 * Returns the cluster id. It is created once and stored with the data, so that the next start continues the same
 * cluster.
 */
export async function clusterIdOf(directory: string): Promise<string> {
  const file = join(directory, 'cluster-id');
  if (existsSync(file)) {
    const text = await readFile(file, 'utf8');
    // The first versions wrote only the id.
    const [formatLine = '', format = '1'] = /^format (\d+)\s/.exec(text) ?? [];
    checkVersion(Number(format), ID_FILE_FORMAT, file);
    return text.slice(formatLine.length).trim();
  }
  const id = `dev-${randomUUID().slice(0, 8)}`;
  await writeFile(file, `format ${ID_FILE_FORMAT}\n${id}\n`, { flag: 'wx' });
  return id;
}
