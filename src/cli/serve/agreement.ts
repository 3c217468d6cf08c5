/**
 * Says for each flag of `sexton serve` whether it is a member's own, or whether the members must agree on it. A flag without a row does
 * not compile. Members must agree if the result would otherwise depend on which of them leads or answers.
 */
import { resolve } from 'node:path';
import { exactDuration } from '../../shared/time-units.js';
import { SERVE_FLAGS, type ServeFlags } from './flags.js';

type Name = Exclude<keyof ServeFlags, 'unset'>;
/** Other members, alarms and `member add` show this text, so it must not contain a secret. Undefined: the flag has no effect. */
type Text = (flags: ServeFlags) => string | undefined;

/** `forNewMember`: the value in the command of `member add`. Capitals stand for what the operator fills in. */
type Row =
  | { readonly agree: false; readonly forNewMember?: Text }
  /** These are compared by what they lead to, and not by their spelling. */
  | {
      readonly agree: 'in the handshake' | 'by bucket tokens' | 'by access digest';
      readonly forNewMember?: Text;
    }
  | ByValue;

interface ByValue {
  readonly agree: 'by value';
  /** Under which the members compare it. Default: the flag. */
  readonly name?: string;
  readonly value: Text;
  readonly forNewMember: Text;
}

const OWN = { agree: false } as const;

export const AGREEMENT: Readonly<Record<Name, Row>> = {
  clusterId: { agree: 'in the handshake' },
  memberId: OWN,
  dataDir: OWN,
  // The log says who is a member. A wrong address shows as a broken link.
  members: OWN,
  listen: OWN,
  advertise: OWN,
  peerPortOffset: byValue((flags) => String(flags.peerPortOffset)),
  httpListen: OWN,
  join: OWN,
  preferStoredId: OWN,
  objectStore: { agree: 'by bucket tokens' },
  defaultGracePeriod: byValue((flags) => exactDuration(flags.defaultGracePeriod)),
  tickInterval: byValue((flags) => exactDuration(flags.tickInterval)),
  electionTicks: byValue((flags) => String(flags.electionTicks)),
  heartbeatTicks: byValue((flags) => String(flags.heartbeatTicks)),
  // These depend on the size of the machine.
  snapshotEntries: OWN,
  proposalTimeout: OWN,
  maxPendingProposals: OWN,
  purgeStreamConcurrency: OWN,
  purgeRequestConcurrency: OWN,
  clockOffsetAlarm: byValue((flags) => exactDuration(flags.clockOffsetAlarm)),
  // The cluster waits for the window of every member, whichever leads.
  rollbackWindow: OWN,
  purgeRequestsPerSecond: byValue((flags) => String(flags.purgeRequestsPerSecond)),
  sweepAfter: byValue(({ sweepAfter }) => sweepAfter.map(exactDuration).join(',') || 'off'),
  rebornStreams: byValue((flags) => flags.rebornStreams),
  scanEvery: byValue(({ scanEvery }) => (scanEvery === undefined ? 'off' : exactDuration(scanEvery))),
  scanRequestsPerSecond: byValue((flags) => String(flags.scanRequestsPerSecond)),
  // These two act once. A leader that needs one and lacks it raises FOREIGN_MARKER.
  takeOverBucketFrom: OWN,
  bucketReplaces: OWN,
  tlsCertFile: { ...OWN, forNewMember: file('tlsCertFile') },
  tlsKeyFile: { ...OWN, forNewMember: file('tlsKeyFile') },
  tlsClientCaFile: { agree: 'by access digest', forNewMember: file('tlsClientCaFile') },
  // A member needs only the names of the others. A missing name shows as a broken link.
  tlsPeerNames: { ...OWN, forNewMember: (flags) => flags.tlsPeerNames?.join(',') },
  certificateExpiryAlarm: OWN,
  clusterSecretFile: { agree: 'by access digest', forNewMember: file('clusterSecretFile') },
  accessFile: { agree: 'by access digest', forNewMember: file('accessFile') },
  accessLog: byValue((flags) => (flags.accessLog === undefined ? 'off' : 'on'), file('accessLog')),
  alarmWebhook: byValue(
    (flags) => (flags.alarmWebhook === undefined ? 'off' : 'on'),
    (flags) => flags.alarmWebhook && 'file:FILE',
  ),
  noticeWebhook: byValue(
    (flags) => (flags.noticeWebhook === undefined ? 'off' : 'on'),
    (flags) => flags.noticeWebhook && 'file:FILE',
  ),
  insecure: OWN,
  // A location that is set is compared by the leader's newest backup (`service/node/monitoring/backup-comparison.ts`).
  backupTo: {
    ...byValue(kindOfBackups, (flags) => flags.backupTo && backupLocation(flags.backupTo)),
    name: 'backups',
  },
  backupEvery: byValue((flags) => (flags.backupTo === 'off' ? undefined : exactDuration(flags.backupEvery))),
  backupKeep: byValue((flags) => (flags.backupTo === 'off' ? undefined : String(flags.backupKeep))),
  logLevel: OWN,
  logFormat: OWN,
};

/** The values that this member reports to the others. */
export function sharedSettings(
  flags: ServeFlags,
): readonly { readonly name: string; readonly value: string }[] {
  return Object.entries(AGREEMENT).flatMap(([name, row]) => {
    if (row.agree !== 'by value') return [];
    const value = row.value(flags);
    return value === undefined ? [] : { name: row.name ?? flagOf(name), value };
  });
}

/** The flags and values with which a new member agrees with this one. Defaults are left out. */
export function joinArguments(flags: ServeFlags): readonly string[] {
  return Object.entries(AGREEMENT).flatMap(([name, row]) => {
    const flag = flagOf(name);
    const value = flags.unset.has(name) ? undefined : row.forNewMember?.(flags);
    const defaultText = SERVE_FLAGS.find((each) => each.flags.startsWith(`${flag} `))?.defaultText;
    return value === undefined || value === defaultText ? [] : [flag, value];
  });
}

export function flagOf(name: string): string {
  return `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

function byValue(value: Text, forNewMember: Text = value): ByValue {
  return { agree: 'by value', value, forNewMember };
}

function file(name: Name): Text {
  return (flags) => (flags[name] === undefined ? undefined : 'FILE');
}

function kindOfBackups({ backupTo }: ServeFlags): string {
  if (backupTo === undefined) return 'in the bucket of the logs';
  return backupTo === 'off' ? 'turned off by --backup-to' : 'in the location of --backup-to';
}

/** The parameters of a URL are left out: each member may have its own endpoint, and a proxy may have a password. */
function backupLocation(backupTo: string): string {
  if (backupTo === 'off') return backupTo;
  const [, scheme, path] = /^(\w+):\/\/(?:[^/?#]*@)?([^?#]*)/.exec(backupTo) ?? [];
  if (path === undefined) return resolve(backupTo.replace(/^local:/, ''));
  return `${scheme}://${path.replace(/\/$/, '')}/${backupTo.includes('?') ? '?PARAMETERS' : ''}`;
}
