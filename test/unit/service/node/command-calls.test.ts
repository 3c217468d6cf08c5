/** What a member does to a command before it proposes it. */
import { expect, it } from 'vitest';
import { decodeCommand } from '../../../../src/service/catalog/codec.js';
import { FLOOR_LEVEL } from '../../../../src/service/catalog/features.js';
import { resolveNodeOptions } from '../../../../src/service/node/api/options.js';
import { CommandCalls, type RunningCatalog } from '../../../../src/service/node/calls/command-calls.js';
import { VirtualClock } from '../../../support/clocks.js';
import { FakeReplica } from '../../../support/fake-node/replica.js';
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

const RAISE_TO_FLOOR = { kind: 'raiseFeatureLevel', level: FLOOR_LEVEL, programVersion: '0.0.0' } as const;

/** A member with the stream `web`, beside one whose default grace period is 5 s. */
function member(replica = new FakeReplica(), level = FLOOR_LEVEL): CommandCalls {
  replica.apply({ ...RAISE_TO_FLOOR, level });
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

it('proposes nothing until the floor is applied, and then all fields', async () => {
  const clock = new VirtualClock();
  const replica = new FakeReplica({ clock });
  const answer = member(replica, FLOOR_LEVEL - 1).propose(markDeleted('web', { note: 'for bob' }), OPTIONS);
  const { index } = replica;
  await clock.advance(1_000);
  expect(replica.index).toBe(index);
  replica.apply(RAISE_TO_FLOOR);
  await clock.advance(100);
  expect((await answer).stream?.deleteNote).toBe('for bob');
});

it.each(['propose', 'validate'] as const)(
  '%s gives up in time if no leader commits the floor',
  async (call) => {
    const clock = new VirtualClock();
    const calls = member(new FakeReplica({ clock }), FLOOR_LEVEL - 1);
    const error = calls[call](markDeleted('web'), OPTIONS).catch((cause: unknown) => cause);
    await clock.advance(OPTIONS.deadlineMs);
    expect(await error).toMatchObject({ reason: 'NO_LEADER', advice: 'other-node' });
  },
);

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
