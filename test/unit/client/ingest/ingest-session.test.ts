/** Tests a session from its opening to its end: what `guard` admits and aborts, and what is reported. Time is simulated. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import {
  SextonClient,
  SextonError,
  UploadNotApplied,
  type IngestSession,
  type IngestSessionOptions,
  type UploadContext,
} from '../../../../src/client/index.js';
import { CALLS_AT_ONCE_MAX } from '../../../../src/client/calls/call-slots.js';
import { FRAME_GAP_MS } from '../../../../src/client/ingest/keeper.js';
import { settle, VirtualClock } from '../../../support/clocks.js';
import { wireStream } from '../../../support/scripted-node.js';
import { FakeIngestTransport } from '../ingest-transport.js';

const ACTIVE = wireStream({ name: 'web', incarnation: 7, revision: 7 });
const DEAD = { ...ACTIVE, state: 'STREAM_STATE_DELETED' } as const;
const DRAINING = { ...ACTIVE, state: 'STREAM_STATE_PURGING' } as const;
const WEB = { name: 'web', incarnation: 7 };
/** 30 s, shortened by the margin for clocks that run at different speeds. */
const LEASE_MS = 30_000 * (31 / 32);
const DEADLINE_MS = 60_000;
/** How long an upload may continue after a delete. */
const FINISH_MS = 10_000;

const clients: SextonClient[] = [];

afterEach(() => {
  for (const client of clients.splice(0)) client.close();
});

function cluster() {
  const clock = new VirtualClock();
  const transport = new FakeIngestTransport(() => clock.monotonicMs());
  transport.streams = [ACTIVE];
  const client = new SextonClient({
    endpoints: 'a:1,b:1',
    transport,
    clock,
    random: { next: () => 0 },
  });
  clients.push(client);
  return {
    clock,
    transport,
    client,
    drained: () => transport.frames.at(-1)!.drainedRevision,
    open: (options: Partial<IngestSessionOptions> = {}): Promise<IngestSession> =>
      clock.run(client.openIngestSession({ nodeId: 'ingest-1', ...options })),
  };
}

/** An upload that runs until the test ends it. */
function upload(session: IngestSession, target = WEB) {
  let end: { resolve: (value: string) => void; reject: (error: unknown) => void };
  let signal: AbortSignal | undefined;
  let context: UploadContext | undefined;
  const result = session.guard(target, (given, about) => {
    signal = given;
    context = about;
    return new Promise<string>((resolve, reject) => (end = { resolve, reject }));
  });
  result.catch(() => undefined);
  return {
    result,
    resolve: async (value = 'done') => {
      end.resolve(value);
      await settle();
    },
    reject: async (error: unknown = new Error('socket hang up')) => {
      end.reject(error);
      await settle();
    },
    get stoppedFor(): unknown {
      return signal?.aborted === true ? (signal.reason as SextonError).reason : undefined;
    },
    get signal(): AbortSignal {
      return signal!;
    },
    get context(): UploadContext {
      return context!;
    },
  };
}

async function reasonOf(promise: Promise<unknown>): Promise<string> {
  return promise.then(
    () => 'none',
    (error: unknown) => (error instanceof SextonError ? error.reason : String(error)),
  );
}

const never = (): Promise<never> => new Promise(() => undefined);

