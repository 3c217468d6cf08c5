import { describe, expect, it } from 'vitest';
import { applyEntry, trimEvents } from '../../../../src/service/catalog/apply.js';
import { encodeCommand } from '../../../../src/service/catalog/codec.js';
import { validateAgainst } from '../../../../src/service/catalog/execute.js';
import { digestCommand } from '../../../../src/service/catalog/idempotency.js';
import {
  EVENT_HISTORY_ENTRIES,
  GRACE_PERIOD_MS_MAX,
  TIME_MS_MAX,
} from '../../../../src/service/catalog/limits.js';
import {
  readCurrent,
  readStream,
  readStreamByIncarnation,
  readSummary,
} from '../../../../src/service/catalog/queries.js';
import { encodeStream } from '../../../../src/service/catalog/record-codec.js';
import { AssertionError } from '../../../../src/shared/assert.js';
import {
  beginDrain,
  beginPurge,
  create,
  envelope,
  forget,
  markDeleted,
  markPurged,
  MemoryCatalog,
  pause,
  progress,
  retryPurge,
  START_MS,
  TestCatalog,
  undelete,
} from './support/memory-catalog.js';

describe('C3: committed time', () => {
  it('is the stamp, but never runs backwards', () => {
    const catalog = new TestCatalog();
    expect(catalog.stream(create('a')).createTimeMs).toBe(START_MS);
    catalog.nowMs -= 60_000;
    expect(catalog.stream(create('b')).createTimeMs).toBe(START_MS);
    catalog.nowMs += 60_001;
    expect(catalog.stream(create('c')).createTimeMs).toBe(START_MS + 1);
  });

  it('is limited to the calendar: no stamp is too large for the values that derive from it', () => {
    const catalog = new TestCatalog();
    catalog.nowMs = Number.MAX_SAFE_INTEGER;
    catalog.stream(create('app'));
    const deleted = catalog.stream(markDeleted('app', { gracePeriodMs: GRACE_PERIOD_MS_MAX }));
    expect(deleted).toMatchObject({
      deleteTimeMs: TIME_MS_MAX,
      purgeAfterMs: TIME_MS_MAX + GRACE_PERIOD_MS_MAX,
    });
  });

  it('advances with a refusal too', () => {
    const catalog = new TestCatalog();
    catalog.nowMs += 5;
    catalog.refusal(beginDrain(7));
    expect(readSummary(catalog.store).committedTimeMs).toBe(START_MS + 5);
    expect(readSummary(catalog.store).revision).toBe(0);
  });

  it('C5, P3: decides whether the grace period is over, and not the clock of the proposer', () => {
    const catalog = new TestCatalog();
    const { incarnation } = catalog.stream(create('app'));
    const deleted = catalog.stream(markDeleted('app', { gracePeriodMs: 1000 }));
    expect(deleted).toMatchObject({
      deleteTimeMs: START_MS,
      purgeAfterMs: START_MS + 1000,
      tombstoneRevision: 2,
    });
    catalog.nowMs = START_MS + 999;
    expect(catalog.refusal(beginDrain(incarnation))).toMatchObject({
      reason: 'PURGE_PENDING',
      metadata: { purge_after_ms: String(START_MS + 1000) },
    });
    // Deleting it again neither restarts nor shortens the grace period.
    expect(catalog.stream(markDeleted('app', { gracePeriodMs: 0 })).purgeAfterMs).toBe(START_MS + 1000);
    catalog.nowMs = START_MS + 1000;
    expect(catalog.stream(beginDrain(incarnation)).state).toBe('PURGING');
  });
});

describe('C4: indexes', () => {
  it('only grow: an entry that was applied before is a bug in the driver', () => {
    const store = new MemoryCatalog();
    store.write(applyEntry(store, envelope(create('app')), 5).writes);
    expect(() => applyEntry(store, envelope(create('app')), 5)).toThrow(AssertionError);
    expect(() => applyEntry(store, envelope(create('app')), 4)).toThrow('C4');
    // The entries of the Raft core leave gaps.
    expect(applyEntry(store, envelope(markDeleted('app')), 9).result.ok).toBe(true);
  });
});

