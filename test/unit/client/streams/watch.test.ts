/** Tests that a watch yields every event exactly once, although nodes fail, hang or lag. */
import { afterEach, describe, expect, it } from 'vitest';
import { SextonClient, SextonError, type Timed, type WatchItem } from '../../../../src/client/index.js';
import type { InternalWatchOptions } from '../../../../src/client/streams/watch.js';
import { VirtualClock } from '../../../support/clocks.js';
import {
  endWith,
  ScriptedNode,
  startNodes,
  wireStream,
  type WatchCall,
} from '../../../support/scripted-node.js';

const nodes: ScriptedNode[] = [];
const clients: SextonClient[] = [];

async function cluster(count: number): Promise<ScriptedNode[]> {
  const started = await startNodes(count);
  nodes.push(...started);
  return started;
}

function clientOf(endpoints: readonly ScriptedNode[], options: { maxTries?: number } = {}): SextonClient {
  const client = new SextonClient({
    endpoints: endpoints.map(({ address }) => address),
    random: { next: () => 0 },
    initialBackoffMs: 2,
    requestTimeoutMs: 2_000,
    ...options,
  });
  clients.push(client);
  return client;
}

afterEach(() => {
  for (const client of clients.splice(0)) client.close();
  for (const node of nodes.splice(0)) node.stop();
});

const header = (revision: number, clusterId = 'c1'): object => ({
  revision,
  header: { clusterId, memberId: 1 },
});
const events = (...revisions: number[]): object => ({
  revision: revisions.at(-1),
  events: {
    events: revisions.map((revision) => ({
      type: 'STREAM_EVENT_TYPE_CREATED',
      revision,
      stream: wireStream({ name: `s${revision}`, revision }),
    })),
  },
});

function send(call: WatchCall, ...messages: object[]): void {
  for (const message of messages) call.write(message);
}

/** Reads until `enough` returns true. */
async function collect(
  client: SextonClient,
  options: InternalWatchOptions,
  enough: (items: readonly WatchItem[]) => boolean,
): Promise<Timed<WatchItem>[]> {
  const items: Timed<WatchItem>[] = [];
  for await (const item of client.watchStreams(options)) {
    items.push(item);
    if (enough(items)) break;
  }
  return items;
}

const revisions = (items: readonly WatchItem[]): number[] =>
  items.filter(({ kind }) => kind === 'event').map(({ revision }) => revision);
const untilEvents =
  (count: number) =>
  (items: readonly WatchItem[]): boolean =>
    revisions(items).length >= count;

