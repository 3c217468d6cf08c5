/**
 * An ingest node. It uploads each file SPOOL/STREAM/FILE to its stream, and removes the file once the store has confirmed it. After
 * any error the file stays and is tried again, so the program may be killed at any time. docs/client.md explains the settings.
 */
import { randomBytes } from 'node:crypto';
import { createReadStream, statSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { Agent } from 'node:https';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { S3, S3ServiceException, type CompletedPart } from '@aws-sdk/client-s3';
import type { RequestPresigner, RequestSigner } from '@smithy/types';
import { SextonClient, UploadNotApplied, type IngestSession, type UploadContext } from 'sexton';

const {
  INGEST_NODE_ID = hostname(),
  INGEST_SPOOL = 'sexton-data/spool',
  INGEST_BUCKET = 'sexton-data/bucket',
  SEXTON_ENDPOINTS = '127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403',
  SEXTON_TLS_CA_FILE,
  SEXTON_TOKEN_FILE,
  AWS_CA_BUNDLE,
  AWS_REGION = 'us-east-1',
} = process.env;

const BATCHES_AT_ONCE_MAX = 4;
const LARGE_FILE_BYTES = 1024 * 1024;
const BATCH_FILES_MAX = 8;
/** A third of the time that the guard allows for a request. */
const SLOW_BATCH_MS = 15_000;
/** The smallest part that S3 allows. */
const PART_BYTES = 5 * 1024 * 1024;
const PAUSE_MS = 1_000;
const FILES_PER_PAUSE = 100;
const ABORT_TIMEOUT_MS = 10_000;
const CLAIMED = /^[\da-f]{16}_/;

/** Runs one request to the store inside `session.guard`. */
type Guard = <T>(request: (abortSignal: AbortSignal, context: UploadContext) => Promise<T>) => Promise<T>;

/** Large and small files take their turns apart, so that a small file never waits for a large one. */
interface Lane {
  readonly isLarge: boolean;
  /** Negative while streams wait. */
  freeTurns: number;
  readonly waiting: (() => void)[];
  /** The number of files with which each stream's task has begun. */
  readonly backlogs: Map<string, number>;
}

interface Requests {
  running: number;
  readonly waiting: (() => void)[];
}

/**
 * On a slow link, requests that share it would reach their timeout together, again and again. After a large request has timed out,
 * fewer requests therefore run beside a large one, until the link has proved that it can carry more.
 */
class Link {
  readonly #large: Requests = { running: 0, waiting: [] };
  readonly #small: Requests = { running: 0, waiting: [] };
  /** For each of the two kinds. */
  #requestsMax = Infinity;
  #timedOutBytes = 0;

  async carry<T>(sizeBytes: number, request: () => Promise<T>): Promise<T> {
    const isLarge = sizeBytes >= LARGE_FILE_BYTES;
    const kind = isLarge ? this.#large : this.#small;
    const mustWait = !this.#hasRoom(kind);
    if (mustWait) await new Promise<void>((begin) => kind.waiting.push(begin));
    else kind.running++;
    const startMs = performance.now();
    try {
      if (mustWait) stopping.signal.throwIfAborted();
      const answer = await request();
      const msPerByte = (performance.now() - startMs) / sizeBytes;
      if (isLarge && msPerByte * this.#timedOutBytes < SLOW_BATCH_MS) this.#requestsMax++;
      return answer;
    } catch (error) {
      if (isLarge && performance.now() - startMs > SLOW_BATCH_MS) {
        this.#requestsMax = Math.ceil(kind.running / 2);
        this.#timedOutBytes = Math.max(this.#timedOutBytes, sizeBytes);
      }
      throw error;
    } finally {
      kind.running--;
      for (const each of [this.#large, this.#small]) this.#admit(each);
    }
  }

  #hasRoom(kind: Requests): boolean {
    return this.#large.running === 0 || kind.running < this.#requestsMax;
  }

  #admit(kind: Requests): void {
    while (kind.waiting.length > 0 && this.#hasRoom(kind)) {
      kind.running++;
      kind.waiting.shift()?.();
    }
  }
}

// On Node 20 the SDK warns about its own future versions.
process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] ??= 'true';

const Bucket = /^s3:\/\/([^/?]+)\/?$/.exec(INGEST_BUCKET)?.[1];
if (Bucket === undefined && !(await stat(INGEST_BUCKET)).isDirectory())
  throw new Error('INGEST_BUCKET must be s3://NAME or a directory');
// One try for each guard: after a retry inside the SDK, the first request could still arrive when the guard has ended.
const S3_OPTIONS = { region: AWS_REGION, forcePathStyle: true, maxAttempts: 1 };
// Unlike boto3, this SDK does not read AWS_CA_BUNDLE. It needs an Agent, because it ignores plain options for large bodies.
const httpsAgent = AWS_CA_BUNDLE ? new Agent({ keepAlive: true, ca: await readFile(AWS_CA_BUNDLE) }) : {};
const store = new S3({ ...S3_OPTIONS, requestHandler: { httpsAgent } });
const upload = Bucket === undefined ? copyToDirectory : uploadToS3.bind(undefined, store);
const link = new Link();
const lanes: readonly Lane[] = [
  { isLarge: false, freeTurns: BATCHES_AT_ONCE_MAX, waiting: [], backlogs: new Map() },
  { isLarge: true, freeTurns: BATCHES_AT_ONCE_MAX, waiting: [], backlogs: new Map() },
];

const stopping = new AbortController();
for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => stopping.abort());
await mkdir(INGEST_SPOOL, { recursive: true });

