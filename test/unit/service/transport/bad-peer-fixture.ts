/**
 * A complete node behind real gRPC, for the tests of a misbehaving peer. Each test starts and stops its own node.
 *
 * Member 1 is the node. It is the only voter and needs no other member. Member 2 is a learner of its
 * configuration, and the misbehaving peer. Members 3 and 4 were removed: ids only grow, and 5 was the last one.
 */
import { Client, credentials, Server, ServerCredentials } from '@grpc/grpc-js';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { NEWEST_LEVEL } from '../../../../src/service/catalog/features.js';
import { resolveNodeOptions } from '../../../../src/service/node/api/options.js';
import { handshakeInfo } from '../../../../src/service/node/membership/bootstrap.js';
import { SextonNode } from '../../../../src/service/node/node.js';
import type { Member, Message } from '../../../../src/service/raft/types.js';
import { createMetrics } from '../../../../src/service/server/metrics.js';
import { systemClock } from '../../../../src/shared/clock.js';
import { SextonError } from '../../../../src/shared/errors.js';
import { silentLogger, type Logger } from '../../../../src/shared/logger.js';
import { systemRandom } from '../../../../src/shared/random.js';
import { openNodeStorage } from '../../../../src/service/storage/directory/open-node-storage.js';
import type { NodeStorage } from '../../../../src/service/storage/node-storage.js';
import { GrpcTransport } from '../../../../src/service/transport/grpc-transport.js';
import type { PeerItem } from '../../../../src/service/transport/transport.js';
import { raftServiceDefinition } from '../../../../src/service/transport/wire/raft-service.js';
import {
  encodeFrame,
  PEER_PROTOCOL_VERSION,
  type PeerHello,
} from '../../../../src/service/transport/wire/raft-wire.js';

export const directory = (id: number): string => String(id % 10).repeat(32);
export const SERVICE = '/sexton.raft.v1.RaftService/';
export const raw = (bytes: Buffer): Buffer => bytes;

let path: string;
let storage: NodeStorage;
export let node: SextonNode;
export let transport: GrpcTransport;
let server: Server;
let address: string;
let metrics: ReturnType<typeof createMetrics>;
export let logged: string[];
const clients: Client[] = [];

export async function startNode(): Promise<void> {
  path = await mkdtemp(join(tmpdir(), 'sexton-bad-peers-'));
  logged = [];
  const logger: Logger = {
    ...silentLogger,
    warn: (fields, message) => {
      if (message.startsWith('refused')) logged.push((fields as { cause: string }).cause);
    },
  };
  storage = await openNodeStorage({
    directory: path,
    journalSegmentBytes: 1024 * 1024,
    clusterId: 'c',
    memberId: 1,
    logger: silentLogger,
  });
  const learner: Member = { id: 2, address: '127.0.0.1:9', directoryId: directory(2) };
  const self: Member = { id: 1, address: '127.0.0.1:8', directoryId: storage.identity.directoryId };
  const known = new Map([
    [1, storage.identity.directoryId],
    [2, directory(2)],
  ]);
  const newest: Member = { id: 5, address: '127.0.0.1:7', directoryId: directory(5) };
  await storage.initialize({ configuration: { voters: [self], learners: [learner, newest] } }, known);
  metrics = createMetrics({ version: 'test', processMetrics: false });
  transport = new GrpcTransport({
    clock: systemClock,
    random: systemRandom,
    logger,
    processEpoch: 1,
    defer: (callback) => setImmediate(callback),
    info: (to) => handshakeInfo(storage, to),
    featureLevel: () => undefined,
    dropped: () => undefined,
    refused: (peer, cause) => {
      metrics.node.peerRefused(peer, cause);
    },
  });
  node = new SextonNode({
    options: resolveNodeOptions({
      clusterId: 'c',
      memberId: 1,
      address: self.address,
      initialMembers: [self],
      tickMs: 10,
      electionTicks: 200,
    }),
    storage,
    transport,
    clock: systemClock,
    random: systemRandom,
    defer: (callback) => setImmediate(callback),
    processEpoch: 1,
    logger,
    metrics: metrics.node,
    version: 'test',
    startService: (_cluster, signal) => ({
      done: new Promise((resolve) => {
        signal.addEventListener('abort', () => {
          resolve();
        });
      }),
    }),
    purgeStatus: () => {
      throw new Error('not asked for');
    },
    objectStoreDescription: 'none',
    directory: path,
    fatal: (error) => {
      throw error;
    },
  });
  server = new Server();
  server.addService(raftServiceDefinition, transport.service);
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) => {
      if (error === null) resolve(bound);
      else reject(error);
    });
  });
  address = `127.0.0.1:${port}`;
  await node.start();
  // The node does not wait for an election timeout: it campaigns as if a leader had transferred leadership to
  // it.
  const campaign = { kind: 'timeoutNow', from: 2, to: 1, term: 1 } as const;
  node.engine?.driver.feed({ kind: 'message', message: campaign });
  while (node.engine?.leadership.isServing !== true) await new Promise((resolve) => setTimeout(resolve, 5));
}

