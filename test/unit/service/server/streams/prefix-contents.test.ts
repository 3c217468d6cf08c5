/** Creating a stream over a prefix that is not empty succeeds, and reports the objects if requested. */
import { afterEach, describe, expect, it } from 'vitest';
import type { CreateStreamRequest } from '../../../../../src/generated/sexton/v1/CreateStreamRequest.js';
import {
  ObjectStoreError,
  type ListOptions,
  type ObjectPage,
  type ObjectStore,
} from '../../../../../src/service/objectstore/object-store.js';
import { PrefixContents } from '../../../../../src/service/server/streams/prefix-contents.js';
import { systemRandom } from '../../../../../src/shared/random.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { failure, type GrpcFixture, startGrpc, unary } from '../../../../support/grpc-fixture.js';
import { Bucket } from '../../audit/bucket.js';
import { World } from '../../audit/world.js';
import { run } from '../../../cli/run.js';

const LATE = { key: 'web/late.parquet', sizeBytes: 1, lastModifiedMs: Date.UTC(2026, 0, 2), etag: '"e"' };

type List = (options: ListOptions, call: { readonly signal: AbortSignal }) => Promise<ObjectPage>;

function contents(listObjects: List) {
  const clock = new VirtualClock();
  return { clock, contents: new PrefixContents({ listObjects } as unknown as ObjectStore, clock) };
}

const silent: List = (_, { signal }) =>
  new Promise((_resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason as Error));
  });

const caller = { signal: new AbortController().signal, deadlineMs: Infinity };

describe('objects below a prefix', () => {
  it('are reported by the first one, on whichever page of the listing it is', async () => {
    const asked: ListOptions[] = [];
    const { contents: below, clock } = contents((options) => {
      asked.push(options);
      const isLast = options.page === 'two';
      return Promise.resolve({
        items: isLast ? [LATE] : [],
        commonPrefixes: [],
        next: isLast ? 'three' : 'two',
      });
    });
    const { note } = await below.check('web/', caller);
    expect(note).toContain('"web/late.parquet", written 2026-01-02T00:00:00.000Z');
    expect(asked).toEqual([
      { prefix: 'web/', maxKeys: 100 },
      { prefix: 'web/', maxKeys: 100, page: 'two' },
    ]);
    expect(clock.pendingTimers).toBe(0);
  });

  it('refuse the create if they belong to a tenant', async () => {
    const page = {
      items: [LATE, { ...LATE, key: 'web/.parseable.json' }],
      commonPrefixes: [],
      next: undefined,
    };
    const { contents: below } = contents(() => Promise.resolve(page));
    await expect(below.check('web/', caller)).rejects.toMatchObject({ reason: 'PREFIX_OVERLAP' });
  });

  it.each([Infinity, -1])(
    'are reported without a time if the store returns an invalid one: %s',
    async (lastModifiedMs) => {
      const page = { items: [{ ...LATE, lastModifiedMs }], commonPrefixes: [], next: undefined };
      const { contents: below } = contents(() => Promise.resolve(page));
      expect((await below.check('web/', caller)).note).toContain('the first is "web/late.parquet": a stream');
    },
  );

  it('give no note if there are none, and are not listed for an invalid prefix', async () => {
    let asked = 0;
    const { contents: below } = contents(() => {
      asked++;
      return Promise.resolve({ items: [], commonPrefixes: [], next: undefined });
    });
    expect(await below.check('web/', caller)).toEqual({ isEmpty: true });
    for (const prefix of ['', 'web', '/web/', 'a//b/', '.sexton/'])
      expect(await below.check(prefix, caller)).toEqual({ isEmpty: false });
    expect(asked).toBe(1);
  });

  it('are searched in a limited number of folders, and the note says so', async () => {
    const commonPrefixes = Array.from({ length: 1_001 }, (_, at) => `web/${1_000 + at}/`);
    const { contents: below } = contents(() =>
      Promise.resolve({ items: [], commonPrefixes, next: undefined }),
    );
    const { numbers, note } = await below.numberedFolders('web/', caller);
    expect([numbers.length, note]).toEqual([1_000, expect.stringContaining('over 1000 entries')]);
  });

  it.each([
    [Infinity, 2],
    [2_000, 1.5],
  ])('with a deadline of %d ms are awaited for %d s', async (deadlineMs, seconds) => {
    const { contents: below, clock } = contents(silent);
    const checked = below.check('web/', { ...caller, deadlineMs });
    await clock.advance(seconds * 1_000);
    expect(await checked).toEqual({
      isEmpty: false,
      note: `could not check whether objects already exist below "web/" (no answer within ${seconds} s)`,
    });
    expect(clock.pendingTimers).toBe(0);
  });

  it('are no longer listed when the caller disconnects', async () => {
    const { contents: below, clock } = contents(silent);
    const over = new AbortController();
    const note = below.check('web/', { ...caller, signal: over.signal });
    over.abort(new Error('the caller has left'));
    await expect(note).rejects.toThrow('the caller has left');
    await expect(below.check('web/', { ...caller, signal: over.signal })).rejects.toThrow(
      'the caller has left',
    );
    expect(clock.pendingTimers).toBe(0);
  });
});

