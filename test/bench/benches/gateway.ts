/**
 * What an event costs in the gateway, beside the least that a proxy on `node:http` must do, and beside nginx with one worker.
 * The gateway is the built program, with a cluster of one member. The client and the server behind the proxies are written in
 * Go, so that the proxy is the slowest part. The CPU time for each request depends less on the machine's load than the rate.
 */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { freePorts, LocalCluster } from '../../../src/demo/local-cluster.js';
import { hasNginx, startNginx, streamingSite } from '../../support/nginx.js';
import { buildGoProgram } from '../load/go-load.js';
import type { Bench, Contestant, Context, Measure } from '../suite/bench.js';
import { cpuSecondsDuring, peakMiBDuring } from '../suite/processes.js';
import { earlierBuild } from '../systems/builds.js';
import { IMAGE_FLAGS } from '../systems/image-flags.js';

const HOST = '127.0.0.1';
const PROGRAM = join(import.meta.dirname, '../../../dist/cli/main.js');
const BODIES = [
  { name: '1 KiB', bytes: 1_024 },
  { name: '64 KiB', bytes: 65_536 },
  { name: '1 MiB', bytes: 1_048_576 },
] as const;
const CONNECTIONS = 32;
/** V8 has optimised the code by then. */
const WARM_UP_REQUESTS = 20_000;
const START_WITHIN_MS = 60_000;
const run = promisify(execFile);

interface Proxy {
  readonly name: string;
  readonly port: number;
  readonly process: ChildProcess;
}

export const gatewayBench: Bench = {
  name: 'gateway',
  summary: `events over ${CONNECTIONS} connections, beside a bare node:http proxy, nginx and the commit of --against`,
  measures: [
    ...BODIES.flatMap(({ name }): Measure[] => [
      { key: `cpu ${name}`, label: `${name}: CPU for a request, µs`, better: 'lower' },
      { key: `rate ${name}`, label: `${name}: requests per second`, better: 'higher' },
    ]),
    { key: 'memory', label: 'peak memory, MiB', better: 'lower', quantile: 1 },
  ],
  rounds: 5,
  usesEtcd: false,
  open: async (context) => {
    const load = await buildGoProgram(context, 'httpload');
    const server = spawn(load, ['-serve'], { stdio: ['pipe', 'pipe', 'inherit'] });
    context.cleanup.add(() => server.kill());
    const serverPort = Number(String((await once(server.stdout, 'data'))[0]));
    const contestants: Contestant[] = [];
    for (const proxy of await startProxies(context, serverPort)) {
      await untilServing(proxy);
      for (let sent = 0; sent < context.scaled(WARM_UP_REQUESTS);)
        sent += (await send(load, proxy, BODIES[0].bytes, 1)).requests;
      contestants.push({ name: proxy.name, round: () => round(load, proxy, context.seconds) });
    }
    return contestants;
  },
};

async function startProxies(
  { directory, cleanup, say, against }: Context,
  serverPort: number,
): Promise<Proxy[]> {
  const bucket = join(directory, 'bucket');
  await mkdir(bucket);
  const cluster = await LocalCluster.create({
    clusterId: 'gateway-bench',
    directory,
    members: 1,
    basePort: 0,
    objectStore: bucket,
    serveArguments: [],
    program: PROGRAM,
    env: process.env,
  });
  cleanup.add(() => cluster.stop());
  cluster.start();
  const proxies: Proxy[] = [];
  const add = async (name: string, start: (port: number) => ChildProcess): Promise<void> => {
    const [port = 0] = await freePorts(HOST, 1);
    const child = start(port);
    cleanup.add(() => child.kill('SIGKILL'));
    proxies.push({ name, port, process: child });
  };
  const node = (...args: readonly string[]): ChildProcess =>
    spawn(process.execPath, [...IMAGE_FLAGS, ...args], { stdio: ['ignore', 'ignore', 'inherit'] });
  const flags = [`--endpoints=${cluster.endpoints.join()}`, `--node=${HOST}:${serverPort}`];
  await add('gateway', (port) => node(PROGRAM, 'parseable', 'gateway', `--listen=${HOST}:${port}`, ...flags));
  if (against !== undefined) {
    const { name, program } = await earlierBuild(against);
    await add(name, (port) => node(program, 'parseable', 'gateway', `--listen=${HOST}:${port}`, ...flags));
  }
  await add('bare proxy', (port) =>
    node(join(import.meta.dirname, 'bare-proxy.js'), `${port}`, `${serverPort}`),
  );
  if (hasNginx()) await add('nginx', (port) => startNginx(directory, streamingSite(port, serverPort)));
  else say("gateway: 'nginx' is not on PATH, and is left out");
  return proxies;
}

/** The gateway answers this page itself, with more words while it has no session. The other proxies get an empty answer. */
async function untilServing({ name, port, process: child }: Proxy): Promise<void> {
  const endMs = performance.now() + START_WITHIN_MS;
  let seen = '';
  while (performance.now() < endMs && child.exitCode === null) {
    seen = await fetch(`http://${HOST}:${port}/sexton/readyz`).then((answer) => answer.text(), String);
    if (seen === '' || seen === 'ok\n') return;
    await sleep(100);
  }
  throw new Error(`the ${name} has not started: ${seen}`);
}

async function round(
  load: string,
  proxy: Proxy,
  seconds: number,
): Promise<Record<string, number | undefined>> {
  const pids = [proxy.process.pid ?? 0];
  const figures: Record<string, number | undefined> = {};
  figures['memory'] = await peakMiBDuring(pids, async () => {
    for (const { name, bytes } of BODIES) {
      const { result, cpuSeconds } = await cpuSecondsDuring(pids, () =>
        send(load, proxy, bytes, seconds / BODIES.length),
      );
      figures[`cpu ${name}`] = cpuSeconds === undefined ? undefined : (cpuSeconds * 1e6) / result.requests;
      figures[`rate ${name}`] = result.requests / result.seconds;
    }
  });
  return figures;
}

interface Sent {
  readonly requests: number;
  readonly seconds: number;
}

async function send(load: string, { port }: Proxy, bytes: number, seconds: number): Promise<Sent> {
  const flags = { url: `http://${HOST}:${port}/api/v1/ingest`, bytes, seconds, connections: CONNECTIONS };
  const { stdout } = await run(
    load,
    Object.entries(flags).map(([name, value]) => `-${name}=${value}`),
  );
  return JSON.parse(stdout) as Sent;
}
