/** The leader makes backups at regular times, and keeps the newest. */
import { readFile } from 'node:fs/promises';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { backupName, backupsOf } from '../../../src/backup/backup-names.js';
import type { BackupPlace } from '../../../src/backup/backup-place.js';
import { NewerBackups } from '../../../src/backup/newer-backups.js';
import { type BackupScheduleDeps, runBackupSchedule, RecentBackups } from '../../../src/backup/schedule.js';
import { CAUTIOUS_KEYS } from '../../../src/bucket-layout/default-layout.js';
import { foreignSignOf } from '../../../src/bucket-layout/foreign-data.js';
import { META_KEY } from '../../../src/catalog/keys.js';
import { EMPTY_META, encodeMeta, encodeMetaBody } from '../../../src/catalog/record-codec.js';
import type { CatalogReader, Command } from '../../../src/catalog/types.js';
import { Duty } from '../../../src/shared/duty.js';
import { errorText } from '../../../src/shared/error-text.js';
import { silentLogger } from '../../../src/shared/logger.js';
import { VirtualClock } from '../../support/clocks.js';
import { create, hold, openSession, RAISE_LEVEL, TestCatalog } from '../catalog/support/memory-catalog.js';
import { backupFixture } from './support.js';

const HOUR_MS = 3_600_000;

const UID = 'a'.repeat(32);

/** Real backups. */
let content: Record<'own' | 'foreign' | 'newer' | 'newerForeign', Buffer>;
beforeAll(async () => {
  const fixture = await backupFixture();
  const backupOf = async (clusterUid: string) =>
    readFile(await fixture.backup(clusterUid, [{ kind: 'assignClusterUid', clusterUid }]));
  const later = async (clusterUid: string) =>
    readFile(
      await fixture.backup(`later-${clusterUid}`, [
        { kind: 'assignClusterUid', clusterUid },
        { kind: 'createStream', tenant: '', name: 'web', prefix: undefined, labels: [] },
      ]),
    );
  const other = 'b'.repeat(32);
  content = {
    own: await backupOf(UID),
    foreign: await backupOf(other),
    newer: await later(UID),
    newerForeign: await later(other),
  };
  await fixture.remove();
});

/** The content of the backups that are not this cluster's own. */
let others: Map<string, Buffer | Error>;
let reads: string[];
let warnings: object[];
let isPaused: boolean;
let clusterUid: string | undefined;
let clock: VirtualClock;
let names: string[];
let refuses: boolean;
let failures: number;
let leading: AbortController;
let running: Promise<void>[];
beforeEach(() => {
  clock = new VirtualClock();
  others = new Map();
  reads = [];
  warnings = [];
  isPaused = false;
  clusterUid = UID;
  names = [];
  refuses = false;
  failures = 0;
  leading = new AbortController();
  running = [];
});
afterEach(async () => {
  leading.abort(new Error('the test is over'));
  await Promise.all(running);
});

const place: BackupPlace = {
  description: 'vault',
  save: async (name, bytes) => {
    for await (const _ of bytes);
    if (refuses) throw new Error('the place is full');
    names.push(name);
  },
  async *read(name) {
    reads.push(name);
    const found = others.get(name) ?? content.own;
    if (found instanceof Error) throw found;
    yield await Promise.resolve(found);
  },
  list: () => Promise.resolve(names),
  remove: ({ scope: name }) => {
    names = names.filter((each) => each !== name);
    return Promise.resolve();
  },
  close: () => undefined,
};

async function* backup(): AsyncGenerator<Uint8Array> {
  yield await Promise.resolve(Buffer.from('content'));
}

const NO_CHECK: BackupScheduleDeps['newer'] = { check: () => Promise.resolve(), keeps: () => false };

function lead(run = runBackupSchedule, newer = NO_CHECK): void {
  const metrics = {
    saved: () => undefined,
    failed: () => {
      failures++;
    },
  };
  running.push(
    run(
      {
        ...{ clusterId: 'logs', place, everyMs: HOUR_MS, keepCount: 3, backup, clock, metrics },
        newer,
        duty: new Duty(clock),
        random: { next: () => 0 },
        clusterUid: () => clusterUid,
        isPaused: () => Promise.resolve(isPaused),
        logger: { ...silentLogger, warn: (fields) => warnings.push(fields) },
      },
      leading.signal,
    ),
  );
}

/** Lets everything run that needs no time. */
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const after = async (durationMs: number): Promise<void> => {
  await settled();
  clock.advanceSync(durationMs);
  await settled();
};

