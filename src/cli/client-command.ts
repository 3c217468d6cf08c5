/**
 * Options of every command that calls a cluster, and the client made from them. The client and gRPC are loaded only
 * when a command needs them, so that help, invalid flags and `serve` do not load them.
 */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { SextonClient, SextonClientOptions } from '../client/index.js';
import { parseEndpoints } from '../client/options.js';
import { onAbort } from '../shared/abort.js';
import { errorText } from '../shared/error-text.js';
import { SextonError } from '../shared/errors.js';
import { EXIT_STATUS } from '../shared/fatal.js';
import { printable } from '../shared/text.js';
import { parseDuration } from './duration.js';
import { adviceLine, forCaller, localAdviceLine, nextCommandFor, nextForFile } from './error-advice.js';
import { EXIT_STATUS_HELP, exitStatusOf } from './exit-status.js';
import type { CliIo } from './io.js';

export type OutputFormat = 'table' | 'json';

export interface ClientFlags {
  readonly endpoints: string;
  readonly output: OutputFormat;
  readonly timeout: number;
  readonly tls: boolean;
  readonly tlsCaFile?: string;
  readonly tlsCertFile?: string;
  readonly tlsKeyFile?: string;
  readonly tokenFile?: string;
}

const DEFAULT_ENDPOINTS = '127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403';
const TIMEOUT = { minMs: 1, maxMs: 600_000 };

export function addClientOptions(command: Command, formats: readonly string[] = ['table', 'json']): Command {
  return command
    .addOption(
      new Option('--endpoints <list>', 'host:port of one or more nodes, separated by commas')
        .default(DEFAULT_ENDPOINTS)
        .argParser(checkedEndpoints),
    )
    .addOption(new Option('-o, --output <format>', 'output format').choices(formats).default('table'))
    .addOption(
      new Option('--timeout <duration>', 'time limit for each call, including retries')
        .default(10_000, '10s')
        .argParser((text) => parseDuration(text, TIMEOUT)),
    )
    .addOption(
      new Option('--tls', 'use TLS; a node must show a certificate of an authority that the system trusts'),
    )
    .addOption(new Option('--tls-ca-file <path>', 'use TLS; authorities (PEM) of the nodes'))
    .addOption(new Option('--tls-cert-file <path>', "use TLS; the caller's certificate (PEM)"))
    .addOption(new Option('--tls-key-file <path>', 'private key (PEM) of the certificate'))
    .addOption(new Option('--token-file <path>', 'file with a bearer token: one of Sexton, or a JWT'))
    .addHelpText('after', EXIT_STATUS_HELP);
}

/** The options of the client that the flags set. */
export function clientOptions(flags: ClientFlags): SextonClientOptions {
  const {
    endpoints,
    timeout,
    tls,
    tlsCaFile: caFile,
    tlsCertFile: certFile,
    tlsKeyFile: keyFile,
    tokenFile,
  } = flags;
  const hasFiles = (caFile ?? certFile ?? keyFile) !== undefined;
  return {
    endpoints,
    requestTimeoutMs: timeout,
    tls: hasFiles ? { caFile, certFile, keyFile } : tls,
    ...(tokenFile === undefined ? {} : { tokenFile }),
  };
}

function checkedEndpoints(text: string): string {
  try {
    parseEndpoints(text, '--endpoints');
    return text;
  } catch (error) {
    if (error instanceof SextonError) throw new InvalidArgumentError(error.rawMessage);
    throw error;
  }
}

/**
 * Runs `act` with a client. A failed call is printed on stderr and determines the exit status. An interrupt ends the
 * running call; the exit status is then INTERRUPTED, whatever the call returned.
 */
export async function withClient(
  io: CliIo,
  flags: ClientFlags,
  act: (client: SextonClient) => Promise<number | void>,
  nextFor: (error: unknown) => string | undefined = nextForFile,
): Promise<number> {
  const loaded = await import('../client/index.js');
  const client = new loaded.SextonClient(clientOptions(flags));
  const forget = onAbort(io.interrupt, () => client.close());
  try {
    const status = await act(client);
    return io.interrupt.aborted ? EXIT_STATUS.INTERRUPTED : (status ?? EXIT_STATUS.OK);
  } catch (error) {
    if (!io.interrupt.aborted) return reportError(io, error, flags.output, nextFor(error));
    // The user asked for the interrupt, but must know if a write may still take effect.
    if (error instanceof SextonError && error.reason === 'OUTCOME_UNKNOWN')
      reportError(io, error, flags.output);
    return EXIT_STATUS.INTERRUPTED;
  } finally {
    forget();
    client.close();
  }
}

/**
 * Prints the error on stderr in every output format, with the reason first. As JSON it is one object on one line.
 * `nextCommand` is used only for an error without a reason.
 */
export function reportError(
  io: CliIo,
  error: unknown,
  output: OutputFormat = 'table',
  nextCommand = nextForFile(error),
): number {
  const status = exitStatusOf(error);
  if (output === 'json') {
    io.stderr(`${JSON.stringify({ error: describeError(io, error, nextCommand) })}\n`);
    return status;
  }
  const text = errorText(error);
  io.stderr(`error: ${printable(text)}\n`);
  const hasReason = error instanceof SextonError;
  for (const { field, description } of hasReason ? error.violations : []) {
    if (!text.includes(description)) io.stderr(`  ${printable(field)}: ${printable(description)}\n`);
  }
  const advice = hasReason ? adviceLine(io, error) : localAdviceLine(io, error, nextCommand);
  if (advice !== undefined) io.stderr(`${printable(advice)}\n`);
  return status;
}

function describeError(io: CliIo, error: unknown, nextCommand: string | undefined): object {
  if (!(error instanceof SextonError))
    return { message: errorText(error), nextCommand: nextCommand && forCaller(io, nextCommand) };
  const { reason, rawMessage: message, metadata, violations, retryAfterMs } = error;
  return { reason, message, metadata, violations, retryAfterMs, nextCommand: nextCommandFor(io, error) };
}
