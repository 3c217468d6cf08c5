/** A start restores lost copies of the journal, and says so. */
import { describe, expect, test, vi } from 'vitest';
import { silentLogger } from '../../../../../src/shared/logger.js';
import { openNodeStorageIn } from '../../../../../src/service/storage/directory/open-node-storage.js';
import {
  BLOCK_BYTES,
  JOURNAL_FILES,
  locationsOf,
} from '../../../../../src/service/storage/journal/layout.js';
import { type PlacedRecord, scanJournal } from '../../../../../src/service/storage/journal/scan.js';
import { diskError } from '../../../../sim/disk-faults.js';
import {
  append,
  commands,
  JOURNAL_SEGMENT_BYTES,
  mirrorJournal,
  nodeOptions,
  readLog,
} from '../node-fixture.js';
import { Crash, SimulatedEnvironment } from '../simulated-environment.js';

const IDENTITY = { directoryId: 'd'.repeat(32), fileBytes: JOURNAL_SEGMENT_BYTES };
const OPTIONS = nodeOptions('simulated', {
  makeDirectoryId: () => IDENTITY.directoryId,
  batchBytes: 1_000_000,
});

/** A disk after a crash, whose latest entries are only in the journal. */
async function written(count: number, isMirrored = true) {
  const running = new SimulatedEnvironment();
  const storage = await openNodeStorageIn(running, OPTIONS);
  await append(storage, commands(1, 1, 1));
  if (isMirrored) await mirrorJournal(storage);
  for (let index = 2; index <= count; index++)
    await append(storage, commands(index, 1, 1, 2_500 * (index % 3)));
  return { disk: running.restart(), log: readLog(storage) };
}

async function start(disk: SimulatedEnvironment) {
  const warn = vi.fn<typeof silentLogger.warn>();
  const storage = await openNodeStorageIn(disk, { ...OPTIONS, logger: { ...silentLogger, warn } });
  return { log: readLog(storage), warnings: warn.mock.calls };
}

function makeUnreadable(disk: SimulatedEnvironment, ...names: string[]): void {
  const read = disk.read.bind(disk);
  vi.spyOn(disk, 'read').mockImplementation((name) =>
    names.includes(name) ? Promise.reject(diskError('EIO', 'read')) : read(name),
  );
}

/** Damages the checksummed part of the first copy of a record. Returns the file of the second copy. */
async function damage(disk: SimulatedEnvironment, beforeLast: number): Promise<string> {
  const journal = await scanJournal(disk, IDENTITY, OPTIONS);
  const [record] = journal.after(journal.lastSequence - 1 - beforeLast, (what) => new Error(what));
  const [first, second] = locationsOf((record as PlacedRecord).place, 1, JOURNAL_SEGMENT_BYTES / BLOCK_BYTES);
  const bytes = Uint8Array.from((await disk.read(JOURNAL_FILES[first.file]))!);
  bytes[first.block * BLOCK_BYTES + 38]! ^= 1;
  await disk.replace(JOURNAL_FILES[first.file], bytes);
  return JOURNAL_FILES[second.file];
}

describe.each([true, false])('mirrored: %s', (isMirrored) => {
  test('the remains of earlier rounds are not taken for damage', async () => {
    for (let count = 1; count <= 40; count++) {
      const { disk, log } = await written(count, isMirrored);
      expect(await start(disk)).toEqual({ log, warnings: [] });
    }
  });

  test.each([
    [0, /after a crash/],
    [2, /check the disk/],
  ])('a damaged copy %i records before the last is logged once', async (beforeLast, advice) => {
    const { disk, log } = await written(30, isMirrored);
    await damage(disk, beforeLast);
    const healed = [
      expect.objectContaining({ event: 'storage.healed', records: 1 }),
      expect.stringMatching(advice),
    ];
    expect(await start(disk)).toEqual({ log, warnings: [healed] });
    expect(await start(disk.restart())).toEqual({ log, warnings: [] });
  });
});

describe('a read error', () => {
  test.each(JOURNAL_FILES)('in %s loses nothing, wherever a crash interrupts the repair', async (name) => {
    for (let step = 1, isDone = false; !isDone; step++) {
      const { disk, log } = await written(30);
      makeUnreadable(disk, name);
      disk.plan({ step, kept: 0, fraction: 0.5 });
      const started = await start(disk).catch((error: unknown) => {
        if (!(error instanceof Crash)) throw error;
      });
      isDone = started !== undefined;
      if (started) expect(started).toMatchObject({ log, warnings: [[{ file: name }, expect.any(String)]] });
      const again = await start(disk.restart());
      expect(again.log).toEqual(log);
      if (isDone) expect(again.warnings).toEqual([]);
    }
  });

  const refused = { kind: 'STORAGE_DAMAGED', message: expect.stringMatching(/journal-\d.*cannot read it/s) };

  test('is refused in both files', async () => {
    const { disk } = await written(5);
    makeUnreadable(disk, ...JOURNAL_FILES);
    await expect(start(disk)).rejects.toMatchObject(refused);
  });

  test.each(JOURNAL_FILES)('in %s is refused while one file has both copies', async (name) => {
    const { disk } = await written(30, false);
    makeUnreadable(disk, name);
    await expect(start(disk)).rejects.toMatchObject(refused);
  });

  test('is refused if the last record of the other file is broken', async () => {
    const { disk } = await written(5);
    makeUnreadable(disk, await damage(disk, 0));
    await expect(start(disk)).rejects.toMatchObject(refused);
  });
});
