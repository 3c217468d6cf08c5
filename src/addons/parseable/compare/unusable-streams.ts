/** Finds streams that a distributed Parseable has created under a name that it cannot serve. It never lists them, so the bucket is asked. */
import { SextonError } from '../../../shared/errors.js';
import { readStoredRetentions } from '../stored-retention.js';
import { nameOf } from '../stream-key.js';
import { isUnusableWhenDistributed, UNUSABLE_NAME_CAUSE } from '../unusable-names.js';
import type { Owner } from './owned-streams.js';
import { type ComparisonClient, ofOneStream } from './stream-actions.js';

/** In one comparison. */
const READS_MAX = 100;
const NAMED_MAX = 3;

/** For the alarm. Undefined: there is no such stream. Throws ClusterProblem. */
export async function unusableStreamsText(
  client: ComparisonClient,
  owners: Iterable<Owner>,
  signal: AbortSignal,
): Promise<string | undefined> {
  const suspects = Iterator.from(owners)
    .filter((owner) => owner.isActive && isUnusableWhenDistributed(owner))
    .take(READS_MAX)
    .toArray();
  const stored = await ofOneStream(
    signal,
    () => undefined,
    () => readStoredRetentions(client, suspects, signal),
  );
  const names = suspects.flatMap((owner) => {
    const found = stored?.get(owner.incarnation ?? 0);
    // Another program may write such a stream, and has no metadata of Parseable. Metadata that cannot be read counts.
    const isParseables = stored === undefined || found instanceof SextonError || found?.hasMetadata === true;
    return isParseables ? nameOf(owner) : [];
  });
  if (names.length === 0) return undefined;
  const named = names.slice(0, NAMED_MAX).join(', ') + (names.length > NAMED_MAX ? ' and others' : '');
  return `the events of ${named} are not stored safely: ${UNUSABLE_NAME_CAUSE}. See docs/parseable/alarms.md#a-name-outside-ascii`;
}
