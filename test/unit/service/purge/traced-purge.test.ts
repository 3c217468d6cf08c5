/** What a trace shows of a purge: one attempt, its requests to the store, and its entries in the log. */
import { describe, expect, it } from 'vitest';
import { REQUEST_SPANS_MAX, TracedStore } from '../../../../src/service/objectstore/traced-store.js';
import { Tracer } from '../../../../src/shared/tracing.js';
import { VirtualClock } from '../../../support/clocks.js';
import { MemoryObjectStore, storeError } from '../../../support/memory-object-store.js';
import { RecordedSpans } from '../../../support/recorded-spans.js';
import { PurgeWorld } from './purge-world.js';

describe('the trace of a purge', () => {
  it('has every request of the attempt below one span, and no key anywhere', async () => {
    const spans = new RecordedSpans();
    const world = new PurgeWorld({ pageKeys: 100 });
    const stream = world.stream('web', 250);
    world.catalog.markDraining('web');
    world.lead({}, { tracer: new Tracer(spans.api) });
    await world.until(stream, 'PURGED');
    await world.assertClean();

    const [purge, ...others] = spans.ended.filter(({ name }) => name === 'sexton.purge');
    expect(others).toEqual([]);
    expect(purge?.attributes).toMatchObject({
      'sexton.stream': 'web',
      'sexton.prefix': stream.prefix,
      'sexton.outcome': 'purged',
      'sexton.removals': 252,
    });
    const requests = spans.ended.filter(({ name }) => name.startsWith('ObjectStore/'));
    expect(requests).toHaveLength(Number(purge?.attributes['sexton.requests']));
    expect(new Set(requests.map((span) => spans.lineOf(span).at(-1)))).toEqual(new Set(['sexton.purge']));
    const deleted = requests
      .filter(({ name }) => name === 'ObjectStore/deleteObjects')
      .reduce((sum, { attributes }) => sum + Number(attributes['sexton.keys']), 0);
    expect(deleted).toBe(252);
    const text = JSON.stringify(
      spans.ended.map(({ name, attributes, events }) => [name, attributes, events]),
    );
    expect(text).not.toContain('parquet');
    expect(text).not.toContain('.stream/');
  });

  it('names the reason for which a purge is blocked, without the text of the error', async () => {
    const spans = new RecordedSpans();
    const world = new PurgeWorld();
    const stream = world.stream('web', 5);
    world.onRequest = ({ kind }) =>
      kind === 'delete' ? { error: storeError('ACCESS_DENIED', 'key 0000001.parquet') } : undefined;
    world.catalog.markDraining('web');
    world.lead({}, { tracer: new Tracer(spans.api) });
    await world.untilPhase(stream, 'BLOCKED');
    await world.assertClean();
    const purge = spans.ended.find(({ name }) => name === 'sexton.purge');
    expect(purge?.attributes).toMatchObject({ 'sexton.outcome': 'blocked', 'error.type': 'ACCESS_DENIED' });
    expect(purge?.status.message).toBeUndefined();
  });

  it('has a limit, however many requests a purge makes', async () => {
    const spans = new RecordedSpans();
    const parent = new Tracer(spans.api).start('purge', {});
    const clock = new VirtualClock();
    const store = new TracedStore(new MemoryObjectStore({ clock }).as('test'), parent);
    const requests = Array.from({ length: REQUEST_SPANS_MAX + 5 }, () =>
      store.getObject('key', { signal: new AbortController().signal }),
    );
    await clock.run(Promise.all(requests));
    expect(spans.ended).toHaveLength(REQUEST_SPANS_MAX);
    expect(store.requests).toBe(REQUEST_SPANS_MAX + 5);
  });
});