describe('opening', () => {
  it('resolves when the view has reached the opening revision of the session, and uploads may begin', async () => {
    const { clock, transport, client } = cluster();
    transport.openedRevision = 12;
    const opening = client.openIngestSession({ nodeId: 'ingest-1', ttlMs: 20_000, uploadDeadlineMs: 5_000 });
    let opened = false;
    void opening.then(() => (opened = true));
    await clock.advance(5_000);
    expect(opened).toBe(false);
    transport.event(wireStream({ name: 'other', incarnation: 12 }), 12);
    const session = await clock.run(opening);
    expect(transport.requests('OpenSession')[0]).toMatchObject({
      nodeId: 'ingest-1',
      ttl: { seconds: 20, nanos: 0 },
      uploadDeadline: { seconds: 5, nanos: 0 },
    });
    expect(session).toMatchObject({ sessionId: '9', openedRevision: 12, uploadDeadlineMs: 60_000 });
    expect(session.status()).toMatchObject({ viewRevision: 12, drainedRevision: 12, activeStreams: 2 });
    expect(await session.guard(WEB, async (_, { stream }) => stream.prefix)).toBe('app/7/');
  });

  it('asks for an upload deadline of ten minutes by default', async () => {
    const { transport, open } = cluster();
    await open();
    expect(transport.requests('OpenSession')).toMatchObject([{ uploadDeadline: { seconds: 600 } }]);
  });

  it('counts the lease from when the request was sent, not from the answer', async () => {
    const { clock, transport, client } = cluster();
    transport.onFrame = () => undefined;
    transport.openDelay = new Promise((resolve) => clock.setTimer(1_500, resolve));
    const session = await clock.run(client.openIngestSession({ nodeId: 'n' }));
    expect(session.status().leaseRemainingMs).toBe(LEASE_MS - 1_500);
  });

  it('keeps the lease alive during a long first listing, and fails at its timeout', async () => {
    const { clock, transport, client } = cluster();
    transport.listingMayBegin = never();
    const opening = client.openIngestSession({ nodeId: 'n', openTimeoutMs: 50_000 });
    await expect(clock.run(opening)).rejects.toThrow(/DEADLINE_EXCEEDED.*openTimeoutMs.*namePrefix/);
    expect(clock.monotonicMs()).toBe(50_000);
    expect(transport.frames.length).toBeGreaterThan(4);
    await clock.advance(1);
    expect(transport.requests('CloseSession')).toEqual([
      expect.objectContaining({ sessionId: '9', settled: true }),
    ]);
  });

  it('ends with the caller’s signal, and closes the session', async () => {
    const { clock, transport, client } = cluster();
    transport.listingMayBegin = never();
    const aborter = new AbortController();
    const opening = client.openIngestSession({ nodeId: 'n', signal: aborter.signal });
    await clock.advance(100);
    aborter.abort(new Error('no more'));
    await expect(clock.run(opening)).rejects.toThrow('no more');
    expect(transport.requests('CloseSession')).toHaveLength(1);
    expect(transport.link.closed).toBe(true);
  });

  it.each([
    [{ nodeId: '' }, 'nodeId'],
    [{ nodeId: 'ö'.repeat(128) }, 'nodeId'],
    [{ ttlMs: 4_999 }, 'ttlMs'],
    [{ uploadDeadlineMs: 999 }, 'uploadDeadlineMs'],
    [{ uploadDeadlineMs: 2_000, uploadTimeoutMs: 2_001 }, 'uploadTimeoutMs'],
    [{ maxUploads: 0 }, 'maxUploads'],
  ])('refuses %j and names the option', async (options, field) => {
    const { client } = cluster();
    const opening = client.openIngestSession({ nodeId: 'n', ...options });
    await expect(opening).rejects.toMatchObject({ reason: 'INVALID_ARGUMENT', violations: [{ field }] });
  });

  it.each([undefined, null, {}, 'ingest-1', { nodeId: 1 }])(
    'asks for a nodeId if it gets %j',
    async (options) => {
      const opening = cluster().client.openIngestSession(options as IngestSessionOptions);
      await expect(opening).rejects.toThrow('[INVALID_ARGUMENT] nodeId: is required');
    },
  );
});

