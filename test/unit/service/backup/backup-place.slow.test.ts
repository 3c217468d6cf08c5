/** A place shows whole backups only, whether it is a directory or a bucket. */
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  type BackupPlace,
  openBackupFile,
  openBackupPlace,
  withBackupFile,
} from '../../../../src/service/backup/backup-place.js';
import { S3Endpoint } from '../../../support/s3-endpoint/endpoint.js';
import { type TemporaryDirectory, temporaryDirectory } from '../storage/temporary-directory.js';
import { clearanceFor } from './support.js';

/** Above the size of a part, so that the bucket gets a multipart upload. */
const LARGE_BYTES = 17 * 1024 * 1024;

let temporary: TemporaryDirectory;
let server: S3Endpoint;
let place: BackupPlace;
beforeEach(async () => {
  temporary = await temporaryDirectory();
  server = await S3Endpoint.start();
  server.createBucket('vault');
});
afterEach(async () => {
  place.close();
  await server.stop();
  await temporary.remove();
});

async function* parts(...texts: readonly (string | Error)[]): AsyncGenerator<Uint8Array> {
  for (const text of texts) {
    if (text instanceof Error) throw text;
    yield await Promise.resolve(Buffer.from(text));
  }
}

/** As the schedule does it. */
async function* until(source: AsyncIterable<Uint8Array>, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  for await (const bytes of source) {
    signal.throwIfAborted();
    yield bytes;
  }
}

async function textOf(source: AsyncIterable<Buffer>): Promise<string> {
  const all: Buffer[] = [];
  for await (const part of source) all.push(part);
  return Buffer.concat(all).toString();
}

describe.each(['directory', 'bucket'])('a %s', (kind) => {
  beforeEach(async () => {
    place =
      kind === 'directory'
        ? await openBackupPlace(join(temporary.path, 'new/backups'), {}, '--backup-to')
        : await openBackupPlace(
            `s3://vault/sexton/daily?endpoint=${server.url}`,
            server.environment,
            '--backup-to',
          );
  });

  it('is empty at first, then lists, returns and removes backups', async () => {
    expect(await place.list()).toEqual([]);
    await place.save('a', parts('first ', 'second'));
    await place.save('b', parts('x'));
    expect([...(await place.list())].sort()).toEqual(['a', 'b']);
    expect(await textOf(place.read('a'))).toBe('first second');
    await place.remove(clearanceFor('a'));
    await place.remove(clearanceFor('a'));
    expect(await place.list()).toEqual(['b']);
  });

  it('keeps the old backup when the new one breaks off, and says why it did', async () => {
    await place.save('a', parts('old'));
    const broken = new Error('the leader is gone');
    await expect(place.save('a', parts('x'.repeat(LARGE_BYTES), broken))).rejects.toBe(broken);
    expect(await textOf(place.read('a'))).toBe('old');
    expect(await place.list()).toEqual(['a']);
  });

  it('ends a source that it does not read to its end', async () => {
    let isEnded = false;
    async function* endless(): AsyncGenerator<Uint8Array> {
      try {
        for (;;) yield await Promise.resolve(Buffer.alloc(1024 * 1024));
      } finally {
        isEnded = true;
      }
    }
    const leading = new AbortController();
    const saved = place.save('a', until(endless(), leading.signal), leading.signal);
    setImmediate(() => leading.abort(new Error('deposed')));
    await expect(saved).rejects.toThrow('deposed');
    expect(isEnded).toBe(true);
    expect(await place.list()).toEqual([]);
  });

  it('takes one of several parts', async () => {
    const half = 'y'.repeat(LARGE_BYTES / 2);
    await place.save('large', parts(half, half));
    expect((await textOf(place.read('large'))).length).toBe(LARGE_BYTES);
  });
});

it('names the place and the error of a bucket that does not exist', async () => {
  place = await openBackupPlace(
    `s3://missing/sexton?endpoint=${server.url}`,
    server.environment,
    '--backup-to',
  );
  await expect(place.save('a', parts('x'))).rejects.toThrow(
    `writing sexton/a at ${server.url}/missing: NoSuchBucket`,
  );
});

it('finds a single backup by its whole address', async () => {
  const location = `s3://vault/a/b/c.backup?endpoint=${server.url}`;
  place = await withBackupFile(openBackupFile(location, server.environment), (file) => {
    expect([file.place.description, file.name, file.location]).toEqual([
      's3://vault/a/b/',
      'c.backup',
      location,
    ]);
    return Promise.resolve(file.place);
  });
});

it.each([
  ['s3://vault/a/?endpoint=http://s3', 'file: must name an object'],
  // Not the bucket of the logs, which the environment names.
  ['s3:///sexton.backup', 'file: must be a path, or name a bucket'],
  ['gs://vault/sexton.backup', 'file: must be a path, or name a bucket'],
  ['s3://vault/a?colour=red', 'file: has the unknown parameter "colour"'],
])('refuses %s', async (location, message) => {
  place = await openBackupPlace(temporary.path, {}, '--backup-to');
  const env = { ...server.environment, P_S3_BUCKET: 'logs', P_S3_URL: server.url };
  await expect(openBackupFile(location, env)).rejects.toThrow(message);
});

it('takes local:DIRECTORY, as --object-store does', async () => {
  place = await openBackupPlace(`local:${temporary.path}`, {}, '--backup-to');
  await place.save('one.backup', parts('whole'));
  for (const location of [join(temporary.path, 'one.backup'), `local:${temporary.path}/one.backup`])
    expect(
      await withBackupFile(openBackupFile(location, {}), (file) => textOf(file.place.read(file.name))),
    ).toBe('whole');
});

it.each([
  ['in a subfolder', 'a/N', 1],
  ['beside the backups', 'aN', 3],
  ['in a folder each', 'aN/x', 3],
])('does not page through other objects %s', async (_, pattern, requests) => {
  const bucket = server.createBucket('shared');
  const own = ['.logs-1.witness', 'logs-1.backup'];
  const others = Array.from({ length: 3_001 }, (_unused, at) => pattern.replace('N', String(at)));
  for (const key of [...own, ...others]) bucket.put(key, Buffer.alloc(0));
  place = await openBackupPlace(`s3://shared?endpoint=${server.url}`, server.environment, '--backup-to');
  expect(await place.list('logs')).toEqual(own);
  expect(server.requestCount).toBe(requests);
});
