import { vi } from 'vitest';
import { LevelStore } from '../../../../src/service/storage/level-store.js';
import type { NodeStorage } from '../../../../src/service/storage/node-storage.js';

/** Leaves LevelDB's files as a process does that is killed after its last write: the log has everything since the start. */
export async function closeWithoutFlush(storage: NodeStorage): Promise<void> {
  const flush = vi.spyOn(LevelStore.prototype, 'flush').mockResolvedValue();
  await storage.close().finally(() => flush.mockRestore());
}
