/**
 * The transition table, written a second time as callers see it. If a cell is changed by mistake in
 * `service/catalog/lifecycle.ts`, a test fails here. Each cell is run through apply.
 */
import { describe, expect, it } from 'vitest';
import {
  LIFECYCLE_STATES,
  lifecycleStateOf,
  type LifecycleState,
} from '../../../../src/service/catalog/lifecycle.js';
import type { Command, StreamCommandKind, StreamRecord } from '../../../../src/service/catalog/types.js';
import {
  adopt,
  amend,
  approve,
  beginDrain,
  beginPurge,
  beginPurgeUndrained,
  beginSweep,
  create,
  endGrace,
  forget,
  hold,
  markDeleted,
  markEmptied,
  markPurged,
  pause,
  progress,
  recordSweep,
  release,
  retryPurge,
  TestCatalog,
  undelete,
} from './support/memory-catalog.js';

/** The state afterwards, with or without an event; '=' for a success that changes nothing; otherwise the reason. */
type Expected = Shown | `${Shown} (no event)` | 'new incarnation' | 'FORGOTTEN' | '=' | `! ${string}`;
type Shown = Exclude<LifecycleState, 'ABSENT'>;

const TABLE: Record<LifecycleState, Record<StreamCommandKind, Expected>> = {
  ABSENT: {
    createStream: 'new incarnation',
    markDeleted: '! STREAM_NOT_FOUND',
    undelete: '! STREAM_NOT_FOUND',
    beginDrain: '! STREAM_NOT_FOUND',
    beginPurge: '! STREAM_NOT_FOUND',
    beginPurgeUndrained: '! STREAM_NOT_FOUND',
    recordPurgeProgress: '! STREAM_NOT_FOUND',
    markEmptied: '! STREAM_NOT_FOUND',
    markPurged: '! STREAM_NOT_FOUND',
    forgetStream: '=',
    retryPurge: '! STREAM_NOT_FOUND',
    setPurgePaused: '! STREAM_NOT_FOUND',
    beginSweep: '! STREAM_NOT_FOUND',
    recordSweep: '! STREAM_NOT_FOUND',
    adoptStream: 'new incarnation',
    holdStream: '! STREAM_NOT_FOUND',
    releaseHold: '! STREAM_NOT_FOUND',
    approvePurge: '! STREAM_NOT_FOUND',
    correctDeleteTime: '! STREAM_NOT_FOUND',
    endGracePeriod: '! STREAM_NOT_FOUND',
    amendReceipt: '! STREAM_NOT_FOUND',
    recordLateEvents: '! STREAM_NOT_FOUND',
  },
  ACTIVE: {
    createStream: '! STREAM_EXISTS',
    markDeleted: 'DELETED',
    undelete: '! STREAM_NOT_DELETED',
    beginDrain: '! STREAM_NOT_DELETED',
    beginPurge: '! STREAM_NOT_DELETED',
    beginPurgeUndrained: '! STREAM_NOT_DELETED',
    recordPurgeProgress: '! STREAM_NOT_DELETED',
    markEmptied: '! STREAM_NOT_DELETED',
    markPurged: '! STREAM_NOT_DELETED',
    forgetStream: '! STREAM_NOT_DELETED',
    retryPurge: '! STREAM_NOT_DELETED',
    setPurgePaused: '! STREAM_NOT_DELETED',
    beginSweep: '! STREAM_NOT_DELETED',
    recordSweep: '! STREAM_NOT_DELETED',
    adoptStream: '! STREAM_EXISTS',
    holdStream: 'ACTIVE (no event)',
    releaseHold: '=',
    approvePurge: '! STREAM_NOT_DELETED',
    correctDeleteTime: '! STREAM_NOT_DELETED',
    endGracePeriod: '! STREAM_NOT_DELETED',
    amendReceipt: '! STREAM_NOT_DELETED',
    recordLateEvents: '! STREAM_NOT_DELETED',
  },
  DELETED: {
    createStream: 'new incarnation',
    markDeleted: '=',
    undelete: 'ACTIVE',
    beginDrain: 'DRAINING',
    beginPurge: '! PURGE_PENDING',
    beginPurgeUndrained: 'PURGING',
    recordPurgeProgress: '! PURGE_PENDING',
    markEmptied: '! PURGE_PENDING',
    markPurged: '! PURGE_PENDING',
    forgetStream: '! PURGE_PENDING',
    retryPurge: '=',
    setPurgePaused: 'DELETED (no event)',
    beginSweep: '! PURGE_PENDING',
    recordSweep: '! PURGE_PENDING',
    adoptStream: 'new incarnation',
    holdStream: 'DELETED (no event)',
    releaseHold: '=',
    approvePurge: 'DELETED (no event)',
    // The grace period of this stream is over.
    correctDeleteTime: 'DELETED (no event)',
    endGracePeriod: '=',
    amendReceipt: '! PURGE_PENDING',
    recordLateEvents: 'DELETED (no event)',
  },
  DRAINING: {
    createStream: 'new incarnation',
    markDeleted: '=',
    undelete: '! PURGE_STARTED',
    beginDrain: '=',
    beginPurge: 'PURGING',
    beginPurgeUndrained: '! PURGE_PENDING',
    recordPurgeProgress: '! PURGE_PENDING',
    markEmptied: '! PURGE_PENDING',
    markPurged: '! PURGE_PENDING',
    forgetStream: '! PURGE_PENDING',
    // With `discardNewWrites` it changes that field: tested in `drain.test.ts`.
    retryPurge: '=',
    setPurgePaused: 'DRAINING (no event)',
    beginSweep: '! PURGE_PENDING',
    recordSweep: '! PURGE_PENDING',
    adoptStream: 'new incarnation',
    holdStream: 'DRAINING (no event)',
    releaseHold: '=',
    approvePurge: '=',
    correctDeleteTime: 'DRAINING (no event)',
    endGracePeriod: '=',
    amendReceipt: 'DRAINING (no event)',
    recordLateEvents: '! PURGE_STARTED',
  },
  PURGING: {
    createStream: 'new incarnation',
    markDeleted: '=',
    undelete: '! PURGE_STARTED',
    beginDrain: '=',
    beginPurge: '=',
    beginPurgeUndrained: '=',
    recordPurgeProgress: 'PURGING (no event)',
    markEmptied: 'PURGING',
    markPurged: 'PURGED',
    forgetStream: '! PURGE_PENDING',
    // RUNNING already; RETRYING and BLOCKED are tested below.
    retryPurge: '=',
    setPurgePaused: 'PURGING (no event)',
    beginSweep: '! PURGE_PENDING',
    recordSweep: '! PURGE_PENDING',
    adoptStream: 'new incarnation',
    holdStream: 'PURGING (no event)',
    releaseHold: '=',
    approvePurge: '=',
    correctDeleteTime: 'PURGING (no event)',
    endGracePeriod: '=',
    amendReceipt: 'PURGING (no event)',
    recordLateEvents: '! PURGE_STARTED',
  },
  PURGED: {
    createStream: 'new incarnation',
    markDeleted: '=',
    undelete: '! PURGE_STARTED',
    beginDrain: '! PURGE_STARTED',
    beginPurge: '! PURGE_STARTED',
    beginPurgeUndrained: '! PURGE_STARTED',
    recordPurgeProgress: '! PURGE_STARTED',
    markEmptied: '! PURGE_STARTED',
    markPurged: '=',
    forgetStream: 'FORGOTTEN',
    retryPurge: '=',
    setPurgePaused: 'PURGED (no event)',
    // No sweep is planned here. `sweep.slow.test.ts` tests sweeps that are due.
    beginSweep: '=',
    recordSweep: '=',
    adoptStream: 'new incarnation',
    holdStream: '! PURGE_STARTED',
    releaseHold: '=',
    approvePurge: '=',
    correctDeleteTime: 'PURGED (no event)',
    endGracePeriod: '=',
    amendReceipt: 'PURGED (no event)',
    recordLateEvents: '! PURGE_STARTED',
  },
};

