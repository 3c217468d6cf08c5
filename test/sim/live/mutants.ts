/** Bugs in the check that the simulated writer must expose: one for each finding, and one for each rule against false alarms. */
import { pathToFileURL } from 'node:url';
import { SEVERITIES } from '../../../src/service/bucket-layout/live-format.js';
import { buildSimulator } from '../build.js';
import { ACTIVE_MUTANT, type Edit, type Mutant } from '../mutants/mutant.js';
import { switchesFor } from '../mutants/switches.js';
import type { runWorld } from './world.js';

const edit = (file: string, find: string, replace: string): Edit => ({
  file: `src/addons/reports/check/${file}.ts`,
  find,
  replace,
});
const mutant = (name: string, about: string, ...edits: Edit[]): Mutant => ({ name, about, edits });

const ADD = 'let sum = this.#sums.get(kind);';

export const CHECK_MUTANTS: readonly Mutant[] = [
  // Purged streams have no writer, and the simulated one has a single schema, no time of creation in the catalog and no delete of its own. Unit tests cover these findings.
  ...Object.keys(SEVERITIES)
    .filter(
      (kind) =>
        !['STATISTICS_OF_PURGED', 'CONFLICTING_SCHEMAS', 'DATA_OLDER_THAN_STREAM', 'DELETE_PENDING'].includes(
          kind,
        ),
    )
    .map((kind) =>
      mutant(
        kind,
        'The finding is never reported.',
        edit('report', ADD, `if (kind === '${kind}') return;\n${ADD}`),
      ),
    ),
  mutant(
    'young-file-judged',
    'A file is hidden until its upload is recorded.',
    edit('compare-day', 'const excuse = excuseByAge(facts, object, part);', 'const excuse = undefined;'),
  ),
  mutant(
    'age-from-now',
    'The age of a file counts from the beginning of the check, when nothing was read yet.',
    edit(
      'days',
      '      ...context,\n',
      '      ...context,\nsettledMs: context.storeNowMs() - context.limits.settleMs,\n',
    ),
    edit('days', 'inFlightMs: context.settledMs +', 'inFlightMs: Infinity +'),
  ),
  mutant(
    'expired-file-hidden',
    'Retention removes the entries before the files.',
    edit('compare-day', '!isStuck(facts, part) && facts.mayBeExpired(day)', 'false'),
  ),
  mutant(
    'expired-file-missing',
    'Retention deletes files before their manifest.',
    edit('compare-day', "if (facts.mayBeExpired(manifest.day)) return 'expired';", ''),
  ),
  mutant(
    'no-skew',
    "Retention runs by the clock of a node, not the store's.",
    edit('retention', 'timeMs + WRITER_SKEW_MS', 'timeMs'),
  ),
  mutant(
    'policy-not-read-again',
    'A policy can be set and run during the check.',
    edit('days', 'this.#snapshots.retentionDays, latest]', 'this.#snapshots.retentionDays]'),
  ),
  mutant(
    'earlier-policy-ignored',
    'A node still runs a policy that the file has lost.',
    edit('days', '[remembered, this.#snapshots', '[this.#snapshots'),
  ),
  mutant(
    'shrinking-day-judged',
    'A day that loses files has not stood still.',
    edit('days', 'listing.settledFiles < suspect.settledFiles', 'false'),
  ),
  mutant(
    'listed-before-read',
    'A manifest that is read after the listing names newer files.',
    edit('days', '    const listing = await DayListing.list(context, day);\n', ''),
    edit(
      'days',
      'const suspect = this.#suspects',
      'const listing = await DayListing.list(context, day);\nconst suspect = this.#suspects',
    ),
  ),
  mutant(
    'neighbour-ignored',
    'Around midnight, a manifest names files of another day.',
    edit('days', 'addTo(this.#strays, stray.day, stray)', 'void stray'),
  ),
  mutant(
    'unread-neighbour-ignored',
    'A manifest that was not read may name files of the next day.',
    edit('days', '[-DAY_MS, 0, DAY_MS]', '[0]'),
  ),
  mutant(
    'entry-not-read-again',
    'Retention removes an entry and its manifest during the check.',
    edit('comparison', 'await unchangedEntries(context, unmatched.flat())', 'unmatched.flat()'),
  ),
  mutant(
    'dangling-from-first-listing',
    'The first page is older than the snapshots.',
    edit('comparison', 'withoutManifest(entries, listing)', '[...entries]'),
  ),
  mutant(
    'torn-file-corrupt',
    'A file that is being written is not corrupt.',
    edit('metadata-reader', '(await writtenMs(context, key)) < context.settledMs', 'true'),
  ),
  mutant(
    'failed-read-ignored',
    'A failed read makes the check incomplete.',
    edit('metadata-reader', 'report.incomplete.add(`reading', 'void (`reading'),
  ),
  mutant(
    'failed-listing-ignored',
    'A failed listing makes the check incomplete.',
    edit('report', 'this.incomplete.add(error.message);', ''),
  ),
  mutant(
    'purge-ignored',
    'A purge deletes data before metadata.',
    edit('check-stream', '!(await isIntact(deps, stream))', 'false'),
  ),
  mutant(
    'overdue-at-once',
    'Retention runs only once a day, at local midnight.',
    edit('retention', '<= settledMs - format.retentionPeriodMs', '<= settledMs'),
  ),
  mutant(
    'deleted-day-overdue',
    'A day can be deleted, and the policy shortened, after the listing.',
    edit('retention', '!(await hasObjects(context, day))', 'false'),
  ),
  mutant(
    'new-policy-stalled',
    'A new policy has not had its run yet.',
    edit('retention', 'policy.sinceMs < lastRunMs && ', ''),
  ),
  mutant(
    'late-upload-stalled',
    'A late upload brings a day back until the next run.',
    edit('retention', ' && newestMs < lastRunMs', ''),
  ),
  mutant(
    'removed-policy-lost',
    'A user may remove a policy.',
    edit(
      'retention',
      "if (retention === 'off') return undefined;",
      "if (retention === 'off') return previous;",
    ),
  ),
  mutant(
    'young-upload-unfinished',
    'A multipart upload takes some time.',
    edit('check-stream', 'initiatedMs < settledMs', 'true'),
  ),
  mutant(
    'memo-without-entries',
    'A day is not the same if its entries have changed.',
    edit('day-listing', "entered.join('\\n')", "''"),
  ),
  mutant(
    'memo-without-etags',
    'A manifest can change and keep its size.',
    edit('day-listing', 'object.etag ?? object.lastModifiedMs', "''"),
  ),
  mutant(
    'memo-with-young-files',
    'A file that was left out must be judged next time.',
    edit('days', 'faults + young + ', 'faults + '),
  ),
  mutant(
    'excuse-without-policy',
    'Only retention excuses a day that loses files.',
    edit('days', 'mayBeExpired(this.#context, day, policies ?? [])', 'true'),
  ),
  mutant(
    'excuse-without-end',
    'A lost policy is no excuse after a day has outlasted a run.',
    edit('retention', 'dueMs < settledMs - format.retentionPeriodMs', 'false'),
  ),
  mutant(
    'emptied-stream-sound',
    'A stream without objects has no metadata that shows its loss.',
    edit('check-stream', 'reportEmptied(report, stream.prefix);', 'void 0;'),
  ),
  mutant(
    'loss-forgotten',
    'A lost day is still lost at the next check.',
    edit('inventory', '[...this.#daysBefore, ...this.#days]', '[...this.#days]'),
  ),
  mutant(
    'refilled-day-sound',
    'A stream that is created again has the current day again.',
    edit('inventory', ' || day === replaced', ''),
  ),
  mutant(
    'recreation-unnoticed',
    'A stream can be erased before a check has seen its data.',
    edit('recreation', 'isSame || this.#hasExpectedFile', 'true || this.#hasExpectedFile'),
  ),
  mutant(
    'recreation-reported-once',
    'The new stream must not become the expected one.',
    edit(
      'recreation',
      'const { report, prefix } = this.#context;',
      'this.forgetLoss(); const { report, prefix } = this.#context;',
    ),
  ),
  mutant(
    'copied-time-is-recreation',
    'A node that loads the stream again replaces its own time of creation.',
    edit('recreation', 'createdMs.some(', 'createdMs.every('),
  ),
  mutant(
    'expired-day-lost',
    'Retention deletes days that an earlier check saw.',
    edit('inventory', '(day) => !this.#isExcused(day, excuses)', '() => true'),
  ),
  mutant(
    'expired-day-remembered',
    'The policy that has deleted a day may be gone at a later check.',
    edit('inventory', 'this.#isInRange(day) && !isCovered(day)', 'this.#isInRange(day)'),
  ),
  mutant(
    'any-folder-inside',
    "The name of another folder may end in the stream's name.",
    edit('snapshots', 'base.endsWith(`/${own}`)', 'base.endsWith(own)'),
  ),
  mutant(
    'directory-in-bucket',
    'Only on a local disk do paths begin with a directory.',
    edit('snapshots', 'liveFormat.mayBeOnDisk(await lister.get(deployment.key))', 'true'),
  ),
  mutant(
    'manifest-paths-ignored',
    'A manifest can lead elsewhere although its entry does not.',
    edit('days', 'outside !== undefined && manifest.timesEntered > 0', 'false'),
  ),
  mutant(
    'gone-node-heals',
    'No retention run removes the entries of a node that is gone.',
    edit('comparison', 'nodes?.has(nodeId) === false', 'false'),
  ),
  mutant(
    'waiting-without-policy',
    'A folder alone heals no entry.',
    edit('comparison', ' && this.healingObstacle(day) === undefined', ''),
  ),
  mutant(
    'new-damage-acknowledged',
    'An acknowledgement does not cover other files of the same day.',
    edit('report', 'before + hash.readBigUInt64BE()', 'BigInt(kind.length)'),
  ),
];

/** Runs one world, perhaps with a mutant. Returns its violations, or undefined if it has none. */
export type Worlds = (seed: number, switchedOn?: Mutant) => Promise<string | undefined>;

/** Builds this world in place of the simulator's worker, with a switch for each mutant. */
export async function openWorlds(): Promise<Worlds> {
  const { sources, mutants } = await switchesFor(CHECK_MUTANTS);
  const entry = ['test/sim/worker.ts', "export { runWorld } from './live/world.js';"] as const;
  const built = await buildSimulator(new Map([...sources, entry]));
  const world = (await import(pathToFileURL(built.program).href).finally(() => built.remove())) as {
    runWorld: typeof runWorld;
  };
  return async (seed, switchedOn) => {
    if (switchedOn !== undefined && !mutants.has(switchedOn))
      throw new Error(`${switchedOn.name} edits something outside of a function`);
    Reflect.set(globalThis, ACTIVE_MUTANT, switchedOn?.name);
    const { violations } = await world
      .runWorld(seed)
      .finally(() => Reflect.deleteProperty(globalThis, ACTIVE_MUTANT));
    return violations.length === 0 ? undefined : violations.join('\n');
  };
}
