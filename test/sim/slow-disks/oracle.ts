/** What a story about disks can demand of its cluster. A demand that is not met throws. */
import type { SextonNode } from '../../../src/service/node/node.js';
import { SextonError } from '../../../src/shared/errors.js';
import type { Machine } from '../machine.js';
import { Prng } from '../prng.js';
import type { World } from '../world.js';

export const CALL = { requestId: undefined, deadlineMs: 10_000, signal: new AbortController().signal };
const POLL_MS = 100;

export class ProgressOracle {
  readonly world: World;
  readonly random: Prng;
  #writes = 0;

  constructor(world: World) {
    this.world = world;
    this.random = new Prng(world.plan.seed).fork('slow disks');
  }

  get leader(): Machine {
    const leader = this.#serving();
    if (leader === undefined) throw new Error('there is no leader');
    return leader;
  }

  get leading(): SextonNode {
    return this.leader.node!;
  }

  /** In random order. */
  followers(): Machine[] {
    return this.random.shuffle(this.world.machines.filter((each) => each !== this.leader));
  }

  sleep(forMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.world.scheduler.after(forMs, resolve);
    });
  }

  async within(limitMs: number, what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const { scheduler } = this.world;
    const endMs = scheduler.nowMs + limitMs;
    while (!(await holds())) {
      if (scheduler.nowMs > endMs) throw new Error(`waited ${limitMs} ms for ${what}`);
      await this.sleep(POLL_MS);
    }
  }

  /** Waits for the writes with which a new cluster begins. */
  async settled(): Promise<void> {
    await this.sleep(this.random.between(4_000, 5_000));
    await this.write();
    await this.sleep(1_000);
  }

  async write(): Promise<void> {
    const name = `written-${this.#writes++}`;
    await this.leading.streams.propose(
      { kind: 'createStream', tenant: '', name, prefix: undefined, labels: [] },
      CALL,
    );
  }

  /** Writes overlap, so that the disks are never idle. Each must succeed, and there must be no election. */
  async keepsWriting(forMs: number, everyMs: number): Promise<void> {
    const { leader } = this;
    const term = leader.core?.term;
    await Promise.all(
      Array.from({ length: forMs / everyMs }, () =>
        this.sleep(this.random.between(0, forMs)).then(() => this.write()),
      ),
    );
    if (leader.core?.term !== term) throw new Error('there was an election');
  }

  async replaces(old: Machine, limitMs: number): Promise<void> {
    await this.within(limitMs, 'a new leader', () => (this.#serving() ?? old) !== old);
  }

  /** The leader must answer each request for its status, and reach exactly these alarms about disks and the majority. */
  async shows(expected: readonly string[], limitMs: number): Promise<void> {
    await this.within(limitMs, `the alarms [${expected.join(', ')}]`, async () => {
      const shown = (await this.leading.cluster.leaderView())?.alarms
        .filter(({ kind }) => kind.startsWith('DISK_') || kind === 'NO_FAULT_TOLERANCE')
        .map(({ kind, memberId }) => (memberId === undefined ? kind : `${kind} ${memberId}`));
      return shown?.sort().join() === expected.toSorted().join();
    });
  }

  async fails(call: Promise<unknown>, reason: SextonError['reason']): Promise<void> {
    try {
      await call;
    } catch (error) {
      if (error instanceof SextonError && error.reason === reason) return;
      throw error;
    }
    throw new Error(`expected ${reason}, but the call succeeded`);
  }

  #serving(): Machine | undefined {
    return this.world.machines.find(({ node }) => node?.engine?.leadership.isServing === true);
  }
}
