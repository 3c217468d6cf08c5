/**
 * Upgrades from a release, with real processes, while the release's own client library writes and reads. No call may fail, nothing
 * that was acknowledged may be missing, and no member may end. Only the last release is upgraded one member at a time.
 */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { FLOOR_LEVEL, NEWEST_LEVEL } from '../../../src/service/catalog/features.js';
import { SextonClient } from '../../../src/client/index.js';
import type { MemberProcess } from '../../../src/addons/demo/local-cluster.js';
import { EXIT_STATUS } from '../../../src/shared/fatal.js';
import { HOUR_MS } from '../../../src/shared/time-units.js';
import { buildRelease, isInHistory } from '../../released/build.js';
import { chosenReleases, OLDEST_AND_NEWEST } from '../../released/chosen.js';
import { command, isReady, load as loadModule, programOf } from '../../released/program.js';
import { RELEASES } from '../../released/releases.js';
import { collect, PROGRAM, testCluster, type TestCluster } from '../integration/processes.js';
import { withProgram } from '../../support/with-program.js';
import { Load } from './load.js';

const IDS = [1, 2, 3];
const NO_WINDOW = '--rollback-window=0s';
/** A leader of 3.0.0 stored a pause with these words below level 46, and later ended it by them. Now only a person ends it. */
const FORMER_LEADERS_REASON = 'it has received events since its delete, and a purge would remove those too';

let running: TestCluster;
let load: Load;
const members = new Map<number, MemberProcess>();
const programs = new Map<number, string>();

function start(id: number, program: string, ...flags: string[]): MemberProcess {
  const member = withProgram(running.cluster.member(id), program, flags);
  members.set(id, member);
  programs.set(id, program);
  member.start();
  return member;
}

/** The releases sometimes wait forever for a connection that is already closing. A supervisor then kills them. */
async function stop(id: number): Promise<void> {
  const { code, signal } = (await members.get(id)?.stop()) ?? {};
  const expected = programs.get(id) === PROGRAM ? [EXIT_STATUS.OK] : [EXIT_STATUS.OK, 'SIGKILL'];
  expect(expected).toContain(code ?? signal);
}

/** As an operator does it: stop, start on the same directory, wait until the node is ready. */
async function replace(id: number, program: string, ...flags: string[]): Promise<void> {
  await stop(id);
  const member = start(id, program, ...flags);
  await expect.poll(() => isReady(member)).toBe(true);
}

async function moreWrites(): Promise<void> {
  const count = load.acknowledged.length;
  await expect.poll(() => load.acknowledged.length).toBeGreaterThan(count + 20);
}

/** All members have applied the entries up to now to the same state (S7). */
async function digestsAgree(): Promise<void> {
  const { commitIndex } = await running.client.leaderStatus();
  const lowest = async () =>
    Math.min(
      ...(await running.client.leaderStatus()).members.map(({ digestEqualIndex }) => digestEqualIndex),
    );
  await expect.poll(lowest).toBeGreaterThanOrEqual(commitIndex);
}

const level = async () => (await running.client.leaderStatus()).featureLevel;

async function expectUpgraded(): Promise<void> {
  await expect.poll(level).toBe(NEWEST_LEVEL);
  await moreWrites();
  await digestsAgree();
  await load.stop();
  expect(load.failures).toEqual([]);
  expect([...members.values()].map(({ isRunning }) => isRunning)).toEqual([true, true, true]);
  for (const endpoint of running.cluster.endpoints) {
    const one = new SextonClient({ endpoints: [endpoint], requestTimeoutMs: 60_000 });
    const names = new Set((await collect(one.listStreams())).map(({ name }) => name));
    one.close();
    expect(load.acknowledged.filter((name) => !names.has(name))).toEqual([]);
  }
}

