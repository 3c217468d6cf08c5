/** Tests the simulated disk: it makes the same promises as LevelDB and a file system, and each fault behaves as described. */
import { describe, expect, it } from 'vitest';
import { FatalError } from '../../src/shared/fatal.js';
import type { Operation } from '../../src/service/storage/key-value-store.js';
import { settle } from '../support/clocks.js';
import { caseSeeds, SEED } from '../support/suite/random-cases.js';
import { keyValueStoreSuite } from '../unit/service/storage/key-value-store-suite.js';
import {
  append,
  commands,
  mirrorJournal,
  put as write,
  readCatalog,
  readLog,
} from '../unit/service/storage/node-fixture.js';
import { Machine } from './disk-fixture.js';
import { Prng } from './prng.js';
import { ProcessScope } from './process-scope.js';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const text = (value: Uint8Array | undefined): string | undefined =>
  value === undefined ? undefined : new TextDecoder().decode(value);
const put = (key: string, value: string): Operation => ({
  kind: 'put',
  key: bytes(key),
  value: bytes(value),
});

describe('a crash', () => {
  it('of the process keeps everything that has reached the operating system', async () => {
    const machine = new Machine();
    const store = await machine.create();
    await machine.run(store.batch([put('a', '1')], { sync: true }));
    await machine.run(store.batch([put('b', '2')], { sync: false }));
    machine.crash('process');
    const reopened = await machine.open();
    expect([text(reopened.getSync(bytes('a'))), text(reopened.getSync(bytes('b')))]).toEqual(['1', '2']);
  });

  it('of the power keeps synced data and a prefix of the rest', async () => {
    const lengths = new Set<number>();
    for (const seed of caseSeeds(200, { atLeast: 200 })) {
      const machine = new Machine(seed);
      const store = await machine.create();
      await machine.run(store.batch([put('k0', '')], { sync: true }));
      for (let at = 1; at <= 4; at++) await machine.run(store.batch([put(`k${at}`, '')], { sync: false }));
      expect(machine.disk.durableGet(bytes('k1'))).toBeUndefined();
      machine.crash('power');
      const reopened = await machine.open();
      const found = [0, 1, 2, 3, 4].map((at) => reopened.getSync(bytes(`k${at}`)) !== undefined);
      const length = found.lastIndexOf(true) + 1;
      expect(length).toBeGreaterThanOrEqual(1);
      expect(found.slice(0, length)).not.toContain(false);
      expect(machine.disk.counts.lostBatches).toBe(5 - length);
      lengths.add(length);
    }
    expect(lengths).toEqual(new Set([1, 2, 3, 4, 5]));
  });

  it('keeps batches that a later sync has covered', async () => {
    for (const seed of caseSeeds(20)) {
      const machine = new Machine(seed);
      const store = await machine.create();
      await machine.run(store.batch([put('a', '')], { sync: false }));
      await machine.run(store.batch([put('b', '')], { sync: true }));
      expect(machine.disk.durableGet(bytes('a'))).toBeDefined();
      machine.crash('power');
      expect(machine.disk.peek(bytes('a'))).toBeDefined();
    }
  });

  it.each(['process', 'power'] as const)('(%s) decides randomly about a batch in flight', async (kind) => {
    const survived = new Set<boolean>();
    for (const seed of caseSeeds(50, { atLeast: 50 })) {
      const machine = new Machine(seed);
      const store = await machine.create();
      let answered = false;
      void store.batch([put('a', ''), put('b', '')], { sync: true }).then(() => (answered = true));
      machine.crash(kind);
      await machine.idle();
      expect(answered).toBe(false);
      const reopened = await machine.open();
      const found = reopened.getSync(bytes('a')) !== undefined;
      expect(reopened.getSync(bytes('b')) !== undefined).toBe(found);
      survived.add(found);
    }
    expect(survived.size).toBe(2);
  });

  it('may keep either of two batches in flight without the other', async () => {
    const outcomes = new Set<string>();
    for (const seed of caseSeeds(200, { atLeast: 200 })) {
      const machine = new Machine(seed);
      const store = await machine.create();
      for (const key of ['a', 'b']) void store.batch([put(key, '')], { sync: false });
      machine.crash('power');
      outcomes.add(['a', 'b'].filter((key) => machine.disk.peek(bytes(key)) !== undefined).join(''));
    }
    expect(outcomes).toEqual(new Set(['', 'a', 'b', 'ab']));
  });

  it('replaces a file completely or not at all', async () => {
    const outcomes = new Set<string | undefined>();
    for (const seed of caseSeeds(100, { atLeast: 100 })) {
      const machine = new Machine(seed);
      await machine.run(machine.files.replace('f', bytes('before')));
      void machine.files.replace('f', bytes('after.'));
      machine.crash(seed % 2 === 0 ? 'power' : 'process');
      outcomes.add(text(await machine.run(machine.files.read('f'))));
    }
    expect(outcomes).toEqual(new Set(['before', 'after.']));
  });

  it('may revert an unsynced rename of a killed process until any file is synced', async () => {
    const outcomes = new Set<string | undefined>();
    for (const seed of caseSeeds(200, { atLeast: 200 })) {
      const machine = new Machine(seed);
      await machine.run(machine.files.replace('f', bytes('before')));
      void machine.files.replace('f', bytes('after.'));
      machine.crash('process');
      const seen = text(machine.disk.visibleFile('f'));
      const syncs = seed % 2 === 0;
      if (syncs) await machine.run(machine.files.replace('other', bytes('')));
      machine.crash('power');
      const left = text(machine.disk.visibleFile('f'));
      if (syncs) expect(left).toBe(seen);
      else outcomes.add(`${seen} then ${left}`);
    }
    expect(outcomes).toContain('after. then before');
  });

  it('tears only the slot that is being written', async () => {
    const outcomes = new Set<string | undefined>();
    let torn = 0;
    for (const seed of caseSeeds(200, { atLeast: 200 })) {
      const machine = new Machine(seed);
      const environment = machine.disk.environment(machine.scope);
      await machine.run(environment.files.replace('f', bytes('aaaaBBBBcccc')));
      const slots = await machine.run(environment.files.openSlots('f'));
      await machine.run(slots.write(4, bytes('CCCC')));
      void slots.write(4, bytes('DDDD'));
      machine.crash(seed % 2 === 0 ? 'power' : 'process');
      const left = text(await machine.run(machine.files.read('f'))) ?? '';
      expect(left).toMatch(/^aaaa[CD]{4}cccc$/);
      outcomes.add(left.slice(4, 8));
      torn += machine.disk.counts.tornWrites;
    }
    expect(outcomes.size).toBeGreaterThan(4);
    expect(torn).toBeGreaterThan(20);
  });

  it('ends all writes and answers of a dead process', async () => {
    const machine = new Machine();
    const store = await machine.create();
    machine.crash('process');
    let heard = false;
    void store.batch([put('a', '')], { sync: true }).finally(() => (heard = true));
    await machine.idle();
    expect(heard).toBe(false);
    expect(machine.disk.peek(bytes('a'))).toBeUndefined();
  });
});

