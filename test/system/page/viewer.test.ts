/** The page follows the token of its viewer. Needs Chromium. */
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { PageCluster } from '../../support/page-cluster.js';
import { hold } from '../../unit/service/catalog/support/memory-catalog.js';
import { securedCluster } from '../../unit/service/server/secured-cluster.js';
import { CHROMIUM, launchChromium } from './chromium.js';
import { Tab } from './tab.js';

describe.runIf(CHROMIUM !== undefined)('a viewer with a token', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchChromium();
  });
  afterAll(() => browser.close());

  /** The viewer may see `web` and `payments`. */
  async function open(fragment = '') {
    const { security, bearer, change } = await securedCluster({
      eve: { role: 'reader', namePrefixes: ['web', 'pay'] },
    });
    const cluster = await PageCluster.start(security.authenticator);
    onTestFinished(() => cluster.close());
    for (const node of cluster.nodes) node.raiseFeatureLevel();
    for (const name of ['web', 'payments', 'search']) cluster.create(name);
    cluster.apply(hold('payments', { reason: 'fraud case' }));
    const token = String(bearer('eve').get('authorization')[0]).replace('Bearer ', '');
    return { tab: await Tab.open(browser, cluster.url + fragment), token, change };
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

  it("sees no counts of the whole cluster on the list's buttons", async () => {
    const { tab, token } = await open();
    await tab.signIn(token);
    await tab.shows('.top', 'member 1 leads');
    expect(await tab.text('[aria-label=State]')).not.toMatch(/\d/);
  });
});
