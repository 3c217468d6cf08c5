/** When the SDK is loaded, and what it then sends. The file has a process of its own, where nothing else has loaded it. */
import { Server, ServerCredentials } from '@grpc/grpc-js';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { afterEach, expect, it, vi } from 'vitest';
import '../../../../src/service/server/serve.js';
import { startTracing } from '../../../../src/service/server/process/tracing.js';
import { silentLogger, type Logger } from '../../../../src/shared/logger.js';

const OPTIONS = { clusterId: 'logs', memberId: 2, version: '1.2.3', logger: silentLogger };

/** The SDK consists of ES modules, which `require.cache` does not show. */
const resolved = vi.hoisted(() => {
  const urls: string[] = [];
  process.getBuiltinModule('node:module').registerHooks({
    resolve(specifier, context, next) {
      const result = next(specifier, context);
      urls.push(result.url);
      return result;
    },
  });
  return urls;
});

function loadedPackages(): readonly string[] {
  const loaded = resolved.flatMap((path) => /node_modules\/(@opentelemetry\/[^/]+)/.exec(path)?.[1] ?? []);
  return [...new Set(loaded)];
}

afterEach(() => {
  vi.unstubAllEnvs();
  delete process.env['OTEL_EXPORTER_OTLP_ENDPOINT'];
  delete process.env['OTEL_EXPORTER_OTLP_PROTOCOL'];
});

