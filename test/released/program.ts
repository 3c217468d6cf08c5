/** Runs a built checkout of any version: its commands in this process, and its members as processes. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type { runCli } from '../../src/cli/run-cli.js';
import type { SextonClient } from '../../src/client/index.js';
import { freePorts, LocalCluster, MemberProcess } from '../../src/addons/demo/local-cluster.js';
import { testIo } from '../unit/cli/run.js';

/** The address is stored in the data directory, and therefore cannot be a free port. A single member never dials it. */
export const MEMBER_FLAGS = ['--member-id=1', '--members=1=127.0.0.1:1'];
const POLL_MS = 50;
const POLLS_MAX = 2_400;

export const programOf = (checkout: string): string => join(checkout, 'dist', 'cli', 'main.js');

export function load<Module>(checkout: string, path: string): Promise<Module> {
  return import(pathToFileURL(join(checkout, 'dist', path)).href) as Promise<Module>;
}

export async function clientOf(checkout: string, endpoints: string[]): Promise<SextonClient> {
  const library = await load<{ SextonClient: typeof SextonClient }>(checkout, 'client/index.js');
  return new library.SextonClient({ endpoints, requestTimeoutMs: 60_000 });
}

/** Returns what the command printed. Rejects unless its exit status is one of `statuses`. */
export async function command(checkout: string, args: readonly string[], statuses = [0]): Promise<string> {
  const cli = await load<{ runCli: typeof runCli }>(checkout, 'cli/run-cli.js');
  let stdout = '';
  let stderr = '';
  const io = testIo({ stdout: (text) => (stdout += text), stderr: (text) => (stderr += text) });
  const status = await cli.runCli(args, io);
  if (!statuses.includes(status))
    throw new Error(`sexton ${args.join(' ')} ended with ${status}: ${stderr}${stdout}`);
  return stdout;
}

export async function until(what: string, isTrue: () => Promise<boolean>): Promise<void> {
  for (let polls = 0; !(await isTrue()); polls++) {
    if (polls === POLLS_MAX) throw new Error(`still not true: ${what}`);
    await sleep(POLL_MS);
  }
}

export const isServed = (url: string): Promise<boolean> =>
  fetch(url).then(
    ({ ok }) => ok,
    () => false,
  );

export const isReady = (member: MemberProcess): Promise<boolean> => isServed(`${member.httpUrl}/readyz`);

/** Starts the member on `directory/data`, with the bucket `directory/bucket`. Resolves when it is ready. */
export async function startMember(
  checkout: string,
  directory: string,
  clusterId = 'released',
  moreFlags: readonly string[] = [],
  moreEnv: NodeJS.ProcessEnv = {},
): Promise<MemberProcess> {
  const host = '127.0.0.1';
  const [grpcPort = 0, httpPort = 0] = await freePorts(host, 2);
  const dataDirectory = join(directory, 'data');
  const logFile = join(directory, 'log');
  const flags = [
    `--cluster-id=${clusterId}`,
    `--data-dir=${dataDirectory}`,
    `--listen=${host}:${grpcPort}`,
    `--http-listen=${host}:${httpPort}`,
    `--object-store=local:${join(directory, 'bucket')}`,
  ];
  const member = new MemberProcess(
    { id: 1, host, grpcPort, httpPort, dataDirectory, logFile },
    [programOf(checkout), 'serve', ...MEMBER_FLAGS, ...flags, ...moreFlags],
    { ...process.env, ...moreEnv },
  );
  member.start();
  await until('the member is ready', async () => {
    if (!member.isRunning) throw new Error(`the member has ended: ${await readFile(logFile, 'utf8')}`);
    return isReady(member);
  });
  return member;
}

export type Run = (line: string) => Promise<string>;

/** Returns a function that starts the member of `directory`, does some work at its newest feature level, and kills it. */
export function memberRunner(checkout: string, directory: string) {
  return async <Result>(
    flags: readonly string[],
    work: (run: Run, member: MemberProcess) => Promise<Result>,
  ): Promise<Result> => {
    const member = await startMember(checkout, directory, 'released', flags);
    const run: Run = (line) => command(checkout, [...line.split(' '), `--endpoints=${member.endpoint}`]);
    try {
      await until('the level is agreed', async () => /^feature level +\d+$/m.test(await run('status')));
      return await work(run, member);
    } finally {
      await member.kill();
    }
  };
}

/** Three members on `directory/node-ID`, at free ports, with the bucket `directory/bucket`. None is started yet. */
export function createCluster(checkout: string, directory: string): Promise<LocalCluster> {
  return LocalCluster.create({
    clusterId: 'released',
    directory,
    members: 3,
    basePort: 0,
    objectStore: `local:${join(directory, 'bucket')}`,
    serveArguments: [],
    program: programOf(checkout),
  });
}
