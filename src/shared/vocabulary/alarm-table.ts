/**
 * How serious each alarm is, and what helps. `status`, `doctor`, the status page and the webhook read this table, and tests hold the
 * Prometheus alerts and the manual against it. The alarm's own message has the cause.
 */
import { HOUR_MS, MINUTE_MS } from '../time-units.js';

/**
 * critical: ingestion, writes or the bucket have failed or are about to, or data is at risk.
 * warning: something does not recover without help.
 * info: it can wait, or may be a choice.
 */
const SEVERITIES = ['critical', 'warning', 'info'] as const;
export type AlarmSeverity = (typeof SEVERITIES)[number];

interface AlarmDescription {
  readonly severity: AlarmSeverity;
  /** How long the alarm must last before the webhook posts it and its Prometheus alert fires. Absent: not at all. */
  readonly waitMs?: number;
  /** What is wrong, as one sentence that is true for every cause. */
  readonly title: string;
  /**
   * Only for an alarm that has one remedy, whatever its cause is. Any other advice belongs in the message, beside its cause.
   * `member` is the subject of the alarm, such as "member 2".
   */
  readonly advice?: (member: string) => string;
  /** The command to begin with. */
  readonly next: `${'sexton' | 'df' | 'timedatectl'} ${string}`;
  /** The message may name streams or principals, and is therefore hidden from a caller who is limited to some streams. */
  readonly mayNameStreams: boolean;
}

const MEMBERS = 'sexton member list';
const PURGES = 'sexton purge list';
const SESSIONS = 'sexton session list';
const DELETED = 'sexton stream list --state deleted';
const CHECK_CLOCK = 'timedatectl status';
const RECOVERY_GUIDE = 'docs/operating/backup.md#an-outdated-catalog';

