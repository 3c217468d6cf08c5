/**
 * Apply is total: for any committed entry, every member gives an answer, and the same one. An exception would
 * stop all of them at the same index, again after each restart.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { applyEntry } from '../../../../src/service/catalog/apply.js';
import { decodeEnvelope, encodeEnvelope } from '../../../../src/service/catalog/codec.js';
import { readImage } from '../../../../src/service/catalog/image.js';
import { checkImage } from '../../../support/catalog/invariants.js';
import { META_KEY } from '../../../../src/service/catalog/keys.js';
import { TIME_MS_MAX } from '../../../../src/service/catalog/limits.js';
import { readMeta } from '../../../../src/service/catalog/queries.js';
import { encodeMeta, encodeMetaBody } from '../../../../src/service/catalog/record-codec.js';
import type { Command } from '../../../../src/service/catalog/types.js';
import { unlessZero } from '../../../../src/shared/absent.js';
import { cases } from '../../../support/suite/random-cases.js';
import { anyCommands } from './support/any-commands.js';
import { commands } from './support/arbitraries.js';
import { MemoryCatalog, START_MS } from './support/memory-catalog.js';

/** The limits of a varint and of time, and the values just beyond them. */
const extreme = fc.constantFrom(0, 1, TIME_MS_MAX - 1, TIME_MS_MAX, TIME_MS_MAX + 1, Number.MAX_SAFE_INTEGER);
/** Fields that select an incarnation or a session keep their values: extreme ones would only give `not found`. */
const TARGETS: ReadonlySet<string> = new Set([
  'incarnation',
  'sessionId',
  'ifRevision',
  'tombstoneRevision',
  'drainRevision',
]);

/** Their encoding has no 0: it means that the time is absent. */
const OPTIONAL_TIMES: ReadonlySet<string> = new Set([
  'nextAttemptTimeMs',
  'nextSweepTimeMs',
  'newestWriteMs',
]);

const hostile: fc.Arbitrary<Command> = fc
  .tuple(commands(START_MS), fc.array(extreme, { minLength: 8, maxLength: 8 }), fc.nat({ max: 255 }))
  .map(([command, values, which]) => {
    let at = 0;
    const fields = Object.entries(command).map(([field, value]) => {
      const isOptional = OPTIONAL_TIMES.has(field);
      const isExtreme =
        (isOptional || typeof value === 'number') && !TARGETS.has(field) && ((which >> at) & 1) === 1;
      const other = values[at++ % values.length];
      if (!isExtreme) return [field, value] as const;
      return [field, isOptional ? unlessZero(other) : other] as const;
    });
    return Object.fromEntries(fields) as unknown as Command;
  });

const log = fc.array(
  fc.record({
    command: fc.oneof({ weight: 8, arbitrary: hostile }, { weight: 1, arbitrary: anyCommands() }),
    stampMs: fc.oneof({ weight: 6, arbitrary: fc.constant(START_MS) }, { weight: 1, arbitrary: extreme }),
    requestId: fc.oneof(
      { weight: 4, arbitrary: fc.constant(undefined) },
      fc.constantFrom('8a6c1f0e-5d0b-4c9e-9c57-2f1f2f0d3b11', 'no uuid'),
    ),
  }),
  { minLength: 1, maxLength: 80, size: 'max' },
);

describe('any committed entry', () => {
  it('is answered, keeps the catalog valid, and gives the same bytes from its encoding', async () => {
    await fc.assert(
      fc.property(log, (entries) => {
        const [store, decoded] = [new MemoryCatalog(), new MemoryCatalog()];
        entries.forEach((fields, at) => {
          const entry = { proposal: { member: 1, processEpoch: 1, sequence: at }, ...fields };
          store.write(applyEntry(store, entry, at + 1).writes);
          decoded.write(applyEntry(decoded, decodeEnvelope(encodeEnvelope(entry)), at + 1).writes);
        });
        const violations = checkImage(readImage(store.entries()));
        if (violations.length > 0) expect(violations).toEqual([]);
        expect(decoded.dump()).toBe(store.dump());
      }),
      { numRuns: cases(50) },
    );
  });

  it('is answered by a catalog with counters that are newer than the counted records', () => {
    const store = new MemoryCatalog();
    let index = 0;
    const apply = (command: Command): unknown => {
      const entry = {
        proposal: { member: 1, processEpoch: 1, sequence: 0 },
        requestId: undefined,
        stampMs: START_MS,
        command,
      };
      const { result, writes } = applyEntry(store, entry, ++index);
      store.write(writes);
      return result;
    };
    const target = { tenant: '', name: 'web', incarnation: undefined };
    apply({ kind: 'createStream', tenant: '', name: 'web', prefix: undefined, labels: [] });
    apply({ kind: 'markDeleted', ...target, gracePeriodMs: 0, ifRevision: undefined, allowMissing: false });
    apply({ kind: 'setPurgePaused', ...target, paused: true });
    // As written by a version that did not count streams paused by name.
    const meta = readMeta(store);
    const body = encodeMetaBody({ ...meta, pausedStreams: 0 });
    store.write([{ key: META_KEY, value: encodeMeta(body, meta.digest) }]);
    expect(apply({ kind: 'setPurgePaused', ...target, paused: false })).toMatchObject({ ok: true });
    expect(readMeta(store).pausedStreams).toBe(0);
  });
});
