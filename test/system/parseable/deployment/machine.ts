/** The machine of one Parseable node: its process, address, host name and clock. Its staging directory outlasts every restart. */
import { join } from 'node:path';
import { mustRun } from '../../chaos/run-command.js';
import { ParseableNode, type Credentials } from '../parseable-node.js';
import { Background } from '../program.js';
import { untilTrue } from '../waiting.js';
import type { Network } from './network.js';
import { SIGNING_PROXY_URL } from './signing-proxy.js';
import { STORE } from './store.js';

const PORT = 8000;
const READY_WITHIN_MS = 180_000;
const STOPPED_WITHIN_MS = 180_000;

export interface MachineOptions {
  readonly parseable: string;
  readonly network: Network;
  readonly host: string;
  readonly mode: 'all' | 'query' | 'ingest';
  readonly bucket: string;
  readonly credentials: Credentials;
  readonly collectsStatistics: boolean;
  readonly directory: string;
}

/** They hold for one start. */
export interface StartOptions {
  readonly credentials?: Credentials;
  /** What the node takes for its own name. Its URL stays. */
  readonly hostName?: string;
  /** Negative: its clock is ahead. */
  readonly daysBehind?: number;
}

export class Machine {
  readonly url: string;
  readonly #options: MachineOptions;
  #process: Background | undefined;

  constructor(options: MachineOptions) {
    this.url = `http://${options.host}:${PORT}`;
    this.#options = options;
  }

  /** Returns when the node is ready. */
  async start({
    credentials = this.#options.credentials,
    hostName,
    daysBehind,
  }: StartOptions = {}): Promise<void> {
    if (this.#process?.isRunning) throw new Error(`${this.url} is already running`);
    const { parseable, host, directory } = this.#options;
    // Each program replaces itself with the next one, so signals reach Parseable.
    const args = [
      ...[`--net=/run/netns/${host}`, 'unshare', '--uts'],
      ...['sh', '-c', 'hostname "$0" && exec "$@"', hostName ?? host],
      // A node that gets no processor time for 5 s takes its clients for idle, and drops their requests.
      ...['nice', '-n', '-7'],
      ...(daysBehind === undefined ? [] : await clockBehind(daysBehind)),
      ...[parseable, 's3-store'],
    ];
    this.#process = new Background('nsenter', args, this.#env(credentials), join(directory, `${host}.log`));
    this.#process.start();
    await this.#untilReady();
  }

  /** The node uploads what it has staged. It need not be running. */
  async stop(): Promise<void> {
    const startMs = performance.now();
    await this.#process?.stop(STOPPED_WITHIN_MS);
    if (performance.now() - startMs >= STOPPED_WITHIN_MS)
      throw new Error(`${this.url} did not stop, and was killed`);
  }

  async kill(): Promise<void> {
    await this.#process?.kill();
  }

  freeze(): void {
    this.#process?.signal('SIGSTOP');
  }

  async thaw(): Promise<void> {
    this.#process?.signal('SIGCONT');
    await this.#untilReady();
  }

  /** Gives a stopped node another IP address. Its URL stays. */
  move(): Promise<void> {
    return this.#options.network.giveNewAddress(this.#options.host);
  }

  #untilReady(): Promise<void> {
    const node = new ParseableNode(this.url, this.#options.credentials);
    return untilTrue(`${this.url} is ready`, READY_WITHIN_MS, () => {
      if (!this.#process?.isRunning) throw new Error(`${this.url} has ended; see ${this.#process?.logFile}`);
      return node.isReady();
    });
  }

  #env({ username, password }: Credentials): NodeJS.ProcessEnv {
    const { network, host, mode, bucket, collectsStatistics, directory } = this.#options;
    return {
      ...process.env,
      P_MODE: mode,
      P_USERNAME: username,
      P_PASSWORD: password,
      // As in a container, all nodes listen on the same address, and Parseable lists them by another one than their URL has.
      P_ADDR: `0.0.0.0:${PORT}`,
      ...(mode === 'ingest' && { P_INGESTOR_ENDPOINT: `${network.addressOf(host)}:${PORT}` }),
      ...(mode === 'query' && { P_QUERIER_ENDPOINT: `${network.addressOf(host)}:${PORT}` }),
      P_STAGING_DIR: join(directory, host),
      P_S3_URL: STORE.endpoint,
      P_S3_REGION: STORE.region,
      P_S3_BUCKET: bucket,
      P_S3_ACCESS_KEY: STORE.credentials.accessKeyId,
      P_S3_SECRET_KEY: STORE.credentials.secretAccessKey,
      P_CHECK_UPDATE: 'false',
      P_SEND_ANONYMOUS_USAGE_DATA: 'false',
      P_COLLECT_DATASET_STATS: String(collectsStatistics),
      P_ACTIX_NUM_WORKERS: '2',
      RUST_LOG: 'warn',
    };
  }
}

/** The words to put before a command. `faketime` itself would stay as its parent and take the signals, so it only names its library. */
async function clockBehind(days: number): Promise<readonly string[]> {
  const library = await mustRun('faketime', ['-m', '-f', '+0', 'printenv', 'LD_PRELOAD']);
  return [
    'env',
    `LD_PRELOAD=${library.trim()}`,
    `FAKETIME=${days < 0 ? '+' : '-'}${Math.abs(days)}d`,
    'FAKETIME_DONT_FAKE_MONOTONIC=1',
    `P_S3_URL=${SIGNING_PROXY_URL}`,
  ];
}
