/**
 * Callers of the gate (P13) that pass it by, or give it wrong facts. Those of deletes and of the Parseable programs are in their own
 * files. Where a second check covers the gate, the mutant removes both.
 */
import { mutant } from './guard-mutants.js';
import type { Edit, Mutant } from './mutant.js';

const PRUNE = 'src/service/backup/prune.ts';
const ABORTS = 'src/service/purge/pass/abort-uploads.ts';
const SCRATCH = 'src/service/objectstore/s3/scratch.ts';

const abortWithoutGate = (state: 'PURGING' | 'PURGED'): Edit => ({
  file: ABORTS,
  find: 'abortUpload(deletion.clearance(knowledge),',
  replace: `abortUpload(deletion.stream.state === '${state}' ? { scope: deletion.stream.prefix } : deletion.clearance(knowledge),`,
});

const ANY_LISTED_KEY_ACCEPTED: Edit = {
  file: 'src/service/objectstore/s3/listing-answer.ts',
  find: 'if (key.startsWith(this.#prefix)) return key;',
  replace: "if (key !== '') return key;",
};

const STRAY_KEY_ACCEPTED: Edit = {
  file: 'src/service/objectstore/lister.ts',
  find: 'if (stray !== undefined) throw',
  replace: 'if (false) throw',
};

export const GATE_MUTANTS: readonly Mutant[] = [
  mutant(
    'adoption-of-an-occupied-prefix',
    'A complete stream, a backup or a dot folder is adopted as DELETED.',
    {
      file: 'src/service/audit/adoption.ts',
      find: "occupant: occupant === undefined ? 'none' : 'other',",
      replace: "occupant: 'none',",
    },
  ),
  mutant(
    'number-taken-for-a-proof',
    'A folder of another program is residue, because its name is a past log index.',
    {
      file: 'src/service/audit/adoption.ts',
      find: '(await deps.catalog.hasReceipt(prefix, signal))',
      replace: 'true',
    },
  ),
  mutant(
    'older-folder-purged-with-a-new-stream',
    'A stream gets the number of a folder of another program, and its purge deletes that folder.',
    {
      file: 'src/service/purge/evidence/findings.ts',
      find: 'rules.isInOlderNumberedFolder(relative, writtenMs, isCurrent)',
      replace: 'false',
    },
  ),
  mutant(
    'backup-of-another-cluster-pruned',
    'A new cluster removes the backups of a lost one with the same name.',
    {
      file: PRUNE,
      find: 'backupUid: read.uid,',
      replace: 'backupUid: clusterUid(),',
    },
  ),
  mutant('backup-pruned-during-a-pause', 'The leader removes old backups although purges are paused.', {
    file: PRUNE,
    find: 'isClusterPaused: await isPaused(),',
    replace: 'isClusterPaused: false,',
  }),
  mutant(
    'one-backup-too-many-pruned',
    'The oldest of the backups that are to be kept is removed.',
    { file: PRUNE, find: 'own.length - keepCount)', replace: 'own.length - keepCount + 1)' },
    { file: PRUNE, find: 'newerCount: own.length - at - 1,', replace: 'newerCount: own.length - at,' },
  ),
  mutant(
    'backup-from-the-future-counts',
    'A backup that a wrong clock has named pushes out one of the newest.',
    {
      file: 'src/service/backup/schedule.ts',
      find: 'backupsUntil(saved.atMs, clusterId,',
      replace: 'backupsUntil(Infinity, clusterId,',
    },
  ),
  mutant(
    'purge-aborts-without-the-gate',
    "A purge aborts an upload despite a hold or a pause, or a later incarnation's.",
    abortWithoutGate('PURGING'),
  ),
  mutant(
    'sweep-aborts-without-the-gate',
    "A sweep aborts an upload despite a pause, or a later incarnation's.",
    abortWithoutGate('PURGED'),
  ),
  mutant(
    'upload-of-a-lost-incarnation',
    'After a restore, an upload is no sign of an incarnation that the backup does not contain.',
    {
      file: ABORTS,
      find: '    deletion.occupants.saw(upload.key, upload.initiatedMs, false);\n',
      replace: '',
    },
  ),
  mutant(
    'probe-deletes-what-is-listed',
    'The probe deletes old objects of streams on a server that ignores the prefix of a listing.',
    { file: SCRATCH, find: 'clearScratch(key, SCRATCH_PREFIX)', replace: "clearScratch(key, '')" },
    STRAY_KEY_ACCEPTED,
    ANY_LISTED_KEY_ACCEPTED,
  ),
  mutant(
    'probe-aborts-what-is-listed',
    'The probe aborts old uploads of streams on a server that ignores the prefix of a listing.',
    { file: 'src/service/objectstore/s3/probe.ts', find: 'if (isScratch && upload', replace: 'if (upload' },
    STRAY_KEY_ACCEPTED,
    ANY_LISTED_KEY_ACCEPTED,
  ),
  mutant(
    'probe-deletes-a-running-probe',
    'The probe deletes the scratch objects of another one that still runs.',
    {
      file: SCRATCH,
      find: 'lastModifiedMs < staleBeforeMs',
      replace: 'lastModifiedMs > 0',
    },
  ),
];
