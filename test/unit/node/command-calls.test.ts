/** What a node proposes before it has applied the feature level that the other members have. */
import { expect, it } from 'vitest';
import { decodeCommand } from '../../../src/catalog/codec.js';
import { levelOf } from '../../../src/catalog/features.js';
import type { Command } from '../../../src/catalog/types.js';
import { resolveNodeOptions } from '../../../src/node/api/options.js';
import { CommandCalls, type RunningCatalog } from '../../../src/node/calls/command-calls.js';
import { FakeReplica } from '../../support/fake-node/replica.js';
import { create, markDeleted } from '../catalog/support/memory-catalog.js';

const OPTIONS = { requestId: undefined, deadlineMs: 5_000, signal: new AbortController().signal };

function callsOn(running: RunningCatalog): CommandCalls {
  return new CommandCalls({
    options: resolveNodeOptions({
      clusterId: 'logs',
      memberId: 1,
      address: 'n1:7401',
      initialMembers: [{ id: 1, address: 'n1:7401', directoryId: undefined }],
    }),
    metrics: { proposal: () => undefined },
    running: () => running,
  });
}

it('keeps the principal of a delete, so that it cannot approve its own delete', async () => {
  const proposed: Command[] = [];
  const behind = {
    driver: {},
    catalogReads: { current: { get: () => undefined } },
    proposals: {
      submit: ({ commandBytes }: { commandBytes: Uint8Array }) => {
        proposed.push(decodeCommand(commandBytes));
        return Promise.resolve({ result: { ok: true }, index: 1 });
      },
    },
  } as unknown as RunningCatalog;
  const calls = callsOn(behind);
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
    OPTIONS,
  );
  expect(proposed).toMatchObject([{ kind: 'markDeleted', by: 'alice' }]);
});

/** A member with the stream `web`, beside one whose default grace period is 5 s. */
function member(): CommandCalls {
  const replica = new FakeReplica();
  replica.apply({ kind: 'raiseFeatureLevel', level: levelOf('severalHolds') - 1, programVersion: '0.0.0' });
  replica.apply(create('web'));
  return callsOn({
    driver: {},
    catalogReads: replica.reads,
    clusterClock: replica.clock,
    reads: { read: () => Promise.resolve() },
    reports: { longestDefaultGraceMs: 5_000 },
    proposals: {
      submit: ({ commandBytes }: { commandBytes: Uint8Array }) =>
        Promise.resolve({ result: { ok: true, ...replica.apply(decodeCommand(commandBytes)) } }),
    },
  } as unknown as RunningCatalog);
}

it('refuses a second hold, and a release with a reason, below their level', async () => {
  const calls = member();
  const first = { kind: 'holdStream', tenant: '', name: 'web', incarnation: undefined, reason: 'A' } as const;
  const refusal = { reason: 'FEATURE_NOT_ENABLED' };
  await calls.propose(first, OPTIONS);
  await expect(calls.propose({ ...first, reason: 'B' }, OPTIONS)).rejects.toMatchObject(refusal);
  await expect(calls.validate({ ...first, reason: 'B' }, OPTIONS)).rejects.toMatchObject(refusal);
  await expect(calls.propose({ ...first, kind: 'releaseHold' }, OPTIONS)).rejects.toMatchObject(refusal);
  expect((await calls.propose(first, OPTIONS)).stream?.hold?.reason).toBe('A');
});

it.each([
  [1_000, true, 5_000],
  [9_000, true, 9_000],
  [1_000, undefined, 1_000],
] as const)(
  'a grace period of %i ms (default: %s) lasts %i ms',
  async (gracePeriodMs, usesDefaultGrace, expectedMs) => {
    const calls = member();
    const command = markDeleted('web', { gracePeriodMs, usesDefaultGrace });
    for (const stream of [
      await calls.validate(command, OPTIONS),
      (await calls.propose(command, OPTIONS)).stream,
    ])
      expect(stream!.purgeAfterMs! - stream!.deleteTimeMs!).toBe(expectedMs);
  },
);