describe('a view that is behind the cluster', () => {
  const NEW = wireStream({ name: 'new', incarnation: 11, revision: 11 });
  const NEW_TARGET = { name: 'new', incarnation: 11 };
  const exists = new SextonError('STREAM_EXISTS', 'it is ACTIVE', { metadata: { revision: '11' } });

  /** The cluster has the stream, and the watch has not shown it yet. */
  async function behind(options: Partial<IngestSessionOptions> = {}) {
    const made = cluster();
    const session = await made.open(options);
    made.transport.streams = [ACTIVE, NEW];
    return { ...made, session };
  }

  it.each<[string, (client: SextonClient) => Promise<unknown>, SextonError?]>([
    ['created', (client) => client.createStream({ name: 'new' })],
    ['undeleted', (client) => client.undeleteStream({ name: 'new' })],
    ['read', (client) => client.getStream({ name: 'new' })],
    ['listed', (client) => client.listStreamsPage()],
    ['found to exist', (client) => expect(client.createStream({ name: 'new' })).rejects.toBe(exists), exists],
  ])(
    'knows a stream that its client has %s, and uploads when the watch has shown it',
    async (_, call, refusal) => {
      const { clock, transport, client, session } = await behind();
      if (refusal !== undefined) transport.refusals.set('CreateStream', refusal);
      await clock.run(call(client));
      const running = upload(session, session.stream({ name: 'new' }));
      await clock.advance(1_000);
      expect(running.context).toBeUndefined();
      transport.event(NEW, 11);
      await settle();
      expect(running.context.stream.name).toBe('new');
      transport.event({ ...NEW, state: 'STREAM_STATE_DELETED' });
      await settle();
      expect(session.stream({ name: 'new' })).toBeUndefined();
    },
  );

  it('does not take a create that was only validated for a stream', async () => {
    const { clock, client, session } = await behind();
    await clock.run(client.createStream({ name: 'new' }, { validateOnly: true }));
    expect(session.stream({ name: 'new' })).toBeUndefined();
  });

  it('uploads to a stream that another process has created', async () => {
    const { clock, transport, session } = await behind();
    const result = session.guard(NEW_TARGET, async () => 'stored');
    await clock.advance(1_000);
    transport.event(NEW, 11);
    expect(await clock.run(result)).toBe('stored');
  });

  it('looks up the next incarnation of a name, while the view still has the last one', async () => {
    const { clock, transport, session } = await behind();
    transport.streams = [DEAD, wireStream({ name: 'web', incarnation: 12, revision: 12 })];
    expect(await clock.run(session.lookUp({ name: 'web' }))).toMatchObject({ incarnation: 12 });
    expect(session.stream({ name: 'web' })).toMatchObject({ incarnation: 12 });
    expect(await clock.run(reasonOf(session.guard(WEB, never)))).toBe('INCARNATION_MISMATCH');
    transport.streams = [DEAD];
    expect(await clock.run(session.lookUp({ name: 'web' }))).toBeUndefined();
    expect(await clock.run(session.lookUp({ name: 'nope' }))).toBeUndefined();
  });

  it.each([
    ['undeleted', { ...ACTIVE, revision: 12 }],
    ['created again', wireStream({ name: 'web', incarnation: 12, revision: 12 })],
  ])('says to repeat an upload that a tombstone aborts, if the stream was %s', async (_, present) => {
    const { clock, transport, session } = await behind();
    const running = upload(session);
    transport.event(DEAD, 11);
    transport.streams = [present];
    await clock.advance(FINISH_MS + 1);
    await running.reject();
    expect(await reasonOf(running.result)).toBe('OUTCOME_UNKNOWN');
  });

  it('says to keep the data if the watch does not catch up, or the read fails', async () => {
    const { clock, transport, session } = await behind({ maxUploads: 1 });
    const waiting = reasonOf(session.guard(NEW_TARGET, never));
    expect(await reasonOf(session.guard(NEW_TARGET, never))).toBe('TOO_MANY_REQUESTS');
    expect(await clock.run(waiting)).toBe('SESSION_NOT_READY');
    transport.refusals.set('GetStream', new SextonError('NO_LEADER', 'no leader is known'));
    const other = { name: 'other', incarnation: 12 };
    expect(await clock.run(reasonOf(session.guard(other, never)))).toBe('SESSION_NOT_READY');
    expect(await clock.run(reasonOf(session.lookUp(other)))).toBe('SESSION_NOT_READY');
  });

  it('does not call a stream deleted because the session does not watch it', async () => {
    const { clock, client, session } = await behind({ namePrefix: 'web' });
    const created = await clock.run(client.createStream({ name: 'new' }));
    expect(session.stream(created)).toBeUndefined();
    expect(await reasonOf(session.guard(created, never))).toBe('INVALID_ARGUMENT');
  });
});

