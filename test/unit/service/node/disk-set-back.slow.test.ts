/** Whole nodes on real directories, some of which are put back to an earlier state (a restored VM snapshot). */
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import type { CreateStream } from '../../../../src/service/catalog/types.js';
import type { ProposeOptions } from '../../../../src/service/node/api/calls.js';
import type { SextonNode } from '../../../../src/service/node/node.js';
import type { PurgeCluster } from '../../../../src/service/purge/purge-cluster.js';
import { FatalError } from '../../../../src/shared/fatal.js';
import { NodeCluster } from '../../../support/node-cluster.js';

const call = (): ProposeOptions => ({
  requestId: undefined,
  deadlineMs: 5_000,
  signal: new AbortController().signal,
});
const create = (name: string): CreateStream => ({
  kind: 'createStream',
  tenant: '',
  name,
  prefix: undefined,
  labels: [],
});

const [L, A, B] = [1, 2, 3] as const;

class SetBack {
  readonly fatal = new Map<number, FatalError>();
  readonly purging = new Map<number, PurgeCluster>();
  cluster!: NodeCluster;

  static async start(electionTicks = 100): Promise<SetBack> {
    const world = new SetBack();
    world.cluster = await NodeCluster.start(3, { electionTicks }, (id) => ({
      fatal: (error) => {
        if (error instanceof FatalError) world.fatal.set(id, error);
        else world.cluster.failures.push(error);
      },
      startService: (cluster, signal) => {
        world.purging.set(id, cluster);
        return {
          done: new Promise((resolve) => {
            signal.addEventListener('abort', () => {
              resolve();
            });
          }),
        };
      },
    }));
    expect((await world.cluster.leader()).memberId).toBe(L);
    return world;
  }

  #copyOf(id: number): { readonly directory: string; readonly copy: string } {
    const directory = join(this.cluster.directory, `node-${id}`);
    return { directory, copy: `${directory}.copy` };
  }

  /** Of a node that is stopped. */
  async copy(id: number): Promise<void> {
    const { directory, copy } = this.#copyOf(id);
    await cp(directory, copy, { recursive: true });
  }

  async putBack(id: number): Promise<void> {
    const { directory, copy } = this.#copyOf(id);
    await rm(directory, { recursive: true });
    await cp(copy, directory, { recursive: true });
  }

  async caughtUp(id: number, with_: SextonNode): Promise<void> {
    await this.cluster.until(() =>
      this.cluster.node(id).cluster.appliedIndex() >= with_.cluster.appliedIndex() ? true : undefined,
    );
  }

  async fails(id: number): Promise<FatalError> {
    return this.cluster.until(() => this.fatal.get(id));
  }
}

let world: SetBack | undefined;
afterEach(async () => {
  await world?.cluster.stop();
  world = undefined;
});

/** L, A and B as in the text; afterwards A and B lead without `acked`, and L is still down. */
async function losesAcked(): Promise<SetBack> {
  world = await SetBack.start();
  const { cluster } = world;
  const before = cluster.node(L);
  await before.streams.propose(create('base'), call());
  await world.caughtUp(A, before);
  await cluster.stopNode(A);
  await world.copy(A);
  await cluster.startNode(A);
  await cluster.stopNode(B);
  await before.streams.propose(create('acked'), call());
  await world.caughtUp(A, before);
  await cluster.stopAll();
  await world.putBack(A);
  await Promise.all([A, B].map((id) => cluster.startNode(id)));
  cluster.campaign(A);
  await cluster.leader();
  return world;
}