while (!stopping.signal.aborted) {
  // A client is bound to one cluster. With a new one for each session, the program also outlasts a restore.
  const client = new SextonClient({
    endpoints: SEXTON_ENDPOINTS,
    ...(SEXTON_TLS_CA_FILE ? { tls: { caFile: SEXTON_TLS_CA_FILE } } : {}),
    ...(SEXTON_TOKEN_FILE ? { tokenFile: SEXTON_TOKEN_FILE } : {}),
  });
  try {
    await runSession(client);
  } catch (error) {
    if (error !== stopping.signal.reason) console.error(`no session: ${String(error)}`);
    await sleep(PAUSE_MS);
  } finally {
    client.close();
  }
}

/** Uploads files until the session is over or the program is stopped. */
async function runSession(client: SextonClient): Promise<void> {
  const { signal } = stopping;
  const session = await client.openIngestSession({ nodeId: INGEST_NODE_ID, signal });
  console.log(`session ${session.sessionId} is open; waiting for files in ${INGEST_SPOOL}/STREAM/`);
  let isOver = false;
  void session.ended.then(() => (isOver = true));
  const mayContinue = (): boolean => !isOver && !signal.aborted;
  // Each stream has its own task in each lane, so that a busy or failing stream does not stop the others.
  const tasks = new Map<string, Promise<unknown>>();
  try {
    while (mayContinue()) {
      for (const name of await namesIn(INGEST_SPOOL, 'isDirectory')) {
        if (name === 'lost+found') continue; // The spool may be the root of a volume.
        for (const lane of lanes) {
          const key = `${name}/${lane.isLarge}`;
          if (tasks.has(key)) continue;
          const task = ingestFolder(session, name, lane, mayContinue)
            .catch((error: unknown) => console.error(`skipped the folder ${name}: ${String(error)}`))
            .finally(() => tasks.delete(key));
          tasks.set(key, task);
        }
      }
      await sleep(PAUSE_MS);
    }
  } finally {
    isOver = true;
    await Promise.all(tasks.values());
    await session.close(); // Otherwise purges wait until the lease has expired.
  }
}

