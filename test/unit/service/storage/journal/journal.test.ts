/** The two layouts of the journal, the change from one to the other, and batches that take several records. */
import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { featureLevelWrite } from '../../../../../src/service/catalog/cluster/feature-level.js';
import { levelOf } from '../../../../../src/service/catalog/features.js';
import { openNodeStorageIn } from '../../../../../src/service/storage/directory/open-node-storage.js';
import { Journal } from '../../../../../src/service/storage/journal/journal.js';
import { BLOCK_BYTES, JOURNAL_FILES, LAYOUT } from '../../../../../src/service/storage/journal/layout.js';
import { decodePayload, encodePayload } from '../../../../../src/service/storage/journal/payload-codec.js';
import {
  blocksOfCopy,
  encodeCopy,
  intactPayload,
} from '../../../../../src/service/storage/journal/record-copies.js';
import { scanJournal } from '../../../../../src/service/storage/journal/scan.js';
import { HARD_STATE_KEY } from '../../../../../src/service/storage/keys.js';
import { encodeHardState } from '../../../../../src/service/storage/meta-codec.js';
import {
  append,
  commands,
  JOURNAL_SEGMENT_BYTES,
  mirrorJournal,
  nodeOptions,
  readLog,
} from '../node-fixture.js';
import { SimulatedEnvironment } from '../simulated-environment.js';

const IDENTITY = { directoryId: 'd'.repeat(32), fileBytes: JOURNAL_SEGMENT_BYTES };
const OPTIONS = nodeOptions('simulated', { makeDirectoryId: () => IDENTITY.directoryId });

const scan = (disk: SimulatedEnvironment) => scanJournal(disk, IDENTITY, OPTIONS);
const finishes = (work: Promise<unknown>) =>
  work.then(
    () => true,
    (error: unknown) => {
      expect(error).toMatchObject({ kind: 'STORAGE_WRITE_FAILED' });
      return false;
    },
  );

describe('the layout', () => {
  test('has the bytes of release 3ad03d55 below the level that mirrors it', async () => {
    const disk = new SimulatedEnvironment();
    const storage = await openNodeStorageIn(disk, OPTIONS);
    const level = featureLevelWrite({ level: levelOf('mirroredJournal') - 1, programVersion: '1.0.0' });
    for (let index = 1; index <= 20; index++) {
      await append(storage, commands(index, 1, 1, 300 * index));
      if (index === 1) await storage.applyBatch(1, [level]);
    }
    const hash = createHash('sha256');
    for (const name of JOURNAL_FILES) hash.update((await disk.read(name))!);
    // Of the files that the release wrote for the same calls.
    expect(hash.digest('hex').slice(0, 32)).toBe('e4c266839df8074deda5c54930f525d4');
  });

  test('is mirrored as soon as the identity file has the level, wherever a crash interrupts the change', async () => {
    // The last adjacent record lies at every place of both segments.
    for (let count = 1; count <= 17; count++) {
      for (let step = 2, isDone = false; !isDone; step++) {
        const disk = new SimulatedEnvironment();
        const settings = { ...OPTIONS, batchBytes: 1_000_000 };
        const storage = await openNodeStorageIn(disk, settings);
        for (let index = 1; index <= count; index++) await append(storage, commands(index, 1, 1));
        const log = readLog(storage);
        // The first step writes the identity file.
        disk.plan({ step, kept: 0, fraction: 0.001 });
        isDone = await finishes(mirrorJournal(storage));
        const restarted = disk.restart();
        expect(readLog(await openNodeStorageIn(restarted, settings))).toEqual(log);
        expect((await scan(restarted)).last?.place.layout).toBe(LAYOUT.mirrored);
      }
    }
  });

  test('of a mirrored copy keeps payload away from the start of every block', () => {
    const place = { layout: LAYOUT.mirrored, segment: 0, block: 0 } as const;
    for (const blocks of [1, 2, 3]) {
      for (let length = blocks * BLOCK_BYTES - 48; length < blocks * BLOCK_BYTES - 34; length++) {
        const payload = Buffer.from(Array.from({ length }, (_, at) => 1 + (at % 251)));
        const copy = encodeCopy({ sequence: 1, payload }, IDENTITY.directoryId, place);
        expect(copy.length).toBe(blocksOfCopy(place.layout, length) * BLOCK_BYTES);
        for (let at = BLOCK_BYTES; at < copy.length; at += BLOCK_BYTES) expect(copy[at]).toBe(0);
        expect(payload.equals(intactPayload(copy, place.layout, length)!)).toBe(true);
      }
    }
  });
});

describe('a batch of several records', () => {
  const settings = { ...OPTIONS, journalRecordBytes: 1 };
  const hardState = { term: 2, votedFor: undefined, commitIndex: 6 };

  test.each(['adjacent', 'mirrored'])(
    'leaves a valid log after a crash at any step, in the %s layout',
    async (layout) => {
      const ends = new Set<number>();
      for (let step = 1, isDone = false; !isDone; step++) {
        const disk = new SimulatedEnvironment();
        const storage = await openNodeStorageIn(disk, settings);
        await append(storage, commands(1, 2, 1));
        if (layout === 'mirrored') await mirrorJournal(storage);
        disk.plan({ step, kept: 20, fraction: 0 });
        isDone = await finishes(
          storage.appendLog({ hardState, truncateFrom: 2, entries: commands(2, 5, 2) }),
        );
        const restarted = disk.restart();
        const written = decodePayload((await scan(restarted)).last!.payload).hardState;
        const { log, hardState: found } = await openNodeStorageIn(restarted, settings);
        // Also what was written: an older program must start on it.
        for (const { commitIndex } of [written, found])
          expect(commitIndex).toBe(log.termAt(2) === 2 ? log.lastIndex : 0);
        ends.add(log.lastIndex);
      }
      expect([...ends]).toEqual([2, 3, 4, 5, 6]);
    },
  );

  /** A directory with entries 1 to 3, of which the database says that 6 are committed if `isStored`. */
  async function withThreeEntries(isStored: boolean): Promise<SimulatedEnvironment> {
    const disk = new SimulatedEnvironment();
    const storage = await openNodeStorageIn(disk, { ...OPTIONS, batchBytes: 1_000_000 });
    await append(storage, commands(1, 3, 2));
    if (isStored) {
      await storage.close();
      await disk.store!.batch([{ kind: 'put', key: HARD_STATE_KEY, value: encodeHardState(hardState) }], {
        sync: true,
      });
    }
    return disk.restart();
  }

  test.each([
    ['the journal alone', false],
    ['the database too', true],
  ])(
    'that release 3ad03d55 left unfinished in %s, with the final commit index, is accepted',
    async (_, isStored) => {
      let disk = await withThreeEntries(isStored);
      const found = await scan(disk);
      const last = found.last!;
      const payload = encodePayload({ ...decodePayload(last.payload), hardState });
      await Journal.rewriteLast(disk, Object.assign(found, { last: { ...last, payload } }));
      for (let start = 0; start < 2; start++) {
        const storage = await openNodeStorageIn(disk, OPTIONS);
        expect([storage.log.lastIndex, storage.hardState]).toEqual([3, { ...hardState, commitIndex: 3 }]);
        disk = disk.restart();
      }
    },
  );

  test('is the only excuse for a commit index beyond the log', async () => {
    await expect(openNodeStorageIn(await withThreeEntries(true), OPTIONS)).rejects.toThrow(
      'entry 6 was committed here, but the log ends at 3',
    );
  });
});
