/**
 * Ids of one kind do not compile where another kind is expected. The type checker tests this file: an expected error
 * that does not occur is an error itself (`npm run typecheck`).
 */
import { describe, expect, expectTypeOf, it } from 'vitest';
import type {
  BeginPurge,
  CloseSession,
  MarkDeleted,
  SessionRecord,
} from '../../../src/service/catalog/types.js';
import type {
  Entry,
  HardState,
  LogReader,
  SnapshotMeta,
  VoteRequest,
} from '../../../src/service/raft/types.js';
import {
  asIncarnation,
  asLogIndex,
  asMemberId,
  asRevision,
  asSessionId,
  asTerm,
  type LogIndex,
  type Term,
} from '../../../src/shared/ids.js';
import type { decodeEntry } from '../../../src/service/storage/log/entry-codec.js';
import type {
  decodeApplied,
  decodeHardState,
  decodeLogStart,
} from '../../../src/service/storage/meta-codec.js';
import type { CatalogView, NodeStorage } from '../../../src/service/storage/node-storage.js';
import type { readEntry } from '../../../src/service/transport/wire/raft-entry-codec.js';
import type { readMessage } from '../../../src/service/transport/wire/raft-message-codec.js';

/** The parameters that a value fits. A plain number fits both. */
type Fits<Value> = Value extends number
  ? (Value extends Term ? 'term' : never) | (Value extends LogIndex ? 'index' : never)
  : never;
type EachFits<Values extends unknown[]> = { [At in keyof Values]: Fits<Values[At]> }[number];

const index = asLogIndex(7);
const term = asTerm(2);
const member = asMemberId(3);
const revision = asRevision(7);
const incarnation = asIncarnation(5);
const session = asSessionId(6);

describe('ids', () => {
  it('are plain numbers at run time', () => {
    expect([index, term, member, revision, incarnation, session]).toEqual([7, 2, 3, 7, 5, 6]);
  });

  it('of consensus cannot be swapped', () => {
    const position: Pick<Entry & SnapshotMeta, 'index' | 'term'> = {
      // @ts-expect-error a term where an index belongs
      index: term,
      // @ts-expect-error an index where a term belongs
      term: index,
    };
    const request: Pick<VoteRequest, 'lastLogIndex' | 'lastLogTerm'> = {
      // @ts-expect-error a term where an index belongs
      lastLogIndex: term,
      // @ts-expect-error an index where a term belongs
      lastLogTerm: index,
    };
    const hardState: HardState = {
      // @ts-expect-error a member where a term belongs
      term: member,
      // @ts-expect-error a term where a member belongs
      votedFor: term,
      commitIndex: index,
    };
    const termAt: LogReader['termAt'] = () => term;
    // @ts-expect-error a term where an index belongs
    termAt(term);
    // @ts-expect-error a term and an index are never the same
    expect(termAt(index) === index).toBe(false);
    expect([position, request, hardState]).toHaveLength(3);
  });

  it('have their kinds where bytes are decoded', () => {
    type Stored = ReturnType<typeof decodeEntry>['entry'];
    type Start = ReturnType<typeof decodeLogStart>;
    type Hard = ReturnType<typeof decodeHardState>;
    type Sent = ReturnType<typeof readEntry>;
    type Append = Extract<ReturnType<typeof readMessage>, { kind: 'appendRequest' }>;
    type Terms = [Stored['term'], Start['term'], Hard['term'], Sent['term'], Append['prevLogTerm']];
    type Indexes = [
      Stored['index'],
      Start['index'],
      Hard['commitIndex'],
      Sent['index'],
      Append['prevLogIndex'],
      ReturnType<typeof decodeApplied>,
    ];
    expectTypeOf<EachFits<Terms>>().toEqualTypeOf<'term'>();
    expectTypeOf<EachFits<Indexes>>().toEqualTypeOf<'index'>();
    expectTypeOf<EachFits<[Term, number]>>().toEqualTypeOf<'term' | 'index'>();
  });

  it('have their kinds where storage hands them out', () => {
    type Log = NodeStorage['log'];
    type Meta = NodeStorage['snapshotMeta'];
    type Terms = [NodeStorage['hardState']['term'], Meta['term'], ReturnType<Log['termAt']>];
    type Indexes = [
      NodeStorage['appliedIndex'],
      CatalogView['appliedIndex'],
      Meta['index'],
      Log['lastIndex'],
    ];
    expectTypeOf<EachFits<Terms>>().toEqualTypeOf<'term'>();
    expectTypeOf<EachFits<Indexes>>().toEqualTypeOf<'index'>();
  });

  it('of the catalog cannot be swapped', () => {
    const begin: BeginPurge = {
      kind: 'beginPurge',
      // @ts-expect-error a revision where an incarnation belongs
      incarnation: revision,
      // @ts-expect-error an incarnation where a revision belongs
      drainRevision: incarnation,
    };
    const close: CloseSession = {
      kind: 'closeSession',
      // @ts-expect-error an incarnation where a session id belongs
      sessionId: incarnation,
      settled: true,
    };
    const target: Pick<MarkDeleted, 'incarnation'> = {
      // @ts-expect-error a session id where an incarnation belongs
      incarnation: session,
    };
    const record: Pick<SessionRecord, 'id' | 'openedRevision'> = {
      // @ts-expect-error a revision where a session id belongs
      id: revision,
      // @ts-expect-error a term is not a log index of any kind
      openedRevision: term,
    };
    expect([begin, close, target, record]).toHaveLength(4);
  });

  it('of the catalog are log indexes, but not every log index is one', () => {
    const indexes: Entry['index'][] = [revision, incarnation, session];
    // @ts-expect-error only `asIncarnation` makes an index an incarnation
    const target: Pick<MarkDeleted, 'incarnation'> = { incarnation: index };
    expect([...indexes, target.incarnation]).toEqual([7, 5, 6, 7]);
  });

  it('take plain numbers: literals and results of arithmetic', () => {
    const entry: Pick<Entry, 'index' | 'term'> = { index: index + 1, term: 3 };
    expect(entry).toEqual({ index: 8, term: 3 });
  });
});
