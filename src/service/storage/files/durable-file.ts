/**
 * The interface to the small files beside the database. `local-durable-files.ts` implements it for the real file system. The
 * simulator implements it with a disk that tears writes and loses unsynced data.
 *
 * Names are plain file names within the node's directory. Errors of the file system are thrown unchanged; the caller decides
 * which ones are fatal.
 */
export interface DurableFiles {
  /** Returns the whole file, or undefined if there is none. */
  read(name: string): Promise<Uint8Array | undefined>;
  /**
   * Writes a new file beside the old one, syncs it, renames it over the old one and syncs the directory. After a crash the
   * file has either the old or the new content, and never a mixture.
   */
  replace(name: string, bytes: Uint8Array): Promise<void>;
  /** Removes the file if it is there, durably. */
  remove(name: string): Promise<void>;
  /** Opens an existing file for writes in place. */
  openSlots(name: string): Promise<SlotFile>;
}

/** A file of fixed size that is overwritten in place, one aligned slot at a time. */
export interface SlotFile {
  /**
   * Overwrites `bytes.length` bytes at `offset` and syncs them. After a crash during the call, that range may contain any
   * mixture of old and new bytes. Nothing outside of it changes.
   */
  write(offset: number, bytes: Uint8Array): Promise<void>;
  close(): Promise<void>;
}
