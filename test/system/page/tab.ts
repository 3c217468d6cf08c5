/** One tab with the status page. SEXTON_TEST_SCREENSHOTS names a directory for a picture of each state that is checked. */
import { join } from 'node:path';
import { type AxeResults, source as axe } from 'axe-core';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';

const WAIT_MS = 60_000;
const DESKTOP = { width: 1280, height: 800 };
const SMALL_PHONE = { width: 320, height: 640 };
const OVERFULL_CELLS = `[...document.querySelectorAll('td')]
  .filter((cell) => cell.scrollWidth > cell.clientWidth + 1)
  .map((cell) => cell.innerText)`;
/** The flags that a line break divides. */
const BROKEN_FLAGS = `{
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const flags = [];
  while (texts.nextNode())
    for (const { 0: flag, index } of texts.currentNode.data.matchAll(/--[a-z-]+/g)) {
      const range = new Range();
      range.setStart(texts.currentNode, index);
      range.setEnd(texts.currentNode, index + flag.length);
      if (range.getClientRects().length > 1) flags.push(flag);
    }
  flags;
}`;

export class Tab {
  readonly page: Page;
  readonly #errors: string[] = [];
  #pictures = 0;

  private constructor(page: Page) {
    this.page = page;
    page.setDefaultTimeout(WAIT_MS);
    page.on('pageerror', (error) => this.#errors.push(String(error)));
    page.on('console', (message) => {
      // A refused request is an error to the console, and an answer to the page.
      const isRefusal = message.text().startsWith('Failed to load resource');
      if (message.type() === 'error' && !isRefusal) this.#errors.push(message.text());
    });
  }

  /** It closes with the test. Only the tabs of one context share their connections. */
  static async open(browser: Browser | BrowserContext, url: string, dark = false): Promise<Tab> {
    const tab = new Tab(await browser.newPage());
    onTestFinished(() => tab.page.close());
    await tab.page.emulateMedia({ colorScheme: dark ? 'dark' : 'light' });
    await tab.page.goto(url);
    return tab;
  }

  text(selector: string): Promise<string> {
    return this.page.locator(selector).first().innerText();
  }

  /** Waits for the text. A failure says what the page shows instead. */
  async shows(selector: string, what: string | RegExp): Promise<void> {
    const parts = this.page.locator(selector);
    try {
      await parts.filter({ hasText: what }).first().waitFor();
    } catch (cause) {
      const shown = (await parts.allTextContents()).join('\n');
      throw new Error(`${selector} lacks ${String(what)}: ${shown}\n${this.#errors.join('\n')}`, { cause });
    }
  }

  async signIn(token: string): Promise<void> {
    await this.page.getByLabel('Token').fill(token);
    await this.page.keyboard.press('Enter');
  }

  /** Contrast, labels, roles and structure, as axe-core finds them. */
  async isReadable(): Promise<void> {
    await this.#saveScreenshot();
    await this.page.evaluate(axe);
    const { violations, passes } = await this.page.evaluate<AxeResults>('axe.run()');
    expect(passes.length).toBeGreaterThan(15);
    const found = violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(' ')}`);
    expect(found).toEqual([]);
    expect(this.#errors).toEqual([]);
    expect(await this.text('body')).not.toMatch(/\b(undefined|null|NaN)\b/);
  }

  /** Ends with the size of a desktop. */
  async isReadableOnEachScreen(): Promise<void> {
    for (const size of [SMALL_PHONE, DESKTOP]) {
      await this.page.setViewportSize(size);
      await this.isReadable();
      expect(await this.page.evaluate('document.documentElement.scrollWidth')).toBe(size.width);
      expect(await this.page.evaluate(OVERFULL_CELLS)).toEqual([]);
      expect(await this.page.evaluate(BROKEN_FLAGS)).toEqual([]);
    }
  }

  async #saveScreenshot(): Promise<void> {
    const directory = process.env['SEXTON_TEST_SCREENSHOTS'];
    if (directory === undefined) return;
    const name = expect.getState().currentTestName!.replaceAll(/\W+/g, '-');
    await this.page.screenshot({ path: join(directory, `${name}-${++this.#pictures}.png`), fullPage: true });
  }
}
