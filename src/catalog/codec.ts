/**
 * The encoding of commands: the bytes of a Raft entry of kind `command`.
 *
 *   envelope = version:u8  member processEpoch sequence  requestId:string  stampMs  command
 *   command  = version:u8  tag:u8  fields  [principal]  [extension]
 *
 * The command is the last field and needs no length. Therefore a leader can stamp a command that a follower encoded, without
 * decoding it ({@link stampCommand}). Versions are single bytes and come first; a newer version is a NewerVersionError. The tags
 * are in `features.ts`. Encoders require a command that `validateCommand` accepted; integers out of range are
 * AssertionErrors.
 */
import { unlessEmpty, unlessZero } from '../shared/absent.js';
import { assertNever } from '../shared/assert.js';
import {
  BinaryReader,
  BinaryWriter,
  checkVersion,
  DecodeError,
  NewerVersionError,
  readVersion,
} from '../shared/binary.js';
import { hasExtension, isExtensible, readExtension, writeExtension } from './command-extension.js';
import { COMMAND_TAGS, NEWEST_LEVEL } from './features.js';
import {
  readAmendment,
  readChoice,
  readLabels,
  readOptional,
  readPolicy,
  writeAmendment,
  writeLabels,
  writeOptional,
  writePolicy,
} from './field-codec.js';
import { normalizeLabels } from './names.js';
import {
  BLOCKED_REASONS,
  type Command,
  type CommandEnvelope,
  type CommandKind,
  type Incarnation,
  type ProposalId,
} from './types.js';

const ENVELOPE_VERSION = 1;

/**
 * The versions that are written; one more for a command with an extension (`command-extension.ts`). Older versions stay readable
 * forever: log entries and request digests use them.
 */
const COMMAND_VERSIONS: Readonly<Record<CommandKind, number>> = {
  /** 2: by. */
  createStream: 2,
  markDeleted: 2,
  undelete: 2,
  /** 2: tombstoneRevision. */
  beginPurgeUndrained: 2,
  beginDrain: 1,
  beginPurge: 1,
  /** 2: blockedReason, uploadsAborted. */
  recordPurgeProgress: 2,
  /** 2: nextSweepTimeMs. 3: uploadsAborted. */
  markPurged: 3,
  forgetStream: 1,
  /** 2: discardNewWrites. 3: by. */
  retryPurge: 3,
  setPurgePaused: 2,
  /** 2: coversEarlier. 3: by. */
  openSession: 3,
  /** 2: by. */
  closeSession: 2,
  expireSession: 1,
  /** 2: foundDataOnly. */
  recordSweep: 2,
  adoptStream: 2,
  beginSweep: 1,
  bindBucket: 1,
  assignClusterUid: 1,
  raiseFeatureLevel: 1,
  holdStream: 2,
  releaseHold: 2,
  approvePurge: 2,
  setPolicy: 2,
  amendReceipt: 2,
};

/**
 * The kinds that end with the name of a principal, and the version that is written without one. Every member can read that version,
 * also during an upgrade.
 */
const VERSIONS_WITHOUT_PRINCIPAL: Readonly<Partial<Record<CommandKind, number>>> = {
  createStream: 1,
  markDeleted: 1,
  adoptStream: 1,
  openSession: 2,
  closeSession: 1,
  undelete: 1,
  retryPurge: 2,
  setPurgePaused: 1,
  holdStream: 1,
  releaseHold: 1,
  approvePurge: 1,
  setPolicy: 1,
  amendReceipt: 1,
};

const COMMAND_VERSION_MAX = Math.max(...Object.values(COMMAND_VERSIONS)) + 1;

const KINDS_BY_TAG: ReadonlyMap<number, CommandKind> = new Map(
  (Object.keys(COMMAND_TAGS) as CommandKind[]).map((kind) => [COMMAND_TAGS[kind], kind]),
);

const ADOPTED_STATES = ['ACTIVE', 'DELETED'] as const;
const PROGRESS_PHASES = ['RUNNING', 'RETRYING', 'BLOCKED'] as const;

// ----------------------------------------------------------------------------------------- envelope

