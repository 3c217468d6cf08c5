/**
 * P8 applies as soon as a prefix has been emptied, even if the stream is still PURGING. A complete stream that appears there was
 * probably put back by a person, and may be the last copy.
 */
import { discardCommand, shownKey } from '../command-text.js';
import { PurgeFailure } from '../failure.js';
import { listObjects } from '../pass/listing.js';
import type { PrefixDeletion } from '../pass/prefix-deletion.js';
import { retried } from '../pass/request-retry.js';

/** Throws PurgeFailure, PurgeStopped, or StreamRecreated for a stream that is not the deleted one. */
export async function assertNotReturned(deletion: PrefixDeletion): Promise<void> {
  const { stream, verifier } = deletion;
  const wasEmptied = stream.purge.wasEmptied ?? stream.amendment?.deletedByNode !== undefined;
  if (!wasEmptied || stream.purge.discardNewWrites) return;
  await retried(deletion, 'listMetadata', stream.prefix, () => verifier.assertNoNewIncarnation());
  const key = verifier.sawMetadata ? await firstDataKey(deletion) : undefined;
  if (key === undefined) return;
  throw new PurgeFailure(
    'STREAM_REBORN',
    `${JSON.stringify(stream.prefix)} should be empty by now, but has the stream's metadata, and data such as ${shownKey(key)}. ` +
      'Either somebody has put the stream back, or a node has uploaded it late. It cannot be undeleted: ' +
      `copy what you need to another place, and then purge the folder with \`${discardCommand(stream)}\``,
  );
}

async function firstDataKey(deletion: PrefixDeletion): Promise<string | undefined> {
  const { stream, keyRules } = deletion;
  for await (const objects of listObjects(deletion, stream.prefix))
    for (const { key } of objects)
      if (!key.endsWith('/') && !keyRules.recurs(key.slice(stream.prefix.length))) return key;
  return undefined;
}
