/**
 * Commands that call a cluster: their common flags, their client and their errors. The client and gRPC are loaded only
 * when a command needs them, so that help, invalid flags and `serve` do not load them.
 */
import { type Command, InvalidArgumentError } from 'commander';
import type { SextonClient, SextonClientOptions } from '../client/index.js';
import { parseEndpoints } from '../client/options.js';
import { onAbort } from '../shared/abort.js';
import { errorText } from '../shared/error-text.js';
import { SextonError } from '../shared/errors.js';
import { EXIT_STATUS } from '../shared/fatal.js';
import { printable } from '../shared/text.js';
import { MINUTE_MS } from '../shared/time-units.js';
import { type AddCommand, type CommandSyntax, localCommand, type Outcome } from './command.js';
import {
  adviceLine,
  forCaller,
  localAdviceLine,
  type NextCommand,
  nextCommandFor,
  nextForFile,
} from './error-advice.js';
import { EXIT_STATUS_HELP, exitStatusOf } from './exit-status.js';
import { CLUSTER } from './flags/cluster-directory.js';
import { durationFlag, flag, type Flag, type FlagValues, onlyGiven } from './flags/flag.js';
import type { CliIo } from './io.js';
import { jsonLine } from './terminal/print.js';

export type OutputFormat = 'table' | 'json';

const DEFAULT_ENDPOINTS = '127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403';

export const OUTPUT = flag('-o, --output <format>', 'output format', {
  choices: ['table', 'json'] as const,
  default: 'table',
});

/** For a service, which must never act with the admin's token of a cluster directory. */
export const CONNECTION_FLAGS = [
  flag('--endpoints <list>', 'host:port of one or more nodes, separated by commas', {
    parse: validEndpoints,
    default: DEFAULT_ENDPOINTS,
  }),
  OUTPUT,
  durationFlag(
    '--timeout <duration>',
    'time limit for each call, including retries',
    '10s',
    1,
    10 * MINUTE_MS,
  ),
  flag('--tls', 'use TLS, and trust the CA certificates of the system'),
  flag('--tls-ca-file <path>', "use TLS; CA certificates (PEM) that sign the nodes' certificates"),
  flag('--tls-cert-file <path>', "use TLS; the caller's certificate (PEM)"),
  flag('--tls-key-file <path>', 'private key (PEM) of the certificate'),
  flag('--token-file <path>', 'file with a bearer token: either a token that Sexton created, or a JWT'),
];

export const CLIENT_FLAGS = [...CONNECTION_FLAGS, CLUSTER];

const OUTPUT_WITH_CSV = flag(OUTPUT.flags, OUTPUT.description, {
  choices: ['table', 'json', 'csv'] as const,
  default: 'table',
});

/** The common flags for a `localCommand` that also prints CSV and calls `withClient` itself. */
export const CLIENT_FLAGS_WITH_CSV = CLIENT_FLAGS.map((row) =>
  row.flags === OUTPUT.flags ? OUTPUT_WITH_CSV : row,
);

/** The values of the common flags, and of those in `Table`. */
export type ClientFlags<Table extends readonly Flag[] = []> = FlagValues<typeof CONNECTION_FLAGS> &
  FlagValues<Table>;

interface ClientCommand<Table extends readonly Flag[], Arg> extends CommandSyntax<Table> {
  /** Replaces the usual table of exit statuses in the help, if this command gives the statuses other meanings. */
  readonly exitStatusHelp?: string;
  /** This function runs before the client is created. It refuses invalid input with `command.error`. */
  readonly validate?: (command: Command, flags: ClientFlags<Table>, argument: Arg) => void;
  readonly run: (
    io: CliIo,
    flags: ClientFlags<Table>,
    client: SextonClient,
    argument: Arg,
    command: Command,
  ) => Outcome;
}

/** A command that runs with a client. The common flags come first, unless its table gives them another place. */
export function clientCommand<Table extends readonly Flag[] = [], Arg = undefined>({
  validate,
  run,
  exitStatusHelp,
  ...syntax
}: ClientCommand<Table, Arg>): AddCommand {
  const own: readonly Flag[] = syntax.flags ?? [];
  return localCommand({
    ...syntax,
    flags: own.includes(OUTPUT) ? own : [...CLIENT_FLAGS, ...own],
    help: clientHelp(syntax.help, exitStatusHelp),
    run: (io, values, argument: Arg, command) => {
      const flags = values as ClientFlags<Table>;
      validate?.(command, flags, argument);
      return withClient(io, flags, (client) => run(io, flags, client, argument, command));
    },
  });
}

/** The help of a command with the common flags begins with the exit statuses. */
export function clientHelp(help: string | undefined, exitStatusHelp: string = EXIT_STATUS_HELP): string {
  return help === undefined ? exitStatusHelp : `${exitStatusHelp}\n${help}`;
}

/** The options of the client that the flags set. */
export function clientOptions(flags: ClientFlags): SextonClientOptions {
  const {
    endpoints,
    timeout,
    tokenFile,
    tlsCaFile: caFile,
    tlsCertFile: certFile,
    tlsKeyFile: keyFile,
  } = flags;
  const hasFiles = (caFile ?? certFile ?? keyFile) !== undefined;
  const tls = hasFiles ? { caFile, certFile, keyFile } : flags.tls;
  return { endpoints, requestTimeoutMs: timeout, ...onlyGiven({ tls, tokenFile }) };
}

function validEndpoints(text: string): string {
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
  act: (client: SextonClient) => Outcome,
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
  nextCommand: string | null | undefined = nextForFile(error),
): number {
  const status = exitStatusOf(error);
  if (output === 'json') {
    io.stderr(jsonLine({ error: describeError(io, error, nextCommand ?? undefined) }));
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

/** The last line of a command that fails without an error to report, because its output has the cause. JSON gets no such line. */
export function reportNext(io: CliIo, output: OutputFormat, next: NextCommand): void {
  if (output === 'table' && !io.interrupt.aborted) io.stderr(`Next: ${printable(forCaller(io, next))}\n`);
}

function describeError(io: CliIo, error: unknown, nextCommand: string | undefined): object {
  if (!(error instanceof SextonError))
    return { message: errorText(error), nextCommand: nextCommand && forCaller(io, nextCommand) };
  const { reason, rawMessage: message, metadata, violations, retryAfterMs } = error;
  return { reason, message, metadata, violations, retryAfterMs, nextCommand: nextCommandFor(io, error) };
}
