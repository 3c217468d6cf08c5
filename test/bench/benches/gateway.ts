/**
 * What an event or a query costs in the gateway, beside the least that a proxy on `node:http` must do, and beside nginx with one worker.
 * The gateway is the built program, with a cluster of one member. The client and the server behind the proxies are written in
 * Go, so that the proxy is the slowest part. The CPU time for each request depends less on the machine's load than the rate.
 */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { SextonClient } from '../../../src/client/index.js';
import { freePorts, LocalCluster } from '../../../src/addons/demo/local-cluster.js';
import { DAY_MS } from '../../../src/shared/time-units.js';
import { hasNginx, startNginx, streamingSite } from '../../support/nginx.js';
import { buildGoProgram } from '../load/go-load.js';
import type { Bench, Contestant, Context, Measure } from '../suite/bench.js';
import { cpuSecondsDuring, peakMiBDuring } from '../suite/processes.js';
import { earlierBuild } from '../systems/builds.js';
import { IMAGE_FLAGS } from '../systems/image-flags.js';

const HOST = '127.0.0.1';
const PROGRAM = join(import.meta.dirname, '../../../dist/cli/main.js');
const QUERY = JSON.stringify({
  query:
    "select host, count(*) as errors from web where status >= 500 and path like '/api/%' group by host order by errors desc limit 100",
  startTime: '2026-01-01T00:00:00Z',
  endTime: '2026-01-02T00:00:00Z',
});
const SMALL_EVENTS: Load = { name: '1 KiB', path: 'ingest', flags: { bytes: 1_024 } };
const QUERIES: Load = { name: 'query', path: 'query', flags: { body: QUERY } };
const LOADS: readonly Load[] = [
  // The gateway looks into a body of this size, because it could be an empty list.
  { name: '200 B', path: 'ingest', flags: { bytes: 200 } },
  SMALL_EVENTS,
  { name: '64 KiB', path: 'ingest', flags: { bytes: 65_536 } },
  { name: '1 MiB', path: 'ingest', flags: { bytes: 1_048_576 } },
  QUERIES,
];
/** The gateway examines a query only while some stream is deleted. */
const LOADS_AFTER_DELETES: readonly Load[] = [
  SMALL_EVENTS,
  QUERIES,
  { name: '1 KiB to a deleted stream', path: 'ingest', flags: { bytes: 1_024, stream: 'deleted-0' } },
];
const DELETED_STREAMS = 100;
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

interface Load {
  readonly name: string;
  /** Below `/api/v1/`. */
  readonly path: string;
  /** For the Go program. */
  readonly flags: Readonly<Record<string, string | number>>;
}

export const gatewayBench = benchOf('gateway', 'events and queries', LOADS, 0);
export const gatewayWithDeletesBench = benchOf(
  'gateway-deleted',
  `the same while ${DELETED_STREAMS} streams are deleted`,
  LOADS_AFTER_DELETES,
  DELETED_STREAMS,
);

function benchOf(name: string, what: string, loads: readonly Load[], deletedStreams: number): Bench {
  return {
    name,
    summary: `${what}, over ${CONNECTIONS} connections, beside a bare node:http proxy, nginx and the commit of --against`,
    measures: [
      ...loads.flatMap((load): Measure[] => [
        { key: `cpu ${load.name}`, label: `${load.name}: CPU for a request, µs`, better: 'lower' },
        { key: `rate ${load.name}`, label: `${load.name}: requests per second`, better: 'higher' },
      ]),
      { key: 'memory', label: 'peak memory, MiB', better: 'lower', quantile: 1 },
    ],
    rounds: 5,
    usesEtcd: false,
    open: async (context) => {
      const program = await buildGoProgram(context, 'httpload');
      const server = spawn(program, ['-serve'], { stdio: ['pipe', 'pipe', 'inherit'] });
      context.cleanup.add(() => server.kill());
      const serverPort = Number(String((await once(server.stdout, 'data'))[0]));
      const contestants: Contestant[] = [];
      for (const proxy of await startProxies(context, serverPort, deletedStreams)) {
        await untilServing(proxy);
        for (const load of [SMALL_EVENTS, QUERIES])
          for (let sent = 0; sent < context.scaled(WARM_UP_REQUESTS);)
            sent += (await send(program, proxy, load, 1)).requests;
        contestants.push({ name: proxy.name, round: () => round(program, proxy, loads, context.seconds) });
      }
      return contestants;
    },
  };
}

async function deleteStreams(endpoints: readonly string[], count: number): Promise<void> {
  const client = new SextonClient({ endpoints, requestTimeoutMs: START_WITHIN_MS });
  try {
    for (let at = 0; at < count; at++) {
      const name = `deleted-${at}`;
      await client.createStream({ name, prefix: `${name}/` });
      await client.deleteStream({ name, gracePeriodMs: DAY_MS });
    }
  } finally {
    client.close();
  }
}

async function startProxies(
  { directory, cleanup, say, against }: Context,
  serverPort: number,
  deletedStreams: number,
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
  await deleteStreams(cluster.endpoints, deletedStreams);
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
  program: string,
  proxy: Proxy,
  loads: readonly Load[],
  seconds: number,
): Promise<Record<string, number | undefined>> {
  const pids = [proxy.process.pid ?? 0];
  const figures: Record<string, number | undefined> = {};
  figures['memory'] = await peakMiBDuring(pids, async () => {
    for (const load of loads) {
      const { name } = load;
      const { result, cpuSeconds } = await cpuSecondsDuring(pids, () =>
        send(program, proxy, load, seconds / loads.length),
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

async function send(program: string, { port }: Proxy, load: Load, seconds: number): Promise<Sent> {
  const flags = {
    url: `http://${HOST}:${port}/api/v1/${load.path}`,
    ...load.flags,
    seconds,
    connections: CONNECTIONS,
  };
  const { stdout } = await run(
    program,
    Object.entries(flags).map(([name, value]) => `-${name}=${value}`),
  );
  return JSON.parse(stdout) as Sent;
}