export async function stopNode(): Promise<void> {
  for (const client of clients.splice(0)) client.close();
  await node.stop();
  server.forceShutdown();
  await rm(path, { recursive: true, force: true });
}

export function client(): Client {
  const made = new Client(address, credentials.createInsecure(), { 'grpc.use_local_subchannel_pool': 1 });
  clients.push(made);
  return made;
}

/** The samples of a metric, by their labels. */
export async function refusals(): Promise<Record<string, number>> {
  const found: Record<string, number> = {};
  for (const line of (await metrics.render()).split('\n')) {
    const sample = /^sexton_peer_refusals_total\{peer="(\d+)",cause="(\w+)"\} (\d+)$/.exec(line);
    if (sample !== null) found[`${sample[1]} ${sample[2]}`] = Number(sample[3]);
  }
  return found;
}

/**
 * The node leads and commits, and accepted no term that the peer invented. (On a busy machine it may have
 * started one new term itself.)
 */
export async function unharmed(): Promise<void> {
  const name = `s${Math.floor(Math.random() * 1e9)}`;
  const commit = () =>
    node.streams.propose(
      { kind: 'createStream', tenant: '', name, prefix: undefined, labels: [] },
      { requestId: undefined, deadlineMs: 2_000, signal: new AbortController().signal },
    );
  for (let tries = 1; ; tries++) {
    const refusal = await commit().then(
      () => undefined,
      (error: unknown) => error as Error,
    );
    if (refusal === undefined) break;
    // Any error except a refusal is a fault of the node, and so is a refusal that does not go away.
    if (!(refusal instanceof SextonError) || tries === COMMIT_TRIES_MAX) throw refusal;
    // The previous attempt had an unknown outcome, and was committed.
    if (refusal.reason === 'STREAM_EXISTS') break;
    expect(['NO_LEADER', 'NOT_LEADER', 'OUTCOME_UNKNOWN']).toContain(refusal.reason);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  expect(node.engine?.core.term).toBeLessThan(FORGED_TERM);
}

/** At least 20 ms each. A busy machine may cost the node an election. */
const COMMIT_TRIES_MAX = 50;

/** The values that snapshots from the peer claim. */
export const FORGED_TERM = 1_000;

export const hello = (overrides: Partial<PeerHello> = {}): Buffer =>
  encodeFrame({
    kind: 'hello',
    hello: {
      protocolVersion: PEER_PROTOCOL_VERSION,
      clusterId: 'c',
      from: 2,
      to: 1,
      directoryId: directory(2),
      bootId: 7,
      address: 'peer-2:7401',
      featureLevelMax: NEWEST_LEVEL,
      ...overrides,
    },
  });

export const message = (body: Message): PeerItem => ({ kind: 'message', message: body });
