import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  decodeCommand,
  decodeEnvelope,
  encodeCommand,
  encodeEnvelope,
  stampCommand,
} from '../../../../src/service/catalog/codec.js';
import {
  decodeRequest,
  encodeRequest,
  type RememberedRequest,
} from '../../../../src/service/catalog/idempotency.js';
import {
  decodeEvent,
  decodeIncarnation,
  decodeMeta,
  decodePrefixNode,
  decodeSession,
  decodeStream,
  encodeEventAround,
  encodeIncarnation,
  encodeMeta,
  encodeMetaBody,
  encodePrefixNode,
  encodeSession,
  encodeStream,
  type CatalogMeta,
} from '../../../../src/service/catalog/record-codec.js';
import {
  BLOCKED_REASONS,
  EVENT_KINDS,
  PURGE_PHASES,
  SESSION_STATES,
  STREAM_STATES,
  type Command,
  type SessionRecord,
  type StreamEvent,
  type StreamRecord,
} from '../../../../src/service/catalog/types.js';
import { unlessEmpty, unlessZero } from '../../../../src/shared/absent.js';
import { DecodeError } from '../../../../src/shared/binary.js';
import { REASONS } from '../../../../src/shared/errors.js';
import { cases } from '../../../support/suite/random-cases.js';
import { anyCommands } from './support/any-commands.js';
import { create, envelope, hex, uuid } from './support/memory-catalog.js';

const text = fc.string({ unit: 'grapheme', maxLength: 100 });
const count = fc.maxSafeNat();
const u32 = fc.nat({ max: 0xffff_ffff });

const streams: fc.Arbitrary<StreamRecord> = fc
  .record({
    tenant: text,
    name: text,
    incarnation: count,
    state: fc.constantFrom(...STREAM_STATES),
    prefix: text,
    prefixReusable: fc.boolean(),
    labels: fc.array(fc.tuple(text, text), { maxLength: 5 }),
    revision: count,
    createTimeMs: count,
    deleteTimeMs: count,
    purgeAfterMs: count,
    tombstoneRevision: count.map(unlessZero),
    drainRevision: count.map(unlessZero),
    purgeTimeMs: count,
    reusableAfterMs: count,
    purge: fc.record({
      phase: fc.constantFrom(...PURGE_PHASES),
      blockedReason: fc.constantFrom(...BLOCKED_REASONS),
      objectsDeleted: count,
      bytesDeleted: count,
      uploadsAborted: count,
      attempts: count,
      lastError: text.map(unlessEmpty),
      lastErrorTimeMs: count.map(unlessZero),
      nextAttemptTimeMs: count.map(unlessZero),
      drainTimeMs: count.map(unlessZero),
      beginTimeMs: count.map(unlessZero),
      discardNewWrites: fc.boolean(),
      paused: fc.boolean(),
      pauseTimeMs: count.map(unlessZero),
    }),
    sweep: fc.record({
      done: count,
      nextTimeMs: count.map(unlessZero),
      objectsFound: count,
      bytesFound: count,
      newestWriteMs: count.map(unlessZero),
    }),
  })
  .map((stream) => {
    // A time of 0 exists only in the states that require the time.
    const deleted = stream.state === 'ACTIVE' ? unlessZero : Number;
    const purged = stream.state === 'PURGED' ? Number : unlessZero;
    return {
      ...stream,
      deleteTimeMs: deleted(stream.deleteTimeMs),
      purgeAfterMs: deleted(stream.purgeAfterMs),
      purgeTimeMs: purged(stream.purgeTimeMs),
      reusableAfterMs: purged(stream.reusableAfterMs),
    };
  });

const namedStreams = fc
  .tuple(streams, fc.string({ minLength: 1 }), fc.string({ minLength: 1 }))
  .map(([stream, createdBy, deletedBy]): StreamRecord => ({ ...stream, createdBy, deletedBy }));

const sessions: fc.Arbitrary<SessionRecord> = fc.record({
  id: count,
  nodeId: text,
  state: fc.constantFrom(...SESSION_STATES),
  ttlMs: count,
  uploadDeadlineMs: count,
  openedRevision: count,
  openTimeMs: count,
  settledAfterMs: count.map(unlessZero),
});

