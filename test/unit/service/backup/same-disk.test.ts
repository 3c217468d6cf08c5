import { expect, it } from 'vitest';
import { compareUntilApart } from '../../../../src/service/backup/same-disk.js';
import { VirtualClock } from '../../../support/clocks.js';

it('notices a volume that is mounted after the start, and then leaves it alone', async () => {
  const clock = new VirtualClock();
  const answers: boolean[] = [];
  const comparing = compareUntilApart(
    () => Promise.resolve(answers.length < 2),
    (isSame) => answers.push(isSame),
    clock,
    new AbortController().signal,
  );
  await clock.advance(60_000);
  await comparing;
  expect(answers).toEqual([true, true, false]);
});
