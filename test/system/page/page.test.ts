/**
 * The status page in a real browser, in the states in which somebody looks at it: what it says, that no script fails, that nothing
 * violates its own Content-Security-Policy, and that everybody can read it.
 *
 * Needs Chromium; SEXTON_TEST_CHROMIUM names the program. SEXTON_TEST_SCREENSHOTS names a directory for a picture of each state.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Authenticator } from '../../../src/service/access/authenticator.js';
import { createToken } from '../../../src/service/access/tokens.js';
import { systemClock } from '../../../src/shared/clock.js';
import { silentLogger } from '../../../src/shared/logger.js';
import { PageCluster } from '../../support/page-cluster.js';
import { create, markDeleted } from '../../unit/service/catalog/support/memory-catalog.js';
import { CHROMIUM, launchChromium } from './chromium.js';
import {
  blocked,
  calm,
  deletedAndDamaged,
  expiredSession,
  guarded,
  healthy,
  incident,
  LONG_NAME,
  manyStreams,
  purging,
  scanned,
  upgraded,
  withoutLeader,
} from './states.js';
import { Tab } from './tab.js';

if (CHROMIUM === undefined) {
  it.skip('SKIPPED: there is no Chromium to test the status page with; set SEXTON_TEST_CHROMIUM to its path');
}

describe.runIf(CHROMIUM !== undefined)('the status page', () => {
  let browser: Browser;
  let cluster: PageCluster;
  let page: Page;
  let tab: Tab;

  beforeAll(async () => {
    browser = await launchChromium();
  });
  afterAll(() => browser.close());
  afterEach(() => cluster.close());

  async function open(change: (cluster: PageCluster) => void | Promise<void>, dark = false): Promise<void> {
    cluster = await PageCluster.start();
    await change(cluster);
    await visit(dark);
  }

  async function visit(dark = false): Promise<void> {
    tab = await Tab.open(browser, cluster.url, dark);
    ({ page } = tab);
  }

  const text = (selector: string): Promise<string> => tab.text(selector);
  const shows = (selector: string, what: string | RegExp): Promise<void> => tab.shows(selector, what);
  const isReadable = (): Promise<void> => tab.isReadable();

  it.each([false, true])('of a healthy cluster has no alarm, dark: %s', async (dark) => {
    await open(healthy, dark);
    await shows('.headline', 'No alarms');
    await shows('#members tbody tr', /^1.*leader/s);
    // The round trip is twice the error of the clock.
    await shows('#members tbody tr', /^3.*follower70 entries60 ms0.8 ms−3.2 ms1.1 ms \/ 12 ms41 GiB$/);
    await shows('#streams tbody', 'payments');
    await shows('.figures', /StoredNot known No scan has ended.*Damage and residue are not known/);
    await shows('#history', '29,500 objects so far');
    await isReadable();
  });

  const LOOKS = [
    ['light', 1280],
    ['dark', 1280],
    ['light', 390],
  ] as const;
  const ALL_LOOKS = [...LOOKS, ['dark', 390]] as const;

  /** Each part begins below the one before it. */
  async function isInOrder(...selectors: string[]): Promise<void> {
    const tops: number[] = [];
    for (const selector of selectors) tops.push((await page.locator(selector).boundingBox())!.y);
    expect(tops).toEqual(tops.toSorted((a, b) => a - b));
  }

  it.each(ALL_LOOKS)(
    'begins with three answers, and ends with internals: %s, %d px',
    async (scheme, width) => {
      await open(calm, scheme === 'dark');
      await page.setViewportSize({ width, height: 800 });
      await shows('.figures', /^Stored840 GiB A scan counted 860,480 objects 3.h ago.*Destroyed next/);
      await shows('.figures', /Destroyed nextstaging .* frees about 20 GiB.*Needs attentionNothing/);
      await shows('#members', /term 7.*revision/);
      await isInOrder('.figures', '#storage', '#purges', '#streams', '#receipts', '#members', '#store');
      expect(await text('.figures')).not.toMatch(/term|revision/);
      await isReadable();
    },
  );

  it('promises to free nothing if no object is left', async () => {
    await open((each) => calm(each, 0));
    await shows('.figures', /A scan counted.*Destroyed nextstaging/);
    expect(await text('body')).not.toMatch(/frees? about/);
  });

  it.each(ALL_LOOKS)(
    'describes an incident in sentences, the worst first: %s, %d px',
    async (scheme, width) => {
      await open(incident, scheme === 'dark');
      await page.setViewportSize({ width, height: 800 });
      await shows('.figures', /Needs attention5 alarms 1 member does not answer. 1 stream is damaged/);
      await shows('#alarms li:first-child', /^The cluster cannot lose another member/);
      await shows('#alarms li', /The scan of 2026-03-02 09:15:00 UTC .*\(WEB: file in no manifest\)/);
      await shows('#alarms code', /^sexton purge resume --all$/);
      for (const banner of await page.locator('#alarms li').allInnerTexts()) {
        expect(banner).toMatch(/^[A-Z][^.]+\. [A-Z\d].*\.$/);
        // A command is shown as code, without its quotes. An apostrophe stands inside a word.
        expect(banner).not.toMatch(/\B'|'\B/);
      }
      await shows('.purge', /^evidencePaused \(held\)/);
      await shows('.purge', /^trialStopped/);
      await shows('#streams tr', /^evidenceDeleted \(held\)/);
      await isInOrder('.figures', '#alarms', '#storage', '#members');
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
      await isReadable();
    },
  );

  it.each([
    ['old', { endMs: Date.now() - 9 * 86_400_000 }, /may have changed.*No alarms The last scan is 9.d old/],
    ['incomplete', { incompleteReason: 'a listing failed' }, /At least 840 GiB.*No alarms .*not complete/],
  ])('does not say that all is well after an %s scan', async (_kind, change, expected) => {
    await open(async (started) => {
      await calm(started);
      Object.assign(started.scans.report()!, change);
    });
    await shows('.figures', expected);
    await isReadable();
  });

  it.each(LOOKS)('shows storage over time, and sorts the list by size: %s, %d px', async (scheme, width) => {
    await open(scanned, scheme === 'dark');
    await page.setViewportSize({ width, height: 800 });
    await shows('#storage', /scanned 3.h ago.*Live streams1.2 TiB, 1,211,000 objects.*Damage in 1 stream/s);
    await shows('#storage .ticks.y', /^0 B512 GiB1 TiB1.5 TiB$/);
    await shows('.purge', /staging.*will free about 20 GiB/s);
    await page.getByRole('button', { name: 'By size' }).click();
    await shows('#streams tbody tr:first-child', /^web.*820 GiB.*\+20 GiB/s);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    await isReadable();
  });

  it.each(LOOKS)('shows one stream at its own address: %s, %d px', async (scheme, width) => {
    await open(scanned, scheme === 'dark');
    await page.setViewportSize({ width, height: 800 });
    await page.locator('#storage').getByRole('link', { name: LONG_NAME }).click();
    await shows('.stream-title', LONG_NAME);
    await page.reload();
    await shows('.hold', /Case 17.*by alice/s);
    await shows('#size', /303 GiB, 310,000 objects.*\+44 GiB in 7.d/s);
    await shows('#labels', '<i>OPS-4711</i>');
    await shows('#receipts', '3,100 objects');
    await page.getByText('Examples of 2 files').click();
    await shows('.finding.damage', /Queries omit.*<b>ingest-1b<\/b>/s);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    await isReadable();
    await page.goto(`${cluster.url}#stream=staging`);
    await shows('#record', /Deleted5.h ago by bob/);
    await page.getByRole('link', { name: 'All streams' }).click();
    await shows('#streams tbody', 'payments');
  });

  it('shows the damage of a deleted stream', async () => {
    await open(deletedAndDamaged);
    // Like the alarm, the figures do not count it.
    await shows('.figures', /Needs attentionNo alarms Residue takes/);
    await page.goto(`${cluster.url}#stream=web`);
    await shows('.finding.damage', 'Queries omit');
  });

  it('says who paused a purge and why, as text', async () => {
    await open(async (nodes) => {
      await deletedAndDamaged(nodes);
      const pause = {
        kind: 'setPurgePaused',
        tenant: '',
        incarnation: undefined,
        paused: true,
        by: 'bob',
      } as const;
      nodes.apply({ ...pause, name: 'web', reason: '<b>one</b>' });
      nodes.apply({ ...pause, name: undefined, reason: '<b>all</b>' });
    });
    await shows('#purges', /All purges were paused .* by bob: <b>all<\/b>.*Paused .* by bob: <b>one<\/b>/);
    await page.goto(`${cluster.url}#stream=web`);
    await shows('.hold', /Its purge was paused .* by bob: <b>one<\/b>/);
  });

  it('leads from a stream to the deleted incarnation of its name', async () => {
    await open((nodes) => {
      for (const command of [create('web'), markDeleted('web', { gracePeriodMs: 86_400_000 }), create('web')])
        nodes.apply(command);
    });
    await page.goto(`${cluster.url}#stream=web`);
    await shows('#incarnations', /Deleted.*grace ends in/s);
    await isReadable();
    await page.locator('#incarnations').getByRole('link').click();
    await shows('#incarnations', 'Active');
  });

  it('shows how far purges are, and what they wait for', async () => {
    await open(purging);
    const [known, unknown, verifying, draining] = ['checkout-eu', 'clickstream', 'billing', 'sessions'].map(
      (name) => page.getByRole('progressbar', { name }),
    );
    await known!.waitFor();
    const percentOf = (bar = known!): Promise<string | null> => bar.getAttribute('aria-valuenow');
    expect(await Promise.all([known, unknown, verifying, draining].map(percentOf))).toEqual([
      '41',
      null,
      '100',
      '0',
    ]);
    await shows('.purge', /sessions.*ingest-eu-1, ingest-eu-2/s);
    await shows('#sessions tr', /ingest-eu-1.*1 purge/s);
    await isReadable();
  });

  it.each([1280, 800, 390])(
    'keeps the words and ports of sessions whole, and in their column: %d px',
    async (width) => {
      await open(expiredSession);
      await page.setViewportSize({ width, height: 800 });
      await shows('#sessions tr', /192\.168\.100\.112:8000.*-.*expired/s);
      const misplacedWords = await page.evaluate(`{
      const section = document.querySelector('#sessions');
      const texts = document.createTreeWalker(section.querySelector('tbody'), NodeFilter.SHOW_TEXT);
      const words = [];
      while (texts.nextNode())
        for (const { 0: word, index } of texts.currentNode.data.matchAll(/[a-z0-9]+/g)) {
          const range = new Range();
          range.setStart(texts.currentNode, index);
          range.setEnd(texts.currentNode, index + word.length);
          const lines = range.getClientRects();
          if (lines.length > 1 || lines[0].right > section.getBoundingClientRect().right + 1) words.push(word);
        }
      words;
    }`);
      expect(misplacedWords).toEqual([]);
      await isReadable();
    },
  );

  it.each([1280, 390])('says what is purged next, when, and on whose order: %d px', async (width) => {
    await open((started) => {
      healthy(started);
      started.apply(create('shop'));
      const { stream } = started.apply(markDeleted('shop', { gracePeriodMs: 90_000_000, by: 'bob' }));
      started.leader.cluster.nextPurge = { stream, streamCount: 20 };
    });
    await page.setViewportSize({ width, height: 800 });
    await shows(
      '.figures',
      /Destroyed nextshop It can be undeleted for another 1.d.* by bob. 19 more are pending/,
    );
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    await isReadable();
  });

  it('names a draining stream before one that is due in a week', async () => {
    await open((started) => {
      started.apply({
        kind: 'openSession',
        nodeId: 'ingest-1',
        ttlMs: 30_000,
        uploadDeadlineMs: 60_000,
        coversEarlier: false,
      });
      const incarnation = started.create('sessions', 2);
      started.delete('sessions');
      started.leader.sessions.askBarrier(started.apply({ kind: 'beginDrain', incarnation }).stream!);
      started.apply(create('shop'));
      const { stream } = started.apply(markDeleted('shop', { gracePeriodMs: 7 * 86_400_000 }));
      started.leader.cluster.nextPurge = { stream, streamCount: 2 };
    });
    await shows('.figures', /Destroyed nextsessions .*Then comes shop, which can be undeleted/);
  });

  it('shows holds, purges that wait for approval, and receipts', async () => {
    await open(guarded);
    await shows('#holds tr', /audit.*<b>Case 17<\/b>.*alice/s);
    await shows('#streams tr', /^auditActive \(held\)/);
    await shows('#approvals tr', /acme\/api-gateway.*bob/s);
    await shows('.purge', /checkout.*an admin's approval/s);
    await shows(
      '#receipts tr',
      /search.*bob, approved by alice, grace period ended by carol52,000 objects.*Replicas/s,
    );
    await shows('#receipts tr', /trial-1-at least 4,200 objects/s);
    await isReadable();
  });

  it('names the reason of a blocked purge', async () => {
    await open(blocked, true);
    await shows('#alarms li', '1 purge is blocked and needs an operator. See sexton purge list.');
    await shows('.purge.blocked', /Object locked: archive.*4 attempts, next in/s);
    await isReadable();
  });

  it('names the members that hold back the feature level after an upgrade', async () => {
    await open(upgraded);
    await shows('#members .hint', /Feature level 20. Level 21 follows .* on members 2 and 3/);
    await isReadable();
  });

  it('keeps what it knows when the quorum is lost, and says from when it is', async () => {
    await open(blocked);
    await shows('#alarms li', 'cannot lose another member');
    await withoutLeader(cluster);
    await shows('#alarms li', /no answer from a leader. A majority of the members must be up/);
    await shows('.figures', /Destroyed nextNot known.*Needs attention2 alarms/);
    expect(await text('#alarms')).not.toContain('cannot lose another member');
    await shows('.age', /The rest is from \d\d:\d\d:\d\d/);
    await shows('#members tr.unreachable', /was leader .* agounreachable/);
    await shows('#history', '1,000 objects so far');
    await isReadable();
  });

  it('marks a member that does not answer, and no other', async () => {
    await open(healthy);
    await shows('#members tr', /^3.*follower/s);
    await cluster.stopMember(3);
    await shows('#members tr.unreachable', /^3.*unreachable/s);
    expect(await page.locator('#members tr.unreachable').count()).toBe(1);
    await isReadable();
  });

  it('shows a node alone, without a leader from the beginning', async () => {
    await open(withoutLeader);
    await shows('#alarms li', 'no answer from a leader');
    await shows('.figures', /StoredNot known.*Destroyed nextNot known/);
    await shows('.age', 'unknown until a leader answers');
    await shows('#members tr', /^2.*follower/s);
    await isReadable();
  });

  it('says that it is old when its node is gone', async () => {
    await open(healthy);
    await shows('.headline', 'No alarms');
    await cluster.close();
    await shows('.link', /old, last heard .* ago: the node cannot be reached$/);
    await shows('.headline', 'No alarms when last heard');
    await shows('.figures', /Destroyed nextNot known.*Needs attentionNot known/);
    await shows('#history', '29,500 objects so far');
    await isReadable();
  });

  it('searches and pages through 10,000 streams by keyboard, on a phone', async () => {
    await open(manyStreams);
    await page.setViewportSize({ width: 390, height: 800 });
    await shows('#streams tbody', 'service-00049');
    await page.getByRole('button', { name: 'Next' }).press('Enter');
    await shows('#streams tbody', 'service-00099');
    await page.keyboard.press('/');
    await page.keyboard.type('9999');
    await expect.poll(() => page.locator('#streams tbody tr').count()).toBe(1);
    expect(await text('#streams tbody tr')).toContain('service-09999');
    // A new status every second must leave the search as it is.
    expect(await page.evaluate('document.activeElement.value')).toBe('9999');
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    await isReadable();
  });

  /** Starts a cluster whose only principal is a reader, and opens its page. */
  async function openForReader(
    change: (cluster: PageCluster) => void | Promise<void>,
    limits: { namePrefixes?: string[] } = {},
  ): Promise<string> {
    const { token, hash } = createToken();
    const directory = mkdtempSync(join(tmpdir(), 'sexton-page-'));
    const accessFile = join(directory, 'access.json');
    const principals = [{ name: 'eve', role: 'reader', tokens: [hash], ...limits }];
    writeFileSync(accessFile, JSON.stringify({ principals }));
    const authenticator = new Authenticator({ accessFile, clock: systemClock, logger: silentLogger });
    onTestFinished(() => authenticator.close());
    rmSync(directory, { recursive: true });
    cluster = await PageCluster.start(authenticator);
    await change(cluster);
    await visit();
    return token;
  }

  it.each([
    ['web', /^Stored in your streams820 GiB.*Destroyed nextNone of your streams.*in your streams/],
    ['later', /Destroyed nextlater It is the next of your streams. It can be undeleted for another/],
  ])('answers a viewer with limits for its own streams: %s', async (prefix, expected) => {
    const change = async (started: PageCluster): Promise<void> => {
      await calm(started);
      started.create('later');
      started.delete('later', 7 * 86_400_000);
    };
    const token = await openForReader(change, { namePrefixes: [prefix] });
    await page.getByLabel('Token').fill(token);
    await page.keyboard.press('Enter');
    await shows('.figures', expected);
    expect(await text('body')).not.toContain('staging');
    await isReadable();
  });

  it('asks for a token, keeps it in the tab, and forgets it', async () => {
    const token = await openForReader(healthy);
    await page.getByLabel('Token').waitFor();
    expect(await page.locator('.lost, .headline, .serious:not(:empty)').count()).toBe(0);
    await page.getByLabel('Token').fill('wrong');
    await page.keyboard.press('Enter');
    await page.getByRole('alert').filter({ hasText: /./ }).waitFor();
    await isReadable();
    await page.getByLabel('Token').fill(token);
    await page.keyboard.press('Enter');
    await shows('#streams tbody', 'payments');
    await page.reload();
    await shows('#streams tbody', 'payments');
    await page.getByRole('button', { name: 'Forget the token' }).click();
    await page.getByLabel('Token').waitFor();
  });
});
