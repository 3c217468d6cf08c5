import { crc32c } from 'node:zlib';
import { credentials, Metadata, Server, ServerCredentials, type ServiceError } from '@grpc/grpc-js';
import { afterEach, describe, expect, it } from 'vitest';
import { NEWEST_LEVEL } from '../../../../src/service/catalog/features.js';
import type { FeatureLevel } from '../../../../src/service/catalog/cluster/feature-level.js';
import { unreachableText } from '../../../../src/service/node/status/unreachable-text.js';
import type { Member, Message } from '../../../../src/service/raft/types.js';
import { systemClock, type Clock } from '../../../../src/shared/clock.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { systemRandom } from '../../../../src/shared/random.js';
import type { SnapshotProgress, SnapshotSource } from '../../../../src/service/storage/node-storage.js';
import { GrpcTransport } from '../../../../src/service/transport/grpc-transport.js';
import type {
  HandshakeInfo,
  IncomingSnapshot,
  PeerItem,
  SnapshotOfferAnswer,
} from '../../../../src/service/transport/transport.js';
import { RaftClient, raftServiceDefinition } from '../../../../src/service/transport/wire/raft-service.js';
import { PEER_PROTOCOL_VERSION, type PeerFrame } from '../../../../src/service/transport/wire/raft-wire.js';
import { VirtualClock } from '../../../support/clocks.js';

const directory = (id: number): string => String(id).repeat(32).slice(0, 32);

class Peer {
  readonly id: number;
  readonly transport: GrpcTransport;
  readonly received: { readonly from: number; readonly item: PeerItem }[] = [];
  readonly unreachable: number[] = [];
  readonly refused: string[] = [];
  readonly offers: number[] = [];
  /** The number of chunks after which each snapshot stream began. */
  readonly begun: number[] = [];
  chunksPerStream = Infinity;
  declines: SnapshotOfferAnswer | undefined;
  /** The progress for the next snapshot that is offered. */
  held: SnapshotProgress = { chunks: 0, checksum: 0 };
  readonly snapshots: { readonly snapshot: IncomingSnapshot; readonly bytes: string }[] = [];
  featureLevel: FeatureLevel | undefined;
  onReceive: () => void = () => undefined;
  #server = new Server();
  port = 0;

  constructor(id: number, clock: Clock = systemClock) {
    this.id = id;
    this.transport = new GrpcTransport({
      clock,
      random: systemRandom,
      logger: silentLogger,
      processEpoch: id,
      defer: (callback) => setImmediate(callback),
      info: (to) => this.info(to),
      featureLevel: () => this.featureLevel,
      dropped: () => undefined,
      refused: (peer, cause) => this.refused.push(`${peer} ${cause}`),
    });
    this.transport.start({
      handshake: (request) => Promise.resolve(this.#judge(request)),
      receive: (from, item) => {
        this.received.push({ from, item });
        this.onReceive();
      },
      peerUnreachable: (member) => {
        this.unreachable.push(member);
        this.onReceive();
      },
      offerSnapshot: (offer) => {
        this.offers.push(offer.header.meta.index);
        return Promise.resolve(this.declines ?? { kind: 'wanted', held: this.held });
      },
      receiveSnapshot: async (snapshot) => {
        const parts: Uint8Array[] = [];
        this.begun.push(snapshot.after?.chunks ?? 0);
        for await (const chunk of snapshot.chunks) {
          parts.push(chunk);
          this.held = { chunks: this.held.chunks + 1, checksum: crc32c(chunk, this.held.checksum) };
          if (parts.length === this.chunksPerStream) throw new Error('enough for now');
        }
        this.snapshots.push({ snapshot, bytes: Buffer.concat(parts).toString() });
        return { term: snapshot.term, matchIndex: snapshot.header.meta.index };
      },
    });
  }

  info(to: number): HandshakeInfo {
    const knownDirectories = new Map([1, 2, 3].map((id) => [id, directory(id)]));
    return {
      clusterId: 'c',
      from: this.id,
      to,
      directoryId: directory(this.id),
      initialized: true,
      knownDirectories,
      featureLevelMax: NEWEST_LEVEL,
    };
  }

  #judge(
    request: HandshakeInfo,
  ): ReturnType<Peer['info']> | { refusal: 'CLUSTER_MISMATCH' | 'DIRECTORY_MISMATCH'; message: string } {
    if (request.clusterId !== 'c') return { refusal: 'CLUSTER_MISMATCH', message: 'another cluster' };
    if (request.directoryId !== directory(request.from))
      return { refusal: 'DIRECTORY_MISMATCH', message: 'wiped' };
    return this.info(request.from);
  }

