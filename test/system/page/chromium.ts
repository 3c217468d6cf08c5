/** Finds Chromium. SEXTON_TEST_CHROMIUM names the program. */
import { existsSync } from 'node:fs';

export const CHROMIUM = [
  process.env['SEXTON_TEST_CHROMIUM'],
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
].find((path) => path !== undefined && existsSync(path));
