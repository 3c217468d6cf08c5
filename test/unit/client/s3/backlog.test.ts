/** The plain and the guarded client of the real SDK send the same backlogs through a simulated link. */
import { setMaxListeners } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as ClientS3 from '@aws-sdk/client-s3';
import type * as LibStorage from '@aws-sdk/lib-storage';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { guardS3, SextonClient, SextonError } from '../../../../src/client/index.js';
import { SendWindow, WAITING_WRITES_MAX } from '../../../../src/client/ingest/send-window.js';
import { seededRandom, VirtualClock } from '../../../support/clocks.js';
import { wireStream } from '../../../support/scripted-node.js';
import { caseSeeds } from '../../../support/suite/random-cases.js';
import { FakeIngestTransport } from '../ingest-transport.js';
import { SimulatedStore } from './simulated-store.js';

process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] ??= 'true';
const load = createRequire(join(process.env['SEXTON_TEST_SDK_DIR'] ?? import.meta.dirname, 'index.js'));
const sdk = load('@aws-sdk/client-s3') as typeof ClientS3;
const { Upload } = load('@aws-sdk/lib-storage') as typeof LibStorage;

const WEB = wireStream({ name: 'web', incarnation: 7, revision: 7, prefix: 'web/7/' });
const APP = wireStream({ name: 'app', incarnation: 8, revision: 8, prefix: 'app/8/' });
const KIB = 1024;
const MIB = 1024 * KIB;
const ZEROS = Buffer.alloc(20 * MIB);
const Bucket = 'logs';

type Link = ConstructorParameters<typeof SimulatedStore>[1];

interface Backlog extends Link {
  /** The sizes of the files, which are all sent at once. */
  readonly files: readonly number[];
  /** When the link changes, in seconds, and to which rate. */
  readonly changes?: readonly (readonly [number, number])[];
  /** For this many seconds, five tiny writes a second run beside the backlog. */
  readonly liveSeconds?: number;
  readonly maxAttempts?: number;
  readonly maxUploads?: number;
}

const times = (count: number, sizeBytes: number) => Array<number>(count).fill(sizeBytes);

/** Hashing the bodies would take most of the time, and the simulated store checks no signature. */
class NoHash {
  update = () => undefined;
  reset = () => undefined;
  digest = async () => new Uint8Array(32);
}

async function setUp({
  maxAttempts = 10,
  maxUploads = 1_000,
  mbits = 1_000,
  ...link
}: Omit<Backlog, 'files'>) {
  const clock = new VirtualClock();
  const transport = new FakeIngestTransport(() => clock.monotonicMs());
  transport.streams = [WEB, APP];
  const client = new SextonClient({ endpoints: 'a:1', transport, clock });
  onTestFinished(() => client.close());
  const session = await clock.run(client.openIngestSession({ nodeId: 'n', maxUploads }));
  const store = new SimulatedStore(clock, link);
  const plain = new sdk.S3({
    endpoint: 'http://store.invalid',
    region: 'us-east-1',
    forcePathStyle: true,
    credentials: { accessKeyId: 'id', secretAccessKey: 'secret' },
    maxAttempts,
    requestHandler: store as never,
    sha256: NoHash,
    requestChecksumCalculation: 'WHEN_REQUIRED',
  });
  // A client reads files at its first request. The simulated clock would run on meanwhile.
  const warmUp = plain.headBucket({ Bucket });
  await vi.waitUntil(() => store.requestCount > 0, { interval: 1 });
  await clock.run(warmUp);
  store.requestCount = 0;
  store.setRate(mbits);
  const guarded = (name: string) => guardS3(session, session.stream({ name })!, plain);
  return { clock, transport, client, session, store, plain, web: guarded('web'), app: guarded('app') };
}

