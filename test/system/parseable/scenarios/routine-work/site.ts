/**
 * A deployment as an operator runs it: two gateways behind nginx, and the helper. It takes the place of the world's own gateway
 * and helper, because their flags and the password change. `close` puts everything back.
 */
import type { ChildProcess } from 'node:child_process';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '../../../../../src/addons/demo/local-cluster.js';
import { siteOfManual, startNginx } from '../../../../support/nginx.js';
import type { Deployment } from '../../deployment/deployment.js';
import type { Background } from '../../program.js';
import { untilTrue } from '../../waiting.js';
import { gatewayProcess, helperOf, isReady, type World } from '../../world.js';

const HOST = '127.0.0.1';
const READY_WITHIN_MS = 120_000;
/** The gateways notice within a second that a node is back. An operator waits as well before the next restart. */
const NOTICED_MS = 3_000;

export class Site {
  readonly balancerUrl: string;
  readonly gatewayUrls: readonly string[];
  readonly spareUrl: string;
  /** What a program or node gets at its next start. */
  deployment: Deployment;
  readonly #world: World;
  readonly #directory: string;
  readonly #ports: readonly number[];
  readonly #gateways: Background[] = [];
  #helper: Background;
  #nginx: ChildProcess | undefined;

  private constructor(world: World, spareUrl: string, ports: readonly number[]) {
    [this.balancerUrl = '', ...this.gatewayUrls] = ports.map((port) => `http://${HOST}:${port}`);
    this.spareUrl = spareUrl;
    this.deployment = world.deployment;
    this.#world = world;
    this.#directory = dirname(world.helper.logFile);
    this.#ports = ports;
    this.#helper = world.helper;
  }

  /** Nothing is started yet. */
  static async create(world: World): Promise<Site> {
    const { spareIngestUrl } = world.deployment;
    if (spareIngestUrl === undefined) throw new Error('the scenario needs a spare ingest node');
    return new Site(world, spareIngestUrl, await freePorts(HOST, 3));
  }

  async open(): Promise<void> {
    await this.#world.gateway.process.stop();
    await Promise.all(this.gatewayUrls.map((_url, at) => this.restartGateway(at)));
    const [port = 0, ...gatewayPorts] = this.#ports;
    this.#nginx = startNginx(this.#directory, siteOfManual(port, gatewayPorts));
    await untilTrue('nginx listens', READY_WITHIN_MS, () => isReady(this.balancerUrl));
  }

  /** As a supervisor does it: SIGTERM, and the new process starts when the old one has exited. */
  async restartGateway(at: number): Promise<void> {
    await this.#gateways[at]?.stop();
    const logFile = join(this.#directory, `gateway-${at + 1}.log`);
    const gateway = gatewayProcess(this.deployment, this.#endpoints, this.#ports[at + 1] ?? 0, logFile);
    this.#gateways[at] = gateway;
    gateway.start();
    await untilTrue(`gateway ${at + 1} is ready`, READY_WITHIN_MS, () => isReady(this.gatewayUrls[at] ?? ''));
    await sleep(NOTICED_MS);
  }

  async restartHelper(): Promise<void> {
    await this.#helper.stop();
    this.#helper = helperOf(this.#world.settings, this.deployment, this.#endpoints, this.#directory);
    this.#helper.start();
  }

  async startNode(url: string): Promise<void> {
    await this.#world.machine(url).start({ credentials: this.deployment.credentials });
    await sleep(NOTICED_MS);
  }

  async restartNode(url: string): Promise<void> {
    await this.#world.machine(url).stop();
    await this.startNode(url);
  }

  /** Parseable does not start an ingest node while the bucket has the record of one with another password. */
  async forgetOldPassword(): Promise<void> {
    await this.#world.bucket.empty('.parseable/ingestor');
  }

  /** Also stops every node in order, which makes it upload all its events. */
  async close(): Promise<void> {
    const world = this.#world;
    this.#nginx?.kill();
    await Promise.all([...this.#gateways, this.#helper].map((each) => each.stop()));
    const usedSpare = this.deployment.ingestUrls.includes(this.spareUrl);
    this.deployment = world.deployment;
    const { queryUrl, ingestUrls } = world.deployment;
    await Promise.all([queryUrl, ...ingestUrls, this.spareUrl].map((url) => this.#world.machine(url).stop()));
    await this.forgetOldPassword();
    await this.startNode(queryUrl);
    await Promise.all(ingestUrls.map((url) => this.startNode(url)));
    if (usedSpare) await world.program('parseable', 'release', this.spareUrl);
    world.helper.start();
    world.gateway.process.start();
  }

  get #endpoints(): string {
    return this.#world.cluster.endpoints.join();
  }
}
