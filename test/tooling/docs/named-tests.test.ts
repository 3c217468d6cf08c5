/** The purger's page names a test for each window in which Parseable leaves objects behind. Every named test must exist under that title. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { checkoutFiles } from '../../support/checkout-files.js';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const TEST_FILES = checkoutFiles(`${ROOT}test`).filter((file) => file.endsWith('.test.ts'));

/** `file.test.ts` and the titles in quotes that follow it, of one line of a table. */
function claims(line: string): { readonly file: string; readonly titles: readonly string[] }[] {
  const [, ...parts] = line.split(/`(?=[\w/.-]+\.test\.ts`)/);
  return parts.map((part) => {
    const at = part.indexOf('`');
    const titles = [...part.slice(at).matchAll(/"([^"]+)"/g)].map(([, title]) => title ?? '');
    return { file: part.slice(0, at), titles };
  });
}

describe('docs/internals/purge.md', () => {
  const lines = readFileSync(`${ROOT}docs/internals/purge.md`, 'utf8').split('\n');
  const all = lines.filter((line) => line.startsWith('|')).flatMap(claims);

  it('names a test for every window', () => {
    const start = lines.indexOf('## How Parseable alone leaves objects behind');
    const rows = lines.slice(start).filter((line) => line.startsWith('| ') && !line.endsWith('| test |'));
    expect(rows).not.toEqual([]);
    expect(rows.filter((row) => claims(row).length === 0)).toEqual([]);
  });

  it.each([...new Map(all.map((claim) => [JSON.stringify(claim), claim])).values()])(
    'names an existing test: $file $titles',
    ({ file, titles }) => {
      const found = TEST_FILES.filter((path) => `test/${path}` === file || path.endsWith(`/${file}`));
      expect(found.length).toBeGreaterThan(0);
      const sources = found.map((path) => readFileSync(`${ROOT}test/${path}`, 'utf8'));
      for (const title of titles)
        expect(
          sources.some((source) => source.includes(title)),
          title,
        ).toBe(true);
    },
  );
});