describe('watchStreams', () => {
  it('yields its start revision, every event, and a progress item after each message', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.onWatch((call) => send(call, header(5), events(6, 8), { revision: 11, progress: {} }));
    const items = await collect(
      clientOf([node]),
      { namePrefix: 'a', tenant: 't' },
      (seen) => seen.length === 5,
    );
    expect(items.map(({ kind, revision }) => [kind, revision])).toEqual([
      ['progress', 5],
      ['event', 6],
      ['event', 8],
      ['progress', 8],
      ['progress', 11],
    ]);
    expect(items[1]).toMatchObject({ type: 'CREATED', stream: { name: 's6', state: 'ACTIVE' } });
    const [request] = node.requests('WatchStreams');
    expect(request).toMatchObject({ tenant: 't', allTenants: false, namePrefix: 'a' });
    expect(request).not.toHaveProperty('startRevision');
  });

  it('repeats the progress item while nothing changes, but ignores a node that lags', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const bookmark = { progress: {} };
    node.onWatch((call) =>
      send(
        call,
        header(5),
        { revision: 5, ...bookmark },
        { revision: 5, ...bookmark },
        { revision: 4, ...bookmark },
        events(6),
      ),
    );
    const items = await collect(clientOf([node]), {}, untilEvents(1));
    expect(items.map(({ kind, revision }) => [kind, revision])).toEqual([
      ['progress', 5],
      ['progress', 5],
      ['progress', 5],
      ['event', 6],
    ]);
  });

  it('continues with another node from the last revision, and drops repeated events', async () => {
    const [a, b] = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    a.onWatch((call) => {
      send(call, header(0), events(1, 2), events(3));
      call.end();
    });
    b.onWatch((call) => send(call, header(2), events(2, 3), events(4), events(5)));
    const left: string[] = [];
    const items = await collect(
      clientOf([a, b]),
      { from: 0, onDisconnect: (_error, endpoint) => left.push(endpoint) },
      untilEvents(5),
    );
    expect(revisions(items)).toEqual([1, 2, 3, 4, 5]);
    expect(a.requests('WatchStreams')[0]).toMatchObject({ startRevision: 0 });
    expect(b.requests('WatchStreams')[0]).toMatchObject({ startRevision: 3 });
    expect(left).toEqual([a.address]);
  });

  it('never repeats or loses an event when the node is killed many times', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.onWatch((call) => {
      const from = call.request.startRevision ?? 0;
      send(call, header(from), events(from + 1, from + 2));
      setImmediate(() => {
        node.stop();
        node.listen().catch(() => undefined); // The test has ended and has stopped the node.
      });
    });
    const items = await collect(clientOf([node]), { from: 0 }, untilEvents(8));
    expect(revisions(items).slice(0, 8)).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
  });

  it('refuses a node that starts at a later revision than requested', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.onWatch((call) => send(call, header(9)));
    await expect(collect(clientOf([node]), { from: 5 }, () => false)).rejects.toMatchObject({
      reason: 'INTERNAL',
    });
  });

  it('leaves a node that sends nothing more', async () => {
    const [a, b] = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    a.onWatch((call) => send(call, header(0), events(1)));
    b.onWatch((call) => send(call, header(1), events(2)));
    const items = await collect(clientOf([a, b]), { from: 0, progressIntervalMs: 100 }, untilEvents(2));
    expect(revisions(items)).toEqual([1, 2]);
  });

  it('resumes after a node has refused it as too slow', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.onWatch((call, nth) => {
      send(call, header(nth - 1), events(nth));
      if (nth === 1) endWith(call, new SextonError('TOO_MANY_REQUESTS', 'slow', { retryAfterMs: 5 }));
    });
    expect(revisions(await collect(clientOf([node]), { from: 0 }, untilEvents(2)))).toEqual([1, 2]);
  });

  it('ends with REVISION_COMPACTED by default', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const metadata = { oldest_revision: '40' };
    node.onWatch((call) => endWith(call, new SextonError('REVISION_COMPACTED', 'gone', { metadata })));
    const watch = collect(clientOf([node]), { from: 3 }, () => false);
    await expect(watch).rejects.toMatchObject({ reason: 'REVISION_COMPACTED', metadata });
  });

  it('lists again after compaction with `relist`, and continues from there', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.onWatch((call, nth) => {
      if (nth === 1) endWith(call, new SextonError('REVISION_COMPACTED', 'gone'));
      else send(call, header(50), events(51));
    });
    node.on('ListStreams', ({ pageToken }: { pageToken: string }) => ({
      streams: [wireStream({ name: pageToken === '' ? 'one' : 'two' })],
      nextPageToken: pageToken === '' ? 'more' : '',
      revision: 50,
    }));
    const items = await collect(clientOf([node]), { from: 3, onCompacted: 'relist' }, untilEvents(1));
    const snapshots = items.filter((item) => item.kind === 'snapshot');
    expect(snapshots.map(({ first, last, streams }) => [first, last, streams[0]?.name])).toEqual([
      [true, false, 'one'],
      [false, true, 'two'],
    ]);
    expect(revisions(items)).toEqual([51]);
    expect(node.requests('WatchStreams')[1]).toMatchObject({ startRevision: 50 });
    expect(node.requests('ListStreams')[0]).toMatchObject({ showDeleted: true, allTenants: true });
  });

  it('begins with a listing if `from` is `list`', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.on('ListStreams', () => ({ streams: [wireStream()], revision: 20 }));
    node.onWatch((call) => send(call, header(20), events(21)));
    const items = await collect(clientOf([node]), { from: 'list' }, untilEvents(1));
    expect(items.map(({ kind }) => kind)).toEqual(['snapshot', 'event']);
  });

  it.each([
    [true, ['snapshot', 21, 22, 'snapshot', 31]],
    [false, ['snapshot', 21, 22, 23]],
  ])(
    'lists once after an interruption, and stays with the node that works, if asked to (%s)',
    async (listsAfterDisconnect, expected) => {
      const [a, b, c] = (await cluster(3)) as [ScriptedNode, ScriptedNode, ScriptedNode];
      const listed = [20, 30];
      a.on('ListStreams', () => ({ revision: listed.shift() }));
      a.onWatch((call) => {
        send(call, header(20), events(21));
        endWith(call, new SextonError('NO_LEADER', 'cut off'));
      });
      // A node that accepts the watch and then fails is not worth a listing.
      b.onWatch((call) => {
        send(call, header(21));
        call.end();
      });
      c.onWatch((call, nth) =>
        nth === 1 ? send(call, header(21), events(22), events(23)) : send(call, header(30), events(31)),
      );
      const items = await collect(
        clientOf([a, b, c]),
        { from: 'list', listsAfterDisconnect },
        untilEvents(3),
      );
      const seen = items.filter(({ kind }) => kind !== 'progress');
      expect(seen.map(({ kind, revision }) => (kind === 'event' ? revision : kind))).toEqual(expected);
      expect([a, b].map((node) => node.requests('WatchStreams').length)).toEqual([1, 1]);
    },
  );

  it('reports why the listing after an interruption fails, and repeats it', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    let listings = 0;
    node.on('ListStreams', () => {
      if (++listings === 1) throw new SextonError('NO_LEADER', 'an election');
      return { revision: 30 };
    });
    node.onWatch((call, nth) => (nth === 1 ? call.end() : send(call, header(20), events(21))));
    const errors: string[] = [];
    const client = clientOf([node], { maxTries: 1 });
    const onDisconnect = ({ message }: Error) => void errors.push(message);
    await collect(
      client,
      { from: 20, listsAfterDisconnect: true, onDisconnect },
      (items) => items.at(-1)?.kind === 'snapshot',
    );
    expect(errors).toEqual([
      expect.stringContaining('ended the watch'),
      expect.stringContaining('an election'),
    ]);
  });

  it('treats a changed cluster like compaction', async () => {
    const [a, b] = (await cluster(2)) as [ScriptedNode, ScriptedNode];
    a.onWatch((call) => {
      send(call, header(0), events(1));
      call.end();
    });
    b.onWatch((call) => send(call, header(1, 'another'), events(2)));
    await expect(collect(clientOf([a, b]), { from: 0 }, () => false)).rejects.toMatchObject({
      reason: 'REVISION_COMPACTED',
      metadata: { cluster_id: 'another' },
    });
  });

  it('ignores events of unknown types, but counts their revisions', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const unknown = { revision: 4, events: { events: [{ type: 99, revision: 4, stream: wireStream() }] } };
    node.onWatch((call) => send(call, header(3), unknown, events(5)));
    const items = await collect(clientOf([node]), {}, untilEvents(1));
    expect(items.map(({ kind, revision }) => [kind, revision])).toEqual([
      ['progress', 3],
      ['progress', 4],
      ['event', 5],
    ]);
  });

  it('fails if no node accepts it in time, or if the request is invalid', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    node.onWatch((call) => endWith(call, new SextonError('INVALID_ARGUMENT', 'no')));
    await expect(collect(clientOf([node]), {}, () => false)).rejects.toMatchObject({
      reason: 'INVALID_ARGUMENT',
    });
    node.stop();
    const watch = collect(clientOf([node]), { connectTimeoutMs: 500 }, () => false);
    await expect(watch).rejects.toMatchObject({ reason: 'UNREACHABLE' });
  });

  it('has its whole time to connect after a long list', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const clock = new VirtualClock();
    node.on('ListStreams', () => ({ revision: 5 }));
    node.onWatch((call) => {
      clock.advanceSync(1_000);
      send(call, header(5), events(6));
    });
    const client = new SextonClient({ endpoints: node.address, clock });
    clients.push(client);
    const items = await collect(client, { from: 'list' }, (seen) => {
      if (seen.length === 1) clock.advanceSync(60_000);
      return seen.at(-1)!.revision === 6;
    });
    expect(items[0]).toMatchObject({ kind: 'snapshot', revision: 5 });
  });

  it('ends its call to the node when the caller stops reading, aborts the signal or closes the client', async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const ended: Promise<void>[] = [];
    node.onWatch((call) => {
      ended.push(new Promise((resolve) => call.on('cancelled', resolve)));
      send(call, header(0));
    });
    const client = clientOf([node]);
    await collect(client, {}, () => true);
    await ended[0];
    const controller = new AbortController();
    const aborted = collect(client, { signal: controller.signal }, () => {
      controller.abort(new Error('enough'));
      return false;
    });
    await expect(aborted).rejects.toThrow('enough');
    await ended[1];
    const closed = collect(client, {}, () => {
      client.close();
      return false;
    });
    await expect(closed).rejects.toMatchObject({ reason: 'CANCELLED' });
  });
});

describe('the time of a watch', () => {
  it("yields the cluster's time with each item", async () => {
    const [node] = (await cluster(1)) as [ScriptedNode];
    const at = (seconds: number) => ({ clusterTime: { seconds, nanos: 0 } });
    node.onWatch((call) =>
      send(
        call,
        { ...header(5), ...at(1) },
        { ...events(6), ...at(2) },
        { revision: 7, progress: {}, ...at(3) },
      ),
    );
    const items = await collect(clientOf([node]), {}, (seen) => seen.length === 4);
    expect(items.map(({ clusterTimeMs }) => clusterTimeMs)).toEqual([1_000, 2_000, 2_000, 3_000]);
  });
});
