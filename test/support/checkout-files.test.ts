import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { checkoutFiles } from './checkout-files.js';

it('lists our files, and none that a file manager, an editor or a command has left', () => {
  const folder = mkdtempSync(join(tmpdir(), 'sexton-checkout-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const ours = ['.nvmrc', 'a.ts', 'backup/token.ts', 'coverage', 'data/catalog'];
  const stray = [
    'backup/.DS_Store',
    '._a.ts',
    '.a.ts.swp',
    'a.ts~',
    '#a.ts#',
    'a.backup',
    '__pycache__/a.pyc',
  ];
  for (const file of [...ours, ...stray]) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), '');
  }
  // Emacs locks a file with a link that leads nowhere.
  symlinkSync('alice@host.1', join(folder, '.#a.ts'));
  expect(checkoutFiles(folder)).toEqual(ours);
});
