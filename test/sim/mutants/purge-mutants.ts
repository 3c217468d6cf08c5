import type { Mutant } from './mutant.js';

export const PURGE_MUTANTS: readonly Mutant[] = [
  {
    name: 'purge-before-apply',
    about: 'Objects are deleted before beginPurge is applied here (P1).',
    edits: [
      {
        file: 'src/service/gate/destruction-gate.ts',
        find: " && DELETING_PHASES.includes(stream.purge?.phase ?? '')",
        replace: '',
      },
      {
        file: 'src/service/purge/streams/purge-job.ts',
        find: 'const drainRevision = drainRevisionOf(stream);\n  return begun(',
        replace:
          'const drainRevision = drainRevisionOf(stream);\n  if (incarnation > 0) return Promise.resolve(stream);\n  return begun(',
      },
    ],
  },
  {
    name: 'drain-skipped',
    about: 'A purge begins without a drain, as in earlier versions, and waits for no session (P3).',
    edits: [
      {
        file: 'src/service/purge/streams/purge-job.ts',
        find: "return begun(env, { kind: 'beginDrain', incarnation: stream.incarnation }, ['DRAINING', 'PURGING']);",
        replace:
          "return begun(env, { kind: 'beginPurgeUndrained', incarnation: stream.incarnation, tombstoneRevision: undefined }, ['PURGING']);",
      },
    ],
  },
  {
    name: 'metadata-not-looked-at-again',
    about: 'A new incarnation that begins during the quorum round trip is not noticed (P12).',
    edits: [
      {
        file: 'src/service/purge/pass/delete-batch.ts',
        find: 'await deletion.verifier.assertNoNewIncarnation(); // Again, after the round trip.',
        replace: '',
      },
    ],
  },
  {
    name: 'purge-without-the-quorum-round',
    about: 'A delete is sent without confirming the leadership with a quorum (P2; Neon’s RFC 025).',
    edits: [
      {
        file: 'src/service/purge/pass/delete-batch.ts',
        find: 'knowledge = await confirmLeadership(env); // After the prepare: a deposed leader must not send (P2).',
        replace: 'if (env.clock.wallMs() < 0) await confirmLeadership(env);',
      },
    ],
  },
  {
    name: 'a-200-taken-as-proof',
    about: 'PURGED is proposed without a final listing (P4).',
    edits: [
      {
        file: 'src/service/purge/pass/delete-all.ts',
        find: 'const left = await findLeft(deletion);\n    if (left === undefined) return;',
        replace:
          'const left = deletion.startedMs < 0 ? await findLeft(deletion) : undefined;\n    if (left === undefined) return;',
      },
    ],
  },
  {
    name: 'unaccounted-keys-taken-as-deleted',
    about: 'A key that is missing in the answer counts as deleted (P6; AutoMQ #1027).',
    edits: [
      {
        file: 'src/service/purge/pass/delete-batch.ts',
        find: 'if (tally.answered(listed, outcome)) gone.push(listed);',
        replace: "if (tally.answered(listed, outcome) || outcome.kind !== 'failed') gone.push(listed);",
      },
    ],
  },
  {
    name: 'times-as-told',
    about: 'A command contains a time with a fraction of a millisecond, as file systems report it.',
    edits: [
      {
        file: 'src/service/objectstore/lister.ts',
        find: 'items.push(withCheckedNumbers(item))',
        replace: 'items.push(item)',
      },
    ],
  },
  {
    name: 'metadata-first',
    about: '`.stream/` is deleted together with the data (P7).',
    edits: [
      {
        file: 'src/service/purge/pass/delete-all.ts',
        find: 'const ofData = await deletePart(deletion, data, { trustAnswers: false });',
        replace: 'const ofData = { kept: undefined as PurgeFailure | undefined, others: undefined };',
      },
    ],
  },
  {
    name: 'uploads-left-alone',
    about: 'Unfinished multipart uploads are not aborted (P4).',
    edits: [
      { file: 'src/service/purge/pass/delete-all.ts', find: 'await abortUploads(deletion);', replace: '' },
    ],
  },
  {
    name: 'sweep-that-never-comes',
    about: 'A purged prefix is never checked again, although others may still write below it (P8).',
    edits: [
      {
        file: 'src/service/purge/streams/purge-job.ts',
        find: ': firstSweepTimeMs(env.sweepAfterMs, nowMs),',
        replace: ': firstSweepTimeMs([], nowMs),',
      },
    ],
  },
  {
    name: 'sweep-without-its-fence',
    about:
      'A sweep sends a delete without a fence, and the prefix can be reassigned before the request has expired (P8, P11).',
    edits: [
      {
        file: 'src/service/purge/sweep/sweep-attempt.ts',
        find: 'if (record?.reusableAfterMs !== undefined && record.reusableAfterMs >= neededMs) return;',
        replace: 'if (record !== undefined && neededMs > 0) return;',
      },
      {
        file: 'src/service/purge/sweep/sweep-attempt.ts',
        find: 'if (this.#fenceFor(requestDiesMs) > fencedUntilMs)',
        replace: 'if (requestDiesMs < 0 && fencedUntilMs > 0)',
      },
    ],
  },
  {
    name: 'sweep-of-a-prefix-in-use',
    about: 'A sweep does not check whether its prefix has a new owner (P8).',
    edits: [
      {
        file: 'src/service/catalog/streams/ownership.ts',
        find: 'return readNode(reader, prefix).owner === incarnation && !isPrefixInUse(reader, prefix);',
        replace: 'return incarnation > 0 || !isPrefixInUse(reader, prefix);',
      },
    ],
  },
  {
    name: 'grace-period-forgotten',
    about: 'A drain begins without waiting for the end of the grace period (C5).',
    edits: [
      {
        file: 'src/service/purge/streams/due-time.ts',
        find: "if (stream.purgeAfterMs !== undefined && stream.purgeAfterMs > nowMs)\n        return { kind: 'at', timeMs: stream.purgeAfterMs };",
        replace: '',
      },
      {
        file: 'src/service/catalog/purges/commands.ts',
        find: 'if (nowMs >= purgeAfterMs) return undefined;',
        replace: 'if (nowMs >= 0) return undefined;',
      },
    ],
  },
  {
    name: 'purge-ignores-a-hold',
    about: 'A running purge continues although its stream is held (P13).',
    edits: [
      {
        file: 'src/service/purge/pass/prefix-deletion.ts',
        find: '      stream: record,',
        replace: '      stream: record && { ...record, hold: undefined },',
      },
      {
        file: 'src/service/purge/streams/scheduler.ts',
        find: 'if (purgeObstacleOf(stream) !== undefined) attempt',
        replace: "if (purgeObstacleOf(stream) === 'paused') attempt",
      },
    ],
    world: 'guarded',
  },
  {
    name: 'purge-ignores-a-pause',
    about: 'A running purge continues although it is paused (P13).',
    edits: [
      {
        file: 'src/service/purge/pass/prefix-deletion.ts',
        find: '      stream: record,',
        replace:
          '      stream: record && { ...record, purge: { ...record.purge, paused: false, pauseTimeMs: undefined } },',
      },
      {
        file: 'src/service/purge/pass/prefix-deletion.ts',
        find: 'isClusterPaused: cluster.summary().purgesPaused,',
        replace: 'isClusterPaused: false,',
      },
      {
        file: 'src/service/purge/streams/scheduler.ts',
        find: 'if (purgeObstacleOf(stream) !== undefined) attempt',
        replace: "if (purgeObstacleOf(stream) === 'held') attempt",
      },
      {
        file: 'src/service/purge/streams/scheduler.ts',
        find: 'if (mustAllWait(this.#env)) this.#stopAll();',
        replace: 'if (this.#slots.size < 0) this.#stopAll();',
      },
    ],
    world: 'buckets',
  },
  {
    name: 'purge-of-a-lost-incarnation',
    about: 'After a restore, a purge deletes an incarnation that the backup does not contain (P13).',
    edits: [
      {
        file: 'src/service/purge/pass/prefix-deletion.ts',
        find: 'occupant: this.occupants.found === undefined ?',
        replace: "occupant: this.occupants.found === undefined || this.#policy.kind === 'purge' ?",
      },
    ],
    world: 'guarded',
  },
  {
    name: 'sweep-of-a-lost-incarnation',
    about: 'After a restore, a sweep deletes an incarnation that the backup does not contain (P13).',
    edits: [
      {
        file: 'src/service/purge/pass/prefix-deletion.ts',
        find: 'occupant: this.occupants.found === undefined ?',
        replace: "occupant: this.occupants.found === undefined || this.#policy.kind === 'sweep' ?",
      },
    ],
    world: 'guarded',
  },
];
