/** Random valid commands, over few names and prefixes, so that they conflict. */
import * as fc from 'fast-check';
import { NEWEST_LEVEL } from '../../../../../src/service/catalog/features.js';
import { RECEIPT_RETENTION_MS_MIN } from '../../../../../src/service/catalog/limits.js';
import type { Command, CommandEnvelope } from '../../../../../src/service/catalog/types.js';
import { unlessEmpty, unlessZero } from '../../../../../src/shared/absent.js';
import { RAISE_LEVEL, setPolicy } from './memory-catalog.js';
import { ModelCatalog } from './model.js';

const tenant = fc.constantFrom('', '', 'acme');
const name = fc.constantFrom('a', 'b', 'app');
const prefix = fc.constantFrom('', '', 'a/', 'a/b/', 'ab/', 'a/b/c/', 'b/', 'app/', 'acme/a/');
/** One of the first indexes of a log, which is often the incarnation of a stream. */
const incarnation = fc.integer({ min: 1, max: 25 });
const maybeIncarnation = fc.oneof({ weight: 4, arbitrary: fc.constant(undefined) }, incarnation);
const ifRevision = fc.oneof(
  { weight: 15, arbitrary: fc.constant(undefined) },
  fc.integer({ min: 1, max: 30 }),
);
const small = fc.integer({ min: 0, max: 50 });
/** The time unit of the tests. Grace periods and fences last a few of these steps. */
export const STEP_MS = 1000;
const steps = fc.integer({ min: 0, max: 5 }).map((count) => count * STEP_MS);

function dueTimes(baseMs: number): fc.Arbitrary<number> {
  return steps.map((ms) => baseMs + 4 * ms);
}

const target = { tenant, name, incarnation: maybeIncarnation };
const policy = fc.record({
  defaultGracePeriodMs: fc.constant(undefined),
  minGracePeriodMs: steps,
  purgesPerHourMax: fc.constantFrom(undefined, 0, 1, 2),
  receiptRetentionMs: fc.constant(RECEIPT_RETENTION_MS_MIN),
});
const reason = fc.constantFrom('case 17', 'case 18');
const guardCommands: fc.Arbitrary<Command> = fc.oneof(
  fc.record({ kind: fc.constant('holdStream' as const), ...target, reason }),
  fc.record({ kind: fc.constant('releaseHold' as const), ...target, reason }),
  fc.record({ kind: fc.constant('releaseHold' as const), ...target }),
  fc.record({
    kind: fc.constant('correctDeleteTime' as const),
    incarnation,
    tombstoneRevision: ifRevision,
    realDeleteTimeMs: fc.constant(undefined),
    deleteLagMs: steps,
  }),
  fc.record({ kind: fc.constant('approvePurge' as const), ...target, ifRevision }),
  fc.record({ kind: fc.constant('endGracePeriod' as const), ...target, ifRevision }),
  fc.record({ kind: fc.constant('setPolicy' as const), policy, ifRevision: fc.constant(undefined) }),
);

