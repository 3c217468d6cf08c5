/** The agreement with the nodes holds with all its rules, and breaks without each of them. */
import { expect, it } from 'vitest';
import { agreement, AGREEMENT_RULES, type AgreementRule } from './agreement.js';
import { counterexampleFile, stepLines } from './counterexample.js';
import { search } from './search.js';

const STATES_MAX = 100_000;

it('with every rule: no new event is destroyed, no node keeps the old stream, and there is no dead end', () => {
  const result = search(agreement(), STATES_MAX);
  expect(result).toMatchObject({ counterexample: undefined, dead: undefined });
  for (const action of ['lateDelete', 'purgeAgain', 'reportOccupied', 'openSession', 'createStream'])
    expect(result.actions).toContain(action);
});

it.each(Object.keys(AGREEMENT_RULES) as AgreementRule[])('without %s: a counterexample', async (off) => {
  const { counterexample, dead = [] } = search(agreement(off), STATES_MAX);
  const { broken, steps } = counterexample ?? { broken: 'the purge can never end', steps: dead };
  expect(steps).not.toEqual([]);
  const lines = [
    `without  ${off}: ${AGREEMENT_RULES[off]}`,
    `broken   ${broken}`,
    '',
    '     the stream is PURGING and drained, its objects are in the folder, and no node has it in memory',
    ...stepLines(steps),
    '',
  ];
  await expect(lines.join('\n')).toMatchFileSnapshot(counterexampleFile(`agreement/${off}`));
});
