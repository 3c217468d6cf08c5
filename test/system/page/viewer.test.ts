/** The page follows the token of its viewer. Needs Chromium. */
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { PageCluster } from '../../support/page-cluster.js';
import { create, hold, markDeleted, setPolicy } from '../../unit/service/catalog/support/memory-catalog.js';
import { securedCluster } from '../../unit/service/server/secured-cluster.js';
import { CHROMIUM, launchChromium } from './chromium.js';
import { blocked } from './states.js';
import { Tab } from './tab.js';

describe.runIf(CHROMIUM !== undefined)('a viewer with a token', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchChromium();
  });
  afterAll(() => browser.close());

  /** The viewer may see `web`, `payments` and `archive`. */
  async function open(fragment = '') {
    const { security, bearer, change } = await securedCluster({
      eve: { role: 'reader', namePrefixes: ['web', 'pay', 'archive'] },
    });
    const cluster = await PageCluster.start(security.authenticator);
    onTestFinished(() => cluster.close());
    for (const node of cluster.nodes) node.raiseFeatureLevel();
    for (const name of ['web', 'payments', 'search']) cluster.create(name);
    cluster.apply(hold('payments', { reason: 'fraud case' }));
    const token = String(bearer('eve').get('authorization')[0]).replace('Bearer ', '');
    return { tab: await Tab.open(browser, cluster.url + fragment), token, change, cluster };
  }

  it.each([
    ['', '#streams tbody', /^web/],
    ['#stream=payments', 'main', /This view cannot be read/],
  ])('loses at once what narrower limits hide: %j', async (fragment, part, afterwards) => {
    const { tab, token, change } = await open(fragment);
    await tab.signIn(token);
    await tab.shows('main', /payments.*fraud case/);
    await tab.shows('.state', 'Active (held)');
    await change({ eve: { role: 'reader', namePrefixes: ['web'] } });
    await tab.shows(part, afterwards);
    expect(await tab.text('main')).not.toMatch(/fraud case|\(held\)/);
  });

  it('loses everything when it forgets the token while the node is down', async () => {
    const { tab, token } = await open();
    await tab.signIn(token);
    await tab.shows('#streams tbody', 'payments');
    await tab.page.route('**/status/**', (route) => route.abort());
    await tab.page.getByRole('button', { name: 'Forget the token' }).click();
    expect(await tab.text('body')).not.toMatch(/payments|fraud case/);
    await tab.shows('.link', 'the node cannot be reached');
    await tab.page.unrouteAll();
    await tab.page.getByLabel('Token').waitFor();
  });

  it('reads that a token in curly quotes is not valid, also after a reload, and signs in', async () => {
    const { tab, token } = await open();
    await tab.signIn(`“${token}”`);
    await tab.shows('[role=alert]', 'This token is not valid');
    await tab.page.reload();
    await tab.shows('[role=alert]', 'This token is not valid');
    await tab.signIn(token);
    await tab.shows('#streams tbody', 'payments');
  });

  it('reads that the node is down instead of an earlier refusal, and is signed in when it is back', async () => {
    const { tab, token, cluster } = await open();
    await tab.signIn('wrong');
    await tab.shows('[role=alert]', /./);
    await cluster.stopPage();
    await tab.signIn(token);
    await tab.shows('.link', 'the node cannot be reached');
    await tab.isReadableOnEachScreen();
    await cluster.startPage();
    await tab.shows('#streams tbody', 'payments');
  });

  it('is not told that its blocked purge is next while a later one of its own may be missing', async () => {
    const { tab, token, cluster } = await open();
    blocked(cluster);
    await tab.signIn(token);
    await tab.shows('.figures', /Destroyed nextarchive It is the next of your streams.*blocked/);
    const { stream } = cluster.apply(markDeleted('search', { gracePeriodMs: 3_600_000 }));
    cluster.leader.cluster.nextPurge = { stream, streamCount: 3 };
    cluster.apply(markDeleted('web', { gracePeriodMs: 7_200_000 }));
    await tab.shows('.figures', /Destroyed nextweb It is the next of your streams/);

    cluster.apply(setPolicy({ purgesPerHourMax: 0 }));
    for (let at = 0; at < 70; at++) {
      cluster.apply(create(`old-${at}`, { tenant: 'other' }));
      cluster.apply(markDeleted(`old-${at}`, { tenant: 'other', gracePeriodMs: 60_000 }));
    }
    await tab.shows('#purges', /archiveBlocked.*Later purges are only in the list of streams/);
    expect(await tab.text('.figures')).toMatch(/Destroyed next\s+Not known/i);
    await tab.shows('#streams tr', /^webDeleted.*grace ends in/);
    await tab.isReadableOnEachScreen();
  });

  it("sees no counts of the whole cluster on the list's buttons", async () => {
    const { tab, token } = await open();
    await tab.signIn(token);
    await tab.shows('.top', 'member 1 leads');
    expect(await tab.text('[aria-label=State]')).not.toMatch(/\d/);
  });
});
