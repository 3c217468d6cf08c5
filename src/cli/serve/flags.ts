/** The flags of `sexton serve`, as one table. Each flag validates its own value. */
import { InvalidArgumentError } from 'commander';
import { isHostPort } from '../../shared/host-port.js';
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '../../shared/time-units.js';
import { TEN_YEARS_MS } from '../flags/common.js';
import { variableFor } from '../flags/environment.js';
import type { Flag, FlagValues } from '../flags/flag.js';
import { duration, hostPort, wholeNumber } from '../flags/parsers.js';

/** The value of a flag that is set to `off`. Commander cannot store undefined. */
export const OFF = Symbol('off');

interface Row<Syntax extends string, Value> extends Flag<Syntax, Value> {
  readonly env: string;
  readonly parse: (text: string) => Value;
}

function text(pattern: RegExp, description: string): (value: string) => string {
  return (value) => {
    if (!pattern.test(value)) throw new InvalidArgumentError(description);
    return value;
  };
}

function oneOf<const Choice extends string>(...choices: readonly Choice[]): (value: string) => Choice {
  return (value) => {
    const found = choices.find((choice) => choice === value);
    if (found === undefined) throw new InvalidArgumentError(`It must be one of ${choices.join(', ')}.`);
    return found;
  };
}

export interface MemberAddress {
  readonly id: number;
  readonly address: string;
}

export function parseMembers(value: string): readonly MemberAddress[] {
  const members = value.split(',').map((part): MemberAddress => {
    const [, id = '', address = ''] = /^(\d{1,9})=(.*)$/.exec(part.trim()) ?? [];
    if (Number(id) < 1 || !isHostPort(address)) {
      throw new InvalidArgumentError(
        `'${part}' is not ID=host:port. Example: 1=db1:7401,2=db2:7401,3=db3:7401`,
      );
    }
    return { id: Number(id), address };
  });
  if (new Set(members.map(({ id }) => id)).size !== members.length)
    throw new InvalidArgumentError('It has the same member id twice; each member needs its own id.');
  if (new Set(members.map(({ address }) => address)).size !== members.length) {
    throw new InvalidArgumentError('It has the same address twice; each member needs its own address.');
  }
  return [...members].sort((a, b) => a.id - b.id);
}

const clusterName = text(
  /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/,
  'It must be 1 to 64 letters, digits, dots, dashes or underscores.',
);
const bucketIdText = text(
  /^[!-~]{1,64}$/,
  "It must be 1 to 64 characters without spaces: the bucket id that 'sexton status' shows.",
);
const path = text(/./, 'It must be the path of a file.');
const peerName = text(
  /^(?:\*\.)?[A-Za-z0-9:][A-Za-z0-9._:/-]*$/,
  'It must be a name like sexton-1.logs.example or *.logs.example.',
);
const sweepDuration = duration(1_000, 365 * DAY_MS);

/** The flags that identify a member. `sexton restore` uses them too. */
export const MEMBER_FLAGS = [
  rowWithoutDefault(
    '--cluster-id <name>',
    'name of the cluster; it is stored in every data directory and can never be changed',
    undefined,
    clusterName,
  ),
  rowWithoutDefault(
    '--member-id <number>',
    'id of this node; an id is never used again in the same cluster',
    undefined,
    wholeNumber(1, 0xffff_ffff),
  ),
  rowWithoutDefault(
    '--data-dir <path>',
    'directory for the log and state of this node; no other node may use it',
    undefined,
    text(/./, 'It must not be empty.'),
  ),
  rowWithoutDefault(
    '--members <list>',
    'all current members as ID=host:port, separated by commas, the same on each member of a new cluster; with --join, some running members are enough',
    undefined,
    parseMembers,
  ),
];

