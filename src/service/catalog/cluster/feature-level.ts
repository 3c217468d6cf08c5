/**
 * The feature level that the members have agreed on (`service/catalog/features.ts`). It has a separate key, because members that do not know it
 * must write the same bytes until it is raised for the first time (S7).
 */
import { NewerVersionError } from '../../../shared/binary.js';
import { type Feature, FLOOR_LEVEL, LEVEL_BEFORE_AGREEMENT, levelOf, NEWEST_LEVEL } from '../features.js';
import { FEATURE_LEVEL_KEY } from '../keys.js';
import { Layout, text, varint } from '../layout.js';
import { type ExecutionContext, type Outcome, unchanged } from '../outcome.js';
import type { CatalogReader, CatalogWrite, Command, RaiseFeatureLevel } from '../types.js';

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

/** Whether the members have agreed on the level of this feature. */
export function hasFeature(reader: CatalogReader, feature: Feature): boolean {
  return (readFeatureLevel(reader)?.level ?? 0) >= levelOf(feature);
}

export function isAtFloor(reader: CatalogReader): boolean {
  return (readFeatureLevel(reader)?.level ?? 0) >= FLOOR_LEVEL;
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
 * reports none.
 */
export function whyTooOld(
  agreed: FeatureLevel | undefined,
  levelMax: number | undefined,
  program: string,
): string | undefined {
  const known = levelMax ?? LEVEL_BEFORE_AGREEMENT;
  if (agreed !== undefined && agreed.level > known)
    return (
      `the cluster has agreed on feature level ${agreed.level}, but ${program} knows only levels up to ${known}: ` +
      `use version ${agreed.programVersion} or newer`
    );
  if (known >= FLOOR_LEVEL) return undefined;
  return (
    `${program} is too old for a rolling upgrade (it knows feature levels up to ${known}, and ${FLOOR_LEVEL} is needed): ` +
    'stop all members, and then start them all with the new program'
  );
}

/**
 * S7: the digest begins again at the first agreed level, and members compare it only from there on. Programs without levels wrote
 * the same state in other bytes. The digest before therefore depends on how much a member had applied when its program was replaced.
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
