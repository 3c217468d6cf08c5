/** Leaders with a catalog in memory, which share one backup location. */
import { onTestFinished } from 'vitest';
import { encodeBackup } from '../../../../src/service/backup/backup-file.js';
import { backupFrames } from '../../../../src/service/backup/backup-frames.js';
import { backupName, RECENT_SUFFIX } from '../../../../src/service/backup/backup-names.js';
import type { BackupPlace } from '../../../../src/service/backup/backup-place.js';
import { ChangeRecord } from '../../../../src/service/backup/change-record.js';
import { Recorder } from '../../../../src/service/backup/recorder.js';
import { Witnesses } from '../../../../src/service/backup/witnesses.js';
import { readMeta } from '../../../../src/service/catalog/queries.js';
import type { Command, CommandEnvelope } from '../../../../src/service/catalog/types.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { CHAIN_ORIGIN } from '../../../../src/service/storage/log/chain.js';
import { encodeChunk } from '../../../../src/service/storage/snapshot/chunk.js';
import { VirtualClock } from '../../../support/clocks.js';
import { envelope, RAISE_LEVEL, TestCatalog } from '../catalog/support/memory-catalog.js';

export const UID = 'a'.repeat(32);

export type Leader = ReturnType<BackupLocation['leader']>;

export class BackupLocation {
  readonly clock = new VirtualClock();
  readonly files = new Map<string, Buffer>();
  isFull = false;
  retains = false;
  failingListings = 0;
  #term = 0;

  readonly place: BackupPlace = {
    description: 'vault',
    list: () =>
      this.failingListings-- > 0
        ? Promise.reject(new Error('down'))
        : Promise.resolve([...this.files.keys()]),
    save: async (name, content) => {
      if (this.isFull) throw new Error('full');
      this.files.set(name, Buffer.concat(await Array.fromAsync(content)));
    },
    read: (name) => this.#read(name),
    remove: ({ scope }) =>
      this.retains ? new Promise(() => undefined) : Promise.resolve(void this.files.delete(scope)),
    close: () => undefined,
  };

  /** After the pending removals. */
  async generationFiles(): Promise<readonly string[]> {
    await new Promise(setImmediate);
    return [...this.files.keys()].filter((name) => name.endsWith('.witness'));
  }

  first(clusterUid = UID): Leader {
    const bind: Command = { kind: 'bindBucket', bucketId: 'bucket', replaces: undefined };
    const beginning: Command[] = [RAISE_LEVEL, { kind: 'assignClusterUid', clusterUid }, bind];
    return this.leader(beginning.map((command) => envelope(command, { stampMs: this.clock.wallMs() })));
  }

  /** A new leader whose disk has this log. It records only when a test asks for it. */
  leader(earlier: readonly CommandEnvelope[]) {
    const { place, clock } = this;
    const catalog = new TestCatalog();
    const log = [...earlier];
    for (const entry of earlier) catalog.applyEnvelope(entry);
    const changes = new ChangeRecord();
    const apply = (command: Command) => {
      clock.advanceSync(1);
      const entry = envelope(command, { stampMs: clock.wallMs() });
      const result = catalog.applyEnvelope(entry);
      log.push(entry);
      changes.add(
        [{ index: catalog.index, envelope: entry, result, decision: catalog.last!.decision }],
        catalog.store,
      );
      return result;
    };
    const term = new AbortController();
    const deps = {
      place,
      clusterId: 'logs',
      catalog: () => catalog.store,
      clock,
      logger: silentLogger,
      leading: term.signal,
    };
    const majority = { isLost: false };
    const witnesses = new Witnesses({
      ...deps,
      term: ++this.#term,
      propose: (command) =>
        majority.isLost ? Promise.reject(new Error('no majority')) : Promise.resolve(apply(command)),
    });
    const recorder = new Recorder({ ...deps, witnesses, changes, maySave: Promise.resolve() });
    void recorder.removeOld();
    onTestFinished(() => term.abort(new Error('the test is over')));
    return {
      catalog: catalog.store,
      changes,
      majority,
      witnesses,
      recorder,
      apply,
      snapshot: (): readonly CommandEnvelope[] => [...log],
      isOutdated: () => witnesses.look().then(() => readMeta(catalog.store).pausedByRestore),
      /** Applies the commands, and records them. */
      async run(...commands: readonly Command[]): Promise<void> {
        for (const command of commands) {
          const result = apply(command);
          if (!result.ok) throw new Error(result.refusal.message);
        }
        await recorder.record();
      },
      async backUp(): Promise<string> {
        const recorded = await recorder.record();
        clock.advanceSync(1_000);
        const name = backupName('logs', clock.wallMs(), RECENT_SUFFIX);
        await place.save(name, backupOf(catalog));
        if (recorded !== undefined) recorder.backedUp(recorded, await place.list());
        return name;
      },
    };
  }

  async *#read(name: string): AsyncGenerator<Buffer> {
    yield await Promise.resolve(this.files.get(name)!);
  }
}

function backupOf({ store, index }: TestCatalog): AsyncIterable<Uint8Array> {
  const records = store.entries();
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield encodeChunk({ snapshotIndex: index, sequence: 0, content: { kind: 'records', records } });
    yield encodeChunk({
      snapshotIndex: index,
      sequence: 1,
      content: { kind: 'end', recordCount: records.length },
    });
  }
  const header = {
    meta: { index, term: 1, configuration: { voters: [], learners: [] } },
    chain: CHAIN_ORIGIN,
  };
  const snapshot = { header, catalog: store, approximateSizeBytes: 0, chunks: chunks() };
  return encodeBackup(backupFrames(snapshot, { clusterId: 'logs', createTimeMs: 0 }));
}