describe('guard', () => {
  it('ends the session if its view has passed an ACTIVE stream without seeing it, as after a rollback', async () => {
    const { clock, transport, open } = cluster();
    const session = await open();
    const missed = { name: 'api', incarnation: 9 };
    transport.streams = [ACTIVE, wireStream({ ...missed, revision: 9 })];
    expect(await clock.run(reasonOf(session.guard(missed, never)))).toBe('SESSION_EXPIRED');
    expect(await session.ended).toMatchObject({ reason: 'FAILED' });
  });

  it('refuses an incarnation that is not ACTIVE in the view', async () => {
    const { open } = cluster();
    const session = await open();
    let called = 0;
    const count = async (): Promise<number> => called++;
    expect(await reasonOf(session.guard({ name: 'nope', incarnation: 3 }, count))).toBe('STREAM_NOT_FOUND');
    const other = session.guard({ name: 'web', incarnation: 3 }, count);
    expect(await reasonOf(other)).toBe('INCARNATION_MISMATCH');
    await expect(other).rejects.toMatchObject({ metadata: { incarnation: '7' } });
    expect(called).toBe(0);
    expect(session.stream({ name: 'web' })?.incarnation).toBe(7);
    expect(session.stream({ name: 'nope' })).toBeUndefined();
  });

  it('aborts an upload 10 s after the tombstone, and reports it as drained after its deadline', async () => {
    const { clock, transport, drained, open } = cluster();
    const session = await open();
    const running = upload(session);
    await clock.advance(5_000);
    transport.event(DEAD, 11);
    await clock.advance(FRAME_GAP_MS);
    expect(running.stoppedFor).toBeUndefined();
    expect(await reasonOf(session.guard(WEB, never))).toBe('STREAM_NOT_FOUND');
    await clock.advance(FINISH_MS);
    expect(running.stoppedFor).toBe('STREAM_NOT_FOUND');
    await running.reject();
    expect(await reasonOf(running.result)).toBe('STREAM_NOT_FOUND');
    await clock.advance(DEADLINE_MS - 5_000 - FRAME_GAP_MS - FINISH_MS - 1);
    expect(drained()).toBe(10);
    expect(session.status()).toMatchObject({ viewRevision: 11, drainedRevision: 10 });
    await clock.advance(1);
    expect(drained()).toBe(11);
    expect(transport.frames.at(-1)!.atMs).toBe(DEADLINE_MS); // At once, not with the next frame.
  });

  it.each(['success', 'nothing applied'])('reports an upload that ended in %s at once', async (how) => {
    const { clock, transport, drained, open } = cluster();
    const session = await open();
    const running = upload(session);
    transport.event(DEAD, 11);
    transport.event(DRAINING, 12);
    await clock.advance(1_000);
    expect(drained()).toBe(10);
    const refused = new UploadNotApplied('403 from the store');
    if (how === 'success') await running.resolve();
    else await running.reject(refused);
    expect(drained()).toBe(12);
    if (how === 'success') expect(await running.result).toBe('done');
    else await expect(running.result).rejects.toBe(refused);
  });

  it('does not report early during the grace period, because no purge waits yet', async () => {
    const { clock, transport, drained, open } = cluster();
    const session = await open();
    const running = upload(session);
    transport.event(DEAD, 11);
    await running.resolve();
    const { length } = transport.frames;
    await clock.advance(1_000);
    expect([transport.frames.length, drained()]).toEqual([length, 10]);
    transport.event(DRAINING, 12);
    await clock.advance(1_000);
    expect(drained()).toBe(12);
  });

  it('remembers an unknown outcome until its deadline, in case the stream is deleted later', async () => {
    const { clock, transport, drained, open } = cluster();
    const session = await open();
    const running = upload(session);
    await running.reject();
    expect(await reasonOf(running.result)).toBe('Error: socket hang up');
    await clock.advance(30_000);
    transport.event(DEAD, 11);
    await clock.advance(29_999);
    expect(drained()).toBe(10);
    await clock.advance(1);
    expect(drained()).toBe(11);
  });

  it.each(['failed', 'aborted'])(
    'tells the leader at once how long an upload that has %s delays purges',
    async (how) => {
      const { clock, transport, open } = cluster();
      const session = await open();
      const running = upload(session);
      if (how === 'failed') await running.reject();
      await clock.advance(1_000);
      transport.event(DEAD, 11);
      transport.event(DRAINING, 12);
      await clock.advance(how === 'failed' ? FRAME_GAP_MS : FINISH_MS + FRAME_GAP_MS);
      const { atMs, unsettled } = transport.frames.at(-1)!;
      expect(unsettled).toEqual([{ tombstoneRevision: 11, remainingMs: DEADLINE_MS - atMs }]);
      const { length } = transport.frames;
      await clock.advance(1_000);
      expect(transport.frames).toHaveLength(length);
      await clock.advance(DEADLINE_MS);
      expect(transport.frames.at(-1)).toMatchObject({ drainedRevision: 12, unsettled: [] });
    },
  );

  it('does not delay a report because of new uploads to a stream that was undeleted', async () => {
    const { clock, transport, drained, open } = cluster();
    const session = await open();
    await upload(session).reject();
    transport.event(DEAD, 11);
    transport.event(ACTIVE, 12);
    await clock.advance(100);
    for (let second = 0; second < 59; second++) {
      await upload(session).reject();
      await clock.advance(1_000);
    }
    expect(drained()).toBe(10);
    await clock.advance(1_000);
    expect(session.status().drainedRevision).toBe(12);
  });

  it('aborts an upload at its timeout, and rejects at the deadline if the upload ignores the signal', async () => {
    const { clock, open } = cluster();
    const session = await open({ uploadTimeoutMs: 20_000 });
    const long = upload(session);
    const longer = session.guard(WEB, never, { timeoutMs: 30_000 });
    longer.catch(() => undefined);
    await clock.advance(19_999);
    expect(long.stoppedFor).toBeUndefined();
    expect(long.context.expiresInMs()).toBe(DEADLINE_MS * (31 / 32) - 19_999);
    await clock.advance(1);
    expect(long.stoppedFor).toBe('OUTCOME_UNKNOWN');
    let deaf: string | undefined;
    void reasonOf(longer).then((reason) => (deaf = reason));
    await clock.advance(DEADLINE_MS - 20_000 - 1);
    expect(deaf).toBeUndefined();
    await clock.advance(1);
    expect(deaf).toBe('OUTCOME_UNKNOWN');
    expect(session.status().uploadsInFlight).toBe(2); // They count until they end.
  });

  it('aborts after three quarters of the deadline by default', async () => {
    const { clock, open } = cluster();
    const running = upload(await open());
    await clock.advance(44_999);
    expect(running.signal.aborted).toBe(false);
    await clock.advance(1);
    expect(running.signal.aborted).toBe(true);
  });

  it('refuses uploads above the limit', async () => {
    const { open } = cluster();
    const session = await open({ maxUploads: 2 });
    const first = upload(session);
    upload(session);
    expect(await reasonOf(session.guard(WEB, never))).toBe('TOO_MANY_REQUESTS');
    await first.resolve();
    upload(session);
    expect(session.status().uploadsInFlight).toBe(2);
  });

  it('rejects with the reason of the caller’s signal, and with a synchronous exception of the upload', async () => {
    const { open } = cluster();
    const session = await open();
    const aborter = new AbortController();
    let seen: AbortSignal | undefined;
    const running = session.guard(
      WEB,
      (signal) =>
        new Promise((_, reject) => {
          seen = signal;
          signal.addEventListener('abort', () => reject(new Error('aborted')));
        }),
      { signal: aborter.signal },
    );
    aborter.abort(new Error('changed my mind'));
    await expect(running).rejects.toThrow('changed my mind');
    expect(seen?.aborted).toBe(true);
    await expect(session.guard(WEB, never, { signal: aborter.signal })).rejects.toThrow('changed my mind');
    const thrown = session.guard(WEB, () => {
      throw new TypeError('a bug');
    });
    await expect(thrown).rejects.toThrow('a bug');
    expect(await reasonOf(session.guard(WEB, never, { timeoutMs: 60_001 }))).toBe('INVALID_ARGUMENT');
  });
});

