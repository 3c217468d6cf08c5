/**
 * P11 on a local directory in which other programs write files without this store. A conditional delete is stopped before
 * each of its system calls, a writer writes in between, then the process continues and dies before each later call. Every
 * file of the writer exists afterwards for the next process, and the listed file is either gone or still listed.
 *
 * Processes are simulated: every call of `node:fs/promises` is counted for the process that made it. A dead process never
 * gets an answer. The files are real.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { LocalStore } from '../../../../src/service/objectstore/local/store.js';
import { SkewedClock } from '../../../support/clocks.js';

type Call = (...args: unknown[]) => Promise<unknown>;

const world = vi.hoisted(() => ({ running: undefined as AsyncLocalStorage<Process> | undefined }));

// The calls of a dead process never return, and must not take the threads of the next one.
vi.mock('../../../../src/shared/thread-pool.js', () => ({ THREADS: { bucket: Infinity } }));
vi.mock('../../../../src/service/objectstore/frequent-file-calls.js', () => import('node:fs/promises'));
vi.mock('node:fs/promises', async (importActual) => {
  const actual = await importActual<Record<string, unknown>>();
  const wrapped = Object.entries(actual).map(([name, value]) => {
    if (typeof value !== 'function' || name === 'default') return [name, value];
    const call = value as Call;
    return [
      name,
      async (...args: unknown[]) => {
        const process = world.running?.getStore();
        await process?.beforeCall(name, args[0], args[2]);
        return call(...args);
      },
    ];
  });
  return Object.fromEntries(wrapped) as Record<string, unknown>;
});

const running = new AsyncLocalStorage<Process>();
world.running = running;

/** Counts its system calls. `meanwhile` runs before one of them. From call `diesBefore` on, none is made. */
class Process {
  readonly calls: string[] = [];
  readonly #stopsBefore: number;
  readonly #diesBefore: number;
  readonly #meanwhile: () => Promise<void> | void;
  #die: () => void = () => undefined;
  readonly #dead = new Promise<void>((resolve) => (this.#die = resolve));

  constructor(
    stopsBefore = Infinity,
    diesBefore = Infinity,
    meanwhile: () => Promise<void> | void = () => {},
  ) {
    this.#stopsBefore = stopsBefore;
    this.#diesBefore = diesBefore;
    this.#meanwhile = meanwhile;
  }