for (const release of chosenReleases(OLDEST_AND_NEWEST)) {
  describe.skipIf(!isInHistory(release))(`from ${release.name}`, { timeout: 600_000 }, () => {
    const { featureLevel = 0 } = release;
    let checkout: string;
    let old: string;

    beforeAll(async () => {
      checkout = await buildRelease(release);
      old = programOf(checkout);
    }, 600_000);

    beforeEach(async () => {
      running = await testCluster();
      for (const id of IDS) start(id, old);
      await expect.poll(level).toBe(featureLevel);
      const library = await loadModule<{ SextonClient: typeof SextonClient }>(checkout, 'client/index.js');
      load = new Load(
        new library.SextonClient({ endpoints: running.cluster.endpoints, requestTimeoutMs: 120_000 }),
      );
      await moreWrites();
    }, 120_000);
    afterEach(async () => {
      await load.stop();
      await Promise.all([...members.values()].map((member) => member.kill()));
      await running.close();
    }, 150_000);

    it('all members are killed at different lags, and start with the new program', async () => {
      await members.get(3)?.kill();
      await moreWrites();
      await Promise.all([...members.values()].map((member) => member.kill()));
      for (const id of IDS) start(id, PROGRAM, NO_WINDOW);
      await expectUpgraded();
    });

    if (featureLevel < FLOOR_LEVEL)
      it('old and new members refuse each other with the cause, and the majority keeps serving', async () => {
        const refusal = /is too old for a rolling upgrade.*stop all members/;
        // The old members are the majority, even after an election.
        await stop(3);
        const early = start(3, PROGRAM);
        for (const id of IDS) await expect.poll(() => running.log(id)).toMatch(refusal);
        await replace(1, old);
        await moreWrites();
        expect(await isReady(early)).toBe(false);

        // The new members are the majority.
        for (const id of IDS) await stop(id);
        for (const id of [2, 3]) start(id, PROGRAM, NO_WINDOW);
        const forgotten = start(1, old);
        await moreWrites();
        expect(await isReady(forgotten)).toBe(false);
        await forgotten.kill();
        start(1, PROGRAM, NO_WINDOW);
        await expectUpgraded();
      });

    if (release !== RELEASES.at(-1)) return;

    it('keeps every pause and deadline, and each resume ends only one pause', async () => {
      const { client, cluster, directory } = running;
      await load.stop();
      const backup = join(directory, 'backup');
      const reasons = { reviewed: 'legal review', worded: FORMER_LEADERS_REASON };
      for (const name of ['reviewed', 'worded', 'waiting', 'refilled']) await client.createStream({ name });
      await client.deleteStream({ name: 'waiting', gracePeriodMs: HOUR_MS });
      for (const [name, reason] of Object.entries(reasons)) {
        await client.deleteStream({ name, gracePeriodMs: HOUR_MS });
        await client.pausePurges({ name }, { reason });
      }
      await client.pausePurges('cluster', { reason: 'audit' });

      // Only a delete during a recovery gets a pause with another cause.
      await command(checkout, ['backup', 'save', backup, `--endpoints=${cluster.endpoints.join()}`]);
      for (const id of IDS) await stop(id);
      const successor = ['--cluster-id=restored', '--take-over-bucket-from=integration'];
      const peers = `--members=${cluster.endpoints.map((endpoint, at) => `${at + 1}=${endpoint}`).join()}`;
      for (const id of IDS) {
        const { dataDirectory } = cluster.member(id).options;
        await rm(dataDirectory, { recursive: true });
        const identity = ['--cluster-id=restored', `--member-id=${id}`, `--data-dir=${dataDirectory}`];
        await command(checkout, ['restore', backup, peers, ...identity]);
        start(id, old, ...successor);
      }
      const restored = new SextonClient({ endpoints: cluster.endpoints, requestTimeoutMs: 60_000 });
      onTestFinished(() => restored.close());
      await restored.resumePurges('cluster');
      await restored.deleteStream({ name: 'refilled', gracePeriodMs: 0 });
      await expect
        .poll(async () => {
          const ignore = (await restored.finishRecovery()).objections.map(({ name }) => name);
          return (await restored.finishRecovery({ ignore })).outdated;
        })
        .toBe(false);

      const guards = async () => {
        const { purges, summary } = await restored.listPurgesPage();
        const streams = purges.map(({ stream }) => [stream.name, stream.purgeAfterMs, stream.purge?.pause]);
        return { streams, clusterPause: summary.clusterPause };
      };
      const before = await guards();
      expect(before.streams).toHaveLength(4);
      for (const id of IDS) {
        await replace(id, PROGRAM, NO_WINDOW, ...successor);
        expect(await guards()).toEqual(before);
      }
      await expect.poll(async () => (await restored.leaderStatus()).featureLevel).toBe(NEWEST_LEVEL);
      expect(await guards()).toEqual(before);

      const waitsOf = async (name: string) => {
        const [purge] = (await restored.listPurgesPage({ tenant: '', name })).purges;
        return purge?.stream.purge?.waitsFor.filter((wait) => wait.needsDecision).map(({ kind }) => kind);
      };
      await restored.pausePurges({ name: 'refilled' }, { reason: 'legal review' });
      expect(await waitsOf('refilled')).toEqual(['DELETED_IN_RECOVERY', 'PAUSE', 'CLUSTER_PAUSE']);
      await restored.resumePurges({ name: 'refilled' });
      await restored.resumePurges('cluster');
      for (const name of ['refilled', 'reviewed', 'worded']) expect(await waitsOf(name)).toEqual(['PAUSE']);
      await restored.resumePurges({ name: 'refilled' });
      await expect
        .poll(async () => (await restored.getStream({ name: 'refilled' })).stream.state)
        .toBe('PURGED');
    });

    it('one member after the other, back again, and for good once the level has risen', async () => {
      const all = async (program: string, ...flags: string[]): Promise<void> => {
        for (const id of IDS) {
          await replace(id, program, ...flags);
          await moreWrites();
          await digestsAgree();
        }
      };
      await all(PROGRAM);
      const hasNewFeatures = featureLevel < NEWEST_LEVEL;
      expect(await running.client.leaderStatus()).toMatchObject({
        featureLevel,
        featureLevelMax: NEWEST_LEVEL,
        featureLevelWaitsFor: hasNewFeatures ? IDS : [],
      });
      await all(old);
      await all(PROGRAM, NO_WINDOW);
      await expectUpgraded();

      // The old command line can still save a backup.
      const save = [
        'backup',
        'save',
        join(running.directory, 'backup'),
        `--endpoints=${running.cluster.endpoints.join()}`,
      ];
      await command(checkout, save);

      // Without a new level the way back stays open.
      if (!hasNewFeatures) return replace(3, old);
      await stop(3);
      expect(await start(3, old).exited).toMatchObject({ code: EXIT_STATUS.PROGRAM_TOO_OLD });
      expect(await running.log(3)).toMatch(/use version \S+ or newer/);
      // On an empty directory, the other members refuse it.
      const joining = ['--member-id=4', `--data-dir=${join(running.directory, 'new-member')}`, '--join'];
      // Its log is checked and not its exit, for which it may wait forever (see `stop`).
      start(3, old, ...joining);
      const refusal = /"event":"node.failed","kind":"PROGRAM_TOO_OLD".*member 4 knows only levels up to/;
      await expect.poll(() => running.log(3)).toMatch(refusal);
    });
  });
}
