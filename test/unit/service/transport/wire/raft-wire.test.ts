/** Frames between members: what is written can be read again, and no input makes the reader throw. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { COUNT_MAX } from '../../../../../src/service/raft/message-validation.js';
import type { Entry, EntryPayload, Message } from '../../../../../src/service/raft/types.js';
import { messageType } from '../../../../../src/rpc/proto.js';
import { unlessEmpty, unlessZero } from '../../../../../src/shared/absent.js';
import type { PeerItem } from '../../../../../src/service/transport/transport.js';
import {
  checkEnvelopes,
  decodeFrame,
  encodeFrame,
  estimateItemBytes,
} from '../../../../../src/service/transport/wire/raft-wire.js';
import { cases } from '../../../../support/suite/random-cases.js';

const number = fc.oneof(
  fc.nat(300),
  fc.nat(COUNT_MAX),
  fc.constantFrom(0, 127, 128, 2 ** 31, 2 ** 32, COUNT_MAX),
);
const position = fc.integer({ min: 1, max: COUNT_MAX });
const TRACEPARENT = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`;
const digestText = fc
  .uint8Array({ minLength: 8, maxLength: 8 })
  .map((array) => Buffer.from(array).toString('hex'));
const memberId = fc.oneof(fc.integer({ min: 1, max: 7 }), fc.constant(0xffff_ffff));
const bytes = fc.uint8Array({ maxLength: 300 }).map((array) => Buffer.from(array));
const member = fc.record({
  address: fc.string({ maxLength: 30 }),
  directoryId: fc.string({ maxLength: 8 }).map(unlessEmpty),
});

const configuration = fc
  .record({
    voters: fc.array(member, { minLength: 1, maxLength: 4 }),
    learners: fc.array(member, { maxLength: 2 }),
  })
  .map(({ voters, learners }) => ({
    voters: voters.map((each, at) => ({ id: at + 1, ...each })),
    learners: learners.map((each, at) => ({ id: at + 100, ...each })),
  }));

const payload: fc.Arbitrary<EntryPayload> = fc.oneof(
  fc.constant({ kind: 'noop' as const }),
  bytes.map((data) => ({ kind: 'command' as const, data })),
  configuration.map((value) => ({ kind: 'configuration' as const, configuration: value })),
);

/**
 * Consecutive entries after `prev`, with terms that never decrease, in a message of at least the last term.
 */
const append = fc
  .record({
    prevLogIndex: fc.integer({ min: 0, max: 2 ** 52 }),
    prevLogTerm: fc.integer({ min: 1, max: 1000 }),
    payloads: fc.array(fc.tuple(payload, fc.nat(3)), { maxLength: 8 }),
    commitIndex: number,
  })
  .map(({ prevLogIndex, prevLogTerm, payloads, commitIndex }) => {
    let term = prevLogTerm;
    const entries = payloads.map(([each, step], at): Entry => {
      term += step;
      return { index: prevLogIndex + at + 1, term, payload: each };
    });
    return { kind: 'appendRequest' as const, prevLogIndex, prevLogTerm, entries, commitIndex, minTerm: term };
  });

const body: fc.Arbitrary<(envelope: { from: number; to: number; term: number }) => Message> = fc.oneof(
  append.map(({ minTerm, ...rest }) => (e: { from: number; to: number; term: number }): Message => ({
    ...e,
    term: Math.max(e.term, minTerm),
    ...rest,
  })),
  fc
    .oneof(
      fc.record({ kind: fc.constant('preVoteRequest' as const), lastLogIndex: number, lastLogTerm: number }),
      fc.record({ kind: fc.constant('preVoteResponse' as const), granted: fc.boolean() }),
      fc.record({
        kind: fc.constant('voteRequest' as const),
        lastLogIndex: number,
        lastLogTerm: number,
        leadershipTransfer: fc.boolean(),
      }),
      fc.record({ kind: fc.constant('voteResponse' as const), granted: fc.boolean() }),
      fc.record({
        kind: fc.constant('appendResponse' as const),
        rejected: fc.constant(false as const),
        matchIndex: number,
      }),
      fc.record({
        kind: fc.constant('appendResponse' as const),
        rejected: fc.constant(true as const),
        conflictIndex: number,
        hintIndex: number,
        hintTerm: number,
      }),
      fc.record({
        kind: fc.constant('appendResponse' as const),
        rejected: fc.constant(true as const),
        conflictIndex: number,
        hintIndex: number,
        hintTerm: number,
        contradictsCommitted: fc.constant(true as const),
      }),
      fc.record({
        kind: fc.constant('heartbeatRequest' as const),
        commitIndex: number,
        readSequence: number,
      }),
      fc.record({ kind: fc.constant('heartbeatResponse' as const), readSequence: number }),
      fc.record({ kind: fc.constant('readIndexRequest' as const), context: number }),
      fc.record({
        kind: fc.constant('readIndexResponse' as const),
        context: number,
        refused: fc.constant(false as const),
        index: number,
      }),
      fc.record({
        kind: fc.constant('readIndexResponse' as const),
        context: number,
        refused: fc.constant(true as const),
      }),
      fc.record({ kind: fc.constant('timeoutNow' as const) }),
    )
    .map((rest) => (e: { from: number; to: number; term: number }): Message => ({ ...e, ...rest })),
);