  async listen(port = 0): Promise<void> {
    this.#server = new Server();
    this.#server.addService(raftServiceDefinition, this.transport.service);
    this.port = await new Promise<number>((resolve, reject) => {
      this.#server.bindAsync(`127.0.0.1:${port}`, ServerCredentials.createInsecure(), (error, bound) => {
        if (error === null) resolve(bound);
        else reject(error);
      });
    });
  }

  stopListening(): void {
    this.#server.forceShutdown();
  }

  get member(): Member {
    return { id: this.id, address: `127.0.0.1:${this.port}`, directoryId: directory(this.id) };
  }

  until(condition: () => boolean): Promise<void> {
    if (condition()) return Promise.resolve();
    const done = Promise.withResolvers<void>();
    this.onReceive = () => {
      if (condition()) done.resolve();
    };
    return done.promise;
  }

  async close(): Promise<void> {
    await this.transport.close();
    this.#server.forceShutdown();
  }
}

const open: Peer[] = [];
async function peers(clock: Clock = systemClock): Promise<[Peer, Peer]> {
  const pair: [Peer, Peer] = [new Peer(1, clock), new Peer(2)];
  open.push(...pair);
  await Promise.all(pair.map((peer) => peer.listen()));
  return pair;
}
afterEach(async () => {
  await Promise.all(open.splice(0).map((peer) => peer.close()));
});

const vote = (from: number, to: number, term = 1): Message => ({
  kind: 'voteResponse',
  from,
  to,
  term,
  granted: true,
});

async function connected(a: Peer, b: Peer): Promise<void> {
  a.transport.setPeers([a.member, b.member]);
  while (!a.transport.isConnected(b.id)) await new Promise((resolve) => setImmediate(resolve));
}

/** Talks to `to` without a transport, and returns the status that ends the call. */
function converse(to: Peer, frames: readonly PeerFrame[]): Promise<ServiceError> {
  const client = new RaftClient(to.member.address, credentials.createInsecure());
  const call = client.Connect(new Metadata());
  const ended = Promise.withResolvers<ServiceError>();
  call.on('data', () => {
    for (const frame of frames.slice(1)) call.write(frame);
  });
  call.on('error', (error: ServiceError) => {
    client.close();
    ended.resolve(error);
  });
  const [first] = frames;
  if (first !== undefined) call.write(first);
  return ended.promise;
}

const hello = (
  from: number,
  to: number,
  overrides: Partial<{ clusterId: string; directoryId: string; protocolVersion: number }> = {},
): PeerFrame => ({
  kind: 'hello',
  hello: {
    protocolVersion: PEER_PROTOCOL_VERSION,
    clusterId: 'c',
    from,
    to,
    directoryId: directory(from),
    bootId: 9,
    address: `peer-${from}:7401`,
    featureLevelMax: undefined,
    ...overrides,
  },
});

describe('the alarm about a member that stays away', () => {
  const alarmOf = (leader: Peer, away: Peer) => () =>
    unreachableText(away.member, 'silent', leader.transport);
  const PATIENCE = { timeout: 20_000 };

  it('names a closed port, and no cause once the member is back', async () => {
    const [a, b] = await peers();
    b.stopListening();
    a.transport.setPeers([a.member, b.member]);
    await expect.poll(alarmOf(a, b), PATIENCE).toMatch(/is unreachable \(connect ECONNREFUSED.*\): start it/);
    await b.listen(b.port);
    await connected(a, b);
    expect(alarmOf(a, b)()).toContain('is unreachable: start it');
  });

  it.each([
    ['another cluster id', { clusterId: 'other' }, 'another cluster'],
    ['a wiped disk', { directoryId: directory(9) }, 'wiped'],
    ['another protocol', { protocolVersion: 99 }, 'the peer uses protocol version 99'],
  ])('names the refusal of a node with %s, which has exited since', async (_, fields, cause) => {
    const [a, b] = await peers();
    b.stopListening();
    a.transport.setPeers([a.member, b.member]);
    await converse(a, [hello(2, 1, fields)]);
    await expect.poll(alarmOf(a, b), PATIENCE).toContain(`its last handshake has failed (${cause}`);
  });

  it('does not name the refusal of another node that has used its id while it was connected', async () => {
    const [a, b] = await peers();
    await connected(a, b);
    await converse(a, [hello(2, 1, { clusterId: 'other' })]);
    b.stopListening();
    await expect.poll(alarmOf(a, b), PATIENCE).toMatch(/\(connect ECONNREFUSED[^)]*\): start it/);
  });
});

