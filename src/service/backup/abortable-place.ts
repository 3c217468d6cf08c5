/** Keeps a store of backups that hangs from delaying the end of a term, and with it a stop. */
import { setMaxListeners } from 'node:events';
import { abortable } from '../../shared/abort.js';
import type { BackupPlace } from './backup-place.js';

/**
 * Like `place`, but lists, reads and removals reject as soon as `signal` aborts. Their requests run on until their own time limits.
 * A save has its own signal, and is awaited because it must remove its partial file.
 */
export function abortablePlace(place: BackupPlace, signal: AbortSignal): BackupPlace {
  setMaxListeners(0, signal); // One for each read in flight. The callers limit those.
  async function unlessAborted<T>(request: () => Promise<T>): Promise<T> {
    signal.throwIfAborted();
    return await abortable(request(), signal);
  }

  return {
    description: place.description,
    list: (clusterId) => unlessAborted(() => place.list(clusterId)),
    remove: (clearance) => unlessAborted(() => place.remove(clearance)),
    async *read(name, onSize) {
      const chunks = place.read(name, onSize)[Symbol.asyncIterator]();
      try {
        for (;;) {
          const next = await unlessAborted(() => chunks.next());
          if (next.done === true) return;
          yield next.value;
        }
      } finally {
        // A generator returns only after its pending read.
        await abortable(Promise.resolve(chunks.return?.()), signal);
      }
    },
    save: (name, content, saving) => place.save(name, content, saving),
    close: () => place.close(),
  };
}
