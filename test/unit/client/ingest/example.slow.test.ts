/** Runs the core of the example ingest node against a node. */
import { readFileSync } from 'node:fs';
import * as timers from 'node:timers/promises';
import { compileFunction } from 'node:vm';
import { transformSync } from 'esbuild';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import * as library from '../../../../src/client/index.js';
import { GrpcTransport } from '../../../../src/client/transport/grpc-transport.js';
import { openCredentials } from '../../../../src/client/transport/credentials.js';
import { createGrpcServer, type GrpcServer } from '../../../../src/service/server/grpc/grpc-server.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { NO_ROLLBACKS } from '../../../support/no-rollbacks.js';
import { NodeCluster } from '../../../support/node-cluster.js';

const QUOTED = /^```ts quoted\n(.*?)^```$/ms.exec(readFileSync('docs/client.md', 'utf8'))![1]!;
/** The quoted function without a spool. */
const PROGRAM = `import { S3Client } from '@aws-sdk/client-s3';
import { SextonClient } from 'sexton-client';
const client = new SextonClient();
const INGEST_SPOOL = '', INGEST_NODE_ID = 'n1';
const join = () => {}, rm = join, discard = join, isTooOld = join, console = { log: join };
const s3 = undefined;
const copyToDirectory = (path, key) => new S3Client().send({ Key: key.replace('n1.', '') });
async function ingest(files) {
  ${QUOTED}
  const session = await client.openIngestSession({ nodeId: 'n1' });
  for await (const { stream, name } of files) await ingest(client, session, stream, name);
  await session.close();
  client.close();
}`;

let nodes: NodeCluster;
let server: GrpcServer;
let endpoints: string;

beforeAll(async () => {
  nodes = await NodeCluster.start(1);
  const metrics = { requestFinished: () => undefined };
  server = createGrpcServer({ node: nodes.node(1), logger: silentLogger, history: NO_ROLLBACKS, metrics });
  endpoints = `127.0.0.1:${await server.listen('127.0.0.1:0')}`;
});

afterAll(async () => {
  await server.stop(0);
  await nodes.stop();
});

/** Each message of a watch arrives after the answer to the call that caused it, as from a follower. */
class LateWatches extends GrpcTransport {
  override async *watchStreams(...call: Parameters<GrpcTransport['watchStreams']>) {
    for await (const message of super.watchStreams(...call)) yield await timers.setTimeout(50, message);
  }
}

/** The program gets a client of the test's node. Its bucket is `stored`. */
function load(stored: string[]) {
  const s3 = {
    PutObjectCommand: Object,
    S3Client: class {
      send = async ({ Key }: { readonly Key: string }) => stored.push(Key);
    },
  };
  class SextonClient extends library.SextonClient {
    constructor() {
      const credentials = openCredentials({}, silentLogger);
      super({ endpoints, transport: new LateWatches(undefined, credentials, undefined) });
    }
  }
  const modules: Record<string, unknown> = {
    '@aws-sdk/client-s3': s3,
    'sexton-client': { ...library, SextonClient },
  };
  const { code } = transformSync(PROGRAM, { loader: 'ts', format: 'cjs' });
  const start = compileFunction(`${code}; return { client, ingest };`, ['require']) as (require: unknown) => {
    readonly client: library.SextonClient;
    readonly ingest: (files: AsyncIterable<object>) => Promise<void>;
  };
  return start((name: string) => modules[name]);
}

it('the manual quotes the example as it is', () => {
  expect(readFileSync('docs/example/ingest-node.ts', 'utf8')).toContain(QUOTED);
});

it.each([
  ['own', 'itself'],
  ['other', 'another process'],
])('%s: the program stores the first file after a change by %s', async (name, changer) => {
  const stored: string[] = [];
  const expected: string[] = [];
  const program = load(stored);
  const client = changer === 'itself' ? program.client : new library.SextonClient({ endpoints });
  onTestFinished(() => client.close());
  const fileFor = (stream: library.Stream, file: string) => {
    expected.push(`${stream.prefix}${file}`);
    return { stream: stream.name, name: file, body: Uint8Array.of(1) };
  };
  async function* files() {
    yield fileFor(await client.createStream({ name }), 'created');
    await client.deleteStream({ name });
    yield fileFor(await client.undeleteStream({ name }), 'undeleted');
    await client.deleteStream({ name });
    yield fileFor(await client.createStream({ name }), 'created-again');
    for await (const result of client.mutateStreams([{ kind: 'create', name: `${name}-2` }]))
      yield fileFor((result as { stream: library.Stream }).stream, 'pipelined');
    yield { stream: 'never-created', name: 'discarded', body: Uint8Array.of(1) };
  }
  await program.ingest(files());
  expect(stored).toEqual(expected);
});