describe('GrpcTransport', () => {
  it('delivers messages in order when the peer has proved its identity', async () => {
    const [a, b] = await peers();
    await connected(a, b);
    for (let term = 1; term <= 100; term++)
      a.transport.send(2, { kind: 'message', message: vote(1, 2, term) });
    await b.until(() => b.received.length === 100);
    expect(b.received.map(({ item }) => (item.kind === 'message' ? item.message.term : 0))).toEqual(
      Array.from({ length: 100 }, (_, at) => at + 1),
    );
    expect(b.received.every(({ from }) => from === 1)).toBe(true);
  });

  it('reports a peer as unreachable when its connection breaks and its port is closed, and connects to it again later', async () => {
    const [a, b] = await peers();
    await connected(a, b);
    b.stopListening();
    await a.until(() => a.unreachable.length > 0);
    expect(a.unreachable).toEqual([2]);
    await b.listen(b.port);
    while (!a.transport.isConnected(2)) await new Promise((resolve) => setTimeout(resolve, 5));
    a.transport.send(2, { kind: 'message', message: vote(1, 2) });
    await b.until(() => b.received.length === 1);
  });

  it('connects to a peer that has restarted as soon as that peer connects here, without waiting for the back-off', async () => {
    // This clock does not advance: no timer of the first peer ever fires.
    const [a, b] = await peers(new VirtualClock());
    await connected(a, b);
    b.stopListening();
    await a.until(() => a.unreachable.length > 0);
    await b.listen(b.port);
    await connected(b, a);
    await expect.poll(() => a.transport.isConnected(2)).toBe(true);
  });

  it('answers a handshake, or gives the reason for a refusal', async () => {
    const [a, b] = await peers();
    expect(await a.transport.handshake(b.member, a.info(2))).toMatchObject({
      kind: 'answered',
      info: { from: 2, initialized: true },
    });
    expect(await a.transport.handshake(b.member, { ...a.info(2), clusterId: 'other' })).toMatchObject({
      kind: 'refused',
      refusal: 'CLUSTER_MISMATCH',
    });
    b.stopListening();
    expect(await a.transport.handshake(b.member, a.info(2))).toMatchObject({ kind: 'unreachable' });
  });

  it('sends nothing to a peer whose program does not know the feature level of the cluster', async () => {
    const [a, b] = await peers();
    a.featureLevel = { level: NEWEST_LEVEL + 1, programVersion: '99.0.0' };
    a.transport.setPeers([a.member, b.member]);
    while (a.refused.length === 0) await new Promise((resolve) => setImmediate(resolve));
    expect([a.refused[0], a.transport.isConnected(2)]).toEqual(['2 program_too_old', false]);
  });

  it.each([
    ['another cluster', hello(1, 2, { clusterId: 'other' }), /another cluster/],
    ['a wiped disk (S6)', hello(1, 2, { directoryId: 'f'.repeat(32) }), /wiped/],
    ['a future protocol', hello(1, 2, { protocolVersion: 99 }), /protocol version 99/],
    ['a batch before Hello', { kind: 'batch', items: [] } as const, /first frame must be Hello/],
  ])('refuses %s before it believes a message', async (_what, frame, message) => {
    const [, b] = await peers();
    expect((await converse(b, [frame])).details).toMatch(message);
    expect(b.received).toEqual([]);
  });

  it('refuses messages in the name of another member', async () => {
    const [, b] = await peers();
    const forged: PeerFrame = { kind: 'batch', items: [{ kind: 'message', message: vote(3, 2) }] };
    expect((await converse(b, [hello(1, 2), forged])).details).toMatch(
      /from 3 to 2 on the connection from 1/,
    );
    expect(b.received).toEqual([]);
  });

  it('streams a snapshot, and closes its source', async () => {
    const [a, b] = await peers();
    await connected(a, b);
    let closed = 0;
    const source: SnapshotSource = {
      header: {
        meta: { index: 7, term: 2, configuration: { voters: [a.member, b.member], learners: [] } },
        chain: 99,
      },
      approximateSizeBytes: 10,
      canResume: () => false,
      async *chunks() {
        for (let at = 0; at < 200; at++)
          yield await Promise.resolve(Buffer.from(`${at},`.padEnd(50_000, '.')));
      },
      close: () => {
        closed++;
        return Promise.resolve();
      },
    };
    await connected(b, a);
    const outcome = await a.transport.sendSnapshot(2, 3, source, new AbortController().signal);
    expect(outcome).toEqual({ kind: 'installed', matchIndex: 7 });
    expect(closed).toBe(1);
    const [received] = b.snapshots;
    expect(received?.bytes.length).toBe(200 * 50_000);
    expect(received?.snapshot).toMatchObject({
      from: 1,
      term: 3,
      header: { chain: 99, meta: { index: 7, term: 2 } },
    });
  });

  /** Ten chunks, the same ones each time. */
  const resumable = (a: Peer, b: Peer): SnapshotSource => {
    const chunks = Array.from({ length: 10 }, (_, at) => Buffer.from(`${at},`.padEnd(30_000, '.')));
    const checksumOf = (count: number): number =>
      chunks.slice(0, count).reduce((checksum, chunk) => crc32c(chunk, checksum), 0);
    return {
      header: {
        meta: { index: 7, term: 2, configuration: { voters: [a.member, b.member], learners: [] } },
        chain: 99,
      },
      approximateSizeBytes: 10,
      canResume: (after) => checksumOf(after.chunks) === after.checksum,
      async *chunks(after) {
        for (const chunk of chunks.slice(after?.chunks ?? 0)) yield await Promise.resolve(chunk);
      },
      close: () => Promise.resolve(),
    };
  };

  it('sends only the part of a snapshot that the receiver does not have, wherever the stream broke', async () => {
    const [a, b] = await peers();
    await connected(a, b);
    await connected(b, a);
    const source = resumable(a, b);
    const send = () => a.transport.sendSnapshot(2, 3, source, new AbortController().signal);
    b.chunksPerStream = 1;
    for (let at = 0; at < 10; at++) {
      expect(await send()).toMatchObject({ kind: 'failed', message: 'enough for now' });
    }
    // Only the end frame is left. Its checksum covers all ten chunks.
    expect(await send()).toEqual({ kind: 'installed', matchIndex: 7 });
    expect(b.begun).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
    expect(b.offers).toHaveLength(11);
    expect(b.refused).toEqual([]);
  });

  it('begins with the first chunk if the receiver has part of another snapshot', async () => {
    const [a, b] = await peers();
    await connected(a, b);
    await connected(b, a);
    b.held = { chunks: 3, checksum: 12345 };
    const { signal } = new AbortController();
    expect(await a.transport.sendSnapshot(2, 3, resumable(a, b), signal)).toMatchObject({
      kind: 'installed',
    });
    expect(b.begun).toEqual([0]);
  });

  it('sends nothing to a peer that needs nothing, or that is in a later term', async () => {
    const [a, b] = await peers();
    await connected(a, b);
    await connected(b, a);
    const { signal } = new AbortController();
    b.declines = { kind: 'notWanted', term: 3, matchIndex: 20 };
    expect(await a.transport.sendSnapshot(2, 3, resumable(a, b), signal)).toEqual({
      kind: 'installed',
      matchIndex: 20,
    });
    b.declines = { kind: 'notWanted', term: 4, matchIndex: 0 };
    expect(await a.transport.sendSnapshot(2, 3, resumable(a, b), signal)).toMatchObject({ kind: 'failed' });
    expect(b.begun).toEqual([]);
  });

  it('fails if the source of a snapshot breaks, and the receiver uses no part of it', async () => {
    const [a, b] = await peers();
    await connected(a, b);
    const source: SnapshotSource = {
      header: { meta: { index: 7, term: 2, configuration: { voters: [a.member], learners: [] } }, chain: 0 },
      approximateSizeBytes: 10,
      canResume: () => false,
      async *chunks() {
        yield await Promise.resolve(Buffer.from('some'));
        throw new Error('EIO');
      },
      close: () => Promise.resolve(),
    };
    await expect(a.transport.sendSnapshot(2, 3, source, new AbortController().signal)).rejects.toThrow('EIO');
    expect(b.snapshots).toEqual([]);
  });
});