/** Whole microseconds, as on the wire. */
const milliseconds = (minUs: number): fc.Arbitrary<number> =>
  fc.integer({ min: minUs, max: 4e15 }).map((us) => us / 1000);

const item: fc.Arbitrary<PeerItem> = fc.oneof(
  fc
    .tuple(fc.record({ from: memberId, to: memberId, term: number }), body)
    .map(([envelope, make]) => ({ kind: 'message' as const, message: make(envelope) })),
  fc.record({
    kind: fc.constant('proposal' as const),
    proposal: fc.record({
      sequence: fc.integer({ min: 1, max: 2 ** 53 - 1 }),
      processEpoch: number,
      command: fc.uint8Array({ minLength: 1, maxLength: 200 }).map((array) => Buffer.from(array)),
      traceparent: fc.constantFrom(undefined, TRACEPARENT),
    }),
  }),
  fc.record({
    kind: fc.constant('trace' as const),
    trace: fc.record({ index: position, term: position, traceparent: fc.constant(TRACEPARENT) }),
  }),
  fc.record({
    kind: fc.constant('refusal' as const),
    refusal: fc.record({
      sequence: fc.integer({ min: 1, max: 2 ** 53 - 1 }),
      processEpoch: number,
      cause: fc.constantFrom(
        'notLeader' as const,
        'overloaded' as const,
        'transferring' as const,
        'tooLarge' as const,
      ),
      leaderHint: fc.oneof(fc.constant(undefined), memberId),
    }),
  }),
  fc.record({
    kind: fc.constant('digest' as const),
    digest: fc.record({ index: position, digest: digestText }),
  }),
  fc.tuple(fc.nat(1000), fc.nat(1000)).chain(([a, b]) =>
    fc.record({
      kind: fc.constant('digestNotice' as const),
      notice: fc.record({
        term: position,
        index: position,
        reported: digestText,
        expected: digestText,
        agreeing: fc.constant(a),
        voters: fc.constant(a + b + 1),
      }),
    }),
  ),
  fc.record({
    kind: fc.constant('report' as const),
    report: fc.record(
      {
        sequence: fc.integer({ min: 1, max: 2 ** 53 - 1 }),
        wallMs: number,
        echo: number.map(unlessZero),
        echoHeldMs: milliseconds(0),
        heard: fc.array(
          fc.oneof(
            fc.record({ member: memberId, agoMs: milliseconds(0) }),
            fc.record({
              member: memberId,
              agoMs: milliseconds(0),
              clock: fc.record({ offsetMs: milliseconds(-4e15), errorMs: milliseconds(1) }),
            }),
          ),
          { maxLength: 5 },
        ),
        runningMs: milliseconds(1),
        featureLevel: fc.nat({ max: 255 }).map(unlessZero),
        logWriteMs: milliseconds(1),
        appliedIndex: fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }),
        httpAddress: fc.constantFrom('sexton-1:7411', '[::1]:80'),
        newestBackup: fc.constant('logs-20261221T041500Z.recent.backup'),
        backupProblem: fc.constantFrom('no answer', 'ä'.repeat(512)),
        accessDigest: fc.constantFrom('everybody', 'a'.repeat(43)),
        settings: fc.array(
          fc.record({ name: fc.constant('--backup-to'), value: fc.constantFrom('off', 'ü'.repeat(512)) }),
          { minLength: 1, maxLength: 4 },
        ),
        bucket: fc.record({
          process: fc.constant('p'.repeat(64)),
          receiverProcess: fc.constantFrom(undefined, 'q'),
          token: fc.constantFrom(undefined, '', 'p-1'),
          finding: fc.constantFrom(undefined, 'found', 'missing', 'unwritten'),
        }),
        storeProblem: fc.constantFrom('access denied', 'ü'.repeat(512)),
        alarms: fc.array(
          fc.record({ kind: fc.constant('INSECURE'), message: fc.constantFrom('no TLS', 'ü'.repeat(512)) }),
          { maxLength: 16 },
        ),
      },
      { requiredKeys: ['sequence', 'wallMs', 'echo', 'echoHeldMs', 'heard', 'featureLevel'] },
    ),
  }),
);
const items = fc.array(item, { maxLength: 6 });

