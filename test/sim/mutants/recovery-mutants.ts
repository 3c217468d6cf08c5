/** Bugs that destroy what people have got back. `guards/recovery.ts` has their acts. */
import { mutant } from './guard-mutants.js';
import type { Mutant } from './mutant.js';

const UNDELETE_CHECK = 'src/purge/streams/undelete-detector.ts';
const RECOVERED_STREAM = 'src/purge/sweep/recovered-stream.ts';

export const RECOVERY_MUTANTS: readonly Mutant[] = [
  mutant(
    'lost-undelete-only-below-chosen-prefixes',
    'After a restore, a revived stream with a default prefix is purged (P10).',
    100,
    {
      file: 'src/catalog/cluster/after-restore.ts',
      find: "stream.state === 'DELETED' &&",
      replace: "stream.state === 'DELETED' && stream.prefixReusable &&",
    },
  ),
  mutant(
    'lost-undelete-only-after-the-deadline',
    'After a restore, a stream that was revived and lost within its grace period is purged (P10).',
    300,
    {
      file: UNDELETE_CHECK,
      find: 'tombstoneOf(stream).deleteTimeMs',
      replace: 'tombstoneOf(stream).purgeAfterMs',
    },
  ),
  mutant(
    'lost-undelete-with-only-uploads',
    'After a restore, an unfinished upload is no sign of a revived stream (P10).',
    500,
    { file: UNDELETE_CHECK, find: 'initiatedMs > afterMs', replace: 'initiatedMs < 0' },
  ),
  mutant(
    'recovered-metadata-swept',
    'A sweep deletes a small stream that was copied back with its metadata (P8).',
    100,
    {
      file: RECOVERED_STREAM,
      find: 'metadataKey !== undefined && hasDataFile',
      replace: 'metadataKey === null && hasDataFile',
    },
  ),
  mutant(
    'recovered-objects-swept',
    'A sweep deletes a stream without metadata that was copied back (P8).',
    300,
    {
      file: RECOVERED_STREAM,
      find: 'if (count < least)',
      replace: 'if (count < least || count > 0)',
    },
  ),
];