async function send(kind: 'plain' | 'web', backlog: Backlog) {
  const { clock, store, [kind]: client } = await setUp(backlog);
  const startMs = clock.monotonicMs();
  for (const [seconds, mbits] of backlog.changes ?? [])
    clock.setTimer(seconds * 1_000, () => store.setRate(mbits));
  const upload = (name: string, sizeBytes: number) =>
    new Upload({
      client,
      params: { Bucket, Key: `web/7/${name}`, Body: ZEROS.subarray(0, sizeBytes) },
    }).done();
  let liveWaitMs = 0;
  const live = async (at: number) => {
    await new Promise<void>((due) => clock.setTimer(at * 200, due));
    const dueMs = clock.monotonicMs();
    await upload(`live-${at}`, 500);
    liveWaitMs = Math.max(liveWaitMs, clock.monotonicMs() - dueMs);
  };
  const results = await clock.run(
    Promise.allSettled([
      ...backlog.files.map((sizeBytes, at) => upload(String(at), sizeBytes)),
      ...times(5 * (backlog.liveSeconds ?? 0), 0).map((_, at) => live(at + 1)),
    ]),
  );
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [String(result.reason)] : []));
  return { errors, store, liveWaitMs, seconds: (clock.monotonicMs() - startMs) / 1_000 };
}

async function expectSameAsPlain(backlog: Backlog) {
  const plain = await send('plain', backlog);
  const guarded = await send('web', backlog);
  expect(plain.errors).toEqual([]);
  expect(guarded.errors).toEqual([]);
  expect(guarded.store.objects).toEqual(plain.store.objects);
  return { plain, guarded };
}

describe('a backlog that the plain client stores is stored', () => {
  // The number limits the time, as a multiple of the plain client's. A wrong guess of the link's rate wastes the running attempts.
  it.each<[string, Backlog, number]>([
    ['large files', { files: times(10, 20 * MIB), mbits: 20 }, 1.1],
    ['small files', { files: times(1_000, 200 * KIB), mbits: 20 }, 1.1],
    ['a slow store', { files: times(700, 1), answerMs: 5_000 }, 1.1],
    ['a very slow store', { files: times(400, 1), answerMs: 20_000 }, 3],
    ['one file on a thin link', { files: [20 * MIB], mbits: 2 }, 1.1],
    ['a wide link with slow connections', { files: times(6, 20 * MIB), connectionMbits: 5 }, 6],
    ['more files than maxUploads', { files: times(30, 1), maxUploads: 10 }, 3.1],
    ['a link that becomes slow', { files: times(40, 20 * MIB), mbits: 1_000, changes: [[3, 4]] }, 2],
    [
      'a link that comes back',
      { files: times(600, 200 * KIB), mbits: 1, answerMs: 100, changes: [[200, 1_000]] },
      1.1,
    ],
    [
      'a store that is frozen for ten minutes',
      { files: times(300, KIB), mbits: 0, changes: [[600, 1_000]] },
      1.1,
    ],
  ])("with the SDK's three attempts: %s", async (_, backlog, slowerMax) => {
    const { plain, guarded } = await expectSameAsPlain({ ...backlog, maxAttempts: 3 });
    expect(guarded.seconds / plain.seconds).toBeLessThan(slowerMax);
  });

  it('without a timeout for a large file whose link many small ones share', async () => {
    const files = [...times(200, 60 * KIB), 5 * MIB, ...times(1_000, 60 * KIB)];
    const { guarded } = await expectSameAsPlain({ files, mbits: 10 });
    expect(guarded.store.abortCount).toBe(0);
  });

  it('while small writes arrive all the time, which do not wait for it', async () => {
    const backlog = { files: times(6, 4 * MIB), mbits: 2, liveSeconds: 200, maxAttempts: 3 };
    const { guarded } = await expectSameAsPlain(backlog);
    expect(guarded.liveWaitMs).toBeLessThan(1_000);
    expect(guarded.store.abortCount).toBe(0);
  });

  it('and a burst of small writes does not wait for it either', async () => {
    const { clock, web } = await setUp({ mbits: 2 });
    const put = (sizeBytes: number, at: number) =>
      web.putObject({ Bucket, Key: `web/7/${sizeBytes}-${at}`, Body: ZEROS.subarray(0, sizeBytes) });
    const backlog = Promise.all(times(6, 5 * MIB).map(put));
    await clock.advance(1_000);
    await expect(clock.run(Promise.all(times(200, 500).map(put)), 10_000)).resolves.toHaveLength(200);
    await clock.run(backlog);
  });

  it('without timing out together again when the link becomes slow beside small writes', async () => {
    const { clock, store, web } = await setUp({ answerMs: 3_000, sockets: 500 });
    const put = (sizeBytes: number, at: number) =>
      web.putObject({ Bucket, Key: `web/7/${sizeBytes}-${at}`, Body: ZEROS.subarray(0, sizeBytes) });
    await clock.run(Promise.all(times(100, 3 * MIB).map(put)));
    store.setRate(2);
    const backlog = times(16, 3 * MIB).map(put);
    await clock.advance(43_000);
    await clock.run(Promise.all([...backlog, ...times(60, KIB).map(put)]));
    // The first retry still shares the link with what the aborted connections had buffered.
    expect(store.abortCount).toBeLessThanOrEqual(16 + 1);
  });

  it('after many small writes, which say little about the link', async () => {
    const files = [...times(500, 1), ...times(6, 4 * MIB)];
    const { guarded } = await expectSameAsPlain({ files, mbits: 2 });
    expect(guarded.store.abortCount).toBe(0);
  });

  it('beside small writes, while the store is frozen for five minutes', async () => {
    await expectSameAsPlain({
      files: times(9, 4 * MIB),
      mbits: 0,
      changes: [[300, 100]],
      liveSeconds: 20,
      maxAttempts: 3,
    });
  });

  it.each(caseSeeds(40))('seed %i', async (seed) => {
    const random = seededRandom(seed);
    const oneOf = <T>(...values: T[]) => values[Math.floor(random.next() * values.length)]!;
    const rate = () => oneOf(1.5, 2, 5, 20, 100, 1_000);
    const groups = () =>
      oneOf(times(300, 1), times(100, 60 * KIB), times(150, 200 * KIB), times(30, MIB), times(8, 20 * MIB));
    const files = [...groups(), ...groups(), ...groups()];
    if (oneOf(true, false)) files.sort(() => random.next() - 0.5);
    const [changeAt, changedRate, changeSeconds] = [oneOf(0.5, 5, 50), oneOf(0, rate()), oneOf(10, 60, 300)];
    const backlog = {
      files,
      connectionMbits: oneOf(2, 5, Infinity, Infinity),
      liveSeconds: oneOf(0, 0, 60),
      // Three attempts are not promised to outlast a long silence.
      maxAttempts: changedRate === 0 && changeSeconds > 10 ? 10 : 3,
      mbits: rate(),
      answerMs: oneOf(5, 100, 1_000, 5_000),
      sockets: oneOf(10, 50, 500),
      changes: [
        [changeAt, changedRate],
        [changeAt + changeSeconds, rate()],
      ] as const,
    };
    await expectSameAsPlain(backlog);
  });
});

