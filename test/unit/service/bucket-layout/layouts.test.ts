/** The choice of a layout, and that nothing bypasses the interface. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { layoutOf } from '../../../../src/service/bucket-layout/layouts.js';
import { checkoutFiles } from '../../../support/checkout-files.js';

it.each([
  ['', 'web', 'web/', 'parseable'],
  ['acme', 'Größe', 'acme/Gr%C3%B6%C3%9Fe/', 'parseable'],
  ['', 'adopted-under-another-name', 'web/', 'parseable'],
  ['acme', '12', 'acme/12/', 'parseable'],
  ['', 'acme', 'acme/12/', 'per-life'],
  ['acme', 'web', 'acme/web/12/', 'per-life'],
  ['', 'web', 'some/where/else/', 'per-life'],
])('tenant "%s", stream %s at %s has the layout %s', (tenant, name, prefix, expected) => {
  expect(layoutOf({ tenant, name, prefix }).name).toBe(expected);
});

it.each(['audit', 'purge', 'server'])("the code in %s/ spells none of Parseable's names", (folder) => {
  const root = new URL(`../../../../src/service/${folder}/`, import.meta.url);
  const names =
    /bucket-layout\/parseable|['"`/]\.(?:stream|parseable|tombstones)\b|date=|manifest\.json|['"]pstats/;
  const code = (file: string) =>
    readFileSync(new URL(file, root), 'utf8').replaceAll(/\/\*[^]*?\*\/|\/\/ .*/g, '');
  const files = checkoutFiles(fileURLToPath(root)).filter((file) => file.endsWith('.ts'));
  expect(files.length).toBeGreaterThan(10);
  expect(files.filter((file) => names.test(code(file)))).toEqual([]);
});
