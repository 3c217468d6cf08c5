import { describe, expect, it } from 'vitest';
import { levelOf } from '../../../../../src/service/catalog/features.js';
import { holdsOf } from '../../../../../src/service/catalog/guards/holds.js';
import { HOLDS_MAX } from '../../../../../src/service/catalog/limits.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { FakeCatalog } from '../../../../support/fake-purge-cluster.js';

const WEB = { tenant: '', name: 'web', incarnation: undefined };
const REFUSED = { ok: false, refusal: { reason: 'STREAM_HELD' } };

function deleted(level = levelOf('severalHolds')) {
  const clock = new VirtualClock();
  const catalog = new FakeCatalog(clock, level);
  catalog.create('web');
  const { incarnation } = catalog.markDeleted('web', 1_000);
  return {
    clock,
    record: () => catalog.stream(incarnation)!,
    hold: (reason: string, by = 'bob') => catalog.apply({ kind: 'holdStream', ...WEB, reason, by }),
    release: (reason?: string) => catalog.apply({ kind: 'releaseHold', ...WEB, reason }),
  };
}

describe('several holds', () => {
  it('are kept by reason, and a release must identify one', () => {
    const { hold, release, record } = deleted();
    hold('A');
    hold('B', 'carol');
    expect(hold('B', 'dave')).toMatchObject({ ok: true, changed: false });
    expect([release(), release('C')]).toMatchObject([REFUSED, REFUSED]);
    release('A');
    expect(release('A')).toMatchObject(REFUSED);
    expect(holdsOf(record())).toMatchObject([{ reason: 'B', by: 'carol' }]);
    release();
    expect(holdsOf(record())).toEqual([]);
  });

  it.each(['ABC', 'CBA', 'BAC'])('stop the grace period until the last release, in the order %s', (order) => {
    const { clock, hold, release, record } = deleted();
    clock.advanceSync(300);
    for (const reason of 'ABC') {
      hold(reason);
      clock.advanceSync(5_000);
    }
    for (const reason of order) {
      clock.advanceSync(7_000);
      release(reason);
    }
    expect(record().purgeAfterMs).toBe(clock.wallMs() + 700);
  });

  it('are refused beyond the limit', () => {
    const { hold } = deleted();
    for (let at = 0; at < HOLDS_MAX; at++) expect(hold(`case ${at}`).ok).toBe(true);
    expect([hold('one more'), hold('case 3')]).toMatchObject([REFUSED, { ok: true }]);
  });

  it('write nothing new below their feature level', () => {
    const { hold } = deleted(levelOf('severalHolds') - 1);
    hold('A');
    expect(hold('B')).toMatchObject({ ok: true, changed: false });
  });
});
