/**
 * PeerReport on the wire (`raft-wire.ts` puts it into frames). Times are milliseconds here and whole
 * microseconds on the wire, which is far more precise than any machine's clock.
 */
import type { BucketReport__Output } from '../../../generated/sexton/raft/v1/BucketReport.js';
import type {
  HeardMember as WireHeardMember,
  HeardMember__Output,
} from '../../../generated/sexton/raft/v1/HeardMember.js';
import type {
  PeerReport as WirePeerReport,
  PeerReport__Output,
} from '../../../generated/sexton/raft/v1/PeerReport.js';
import { unlessEmpty, unlessZero } from '../../../shared/absent.js';
import { isHostPort } from '../../../shared/host-port.js';
import { cutMessage } from '../../../shared/text.js';
import type {
  BucketReport,
  HeardMember,
  PeerReport,
  ReportedAlarm,
  ReportedSetting,
  TokenFinding,
} from '../transport.js';
import { WireError } from '../../../rpc/protobuf-wire.js';

/** The maximum number of members in one report: more than any cluster has. */
export const HEARD_MAX = 64;
/** Covers the difference between the years 1970 and 2100. Twice this value is still a safe integer. */
const MICROSECONDS_MAX = 4e15;
/** Three numbers of at most eight bytes and one of at most five, with their tags. */
const HEARD_BYTES = 40;
/** `runningMs`, `featureLevel`, `logWriteMs`, `appliedIndex`, `defaultGracePeriodMs`, `reportsAlarms` and the lengths of five texts, with their tags. */
const FIXED_BYTES = 9 + 6 + 9 + 9 + 9 + 2 + 3 + 3 + 3 + 4 + 4;
const PROBLEM_CHARACTERS_MAX = 512;
/** A member has at most one alarm of each kind about itself, and there are fewer such kinds. */
const ALARMS_MAX = 16;
/** The lengths of an alarm and of its two texts, with their tags. */
const ALARM_BYTES = 9;
const SETTINGS_MAX = 64;
/** As for an alarm, but the tag has two bytes. */
const SETTING_BYTES = 10;
/** A token becomes part of a key. */
const BUCKET_TEXT = /^[\da-z-]{0,64}$/;
/** Four such texts and a flag, with their lengths and tags. */
const BUCKET_BYTES = 4 + 4 * 66 + 2;
const FINDINGS: readonly TokenFinding[] = ['found', 'missing', 'unwritten'];

/** The size that the report adds to an empty item in a frame, never too low. */
export function peerReportBytes(report: PeerReport): number {
  const alarms = bounded(report.alarms);
  const settings = boundedSettings(report.settings);
  const texts = [
    ...settings.map(({ name, value }) => name + value),
    report.httpAddress ?? '',
    shortenedMessage(report.storeProblem),
    shortened(report.accessDigest),
    shortened(report.newestBackup),
    shortenedMessage(report.backupProblem),
    ...alarms.map(({ kind, message }) => kind + message),
  ].join('');
  return (
    FIXED_BYTES +
    report.heard.length * HEARD_BYTES +
    alarms.length * ALARM_BYTES +
    settings.length * SETTING_BYTES +
    (report.bucket === undefined ? 0 : BUCKET_BYTES) +
    Buffer.byteLength(texts)
  );
}

export function toWireReport(report: PeerReport): WirePeerReport {
  return {
    sequence: report.sequence,
    wallMs: Math.max(0, report.wallMs),
    echo: report.echo ?? 0,
    echoHeldUs: micros(report.echoHeldMs),
    heard: report.heard.map(toWireHeard),
    runningUs: optionalMicros(report.runningMs),
    newestCommandTag: report.featureLevel ?? 0,
    logWriteUs: optionalMicros(report.logWriteMs),
    appliedIndex: report.appliedIndex ?? 0,
    httpAddress: report.httpAddress ?? '',
    defaultGracePeriodMs: report.defaultGracePeriodMs ?? 0,
    storeProblem: shortenedMessage(report.storeProblem),
    accessDigest: shortened(report.accessDigest),
    newestBackup: shortened(report.newestBackup),
    backupProblem: shortenedMessage(report.backupProblem),
    reportsAlarms: report.alarms !== undefined,
    alarms: bounded(report.alarms),
    settings: boundedSettings(report.settings),
    ...(report.bucket && { bucket: toWireBucket(report.bucket) }),
  };
}

function toWireBucket({ process, receiverProcess = '', token, finding }: BucketReport): BucketReport__Output {
  return {
    process,
    receiverProcess,
    hasTried: token !== undefined,
    token: token ?? '',
    finding: finding ?? '',
  };
}

