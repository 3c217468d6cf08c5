import { expect, it } from 'vitest';
import { BucketComparison } from '../../../../../src/service/node/monitoring/bucket-comparison.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { VirtualClock } from '../../../../support/clocks.js';

it.each([
  ['remains a problem while that member is heard', [], 'no answer'],
  ['is no problem once that member has gone silent', [3], undefined],
  ['remains a problem while no member is heard', [2, 3], 'no answer'],
])("a failed look for a member's token %s", async (_, silent: number[], problem) => {
  const clock = new VirtualClock();
  let hasFailed = false;
  const comparison = new BucketComparison({
    processEpoch: 1,
    tokens: {
      write: async () => ({ isRetained: false }),
      async has(token) {
        if (token === '2-1') return true;
        hasFailed = true;
        throw new Error('no answer');
      },
    },
    clock,
    logger: silentLogger,
    members: () => [1, 2, 3],
    isSilent: (member) => hasFailed && silent.includes(member),
    changed: () => undefined,
    fatal: (error) => expect.unreachable(String(error)),
  });
  for (const id of [2, 3])
    comparison.receive(id, { process: `${id}`, receiverProcess: '1', token: `${id}-1`, finding: 'found' });
  for (let seconds = 0; seconds < 100; seconds++) {
    comparison.tick();
    await clock.advance(1_000);
  }
  expect(hasFailed).toBe(true);
  expect(comparison.problem).toBe(problem);
});

it('takes a token for missing only after a look that began late enough', async () => {
  const clock = new VirtualClock();
  let looks = 0;
  const comparison = new BucketComparison({
    processEpoch: 1,
    tokens: {
      write: async () => ({ isRetained: false }),
      async has() {
        // The process is frozen while the second answer is on its way.
        if (++looks === 2) clock.advanceSync(60_000);
        return false;
      },
    },
    clock,
    logger: silentLogger,
    members: () => [1, 2],
    isSilent: () => false,
    changed: () => undefined,
    fatal: (error) => expect.unreachable(String(error)),
  });
  comparison.receive(2, { process: '2', receiverProcess: '1', token: '2-1', finding: 'found' });
  const relationAfter = async (count: number) => {
    for (let ticks = 0; ticks < 100 && looks < count; ticks++) {
      comparison.tick();
      await clock.advance(100);
    }
    return comparison.relationTo(2);
  };
  expect([await relationAfter(2), await relationAfter(3)]).toEqual(['doubted', 'other']);
});