describe('one incarnation after another', () => {
  it('a name has a current incarnation: the ACTIVE one, otherwise the one that was ACTIVE last', () => {
    const catalog = new TestCatalog();
    const current = (): number | undefined => readCurrent(catalog.store, '', 'app')?.incarnation;
    const first = catalog.stream(create('app')).incarnation;
    catalog.stream(markDeleted('app', { gracePeriodMs: 9000 }));
    expect(current()).toBe(first);
    const second = catalog.stream(create('app')).incarnation;
    expect(current()).toBe(second);
    catalog.stream(markDeleted('app', { gracePeriodMs: 9000 }));
    expect(current()).toBe(second);
    expect(catalog.stream(undelete('app', { incarnation: first })).state).toBe('ACTIVE');
    expect(current()).toBe(first);
  });

  it('an older incarnation cannot be undeleted while a newer one is ACTIVE', () => {
    const catalog = new TestCatalog();
    const first = catalog.stream(create('app')).incarnation;
    catalog.stream(markDeleted('app', { gracePeriodMs: 9000 }));
    const second = catalog.stream(create('app'));
    expect(catalog.refusal(undelete('app', { incarnation: first }))).toMatchObject({
      reason: 'STREAM_EXISTS',
      metadata: { incarnation: String(second.incarnation), state: 'ACTIVE' },
    });
    catalog.stream(markDeleted('app'));
    expect(catalog.stream(undelete('app', { incarnation: first })).incarnation).toBe(first);
  });

  it('a delete that names an older incarnation is refused and names the current one', () => {
    const catalog = new TestCatalog();
    const first = catalog.stream(create('app')).incarnation;
    catalog.stream(markDeleted('app'));
    const second = catalog.stream(create('app')).incarnation;
    for (const allowMissing of [false, true]) {
      for (const incarnation of [first, 77]) {
        expect(catalog.refusal(markDeleted('app', { incarnation, allowMissing }))).toMatchObject({
          reason: 'INCARNATION_MISMATCH',
          metadata: { incarnation: String(incarnation), current_incarnation: String(second) },
        });
      }
    }
    expect(catalog.stream(markDeleted('app', { incarnation: second })).state).toBe('DELETED');
  });

  it('never finds a stream of another name by its incarnation', () => {
    const catalog = new TestCatalog();
    const other = catalog.stream(create('other')).incarnation;
    expect(catalog.refusal(markDeleted('app', { incarnation: other })).reason).toBe('STREAM_NOT_FOUND');
    catalog.stream(create('app'));
    expect(catalog.refusal(markDeleted('app', { incarnation: other })).reason).toBe('INCARNATION_MISMATCH');
    expect(catalog.refusal(undelete('app', { incarnation: other })).reason).toBe('INCARNATION_MISMATCH');
  });

  it('operators reach the purge of an older incarnation by its incarnation', () => {
    const catalog = new TestCatalog();
    const { incarnation } = catalog.streamIn('PURGING');
    catalog.stream(progress(incarnation, { phase: 'BLOCKED', lastError: 'AccessDenied' }));
    catalog.stream(create('app'));
    expect(catalog.stream(retryPurge('app', { incarnation })).purge).toMatchObject({ phase: 'RUNNING' });
    expect(catalog.stream(pause('app', true, incarnation)).purge.paused).toBe(true);
  });

  it('allow_missing makes an unknown name a success without a stream', () => {
    const catalog = new TestCatalog();
    const nothing = { ok: true, stream: undefined, changed: false };
    expect(catalog.apply(markDeleted('app', { allowMissing: true }))).toEqual(nothing);
    expect(catalog.apply(markDeleted('app', { allowMissing: true, incarnation: 5 }))).toEqual(nothing);
  });

  it('reads any incarnation until it is forgotten', () => {
    const catalog = new TestCatalog();
    const first = catalog.streamIn('PURGED').incarnation;
    const second = catalog.stream(create('app')).incarnation;
    const read = (incarnation: number | undefined): unknown => {
      const answer = readStream(catalog.store, { tenant: '', name: 'app', incarnation });
      return answer.ok ? answer.stream.incarnation : answer.refusal.reason;
    };
    expect([read(undefined), read(first), read(second)]).toEqual([second, first, second]);
    catalog.stream(forget(first));
    expect([read(undefined), read(first)]).toEqual([second, 'INCARNATION_MISMATCH']);
    expect(readStreamByIncarnation(catalog.store, first)).toBeUndefined();
  });

  it('an older incarnation that outlives the record of the current one still answers to its number', () => {
    const catalog = new TestCatalog();
    const first = catalog.stream(create('app')).incarnation;
    catalog.stream(markDeleted('app', { gracePeriodMs: 9000 }));
    const second = catalog.streamIn('PURGED').incarnation;
    catalog.stream(forget(second));
    expect(catalog.refusal(markDeleted('app')).reason).toBe('STREAM_NOT_FOUND');
    expect(catalog.apply(markDeleted('app', { incarnation: first }))).toMatchObject({
      ok: true,
      changed: false,
    });
    expect(catalog.stream(undelete('app', { incarnation: first })).state).toBe('ACTIVE');
    expect(readCurrent(catalog.store, '', 'app')?.incarnation).toBe(first);
  });
});