describe('backups of recent changes', () => {
  let revision: number;
  const leadWithChanges = () => lead((deps, signal) => new RecentBackups(deps, () => revision).run(signal));
  const agesMs = () => backupsOf('logs', names, '.recent.backup').map(({ atMs }) => clock.wallMs() - atMs);
  const agesSeconds = () => agesMs().map((ms) => Math.floor(ms / 1_000));

  it('follow a change within 30 s, and never push out the regular ones', async () => {
    const regular = [3, 2, 1].map((hours) => backupName('logs', clock.wallMs() - hours * HOUR_MS));
    names = [...regular];
    revision = 1;
    leadWithChanges();
    await after(30_000);
    await after(30_000);
    expect(agesSeconds()).toEqual([30]);
    for (; revision < 120; revision++) await after(1_000);
    await after(1_000);
    expect(agesSeconds()).toEqual([30, 0]);
    expect(names.slice(0, 3)).toEqual(regular);
    expect(names.map((name) => foreignSignOf(CAUTIOUS_KEYS, name))).not.toContain(undefined);
  });

  it('do not pile up while purges are paused', async () => {
    isPaused = true;
    leadWithChanges();
    for (revision = 1; revision < 6; revision++) await after(30_000);
    expect(agesSeconds()).toEqual([30, 0]);
  });

  it('follow within two minutes of the end of a long outage', async () => {
    [revision, refuses] = [1, true];
    leadWithChanges();
    while (failures < 10) await after(30_000);
    refuses = false;
    await after(120_000);
    expect(names).toHaveLength(1);
  });
});

describe('scheduled backups', () => {
  it('begin at once, follow each other at the interval, and the newest are kept', async () => {
    names = ['notes.txt', backupName('logs-2', 0), backupName('logs', 0)];
    lead();
    for (let hour = 0; hour < 5; hour++) await after(HOUR_MS);
    expect(names).toHaveLength(5);
    expect(names).toEqual(expect.arrayContaining(['notes.txt', backupName('logs-2', 0)]));
    expect(backupsOf('logs', names).map(({ atMs }) => Math.round((clock.wallMs() - atMs) / HOUR_MS))).toEqual(
      [2, 1, 0],
    );
  });

  it('continue the rhythm of the leader before, also if its clock was wrong', async () => {
    names = [backupName('logs', clock.wallMs() - HOUR_MS / 2)];
    lead();
    await after(HOUR_MS / 4);
    expect(names).toHaveLength(1);
    await after(HOUR_MS / 2);
    expect(names).toHaveLength(2);
    const fromTheFuture = [1, 2, 3, 4].map((year) => backupName('logs', clock.wallMs() + year * 1e10));
    names = [...fromTheFuture];
    await after(HOUR_MS);
    await after(HOUR_MS);
    expect(names).toHaveLength(6);
  });

  it('P13: never remove those of another cluster with this name, damaged ones or unreadable ones', async () => {
    const contents = [content.foreign, content.own.subarray(0, 40), new Error('access denied')];
    others = new Map(contents.map((each, day) => [backupName('logs', day * 86_400_000), each]));
    names = [...others.keys()];
    lead();
    for (let hour = 0; hour < 6; hour++) await after(HOUR_MS);
    expect(names).toHaveLength(6);
    expect(names.slice(0, 3)).toEqual([...others.keys()]);
    expect(reads.filter((name) => name === names[0])).toHaveLength(1);
    expect(warnings).toContainEqual(expect.objectContaining({ event: 'backup.kept', newest: names[0] }));
  });

  it("name the lost cluster's newest intact backup, although it is not due for removal", async () => {
    const contents = [content.foreign, content.foreign, content.foreign, content.foreign.subarray(0, 40)];
    others = new Map(contents.map((each, day) => [backupName('logs', day * 86_400_000), each]));
    names = [...others.keys()];
    lead();
    for (let hour = 0; hour < 3; hour++) await after(HOUR_MS);
    expect(warnings).toEqual([expect.objectContaining({ event: 'backup.kept', count: 4, newest: names[2] })]);
  });

  it('P13: are not removed while purges are paused', async () => {
    isPaused = true;
    lead();
    for (let hour = 0; hour < 4; hour++) await after(HOUR_MS);
    expect(names).toHaveLength(5);
    isPaused = false;
    await after(HOUR_MS);
    expect(names).toHaveLength(3);
  });

  it('wait for the uid of a new cluster', async () => {
    clusterUid = undefined;
    lead();
    await after(1_000);
    expect(names).toEqual([]);
    clusterUid = UID;
    await after(1_000);
    expect(names).toHaveLength(1);
  });

  it('continue within two minutes of the end of a long outage', async () => {
    refuses = true;
    lead();
    while (failures < 10) await after(30_000);
    refuses = false;
    await after(120_000);
    expect(names).toHaveLength(1);
  });

  it('remove nothing and are tried again when the place refuses them', async () => {
    const old = [1, 2, 3, 4, 5].map((day) => backupName('logs', day * 86_400_000));
    names = [...old];
    refuses = true;
    lead();
    await after(60_000);
    expect(failures).toBeGreaterThan(0);
    expect(names).toEqual(old);
    refuses = false;
    await after(HOUR_MS);
    expect(names).toHaveLength(3);
  });
});

