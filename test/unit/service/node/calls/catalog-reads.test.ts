/** Reads while entries are applied: each answer is of one revision, and says of which. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Command } from '../../../../../src/service/catalog/types.js';
import type { PurgeListPosition } from '../../../../../src/service/node/api/purges-api.js';
import type { SextonNode } from '../../../../../src/service/node/node.js';
import { NodeCluster } from '../../../../support/node-cluster.js';

const call = () => ({ requestId: undefined, deadlineMs: 5_000, signal: new AbortController().signal });
const ALL = { tenant: undefined, namePrefix: '', states: [], pageSize: 100, after: undefined };

let cluster: NodeCluster;
let node: SextonNode;
beforeEach(async () => {
  cluster = await NodeCluster.start(1);
  node = await cluster.leader();
});
afterEach(() => cluster.stop());

const apply = async (command: Command): Promise<number> =>
  (await node.streams.propose(command, call())).index;
const create = (name: string): Promise<number> =>
  apply({ kind: 'createStream', tenant: '', name, prefix: undefined, labels: [] });
const remove = (name: string): Promise<number> =>
  apply({
    kind: 'markDeleted',
    tenant: '',
    name,
    incarnation: undefined,
    gracePeriodMs: 0,
    ifRevision: undefined,
    allowMissing: false,
  });

/** Once, right after the next scan has read its first keys. */
function afterFirstKeys(change: () => Promise<unknown>): void {
  const storage = cluster.storage(node.memberId);
  const open = storage.openCatalogView.bind(storage);
  vi.spyOn(storage, 'openCatalogView').mockImplementationOnce(async () => {
    const view = await open();
    const read = view.keys.bind(view);
    vi.spyOn(view, 'keys').mockImplementationOnce(async (range) => {
      const keys = await read(range);
      await change();
      return keys;
    });
    return view;
  });
}

describe('one stream', () => {
  const get = async (name: string, tenant = '', incarnation?: number) =>
    node.streams.getStream({ tenant, name, incarnation }, 'linearizable', call());

  it('is read from the catalog once for each applied index', async () => {
    await create('web');
    const [first, second] = await Promise.all([get('web'), get('web')]);
    expect(second.stream).toBe(first.stream);

    await remove('web');
    expect((await get('web')).stream.state).toBe('DELETED');
  });

  it('is not mistaken for one that was read before', async () => {
    const incarnation = await create('web');
    await get('web');
    await expect(get('eb', 'w')).rejects.toMatchObject({ reason: 'STREAM_NOT_FOUND' });
    await expect(get('web', '', incarnation + 1)).rejects.toMatchObject({ reason: 'INCARNATION_MISMATCH' });
  });
});

describe('a page of streams', () => {
  it('shows all of them as of its revision, whatever is applied meanwhile', async () => {
    for (const name of ['a', 'b']) await create(name);
    const revision = await create('c');
    let removedAt = 0;
    afterFirstKeys(async () => {
      removedAt = await remove('c');
      await create('d');
    });
    const page = await node.streams.listStreams(ALL, 'linearizable', call());
    expect(page.streams.map(({ name, state }) => `${name} ${state}`)).toEqual([
      'a ACTIVE',
      'b ACTIVE',
      'c ACTIVE',
    ]);
    // The cluster may have added internal entries in between.
    expect(page.revision).toBeGreaterThanOrEqual(revision);
    expect(page.revision).toBeLessThan(removedAt);
  });

  it('reads no more keys than it shows where all match, and finds a few among many', async () => {
    const names = Array.from({ length: 30 }, (_, at) => `s${String(at).padStart(2, '0')}`);
    for (const name of names) await create(name);
    await remove('s07');
    await remove('s23');
    const storage = cluster.storage(node.memberId);
    const open = storage.openCatalogView.bind(storage);
    let keys = 0;
    vi.spyOn(storage, 'openCatalogView').mockImplementation(async () => {
      const view = await open();
      const read = view.keys.bind(view);
      vi.spyOn(view, 'keys').mockImplementation((range) => {
        keys += range.limit;
        return read(range);
      });
      return view;
    });
    const seen: string[] = [];
    let after: Uint8Array | undefined;
    do {
      const page = await node.streams.listStreams({ ...ALL, pageSize: 7, after }, 'local', call());
      seen.push(...page.streams.map(({ name }) => name));
      after = page.next;
    } while (after !== undefined);
    expect(seen).toEqual(names);
    expect(keys).toBeLessThan(2 * names.length);
    const deleted = await node.streams.listStreams(
      { ...ALL, states: ['DELETED'], pageSize: 7 },
      'local',
      call(),
    );
    expect(deleted).toMatchObject({ streams: [{ name: 's07' }, { name: 's23' }], next: undefined });
  });

  it('leads to the next one, so that every stream that stays is shown once while others come and go', async () => {
    const stay = Array.from({ length: 20 }, (_, at) => `m${String(at).padStart(2, '0')}`);
    for (const name of [...stay, 'm05-goes', 'm15-goes']) await create(name);
    const seen: string[] = [];
    let after: Uint8Array | undefined;
    do {
      const query = { ...ALL, states: ['ACTIVE'] as const, pageSize: 3, after };
      const page = await node.streams.listStreams(query, 'linearizable', call());
      seen.push(...page.streams.map(({ name }) => name));
      after = page.next;
      const last = seen.at(-1) ?? '';
      await create(`${last}-before-the-next-page`);
      await create(`a-behind-${seen.length}`);
      if (last >= 'm02' && last < 'm05') await remove('m05-goes');
    } while (after !== undefined && seen.length < 100);
    expect(new Set(seen).size).toBe(seen.length);
    expect(seen.filter((name) => stay.includes(name))).toEqual(stay);
    expect(seen).toContain('m15-goes');
    expect(seen).not.toContain('m05-goes');
  });

  it('has a revision that a watch can start from, also long after the last change', async () => {
    await create('a');
    // Refused entries change nothing, but still push old events out of the history.
    await expect(create('a')).rejects.toMatchObject({ reason: 'STREAM_EXISTS' });
    const appliedBefore = node.cluster.appliedIndex();
    const page = await node.streams.listStreams(ALL, 'linearizable', call());
    expect(page.revision).toBeGreaterThanOrEqual(appliedBefore);
  });
});

describe('a page of purges', () => {
  it('shows no stream twice that is purged meanwhile, and counts what it shows', async () => {
    const incarnations: number[] = [];
    for (const name of ['a', 'b']) {
      incarnations.push(await create(name));
      await remove(name);
    }
    afterFirstKeys(async () => {
      for (const incarnation of incarnations) {
        const drainRevision = await apply({ kind: 'beginDrain', incarnation });
        await apply({ kind: 'beginPurge', incarnation, drainRevision });
        await apply({
          kind: 'markPurged',
          incarnation,
          objectsDeleted: 0,
          bytesDeleted: 0,
          uploadsAborted: 0,
          reusableAfterMs: 0,
          nextSweepTimeMs: undefined,
        });
      }
    });
    const from: PurgeListPosition = { list: 'queue', after: undefined };
    const query = { tenant: undefined, pageSize: 100, from, withPurged: true, select: () => () => true };
    const page = await node.purges.listPurges(query, 'linearizable', call());
    expect(page.streams.map(({ name, state }) => `${name} ${state}`)).toEqual(['a DELETED', 'b DELETED']);
    expect(page.summary.streams).toMatchObject({ DELETED: 2, PURGED: 0 });
  });
});
