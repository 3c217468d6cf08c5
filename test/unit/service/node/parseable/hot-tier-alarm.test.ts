import { expect, it } from 'vitest';
import { HotTierAlarm } from '../../../../../src/service/node/parseable/hot-tier-alarm.js';
import { DAY_MS } from '../../../../../src/shared/time-units.js';
import {
  amend,
  closeSession,
  create,
  markDeleted,
  markPurged,
  openSession,
  TestCatalog,
} from '../../catalog/support/memory-catalog.js';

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

it('names the query nodes that can have the stream in a hot tier, and no other node', () => {
  const catalog = TestCatalog.guarded();
  const open = (nodeId: string, nodeKind: 'QUERY' | 'INGEST' = 'QUERY'): number =>
    catalog.session(openSession(nodeId, { coversEarlier: true, nodeKind })).id;
  catalog.session(closeSession(open('http://released-earlier'), false));
  const { incarnation } = catalog.stream(create('web', { prefix: 'web/' }));
  catalog.session(closeSession(open('http://query-1'), false));
  open('http://ingest-1', 'INGEST');
  open('http://plain');
  catalog.apply({
    kind: 'recordAbsences',
    gateway: 'NONE',
    silent: [],
    troubled: [],
    withoutHotTier: ['http://plain'],
  });
  catalog.stream(markDeleted('web'));
  catalog.purging(incarnation);
  const nowMs = catalog.stream(markPurged(incarnation)).purgeTimeMs ?? 0;
  const subject = () => new HotTierAlarm().alarms(catalog.store, nowMs)[0]?.message.split(' may ')[0];

  expect(subject()).toBe('the query node http://query-1 (released)');
  open('http://query-1');
  expect(subject()).toBe('the query node http://query-1');
  open('http://query-2');
  expect(subject()).toBe('any of the query nodes http://query-1, http://query-2');
});
