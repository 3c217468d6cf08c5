import { describe, expect, it, vi } from 'vitest';
import type { StreamEvent } from '../../../../../src/service/catalog/types.js';
import type { WatchItem, WatchOptions } from '../../../../../src/service/node/api/streams-api.js';
import { WatchHub } from '../../../../../src/service/node/calls/watch-hub.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { VirtualClock } from '../../../../support/clocks.js';

function eventAt(revision: number, name = 'web'): StreamEvent {
  return {
    kind: 'CREATED',
    revision,
    timeMs: 0,
    stream: { tenant: '', name, incarnation: revision },
  } as StreamEvent;
}

function setUp(history: StreamEvent[] = [], floor = 0, maxWatches = 2) {
  const clock = new VirtualClock();
  const node = {
    applied: history.at(-1)?.revision ?? 0,
    floor,
    confirmed: (): Promise<number> => Promise.resolve(node.applied),
  };
  const hub = new WatchHub({
    clock,
    electionTimeoutMs: 1_000,
    maxWatches,
    defer: (callback) => void setImmediate(callback),
    appliedIndex: () => node.applied,
    confirmedIndex: () => node.confirmed(),
    eventFloor: () => node.floor,
    readHistory: (after, limit) =>
      Promise.resolve(history.filter(({ revision }) => revision > after).slice(0, limit)),
  });
  const publish = (...events: StreamEvent[]): void => {
    hub.publish(events);
    node.applied = events.at(-1)?.revision ?? node.applied;
    hub.applied();
  };
  const watch = (options: Partial<WatchOptions> = {}): AsyncGenerator<WatchItem, void, undefined> =>
    hub.watch({
      startRevision: undefined,
      tenant: undefined,
      namePrefix: '',
      progressIntervalMs: undefined,
      signal: new AbortController().signal,
      ...options,
    });
  return { clock, hub, node, publish, watch };
}

async function take(watch: AsyncGenerator<WatchItem, void, undefined>, count: number): Promise<string[]> {
  const seen: string[] = [];
  while (seen.length < count) {
    const { value, done } = await watch.next();
    if (done === true) break;
    if (value.kind === 'changes')
      seen.push(
        ...value.changes.map((each) => `${'kind' in each ? 'event' : 'purgeProgress'} ${each.revision}`),
      );
    else seen.push(`${value.kind} ${value.revision}`);
  }
  return seen;
}

const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