const connectRequest = messageType<object, { batch?: unknown }>('sexton.raft.v1.ConnectRequest');

function appendOf(entries: readonly Entry[], prevLogIndex = 6, term = 9): PeerItem {
  return {
    kind: 'message',
    message: {
      kind: 'appendRequest',
      from: 1,
      to: 2,
      term,
      prevLogIndex,
      prevLogTerm: 3,
      entries,
      commitIndex: 5,
    },
  };
}

const entry = (index: number, term: number, data = 'x'): Entry => ({
  index,
  term,
  payload: { kind: 'command', data: Buffer.from(data) },
});

function refusal(frame: Buffer): { code: string; cause: string } {
  const decoded = decodeFrame(frame);
  if (decoded.ok) throw new Error('the frame was accepted');
  return decoded;
}

describe('frames', () => {
  it('carry every kind of item and number, in order', async () => {
    await fc.assert(
      fc.property(items, (sent) => {
        expect(decodeFrame(encodeFrame({ kind: 'batch', items: sent }))).toEqual({
          ok: true,
          value: { kind: 'batch', items: sent },
        });
      }),
      { numRuns: cases(300) },
    );
  });

  it('carry clock offsets of more than a lifetime, and never an error of zero', () => {
    const clock = { offsetMs: -5e12, errorMs: 1e-9 };
    const report = {
      sequence: 1,
      wallMs: 0,
      echo: undefined,
      echoHeldMs: 0,
      heard: [{ member: 2, agoMs: 0, clock }],
      featureLevel: undefined,
    };
    const decoded = decodeFrame(encodeFrame({ kind: 'batch', items: [{ kind: 'report', report }] }));
    const read = [{ member: 2, agoMs: 0, clock: { offsetMs: -4e12, errorMs: 0.001 } }];
    expect(decoded).toMatchObject({ value: { items: [{ report: { heard: read } }] } });
  });

  it('lose only the trace context if it is too long', () => {
    const trace = { index: 1, term: 1, traceparent: `${TRACEPARENT}-more` };
    const bytes = encodeFrame({ kind: 'batch', items: [{ kind: 'trace', trace }] });
    expect(decodeFrame(bytes)).toEqual({ ok: true, value: { kind: 'batch', items: [] } });
  });

  it('have the bytes of released versions: items in their order, and no field that is zero', () => {
    const envelope = { from: 1, to: 2, term: 9 };
    const entries = [{ index: 1, term: 3, payload: { kind: 'noop' } }] as const;
    const append = { prevLogIndex: 0, prevLogTerm: 0, entries, commitIndex: 0 };
    const heard = [{ member: 2, agoMs: 0, clock: { offsetMs: -1.5, errorMs: 0 } }];
    const report = { sequence: 1, wallMs: 0, echo: undefined, echoHeldMs: 0, heard, featureLevel: undefined };
    const sent: PeerItem[] = [
      { kind: 'digest', digest: { index: 5, digest: '0102030405060708' } },
      { kind: 'message', message: { kind: 'appendRequest', ...envelope, ...append } },
      { kind: 'report', report },
      { kind: 'message', message: { kind: 'voteResponse', ...envelope, granted: false } },
    ];
    expect(encodeFrame({ kind: 'batch', items: sent }).toString('hex')).toBe(
      '123c220c0805120801020304050607080a15080110021809420d1a0b0801100318012d83423263320b08012a07080218b71720010a080801100218093a00',
    );
  });

  it('carry a hello', () => {
    const hello = {
      protocolVersion: 1,
      clusterId: 'cluster-é',
      from: 3,
      to: 1,
      directoryId: 'ab'.repeat(16),
      bootId: Number.MAX_SAFE_INTEGER,
      address: 'node-3.example:7401',
      featureLevelMax: 21,
    };
    expect(decodeFrame(encodeFrame({ kind: 'hello', hello }))).toEqual({
      ok: true,
      value: { kind: 'hello', hello },
    });
  });

  it('follow the schema: the generic library reads the same, and its output can be read here', async () => {
    await fc.assert(
      fc.property(items, (sent) => {
        const ours = encodeFrame({ kind: 'batch', items: sent });
        const theirs = connectRequest.serialize(connectRequest.deserialize(ours));
        expect(decodeFrame(theirs)).toMatchObject({ ok: true });
        const sorted = (list: readonly PeerItem[]): PeerItem[] =>
          (['message', 'proposal', 'refusal', 'digest', 'digestNotice', 'report', 'trace'] as const).flatMap(
            (kind) => list.filter((each) => each.kind === kind),
          );
        expect(decodeFrame(theirs)).toEqual({ ok: true, value: { kind: 'batch', items: sorted(sent) } });
      }),
      { numRuns: cases(200) },
    );
  });

  it('are never larger than estimated', async () => {
    await fc.assert(
      fc.property(item, (sent) => {
        expect(encodeFrame({ kind: 'batch', items: [sent] }).length).toBeLessThanOrEqual(
          estimateItemBytes(sent),
        );
      }),
      { numRuns: cases(300) },
    );
  });

  it('contain views into the frame, not copies', () => {
    const frame = encodeFrame({ kind: 'batch', items: [appendOf([entry(7, 3, 'payload')])] });
    const decoded = decodeFrame(frame);
    if (!decoded.ok || decoded.value.kind !== 'batch') throw new Error('not decoded');
    const [first] = decoded.value.items;
    if (first?.kind !== 'message' || first.message.kind !== 'appendRequest') throw new Error('not an append');
    const data = first.message.entries[0]!.payload;
    if (data.kind !== 'command') throw new Error('not a command');
    expect(data.data.buffer).toBe(frame.buffer);
  });
});

