/** The next command to try after an error. The message says what went wrong; this is where an operator looks next. */
import { dirname } from 'node:path';
import type { Command } from 'commander';
import type { ObjectStoreError, VendorCommand } from '../service/objectstore/object-store.js';
import { DecodeError, NewerVersionError } from '../shared/binary.js';
import type { Reason, SextonError } from '../shared/errors.js';
import { EXIT_STATUS } from '../shared/fatal.js';
import { SERVICE_DIRECTORY } from '../addons/parseable/run/own-tokens.js';
import { quoted, shellWord } from '../shared/text.js';
import { exitStatusOf } from './exit-status.js';
import type { CliIo } from './io.js';

export { quoted };

/** A line that an operator can run. Words in capital letters stand for values. A sentence of advice does not have this type. */
export type NextCommand =
  | `${'sexton' | 'curl' | 'df' | 'ls' | 'openssl' | 'timedatectl'} ${string}`
  | VendorCommand;

const STREAMS = 'sexton stream list --all';
export const PURGES = 'sexton purge list';
export const MEMBERS = 'sexton member list';
export const SESSIONS = 'sexton session list';
export const DOCTOR = 'sexton doctor';
export const CHECK_CLOCK = 'timedatectl status';
export const VERSION = 'sexton --version';

/** The last line after an invalid argument. */
export function seeHelp({ command }: Pick<CliIo, 'command'>): string {
  return `Next: ${command === undefined ? 'sexton' : nameOf(command)} --help`;
}

/** Without arguments: `sexton stream create`. */
function nameOf(command: Command): string {
  return command.parent === null ? command.name() : `${nameOf(command.parent)} ${command.name()}`;
}

/** The flags that say which cluster is called. */
const CLUSTER_FLAGS = ['--cluster', '--endpoints', '--tls', '--tls-ca-file'];
/** The flags that say who calls it. */
const CREDENTIAL_FLAGS = ['--tls-cert-file', '--tls-key-file', '--token-file'];

/** Those of `flags` that are on the command line, each with its value. Variables of the environment apply to the next command anyway. */
function givenFlags(command: Command | undefined, flags: readonly string[]): string[] {
  // A node has TLS flags too, but with another meaning.
  if (command === undefined || !(hasFlag(command, '--endpoints') || hasFlag(command, '--cluster'))) return [];
  return command.options.flatMap((option) => {
    const { long = '' } = option;
    const key = option.attributeName();
    if (!flags.includes(long) || command.getOptionValueSource(key) !== 'cli') return [];
    return option.isBoolean() ? long : `${long} ${shellWord(String(command.getOptionValue(key)))}`;
  });
}

/** Adds the caller's connection flags to `next`, if it takes them. Without them it would ask another cluster, or be refused. */
export function forCaller(io: Pick<CliIo, 'command'>, next: string): string {
  return withFlags(io, next, [...CLUSTER_FLAGS, ...CREDENTIAL_FLAGS]);
}

/** Like {@link forCaller}, for a command that needs another person's credentials. */
export function forAdmin(io: Pick<CliIo, 'command'>, next: string): string {
  return withFlags(io, next, CLUSTER_FLAGS);
}

function withFlags({ command }: Pick<CliIo, 'command'>, next: string, flags: readonly string[]): string {
  const [program, ...words] = next.split(' ');
  if (command === undefined || program !== 'sexton' || words.includes('--help')) return next;
  let advised = command;
  while (advised.parent !== null) advised = advised.parent;
  for (const word of words) advised = advised.commands.find((child) => child.name() === word) ?? advised;
  if (!hasFlag(advised, '--endpoints')) return next;
  const missing = flags.filter((flag) => !words.includes(flag) && hasFlag(advised, flag));
  return [next, ...givenFlags(command, missing)].join(' ');
}

/** Whether `text` names a command without connection flags. A wrong answer only adds or omits {@link flagsLine}. */
export function namesBareCommand(text: string): boolean {
  return /(?<!Next: )\bsexton [a-z](?!.* --(?:cluster |endpoints|tls))/.test(text);
}

/** The last line after such output. It has no credentials, because a hint may be meant for an admin or a service. */
export function flagsLine({ command }: Pick<CliIo, 'command'>): string | undefined {
  const flags = givenFlags(command, CLUSTER_FLAGS).join(' ');
  const credentials =
    givenFlags(command, CREDENTIAL_FLAGS).length > 0 ? ", besides its user's credentials" : '';
  return flags === '' ? undefined : `Add to each command that calls the cluster${credentials}: ${flags}`;
}

function hasFlag(command: Command | undefined, flag: string): boolean {
  return command?.options.some(({ long }) => long === flag) ?? false;
}

