import type { Mutant } from './mutant.js';

export const CATALOG_MUTANTS: readonly Mutant[] = [
  {
    name: 'undelete-after-the-point-of-no-return',
    about: 'A stream can be undeleted after some of its objects were deleted (C2).',
    edits: [
      {
        file: 'src/service/catalog/lifecycle.ts',
        find: '    undelete: PURGE_STARTED,',
        replace: "    undelete: move('ACTIVE', 'UNDELETED'),",
      },
    ],
  },
  {
    name: 'undelete-while-draining',
    about: 'A stream can be undeleted after its nodes were asked to forget it (C2, P3).',
    edits: [
      {
        file: 'src/service/catalog/lifecycle.ts',
        find: '    undelete: DRAIN_STARTED,',
        replace: "    undelete: move('ACTIVE', 'UNDELETED'),",
      },
    ],
  },
  {
    name: 'purge-of-a-living-stream',
    about: 'beginDrain is accepted for a stream that is ACTIVE again (C2).',
    edits: [
      {
        file: 'src/service/catalog/lifecycle.ts',
        find: `    undelete: refuse('STREAM_NOT_DELETED', 'is ACTIVE; there is nothing to undelete'),
    beginDrain: NOT_DELETED,`,
        replace: `    undelete: refuse('STREAM_NOT_DELETED', 'is ACTIVE; there is nothing to undelete'),
    beginDrain: move('PURGING', 'PURGE_STARTED'),`,
      },
      {
        file: 'src/service/purge/streams/due-time.ts',
        find: "    case 'ACTIVE':\n    case 'PURGED':\n      return NEVER;",
        replace: "    case 'PURGED':\n      return NEVER;\n    case 'ACTIVE':",
      },
    ],
  },
  {
    name: 'request-executed-twice',
    about: 'A repeated request id is not recognised (AIP-155; fluree/db #1839).',
    edits: [
      {
        file: 'src/service/catalog/apply.ts',
        find: 'if (known === undefined) return',
        replace: 'if (known === undefined || known !== null) return',
      },
    ],
  },
  {
    name: 'apply-reads-the-clock',
    about: 'Apply uses the clock of its own machine (C3; Redpanda’s grace period).',
    edits: [
      {
        file: 'src/service/catalog/apply.ts',
        find: 'const nowMs = Math.max(Math.min(envelope.stampMs, TIME_MS_MAX), before.committedTimeMs);',
        replace:
          'const nowMs = Math.max(Math.min(envelope.stampMs, TIME_MS_MAX), before.committedTimeMs) + Math.floor(performance.now() * 1_000) % 7;',
      },
    ],
  },
  {
    name: 'overlapping-prefixes',
    about: 'A prefix can be reassigned before its last owner was purged (C1).',
    edits: [
      {
        file: 'src/service/catalog/streams/ownership.ts',
        find: "if (own.ownerLive) return overlapWith(reader, claim, liveOwnerOf(own), 'equal');",
        replace: '',
      },
    ],
  },
  {
    name: 'prefix-reused-at-once',
    about: 'A purged prefix can be reassigned while delete requests for it may still land (P11).',
    edits: [
      {
        file: 'src/service/catalog/streams/ownership.ts',
        find: 'if (isFenced(own.fencedUntilMs, nowMs)) return fenced(claim, claim.prefix, own.fencedUntilMs);',
        replace: '',
      },
    ],
  },
];
