/** The findings about a prefix that a living stream owns: its size, objects that came after its tombstone, and nodes that are gone. */
import { type LostRevisions, mayHaveLostUndelete } from '../catalog/cluster/after-restore.js';
import { tombstoneOf } from '../catalog/streams/milestones.js';
import type { StreamRecord } from '../catalog/types.js';
import type { BucketFacts } from './bucket-facts.js';
import { Contents } from './contents.js';
import type { Finding, Totals } from './findings.js';
import { goneNodes } from './gone-nodes.js';
import { finding, lateAfterMs, waitsForPurge, type Ages } from './judgement.js';
import type { HookTools, StreamHook } from './stream-hook.js';
import { Tally } from './tally.js';

export interface OwnedPrefixDeps extends HookTools {
  readonly facts: BucketFacts;
  readonly includeUsage: boolean;
  readonly streamHook: StreamHook | undefined;
  /** The requested part of a prefix: the prefix itself, a longer one, or undefined for no part. */
  readonly narrow: (prefix: string) => string | undefined;
}

const obstacle = 'the catalog has it';

/** Throws ListingFailed. */
export async function ownedFindings(
  deps: OwnedPrefixDeps,
  stream: StreamRecord,
  lost: readonly LostRevisions[],
): Promise<Finding[]> {
  const { lister, facts, includeUsage, streamHook, ages } = deps;
  const narrowed = deps.narrow(stream.prefix);
  if (narrowed === undefined) return [];
  if (stream.state !== 'ACTIVE') return deletedFindings(deps, stream, narrowed, lost);
  if (streamHook !== undefined) {
    const size = await streamHook.listActive(stream, deps);
    return size === undefined ? [] : [usage(stream, { ...new Tally().totals(), ...size }, ages())];
  }
  if (!includeUsage && facts.registeredNodes === undefined) return [];
  const contents = new Contents(stream.prefix);
  if (includeUsage) await contents.addAll(lister, narrowed);
  else await contents.addMetadata(lister);
  const findings = goneNodes(contents, stream, facts, ages());
  if (includeUsage) findings.push(usage(stream, contents.everything.totals(), ages()));
  return findings;
}

async function deletedFindings(
  deps: OwnedPrefixDeps,
  stream: StreamRecord,
  narrowed: string,
  lost: readonly LostRevisions[],
): Promise<Finding[]> {
  const { lister, includeUsage, streamHook, ages } = deps;
  const contents = new Contents(stream.prefix, { lateAfterMs: lateAfterMs(stream, ages()) });
  await contents.addAll(lister, narrowed);
  await streamHook?.listedDeleted(stream, contents, deps);
  const { linkKey } = contents;
  const size = {
    ...usage(stream, contents.everything.totals(), ages()),
    ...(linkKey !== undefined && { linkKey }),
  };
  const findings = includeUsage || streamHook !== undefined ? [size] : [];
  if (contents.late.isEmpty) return findings;
  const after = `newer than the tombstone of ${new Date(tombstoneOf(stream).deleteTimeMs).toISOString()}`;
  const outlook = mayHaveLostUndelete(stream, lost)
    ? 'the catalog may have lost an undelete of this stream'
    : 'its purge removes late uploads, and stops if the stream is still in use';
  const note = waitsForPurge(stream) ? `${after}; ${outlook}` : after;
  const late = finding('LATE_OBJECTS', stream.prefix, contents.late.totals(), ages(), {
    stream,
    obstacle,
    note,
  });
  return [...findings, late];
}

function usage(stream: StreamRecord, totals: Totals, ages: Ages): Finding {
  return finding('USAGE', stream.prefix, totals, ages, { stream, obstacle });
}
