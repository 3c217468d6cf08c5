/**
 * Proves that the simulator can find bugs. Every known bug must still match the source and must be found. The search starts at the
 * seed that found the bug last, and continues with the following seeds, because a change of the product can move it.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import '../support/suite/late-optimizer.js';
import { mutate } from './build.js';
import { FOUND_AT } from './mutants/found-at.js';
import { hunt } from './mutants/hunt.js';
import { MUTANTS } from './mutants/index.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

describe('mutants', () => {
  it('are at least twelve, with unique names', () => {
    expect(MUTANTS.length).toBeGreaterThanOrEqual(12);
    const names = new Set(MUTANTS.map(({ name }) => name));
    expect(names.size).toBe(MUTANTS.length);
    expect(Object.keys(FOUND_AT).filter((name) => !names.has(name))).toEqual([]);
  });

  it('are all in the table of README.md', () => {
    const table = readFileSync(`${ROOT}test/sim/README.md`, 'utf8');
    expect(MUTANTS.filter(({ name }) => !table.includes(`| \`${name}\``)).map(({ name }) => name)).toEqual(
      [],
    );
  });

  it.each(MUTANTS)('$name fits the source', ({ edits }) => {
    for (const edit of edits) {
      const source = readFileSync(ROOT + edit.file, 'utf8');
      expect(mutate(source, edit)).not.toBe(source);
    }
  });

  // One thread for each mutant. Nearly all of them need only one world.
  it.concurrent.each(
    MUTANTS.flatMap((mutant) => {
      const from = FOUND_AT[mutant.name];
      return from === undefined ? [] : [{ name: mutant.name, mutant, from }];
    }),
  )('$name is found from seed $from on', async ({ mutant, from }) => {
    expect(await hunt(mutant, { from, threads: 1 })).toBeDefined();
  });
});
