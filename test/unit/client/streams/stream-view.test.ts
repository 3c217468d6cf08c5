/** Tests the local copy of the streams: what it contains, when it is stale, and how it ends. Time is simulated. */
import { afterEach, describe, expect, it } from 'vitest';
import { SextonClient, type FollowOptions, type StreamView } from '../../../../src/client/index.js';
import { SextonError } from '../../../../src/shared/errors.js';
import { VirtualClock } from '../../../support/clocks.js';
import { wireStream } from '../../../support/scripted-node.js';
import { FakeIngestTransport } from '../ingest-transport.js';

const WEB = wireStream({ name: 'web', incarnation: 7, revision: 7 });
const APP = wireStream({ name: 'app', incarnation: 8, revision: 8 });
const deleted = (stream: typeof WEB) => ({ ...stream, state: 'STREAM_STATE_DELETED' }) as const;

let client: SextonClient;
afterEach(() => client.close());

async function follow(options: FollowOptions = {}) {
  const clock = new VirtualClock();
  const transport = new FakeIngestTransport(() => clock.monotonicMs());
  transport.streams = [WEB, APP];
  client = new SextonClient({ endpoints: 'a:1,b:1', transport, clock, random: { next: () => 0 } });
  const changes: string[] = [];
  const view: StreamView = await clock.run(
    client.followStreams({
      onChange: ({ before, after }) =>
        changes.push(`${(after ?? before)?.name}: ${before?.state ?? ''} > ${after?.state ?? ''}`),
      ...options,
    }),
  );
  return { clock, transport, view, changes };
}

const names = (view: StreamView) => [...view].map(({ name }) => name).sort();

describe('a view of the streams', () => {
  it('contains the listing and then every change', async () => {
    const { transport, view, changes } = await follow();
    expect([names(view), view.revision, view.state]).toEqual([['app', 'web'], 10, 'CURRENT']);
    transport.event(deleted(WEB));
    transport.event(wireStream({ name: 'new', incarnation: 12 }));
    await view.atLeast(12);
    expect(names(view)).toEqual(['app', 'new']);
    expect(view.get({ name: 'web' })).toBeUndefined();
    expect(view.get({ name: 'new' })).toMatchObject({ incarnation: 12 });
    expect(changes).toEqual(['web:  > ACTIVE', 'app:  > ACTIVE', 'web: ACTIVE > ', 'new:  > ACTIVE']);
  });

  it('keeps the states that were requested, and finds them by incarnation', async () => {
    const { transport, view, changes } = await follow({ states: ['ACTIVE', 'DELETED'] });
    transport.event(deleted(WEB));
    await view.atLeast(11);
    expect(view.get({ name: 'web' })).toBeUndefined();
    expect(view.get({ name: 'web', incarnation: 7 })?.state).toBe('DELETED');
    expect(changes.at(-1)).toBe('web: ACTIVE > DELETED');
  });

  it('reports what has changed while the events were lost', async () => {
    const { clock, transport, view, changes } = await follow();
    transport.streams = [APP, wireStream({ name: 'new', incarnation: 15 })];
    transport.revision = 20;
    transport.breakWatch(new SextonError('REVISION_COMPACTED', 'too old'));
    await clock.run(view.atLeast(20));
    expect(changes.slice(2)).toEqual(['web: ACTIVE > ', 'new:  > ACTIVE']);
  });

  it('is stale while no majority confirms it, although its node still sends changes', async () => {
    const { clock, transport, view } = await follow({ staleAfterMs: 3_000 });
    await clock.advance(10_000);
    expect(view.state).toBe('CURRENT');
    let answer = (): void => undefined;
    transport.listingMayBegin = new Promise((resolve) => (answer = resolve));
    transport.event(deleted(WEB));
    await clock.advance(4_001);
    expect([view.state, names(view)]).toEqual(['STALE', ['app']]);
    answer();
    await clock.runUntil(() => view.state === 'CURRENT');
  });

  it('is stale while the majority is ahead of it', async () => {
    const { clock, transport, view } = await follow({ staleAfterMs: 3_000 });
    transport.revision = 20;
    await clock.advance(4_001);
    expect(view.state).toBe('STALE');
    transport.event(deleted(WEB), 20);
    await clock.runUntil(() => view.state === 'CURRENT');
  });

  it('stays current while only other streams change, and its watch has nothing but progress', async () => {
    const { clock, transport, view } = await follow({ namePrefix: 'web' });
    let oldestMs = 0;
    for (let step = 1; step <= 600; step++) {
      if (step % 49 === 0) transport.progress(); // A little more often than the view asks for the latest revision.
      transport.revision += 1;
      await clock.advance(100);
      oldestMs = Math.max(oldestMs, view.ageMs());
    }
    expect(oldestMs).toBeLessThanOrEqual(10_000);
  });

  it('does not wait forever', async () => {
    const { clock, view } = await follow();
    const waiting = view.atLeast(99, { timeoutMs: 500 });
    await expect(clock.run(waiting)).rejects.toMatchObject({ reason: 'DEADLINE_EXCEEDED' });
  });

  it('ends with the reason if it cannot continue, and with the client', async () => {
    const { transport, view } = await follow();
    transport.breakWatch(new SextonError('CLUSTER_REPLACED', 'another cluster'));
    expect(await view.ended).toMatchObject({ reason: 'CLUSTER_REPLACED' });
    expect([view.state, names(view)]).toEqual(['ENDED', ['app', 'web']]);
    await expect(view.atLeast(99)).rejects.toMatchObject({ reason: 'CLUSTER_REPLACED' });

    const other = await follow();
    client.close();
    expect(await other.view.ended).toBeUndefined();
    await expect(other.view.atLeast(99)).rejects.toMatchObject({ reason: 'CANCELLED' });
  });

  it('refuses more streams than allowed', async () => {
    await expect(follow({ maxStreams: 1 })).rejects.toMatchObject({ reason: 'INVALID_ARGUMENT' });
  });
});