/** For the usual case of each reason. Undefined: the command itself has to be corrected, or the caller has ended it. */
const NEXT_COMMAND: Readonly<Record<Reason, string | undefined>> = {
  NOT_LEADER: DOCTOR,
  NO_LEADER: DOCTOR,
  NODE_STOPPING: MEMBERS,
  UNREACHABLE: DOCTOR,
  // Only for commands without --request-id, for example for members. Otherwise the same command is repeated with it.
  OUTCOME_UNKNOWN: 'sexton status',
  STREAM_EXISTS: STREAMS,
  STREAM_NOT_FOUND: STREAMS,
  STREAM_NOT_DELETED: STREAMS,
  PREFIX_OVERLAP: STREAMS,
  PREFIX_TOO_YOUNG: 'sexton audit',
  PREFIX_NOT_RESIDUE: 'sexton audit',
  PREFIX_EMPTY: 'sexton audit',
  PURGE_PENDING: PURGES,
  PURGE_STARTED: PURGES,
  STREAM_HELD: STREAMS,
  FEATURE_NOT_ENABLED: 'sexton status',
  INCARNATION_MISMATCH: STREAMS,
  ETAG_MISMATCH: STREAMS,
  INVALID_ARGUMENT: undefined,
  TOO_MANY_REQUESTS: 'sexton status',
  REVISION_COMPACTED: 'sexton stream watch --from list',
  CLUSTER_REPLACED: 'sexton status',
  UNAUTHENTICATED: 'sexton token create --name NAME --role reader',
  CREDENTIALS_EXPIRED: 'sexton token create --name NAME --role reader',
  PERMISSION_DENIED: 'sexton token create --name NAME --role operator',
  SESSION_EXPIRED: SESSIONS,
  SESSION_NOT_READY: SESSIONS,
  // The message has the cause.
  STORAGE_NOT_READY: undefined,
  MEMBER_EXISTS: MEMBERS,
  MEMBER_NOT_FOUND: MEMBERS,
  MEMBERSHIP_CHANGE_PENDING: MEMBERS,
  LEARNER_NOT_READY: MEMBERS,
  QUORUM_AT_RISK: MEMBERS,
  NOT_A_VOTER: MEMBERS,
  TRANSFER_FAILED: MEMBERS,
  DEADLINE_EXCEEDED: DOCTOR,
  CANCELLED: undefined,
  UNIMPLEMENTED: DOCTOR,
  INTERNAL: DOCTOR,
};

/** The next command after `error`, ready for this caller. `named`: the stream of the failed call, if the command has several. */
export function nextCommandFor(io: CliIo, error: SextonError, named?: string): string | undefined {
  const next = nextForCase(io, error, named) ?? NEXT_COMMAND[error.reason];
  return next && forCaller(io, next);
}

/** Undefined: the usual command of the reason fits. */
function nextForCase(
  { command }: CliIo,
  { reason, metadata }: SextonError,
  named?: string,
): string | undefined {
  const isPolicy = command?.parent?.name() === 'policy';
  if (isPolicy && (reason === 'ETAG_MISMATCH' || reason === 'OUTCOME_UNKNOWN')) return 'sexton policy get';
  const waitingPurge = metadata['waiting_purge'];
  if (waitingPurge !== undefined) return `${PURGES} ${shellWord(waitingPurge)}`;
  // A refusal with a state is about the stream that the call has named.
  const argument = command?.args.length === 1 ? command.args[0] : undefined;
  const stream = 'state' in metadata ? (named ?? argument) : undefined;
  if (
    stream !== undefined &&
    (reason === 'STREAM_EXISTS' || reason === 'STREAM_HELD' || reason === 'ETAG_MISMATCH')
  )
    return `sexton stream get ${shellWord(stream)}`;
  // The purge may not have deleted anything yet.
  if (
    stream !== undefined &&
    command?.name() === 'undelete' &&
    reason === 'PURGE_STARTED' &&
    metadata['state'] !== 'PURGED'
  )
    return `sexton stream hold ${shellWord(stream)} --reason recovery`;
  // A new stream may be in the bucket before it is in the catalog. This command only lists such streams.
  if (reason === 'STREAM_NOT_FOUND' && command?.name() === 'hold' && !('throwaway' in metadata))
    return 'sexton adopt --all';
  if (reason === 'OUTCOME_UNKNOWN' && command?.name() === 'adopt') return STREAMS;
  if (reason === 'STORAGE_NOT_READY' && command?.name() === 'inspect') return 'sexton inspect --help';
  // A caller with limits may audit only its own folders.
  const { prefix } = metadata;
  if (prefix !== undefined && NEXT_COMMAND[reason] === 'sexton audit')
    return `sexton audit --prefix ${shellWord(prefix)}`;
  const role = metadata['needed_role'];
  if (reason === 'PERMISSION_DENIED' && role !== undefined)
    return `sexton token create --name NAME --role ${role}`;
  return undefined;
}