describe('the lease', () => {
  it('if it is not certainly valid, aborts and refuses uploads until it is valid again', async () => {
    const { clock, transport, drained, open } = cluster();
    const session = await open();
    const answering = transport.onFrame;
    transport.onFrame = () => undefined; // The session is partitioned after the first answer.
    const running = upload(session);
    const sentMs = transport.frames.at(-1)!.atMs;
    await clock.advance(sentMs + LEASE_MS - 1 - clock.monotonicMs());
    expect(running.stoppedFor).toBeUndefined();
    await clock.advance(1);
    expect(running.stoppedFor).toBe('SESSION_NOT_READY');
    expect(await reasonOf(session.guard(WEB, never))).toBe('SESSION_NOT_READY');
    expect(session.status().leaseRemainingMs).toBe(0);
    transport.onFrame = answering;
    await clock.advance(3_000);
    expect(await session.guard(WEB, async () => 'again')).toBe('again');
    // The store may still apply the uploads that were in flight.
    await running.reject();
    transport.event(DEAD, 11);
    await clock.advance(10);
    expect(drained()).toBe(10);
  });

  it('ends when the cluster reports its expiry: all uploads stop, and no new session is opened', async () => {
    const { clock, transport, open } = cluster();
    const session = await open();
    const running = upload(session);
    transport.link.end(new SextonError('SESSION_EXPIRED', 'the lease ran out'));
    await settle();
    expect(running.stoppedFor).toBe('SESSION_EXPIRED');
    expect(await session.ended).toMatchObject({ reason: 'EXPIRED', error: { reason: 'SESSION_EXPIRED' } });
    expect(await reasonOf(session.guard(WEB, never))).toBe('SESSION_EXPIRED');
    expect(await session.close()).toEqual({ settled: false });
    await running.resolve();
    await clock.advance(300_000);
    expect(transport.requests('OpenSession')).toHaveLength(1);
    expect(transport.requests('CloseSession')).toHaveLength(0);
    expect(clock.pendingTimers).toBe(0);
  });

  it('is reported early if a purge waits, even for a stream that the session does not watch', async () => {
    const { clock, transport, drained, open } = cluster();
    await open({ namePrefix: 'w' });
    transport.revision = 20;
    transport.onFrame = (link, { sequence = 0 }) => {
      queueMicrotask(() => link.answer({ sequence: Number(sequence), awaitedRevision: 15 }));
    };
    transport.event(wireStream({ name: 'wx', incarnation: 16 }), 16);
    await clock.advance(10_000);
    expect(drained()).toBe(16);
    transport.event(wireStream({ name: 'wy', incarnation: 17 }), 17);
    await clock.advance(1_000);
    expect(drained()).toBe(16); // No purge waits for more, so the next regular frame reports it.
  });
});

