/**
 * Settings for the faults of a simulated disk, and counters of faults that have occurred. The settings can change at any time
 * during a run. Other faults are method calls on the disk: crash, damage, stall, wipe.
 */
export interface DiskFaults {
  /** Typical latencies. Some random latencies are much longer. */
  readMs: number;
  /** For a batch without sync, which is only written to the page cache. */
  writeMs: number;
  syncMs: number;
  /** Added to every sync, as on overloaded shared storage. */
  syncDelayMs: number;
  /** For each operation: the whole disk stalls for up to `stallMaxMs`. */
  stallProbability: number;
  stallMaxMs: number;
  /** The disk is full. Every operation that creates or extends a file fails with ENOSPC until this is false again. */
  isFull: boolean;
  /** For each write: it fails with EIO, and may still take effect. */
  writeErrorProbability: number;
  /** For each synced write: the data is written, but the fsync fails with EIO. */
  syncErrorProbability: number;
}

export function healthyDisk(): DiskFaults {
  return {
    readMs: 0.05,
    writeMs: 0.1,
    syncMs: 1,
    syncDelayMs: 0,
    stallProbability: 0,
    stallMaxMs: 5_000,
    isFull: false,
    writeErrorProbability: 0,
    syncErrorProbability: 0,
  };
}

export interface DiskCounts {
  processCrashes: number;
  powerLosses: number;
  /** Batches that were lost in a crash. They were unsynced or in flight. */
  lostBatches: number;
  /** Slots of files with a mixture of old and new bytes, and batches of which only a part was written. */
  tornWrites: number;
  /** Flipped bits, and the other kinds of damage. */
  bitFlips: number;
  stalls: number;
  fullDisk: number;
  writeErrors: number;
  syncErrors: number;
  wipes: number;
}

export function noDiskCounts(): DiskCounts {
  return {
    processCrashes: 0,
    powerLosses: 0,
    lostBatches: 0,
    tornWrites: 0,
    bitFlips: 0,
    stalls: 0,
    fullDisk: 0,
    writeErrors: 0,
    syncErrors: 0,
    wipes: 0,
  };
}

/** Returns an error like those of the file system. `openNodeStorage` recognises faults of the disk by `code` and `syscall`. */
export function diskError(
  code: 'ENOSPC' | 'EIO',
  doing: string,
  syscall: 'write' | 'fsync' = 'write',
): Error {
  const what = code === 'EIO' ? 'i/o error' : 'no space left on device';
  return Object.assign(new Error(`${code}: ${what}, ${doing}`), { code, syscall });
}
