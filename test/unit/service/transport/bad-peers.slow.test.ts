/**
 * A misbehaving peer, over real gRPC, against a complete node. Everything that it sends is refused with a
 * status that gives the reason, counted by peer and cause, and logged once. The node continues to lead and to
 * commit.
 */
import { Metadata, Server, ServerCredentials, type ServiceError } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { NEWEST_LEVEL } from '../../../../src/service/catalog/features.js';
import { PEER_REFUSAL_CAUSES } from '../../../../src/service/transport/peer-refusals.js';
import type { PeerItem } from '../../../../src/service/transport/transport.js';
import type { Entry } from '../../../../src/service/raft/types.js';
import { raftProtoDefinition } from '../../../../src/rpc/proto.js';
import { encodeFrame, PEER_PROTOCOL_VERSION } from '../../../../src/service/transport/wire/raft-wire.js';
import {
  client,
  directory,
  hello,
  logged,
  message,
  raw,
  refusals,
  SERVICE,
  startNode,
  stopNode,
  transport,
  unharmed,
} from './bad-peer-fixture.js';

beforeEach(startNode);

afterEach(stopNode);

const batch = (...items: PeerItem[]): Buffer => encodeFrame({ kind: 'batch', items });

const entry = (index: number, data: string): Entry => ({
  index,
  term: 1,
  payload: { kind: 'command', data: Buffer.from(data) },
});
const append = (entries: readonly Entry[]): Buffer =>
  batch(
    message({
      kind: 'appendRequest',
      from: 2,
      to: 1,
      term: 1,
      prevLogIndex: 0,
      prevLogTerm: 0,
      entries,
      commitIndex: 0,
    }),
  );
/** The same frame with one flipped bit in `text`. */
function flipped(frame: Buffer, text: string): Buffer {
  const at = frame.indexOf(text);
  expect(at).toBeGreaterThan(0);
  frame[at]! ^= 1;
  return frame;
}
/** A `timeout_now` from 2 to 1 in a term with the given bytes. */
const ofTerm = (...term: number[]): Buffer => {
  const body = [0x08, 0x02, 0x10, 0x01, 0x18, ...term, 0x72, 0x00];
  return Buffer.from([0x12, body.length + 2, 0x0a, body.length, ...body]);
};

/** Sends the frames one by one, and waits for the node's answer to the first. Returns how the call ended. */
function converse(frames: readonly Buffer[]): Promise<ServiceError> {
  const call = client().makeBidiStreamRequest(`${SERVICE}Connect`, raw, raw, new Metadata());
  const ended = Promise.withResolvers<ServiceError>();
  call.on('data', () => {
    for (const frame of frames.slice(1)) call.write(frame);
  });
  call.on('error', (error: ServiceError) => {
    ended.resolve(error);
  });
  if (frames[0] !== undefined) call.write(frames[0]);
  return ended.promise;
}

function handshake(bytes: Buffer): Promise<ServiceError | null> {
  return new Promise((resolve) => {
    client().makeUnaryRequest(`${SERVICE}Handshake`, raw, raw, bytes, resolve);
  });
}
const handshakeOf = (overrides: object): Buffer =>
  raftProtoDefinition.Handshake.requestSerialize({
    protocolVersion: PEER_PROTOCOL_VERSION,
    clusterId: 'c',
    from: 2,
    to: 1,
    directoryId: directory(2),
    state: 'DIRECTORY_STATE_INITIALIZED',
    featureLevelMax: NEWEST_LEVEL,
    ...overrides,
  });

