/**
 * Proves that the simulator can find bugs. Every known bug must still match the source and must be found. The search starts at the
 * seed that found the bug last, and continues with the following seeds, because a change of the product can move it.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import '../support/suite/late-optimizer.js';
import { FOUND_AT } from './mutants/found-at.js';
import { hunt } from './mutants/hunt.js';
import { MUTANTS } from './mutants/index.js';
import { mutate } from './mutants/mutant.js';
import { switchesFor, type Switches } from './mutants/switches.js';
import { Simulator } from './runner.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));

describe('mutants', () => {
  it('are at least twelve, with unique names', () => {
    expect(MUTANTS.length).toBeGreaterThanOrEqual(12);
    const names = new Set(MUTANTS.map(({ name }) => name));
    expect(names.size).toBe(MUTANTS.length);
    expect(Object.keys(FOUND_AT).filter((name) => !names.has(name))).toEqual([]);
  });

  it.each(MUTANTS)('$name fits the source', ({ edits }) => {
    for (const edit of edits) {
      const source = readFileSync(ROOT + edit.file, 'utf8');
      expect(mutate(source, edit)).not.toBe(source);
    }
  });
});

describe('the mutant', () => {
  let switches: Switches;
  let simulator: Simulator;

  beforeAll(async () => {
    switches = await switchesFor(MUTANTS);
    simulator = await Simulator.open(switches.sources);
  });

  afterAll(() => simulator.close());

  // One thread for each mutant. Nearly all of them need only one world.
  it.concurrent.each(
    MUTANTS.flatMap((mutant) => {
      const from = FOUND_AT[mutant.name];
      return from === undefined ? [] : [{ name: mutant.name, mutant, from }];
    }),
  )('$name is found from seed $from on', async ({ mutant, from }) => {
    const shared = switches.mutants.has(mutant) ? simulator : undefined;
    expect(await hunt(mutant, { from, threads: 1, shared })).toBeDefined();
  });

  // Otherwise a faulty switch, or what a failed world left in its thread, could pass for a mutant.
  it('leaves nothing behind when it is switched off', async () => {
    const violations: unknown[] = [];
    await simulator.run([1], { ended: ({ violation }) => violations.push(violation) > 0 });
    expect(violations).toEqual([undefined]);
  });
});
