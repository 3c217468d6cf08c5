/** The ways in which a program may decide whether to upload, keep or discard a file. Every recovery world runs one writer of each. */
import type { Principal } from '../../../src/service/access/roles.js';
import { SextonClient } from '../../../src/client/sexton-client.js';
import { ObjectStoreError } from '../../../src/service/objectstore/object-store.js';
import { wireDuration } from '../../../src/rpc/plain-values.js';
import { type Clock, delay } from '../../../src/shared/clock.js';
import { SextonError } from '../../../src/shared/errors.js';
import { SimpleSession } from '../../support/simple-session.js';
import type { SimulatedClientTransport } from '../client-transport.js';
import type { Uploader } from '../object-store.js';
import type { Prng } from '../prng.js';
import { withLateReads } from '../simple-writer.js';
import { uuid } from '../workload.js';

export interface SpooledFile {
  readonly streamName: string;
  /** Unique. The key is the stream's prefix and this name. */
  readonly fileName: string;
}

interface WriterProcess {
  readonly host: string;
  readonly endpoints: readonly string[];
  readonly transport: SimulatedClientTransport;
  readonly clock: Clock;
  readonly random: Prng;
  readonly uploader: Uploader;
  readonly spool: {
    waiting(): readonly SpooledFile[];
    stored(file: SpooledFile): void;
    discard(file: SpooledFile): void;
  };
  readonly note: (text: string) => void;
}

interface WriterForm {
  readonly host: string;
  /** Default: anyone, as without access control. */
  readonly principal?: Principal;
  /** Runs until the process is killed. A rejection fails the world. */
  readonly run: (process: WriterProcess) => Promise<never>;
}

export const WRITER_FORMS: readonly WriterForm[] = [
  { host: 'session-writer', run: writeUnderSession },
  { host: 'role-writer', principal: { name: 'shipper', role: 'ingest' }, run: writeByRole },
  { host: 'simple-writer', run: writeWithoutWatch },
];

const BODY = Uint8Array.of(1, 2, 3);
/** Long enough for a session to outlast a quick rollback. */
const TTL_MS = 30_000;
const UPLOAD_MS = 1_500;

/** Like the example of the manual. */
async function writeUnderSession(process: WriterProcess): Promise<never> {
  const { host, uploader, spool } = process;
  const client = clientOf(process);
  const runSession = async (): Promise<void> => {
    const session = await client.openIngestSession({
      nodeId: host,
      ttlMs: TTL_MS,
      uploadDeadlineMs: UPLOAD_MS,
    });
    let isOver = false;
    void session.ended.then(() => (isOver = true));
    while (!isOver) {
      await tryOneFile(process, async (file) => {
        const stream = await session.lookUp({ name: file.streamName });
        if (stream === undefined) {
          spool.discard(file);
          return;
        }
        await session.guard(stream, (signal, { expiresInMs }) =>
          uploader.put(stream.prefix + file.fileName, BODY, { signal, expiresInMs: expiresInMs() }),
        );
        spool.stored(file);
      });
    }
  };
  for (;;) {
    await runSession().catch((error: unknown) => noteFailure(process, 'no session', error));
    await delay(process.clock, 1_000);
  }
}

/** The simple form of proto/INGEST_CLIENT.md. */
async function writeWithoutWatch(process: WriterProcess): Promise<never> {
  const { host, clock, random, uploader, spool } = process;
  const times = { ttl: wireDuration(TTL_MS), uploadDeadline: wireDuration(UPLOAD_MS) };
  for (;;) {
    const session = new SimpleSession({ ...process, transport: withLateReads(process, random) });
    const request = { nodeId: host, requestId: uuid(random), ...times };
    while (!session.isOver && !(await session.open(request))) await delay(clock, 1_000);
    while (!session.isOver) {
      await tryOneFile(process, async (file) => {
        const fate = await session.upload(file.streamName, ({ stream, signal, expiresInMs }) =>
          uploader.put(stream.prefix + file.fileName, BODY, { signal, expiresInMs: expiresInMs() }),
        );
        if (fate === 'stored') spool.stored(file);
        if (fate === 'discard') spool.discard(file);
      });
    }
  }
}

/** Has no session, so only its role shows that it is a writer. It asks any member, as through a load balancer. */
async function writeByRole(process: WriterProcess): Promise<never> {
  const { endpoints, random, uploader, spool } = process;
  for (;;) {
    await tryOneFile(process, async (file) => {
      const client = clientOf({ ...process, endpoints: random.shuffle(endpoints) });
      const answer = await client.getStream({ name: file.streamName }).catch((error: unknown) => {
        if (error instanceof SextonError && error.reason === 'STREAM_NOT_FOUND') return undefined;
        throw error;
      });
      if (answer?.stream.state !== 'ACTIVE') {
        spool.discard(file);
        return;
      }
      await uploader.put(answer.stream.prefix + file.fileName, BODY, { expiresInMs: UPLOAD_MS });
      spool.stored(file);
    });
  }
}

/** After any failure the file stays in the spool. */
async function tryOneFile(
  process: WriterProcess,
  ingest: (file: SpooledFile) => Promise<void>,
): Promise<void> {
  const { clock, random, spool } = process;
  await delay(clock, random.between(100, 1_000));
  if (spool.waiting().length === 0) return;
  const file = random.pick(spool.waiting());
  await ingest(file).catch((error: unknown) =>
    noteFailure(process, `keeps a file for ${file.streamName}`, error),
  );
}

function noteFailure({ note }: WriterProcess, what: string, error: unknown): void {
  if (!(error instanceof SextonError) && !(error instanceof ObjectStoreError)) throw error;
  note(`${what}: ${error.message}`);
}

function clientOf({ endpoints, transport, clock, random }: WriterProcess): SextonClient {
  const newRequestId = (): string => uuid(random);
  return new SextonClient({ endpoints, transport, clock, random, newRequestId, requestTimeoutMs: 4_000 });
}
