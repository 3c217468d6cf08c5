/** A listing of the witnesses shows whether the catalog has lost history (P10). */
import { readFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { backupName, RECENT_SUFFIX, witnessName } from '../../../src/backup/backup-names.js';
import type { BackupPlace } from '../../../src/backup/backup-place.js';
import { Witnesses } from '../../../src/backup/witnesses.js';
import { readGeneration } from '../../../src/catalog/cluster/generation.js';
import { readMeta } from '../../../src/catalog/queries.js';
import type { Command } from '../../../src/catalog/types.js';
import { silentLogger } from '../../../src/shared/logger.js';
import { VirtualClock } from '../../support/clocks.js';
import { create, pause, RAISE_LEVEL, TestCatalog } from '../catalog/support/memory-catalog.js';
import { backupFixture } from './support.js';

const UID = 'a'.repeat(32);
const BEGINNING: readonly Command[] = [RAISE_LEVEL, { kind: 'assignClusterUid', clusterUid: UID }];
const { signal } = new AbortController();

let clock: VirtualClock;
let files: Map<string, Buffer | Error>;
let faults: { isFull?: boolean; failingListings: number; hasMajority: boolean };
beforeEach(() => {
  clock = new VirtualClock();
  files = new Map();
  faults = { failingListings: 0, hasMajority: true };
});

const place: BackupPlace = {
  description: 'vault',
  list: () =>
    faults.failingListings-- > 0 ? Promise.reject(new Error('down')) : Promise.resolve([...files.keys()]),
  save: (name) =>
    faults.isFull ? Promise.reject(new Error('full')) : Promise.resolve(void files.set(name, Buffer.of())),
  read(name) {
    const found = files.get(name)!;
    if (found instanceof Error) throw found;
    return Readable.from([found]);
  },
  remove: ({ scope }) => Promise.resolve(void files.delete(scope)),
  close: () => undefined,
};

/** A new leader whose disk has this log. */
function leader(earlier: readonly Command[]) {
  const catalog = new TestCatalog();
  const log: Command[] = [];
  const apply = (command: Command) => (log.push(command), catalog.apply(command));
  earlier.forEach(apply);
  const term = new AbortController();
  const witnesses = new Witnesses({
    place,
    clusterId: 'logs',
    catalog: () => catalog.store,
    propose: (command) =>
      faults.hasMajority && !term.signal.aborted
        ? Promise.resolve(apply(command))
        : Promise.reject(new Error('no majority')),
    clock,
    logger: silentLogger,
    leading: term.signal,
  });
  return {
    log,
    apply,
    witnesses,
    meta: () => readMeta(catalog.store),
    generation: () => readGeneration(catalog.store),
    isOutdated: () => witnesses.look().then(() => readMeta(catalog.store).pausedByRestore),
    async backUp({ afterTerm = false } = {}): Promise<string> {
      if (afterTerm) term.abort(new Error('the other members have stopped'));
      await witnesses.list();
      clock.advanceSync(1_000);
      const name = backupName('logs', clock.wallMs(), RECENT_SUFFIX);
      files.set(name, new Error('a backup with a witness is not read'));
      await witnesses.add(name, readMeta(catalog.store).revision, signal);
      return name;
    },
  };
}

/** A cluster that has saved a change after its snapshot. */
async function history() {
  const right = leader(BEGINNING);
  await right.backUp();
  const snapshot = [...right.log];
  right.apply(create('web'));
  return { right, snapshot, backup: await right.backUp() };
}

it('a healthy catalog keeps one witness, and an idle one commits nothing', async () => {
  const { right } = await history();
  const { revision } = right.meta();
  const next = leader(right.log);
  const backup = await next.backUp();
  expect([await next.isOutdated(), next.log]).toEqual([false, right.log]);
  expect([...files.keys()].filter((name) => name.startsWith('.'))).toEqual([
    `.${backup}.${UID}.${next.generation()}.${revision}.witness`,
  ]);
});

it('every rollback is reported, and protects the backup, but a resumed catalog is left alone', async () => {
  const { snapshot, backup } = await history();
  const first = leader(snapshot);
  expect(await first.witnesses.list()).toContain(`${backup}.keep`);
  expect(first.meta().outdatedBecause).toContain(backup);
  first.apply(pause(undefined, false));
  expect(await leader(first.log).isOutdated()).toBe(false);
  expect(await leader(snapshot).isOutdated()).toBe(true);
});

it('a catalog cannot overtake the witness while the place is away', async () => {
  const { snapshot } = await history();
  expect(await leader([...snapshot, ...['a', 'b', 'c'].map((name) => create(name))]).isOutdated()).toBe(true);
});

it('a catalog from before its first generation is older than every witness, whatever its revision', async () => {
  const { backup } = await history();
  const overtaken = [...BEGINNING, ...['a', 'b', 'c'].map((name) => create(name))];
  files.set(`${backup}.keep`, Buffer.of());
  expect(await leader(overtaken).isOutdated()).toBe(false);
  files.delete(`${backup}.keep`);
  expect(await leader(overtaken).isOutdated()).toBe(true);
});

it('a leader that wakes up from a snapshot with memory finds the later witness', async () => {
  const { right } = await history();
  await leader([...right.log, create('api')]).backUp();
  expect(await right.isOutdated()).toBe(true);
});

it('a backup after the term shows a later rollback, leaves the right catalog alone, and removes nothing', async () => {
  const { right } = await history();
  const snapshot = [...right.log];
  right.apply(create('api'));
  const backup = await right.backUp({ afterTerm: true });
  expect([...files.keys()].filter((name) => name.endsWith('.witness'))).toHaveLength(2);
  expect(await leader(right.log).isOutdated()).toBe(false);
  expect(await leader(snapshot).witnesses.list()).toContain(`${backup}.keep`);
});

it('an outdated catalog saves no backup after its term', async () => {
  const { snapshot } = await history();
  await expect(leader(snapshot).backUp({ afterTerm: true })).rejects.toThrow(
    'the other members have stopped',
  );
});

it('the revision shows the loss of a backup that found no majority', async () => {
  const { right } = await history();
  const snapshot = [...right.log];
  right.apply(create('api'));
  faults.hasMajority = false;
  await right.backUp();
  faults.hasMajority = true;
  expect(await leader(right.log).isOutdated()).toBe(false);
  expect(await leader(snapshot).isOutdated()).toBe(true);
  const raised: Command = { kind: 'raiseGeneration', generation: right.generation()! + 1 };
  expect(await leader([...snapshot, raised]).isOutdated()).toBe(true);
});

it('the operator can return to the right disk until the resume', async () => {
  const { right, snapshot } = await history();
  await leader(snapshot).backUp();
  expect(await leader(right.log).isOutdated()).toBe(false);
});

it('a deposed leader marks nothing', async () => {
  const { snapshot, backup } = await history();
  faults.hasMajority = false;
  await expect(leader(snapshot).witnesses.look()).rejects.toThrow('no majority');
  expect(files.has(`${backup}.keep`)).toBe(false);
});

it('a full place stops backups, but no look, and the newer backup is protected as soon as possible', async () => {
  const { snapshot, backup } = await history();
  faults.isFull = true;
  const old = leader(snapshot);
  expect(await old.isOutdated()).toBe(true);
  old.apply(pause(undefined, false));
  expect(await old.isOutdated()).toBe(false);
  await expect(old.witnesses.list()).rejects.toThrow(`${backup}.keep cannot be saved: full`);
  faults.isFull = false;
  expect(await old.witnesses.list()).toContain(`${backup}.keep`);
});

it('one failed listing does not fail a backup', async () => {
  faults.failingListings = 1;
  expect(await clock.run(leader(BEGINNING).witnesses.list())).toEqual([]);
});

it("another cluster's witness is no evidence, and is reported if it is new", async () => {
  const foreign = (generation: number) => ({
    backup: backupName('logs', 0),
    uid: 'b'.repeat(32),
    generation,
    revision: 99,
  });
  files.set(witnessName(foreign(8)), Buffer.of());
  const { right } = await history();
  expect(right.witnesses.namesake).toBeUndefined();
  files.set(witnessName(foreign(9)), Buffer.of());
  expect([await right.isOutdated(), right.witnesses.namesake]).toEqual([false, foreign(9)]);
});

describe('without a witness, the latest backup', () => {
  const NAME = backupName('logs', 0);
  const LEVEL_42: readonly Command[] = [
    { kind: 'raiseFeatureLevel', level: 42, programVersion: '1.0.0' },
    ...BEGINNING.slice(1),
  ];
  let newer: Buffer;
  beforeAll(async () => {
    const fixture = await backupFixture();
    newer = await readFile(await fixture.backup('newer', [...LEVEL_42, create('web')]));
    await fixture.remove();
  });

  it('shows a rollback once', async () => {
    files.set(NAME, newer);
    expect(await leader([...LEVEL_42, create('web')]).isOutdated()).toBe(false);
    expect(await leader([{ kind: 'assignClusterUid', clusterUid: 'b'.repeat(32) }]).isOutdated()).toBe(false);
    expect(await leader(LEVEL_42).isOutdated()).toBe(true);
    expect(await leader(LEVEL_42).isOutdated()).toBe(false);
  });

  it('must be readable', async () => {
    files.set(NAME, newer.subarray(0, -1));
    await expect(leader(LEVEL_42).witnesses.look()).rejects.toThrow(`${NAME} cannot be read`);
  });

  it("is not the leader's own", async () => {
    const own = leader(LEVEL_42);
    await own.witnesses.look();
    own.apply(create('web'));
    files.set(NAME, newer);
    expect(await own.isOutdated()).toBe(false);
  });
});
