/** When a member accepts new features, and when the leader raises the level of the cluster. */
import { expect, it, onTestFinished } from 'vitest';
import { LEVEL_BEFORE_AGREEMENT, NEWEST_LEVEL } from '../../../../src/catalog/features.js';
import type { RaiseFeatureLevel } from '../../../../src/catalog/types.js';
import { FeatureLevels } from '../../../../src/node/monitoring/feature-levels.js';
import { SextonError } from '../../../../src/shared/errors.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';
import { NodeCluster } from '../../../support/node-cluster.js';
import { TestCatalog } from '../../catalog/support/memory-catalog.js';

const WINDOW_MS = 60_000;

function member({
  isConverted = false,
  firstStartLevel = undefined as number | undefined,
  catalog = new TestCatalog(),
} = {}) {
  const clock = new VirtualClock();
  const proposed: RaiseFeatureLevel[] = [];
  const now = { othersAccept: 0, isCurrent: true, isServing: true, hasMajority: true };
  const levels: FeatureLevels = new FeatureLevels({
    storage: { catalog: catalog.store },
    clock,
    logger: silentLogger,
    programVersion: '1.2.3',
    rollbackWindowMs: WINDOW_MS,
    isConverted,
    firstStartLevel,
    lowestLevel: () => Math.min(levels.acceptedLevel, now.othersAccept),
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
  'waits for its window after a first start at level %s',
  (firstStartLevel) => {
    const { levels, clock } = member({ firstStartLevel });
    clock.advanceSync(WINDOW_MS - 1);
    expect(levels.acceptedLevel).toBe(LEVEL_BEFORE_AGREEMENT);
    clock.advanceSync(1);
    expect(levels.acceptedLevel).toBe(NEWEST_LEVEL);
  },
);

it('raises the level when it leads and every member has accepted it, and then keeps it through restarts', async () => {
  const { clock, now, proposed, catalog, tick } = member();
  now.othersAccept = NEWEST_LEVEL;
  expect(await tick()).toBe(LEVEL_BEFORE_AGREEMENT);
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

it.each([{ firstStartLevel: NEWEST_LEVEL }, { isConverted: true }])(
  'needs no window with %o',
  async (origin) => {
    const { now, tick } = member(origin);
    now.othersAccept = NEWEST_LEVEL;
    expect(await tick()).toBe(NEWEST_LEVEL);
  },
);

it('uses the older features as soon as every member has reported them, and newer ones only after agreement', async () => {
  const { levels, clock, now, tick } = member();
  now.othersAccept = LEVEL_BEFORE_AGREEMENT - 1;
  expect([levels.mayUse('assignClusterUid'), levels.mayUse('by')]).toEqual([true, false]);
  now.othersAccept = NEWEST_LEVEL;
  expect([levels.mayUse('by'), levels.mayUse('raiseFeatureLevel')]).toEqual([true, false]);
  clock.advanceSync(WINDOW_MS);
  await tick();
  // A member that is down since this one started no longer matters.
  now.othersAccept = 0;
  expect([levels.mayUse('by'), levels.mayUse('raiseFeatureLevel')]).toEqual([true, true]);
});

it('needs no window in a new cluster that was restarted before it agreed on a level', async () => {
  // Without a tick, no level is proposed.
  const cluster = await NodeCluster.start(1, { tickMs: 60_000 });
  onTestFinished(() => cluster.stop());
  const level = async () => (await (await cluster.leader()).cluster.leaderView())?.featureLevel;
  expect(await level()).toBe(LEVEL_BEFORE_AGREEMENT);
  await cluster.stopAll();
  await cluster.startNode(1, { tickMs: 10 });
  cluster.campaign(1);
  await expect.poll(level, { timeout: 20_000 }).toBe(NEWEST_LEVEL);
});
