/** P3: the barrier against a naive model of its rule, with scopes and both meanings of a report. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { StreamRecord } from '../../../../../src/service/catalog/types.js';
import { SessionBarrier } from '../../../../../src/service/node/leader/session-barrier.js';
import { cases } from '../../../../support/suite/random-cases.js';

const steps = fc.array(
  fc.record({
    kind: fc.constantFrom(
      ...(['open', 'open', 'cover', 'drain', 'drain', 'drain', 'name', 'name', 'meaning'] as const),
      ...(['close', 'delete', 'delete', 'discard', 'ask', 'ask', 'free', 'free'] as const),
    ),
    /** Which session or stream, and how far. */
    pick: fc.nat(),
    tenant: fc.constantFrom('acme', 'globex'),
    isLimited: fc.boolean(),
  }),
  { maxLength: 60, size: 'max' },
);

interface NaiveSession {
  readonly watermark: number;
  readonly names: readonly number[];
  /** Undefined: all. */
  readonly tenant: string | undefined;
  readonly countsDeletes: boolean;
}

/** Its incarnation is the revision of its drain. */
interface NaiveStream {
  readonly drain: number;
  readonly tombstone: number;
  readonly tenant: string;
  discards: boolean;
}

const covers = (session: NaiveSession, stream: NaiveStream) =>
  (session.tenant ?? stream.tenant) === stream.tenant;
const needs = (session: NaiveSession, stream: NaiveStream) =>
  session.countsDeletes ? stream.tombstone : stream.drain;
const isBehind = (session: NaiveSession, stream: NaiveStream) =>
  covers(session, stream) && session.watermark < needs(session, stream);
const isNaming = (session: NaiveSession, stream: NaiveStream) =>
  covers(session, stream) && !stream.discards && session.names.includes(stream.drain);

const recordOf = ({ drain, tombstone, tenant, discards }: NaiveStream) =>
  ({
    tenant,
    name: 'app',
    incarnation: drain,
    tombstoneRevision: tombstone,
    drainRevision: drain,
    purge: { discardNewWrites: discards },
  }) as StreamRecord;

it('follows its rule for any order of events, and reports each purge once when it becomes ready', async () => {
  await fc.assert(
    fc.property(steps, (log) => {
      const barrier = new SessionBarrier();
      const sessions = new Map<number, NaiveSession>();
      const streams: NaiveStream[] = [];
      const waiting = new Set<NaiveStream>();
      const count = (test: typeof isBehind, stream: NaiveStream) =>
        [...sessions.values()].filter((one) => test(one, stream)).length;
      const isFree = (stream: NaiveStream) => count(isBehind, stream) + count(isNaming, stream) === 0;
      const set = (id: number, held: NaiveSession) => {
        sessions.set(id, held);
        const scope = held.tenant === undefined ? undefined : { tenants: [held.tenant] };
        const takenUp = held.names.map((incarnation) => ({ incarnation, lastSeenTimeMs: 1_000 }));
        barrier.set(
          { id, nodeId: `node-${id % 3}`, state: 'OPEN', scope },
          held.watermark,
          takenUp,
          held.countsDeletes,
        );
      };
      const ask = () => {
        for (const asked of streams) {
          expect(barrier.readyToBegin(recordOf(asked))).toBe(isFree(asked));
          const answer = barrier.waitingFor(recordOf(asked));
          expect([answer.count, answer.takenUp.length]).toEqual([
            count(isBehind, asked),
            count(isNaming, asked),
          ]);
          if (isFree(asked)) waiting.delete(asked);
          else waiting.add(asked);
        }
        let awaitedSessions = 0;
        for (const [id, session] of sessions) {
          const behind = [...waiting].filter((one) => isBehind(session, one));
          const delayed = [...waiting].filter((one) => isBehind(session, one) || isNaming(session, one));
          const awaited = Math.max(0, ...behind.map((one) => needs(session, one)));
          expect([barrier.waitingOn(id), barrier.awaitedRevision(id) ?? 0]).toEqual([
            delayed.length,
            awaited,
          ]);
          if (behind.length > 0) awaitedSessions++;
        }
        const sentTo = [...waiting].filter((one) => count(isNaming, one) > 0);
        expect([barrier.stillSentTo.length, barrier.awaitedSessions]).toEqual([
          sentTo.length,
          awaitedSessions,
        ]);
      };
      for (const [at, { kind, pick, tenant, isLimited }] of log.entries()) {
        const index = at + 2;
        const [id, session] = [...sessions][pick % Math.max(1, sessions.size)] ?? [];
        const stream = streams[pick % Math.max(1, streams.length)];
        if (kind === 'open' || kind === 'cover') {
          const watermark = kind === 'open' ? index : 0;
          set(index, { watermark, names: [], tenant: isLimited ? tenant : undefined, countsDeletes: false });
        }
        if (kind === 'delete')
          streams.push({ drain: index, tombstone: 1 + (pick % (index - 1)), tenant, discards: false });
        if (kind === 'discard' && stream !== undefined) {
          stream.discards = true;
          waiting.delete(stream);
          barrier.streamChanged(recordOf(stream));
        }
        if (session !== undefined && id !== undefined) {
          if (kind === 'close') {
            sessions.delete(id);
            barrier.delete(id);
          }
          if (kind === 'drain') {
            const watermark = session.watermark + (pick % (index - session.watermark + 1));
            set(id, { ...session, watermark, names: pick % 3 === 0 ? [] : session.names });
          }
          if (kind === 'meaning') set(id, { ...session, countsDeletes: !session.countsDeletes });
          if (kind === 'name') {
            const names = streams.filter((_, bit) => (pick >> bit) % 2 === 1).map(({ drain }) => drain);
            set(id, { ...session, names });
          }
        }
        barrier.cover(index);
        if (kind === 'ask') ask();
        if (kind === 'free') {
          const freed = [...waiting].filter(isFree);
          expect(barrier.takeFreed().toSorted()).toEqual(freed.map(({ drain }) => drain).toSorted());
          for (const one of freed) waiting.delete(one);
        }
        expect(barrier.waitingPurges).toBe(waiting.size);
      }
    }),
    { numRuns: cases(500) },
  );
});
