/** Bugs in the history of decisions (C9). The history worlds find them. */
import type { Mutant } from './mutant.js';

function mutant(name: string, about: string, file: string, find: string, replace: string): Mutant {
  return { name, about, edits: [{ file, find, replace }], world: 'history' };
}

const STORED = 'src/service/catalog/history/stored.ts';
const DECISIONS = 'src/service/catalog/history/decisions.ts';

export const HISTORY_MUTANTS: readonly Mutant[] = [
  mutant(
    'undelete-erases-the-delete',
    "A delete is not copied from the stream's record before the next decision.",
    STORED,
    'withDecision(draftOf(stored, stream), index, decision)',
    'withDecision(draftOf(stored, undefined), index, decision)',
  ),
  mutant(
    'repetition-is-a-new-decision',
    'A call that changes nothing is stored too.',
    STORED,
    "outcome.kind === 'unchanged' || outcome.kind === 'refused'",
    "outcome.kind === 'refused'",
  ),
  mutant(
    'history-in-the-rollback-window',
    'Decisions are stored while a member of the last release may come back.',
    STORED,
    "decision.kind === 'DELETE' || !hasFeature(reader, 'history')",
    "decision.kind === 'DELETE'",
  ),
  mutant(
    'busy-client-displaces-others',
    'A full history drops the decisions of the principal that came first.',
    STORED,
    'b.length > a.length ? b : a',
    'a',
  ),
  mutant(
    'history-ends-with-the-record',
    'The history is removed when the stream is forgotten, although its receipt stays.',
    'src/service/catalog/purges/sweeps.ts',
    'readReceiptOf(reader, before) === undefined',
    'true',
  ),
  mutant(
    'restore-loses-the-history',
    'A restore leaves out the histories, as it does the events.',
    'src/service/catalog/cluster/after-restore.ts',
    'key[0] !== KEY_SPACE.EVENT',
    'key[0] !== KEY_SPACE.EVENT && key[0] !== KEY_SPACE.HISTORY',
  ),
  mutant(
    'old-history-looks-complete',
    'A stream from before the upgrade does not say where its history begins.',
    STORED,
    '(stream?.incarnation ?? 0) < begin.revision',
    'stream === undefined',
  ),
  mutant(
    'admission-ends-a-pause',
    "The resume that admits the writers is stored as the end of a person's pause.",
    DECISIONS,
    "!command.paused && recoveryPhaseOf(meta) === 'writersWait'",
    'false',
  ),
];
