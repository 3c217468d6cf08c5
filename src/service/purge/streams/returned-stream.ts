/**
 * The rule of the sweeps (P8) applies as soon as a prefix has been emptied, even if the stream is still PURGING. What is not plainly a
 * late upload was probably put back by a person, and may be the last copy.
 */
import { discardCommand } from '../command-text.js';
import { expectsOnlyLateUploads } from '../evidence/rules.js';
import { PurgeFailure } from '../failure.js';
import type { PrefixDeletion } from '../pass/prefix-deletion.js';
import { retried } from '../pass/request-retry.js';
import { doubtAboutObjects } from '../sweep/late-objects.js';

/** Throws PurgeFailure, PurgeStopped, or StreamRecreated for a stream that is not the deleted one. */
export async function assertNotReturned(deletion: PrefixDeletion): Promise<void> {
  const { stream, verifier } = deletion;
  if (!expectsOnlyLateUploads(stream)) return;
  const doubt = await doubtAboutObjects(deletion);
  if (doubt === undefined) return;
  await retried(deletion, 'listMetadata', stream.prefix, () => verifier.assertNoNewIncarnation());
  throw new PurgeFailure(
    'STREAM_REBORN',
    `the folder should be empty by now, but ${doubt}. ` +
      'Somebody may have put the stream back, and it cannot be undeleted. ' +
      `Copy what you need to another place, including any folder .stream/, and then purge the folder with \`${discardCommand(stream)}\`; ` +
      'before you copy anything back, read docs/parseable/alarms.md#a-stream-that-was-put-back',
  );
}