const ownedSessions = fc
  .tuple(
    sessions,
    text.filter((by) => by !== ''),
  )
  .map(([session, by]): SessionRecord => ({ ...session, by }));

const pauses = fc.record(
  { reason: text, by: fc.constant('ops'), timeMs: count },
  { requiredKeys: ['reason', 'timeMs'] },
);

const guardedStreams = fc
  .tuple(
    streams,
    fc.record(
      {
        hold: fc.record({ reason: text, timeMs: count }),
        approval: fc.record({ by: fc.constant('root'), timeMs: count }),
        graceEnd: fc.record({ by: fc.constant('root'), timeMs: count }),
        amendment: fc.constant({ deletedByNode: undefined, mayRemain: ['HOT_TIER' as const] }),
        awaitsApproval: fc.constant(true as const),
        gracePeriodRaised: fc.constant(true as const),
        postponedMs: fc.integer({ min: 1 }),
        receiptNumber: fc.integer({ min: 1 }),
        deletedBy: fc.constant('ci'),
        laterHolds: fc.array(pauses, { minLength: 1 }),
        realDeleteTimeMs: count,
        deleteLagMs: fc.integer({ min: 1 }),
      },
      { requiredKeys: [] },
    ),
    fc.record(
      {
        pause: pauses,
        discardsDotFolders: fc.constant(true as const),
        wasEmptied: fc.constant(true as const),
        emptied: fc.record({ revision: count, countsExact: fc.boolean() }),
      },
      { requiredKeys: [] },
    ),
  )
  .map(([stream, guards, pause]): StreamRecord => ({
    ...stream,
    ...guards,
    purge: { ...stream.purge, ...pause },
  }));

const texts = fc.option(fc.array(text, { maxLength: 3 }), { nil: undefined });
const scopedSessions = fc
  .tuple(sessions, fc.record({ tenants: texts, namePrefixes: texts }))
  .map(([session, scope]): SessionRecord => ({ ...session, scope }));

const helperSessions = fc
  .oneof(sessions, scopedSessions)
  .map((session): SessionRecord => ({ ...session, nodeKind: 'QUERY' }));

const metas: fc.Arbitrary<CatalogMeta> = fc
  .record({
    lastIndex: count,
    committedTimeMs: count,
    revision: count,
    streams: fc.record({ ACTIVE: count, DELETED: count, PURGING: count, PURGED: count }),
    purges: fc.record({ DRAINING: count, RUNNING: count, RETRYING: count, BLOCKED: count }),
    purgesPaused: fc.boolean(),
    pausedByRestore: fc.boolean(),
    bucketId: fc.string({ maxLength: 64 }).map(unlessEmpty),
    pausedStreams: count,
    objectsDeletedTotal: count,
    bytesDeletedTotal: count,
    objectsSweptTotal: count,
    bytesSweptTotal: count,
    sessions: fc.record({ OPEN: count, EXPIRED: count }),
    eventFloor: count,
    requestsFirst: count,
    requestsEnd: count,
    oldestRequestMs: count,
    hasGuards: fc.boolean(),
    digest: fc.record({ high: u32, low: u32 }),
    pause: fc.option(pauses, { nil: undefined, freq: 2 }),
  })
  .map((meta) => (meta.hasGuards ? meta : { ...meta, pause: undefined }))
  .map((meta) =>
    meta.requestsFirst < meta.requestsEnd
      ? meta
      : { ...meta, oldestRequestMs: unlessZero(meta.oldestRequestMs) },
  );

const requests: fc.Arbitrary<RememberedRequest> = fc.record({
  command: fc.record({ high: u32, low: u32 }),
  outcome: fc.oneof(
    fc.record({ ok: fc.constant(true as const), subject: count.map(unlessZero) }),
    fc.record({
      ok: fc.constant(false as const),
      refusal: fc.record({
        reason: fc.constantFrom(...REASONS),
        message: text,
        metadata: fc.dictionary(
          text.filter((key) => key !== '__proto__'),
          text,
          { noNullPrototype: true },
        ),
      }),
    }),
  ),
});

