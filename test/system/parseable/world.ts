/**
 * What the scenarios of one deployment share: its Parseable nodes, and beside them three `serve` processes on the same bucket, the
 * helper, and the gateway.
 */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { SextonClient, SextonError } from '../../../src/client/index.js';
import { freePorts, LocalCluster } from '../../../src/addons/demo/local-cluster.js';
import { ParseableBucket } from './bucket.js';
import type { Deployment } from './deployment/deployment.js';
import type { Machine } from './deployment/machine.js';
import { STORE } from './deployment/store.js';
import { ParseableNode } from './parseable-node.js';
import { Background, PROGRAM, runProgram } from './program.js';
import type { Settings } from './settings.js';
import { say, untilTrue } from './waiting.js';
import type { Ran } from '../../support/run-process.js';

const HOST = '127.0.0.1';
const CLUSTER_ID = 'sexton-parseable-test';
const RESTORED_CLUSTER_ID = `${CLUSTER_ID}-restored`;
const BACKUP_FILE = 'sexton.backup';
const START_WITHIN_MS = 180_000;
/** Of deletes through the gateway, which cannot say it themselves. */
const GATEWAY_GRACE = '30s';
/** The shortest that the helper takes. */
const MISSING_AFTER = '60s';

type Parts = Pick<World, 'cluster' | 'helper' | 'gateway'>;

export class World {
  readonly settings: Settings;
  readonly deployment: Deployment;
  readonly query: ParseableNode;
  readonly ingest: readonly ParseableNode[];
  readonly bucket: ParseableBucket;
  /** A restore replaces the cluster, and with it the client, the helper and the gateway. */
  cluster: LocalCluster;
  client: SextonClient;
  helper: Background;
  gateway: { readonly process: Background; readonly node: ParseableNode };
  readonly #directory: string;

  private constructor(settings: Settings, deployment: Deployment, parts: Parts, directory: string) {
    const { credentials } = deployment;
    this.settings = settings;
    this.deployment = deployment;
    this.query = new ParseableNode(deployment.queryUrl, credentials);
    this.ingest = deployment.ingestUrls.map((url) => new ParseableNode(url, credentials));
    this.bucket = new ParseableBucket(deployment.name);
    this.cluster = parts.cluster;
    this.client = clientOf(parts.cluster);
    this.helper = parts.helper;
    this.gateway = parts.gateway;
    this.#directory = directory;
  }

  /** With a leader, a helper that has its sessions and a gateway that lets writes through. */
  static async open(settings: Settings, deployment: Deployment, directory: string): Promise<World> {
    const world = new World(settings, deployment, await partsOf(settings, deployment, directory), directory);
    try {
      await world.#startParseable();
      await world.#startSexton();
      await world.untilGatewayIsReady();
    } catch (error) {
      await world.close();
      throw error;
    }
    return world;
  }

  /** Where events and SQL go: every node of the deployment, each once. */
  get nodes(): readonly ParseableNode[] {
    return [...new Map([this.query, ...this.ingest].map((node) => [node.url, node])).values()];
  }

  /** Runs the command line against this cluster. */
  program(...args: readonly string[]): Promise<Ran> {
    return runProgram([...args, `--endpoints=${this.cluster.endpoints.join()}`], process.env);
  }

  machine(url: string): Machine {
    const machine = this.deployment.machines.find((each) => each.url === url);
    if (machine === undefined) throw new Error(`the deployment has no node at ${url}`);
    return machine;
  }

