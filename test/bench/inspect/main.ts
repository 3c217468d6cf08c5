/**
 * `sexton inspect` beside `rclone size --fast-list`, over the bucket of `bucket.ts` with a delay on each request. It runs at a tenth of the
 * objects first. Ends with 1 if either program miscounts. Linux only; it needs `rclone` and `zstd` on the PATH.
 *
 *   npm run bench -- inspect                          100,000 objects
 *   BENCH_OBJECTS=1000000 npm run bench -- inspect    about three minutes
 *   BENCH_DELAY_MS=100
 */
import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Inspection } from '../../../src/addons/reports/inspect/inspection.js';
import { startProcess } from '../../support/run-process.js';
import { residentMiB } from '../suite/processes.js';
import { say } from '../suite/say.js';
import type { Filled } from './bucket.js';

const OBJECTS = Number(process.env['BENCH_OBJECTS'] ?? 100_000);
const DELAY_MS = Number(process.env['BENCH_DELAY_MS'] ?? 100);
const PROGRAM = join(import.meta.dirname, '../../../dist/cli/main.js');

/** The process and its children. Empty when it has ended. */
function familyOf(pid: number | undefined): number[] {
  try {
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
    return [pid, ...children].map(Number);
  } catch {
    return [];
  }
}

async function requestCount(server: ChildProcess): Promise<number> {
  server.send('count');
  return ((await once(server, 'message')) as [number])[0];
}

async function measure(
  server: ChildProcess,
  name: string,
  command: string,
  args: string[],
  env: NodeJS.ProcessEnv,
) {
  const requestsBefore = await requestCount(server);
  const startMs = performance.now();
  const { child, ran } = startProcess(command, args, undefined, { PATH: process.env['PATH'], ...env });
  let peakMiB = 0;
  const timer = setInterval(
    () =>
      (peakMiB = Math.max(
        peakMiB,
        familyOf(child.pid).reduce((sum, pid) => sum + (residentMiB(pid) ?? 0), 0),
      )),
    50,
  );
  const { code, stdout, stderr } = await ran.finally(() => clearInterval(timer));
  const seconds = (performance.now() - startMs) / 1_000;
  if (code !== 0) throw new Error(`${name} ended with ${code}:\n${stdout}${stderr}`);
  const requests = (await requestCount(server)) - requestsBefore;
  say(`${name}: ${seconds.toFixed(1)} s, ${requests} requests, peak RSS ${peakMiB.toFixed(0)} MiB`);
  return { seconds, answer: JSON.parse(stdout) as unknown };
}

/** Returns the seconds of the inspection. */
async function compareAt(objectsWanted: number): Promise<number> {
  const server = fork(join(import.meta.dirname, 'bucket.ts'), [objectsWanted, DELAY_MS].map(String));
  try {
    const [filled] = (await Promise.race([once(server, 'message'), once(server, 'exit')])) as [
      Filled | number,
    ];
    if (typeof filled !== 'object') throw new Error('the bucket could not be filled');
    const { endpoint, environment, objects, streams, manifestBytes } = filled;
    say(
      `${objects} objects in ${streams} streams; their manifests hold ${(manifestBytes / 2 ** 20).toFixed(0)} MiB of JSON`,
    );
    const url = `s3://bench?endpoint=${endpoint}&region=us-east-1`;
    const ours = await measure(
      server,
      'sexton inspect',
      process.execPath,
      [PROGRAM, 'inspect', url, '-o', 'json'],
      environment,
    );
    const { verdict, totals } = ours.answer as Inspection;
    if (verdict !== 'OK' || totals.live.objectCount !== objects)
      throw new Error(`a wrong inspection: ${JSON.stringify(ours.answer)}`);
    const remote = `:s3,provider=Other,env_auth,region=us-east-1,endpoint='${endpoint}':bench`;
    const theirs = await measure(
      server,
      'rclone size',
      'rclone',
      ['size', '--fast-list', '--json', '--config=', remote],
      environment,
    );
    // It also counts the deployment's file.
    if ((theirs.answer as { count: number }).count !== objects + 1)
      throw new Error(`rclone counts ${JSON.stringify(theirs.answer)}`);
    say(`inspect is ${(theirs.seconds / ours.seconds).toFixed(1)} times as fast`);
    return ours.seconds;
  } finally {
    server.kill();
  }
}

const smallSeconds = await compareAt(OBJECTS / 10);
const largeSeconds = await compareAt(OBJECTS);
say(`ten times the objects take ${(largeSeconds / smallSeconds).toFixed(1)} times as long`);