/** The order is that of --help. */
export const SERVE_FLAGS = [
  ...MEMBER_FLAGS,
  row(
    '--listen <host:port>',
    'listen address for gRPC, used by clients and members; without TLS, the default is loopback if all members are there',
    '0.0.0.0:7401',
    hostPort,
  ),
  rowWithoutDefault(
    '--advertise <host:port>',
    'address at which clients and members reach this node',
    'its address in --members',
    hostPort,
  ),
  row(
    '--peer-port-offset <number>',
    'members reach each other on their gRPC port plus this number, where no clients wait; 0 shares the gRPC port',
    '0',
    wholeNumber(0, 60_000),
  ),
  row(
    '--http-listen <host:port>',
    "listen address for the status page, metrics and probes; 'off' disables them",
    '0.0.0.0:7411',
    (value) => (value === 'off' ? 'off' : hostPort(value)),
  ),
  row(
    '--join',
    'start as a new member: wait until the running cluster has added it; has no effect afterwards',
    'false',
    (value) => value === 'true',
  ),
  row(
    '--prefer-stored-id',
    'for pods: run the member of a used data directory despite --member-id, if that member has the address of this node',
    'false',
    (value) => value === 'true',
  ),
  rowWithoutDefault(
    '--object-store <url>',
    'bucket to purge: s3://BUCKET?endpoint=URL&region=NAME&path-style=true, azure://CONTAINER?account=NAME, or local:/path',
    'P_S3_* or P_AZR_* variables',
    String,
  ),
  row(
    '--default-grace-period <duration>',
    'time between a delete and its purge, if neither the delete nor the policy sets one; the longest of all members applies',
    '24h',
    duration(0, TEN_YEARS_MS),
  ),
  row('--tick-interval <duration>', 'length of one tick of the consensus clock', '50ms', duration(1, 10_000)),
  row(
    '--election-ticks <number>',
    'ticks without a leader before a member starts an election; each member waits one to two times as many',
    '20',
    wholeNumber(2, 100_000),
  ),
  row(
    '--heartbeat-ticks <number>',
    'ticks between heartbeats; at most half of --election-ticks; the default is at most a third',
    '4',
    wholeNumber(1, 50_000),
  ),
  row(
    '--snapshot-entries <number>',
    'number of log entries after which the log is compacted',
    '50000',
    wholeNumber(100, 100_000_000),
  ),
  row('--proposal-timeout <duration>', 'time limit for a write', '10s', duration(100, 10 * MINUTE_MS)),
  row(
    '--max-pending-proposals <number>',
    'limit of concurrent writes on this node',
    '10000',
    wholeNumber(1, 1_000_000),
  ),
  row(
    '--clock-offset-alarm <duration>',
    'raise an alarm if the clock of a member or of the store is certainly off by more than this; a leader with such a clock transfers leadership',
    '500ms',
    duration(1, HOUR_MS),
  ),
  row(
    '--rollback-window <duration>',
    'how long after its start this node can still be downgraded to the previous version; new features stay off until this time has passed on all nodes',
    '1h',
    duration(0, TEN_YEARS_MS),
  ),
  row(
    '--purge-stream-concurrency <number>',
    'limit of streams that are purged at the same time',
    '32',
    wholeNumber(1, 64),
  ),
  row(
    '--purge-request-concurrency <number>',
    'limit of concurrent requests to the object store',
    '32',
    wholeNumber(1, 256),
  ),
  row(
    '--purge-requests-per-second <number>',
    'limit of requests to the object store per second; 0 = no limit',
    '0',
    wholeNumber(0, 100_000),
  ),
  row(
    '--sweep-after <list>',
    "times after a purge at which its prefix is checked for late objects; 'off' = never",
    '1h,24h',
    (value) => (value === 'off' ? [] : value.split(',').map((part) => sweepDuration(part.trim()))),
  ),
  row(
    '--reborn-streams <policy>',
    "what to do if a writer creates a stream again below a purged prefix: 'adopt' or 'alarm'; the stream is never deleted",
    'adopt',
    oneOf('adopt', 'alarm'),
  ),
  row(
    '--scan-every <duration>',
    "time between two scans of the bucket for damage, residue and storage use; 'off' = only on request",
    '24h',
    orOff(duration(SECOND_MS, 31 * DAY_MS)),
  ),
  row(
    '--scan-requests-per-second <number>',
    'limit of the requests of a scan to the object store per second; 0 = no limit',
    '50',
    wholeNumber(0, 100_000),
  ),
  offRow(
    '--take-over-bucket-from <name>',
    'id of a cluster that no longer exists: this cluster replaces its ownership marker on the bucket',
    clusterName,
  ),
  offRow(
    '--bucket-replaces <id>',
    "id of a bucket that no longer exists, as 'sexton status' shows it: the bucket in --object-store is purged in its place",
    bucketIdText,
  ),
  offRow(
    '--tls-cert-file <path>',
    'certificate (PEM) of this node, for all ports; the files may be replaced while the node runs',
    path,
  ),
  offRow('--tls-key-file <path>', 'private key (PEM) of the certificate', path),
  offRow(
    '--tls-client-ca-file <path>',
    "CA certificates (PEM) that sign the certificates of clients and members; a member's certificate must contain the host of a member's address",
    path,
  ),
  offRow(
    '--tls-peer-names <list>',
    "more names that certificates of members may have, separated by commas; '*.' stands for one label",
    (value) => value.split(',').map((name) => peerName(name.trim())),
  ),
  row(
    '--certificate-expiry-alarm <duration>',
    'raise an alarm this long before the certificate or a CA certificate in its chain expires; shorten it for short-lived certificates',
    '21d',
    duration(0, TEN_YEARS_MS),
  ),
  offRow(
    '--cluster-secret-file <path>',
    'shared secret with which members authenticate each other, at least 32 characters; for private links without TLS',
    path,
  ),
  offRow(
    '--access-file <path>',
    'who may do what (JSON); without it, everybody may do everything; may be replaced while the node runs',
    path,
  ),
  offRow(
    '--access-log <path>',
    "file for one JSON line about each change and each refusal, with the caller; '-' = stdout",
    path,
  ),
  // The node validates it, because an error of the parser would quote the secret.
  offRow(
    '--alarm-webhook <url>',
    'URL to which alarms are posted, such as an incoming webhook of Slack or Mattermost; it is a secret, so use the variable, or file:PATH for a file that contains it',
    String,
  ),
  offRow(
    '--notice-webhook <url>',
    'URL to which deletes are announced, with a reminder before their purge; it may be that of --alarm-webhook, and is given in the same ways',
    String,
  ),
  row(
    '--insecure',
    'allow listening on addresses other than loopback without TLS, an access file or authentication of members',
    'false',
    (value) => value === 'true',
  ),
  rowWithoutDefault(
    '--backup-to <location>',
    "directory, s3://BUCKET/PREFIX or azure://CONTAINER/PREFIX for regular backups by the leader, or 'off'; with the parameters of --object-store",
    '.sexton/backups/ in the bucket',
    path,
  ),
  row('--backup-every <duration>', 'time between two backups', '6h', duration(MINUTE_MS, 31 * DAY_MS)),
  row(
    '--backup-keep <number>',
    'number of backups to keep; older ones of this cluster are removed',
    '28',
    wholeNumber(1, 10_000),
  ),
  row(
    '--log-level <level>',
    'level of log messages: debug, info, warn, error or silent',
    'info',
    oneOf('debug', 'info', 'warn', 'error', 'silent'),
  ),
  row(
    '--log-format <format>',
    'format of the log: json, pretty, or auto (pretty on a terminal, otherwise json)',
    'auto',
    oneOf('auto', 'json', 'pretty'),
  ),
];

