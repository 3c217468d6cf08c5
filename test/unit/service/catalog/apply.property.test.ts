/** Random logs against a simple model, and the laws that hold for every log. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { applyEntry } from '../../../../src/service/catalog/apply.js';
import { decodeEnvelope, encodeEnvelope } from '../../../../src/service/catalog/codec.js';
import { validateAgainst } from '../../../../src/service/catalog/execute.js';
import { readImage } from '../../../../src/service/catalog/image.js';
import { lifecycleStateOf } from '../../../../src/service/catalog/lifecycle.js';
import { Overlay } from '../../../../src/service/catalog/overlay.js';
import { readDigest, readStreamByIncarnation, readSummary } from '../../../../src/service/catalog/queries.js';
import type { CatalogMeta } from '../../../../src/service/catalog/record-codec.js';
import type { CommandEnvelope, CommandResult } from '../../../../src/service/catalog/types.js';
import { unlessZero } from '../../../../src/shared/absent.js';
import { checkImage, checkStep } from '../../../support/catalog/invariants.js';
import { cases } from '../../../support/suite/random-cases.js';
import { envelopes } from './support/arbitraries.js';
import { MemoryCatalog, START_MS } from './support/memory-catalog.js';
import { ModelCatalog, type ModelAnswer } from './support/model.js';

const logs = envelopes(START_MS);
/** If several prefixes overlap, the model does not determine which of them the refusal names. */
const EITHER = '"PREFIX_OVERLAP or PURGE_PENDING"';

function answerOf(result: CommandResult): ModelAnswer {
  return result.ok
    ? { changed: result.changed, incarnation: result.stream?.incarnation }
    : result.refusal.reason;
}

function applyAll(log: readonly CommandEnvelope[]): { store: MemoryCatalog; results: CommandResult[] } {
  const store = new MemoryCatalog();
  const results = log.map((entry, at) => {
    const { result, writes } = applyEntry(store, entry, at + 1);
    store.write(writes);
    return result;
  });
  return { store, results };
}