function toWireHeard({ member, agoMs, clock }: HeardMember): WireHeardMember {
  const offsetMs = clock?.offsetMs ?? 0;
  return {
    member,
    agoUs: micros(agoMs),
    clockOffsetUs: Math.sign(offsetMs) * micros(Math.abs(offsetMs)),
    clockErrorUs: optionalMicros(clock?.errorMs),
  };
}

/** Throws WireError. */
export function readPeerReport(wire: PeerReport__Output): PeerReport {
  const { sequence, wallMs, heard, runningUs, logWriteUs, appliedIndex, httpAddress, defaultGracePeriodMs } =
    wire;
  if (heard.length > HEARD_MAX) throw new WireError(`a peer report has more than ${HEARD_MAX} members`);
  if (sequence === 0) throw new WireError('a peer report has no sequence');
  return {
    sequence,
    wallMs,
    echo: unlessZero(wire.echo),
    echoHeldMs: wire.echoHeldUs / 1000,
    featureLevel: unlessZero(wire.newestCommandTag),
    heard: heard.map(readHeard),
    ...(runningUs === 0 ? {} : { runningMs: runningUs / 1000 }),
    ...(logWriteUs === 0 ? {} : { logWriteMs: logWriteUs / 1000 }),
    ...(appliedIndex === 0 ? {} : { appliedIndex }),
    ...(isHostPort(httpAddress) ? { httpAddress } : {}),
    ...(defaultGracePeriodMs === 0 ? {} : { defaultGracePeriodMs }),
    ...(wire.storeProblem === '' ? {} : { storeProblem: shortened(wire.storeProblem) }),
    ...(wire.accessDigest === '' ? {} : { accessDigest: shortened(wire.accessDigest) }),
    ...(wire.newestBackup === '' ? {} : { newestBackup: shortened(wire.newestBackup) }),
    ...(wire.backupProblem === '' ? {} : { backupProblem: shortened(wire.backupProblem) }),
    ...(wire.reportsAlarms ? { alarms: bounded(wire.alarms) } : {}),
    ...(wire.settings.length === 0 ? {} : { settings: boundedSettings(wire.settings) }),
    ...(wire.bucket && { bucket: readBucket(wire.bucket) }),
  };
}

function readBucket({
  process,
  receiverProcess,
  hasTried,
  token,
  finding,
}: BucketReport__Output): BucketReport {
  if (![process, receiverProcess, token].every((text) => BUCKET_TEXT.test(text)))
    throw new WireError('a peer report has an invalid bucket token or process id');
  return {
    process,
    receiverProcess: unlessEmpty(receiverProcess),
    token: hasTried ? token : undefined,
    finding: FINDINGS.find((each) => each === finding),
  };
}

function readHeard({ member, agoUs, clockOffsetUs, clockErrorUs }: HeardMember__Output): HeardMember {
  if (member === 0) throw new WireError('a member in a peer report has no id');
  const agoMs = agoUs / 1000;
  if (clockErrorUs === 0) return { member, agoMs };
  return { member, agoMs, clock: { offsetMs: clockOffsetUs / 1000, errorMs: clockErrorUs / 1000 } };
}

function boundedSettings(settings: readonly ReportedSetting[] = []): ReportedSetting[] {
  return settings
    .slice(0, SETTINGS_MAX)
    .map(({ name, value }) => ({ name: shortened(name), value: shortened(value) }));
}

function bounded(alarms: readonly ReportedAlarm[] = []): ReportedAlarm[] {
  return alarms
    .slice(0, ALARMS_MAX)
    .map(({ kind, message }) => ({ kind: shortened(kind), message: shortenedMessage(message) }));
}

/** The buffer replaces half of a surrogate pair, which would not be valid UTF-8. */
export function shortened(problem: string | undefined): string {
  return problem === undefined ? '' : Buffer.from(problem.slice(0, PROBLEM_CHARACTERS_MAX)).toString();
}

/** Only for texts that people read. Members of different versions compare the others, and must cut them alike. */
function shortenedMessage(message = ''): string {
  return shortened(cutMessage(message, PROBLEM_CHARACTERS_MAX));
}

/** On the wire, 0 means that the value is absent. */
function optionalMicros(ms: number | undefined): number {
  return ms === undefined ? 0 : Math.max(1, micros(ms));
}

function micros(ms: number): number {
  return Math.min(MICROSECONDS_MAX, Math.max(0, Math.round(ms * 1000)));
}