describe('the etag', () => {
  it('guards delete and undelete, and the refusal names the current revision', () => {
    const catalog = new TestCatalog();
    const { revision } = catalog.stream(create('app'));
    expect(catalog.refusal(markDeleted('app', { ifRevision: revision + 1 }))).toMatchObject({
      reason: 'ETAG_MISMATCH',
      metadata: { revision: String(revision) },
    });
    const deleted = catalog.stream(markDeleted('app', { ifRevision: revision }));
    expect(catalog.refusal(undelete('app', { ifRevision: revision })).reason).toBe('ETAG_MISMATCH');
    expect(catalog.stream(undelete('app', { ifRevision: deleted.revision })).state).toBe('ACTIVE');
  });

  it('does not change with progress, retries and pauses', () => {
    const catalog = new TestCatalog();
    const { incarnation, revision } = catalog.streamIn('PURGING');
    catalog.stream(progress(incarnation, { phase: 'BLOCKED', objectsDeleted: 5 }));
    catalog.stream(retryPurge('app'));
    expect(catalog.stream(pause('app', true)).revision).toBe(revision);
    expect(readSummary(catalog.store).revision).toBe(catalog.index);
  });
});

describe('events', () => {
  it('report each change of a lifecycle, with the record after it', () => {
    const catalog = new TestCatalog();
    const reported: string[] = [];
    const apply = (command: Parameters<TestCatalog['apply']>[0]): void => {
      catalog.apply(command);
      const event = catalog.last?.event;
      if (event !== undefined) reported.push(`${event.revision} ${event.kind} ${event.stream.state}`);
    };
    apply(create('app'));
    apply(markDeleted('app'));
    apply(undelete('app'));
    apply(markDeleted('app'));
    apply(beginDrain(1));
    apply(beginDrain(1));
    apply(beginPurge(1, 5));
    apply(progress(1, { objectsDeleted: 1 }));
    apply(markPurged(1));
    apply(forget(1));
    apply(forget(1));
    expect(reported).toEqual([
      '1 CREATED ACTIVE',
      '2 DELETED DELETED',
      '3 UNDELETED ACTIVE',
      '4 DELETED DELETED',
      '5 PURGE_STARTED PURGING',
      '7 DRAINED PURGING',
      '9 PURGED PURGED',
      '10 FORGOTTEN PURGED',
    ]);
  });

  it('are kept for a bounded distance in the log, and at most two are deleted for each entry', () => {
    expect(trimEvents(0, EVENT_HISTORY_ENTRIES)).toEqual({ eventFloor: 0, writes: [] });
    expect(trimEvents(0, EVENT_HISTORY_ENTRIES + 1)).toMatchObject({
      eventFloor: 1,
      writes: [{ value: undefined }],
    });
    expect(trimEvents(5, 20, 10)).toMatchObject({ eventFloor: 7, writes: [{}, {}] });
    expect(trimEvents(9, 20, 10)).toMatchObject({ eventFloor: 10, writes: [{}] });
    expect(trimEvents(10, 20, 10)).toEqual({ eventFloor: 10, writes: [] });
    // The entries of the Raft core skip indexes. The floor catches up without help.
    let eventFloor = 0;
    for (let index = 11; index <= 100; index += index % 7 === 0 ? 2 : 1) {
      ({ eventFloor } = trimEvents(eventFloor, index, 10));
      expect(index - eventFloor).toBeLessThanOrEqual(11);
    }
  });
});