describe('an invalid frame', () => {
  it('never makes the reader throw: any bytes, and any change to the bytes of a valid frame', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 400 }), (noise) => {
        expect(() => decodeFrame(Buffer.from(noise))).not.toThrow();
      }),
      { numRuns: cases(500) },
    );
    await fc.assert(
      fc.property(
        items,
        fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 3 }),
        (sent, changes) => {
          const frame = Buffer.from(encodeFrame({ kind: 'batch', items: sent }));
          for (const [at, value] of changes) frame[at % frame.length] = value;
          expect(() => decodeFrame(frame)).not.toThrow();
        },
      ),
      { numRuns: cases(500) },
    );
  });

  it('is refused when truncated anywhere within an item', () => {
    const frame = encodeFrame({ kind: 'batch', items: [appendOf([entry(7, 3, 'abc'), entry(8, 3, 'def')])] });
    for (let length = 1; length < frame.length; length++) {
      expect(decodeFrame(frame.subarray(0, length)).ok, `${length} of ${frame.length} bytes`).toBe(false);
    }
  });

  it('is DATA_LOSS when any bit of an entry is flipped and the frame still decodes', () => {
    const good = encodeFrame({ kind: 'batch', items: [appendOf([entry(7, 3, 'some data here')])] });
    const at = good.indexOf('some data here');
    for (let bit = 0; bit < 14 * 8; bit++) {
      const frame = Buffer.from(good);
      frame[at + (bit >> 3)]! ^= 1 << (bit & 7);
      expect(refusal(frame)).toEqual({
        ok: false,
        code: 'DATA_LOSS',
        cause: 'the checksum of entry 7 (term 3) does not match',
      });
    }
  });

  it.each<[string, PeerItem, RegExp]>([
    ['a gap in the indexes', appendOf([entry(7, 3), entry(9, 3)]), /found entry 9, expected entry 8/],
    [
      'entries that do not follow the previous one',
      appendOf([entry(8, 3)]),
      /found entry 8, expected entry 7/,
    ],
    [
      'a term that falls',
      appendOf([entry(7, 4), entry(8, 3)]),
      /entry 8 has term 3, but follows an entry of term 4/,
    ],
    [
      'a term below the previous entry',
      appendOf([entry(7, 2)]),
      /entry 7 has term 2, but follows an entry of term 3/,
    ],
    ['a term above the message', appendOf([entry(7, 10)]), /message of term 9 has an entry of term 10/],
  ])('is refused for %s', (_name, sent, cause) => {
    const { code, cause: said } = refusal(encodeFrame({ kind: 'batch', items: [sent] }));
    expect(code).toBe('INVALID_ARGUMENT');
    expect(said).toMatch(cause);
  });

  it.each<[string, object, RegExp]>([
    ['a number of 2^53', { from: 1, to: 2, term: '9007199254740992', timeoutNow: {} }, /2\^53 or more/],
    [
      'a term that leaves no room to count on',
      { from: 1, to: 2, term: '9007199254740991', timeoutNow: {} },
      /at most 9007199253692415/,
    ],
    ['a message without from', { to: 2, term: 1, timeoutNow: {} }, /has no `from`/],
    ['an entry of index 0', appendWith({ term: 1, kind: 1 }), /an entry has index 0/],
    ['an unknown entry kind', appendWith({ index: 1, term: 1, kind: 9 }), /entry 1 has the unknown kind 9/],
  ])('is refused for %s', (_name, message, cause) => {
    const { code, cause: said } = refusal(connectRequest.serialize({ batch: { messages: [message] } }));
    expect(code).toBe('INVALID_ARGUMENT');
    expect(said).toMatch(cause);
  });

  it.each<[string, object, RegExp]>([
    ['a digest of seven bytes', { digests: [{ index: 1, digest: Buffer.alloc(7) }] }, /digest has 7 bytes/],
    ['a digest without index', { digests: [{ digest: Buffer.alloc(8) }] }, /has no index or no digest/],
    [
      'a notice without digests',
      { digestNotices: [{ term: 1, index: 1, voters: 3 }] },
      /lacks its term, index/,
    ],
    [
      'a notice of more voters than there are',
      {
        digestNotices: [
          {
            term: 1,
            index: 1,
            reportedDigest: Buffer.alloc(8),
            expectedDigest: Buffer.alloc(8, 1),
            agreeingVoters: 4,
            voters: 3,
          },
        ],
      },
      /4 of 3 voters/,
    ],
    ['a report without sequence', { reports: [{ wallMs: 1 }] }, /has no sequence/],
    ['a heard member without id', { reports: [{ sequence: 1, heard: [{ agoUs: 1 }] }] }, /has no id/],
    [
      'a report of more members than any cluster has',
      { reports: [{ sequence: 1, heard: Array.from({ length: 65 }, () => ({ member: 1 })) }] },
      /more than 64 members/,
    ],
  ])('is refused for %s', (_name, batch, cause) => {
    const { code, cause: said } = refusal(connectRequest.serialize({ batch }));
    expect(code).toBe('INVALID_ARGUMENT');
    expect(said).toMatch(cause);
  });

  it.each([
    ['a sender of 2^32 + 1', [0x08, 0x81, 0x80, 0x80, 0x80, 0x10], /2\^32 or more/],
    ['a sender of another wire type', [0x0a, 0x00], /wire type 2 instead of 0/],
  ])('is refused for %s, which the library would accept', (_name, from, cause) => {
    const message = [...from, 0x10, 0x02, 0x72, 0x00];
    expect(refusal(Buffer.from([0x12, message.length + 2, 0x0a, message.length, ...message])).cause).toMatch(
      cause,
    );
  });

  it('is refused without hello and batch', () => {
    expect(refusal(Buffer.alloc(0)).cause).toMatch(/neither hello nor batch/);
  });

  it('is accepted without messages of an unknown kind and without unknown fields', () => {
    // Batch { messages { from 1, to 2, term 3, field 15 {} }, messages { ..., timeout_now {} }, field 9: 5 }
    const future = [0x0a, 0x08, 0x08, 0x01, 0x10, 0x02, 0x18, 0x03, 0x7a, 0x00];
    const known = [0x0a, 0x08, 0x08, 0x01, 0x10, 0x02, 0x18, 0x03, 0x72, 0x00];
    const batch = [...future, ...known, 0x48, 0x05];
    expect(decodeFrame(Buffer.from([0x12, batch.length, ...batch]))).toEqual({
      ok: true,
      value: {
        kind: 'batch',
        items: [{ kind: 'message', message: { kind: 'timeoutNow', from: 1, to: 2, term: 3 } }],
      },
    });
  });
});

describe('checkEnvelopes', () => {
  const item12 = appendOf([]);
  it('accepts messages of the two connected members', () => {
    expect(checkEnvelopes([item12], { from: 1, to: 2 })).toBeUndefined();
  });
  it('reports a message in another member’s name', () => {
    expect(checkEnvelopes([item12], { from: 3, to: 2 })).toBe(
      'appendRequest from 1 to 2 on the connection from 3 to 2',
    );
  });
});

function appendWith(bad: object): object {
  return { from: 1, to: 2, term: 1, appendRequest: { entries: [bad] } };
}