/** `baseMs`: the approximate time. Fences lie a few steps after it. */
export function commands(baseMs: number): fc.Arbitrary<Command> {
  return fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record({
        kind: fc.constant('createStream' as const),
        tenant,
        name,
        prefix: prefix.map(unlessEmpty),
        labels: fc.constantFrom([], [['team', 'x'] as const]),
      }),
    },
    {
      weight: 5,
      arbitrary: fc.record({
        kind: fc.constant('markDeleted' as const),
        tenant,
        name,
        incarnation: maybeIncarnation,
        gracePeriodMs: steps,
        ifRevision,
        allowMissing: fc.boolean(),
      }),
    },
    {
      weight: 2,
      arbitrary: fc.record({
        kind: fc.constant('undelete' as const),
        tenant,
        name,
        incarnation: maybeIncarnation,
        ifRevision,
      }),
    },
    {
      weight: 6,
      arbitrary: fc.record({ kind: fc.constant('beginDrain' as const), incarnation }),
    },
    {
      weight: 6,
      arbitrary: fc.record({
        kind: fc.constant('beginPurge' as const),
        incarnation,
        drainRevision: fc.integer({ min: 0, max: 30 }),
      }),
    },
    {
      weight: 3,
      arbitrary: fc.record({
        kind: fc.constant('beginPurgeUndrained' as const),
        incarnation,
        tombstoneRevision: fc.oneof(
          { weight: 9, arbitrary: fc.constant(undefined) },
          fc.integer({ min: 1, max: 30 }),
        ),
      }),
    },
    {
      weight: 2,
      arbitrary: fc.record({
        kind: fc.constant('recordPurgeProgress' as const),
        incarnation,
        phase: fc.constantFrom('RUNNING' as const, 'RETRYING' as const, 'BLOCKED' as const),
        blockedReason: fc.constant('NONE' as const),
        objectsDeleted: small,
        bytesDeleted: small,
        uploadsAborted: fc.constant(0),
        attempts: small,
        lastError: fc.constantFrom(undefined, 'SlowDown'),
        nextAttemptTimeMs: steps.map(unlessZero),
      }),
    },
    {
      weight: 5,
      arbitrary: fc.record({
        kind: fc.constant('markPurged' as const),
        incarnation,
        objectsDeleted: small,
        bytesDeleted: small,
        uploadsAborted: fc.constant(0),
        reusableAfterMs: steps.map((ms) => baseMs + 4 * ms),
        nextSweepTimeMs: fc.oneof(fc.constant(undefined), dueTimes(baseMs)),
      }),
    },
    {
      weight: 2,
      arbitrary: fc.record({
        kind: fc.constant('beginSweep' as const),
        incarnation,
        reusableAfterMs: steps.map((ms) => baseMs + 4 * ms),
      }),
    },
    {
      weight: 3,
      arbitrary: fc.record({
        kind: fc.constant('recordSweep' as const),
        incarnation,
        objectsFound: small,
        bytesFound: small,
        newestWriteMs: steps.map(unlessZero),
        foundDataOnly: fc.boolean(),
        nextSweepTimeMs: fc.oneof(fc.constant(undefined), dueTimes(baseMs)),
      }),
    },
    {
      weight: 2,
      arbitrary: fc
        .record({
          kind: fc.constant('adoptStream' as const),
          tenant,
          name,
          prefix: prefix.map((text) => (text === '' ? 'old/' : text)),
          labels: fc.constant([]),
          state: fc.constantFrom('ACTIVE' as const, 'DELETED' as const),
          gracePeriodMs: steps,
        })
        .map((command) => ({
          ...command,
          gracePeriodMs: command.state === 'ACTIVE' ? 0 : command.gracePeriodMs,
        })),
    },
    {
      weight: 2,
      arbitrary: fc.record({
        kind: fc.constant('openSession' as const),
        nodeId: fc.constantFrom('a', 'b'),
        ttlMs: fc.constant(5000),
        uploadDeadlineMs: fc.integer({ min: 1, max: 5 }).map((count) => count * STEP_MS),
        coversEarlier: fc.boolean(),
      }),
    },
    {
      weight: 2,
      arbitrary: fc.record({
        kind: fc.constant('closeSession' as const),
        sessionId: incarnation,
        settled: fc.boolean(),
      }),
    },
    {
      weight: 3,
      arbitrary: fc.record({ kind: fc.constant('expireSession' as const), sessionId: incarnation }),
    },
    {
      weight: 1,
      arbitrary: fc.record({
        kind: fc.constant('bindBucket' as const),
        bucketId: fc.constantFrom('one', 'two'),
        replaces: fc.constantFrom(undefined, 'one', 'two'),
      }),
    },
    {
      weight: 1,
      arbitrary: fc.record({
        kind: fc.constant('assignClusterUid' as const),
        clusterUid: fc.constantFrom('a'.repeat(32), 'b'.repeat(32)),
      }),
    },
    {
      weight: 1,
      arbitrary: fc.record({
        kind: fc.constant('raiseFeatureLevel' as const),
        level: fc.constant(NEWEST_LEVEL),
        programVersion: fc.constant('1.2.3'),
      }),
    },
    {
      weight: 3,
      arbitrary: fc.record({
        kind: fc.constant('markEmptied' as const),
        incarnation,
        objectsDeleted: small,
        bytesDeleted: small,
        uploadsAborted: fc.constant(0),
        countsExact: fc.boolean(),
      }),
    },
    { weight: 5, arbitrary: guardCommands },
    { weight: 3, arbitrary: fc.record({ kind: fc.constant('forgetStream' as const), incarnation }) },
    {
      weight: 1,
      arbitrary: fc.record({
        kind: fc.constant('retryPurge' as const),
        tenant,
        name,
        incarnation: maybeIncarnation,
        discardNewWrites: fc.boolean(),
      }),
    },
    {
      weight: 1,
      arbitrary: fc.record({
        kind: fc.constant('setPurgePaused' as const),
        tenant,
        name,
        incarnation: maybeIncarnation,
        paused: fc.boolean(),
      }),
    },
    {
      weight: 1,
      arbitrary: fc.boolean().map((paused) => ({
        kind: 'setPurgePaused' as const,
        tenant: '',
        name: undefined,
        incarnation: undefined,
        paused,
      })),
    },
  );
}

