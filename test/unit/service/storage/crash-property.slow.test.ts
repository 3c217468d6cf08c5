import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { levelOf } from '../../../../src/service/catalog/features.js';
import { FatalError } from '../../../../src/shared/fatal.js';
import { openNodeStorageIn } from '../../../../src/service/storage/directory/open-node-storage.js';
import { readIdentity, writeIdentity } from '../../../../src/service/storage/files/identity-file.js';
import { cases } from '../../../support/suite/random-cases.js';
import { CrashModel } from './crash-model.js';
import type { Action } from './crash-model.js';
import { nodeOptions } from './node-fixture.js';
import { Crash, SimulatedEnvironment } from './simulated-environment.js';
import type { CrashPoint } from './simulated-environment.js';
import type { NodeStorageOptions } from '../../../../src/service/storage/directory/storage-environment.js';

const options = fc
  .record({
    // What gathers before the database gets it: nothing, a few writes, or everything until it is needed there.
    batchBytes: fc.constantFrom(0, 0, 100, 1_000_000),
    // Entries are read from the database, or from memory.
    tailCacheBytes: fc.constantFrom(0, 1_000_000),
    pendingBytesMax: fc.constantFrom(50, 1_000_000),
    logBlockBytes: fc.constantFrom(70, 1_000_000),
    chunkBytes: fc.constantFrom(1, 100_000),
    sweepKeys: fc.constantFrom(2, 512),
  })
  .map((settings) => nodeOptions('simulated', { makeDirectoryId: () => 'd'.repeat(32), ...settings }));

const action: fc.Arbitrary<Action> = fc.record({
  kind: fc.constantFrom(
    'append',
    'append',
    'truncate',
    'vote',
    'commit',
    'apply',
    'apply',
    'apply',
    'scan',
    'send',
    'compact',
    'install',
  ),
  amount: fc.integer({ min: 1, max: 6 }),
});
const crash: fc.Arbitrary<CrashPoint> = fc.record({
  step: fc.integer({ min: 1, max: 40 }),
  kept: fc.integer({ min: 0, max: 20 }),
  fraction: fc.constantFrom(0, 0.01, 0.3, 0.5, 0.7, 1),
});

/** Raises the level in the identity file, so that the next start changes the layout of the journal. */
async function allowMirroring(
  environment: SimulatedEnvironment,
  settings: NodeStorageOptions,
): Promise<void> {
  if ((await readIdentity(environment, settings))?.state !== 'ready')
    await (await openNodeStorageIn(environment, settings)).close();
  const featureLevel = { level: levelOf('mirroredJournal'), programVersion: '1.0.0' };
  await writeIdentity(environment, { ...(await readIdentity(environment, settings))!, featureLevel });
}

/** Runs until the end or the crash. */
async function live(
  environment: SimulatedEnvironment,
  model: CrashModel,
  actions: readonly Action[],
  settings: NodeStorageOptions,
): Promise<void> {
  try {
    const storage = await openNodeStorageIn(environment, settings);
    await model.check(storage);
    for (const item of actions) await model.run(storage, item);
    await storage.close();
  } catch (error) {
    const cause = error instanceof FatalError ? error.cause : error;
    if (!(cause instanceof Crash)) throw error;
  }
}

describe('after a crash at any step', () => {
  test('everything acknowledged is there, and no healthy disk is called damaged', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.array(action, { maxLength: 12 }), crash), { minLength: 1, maxLength: 4 }),
        options,
        fc.nat(4),
        async (incarnations, settings, adjacentIncarnations) => {
          const model = new CrashModel();
          let environment = new SimulatedEnvironment();
          for (const [incarnation, [actions, point]] of incarnations.entries()) {
            if (incarnation >= adjacentIncarnations) await allowMirroring(environment, settings);
            environment.plan(point);
            await live(environment, model, actions, settings);
            environment = environment.restart();
          }
          const storage = await openNodeStorageIn(environment, settings);
          await model.check(storage);
          await storage.close();
        },
      ),
      { numRuns: cases(400) },
    );
  });
});

describe('when the database loses what was synced', () => {
  test('a loss of anything acknowledged is called damage', async () => {
    await fc.assert(
      fc.property(
        fc.array(action, { minLength: 3, maxLength: 15 }),
        fc.nat(),
        options,
        fc.boolean(),
        async (actions, choice, settings, isMirrored) => {
          const model = new CrashModel();
          const environment = new SimulatedEnvironment();
          if (isMirrored) await allowMirroring(environment, settings);
          const storage = await openNodeStorageIn(environment, settings);
          const earlier = [environment.store?.crash(Infinity)];
          for (const item of actions) {
            await model.run(storage, item);
            earlier.push(environment.store?.crash(Infinity));
          }
          await storage.close();
          const store = earlier[choice % earlier.length];
          if (store === undefined) throw new Error('no database');
          let reopened;
          try {
            reopened = await openNodeStorageIn(environment.withStore(store), settings);
          } catch (error) {
            expect(error).toMatchObject({ kind: 'STORAGE_DAMAGED' });
            return;
          }
          // Accepted: then nothing that mattered was lost.
          await model.check(reopened);
        },
      ),
      { numRuns: cases(250) },
    );
  });
});
