import { Readable } from 'node:stream';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { WebhookMessage } from '../../../../src/addons/webhook/message.js';
import { NoticeNews } from '../../../../src/addons/webhook/notice-news.js';
import { Webhook } from '../../../../src/addons/webhook/webhook.js';
import { applyEntry } from '../../../../src/service/catalog/apply.js';
import type { CatalogRange } from '../../../../src/service/catalog/keys.js';
import { EVENT_HISTORY_ENTRIES } from '../../../../src/service/catalog/limits.js';
import type { Command } from '../../../../src/service/catalog/types.js';
import { type RecentChanges, recentChangesIn } from '../../../../src/service/node/calls/recent-changes.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../../src/shared/time-units.js';
import { VirtualClock } from '../../../support/clocks.js';
import {
  beginDrain,
  create,
  endGrace,
  envelope,
  hex,
  hold,
  release,
  markDeleted,
  setPolicy,
  TestCatalog,
  undelete,
} from '../../service/catalog/support/memory-catalog.js';

const WEEK_MS = 7 * DAY_MS;

function snapshotOf({ store, index }: TestCatalog): RecentChanges {
  const entries = store.entries();
  const values = new Map(entries.map(([key, value]) => [hex(key), value]));
  const entriesIn = ({ gte, lt, limit }: CatalogRange & { limit?: number }) =>
    entries.filter(([key]) => Buffer.compare(key, gte) >= 0 && Buffer.compare(key, lt) < 0).slice(0, limit);
  return recentChangesIn({
    view: {
      appliedIndex: index,
      get: (key) => values.get(hex(key)),
      getMany: async (keys) => keys.map((key) => values.get(hex(key))),
      keys: async (range) => entriesIn(range).map(([key]) => key),
      close: async () => undefined,
    },
    storage: { iterateCatalog: (range) => Readable.from(entriesIn(range)) },
  });
}

/** Members with one catalog, one clock and one receiver. Member 1 leads at first. */
function start() {
  const clock = new VirtualClock();
  const catalog = TestCatalog.guarded();
  const { store } = catalog;
  const beginMs = catalog.nowMs - clock.wallMs();
  const wallMs = () => beginMs + clock.wallMs();
  const clusterClock = Object.create(clock, {
    wallMs: { value: wallMs },
    monotonicMs: { value: () => clock.monotonicMs() },
  }) as VirtualClock;
  const world = { leader: 1, term: 1, isRefusing: false };
  const received: WebhookMessage[] = [];
  let latest: RecentChanges | undefined;
  const changes = (): RecentChanges =>
    (latest = latest?.revision === catalog.index ? latest : snapshotOf(catalog));
  const startMember = (memberId: number): AbortController => {
    const stop = new AbortController();
    onTestFinished(() => stop.abort());
    const sender = { clusterId: 'logs', memberId };
    const news = new NoticeNews({
      sender,
      clock: clusterClock,
      node: {
        get leadingTerm() {
          return world.leader === memberId ? world.term : undefined;
        },
        recentChanges: (read) => read(changes()),
      },
      willFree: ({ name }) => (name === 'web' ? { objects: 3, bytes: 3 * 2 ** 30 } : undefined),
    });
    const post = async (_url: string, body: object) =>
      world.isRefusing ? { cause: 'refused' } : void received.push(body as WebhookMessage);
    const url = { current: 'http://receiver.invalid/', refusal: undefined };
    const deps = { sender, url, post, clock, logger: silentLogger, signal: stop.signal };
    void new Webhook({ ...deps, topic: 'notice' }).run(() => news.look());
    return stop;
  };
  // Without the checks of `TestCatalog`, which read the whole catalog after each entry.
  const apply = (...commands: Command[]): void => {
    for (const command of commands) {
      const { writes, result } = applyEntry(store, envelope(command, { stampMs: wallMs() }), ++catalog.index);
      expect(result).toMatchObject({ ok: true });
      store.write(writes);
    }
  };
  const remove = (name: string, gracePeriodMs = WEEK_MS, by = 'ann'): void =>
    apply(create(name), markDeleted(name, { gracePeriodMs, by }));
  const messages = async (durationMs: number): Promise<WebhookMessage[]> => {
    await clock.advance(durationMs);
    return received.splice(0);
  };
  const during = async (durationMs: number): Promise<string[]> =>
    (await messages(durationMs)).map(({ notices = [] }) =>
      notices.map(({ kind, streams }) => [kind, ...streams].join(' ')).join(', '),
    );
  const elect = (leader: number): void => void Object.assign(world, { leader, term: world.term + 1 });
  return { first: startMember(1), startMember, world, catalog, apply, remove, messages, during, elect };
}