/** Alarms of the same severity are shown in this order. */
export const ALARMS = {
  COMMITTED_ENTRIES_LOST: {
    severity: 'critical',
    title: 'Committed changes may be lost.',
    advice: (member) => `do not replace ${member}, and leave purges paused`,
    next: PURGES,
    mayNameStreams: false,
  },
  DIGEST_MISMATCH: {
    severity: 'critical',
    title: 'The members disagree about the catalog.',
    next: MEMBERS,
    mayNameStreams: false,
  },
  TIME_UNKNOWN: {
    severity: 'critical',
    waitMs: MINUTE_MS,
    title: 'The cluster has no reliable time.',
    next: CHECK_CLOCK,
    mayNameStreams: false,
  },
  NO_FAULT_TOLERANCE: {
    severity: 'critical',
    waitMs: 2 * MINUTE_MS,
    title: 'The cluster cannot lose another member.',
    next: MEMBERS,
    mayNameStreams: false,
  },
  DISK_NEARLY_FULL: {
    severity: 'critical',
    waitMs: MINUTE_MS,
    title: "A member's disk is nearly full.",
    advice: (member) => `free space or inodes on the disk of ${member}, or it will stop`,
    next: 'df -h; df -i',
    mayNameStreams: false,
  },
  CERTIFICATE_INVALID: {
    severity: 'critical',
    waitMs: MINUTE_MS,
    title: 'A certificate is not valid.',
    advice: (member) => `replace the certificate files of ${member}, unless only its clock is wrong`,
    next: 'sexton doctor',
    mayNameStreams: true,
  },
  STORAGE_NOT_READY: {
    severity: 'critical',
    waitMs: 10 * MINUTE_MS,
    title: 'Nothing is purged, because the object store is not ready.',
    next: 'sexton status',
    mayNameStreams: false,
  },
  FOREIGN_MARKER: {
    severity: 'critical',
    title: "Nothing is purged, because the bucket's marker is not this cluster's.",
    next: 'sexton status',
    mayNameStreams: false,
  },
  PURGES_PAUSED_AFTER_RESTORE: {
    severity: 'critical',
    title: 'Purges and writers wait, because the catalog may be outdated.',
    advice: () =>
      `restore a newer backup if the alarm names one, unless a clone of this cluster has saved it; otherwise stop any clone, adopt the lost streams with 'sexton adopt --all', then admit the writers with 'sexton purge resume --all' (${RECOVERY_GUIDE})`,
    next: 'sexton stream list --all',
    mayNameStreams: false,
  },
  SESSIONS_REFUSED: {
    severity: 'critical',
    title: 'Writers cannot open sessions.',
    next: SESSIONS,
    mayNameStreams: true,
  },
  PURGES_AWAIT_APPROVAL: {
    severity: 'critical',
    title: 'Deletes wait for approval.',
    next: DELETED,
    mayNameStreams: true,
  },
  GRACE_PERIOD_SHORT: {
    severity: 'critical',
    title: 'Data will be destroyed sooner than usual.',
    next: DELETED,
    mayNameStreams: true,
  },
  DELETE_PENDING: {
    severity: 'critical',
    title: 'Parseable is erasing a stream that should be kept, or does so at its next start.',
    next: 'sexton check',
    mayNameStreams: true,
  },
  HELD_STREAMS_DAMAGED: {
    severity: 'critical',
    title: 'Held streams are damaged.',
    next: 'sexton check',
    mayNameStreams: true,
  },
  RETENTION_NOT_SUSPENDED: {
    severity: 'critical',
    waitMs: MINUTE_MS,
    title: "Parseable's retention may still delete days of a held stream.",
    next: 'sexton stream list --held',
    mayNameStreams: true,
  },
  GATEWAY_WITHOUT_NODES: {
    severity: 'critical',
    waitMs: MINUTE_MS,
    title: 'A gateway lacks a working node, so events or queries are at risk.',
    next: 'sexton status',
    mayNameStreams: true,
  },
  GATEWAY_GONE: {
    severity: 'critical',
    waitMs: MINUTE_MS,
    title: 'No gateway reports.',
    next: SESSIONS,
    mayNameStreams: true,
  },
  DISK_STALLED: {
    severity: 'critical',
    waitMs: 2 * MINUTE_MS,
    title: 'A member answers, but cannot store its data safely.',
    next: MEMBERS,
    mayNameStreams: false,
  },
  MEMBER_UNREACHABLE: {
    severity: 'warning',
    waitMs: 5 * MINUTE_MS,
    title: 'A member does not answer the leader.',
    next: MEMBERS,
    mayNameStreams: false,
  },
  RESTART_LOOP: {
    severity: 'warning',
    title: 'A member or a gateway keeps restarting.',
    next: 'sexton status --verbose',
    mayNameStreams: true,
  },
  FREQUENT_ELECTIONS: {
    severity: 'warning',
    waitMs: MINUTE_MS,
    title: 'The leader keeps changing.',
    next: 'sexton status --verbose',
    mayNameStreams: false,
  },
  CALLS_REFUSED: {
    severity: 'warning',
    waitMs: 2 * MINUTE_MS,
    title: 'A member is overloaded, and refuses calls.',
    advice: (member) =>
      `slow down the clients that call most, or give ${member} more CPU time; refused calls changed nothing and can be repeated`,
    next: 'sexton status',
    mayNameStreams: true,
  },
  MEMBER_BEHIND: {
    severity: 'warning',
    waitMs: 5 * MINUTE_MS,
    title: 'A member answers, but has not caught up.',
    advice: (member) =>
      `stop no other member until ${member} has caught up; if it makes no progress, check its disk, and its network with large packets (MTU)`,
    next: MEMBERS,
    mayNameStreams: false,
  },
  DISK_SLOW: {
    severity: 'warning',
    waitMs: 2 * MINUTE_MS,
    title: "A member's disk is slow.",
    advice: (member) =>
      `find what else uses the disk of ${member}, or move its data directory to a faster disk`,
    next: 'sexton status',
    mayNameStreams: false,
  },
  MEMBERS_DISCONNECTED: {
    severity: 'warning',
    waitMs: 5 * MINUTE_MS,
    title: 'A connection between two members fails.',
    next: MEMBERS,
    mayNameStreams: false,
  },
  FILE_REFUSED: {
    severity: 'warning',
    waitMs: 5 * MINUTE_MS,
    title: 'A member cannot load a file, and keeps its last valid contents.',
    next: 'sexton doctor',
    mayNameStreams: true,
  },
  SETTINGS_DIFFER: {
    severity: 'warning',
    waitMs: 15 * MINUTE_MS,
    title: 'The members do not share a setting, the bucket or the backup location.',
    next: 'sexton status',
    mayNameStreams: true,
  },
  ACCESS_FILES_DIFFER: {
    severity: 'warning',
    waitMs: 5 * MINUTE_MS,
    title: 'The members admit different callers.',
    advice: () =>
      'give every member the current access file, key files, client CA file and cluster secrets; only a new flag needs a restart',
    next: 'sexton doctor',
    mayNameStreams: false,
  },
  ACCESS_LOG_FAILED: {
    severity: 'warning',
    waitMs: MINUTE_MS,
    title: 'Lines of the access log are late or lost.',
    next: 'sexton doctor',
    mayNameStreams: true,
  },
  WEBHOOK_FAILED: {
    severity: 'warning',
    waitMs: 5 * MINUTE_MS,
    title: 'Alarms or notices may not reach their webhook.',
    advice: (member) => `check the URL of that webhook, and the network from ${member} to the receiver`,
    next: 'sexton doctor --test-webhook',
    mayNameStreams: false,
  },
  RECOVERY_UNFINISHED: {
    severity: 'warning',
    title: 'The catalog has gone back in time, and earlier deletes are paused.',
    advice: () =>
      `adopt the lost streams, whose writers wait, and repeat the lost undeletes, holds, pauses and policy changes, then run 'sexton purge finish-recovery', which without --yes only shows what is left (${RECOVERY_GUIDE})`,
    next: DELETED,
    mayNameStreams: true,
  },
  GRACE_PERIOD_RAISED: {
    severity: 'warning',
    title: 'Somebody asked for less than the minimum grace period.',
    next: DELETED,
    mayNameStreams: true,
  },
  PURGE_BLOCKED: {
    severity: 'warning',
    waitMs: 5 * MINUTE_MS,
    title: 'Deleted data cannot be purged.',
    next: 'sexton purge list --phase BLOCKED',
    mayNameStreams: true,
  },
  PURGES_STOPPED: {
    severity: 'warning',
    waitMs: 10 * MINUTE_MS,
    title: 'Nothing is purged.',
    next: PURGES,
    mayNameStreams: false,
  },
  STREAMS_DAMAGED: {
    severity: 'warning',
    title: 'Streams are damaged.',
    next: 'sexton check',
    mayNameStreams: true,
  },
  COMMITTED_TIME_AHEAD: {
    severity: 'warning',
    waitMs: 5 * MINUTE_MS,
    title: "The cluster's time is ahead of its clocks.",
    next: CHECK_CLOCK,
    mayNameStreams: false,
  },
  CLOCK_OFFSET: {
    severity: 'warning',
    waitMs: 5 * MINUTE_MS,
    title: 'A clock is wrong.',
    next: CHECK_CLOCK,
    mayNameStreams: false,
  },
  CERTIFICATE_EXPIRING: {
    severity: 'warning',
    waitMs: HOUR_MS,
    title: 'A certificate expires soon.',
    advice: (member) => `renew the certificate that the alarm of ${member} names`,
    next: 'sexton doctor',
    mayNameStreams: true,
  },
  ISSUER_UNREACHABLE: {
    severity: 'warning',
    waitMs: 10 * MINUTE_MS,
    title: 'The keys of a token issuer cannot be fetched.',
    advice: (member) => `check the issuer of JWTs, and the network from ${member} to it`,
    next: 'sexton doctor',
    mayNameStreams: true,
  },
  INGEST_NODE_DOWN: {
    severity: 'warning',
    waitMs: 15 * MINUTE_MS,
    title: 'There is a problem with a Parseable node.',
    next: SESSIONS,
    mayNameStreams: true,
  },
  HELPER_GONE: {
    severity: 'warning',
    waitMs: 5 * MINUTE_MS,
    title: 'The helper does not report.',
    next: SESSIONS,
    mayNameStreams: true,
  },
  PURGE_OVERDUE: {
    severity: 'warning',
    waitMs: 15 * MINUTE_MS,
    title: 'A purge takes longer than it should.',
    next: 'sexton status',
    mayNameStreams: true,
  },
  STORAGE_NOT_WRITABLE: {
    severity: 'warning',
    waitMs: 5 * MINUTE_MS,
    title: 'The leader cannot write to the object store.',
    next: 'sexton status',
    mayNameStreams: false,
  },
  BACKUP_OVERDUE: {
    severity: 'warning',
    waitMs: MINUTE_MS,
    title: 'There is a problem with the scheduled backups.',
    next: 'sexton status',
    mayNameStreams: true,
  },
  MEMBER_WITHOUT_STORE: {
    severity: 'warning',
    waitMs: MINUTE_MS,
    title: 'A member cannot use the object store.',
    next: 'sexton status',
    mayNameStreams: false,
  },
  CLIENTS_STILL_SENDING: {
    severity: 'warning',
    waitMs: 15 * MINUTE_MS,
    title: 'Deleted streams still receive events.',
    next: PURGES,
    mayNameStreams: true,
  },
  RETENTION_NOT_RESTORED: {
    severity: 'warning',
    waitMs: 5 * MINUTE_MS,
    title: "Parseable's retention of a stream that is no longer held may still be suspended.",
    next: 'sexton doctor',
    mayNameStreams: true,
  },
  SCAN_FAILING: {
    severity: 'warning',
    title: 'Scans of the bucket do not complete.',
    advice: () => 'remove the cause, and scan again',
    next: 'sexton usage --scan',
    mayNameStreams: true,
  },
  STREAM_REBORN: {
    severity: 'info',
    waitMs: 5 * MINUTE_MS,
    title: 'A purged stream has data again.',
    next: 'sexton purge list --phase DONE',
    mayNameStreams: true,
  },
  HOT_TIER_REMAINS: {
    severity: 'info',
    title: "A query node's hot tier may still have purged data.",
    next: 'sexton purge history',
    mayNameStreams: true,
  },
  STREAMS_UNCHECKED: {
    severity: 'info',
    title: 'Some streams are too large to be checked for damage.',
    advice: () => 'find the days that were left out, and verify them with a query',
    next: 'sexton check',
    mayNameStreams: true,
  },
  RESIDUE_FOUND: {
    severity: 'info',
    title: 'The bucket has residue.',
    next: 'sexton audit',
    mayNameStreams: true,
  },
  INSECURE: {
    severity: 'info',
    waitMs: HOUR_MS,
    title: 'A member is not protected.',
    advice: (member) => `start ${member} with TLS and an access file, and without --insecure`,
    next: 'sexton serve --help',
    mayNameStreams: false,
  },
} satisfies Readonly<Record<string, AlarmDescription>>;

