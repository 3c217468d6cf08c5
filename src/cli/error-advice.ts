/** The next command to try after an error, by its reason. The message says what went wrong; this is where an operator looks next. */
import { dirname } from 'node:path';
import type { ObjectStoreError, VendorCommand } from '../objectstore/object-store.js';
import { DecodeError, NewerVersionError } from '../shared/binary.js';
import { errorText } from '../shared/error-text.js';
import type { Reason, SextonError } from '../shared/errors.js';
import { EXIT_STATUS } from '../shared/fatal.js';
import { quoted } from '../shared/shell-quote.js';
import { exitStatusOf } from './exit-status.js';
import type { CliIo } from './io.js';

export { quoted };

/** `text` as one word of a command, in quotes only if a shell needs them. */
export function shellWord(text: string): string {
  return /^[\w@%+:,./-][\w@%+:,./=-]*$/.test(text) ? text : quoted(text);
}

/** A line that an operator can run. Words in capital letters stand for values. A sentence of advice does not have this type. */
export type NextCommand = `${'sexton' | 'df' | 'ls' | 'openssl' | 'timedatectl'} ${string}` | VendorCommand;

const STREAMS = 'sexton stream list --all';
export const PURGES = 'sexton purge list';
export const MEMBERS = 'sexton member list';
const SESSIONS = 'sexton session list';
export const DOCTOR = 'sexton doctor';
export const CHECK_CLOCK = 'timedatectl status';
export const VERSION = 'sexton --version';

/** The next command after an audit that could not list the whole bucket. */
export const CHECK_BUCKET = 'sexton doctor --object-store URL';

/** The last line after an invalid argument. */
export function seeHelp({ commandName = 'sexton' }: Pick<CliIo, 'commandName'>): string {
  return `Next: ${commandName} --help`;
}

/** Undefined: the command itself has to be corrected, or the caller has ended it. */
export const NEXT_COMMAND: Readonly<Record<Reason, string | undefined>> = {
  NOT_LEADER: DOCTOR,
  NO_LEADER: DOCTOR,
  NODE_STOPPING: MEMBERS,
  UNREACHABLE: DOCTOR,
  // Only for changes without a request id, for example of the members. Otherwise the same command is repeated with it.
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
  STORAGE_NOT_READY: 'sexton status',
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

/** The last line of an error for people; undefined: there is no next command, or the message already names one. */
export function adviceLine(io: CliIo, error: SextonError): string | undefined {
  const { reason, rawMessage, metadata } = error;
  const requestId = metadata['request_id'];
  if (requestId !== undefined)
    return `To find out whether it took effect, repeat the command with --request-id ${requestId}`;
  if (reason === 'INVALID_ARGUMENT') return localAdviceLine(io, error, nextForFile(error));
  const command = NEXT_COMMAND[reason];
  return command === undefined || rawMessage.includes("'sexton ") ? undefined : `Next: ${command}`;
}

/** Like {@link adviceLine}, for an error without a reason. `command`: the next command, if the caller knows one. */
export function localAdviceLine(io: CliIo, error: unknown, command: string | undefined): string | undefined {
  if (command !== undefined) return `Next: ${command}`;
  if (exitStatusOf(error) === EXIT_STATUS.BUG)
    return `Please report this bug with the output of '${VERSION}'.`;
  return /(?:'|\n\s*)sexton /.test(errorText(error)) ? undefined : seeHelp(io);
}

/** The next command after an error of the file system, or one that quotes such an error. */
export function nextForFile(error: unknown): string | undefined {
  const hasPath = error instanceof Error && 'path' in error;
  const path = hasPath ? error.path : /\bE[A-Z]+: [^']*, \w+ '([^']+)'/.exec(errorText(error))?.[1];
  return typeof path === 'string' ? `ls -la ${quoted(dirname(path))}` : undefined;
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
 * its message has the commands to rejoin.
 */
export function nextForNode(status: number, directory: string): string | undefined {
  const commands: Readonly<Record<number, string>> = {
    [EXIT_STATUS.CONFIG]: DOCTOR,
    [EXIT_STATUS.STORAGE_WRITE_FAILED]: `df -h ${quoted(directory)}`,
    [EXIT_STATUS.WRONG_DATA_DIRECTORY]: `ls -la ${quoted(directory)}`,
    [EXIT_STATUS.DATA_DIRECTORY_UNUSABLE]: `ls -ld ${quoted(dirname(directory))} ${quoted(directory)}`,
    [EXIT_STATUS.DATA_DIRECTORY_LOCKED]: `lsof +D ${quoted(directory)}`,
    [EXIT_STATUS.PORT_IN_USE]: 'lsof -nP -iTCP -sTCP:LISTEN',
    [EXIT_STATUS.OBJECT_STORE_UNUSABLE]: CHECK_BUCKET,
    [EXIT_STATUS.MEMBER_REMOVED]: MEMBERS,
    [EXIT_STATUS.COMMITTED_ENTRIES_LOST]: `sexton backup save --from-data-dir ${quoted(directory)} sexton.backup`,
    [EXIT_STATUS.PROGRAM_TOO_OLD]: VERSION,
    [EXIT_STATUS.BUG]: VERSION,
  };
  return commands[status];
}
