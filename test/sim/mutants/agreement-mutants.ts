import type { Edit, Mutant } from './mutant.js';

const HEALTH = 'src/service/node/parseable/session-health.ts';
const JOB = 'src/service/purge/streams/purge-job.ts';
const KEEPER = 'src/addons/parseable/session-keeper.ts';
const PERMISSION = 'src/addons/parseable/sync/forget-permission.ts';
const PLAN = 'src/addons/parseable/sync/confirmation-plan.ts';
const WORKER = 'src/addons/parseable/sync/node-worker.ts';

function mutant(name: string, about: string, ...edits: readonly Edit[]): Mutant {
  return { name, about, edits, world: 'absences' };
}

/** Each one breaks a rule of the agreement with Parseable's nodes (P14, P15). */
export const AGREEMENT_MUTANTS: readonly Mutant[] = [
  mutant('helper-session-expires', 'Purges continue without a helper that has been away for its TTL.', {
    file: 'src/service/node/leader/session-leases.ts',
    find: "holderOf(lease.record) !== 'helper'",
    replace: 'true',
  }),
  mutant('old-answer-is-consent', 'A helper that was frozen vouches for a node that has gone meanwhile.', {
    file: WORKER,
    find: "if (isStale && kind !== 'query')",
    replace: 'if (false)',
  }),
  mutant('silence-is-consent', 'A stream passes its point of no return on an old report of the helper.', {
    file: HEALTH,
    find: 'report === undefined || isSilent(health, nowMs)',
    replace: 'report === undefined',
  }),
  mutant(
    'drain-without-a-writer',
    'A stream passes its point of no return while a node that accepts events is down.',
    {
      file: HEALTH,
      find: 'isWriterDown ? problem : undefined',
      replace: 'undefined',
    },
  ),
  mutant('release-forgotten', 'A helper that restarts waits for a released node again.', {
    file: KEEPER,
    find: '(isReleased || wasClosed)',
    replace: 'wasClosed',
  }),
  mutant('released-node-gets-events', 'The gateway sends events to a node for which no purge waits.', {
    file: 'src/addons/parseable/gateway/upstreams.ts',
    find: 'each.isReleased || ',
    replace: '',
  }),
  mutant('release-never-ends', 'The gateway avoids a node that the helper has identified again.', {
    file: 'src/addons/parseable/gateway/released-nodes.ts',
    find: 'isIdentified === true',
    replace: 'false',
  }),
  mutant('query-node-not-awaited', 'A name becomes free although a query node has not confirmed.', {
    file: 'src/service/node/parseable/confirmations.ts',
    find: " || record.nodeKind === 'QUERY'",
    replace: '',
  }),
  mutant('query-node-delays-the-drain', 'The objects stay in the bucket while a query node is away.', {
    file: HEALTH,
    find: " && record.nodeKind !== 'QUERY'",
    replace: '',
  }),
  mutant('purged-instead-of-emptied', 'The first empty listing frees the name.', {
    file: JOB,
    find: "verdict !== 'forgotten'",
    replace: 'false',
  }),
  mutant('confirmed-without-a-404', 'The helper confirms for a node that still has the stream.', {
    file: PERMISSION,
    find: "entryOf(tombstone, signal)) === undefined) return 'absent';",
    replace: "entryOf(tombstone, signal)) !== null) return 'absent';",
  }),
  mutant(
    'timeout-cancels-the-delete',
    'The helper confirms while the node may still execute a delete that it has given up.',
    {
      file: PLAN,
      find: 'task.isInDoubt || ',
      replace: '',
    },
  ),
  mutant(
    'new-helper-is-sure',
    'A helper confirms while the node may still execute a delete of the previous helper.',
    {
      file: PLAN,
      find: ' || task.revision <= this.#sessionRevision',
      replace: '',
    },
    // This wait would hide the bug, unless the helper has been standing by.
    { file: WORKER, find: 'nowMs >= this.#answeringSinceMs + uploadDeadlineMs', replace: 'true' },
  ),
  mutant(
    'frozen-ingest-node-stays-confirmed',
    "A name becomes free while a frozen ingest node has the query node's delete in its socket.",
    {
      file: WORKER,
      find: 'isSteady ? confirmsUpTo : 0',
      replace: 'confirmsUpTo',
    },
  ),
  mutant(
    'no-listing-after-the-confirmations',
    'An object that has landed in the emptied folder is still there at PURGED.',
    {
      file: JOB,
      find: '(await findLeft(deletion)) === undefined && ',
      replace: '',
    },
  ),
  mutant(
    'delete-after-purged',
    'The helper mends a node that still has a purged stream by a delete, which hits the next stream.',
    {
      file: 'src/addons/parseable/sync/stale-streams.ts',
      find: '      this.#foundTotal += 1;',
      replace:
        'await this.#deps.node.forget({ scope: suspect.tombstone.prefix }, suspect.tombstone, signal);',
    },
  ),
  mutant('stale-node-without-an-alarm', 'Nobody learns that a node still has a purged stream.', {
    file: WORKER,
    find: 'stale.suspect(step.tombstone, step.deletedMs);',
    replace: ';',
  }),
  mutant(
    'newer-stream-not-spared',
    'A node gets its delete although the emptied folder has a newer stream.',
    {
      file: PERMISSION,
      find: 'isOccupied && !isDiscarded',
      replace: 'false',
    },
  ),
  mutant(
    'two-helpers-take-turns',
    'A displaced helper does not stand by. The two replace each other for ever.',
    {
      file: KEEPER,
      find: 'hasLostOne && isRenewed',
      replace: 'false',
    },
  ),
  mutant(
    'returned-stream-purged-again',
    'A stream that was put back into its emptied folder is deleted (P8).',
    {
      file: JOB,
      find: 'await assertNotReturned(deletion);',
      replace: '',
    },
  ),
  mutant('two-helpers-work-at-once', 'The session of a second helper does not replace that of the first.', {
    file: 'src/service/node/parseable/node-roster.ts',
    find: 'record.id < held.id || ',
    replace: '',
  }),
];
