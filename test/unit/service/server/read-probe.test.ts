import { expect, it } from 'vitest';
import { ReadProbe } from '../../../../src/service/server/process/read-probe.js';
import { VirtualClock } from '../../../support/clocks.js';

it('is not ready until the node is linked with every running member', async () => {
  const unlinked = [3];
  const cluster = {
    linearizableRead: () => Promise.resolve({ readIndex: 1 }),
    unlinkedMembers: () => unlinked,
  };
  const probe = new ReadProbe({ cluster, clock: new VirtualClock(), timeoutMs: 1_000 });
  expect(await probe.check()).toEqual({
    ready: false,
    cause: 'this member is still connecting with member 3',
  });
  unlinked.pop();
  expect(await probe.check()).toEqual({ ready: true });
});