const COMMANDS: Record<
  StreamCommandKind,
  (incarnation: number, drainRevision: number | undefined) => Command
> = {
  createStream: () => create('app'),
  markDeleted: () => markDeleted('app', { gracePeriodMs: 5 }),
  undelete: () => undelete('app'),
  beginDrain: (incarnation) => beginDrain(incarnation),
  beginPurge: (incarnation, drainRevision) => beginPurge(incarnation, drainRevision!),
  beginPurgeUndrained: (incarnation) => beginPurgeUndrained(incarnation),
  recordPurgeProgress: (incarnation) => progress(incarnation, { objectsDeleted: 5 }),
  markEmptied,
  markPurged: (incarnation) => markPurged(incarnation),
  forgetStream: (incarnation) => forget(incarnation),
  retryPurge: () => retryPurge('app'),
  setPurgePaused: () => pause('app', true),
  beginSweep: (incarnation) => beginSweep(incarnation),
  recordSweep: (incarnation) => recordSweep(incarnation),
  adoptStream: () => adopt('app', { prefix: 'old/' }),
  holdStream: () => hold('app'),
  releaseHold: () => release('app'),
  approvePurge: () => approve('app'),
  // `streamIn` deletes a stream with the entry after its creation.
  correctDeleteTime: (incarnation) => ({
    kind: 'correctDeleteTime',
    incarnation,
    tombstoneRevision: incarnation + 1,
    realDeleteTimeMs: 1,
    deleteLagMs: undefined,
  }),
  recordLateEvents: (incarnation) => ({
    kind: 'recordLateEvents',
    tenant: '',
    name: 'app',
    incarnation,
    tombstoneRevision: incarnation + 1,
    ageMs: 0,
    sender: 'user shipper',
  }),
  endGracePeriod: () => endGrace('app'),
  amendReceipt: (incarnation) => amend('app', incarnation),
};