/** The fields that are stamped around an encoded command. */
export interface CommandStamp {
  readonly proposal: ProposalId;
  readonly requestId: string | undefined;
  readonly stampMs: number;
  /** From {@link encodeCommand}. */
  readonly commandBytes: Uint8Array;
}

export function encodeEnvelope(envelope: CommandEnvelope): Uint8Array {
  return stampCommand({ ...envelope, commandBytes: encodeCommand(envelope.command) });
}

/** Returns the same bytes as `encodeEnvelope`, for a command that is already encoded. */
export function stampCommand({ proposal, requestId, stampMs, commandBytes }: CommandStamp): Uint8Array {
  return new BinaryWriter(80 + commandBytes.length)
    .u8(ENVELOPE_VERSION)
    .varint(proposal.member)
    .varint(proposal.processEpoch)
    .varint(proposal.sequence)
    .string(requestId ?? '')
    .varint(stampMs)
    .raw(commandBytes)
    .finish();
}

/** Throws DecodeError. */
export function decodeEnvelope(bytes: Uint8Array): CommandEnvelope {
  const reader = new BinaryReader(bytes);
  readVersion(reader, ENVELOPE_VERSION, 'envelope');
  const proposal = { member: reader.varint(), processEpoch: reader.varint(), sequence: reader.varint() };
  const requestId = unlessEmpty(reader.string());
  const stampMs = reader.varint();
  return { proposal, requestId, stampMs, command: decodeCommand(reader.rest()) };
}

// ------------------------------------------------------------------------------------------ command

/** Labels are written sorted by key, so that one map has one encoding (AIP-155). */
export function encodeCommand(command: Command): Uint8Array {
  const by = 'by' in command ? command.by : undefined;
  const newest = COMMAND_VERSIONS[command.kind];
  const version = by === undefined ? (VERSIONS_WITHOUT_PRINCIPAL[command.kind] ?? newest) : newest;
  const isExtended = hasExtension(command);
  const writer = new BinaryWriter(96).u8(isExtended ? newest + 1 : version).u8(COMMAND_TAGS[command.kind]);
  switch (command.kind) {
    case 'createStream':
      writer
        .string(command.tenant)
        .string(command.name)
        .string(command.prefix ?? '');
      writeLabels(writer, normalizeLabels(command.labels));
      break;
    case 'markDeleted':
      writeTarget(writer, command);
      writer
        .varint(command.gracePeriodMs)
        .varint(command.ifRevision ?? 0)
        .bool(command.allowMissing);
      break;
    case 'undelete':
    case 'approvePurge':
      writeTarget(writer, command);
      writer.varint(command.ifRevision ?? 0);
      break;
    case 'beginPurge':
      writer.varint(command.incarnation).varint(command.drainRevision);
      break;
    case 'beginPurgeUndrained':
      writer.varint(command.incarnation).varint(command.tombstoneRevision ?? 0);
      break;
    case 'beginDrain':
    case 'forgetStream':
      writer.varint(command.incarnation);
      break;
    case 'recordPurgeProgress':
      writer.varint(command.incarnation).u8(PROGRESS_PHASES.indexOf(command.phase));
      writer.varint(command.objectsDeleted).varint(command.bytesDeleted).varint(command.attempts);
      writer.string(command.lastError ?? '').varint(command.nextAttemptTimeMs ?? 0);
      writer.u8(BLOCKED_REASONS.indexOf(command.blockedReason)).varint(command.uploadsAborted);
      break;
    case 'markPurged':
      writer.varint(command.incarnation).varint(command.objectsDeleted).varint(command.bytesDeleted);
      writer.varint(command.reusableAfterMs).varint(command.nextSweepTimeMs ?? 0);
      writer.varint(command.uploadsAborted);
      break;
    case 'retryPurge':
      writeTarget(writer, command);
      writer.bool(command.discardNewWrites);
      break;
    case 'setPurgePaused':
      writeTarget(writer, { ...command, name: command.name ?? '' });
      writer.bool(command.paused);
      break;
    case 'openSession':
      writer.string(command.nodeId).varint(command.ttlMs).varint(command.uploadDeadlineMs);
      writer.bool(command.coversEarlier);
      break;
    case 'closeSession':
      writer.varint(command.sessionId).bool(command.settled);
      break;
    case 'expireSession':
      writer.varint(command.sessionId);
      break;
    case 'bindBucket':
      writer.string(command.bucketId).string(command.replaces ?? '');
      break;
    case 'assignClusterUid':
      writer.string(command.clusterUid);
      break;
    case 'raiseFeatureLevel':
      writer.varint(command.level).string(command.programVersion);
      break;
    case 'beginSweep':
      writer.varint(command.incarnation).varint(command.reusableAfterMs);
      break;
    case 'recordSweep':
      writer.varint(command.incarnation).varint(command.objectsFound).varint(command.bytesFound);
      writer
        .varint(command.newestWriteMs ?? 0)
        .varint(command.nextSweepTimeMs ?? 0)
        .bool(command.foundDataOnly);
      break;
    case 'adoptStream':
      writer.string(command.tenant).string(command.name).string(command.prefix);
      writeLabels(writer, normalizeLabels(command.labels));
      writer.u8(ADOPTED_STATES.indexOf(command.state)).varint(command.gracePeriodMs);
      break;
    case 'holdStream':
      writeTarget(writer, command);
      writer.string(command.reason);
      break;
    case 'releaseHold':
      writeTarget(writer, command);
      break;
    case 'amendReceipt':
      writeTarget(writer, command);
      writeAmendment(writer, command);
      break;
    case 'setPolicy':
      writeOptional(writer, command.policy, (policy) => {
        writePolicy(writer, policy);
      });
      writer.varint(command.ifRevision ?? 0);
      break;
    default:
      assertNever(command);
  }
  if (isExtended) writeExtension(writer.string(by ?? ''), command);
  else if (by !== undefined) writer.string(by);
  return writer.finish();
}