describe('a healthy link', () => {
  it('carries 200 small writes at once', async () => {
    const { plain, guarded } = await expectSameAsPlain({
      files: times(200, KIB),
      answerMs: 100,
      sockets: 200,
    });
    expect(guarded.seconds).toBeCloseTo(plain.seconds);
  });

  it('carries a burst of mixed sizes at once, after it has carried one', async () => {
    const { clock, store, web } = await setUp({ answerMs: 100, sockets: 200 });
    const put = (_: unknown, at: number) =>
      web.putObject({ Bucket, Key: `web/7/${at}`, Body: ZEROS.subarray(0, at % 20 === 0 ? MIB : KIB) });
    await clock.run(Promise.all(times(200, 0).map(put)));
    await clock.advance(600_000);
    await clock.run(Promise.all(times(200, 0).map(put)));
    expect(store.peakCount).toBe(200);
  });

  it('soon carries many large writes at once', async () => {
    const { store } = await send('web', { files: times(50, 20 * MIB), mbits: 10_000, answerMs: 100 });
    expect(store.peakCount).toBeGreaterThan(50);
  });

  it('does not wait for a request that is never answered', async () => {
    const { clock, store, web } = await setUp({});
    store.ignores = (path) => path.endsWith('lost');
    const put = (name: unknown) => web.putObject({ Bucket, Key: `web/7/${String(name)}`, Body: 'x' });
    const lost = put('lost').catch((error: unknown) => error);
    for (let at = 0; at < 10; at++) {
      await clock.run(Promise.all([put(at), put(-at)]), 100);
      await clock.advance(10_000);
    }
    expect(await clock.run(lost)).toMatchObject({ reason: 'OUTCOME_UNKNOWN' });
    expect(store.abortCount).toBe(10);
  });
});

