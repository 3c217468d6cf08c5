/** A node refuses, counts and logs the invalid snapshots of a misbehaving peer, and continues to lead and to commit. */
import { crc32c } from 'node:zlib';
import { Metadata, type ServiceError } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { raftProtoDefinition } from '../../../../src/rpc/proto.js';
import { encodeConfiguration } from '../../../../src/service/raft/configuration-codec.js';
import { encodeChunk } from '../../../../src/service/storage/snapshot/chunk.js';
import {
  client,
  directory,
  FORGED_TERM,
  hello,
  logged,
  node,
  raw,
  refusals,
  SERVICE,
  startNode,
  stopNode,
  unharmed,
} from './bad-peer-fixture.js';

beforeEach(startNode);

afterEach(stopNode);

function install(frames: readonly Buffer[]): Promise<ServiceError | null> {
  return new Promise((resolve) => {
    const call = client().makeClientStreamRequest(
      `${SERVICE}InstallSnapshot`,
      raw,
      raw,
      new Metadata(),
      resolve,
    );
    call.on('error', () => undefined);
    for (const frame of frames) call.write(frame);
    call.end();
  });
}
const offerOf = (header: object): Buffer => raftProtoDefinition.OfferSnapshot.requestSerialize({ header });
function offer(bytes: Buffer): Promise<ServiceError | null> {
  return new Promise((resolve) => {
    client().makeUnaryRequest(`${SERVICE}OfferSnapshot`, raw, raw, bytes, resolve);
  });
}
const snapshotFrame = (frame: object): Buffer => raftProtoDefinition.InstallSnapshot.requestSerialize(frame);

describe('a snapshot', () => {
  const configuration = Buffer.alloc(0);
  const header = (overrides: object = {}): Buffer =>
    snapshotFrame({
      header: {
        clusterId: 'c',
        from: 2,
        to: 1,
        term: FORGED_TERM,
        snapshotIndex: 50,
        snapshotTerm: 1,
        configuration,
        ...overrides,
      },
    });

  it.each<[string, readonly Buffer[], string, RegExp]>([
    ['that cannot be decoded', [Buffer.from([0x0a, 0xff])], '0 bad_frame', /not a valid message/],
    ['without a header', [snapshotFrame({ end: {} })], '0 bad_snapshot', /must be the header/],
    [
      'of an index of 2^53',
      [header({ snapshotIndex: '9007199254740992' })],
      '0 bad_snapshot',
      /snapshotIndex is/,
    ],
    [
      'of a term above its sender’s',
      [header({ snapshotTerm: 1_001 })],
      '0 bad_snapshot',
      /snapshot has term 1001/,
    ],
    ['with a configuration that does not decode', [header()], '0 bad_snapshot', /configuration/],
  ])('%s is refused, counted and logged once', async (_what, frames, counted, details) => {
    for (const error of [await install(frames), await install(frames)])
      expect(error?.details).toMatch(details);
    expect(await refusals()).toEqual({ [counted]: 2 });
    expect(logged).toEqual([counted.split(' ')[1]]);
    await unharmed();
  });
});

describe('a snapshot from a connected peer', () => {
  const configuration = Buffer.from(
    encodeConfiguration({
      voters: [{ id: 2, address: '127.0.0.1:9', directoryId: directory(2) }],
      learners: [],
    }),
  );
  const header = (overrides: object = {}): object => ({
    clusterId: 'c',
    from: 2,
    to: 1,
    term: FORGED_TERM,
    snapshotIndex: 5_000,
    snapshotTerm: 1,
    configuration,
    ...overrides,
  });
  const first = (overrides: object = {}): Buffer => snapshotFrame({ header: header(overrides) });
  const data = encodeChunk({ snapshotIndex: 5_000, sequence: 0, content: { kind: 'records', records: [] } });
  const chunk = (overrides: object = {}): Buffer =>
    snapshotFrame({ chunk: { sequence: 1, data, checksum: crc32c(data), ...overrides } });

  beforeEach(async () => {
    const call = client().makeBidiStreamRequest(`${SERVICE}Connect`, raw, raw, new Metadata());
    call.on('error', () => undefined);
    const welcome = Promise.withResolvers<void>();
    call.on('data', () => {
      welcome.resolve();
    });
    call.write(hello());
    await welcome.promise;
  });

  it.each<[string, readonly Buffer[], string, RegExp]>([
    ['from another cluster', [first({ clusterId: 'x' })], '2 cluster_mismatch', /this is cluster 'c'/],
    ['for another member', [first({ to: 3 })], '2 wrong_member', /this is member 1/],
    ['with a changed chunk', [first(), chunk({ checksum: 1 })], '2 checksum', /checksum of chunk 1/],
    ['of a newer version', [first({ protocolVersion: 2 })], '0 protocol_mismatch', /protocol version 2/],
    ['with a gap', [first(), chunk({ sequence: 2 })], '2 checksum', /received chunk 2, expected 1/],
    ['with a second header', [first(), first()], '2 bad_snapshot', /neither chunk nor end/],
    ['that ends early', [first(), chunk()], '2 bad_snapshot', /ended before its end frame/],
    [
      'with fewer chunks than its end frame counts',
      [first(), chunk(), snapshotFrame({ end: { recordCount: 2 } })],
      '2 checksum',
      /received 1 of 2 chunks/,
    ],
    [
      'with a wrong total checksum',
      [first(), chunk(), snapshotFrame({ end: { recordCount: 1, checksum: 7 } })],
      '2 checksum',
      /checksum of the whole/,
    ],
    [
      'with invalid content',
      [first(), chunk({ data: Buffer.from('none'), checksum: crc32c('none') })],
      '2 bad_snapshot',
      /snapshot chunk/,
    ],
  ])('%s is refused, counted and logged once', async (_what, frames, counted, details) => {
    for (const error of [await install(frames), await install(frames)]) {
      expect(error?.details).toMatch(details);
    }
    expect(await refusals()).toEqual({ [counted]: 2 });
    expect(logged).toEqual([counted.split(' ')[1]]);
    expect(node.cluster.appliedIndex()).toBeLessThan(100);
    await unharmed();
  });

  it.each<[string, Buffer, string, RegExp]>([
    ['that cannot be decoded', Buffer.from([0x0a, 0xff]), '0 bad_frame', /not a valid message/],
    ['without a header', Buffer.alloc(0), '0 bad_snapshot', /has no header/],
    [
      'from another cluster',
      offerOf(header({ clusterId: 'x' })),
      '2 cluster_mismatch',
      /this is cluster 'c'/,
    ],
    ['of a newer version', offerOf(header({ protocolVersion: 2 })), '2 protocol_mismatch', /version 2/],
    ['without an index', offerOf(header({ snapshotIndex: 0 })), '2 bad_snapshot', /snapshotIndex is 0/],
  ])('is not even offered: %s', async (_what, bytes, counted, details) => {
    expect((await offer(bytes))?.details).toMatch(details);
    expect((await offer(bytes))?.details).toMatch(details);
    expect(await refusals()).toEqual({ [counted]: 2 });
    expect(logged).toEqual([counted.split(' ')[1]]);
    await unharmed();
  });
});