  async saveBackup(): Promise<void> {
    mustSucceed('backup save', await this.program('backup', 'save', join(this.#directory, BACKUP_FILE)));
  }

  /** Ends all of Sexton, loses its data directories, and starts it again from the saved backup. */
  async restoreBackup(): Promise<void> {
    await this.gateway.process.stop();
    await this.helper.stop();
    this.client.close();
    await this.cluster.stop();
    const parts = await partsOf(this.settings, this.deployment, this.#directory, { isRestored: true });
    ({ cluster: this.cluster, helper: this.helper, gateway: this.gateway } = parts);
    const members = this.cluster.members.map(({ id, endpoint }) => `${id}=${endpoint}`).join();
    for (const { id, options } of this.cluster.members) {
      await rm(options.dataDirectory, { recursive: true });
      const member = [
        `--cluster-id=${RESTORED_CLUSTER_ID}`,
        `--member-id=${id}`,
        `--data-dir=${options.dataDirectory}`,
      ];
      const args = ['restore', join(this.#directory, BACKUP_FILE), ...member, `--members=${members}`];
      mustSucceed('restore', await runProgram(args, process.env));
    }
    this.client = clientOf(this.cluster);
    await this.#startSexton();
  }

  /** Leaves the bucket and the logs as they are, because they explain a failure. */
  async close(): Promise<void> {
    this.client.close();
    this.bucket.close();
    const parts = [this.gateway.process, this.helper, this.cluster, ...this.deployment.machines];
    await Promise.all(parts.map((part) => part.kill()));
  }

  async #startParseable(): Promise<void> {
    await this.bucket.create();
    // An ingest node starts only on a bucket that a query node has prepared.
    for (const { url } of this.nodes) await this.machine(url).start();
    const { version, mode } = await this.query.about();
    say(`${this.deployment.name}: Parseable ${version}, ${mode}`);
  }

  async #startSexton(): Promise<void> {
    this.cluster.start();
    await untilTrue('the cluster has a leader', START_WITHIN_MS, async () => {
      for (const { id, isRunning, options } of this.cluster.members) {
        if (isRunning) continue;
        const words = (await readFile(options.logFile, 'utf8')).trim().split('\n').at(-1) ?? '';
        throw new Error(`node ${id} has ended: ${words}`);
      }
      return this.client.leaderStatus({ timeoutMs: 5_000 }).then(
        () => true,
        (error: unknown) => {
          if (error instanceof SextonError) return false;
          throw error;
        },
      );
    });
    this.helper.start();
    await untilTrue('the helper has a session for each node', START_WITHIN_MS, () => this.#hasSessions());
    this.gateway.process.start();
  }

  /** The caller starts and stops it. */
  secondGateway(): Promise<World['gateway']> {
    return gatewayOf(this.deployment, this.cluster.endpoints.join(), this.#directory, 'gateway-2.log');
  }

  untilGatewayIsReady(): Promise<void> {
    return untilTrue('the gateway lets writes through', START_WITHIN_MS, () =>
      isReady(this.gateway.node.url),
    );
  }

  /** The helper looks for streams that Parseable made by itself, and may be faster than a sweep. */
  async isAdoptedByHelper(name: string): Promise<boolean> {
    const lines = (await readFile(this.helper.logFile, 'utf8')).split('\n');
    return lines.some(
      (line) => line.includes('adopted a stream that Parseable had created') && line.includes(`"${name}"`),
    );
  }

  async #hasSessions(): Promise<boolean> {
    if (!this.helper.isRunning)
      throw new Error(`the helper has ended: ${await readFile(this.helper.logFile, 'utf8')}`);
    const open = new Set<string>();
    for await (const { nodeId, state } of this.client.sessions.list()) if (state === 'OPEN') open.add(nodeId);
    return this.nodes.every(({ url }) => open.has(url));
  }
}

/** Nothing is started yet. */
async function partsOf(
  settings: Settings,
  deployment: Deployment,
  directory: string,
  { isRestored = false } = {},
): Promise<Parts> {
  const sweepAfter = settings.sweepsAfterMs.map((afterMs) => `${afterMs / 1_000}s`).join();
  const takeOver = isRestored ? [`--take-over-bucket-from=${CLUSTER_ID}`] : [];
  const cluster = await LocalCluster.create({
    clusterId: isRestored ? RESTORED_CLUSTER_ID : CLUSTER_ID,
    directory,
    members: 3,
    basePort: 0,
    objectStore: storeUrl(deployment),
    serveArguments: [`--sweep-after=${sweepAfter}`, ...takeOver],
    program: PROGRAM,
    env: {
      ...process.env,
      AWS_ACCESS_KEY_ID: STORE.credentials.accessKeyId,
      AWS_SECRET_ACCESS_KEY: STORE.credentials.secretAccessKey,
    },
  });
  const endpoints = cluster.endpoints.join();
  const helper = helperOf(settings, deployment, endpoints, directory);
  return { cluster, helper, gateway: await gatewayOf(deployment, endpoints, directory) };
}

function clientOf({ endpoints }: LocalCluster): SextonClient {
  return new SextonClient({ endpoints, requestTimeoutMs: 60_000 });
}

function mustSucceed(command: string, { code, stderr }: Ran): void {
  if (code !== 0) throw new Error(`${command} ended with ${code}: ${stderr.trim()}`);
}

/** By the gateway's own page. Without the catalog it answers 200 too, but with another text. */
export async function isReady(gatewayUrl: string): Promise<boolean> {
  try {
    return (await (await fetch(`${gatewayUrl}/sexton/readyz`)).text()) === 'ok\n';
  } catch {
    return false; // It does not listen yet.
  }
}

function storeUrl({ name }: Deployment): string {
  const parameters = new URLSearchParams({
    endpoint: STORE.endpoint,
    region: STORE.region,
    'path-style': 'true',
  });
  return `s3://${name}?${parameters.toString()}`;
}

export function helperOf(
  { uploadDeadline }: Settings,
  { kind, queryUrl, ingestUrls, credentials }: Deployment,
  endpoints: string,
  directory: string,
  { discovers = false } = {},
): Background {
  const named =
    kind === 'standalone'
      ? [`--standalone-node=${queryUrl}`]
      : [`--ingest-node=${ingestUrls.join()}`, `--query-node=${queryUrl}`];
  const nodes = discovers ? [`--discover=${queryUrl}`] : named;
  const deadline = uploadDeadline === undefined ? [] : [`--upload-deadline=${uploadDeadline}`];
  return new Background(
    process.execPath,
    [
      PROGRAM,
      ...['parseable', 'sync', `--endpoints=${endpoints}`, ...nodes, ...deadline, '--output=json'],
      `--missing-after=${MISSING_AFTER}`,
    ],
    withCredentials(credentials),
    join(directory, 'helper.log'),
  );
}

async function gatewayOf(
  deployment: Deployment,
  endpoints: string,
  directory: string,
  logName = 'gateway.log',
): Promise<World['gateway']> {
  const [port = 0] = await freePorts(HOST, 1);
  return {
    process: gatewayProcess(deployment, endpoints, port, join(directory, logName)),
    node: new ParseableNode(`http://${HOST}:${port}`, deployment.credentials),
  };
}

export function gatewayProcess(
  { kind, queryUrl, ingestUrls, credentials }: Deployment,
  endpoints: string,
  port: number,
  logFile: string,
): Background {
  const nodes =
    kind === 'standalone' ? [`--node=${queryUrl}`] : [`--ingest=${ingestUrls.join()}`, `--query=${queryUrl}`];
  return new Background(
    'nice',
    [
      // With less priority than Parseable's nodes, it would get no processor time while they are busy.
      ...['-n', '-7', process.execPath, PROGRAM],
      ...['parseable', 'gateway', `--endpoints=${endpoints}`, `--listen=${HOST}:${port}`],
      ...nodes,
      `--grace-period=${GATEWAY_GRACE}`,
    ],
    withCredentials(credentials),
    logFile,
  );
}

function withCredentials({ username, password }: Deployment['credentials']): NodeJS.ProcessEnv {
  return { ...process.env, P_USERNAME: username, P_PASSWORD: password };
}