interface Format<T> {
  readonly values: fc.Arbitrary<T>;
  readonly encode: (value: T) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => unknown;
}

function format<T>(
  values: fc.Arbitrary<T>,
  encode: (value: T) => Uint8Array,
  decode: (bytes: Uint8Array) => T,
): Format<unknown> {
  return { values, encode: encode as (value: unknown) => Uint8Array, decode };
}

const FORMATS: Record<string, Format<unknown>> = {
  command: format(anyCommands(), encodeCommand, decodeCommand),
  envelope: format(
    fc.record({
      proposal: fc.record({ member: count, processEpoch: count, sequence: count }),
      requestId: text.map(unlessEmpty),
      stampMs: count,
      command: anyCommands(),
    }),
    encodeEnvelope,
    decodeEnvelope,
  ),
  stream: format(fc.oneof(streams, namedStreams, guardedStreams), encodeStream, decodeStream),
  session: format(
    fc.oneof(sessions, ownedSessions, scopedSessions, helperSessions),
    encodeSession,
    decodeSession,
  ),
  event: format(
    fc.record({ kind: fc.constantFrom(...EVENT_KINDS), revision: count, timeMs: count, stream: streams }),
    (event: StreamEvent) => encodeEventAround(event, encodeStream(event.stream)),
    decodeEvent,
  ),
  'prefix node': format(
    fc.record({
      owner: count.map(unlessZero),
      ownerLive: fc.boolean(),
      fencedUntilMs: count.map(unlessZero),
      ownedBelow: count,
      belowFencedUntilMs: count.map(unlessZero),
    }),
    encodePrefixNode,
    decodePrefixNode,
  ),
  incarnation: format(count, encodeIncarnation, decodeIncarnation),
  meta: format(metas, (meta) => encodeMeta(encodeMetaBody(meta), meta.digest), decodeMeta),
  request: format(requests, encodeRequest, decodeRequest),
};

function decodesOrRefuses(decode: (bytes: Uint8Array) => unknown, bytes: Uint8Array): void {
  try {
    decode(bytes);
  } catch (error) {
    expect(error).toBeInstanceOf(DecodeError);
  }
}

describe.each(Object.entries(FORMATS))('%s', (_, { values, encode, decode }) => {
  it('decodes to the encoded value', async () => {
    await fc.assert(
      fc.property(values, (value) => {
        expect(decode(encode(value))).toEqual(value);
      }),
    );
  });

  it('is refused when cut short or followed by anything', async () => {
    await fc.assert(
      fc.property(values, fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }), (value, where) => {
        const bytes = encode(value);
        const cut = bytes.subarray(0, Math.floor(where * bytes.length));
        expect(() => decode(cut)).toThrow(DecodeError);
        expect(() => decode(Uint8Array.of(...bytes, 0))).toThrow(DecodeError);
      }),
    );
  });

  it('with a flipped bit decodes or throws DecodeError, and nothing else', async () => {
    await fc.assert(
      fc.property(values, fc.nat(), (value, bit) => {
        const bytes = encode(value).slice();
        const at = bit % (bytes.length * 8);
        bytes[at >> 3] = (bytes[at >> 3] ?? 0) ^ (1 << (at & 7));
        decodesOrRefuses(decode, bytes);
      }),
      { numRuns: cases(400) },
    );
  });

  it('of any bytes decodes or throws DecodeError, and nothing else', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
        decodesOrRefuses(decode, bytes);
        decodesOrRefuses(decode, Uint8Array.of(1, ...bytes));
      }),
      { numRuns: cases(400) },
    );
  });

  it('of a later version is refused', async () => {
    const bytes = encode((await fc.sample(values, { numRuns: 1 }))[0]).slice();
    bytes[0] = 99;
    expect(() => decode(bytes)).toThrow('version 99');
    bytes[0] = 0;
    expect(() => decode(bytes)).toThrow('version 0');
  });
});