describe('a paused process', () => {
  it('gets the answers to its writes when it continues; the disk does not wait', async () => {
    const machine = new Machine();
    const store = await machine.create();
    let heard = false;
    void store.batch([put('a', '')], { sync: true }).then(() => (heard = true));
    machine.scope.pause();
    await machine.idle();
    expect([heard, machine.disk.durableGet(bytes('a')) !== undefined]).toEqual([false, true]);
    machine.scope.resume();
    await settle();
    expect(heard).toBe(true);
  });
});

describe('a fault', () => {
  it('stall: delays all operations until it ends', async () => {
    const machine = new Machine();
    const store = await machine.create();
    const before = machine.scheduler.nowMs;
    const writing = store.batch([put('a', '')], { sync: true });
    machine.disk.stall(700);
    await machine.run(writing);
    expect(machine.scheduler.nowMs - before).toBeGreaterThanOrEqual(700);
    machine.faults.stallProbability = 1;
    await machine.run(store.batch([put('b', '')], { sync: false }));
    expect(machine.disk.counts.stalls).toBe(2);
  });

  it('full disk: refuses operations that need space, and closes the store permanently', async () => {
    const machine = new Machine();
    const store = await machine.create();
    await machine.run(machine.files.replace('slots', bytes('12')));
    machine.faults.isFull = true;
    const refused = { code: 'ENOSPC' };
    await expect(machine.run(store.batch([put('a', '')], { sync: false }))).rejects.toMatchObject(refused);
    await expect(machine.run(machine.files.replace('f', bytes('')))).rejects.toMatchObject(refused);
    const slots = await machine.run(machine.files.openSlots('slots'));
    await machine.run(slots.write(0, bytes('3')));
    machine.faults.isFull = false;
    await expect(machine.run(store.batch([put('b', '')], { sync: false }))).rejects.toMatchObject(refused);
    expect(machine.disk.counts.fullDisk).toBe(2);
    machine.faults.isFull = true;
    machine.crash('process');
    await expect(machine.open()).rejects.toMatchObject({ kind: 'DATA_DIRECTORY_UNUSABLE' });
    machine.faults.isFull = false;
    expect((await machine.open()).getSync(bytes('a'))).toBeUndefined();
  });

  it.each(['writeError', 'syncError'] as const)(
    '%s of a node that starts is not damage: it starts again once the disk takes writes',
    async (kind) => {
      const machine = new Machine();
      machine.faults[`${kind}Probability`] = 1;
      await expect(machine.openNode()).rejects.toMatchObject({ kind: 'STORAGE_WRITE_FAILED' });
      machine.faults[`${kind}Probability`] = 0;
      machine.crash('process');
      await machine.bootstrapped();
    },
  );

  it.each(['writeError', 'syncError'] as const)(
    '%s: what was refused may be there afterwards',
    async (kind) => {
      const survived = new Set<boolean>();
      for (const seed of caseSeeds(60, { atLeast: 60 })) {
        const machine = new Machine(seed);
        const store = await machine.create();
        machine.faults[`${kind}Probability`] = 1;
        const failing = machine.run(store.batch([put('a', '')], { sync: true }));
        await expect(failing).rejects.toMatchObject({ code: 'EIO' });
        machine.faults[`${kind}Probability`] = 0;
        expect(machine.disk.counts[`${kind}s`]).toBe(1);
        expect(machine.disk.peek(bytes('a'))).toBeUndefined();
        machine.crash('power');
        survived.add(machine.disk.peek(bytes('a')) !== undefined);
      }
      expect(survived.size).toBe(2);
    },
  );

  it('a flipped bit in the last record of the log loses only that record, also after a power failure', async () => {
    for (const seed of caseSeeds(20)) {
      const machine = new Machine(seed);
      const store = await machine.create();
      for (const value of ['1', '2']) await machine.run(store.batch([put('a', value)], { sync: true }));
      await machine.run(store.batch([put('a', '3')], { sync: false }));
      machine.crash('power');
      const left = text(machine.disk.peek(bytes('a')));
      expect(machine.disk.damage(new Prng(seed), ['tail'])?.place).toBe('tail');
      const { store: reopened, tear } = await machine.run(
        machine.disk.environment(machine.scope).openDatabase(),
      );
      expect(text(reopened.getSync(bytes('a')))).toBe(left === '3' ? '2' : '1');
      expect(tear).toMatchObject({ file: 'db/000007.log' });
      // Data that was opened once is in a table by now.
      machine.crash('process');
      expect(machine.disk.damage(new Prng(seed), ['tail'])).toBeUndefined();
    }
  });

  it('wipe: removes everything', async () => {
    const machine = new Machine();
    const store = await machine.create();
    await machine.run(store.batch([put('a', '')], { sync: true }));
    machine.crash('process');
    machine.disk.wipe();
    expect(machine.disk.isEmpty).toBe(true);
    expect(await machine.run(machine.disk.environment(machine.scope).databaseExists())).toBe(false);
  });

  it('a second process finds the database locked', async () => {
    const machine = new Machine();
    await machine.create();
    machine.scope = new ProcessScope('another');
    await expect(machine.open()).rejects.toMatchObject({ kind: 'DATA_DIRECTORY_LOCKED' });
  });
});

