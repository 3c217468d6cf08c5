/** P16: finds out whether a delete that a gateway has passed has hit a stream. Ask only when every such delete has been answered. */
import { CAUTIOUS_KEYS } from '../bucket-layout/default-layout.js';
import type { StreamRecord } from '../catalog/types.js';
import { type AuditDeps, openLister } from './audit.js';
import { notReady, readBucketFacts } from './bucket-facts.js';
import { Contents } from './contents.js';
import { type Lister, ListingFailed } from './lister.js';

export type Erasure = 'IN_PROGRESS' | 'EMPTY' | 'NO_METADATA' | 'CREATED_AGAIN';

/**
 * What shows that the stream is erased. Undefined: it is not. `folder`: the folder of Parseable's that is the stream's prefix, or
 * contains it. `askedMs`: when the call arrived that wants the stream safe. Rejects with STORAGE_NOT_READY.
 */
export async function signOfErasure(
  deps: AuditDeps,
  stream: StreamRecord,
  folder: string,
  askedMs: number,
  signal: AbortSignal,
): Promise<Erasure | undefined> {
  const { description } = deps.store;
  const { lister } = await openLister(deps, signal);
  // Parseable writes its marker before it answers, and removes it last. The markers are therefore read before the objects.
  const { isParseable, hasMetadata, deletions } = await readBucketFacts(lister, deps, description);
  if (!isParseable) return undefined;
  if (deletions?.markerOf(folder) !== undefined) return 'IN_PROGRESS';
  try {
    // A deleted stream may be adopted residue, which has never had metadata.
    if (hasMetadata && stream.prefix === folder && stream.state === 'ACTIVE')
      return await signInMetadata(lister, stream, askedMs);
    const isEmptied = stream.origin === 'ADOPTED' && (await lister.peek(stream.prefix, 1)).length === 0;
    return isEmptied ? 'EMPTY' : undefined;
  } catch (error) {
    throw error instanceof ListingFailed ? notReady(description, error.message, error) : error;
  }
}

async function signInMetadata(
  lister: Lister,
  stream: StreamRecord,
  askedMs: number,
): Promise<Erasure | undefined> {
  const contents = new Contents(stream.prefix);
  await contents.noteStreamJson(lister);
  const bytes = contents.streamJsonKey === undefined ? undefined : await lister.get(contents.streamJsonKey);
  if (bytes === undefined) return 'NO_METADATA';
  // The next event creates an erased stream again.
  const createdMs = CAUTIOUS_KEYS.parseMetadata(bytes)?.createdMs ?? 0;
  const isYounger = stream.origin === 'ADOPTED' && createdMs > Math.min(stream.createTimeMs, askedMs);
  return isYounger ? 'CREATED_AGAIN' : undefined;
}