describe('the command encoding', () => {
  it('is stamped without being decoded', () => {
    const entry = envelope(create('app', { labels: [['team', 'x']] }), { requestId: uuid(1) });
    const { command, ...stamp } = entry;
    expect(stampCommand({ ...stamp, commandBytes: encodeCommand(command) })).toEqual(encodeEnvelope(entry));
  });

  it('has one encoding for one map of labels', () => {
    const labels = [
      ['b', '1'],
      ['a', '2'],
    ] as const;
    expect(encodeCommand(create('app', { labels }))).toEqual(
      encodeCommand(create('app', { labels: labels.toReversed() })),
    );
  });

  it('refuses a count of labels that the bytes cannot hold, before reading any', () => {
    // version, tag, tenant, name, prefix, count
    const bytes = Uint8Array.of(1, 1, 0, 0, 0, 0xff, 0xff, 0xff, 0xff, 0x0f);
    expect(() => decodeCommand(bytes)).toThrow('labels in 0 bytes');
  });

  it('never changes the bytes of version 1', () => {
    const bytes = encodeCommand(create('app', { tenant: 'acme', prefix: 'a/', labels: [['team', 'x']] }));
    // version, tag, tenant, name, prefix, one label
    const golden = '01 01 0461636d65 03617070 02612f 01 047465616d 0178';
    expect(hex(bytes)).toBe(golden.replaceAll(' ', ''));
  });

  it('reads the bytes of all older versions', () => {
    const read = (text: string): Command => decodeCommand(Buffer.from(text.replaceAll(' ', ''), 'hex'));
    // version, tag, incarnation
    expect(read('01 04 07')).toEqual({
      kind: 'beginPurgeUndrained',
      incarnation: 7,
      tombstoneRevision: undefined,
    });
    // version, tag, incarnation, tombstone
    expect(read('02 04 07 05')).toEqual({
      kind: 'beginPurgeUndrained',
      incarnation: 7,
      tombstoneRevision: 5,
    });
    // version, tag, tenant, name, incarnation
    expect(read('01 08 00 0161 07')).toEqual({
      kind: 'retryPurge',
      tenant: '',
      name: 'a',
      incarnation: 7,
      discardNewWrites: false,
    });
    // version, tag, node, ttl, upload deadline
    expect(read('01 0a 016e 08 09')).toEqual({
      kind: 'openSession',
      nodeId: 'n',
      ttlMs: 8,
      uploadDeadlineMs: 9,
      coversEarlier: false,
    });
    // version, tag, incarnation, objects, bytes, newest write, next sweep
    expect(read('01 0d 07 03 08 09 0a')).toEqual({
      kind: 'recordSweep',
      incarnation: 7,
      objectsFound: 3,
      bytesFound: 8,
      newestWriteMs: 9,
      nextSweepTimeMs: 10,
      foundDataOnly: false,
    });
    // version, tag, incarnation, objects, bytes, reusable_after
    expect(read('01 06 07 03 08 09')).toEqual({
      kind: 'markPurged',
      incarnation: 7,
      objectsDeleted: 3,
      bytesDeleted: 8,
      reusableAfterMs: 9,
      nextSweepTimeMs: undefined,
      uploadsAborted: 0,
    });
    // version, tag, incarnation, phase, objects, bytes, attempts, last error, next attempt
    expect(read('01 05 07 02 03 08 01 0178 09')).toEqual({
      kind: 'recordPurgeProgress',
      incarnation: 7,
      phase: 'BLOCKED',
      blockedReason: 'NONE',
      objectsDeleted: 3,
      bytesDeleted: 8,
      uploadsAborted: 0,
      attempts: 1,
      lastError: 'x',
      nextAttemptTimeMs: 9,
    });
    // Each command accepts only its own versions.
    expect(() => read('02 07 07')).toThrow('forgetStream has format version 2');
  });
});

