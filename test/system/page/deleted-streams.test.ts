/** What the page says about a deleted stream that something keeps: a hold, an approval, or a new stream of its name. Needs Chromium. */
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { PageCluster } from '../../support/page-cluster.js';
import {
  hold,
  markDeleted,
  RAISE_LEVEL,
  release,
  setPolicy,
  undelete,
} from '../../unit/service/catalog/support/memory-catalog.js';
import { CHROMIUM, launchChromium } from './chromium.js';
import { blocked } from './states.js';
import { Tab } from './tab.js';

const HOUR_MS = 3_600_000;

describe.runIf(CHROMIUM !== undefined)('a deleted stream', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchChromium();
  });
  afterAll(() => browser.close());

  async function start(): Promise<PageCluster> {
    const cluster = await PageCluster.start();
    onTestFinished(() => cluster.close());
    // The catalog's time never goes back, so this must precede the events of each test.
    cluster.apply(RAISE_LEVEL, 24);
    return cluster;
  }

  it('has a stopped clock under a hold, with the time that the release leaves', async () => {
    const cluster = await start();
    cluster.create('web', 10);
    cluster.delete('web', 3 * HOUR_MS, 9);
    cluster.apply(hold('web'), 8.5);
    const tab = await Tab.open(browser, `${cluster.url}#stream=web`);
    await tab.shows('#purge', /The clock is stopped.*2\sh (29|30)\smin of the grace period will remain/);
    expect(await tab.text('#purge')).not.toContain('ended');
    await tab.isReadableOnEachScreen();
    cluster.apply(release('web'));
    await tab.shows('#purge', /The grace period ends at .*, in 2\sh (29|30)\smin/);
  });

  it('has its own approve command, and 70 of them hide neither the next purge nor a blocked one', async () => {
    const cluster = await start();
    blocked(cluster);
    cluster.create('next');
    const { stream } = cluster.apply(markDeleted('next', { gracePeriodMs: HOUR_MS }));
    cluster.leader.cluster.nextPurge = { stream, streamCount: 2 };
    cluster.apply(setPolicy({ purgesPerHourMax: 0 }));
    const [first] = Array.from({ length: 70 }, (_, at) => {
      const incarnation = cluster.create(`old-${at}`, 10);
      cluster.delete(`old-${at}`, 60_000, 9);
      return incarnation;
    });
    const tab = await Tab.open(browser, cluster.url);
    await tab.shows('#approvals', '70 purges');
    await tab.shows('.purge', /^nextWaiting.*grace period, which ends in/);
    const names = await tab.page.locator('.purge .name').allInnerTexts();
    expect(names).toEqual(['archive', 'next', 'old-0', 'old-1', 'old-2', 'old-3', 'old-4']);
    await tab.page.locator('#approvals').getByRole('link', { name: 'old-0', exact: true }).click();
    await tab.shows('.command', `sexton purge approve old-0 --incarnation ${first}`);
    await tab.isReadableOnEachScreen();
  });

  it("has all that its purge waits for in the leader's words, with the commands for it", async () => {
    const cluster = await start();
    cluster.apply(setPolicy({ purgesPerHourMax: 0 }));
    const incarnation = cluster.create('web');
    const { stream } = cluster.apply(markDeleted('web', { gracePeriodMs: HOUR_MS }));
    const web = { tenant: '', name: 'web', incarnation };
    const { tombstoneRevision = 0 } = stream!;
    cluster.apply({ kind: 'recordLateEvents', ...web, tombstoneRevision, ageMs: 0, sender: 'user ann' });
    cluster.apply({
      kind: 'setPurgePaused',
      ...web,
      paused: true,
      by: 'bob',
      reason: 'audit; see <b>17</b>',
    });
    const tab = await Tab.open(browser, `${cluster.url}#stream=web`);
    await tab.shows('.why', 'grace period');
    expect(await tab.page.locator('.why').allTextContents()).toEqual([
      expect.stringMatching(/^Paused since [\d: -]+ UTC by bob: audit; see <b>17<\/b>$/),
      expect.stringContaining("an admin's approval"),
      expect.stringContaining('user ann'),
      expect.stringMatching(/^In its grace period, which ends in /),
    ]);
    expect(await tab.page.locator('.command').allInnerTexts()).toEqual(
      ['stream undelete', 'purge resume', 'purge approve'].map(
        (words) => `sexton ${words} web --incarnation ${incarnation}`,
      ),
    );
    await tab.isReadableOnEachScreen();
  });

  it('has a countdown that continues while the node is down', async () => {
    const cluster = await start();
    cluster.create('web');
    cluster.delete('web', 9 * 60_000);
    const tab = await Tab.open(browser, `${cluster.url}#stream=web`);
    await tab.shows('#purge', 'The grace period ends');
    await cluster.stopPage();
    await tab.shows('.link', 'old, last heard');
    const before = await tab.text('#purge .facts');
    await expect.poll(() => tab.text('#purge .facts')).not.toBe(before);
  });

  it('has a history of who decided what, and for whom, as text', async () => {
    const cluster = await start();
    cluster.create('web');
    const tab = await Tab.open(browser, `${cluster.url}#stream=web`);
    await tab.shows('#decisions', 'No delete, hold or other decision');
    cluster.apply(markDeleted('web', { gracePeriodMs: HOUR_MS, by: 'parseable', note: 'user <b>ann</b>' }));
    cluster.apply(undelete('web', { by: 'bob' }));
    cluster.apply(hold('web', { by: 'alice', reason: '<i>Case 17</i>' }));
    cluster.apply(release('web', { by: 'carol' }));
    await tab.shows('#decisions', 'Released');
    const rows = await tab.page.locator('#decisions tbody tr').allTextContents();
    expect(rows.map((row) => row.replace(/\d{4}-[\d: -]+ UTC$/, ''))).toEqual([
      'Releasedcarol<i>Case 17</i>',
      'Heldalice<i>Case 17</i>',
      'Undeletedbob-',
      'Deletedparseable for user <b>ann</b>-',
    ]);
    await tab.isReadableOnEachScreen();
    for (let at = 0; at < 50; at++)
      for (const command of [hold('web'), release('web')]) cluster.apply(command);
    await tab.shows('#decisions', 'has dropped 4 decisions');
  });

  it('has the noted user wherever its deleter appears', async () => {
    const cluster = await start();
    const deletion = { gracePeriodMs: HOUR_MS, by: 'parseable' };
    for (const name of ['web', 'shop']) cluster.create(name);
    const { stream } = cluster.apply(markDeleted('web', { ...deletion, note: 'user ann at 192.0.2.7' }));
    cluster.leader.cluster.nextPurge = { stream, streamCount: 1 };
    cluster.apply(setPolicy({ purgesPerHourMax: 0 }));
    cluster.apply(markDeleted('shop', { ...deletion, note: 'user bob' }));
    const tab = await Tab.open(browser, cluster.url);
    await tab.shows('.figures', 'It was deleted by parseable for user ann at 192.0.2.7.');
    await tab.shows('.purge', /^web.*deleted by parseable for user ann/);
    await tab.shows('#approvals tr', /^shopparseable for user bob/);
    await tab.isReadableOnEachScreen();
  });

  it('has no undelete command while a new stream has its name', async () => {
    const cluster = await start();
    const incarnation = cluster.create('web');
    cluster.delete('web', HOUR_MS);
    const tab = await Tab.open(browser, `${cluster.url}#stream=web&incarnation=${incarnation}`);
    await tab.shows('.command', 'sexton stream undelete');
    cluster.create('web');
    await tab.shows('#purge', /The grace period ends.*The name has been created again/);
    expect(await tab.page.locator('.command').count()).toBe(0);
    cluster.delete('web', HOUR_MS);
    await tab.shows('.command', `sexton stream undelete web --incarnation ${incarnation}`);
  });
});