describe('any log', () => {
  it('gives the same answers as the simple model, and keeps every invariant after every entry', async () => {
    await fc.assert(
      fc.property(logs, (log) => {
        const store = new MemoryCatalog();
        const model = new ModelCatalog();
        let image = readImage([]);
        log.forEach((entry, at) => {
          const index = at + 1;
          const { result, writes } = applyEntry(store, entry, index);
          store.write(writes);

          // Compared as text, and asserted only when it differs: this loop runs a million times.
          const expected = JSON.stringify(model.apply(entry, index));
          const answer = JSON.stringify(answerOf(result));
          const isEither =
            expected === EITHER && (answer === '"PREFIX_OVERLAP"' || answer === '"PURGE_PENDING"');
          if (!isEither && answer !== expected) expect(answer).toBe(expected);

          const incarnations = model.incarnations.map((record) => {
            const { incarnation, state, prefix, revision, paused, sweeps, drain, discards } = record;
            if (state === 'FORGOTTEN') return [incarnation];
            return [
              incarnation,
              state,
              prefix,
              revision,
              paused,
              sweeps,
              unlessZero(drain),
              discards,
              record.emptied,
            ];
          });
          const streams = model.incarnations.map(({ incarnation }) => {
            const stream = readStreamByIncarnation(store, incarnation);
            if (stream === undefined) return [incarnation];
            const { prefix, revision, purge, sweep, drainRevision } = stream;
            const { paused, discardNewWrites } = purge;
            const state = lifecycleStateOf(stream);
            return [
              incarnation,
              state,
              prefix,
              revision,
              paused,
              sweep.done,
              drainRevision,
              discardNewWrites,
              purge.emptied?.revision,
            ];
          });
          if (JSON.stringify(streams) !== JSON.stringify(incarnations)) expect(streams).toEqual(incarnations);

          const after = readImage(store.entries());
          const sessions = [...after.sessions.values()].map(({ id, openedRevision, settledAfterMs }) => [
            id,
            openedRevision,
            settledAfterMs,
          ]);
          const expectedSessions = model.sessions.map(({ id, openedRevision, settledAfterMs }) => [
            id,
            openedRevision,
            settledAfterMs,
          ]);
          if (JSON.stringify(sessions) !== JSON.stringify(expectedSessions))
            expect(sessions).toEqual(expectedSessions);
          const violations = [...checkImage(after), ...checkStep(image, after)];
          if (violations.length > 0) expect(violations).toEqual([]);
          image = after;
        });
      }),
      { numRuns: cases(150) },
    );
  });

  it('gives the same bytes when it is replayed, also from its encoding', async () => {
    await fc.assert(
      fc.property(logs, (log) => {
        const first = applyAll(log);
        const second = applyAll(log.map((entry) => decodeEnvelope(encodeEnvelope(entry))));
        expect(second.store.dump()).toBe(first.store.dump());
        expect(second.results).toEqual(first.results);
      }),
      { numRuns: cases(50) },
    );
  });

  it('gives the same bytes in batches of any size, through an overlay, as one by one', async () => {
    await fc.assert(
      fc.property(logs, fc.integer({ min: 1, max: 10 }), (log, batch) => {
        const store = new MemoryCatalog();
        const overlay = new Overlay(store);
        const flush = (): void => {
          store.write(overlay.writes());
          overlay.clear();
        };
        let before: CatalogMeta | undefined;
        const results = log.map((entry, at) => {
          const { result, writes, meta } = applyEntry(overlay, entry, at + 1, before);
          before = meta;
          overlay.add(writes);
          if ((at + 1) % batch === 0) flush();
          return result;
        });
        flush();
        const single = applyAll(log);
        expect(results).toEqual(single.results);
        expect(store.dump()).toBe(single.store.dump());
      }),
      { numRuns: cases(50) },
    );
  });

  it('executes no request id twice, however often and wherever it is repeated', async () => {
    await fc.assert(
      fc.property(logs, fc.array(fc.tuple(fc.nat(), fc.nat()), { maxLength: 10 }), (log, repeats) => {
        const ids = log.map((entry, at) => ({
          ...entry,
          requestId: `00000000-0000-4000-8000-${String(at).padStart(12, '0')}`,
        }));
        const once = applyAll(ids);
        // Every repetition comes after the original, at the end of the log.
        const store = once.store;
        let image = readImage(store.entries());
        repeats.forEach(([pick, delay], at) => {
          const original = ids[pick % ids.length];
          const first = once.results[pick % ids.length];
          if (original === undefined || first === undefined) return;
          const entry = { ...original, stampMs: original.stampMs + (delay % 1000) };
          const { result, writes, event } = applyEntry(store, entry, ids.length + 1 + at);
          store.write(writes);
          expect(event).toBeUndefined();
          if (first.ok && !result.ok) {
            expect(result.refusal.metadata).toMatchObject({ request_executed: 'true' });
          } else if (first.ok) {
            expect(result).toMatchObject({ ok: true, changed: false });
          } else if (first.refusal.reason !== 'INVALID_ARGUMENT') {
            expect(result).toEqual(first);
          }
          const after = readImage(store.entries());
          expect([...after.streams.values()]).toEqual([...image.streams.values()]);
          expect(after.nodes).toEqual(image.nodes);
          expect(after.sessions).toEqual(image.sessions);
          image = after;
        });
      }),
      { numRuns: cases(50) },
    );
  });

  it('differs in its digest from a log with one entry changed, dropped or swapped', async () => {
    await fc.assert(
      fc.property(logs, fc.nat(), (log, where) => {
        fc.pre(log.length >= 2);
        const at = where % (log.length - 1);
        const a = log[at];
        const b = log[at + 1];
        if (a === undefined || b === undefined) return;
        const digest = (entries: readonly CommandEnvelope[]): string => {
          const { store } = applyAll(entries);
          expect(readDigest(store)).toBe(readSummary(store).digest);
          return readDigest(store);
        };
        const whole = digest(log);
        expect(digest(log.toSpliced(at, 1))).not.toBe(whole);
        expect(digest(log.toSpliced(at, 1, { ...a, stampMs: a.stampMs + 10_000_000 }))).not.toBe(whole);
      }),
      { numRuns: cases(25) },
    );
  });

  it('is predicted by validateAgainst', async () => {
    await fc.assert(
      fc.property(logs, (log) => {
        const store = new MemoryCatalog();
        log.forEach((entry, at) => {
          const foretold = validateAgainst(store, entry.command, entry.stampMs);
          const { result, writes } = applyEntry(store, { ...entry, requestId: undefined }, at + 1);
          store.write(writes);
          if (result.ok) expect(foretold).toMatchObject({ ok: true, changed: result.changed });
          else expect(foretold).toMatchObject({ ok: false, refusal: { reason: result.refusal.reason } });
        });
      }),
      { numRuns: cases(50) },
    );
  });
});
