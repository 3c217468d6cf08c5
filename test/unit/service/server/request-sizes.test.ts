/** Every method takes its largest valid request, refuses a larger one undecoded, and decodes nothing large for an unknown caller. */
import {
  Client,
  compressionAlgorithms,
  credentials,
  Metadata,
  type MethodDefinition,
  status,
  type StatusObject,
} from '@grpc/grpc-js';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Authenticator } from '../../../../src/service/access/authenticator.js';
import { createToken } from '../../../../src/service/access/tokens.js';
import * as limits from '../../../../src/service/catalog/limits.js';
import { NOTE_BYTES_MAX } from '../../../../src/service/catalog/names.js';
import { encodeResumeToken } from '../../../../src/service/audit/options.js';
import { DAMAGE_IDS_MAX } from '../../../../src/addons/reports/check/findings.js';
import type { Method, SentRequestOf } from '../../../../src/rpc/methods.js';
import { raftProtoDefinition, relayServiceDefinition } from '../../../../src/rpc/proto.js';
import { ReverseProtoWriter } from '../../../../src/rpc/protobuf-wire.js';
import { decode } from '../../../../src/service/server/grpc/tolerant-definition.js';
import { SERVER_LIMITS } from '../../../../src/service/server/limits.js';
import { SERVED_METHODS } from '../../../../src/service/server/methods.js';
import {
  ANONYMOUS_BYTES_MAX,
  LIST_ENTRIES_MAX,
  PEER_REQUEST_BYTES_MAX,
} from '../../../../src/service/server/request-sizes.js';
import type { AccessLog } from '../../../../src/service/server/security/access-log.js';
import { fromKeepAlive } from '../../../../src/service/server/sessions/messages.js';
import { systemClock as clock } from '../../../../src/shared/clock.js';
import { REPORTED_STREAMS_MAX } from '../../../../src/shared/vocabulary/late-events.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { systemRandom } from '../../../../src/shared/random.js';
import { SUSPENSIONS_MAX, UNSETTLED_UPLOADS_MAX } from '../../../../src/shared/vocabulary/session-holders.js';
import { MemberAuthenticator } from '../../../../src/service/transport/member-authenticator.js';
import { FakeNode } from '../../../support/fake-node/node.js';
import { startGrpc, unary } from '../../../support/grpc-fixture.js';
import { MemoryObjectStore } from '../../../support/memory-object-store.js';

const NUMBER = Number.MAX_SAFE_INTEGER;
const text = (bytes: number): string => 'x'.repeat(bytes);
const many = <Item>(length: number, item: (at: number) => Item): Item[] =>
  Array.from({ length }, (_, at) => item(at));
const numbers = (length: number): number[] => many(length, (at) => NUMBER - at);

/** The longest value of each field that several requests have. The encoder leaves out those that a request lacks. */
const SHARED = {
  tenant: text(limits.TENANT_CHARACTERS_MAX),
  name: text(limits.NAME_BYTES_MAX),
  namePrefix: text(limits.NAME_BYTES_MAX),
  nodeId: text(limits.NODE_ID_BYTES_MAX),
  incarnation: NUMBER,
  incarnations: numbers(1_000),
  prefix: text(limits.PREFIX_BYTES_MAX),
  labels: Object.fromEntries(
    many(limits.LABELS_MAX, (at) => [
      String(at).padEnd(2, 'k'),
      text(limits.LABELS_BYTES_MAX / limits.LABELS_MAX - 2),
    ]),
  ),
  requestId: text(36),
  sessionId: text(64),
  etag: text(32),
  pageToken: text(2_048),
  reason: text(limits.REASON_BYTES_MAX),
  note: text(NOTE_BYTES_MAX),
  sender: text(NOTE_BYTES_MAX),
  address: text(260),
};
const STREAM = { tenant: SHARED.tenant, name: SHARED.name };
const SENTENCE = '€'.repeat(1_024);
/** JSON needs six bytes for each of its characters. */
const LONGEST_KEY = '\u0001'.repeat(1_024);

const LARGEST: { readonly [Name in Method]?: SentRequestOf<Name> } = {
  KeepAlive: {
    sequence: NUMBER,
    takenUp: many(limits.TAKEN_UP_MAX, (at) => ({
      incarnation: NUMBER - at,
      lastSeenTime: { seconds: 253_402_300_799, nanos: 999_000_000 },
      undrained: true,
      problem: SENTENCE,
    })),
    forgotten: numbers(limits.CONFIRMATIONS_MAX),
    safeHolds: numbers(SUSPENSIONS_MAX),
    unrestored: numbers(SUSPENSIONS_MAX),
    refusedEvents: many(REPORTED_STREAMS_MAX, () => ({
      incarnation: NUMBER,
      agoMs: 2 ** 31,
      refusedForMs: NUMBER,
    })),
    unsettled: many(UNSETTLED_UPLOADS_MAX, () => ({ tombstoneRevision: NUMBER, remainingMs: 2 ** 31 })),
    objection: SENTENCE,
    nodeProblem: SENTENCE,
    nodeVersion: SENTENCE,
    retentionProblem: SENTENCE,
    restoreProblem: SENTENCE,
  },
  MutateStreams: {
    mutations: many(1_000, (sequence) => ({ sequence, createStream: { ...STREAM, prefix: text(700) } })),
  },
  PausePurges: { target: STREAM },
  ResumePurges: { target: STREAM },
  FinishRecovery: { ignore: many(4_000, () => text(1_024)) },
  AuditStorage: { prefix: LONGEST_KEY, resumeToken: encodeResumeToken(LONGEST_KEY, LONGEST_KEY) },
  CheckStreams: { streams: many(1_000, () => STREAM) },
  RepairStream: { days: many(4_000, () => '2026-03-01') },
  AcknowledgeDamage: { damageIds: many(DAMAGE_IDS_MAX, () => text(32)) },
};