/** Gives each file of one stream and lane a single try. Files that always fail therefore hide no others. */
async function ingestFolder(
  session: IngestSession,
  name: string,
  lane: Lane,
  mayContinue: () => boolean,
): Promise<void> {
  // Listing the other lane's backlog every second would cost more than uploading it.
  const backlog = (): number => Math.max(...lanes.map(({ backlogs }) => backlogs.get(name) ?? 0));
  for (let pauses = 1; pauses * FILES_PER_PAUSE < backlog() && mayContinue(); pauses++) await sleep(PAUSE_MS);
  const files = await filesOf(lane, join(INGEST_SPOOL, name));
  lane.backlogs.set(name, files.length);
  let count = 1;
  while (files.length > 0 && mayContinue()) {
    // The streams take turns, which limits the memory and the load on the link.
    if (--lane.freeTurns < 0) await new Promise<void>((begin) => lane.waiting.push(begin));
    const startMs = performance.now();
    const batch = mayContinue() ? files.splice(0, count) : [];
    const results = await Promise.all(batch.map((file) => tryFile(session, name, file)));
    lane.freeTurns++;
    lane.waiting.shift()?.();
    // On a slow link, too many uploads at once would all reach their timeout, and none would be stored.
    const isSlow = performance.now() - startMs > SLOW_BATCH_MS;
    count = isSlow ? Math.ceil(count / 2) : Math.min(count + 1, BATCH_FILES_MAX);
    if (!results.includes(true)) await sleep(PAUSE_MS);
  }
  lane.backlogs.delete(name);
}

/** Never rejects. False: the file has not left the spool. */
async function tryFile(session: IngestSession, name: string, file: string): Promise<boolean> {
  try {
    await ingest(session, name, await claim(name, file));
    return true;
  } catch (error) {
    console.error(`kept ${name}/${file} for another try: ${String(error)}`);
    return false;
  }
}

/** If this rejects, for whatever reason, the file stays in the spool and is tried again. */
async function ingest(session: IngestSession, name: string, file: string): Promise<void> {
  const stream = await session.lookUp({ name });
  if (stream === undefined) return discard(name, file); // The cluster has confirmed that no such stream is ACTIVE.
  const path = join(INGEST_SPOOL, name, file);
  const key = `${stream.prefix}${INGEST_NODE_ID}.${file}`; // Another try overwrites the same object.
  await upload(path, key, (request) => session.guard(stream, request));
  await rm(path);
  console.log(`stored ${key}`);
}

/** Gives the file a unique name, so that a later file with its old name is neither removed with it nor stored over it. */
async function claim(name: string, file: string): Promise<string> {
  if (CLAIMED.test(file)) return file;
  const claimed = `${randomBytes(8).toString('hex')}_${file}`;
  await rename(join(INGEST_SPOOL, name, file), join(INGEST_SPOOL, name, claimed));
  return claimed;
}

/** Moves the file aside, because a person may still create or undelete its stream. */
async function discard(name: string, file: string): Promise<void> {
  const folder = join(INGEST_SPOOL, '.discarded', name);
  await mkdir(folder, { recursive: true });
  await rename(join(INGEST_SPOOL, name, file), join(folder, file));
  console.error(`no stream ${name} is ACTIVE: moved ${file} to ${folder}; move it back after an undelete`);
}

