/** When the extensions of a grace period raise an alarm. The simulator's scenes have the restarts themselves. */
import { expect, it } from 'vitest';
import { extendedPurgeAlarms } from '../../../../src/service/node/status/extended-purges.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../src/shared/time-units.js';
import {
  create,
  endGrace,
  hold,
  markDeleted,
  release,
  TestCatalog,
} from '../catalog/support/memory-catalog.js';

/** `web` at its deadline. */
function due({ heldMs = 0 } = {}) {
  const catalog = TestCatalog.guarded();
  catalog.stream(create('web'));
  let stream = catalog.stream(markDeleted('web', { gracePeriodMs: DAY_MS }));
  if (heldMs > 0) {
    catalog.stream(hold('web'));
    catalog.nowMs += heldMs;
    stream = catalog.stream(release('web'));
  }
  catalog.nowMs = stream.purgeAfterMs!;
  /** The time passes until a minute before the new deadline. */
  const extend = (byMs: number) => {
    const { incarnation, tombstoneRevision, deleteLagMs = 0 } = stream;
    const times = { realDeleteTimeMs: undefined, deleteLagMs: deleteLagMs + byMs };
    stream = catalog.stream({ kind: 'correctDeleteTime', incarnation, tombstoneRevision, ...times });
    catalog.nowMs = stream.purgeAfterMs! - MINUTE_MS;
    return stream;
  };
  return { catalog, extend };
}

it.each([0, 30 * DAY_MS])(
  'four restarts stay silent, and the fifth does not, after a hold of %i ms',
  (heldMs) => {
    const { catalog, extend } = due({ heldMs });
    const alarms = Array.from({ length: 5 }, () => {
      const stream = extend(15 * MINUTE_MS);
      return extendedPurgeAlarms([stream], catalog.nowMs).map(({ kind }) => kind);
    });
    expect(alarms).toEqual([[], [], [], [], ['PURGE_OVERDUE']]);
  },
);

it('the alarm gives both deadlines and the remedy, and counts further streams', () => {
  const { catalog, extend } = due();
  const dueAt = new Date(catalog.nowMs).toISOString();
  const stream = extend(7 * DAY_MS);
  const until = new Date(stream.purgeAfterMs!).toISOString();
  expect(extendedPurgeAlarms([stream, stream], catalog.nowMs)[0]?.message).toMatch(
    new RegExp(
      `^the purge of web was due at ${dueAt}, .* until ${until}, .*'sexton purge now web --incarnation \\d+'.* 1 more`,
    ),
  );
});

it('the alarm lasts only while the extension is what delays the purge', () => {
  const { catalog, extend } = due();
  const dueMs = catalog.nowMs;
  const stream = extend(7 * DAY_MS);
  expect(extendedPurgeAlarms([stream], dueMs - HOUR_MS)).toEqual([]);
  expect(extendedPurgeAlarms([stream], stream.purgeAfterMs!)).toEqual([]);
  expect(extendedPurgeAlarms([catalog.stream(endGrace('web'))], catalog.nowMs - MINUTE_MS)).toEqual([]);
});
