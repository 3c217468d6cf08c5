/** The leader makes backups at regular times, and keeps the newest. */
import { readFile } from 'node:fs/promises';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { backupName, backupsOf, witnessName } from '../../../../src/service/backup/backup-names.js';
import type { BackupPlace } from '../../../../src/service/backup/backup-place.js';
import { runBackupSchedule, runRecentBackups } from '../../../../src/service/backup/schedule.js';
import { CAUTIOUS_KEYS } from '../../../../src/service/bucket-layout/default-layout.js';
import { foreignSignOf } from '../../../../src/service/bucket-layout/foreign-data.js';
import { Duty } from '../../../../src/shared/duty.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';
import { backupFixture } from './support.js';

const HOUR_MS = 3_600_000;

const UID = 'a'.repeat(32);

/** Real backups. */
let content: Record<'own' | 'foreign', Buffer>;
beforeAll(async () => {
  const fixture = await backupFixture();
  const backupOf = async (clusterUid: string) =>
    readFile(await fixture.backup(clusterUid, [{ kind: 'assignClusterUid', clusterUid }]));
  content = { own: await backupOf(UID), foreign: await backupOf('b'.repeat(32)) };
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
let retains: boolean;
let filesMax: number;
let duty: Duty;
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
  retains = false;
  filesMax = Infinity;
  duty = new Duty(clock);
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
    if (names.length >= filesMax) throw Object.assign(new Error('cannot write'), { code: 'ENOSPC' });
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
    if (retains) return Promise.reject(new Error('the object is still retained'));
    names = names.filter((each) => each !== name);
    return Promise.resolve();
  },
  close: () => undefined,
};

async function* backup(): AsyncGenerator<Uint8Array> {
  yield await Promise.resolve(Buffer.from('content'));
}

