/** Bugs that destroy what people have got back. `guards/recovery.ts` has their acts. */
import { mutant } from './guard-mutants.js';
import type { Mutant } from './mutant.js';

const LAST_LOOK = 'src/service/purge/streams/last-look.ts';
const RULES = 'src/service/purge/evidence/rules.ts';
const FINDINGS = 'src/service/purge/evidence/findings.ts';

export const RECOVERY_MUTANTS: readonly Mutant[] = [
  mutant(
    'lost-undelete-only-below-chosen-prefixes',
    'After a restore, a revived stream with a default prefix is purged (P10).',
    {
      file: 'src/service/catalog/cluster/after-restore.ts',
      find: "stream.state === 'DELETED' &&",
      replace: "stream.state === 'DELETED' && stream.prefixReusable &&",
    },
  ),
  mutant(
    'lost-undelete-only-after-the-deadline',
    'After a restore, a stream that was revived and lost within its grace period is purged (P10).',
    {
      file: RULES,
      find: 'writtenMs > this.#deletedMs + SKEW_MS',
      replace: 'writtenMs > tombstoneOf(this.stream).purgeAfterMs + SKEW_MS',
    },
  ),
  mutant(
    'lost-undelete-with-only-uploads',
    'After a restore, an unfinished upload is no sign of a revived stream (P10).',
    { file: LAST_LOOK, find: 'if (!isAgeUnknown)', replace: 'if (false)' },
  ),
  mutant(
    'recovered-metadata-swept',
    'A sweep deletes a small stream that was copied back with its metadata (P8).',
    {
      file: FINDINGS,
      find: 'this.#metadataKey !== undefined && this.#hasData',
      replace: 'this.#metadataKey === null && this.#hasData',
    },
  ),
  mutant('recovered-objects-swept', 'A sweep deletes a stream without metadata that was copied back (P8).', {
    file: RULES,
    find: 'count > LATE_OBJECTS_MAX',
    replace: 'false',
  }),
];
