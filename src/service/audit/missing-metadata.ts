/**
 * Finds streams that are ACTIVE in the catalog, own the prefix that Parseable derives from their name, and do not exist
 * in Parseable, because the bucket has no `stream.json` of them. Parseable's own API has deleted them, or they were
 * never created there. The search starts from the catalog, because nothing of such a stream may be left in the bucket.
 * Or the stream has lost only its metadata. Remaining objects are therefore not residue, and no delete is advised for them.
 */
import type { StreamRecord } from '../catalog/types.js';
import { WRITER_LAYOUT } from '../bucket-layout/layouts.js';
import type { BucketFacts } from './bucket-facts.js';
import type { AuditCatalog } from './catalog-port.js';
import { Contents, FOLDERS_AT_ONCE } from './contents.js';
import type { Finding } from './findings.js';
import { finding, type Ages } from './judgement.js';
import { ListingFailed, type Lister } from './lister.js';
import { forEachParallel } from '../../shared/parallel.js';

export interface MissingMetadataDeps {
  readonly lister: Lister;
  readonly catalog: AuditCatalog;
  readonly facts: BucketFacts;
  readonly ages: () => Ages;
  /** The cluster's time, as in the times of the streams. */
  readonly nowMs: () => number;
  readonly put: (finding: Finding) => Promise<void>;
  readonly incomplete: (reason: string) => void;
  readonly signal: AbortSignal;
}

/** Only for a bucket in which Parseable keeps its metadata. Throws bugs, SextonError and the signal's reason. */
export async function auditMetadata(deps: MissingMetadataDeps, prefix: string): Promise<void> {
  const { catalog, signal } = deps;
  await forEachParallel(catalog.activeStreams(signal), FOLDERS_AT_ONCE, async (stream) => {
    if (stream.prefix.startsWith(prefix) && mayBeAccused(stream, deps)) await look(deps, stream);
  });
}

/** A new stream is created in the catalog first, and in Parseable a moment later. */
function mayBeAccused(stream: StreamRecord, { ages, nowMs }: MissingMetadataDeps): boolean {
  const { tenant, name, createTimeMs } = stream;
  if (stream.prefix !== WRITER_LAYOUT.defaultPrefix(tenant, name)) return false;
  return createTimeMs <= nowMs() - ages().minimumAgeMs;
}

async function look(deps: MissingMetadataDeps, stream: StreamRecord): Promise<void> {
  const { lister, catalog, facts, ages, put, incomplete, signal } = deps;
  const contents = new Contents(stream.prefix);
  try {
    await contents.noteStreamJson(lister);
    if (contents.hasStreamJson) return;
    await contents.addAll(lister);
  } catch (error) {
    if (!(error instanceof ListingFailed)) throw error;
    incomplete(error.message);
    return;
  }
  // The stream was created during the listing, or deleted in the catalog meanwhile. Both are fine.
  if (contents.hasStreamJson) return;
  const { owner } = await catalog.lookUp(stream.prefix, signal);
  if (owner?.incarnation !== stream.incarnation || owner.state !== 'ACTIVE') return;
  const totals = contents.everything.totals();
  const hasData = totals.objects > 0;
  const cause = hasData
    ? 'its metadata was deleted, by a lifecycle rule or by a delete in Parseable, but data is left'
    : "deleted by Parseable's own API, or never created there";
  const note = facts.deletions?.noteOn(stream.prefix) || cause;
  const advice =
    hasData || owner.hold !== undefined
      ? "a delete would destroy what can be restored; see 'sexton check'"
      : 'delete the stream there if it is not needed';
  const obstacle = `the catalog has it; ${advice}`;
  await put(finding('MISSING_METADATA', stream.prefix, totals, ages(), { stream: owner, obstacle, note }));
}