describe('the view', () => {
  it('lists again after a gap, and treats missing streams as deleted', async () => {
    const { clock, transport, drained, open } = cluster();
    const session = await open();
    const running = upload(session);
    transport.streams = [wireStream({ name: 'new', incarnation: 40, revision: 40 })];
    transport.revision = 50;
    transport.breakWatch(new SextonError('REVISION_COMPACTED', 'too old'));
    await clock.advance(1_000 + FINISH_MS);
    expect(running.stoppedFor).toBe('STREAM_NOT_FOUND');
    expect(session.stream({ name: 'new' })?.incarnation).toBe(40);
    expect(session.status()).toMatchObject({ viewRevision: 50, drainedRevision: 10 });
    await running.resolve();
    await clock.advance(1_000);
    expect(drained()).toBe(50);
  });

  it('ends the session if another cluster answers', async () => {
    const { clock, transport, open } = cluster();
    const session = await open();
    transport.clusterId = 'c2';
    transport.breakWatch(new SextonError('NODE_STOPPING', 'bye'));
    await clock.advance(1_000);
    expect(await session.ended).toMatchObject({ reason: 'FAILED', error: { reason: 'REVISION_COMPACTED' } });
    expect(await reasonOf(session.guard(WEB, never))).toBe('SESSION_EXPIRED');
  });

  it('ends the session if the revision of the cluster decreases', async () => {
    const { clock, transport, open } = cluster();
    const session = await open();
    transport.revision = 4;
    transport.breakWatch(new SextonError('REVISION_COMPACTED', 'too old'));
    await clock.advance(1_000);
    expect(await session.ended).toMatchObject({ reason: 'FAILED', error: { reason: 'INTERNAL' } });
  });
});

