/**
 * Lets the regular scan measure and check the streams of the catalog in the audit's own pass over the bucket.
 *
 * The audit may look at a prefix again, and discards a look during which the stream has changed. A result therefore counts
 * only when the stream's USAGE finding arrives. With a hook, the audit also reports each new resume token at once: the
 * findings before that progress item are exactly those that a resumed audit does not repeat.
 */
import type { StreamRecord } from '../catalog/types.js';
import type { Contents } from './contents.js';
import type { Totals } from './findings.js';
import type { Ages } from './judgement.js';
import type { Lister } from './lister.js';

export interface HookTools {
  readonly lister: Lister;
  readonly ages: () => Ages;
  /** Reports a failed listing. */
  readonly incomplete: (reason: string) => void;
  readonly signal: AbortSignal;
}

export interface StreamHook {
  /** Lists an ACTIVE stream in place of the audit. Undefined: there is no result, and no USAGE finding follows. */
  listActive(stream: StreamRecord, tools: HookTools): Promise<Pick<Totals, 'objects' | 'bytes'> | undefined>;
  /** Receives the audit's listing of a DELETED or PURGING stream. */
  listedDeleted(stream: StreamRecord, contents: Contents, tools: HookTools): Promise<void>;
}