describe("a node's storage", () => {
  it('opens on it, also after each kind of crash', async () => {
    for (const seed of caseSeeds(40, { atLeast: 4 })) {
      const machine = new Machine(seed);
      let storage = await machine.bootstrapped();
      await machine.run(append(storage, commands(1, 5, 1)));
      await machine.run(storage.applyBatch(3, [write('key', 'value')]));
      const log = readLog(storage);
      void append(storage, commands(6, 2, 1));
      await machine.steps(seed % 4);
      machine.crash(seed % 2 === 0 ? 'power' : 'process');
      storage = await machine.openNode();
      expect(readLog(storage).slice(0, 5)).toEqual(log);
      expect([0, 3]).toContain(storage.appliedIndex);
      const applied = storage.appliedIndex === 3 ? ['key=value'] : [];
      expect(await machine.run(readCatalog(storage))).toEqual(applied);
      await machine.run(storage.close());
    }
  });

  it('survives a crash at any moment of its first start', async () => {
    for (const seed of caseSeeds(150, { atLeast: 30 })) {
      const machine = new Machine(seed);
      void machine.bootstrapped().catch(() => undefined);
      await machine.steps(seed % 15);
      machine.crash(seed % 2 === 0 ? 'power' : 'process');
      const storage = await machine.openNode();
      expect(storage.log.lastIndex).toBe(0);
    }
  });

  it('keeps what it read at a start, also if its sync had failed before and one more thing goes wrong', async () => {
    let reread = 0;
    for (const seed of caseSeeds(40, { atLeast: 40 })) {
      const machine = new Machine(seed);
      const before = await machine.bootstrapped();
      await machine.run(append(before, commands(1, 2, 1)));
      machine.faults.syncErrorProbability = 1;
      await expect(machine.run(append(before, commands(3, 1, 1)))).rejects.toThrow('EIO');
      machine.faults.syncErrorProbability = 0;
      machine.crash('process');
      // The page cache may still have the entry, and a member promises everything that it has read.
      const log = readLog(await machine.openNode());
      if (log.length === 3) reread++;
      machine.crash('power');
      expect(machine.disk.damage(new Prng(seed), ['tail'])).toBeDefined();
      expect(readLog(await machine.openNode())).toEqual(log);
    }
    expect(reread).toBeGreaterThan(0);
  });

  it('detects all damage that has an effect, and reports it', async () => {
    const found = new Map<string, { refused: number; harmless: number }>();
    for (const seed of caseSeeds(200, { atLeast: 200 })) {
      const machine = new Machine(seed);
      // Otherwise the log is in the journal alone, and the database has no entry to damage.
      let storage = await machine.bootstrapped(0);
      await machine.run(append(storage, commands(1, 20, 1)));
      if (seed % 5 !== 0) await machine.run(mirrorJournal(storage));
      await machine.run(append(storage, commands(21, 2, 1)));
      if (seed % 2 === 0) await machine.run(storage.applyBatch(22, [write('key', 'value')]));
      const log = readLog(storage);
      machine.crash(seed % 3 === 0 ? 'power' : 'process');
      const { place } = machine.disk.damage()!;
      const count = found.get(place) ?? { refused: 0, harmless: 0 };
      found.set(place, count);
      try {
        storage = await machine.openNode();
        expect(readLog(storage)).toEqual(log);
        count.harmless += 1;
      } catch (error) {
        expect(error).toBeInstanceOf(FatalError);
        expect((error as FatalError).kind).toBe('STORAGE_DAMAGED');
        expect((error as FatalError).message).toContain('/data/n1');
        count.refused += 1;
      }
      expect(machine.disk.counts.bitFlips).toBe(1);
    }
    expect([...found.keys()].sort()).toEqual([
      'cut',
      'database',
      'entry',
      'identity',
      'journal',
      'log',
      'tail',
      'zeros',
    ]);
    for (const place of ['entry', 'database', 'identity', 'cut']) expect(found.get(place)?.harmless).toBe(0);
    expect(found.get('log')).toEqual({
      refused: expect.toSatisfy(Boolean),
      harmless: expect.toSatisfy(Boolean),
    });
    // Records that the end of the database's log has lost are restored from the journal, which contains each of them twice.
    for (const place of ['tail', 'journal', 'zeros']) {
      expect(found.get(place)).toMatchObject({ refused: 0, harmless: expect.toSatisfy(Boolean) });
    }
  });
});

