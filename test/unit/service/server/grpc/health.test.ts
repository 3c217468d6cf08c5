/**
 * Health and reflection over real gRPC, with a clock that does not advance: SERVING only when a read
 * succeeds.
 */
import {
  type ClientReadableStream,
  credentials,
  loadPackageDefinition,
  type ServiceError,
  status,
} from '@grpc/grpc-js';
import { protoPath, service as healthService } from 'grpc-health-check';
import { loadSync, type MessageTypeDefinition } from '@grpc/proto-loader';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:http2';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { SextonError } from '../../../../../src/shared/errors.js';
import { packagePath } from '../../../../../src/shared/package-path.js';
import { checkoutFiles } from '../../../../support/checkout-files.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { FakeNode } from '../../../../support/fake-node/node.js';
import { type GrpcFixture, startGrpc } from '../../../../support/grpc-fixture.js';
import { askReflection } from '../../../../support/reflection.js';

interface HealthResponse {
  readonly status: string;
}
interface Message {
  readonly name: string;
  readonly field?: { name: string; number: number }[];
  readonly nestedType?: Message[];
}
interface HealthClient {
  check(
    request: { service: string },
    callback: (error: ServiceError | null, response: HealthResponse) => void,
  ): void;
  watch(request: { service: string }): ClientReadableStream<HealthResponse>;
  close(): void;
}

let node: FakeNode;
let clock: VirtualClock;
let grpc: GrpcFixture;
let client: HealthClient;

beforeEach(async () => {
  node = new FakeNode();
  clock = new VirtualClock();
  grpc = await startGrpc(node, { clock, limits: { healthIntervalMs: 2_000 } });
  const loaded = loadPackageDefinition({ health: healthService }) as unknown as {
    health: new (address: string, creds: unknown) => HealthClient;
  };
  client = new loaded.health(grpc.address, credentials.createInsecure());
});
afterEach(async () => {
  client.close();
  const closed = grpc.close();
  clock.advanceSync(60_000);
  await closed;
});

function check(service: string): Promise<string> {
  return new Promise((resolve, reject) => {
    client.check({ service }, (error, response) => {
      if (error === null) resolve(response.status);
      else reject(error);
    });
  });
}

async function until(service: string, expected: string): Promise<void> {
  while ((await check(service)) !== expected) await new Promise(setImmediate);
}

describe('health', () => {
  it('knows its own services and no others', async () => {
    expect(protoPath).toContain('health.proto');
    await until('readiness', 'SERVING');
    for (const service of ['', 'sexton.v1.StreamService', 'leader'])
      expect(await check(service)).toBe('SERVING');
    await expect(check('nonsense')).rejects.toMatchObject({ code: status.NOT_FOUND });
  });

  it('of a removed member: each connection ends, but a new one only after a pause', async () => {
    const watching = async () => {
      const session = connect(`http://${grpc.address}`);
      onTestFinished(() => session.destroy());
      const goaway = once(session, 'goaway');
      const headers = {
        ':method': 'POST',
        ':path': '/grpc.health.v1.Health/Watch',
        'content-type': 'application/grpc',
      };
      // The frame of an empty message.
      await once(session.request(headers).end(Buffer.alloc(5)), 'response');
      // A GOAWAY precedes the answer to a later ping.
      const isOpen = () =>
        Promise.race([goaway.then(() => false), new Promise((resolve) => session.ping(() => resolve(true)))]);
      return { goaway, isOpen };
    };
    const before = await watching();
    clock.advanceSync(3_000);
    expect(await before.isOpen()).toBe(true);
    vi.spyOn(node.cluster, 'isRemoved').mockReturnValue(true);
    for (const listener of node.leaderListeners) listener();
    await before.goaway;
    const after = await watching();
    clock.advanceSync(1_000);
    expect(await after.isOpen()).toBe(true);
    clock.advanceSync(1_000);
    await after.goaway;
  });

  it('is not ready while reads hang, although everything else looks healthy', async () => {
    await until('readiness', 'SERVING');
    node.readsHang = true;
    clock.advanceSync(2000);
    await new Promise(setImmediate);
    // The probe has started and waits. Its own timeout ends it.
    clock.advanceSync(2000);
    await until('readiness', 'NOT_SERVING');
    expect(await check('sexton.v1.StreamService')).toBe('NOT_SERVING');
    expect(await check('')).toBe('SERVING');
    node.readsHang = false;
    clock.advanceSync(2000);
    await until('readiness', 'SERVING');
  });

  it('is not ready without a leader, and notices a new leader before the next interval', async () => {
    await until('readiness', 'SERVING');
    node.readsFail = new SextonError('NO_LEADER', 'none');
    node.setLeader(undefined);
    await until('readiness', 'NOT_SERVING');
    expect(await check('leader')).toBe('NOT_SERVING');
    node.readsFail = undefined;
    node.setLeader({ id: 2, address: '127.0.0.1:7402' });
    await until('readiness', 'SERVING');
    expect(await check('leader')).toBe('NOT_SERVING');
  });

  it('sends only changes to watchers', async () => {
    await until('readiness', 'SERVING');
    const seen: string[] = [];
    const call = client.watch({ service: 'leader' });
    call.on('error', () => undefined);
    call.on('data', (response: HealthResponse) => seen.push(response.status));
    while (seen.length < 1) await new Promise(setImmediate);
    node.setLeader({ id: 2, address: '127.0.0.1:7402' });
    node.setLeader({ id: 3, address: '127.0.0.1:7403' });
    node.setLeader({ id: 1, address: '127.0.0.1:7401' });
    while (seen.length < 3) await new Promise(setImmediate);
    expect(seen).toEqual(['SERVING', 'NOT_SERVING', 'SERVING']);
    call.cancel();
  });

  it('reports NOT_SERVING before the server stops', async () => {
    await until('readiness', 'SERVING');
    const seen: string[] = [];
    const call = client.watch({ service: '' });
    const ended = new Promise((resolve) => call.on('error', resolve));
    call.on('data', (response: HealthResponse) => seen.push(response.status));
    while (seen.length < 1) await new Promise(setImmediate);
    const stopped = grpc.server.stop(100);
    while (seen.length < 2) await new Promise(setImmediate);
    expect(seen).toEqual(['SERVING', 'NOT_SERVING']);
    clock.advanceSync(100);
    await ended;
    await stopped;
  });
});