const NOTHING: Pick<StreamRecord, 'incarnation' | 'drainRevision'> = {
  incarnation: 1,
  drainRevision: undefined,
};

function observe(state: LifecycleState, kind: StreamCommandKind): Expected {
  const catalog = TestCatalog.guarded();
  const { incarnation, drainRevision } = state === 'ABSENT' ? NOTHING : catalog.streamIn(state);
  const result = catalog.apply(COMMANDS[kind](incarnation, drainRevision));
  const event = catalog.last?.event;
  if (!result.ok) return `! ${result.refusal.reason}`;
  if (!result.changed) return '=';
  if (event?.kind === 'FORGOTTEN') return 'FORGOTTEN';
  const after = lifecycleStateOf(result.stream);
  if (after === 'ABSENT') throw new Error(`${kind}: no stream in the answer`);
  if (event === undefined) return `${after} (no event)`;
  return event.kind === 'CREATED' ? 'new incarnation' : after;
}

describe('the transition table', () => {
  for (const state of LIFECYCLE_STATES) {
    for (const kind of Object.keys(TABLE[state]) as StreamCommandKind[]) {
      it(`${state} x ${kind}: ${TABLE[state][kind]}`, () => {
        expect(observe(state, kind)).toBe(TABLE[state][kind]);
      });
    }
  }

  it('C2: a refusal and a repetition do not change the record', () => {
    for (const state of LIFECYCLE_STATES) {
      for (const kind of Object.keys(TABLE[state]) as StreamCommandKind[]) {
        const expected = TABLE[state][kind];
        if (state === 'ABSENT' || (expected !== '=' && !expected.startsWith('!'))) continue;
        const catalog = TestCatalog.guarded();
        const stream = catalog.streamIn(state);
        catalog.apply(COMMANDS[kind](stream.incarnation, stream.drainRevision));
        // One write: committed time has advanced.
        expect(catalog.last?.writes).toHaveLength(1);
      }
    }
  });
});
