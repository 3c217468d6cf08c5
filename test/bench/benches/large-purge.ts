/**
 * A purge of a million objects in Parseable's layout, and of a tenth of them, beside the limit of the store (`purge-peers.ts`). The store is
 * an imitation of S3 in another process, because versitygw needs a file for each object.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { parseableObjects } from '../../../src/addons/demo/parseable-layout.js';
import type { Bench, Contestant, Context, Figures } from '../suite/bench.js';
import { cpuSecondsOf } from '../suite/processes.js';
import { earlierBuild, THIS_BUILD, type Build } from '../systems/builds.js';
import type { Fill } from '../systems/large-bucket.js';
import { bareDeletes } from '../systems/purge-peers.js';
import { purge } from '../systems/purge-stage.js';
import { BUCKET, CREDENTIALS, REGION } from '../systems/purge-store.js';
import { SextonSystem } from '../systems/sexton-system.js';
import { pidsOf } from '../systems/system.js';

const OBJECTS = 1_000_000;
const DELAY_MS = 100;
const FIRST_OBJECT_MS = Date.UTC(2024, 0, 1);

async function open(context: Context): Promise<readonly Contestant[]> {
  const own = await openBuild(context, THIS_BUILD);
  if (context.against === undefined) return own;
  const [earlier] = await openBuild(context, await earlierBuild(context.against));
  return [...own, earlier];
}

/** Each build gets its own store, because a bucket belongs to one cluster. */
async function openBuild(context: Context, build: Build): Promise<readonly [Contestant, ...Contestant[]]> {
  const child = fork(new URL('../systems/large-bucket.ts', import.meta.url), [BUCKET, String(DELAY_MS)]);
  context.cleanup.add(() => child.kill());
  const ended = new AbortController();
  child.once('exit', () => ended.abort());
  const answer = async (): Promise<number> =>
    Number((await once(child, 'message', { signal: ended.signal }))[0]);
  const fill = async (...message: Fill): Promise<void> => {
    child.send(message);
    const left = await answer();
    if (left > 0) throw new Error(`${left} objects are left`);
  };
  const endpoint = encodeURIComponent(`http://127.0.0.1:${await answer()}`);
  const url = `s3://${BUCKET}?endpoint=${endpoint}&region=${REGION}&path-style=true`;
  const env = { ...process.env, ...CREDENTIALS, AWS_SESSION_TOKEN: undefined };
  const system = await SextonSystem.start(context, { objectStore: url, env, build });
  const limit = await bareDeletes(context, { url });

  let streams = 0;
  const measure = async (
    objects: number,
    prepare: (name: string) => Promise<() => Promise<unknown>>,
  ): Promise<Figures> => {
    const name = `logs${streams++}`;
    // A purge stops at objects that are older than their stream.
    await system.client.createStream({ name, prefix: `${name}/` });
    await fill(name, objects, FIRST_OBJECT_MS);
    const work = await prepare(name);
    const readCpu = () => [cpuSecondsOf(pidsOf(system)), cpuSecondsOf([child.pid ?? 0])];
    const before = readCpu();
    const startedMs = performance.now();
    await work();
    const seconds = (performance.now() - startedMs) / 1_000;
    const [cpuSeconds, storeCpuSeconds] = readCpu().map((after, at) => after && after - (before[at] ?? 0));
    await fill(name, 0, FIRST_OBJECT_MS);
    return { rate: objects / seconds, seconds, cpuSeconds, storeCpuSeconds };
  };
  const ofSexton = (objects: number): Promise<Figures> =>
    measure(objects, (name) => Promise.resolve(() => purge(system.client, name)));
  const ofLimit = (objects: number): Promise<Figures> =>
    measure(objects, (name) => {
      const keys = Array.from(parseableObjects(name, objects, FIRST_OBJECT_MS), ({ key }) => key);
      return limit.prepare({ prefixes: [`${name}/`], keys }, Infinity);
    });
  // A new leader probes the bucket first. `purge-distant` measures that. Its code is not compiled yet either.
  await ofSexton(context.scaled(OBJECTS / 10));
  return [
    { name: build.name, round: () => ofSexton(context.scaled(OBJECTS)) },
    { name: 'a tenth', round: () => ofSexton(context.scaled(OBJECTS / 10)) },
    { name: limit.name, round: () => ofLimit(context.scaled(OBJECTS)) },
  ];
}

export const largePurgeBench: Bench = {
  name: 'purge-large',
  summary: `a purge on an imitation of S3 of ${OBJECTS.toLocaleString('en-US')} objects (x --scale) and a tenth of them, with ${DELAY_MS} ms added to each request`,
  measures: [
    { key: 'rate', label: 'objects per second', better: 'higher' },
    { key: 'seconds', label: 'to PURGED, or to the last answer, s', better: 'lower' },
    { key: 'cpuSeconds', label: 'CPU of all nodes, s', better: 'lower' },
    { key: 'storeCpuSeconds', label: 'CPU of the store, s', better: 'lower' },
  ],
  rounds: 1,
  usesEtcd: false,
  open,
};
