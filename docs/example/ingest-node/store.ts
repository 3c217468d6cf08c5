/** Writes a file to the bucket, which is on S3 or in a directory. */
import { createReadStream } from 'node:fs';
import { mkdir, readFile, stat, writeFile } from 'node:fs/promises';
import { Agent } from 'node:https';
import { dirname, join } from 'node:path';
import { S3, type CompletedPart } from '@aws-sdk/client-s3';
import type { Link } from './link.ts';
import { AWS_CA_BUNDLE, AWS_REGION, INGEST_BUCKET } from './settings.ts';

/** The smallest part that S3 allows. */
const PART_BYTES = 5 * 1024 * 1024;
const ABORT_TIMEOUT_MS = 10_000;

const Bucket = /^s3:\/\/([^/?]+)\/?$/.exec(INGEST_BUCKET)?.[1];

/** Undefined: the bucket is a directory. */
export async function openS3(): Promise<S3 | undefined> {
  if (Bucket === undefined) {
    if ((await stat(INGEST_BUCKET)).isDirectory()) return undefined;
    throw new Error('INGEST_BUCKET must be s3://NAME or a directory');
  }
  // On Node 20 the SDK warns about its own future versions.
  process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] ??= 'true';
  // Unlike boto3, this SDK does not read AWS_CA_BUNDLE. It needs an Agent, because it ignores plain options for large bodies.
  const httpsAgent = AWS_CA_BUNDLE ? new Agent({ keepAlive: true, ca: await readFile(AWS_CA_BUNDLE) }) : {};
  // The SDK does not retry, because the link must see each timeout. The spool tries the file again.
  return new S3({ region: AWS_REGION, forcePathStyle: true, maxAttempts: 1, requestHandler: { httpsAgent } });
}

/** `s3` must come from `guardS3`. Unlike lib-storage's Upload, this lets the link pace each request. */
export async function uploadToS3(s3: S3, link: Link, path: string, Key: string): Promise<void> {
  if ((await stat(path)).size <= PART_BYTES) {
    const Body = await readFile(path);
    await link.carry(Body.length, () => s3.putObject({ Bucket, Key, Body }));
    return;
  }
  // If the SDK is set to send a checksum with each part, the upload must announce it.
  const hasChecksums = (await s3.config.requestChecksumCalculation()) === 'WHEN_SUPPORTED';
  const create = { Bucket, Key, ChecksumAlgorithm: hasChecksums ? 'CRC32' : undefined } as const;
  const { UploadId } = await link.carry(0, () => s3.createMultipartUpload(create));
  try {
    const Parts: CompletedPart[] = [];
    for await (const Body of createReadStream(path, { highWaterMark: PART_BYTES }) as AsyncIterable<Buffer>) {
      const part = { ...create, UploadId, PartNumber: Parts.length + 1, Body };
      const { ETag, ChecksumCRC32 } = await link.carry(Body.length, () => s3.uploadPart(part));
      Parts.push({ PartNumber: part.PartNumber, ETag, ChecksumCRC32 });
    }
    await link.carry(0, () =>
      s3.completeMultipartUpload({ Bucket, Key, UploadId, MultipartUpload: { Parts } }),
    );
  } catch (error) {
    // If the abort fails, the parts stay until a purge or a lifecycle rule removes them.
    await s3
      .abortMultipartUpload({ Bucket, Key, UploadId }, { abortSignal: AbortSignal.timeout(ABORT_TIMEOUT_MS) })
      .catch((cause: unknown) => console.error(`left an unfinished upload of ${Key}: ${String(cause)}`));
    throw error;
  }
}

/** For `npm start`, whose bucket is a directory. It must run inside `session.guard`. */
export async function copyToDirectory(path: string, key: string, signal: AbortSignal): Promise<void> {
  const target = join(INGEST_BUCKET, key);
  await mkdir(dirname(target), { recursive: true });
  await writeFile(target, await readFile(path), { signal, flush: true });
}
