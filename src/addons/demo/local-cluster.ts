/**
 * A cluster of node processes on this machine. Each member runs `sexton serve` with its own data directory and ports.
 * `dev`, `demo` and the integration tests use it.
 */
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { mkdir } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { assertDefined } from '../../shared/assert.js';
import { ChildProgram, PROGRAM } from '../../shared/child-program.js';
import { FatalError } from '../../shared/fatal.js';

export interface MemberProcessOptions {
  readonly id: number;
  readonly host: string;
  readonly grpcPort: number;
  readonly httpPort: number;
  readonly dataDirectory: string;
  readonly logFile: string;
  /** For Node itself: flags of V8, which `NODE_OPTIONS` refuses. */
  readonly nodeArguments?: readonly string[] | undefined;
}

export interface LocalClusterOptions {
  readonly clusterId: string;
  /** The directory for all files of the cluster: the data directories `node-1`, `node-2`, ..., and the logs. */
  readonly directory: string;
  readonly members: number;
  /** First gRPC port; HTTP ports are 10 higher. 0 = any free ports. */
  readonly basePort: number;
  readonly objectStore: string;
  /** Additional arguments of `serve`, the same for each member. */
  readonly serveArguments: readonly string[];
  /** The program to run. Default: the built `cli/main.js` of this package. */
  readonly program?: string;
  readonly nodeArguments?: MemberProcessOptions['nodeArguments'];
  readonly env?: NodeJS.ProcessEnv;
}

/** The process of one member. */
export class MemberProcess extends ChildProgram {
  readonly options: MemberProcessOptions;

  constructor(options: MemberProcessOptions, processArguments: readonly string[], env: NodeJS.ProcessEnv) {
    super([...(options.nodeArguments ?? []), ...processArguments], env, options.logFile);
    this.options = options;
  }

  get id(): number {
    return this.options.id;
  }

  get endpoint(): string {
    return `${this.options.host}:${this.options.grpcPort}`;
  }

  get httpUrl(): string {
    return `http://${this.options.host}:${this.options.httpPort}`;
  }
}

export class LocalCluster {
  readonly members: readonly MemberProcess[];

  private constructor(members: readonly MemberProcess[]) {
    this.members = members;
  }

  /**
   * Creates the directories and selects the ports, but starts no process. Throws PORT_IN_USE if a port from `basePort`
   * on is in use.
   */
  static async create(options: LocalClusterOptions): Promise<LocalCluster> {
    const host = '127.0.0.1';
    const ports = await pickPorts(host, options.members, options.basePort);
    const list = ports.map(({ grpcPort }, at) => `${at + 1}=${host}:${grpcPort}`).join(',');
    const program = options.program ?? PROGRAM;
    const members: MemberProcess[] = [];
    for (const [at, { grpcPort, httpPort }] of ports.entries()) {
      const id = at + 1;
      const dataDirectory = join(options.directory, `node-${id}`);
      await mkdir(dataDirectory, { recursive: true });
      const logFile = join(options.directory, `node-${id}.log`);
      members.push(
        new MemberProcess(
          { id, host, grpcPort, httpPort, dataDirectory, logFile, nodeArguments: options.nodeArguments },
          [
            program,
            'serve',
            `--cluster-id=${options.clusterId}`,
            `--member-id=${id}`,
            `--data-dir=${dataDirectory}`,
            `--listen=${host}:${grpcPort}`,
            `--advertise=${host}:${grpcPort}`,
            `--http-listen=${host}:${httpPort}`,
            `--members=${list}`,
            `--object-store=${options.objectStore}`,
            '--log-format=json',
            ...options.serveArguments,
          ],
          options.env ?? process.env,
        ),
      );
    }
    return new LocalCluster(members);
  }

  get endpoints(): string[] {
    return this.members.map((member) => member.endpoint);
  }

  member(id: number): MemberProcess {
    const member = this.members.find((each) => each.id === id);
    if (member === undefined)
      throw new Error(`this cluster has no member ${id}; it has 1 to ${this.members.length}`);
    return member;
  }

  start(): void {
    for (const member of this.members) member.start();
  }

  async stop(): Promise<void> {
    await Promise.all(this.members.map((member) => member.stop()));
  }

  async kill(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
  }
}

async function pickPorts(
  host: string,
  count: number,
  basePort: number,
): Promise<readonly { readonly grpcPort: number; readonly httpPort: number }[]> {
  if (basePort !== 0) {
    const ports = Array.from({ length: count }, (_, at) => ({
      grpcPort: basePort + at,
      httpPort: basePort + 10 + at,
    }));
    // Otherwise nodes that already run on these ports would answer instead of the new ones, which cannot start.
    await assertFree(
      host,
      ports.flatMap(({ grpcPort, httpPort }) => [grpcPort, httpPort]),
    );
    return ports;
  }
  const free = await freePorts(host, 2 * count);
  return Array.from({ length: count }, (_, at) => ({
    grpcPort: assertDefined(free[2 * at], 'a port for each member'),
    httpPort: assertDefined(free[2 * at + 1], 'a port for each member'),
  }));
}

async function assertFree(host: string, ports: readonly number[]): Promise<void> {
  const inUse: number[] = [];
  for (const port of ports) {
    const server = await hold(host, port);
    if (server === undefined) inUse.push(port);
    else await new Promise((resolve) => server.close(resolve));
  }
  if (inUse.length === 0) return;
  throw new FatalError(
    'PORT_IN_USE',
    `another program uses ${inUse.map((port) => `${host}:${port}`).join(', ')}. ` +
      "Stop it (it may be another 'sexton dev'), or choose other ports with --base-port",
  );
}

/**
 * The ports are lower than those that the kernel uses for outgoing connections (from 32768 on Linux, from 49152
 * elsewhere). Otherwise an outgoing connection could take the port of a member that is down, for example when a peer
 * tries to reach it.
 */
const FREE_PORT_MIN = 10_000;
const FREE_PORT_MAX = 32_000;

/** Returns different ports that were free a moment ago. All of them are kept open until the last one is found. */
export async function freePorts(host: string, count: number): Promise<number[]> {
  const held = new Map<number, Server>();
  while (held.size < count) {
    const port = randomInt(FREE_PORT_MIN, FREE_PORT_MAX);
    const server = (await claim(host, port)) ? await hold(host, port) : undefined;
    if (server !== undefined) held.set(port, server);
  }
  await Promise.all([...held.values()].map((server) => new Promise((resolve) => server.close(resolve))));
  return [...held.keys()];
}

/**
 * A member's port is free until the member starts, and whenever it is down. To keep other local clusters from choosing it then, this
 * process holds the UDP port of the same number until it ends. Returns false if that port is in use.
 */
function claim(host: string, port: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const socket = createSocket('udp4').unref();
    socket.once('error', (error: NodeJS.ErrnoException) => {
      socket.close();
      if (error.code === 'EADDRINUSE') resolve(false);
      else reject(error);
    });
    socket.bind(port, host, () => resolve(true));
  });
}

/** Listens on a port. Returns undefined if the port is in use. */
function hold(host: string, port: number): Promise<Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve(undefined);
      else reject(error);
    });
    server.listen(port, host, () => {
      resolve(server);
    });
  });
}