describe('one seed', () => {
  it('determines the whole run', async () => {
    const trace = async (seed: number): Promise<string> => {
      const machine = new Machine(seed);
      Object.assign(machine.faults, { stallProbability: 0.02, stallMaxMs: 50 });
      const lines: string[] = [];
      let store = await machine.create();
      for (let round = 0; round < 20; round++) {
        for (let at = 0; at < 10; at++) {
          void store
            .batch([put(`${round}/${at}`, 'x')], { sync: at % 3 === 0 })
            .then(() => lines.push(`${machine.scheduler.nowMs} ${round}/${at}`));
        }
        await machine.steps(5);
        machine.crash(round % 2 === 0 ? 'power' : 'process');
        store = await machine.open();
      }
      machine.disk.forEachVisible({ gte: bytes(''), lt: bytes('~') }, (key) => lines.push(text(key)!));
      return [...lines, JSON.stringify(machine.disk.counts)].join('\n');
    };
    expect(await trace(SEED)).toBe(await trace(SEED));
    expect(await trace(SEED)).not.toBe(await trace(SEED + 1));
  });

  it('is fast: ten thousand batches with open snapshots', async () => {
    const machine = new Machine();
    const store = await machine.create();
    const started = process.cpuUsage();
    let snapshot = store.snapshot();
    for (let round = 0; round < 100; round++) {
      const batches = Array.from({ length: 100 }, (_, at) =>
        store.batch(
          Array.from({ length: 5 }, (_, one) =>
            put(`${(round * 7919 + at * 31 + one * 13) % 20_011}`, 'v'.repeat(100)),
          ),
          { sync: at % 2 === 0 },
        ),
      );
      await machine.run(Promise.all(batches));
      snapshot = store.snapshot();
    }
    const { user, system } = process.cpuUsage(started);
    expect(store.getSync(bytes('0'), snapshot)).toBeDefined();
    // It takes 0.3 s of CPU time on a fast machine. The limit is much higher, because it must only detect work that grows with
    // the contents.
    expect((user + system) / 1000).toBeLessThan(15_000);
  });
});

/** Runs beside the shared test suite, which awaits the store and knows nothing about a scheduler. */
keyValueStoreSuite('simulated disk', async () => {
  const machine = new Machine();
  const store = await machine.create();
  let isOver = false;
  const pump = async (): Promise<void> => {
    while (!isOver) await (machine.disk.queue.inFlight > 0 ? machine.steps(1) : settle());
  };
  const pumping = pump();
  return {
    store,
    dispose: async () => {
      isOver = true;
      await pumping;
    },
  };
});