describe('the announcement of a commit', () => {
  const commit: PeerItem = {
    kind: 'message',
    message: {
      kind: 'appendRequest',
      from: 1,
      to: 2,
      term: 1,
      prevLogIndex: 5,
      prevLogTerm: 1,
      entries: [],
      commitIndex: 5,
    },
  };

  it('leaves with the next item, or alone after a moment', async () => {
    const clock = new VirtualClock();
    const [a, b] = await peers(clock);
    await connected(a, b);
    const next: PeerItem = { kind: 'message', message: vote(1, 2) };
    a.transport.send(2, commit);
    expect(clock.pendingTimers).toBe(1);
    a.transport.send(2, next);
    await b.until(() => b.received.length === 2);
    expect(clock.pendingTimers).toBe(0);
    a.transport.send(2, commit);
    clock.advanceSync(5);
    await b.until(() => b.received.length === 3);
    expect(b.received.map(({ item }) => item)).toEqual([commit, next, commit]);
  });

  it('does not wait if the peer has forwarded a proposal', async () => {
    const [a, b] = await peers(new VirtualClock());
    await Promise.all([connected(a, b), connected(b, a)]);
    b.transport.send(1, {
      kind: 'proposal',
      proposal: { sequence: 1, processEpoch: 2, command: Uint8Array.of(1) },
    });
    await a.until(() => a.received.length === 1);
    a.transport.send(2, commit);
    await b.until(() => b.received.length === 1);
    expect(b.received[0]?.item).toEqual(commit);
  });
});
