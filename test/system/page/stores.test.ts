/**
 * The status page and the command line of the built program say the same, over real stores. Needs Chromium. One test needs `minio`
 * on the PATH, and one needs SEXTON_TEST_PARSEABLE=/path/to/parseable.
 */
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CHROMIUM, launchChromium } from './chromium.js';
import { Deployment } from './deployment.js';
import { Tab } from './tab.js';

const { PATH = '', SEXTON_TEST_PARSEABLE: PARSEABLE = '' } = process.env;
const HAS_MINIO = PATH.split(delimiter).some((directory) => existsSync(join(directory, 'minio')));
const KIB = 'x'.repeat(1024);
/** Parseable uploads once a minute. */
const UPLOAD = { timeout: 180_000, interval: 1_000 };

describe.runIf(CHROMIUM !== undefined)('the page of a real member', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchChromium();
  });
  afterAll(() => browser.close());

  async function fill({ storeDirectory }: Deployment, folder: string, count: number, time = new Date()) {
    for (let at = 0; at < count; at++) {
      const path = join(storeDirectory, folder, `${at}.log`);
      await mkdir(dirname(path), { recursive: true });
      await writeFile(path, KIB);
      await utimes(path, time, time);
    }
  }

  it('says how many folders were not counted', async () => {
    const deployment = await Deployment.create();
    const tab = await Tab.open(browser, await deployment.serve());
    await deployment.sexton('stream create web --prefix web/');
    await fill(deployment, 'web', 20);
    expect(await deployment.sexton('usage --scan')).not.toContain('not counted');
    await tab.shows('.figures', /^Stored20 KiB.*Needs attentionNothing/);

    for (const folder of ['orphan', 'exports']) await fill(deployment, folder, 5, new Date('2024-01-01'));
    expect(await deployment.sexton('usage --scan')).toMatch(/^not counted +2 folders .*'sexton audit'$/m);
    await tab.shows('.figures', /^StoredAt least 20 KiB.*Not counted: 2 folders .*sexton audit/);
    await tab.shows('#storage', /Not counted: 2 folders .*sexton audit/);
    await tab.isReadableOnEachScreen();
  });

  it('counts the files of a part of such a folder soon after its adoption', async () => {
    const deployment = await Deployment.create();
    const tab = await Tab.open(browser, await deployment.serve());
    await fill(deployment, 'app/77', 5, new Date('2024-01-01'));
    await deployment.sexton('usage --scan');
    await tab.shows('#storage', 'Not counted: 1 folder');
    await deployment.sexton('adopt app --prefix app/77/ --yes');
    await tab.shows('#storage', 'Live streams5.0 KiB, 5 objects');
    expect(await tab.text('main')).not.toContain('Not counted');
  });

  it('calls a purge blocked, with its cause, and names the one that is really next', async () => {
    const deployment = await Deployment.create();
    const tab = await Tab.open(browser, await deployment.serve());
    await deployment.sexton('stream create web');
    await fill(deployment, 'old', 3, new Date('2024-01-01'));
    await deployment.sexton('stream create old --prefix old/');
    await deployment.sexton('stream delete old --grace-period 0s --yes');
    await tab.shows('#streams tr', /^oldDeleted \(blocked\).*grace ended .* ago$/);
    await tab.shows('.purge', /^oldBlocked.*older.*next check/);
    expect(await tab.text('.purge')).not.toMatch(/metadata unclear|attempts/i);
    expect(await deployment.sexton('purge list old')).toMatch(/^why +(?!METADATA_UNCLEAR).*older/m);
    await tab.shows('.figures', /Destroyed nextold.*Its purge is blocked/);

    await deployment.sexton('stream delete web --grace-period 1h --yes');
    await tab.shows('.figures', /Destroyed nextweb It can be undeleted for another/);
    expect(await deployment.sexton('status')).toMatch(/^next purge +web, WAITING, due in/m);
    await tab.isReadableOnEachScreen();
  });

  it('says the same as `stream get` about an approval, a hold and a name that is taken', async () => {
    const deployment = await Deployment.create();
    const address = await deployment.serve();
    await deployment.sexton('policy set --max-purges-per-hour 0');
    await deployment.sexton('stream create web');
    await deployment.sexton('stream delete web --grace-period 1h --yes');
    const tab = await Tab.open(browser, `${address}#stream=web`);
    await tab.shows('.command', 'sexton purge approve web');
    const approve = await tab.page.locator('.command').last().innerText();
    expect(await deployment.sexton('stream get web')).toContain(approve);
    expect(await deployment.sexton(approve.replace('sexton ', ''))).toMatch(/^approved /m);

    await deployment.sexton('stream hold web --reason case');
    await tab.shows('#purge', 'The clock is stopped');
    await deployment.sexton('stream create web');
    const details = await deployment.sexton(`stream get web --incarnation ${approve.split(' ').at(-1)}`);
    expect(details).toMatch(/^purge after +not while held: the clock is stopped, and \d.* will remain/m);
    expect(details).toMatch(/^to undelete +first delete the new stream/m);
  });

  it.runIf(HAS_MINIO)('has totals that follow the streams, over S3 with versions and a sign-in', async () => {
    const deployment = await Deployment.create();
    const { bucket, url } = await deployment.startMinio();
    const token = await deployment.requireTokens();
    const tab = await Tab.open(browser, await deployment.serve(url));
    await tab.signIn(token);
    for (const name of ['web', 'large']) await deployment.sexton(`stream create ${name} --prefix ${name}/`);
    for (let at = 0; at < 5; at++) await bucket.put(`web/${at}.log`, KIB);
    for (let at = 0; at < 30; at++) await bucket.put(`large/${at % 20}.log`, KIB);
    await deployment.sexton('usage --scan');
    const all = /Live streams35 KiB, 35 objectsDeleted streamsnothingOld versions10 KiB, 10 objects/;
    await tab.shows('#storage', all);
    await tab.shows('#store', 'kept by the bucket');

    await deployment.sexton('stream delete large --grace-period 1h --yes');
    await tab.shows('#storage', /Live streams5.0 KiB, 5 objects.*Deleted streams30 KiB, 30 objects/);
    await tab.shows('.figures', /^Stored35 KiB/);
    expect(await deployment.sexton('usage')).toMatch(
      /live streams +5 objects.*\ndeleted streams +30 objects/,
    );
    await tab.isReadableOnEachScreen();

    await tab.page.locator('#purges').getByRole('link').click();
    const undo = await tab.text('.command');
    expect(await deployment.sexton('stream get large')).toContain(undo);
    await tab.isReadableOnEachScreen();
    await deployment.sexton(undo.replace('sexton ', ''));
    await tab.page.goBack();
    await tab.shows('#storage', all);

    await deployment.sexton('stream delete large --grace-period 0s --yes --wait');
    await tab.shows('#receipts', /largealice30 objects/);
    await tab.shows('#storage', /Live streams5.0 KiB, 5 objectsDeleted streamsnothingGrowth/);
    await tab.shows('.figures', /^Stored5.0 KiB/);
    expect(await deployment.sexton('usage')).toMatch(/live streams +5 objects, 5.0 KiB\nresidue/);
  });

  it.runIf(PARSEABLE !== '')('leads from a damaged stream of Parseable to its alarm', async () => {
    const deployment = await Deployment.create();
    const parseable = await deployment.startParseable(PARSEABLE);
    const names = ['web', 'payments'];
    for (const name of names) expect(await parseable.ingest(name, [{ number: 1 }])).toBe(200);
    const url = await deployment.serve();
    const folder = (name: string): string => join(deployment.storeDirectory, name);
    const snapshot = (name: string) => readFile(join(folder(name), '.stream/.stream.json'), 'utf8');
    for (const name of names) await expect.poll(() => snapshot(name), UPLOAD).toContain('manifest.json');
    await deployment.sexton('adopt --all --yes');
    await deployment.sexton('usage --scan');
    const tab = await Tab.open(browser, url);
    await tab.shows('.figures', 'Needs attentionNothing');

    const files = await readdir(folder('web'), { recursive: true });
    await rm(
      join(
        folder('web'),
        files.find((file) => file.endsWith('.parquet'))!,
      ),
    );
    expect(await deployment.sexton('usage --scan')).toMatch(/^damage +in 1 stream/m);
    await tab.shows('.figures', /Needs attention1 alarm 1 stream is damaged/);
    await tab.shows('#streams tr', /^web damaged/);
    await tab.isReadableOnEachScreen();
    await tab.page.locator('#storage').getByRole('link', { name: 'web' }).click();
    await tab.shows('.finding.damage', 'Damage: missing file');
    await tab.isReadableOnEachScreen();
    await tab.page.getByRole('link', { name: 'See the alarm' }).click();
    await tab.shows('#alarms:focus', /web: missing data/);
  });
});
