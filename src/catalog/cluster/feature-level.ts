/**
 * The feature level that the members have agreed on (`catalog/features.ts`). It has a separate key, because members that do not know it
 * must write the same bytes until it is raised for the first time (S7).
 */
import { NewerVersionError } from '../../shared/binary.js';
import { withoutAddedFields } from '../codec.js';
import { type Feature, LEVEL_BEFORE_AGREEMENT, levelOf, NEWEST_LEVEL } from '../features.js';
import { FEATURE_LEVEL_KEY } from '../keys.js';
import { Layout, text, varint } from '../layout.js';
import { type ExecutionContext, type Outcome, unchanged } from '../outcome.js';
import { readMeta } from '../queries.js';
import type { CatalogReader, CatalogWrite, Command, GuardCommand, RaiseFeatureLevel } from '../types.js';

/** Programs up to this level continue the digest at the first agreement. */
const LAST_LEVEL_WITHOUT_RESTART = 23;

export interface FeatureLevel {
  readonly level: number;
  /** A version of the program that knows the level, for messages. */
  readonly programVersion: string;
}

const FEATURE_LEVEL = new Layout<FeatureLevel>('feature level', 1, {
  level: varint,
  programVersion: text,
});

/** Undefined: the members have not agreed on a level yet. */
export function readFeatureLevel(reader: CatalogReader): FeatureLevel | undefined {
  const bytes = reader.get(FEATURE_LEVEL_KEY);
  return bytes === undefined ? undefined : FEATURE_LEVEL.decode(bytes);
}

/** For apply: whether the members have agreed on the level of this feature. */
export function hasFeature(reader: CatalogReader, feature: Feature): boolean {
  return (readFeatureLevel(reader)?.level ?? 0) >= levelOf(feature);
}

/** Throws DecodeError. Whoever brings the record from elsewhere must call {@link assertKnownLevel}. */
export function decodeFeatureLevel(bytes: Uint8Array): FeatureLevel {
  return FEATURE_LEVEL.decode(bytes);
}

export function featureLevelWrite(agreed: FeatureLevel): CatalogWrite {
  return { key: FEATURE_LEVEL_KEY, value: FEATURE_LEVEL.encode(agreed) };
}

/** Throws NewerVersionError for a level that this program does not know. */
export function assertKnownLevel(agreed: FeatureLevel): void {
  const tooOld = whyTooOld(agreed, NEWEST_LEVEL, 'this program');
  if (tooOld !== undefined) throw new NewerVersionError(tooOld);
}

/**
 * Why a program must not take part in the cluster. Undefined: it may. `levelMax`: the highest level that it knows. Undefined: it
 * reports none, like the first release. That one stops at commands that every later version proposes.
 */
export function whyTooOld(
  agreed: FeatureLevel | undefined,
  levelMax: number | undefined,
  program: string,
): string | undefined {
  if (agreed === undefined) {
    if (levelMax !== undefined) return undefined;
    return `${program} is the first release, which cannot run beside a later one: stop it, and start it with the new program`;
  }
  const known = levelMax ?? LEVEL_BEFORE_AGREEMENT;
  if (agreed.level <= known) return undefined;
  return (
    `the cluster has agreed on feature level ${agreed.level}, but ${program} knows only levels up to ${known}: ` +
    `use version ${agreed.programVersion} or newer`
  );
}

/**
 * S7: the digest begins again at the first agreed level, and members compare it only from there on. The first release wrote the
 * same state in other bytes. The digest before therefore depends on how much a member had applied when its program was replaced.
 */
export function restartsDigest(reader: CatalogReader, command: Command): boolean {
  if (command.kind !== 'raiseFeatureLevel' || command.level <= LAST_LEVEL_WITHOUT_RESTART) return false;
  return readFeatureLevel(reader) === undefined;
}

/** The level never falls. Two leaders may each propose one. */
export function raiseFeatureLevel(
  { reader }: ExecutionContext,
  { level, programVersion }: RaiseFeatureLevel,
): Outcome {
  if (level <= (readFeatureLevel(reader)?.level ?? 0)) return unchanged(undefined);
  const write = featureLevelWrite({ level, programVersion });
  return { kind: 'clusterRecordChanged', write, enablesGuards: level >= levelOf('guards') };
}

// --------------------------------------------------------------------------------------- proposals

/** These commands cannot be proposed at all below the level of the feature `guards`. */
export function isGuardCommand(command: Command): command is GuardCommand {
  const { kind } = command;
  return kind === 'holdStream' || kind === 'releaseHold' || kind === 'approvePurge' || kind === 'setPolicy';
}

/** The command in a form that every member can read: without the fields whose level is not agreed yet. */
export function forAgreedLevel(command: Command, catalog: CatalogReader): Command {
  const { kind } = command;
  const gainedPrincipal = kind === 'undelete' || kind === 'retryPurge' || kind === 'setPurgePaused';
  const plain = withoutAddedFields(gainedPrincipal ? withoutPrincipal(command) : command);
  return plain === command || readMeta(catalog).hasGuards ? forLevelAboveGuards(command, catalog) : plain;
}

/** The same, for a caller that knows that the level of the guards is agreed. */
export function forLevelAboveGuards(command: Command, catalog: CatalogReader): Command {
  // The kind of a node makes purges wait for its confirmation, and therefore comes with the command that asks for it.
  if (command.kind === 'openSession' && !hasFeature(catalog, 'markEmptied')) {
    const { nodeKind: _nodeKind, ...older } = command;
    return older;
  }
  if (command.kind === 'amendReceipt' && !hasFeature(catalog, 'wasEmptied')) {
    const { nodeFinished: _nodeFinished, ...older } = command;
    return older;
  }
  if (command.kind !== 'setPurgePaused' || hasFeature(catalog, 'outdatedCatalog')) return command;
  const { isOutdated: _isOutdated, ...ordinary } = command;
  if (hasFeature(catalog, 'pauseReason')) return ordinary;
  const { reason: _reason, ...older } = ordinary;
  return older;
}

/** Returns the same object if it names no principal. */
export function withoutPrincipal(command: Command): Command {
  if (!('by' in command)) return command;
  const { by: _by, ...anonymous } = command;
  return anonymous;
}
