/** The bucket of a running Parseable, looked into without Sexton's own code. */
import {
  CreateBucketCommand,
  DeleteObjectsCommand,
  GetObjectCommand,
  paginateListObjectsV2,
  type _Object,
  PutObjectCommand,
  S3Client,
} from '@aws-sdk/client-s3';
import { STORE } from './deployment/store.js';

const KEYS_PER_DELETE = 1_000;

export class ParseableBucket {
  readonly name: string;
  readonly #client: S3Client;

  constructor(name: string) {
    const { endpoint, region, credentials } = STORE;
    this.name = name;
    this.#client = new S3Client({ endpoint, region, credentials, forcePathStyle: true, maxAttempts: 5 });
  }

  async create(): Promise<void> {
    await this.#client.send(new CreateBucketCommand({ Bucket: this.name }));
  }

  /** All keys below a prefix. */
  async keys(prefix: string): Promise<readonly string[]> {
    return (await this.#list(prefix)).map(({ Key }) => Key ?? '');
  }

  /** Whether a snapshot of the object's stream is at least as new as the object. */
  async hasSnapshotSince(key: string): Promise<boolean> {
    const objects = await this.#list(key.slice(0, key.indexOf('/') + 1));
    const since = objects.find(({ Key }) => Key === key)?.LastModified;
    return objects.some(
      ({ Key, LastModified }) =>
        Key?.endsWith('stream.json') === true && Number(LastModified) >= Number(since),
    );
  }

  async #list(prefix: string): Promise<readonly _Object[]> {
    const objects: _Object[] = [];
    const pages = paginateListObjectsV2({ client: this.#client }, { Bucket: this.name, Prefix: prefix });
    for await (const page of pages) objects.push(...(page.Contents ?? []));
    return objects;
  }

  async text(key: string): Promise<string> {
    const { Body } = await this.#client.send(new GetObjectCommand({ Bucket: this.name, Key: key }));
    return (await Body?.transformToString()) ?? '';
  }

  async put(key: string, body: string): Promise<void> {
    await this.#client.send(new PutObjectCommand({ Bucket: this.name, Key: key, Body: body }));
  }

  /** Deletes everything below a prefix; how many objects. */
  async empty(prefix: string): Promise<number> {
    const keys = await this.keys(prefix);
    for (let at = 0; at < keys.length; at += KEYS_PER_DELETE) {
      const Objects = keys.slice(at, at + KEYS_PER_DELETE).map((Key) => ({ Key }));
      await this.#client.send(
        new DeleteObjectsCommand({ Bucket: this.name, Delete: { Objects, Quiet: true } }),
      );
    }
    return keys.length;
  }

  close(): void {
    this.#client.destroy();
  }
}

/** What holds events, as opposed to manifests and what is below `.stream/`. */
export function dataKeys(keys: readonly string[]): readonly string[] {
  return keys.filter((key) => key.endsWith('.parquet'));
}
