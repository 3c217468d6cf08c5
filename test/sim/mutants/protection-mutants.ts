/** Bugs in the generation files and in their record of protections (P10). The protection worlds find them. */
import type { Edit, Mutant } from './mutant.js';

function mutant(
  name: string,
  about: string,
  file: string,
  find: string,
  replace: string,
  ...more: Edit[]
): Mutant {
  return { name, about, edits: [{ file, find, replace }, ...more], world: 'protections' };
}

const RECORDER = 'src/service/backup/recorder.ts';
const MISSING = 'src/service/backup/missing-protections.ts';
const LOST = 'src/service/backup/lost-protection.ts';
const RECORDED = 'src/service/server/recovery/recorded.ts';

export const PROTECTION_MUTANTS: readonly Mutant[] = [
  mutant(
    'answer-before-the-record',
    'A hold is answered before its generation file is saved.',
    'src/service/backup/leader-backups.ts',
    'if (term.recorder.isCurrent) return undefined;',
    'if (term.recorder) return undefined;',
  ),
  mutant(
    'unrecorded-without-a-note',
    'The answer does not say that the change is not recorded.',
    RECORDED,
    'if (obstacle === undefined && !isFull) return answer;',
    'if (!isFull) return answer;',
  ),
  mutant(
    'caller-joins-an-earlier-round',
    'A round that has begun before the hold counts for it.',
    RECORDER,
    'running?.sequence === this.#deps.changes.sequence',
    'running !== undefined',
  ),
  mutant(
    'file-before-its-generation',
    'The file is saved before its generation is committed, and accuses a healthy catalog.',
    'src/service/backup/witnesses.ts',
    "await this.#deps.propose({ kind: 'raiseGeneration', generation });",
    "void delay(this.#deps.clock, 50).then(() => this.#deps.propose({ kind: 'raiseGeneration', generation })).catch(() => undefined);",
  ),
  mutant(
    'generation-rises-without-a-listing',
    'A catalog that was rolled back overtakes the evidence while the backup location is away.',
    RECORDER,
    'const names = await witnesses.list();',
    'const names = await witnesses.list().catch(() => []);',
  ),
  mutant(
    'record-removed-before-its-backup',
    'A new leader removes the files of earlier ones, whatever they name.',
    RECORDER,
    'return !hasProtections || ',
    'return true || ',
  ),
  mutant(
    'recovery-backup-settles-the-record',
    'A backup of the outdated catalog counts as having the lost protections.',
    RECORDER,
    'if (isInRecovery) return;',
    '',
  ),
  mutant(
    'only-the-last-protection-repeated',
    'A file replaces the previous one without repeating it.',
    RECORDER,
    'if (isClosed) this.#closedSequence = sequence;',
    'this.#closedSequence = sequence;',
  ),
  mutant(
    'new-delete-ends-the-undelete',
    'After an undelete and a new delete, the deadline of the first delete counts again.',
    LOST,
    "case 'undelete':",
    "case 'undelete':\n      if (protection.purgeAfterMs !== undefined) return false;",
  ),
  mutant(
    'any-pause-hides-a-lost-one',
    "The operator's own pause of all purges passes for the repetition of a lost one.",
    LOST,
    '!isRepeated(protection, pauseProtections(readMeta(catalog).pause))',
    'readMeta(catalog).pause === undefined',
  ),
  mutant(
    'protections-of-a-backup-unnamed',
    'A hold is no longer named once a newer backup has it.',
    MISSING,
    'if (name !== undefined) lists.push(',
    'if (false) lists.push(',
  ),
  mutant(
    'record-of-the-replaced-cluster-unread',
    'After a restore, only backups show what was lost.',
    MISSING,
    'timeMs >= sinceMs',
    'sinceMs === 0',
  ),
  mutant(
    'follower-answers-a-protection',
    'A follower answers a hold that only its leader can record.',
    RECORDED,
    'const answer = leader.isLeader ? await handle(request, call) : undefined;',
    'if (!leader.isLeader && !method.needsLeader) return handle(request, call);\n      const answer = await handle(request, call);',
  ),
];