describe('reflection', () => {
  it.each(['v1', 'v1alpha'])('%s lists the services and has their files', async (version) => {
    const symbols = [
      'sexton.v1.StreamService',
      'sexton.v1.Alarm',
      'google.rpc.BadRequest',
      'grpc.health.v1.Health',
    ];
    const [list, ...files] = await askReflection(grpc.address, version, [
      { listServices: '*' },
      ...symbols.map((symbol) => ({ fileContainingSymbol: symbol })),
    ]);
    expect(list?.listServicesResponse?.service.map(({ name }) => name).sort()).toEqual([
      'grpc.health.v1.Health',
      'sexton.raft.v1.RaftService',
      'sexton.v1.ClusterService',
      'sexton.v1.IngestService',
      'sexton.v1.StorageService',
      'sexton.v1.StreamService',
    ]);
    for (const [at, symbol] of symbols.entries())
      expect(files[at]?.fileDescriptorResponse?.fileDescriptorProto.length, symbol).toBeGreaterThan(0);
  });

  it('sends files that other protobuf libraries accept: with imports, and with the names of the proto files', async () => {
    const [answer] = await askReflection(grpc.address, 'v1', [{ fileContainingSymbol: 'sexton.v1.Stream' }]);
    const codec = loadSync('google/protobuf/descriptor.proto')[
      'google.protobuf.FileDescriptorProto'
    ] as MessageTypeDefinition<object, { name: string; dependency: string[]; messageType: Message[] }>;
    const [own, ...others] = answer!.fileDescriptorResponse!.fileDescriptorProto.map(codec.deserialize);
    expect(own!.dependency.sort()).toEqual(others.map(({ name }) => name).sort());
    const folder = packagePath('proto/sexton/v1');
    const sources = checkoutFiles(folder)
      .map((name) => readFileSync(join(folder, name), 'utf8'))
      .join('');
    const fields = own!.messageType.flatMap((message) => message.field ?? []);
    expect(fields.filter(({ name, number }) => !sources.includes(` ${name} = ${number}`))).toEqual([]);
    const stream = own!.messageType.find(({ name }) => name === 'Stream');
    expect(stream!.nestedType).toMatchObject([{ name: 'LabelsEntry' }]);
    expect(stream!.field).toContainEqual(
      expect.objectContaining({ name: 'labels', typeName: 'LabelsEntry' }),
    );
  });
});