/** Throws DecodeError. The result has the right types; `validateCommand` checks the values. */
export function decodeCommand(bytes: Uint8Array): Command {
  const reader = new BinaryReader(bytes);
  const version = readVersion(reader, COMMAND_VERSION_MAX, 'command');
  const tag = reader.u8();
  const kind = KINDS_BY_TAG.get(tag);
  if (tag > NEWEST_LEVEL) {
    throw new NewerVersionError(
      `a command has feature level ${tag}, but this program knows only levels up to ${NEWEST_LEVEL}: use a newer version`,
    );
  }
  if (kind === undefined) throw new DecodeError(`unknown command tag ${tag}`);
  checkVersion(version, COMMAND_VERSIONS[kind] + (isExtensible(kind) ? 1 : 0), kind);
  const isExtended = version > COMMAND_VERSIONS[kind];
  const command = readFields(reader, kind, version);
  const hasPrincipal = version > (VERSIONS_WITHOUT_PRINCIPAL[kind] ?? version);
  const by = isExtended ? unlessEmpty(reader.string()) : hasPrincipal ? reader.string() : undefined;
  const extension = isExtended ? readExtension(reader, kind) : {};
  reader.end();
  return { ...command, ...(by === undefined ? {} : { by }), ...extension };
}

// Object literals evaluate their properties in order, so the fields are read in the order in which they were written.
function readFields(reader: BinaryReader, kind: CommandKind, version: number): Command {
  switch (kind) {
    case 'createStream':
      return {
        kind,
        tenant: reader.string(),
        name: reader.string(),
        prefix: unlessEmpty(reader.string()),
        labels: readLabels(reader),
      };
    case 'markDeleted':
      return {
        kind,
        ...readTarget(reader),
        gracePeriodMs: reader.varint(),
        ifRevision: unlessZero(reader.varint()),
        allowMissing: reader.bool(),
      };
    case 'undelete':
    case 'approvePurge':
      return { kind, ...readTarget(reader), ifRevision: unlessZero(reader.varint()) };
    case 'beginPurge':
      return { kind, incarnation: reader.varint(), drainRevision: reader.varint() };
    case 'beginPurgeUndrained':
      return {
        kind,
        incarnation: reader.varint(),
        tombstoneRevision: version >= 2 ? unlessZero(reader.varint()) : undefined,
      };
    case 'beginDrain':
    case 'forgetStream':
      return { kind, incarnation: reader.varint() };
    case 'recordPurgeProgress':
      return {
        kind,
        incarnation: reader.varint(),
        phase: readChoice(reader, PROGRESS_PHASES, 'phase'),
        objectsDeleted: reader.varint(),
        bytesDeleted: reader.varint(),
        attempts: reader.varint(),
        lastError: unlessEmpty(reader.string()),
        nextAttemptTimeMs: unlessZero(reader.varint()),
        blockedReason: version >= 2 ? readChoice(reader, BLOCKED_REASONS, 'blocked reason') : 'NONE',
        uploadsAborted: version >= 2 ? reader.varint() : 0,
      };
    case 'markPurged':
      return {
        kind,
        incarnation: reader.varint(),
        objectsDeleted: reader.varint(),
        bytesDeleted: reader.varint(),
        reusableAfterMs: reader.varint(),
        nextSweepTimeMs: version >= 2 ? unlessZero(reader.varint()) : undefined,
        uploadsAborted: version >= 3 ? reader.varint() : 0,
      };
    case 'retryPurge':
      return { kind, ...readTarget(reader), discardNewWrites: version >= 2 && reader.bool() };
    case 'setPurgePaused': {
      const target = readTarget(reader);
      return { kind, ...target, name: unlessEmpty(target.name), paused: reader.bool() };
    }
    case 'openSession':
      return {
        kind,
        nodeId: reader.string(),
        ttlMs: reader.varint(),
        uploadDeadlineMs: reader.varint(),
        coversEarlier: version >= 2 && reader.bool(),
      };
    case 'closeSession':
      return { kind, sessionId: reader.varint(), settled: reader.bool() };
    case 'expireSession':
      return { kind, sessionId: reader.varint() };
    case 'bindBucket':
      return { kind, bucketId: reader.string(), replaces: unlessEmpty(reader.string()) };
    case 'assignClusterUid':
      return { kind, clusterUid: reader.string() };
    case 'raiseFeatureLevel':
      return { kind, level: reader.varint(), programVersion: reader.string() };
    case 'beginSweep':
      return { kind, incarnation: reader.varint(), reusableAfterMs: reader.varint() };
    case 'recordSweep':
      return {
        kind,
        incarnation: reader.varint(),
        objectsFound: reader.varint(),
        bytesFound: reader.varint(),
        newestWriteMs: unlessZero(reader.varint()),
        nextSweepTimeMs: unlessZero(reader.varint()),
        foundDataOnly: version >= 2 && reader.bool(),
      };
    case 'adoptStream':
      return {
        kind,
        tenant: reader.string(),
        name: reader.string(),
        prefix: reader.string(),
        labels: readLabels(reader),
        state: readChoice(reader, ADOPTED_STATES, 'adopted state'),
        gracePeriodMs: reader.varint(),
      };
    case 'holdStream':
      return { kind, ...readTarget(reader), reason: reader.string() };
    case 'releaseHold':
      return { kind, ...readTarget(reader) };
    case 'amendReceipt': {
      const { incarnation = 0, ...target } = readTarget(reader);
      return { kind, ...target, incarnation, ...readAmendment(reader) };
    }
    case 'setPolicy':
      return {
        kind,
        policy: readOptional(reader, () => readPolicy(reader)),
        ifRevision: unlessZero(reader.varint()),
      };
    default:
      return assertNever(kind);
  }
}

// ------------------------------------------------------------------------------------------- pieces

interface Target {
  readonly tenant: string;
  readonly name: string;
  readonly incarnation: Incarnation | undefined;
}

function writeTarget(writer: BinaryWriter, target: Target): void {
  writer
    .string(target.tenant)
    .string(target.name)
    .varint(target.incarnation ?? 0);
}

function readTarget(reader: BinaryReader): Target {
  return { tenant: reader.string(), name: reader.string(), incarnation: unlessZero(reader.varint()) };
}
