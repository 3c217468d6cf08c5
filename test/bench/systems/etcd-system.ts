/** An etcd cluster on this machine, with default settings. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { freePorts } from '../../../src/addons/demo/local-cluster.js';
import type { Context } from '../suite/bench.js';
import type { Target } from './bench-client.js';
import type { Distance } from './distance.js';
import { EtcdApi } from './etcd-api.js';
import type { EtcdProgram } from './etcd-program.js';
import type { Member, System } from './system.js';
import { until } from './waiting.js';

const HOST = '127.0.0.1';
const STATUS_TIMEOUT_MS = 1_000;

export class EtcdSystem implements System {
  readonly name = 'etcd';
  readonly members: readonly EtcdMember[];

  private constructor(members: readonly EtcdMember[]) {
    this.members = members;
  }

  /** Resolves when the cluster has a leader. Ends with the benchmark. */
  static async start(context: Context, program: EtcdProgram, distance?: Distance): Promise<EtcdSystem> {
    const count = 3;
    const directory = join(context.directory, 'etcd');
    await mkdir(directory, { recursive: true });
    const ports = await freePorts(HOST, 2 * count);
    const peerPorts = ports.slice(count);
    const advertisedPorts = await Promise.all(peerPorts.map(async (port) => distance?.relayTo(port) ?? port));
    const peerUrl = (at: number): string => `http://${HOST}:${advertisedPorts[at]}`;
    const cluster = Array.from({ length: count }, (_, at) => `member-${at + 1}=${peerUrl(at)}`).join(',');
    const members = Array.from({ length: count }, (_, at) => {
      const id = at + 1;
      const endpoint = `${HOST}:${ports[at]}`;
      const logFile = join(directory, `member-${id}.log`);
      return new EtcdMember(id, endpoint, program.path, logFile, [
        `--name=member-${id}`,
        `--data-dir=${join(directory, `member-${id}`)}`,
        `--listen-client-urls=http://${endpoint}`,
        `--advertise-client-urls=http://${endpoint}`,
        `--listen-peer-urls=http://${HOST}:${peerPorts[at]}`,
        `--initial-advertise-peer-urls=${peerUrl(at)}`,
        `--initial-cluster=${cluster}`,
        '--logger=zap',
        '--log-level=warn',
      ]);
    });
    const system = new EtcdSystem(members);
    context.cleanup.add(async () => {
      for (const member of members) {
        member.api.close();
        await member.kill();
      }
    });
    for (const member of members) member.start();
    await system.caughtUp();
    return system;
  }

  get target(): Target {
    return { system: 'etcd', endpoints: this.members.map(({ endpoint }) => endpoint) };
  }

  async leader(): Promise<Member> {
    return until('etcd has a leader', async () => {
      for (const member of this.members) {
        const { header, leader } = await member.status();
        if (header.memberId === leader) return member;
      }
      return undefined;
    });
  }

  async caughtUp(): Promise<void> {
    await until('every member of etcd has caught up', async () => {
      const all = await Promise.all(this.members.map((member) => member.status()));
      const lastIndex = Math.max(...all.map(({ raftIndex }) => Number(raftIndex)));
      const isCurrent = all.every(
        ({ leader, raftAppliedIndex }) => leader !== '0' && Number(raftAppliedIndex) >= lastIndex,
      );
      return isCurrent ? true : undefined;
    });
  }
}

class EtcdMember implements Member {
  readonly id: number;
  readonly endpoint: string;
  readonly api: EtcdApi;
  readonly #program: string;
  readonly #logFile: string;
  readonly #arguments: readonly string[];
  #child: ChildProcess | undefined;

  constructor(
    id: number,
    endpoint: string,
    program: string,
    logFile: string,
    processArguments: readonly string[],
  ) {
    this.id = id;
    this.endpoint = endpoint;
    this.api = new EtcdApi([endpoint]);
    this.#program = program;
    this.#logFile = logFile;
    this.#arguments = processArguments;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  status(): ReturnType<typeof this.api.call<'Status'>> {
    return this.api.call('Status', {}, STATUS_TIMEOUT_MS);
  }

  start(): void {
    if (this.#child !== undefined) return;
    const log = openSync(this.#logFile, 'a');
    const child = spawn(this.#program, this.#arguments, { stdio: ['ignore', log, log] });
    closeSync(log);
    // Otherwise etcd would outlive a benchmark that ends without its cleanup.
    const kill = (): void => void child.kill('SIGKILL');
    process.once('exit', kill);
    child.once('exit', () => {
      process.removeListener('exit', kill);
      this.#child = undefined;
    });
    this.#child = child;
  }

  async kill(): Promise<void> {
    const child = this.#child;
    if (child === undefined) return;
    const exited = once(child, 'exit');
    child.kill('SIGKILL');
    await exited;
  }
}