describe('bad input at apply', () => {
  it('gives a refusal that names the fields, and changes only committed time', () => {
    const catalog = new TestCatalog();
    const refusal = catalog.refusal(create('../etc', { prefix: '/', tenant: '.' }));
    expect(refusal.reason).toBe('INVALID_ARGUMENT');
    expect(refusal.violations?.map(({ field }) => field)).toEqual(['tenant', 'name', 'prefix']);
    expect(catalog.last?.writes).toHaveLength(1);
  });
});

describe('validateAgainst (AIP-163)', () => {
  it('gives the same answer as apply, and has no effect', () => {
    const catalog = new TestCatalog();
    catalog.stream(create('app', { prefix: 'a/' }));
    const before = catalog.store.dump();
    const ask = (command: Parameters<TestCatalog['apply']>[0]): unknown => {
      const result = validateAgainst(catalog.store, command, START_MS + 5);
      return result.ok ? result.stream : result.refusal.reason;
    };
    expect(ask(create('app'))).toBe('STREAM_EXISTS');
    expect(ask(create('other', { prefix: 'a/b/' }))).toBe('PREFIX_OVERLAP');
    expect(ask(create('🪦'))).toBe('INVALID_ARGUMENT');
    expect(ask(create('new'))).toMatchObject({
      incarnation: 0,
      revision: 0,
      prefix: 'new/0/',
      createTimeMs: START_MS + 5,
    });
    expect(ask(markDeleted('app'))).toMatchObject({ state: 'DELETED', purgeAfterMs: START_MS + 5 });
    expect(catalog.store.dump()).toBe(before);
  });

  it('never lets the clock run behind committed time', () => {
    const catalog = new TestCatalog();
    catalog.stream(create('app'));
    const result = validateAgainst(catalog.store, markDeleted('app'), 0);
    expect(result).toMatchObject({ ok: true, stream: { deleteTimeMs: START_MS } });
  });
});

describe('cost', () => {
  it('of a create is at most ten point reads and ten writes', () => {
    const catalog = new TestCatalog();
    catalog.stream(create('app', { tenant: 'acme' }));
    catalog.store.reads = 0;
    catalog.apply(create('app2', { tenant: 'acme' }), '8a6c1f0e-5d0b-4c9e-9c57-2f1f2f0d3b11');
    expect(catalog.store.reads).toBeLessThanOrEqual(10);
    expect(catalog.last?.writes.length).toBeLessThanOrEqual(10);
  });
});

describe('who asked', () => {
  it('is kept on the stream, and an undelete clears who deleted it', () => {
    const catalog = new TestCatalog();
    expect(catalog.stream(create('app', { by: 'alice' }))).toMatchObject({ createdBy: 'alice' });
    const deleted = catalog.stream(markDeleted('app', { by: 'bob' }));
    expect(deleted).toMatchObject({ createdBy: 'alice', deletedBy: 'bob' });
    const restored = catalog.stream(undelete('app'));
    expect(restored.createdBy).toBe('alice');
    expect(restored.deletedBy).toBeUndefined();
    const read = readCurrent(catalog.store, '', 'app');
    expect(read).toMatchObject({ createdBy: 'alice' });
    expect(read).not.toHaveProperty('deletedBy');
  });

  it('leaves the bytes of entries and records without names as versions without this field write them', () => {
    // Version 1 of the command, and version 4 of the record.
    expect(encodeCommand(create('app'))[0]).toBe(1);
    expect(encodeCommand(create('app', { by: 'alice' }))[0]).toBe(2);
    const stream = new TestCatalog().stream(create('app'));
    expect(encodeStream(stream)[0]).toBe(4);
    expect(encodeStream({ ...stream, createdBy: 'alice' })[0]).toBe(5);
  });

  it('does not make a repeated request another one, because its first try may have been without the name', () => {
    expect(digestCommand(create('app', { by: 'alice' }))).toEqual(digestCommand(create('app')));
  });
});
