/** With real storage, which keeps events in pages. The tests of the notices have the rules. */
import { expect, it, onTestFinished } from 'vitest';
import type { Command } from '../../../../../src/service/catalog/types.js';
import { DAY_MS } from '../../../../../src/shared/time-units.js';
import { NodeCluster } from '../../../../support/node-cluster.js';
import { create, markDeleted, RAISE_LEVEL, undelete } from '../../catalog/support/memory-catalog.js';

const CALL = { requestId: undefined, deadlineMs: 10_000, signal: new AbortController().signal };

it('reads deletes, decisions and reminders by revision and by time', async () => {
  const cluster = await NodeCluster.start(1);
  onTestFinished(() => cluster.stop());
  const leader = await cluster.leader();
  const apply = async (command: Command) => (await leader.streams.propose(command, CALL)).index;
  await apply(RAISE_LEVEL);
  for (const name of ['a', 'b']) await apply(create(name));
  const first = await apply(markDeleted('a', { gracePeriodMs: DAY_MS }));
  await apply(undelete('a'));
  await apply(markDeleted('b', { gracePeriodMs: DAY_MS }));

  await leader.recentChanges(async (changes) => {
    const read = (after: number, sinceMs: number) =>
      Array.fromAsync(changes.after(after, sinceMs), ({ kind, stream }) => `${kind} ${stream?.name}`);
    expect(await read(0, 1)).toEqual(['DELETE a', 'DELETE b', 'UNDELETE a']);
    expect(await read(first, 0)).toEqual(['DELETE b', 'UNDELETE a']);
    expect(await read(0, Infinity)).toEqual([]);
    expect(await Array.fromAsync(changes.reminders(0, 2 ** 50))).toMatchObject([{ stream: { name: 'b' } }]);
  });
});
