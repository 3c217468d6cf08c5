/** A Sexton cluster of processes of the built program, with default settings. */
import { join } from 'node:path';
import { SextonClient } from '../../../src/client/index.js';
import { freePorts, LocalCluster, MemberProcess } from '../../../src/addons/demo/local-cluster.js';
import { detourArgument } from '../../support/relay/detour.js';
import type { Context } from '../suite/bench.js';
import type { Target } from './bench-client.js';
import type { Distance } from './distance.js';
import { IMAGE_FLAGS } from './image-flags.js';
import type { Member, System } from './system.js';
import { until } from './waiting.js';

const PROGRAM = join(import.meta.dirname, '../../../dist/cli/main.js');

export interface SextonOptions {
  /** Default 3. */
  readonly members?: number;
  /** Default: a local directory. */
  readonly objectStore?: string;
  readonly serveArguments?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** It lies between the members. Clients reach them directly. */
  readonly distance?: Distance;
  /** Another commit, built. Default: this checkout. */
  readonly build?: { readonly name: string; readonly program: string };
}

export class SextonSystem implements System {
  readonly name: string;
  readonly members: readonly Member[];
  /** For status calls and for preparations, not for measurements. */
  readonly client: SextonClient;
  readonly #cluster: LocalCluster;
  readonly #objectStore: string;

  private constructor(cluster: LocalCluster, objectStore: string, name: string) {
    this.name = name;
    this.#objectStore = objectStore;
    this.#cluster = cluster;
    this.members = cluster.members.map((process) => new SextonMember(process));
    this.client = new SextonClient({ endpoints: cluster.endpoints, requestTimeoutMs: 60_000 });
  }

  /** Resolves when the cluster has a leader. Ends with the benchmark. */
  static async start(context: Context, options: SextonOptions = {}): Promise<SextonSystem> {
    const { name, program } = options.build ?? { name: 'Sexton', program: PROGRAM };
    const directory = join(context.directory, `cluster-${name}`);
    const objectStore = options.objectStore ?? `local:${join(directory, 'bucket')}`;
    const env = { ...(options.env ?? process.env) };
    const cluster = await LocalCluster.create({
      clusterId: 'bench',
      directory,
      members: options.members ?? 3,
      basePort: 0,
      objectStore,
      serveArguments: ['--log-level=warn', ...(options.serveArguments ?? [])],
      program,
      nodeArguments: IMAGE_FLAGS,
      env,
    });
    if (options.distance !== undefined) {
      // The ports are known only now. A member gets its environment when it starts.
      const ports: [number, number][] = [];
      for (const { grpcPort } of cluster.members.map((member) => member.options))
        ports.push([grpcPort, await options.distance.relayTo(grpcPort)]);
      env['NODE_OPTIONS'] = `${env['NODE_OPTIONS'] ?? ''} ${detourArgument(ports)}`;
    }
    const system = new SextonSystem(cluster, objectStore, name);
    context.cleanup.add(async () => {
      system.client.close();
      await cluster.kill();
    });
    cluster.start();
    await system.caughtUp();
    return system;
  }

  get target(): Target {
    return { system: 'sexton', endpoints: this.#cluster.endpoints };
  }

  /** Adds a learner with an empty directory, and starts its process. It is not one of {@link members}. */
  async addLearner(context: Context): Promise<Member> {
    const first = this.#cluster.member(1);
    const id = this.members.length + 1;
    const { host } = first.options;
    const [grpcPort = 0, httpPort = 0] = await freePorts(host, 2);
    const dataDirectory = join(context.directory, `learner-${id}`);
    const address = `${host}:${grpcPort}`;
    await this.client.addMember({ memberId: id, address });
    const learner = new MemberProcess(
      {
        id,
        host,
        grpcPort,
        httpPort,
        dataDirectory,
        logFile: `${dataDirectory}.log`,
        nodeArguments: IMAGE_FLAGS,
      },
      [
        PROGRAM,
        'serve',
        '--join',
        '--cluster-id=bench',
        `--member-id=${id}`,
        `--data-dir=${dataDirectory}`,
        `--listen=${address}`,
        `--advertise=${address}`,
        `--http-listen=${host}:${httpPort}`,
        `--members=1=${first.endpoint}`,
        `--object-store=${this.#objectStore}`,
      ],
      process.env,
    );
    context.cleanup.add(() => learner.kill());
    learner.start();
    return new SextonMember(learner);
  }

  async leader(): Promise<Member> {
    const { leader } = await this.client.leaderStatus();
    const found = this.members.find(({ id }) => id === leader.memberId);
    if (found === undefined)
      throw new Error(`the leader is member ${leader.memberId}, which was not started here`);
    return found;
  }

  async caughtUp(): Promise<void> {
    await until('every member of Sexton has caught up', async () => {
      const { leader, members, commitIndex } = await this.client.leaderStatus();
      const isCurrent = members.every(
        ({ member, reachable, matchIndex }) =>
          member.memberId === leader.memberId || (reachable && matchIndex >= commitIndex),
      );
      return isCurrent && members.length === this.members.length ? true : undefined;
    });
  }
}

class SextonMember implements Member {
  readonly #process: MemberProcess;

  constructor(process: MemberProcess) {
    this.#process = process;
  }

  get id(): number {
    return this.#process.id;
  }

  get endpoint(): string {
    return this.#process.endpoint;
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  start(): void {
    this.#process.start();
  }

  kill(): Promise<void> {
    return this.#process.kill();
  }
}
