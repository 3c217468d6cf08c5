/**
 * The encoding of commands: the bytes of a Raft entry of kind `command`.
 *
 *   envelope = version:u8  member processEpoch sequence  requestId:string  stampMs  command
 *   command  = version:u8  tag:u8  fields
 *
 * The command is the last field and needs no length. Therefore a leader can stamp a command that a follower encoded, without
 * decoding it ({@link stampCommand}). Versions are single bytes and come first; a newer version is a NewerVersionError. The tags
 * are in `features.ts`. Encoders require a command that `validateCommand` accepted; integers out of range are AssertionErrors.
 */
import { unlessEmpty } from '../../shared/absent.js';
import {
  BinaryReader,
  BinaryWriter,
  checkVersion,
  DecodeError,
  NewerVersionError,
  readVersion,
} from '../../shared/binary.js';
import { COMMAND_TAGS, NEWEST_LEVEL } from './features.js';
import {
  ABSENCES_FIELDS,
  AMENDMENT_FIELDS,
  BLOCKED_REASON,
  LABELS,
  MAY_REMAIN,
  NODE_KIND,
  POLICY_FIELDS,
  principal,
  SCOPE,
  throwawayPrefixes,
} from './field-codec.js';
import {
  added,
  bool,
  choice,
  type Fields,
  Layout,
  list,
  object,
  optional,
  since,
  text,
  textOrNone,
  trueOrNone,
  varint,
  varintOrNone,
} from './layout.js';
import { normalizeLabels } from './names.js';
import type { Command, CommandEnvelope, CommandKind, ProposalId } from './types.js';

const ENVELOPE_VERSION = 1;

/** Sorted by key, so that one map has one encoding (AIP-155). */
const SORTED_LABELS: typeof LABELS = {
  write: (writer, labels) => LABELS.write(writer, normalizeLabels(labels)),
  read: LABELS.read,
};

const TARGET = { tenant: text, name: text, incarnation: varintOrNone };

/** A command without a principal has an empty one before its first added field, like the commands that have one. */
function noPrincipal(version: number): object {
  return { by: added(version, textOrNone) };
}

interface CommandLayout<C extends Command> {
  /** The version that is written without added fields. */
  readonly version: number;
  readonly fields: Fields<Omit<C, 'kind'>>;
}