describe('a connection', () => {
  it.each<[string, readonly Buffer[], string, RegExp]>([
    [
      'from another cluster',
      [hello({ clusterId: 'other' })],
      '2 cluster_mismatch',
      /belongs to cluster 'other'/,
    ],
    ['of a removed member', [hello({ from: 4 })], '0 not_a_member', /member 4 was removed/],
    ['for another member', [hello({ to: 3 })], '2 wrong_member', /this is member 1/],
    [
      'from a wiped disk',
      [hello({ directoryId: 'f'.repeat(32) })],
      '2 directory_mismatch',
      /known with data directory/,
    ],
    ['without a directory', [hello({ directoryId: '' })], '2 bad_handshake', /32 lower-case hexadecimal/],
    ['without a sender', [hello({ from: 0 })], '0 bad_handshake', /has no `from`/],
    ['of a future protocol', [hello({ protocolVersion: 99 })], '2 protocol_mismatch', /protocol version 99/],
    ['without Hello', [batch()], '0 bad_frame', /first frame must be Hello/],
    ['with a second Hello', [hello(), hello()], '2 bad_frame', /unexpected second Hello/],
    ['with a frame that does not decode', [hello(), Buffer.from('garbage!')], '2 bad_frame', /./],
    ['with a truncated frame', [hello(), append([entry(1, 'x')]).subarray(0, -3)], '2 bad_frame', /bytes/],
    ['with an empty frame', [hello(), Buffer.alloc(0)], '2 bad_frame', /neither hello nor batch/],
    [
      'with a term of 2^53',
      [hello(), ofTerm(0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x10)],
      '2 bad_frame',
      /2\^53/,
    ],
    [
      'with a term close to 2^53',
      [hello(), ofTerm(0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x0f)],
      '2 bad_frame',
      /at most/,
    ],
    [
      'with entries that do not follow one another',
      [hello(), append([entry(1, 'x'), entry(3, 'y')])],
      '2 bad_frame',
      /found entry 3, expected entry 2/,
    ],
    [
      'with an entry whose checksum fails',
      [hello(), flipped(append([entry(1, 'payload')]), 'payload')],
      '2 checksum',
      /checksum of entry 1/,
    ],
    [
      'with a message in another member’s name',
      [hello(), batch(message({ kind: 'voteResponse', from: 3, to: 1, term: 1, granted: true }))],
      '2 forged_sender',
      /from 3 to 1 on the connection from 2/,
    ],
  ])('%s is refused, counted and logged once', async (_what, frames, counted, details) => {
    const errors = [await converse(frames), await converse(frames)];
    for (const error of errors) expect(error.details).toMatch(details);
    expect(await refusals()).toEqual({ [counted]: 2 });
    expect(logged).toEqual([counted.split(' ')[1]]);
    await unharmed();
  });

  it('of a member that is removed ends, and its messages are ignored from then on', async () => {
    const call = client().makeBidiStreamRequest(`${SERVICE}Connect`, raw, raw, new Metadata());
    const ended = Promise.withResolvers<ServiceError>();
    const welcome = Promise.withResolvers<void>();
    call.on('data', () => {
      welcome.resolve();
    });
    call.on('error', (error: ServiceError) => {
      ended.resolve(error);
    });
    call.write(hello());
    await welcome.promise;
    transport.setPeers([]);
    expect((await ended.promise).details).toMatch(/member 2 was removed/);
    await unharmed();
  });

  it('drops a forwarded command that cannot be decoded, and stays open', async () => {
    const proposal = { sequence: 1, processEpoch: 7, command: Buffer.from('no command') };
    const call = client().makeBidiStreamRequest(`${SERVICE}Connect`, raw, raw, new Metadata());
    call.on('error', () => undefined);
    call.on('data', () => {
      call.write(batch({ kind: 'proposal', proposal }, { kind: 'proposal', proposal }));
    });
    call.write(hello());
    while ((await refusals())['2 bad_proposal'] !== 2) await new Promise((resolve) => setTimeout(resolve, 5));
    expect(logged).toEqual(['bad_proposal']);
    await unharmed();
  });

  it('that claims one id after another creates no new labels and does not fill the log', async () => {
    for (let from = 100; from < 140; from++) await converse([hello({ from }), Buffer.from('garbage!')]);
    expect(await refusals()).toEqual({ '0 bad_frame': 40 });
    expect(logged).toEqual(['bad_frame']);
  });
});

describe('a handshake', () => {
  it.each<[string, Buffer, string, RegExp]>([
    ['that cannot be decoded', Buffer.from([0x12, 0xff]), '0 bad_handshake', /not a valid message/],
    ['without a sender', handshakeOf({ from: 0 }), '0 bad_handshake', /has no `from`/],
    ['from another cluster', handshakeOf({ clusterId: 'x' }), '2 cluster_mismatch', /cluster 'x'/],
    ['of a removed member', handshakeOf({ from: 4 }), '0 not_a_member', /member 4 was removed/],
    ['of a future protocol', handshakeOf({ protocolVersion: 2 }), '2 protocol_mismatch', /version 2/],
    [
      'from a wiped disk',
      handshakeOf({ directoryId: 'e'.repeat(32) }),
      '2 directory_mismatch',
      /is known with data directory/,
    ],
  ])('%s is refused, counted and logged once', async (_what, bytes, counted, details) => {
    for (const error of [await handshake(bytes), await handshake(bytes)]) {
      expect(error?.details).toMatch(details);
    }
    expect(await refusals()).toEqual({ [counted]: 2 });
    expect(logged).toEqual([counted.split(' ')[1]]);
    await unharmed();
  });
});

describe('the answer to Hello', () => {
  it.each<[string, object, string]>([
    [
      'from another disk',
      { helloAck: { protocolVersion: 1, directoryId: directory(7) } },
      '2 directory_mismatch',
    ],
    [
      'of a future protocol',
      { helloAck: { protocolVersion: 9, directoryId: directory(2) } },
      '2 protocol_mismatch',
    ],
    ['without HelloAck', {}, '2 bad_handshake'],
  ])('%s makes no connection', async (_what, answer, counted) => {
    const impostor = new Server();
    impostor.addService(
      { Connect: { ...raftProtoDefinition.Connect, requestDeserialize: raw } },
      {
        Connect: (call: { on(event: 'data', on: () => void): void; write(answer: object): void }) => {
          call.on('data', () => {
            call.write(answer);
          });
        },
      },
    );
    const port = await new Promise<number>((resolve) => {
      impostor.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (_error, bound) => {
        resolve(bound);
      });
    });
    transport.setPeers([{ id: 2, address: `127.0.0.1:${port}`, directoryId: directory(2) }]);
    while (((await refusals())[counted] ?? 0) < 2) await new Promise((resolve) => setTimeout(resolve, 5));
    expect(transport.isConnected(2)).toBe(false);
    expect(logged).toEqual([counted.split(' ')[1]]);
    await unharmed();
    impostor.forceShutdown();
  });
});

describe('the causes', () => {
  it('are a fixed set of labels in snake case', () => {
    expect(new Set(PEER_REFUSAL_CAUSES).size).toBe(PEER_REFUSAL_CAUSES.length);
    for (const cause of PEER_REFUSAL_CAUSES) expect(cause).toMatch(/^[a-z_]+$/);
  });
});