describe('WatchHub', () => {
  it('loses no event of a batch with purge progress, at whichever step the batch arrives', async () => {
    for (let steps = 0; steps < 20; steps++) {
      const { hub, node, publish, watch } = setUp();
      const seen = take(watch({ includePurgeProgress: true }), 4);
      await nextTurn();
      publish(eventAt(1));
      for (let step = 0; step < steps; step++) await Promise.resolve();
      hub.publish([eventAt(2)], [{ revision: 3, stream: eventAt(3).stream }]);
      node.applied = 3;
      hub.applied();
      expect(await seen).toEqual(['header 0', 'event 1', 'event 2', 'purgeProgress 3']);
    }
  });

  it('wakes many watches over several turns of the event loop, and none for an entry without an event', async () => {
    const { clock, hub, node, publish, watch } = setUp([], 0, 100);
    const watches = Array.from({ length: 100 }, () => watch());
    await Promise.all(watches.map((each) => take(each, 1)));
    let served = 0;
    for (const each of watches) void take(each, 1).then(() => served++);
    await nextTurn();

    const setTimer = vi.spyOn(clock, 'setTimer');
    node.applied = 1;
    hub.applied();
    for (let turn = 0; turn < 3; turn++) await nextTurn();
    expect(setTimer).not.toHaveBeenCalled();

    publish(eventAt(2));
    const counts = new Set<number>();
    while (served < 100) counts.add(await nextTurn().then(() => served));
    expect([...counts].filter((count) => count > 0)).toEqual([16, 32, 48, 64, 80, 96, 100]);
  });

  it.each([
    [100, 0],
    [200, 300],
    [1_000, 1_000],
  ])(
    'sends a first event at once, and among %i watches the next ones together after %i ms',
    async (count, restMs) => {
      const { clock, publish, watch } = setUp([], 0, count);
      const following = watch();
      await Promise.all(
        [following, ...Array.from({ length: count - 1 }, () => watch())].map((each) => take(each, 1)),
      );
      publish(eventAt(1));
      expect(await take(following, 1)).toEqual(['event 1']);
      let seen: string[] = [];
      void take(following, 1).then((next) => (seen = next));
      publish(eventAt(2), eventAt(3));
      const settle = () =>
        nextTurn()
          .then(nextTurn)
          .then(() => seen);
      while ((await settle()).length === 0) clock.advanceSync(100);
      expect([clock.monotonicMs() - new VirtualClock().monotonicMs(), seen]).toEqual([
        restMs,
        ['event 2', 'event 3'],
      ]);
    },
  );

  it('passes over events that do not match without waking the watch, and delivers the one among them that does', async () => {
    const { clock, publish, watch } = setUp();
    const following = watch({ namePrefix: 'mine' });
    await take(following, 1);
    const next = take(following, 1);
    await nextTurn();

    const setTimer = vi.spyOn(clock, 'setTimer');
    // More than the hub keeps in memory: a cursor that stood still would have to read the history.
    for (let revision = 1; revision <= 10_000; revision++) publish(eventAt(revision));
    await nextTurn();
    expect(setTimer).not.toHaveBeenCalled();

    publish(eventAt(10_001), eventAt(10_002, 'mine'), eventAt(10_003));
    expect(await next).toEqual(['event 10002']);
  });

  it('refuses to wait for a revision that no majority has committed', async () => {
    const { watch } = setUp([eventAt(1)]);
    await expect(watch({ startRevision: 2 }).next()).rejects.toMatchObject({
      reason: 'INVALID_ARGUMENT',
      violations: [{ field: 'start_revision' }],
      metadata: { confirmed_revision: '1' },
    });
  });

  it('goes from history to what is new without a gap or a repetition', async () => {
    const { watch, publish } = setUp([eventAt(1), eventAt(2)]);
    const following = watch({ startRevision: 0 });
    expect(await take(following, 3)).toEqual(['header 0', 'event 1', 'event 2']);
    publish(eventAt(3), eventAt(4));
    expect(await take(following, 2)).toEqual(['event 3', 'event 4']);
    await following.return();
  });

  it('starts from now when no revision is named', async () => {
    const { watch, publish } = setUp([eventAt(5)]);
    const following = watch();
    expect(await take(following, 1)).toEqual(['header 5']);
    publish(eventAt(6));
    expect(await take(following, 1)).toEqual(['event 6']);
    await following.return();
  });

  it('reports progress only for what it has delivered or skipped', async () => {
    const { watch, publish, clock } = setUp();
    const following = watch({ startRevision: 0, namePrefix: 'x', progressIntervalMs: 1_000 });
    expect(await take(following, 1)).toEqual(['header 0']);
    publish(eventAt(1), eventAt(2));
    const next = take(following, 1);
    for (let turn = 0; turn < 10; turn++) await Promise.resolve();
    clock.advanceSync(1_000);
    expect(await next).toEqual(['progress 2']);
    await following.return();
  });

  it('refuses a revision whose successors are no longer kept', async () => {
    const { watch } = setUp([eventAt(90)], 80);
    const following = watch({ startRevision: 79 });
    await take(following, 1);
    await expect(take(following, 1)).rejects.toMatchObject({
      reason: 'REVISION_COMPACTED',
      metadata: { oldest_revision: '80' },
    });
  });

  it('waits for a revision that this node has not applied yet', async () => {
    const { node, watch, publish } = setUp([eventAt(1)]);
    node.confirmed = () => {
      publish(eventAt(2));
      return Promise.resolve(2);
    };
    const following = watch({ startRevision: 2 });
    expect(await take(following, 1)).toEqual(['header 2']);
    publish(eventAt(3));
    expect(await take(following, 1)).toEqual(['event 3']);
    await following.return();
  });

  it('skips the events of streams that the caller may not see', async () => {
    const { watch } = setUp([eventAt(1, 'secret'), eventAt(2)]);
    const visible = watch({ startRevision: 0, isVisible: ({ name }) => name !== 'secret' });
    expect(await take(visible, 2)).toEqual(['header 0', 'event 2']);
  });

  it('bounds how many watches are open', async () => {
    const { watch } = setUp();
    const open = [watch(), watch()];
    for (const each of open) await take(each, 1);
    await expect(take(watch(), 1)).rejects.toMatchObject({ reason: 'TOO_MANY_REQUESTS' });
    for (const each of open) await each.return();
    const again = watch();
    expect(await take(again, 1)).toHaveLength(1);
    await again.return();
  });

  it('ends with its signal, leaving no timer', async () => {
    const { watch, clock } = setUp();
    const abort = new AbortController();
    const following = watch({ signal: abort.signal });
    await take(following, 1);
    const rest = take(following, 1);
    for (let turn = 0; turn < 10; turn++) await Promise.resolve();
    abort.abort();
    expect(await rest).toEqual([]);
    expect(clock.pendingTimers).toBe(0);
  });
});

describe('WatchHub on a node that does not keep up', () => {
  const noLeader = () => Promise.reject(new SextonError('NO_LEADER', 'no leader is known'));
  const hangs = () => new Promise<number>(() => undefined);

  /** Reads a watch in the background. `after` advances by election timeouts, and returns what has been seen. */
  function follow({ watch, clock }: ReturnType<typeof setUp>) {
    const seen: string[] = [];
    void (async () => {
      for await (const { kind } of watch({ progressIntervalMs: 1_000 })) seen.push(kind);
    })().catch((error: unknown) => seen.push((error as SextonError).reason));
    return async function after(timeouts: number) {
      await new Promise(setImmediate);
      for (let passed = 0; passed < timeouts; passed++) {
        clock.advanceSync(1_000);
        await new Promise(setImmediate);
      }
      return seen;
    };
  }

  it.each([
    ['has no leader', noLeader],
    ['has a leader, but applies nothing', hangs],
  ])('ends its watches if it %s', async (_, confirmed) => {
    const made = setUp();
    const after = follow(made);
    await after(5);
    made.node.confirmed = confirmed;
    expect(await after(3)).not.toContain('NO_LEADER');
    expect((await after(1)).at(-1)).toBe('NO_LEADER');
    expect(made.clock.pendingTimers).toBe(0);
  });

  it('keeps its watches during an election', async () => {
    const made = setUp();
    const after = follow(made);
    await after(1);
    made.node.confirmed = noLeader;
    await after(2);
    made.node.confirmed = () => Promise.resolve(0);
    expect(await after(10)).not.toContain('NO_LEADER');
  });

  it('sends no progress to a watch that arrives later', async () => {
    const made = setUp();
    made.node.confirmed = noLeader;
    expect(await follow(made)(4)).toEqual(['header', 'NO_LEADER']);
  });
});
