/**
 * A rolling upgrade while clients write and read: from the version before to this one, back, and up again permanently. No call may
 * fail, and nothing that was acknowledged may be missing.
 */
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { LEVEL_BEFORE_AGREEMENT, NEWEST_LEVEL } from '../../../src/catalog/features.js';
import { SextonClient } from '../../../src/client/index.js';
import type { MemberProcess } from '../../../src/demo/local-cluster.js';
import { EXIT_STATUS } from '../../../src/shared/fatal.js';
import { collect, PROGRAM, testCluster, type TestCluster } from '../integration/processes.js';
import { buildVersionBefore, hasVersionBefore, VERSION_BEFORE } from './version-before.js';

const WRITERS = 2;
/** Between two calls of one writer or reader: the test is about upgrades, not about throughput. */
const PAUSE_MS = 50;
const POLL = { timeout: 60_000, interval: 200 };
/** Thirteen nodes start, one after another, and a compiler runs before. */
const TIMEOUT_MS = 600_000;

let running: TestCluster | undefined;
const members = new Map<number, MemberProcess>();
afterEach(async () => {
  await Promise.all([...members.values()].map((member) => member.kill()));
  members.clear();
  await running?.close();
  running = undefined;
});

/** Writers and a reader that never stop, with the client's own retries. */
class Load {
  readonly acknowledged: string[] = [];
  readonly failures: unknown[] = [];
  readonly #client: SextonClient;
  readonly #loops: readonly Promise<void>[];
  #isOver = false;

  constructor(client: SextonClient) {
    this.#client = client;
    const writers = Array.from({ length: WRITERS }, (_, writer) =>
      this.#repeat(async (at) => {
        const { name } = await client.createStream({ name: `w${writer}-${at}` });
        this.acknowledged.push(name);
      }),
    );
    const reader = this.#repeat(async () => {
      const name = this.acknowledged.at(-1);
      if (name !== undefined) await client.getStream({ name });
    });
    this.#loops = [...writers, reader];
  }

  async #repeat(call: (at: number) => Promise<void>): Promise<void> {
    for (let at = 0; !this.#isOver; at++) {
      await call(at).catch((error: unknown) => this.failures.push(error));
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#loops);
    this.#client.close();
  }
}

/** As an operator does it: stop, start on the same directory, wait until the node is ready. */
async function replace(member: MemberProcess, program: string, ...flags: string[]): Promise<void> {
  expect(await members.get(member.id)?.stop()).toMatchObject({ code: EXIT_STATUS.OK });
  const after = member.withProgram(program, flags);
  members.set(member.id, after);
  after.start();
  const isReady = async (): Promise<boolean> =>
    fetch(`${after.httpUrl}/readyz`).then(
      ({ ok }) => ok,
      () => false,
    );
  await expect.poll(isReady, POLL).toBe(true);
}

describe.skipIf(!hasVersionBefore())(`a rolling upgrade from ${VERSION_BEFORE}`, () => {
  it(
    'fails no call and loses nothing, can be taken back, and is final once the level has moved',
    async () => {
      const cluster = await testCluster();
      running = cluster;
      const { client } = cluster;
      const { program: before, level: levelBefore } = await buildVersionBefore(cluster.directory);
      for (const member of cluster.cluster.members) {
        members.set(member.id, member.withProgram(before));
        members.get(member.id)?.start();
      }
      await client.leaderStatus();
      const level = async (): Promise<number | undefined> => (await client.leaderStatus()).featureLevel;
      const knowsLevels = levelBefore > LEVEL_BEFORE_AGREEMENT;
      const hasNewFeatures = levelBefore < NEWEST_LEVEL;
      if (knowsLevels) await expect.poll(level, POLL).toBe(levelBefore);
      const load = new Load(
        new SextonClient({ endpoints: cluster.cluster.endpoints, requestTimeoutMs: 60_000 }),
      );

      /** Members of both versions have applied the same entries to the same state (S7). */
      const agree = async (): Promise<void> => {
        const compared = async (): Promise<boolean> => {
          const status = await client.leaderStatus();
          return status.members.every(({ digestEqualIndex }) => digestEqualIndex > 0);
        };
        await expect.poll(compared, POLL).toBe(true);
      };
      const all = async (program: string, ...flags: string[]): Promise<void> => {
        for (const member of cluster.cluster.members) {
          await replace(member, program, ...flags);
          await agree();
        }
      };

      await all(PROGRAM);
      // Everybody runs the new version, but may still go back.
      expect(await client.leaderStatus()).toMatchObject({
        featureLevel: levelBefore,
        featureLevelMax: NEWEST_LEVEL,
        featureLevelWaitsFor: hasNewFeatures ? [1, 2, 3] : [],
      });
      await all(before);
      await all(PROGRAM, '--rollback-window=0s');
      await expect.poll(level, POLL).toBe(NEWEST_LEVEL);

      await load.stop();
      expect(load.failures).toEqual([]);
      expect(load.acknowledged.length).toBeGreaterThan(100);
      for (const { endpoint } of cluster.cluster.members) {
        const one = new SextonClient({ endpoints: [endpoint], requestTimeoutMs: 60_000 });
        const names = new Set((await collect(one.listStreams())).map(({ name }) => name));
        one.close();
        expect(load.acknowledged.filter((name) => !names.has(name))).toEqual([]);
      }

      if (!hasNewFeatures) {
        // The level has not moved. The way back therefore stays open.
        await replace(cluster.cluster.member(3), before);
        return;
      }
      await members.get(3)?.stop();
      const startBefore = async (...flags: string[]): Promise<number | null> => {
        const refused = cluster.cluster.member(3).withProgram(before, flags);
        members.set(3, refused);
        refused.start();
        return (await refused.exited).code;
      };
      expect(await startBefore()).toBe(
        knowsLevels ? EXIT_STATUS.PROGRAM_TOO_OLD : EXIT_STATUS.WRONG_DATA_DIRECTORY,
      );
      expect(await cluster.log(3)).toMatch(
        knowsLevels ? /use version \S+ or newer/ : /the data format is 2, .*run a newer version/,
      );
      // On an empty directory, the other members refuse it.
      const directory = join(cluster.directory, 'new-member');
      expect(await startBefore('--member-id=4', `--data-dir=${directory}`, '--join')).toBe(
        knowsLevels ? EXIT_STATUS.PROGRAM_TOO_OLD : EXIT_STATUS.CONFIG,
      );
      expect(await cluster.log(3)).toMatch(
        new RegExp(`has agreed on feature level ${NEWEST_LEVEL}, but .* use version \\S+ or newer`),
      );
    },
    TIMEOUT_MS,
  );
});
