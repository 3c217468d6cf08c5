/** What apply reports and stores of people's decisions, and for how long (C9). The history worlds of the simulator try every order. */
import { describe, expect, it } from 'vitest';
import { FLOOR_LEVEL } from '../../../../src/service/catalog/features.js';
import {
  draftOf,
  readBeginTimeMs,
  readDecision,
  readHistory,
  revisionsOf,
} from '../../../../src/service/catalog/history/stored.js';
import { readImage } from '../../../../src/service/catalog/image.js';
import { KEY_SPACE } from '../../../../src/service/catalog/keys.js';
import { DECISIONS_MAX, RECEIPT_RETENTION_MS_MIN } from '../../../../src/service/catalog/limits.js';
import { readStreamByIncarnation } from '../../../../src/service/catalog/queries.js';
import type { Command, StreamRecord } from '../../../../src/service/catalog/types.js';
import {
  adopt,
  approve,
  create,
  endGrace,
  forget,
  hold,
  markDeleted,
  pause,
  RAISE_LEVEL,
  release,
  retryPurge,
  setPolicy,
  START_MS,
  TestCatalog,
  undelete,
  uuid,
} from './support/memory-catalog.js';

const DELETE = markDeleted('web', { gracePeriodMs: 60_000, by: 'gateway', note: 'user ann' });
const HISTORY_SPACES: readonly number[] = [KEY_SPACE.HISTORY_BEGIN, KEY_SPACE.HISTORY, KEY_SPACE.DECISION];

/** Without a stream: of the cluster. */
function decisionsOf({ store }: TestCatalog, stream?: StreamRecord) {
  const draft = draftOf(
    readHistory(store, stream),
    stream && readStreamByIncarnation(store, stream.incarnation),
  );
  return revisionsOf(draft).map((revision) => readDecision(store, draft, revision));
}

const linesOf = (catalog: TestCatalog, stream?: StreamRecord) =>
  decisionsOf(catalog, stream).map(({ kind, by, note, reason }) =>
    [kind, by, note, reason].filter(Boolean).join(' '),
  );

const storedIncarnations = ({ store }: TestCatalog) =>
  [...readImage(store.entries()).histories.keys()].filter((incarnation) => incarnation > 0);

it('has every decision about a stream, with who, for whom, why and when', () => {
  const catalog = TestCatalog.guarded();
  const web = catalog.stream(create('web'));
  for (const command of [
    DELETE,
    undelete('web', { by: 'bob' }),
    hold('web', { by: 'legal', reason: 'case 1' }),
    release('web', { by: 'root' }),
    markDeleted('web', { gracePeriodMs: 60_000, by: 'ci' }),
    { ...pause('web', true), by: 'bob', reason: 'review' } as Command,
    { ...pause('web', false), by: 'ann' } as Command,
    approve('web', { by: 'root' }),
    retryPurge('web', { by: 'bob' }),
    retryPurge('web', { by: 'bob', discardNewWrites: true }),
    endGrace('web', { by: 'root' }),
  ]) {
    catalog.nowMs += 1_000;
    catalog.stream(command);
  }
  expect(linesOf(catalog, web)).toEqual([
    'DELETE gateway user ann',
    'UNDELETE bob',
    'HOLD legal case 1',
    'RELEASE root case 1',
    'DELETE ci',
    'PAUSE bob review',
    'RESUME ann review',
    'APPROVE root',
    'DISCARD_NEW_WRITES bob',
    'END_GRACE_PERIOD root',
  ]);
  const seconds = decisionsOf(catalog, web).map(({ timeMs }) => (timeMs - START_MS) / 1_000);
  expect(seconds).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 10, 11]);
  expect(decisionsOf(catalog)).toEqual([]);
});

it('a create, a delete and an adoption write nothing for the history, which still shows the deletes', () => {
  const catalog = TestCatalog.guarded();
  const lines = [create('web'), DELETE, adopt('old', { state: 'DELETED', by: 'bob' })].map((command) => {
    const stream = catalog.stream(command);
    expect(catalog.last!.writes.filter(({ key }) => HISTORY_SPACES.includes(key[0]!))).toEqual([]);
    return linesOf(catalog, stream);
  });
  expect(lines).toEqual([[], ['DELETE gateway user ann'], ['DELETE bob']]);
});

it('a repetition reports the decision while it is in force, and stores nothing', () => {
  const catalog = TestCatalog.guarded();
  const web = catalog.stream(create('web'));
  const first = hold('web', { by: 'legal' });
  catalog.apply(first, uuid(1));
  const { decision } = catalog.last!;
  catalog.nowMs += 1_000;
  catalog.apply(hold('web', { by: 'bob' }));
  expect(catalog.last!.decision).toEqual(decision);
  catalog.apply(release('web'));
  expect(catalog.apply(first, uuid(1)).ok).toBe(true);
  expect(catalog.last!.decision).toBeUndefined();
  expect(linesOf(catalog, web)).toEqual(['HOLD legal case 17', 'RELEASE case 17']);
});

