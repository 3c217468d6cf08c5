/** When a member accepts new features, and when the leader raises the level of the cluster. */
import { expect, it, onTestFinished } from 'vitest';
import {
  FLOOR_LEVEL,
  LEVEL_BEFORE_AGREEMENT,
  NEWEST_LEVEL,
} from '../../../../../src/service/catalog/features.js';
import type { RaiseFeatureLevel } from '../../../../../src/service/catalog/types.js';
import { FeatureLevels } from '../../../../../src/service/node/monitoring/feature-levels.js';
import { SextonError } from '../../../../../src/shared/errors.js';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { VirtualClock } from '../../../../support/clocks.js';
import { NodeCluster } from '../../../../support/node-cluster.js';
import { create, markDeleted, TestCatalog } from '../../catalog/support/memory-catalog.js';

const WINDOW_MS = 60_000;
/** Longer than a test may take. */
const NEVER_MS = 600_000;

function member({ firstStartLevel = undefined as number | undefined, catalog = new TestCatalog() } = {}) {
  const clock = new VirtualClock();
  const proposed: RaiseFeatureLevel[] = [];
  const now = { othersAccept: 0, isCurrent: true, isServing: true, hasMajority: true };
  const levels: FeatureLevels = new FeatureLevels({
    storage: { catalog: catalog.store },
    clock,
    logger: silentLogger,
    programVersion: '1.2.3',
    rollbackWindowMs: WINDOW_MS,
    firstStartLevel,
    lowestCurrentLevel: () => (now.isCurrent ? Math.min(levels.acceptedLevel, now.othersAccept) : 0),
    isServing: () => now.isServing,
    propose: async (command) => {
      proposed.push(command);
      await Promise.resolve();
      if (!now.hasMajority) throw new SextonError('NO_LEADER', 'no majority');
      catalog.apply(command);
    },
  });
  const tick = async (): Promise<number> => {
    for (let count = 0; count < 2; count++) {
      levels.tick();
      await new Promise(setImmediate);
    }
    return levels.level;
  };
  return { levels, clock, now, proposed, catalog, tick };
}

it.each([undefined, NEWEST_LEVEL - 1])(
  'accepts only the floor during its window, after a first start at level %s',
  (firstStartLevel) => {
    const { levels, clock } = member({ firstStartLevel });
    clock.advanceSync(WINDOW_MS - 1);
    expect(levels.acceptedLevel).toBe(FLOOR_LEVEL);
    clock.advanceSync(1);
    expect(levels.acceptedLevel).toBe(NEWEST_LEVEL);
  },
);

it('raises the level when it leads and every member has accepted it, and then keeps it through restarts', async () => {
  const { clock, now, proposed, catalog, tick } = member();
  clock.advanceSync(WINDOW_MS);
  now.othersAccept = LEVEL_BEFORE_AGREEMENT;
  expect(await tick()).toBe(LEVEL_BEFORE_AGREEMENT);
  now.othersAccept = NEWEST_LEVEL;
  now.isCurrent = false;
  expect(await tick()).toBe(LEVEL_BEFORE_AGREEMENT);
  now.isCurrent = true;
  now.isServing = false;
  expect(await tick()).toBe(LEVEL_BEFORE_AGREEMENT);
  expect(proposed).toEqual([]);
  now.isServing = true;
  now.hasMajority = false;
  expect(await tick()).toBe(LEVEL_BEFORE_AGREEMENT);
  now.hasMajority = true;
  expect(await tick()).toBe(NEWEST_LEVEL);
  expect(proposed.at(-1)).toEqual({
    kind: 'raiseFeatureLevel',
    level: NEWEST_LEVEL,
    programVersion: '1.2.3',
  });
  const again = member({ catalog });
  expect([again.levels.level, again.levels.acceptedLevel]).toEqual([NEWEST_LEVEL, NEWEST_LEVEL]);
});

it('needs no window in a cluster that this program has created', () => {
  expect(member({ firstStartLevel: NEWEST_LEVEL }).levels.acceptedLevel).toBe(NEWEST_LEVEL);
});

it('commits the floor before the first call of a new cluster is applied', async () => {
  // Without a tick, only the start of the leader can raise the level.
  const cluster = await NodeCluster.start(1, { tickMs: NEVER_MS });
  onTestFinished(() => cluster.stop());
  const leader = cluster.node(1);
  // cluster.leader() would wait until the status shows the level, which takes a tick.
  await cluster.until(() => leader.cluster.leaderView().catch(() => undefined));
  const call = { requestId: undefined, deadlineMs: 10_000, signal: new AbortController().signal };
  await leader.streams.propose(create('web'), call);
  const { stream } = await leader.streams.propose(markDeleted('web', { note: 'for bob' }), call);
  expect(stream?.deleteNote).toBe('for bob');
});

it('needs no window in a new cluster that was restarted before it agreed on the newest level', async () => {
  const cluster = await NodeCluster.start(1, { tickMs: NEVER_MS });
  onTestFinished(() => cluster.stop());
  const level = async () => (await (await cluster.leader()).cluster.leaderView())?.featureLevel;
  await cluster.stopAll();
  await cluster.startNode(1, { tickMs: 10 });
  cluster.campaign(1);
  await expect.poll(level, { timeout: 20_000 }).toBe(NEWEST_LEVEL);
});
