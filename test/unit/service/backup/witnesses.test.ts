/** A listing of the generation files shows whether the catalog has lost history (P10). */
import { beforeEach, describe, expect, it } from 'vitest';
import { backupName, RECENT_SUFFIX, witnessName } from '../../../../src/service/backup/backup-names.js';
import { readGeneration } from '../../../../src/service/catalog/cluster/generation.js';
import { readMeta } from '../../../../src/service/catalog/queries.js';
import { closeSession, create, hold, openSession, pause } from '../catalog/support/memory-catalog.js';
import { BackupLocation, type Leader, UID } from './leaders.js';

const RESUME = pause(undefined, false);

let location: BackupLocation;
beforeEach(() => {
  location = new BackupLocation();
});

/** A cluster that has recorded a change after its snapshot. */
async function history() {
  const right = location.first();
  await right.backUp();
  const snapshot = right.snapshot();
  await right.run(create('web'));
  return { right, snapshot };
}

const marks = (): readonly string[] => [...location.files.keys()].filter((name) => name.endsWith('.keep'));

it('a healthy catalog keeps one generation file, and an idle one commits nothing', async () => {
  const next = location.leader((await history()).right.snapshot());
  await next.backUp();
  const log = next.snapshot();
  await next.backUp();
  expect([await next.isOutdated(), next.snapshot()]).toEqual([false, log]);
  expect(await location.generationFiles()).toEqual([
    expect.stringMatching(`^\\.logs-\\d{8}T\\d{6}Z\\.${UID}\\.${readGeneration(next.catalog)}\\.witness$`),
  ]);
});

it('sessions call for neither a generation file nor a backup', async () => {
  const { right } = await history();
  const { changeCount } = right.changes;
  const opened = right.apply(openSession('job'));
  expect(right.apply(closeSession(opened.ok ? opened.session!.id : 0, true))).toMatchObject({
    changed: true,
  });
  expect([right.recorder.isCurrent, right.changes.changeCount]).toEqual([true, changeCount]);
});

it('a generation file that somebody has removed is saved again before the next backup', async () => {
  const { right, snapshot } = await history();
  location.files.clear();
  await right.backUp();
  expect(await location.leader(snapshot).isOutdated()).toBe(true);
});

it('concurrent calls share a round, and none waits for a removal', async () => {
  const { right } = await history();
  const before = await location.generationFiles();
  location.retains = true;
  await Promise.all(['1', '2', '3', '4', '5'].map((reason) => right.run(hold('web', { reason }))));
  expect(await location.generationFiles()).toHaveLength(before.length + 2);
});

it('every rollback is reported, also without a newer backup, but a resumed catalog is left alone', async () => {
  const { snapshot } = await history();
  const first = location.leader(snapshot);
  expect([await first.isOutdated(), marks()]).toEqual([true, []]);
  first.apply(RESUME);
  expect(await location.leader(first.snapshot()).isOutdated()).toBe(false);
  expect(await location.leader(snapshot).isOutdated()).toBe(true);
});

it('the latest intact backup of the lost history is protected', async () => {
  const { right, snapshot } = await history();
  await right.backUp();
  const backup = await right.backUp();
  location.files.set(await right.backUp(), Buffer.from('damaged'));
  await location.first('b'.repeat(32)).backUp();
  expect(await location.leader(snapshot).witnesses.list()).toContain(`${backup}.keep`);
  expect(marks()).toHaveLength(1);
});

it('a second rollback protects the backup of the recovery, and the healthy one that it lacks too', async () => {
  const right = location.first();
  const earliest = right.snapshot();
  const healthy = await right.backUp();
  const snapshot = right.snapshot();
  await right.run(create('web'));
  const first = location.leader(snapshot);
  await first.witnesses.look();
  await first.run(RESUME);
  const recovering = await first.backUp();
  await location.leader(earliest).witnesses.look();
  expect(marks()).toEqual([`${recovering}.keep`, `${healthy}.keep`]);
});