describe('closing', () => {
  it('waits for uploads in flight, refuses new ones, and reports settled', async () => {
    const { clock, transport, open } = cluster();
    const session = await open();
    const running = upload(session);
    const closed = session.close({ waitMs: 30_000 });
    expect(await reasonOf(session.guard(WEB, never))).toBe('CANCELLED');
    await clock.advance(25_000);
    expect(running.signal.aborted).toBe(false);
    expect(transport.frames.length).toBeGreaterThan(2); // The lease was kept alive during this time.
    await running.resolve();
    expect(await closed).toEqual({ settled: true });
    expect(transport.requests('CloseSession')).toEqual([
      expect.objectContaining({ sessionId: '9', settled: true }),
    ]);
    expect(await session.ended).toEqual({ reason: 'CLOSED' });
    expect(await session.close()).toEqual({ settled: true });
    expect(clock.pendingTimers).toBe(0);
  });

  it('reports not settled if it had to abort an upload', async () => {
    const { clock, transport, open } = cluster();
    const session = await open();
    const running = upload(session);
    const closed = session.close();
    await clock.advance(9_999);
    expect(running.stoppedFor).toBeUndefined();
    await clock.advance(1);
    expect(running.stoppedFor).toBe('CANCELLED');
    expect(await closed).toEqual({ settled: false });
    expect(transport.requests('CloseSession')).toEqual([expect.objectContaining({ settled: false })]);
  });

  it('reports not settled after an unknown outcome for any stream, until its deadline has passed', async () => {
    const { clock, open } = cluster();
    const session = await open();
    await upload(session).reject();
    expect(await clock.run(session.close({ waitMs: 59_999 }))).toEqual({ settled: false });
    const patient = cluster();
    const other = await patient.open();
    await upload(other).reject();
    expect(await patient.clock.run(other.close({ waitMs: 60_000 }))).toEqual({ settled: true });
    expect(patient.clock.monotonicMs()).toBe(60_000);
  });

  it('happens with the client: uploads stop, and the cluster is not notified', async () => {
    const { clock, transport, client, open } = cluster();
    const session = await open();
    const running = upload(session);
    client.close();
    await settle();
    expect(running.stoppedFor).toBe('CANCELLED');
    expect(await session.ended).toEqual({ reason: 'CLOSED' });
    expect(await reasonOf(session.guard(WEB, never))).toBe('CANCELLED');
    expect(transport.requests('CloseSession')).toHaveLength(0);
    await running.reject();
    await clock.advance(1);
    expect(clock.pendingTimers).toBe(0);
  });
});

describe('on nodes that refuse every watch', () => {
  it.each([
    ['a session', (client: SextonClient) => client.openIngestSession({ nodeId: 'a', openTimeoutMs: 15_000 })],
    ['a view', (client: SextonClient) => client.followStreams({ openTimeoutMs: 15_000 })],
  ])('%s does not open, and names the cause', async (_, open) => {
    const { clock, transport, client } = cluster();
    transport.watchRefusal = new SextonError('TOO_MANY_REQUESTS', 'too many watches', {
      retryAfterMs: 1_000,
    });
    await expect(clock.run<unknown>(open(client))).rejects.toThrow(/DEADLINE_EXCEEDED.*too many watches/);
  });
});

describe('a machine that sleeps, or whose clock is set forward', () => {
  it('admits no upload and aborts the running one, until one renewal', async () => {
    const { clock, open } = cluster();
    const session = await open();
    const running = upload(session);
    await clock.advance(200);
    clock.wallOffsetMs = 2 * DEADLINE_MS;
    expect(running.context.expiresInMs()).toBe(0);
    expect(await reasonOf(session.guard(WEB, never))).toBe('SESSION_NOT_READY');
    await clock.advance(1_000);
    expect(running.stoppedFor).toBe('SESSION_NOT_READY');
    expect(await session.guard(WEB, () => Promise.resolve('stored'))).toBe('stored');
  });

  it('does not take an upload with an unknown outcome for settled', async () => {
    const { clock, transport, open, drained } = cluster();
    await upload(await open()).reject();
    transport.event(DEAD, 20);
    clock.wallOffsetMs = 2 * DEADLINE_MS;
    await clock.advance(DEADLINE_MS / 2);
    expect(drained()).toBe(19);
  });
});

it('opens, reads and closes while the calls of its program fill their slots', async () => {
  const { client, clock, transport, open } = cluster();
  const unary = vi.spyOn(transport, 'unary').mockReturnValue(new Promise(() => undefined));
  for (let nth = 0; nth <= CALLS_AT_ONCE_MAX; nth++)
    void Promise.allSettled([client.getStream(WEB), client.listStreamsPage()]);
  expect(unary).toHaveBeenCalledTimes(2 * CALLS_AT_ONCE_MAX);
  unary.mockReset();

  const session = await open();
  expect(await clock.run(session.lookUp(WEB))).toMatchObject(WEB);
  await session.close();
  const marked = unary.mock.calls.filter((call) => call[3].isForSession).map(([, method]) => method);
  expect(marked).toEqual(['OpenSession', 'ListStreams', 'GetStream', 'CloseSession']);
});