describe('a write that waits', () => {
  /** A write to another stream fills the window, and the store is frozen. */
  async function blocked() {
    const world = await setUp({ mbits: 0 });
    const { clock, app, web, store } = world;
    const blocker = app.putObject({ Bucket, Key: 'app/8/a', Body: ZEROS }).catch(() => undefined);
    await clock.runUntil(() => store.requestCount === 1);
    const aborter = new AbortController();
    // The SDK adds a listener for each request.
    setMaxListeners(100, aborter.signal);
    const put = (at: number) =>
      web.putObject({ Bucket, Key: `web/7/${at}`, Body: ZEROS }, { abortSignal: aborter.signal }).then(
        () => 'stored',
        (error: unknown) => (error instanceof SextonError ? error.reason : (error as Error).name),
      );
    const writes = Promise.all(times(20, 0).map((_, at) => put(at)));
    await clock.advance(1_000);
    const outcomes = async (withinMs = 100) => [...new Set(await clock.run(writes, withinMs))];
    return { ...world, blocker, aborter, put, outcomes };
  }
  type World = Awaited<ReturnType<typeof blocked>>;
  const DELETED = { ...WEB, state: 'STREAM_STATE_DELETED' } as const;
  const EXPIRED = new SextonError('SESSION_EXPIRED', 'gone');

  it.each<[string, string, (world: World) => unknown]>([
    ['its stream is deleted', 'STREAM_NOT_FOUND', ({ transport }) => transport.event(DELETED)],
    [
      'its name is created again',
      'INCARNATION_MISMATCH',
      ({ transport }) => [DELETED, { ...WEB, incarnation: 12 }].map((stream) => transport.event(stream)),
    ],
    ['its caller aborts', 'AbortError', ({ aborter }) => aborter.abort()],
    [
      'its caller aborts with an error that is otherwise retried',
      'OUTCOME_UNKNOWN',
      ({ aborter }) => aborter.abort(new SextonError('OUTCOME_UNKNOWN', 'of another write')),
    ],
    ['the session begins to close', 'CANCELLED', ({ session }) => void session.close()],
    ['the client is closed', 'CANCELLED', ({ client }) => client.close()],
    ['the session expires', 'SESSION_EXPIRED', ({ transport }) => transport.link.end(EXPIRED)],
  ])('ends at once when %s', async (_, reason, change) => {
    const world = await blocked();
    change(world);
    expect(await world.outcomes()).toEqual([reason]);
    expect(await world.clock.run(world.put(20), 100)).toBe(reason);
    expect(world.store.requestCount).toBe(1);
  });

  it('shares one read with the others to confirm a delete, and leaves other streams alone', async () => {
    const { clock, transport, store, outcomes, app, blocker } = await blocked();
    const other = app.putObject({ Bucket, Key: 'app/8/b', Body: ZEROS });
    await clock.advance(1);
    transport.event(DELETED);
    await outcomes();
    expect(transport.requests('GetStream')).toHaveLength(1);
    store.setRate(1_000);
    await clock.run(Promise.all([blocker, other]));
    expect([...store.objects.keys()]).toEqual(['/logs/app/8/a', '/logs/app/8/b']);
  });

  it('keeps waiting if the delete has been undone already', async () => {
    const { clock, transport, store, outcomes } = await blocked();
    transport.event(DELETED);
    transport.event(WEB);
    await clock.advance(1_000);
    expect(store.requestCount).toBe(1);
    store.setRate(1_000);
    expect(await outcomes(10_000)).toEqual(['stored']);
  });

  it('holds up neither session.guard nor a read', async () => {
    const { clock, session, web, store } = await blocked();
    expect(await session.guard(session.stream({ name: 'web' })!, async () => 'ran')).toBe('ran');
    void web.headObject({ Bucket, Key: 'a' });
    await clock.advance(1);
    expect(store.requestCount).toBe(2);
  });
});

it('refuses a write beyond the limit of the queue', async () => {
  const window = new SendWindow(new VirtualClock(), 45_000, 1);
  const run = () => window.run(1, 0, new AbortController().signal, () => new Promise(() => undefined));
  for (let count = 0; count <= WAITING_WRITES_MAX; count++) void run();
  await expect(run()).rejects.toMatchObject({ reason: 'TOO_MANY_REQUESTS' });
  expect(window.withdraw()).toHaveLength(WAITING_WRITES_MAX);
});
