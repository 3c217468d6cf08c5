/** The default backup location cleans up after itself, and no location takes a doubtful answer for an empty listing. */
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { backupName, RECENT_SUFFIX } from '../../../../src/service/backup/backup-names.js';
import { type BackupPlace, openBackupPlace } from '../../../../src/service/backup/backup-place.js';
import { placeInBucket } from '../../../../src/service/backup/bucket-place.js';
import {
  parseObjectStoreUrl,
  resolveObjectStoreConfig,
} from '../../../../src/service/objectstore/object-store-url.js';
import { openObjectStore } from '../../../../src/service/objectstore/open-object-store.js';
import { S3Store } from '../../../../src/service/objectstore/s3/store.js';
import type { S3Config } from '../../../../src/service/objectstore/s3/config.js';
import { systemClock } from '../../../../src/shared/clock.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { S3Endpoint } from '../../../support/s3-endpoint/endpoint.js';
import { temporaryDirectory } from '../storage/temporary-directory.js';
import { clearanceFor } from './support.js';

const PREFIX = '.sexton/backups/';
const deps = { clock: systemClock, logger: silentLogger };
const call = { signal: new AbortController().signal };
const nameAt = (second: number, cluster = 'logs') => backupName(cluster, second * 1_000, RECENT_SUFFIX);
const save = (place: BackupPlace, name: string) => place.save(name, Readable.from([Buffer.from(name)]));

describe('on S3', () => {
  let server: S3Endpoint;
  beforeEach(async () => {
    server = await S3Endpoint.start();
  });
  afterEach(() => server.stop());

  async function open(versioning: '' | 'Enabled' | 'Suspended' = '') {
    const bucket = server.createBucket('logs', versioning);
    const config = resolveObjectStoreConfig(parseObjectStoreUrl(server.storeUrl('logs')), server.environment);
    const store = new S3Store(config as S3Config, { ...deps, sameKeyWaitMs: 0 });
    const capabilities = await store.probe(call);
    const place = await placeInBucket(store, () => capabilities);
    onTestFinished(() => (place.close(), store.close()));
    /** With those that have only old versions or a marker. */
    const stored = () => [...bucket.objects.from(() => false)].map(([key]) => key.slice(PREFIX.length));
    return { bucket, place, stored };
  }

  it.each(['', 'Enabled', 'Suspended'] as const)('leaves nothing of a removed backup (%s)', async (kind) => {
    const { place, stored } = await open(kind);
    for (const name of [nameAt(1), nameAt(1), nameAt(2)]) await save(place, name);
    await place.remove(clearanceFor(nameAt(1)));
    expect([stored(), await place.list('logs')]).toEqual([[nameAt(2)], [nameAt(2)]]);
    expect(await text(place.read(nameAt(2)))).toBe(nameAt(2));
  });

  it("keeps the old versions of another cluster's backups", async () => {
    const { bucket, place, stored } = await open('Enabled');
    for (const name of [nameAt(1), nameAt(1, 'logs-old')]) await save(place, name);
    bucket.remove(PREFIX + nameAt(1, 'logs-old'), undefined);
    await place.remove(clearanceFor(nameAt(1)));
    expect(stored()).toEqual([nameAt(1, 'logs-old')]);
  });

  it('hides what Object Lock retains, and destroys it once the retention has ended', async () => {
    const { bucket, place, stored } = await open('Enabled');
    for (const second of [1, 2, 3]) await save(place, nameAt(second));
    const locked = bucket.current(PREFIX + nameAt(1))!;
    locked.locked = true;
    await place.remove(clearanceFor(nameAt(1)));
    expect(await place.list()).toEqual([nameAt(2), nameAt(3)]);
    locked.locked = false;
    await place.remove(clearanceFor(nameAt(2)));
    expect(stored()).toEqual([nameAt(3)]);
  });

  it('aborts the uploads of earlier backups, but not a running one', async () => {
    const { bucket, place } = await open();
    for (const second of [1, 3]) {
      const upload = {
        uploadId: `u${second}`,
        key: PREFIX + nameAt(second),
        initiatedMs: 0,
        parts: new Map(),
      };
      bucket.uploads.set(upload.uploadId, upload);
    }
    await place.remove(clearanceFor(backupName('logs', 2_000)));
    expect([...bucket.uploads.keys()]).toEqual(['u3']);
  });

  it.each([
    ['no body', ''],
    ['a web page', '<html><body>Back soon</body></html>'],
    ['no word on further pages', '<ListBucketResult></ListBucketResult>'],
    ['half of a listing', '<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>'],
  ])('takes %s for no listing, in any bucket', async (_, body) => {
    const { place } = await open();
    const other = await openBackupPlace(
      `s3://logs/b?endpoint=${server.url}`,
      server.environment,
      '--backup-to',
    );
    onTestFinished(() => other.close());
    expect([await place.list('logs'), await other.list('logs')]).toEqual([[], []]);
    server.onRequest = () => ({ kind: 'answer', status: 200, body });
    for (const each of [place, other])
      await expect(each.list('logs')).rejects.toMatchObject({ code: 'MalformedAnswer' });
  });
});

describe('in a directory', () => {
  async function open(folder?: string) {
    const { path: directory, remove } = await temporaryDirectory();
    onTestFinished(remove);
    if (folder !== undefined) await mkdir(join(directory, folder));
    const store = await openObjectStore({ kind: 'local', directory }, deps);
    return { directory, store, place: await placeInBucket(store, () => undefined) };
  }

  it("adds no folder beside Parseable's streams", async () => {
    const { directory, place } = await open('.parseable');
    await save(place, nameAt(1));
    expect(await readdir(directory)).toEqual(['.parseable']);
    expect(await readdir(join(directory, '.parseable', PREFIX))).toEqual([nameAt(1)]);
    expect(await text(place.read(nameAt(1)))).toBe(nameAt(1));
    await place.remove(clearanceFor(nameAt(1)));
    expect(await place.list()).toEqual([]);
  });

  it('neither lists nor saves without its volume', async () => {
    const { directory, store, place } = await open('.sexton');
    await writeFile(join(directory, '.sexton/owner.json'), 'ours');
    store.expectMarker?.(Buffer.from('ours'));
    await save(place, nameAt(1));
    await rm(join(directory, '.sexton'), { recursive: true });
    await expect(place.list()).rejects.toMatchObject({ kind: 'NO_SUCH_BUCKET' });
    await expect(save(place, nameAt(2))).rejects.toMatchObject({ kind: 'NO_SUCH_BUCKET' });
  });
});
