/** Bugs in the rules for a catalog that has gone back in time (P10), in the order of a recovery. The recovery worlds find them. */
import type { Edit, Mutant } from './mutant.js';

function mutant(name: string, about: string, withinSeeds: number, ...edits: Edit[]): Mutant {
  return { name, about, edits, withinSeeds, inRecoveries: true };
}

const RECOVERY = 'src/catalog/cluster/recovery.ts';
const WRITERS = 'src/server/recovery/writers.ts';
const FINISH = 'src/server/recovery/finish.ts';

export const OUTDATED_MUTANTS: readonly Mutant[] = [
  mutant('lost-entries-only-pause', 'Lost committed entries cause an ordinary pause, and no recovery.', 100, {
    file: 'src/node/monitoring/lost-entries.ts',
    find: '      markOutdated(',
    replace: '      ((reason) => ({ ...markOutdated(reason), isOutdated: undefined }))(',
  }),
  mutant(
    'overtaken-backup-ignored',
    'A rollback stays hidden once the catalog has passed the revision of the backup.',
    300,
    {
      file: 'src/backup/newer-backups.ts',
      find: 'lacksRecord(catalog(), record)',
      replace: 'false',
    },
  ),
  mutant(
    'session-outlives-a-rollback',
    'A writer keeps its session, and with it its view of the lost history.',
    100,
    {
      file: 'src/node/leader/session-service.ts',
      find: 'isOutdatedSession(this.#deps.storage.catalog, held)',
      replace: 'false',
    },
  ),
  mutant(
    'unreadable-backups-count-as-compared',
    'Work begins although the place of the backups is down.',
    200,
    {
      file: 'src/backup/leader-backups.ts',
      find: 'return bucketId === undefined || pausedByRestore;',
      replace: 'return true;',
    },
  ),
  mutant(
    'backup-saved-before-the-check',
    'A rolled-back catalog hides an unreadable backup behind its own.',
    300,
    {
      file: 'src/backup/schedule.ts',
      find: 'await this.#deps.newer.check(signal);',
      replace: 'await this.#deps.newer.check(signal).catch(() => undefined);',
    },
  ),
  mutant('all-is-well-before-the-check', 'A leader reports no alarm while it looks for a newer backup.', 50, {
    file: 'src/node/status/cluster-calls.ts',
    find: 'this.#deps.isCatalogChecked?.() === false &&',
    replace: 'false &&',
  }),
  mutant(
    'helper-deletes-before-the-check',
    'The helper makes a standalone node delete a stream while the leader looks for a newer backup.',
    500,
    {
      file: 'src/node/status/recovery-alarms.ts',
      find: 'isCatalogUnchecked: true',
      replace: 'isCatalogUnchecked: false',
    },
    // The simulated helper would give up its call during this wait.
    { file: 'src/node/status/cluster-calls.ts', find: 'waitedMs < CHECK_WAIT_MS', replace: 'false' },
  ),
  mutant(
    'follower-answers-before-the-check',
    'A follower lets a writer discard while the leader looks for a newer backup.',
    200,
    {
      file: WRITERS,
      find: 'backups.areCompared() ||',
      replace: 'backups.areCompared() || !leader.isLeader ||',
    },
  ),
  mutant('resume-without-the-gap', 'The resume does not mark the earlier deletes as inherited.', 30, {
    file: RECOVERY,
    find: '{ after: index, upTo: index }',
    replace: '{ after: 0, upTo: 0 }',
  }),
  mutant(
    'inherited-purge-continues',
    'Only apply knows the pause, so a purge that had begun continues after the resume.',
    50,
    {
      file: RECOVERY,
      find: "if (stream.state === 'ACTIVE' ||",
      replace: "if (stream.state === 'ACTIVE' || stream.state === 'PURGING' ||",
    },
  ),
  mutant('inherited-sweep-runs', 'A PURGED stream does not count as an inherited delete.', 100, {
    file: RECOVERY,
    find: 'return tombstoneRevision !== undefined &&',
    replace: "return arguments[0].state !== 'PURGED' && tombstoneRevision !== undefined &&",
  }),
  mutant(
    'lost-create-discards',
    'After the resume, a writer hears that an unknown stream does not exist.',
    30,
    {
      file: WRITERS,
      find: '(!stream || isInherited(stream, recovery))',
      replace: '(stream && isInherited(stream, recovery))',
    },
  ),
  mutant('lost-undelete-discards', 'After the resume, a writer believes an inherited delete.', 50, {
    file: WRITERS,
    find: '(!stream || isInherited(stream, recovery))',
    replace: '!stream',
  }),
  mutant('resume-ends-the-alarm', 'The cluster says that all is well once the writers work again.', 30, {
    file: 'src/node/status/recovery-alarms.ts',
    find: "if (phase === 'none') return [];",
    replace: "if (phase !== 'writersWait') return [];",
  }),
  mutant(
    'resume-hides-lost-streams',
    "After a rollback and the resume, the audit takes a lost stream for another program's folder.",
    50,
    {
      file: 'src/catalog/streams/ownership.ts',
      find: "(phase === 'unfinished' && own.owner === undefined)",
      replace: 'false',
    },
  ),
  mutant(
    'backups-of-the-predecessor-ignored',
    'A restored cluster does not notice that a newer backup exists.',
    100,
    {
      file: 'src/backup/better-backup.ts',
      find: 'if (isLacking(meta.revision))',
      replace: 'if (false)',
    },
  ),
  mutant(
    'second-restore-hides-a-backup',
    'Only the last restore of a recovery is compared with the backups.',
    300,
    {
      file: 'src/backup/better-backup.ts',
      find: 'after < revision && revision < upTo',
      replace: 'false',
    },
  ),
  mutant('finish-despite-objections', 'One `--ignore` overrides every objection.', 30, {
    file: FINISH,
    find: '!ignored.has(objection.name)',
    replace: 'ignored.size === 0',
  }),
  mutant(
    'finish-without-the-absent-member',
    'The finish ignores a member that has exited with lost entries.',
    60,
    {
      file: FINISH,
      find: '(!reachable || matchIndex === 0)',
      replace: 'false',
    },
  ),
  mutant(
    'finish-with-an-inherited-discard',
    'The finish releases an old `--discard-new-writes` without a word.',
    100,
    {
      file: FINISH,
      find: 'if (stream.purge.discardNewWrites &&',
      replace: 'if (false &&',
    },
  ),
  mutant(
    'delete-marker-taken-for-a-successor',
    "The markers of a standalone node's delete end an inherited purge, and all versions stay.",
    200,
    {
      file: 'src/purge/pass/listing.ts',
      find: 'if (!isDeleteMarker) deletion',
      replace: 'deletion',
    },
  ),
];
