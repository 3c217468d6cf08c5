import { describe, expect, it } from 'vitest';
import { choose, groupsOf } from './plan.js';
import { EARLY_SWEEPS } from './settings.js';
import type { Scenario } from './stage.js';

function scenario(name: string, more: Partial<Scenario> = {}): Scenario {
  return {
    name,
    about: '',
    kind: 'distributed',
    turn: 'beside others',
    run: () => Promise.resolve(),
    ...more,
  };
}

describe('the plan of the scenarios beside a real Parseable', () => {
  it('chooses the named scenarios or all, and refuses an unknown name', () => {
    const all = [scenario('a'), scenario('b'), scenario('c')];
    expect(choose(all, '')).toEqual(all);
    expect(choose(all, 'c, a')).toEqual([all[0], all[2]]);
    expect(() => choose(all, 'a,d')).toThrow("names 'd'; there are a, b, c");
  });

  it('shares a deployment only among scenarios that allow it and need the same one', () => {
    const groups = groupsOf([
      scenario('a', { turn: 'alone' }),
      scenario('b'),
      scenario('c', { turn: 'alone' }),
      scenario('d', { kind: 'standalone' }),
      scenario('e', { settings: EARLY_SWEEPS }),
      scenario('f', { turn: 'first' }),
    ]);
    expect(groups.map(({ scenarios }) => scenarios.map(({ name }) => name).join())).toEqual([
      'a',
      'b,f',
      'c',
      'd',
      'e',
    ]);
  });
});
