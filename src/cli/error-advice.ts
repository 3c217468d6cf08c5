/** The next command to try after an error, by its reason. The message says what went wrong; this is where an operator looks next. */
import { dirname } from 'node:path';
import { DecodeError, NewerVersionError } from '../shared/binary.js';
import { errorText } from '../shared/error-text.js';
import type { Reason, SextonError } from '../shared/errors.js';
import { EXIT_STATUS } from '../shared/fatal.js';
import { exitStatusOf } from './exit-status.js';

const STREAMS = 'sexton stream list --all';
const PURGES = 'sexton purge list';
const MEMBERS = 'sexton member list';
const SESSIONS = 'sexton session list';
const DOCTOR = 'sexton doctor';
const VERSION = 'sexton --version';

/** The next command after an audit that could not list the whole bucket. */
export const CHECK_BUCKET = 'sexton doctor --object-store URL';

/** The last line after an invalid argument. */
export const SEE_HELP = 'Run the command with --help to see all options.';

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
export function adviceLine({ reason, rawMessage, metadata }: SextonError): string | undefined {
  const requestId = metadata['request_id'];
  if (requestId !== undefined)
    return `To find out whether it took effect, repeat the command with --request-id ${requestId}`;
  if (reason === 'INVALID_ARGUMENT') return SEE_HELP;
  const command = NEXT_COMMAND[reason];
  return command === undefined || rawMessage.includes("'sexton ") ? undefined : `Next: ${command}`;
}

/** Like {@link adviceLine}, for an error without a reason. `command`: the next command, if the caller knows one. */
export function localAdviceLine(error: unknown, command: string | undefined): string | undefined {
  if (command !== undefined) return `Next: ${command}`;
  if (exitStatusOf(error) === EXIT_STATUS.BUG)
    return `Please report this bug with the output of '${VERSION}'.`;
  return /(?:'|\n\s*)sexton /.test(errorText(error)) ? undefined : SEE_HELP;
}

/** The next command after an error that carries the path of a file, as those of the file system do. */
export function nextForFile(error: unknown): string | undefined {
  if (!(error instanceof Error && 'path' in error && typeof error.path === 'string')) return undefined;
  return `ls -la '${dirname(error.path).replaceAll("'", String.raw`'\''`)}'`;
}

/** The next command if the content of a backup cannot be read. */
export function nextForBackup(error: unknown): string | undefined {
  if (error instanceof NewerVersionError) return VERSION;
  return error instanceof DecodeError ? 'sexton backup verify ANOTHER_BACKUP' : undefined;
}