/** What to change before the same command is repeated. Undefined: the remedy is another command. */
function repeatAdvice(
  { command }: CliIo,
  { reason, metadata, retryAfterMs }: SextonError,
): string | undefined {
  const requestId = metadata['request_id'];
  if (requestId !== undefined && hasFlag(command, '--request-id'))
    return `To find out whether it took effect, repeat the command with --request-id ${requestId}`;
  if (reason === 'TOO_MANY_REQUESTS' && retryAfterMs !== undefined)
    return `Repeat the command in ${Math.max(1, Math.ceil(retryAfterMs / 1000))} s.`;
  if (reason === 'STORAGE_NOT_READY' && command?.name() !== 'inspect')
    return 'Correct the cause, and repeat the command.';
  const credentials = '--token-file FILE, or --tls-cert-file FILE and --tls-key-file FILE';
  if (reason === 'UNAUTHENTICATED' || reason === 'CREDENTIALS_EXPIRED') {
    const advice = `Repeat the command with valid credentials: ${credentials}.`;
    // sudo has its own PATH, which lacks a user's Node, and on Red Hat's family also /usr/local/bin.
    return (command?.getOptionValue('tokenFile') ?? command?.getOptionValue('tlsCertFile')) === undefined
      ? `${advice} Or, on the machine of 'parseable run', put this before it: sudo env "PATH=$PATH" (and SEXTON_DATA_DIR=DIRECTORY, if its --data-dir is not ${SERVICE_DIRECTORY})`
      : advice;
  }
  if (reason !== 'PERMISSION_DENIED') return undefined;
  const role = metadata['needed_role'];
  return `Repeat the command as a principal ${role === undefined ? 'that may do this' : `with the role ${role}`}: ${credentials}.`;
}

/** The last line of an error for people; undefined: there is no next command. */
export function adviceLine(io: CliIo, error: SextonError, named?: string): string | undefined {
  if (error.reason === 'INVALID_ARGUMENT') return localAdviceLine(io, error, nextForFile(error));
  const command = nextCommandFor(io, error, named);
  return repeatAdvice(io, error) ?? (command && `Next: ${command}`);
}

/** Like {@link adviceLine}, for an error without a reason. `command`: the next command, if the caller knows one; null: the message has the advice. */
export function localAdviceLine(
  io: CliIo,
  error: unknown,
  command: string | null | undefined,
): string | undefined {
  if (command === null) return undefined;
  if (command !== undefined) return `Next: ${forCaller(io, command)}`;
  if (exitStatusOf(error) === EXIT_STATUS.BUG)
    return `Please report this bug with the output of '${VERSION}'.`;
  return seeHelp(io);
}

/** The next command after an error of the file system, or one that has such an error as its cause. */
export function nextForFile(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const hasPath = 'path' in error && typeof error.path === 'string';
  return hasPath ? `ls -la ${quoted(dirname(String(error.path)))}` : nextForFile(error.cause);
}

/** The next command if the backup at `location` cannot be read or written. */
export function nextForBackup(error: unknown, location: string): string | undefined {
  if (error instanceof NewerVersionError) return VERSION;
  if (error instanceof DecodeError) return 'sexton backup verify ANOTHER_BACKUP';
  if (!(error instanceof Error && 'code' in error)) return undefined;
  // By its name, because the command line loads the object store only on demand.
  if (error.name === 'ObjectStoreError') return nextForBucket(error as ObjectStoreError, location);
  if (!('syscall' in error)) return undefined;
  // Errors of an open file have no path.
  if (error.code === 'ENOSPC' || error.code === 'EDQUOT') return 'df -h';
  return nextForFile(error) ?? `ls -la ${quoted(location)}`;
}

/** The store has accepted `location`, which therefore contains no credentials. */
function nextForBucket({ command }: ObjectStoreError, location: string): string {
  return command ?? `${DOCTOR} --object-store ${quoted(location.replace(/^(\w+:\/\/[^/?]+)[^?]*/s, '$1'))}`;
}

/**
 * The next command after work on a data directory has ended with this exit status. Undefined: the status is not one of a node, or
 * its message has the commands.
 */
export function nextForNode(status: number, directory: string, storeUrl?: string): string | undefined {
  const commands: Readonly<Record<number, string | undefined>> = {
    [EXIT_STATUS.CONFIG]: DOCTOR,
    [EXIT_STATUS.STORAGE_WRITE_FAILED]: `df -h ${quoted(directory)}`,
    [EXIT_STATUS.WRONG_DATA_DIRECTORY]: `ls -la ${quoted(directory)}`,
    [EXIT_STATUS.DATA_DIRECTORY_UNUSABLE]: `ls -ld ${quoted(dirname(directory))} ${quoted(directory)}`,
    [EXIT_STATUS.DATA_DIRECTORY_LOCKED]: `lsof +D ${quoted(directory)}`,
    [EXIT_STATUS.OBJECT_STORE_UNUSABLE]: storeUrl && `${DOCTOR} --object-store ${quoted(storeUrl)}`,
    [EXIT_STATUS.MEMBER_REMOVED]: MEMBERS,
    [EXIT_STATUS.COMMITTED_ENTRIES_LOST]: `sexton backup save --from-data-dir ${quoted(directory)} sexton.backup`,
    [EXIT_STATUS.PROGRAM_TOO_OLD]: VERSION,
    [EXIT_STATUS.BUG]: VERSION,
  };
  return commands[status];
}
