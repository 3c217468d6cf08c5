/** Which endpoints `health` and `doctor` expect to answer. */
import { Command } from 'commander';
import { expect, it } from 'vitest';
import { expectedEndpoints } from '../../../src/cli/cluster/default-endpoints.js';
import type { NodeStatus } from '../../../src/client/index.js';
import { SextonError } from '../../../src/shared/errors.js';

const ALL = ['a:1', 'b:1', 'c:1'];

it.each([
  ['only the node of a cluster of one', 'default', [1], ['a:1']],
  ['all defaults if a member is silent', 'default', [1, 2], ALL],
  ['all defaults if no member is known', 'default', [], ALL],
  ['all that a flag names', 'cli', [1], ALL],
  ['all that a variable names', 'env', [1], ALL],
])('expects %s', async (_, source, memberIds, expected) => {
  const status = { memberId: 1, members: memberIds.map((memberId) => ({ memberId })) };
  const nodeStatus = (endpoint: string): Promise<NodeStatus> =>
    endpoint === 'a:1'
      ? Promise.resolve(status as unknown as NodeStatus)
      : Promise.reject(new SextonError('UNREACHABLE', 'refused'));
  const command = new Command().setOptionValueWithSource('endpoints', ALL.join(','), source);
  expect(await expectedEndpoints({ endpoints: ALL, nodeStatus }, command, 1_000)).toEqual(expected);
});
