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
 * The packages are the 2.x line of the SDK and its exporters: 3.x needs Node 22.
 *
 * A wrong variable does not stop the node. Such variables are often set for a whole machine, and no purge or write depends on them.
 */
import type { SpanExporter } from '@opentelemetry/sdk-trace-base';
import { systemClock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import type { Logger } from '../../shared/logger.js';
import { withTimeLimit } from '../../shared/time-limit.js';
import { Tracer } from '../../shared/tracing.js';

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

/** What the exporters can send. The first one is OpenTelemetry's default. */
const EXPORTERS: Readonly<Record<string, () => Promise<SpanExporter>>> = {
  'http/protobuf': async () => {
    const { OTLPTraceExporter } = await import('@opentelemetry/exporter-trace-otlp-proto');
    return new OTLPTraceExporter();
  },
  grpc: async () => {
    const { OTLPTraceExporter } = await import('@opentelemetry/exporter-trace-otlp-grpc');
    return new OTLPTraceExporter();
  },
};

/** Undefined: tracing is off. `env` decides about that; the SDK reads its own variables from the process. */
export async function startTracing(
  env: NodeJS.ProcessEnv,
  options: TracingOptions,
): Promise<Tracing | undefined> {
  if (!isWanted(env)) return undefined;
  const { logger } = options;
  const api = await import('@opentelemetry/api');
  // Without an SDK, spans have no id. This one is never ended, and therefore never exported.
  const probe = api.trace.getTracer('sexton').startSpan('probe');
  if (api.isSpanContextValid(probe.spanContext())) {
    logger.info({}, 'tracing with the OpenTelemetry SDK that this process has loaded');
    return { tracer: new Tracer(api), stop: () => Promise.resolve() };
  }
  const protocol =
    env['OTEL_EXPORTER_OTLP_TRACES_PROTOCOL'] || env['OTEL_EXPORTER_OTLP_PROTOCOL'] || 'http/protobuf';
  const exporter = EXPORTERS[protocol];
  const kind = env['OTEL_TRACES_EXPORTER'] || 'otlp';
  if (kind !== 'otlp' || exporter === undefined) {
    const wrong =
      kind === 'otlp'
        ? `OTEL_EXPORTER_OTLP_PROTOCOL is ${protocol}; it must be ${Object.keys(EXPORTERS).join(' or ')}`
        : `OTEL_TRACES_EXPORTER is ${kind}; it must be otlp or none`;
    logger.warn({ event: 'tracing.failed' }, `nothing is traced: ${wrong}`);
    return undefined;
  }
  const warn = (message: string): void => logger.warn({}, `OpenTelemetry: ${message}`);
  api.diag.setLogger(
    { error: warn, warn, info: ignore, debug: ignore, verbose: ignore },
    { logLevel: api.DiagLogLevel.WARN, suppressOverrideMessage: true },
  );
  const { BasicTracerProvider, BatchSpanProcessor } = await import('@opentelemetry/sdk-trace-base');
  const provider = new BasicTracerProvider({
    resource: await resourceOf(options),
    spanProcessors: [new BatchSpanProcessor(reporting(await exporter(), logger))],
  });
  api.trace.setGlobalTracerProvider(provider);
  logger.info({ protocol }, 'tracing');
  const stop = async (): Promise<void> => {
    const error = (): Error => new Error(`not sent within ${STOP_MS} ms`);
    await withTimeLimit({ clock: systemClock, limitMs: STOP_MS, error }, () => provider.shutdown()).catch(
      (cause: unknown) => logger.warn({ cause: errorText(cause) }, 'the last spans may be lost'),
    );
    api.trace.disable();
    api.diag.disable();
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
async function resourceOf({ clusterId, memberId, version }: TracingOptions) {
  const { defaultResource, detectResources, envDetector, resourceFromAttributes } =
    await import('@opentelemetry/resources');
  const own = resourceFromAttributes({
    'service.name': 'sexton',
    'service.namespace': clusterId,
    'service.instance.id': String(memberId),
    'service.version': version,
  });
  return defaultResource()
    .merge(own)
    .merge(detectResources({ detectors: [envDetector] }));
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
            { event: 'tracing.failed', cause: errorText(result.error) },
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

function ignore(): void {
  // Progress reports of the SDK are not for operators.
}
