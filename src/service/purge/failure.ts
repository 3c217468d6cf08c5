/**
 * The reasons why an attempt at a stream ends early, as a closed set, and the text that an operator reads.
 *
 * {@link PurgeFailure}: the store caused it. Either it is retried, or it is blocked until an operator acts.
 * {@link PurgeStopped}: we stopped it, because of a pause, the end of leadership, or nothing left to do.
 * Both are caught where the attempt is settled and never leave this folder. Any other exception is unexpected.
 */
import { retryCommand } from '../../shared/vocabulary/deleted-stream.js';
import type { BlockedReason, StreamRecord } from '../catalog/types.js';
import { ObjectStoreError, type StoreErrorKind } from '../objectstore/object-store.js';

/** `paused`: by a pause or a hold. An event reports its end. */
export type StopReason = 'leadership' | 'paused' | 'gone';

export class PurgeStopped extends Error {
  override readonly name = 'PurgeStopped';
  readonly because: StopReason;

  constructor(because: StopReason) {
    super(`purge stopped: ${because}`);
    this.because = because;
  }
}

/**
 * P12: the writer has begun a new incarnation below the prefix without the catalog. Nothing more is deleted there.
 */
export class StreamRecreated extends Error {
  override readonly name: string = 'StreamRecreated';
  /** By the clock of the writer. */
  readonly createdMs: number;
  /** The key of the metadata that shows the new incarnation. */
  readonly key: string;

  constructor(createdMs: number, key: string) {
    super(
      `a new incarnation of the stream began at ${new Date(createdMs).toISOString()}: ${JSON.stringify(key)}`,
    );
    this.createdMs = createdMs;
    this.key = key;
  }
}

/** After a restore: objects that are newer than the deleted stream, without metadata that would show whose they are. */
export class PossibleSuccessor extends StreamRecreated {
  override readonly name = 'PossibleSuccessor';

  /** `createdMs`: the earliest possible time, by the store's clock. */
  constructor(createdMs: number, key: string) {
    super(createdMs, key);
    this.message =
      `${JSON.stringify(key)} was written after the grace period, and the catalog has lost some of its history: ` +
      'it may belong to a later incarnation';
  }
}

export class PurgeFailure extends Error {
  override readonly name = 'PurgeFailure';
  readonly outcome: 'retrying' | 'blocked';
  /** NONE unless blocked. */
  readonly blockedReason: BlockedReason;
  /** The failure concerns the whole bucket. Trying other streams is pointless until the store has been probed again. */
  readonly storeWide: boolean;
  /** The deletes that the store confirmed in this attempt did not last. They do not shorten the backoff. */
  readonly noProgress: boolean;

  /** `outcome`: `retrying`, or the reason for the block. */
  constructor(
    outcome: 'retrying' | Exclude<BlockedReason, 'NONE'>,
    message: string,
    options: ErrorOptions & { readonly storeWide?: boolean; readonly noProgress?: boolean } = {},
  ) {
    super(message, options);
    this.outcome = outcome === 'retrying' ? 'retrying' : 'blocked';
    this.blockedReason = outcome === 'retrying' ? 'NONE' : outcome;
    this.storeWide = options.storeWide ?? false;
    this.noProgress = options.noProgress ?? false;
  }
}

/** Error kinds that only an operator can resolve (P5). Other kinds are resolved by a retry or by the next listing. */
const REASON_OF_KIND = {
  ACCESS_DENIED: 'ACCESS_DENIED',
  BAD_CREDENTIALS: 'BAD_CREDENTIALS',
  OBJECT_LOCKED: 'OBJECT_LOCKED',
  NO_SUCH_BUCKET: 'BUCKET_MISSING',
  UNSUPPORTED: 'STORE_UNSUITABLE',
} as const satisfies Partial<Record<StoreErrorKind, BlockedReason>>;
type BlockingKind = keyof typeof REASON_OF_KIND;

function isBlockingKind(kind: StoreErrorKind): kind is BlockingKind {
  return Object.hasOwn(REASON_OF_KIND, kind);
}

export function isBlocking(error: ObjectStoreError): boolean {
  return isBlockingKind(error.kind);
}

/** What the request did. */
const STORE_ACTIONS = {
  listObjects: 'listing objects',
  listVersions: 'listing versions',
  listUploads: 'listing unfinished uploads',
  deleteObjects: 'deleting objects',
  abortUpload: 'aborting an unfinished upload',
  listMetadata: 'listing the metadata of a stream',
  readMetadata: 'reading the metadata of a stream',
  readMarker: "reading the bucket's marker",
} as const;
export type StoreAction = keyof typeof STORE_ACTIONS;

/** The purge or the sweep that has sent a request. */
interface Work {
  readonly env: { readonly store: { readonly description: string } };
  readonly stream: Pick<StreamRecord, 'tenant' | 'name' | 'incarnation'>;
}

/** Converts a request's error into the failure that is shown and committed. `subject`: a key or a prefix. */
export function failureOf(
  error: ObjectStoreError,
  action: StoreAction,
  subject: string,
  { env, stream }: Work,
): PurgeFailure {
  const code = error.code ?? error.kind;
  const what = `${STORE_ACTIONS[action]} in ${env.store.description} (${subject}): ${code}`;
  const { kind } = error;
  if (!isBlockingKind(kind))
    return new PurgeFailure('retrying', `${what}: ${error.message}`, { cause: error });
  const storeWide = kind === 'NO_SUCH_BUCKET' || kind === 'BAD_CREDENTIALS';
  const text = `${remedyFor(kind, error.remedy, stream)} [${what}: ${error.problem}]`;
  return new PurgeFailure(REASON_OF_KIND[kind], text, { cause: error, storeWide });
}

/** What the operator can do. It comes first in the text, because the end of a long text is cut. */
function remedyFor(kind: BlockingKind, remedy: string | undefined, stream: Work['stream']): string {
  const again = `Sexton retries within minutes; to retry an unfinished purge at once, run \`${retryCommand(stream)}\``;
  switch (kind) {
    case 'ACCESS_DENIED':
      return `access denied: ${remedy ?? "allow this request to Sexton's identity"}; ${again}`;
    case 'BAD_CREDENTIALS':
      return `the leader cannot authenticate to the store: ${remedy ?? 'check its credentials'}; ${again}`;
    case 'OBJECT_LOCKED':
      return `object lock: ${remedy ?? 'wait for the retention to end or lift the legal hold'}; ${again}`;
    case 'NO_SUCH_BUCKET':
      return `the bucket was not found: ${remedy ?? 'check that it exists, and check its name and the endpoint in --object-store'}; ${again}`;
    case 'UNSUPPORTED':
      return `${remedy ?? 'the store lacks an operation that a complete purge needs'}; ${again}`;
  }
}

/** The committed text is bounded (PurgeProgress.lastError). */
export const LAST_ERROR_MAX_BYTES = 1_024;

/** Cuts at a character boundary, so that the result is valid UTF-8, and appends an ellipsis. */
export function cutText(text: string, maxBytes: number = LAST_ERROR_MAX_BYTES): string {
  const bytes = Buffer.from(text, 'utf8');
  if (bytes.length <= maxBytes) return bytes.toString('utf8');
  const ellipsis = '…';
  let end = maxBytes - Buffer.byteLength(ellipsis);
  while (end > 0 && ((bytes[end] ?? 0) & 0xc0) === 0x80) end--;
  return bytes.toString('utf8', 0, end) + ellipsis;
}
