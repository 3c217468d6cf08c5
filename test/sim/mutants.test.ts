/** Every known bug must still match the source. `npm run test:mutants` shows that the simulators find them. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { SCAN_MUTANTS } from '../unit/addons/reports/scan/mutants.js';
import { CHECK_MUTANTS } from './live/mutants.js';
import { MUTANTS } from './mutants/index.js';
import { mutate } from './mutants/mutant.js';
import { NEEDS, seedsFor } from './mutants/needs.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const ALL = [...MUTANTS, ...CHECK_MUTANTS, ...SCAN_MUTANTS];

describe('mutants', () => {
  it('are at least twelve, with unique names', () => {
    expect(MUTANTS.length).toBeGreaterThanOrEqual(12);
    const names = new Set(ALL.map(({ name }) => name));
    expect(names.size).toBe(ALL.length);
    expect(Object.keys(NEEDS).filter((name) => !names.has(name))).toEqual([]);
  });

  it('need only what some plan has', () => {
    for (const name of Object.keys(NEEDS)) expect([...seedsFor(name, 1, 1)]).toHaveLength(1);
  });

  it.each(ALL)('$name fits the source', ({ edits }) => {
    for (const edit of edits) {
      const source = readFileSync(ROOT + edit.file, 'utf8');
      expect(mutate(source, edit)).not.toBe(source);
    }
  });
});