it('a catalog cannot overtake the file while the place is away', async () => {
  const old = location.leader((await history()).snapshot);
  location.failingListings = 2;
  await expect(location.clock.run(old.run(create('a'), create('b')))).rejects.toThrow('down');
  expect(await location.leader(old.snapshot()).isOutdated()).toBe(true);
});

it('a raise that a later leader has dropped does not hide a rollback', async () => {
  const { right } = await history();
  const committed = right.snapshot();
  await right.witnesses.raiseAbove(readGeneration(right.catalog)!);
  await location.leader(committed).run(create('api'));
  expect(await location.leader(right.snapshot()).isOutdated()).toBe(true);
});

it('a leader that wakes up from a snapshot with memory finds the later file', async () => {
  const { right } = await history();
  await location.leader(right.snapshot()).run(create('api'));
  expect(await right.isOutdated()).toBe(true);
});

it('the operator can return to the right disk until the resume', async () => {
  const { right, snapshot } = await history();
  const old = location.leader(snapshot);
  await old.backUp();
  expect(old.recorder.obstacle).toContain('purge resume --all');
  expect(await location.leader(right.snapshot()).isOutdated()).toBe(false);
});

it('a deposed leader saves and marks nothing', async () => {
  const { right } = await history();
  await location.leader(right.snapshot()).backUp();
  const names = [...(await location.generationFiles()), ...marks()];
  right.majority.isLost = true;
  await expect(location.clock.run(right.run(create('api')))).rejects.toThrow('no majority');
  expect([...(await location.generationFiles()), ...marks()]).toEqual(names);
});

it('a full place stops backups, but no look, and the newer backup is protected as soon as possible', async () => {
  const { right, snapshot } = await history();
  const backup = await right.backUp();
  location.isFull = true;
  const old = location.leader(snapshot);
  expect(await old.isOutdated()).toBe(true);
  old.apply(RESUME);
  expect(await old.isOutdated()).toBe(false);
  await expect(old.witnesses.list()).rejects.toThrow('a newer backup cannot be protected: full');
  location.isFull = false;
  expect(await old.witnesses.list()).toContain(`${backup}.keep`);
});

it('one failed listing does not fail a backup', async () => {
  location.failingListings = 1;
  expect(await location.clock.run(location.first().witnesses.list())).toEqual([]);
});

it("another cluster's file is no evidence, and is reported if it is new", async () => {
  const foreign = (generation: number): string =>
    witnessName({ clusterId: 'logs', uid: 'b'.repeat(32), generation, hasProtections: false }, 0);
  location.files.set(foreign(8), Buffer.of());
  const { right } = await history();
  expect(right.witnesses.namesake).toBeUndefined();
  location.files.set(foreign(9), Buffer.of());
  expect([await right.isOutdated(), right.witnesses.namesake?.name]).toEqual([false, foreign(9)]);
  expect(await location.generationFiles()).toContain(foreign(8));
});

describe('a file of 2.0.0', () => {
  const BACKUP = backupName('logs', 0, RECENT_SUFFIX);
  const save = ({ catalog }: Leader): void =>
    void location.files.set(
      `.${BACKUP}.${UID}.${readGeneration(catalog)}.${readMeta(catalog).revision}.witness`,
      Buffer.of(),
    );

  it.each([
    ['a higher generation', 2],
    ['a repeated generation, as after a stop without a majority', 1],
  ])('shows a rollback by %s, and leaves the right catalog alone', async (_, generation) => {
    const old = location.first();
    old.apply({ kind: 'raiseGeneration', generation: 1 });
    const snapshot = old.snapshot();
    old.apply(create('web'));
    old.apply({ kind: 'raiseGeneration', generation });
    save(old);
    expect(await location.leader(old.snapshot()).isOutdated()).toBe(false);
    const back = location.leader(snapshot);
    expect([await back.isOutdated(), marks()]).toEqual([true, [`${BACKUP}.keep`]]);
    back.apply(RESUME);
    expect(await location.leader(back.snapshot()).isOutdated()).toBe(false);
  });

  it('is replaced by the first new one', async () => {
    const { right } = await history();
    save(right);
    await location.leader(right.snapshot()).run();
    expect(await location.generationFiles()).toEqual([expect.not.stringContaining('.backup')]);
  });
});