it('a name says when the backup began, and others are not taken for backups', () => {
  const name = backupName('logs', Date.UTC(2026, 11, 21, 4, 15, 59, 999));
  expect(name).toBe('logs-20261221T041559Z.backup');
  expect(
    backupsOf('logs', [name, `${name}.partial-1`, 'logs-x.backup', 'logs-20261399T041559Z.backup']),
  ).toEqual([{ name, atMs: Date.UTC(2026, 11, 21, 4, 15, 59) }]);
});

/** A catalog whose revision 2 is this command, applied `laterMs` after that of the backups. */
function catalogWith(command: Command, laterMs = 0): CatalogReader {
  const catalog = new TestCatalog();
  catalog.apply({ kind: 'assignClusterUid', clusterUid: UID });
  catalog.nowMs += laterMs;
  catalog.apply(command);
  return catalog.store;
}

describe('a backup that is newer than the catalog', () => {
  const OLD = 'logs-20200101T000000Z.backup';
  let pauses: string[];
  let isDeposed: boolean;
  beforeEach(() => {
    pauses = [];
    isDeposed = false;
    names = [OLD];
    others.set(OLD, content.newer);
  });

  /** The check of a new leader. The newer backups have revision 2. */
  const checkAt = (revision: number, catalog = catalogWith(create('web'))): NewerBackups =>
    new NewerBackups({
      ...{ place, clusterId: 'logs', clusterUid, revision, logger: silentLogger },
      catalog: () => catalog,
      onRevisionsCompared: () => undefined,
      pausePurges: (reason) =>
        isDeposed ? Promise.reject(new Error('not the leader')) : Promise.resolve(pauses.push(reason)),
    });
  const hours = async (count: number): Promise<void> => {
    for (let hour = 0; hour < count; hour++) await after(HOUR_MS);
  };

  it('pauses purges once, and later leaders keep it, also after the catalog has passed its revision', async () => {
    await checkAt(1).check(leading.signal);
    expect(pauses).toEqual([
      expect.stringContaining(`the backup ${OLD} has revision 2, but the catalog had only reached 1`),
    ]);
    await checkAt(1).check(leading.signal);
    lead(runBackupSchedule, checkAt(9));
    await hours(6);
    expect(pauses).toHaveLength(1);
    expect(backupsOf('logs', names)).toHaveLength(4);
    expect(names).toContain(OLD);
  });

  it('is also found among the backups of recent changes', async () => {
    names = ['logs-20200101T000000Z.recent.backup'];
    others.set(names[0]!, content.newer);
    await checkAt(1).check(leading.signal);
    expect(pauses).toHaveLength(1);
  });

  it.each([
    ['has the revision of the catalog', 2, () => content.newer],
    ['belongs to another cluster with this name', 1, () => content.newerForeign],
  ])('is not assumed if the backup %s', async (_, revision, bytes) => {
    others.set(OLD, bytes());
    await checkAt(revision).check(leading.signal);
    expect({ pauses, names }).toEqual({ pauses: [], names: [OLD] });
  });

  it.each([
    ['another event', catalogWith(create('api'), 1)],
    ['a change without an event', catalogWith(openSession('node'))],
  ])('is found after the catalog has used its revision for %s', async (_, catalog) => {
    const [foreign, second, before] = [
      backupName('logs', 0),
      backupName('logs', 1e3),
      backupName('logs', 2e3),
    ];
    others.set(foreign, content.newerForeign).set(second, content.newer);
    names = [foreign, second, before, OLD];
    await checkAt(2, catalog).check(leading.signal);
    expect(pauses).toEqual([expect.stringContaining('has a change that the catalog lacks')]);
    expect(names.slice(4).sort()).toEqual([`${second}.keep`, `${OLD}.keep`]);
  });

  it('is not assumed if the catalog has trimmed the last event of the backup', async () => {
    const { store } = new TestCatalog();
    const meta = encodeMetaBody({ ...EMPTY_META, eventFloor: 2 });
    store.write([{ key: META_KEY, value: encodeMeta(meta, EMPTY_META.digest) }]);
    await checkAt(100_002, store).check(leading.signal);
    expect(pauses).toEqual([]);
  });

  it('is found by its last request if only a hold was lost, while the catalog remembers requests', async () => {
    const ids = [1, 2, 3, 4, 5].map((n) => `00000000-0000-4000-8000-00000000000${n}`);
    const shared: Command[] = [{ kind: 'assignClusterUid', clusterUid: UID }, RAISE_LEVEL, create('web')];
    const fixture = await backupFixture(ids);
    others.set(OLD, await readFile(await fixture.backup('held', [...shared, hold('web')])));
    await fixture.remove();
    const [intact, rolledBack] = [new TestCatalog(), new TestCatalog()];
    for (const catalog of [intact, rolledBack])
      for (const [at, command] of shared.entries()) catalog.apply(command, ids[at]);
    intact.apply(hold('web'), ids[3]);
    await checkAt(4, intact.store).check(leading.signal);
    intact.nowMs += 2 * HOUR_MS;
    for (const name of ['a', 'b']) intact.apply(create(name));
    await checkAt(6, intact.store).check(leading.signal);
    expect(pauses).toEqual([]);
    rolledBack.apply(openSession('node'), ids[4]);
    await checkAt(4, rolledBack.store).check(leading.signal);
    expect(pauses).toHaveLength(1);
  });

  it('is ruled out by the headers and one whole backup', async () => {
    names.push(backupName('logs', 0), backupName('logs', 1e3));
    await checkAt(2).check(leading.signal);
    expect(reads.slice(names.length)).toEqual([OLD]);
  });

  it('is not marked by a deposed leader, whose successor may have saved it', async () => {
    isDeposed = true;
    await expect(checkAt(1).check(leading.signal)).rejects.toThrow('not the leader');
    expect(names).toEqual([OLD]);
  });

  it('stays while it cannot be read, and is found later; only the latest one stops new backups', async () => {
    names.push('logs-20210101T000000Z.backup');
    others.set(OLD, new Error('slow down'));
    lead(runBackupSchedule, checkAt(1));
    await hours(5);
    expect({ pauses, failures, count: names.length }).toEqual({ pauses: [], failures: 0, count: 4 });
    others.set(OLD, content.newer);
    await hours(2);
    expect(pauses).toHaveLength(1);
    expect(names).toContain(OLD);
  });

  it('is a doubt while the latest backup cannot be read, unless it is removed and others remain', async () => {
    const latest = 'logs-20210101T000000Z.backup';
    names = [OLD, latest];
    others.set(OLD, new Error('archived')).set(latest, new Error('no such file'));
    const check = checkAt(1);
    const doubts = [];
    for (const left of [names, [OLD], []]) {
      names = left;
      doubts.push(await check.check(leading.signal).catch(errorText));
    }
    expect(doubts).toEqual([
      `${latest} cannot be read: no such file`,
      `${OLD} cannot be read: archived`,
      `${OLD} cannot be read: archived`,
    ]);
    names = [OLD];
    others.set(OLD, content.newer);
    await check.check(leading.signal);
    expect(pauses).toHaveLength(1);
  });

  it('may be the latest backup if that is damaged, but not an older one', async () => {
    others.set(OLD, content.newer.subarray(0, -1));
    await expect(checkAt(1).check(leading.signal)).rejects.toThrow(`${OLD} cannot be read`);
    names.push('logs-20210101T000000Z.backup');
    await checkAt(1).check(leading.signal);
    expect(pauses).toEqual([]);
  });

  it('is not hidden behind a new backup while it cannot be read', async () => {
    others.set(OLD, new Error('access denied'));
    lead(runBackupSchedule, checkAt(1));
    await hours(2);
    expect(names).toEqual([OLD]);
    expect(failures).toBeGreaterThan(0);
  });

  it('is not replaced when the clock repeats its time', async () => {
    const name = backupName('logs', clock.wallMs(), '.recent.backup');
    const later = backupName('logs', clock.wallMs() + 30_000, '.recent.backup');
    names = [name, later];
    for (const each of names) others.set(each, content.newer);
    lead((deps, signal) => new RecentBackups(deps, () => 1).run(signal), checkAt(1));
    await after(30_000);
    expect(failures).toBe(1);
    expect(names.filter((each) => each === later)).toHaveLength(1);
  });
});