function lead(run = runBackupSchedule): void {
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
        witnesses: { list: () => place.list(), saved: () => undefined },
        recorder: { record: () => Promise.resolve(undefined), backedUp: () => undefined },
        changeCount: () => 0,
        duty,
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

describe.each<[string, typeof runBackupSchedule]>([
  ['a regular backup', runBackupSchedule],
  ['a backup of recent changes', runRecentBackups],
])('%s', (_, run) => {
  it('is saved again within five minutes after somebody has removed it', async () => {
    lead(run);
    await after(30_000);
    await after(30_000);
    expect(names).toHaveLength(1);
    names = [];
    await after(300_000);
    expect(names).toHaveLength(1);
  });

  it('has failed if the location accepts it and does not keep it', async () => {
    lead((deps, signal) => run({ ...deps, place: { ...place, save: () => Promise.resolve() } }, signal));
    await after(30_000);
    await after(120_000);
    expect(duty.failure).toContain('was saved, but is not listed');
  });
});

describe('backups of recent changes', () => {
  let changeCount: number;
  const leadWithChanges = () =>
    lead((deps, signal) => runRecentBackups({ ...deps, changeCount: () => changeCount }, signal));
  const agesMs = () => backupsOf('logs', names, '.recent.backup').map(({ atMs }) => clock.wallMs() - atMs);
  const agesSeconds = () => agesMs().map((ms) => Math.floor(ms / 1_000));

  it('follow a change within a second, then pause, and never push out the regular ones', async () => {
    const regular = [3, 2, 1].map((hours) => backupName('logs', clock.wallMs() - hours * HOUR_MS));
    names = [...regular];
    changeCount = 1;
    leadWithChanges();
    await after(10_000);
    await after(30_000);
    expect(agesSeconds()).toEqual([30]);
    changeCount++;
    await after(1_000);
    expect(agesSeconds()).toEqual([31, 0]);
    for (; changeCount < 32; changeCount++) await after(1_000);
    expect(agesSeconds()).toEqual([10, 0]);
    expect(names.slice(0, 3)).toEqual(regular);
    expect(names.map((name) => foreignSignOf(CAUTIOUS_KEYS, name))).not.toContain(undefined);
  });

  it.each([
    ['10 s after one that a slow place has delayed', 7, 10_000],
    ['a minute for each MB after a large one, which makes 1.44 GB a day', 20e6, 1_200_000],
  ])('follow %s', async (_, sizeBytes, pauseMs) => {
    let saves = 0;
    async function* slow() {
      if (++saves === 1) clock.advanceSync(65_000);
      yield await Promise.resolve(Buffer.alloc(sizeBytes));
    }
    lead((deps, signal) => runRecentBackups({ ...deps, backup: slow, changeCount: () => saves }, signal));
    await after(10_000);
    await after(pauseMs - 1);
    expect(saves).toBe(1);
    await after(1);
    expect(saves).toBe(2);
  });

  it('do not pile up while purges are paused', async () => {
    isPaused = true;
    leadWithChanges();
    for (changeCount = 1; changeCount < 6; changeCount++) await after(30_000);
    expect(agesSeconds()).toEqual([30, 0]);
  });

  it('follow within two minutes of the end of a long outage', async () => {
    [changeCount, refuses] = [1, true];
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
    expect(warnings).toContainEqual(expect.objectContaining({ event: 'backup.kept' }));
  });

  it("name the lost cluster's newest intact backup, although it is not due for removal", async () => {
    const contents = [content.foreign, content.foreign, content.foreign, content.foreign.subarray(0, 40)];
    others = new Map(contents.map((each, day) => [backupName('logs', day * 86_400_000), each]));
    names = [...others.keys()];
    lead();
    for (let hour = 0; hour < 3; hour++) await after(HOUR_MS);
    expect(warnings).toEqual([expect.objectContaining({ event: 'backup.kept', count: 4 })]);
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

  it('remove none of the newest, and are tried again when the place refuses them', async () => {
    const old = [1, 2, 3].map((day) => backupName('logs', day * 86_400_000));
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

describe.each<[string, typeof runBackupSchedule]>([
  ['a regular backup', runBackupSchedule],
  ['a backup of recent changes', runRecentBackups],
])('a location that is too full for %s', (_, run) => {
  const ofDay = (day: number): string => backupName('logs', day * 86_400_000);
  const old = [1, 2, 3, 4, 5, 6].map(ofDay);
  const fill = (...files: readonly string[]): void => {
    names = [...files];
    filesMax = files.length;
  };
  const oldOnes = (): readonly string[] => names.filter((name) => old.includes(name));

  it('loses the backups beyond the count, and gets the new one at once', async () => {
    fill(...old);
    lead(run);
    await clock.advance(11_000);
    expect(failures).toBe(0);
    expect(oldOnes()).toEqual(old.slice(run === runBackupSchedule ? 4 : 3));
    expect(names.length).toBe(oldOnes().length + 1);
  });

  it('names a count that makes room', async () => {
    fill(...old);
    lead((deps, signal) => run({ ...deps, keepCount: 28 }, signal));
    await clock.advance(HOUR_MS);
    expect(duty.failure).toContain('restart every member with --backup-keep 3,');
    expect([names, reads]).toEqual([old, []]);
  });

  it('P13: loses nothing during a pause or a recovery, and says so', async () => {
    fill(...old);
    isPaused = true;
    lead(run);
    await clock.advance(HOUR_MS);
    expect(duty.failure).toContain('Old backups are kept while');
    expect(names).toEqual(old);
  });

  it('P10: loses nothing while the rollback check cannot mark a newer backup', async () => {
    fill(...old);
    const witnesses = { list: () => Promise.reject(new Error('not protected')), saved: () => undefined };
    lead((deps, signal) => run({ ...deps, witnesses }, signal));
    await clock.advance(HOUR_MS);
    expect([duty.failure, names]).toEqual(['not protected', old]);
  });

  it.each<[string, (name: string) => void]>([
    ['damaged', (name) => others.set(name, content.own.subarray(0, -1))],
    ['unreadable', (name) => others.set(name, new Error('access denied'))],
    ["another cluster's", (name) => others.set(name, content.foreign)],
    ['marked', (name) => names.push(`${name}.keep`)],
  ])('P13: keeps three good backups, and those that are %s', async (_, spoil) => {
    fill(...old, ofDay(7), backupName('logs', clock.wallMs() + 1e10));
    for (const name of [ofDay(1), ofDay(6), ofDay(7)]) spoil(name);
    const before = [...names];
    refuses = true;
    lead((deps, signal) => run({ ...deps, everyMs: 1 }, signal));
    await clock.advance(HOUR_MS);
    expect(names).toEqual(before.filter((name) => name !== ofDay(2)));
  });
});

it('a lower count removes nothing from a location with room before the next regular backup', async () => {
  const old = [5, 4, 3, 2, 1].map((minutes) => backupName('logs', clock.wallMs() - minutes * 60_000));
  names = [...old];
  lead();
  lead(runRecentBackups);
  await clock.advance(HOUR_MS / 2);
  expect(names.slice(0, -1)).toEqual(old);
});

it('a name says when the backup began, and others are not taken for backups', () => {
  const name = backupName('logs', Date.UTC(2026, 11, 21, 4, 15, 59, 999));
  expect(name).toBe('logs-20261221T041559Z.backup');
  expect(
    backupsOf('logs', [name, `${name}.partial-1`, 'logs-x.backup', 'logs-20261399T041559Z.backup']),
  ).toEqual([{ name, atMs: Date.UTC(2026, 11, 21, 4, 15, 59) }]);
});

describe('after a save', () => {
  it('a place that retains its objects causes no failure and no further backup', async () => {
    names = [1, 2, 3, 4, 5, 6, 7].map((day) => backupName('logs', day * 86_400_000, '.recent.backup'));
    retains = true;
    lead(runRecentBackups);
    await clock.advance(HOUR_MS);
    expect({ failures, count: names.length, warned: warnings.length }).toEqual({
      failures: 0,
      count: 8,
      warned: 4,
    });
  });

  it('the recorder hears of a backup only when it is listed and can be read', async () => {
    const recorded = { name: 'file', generation: 1, sequence: 1, isInRecovery: false };
    const backedUp: unknown[] = [];
    const recorder = {
      record: () => Promise.resolve(recorded),
      backedUp: (each: unknown) => void backedUp.push(each),
    };
    others.set(backupName('logs', clock.wallMs()), new Error('slow down'));
    lead((deps, signal) => runBackupSchedule({ ...deps, recorder }, signal));
    await clock.advance(10_000);
    expect([names.length, backedUp]).toEqual([1, []]);
    others.clear();
    await clock.advance(120_000);
    expect([names.length, backedUp]).toEqual([1, [recorded]]);
  });

  it('a backup that cannot be read is a failure, and no old one is removed for it', async () => {
    const old = [1, 2, 3].map((day) => backupName('logs', day * 86_400_000));
    names = [...old];
    others.set(backupName('logs', clock.wallMs()), new Error('kms:Decrypt is not allowed'));
    lead();
    await clock.advance(HOUR_MS / 2);
    expect(duty.failure).toMatch(/was saved, but cannot be read: kms:Decrypt/);
    expect(names).toEqual([...old, ...others.keys()]);
  });
});

it('a backup of another cluster with this name is neither replaced nor taken for ours', async () => {
  const backup = backupName('logs', clock.wallMs());
  const foreign = [
    backup,
    witnessName({ clusterId: 'logs', uid: 'b'.repeat(32), generation: 3, hasProtections: false }, 0),
  ];
  others.set(backup, content.foreign);
  names = [...foreign];
  lead();
  await clock.advance(5_000);
  expect(names).toEqual([...foreign, backupName('logs', clock.wallMs() - 4_000)]);
});

it('a backup with a mark is never removed', async () => {
  const marked = backupName('logs', 0);
  names = [marked, `${marked}.keep`];
  lead();
  await clock.advance(5 * HOUR_MS);
  expect(backupsOf('logs', names)).toHaveLength(4);
  expect(names).toContain(marked);
});
