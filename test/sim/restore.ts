/** `sexton restore` for a simulated machine. The production code decides what the restored catalog contains. */
import {
  firstIndexAfterRestore,
  isKeptByRestore,
  valueAfterRestore,
  writesAfterRestore,
} from '../../src/service/catalog/cluster/after-restore.js';
import type { CatalogReader } from '../../src/service/catalog/types.js';
import { silentLogger } from '../../src/shared/logger.js';
import { randomHexId } from '../../src/shared/random.js';
import { openNodeStorageIn } from '../../src/service/storage/directory/open-node-storage.js';
import { CHAIN_ORIGIN } from '../../src/service/storage/log/chain.js';
import { type CatalogRecord, encodeChunk } from '../../src/service/storage/snapshot/chunk.js';
import { drawSizes } from './disk-sizes.js';
import type { Machine } from './machine.js';
import { ProcessScope } from './process-scope.js';

/** Where the log of a restored cluster begins, and its catalog there. */
export interface RestoredState {
  readonly index: number;
  /** In key order. */
  readonly records: readonly CatalogRecord[];
}

const RESTORED_TERM = 1;

export function stateAfterRestore(
  backup: CatalogReader,
  records: readonly CatalogRecord[],
  backupIndex: number,
): RestoredState {
  const index = firstIndexAfterRestore(backupIndex);
  const writes = writesAfterRestore(backup, index);
  const kept = records
    .filter(([key]) => isKeptByRestore(key) && writes.every((write) => Buffer.compare(write.key, key) !== 0))
    .map(([key, value]): CatalogRecord => [key, valueAfterRestore(backup, key, value)]);
  const written = writes.flatMap(({ key, value }): CatalogRecord[] =>
    value === undefined ? [] : [[key, value]],
  );
  return { index, records: [...kept, ...written].sort(([a], [b]) => Buffer.compare(a, b)) };
}

/** The steps of `service/storage/directory/restore-directory.ts`, on a simulated disk. */
export async function restoreDisk(
  { disk, deps, host, member: memberId }: Machine,
  { index, records }: RestoredState,
): Promise<void> {
  const directory = `/${host}`;
  const storage = await openNodeStorageIn(
    disk.environment(new ProcessScope(`${host} restore`), { directory, memberId }),
    {
      directory,
      clusterId: deps.settings.clusterId,
      memberId,
      logger: silentLogger,
      // The uid of the cluster follows from these ids.
      makeDirectoryId: () => randomHexId(deps.random.fork('directory id')),
      restoredFrom: 'b'.repeat(32),
      ...drawSizes(deps.random.fork('restore')),
    },
  );
  const hardState = { term: RESTORED_TERM, votedFor: undefined, commitIndex: 0 };
  await storage.appendLog({ hardState, truncateFrom: undefined, entries: [] });
  const meta = { index, term: RESTORED_TERM, configuration: { voters: [], learners: [] } };
  const install = await storage.beginSnapshotInstall({ meta, chain: CHAIN_ORIGIN });
  const contents = [
    { kind: 'records', records },
    { kind: 'end', recordCount: records.length },
  ] as const;
  for (const [sequence, content] of contents.entries())
    await install.write(encodeChunk({ snapshotIndex: index, sequence, content }));
  await install.commit();
  await storage.completeRestore();
  await storage.close();
}