it.each([
  {},
  { OTEL_SERVICE_NAME: 'sexton' },
  { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://collector:4318', OTEL_SDK_DISABLED: 'true' },
  { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://collector:4318', OTEL_TRACES_EXPORTER: 'none' },
])('nothing of the SDK is loaded with %j', async (env) => {
  expect(await startTracing(env, OPTIONS)).toBeUndefined();
  // The metrics library loads the API, which does nothing by itself.
  expect(loadedPackages().filter((name) => name !== '@opentelemetry/api')).toEqual([]);
});

it.each([
  [{ OTEL_TRACES_EXPORTER: 'zipkin' }, 'OTEL_TRACES_EXPORTER must be otlp or none'],
  [
    { OTEL_TRACES_EXPORTER: 'otlp', OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json' },
    'OTEL_EXPORTER_OTLP_PROTOCOL must be http/protobuf or grpc',
  ],
  [
    { OTEL_TRACES_EXPORTER: 'otlp', OTEL_BSP_MAX_EXPORT_BATCH_SIZE: '0' },
    'OpenTelemetry cannot start with these OTEL_* variables',
  ],
])('a wrong variable is reported and does not stop the node: %j', async (env, problem) => {
  const warnings: string[] = [];
  const logger: Logger = { ...silentLogger, warn: (_fields, message) => void warnings.push(message) };
  expect(await startTracing(env, { ...OPTIONS, logger })).toBeUndefined();
  expect(warnings).toEqual([`nothing is traced: ${problem}`]);
});

it.each([
  ['grpc', 'OTEL_EXPORTER_OTLP_HEADERS', 'authorization=Secret%0A'],
  ['grpc', 'OTEL_EXPORTER_OTLP_HEADERS', 'Secret%20name=x'],
  ['grpc', 'OTEL_EXPORTER_OTLP_ENDPOINT', 'http://user:Secret@127.0.0.1:port'],
  ['http/protobuf', 'OTEL_EXPORTER_OTLP_HEADERS', 'Secret%20name=x'],
  ['http/protobuf', 'OTEL_EXPORTER_OTLP_COMPRESSION', 'Secret'],
  ['http/protobuf', 'OTEL_TRACES_SAMPLER', 'Secret'],
])('with %s, a wrong %s gets a warning without its value', async (protocol, name, value) => {
  vi.stubEnv('OTEL_EXPORTER_OTLP_PROTOCOL', protocol);
  // Not the port of the next test: gRPC would share the failed connection, and forget its cause.
  vi.stubEnv('OTEL_EXPORTER_OTLP_ENDPOINT', 'http://127.0.0.1:2');
  vi.stubEnv('OTEL_EXPORTER_OTLP_TIMEOUT', '100');
  vi.stubEnv('OTEL_LOG_LEVEL', 'debug');
  vi.stubEnv(name, value);
  const warn = vi.fn<Logger['warn']>();
  const tracing = await startTracing(process.env, { ...OPTIONS, logger: { ...silentLogger, warn } });
  tracing?.tracer.start('sexton.sweep', {}).end();
  await tracing?.stop();
  expect(warn).toHaveBeenCalled();
  expect(JSON.stringify(warn.mock.calls)).not.toMatch(/secret/i);
});

it.each([
  ['grpc', '10000'],
  ['grpc', '9223372036854775807'],
  ['http/protobuf', '100'],
])(
  'with %s and a timeout of %s, a collector that is down is reported by its code',
  async (protocol, timeout) => {
    vi.stubEnv('OTEL_EXPORTER_OTLP_PROTOCOL', protocol);
    vi.stubEnv('OTEL_EXPORTER_OTLP_ENDPOINT', 'http://127.0.0.1:1');
    vi.stubEnv('OTEL_EXPORTER_OTLP_TIMEOUT', timeout);
    vi.stubEnv('OTEL_TRACES_SAMPLER_ARG', '1.0');
    vi.stubEnv('OTEL_BSP_SCHEDULE_DELAY', '1');
    const warn = vi.fn<Logger['warn']>();
    const tracing = await startTracing(process.env, { ...OPTIONS, logger: { ...silentLogger, warn } });
    tracing?.tracer.start('sexton.sweep', {}).end();
    await vi.waitUntil(() => warn.mock.calls.length > 0, 20_000);
    await tracing?.stop();
    expect(warn.mock.calls[0]?.[0]).toEqual({
      event: 'tracing.failed',
      cause: expect.stringMatching(/^ECONNREFUSED(, code \w+)?$/),
    });
  },
);

/** Returns the requests that a collector gets for these spans, up to the stop. */
async function collected(env: Record<string, string>, spans = 1) {
  const received: { path: string | undefined; headers: IncomingHttpHeaders; body: string }[] = [];
  const collector = createServer((request, response) => {
    void buffer(request).then((body) => {
      received.push({ path: request.url, headers: request.headers, body: body.toString('latin1') });
      response.end();
    });
  });
  await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve));
  // The SDK reads the variables of the process.
  vi.stubEnv('OTEL_EXPORTER_OTLP_ENDPOINT', `http://127.0.0.1:${(collector.address() as AddressInfo).port}`);
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  const warn = vi.fn<Logger['warn']>();
  const tracing = await startTracing(process.env, { ...OPTIONS, logger: { ...silentLogger, warn } });
  for (let span = 0; span < spans; span++)
    tracing?.tracer.start('sexton.purge', { attributes: { 'sexton.stream': 'web' } }).end();
  await tracing?.stop();
  collector.close();
  expect(warn).not.toHaveBeenCalled();
  return received;
}

it('sends spans to the endpoint, also those that are left at the stop, and nothing else', async () => {
  const received = await collected({});
  expect(received).toMatchObject([
    { path: '/v1/traces', headers: { 'content-type': 'application/x-protobuf' } },
  ]);
  for (const text of ['sexton.purge', 'web', 'service.namespace', 'logs', '1.2.3'])
    expect(received[0]?.body).toContain(text);
});

it.each([
  [{}, 1],
  [{ OTEL_TRACES_SAMPLER: 'always_off' }, 0],
  [{ OTEL_TRACES_SAMPLER: 'parentbased_traceidratio', OTEL_TRACES_SAMPLER_ARG: '0' }, 0],
  [{ OTEL_BSP_MAX_EXPORT_BATCH_SIZE: '2' }, 3],
])('with %j, six spans make %i requests', async (env, requests) => {
  expect(await collected(env, 6)).toHaveLength(requests);
});

it('lets variables name the service and add to its resource', async () => {
  const [request] = await collected({
    OTEL_SERVICE_NAME: 'keeper',
    OTEL_RESOURCE_ATTRIBUTES: 'service.namespace=north',
  });
  expect(request?.body).toMatch(/service.name.{4}keeper/s);
  expect(request?.body).toMatch(/service.namespace.{4}north/s);
});

it('sends spans over gRPC if the protocol says so', async () => {
  const received: string[] = [];
  const collector = new Server();
  const path = '/opentelemetry.proto.collector.trace.v1.TraceService/Export';
  const asIs = (bytes: Buffer): Buffer => bytes;
  const method = {
    path,
    requestStream: false,
    responseStream: false,
    requestSerialize: asIs,
    responseSerialize: asIs,
  };
  collector.addService(
    { Export: { ...method, requestDeserialize: asIs, responseDeserialize: asIs } },
    {
      Export: (call: { readonly request: Buffer }, answer: (error: null, response: Buffer) => void) => {
        received.push(call.request.toString('latin1'));
        answer(null, Buffer.alloc(0));
      },
    },
  );
  const port = await new Promise<number>((resolve, reject) =>
    collector.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    ),
  );
  process.env['OTEL_EXPORTER_OTLP_ENDPOINT'] = `http://127.0.0.1:${port}`;
  process.env['OTEL_EXPORTER_OTLP_PROTOCOL'] = 'grpc';
  const tracing = await startTracing(process.env, OPTIONS);
  tracing?.tracer.start('sexton.sweep', {}).end();
  await tracing?.stop();
  collector.forceShutdown();
  expect(received).toEqual([expect.stringContaining('sexton.sweep')]);
});