describe('notices', () => {
  it('announce a delete within a minute, with the command that undoes it', async () => {
    const { apply, messages } = start();
    const note = 'user ann at 10.0.0.1';
    await messages(MINUTE_MS);
    apply(create('web'), markDeleted('web', { gracePeriodMs: WEEK_MS, by: 'parseable', note }));
    expect((await messages(MINUTE_MS)).map(({ text }) => text.split('\n'))).toEqual([
      [
        'Sexton cluster `logs`: 1 stream deleted',
        '',
        '```',
        'web (3.0 GiB): deleted by parseable (user ann) at 2023-11-14T22:14:20Z. Its purge is due at 2023-11-21T22:14:20Z. To keep it:',
        '  sexton stream undelete web --incarnation 2',
        '```',
      ],
    ]);
  });

  it('say that the date of a purge depends on the pause of all purges', async () => {
    const { apply, remove, messages } = start();
    apply({ kind: 'setPurgePaused', tenant: '', name: undefined, incarnation: undefined, paused: true });
    remove('app');
    const [message] = await messages(2 * MINUTE_MS);
    expect(message?.text).toContain(', if the pause of all purges ends. To keep it:');
  });

  it('announce an undelete, a release, an ended grace period and a policy, but no create, hold or purge', async () => {
    const { apply, remove, during } = start();
    remove('web');
    await during(HOUR_MS);
    apply(undelete('web'));
    expect(await during(HOUR_MS)).toEqual(['UNDELETE web']);
    apply(create('other'), hold('web'));
    expect(await during(HOUR_MS)).toEqual([]);
    apply(release('web'), setPolicy({ minGracePeriodMs: HOUR_MS }));
    expect(await during(HOUR_MS)).toEqual(['RELEASE web, SET_POLICY']);
    apply(markDeleted('web', { gracePeriodMs: WEEK_MS, by: 'ann' }));
    await during(HOUR_MS);
    apply(endGrace('web', { by: 'bob' }));
    expect(await during(HOUR_MS)).toEqual(['END_GRACE_PERIOD web']);
    apply(beginDrain(2));
    expect(await during(HOUR_MS)).toEqual([]);
  });

  it('offer no undelete that is done already, or too late', async () => {
    const { apply, remove, messages } = start();
    remove('gone', 0);
    remove('back');
    apply(undelete('back'), beginDrain(2));
    const [{ text } = { text: '' }] = await messages(MINUTE_MS);
    expect(text).toMatch(/gone: .* can no longer be undeleted\nback: .* undeleted since/);
    expect(text).not.toContain('sexton stream undelete');
  });

  it('make one message of a thousand deletes', async () => {
    const { remove, messages } = start();
    for (let at = 0; at < 1_000; at++) remove(`s${at}`, WEEK_MS, at < 990 ? 'script' : 'ann');
    const all = await messages(5 * MINUTE_MS);
    expect(all).toMatchObject([
      { notices: [{ count: 1_000, streams: ['s988', 's989', 's997', 's998', 's999'] }] },
    ]);
    expect(all[0]?.text.split('\n').slice(-7)).toEqual([
      'and 995 more. In all: 990 by script, 10 by ann',
      'To undo every delete by script since 2023-11-14T22:13:20Z (--dry-run shows them):',
      '  sexton stream undelete --deleted-by=script --since 2023-11-14T22:13:20.000Z',
      'To undo every delete by ann since 2023-11-14T22:13:20Z (--dry-run shows them):',
      '  sexton stream undelete --deleted-by=ann --since 2023-11-14T22:13:20.000Z',
      '```',
      'List: `sexton stream list --state deleted`',
    ]);
  });

  it("name one person's delete beside the many of another", async () => {
    const { remove, messages } = start();
    remove('web', WEEK_MS, 'bob');
    for (let at = 0; at < 120; at++) remove(`s${at}`, WEEK_MS, 'carol');
    expect((await messages(MINUTE_MS))[0]?.text).toContain(
      '\n  sexton stream undelete web --incarnation 2\n',
    );
  });

  it("undo the deletes of one of Parseable's users, and not all of the gateway", async () => {
    const { apply, messages } = start();
    const by = { gracePeriodMs: WEEK_MS, by: 'parseable', note: 'user ann at 10.0.0.1' };
    for (let at = 0; at < 6; at++) apply(create(`s${at}`), markDeleted(`s${at}`, by));
    expect((await messages(MINUTE_MS))[0]?.text).toContain("undelete --deleted-by='user ann' --since ");
  });

  it('offer a hold if the name is in use again', async () => {
    const { apply, remove, messages } = start();
    remove('web');
    apply(create('web'));
    const [{ text } = { text: '' }] = await messages(MINUTE_MS);
    expect(text).toContain('\n  sexton stream hold web --incarnation 2 --reason deleted-by-mistake\n');
    expect(text).not.toContain('sexton stream undelete');
  });

  it('name a new delete behind any number of repeats, and say that they may repeat', async () => {
    const { first, startMember, remove, messages, elect } = start();
    startMember(2);
    for (let at = 0; at < 20; at++) remove(`s${at}`);
    await messages(5 * MINUTE_MS);
    remove('precious');
    first.abort();
    elect(2);
    expect((await messages(5 * MINUTE_MS))[0]?.text).toMatch(
      /may be repeated[^]*\nprecious: deleted by ann at 2023-11-14T22:18:20Z[^]*--since \S+ --dry-run\n/,
    );
    remove('later');
    expect((await messages(5 * MINUTE_MS))[0]?.text).toMatch(/: 1 stream deleted\n\n```\nlater: /);
  });

  it.each([
    [3 * DAY_MS, 2 * DAY_MS],
    [DAY_MS, DAY_MS / 2],
  ])('remind once of a grace period of %i ms, after %i ms', async (graceMs, remindMs) => {
    const { remove, during } = start();
    remove('web', graceMs);
    remove('short', DAY_MS - 1);
    expect(await during(remindMs - MINUTE_MS)).toEqual(['DELETE web short']);
    expect(await during(15 * MINUTE_MS)).toEqual(['REMINDER web']);
    expect(await during(DAY_MS)).toEqual([]);
  });

  it('lose nothing of the last hour to a crash of the leader, and repeat nothing older', async () => {
    const { first, startMember, remove, during, elect } = start();
    startMember(2);
    remove('old', DAY_MS);
    await during(DAY_MS / 2 - 30 * MINUTE_MS);
    remove('web');
    first.abort();
    expect(await during(55 * MINUTE_MS)).toEqual([]);
    elect(2);
    expect(await during(HOUR_MS)).toEqual(['DELETE web, REMINDER old']);
  });

  it('are repeated once by each member, however many elections there are', async () => {
    const { startMember, remove, during, elect } = start();
    startMember(2);
    remove('web');
    const posts: string[] = [];
    for (let term = 0; term < 60; term++) {
      elect(1 + (term % 2));
      posts.push(...(await during(MINUTE_MS / 4)));
    }
    expect(posts).toEqual(['DELETE web', 'DELETE web']);
  });

  it('find a delete whose event a busy cluster has dropped', async () => {
    const { catalog, apply, remove, during } = start();
    remove('web');
    catalog.index += EVENT_HISTORY_ENTRIES;
    apply(create('a'), create('b'), create('c'));
    expect(await during(MINUTE_MS)).toEqual(['DELETE web']);
  });

  it('wait for a receiver that fails for hours, also after a change of leader', async () => {
    const { world, remove, during, elect } = start();
    world.isRefusing = true;
    for (const name of ['a', 'b']) {
      remove(name);
      await during(2 * HOUR_MS);
    }
    elect(2);
    world.isRefusing = false;
    expect(await during(2 * HOUR_MS)).toEqual(['DELETE a b']);
  });
});