describe('records of older versions', () => {
  it('a stream has no sweeps, no drain, and no times of its purge', async () => {
    const [stream] = await fc.sample(streams, { numRuns: 1 });
    if (stream === undefined) throw new Error('nothing sampled');
    const none = { done: 0, nextTimeMs: undefined, objectsFound: 0, bytesFound: 0, newestWriteMs: undefined };
    const times = {
      lastErrorTimeMs: undefined,
      drainTimeMs: undefined,
      beginTimeMs: undefined,
      pauseTimeMs: undefined,
    };
    const said = { blockedReason: 'NONE' as const, uploadsAborted: 0, discardNewWrites: false };
    const plain = {
      ...stream,
      purge: { ...stream.purge, ...times, ...said },
      sweep: none,
      drainRevision: undefined,
    };
    // Version 4 added three values at the end, version 2 added five before those, and version 3 five before them all. Each is
    // one byte here.
    const bytes = encodeStream(plain);
    const body = bytes.subarray(1, bytes.length - 13);
    const reasons = bytes.subarray(bytes.length - 13, bytes.length - 8);
    const sweep = bytes.subarray(bytes.length - 8, bytes.length - 3);
    expect(decodeStream(Uint8Array.of(1, ...body))).toEqual(plain);
    expect(decodeStream(Uint8Array.of(2, ...body, ...sweep))).toEqual(plain);
    expect(decodeStream(Uint8Array.of(3, ...body, ...reasons, ...sweep))).toEqual(plain);
  });

  it('a catalog has no sessions, no counts of paused streams and drains, and no bucket', async () => {
    const [meta] = await fc.sample(metas, { numRuns: 1 });
    if (meta === undefined) throw new Error('nothing sampled');
    const none = {
      sessions: { OPEN: 0, EXPIRED: 0 },
      objectsSweptTotal: 0,
      bytesSweptTotal: 0,
      pausedByRestore: false,
      pause: undefined,
      pausedStreams: 0,
      purges: { ...meta.purges, DRAINING: 0 },
      bucketId: undefined,
    };
    const body = encodeMetaBody({ ...meta, ...none });
    for (const [version, added] of [
      [1, 8],
      [2, 4],
      [3, 3],
      [4, 2],
      [5, 1],
    ] as const) {
      const old = encodeMeta(Uint8Array.of(version, ...body.subarray(1, body.length - added)), meta.digest);
      expect(decodeMeta(old)).toEqual({ ...meta, ...none, hasGuards: false });
    }
  });
});

/** A new field does not compile until it has a value here. */
type Complete<T> = { readonly [Key in keyof T]-?: NonNullable<T[Key]> };
type OptionalPart<T> = Complete<{ [Key in keyof T as object extends Pick<T, Key> ? Key : never]: T[Key] }>;

// Some versions imply a field, and have no byte for it. A field of a later version must neither hide nor invent that one.
it("keeps each optional field of a stream's record, alone and beside each other one", async () => {
  const signature = { by: 'ops', timeMs: 1 };
  const hold = { reason: 'case 19', ...signature };
  const ofStream: OptionalPart<StreamRecord> = {
    origin: 'ADOPTED',
    createdBy: 'ci',
    deletedBy: 'ops',
    deleteNote: 'user ann',
    lateEvents: { firstTimeMs: 8, latestTimeMs: 9, sender: 'user shipper' },
    hold,
    laterHolds: [hold],
    wasHeld: true,
    awaitsApproval: true,
    approval: signature,
    gracePeriodRaised: true,
    realDeleteTimeMs: 2,
    deleteLagMs: 3,
    extendedMs: 10,
    postponedMs: 4,
    graceEnd: signature,
    receiptNumber: 5,
    amendment: { deletedByNode: undefined, mayRemain: ['HOT_TIER'] },
  };
  const ofPurge: OptionalPart<StreamRecord['purge']> = {
    versionsDeleted: 6,
    discardsDotFolders: true,
    pause: hold,
    pauseCause: 'DELETED_IN_RECOVERY',
    laterPause: hold,
    emptied: { revision: 7, countsExact: true },
    wasEmptied: true,
  };
  const additions = [
    ...Object.entries(ofStream).map(([key, value]) => (to: StreamRecord) => ({ ...to, [key]: value })),
    ...Object.entries(ofPurge).map(([key, value]) => (to: StreamRecord) => ({
      ...to,
      purge: { ...to.purge, [key]: value },
    })),
  ];
  const [plain] = await fc.sample(streams, { numRuns: 1 });
  for (const stream of additions.flatMap((one) => additions.map((other) => one(other(plain!)))))
    expect(decodeStream(encodeStream(stream))).toEqual(stream);
});
