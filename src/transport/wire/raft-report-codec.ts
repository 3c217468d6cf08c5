/**
 * PeerReport on the wire (`raft-wire.ts` puts it into frames). Times are milliseconds here and whole
 * microseconds on the wire, which is far more precise than any machine's clock.
 */
import { unlessZero } from '../../shared/absent.js';
import type { HeardMember, PeerReport } from '../transport.js';
import { type ProtoReader, type ReverseProtoWriter, WireError } from '../../rpc/protobuf-wire.js';
import type { MemberId } from '../../shared/ids.js';

/** The maximum number of members in one report: more than any cluster has. */
export const HEARD_MAX = 64;
/** Covers the difference between the years 1970 and 2100. Twice this value is still a safe integer. */
const MICROSECONDS_MAX = 4e15;
/** Three numbers of at most eight bytes and one of at most five, with their tags. */
const HEARD_BYTES = 40;
/** `runningMs`, `featureLevel` and `logWriteMs`, with their tags. */
const FIXED_BYTES = 9 + 6 + 9;

/** The size that the report adds to an empty item in a frame, never too low. */
export function peerReportBytes(report: PeerReport): number {
  return FIXED_BYTES + report.heard.length * HEARD_BYTES;
}

export function writePeerReport(writer: ReverseProtoWriter, report: PeerReport): void {
  if (report.logWriteMs !== undefined) writer.uint(8, Math.max(1, micros(report.logWriteMs)));
  writer.uint(7, report.featureLevel ?? 0);
  if (report.runningMs !== undefined) writer.uint(6, Math.max(1, micros(report.runningMs)));
  for (let at = report.heard.length - 1; at >= 0; at--) {
    const { member, agoMs, clock } = report.heard[at] as HeardMember;
    const start = writer.length;
    if (clock !== undefined) {
      writer.uint(4, Math.max(1, micros(clock.errorMs)));
      writer.uint(3, zigzag(clock.offsetMs));
    }
    writer.uint(2, micros(agoMs));
    writer.uint(1, member);
    writer.endMessage(5, start);
  }
  writer.uint(4, micros(report.echoHeldMs));
  writer.uint(3, report.echo ?? 0);
  writer.uint(2, Math.max(0, report.wallMs));
  writer.uint(1, report.sequence);
}

/** Throws WireError. */
export function readPeerReport(reader: ProtoReader): PeerReport {
  const report = { sequence: 0, wallMs: 0, echo: 0, echoHeldMs: 0, featureLevel: 0 };
  let runningUs = 0;
  let logWriteUs = 0;
  const heard: HeardMember[] = [];
  while (reader.next()) {
    switch (reader.field) {
      case 1:
        report.sequence = reader.uint();
        break;
      case 2:
        report.wallMs = reader.uint();
        break;
      case 3:
        report.echo = reader.uint();
        break;
      case 4:
        report.echoHeldMs = reader.uint() / 1000;
        break;
      case 5:
        if (heard.length === HEARD_MAX)
          throw new WireError(`a peer report has more than ${HEARD_MAX} members`);
        heard.push(reader.message(readHeard));
        break;
      case 6:
        runningUs = reader.uint();
        break;
      case 7:
        report.featureLevel = reader.uint32();
        break;
      case 8:
        logWriteUs = reader.uint();
        break;
      default:
        reader.skip();
    }
  }
  if (report.sequence === 0) throw new WireError('a peer report has no sequence');
  return {
    ...report,
    echo: unlessZero(report.echo),
    featureLevel: unlessZero(report.featureLevel),
    heard,
    ...(runningUs === 0 ? {} : { runningMs: runningUs / 1000 }),
    ...(logWriteUs === 0 ? {} : { logWriteMs: logWriteUs / 1000 }),
  };
}

function readHeard(reader: ProtoReader): HeardMember {
  let member: MemberId = 0;
  let agoUs = 0;
  let offset = 0;
  let errorUs = 0;
  while (reader.next()) {
    if (reader.field === 1) member = reader.uint32();
    else if (reader.field === 2) agoUs = reader.uint();
    else if (reader.field === 3) offset = reader.uint();
    else if (reader.field === 4) errorUs = reader.uint();
    else reader.skip();
  }
  if (member === 0) throw new WireError('a member in a peer report has no id');
  const agoMs = agoUs / 1000;
  if (errorUs === 0) return { member, agoMs };
  return { member, agoMs, clock: { offsetMs: unzigzag(offset) / 1000, errorMs: errorUs / 1000 } };
}

function micros(ms: number): number {
  return Math.min(MICROSECONDS_MAX, Math.max(0, Math.round(ms * 1000)));
}

/** Protobuf's sint64: small numbers of either sign need few bytes. */
function zigzag(ms: number): number {
  const us = micros(Math.abs(ms));
  return ms < 0 && us > 0 ? 2 * us - 1 : 2 * us;
}

function unzigzag(value: number): number {
  return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
}