type Parsed = FlagValues<typeof SERVE_FLAGS>;
type UnlessOff<Value> = Value extends typeof OFF ? undefined : Value;

export type ServeFlags = { readonly [Name in keyof Parsed]: UnlessOff<Parsed[Name]> } & {
  /** The flags that neither the command line nor a variable has set. */
  readonly unset: ReadonlySet<string>;
};

/** `defaultText`: as a user would write it. */
function row<Syntax extends string, Value>(
  flags: Syntax,
  description: string,
  defaultText: string,
  parse: (text: string) => Value,
): Row<Syntax, Value> {
  return { flags, env: variableFor(flags), description, defaultText, parse, default: parse(defaultText) };
}

/** `defaultText`: what applies without the flag, for the manual. Undefined: the flag is required. */
function rowWithoutDefault<Syntax extends string, Value>(
  flags: Syntax,
  description: string,
  defaultText: string | undefined,
  parse: (text: string) => Value,
): Row<Syntax, Value | undefined> {
  return { flags, env: variableFor(flags), description, defaultText, parse };
}

/** A setting that is off by default, and can be set to `off`. */
function offRow<Syntax extends string, Value>(
  flags: Syntax,
  description: string,
  parse: (text: string) => Value,
): Row<Syntax, Value | typeof OFF | undefined> {
  return rowWithoutDefault(flags, description, 'off', orOff(parse));
}

function orOff<Value>(parse: (text: string) => Value): (text: string) => Value | typeof OFF {
  return (value) => (value === 'off' ? OFF : parse(value));
}
