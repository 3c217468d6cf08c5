/**
 * Exports spans when the environment asks for it, with the usual variables of OpenTelemetry: `OTEL_EXPORTER_OTLP_ENDPOINT` or
 * `OTEL_TRACES_EXPORTER=otlp` switches it on, `OTEL_SDK_DISABLED=true` or `OTEL_TRACES_EXPORTER=none` off. The SDK reads the rest
 * itself: service name, resource, sampler, headers, certificates, timeouts, batches.
 *
 * The SDK is a dependency, and not something that an operator adds with `--import`, because who sets these variables on a
 * container expects spans, and cannot install a package in it. It is loaded only here and only then: without the variables,
 * a node neither loads it nor does anything for it in a call. An operator who does load an SDK with `--import` keeps it, and gets
 * Sexton's spans there.
 *
 * A wrong variable does not stop the node. Such variables are often set for a whole machine, and no purge or write depends on them.
 * A warning never has the value of a variable, because headers and endpoints can contain credentials.
 */
import { getSystemErrorMap } from 'node:util';
import type { NodeSDKConfiguration } from '@opentelemetry/sdk-node';
import type { SpanExporter } from '@opentelemetry/sdk-trace';
import { systemClock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import type { Logger } from '../../../shared/logger.js';
import { withTimeLimit } from '../../../shared/time-limit.js';
import { Tracer } from '../../../shared/tracing.js';

export interface Tracing {
  readonly tracer: Tracer;
  /** Sends the spans that are left, for at most two seconds. */
  stop(): Promise<void>;
}

export interface TracingOptions {
  readonly clusterId: string;
  readonly memberId: number;
  readonly version: string;
  readonly logger: Logger;
}

const STOP_MS = 2_000;
/** The longest timer of Node. For a much longer deadline, grpc-js throws where nothing can catch it. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

/** What the exporters can send. The first one is OpenTelemetry's default. */
const EXPORTERS: Readonly<Record<string, (config: { timeoutMillis?: number }) => Promise<SpanExporter>>> = {
  'http/protobuf': async (config) => {
    const { OTLPTraceExporter } = await import('@opentelemetry/exporter-trace-otlp-proto');
    return new OTLPTraceExporter(config);
  },
  grpc: async (config) => {
    const { OTLPTraceExporter } = await import('@opentelemetry/exporter-trace-otlp-grpc');
    return new OTLPTraceExporter(config);
  },
};

/** Undefined: tracing is off. `env` decides about that; the SDK reads its own variables from the process. */
export async function startTracing(
  env: NodeJS.ProcessEnv,
  options: TracingOptions,
): Promise<Tracing | undefined> {
  if (!isWanted(env)) return undefined;
  try {
    return await startSdk(env, options);
  } catch (error) {
    options.logger.warn(
      { event: 'tracing.failed', cause: withoutValues(error) },
      'nothing is traced: OpenTelemetry cannot start with these OTEL_* variables',
    );
    return undefined;
  }
}

async function startSdk(env: NodeJS.ProcessEnv, options: TracingOptions): Promise<Tracing | undefined> {
  const { logger } = options;
  const api = await import('@opentelemetry/api');
  // Without an SDK, spans have no id. This one is never ended, and therefore never exported.
  const probe = api.trace.getTracer('sexton').startSpan('probe');
  if (api.isSpanContextValid(probe.spanContext())) {
    logger.info({}, 'tracing with the OpenTelemetry SDK that this process has loaded');
    return { tracer: new Tracer(api), stop: () => Promise.resolve() };
  }
  const protocolVariable = `OTEL_EXPORTER_OTLP_${env['OTEL_EXPORTER_OTLP_TRACES_PROTOCOL'] ? 'TRACES_' : ''}PROTOCOL`;
  const protocol = env[protocolVariable] || 'http/protobuf';
  const exporter = Object.hasOwn(EXPORTERS, protocol) ? EXPORTERS[protocol] : undefined;
  const kind = env['OTEL_TRACES_EXPORTER'] || 'otlp';
  if (kind !== 'otlp' || exporter === undefined) {
    const wrong =
      kind === 'otlp'
        ? `${protocolVariable} must be ${Object.keys(EXPORTERS).join(' or ')}`
        : 'OTEL_TRACES_EXPORTER must be otlp or none';
    logger.warn({ event: 'tracing.failed' }, `nothing is traced: ${wrong}`);
    return undefined;
  }
  // The SDK accepts such a size, and then sends empty batches without end.
  for (const name of ['OTEL_BSP_MAX_EXPORT_BATCH_SIZE', 'OTEL_BSP_MAX_QUEUE_SIZE'])
    if (env[name]?.trim() && Number(env[name]) < 1) throw new Error(`${name} must be at least one`);
  const timeouts = [env['OTEL_EXPORTER_OTLP_TRACES_TIMEOUT'], env['OTEL_EXPORTER_OTLP_TIMEOUT']];
  // The SDK takes the first one that is valid.
  const timeoutMs = timeouts.map(Number).find((each) => Number.isFinite(each) && each > 0) ?? 0;
  const config = timeoutMs > TIMEOUT_MS_MAX ? { timeoutMillis: TIMEOUT_MS_MAX } : {};
  const warn = (message: string): void =>
    logger.warn({ cause: withoutValues(message) }, 'OpenTelemetry reports a problem');
  api.diag.setLogger(
    { error: warn, warn, info: ignore, debug: ignore, verbose: ignore },
    { logLevel: api.DiagLogLevel.WARN, suppressOverrideMessage: true },
  );
  // With this variable the SDK would print its own texts, which quote values.
  delete process.env['OTEL_LOG_LEVEL'];
  const { NodeSDK } = await import('@opentelemetry/sdk-node');
  const sdk = new NodeSDK({
    ...(await resourceOf(options)),
    traceExporter: reporting(await exporter(config), logger),
    // By default it also exports metrics and logs, and reads `OTEL_PROPAGATORS`.
    metricReaders: [],
    logRecordProcessors: [],
    textMapPropagator: null,
  });
  sdk.start();
  logger.info({ protocol }, 'tracing');
  const stop = async (): Promise<void> => {
    const error = (): Error => new Error(`not sent within ${STOP_MS} ms`);
    await withTimeLimit({ clock: systemClock, limitMs: STOP_MS, error }, () => sdk.shutdown()).catch(
      (cause: unknown) => logger.warn({ cause: withoutValues(cause) }, 'the last spans may be lost'),
    );
    for (const part of [api.trace, api.context, api.logs, api.diag]) part.disable();
  };
  return { tracer: new Tracer(api), stop };
}

function isWanted(env: NodeJS.ProcessEnv): boolean {
  if (env['OTEL_SDK_DISABLED']?.toLowerCase() === 'true') return false;
  const { OTEL_TRACES_EXPORTER: exporter = '' } = env;
  if (exporter !== '') return exporter !== 'none';
  return Boolean(env['OTEL_EXPORTER_OTLP_ENDPOINT'] || env['OTEL_EXPORTER_OTLP_TRACES_ENDPOINT']);
}

/** Names this member, unless `OTEL_SERVICE_NAME` or `OTEL_RESOURCE_ATTRIBUTES` say otherwise. */
async function resourceOf({
  clusterId,
  memberId,
  version,
}: TracingOptions): Promise<Pick<NodeSDKConfiguration, 'resource' | 'resourceDetectors'>> {
  const { defaultResource, resourceAttributesEnvDetector, resourceFromAttributes, serviceNameEnvDetector } =
    await import('@opentelemetry/resources');
  const own = resourceFromAttributes({
    'service.name': 'sexton',
    'service.namespace': clusterId,
    'service.instance.id': String(memberId),
    'service.version': version,
  });
  return {
    resource: defaultResource().merge(own),
    resourceDetectors: [resourceAttributesEnvDetector, serviceNameEnvDetector],
  };
}

/** Reports that spans cannot be sent when that begins and when it ends, and not for each batch. */
function reporting(exporter: SpanExporter, logger: Logger): SpanExporter {
  let isFailing = false;
  return {
    export: (spans, done) => {
      exporter.export(spans, (result) => {
        const { code }: { readonly code: number } = result;
        const failed = code !== 0;
        if (failed && !isFailing)
          logger.warn(
            { event: 'tracing.failed', cause: withoutValues(result.error) },
            'spans cannot be sent, and are lost until that changes',
          );
        if (!failed && isFailing) logger.info({}, 'spans can be sent again');
        isFailing = failed;
        done(result);
      });
    },
    forceFlush: () => exporter.forceFlush?.() ?? Promise.resolve(),
    shutdown: () => exporter.shutdown(),
  };
}

/** Only what Node, gRPC and OpenTelemetry define, because the SDK's texts quote values and parts of values. */
function withoutValues(problem: unknown): string {
  const words = errorText(problem).match(/\w+/g) ?? [];
  // gRPC has the system's code only in its text.
  const systemCodes = new Set(['ENOTFOUND', ...Array.from(getSystemErrorMap().values(), ([name]) => name)]);
  const known = words.filter(
    (word) => systemCodes.has(word) || (word.startsWith('OTEL_') && word in process.env),
  );
  const code = problem instanceof Error && 'code' in problem ? String(problem.code) : undefined;
  if (code !== undefined && !known.includes(code)) known.push(`code ${code}`);
  return [...new Set(known)].join(', ') || 'the details are left out, because they may quote a value';
}

function ignore(): void {
  // Progress reports of the SDK are not for operators.
}