describe('a member that holds what the others have lost', () => {
  it('stops serving, marks its directory, and exits with a specific status and message; purges are paused', async () => {
    const { cluster, purging, fatal } = await losesAcked();
    const lead = await cluster.leader();
    const holder = await cluster.startNode(L);
    await cluster.until(async () => ((await holder.cluster.nodeView()).alarms.length > 0 ? true : undefined));

    // Before its process ends.
    await expect(holder.cluster.linearizableRead(call())).rejects.toMatchObject({ reason: 'NODE_STOPPING' });
    await expect(holder.streams.propose(create('more'), call())).rejects.toMatchObject({
      reason: 'NODE_STOPPING',
    });
    await expect(
      holder.streams.getStream({ tenant: '', name: 'acked', incarnation: undefined }, 'local', call()),
    ).rejects.toMatchObject({ reason: 'NODE_STOPPING' });
    expect((await holder.cluster.nodeView()).alarms).toMatchObject([
      { kind: 'COMMITTED_ENTRIES_LOST', memberId: L },
    ]);

    const error = await world!.fails(L);
    expect(error).toMatchObject({ kind: 'COMMITTED_ENTRIES_LOST', exitStatus: 90 });
    expect(error.message).toContain('Keep this directory: it has acknowledged');
    expect(error.message).toContain(`member ${lead.memberId}, the leader of term`);
    expect(error.message).toMatch(/entry \d+ is committed here with term \d+, .* has one of term \d+/);
    expect(error.message).toContain('docs/operating/troubleshooting.md, "A restored disk"');
    // No advice to replace it.
    expect(error.message).not.toContain('sexton member');

    await cluster.until(() => (lead.gauges().summary?.purgesPaused ? true : undefined));
    expect((await lead.cluster.leaderView())?.alarms).toContainEqual(
      expect.objectContaining({ kind: 'COMMITTED_ENTRIES_LOST', memberId: L }),
    );
    expect(purging.get(lead.memberId)?.summary().purgesPaused).toBe(true);

    await cluster.stopNode(L);
    // However often a supervisor starts it.
    await expect(cluster.startNode(L)).rejects.toMatchObject({
      kind: 'COMMITTED_ENTRIES_LOST',
      message: error.message.replace(/^[^:]+/, join(cluster.directory, `node-${L}`)),
    });

    // The operator's word ends the pause, and with it the alarm.
    const resume = {
      kind: 'setPurgePaused',
      tenant: '',
      name: undefined,
      incarnation: undefined,
      paused: false,
    } as const;
    await lead.streams.propose(resume, call());
    await cluster.until(async () => {
      const alarms = (await lead.cluster.leaderView())?.alarms ?? [];
      return alarms.some(({ kind }) => kind === 'COMMITTED_ENTRIES_LOST') ? undefined : true;
    });
    expect([...fatal.keys()]).toEqual([L]);
  });

  it('is not taken for a diverged member, to be replaced, when heartbeats reach it long before entries do', async () => {
    const { cluster } = await losesAcked();
    const lead = await cluster.leader();
    // A majority agrees on the digest, so a comparison would be conclusive.
    await cluster.until(() =>
      lead.engine?.digests.equalUpTo(B) === lead.cluster.appliedIndex() ? true : undefined,
    );
    let heartbeats = 0;
    cluster.network.loses = (to, item) => {
      if (to !== L || item.kind !== 'message') return false;
      if (item.message.kind === 'heartbeatRequest') heartbeats++;
      return item.message.kind === 'appendRequest' && heartbeats < 10;
    };
    await cluster.startNode(L);

    expect(await world!.fails(L)).toMatchObject({ kind: 'COMMITTED_ENTRIES_LOST' });
    expect(lead.engine?.digests.alarms).toEqual([]);
  });

  it('serves no read from its own state where two were set back and the new log is shorter than its own', async () => {
    world = await SetBack.start();
    const { cluster } = world;
    const before = cluster.node(L);
    await before.streams.propose(create('base'), call());
    for (const id of [A, B]) await world.caughtUp(id, before);
    for (const id of [A, B]) {
      await cluster.stopNode(id);
      await world.copy(id);
      await cluster.startNode(id);
    }
    for (let at = 0; at < 10; at++) await before.streams.propose(create(`lost-${at}`), call());
    for (const id of [A, B]) await world.caughtUp(id, before);
    await cluster.stopAll();
    for (const id of [A, B]) await world.putBack(id);
    await Promise.all([A, B].map((id) => cluster.startNode(id)));
    cluster.campaign(A);
    await cluster.leader();
    const holder = await cluster.startNode(L);
    const served: string[] = [];
    const probe = async (): Promise<FatalError | undefined> => {
      await holder.streams
        .getStream({ tenant: '', name: 'lost-3', incarnation: undefined }, 'linearizable', call())
        .then(
          ({ stream }) => served.push(stream.name),
          () => undefined,
        );
      return world!.fatal.get(L);
    };
    expect(await cluster.until(probe)).toMatchObject({ kind: 'COMMITTED_ENTRIES_LOST' });
    expect(served).toEqual([]);
  });
});

describe('a member whose own disk was set back', () => {
  it('finds out from any peer that remembers, promises nothing more, and is not started on that disk again', async () => {
    // Only the test starts elections.
    world = await SetBack.start(6_000);
    const { cluster, fatal } = world;
    await cluster.node(L).streams.propose(create('base'), call());
    await world.caughtUp(A, cluster.node(L));
    await cluster.stopNode(A);
    await world.copy(A);
    await cluster.startNode(A);
    await cluster.until(() => (cluster.node(A).cluster.leaderHint()?.id === L ? true : undefined));
    // Nobody votes for a member whose log is behind.
    await world.caughtUp(A, cluster.node(L));
    await cluster.makeLeader(A);
    await cluster.until(() => (cluster.node(B).cluster.leaderHint()?.id === A ? true : undefined));
    cluster.network.isolate(A);
    cluster.node(A).engine?.driver.feed({ kind: 'stepDown', cause: 'the test wants it down' });
    await cluster.stopNode(A);
    await world.putBack(A);
    cluster.network.heal();

    await cluster.startNode(A);
    const error = await world.fails(A);
    expect(error).toMatchObject({ kind: 'DISK_SET_BACK', exitStatus: 91 });
    expect(error.message).toMatch(
      /member [13] at host-[13]:7401 remembers: this member has acted in term \d+, but the latest term on its disk is \d+/,
    );
    expect(error.message).toContain(`sexton member remove ${A}`);
    await cluster.stopNode(A);
    await expect(cluster.startNode(A)).rejects.toMatchObject({ kind: 'DISK_SET_BACK' });
    expect([...fatal.keys()]).toEqual([A]);
  });
});
