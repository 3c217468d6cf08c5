/** What the catalog keeps of a pause: who, why and when. */
import { describe, expect, it } from 'vitest';
import { levelOf } from '../../../../../src/service/catalog/features.js';
import { readSummary } from '../../../../../src/service/catalog/queries.js';
import type { Command, Pause } from '../../../../../src/service/catalog/types.js';
import { pause, START_MS, TestCatalog } from '../support/memory-catalog.js';

describe.each([
  ['one purge', 'app'],
  ['all purges', undefined],
])('the pause of %s', (_, name) => {
  const command = (fields: object, paused = true) => ({ ...pause(name, paused), ...fields }) as Command;
  const atLevel = (level: number): TestCatalog => {
    const catalog = new TestCatalog();
    catalog.apply({ kind: 'raiseFeatureLevel', level, programVersion: '0.0.0' });
    catalog.streamIn('DELETED');
    return catalog;
  };
  const storedAfter = (catalog: TestCatalog, next: Command): Pause | undefined => {
    const result = catalog.apply(next);
    if (!result.ok) throw new Error(result.refusal.message);
    return name === undefined ? readSummary(catalog.store).pause : result.stream?.purge.pause;
  };

  it('keeps its first caller, reason and time until it is resumed', () => {
    const catalog = atLevel(levelOf('pauseReason'));
    const first = { by: 'bob', reason: 'ticket 88', timeMs: START_MS };
    expect(storedAfter(catalog, command({ by: 'bob', reason: 'ticket 88' }))).toEqual(first);
    catalog.nowMs += 1_000;
    expect(storedAfter(catalog, command({ by: 'eve', reason: 'other' }))).toEqual(first);
    expect(storedAfter(catalog, command({}, false))).toBeUndefined();
    expect(storedAfter(catalog, command({}))).toEqual({ reason: '', timeMs: catalog.nowMs });
  });

  it('is stored in the old bytes below its feature level', () => {
    const catalog = atLevel(levelOf('pauseReason') - 1);
    expect(storedAfter(catalog, command({ by: 'bob' }))).toBeUndefined();
  });

  it.each(['é'.repeat(513), 'two\nlines'])(
    'refuses a reason that is too long or not one line (%#)',
    (reason) => {
      const refusal = atLevel(levelOf('pauseReason')).refusal(command({ reason }));
      expect(refusal).toMatchObject({ reason: 'INVALID_ARGUMENT', metadata: { field: 'reason' } });
    },
  );
});
