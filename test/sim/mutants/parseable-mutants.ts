import type { Mutant } from './mutant.js';

/** Bugs that harm an unpatched Parseable. */
export const PARSEABLE_MUTANTS: readonly Mutant[] = [
  {
    name: 'nodes-told-before-the-point-of-no-return',
    about:
      'The helper makes nodes forget a stream that can still be undeleted. Staged and listed data is lost.',
    edits: [
      {
        file: 'src/parseable/catalog-step.ts',
        find: "    case 'ACTIVE':\n    case 'DELETED':\n",
        replace: "    case 'DELETED':\n      return { kind: 'draining', tombstone };\n    case 'ACTIVE':\n",
      },
      {
        file: 'src/parseable/sync/request-check.ts',
        find: "        latest.stream.state === 'PURGING' &&\n",
        replace: '',
      },
    ],
    withinSeeds: 20,
    inParseableWorlds: true,
  },
  {
    name: 'sweep-without-the-metadata-check',
    about: 'A sweep deletes a life that the writer began after PURGED, as if it were residue (P12).',
    edits: [
      {
        file: 'src/purge/pass/life-check.ts',
        find: '    if (!this.#stream.prefixReusable) return;\n',
        replace: "    if (!this.#stream.prefixReusable || this.#stream.state === 'PURGED') return;\n",
      },
    ],
    withinSeeds: 20,
    inParseableWorlds: true,
  },
  {
    name: 'drained-although-taken-up-again',
    about: 'A node stays drained although clients make it load the stream again (P3).',
    edits: [
      {
        file: 'src/node/leader/session-barrier.ts',
        find: 'return this.#isDrained(drainRevision) && (discardNewWrites || !this.#takenUp.has(incarnation));',
        replace: 'return this.#isDrained(drainRevision);',
      },
    ],
    withinSeeds: 20,
    inParseableWorlds: true,
  },
  {
    name: 'quiet-without-the-upload-deadline',
    about:
      'The helper reports a node as drained when it has forgotten the stream, although uploads and new events may be on the way (P3).',
    edits: [
      {
        file: 'src/parseable/sync/forget-plan.ts',
        find: 'askedMs >= task.quietSinceMs + uploadDeadlineMs',
        replace: 'askedMs >= task.quietSinceMs',
      },
    ],
    withinSeeds: 20,
    inParseableWorlds: true,
  },
];