/** These lists have a handful of values, or a codec and tests of their own. */
const SHORT_LISTS = ['states', 'phases', 'mayRemain', 'occupied', 'calls'];

const METHODS = Object.keys(SERVED_METHODS) as Method[];

function largest(name: Method): Buffer {
  if (name !== 'MultiplexCalls')
    return SERVED_METHODS[name].definition.requestSerialize({ ...SHARED, ...LARGEST[name] });
  const request = SERVED_METHODS.CreateStream.definition.requestSerialize({ ...STREAM, prefix: text(700) });
  return SERVED_METHODS[name].definition.requestSerialize(
    many(1_000, (id) => ({ id, timeoutMs: 1, action: 'CreateStream', request })),
  );
}

/** A valid encoding of any message: one field that no message has. */
function padding(bytes: number): Buffer {
  for (let size = bytes; ; size--) {
    const writer = new ReverseProtoWriter(bytes);
    writer.bytes(1_000, Buffer.alloc(size));
    if (writer.length <= bytes) return writer.finish();
  }
}

afterEach(() => void vi.restoreAllMocks());

describe.each(METHODS)('%s', (name) => {
  const method = SERVED_METHODS[name];

  it('takes its largest valid request, also if that was compressed', () => {
    const decoded = decode(method, largest(name));
    if (!decoded.ok) throw decoded.error;
    const lists = Object.entries(decoded.request as object).filter(([, value]) => Array.isArray(value));
    const unfilled = lists.filter(
      ([field, list]) => (list as unknown[]).length === 0 && !SHORT_LISTS.includes(field),
    );
    expect(unfilled, 'LARGEST must fill each list').toEqual([]);
    expect(method.bytesMax).toBeLessThanOrEqual(
      Math.min(SERVER_LIMITS.expandedBytesMax, Math.max(32 * 1024, 1.5 * largest(name).length)),
    );
  });

  it('refuses one byte more than its limit, without decoding it', () => {
    expect(decode(method, padding(method.bytesMax)).ok).toBe(true);
    const deserialize = vi.spyOn(method.definition, 'requestDeserialize');
    expect(decode(method, padding(method.bytesMax + 1))).toMatchObject({
      error: { reason: 'INVALID_ARGUMENT' },
    });
    expect(deserialize).not.toHaveBeenCalled();
  });
});

it('the largest frame of KeepAlive in this test is valid', () => {
  const frame = SERVED_METHODS.KeepAlive.definition.requestDeserialize(largest('KeepAlive'));
  expect(fromKeepAlive(frame as Parameters<typeof fromKeepAlive>[0], 0).takenUp).toHaveLength(
    limits.TAKEN_UP_MAX,
  );
});

it.each<[Method, (length: number) => unknown]>([
  ['KeepAlive', (length) => ({ forgotten: many(length, () => 300) })],
  ['KeepAlive', (length) => ({ takenUp: many(length, () => ({})) })],
  ['MutateStreams', (length) => ({ mutations: many(length, () => ({})) })],
  [
    'MultiplexCalls',
    (length) => many(length, () => ({ id: 0, timeoutMs: 0, action: 'unknown', request: Buffer.alloc(0) })),
  ],
  ['FinishRecovery', (length) => ({ ignore: many(length, () => '') })],
])('%s refuses too many small entries, without decoding them', (name, request) => {
  const method = SERVED_METHODS[name];
  const encoded = (length: number): Buffer => method.definition.requestSerialize(request(length));
  expect(decode(method, encoded(LIST_ENTRIES_MAX)).ok).toBe(true);
  const deserialize = vi.spyOn(method.definition, 'requestDeserialize');
  expect(decode(method, encoded(LIST_ENTRIES_MAX + 1))).toMatchObject({
    error: { reason: 'INVALID_ARGUMENT' },
  });
  expect(deserialize).not.toHaveBeenCalled();
});

it('the access log names the stream of a request that was decoded after the login', async () => {
  const record = vi.fn<AccessLog['record']>();
  const grpc = await startGrpc(new FakeNode(), { accessLog: { record } as unknown as AccessLog });
  onTestFinished(() => grpc.close());
  await unary(grpc.streams, grpc.streams.CreateStream, { name: 'web', labels: SHARED.labels });
  expect(record.mock.calls.map(([, , , subject]) => subject)).toMatchObject([{ name: 'web' }]);
});

