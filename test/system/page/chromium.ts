/** Finds and starts Chromium. SEXTON_TEST_CHROMIUM names the program. */
import { existsSync } from 'node:fs';
import { type Browser, chromium } from 'playwright-core';
import { assertDefined } from '../../../src/shared/assert.js';

export const CHROMIUM = [
  process.env['SEXTON_TEST_CHROMIUM'],
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
].find((path) => path !== undefined && existsSync(path));

/** The browser must not call its maker's servers. */
const OFFLINE = [
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--disable-quic',
  '--no-first-run',
];

export function launchChromium(...args: readonly string[]): Promise<Browser> {
  const executablePath = assertDefined(CHROMIUM, 'no Chromium: set SEXTON_TEST_CHROMIUM to its path');
  return chromium.launch({ executablePath, args: [...OFFLINE, ...args] });
}