/** Only a few ids, so that some occur twice, with the same command or with another. */
const requestId = fc.oneof(
  { weight: 8, arbitrary: fc.constant(undefined) },
  fc.integer({ min: 0, max: 9 }).map((digit) => `8a6c1f0e-5d0b-4c9e-9c57-2f1f2f0d3b1${digit}`),
);

/** The state in which each command has an effect. Most commands are sent in that state, because by chance hardly any purge would end. */
const AIMS: Readonly<Partial<Record<Command['kind'], ModelCatalog['incarnations'][number]['state']>>> = {
  markDeleted: 'ACTIVE',
  undelete: 'DELETED',
  beginDrain: 'DELETED',
  beginPurge: 'DRAINING',
  beginPurgeUndrained: 'DELETED',
  recordPurgeProgress: 'PURGING',
  markEmptied: 'PURGING',
  markPurged: 'PURGING',
  forgetStream: 'PURGED',
  retryPurge: 'PURGING',
  setPurgePaused: 'DELETED',
  beginSweep: 'PURGED',
  recordSweep: 'PURGED',
  approvePurge: 'DELETED',
  endGracePeriod: 'DELETED',
  correctDeleteTime: 'DELETED',
};

function aim(command: Command, model: ModelCatalog, pick: number): Command {
  if (command.kind === 'closeSession' || command.kind === 'expireSession') {
    const session = model.sessions[pick % model.sessions.length];
    return session === undefined ? command : { ...command, sessionId: session.id };
  }
  if (command.kind === 'createStream' || command.kind === 'adoptStream' || command.kind === 'openSession')
    return command;
  if (
    command.kind === 'recordAbsences' ||
    command.kind === 'finishRecovery' ||
    command.kind === 'raiseGeneration' ||
    command.kind === 'bindBucket' ||
    command.kind === 'assignClusterUid' ||
    command.kind === 'raiseFeatureLevel' ||
    command.kind === 'setPolicy'
  )
    return command;
  if (command.kind === 'setPurgePaused' && command.name === undefined) return command;
  const ready = model.incarnations.filter(({ state }) => state === AIMS[command.kind]);
  const incarnations = ready.length > 0 ? ready : model.incarnations;
  const stream = incarnations[pick % incarnations.length];
  if (stream === undefined) return command;
  const { tenant, name: of, incarnation: which } = stream;
  // Usually the existing drain, because any other is refused.
  if (command.kind === 'beginPurge' && pick % 8 !== 0)
    return { ...command, incarnation: which, drainRevision: stream.drain };
  if (command.kind === 'correctDeleteTime' && stream.state === 'DELETED')
    return { ...command, incarnation: which, tombstoneRevision: stream.tombstone };
  if (command.kind === 'amendReceipt' || command.kind === 'recordLateEvents')
    return { ...command, tenant, name: of, incarnation: which };
  if (!('name' in command)) return { ...command, incarnation: which };
  return { ...command, tenant, name: of, incarnation: pick % 2 === 0 ? undefined : which };
}

/** Logs with stamps that move forwards and sometimes backwards, because the clocks of leaders differ. */
export function envelopes(baseMs: number): fc.Arbitrary<CommandEnvelope[]> {
  const step = fc.record({
    command: commands(baseMs),
    requestId,
    stepMs: fc.integer({ min: -2, max: 4 }).map((count) => count * STEP_MS),
    isAimed: fc.integer({ min: 0, max: 9 }).map((digit) => digit < 8),
    pick: fc.nat({ max: 99 }),
  });
  const logs = fc.tuple(
    fc.array(step, { minLength: 1, maxLength: 60, size: 'max' }),
    fc.option(policy, { freq: 2 }),
  );
  return logs.map(([drawn, first]) => {
    // Half of the logs begin with a policy. In the others the level may be raised at any point.
    const start: Command[] = first === null ? [] : [RAISE_LEVEL, setPolicy(first)];
    const fixed = { requestId: undefined, stepMs: 0, isAimed: false, pick: 0 };
    const steps = [...start.map((command) => ({ ...fixed, command })), ...drawn];
    const model = new ModelCatalog();
    let stampMs = baseMs;
    return steps.map(({ command, requestId: id, stepMs, isAimed, pick }, at) => {
      stampMs += stepMs;
      const aimed = isAimed ? aim(command, model, pick) : command;
      const entry = {
        proposal: { member: 1, processEpoch: 1, sequence: at },
        requestId: id,
        stampMs,
        command: aimed,
      };
      model.apply(entry, at + 1);
      return entry;
    });
  });
}
