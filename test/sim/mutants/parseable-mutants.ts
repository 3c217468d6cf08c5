import type { Mutant } from './mutant.js';

const CHECK = 'src/addons/parseable/sync/forget-permission.ts';
const MARKER = 'src/service/purge/streams/writers-delete.ts';

/** Bugs that harm an unpatched Parseable. */
export const PARSEABLE_MUTANTS: readonly Mutant[] = [
  {
    name: 'nodes-told-before-the-point-of-no-return',
    about:
      'The helper makes nodes forget a stream that can still be undeleted. Staged and listed data is lost.',
    edits: [
      {
        file: 'src/addons/parseable/catalog-step.ts',
        find: "    case 'ACTIVE':\n    case 'DELETED':\n",
        replace: "    case 'DELETED':\n      return { kind: 'draining', tombstone };\n    case 'ACTIVE':\n",
      },
      { file: CHECK, find: "facts.stream?.state !== 'PURGING' ||", replace: 'facts.stream === undefined ||' },
      {
        file: CHECK,
        find: '    const { stream, isClusterPaused } = facts;',
        replace:
          "    const { isClusterPaused } = facts;\n    const stream = facts.stream && { ...facts.stream, state: 'PURGING' as const };",
      },
    ],
    world: 'parseable',
  },
  {
    name: 'sweep-without-the-metadata-check',
    about: 'A sweep deletes a life that the writer began after PURGED, as if it were residue (P12).',
    edits: [
      {
        file: 'src/service/purge/evidence/rules.ts',
        find: "return counts('newIncarnation', stream);",
        replace: "return counts('newIncarnation', stream) && stream.state !== 'PURGED';",
      },
    ],
    world: 'parseable',
  },
  {
    name: 'drained-although-taken-up-again',
    about: 'A node stays drained although clients make it load the stream again (P3).',
    edits: [
      {
        file: 'src/service/node/leader/session-barrier.ts',
        find: 'return this.#isDrained(purge) && this.#naming(incarnation, purge).length === 0;',
        replace: 'return this.#isDrained(purge);',
      },
    ],
    world: 'parseable',
  },
  {
    name: 'quiet-without-the-upload-deadline',
    about:
      'The helper reports a node as drained when it has forgotten the stream, although uploads and new events may be on the way (P3).',
    edits: [
      {
        file: 'src/addons/parseable/sync/forget-plan.ts',
        find: 'askedMs >= task.quietSinceMs + uploadDeadlineMs',
        replace: 'askedMs >= task.quietSinceMs',
      },
    ],
    world: 'parseable',
  },
  {
    name: 'background-delete-counts-as-done',
    about:
      'A node has answered a delete with 202 and denies the stream. The purge ends while its marker exists (P15).',
    edits: [
      {
        file: MARKER,
        find: 'if (deployment === undefined) return;',
        replace: 'if (deployment === undefined || patienceMs >= 0) return;',
      },
    ],
    world: 'parseable',
  },
  {
    name: 'marker-ignored-after-the-confirmations',
    about: 'The purge looks for the marker only before the query node gets its delete (P15).',
    edits: [
      {
        file: MARKER,
        find: 'if (deployment === undefined) return;',
        replace: 'if (deployment === undefined || stream.purge.emptied) return;',
      },
    ],
    world: 'parseable',
  },
  {
    name: 'accepted-delete-counts-as-not-held',
    about:
      'The helper takes 202 for a node that did not hold the stream, and does not begin the upload deadline again (P3).',
    edits: [
      {
        file: 'src/addons/parseable/parseable-node.ts',
        find: 'answer.status < 300) return true;',
        replace: 'answer.status < 300) return answer.status === 200;',
      },
    ],
    world: 'parseable',
  },
  {
    name: 'helper-ignores-the-cluster-pause',
    about:
      'The helper makes nodes forget and empty a stream while all purges are paused, as they are after a restore (P13).',
    edits: [
      { file: CHECK, find: 'isClusterPaused: summary.clusterPaused,', replace: 'isClusterPaused: false,' },
    ],
    world: 'parseable',
  },
  {
    name: 'helper-ignores-the-stream-pause',
    about: 'The helper makes nodes forget and empty a stream whose purge is paused (P13).',
    edits: [
      {
        file: CHECK,
        find: 'stream: latest?.stream,',
        replace:
          'stream: latest && { ...latest.stream, purge: latest.stream.purge && { ...latest.stream.purge, pauseTimeMs: undefined } },',
      },
    ],
    world: 'parseable',
  },
  {
    name: 'helper-ignores-holds',
    about: 'The helper makes nodes forget and empty a held stream (P13).',
    edits: [
      {
        file: CHECK,
        find: 'stream: latest?.stream,',
        replace: 'stream: latest && { ...latest.stream, hold: undefined },',
      },
    ],
    world: 'parseable',
  },
  {
    name: 'helper-forgets-a-later-incarnation',
    about:
      'A restored catalog still drains a name that is in use again, and the helper makes nodes forget it (P13).',
    edits: [
      {
        file: CHECK,
        find: "if (incarnation.kind === 'recreated') return 'other';",
        replace: "if (incarnation.kind === 'recreated') return 'none';",
      },
    ],
    world: 'parseable',
  },
  {
    name: 'receipt-without-what-a-node-deleted',
    about:
      'A standalone node has emptied the prefix, and the receipt says that exactly 0 objects were deleted.',
    edits: [
      { file: CHECK, find: 'await this.#deps.amender.recordContents(tombstone, signal);', replace: '' },
      {
        file: 'src/service/purge/streams/purge-job.ts',
        find: 'totals.objectsDeleted > 0 ||',
        replace: 'true ||',
      },
    ],
    world: 'parseable',
  },
  {
    name: 'receipt-without-staged-events',
    about:
      'A purge begins without a node that was given up, and its receipt does not name the events on that node.',
    edits: [
      {
        file: 'src/service/catalog/purges/given-up-nodes.ts',
        find: 'incarnation < givenUpRevision',
        replace: 'false',
      },
    ],
    world: 'parseable',
  },
  {
    name: 'ingest-node-not-asked-again',
    about:
      'An ingest node restarts after its drain and keeps the stream. It cannot record the events of the next one.',
    edits: [
      {
        file: 'src/service/node/parseable/confirmations.ts',
        find: "record.nodeKind === 'INGEST' || ",
        replace: '',
      },
    ],
    world: 'parseable',
  },
];
