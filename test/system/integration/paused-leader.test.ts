/**
 * P11 on real processes: the leader is stopped by SIGSTOP between its quorum round trip and the send of a delete, its
 * successor finishes the purge, the stream is created again on the same prefix and writes the same keys, and the
 * sleeper wakes. The waiting is real: a prefix is free again when the last request has died, a minute and a bit later.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, it } from 'vitest';
import { SextonError } from '../../../src/shared/errors.js';
import { S3Endpoint } from '../../support/s3-endpoint/endpoint.js';
import { testCluster, type TestCluster } from './processes.js';

const OBJECTS = 1_500;
const POLL_MS = 1_000;

let endpoint: S3Endpoint | undefined;
let running: TestCluster | undefined;
afterEach(async () => {
  await running?.close();
  await endpoint?.stop();
  running = undefined;
  endpoint = undefined;
});

/**
 * Runs in each node before anything else: the first delete below `app/` that is about to be written to its socket
 * while the flag file is there stops the process, in the middle of the call that would write it.
 */
function stopBeforeDelete(flag: string): string {
  const source = `
    import { ClientRequest } from 'node:http';
    import { existsSync, rmSync } from 'node:fs';
    const end = ClientRequest.prototype.end;
    ClientRequest.prototype.end = function (...args) {
      const isDelete = this.method === 'POST' && String(args[0]).includes('<Key>app/');
      if (isDelete && existsSync(${JSON.stringify(flag)})) {
        rmSync(${JSON.stringify(flag)});
        process.kill(process.pid, 'SIGSTOP');
      }
      return end.apply(this, args);
    };`;
  return `--import data:text/javascript,${encodeURIComponent(source)}`;
}

async function until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  const endMs = Date.now() + 150_000;
  while (!(await condition())) {
    if (Date.now() > endMs) throw new Error(`not within 150 s: ${what}`);
    await sleep(POLL_MS);
  }
}

it('a leader stopped before a send wakes up to a new incarnation of the prefix, and deletes nothing of it', async () => {
  // Conditions are ignored: the expiry of the request is all that stands between it and the new objects.
  const s3 = (endpoint = await S3Endpoint.start({
    quirks: { ignoreConditions: true },
    keepAliveTimeoutMs: 0,
  }));
  const bucket = s3.createBucket('logs');
  const keys = Array.from(
    { length: OBJECTS },
    (_, at) => `app/date=2026-01-01/hour=00/minute=00/${String(at).padStart(5, '0')}.data.parquet`,
  );
  keys.push('app/.stream/.stream.json', 'app/.stream/.schema');
  const metadata = (note: string): string =>
    JSON.stringify({ 'created-at': new Date(Date.now() - 60_000).toISOString(), note });
  const write = (body: string): void => {
    for (const key of keys) bucket.put(key, Buffer.from(key.endsWith('stream.json') ? metadata(body) : body));
  };
  write('of the first life');
  const options = { objectStore: s3.storeUrl('logs'), serveArguments: ['--purge-request-concurrency=1'] };
  const flag = join('/tmp', `sexton-stop-${process.pid}-${s3.port}`);
  const { cluster, client } = (running = await testCluster({
    ...options,
    env: {
      ...process.env,
      ...s3.environment,
      AWS_REGION: 'us-east-1',
      NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} ${stopBeforeDelete(flag)}`,
    },
  }));
  cluster.start();
  await client.createStream({ name: 'app', prefix: 'app/' });
  await until('every member is up', async () =>
    (await client.leaderStatus()).members.every(({ reachable }) => reachable),
  );
  const first = cluster.member((await client.leaderStatus()).leader.memberId);

  writeFileSync(flag, '');
  await client.deleteStream({ name: 'app', gracePeriodMs: 0 });
  await until('the leader is stopped', () => !existsSync(flag));
  await until(
    'the successor has purged',
    async () => (await client.getStream({ name: 'app' })).stream.state === 'PURGED',
  );
  expect((await client.leaderStatus()).leader.memberId).not.toBe(first.id);
  expect(bucket.keys().filter((key) => key.startsWith('app/'))).toEqual([]);

  await until('the prefix can be reassigned', async () => {
    try {
      await client.createStream({ name: 'app', prefix: 'app/' });
      return true;
    } catch (error) {
      if (error instanceof SextonError && error.reason === 'PURGE_PENDING') return false;
      throw error;
    }
  });
  write('of the second life');
  const before = { deletes: s3.deletes.length, expired: s3.expired.length };
  first.signal('SIGCONT');
  const late = (): string[] => s3.expired.slice(before.expired).filter((body) => body.includes('<Key>app/'));
  await until('the late delete arrives, and is refused', () => late().length > 0);
  await until('the sleeper follows', async () =>
    (await client.leaderStatus()).members.every(({ reachable }) => reachable),
  );
  const carriedOut = s3.deletes.slice(before.deletes).flatMap(({ targets }) => targets.map(({ key }) => key));
  expect(carriedOut.filter((key) => key.startsWith('app/'))).toEqual([]);
  expect(bucket.keys().filter((key) => key.startsWith('app/'))).toEqual([...keys].sort());
}, 240_000);
