/** What a check depends on, and all its limits. */
import type { AuditCatalog } from '../../../service/audit/catalog-port.js';
import type { Lister } from '../../../service/audit/lister.js';
import { MINUTE_MS } from '../../../shared/time-units.js';
import type { Share } from './budget.js';
import type { CheckFindingKind, FindingFile } from './findings.js';
import type { ReadAhead } from './read-ahead.js';

export interface CheckLimits {
  /** A writer needs less than this from the upload of a file to its snapshot. Younger files are never called hidden. */
  readonly settleMs: number;
  /** The files and the days that a finding names. */
  readonly sampleMax: number;
  /** Objects in the folder of one day, and files in its manifests. A larger day makes the check incomplete. */
  readonly dayFilesMax: number;
  /** Snapshots of one stream, and the entries in all of them. More make the check incomplete. */
  readonly snapshotsMax: number;
  readonly entriesMax: number;
  /** A snapshot or a manifest, as it is stored and after decompression. A larger one is a finding. */
  readonly storedBytesMax: number;
  readonly decodedBytesMax: number;
  readonly memoDaysMax: number;
}

export const CHECK_LIMITS: CheckLimits = {
  settleMs: 15 * MINUTE_MS,
  sampleMax: 20,
  dayFilesMax: 250_000,
  snapshotsMax: 10_000,
  entriesMax: 250_000,
  storedBytesMax: 64 * 2 ** 20,
  decodedBytesMax: 2 ** 30,
  memoDaysMax: 3_660,
};

export interface CheckDeps {
  readonly lister: Lister;
  readonly catalog: Pick<AuditCatalog, 'lookUp' | 'current' | 'releasedNodeUrls'>;
  /** The time by the store's clock. */
  readonly storeNowMs: () => number;
  /** The signal of the lister. */
  readonly signal: AbortSignal;
  readonly limits?: Partial<CheckLimits>;
  /** Default: a budget for this check alone, and parsing in this process. A node passes one: see `contained-check.ts`. */
  readonly share?: Share;
  /** Lists the days of the stream in parallel, and downloads their manifests early. */
  readonly readAhead?: ReadAhead | undefined;
  /** Awaited between pieces of work of a few milliseconds. Default: the next turn of the event loop. */
  readonly takeTurn?: () => Promise<void>;
  /** For a caller that lists the unfinished uploads of the whole bucket itself. */
  readonly skipUploads?: boolean;
  /** Receives all hidden files, up to 1,000 at a time. */
  readonly onHiddenFiles?: (kind: CheckFindingKind, files: readonly FindingFile[]) => Promise<void>;
}
