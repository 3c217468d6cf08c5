/** The commands that protect data, and the JSON in which a generation file names them. */
import { holdsOf } from '../catalog/guards/holds.js';
import { personsPauseOf } from '../catalog/purges/pauses.js';
import type { Decision, Pause, Policy, Signature, StreamRecord } from '../catalog/types.js';
import { checkVersion, DecodeError } from '../../shared/binary.js';

const VERSION = 1;

/** A catalog that has gone back may know the stream by another incarnation, or not at all. The prefix identifies its data. */
export type ProtectedStream = Pick<StreamRecord, 'tenant' | 'name' | 'incarnation' | 'prefix'>;

interface Lasting extends Signature {
  /** It tells this one from the others of its stream, and a repetition has it too. */
  readonly reason: string;
  /** It was released or resumed at this time. */
  readonly isEnded?: true;
  /** It ended during a recovery, and `timeMs` is its beginning. Whoever ended it may not have known of a lost one with its reason. */
  readonly isInRecovery?: true;
}

export type HoldOrPause =
  | (Lasting & { readonly kind: 'hold'; readonly stream: ProtectedStream })
  /** Without a stream: of all purges. */
  | (Lasting & { readonly kind: 'pause'; readonly stream?: ProtectedStream });

/** Absent prefixes: none. */
export type PolicyRules = Policy & { readonly throwawayPrefixes?: readonly string[] | undefined };

export type Protection =
  | HoldOrPause
  | (Signature & {
      readonly kind: 'undelete';
      readonly stream: ProtectedStream;
      /** It was deleted again, with this deadline. The deadline of the first delete is too early. */
      readonly purgeAfterMs?: number;
      /** A backup shows only that it happened before `timeMs`. */
      readonly isTimeUnknown?: true;
    })
  /** Without rules: the policy was removed. */
  | (Signature & {
      readonly kind: 'policy';
      readonly stream?: undefined;
      readonly rules?: PolicyRules;
      /** Whoever set it may not have known of a lost one, which it therefore does not replace. */
      readonly isInRecovery?: true;
    })
  /** The record was full at this time. */
  | (Signature & { readonly kind: 'unnamed'; readonly stream?: undefined });

export interface ProtectionFile {
  /** Clusters of other buckets may share the backup location. Absent: the cluster did not own a bucket yet. */
  readonly bucketId?: string | undefined;
  readonly protections: readonly Protection[];
}

export function protectedStream({ tenant, name, incarnation, prefix }: StreamRecord): ProtectedStream {
  return { tenant, name, incarnation, prefix };
}

export function holdsAndPauseOf(record: StreamRecord): readonly HoldOrPause[] {
  const stream = protectedStream(record);
  const holds = holdsOf(record).map((hold): HoldOrPause => ({ kind: 'hold', stream, ...hold }));
  return [...holds, ...pauseProtections(personsPauseOf(record), stream)];
}

/** None or one. A pause without a reason gets one, so that no other pause passes for its repetition. */
export function pauseProtections(pause: Pause | undefined, stream?: ProtectedStream): readonly HoldOrPause[] {
  if (pause === undefined) return [];
  const reason =
    pause.reason.trim() === '' ? `paused at ${new Date(pause.timeMs).toISOString()}` : pause.reason;
  return [{ kind: 'pause', ...pause, reason, ...(stream && { stream }) }];
}

/** Without a policy: it was removed. */
export function policyProtection(
  policy: PolicyRules | undefined,
  { timeMs, by }: Signature,
  isInRecovery: boolean,
): Protection {
  return {
    kind: 'policy',
    ...(policy && { rules: rulesOf(policy) }),
    timeMs,
    ...(by !== undefined && { by }),
    ...(isInRecovery && { isInRecovery }),
  };
}

/** The catalog keeps the throwaway prefixes beside the other rules. */
export function wholePolicy({
  policy,
  throwawayPrefixes,
}: Pick<Decision, 'policy' | 'throwawayPrefixes'>): PolicyRules | undefined {
  return policy && rulesOf({ ...policy, throwawayPrefixes });
}

export function rulesOf({ throwawayPrefixes, ...policy }: PolicyRules): PolicyRules {
  const { defaultGracePeriodMs, minGracePeriodMs, purgesPerHourMax, receiptRetentionMs } = policy;
  return {
    defaultGracePeriodMs,
    minGracePeriodMs,
    purgesPerHourMax,
    receiptRetentionMs,
    ...(throwawayPrefixes && { throwawayPrefixes }),
  };
}

/** Of those with the same key, only the latest counts. */
export function keyOf(protection: {
  kind: Protection['kind'];
  stream?: ProtectedStream | undefined;
  reason?: string;
}): string {
  const { kind, stream, reason } = protection;
  return JSON.stringify([kind, stream?.prefix, reason]);
}

export function encodeProtections(file: ProtectionFile): Buffer {
  return Buffer.from(`${JSON.stringify({ version: VERSION, ...file })}\n`);
}

/** Whoever can write to the backup location may have written these bytes. Throws DecodeError. */
export function decodeProtections(bytes: Buffer): ProtectionFile {
  let file: unknown;
  try {
    file = JSON.parse(bytes.toString());
  } catch {
    throw new DecodeError('it is not JSON');
  }
  if (!hasShape(file, { version: isCount })) throw new DecodeError('it has no version');
  checkVersion((file as { version: number }).version, VERSION, 'protections');
  const protections = (list: unknown): boolean => Array.isArray(list) && list.every(isProtection);
  if (!hasShape(file, { bucketId: optional(isText), protections }))
    throw new DecodeError('a field is invalid');
  return file as ProtectionFile;
}

type Check = (value: unknown) => boolean;
type Shape = Readonly<Record<string, Check>>;

const isText: Check = (value) => typeof value === 'string';
const isCount: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0;
const isTime: Check = (value) => isCount(value) && !Number.isNaN(new Date(value as number).getTime());
const isAbsent: Check = (value) => value === undefined;
const isFlag: Check = (value) => value === undefined || value === true;
const isStream: Check = (value) =>
  hasShape(value, { tenant: isText, name: isText, incarnation: isCount, prefix: isText });
const isPolicy: Check = (value) =>
  hasShape(value, {
    defaultGracePeriodMs: optional(isCount),
    minGracePeriodMs: isCount,
    purgesPerHourMax: optional(isCount),
    receiptRetentionMs: isCount,
    throwawayPrefixes: optional((list) => Array.isArray(list) && list.every(isText)),
  });

const SHAPES: Readonly<Record<Protection['kind'], Shape>> = {
  hold: { stream: isStream, reason: isText, isEnded: isFlag, isInRecovery: isFlag },
  pause: { stream: optional(isStream), reason: isText, isEnded: isFlag, isInRecovery: isFlag },
  undelete: { stream: isStream, purgeAfterMs: optional(isTime), isTimeUnknown: isFlag },
  policy: { stream: isAbsent, rules: optional(isPolicy), isInRecovery: isFlag },
  unnamed: { stream: isAbsent },
};

function isProtection(value: unknown): boolean {
  return Object.entries(SHAPES).some(([name, shape]) =>
    hasShape(value, { kind: (kind) => kind === name, timeMs: isTime, by: optional(isText), ...shape }),
  );
}

function optional(check: Check): Check {
  return (value) => value === undefined || check(value);
}

function hasShape(value: unknown, shape: Shape): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries(shape).every(([field, check]) => check((value as Record<string, unknown>)[field]));
}