describe('CreateStream with check_prefix', () => {
  let grpc: GrpcFixture;
  afterEach(() => grpc.close());

  async function serve(parseable = false): Promise<World> {
    const world = new World(new Bucket(), { parseable });
    const metrics = { auditFinished: () => undefined };
    grpc = await startGrpc(world.node, {
      audits: { store: world.bucket.store, random: systemRandom, metrics },
    });
    return world;
  }
  const create = (request: CreateStreamRequest) => unary(grpc.streams, grpc.streams.CreateStream, request);
  const found = expect.stringContaining('objects already exist below "web/"') as string;

  it('reports that the prefix is not empty, whether it was named or not, and before anything is created', async () => {
    const { bucket } = await serve(true);
    bucket.put('web/late.parquet');
    const dry = await create({ name: 'web', checkPrefix: true, validateOnly: true });
    expect(dry).toMatchObject({
      note: expect.stringMatching(
        /^the Parseable deployment .*; objects already exist.* may be purged with it/,
      ) as string,
    });
    expect(await create({ name: 'other', prefix: 'web/', checkPrefix: true })).toMatchObject({ note: found });
  });

  it('returns no note for an empty prefix, for one that only this incarnation has, and without the flag', async () => {
    const { bucket } = await serve();
    bucket.put('web/1/late.parquet');
    expect(await create({ name: 'a', prefix: 'elsewhere/', checkPrefix: true })).toMatchObject({ note: '' });
    expect(await create({ name: 'web', checkPrefix: true })).toMatchObject({ note: '' });
    expect(await create({ name: 'b', prefix: 'web/1/' })).toMatchObject({ note: '' });
  });

  it('records that a prefix was empty only if it has seen that', async () => {
    const { bucket, node } = await serve();
    node.apply({ kind: 'raiseFeatureLevel', level: 45, programVersion: '0.0.0' });
    bucket.put('used/contract.pdf');
    const originOf = async (name: string, checkPrefix: boolean) => {
      await create({ name, prefix: `${name}/`, checkPrefix });
      return (await node.streams.lookUpPrefix(`${name}/`, caller)).owner?.origin;
    };
    expect(await originOf('empty', true)).toBe('CREATED_EMPTY');
    expect(await originOf('used', true)).toBe('CREATED');
    expect(await originOf('unchecked', false)).toBe('CREATED');
  });

  it('records that a default prefix was empty only after a complete listing', async () => {
    const { bucket, node } = await serve();
    node.apply({ kind: 'raiseFeatureLevel', level: 46, programVersion: '0.0.0' });
    for (let at = 0; at <= 1_000; at++) bucket.put(`crowded/${at}.log`);
    const originOf = async (name: string, checkPrefix: boolean) => {
      const { stream } = await create({ name, checkPrefix });
      return (await node.streams.lookUpPrefix(stream!.prefix, caller)).owner?.origin;
    };
    expect(await originOf('empty', true)).toBe('CREATED_EMPTY');
    expect([await originOf('crowded', true), await originOf('unchecked', false)]).toEqual([
      undefined,
      undefined,
    ]);
  });

  /** The next two default prefixes of `web` have objects. */
  async function withLostFolders(isRecovering: boolean) {
    const { bucket, node } = await serve();
    const last = (await create({ name: 'first' })).stream!.incarnation;
    for (const next of [1, 2]) bucket.put(`web/${last + next}/lost.parquet`);
    if (isRecovering) node.sessions.recoveryState = { phase: 'unfinished', inheritedUpTo: 0 };
    return { bucket, free: `web/${last + 3}/` };
  }

  it.each([true, false])(
    'skips the default prefixes that have objects; in a recovery without the flag: %s',
    async (isRecovering) => {
      const { free } = await withLostFolders(isRecovering);
      const request = {
        name: 'web',
        checkPrefix: !isRecovering,
        requestId: '3f2b8c1e-5a47-4d09-9c61-7e0a2b4d6f88',
      };
      expect((await create(request)).stream?.prefix).toBe(free);
      expect((await create(request)).stream?.prefix).toBe(free);
    },
  );

  it('skips them in a pipeline during a recovery, and keeps its order', async () => {
    const { free } = await withLostFolders(true);
    const call = grpc.streams.mutateStreams();
    call.end({
      mutations: [
        { sequence: 1, createStream: { name: 'web' } },
        { sequence: 2, deleteStream: { name: 'web' } },
      ],
    });
    const frames = (await call.toArray()) as { results: unknown[] }[];
    expect(frames.flatMap(({ results }) => results)).toMatchObject([
      { stream: { prefix: free, state: 'STREAM_STATE_ACTIVE' } },
      { stream: { prefix: free, state: 'STREAM_STATE_DELETED' } },
    ]);
  });

  it('asks the store nothing in ordinary work', async () => {
    const { bucket } = await withLostFolders(false);
    let requests = 0;
    bucket.onRequest = () => {
      requests++;
      return Promise.resolve();
    };
    await create({ name: 'api' });
    expect(requests).toBe(0);
  });

  it('succeeds when the store does not answer, and names the field of an invalid prefix', async () => {
    const { bucket } = await serve();
    bucket.onRequest = () =>
      Promise.reject(new ObjectStoreError('ACCESS_DENIED', 'AccessDenied', 'injected'));
    expect(await create({ name: 'web', prefix: 'web/', checkPrefix: true })).toMatchObject({
      stream: { prefix: 'web/' },
      note: 'could not check whether objects already exist below "web/" (injected)',
    });
    expect((await failure(create({ name: 'x', prefix: 'web', checkPrefix: true }))).fields).toEqual([
      'prefix',
    ]);
  });

  it('is what the command line sends', async () => {
    const { bucket } = await serve();
    bucket.put('web/late.parquet');
    const { status, stdout, stderr } = await run([
      'stream',
      'create',
      'web',
      '--prefix=web/',
      '--endpoints',
      grpc.address,
    ]);
    expect([status, stdout, stderr]).toEqual([0, expect.stringMatching(/^prefix +web\/$/m), found]);
  });
});
