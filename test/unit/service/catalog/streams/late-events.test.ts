/** P14: the record of events after a delete, and the note of a delete. */
import { expect, it } from 'vitest';
import { readReceiptOf } from '../../../../../src/service/catalog/purges/receipts.js';
import type { Command, RecordLateEvents, StreamRecord } from '../../../../../src/service/catalog/types.js';
import {
  beginDrain,
  beginPurge,
  create,
  markDeleted,
  markPurged,
  retryPurge,
  TestCatalog,
  undelete,
} from '../support/memory-catalog.js';

function record(
  { incarnation, tombstoneRevision = 0 }: StreamRecord,
  fields: Partial<RecordLateEvents> = {},
): Command {
  return {
    kind: 'recordLateEvents',
    tenant: '',
    name: 'app',
    incarnation,
    tombstoneRevision,
    ageMs: 0,
    sender: 'a',
    ...fields,
  };
}

function withDeleted() {
  const catalog = TestCatalog.guarded();
  catalog.stream(create('app'));
  return { catalog, deleted: catalog.stream(markDeleted('app', { gracePeriodMs: 0, note: 'user ann' })) };
}

it('keeps a stream DELETED until its new writes are discarded, and the receipt has the note', () => {
  const { catalog, deleted } = withDeleted();
  const { incarnation } = deleted;
  catalog.stream(record(deleted));
  expect(catalog.refusal(beginDrain(incarnation)).reason).toBe('PURGE_PENDING');
  catalog.stream(retryPurge('app', { discardNewWrites: true }));
  catalog.stream(beginPurge(incarnation, catalog.stream(beginDrain(incarnation)).drainRevision!));
  expect(readReceiptOf(catalog.store, catalog.stream(markPurged(incarnation)))).toMatchObject({
    deleteNote: 'user ann',
    discardedNewWrites: true,
  });
});

it('keeps the first and the latest event in any order, and none before the delete', () => {
  const { catalog, deleted } = withDeleted();
  catalog.nowMs += 10_000;
  catalog.stream(record(deleted, { ageMs: 5_000 }));
  catalog.stream(record(deleted, { sender: 'latest' }));
  expect(catalog.apply(record(deleted, { ageMs: 1_000 }))).toMatchObject({ changed: false });
  expect(catalog.stream(record(deleted, { ageMs: 60_000 })).lateEvents).toEqual({
    firstTimeMs: deleted.deleteTimeMs,
    latestTimeMs: catalog.nowMs,
    sender: 'latest',
  });
});

it('lets a second delete begin without the events and the note of the first', () => {
  const { catalog, deleted } = withDeleted();
  catalog.stream(record(deleted));
  catalog.stream(undelete('app'));
  expect(catalog.stream(markDeleted('app', { gracePeriodMs: 0 })).deleteNote).toBeUndefined();
  expect(catalog.refusal(record(deleted)).reason).toBe('ETAG_MISMATCH');
  expect(catalog.stream(beginDrain(deleted.incarnation)).state).toBe('PURGING');
});

it.each(['a\nb', 'x'.repeat(257)])('refuses the text %j', (text) => {
  const { catalog, deleted } = withDeleted();
  expect(catalog.refusal(record(deleted, { sender: text })).violations).toMatchObject([{ field: 'sender' }]);
  expect(catalog.refusal(markDeleted('app', { note: text })).violations).toMatchObject([{ field: 'note' }]);
});
