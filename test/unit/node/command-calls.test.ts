/** What a node proposes before it has applied the feature level that the other members have. */
import { expect, it } from 'vitest';
import { decodeCommand } from '../../../src/catalog/codec.js';
import type { Command } from '../../../src/catalog/types.js';
import { resolveNodeOptions } from '../../../src/node/api/options.js';
import { CommandCalls, type RunningCatalog } from '../../../src/node/calls/command-calls.js';

it('keeps the principal of a delete, so that it cannot approve its own delete', async () => {
  const proposed: Command[] = [];
  const behind = {
    driver: {},
    featureLevels: { mayUse: () => false },
    catalogReads: { current: { get: () => undefined } },
    proposals: {
      submit: ({ commandBytes }: { commandBytes: Uint8Array }) => {
        proposed.push(decodeCommand(commandBytes));
        return Promise.resolve({ result: { ok: true }, index: 1 });
      },
    },
  } as unknown as RunningCatalog;
  const calls = new CommandCalls({
    options: resolveNodeOptions({
      clusterId: 'logs',
      memberId: 1,
      address: 'n1:7401',
      initialMembers: [{ id: 1, address: 'n1:7401', directoryId: undefined }],
    }),
    metrics: { proposal: () => undefined },
    running: () => behind,
  });
  await calls.propose(
    {
      kind: 'markDeleted',
      tenant: '',
      name: 'web',
      incarnation: 1,
      gracePeriodMs: 0,
      ifRevision: undefined,
      allowMissing: false,
      by: 'alice',
    },
    { requestId: undefined, deadlineMs: 5_000, signal: new AbortController().signal },
  );
  expect(proposed).toMatchObject([{ kind: 'markDeleted', by: 'alice' }]);
});
