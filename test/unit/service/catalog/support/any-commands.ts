/** Commands with arbitrary values in their fields. */
import * as fc from 'fast-check';
import { REMAINDERS, BLOCKED_REASONS, type Command } from '../../../../../src/service/catalog/types.js';
import { unlessEmpty, unlessZero } from '../../../../../src/shared/absent.js';
import { NODE_KINDS } from '../../../../../src/shared/vocabulary/enum-names.js';

/** Any values that the types allow, for the codec. */
export function anyCommands(): fc.Arbitrary<Command> {
  const text = fc.string({ unit: 'grapheme', maxLength: 80 });
  const count = fc.maxSafeNat();
  const labels = fc
    .uniqueArray(fc.tuple(text, text), { maxLength: 5, selector: ([key]) => key })
    .map((list) => list.sort(([a], [b]) => (a < b ? -1 : 1)));
  const target = { tenant: text, name: text, incarnation: count.map(unlessZero) };
  const totals = { incarnation: count, objectsDeleted: count, bytesDeleted: count, uploadsAborted: count };
  const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined });
  const texts = maybe(fc.array(text, { maxLength: 3 }));
  const by = text.filter((name) => name !== '');
  /** The fields that a command may also have. */
  const optional: Partial<Record<Command['kind'], Record<string, fc.Arbitrary<unknown>>>> = {
    recordLateEvents: { by },
    markDeleted: { by, note: by, usesDefaultGrace: fc.constant(true) },
    adoptStream: { by, usesDefaultGrace: fc.constant(true) },
    openSession: {
      by,
      scope: fc.record({ tenants: texts, namePrefixes: texts }),
      nodeKind: fc.constantFrom(...NODE_KINDS),
    },
    recordPurgeProgress: { versionsDeleted: count },
    markPurged: {
      versionsDeleted: count,
      countsExact: fc.boolean(),
      mayRemain: fc.subarray([...REMAINDERS]),
    },
    recordSweep: { countsExact: fc.boolean() },
    closeSession: { by, operator: text },
    undelete: { by },
    retryPurge: { by },
    setPurgePaused: { by, reason: by },
    holdStream: { by },
    releaseHold: { by, reason: by },
    approvePurge: { by },
    endGracePeriod: { by },
    amendReceipt: { by },
    setPolicy: { by },
  };
  const policy = fc.record({
    defaultGracePeriodMs: maybe(count),
    minGracePeriodMs: count,
    purgesPerHourMax: maybe(count),
    receiptRetentionMs: count,
  });
  const required: fc.Arbitrary<Command> = fc.oneof(
    fc.record({ kind: fc.constant('holdStream' as const), ...target, reason: text }),
    fc.record({
      kind: fc.constant('amendReceipt' as const),
      ...target,
      incarnation: count,
      deletedByNode: maybe(fc.record({ objects: count, bytes: count })),
      mayRemain: fc.subarray([...REMAINDERS]),
    }),
    fc.record({
      kind: fc.constant('correctDeleteTime' as const),
      incarnation: count,
      tombstoneRevision: count.map(unlessZero),
      realDeleteTimeMs: maybe(count),
      deleteLagMs: maybe(count),
    }),
    fc.record({
      kind: fc.constant('recordLateEvents' as const),
      ...target,
      incarnation: count,
      tombstoneRevision: count,
      ageMs: count,
      sender: text,
    }),
    fc.record({ kind: fc.constant('releaseHold' as const), ...target }),
    fc.record({
      kind: fc.constantFrom('approvePurge' as const, 'endGracePeriod' as const),
      ...target,
      ifRevision: count.map(unlessZero),
    }),
    fc.record({
      kind: fc.constant('setPolicy' as const),
      policy: maybe(policy),
      ifRevision: count.map(unlessZero),
    }),
    fc.record({
      kind: fc.constant('createStream' as const),
      tenant: text,
      name: text,
      prefix: text.map(unlessEmpty),
      labels,
    }),
    fc.record({
      kind: fc.constant('createStream' as const),
      tenant: text,
      name: text,
      prefix: text.map(unlessEmpty),
      labels,
      by,
    }),
    fc.record({
      kind: fc.constant('createStream' as const),
      tenant: text,
      name: text,
      prefix: text.map(unlessEmpty),
      labels,
      isPrefixDerived: fc.constant(true as const),
      occupiedIncarnations: fc.array(fc.maxSafeNat()),
    }),
    fc.record({
      kind: fc.constant('createStream' as const),
      tenant: text,
      name: text,
      prefix: text.map(unlessEmpty),
      labels,
      isPrefixEmpty: fc.constant(true as const),
    }),
    fc.record({
      kind: fc.constant('markDeleted' as const),
      ...target,
      gracePeriodMs: count,
      ifRevision: count.map(unlessZero),
      allowMissing: fc.boolean(),
    }),
    fc.record({ kind: fc.constant('undelete' as const), ...target, ifRevision: count.map(unlessZero) }),
    fc.record({ kind: fc.constant('beginDrain' as const), incarnation: count }),
    fc.record({ kind: fc.constant('beginPurge' as const), incarnation: count, drainRevision: count }),
    fc.record({
      kind: fc.constant('beginPurgeUndrained' as const),
      incarnation: count,
      tombstoneRevision: count.map(unlessZero),
    }),
    fc.record({
      kind: fc.constant('recordPurgeProgress' as const),
      ...totals,
      phase: fc.constantFrom('RUNNING' as const, 'RETRYING' as const, 'BLOCKED' as const),
      blockedReason: fc.constantFrom(...BLOCKED_REASONS),
      attempts: count,
      lastError: text.map(unlessEmpty),
      nextAttemptTimeMs: count.map(unlessZero),
    }),
    fc.record({
      kind: fc.constant('markPurged' as const),
      ...totals,
      reusableAfterMs: count,
      nextSweepTimeMs: count.map(unlessZero),
    }),
    fc.record({
      kind: fc.constant('markEmptied' as const),
      ...totals,
      versionsDeleted: maybe(count),
      countsExact: fc.boolean(),
    }),
    fc.record({
      kind: fc.constant('recordAbsences' as const),
      gateway: fc.constantFrom('NONE', 'PRESENT', 'GONE'),
      silent: fc.array(count),
      troubled: fc.array(count),
    }),
    fc.record({ kind: fc.constant('finishRecovery' as const), inheritedUpTo: count }),
    fc.record({ kind: fc.constant('raiseGeneration' as const), generation: count }),
    fc.record({ kind: fc.constant('forgetStream' as const), incarnation: count }),
    fc.record({ kind: fc.constant('retryPurge' as const), ...target, discardNewWrites: fc.boolean() }),
    fc.record({
      kind: fc.constant('setPurgePaused' as const),
      ...target,
      name: text.map(unlessEmpty),
      paused: fc.boolean(),
    }),
    fc.record({ kind: fc.constant('beginSweep' as const), incarnation: count, reusableAfterMs: count }),
    fc.record({
      kind: fc.constant('recordSweep' as const),
      incarnation: count,
      objectsFound: count,
      bytesFound: count,
      newestWriteMs: count.map(unlessZero),
      nextSweepTimeMs: count.map(unlessZero),
      foundDataOnly: fc.boolean(),
    }),
    fc.record({
      kind: fc.constant('adoptStream' as const),
      tenant: text,
      name: text,
      prefix: text,
      labels,
      state: fc.constantFrom('ACTIVE' as const, 'DELETED' as const),
      gracePeriodMs: count,
    }),
    fc.record({
      kind: fc.constant('openSession' as const),
      nodeId: text,
      ttlMs: count,
      uploadDeadlineMs: count,
      coversEarlier: fc.boolean(),
    }),
    fc.record({ kind: fc.constant('closeSession' as const), sessionId: count, settled: fc.boolean() }),
    fc.record({
      kind: fc.constant('closeSession' as const),
      sessionId: count,
      settled: fc.boolean(),
      by,
    }),
    fc.record({ kind: fc.constant('expireSession' as const), sessionId: count }),
    fc.record({ kind: fc.constant('bindBucket' as const), bucketId: text, replaces: text.map(unlessEmpty) }),
    fc.record({ kind: fc.constant('assignClusterUid' as const), clusterUid: text }),
    fc.record({ kind: fc.constant('raiseFeatureLevel' as const), level: count, programVersion: text }),
  );
  return required.chain((command) =>
    fc.record(optional[command.kind] ?? {}, { requiredKeys: [] }).map((more) => ({ ...command, ...more })),
  );
}
