/** Bugs in the guards and in the limits of principals. The oracle of the guarded worlds finds them. */
import type { Mutant } from './mutant.js';

export function mutant(name: string, about: string, ...edits: Mutant['edits']): Mutant {
  return { name, about, edits, world: 'guarded' };
}

const GUARDS = 'src/service/catalog/guards/rules.ts';
const GUARD_COMMANDS = 'src/service/catalog/guards/commands.ts';
const STREAM_COMMANDS = 'src/service/catalog/streams/commands.ts';
const INCARNATIONS = 'src/service/catalog/streams/incarnations.ts';
const BY_NAME = 'src/service/node/calls/by-name.ts';

export const GUARD_MUTANTS: readonly Mutant[] = [
  mutant(
    'limits-check-only-the-name',
    "A limited principal gives its stream another tenant's prefix, and has it purged.",
    {
      file: 'src/service/server/security/principal-limits.ts',
      find: 'if (isExtra(streams, prefix) || isInFolders(streams, tenant, prefix)) return;',
      replace: 'if (prefix !== undefined) return;',
    },
  ),
  mutant(
    'new-writes-discarded-by-an-operator',
    'An operator discards new writes although a policy reserves that for admins.',
    {
      file: 'src/service/catalog/execute.ts',
      find: 'refusedWithoutAdmin(context, command) ?? retryPurge(context, command)',
      replace: 'retryPurge(context, command)',
    },
  ),
  mutant(
    'limited-principal-resumes-anything',
    "A limited principal pauses and resumes other tenants' purges.",
    // `streamOrCluster` runs while the module loads, before any switch is set, so its callers are edited.
    ...['PausePurges', 'ResumePurges'].map((method) => {
      const row = `${method}: {\n    permission: 'operate',\n    limits: `;
      return {
        file: 'src/service/server/methods.ts',
        find: row,
        replace: `${row}(principal, { target }) => target || requireWholeCluster(principal, ''), unused: `,
      };
    }),
  ),
  mutant('resumed-purge-names-a-pause', 'A purge that was resumed still shows a pause.', {
    file: 'src/service/catalog/purges/commands.ts',
    find: "!command.paused || !hasFeature(context.reader, 'pauseReason')",
    replace: "!hasFeature(context.reader, 'pauseReason')",
  }),
  mutant('grace-ended-under-a-hold', 'An admin ends the grace period of a held stream (C7).', {
    file: GUARD_COMMANDS,
    find: 'if (underHold !== undefined) return underHold;',
    replace: '',
  }),
  mutant('own-grace-ended', 'An admin ends the grace period of its own delete (C7).', {
    file: GUARD_COMMANDS,
    find: 'command.by !== undefined && stream.deletedBy === command.by',
    replace: "command.by === ''",
  }),
  mutant(
    'grace-of-a-later-delete-ended',
    'A confirmation applies to a delete that its preview did not show.',
    {
      file: GUARD_COMMANDS,
      find: '(command.ifRevision ?? stream.revision) !== stream.revision',
      replace: 'command.ifRevision === 0',
    },
  ),
  mutant('grace-ended-by-an-operator', 'An operator ends a grace period.', {
    file: 'src/service/server/methods.ts',
    find: "EndGracePeriod: { permission: 'administer'",
    replace: "EndGracePeriod: { permission: 'operate'",
  }),
  mutant(
    'grace-end-outlasts-undelete',
    'A receipt names an admin who ended the grace period of an earlier delete.',
    {
      file: STREAM_COMMANDS,
      find: '      graceEnd: undefined,\n',
      replace: '',
    },
  ),
  mutant('held-stream-deleted', 'A hold does not refuse a delete (C7).', {
    file: STREAM_COMMANDS,
    find: 'refusedWhileHeld(before) ?? ',
    replace: '',
  }),
  mutant(
    'hold-ignored-by-purges',
    'A held stream passes the point of no return (C7).',
    // After that point the hold must count again, or the scheduler and the gate would disagree in an endless loop.
    {
      file: GUARDS,
      find: "if (hold !== undefined) return 'held';",
      replace: "if (hold !== undefined && purge.drainTimeMs !== undefined) return 'held';",
    },
    {
      file: GUARDS,
      find: 'stream.hold === undefined ? undefined',
      replace: "stream.hold === undefined || stream.state !== 'ACTIVE' ? undefined",
    },
  ),
  mutant('grace-period-runs-during-a-hold', 'A stream is purged as soon as its hold is released (C7).', {
    file: GUARD_COMMANDS,
    find: '!hadGraceLeft || heldMs === 0',
    replace: '!hadGraceLeft || heldMs >= 0',
  }),
  mutant('minimum-grace-period-ignored', 'A delete gets the grace period that it asks for (C7).', {
    file: GUARDS,
    find: 'Math.max(wantedMs, minMs)',
    replace: 'wantedMs',
  }),
  mutant(
    'adoption-passes-the-guards',
    'An adoption as DELETED gets no minimum grace period and needs no budget (C7).',
    {
      file: STREAM_COMMANDS,
      find: "{ state: 'DELETED', ...newTombstone(context, command) }",
      replace:
        "{ state: 'DELETED', ...newTombstone({ ...context, reader: { get: () => undefined } }, command) }",
    },
  ),
  mutant(
    'budget-not-checked-at-the-delete',
    'No alarm names a principal until the grace periods of its deletes end (C7).',
    {
      file: GUARDS,
      find: 'isSpent(policy, ordered, nowMs)',
      replace: 'isSpent(undefined, ordered, nowMs)',
    },
  ),
  mutant(
    'budget-not-checked-at-the-point-of-no-return',
    'Deletes that become due together exceed the budget (C7).',
    {
      file: GUARDS,
      find: 'isSpent(policy, passed, nowMs)',
      replace: 'isSpent(undefined, passed, nowMs)',
    },
  ),
  mutant('own-delete-approved', 'An admin approves the purge that it has ordered (C7).', {
    file: GUARD_COMMANDS,
    find: 'by === stream.deletedBy',
    replace: 'by === stream.tenant',
  }),
  mutant('approval-outlasts-an-undelete', 'An approval also covers the next delete of the stream (C7).', {
    file: STREAM_COMMANDS,
    find: '      approval: undefined,\n',
    replace: '',
  }),
  mutant(
    'request-id-of-another-principal',
    "A principal's request is refused because another one has used its id.",
    {
      file: 'src/service/catalog/apply.ts',
      find: 'findRequest(context.reader, requestId, by)',
      replace: 'findRequest(context.reader, requestId, undefined)',
    },
  ),
  mutant('session-delays-other-tenants', "One tenant's silent session stops all purges.", {
    file: 'src/service/node/leader/session-group.ts',
    find: 'return isInScope(this.#scope, purge);',
    replace: 'return isInScope(undefined, purge);',
  }),
  mutant('purge-without-a-receipt', 'A purge leaves no receipt (C8).', {
    file: 'src/service/catalog/purges/commands.ts',
    find: 'if (!readMeta(reader).hasGuards) return outcome;',
    replace: 'if (readMeta(reader).hasGuards) return outcome;',
  }),
  mutant(
    'hold-by-name-takes-the-current-incarnation',
    'A deleted stream whose name is in use again is purged despite a hold.',
    {
      file: INCARNATIONS,
      find: "  'holdStream',\n",
      replace: '',
    },
  ),
  mutant(
    'undelete-by-name-takes-the-current-incarnation',
    'An undelete restores adopted residue, and the stream is purged.',
    {
      file: INCARNATIONS,
      find: "  'undelete',\n",
      replace: '',
    },
  ),
  mutant('release-ends-every-hold', 'The release of one case also ends the hold of another.', {
    file: GUARD_COMMANDS,
    find: 'if (kept.length !== holds.length - 1)',
    replace: 'if (false)',
  }),
  mutant('release-by-name-takes-the-current-incarnation', 'A release succeeds, and the hold stays.', {
    file: INCARNATIONS,
    find: "  'releaseHold',\n",
    replace: '',
  }),
  mutant(
    'ambiguous-name-takes-the-oldest-incarnation',
    'A call by name guesses which incarnation is meant.',
    {
      file: BY_NAME,
      find: 'candidates.length > 1 ? SEVERAL',
      replace: 'candidates.length > 1_000 ? SEVERAL',
    },
  ),
];