  async beforeCall(name: string, _path?: unknown, _options?: unknown): Promise<void> {
    const at = this.calls.push(name) - 1;
    if (at === this.#stopsBefore) await running.run(new Process(), async () => this.#meanwhile());
    if (at >= this.#diesBefore) {
      this.#die();
      await new Promise(() => undefined);
    }
  }

  /** Resolves when `work` is done or the process is dead. */
  async run(work: () => Promise<unknown>): Promise<void> {
    await Promise.race([running.run(this, work), this.#dead]);
  }
}

const call = { signal: new AbortController().signal };
const KEY = 'app/date=2026-01-01/a.parquet';
const NEW = 'of the next life';

let base: string;
let root: string;

beforeEach(() => {
  base = mkdtempSync(join(tmpdir(), 'sexton-crash-'));
});
afterEach(() => {
  rmSync(base, { recursive: true });
});

const openStore = (clock = new SkewedClock()): LocalStore =>
  new LocalStore({ directory: root, clock, durable: false, mountTable: () => Promise.resolve([]) });

/** Writes like Parseable on a local drive: without the store, under the final name. */
function write(body: string): void {
  const path = join(root, KEY);
  mkdirSync(dirname(path), { recursive: true });
  // Another inode and another time, like any new file. Another size too, because clocks of file systems are coarse.
  rmSync(path, { force: true });
  writeFileSync(path, body);
}

async function listed(store: LocalStore): Promise<string[]> {
  return (await store.listObjects({ prefix: 'app/' }, call)).items.map(({ key }) => key);
}

/** The purge of a successor: deletes until a listing is empty. */
async function purge(store: LocalStore): Promise<void> {
  for (;;) {
    const { items } = await store.listObjects({ prefix: 'app/' }, call);
    if (items.length === 0) return;
    const targets = items.map(({ key, etag }) => ({ key, ifMatch: etag! }));
    await (await store.prepareDelete(targets, call)).send(call);
  }
}

/** A new bucket with one old file, and a leader's prepared delete of that file. */
async function preparedDelete(): Promise<() => Promise<unknown>> {
  root = mkdtempSync(join(base, 'bucket-'));
  write('old');
  const store = openStore();
  const { items } = await store.listObjects({ prefix: 'app/' }, call);
  const targets = items.map(({ key, etag }) => ({ key, ifMatch: etag! }));
  const prepared = await store.prepareDelete(targets, call);
  return () => prepared.send(call);
}

/** The positions of its calls, from the first that changes anything. */
async function callsOfDelete(): Promise<number[]> {
  const process = new Process();
  await process.run(await preparedDelete());
  expect(process.calls).toContain('rename');
  return [...process.calls.keys()].slice(process.calls.indexOf('mkdir'));
}

/** After a process died: a successor, then a much later one, which also removes leftover files. */
async function expectNewIncarnation(where: string): Promise<void> {
  expect(await listed(openStore()), where).toEqual([KEY]);
  expect(readFileSync(join(root, KEY), 'utf8'), where).toBe(NEW);
  const later = new SkewedClock();
  later.shiftMs = 2 * 60 * 60 * 1000;
  expect(await listed(openStore(later)), where).toEqual([KEY]);
  const left = readdirSync(join(root, '%~~tmp')).filter((name) => !name.startsWith('reserve'));
  expect(left, where).toEqual([]);
}

it('deletes on a condition on a full disk, in the reserved space', async () => {
  const work = await preparedDelete();
  const reserves = ['reserve', 'reserve-0', 'reserve-1'].map((name) => join(root, '%~~tmp', name));
  const process = new Process();
  process.beforeCall = (name) => {
    const isRefused = ['mkdir', 'writeFile'].includes(name) && reserves.some(existsSync);
    const error = Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
    return isRefused ? Promise.reject(error) : Promise.resolve();
  };
  let outcomes: unknown;
  await process.run(async () => (outcomes = await work()));
  expect(outcomes).toEqual([{ kind: 'deleted' }]);
  expect(await listed(openStore())).toEqual([]);
  expect(reserves.every(existsSync)).toBe(true);
});

it('deletes beside a writer that takes all free space, with long names and after a death', async () => {
  await preparedDelete();
  const store = openStore();
  const folder = join(root, 'app', 'd'.repeat(200), 'e'.repeat(200));
  mkdirSync(folder, { recursive: true });
  for (let nth = 0; nth < 899; nth++) writeFileSync(join(folder, `${'f'.repeat(200)}${nth}`), '');
  renameSync(join(root, '%~~tmp', 'reserve.deletes'), join(root, '%~~tmp', 'dead.deletes'));
  const { items } = await store.listObjects({ prefix: 'app/' }, call);
  const targets = items.map(({ key, etag }) => ({ key, ifMatch: etag! }));
  const batches = await Promise.all(
    [0, 450].map((at) => store.prepareDelete(targets.slice(at, at + 450), call)),
  );
  const process = new Process();
  const error = Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
  process.beforeCall = (name, _path, options) => {
    const needsSpace =
      name === 'mkdir' || (name === 'writeFile' && (options as { flag?: string }).flag !== 'r+');
    return needsSpace ? Promise.reject(error) : Promise.resolve();
  };
  let outcomes: unknown;
  await process.run(async () => (outcomes = await Promise.all(batches.map((batch) => batch.send(call)))));
  expect(outcomes).toEqual([450, 450].map((length) => Array.from({ length }, () => ({ kind: 'deleted' }))));
  expect(await listed(openStore())).toEqual([]);
});

it('passes the probe on a full disk, and says that it is full', async () => {
  root = mkdtempSync(join(base, 'bucket-'));
  await openStore().probe(call);
  await openStore().putObject('.sexton/owner.json', Buffer.from('{}'), {}, call);
  const process = new Process();
  const error = Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
  process.beforeCall = (name) => (name === 'writeFile' ? Promise.reject(error) : Promise.resolve());
  await process.run(async () =>
    expect((await openStore().probe(call)).writeProblem).toContain('the volume is full'),
  );
});

it.each([
  ['ENOTSUP', 'UNSUPPORTED'],
  ['EPERM', 'ACCESS_DENIED'],
])('fails the probe on a file system without hard links, and names them (%s)', async (code, kind) => {
  root = mkdtempSync(join(base, 'bucket-'));
  const process = new Process();
  const error = Object.assign(new Error(code), { code, syscall: 'link' });
  process.beforeCall = (name) => (name === 'link' ? Promise.reject(error) : Promise.resolve());
  const message = expect.stringContaining('supports hard links') as string;
  await process.run(() => expect(openStore().probe(call)).rejects.toMatchObject({ kind, message }));
});

it("skips the volume's unreadable lost+found, and no other unreadable folder", async () => {
  root = mkdtempSync(join(base, 'bucket-'));
  write('old');
  for (const name of ['lost+found', 'private', 'app/lost+found']) mkdirSync(join(root, name));
  const process = new Process();
  const error = Object.assign(new Error('EACCES: permission denied'), { code: 'EACCES' });
  process.beforeCall = (name, path) =>
    name === 'readdir' && /(found|private)$/.test(String(path)) ? Promise.reject(error) : Promise.resolve();
  await process.run(async () => {
    const store = openStore();
    const { commonPrefixes } = await store.listObjects({ prefix: '', delimiter: '/' }, call);
    expect(commonPrefixes).toEqual(['app/', 'private/']);
    for (const prefix of ['lost+found/', 'private/', 'app/'])
      await expect(store.listObjects({ prefix }, call)).rejects.toMatchObject({ kind: 'ACCESS_DENIED' });
  });
});

describe('a conditional delete on a local directory, stopped at each system call', () => {
  it.each([
    ['a writer replaces the file', (): void => write(NEW)],
    [
      'a successor purges, and the next life is written',
      async (): Promise<void> => {
        await purge(openStore());
        write(NEW);
      },
    ],
  ])('and killed at each later one: %s', async (_what, meanwhile) => {
    for (const stop of await callsOfDelete()) {
      for (let die = stop, lived = false; !lived; die++) {
        const process = new Process(stop, die, meanwhile);
        await process.run(await preparedDelete());
        await expectNewIncarnation(
          `stopped before ${stop}, killed before ${die}: ${process.calls.join(' ')}`,
        );
        lived = process.calls.length <= die;
      }
    }
  });

  it('and a process that completes it is killed at each of its own calls', async () => {
    for (const stop of await callsOfDelete()) {
      for (let dieHelping = 0; ; dieHelping++) {
        const work = await preparedDelete();
        // The new file is moved aside, and the process that moved it dies.
        const first = new Process(stop, Infinity, () => write(NEW));
        const isMoved = (): boolean => first.calls.slice(stop).includes('rename');
        const dead = new Promise<void>((resolve) => {
          const before = first.beforeCall.bind(first);
          first.beforeCall = async (name) => {
            if (isMoved()) {
              resolve();
              await new Promise(() => undefined);
            }
            await before(name);
          };
        });
        await Promise.race([first.run(work), dead]);
        if (!isMoved()) break;
        const second = new Process(Infinity, dieHelping);
        await second.run(() => listed(openStore()));
        await expectNewIncarnation(`stopped before ${stop}, its helper killed before ${dieHelping}`);
        if (second.calls.length <= dieHelping) break;
      }
    }
  });

  it('and completed by another process meanwhile: the file is deleted exactly once', async () => {
    for (const stop of await callsOfDelete()) {
      const process = new Process(stop, Infinity, async () => {
        await purge(openStore());
      });
      await process.run(await preparedDelete());
      expect(await listed(openStore()), `stopped before ${stop}`).toEqual([]);
    }
  });

  it('never proves a prefix empty while one of its files is moved aside, at any call of the moving process', async () => {
    for (const stop of await callsOfDelete()) {
      for (let look = stop + 1, lookedAt = true; lookedAt; look++) {
        let seen: string[] = [KEY];
        const work = await preparedDelete();
        const process = new Process(stop, Infinity, () => write(NEW));
        const before = process.beforeCall.bind(process);
        process.beforeCall = async (name) => {
          if (process.calls.length === look)
            seen = await running.run(new Process(), () => listed(openStore()));
          await before(name);
        };
        await process.run(work);
        lookedAt = process.calls.length > look;
        expect(seen, `replaced before ${stop}, listed before ${look}`).toEqual([KEY]);
        await expectNewIncarnation(`replaced before ${stop}, listed before ${look}`);
      }
    }
  });
});
