/** The events of the log: listed for operators as they are, used, and checked by the compiler. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { LOG_EVENTS } from '../../../src/shared/log-events.js';
import { silentLogger } from '../../../src/shared/logger.js';
import { checkoutFiles } from '../../support/checkout-files.js';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));

describe('the events of the log', () => {
  it('are those of the table in docs/reference/log-events.md, with the same meaning', () => {
    const page = readFileSync(join(ROOT, 'docs/reference/log-events.md'), 'utf8');
    const rows = [...page.matchAll(/^\| `([a-z_]+\.[a-z_]+)` *\| (.*?) *\|$/gm)];
    expect(rows.map(([, event, meaning]) => [event, meaning])).toEqual(Object.entries(LOG_EVENTS));
  });

  it('are all written somewhere', () => {
    const text = checkoutFiles(join(ROOT, 'src'))
      .filter((file) => file.endsWith('.ts') && !file.endsWith('log-events.ts'))
      .map((file) => readFileSync(join(ROOT, 'src', file), 'utf8'))
      .join('\n');
    // The watched files put the name together from what they watch.
    const isWritten = (event: string): boolean =>
      text.includes(`event: '${event}'`) ||
      (/^(certificate|access|secret)\./.test(event) &&
        text.includes(`event: \`\${subject}.${event.split('.')[1]}\``));
    expect(Object.keys(LOG_EVENTS).filter((event) => !isWritten(event))).toEqual([]);
  });

  // oxlint-disable-next-line vitest/expect-expect -- The compiler checks it.
  it('cannot be misspelt', () => {
    // @ts-expect-error: not in the list
    silentLogger.info({ event: 'purge.bloked' }, 'purge blocked');
  });
});
