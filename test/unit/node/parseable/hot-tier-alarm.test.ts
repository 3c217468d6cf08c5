import { expect, it } from 'vitest';
import { HotTierAlarm } from '../../../../src/node/parseable/hot-tier-alarm.js';
import { DAY_MS } from '../../../../src/shared/time-units.js';
import { amend, create, markDeleted, markPurged, TestCatalog } from '../../catalog/support/memory-catalog.js';

it('names the folders that a hot tier may keep for a day, also after a restart', () => {
  const catalog = TestCatalog.guarded();
  const alarm = new HotTierAlarm();
  const purge = (name: string, mayRemain: 'HOT_TIER' | 'STAGED_EVENTS'): number => {
    const { incarnation } = catalog.stream(create(name, { prefix: `${name}/` }));
    catalog.stream(markDeleted(name));
    catalog.purging(incarnation);
    catalog.stream(amend(name, incarnation, { mayRemain: [mayRemain] }));
    return catalog.stream(markPurged(incarnation)).purgeTimeMs ?? 0;
  };
  expect(alarm.alarms(catalog.store, purge('app', 'STAGED_EVENTS'))).toEqual([]);
  const endMs = purge('web', 'HOT_TIER') + DAY_MS;
  for (const each of [alarm, alarm, new HotTierAlarm()])
    expect(each.alarms(catalog.store, endMs - 1)[0]?.message).toMatch(
      new RegExp(`hot tier: web/\\. .* ends at ${new Date(endMs).toISOString()}`),
    );
  expect(alarm.alarms(catalog.store, endMs)).toEqual([]);
});