it('a busy principal displaces only its own decisions, in one stream', () => {
  const catalog = TestCatalog.guarded();
  const [web, other] = ['web', 'other'].map((name) => catalog.stream(create(name)));
  for (const command of [
    hold('other', { by: 'script' }),
    hold('web', { by: 'legal' }),
    release('web', { by: 'root' }),
  ])
    catalog.stream(command);
  for (let round = 0; round < DECISIONS_MAX / 2; round++) {
    catalog.stream(markDeleted('web', { gracePeriodMs: 60_000, by: 'script', note: String(round) }));
    catalog.stream(undelete('web', { by: 'script' }));
  }
  expect(linesOf(catalog, web).slice(0, 3)).toEqual([
    'HOLD legal case 17',
    'RELEASE root case 17',
    'DELETE script 1',
  ]);
  expect(readHistory(catalog.store, web).droppedCount).toBe(2);
  expect(linesOf(catalog, other)).toEqual(['HOLD script case 17']);
});

it('below its level, apply reports decisions and stores none; afterwards an older stream says where its history begins', () => {
  const catalog = new TestCatalog();
  catalog.apply({ ...RAISE_LEVEL, level: FLOOR_LEVEL } as Command);
  const web = catalog.stream(create('web'));
  for (const command of [DELETE, hold('web')]) catalog.stream(command);
  expect(catalog.last!.decision).toMatchObject({ kind: 'HOLD' });
  catalog.stream(forget(catalog.streamIn('PURGED').incarnation));
  expect(catalog.store.entries().filter(([key]) => HISTORY_SPACES.includes(key[0]!))).toEqual([]);

  const raisedMs = (catalog.nowMs += 1_000);
  catalog.apply(RAISE_LEVEL);
  catalog.nowMs += 1_000;
  catalog.apply(RAISE_LEVEL);
  catalog.stream(release('web'));
  expect(linesOf(catalog, web)).toEqual(['DELETE gateway user ann', 'RELEASE case 17']);
  const streams = [web, catalog.stream(create('new')), undefined];
  expect(streams.map((stream) => readBeginTimeMs(catalog.store, stream))).toEqual([
    raisedMs,
    undefined,
    raisedMs,
  ]);
});

describe('a history ends with the later of', () => {
  const expireReceipts = (catalog: TestCatalog) => {
    catalog.nowMs += RECEIPT_RETENTION_MS_MIN + 1;
    catalog.streamIn('PURGED', 'next');
  };

  it('the receipt', () => {
    const catalog = TestCatalog.guarded({ receiptRetentionMs: RECEIPT_RETENTION_MS_MIN });
    const web = catalog.streamIn('PURGED', 'web');
    catalog.stream(forget(web.incarnation));
    expect(linesOf(catalog, web)).toEqual(['DELETE']);
    expireReceipts(catalog);
    expect(storedIncarnations(catalog)).toEqual([]);
  });

  it("the stream's record", () => {
    const catalog = TestCatalog.guarded({ receiptRetentionMs: RECEIPT_RETENTION_MS_MIN });
    const web = catalog.streamIn('PURGED', 'web');
    catalog.stream(pause('web', true));
    expireReceipts(catalog);
    expect(linesOf(catalog, web)).toEqual(['DELETE', 'PAUSE']);
    catalog.stream(forget(web.incarnation));
    expect(storedIncarnations(catalog)).toEqual([]);
  });
});

it("the cluster's history has the policy and the pauses of people, but not the leader's own stop", () => {
  const catalog = TestCatalog.guarded();
  const resume = { ...pause(undefined, false), by: 'root' } as Command;
  for (const command of [
    setPolicy({ purgesPerHourMax: 3 }, { by: 'root' }),
    setPolicy({ purgesPerHourMax: 3 }, { by: 'second' }),
    setPolicy(undefined, { by: 'root' }),
    { ...pause(undefined, true), by: 'bob', reason: 'migration' } as Command,
    { ...pause(undefined, true), isOutdated: true, reason: 'a newer backup' } as Command,
    resume,
    resume,
  ])
    catalog.apply(command);
  catalog.apply({ kind: 'finishRecovery', inheritedUpTo: catalog.index - 1, by: 'root' });
  expect(linesOf(catalog)).toEqual([
    'SET_POLICY root',
    'REMOVE_POLICY root',
    'PAUSE bob migration',
    'ADMIT_WRITERS root',
    'RESUME root migration',
    'FINISH_RECOVERY root',
  ]);
  expect(decisionsOf(catalog)[0]!.policy).toMatchObject({ purgesPerHourMax: 3 });
});