const COMMANDS: { readonly [C in Command as C['kind']]: CommandLayout<C> } = {
  createStream: {
    version: 1,
    fields: {
      tenant: text,
      name: text,
      prefix: textOrNone,
      labels: SORTED_LABELS,
      by: principal(2),
      isPrefixDerived: added(3, trueOrNone),
      occupiedIncarnations: added(3, optional(list(varint))),
      isPrefixEmpty: added(4, trueOrNone),
    },
  },
  adoptStream: {
    version: 1,
    fields: {
      tenant: text,
      name: text,
      prefix: text,
      labels: SORTED_LABELS,
      state: choice(['ACTIVE', 'DELETED'], 'adopted state'),
      gracePeriodMs: varint,
      by: principal(2),
      usesDefaultGrace: added(3, trueOrNone),
    },
  },
  markDeleted: {
    version: 1,
    fields: {
      ...TARGET,
      gracePeriodMs: varint,
      ifRevision: varintOrNone,
      allowMissing: bool,
      by: principal(2),
      usesDefaultGrace: added(3, trueOrNone),
      note: added(4, textOrNone),
    },
  },
  undelete: { version: 1, fields: { ...TARGET, ifRevision: varintOrNone, by: principal(2) } },
  correctDeleteTime: {
    version: 1,
    fields: {
      incarnation: varint,
      tombstoneRevision: varintOrNone,
      realDeleteTimeMs: optional(varint),
      deleteLagMs: optional(varint),
      extendedMs: added(2, optional(varint)),
    },
  },
  recordLateEvents: {
    version: 1,
    fields: {
      tenant: text,
      name: text,
      incarnation: varint,
      tombstoneRevision: varint,
      ageMs: varint,
      sender: text,
      by: principal(2),
    },
  },

  beginDrain: { version: 1, fields: { incarnation: varint } },
  beginPurge: { version: 1, fields: { incarnation: varint, drainRevision: varint } },
  beginPurgeUndrained: {
    version: 2,
    fields: { incarnation: varint, tombstoneRevision: since(2, varintOrNone, undefined) },
  },
  recordPurgeProgress: {
    version: 2,
    fields: {
      incarnation: varint,
      phase: choice(['RUNNING', 'RETRYING', 'BLOCKED'], 'phase'),
      objectsDeleted: varint,
      bytesDeleted: varint,
      attempts: varint,
      lastError: textOrNone,
      nextAttemptTimeMs: varintOrNone,
      blockedReason: since(2, BLOCKED_REASON, 'NONE'),
      uploadsAborted: since(2, varint, 0),
      ...noPrincipal(3),
      versionsDeleted: added(3, optional(varint)),
    },
  },
  markEmptied: {
    version: 1,
    fields: {
      incarnation: varint,
      objectsDeleted: varint,
      bytesDeleted: varint,
      uploadsAborted: varint,
      versionsDeleted: optional(varint),
      countsExact: bool,
    },
  },
  markPurged: {
    version: 3,
    fields: {
      incarnation: varint,
      objectsDeleted: varint,
      bytesDeleted: varint,
      reusableAfterMs: varint,
      nextSweepTimeMs: since(2, varintOrNone, undefined),
      uploadsAborted: since(3, varint, 0),
      ...noPrincipal(4),
      versionsDeleted: added(4, optional(varint)),
      countsExact: added(4, optional(bool)),
      mayRemain: added(4, optional(MAY_REMAIN)),
    },
  },
  amendReceipt: {
    version: 1,
    fields: {
      tenant: text,
      name: text,
      incarnation: varint,
      ...AMENDMENT_FIELDS,
      by: principal(2),
      nodeFinished: added(3, trueOrNone),
    },
  },
  retryPurge: {
    version: 2,
    fields: {
      ...TARGET,
      discardNewWrites: since(2, bool, false),
      by: principal(3),
      isNotAdmin: added(4, trueOrNone),
    },
  },
  setPurgePaused: {
    version: 1,
    fields: {
      tenant: text,
      name: textOrNone,
      incarnation: varintOrNone,
      paused: bool,
      by: principal(2),
      isNotAdmin: added(3, trueOrNone),
      reason: added(4, textOrNone),
      isOutdated: added(5, trueOrNone),
    },
  },
  beginSweep: { version: 1, fields: { incarnation: varint, reusableAfterMs: varint } },
  recordSweep: {
    version: 2,
    fields: {
      incarnation: varint,
      objectsFound: varint,
      bytesFound: varint,
      newestWriteMs: varintOrNone,
      nextSweepTimeMs: varintOrNone,
      foundDataOnly: since(2, bool, false),
      ...noPrincipal(3),
      countsExact: added(3, optional(bool)),
    },
  },
  forgetStream: { version: 1, fields: { incarnation: varint } },

  holdStream: { version: 1, fields: { ...TARGET, reason: text, by: principal(2) } },
  releaseHold: { version: 1, fields: { ...TARGET, by: principal(2), reason: added(3, textOrNone) } },
  approvePurge: { version: 1, fields: { ...TARGET, ifRevision: varintOrNone, by: principal(2) } },
  endGracePeriod: { version: 1, fields: { ...TARGET, ifRevision: varintOrNone, by: principal(2) } },
  setPolicy: {
    version: 1,
    fields: {
      policy: optional(object(POLICY_FIELDS)),
      ifRevision: varintOrNone,
      by: principal(2),
      throwawayPrefixes: throwawayPrefixes(3),
    },
  },

  openSession: {
    version: 2,
    fields: {
      nodeId: text,
      ttlMs: varint,
      uploadDeadlineMs: varint,
      coversEarlier: since(2, bool, false),
      by: principal(3),
      scope: added(4, optional(SCOPE)),
      nodeKind: added(5, NODE_KIND),
    },
  },
  closeSession: {
    version: 1,
    fields: { sessionId: varint, settled: bool, by: principal(2), operator: added(3, optional(text)) },
  },
  expireSession: { version: 1, fields: { sessionId: varint, keepsNoData: added(2, trueOrNone) } },
  recordAbsences: { version: 1, fields: ABSENCES_FIELDS },

  finishRecovery: { version: 1, fields: { inheritedUpTo: varint, by: principal(2) } },
  raiseGeneration: { version: 1, fields: { generation: varint } },
  bindBucket: { version: 1, fields: { bucketId: text, replaces: textOrNone } },
  assignClusterUid: { version: 1, fields: { clusterUid: text } },
  raiseFeatureLevel: { version: 1, fields: { level: varint, programVersion: text } },
};

const KINDS = Object.keys(COMMANDS) as CommandKind[];
const KINDS_BY_TAG: ReadonlyMap<number, CommandKind> = new Map(
  KINDS.map((kind) => [COMMAND_TAGS[kind], kind]),
);

/** Each layout gets only commands of its kind. */
const LAYOUTS = Object.fromEntries(
  Object.entries(COMMANDS).map(([kind, { version, fields }]) => [
    kind,
    new Layout<object>(kind, version, fields),
  ]),
) as Record<CommandKind, Layout<Command>>;

const COMMAND_VERSION_MAX = Math.max(...KINDS.map((kind) => LAYOUTS[kind].newestVersion));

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

export function encodeCommand(command: Command): Uint8Array {
  return encodeInVersion(command, LAYOUTS[command.kind].versionOf(command));
}

/** Leaves out the principal and every other added field. */
export function encodeBaseCommand(command: Command): Uint8Array {
  return encodeInVersion(command, LAYOUTS[command.kind].baseVersion);
}

function encodeInVersion(command: Command, version: number): Uint8Array {
  const writer = new BinaryWriter().u8(version).u8(COMMAND_TAGS[command.kind]);
  return LAYOUTS[command.kind].writeFields(writer, command, version).finish();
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
  const layout = LAYOUTS[kind];
  // The compiler matches a union of tags to a union of objects only up to 25 members.
  const tagged = { kind } as Partial<Command>;
  const command = layout.readFields(reader, checkVersion(version, layout.newestVersion, kind), tagged);
  reader.end();
  return command;
}
