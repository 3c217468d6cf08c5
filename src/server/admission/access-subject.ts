/** What a line of the access log says about a call: what was asked for, and what a change made of it. None of it is a secret. */
import type { Duration__Output } from '../../generated/google/protobuf/Duration.js';
import type { Policy__Output } from '../../generated/sexton/v1/Policy.js';
import type { Stream__Output } from '../../generated/sexton/v1/Stream.js';
import { fromTimestamp } from '../convert/time.js';

export type AccessSubject = Readonly<Record<string, string | number | boolean>>;

/** Copied from the request, unless they are empty, 0 or false. */
const PLAIN_FIELDS = [
  'tenant',
  'name',
  'incarnation',
  'prefix',
  'nodeId',
  'sessionId',
  'memberId',
  'targetMemberId',
  'address',
  'requestId',
  'validateOnly',
  'allowMissing',
  'adoptAs',
  'force',
  'execute',
  'discardNewWrites',
  'settled',
  'reason',
  'remove',
] as const;

type Request = Partial<Readonly<Record<(typeof PLAIN_FIELDS)[number], string | number | boolean>>> & {
  readonly target?: object | null;
  readonly gracePeriod?: Duration__Output | null;
  readonly policy?: Policy__Output | null;
};

/** `response` undefined: the call failed. */
export function accessSubject(request: unknown, response: unknown): AccessSubject {
  const { target, gracePeriod, policy, ...asked } = (request ?? {}) as Request;
  const { stream } = (response ?? {}) as { readonly stream?: Stream__Output | null };
  // A request may leave these to the catalog. The line says which incarnation and which data were meant.
  const found = stream ? { incarnation: stream.incarnation, prefix: stream.prefix } : {};
  const fields: Request = { ...asked, ...target, ...found };
  const all = {
    ...Object.fromEntries(PLAIN_FIELDS.map((field) => [field, fields[field] || undefined])),
    requestedGracePeriodMs: msOf(gracePeriod),
    gracePeriodMs: gracePeriodMsOf(stream),
    awaitsApproval: stream?.purge?.awaitsApproval === true || undefined,
    defaultGracePeriodMs: msOf(policy?.defaultGracePeriod),
    minGracePeriodMs: msOf(policy?.minGracePeriod),
    purgesPerHourMax: policy?.purgesPerHourMax,
    receiptRetentionMs: msOf(policy?.receiptRetention),
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)) as AccessSubject;
}

function gracePeriodMsOf(stream: Stream__Output | null | undefined): number | undefined {
  const deleteTimeMs = fromTimestamp(stream?.deleteTime ?? null);
  const purgeAfterMs = fromTimestamp(stream?.purgeAfter ?? null);
  return deleteTimeMs === undefined || purgeAfterMs === undefined ? undefined : purgeAfterMs - deleteTimeMs;
}

function msOf(duration: Duration__Output | null | undefined): number | undefined {
  return duration ? duration.seconds * 1000 + duration.nanos / 1_000_000 : undefined;
}