describe.each(['identity', 'gzip'] as const)('over gRPC with the encoding %s', (encoding) => {
  const admin = createToken();
  const PEER_METHODS = { ...raftProtoDefinition, ...relayServiceDefinition };

  /** Its RaftService reads one message, and answers OK. `areMembersKnown`: the caller of this test is then no member. */
  async function start(areMembersKnown: boolean) {
    const directory = mkdtempSync(join(tmpdir(), 'sexton-sizes-'));
    const accessFile = join(directory, 'access.json');
    writeFileSync(
      accessFile,
      JSON.stringify({ principals: [{ name: 'a', role: 'admin', tokens: [admin.hash] }] }),
    );
    const authenticator = new Authenticator({ accessFile, clock, logger: silentLogger });
    const memberAuthenticator = new MemberAuthenticator({
      clock,
      ...(areMembersKnown && { secrets: () => [Buffer.alloc(32)] }),
    });
    const answer = (_call: unknown, done: (error: null, response: object) => void): void => done(null, {});
    const implementation = memberAuthenticator.forMembersOnly({
      Handshake: answer,
      OfferSnapshot: answer,
      InstallSnapshot: (call, done) => call.on('data', () => done(null, {})),
      Connect: (call) => call.on('data', () => call.end()),
    });
    const grpc = await startGrpc(new FakeNode(), {
      security: { certificate: undefined, authenticator, memberAuthenticator },
      audits: {
        store: new MemoryObjectStore({ clock }).as('node'),
        random: systemRandom,
        metrics: { auditFinished: () => undefined },
      },
      extraServices: [{ definition: raftProtoDefinition, implementation }],
    });
    const client = new Client(grpc.address, credentials.createInsecure(), {
      'grpc.default_compression_algorithm': compressionAlgorithms[encoding],
    });
    onTestFinished(async () => {
      client.close();
      await grpc.close();
      authenticator.close();
      rmSync(directory, { recursive: true });
    });
    // On the wire, a call of any kind is a stream of messages.
    return (path: string, message: Buffer, token?: string): Promise<StatusObject> => {
      const metadata = new Metadata();
      if (token !== undefined) metadata.set('authorization', `Bearer ${token}`);
      const same = (bytes: Buffer): Buffer => bytes;
      const call = client.makeBidiStreamRequest(path, same, same, metadata);
      call.end(message).resume();
      return new Promise((resolve) => void call.on('status', resolve).on('error', resolve));
    };
  }

  it('nothing large is decoded for a caller without a login', async () => {
    const { Authenticate: _open, ...forMembers } = PEER_METHODS;
    const definitions = [
      ...METHODS.map((name) => SERVED_METHODS[name].definition),
      ...Object.values(forMembers),
    ] as MethodDefinition<unknown, unknown>[];
    const decoders = definitions.map((definition) => vi.spyOn(definition, 'requestDeserialize'));
    const send = await start(true);
    for (const [at, { path }] of definitions.entries()) {
      const { code } = await send(path, padding(ANONYMOUS_BYTES_MAX + 1));
      expect({ path, code, decoded: decoders[at]?.mock.calls.length }).toEqual({
        path,
        code: status.UNAUTHENTICATED,
        decoded: 0,
      });
    }
  });

  it('a large request is decoded after the login, and one above the limit is refused', async () => {
    const send = await start(true);
    for (const { definition, bytesMax } of [SERVED_METHODS.ListStreams, SERVED_METHODS.MultiplexCalls]) {
      expect(await send(definition.path, padding(bytesMax), admin.token)).toMatchObject({ code: status.OK });
      expect(await send(definition.path, padding(bytesMax + 1), admin.token)).toMatchObject({
        code: status.INVALID_ARGUMENT,
        details: expect.stringContaining(`at most ${bytesMax} are allowed`) as string,
      });
    }
  });

  it.each([
    raftProtoDefinition.Authenticate.path,
    '/grpc.health.v1.Health/Check',
    '/grpc.health.v1.Health/Watch',
    '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo',
    '/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo',
  ])('%s needs no login, and takes only small messages', async (path) => {
    const send = await start(true);
    expect(await send(path, padding(ANONYMOUS_BYTES_MAX + 1))).toMatchObject({
      code: status.RESOURCE_EXHAUSTED,
    });
  });

  it.each(['Handshake', 'OfferSnapshot', 'InstallSnapshot', 'Connect', 'RelayKeepAlives'] as const)(
    '%s takes messages of a member up to its limit',
    async (name) => {
      const send = await start(false);
      const { path } = PEER_METHODS[name];
      expect(await send(path, padding(PEER_REQUEST_BYTES_MAX[name]))).toMatchObject({ code: status.OK });
      expect(await send(path, padding(PEER_REQUEST_BYTES_MAX[name] + 1))).toMatchObject({
        code: status.RESOURCE_EXHAUSTED,
      });
    },
  );
});
