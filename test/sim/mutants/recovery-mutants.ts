/** Bugs that destroy what people have got back. `guards/recovery.ts` has their acts. */
import { mutant } from './guard-mutants.js';
import type { Mutant } from './mutant.js';

const LAST_LOOK = 'src/purge/streams/last-look.ts';
const LATE_OBJECTS = 'src/purge/sweep/late-objects.ts';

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
      file: LAST_LOOK,
      find: 'isRestored && writtenMs > deleteTimeMs',
      replace: 'isRestored && writtenMs > tombstoneOf(stream).purgeAfterMs',
    },
  ),
  mutant(
    'lost-undelete-with-only-uploads',
    'After a restore, an unfinished upload is no sign of a revived stream (P10).',
    500,
    { file: LAST_LOOK, find: '!isAgeUnknown && initiatedMs', replace: 'false && initiatedMs' },
  ),
  mutant(
    'recovered-metadata-swept',
    'A sweep deletes a small stream that was copied back with its metadata (P8).',
    100,
    {
      file: LATE_OBJECTS,
      find: 'metadataKey !== undefined && hasData',
      replace: 'metadataKey === null && hasData',
    },
  ),
  mutant(
    'recovered-objects-swept',
    'A sweep deletes a stream without metadata that was copied back (P8).',
    300,
    {
      file: LATE_OBJECTS,
      find: 'count > LATE_OBJECTS_MAX',
      replace: 'false',
    },
  ),
];