/** No leader can raise this one. `status` and the page find it themselves, and Prometheus has a rule of its own. */
export const NO_LEADER = {
  severity: 'critical',
  waitMs: 5 * MINUTE_MS,
  title: 'A member has no leader.',
  next: 'sexton status',
  mayNameStreams: false,
} as const satisfies AlarmDescription;

/** A new leader needs this long to find an overdue purge again: five minutes without progress, and two to notice it. */
export const OVERDUE_FOUND_AFTER_MS = 7 * MINUTE_MS;

/** A kind that only a newer server knows. It may be serious, and its message may name anything. */
const UNKNOWN_ALARM: AlarmDescription = {
  severity: 'critical',
  title: 'The cluster reports a problem.',
  advice: () => 'a newer version of Sexton has advice for this alarm',
  next: 'sexton --version',
  mayNameStreams: true,
};

const BY_KIND: ReadonlyMap<string, AlarmDescription> = new Map(Object.entries(ALARMS));

const WORST_FIRST: readonly AlarmDescription[] = SEVERITIES.flatMap((severity) =>
  [...BY_KIND.values(), UNKNOWN_ALARM].filter((each) => each.severity === severity),
);

export function describeAlarm(kind: string): AlarmDescription {
  return BY_KIND.get(kind) ?? UNKNOWN_ALARM;
}

/** '': the message has the advice, or the cause speaks for itself. */
export function alarmAdvice(kind: string, memberId: number): string {
  return describeAlarm(kind).advice?.(`member ${memberId}`) ?? '';
}

export function worstFirst<Alarm extends { readonly kind: string }>(
  alarms: readonly Alarm[],
): readonly Alarm[] {
  const rank = ({ kind }: Alarm): number => WORST_FIRST.indexOf(describeAlarm(kind));
  return alarms.toSorted((a, b) => rank(a) - rank(b));
}