/** Each request has its own guard. The upload deadline therefore limits the time for a part, not for the file. */
async function uploadToS3(client: S3, path: string, Key: string, guard: Guard): Promise<void> {
  const send = <T>(request: (s3: S3, abortSignal: AbortSignal) => Promise<T>, sizeBytes = 0): Promise<T> =>
    link.carry(sizeBytes, () =>
      guard((abortSignal, context) => request(expiring(client, context), abortSignal).catch(markRefusal)),
    );
  if ((await stat(path)).size <= PART_BYTES) {
    const Body = await readFile(path);
    await send((s3, abortSignal) => s3.putObject({ Bucket, Key, Body }, { abortSignal }), Body.length);
    return;
  }
  // If the SDK is set to send a checksum with each part, the upload must announce it.
  const hasChecksums = (await client.config.requestChecksumCalculation()) === 'WHEN_SUPPORTED';
  const create = { Bucket, Key, ChecksumAlgorithm: hasChecksums ? 'CRC32' : undefined } as const;
  const { UploadId } = await send((s3, abortSignal) => s3.createMultipartUpload(create, { abortSignal }));
  try {
    const Parts: CompletedPart[] = [];
    for await (const Body of createReadStream(path, { highWaterMark: PART_BYTES }) as AsyncIterable<Buffer>) {
      const part = { ...create, UploadId, PartNumber: Parts.length + 1, Body };
      const { ETag, ChecksumCRC32 } = await send(
        (s3, abortSignal) => s3.uploadPart(part, { abortSignal }),
        Body.length,
      );
      Parts.push({ PartNumber: part.PartNumber, ETag, ChecksumCRC32 });
    }
    const complete = { Bucket, Key, UploadId, MultipartUpload: { Parts } };
    await send((s3, abortSignal) => s3.completeMultipartUpload(complete, { abortSignal }));
  } catch (error) {
    // An abort writes nothing, and needs no guard. If it fails, the parts stay until a purge or a lifecycle rule removes them.
    await client
      .abortMultipartUpload({ Bucket, Key, UploadId }, { abortSignal: AbortSignal.timeout(ABORT_TIMEOUT_MS) })
      .catch((cause: unknown) => console.error(`left an unfinished upload of ${Key}: ${String(cause)}`));
    throw error;
  }
}

/** An abort cannot recall a request that waits in a proxy. The store itself refuses this client's requests after the deadline. */
function expiring({ config }: S3, context: UploadContext): S3 {
  const sign: RequestSigner['sign'] = async (request, options) => {
    const signer = (await config.signer()) as RequestSigner & RequestPresigner;
    const headers = { ...request.headers, 'X-Amz-Content-Sha256': 'UNSIGNED-PAYLOAD' };
    const unhoistableHeaders = new Set(Object.keys(request.headers));
    const expiresIn = Math.floor(context.expiresInMs() / 1_000);
    return signer.presign({ ...request, headers }, { ...options, unhoistableHeaders, expiresIn });
  };
  const { credentials, requestHandler } = config;
  return new S3({ ...S3_OPTIONS, credentials, requestHandler, signer: { sign } });
}

/** No purge has to wait for a request that the store has certainly refused. After any other error, it may still be applied. */
function markRefusal(error: unknown): never {
  const isDenied = error instanceof S3ServiceException && error.$metadata.httpStatusCode === 403;
  const isUnsent = error instanceof Error && 'code' in error && error.code === 'ECONNREFUSED';
  throw isDenied || isUnsent ? new UploadNotApplied(error.message, { cause: error }) : error;
}

/** For `npm start`, whose bucket is a directory. */
async function copyToDirectory(path: string, key: string, guard: Guard): Promise<void> {
  const target = join(INGEST_BUCKET, key);
  await guard(async (signal) => {
    await mkdir(dirname(target), { recursive: true });
    await writeFile(target, await readFile(path), { signal, flush: true });
  });
}

async function filesOf({ isLarge }: Lane, folder: string): Promise<string[]> {
  const files: string[] = [];
  for (const file of await namesIn(folder, 'isFile')) {
    // This is many times faster than `stat`. The other lane may have taken the file.
    const size = statSync(join(folder, file), { throwIfNoEntry: false })?.size;
    if (size !== undefined && (isLarge ? size >= LARGE_FILE_BYTES : size < LARGE_FILE_BYTES))
      files.push(file);
    await setImmediate(); // A long backlog must not delay the renewal of the session.
  }
  return files;
}

/** Skips names that begin with a dot: a producer writes a file under such a name, and renames it when it is complete. */
async function namesIn(folder: string, kind: 'isFile' | 'isDirectory'): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  return entries.filter((entry) => entry[kind]() && !entry.name.startsWith('.')).map(({ name }) => name);
}
