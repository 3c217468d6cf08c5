/** What each finding means for the users of a Parseable stream, how it usually comes about, and what removes it. Pure. */
import {
  checkCommand,
  OLD_RETENTION,
  restoreSteps,
  type Explanation,
  type FindingFacts,
  type FormatFindingKind,
} from '../live-format.js';

const FIX_HOSTNAME = 'Upgrade Parseable to 3.1.0 or later, or give each node a fixed hostname.';
const EDIT_SNAPSHOT = 'stop the node that owns the snapshot and remove';
const QUERY_SNAPSHOT_LOST: Explanation = {
  effect: 'A query node that knows the stream fails every query of it. The files are still there.',
  cause:
    "Something has deleted the query node's snapshot, such as a lifecycle rule of the bucket. Those of the ingest nodes remain.",
  remedy:
    "Check the lifecycle rules. Restart the query node, which writes the file again from an ingest node's snapshot. Check again afterwards, because the new file can lack the retention policy, and lacks the days that a standalone node has written.",
};

const setPolicy = ({ name }: FindingFacts): string =>
  `PUT /api/v1/logstream/${encodeURIComponent(name)}/retention`;
const recoverFiles = (facts: FindingFacts): string =>
  `Restart the node that wrote the files, and check again: a node records the files that it still has in its staging directory. If the node has missed a delete, those files can include rows of the deleted stream. Do not send their rows again before that, or they will count twice. Files that stay hidden usually hold real events, but those from before the stream was created can be of a purged one. List them with ${checkCommand(facts, '--files')}, send the rows that you want to keep to Parseable again with the column p_timestamp renamed, and then move the files out of the stream. If that empties a day, acknowledge its MISSING_DATA.`;
const count = (number: number, noun: string): string =>
  `${number.toLocaleString('en-US')} ${noun}${number === 1 ? '' : 's'}`;
const sentences = (...all: (string | false)[]): string => all.filter((one) => one !== false).join(' ');
const repeated = ({ rows, surplusRows }: FindingFacts): string =>
  `Queries return ${count(rows, 'row')} more than once: ${count(surplusRows, 'row')} too many. No query fails.`;
const unlessListed = ({ isBeforeEntries }: FindingFacts): string =>
  isBeforeEntries ? ' SQL may still find the days before the oldest entry, by listing their folders.' : '';
const overdue = ({ dayCount, retentionDays }: FindingFacts): string =>
  `The bucket still holds ${count(dayCount, 'day')} that the retention of ${count(retentionDays ?? 0, 'day')} should delete.`;

const EXPLANATIONS: Readonly<Record<FormatFindingKind, (facts: FindingFacts) => Explanation>> = {
  DELETE_PENDING: () => ({
    effect:
      'Parseable is erasing the stream, or does so at its next start, even under a hold. It refuses events, and erases whatever is restored.',
    cause:
      'Parseable got a delete of this name, and has not finished it. Its marker below .tombstones/ outlasts a restart.',
    remedy:
      'To keep the stream, stop all nodes of Parseable at once, and remove the marker before anything else. A node that keeps running hides its earlier files from queries. Then check again, restore what is missing, and only then start the nodes. If the delete is intended, let it finish: a query node repeats a failed delete only when it starts.',
  }),
  CONFLICTING_SCHEMAS: ({ columns }) => ({
    effect:
      'Queries of the stream fail or return no rows. No node of Parseable can start, even if the stream is deleted. All purges wait for a node that is down.',
    cause: 'Two ingest nodes received a new field with different types.',
    remedy: `Make the clients send these fields as text, and stop all nodes of Parseable. Copy the stream's folder .stream/ to a new directory outside the store, and keep it as the backup. Run there: \`${retypeCommand(columns)}\` Copy the hidden files in new/ back to .stream/, and check again: many columns need several rounds. Start the nodes when no conflict is left. Queries then return the values of these columns as text.`,
  }),
  MISSING_SNAPSHOT: ({ circumstances }) =>
    circumstances.othersRemain !== undefined
      ? QUERY_SNAPSHOT_LOST
      : {
          effect:
            'Parseable no longer knows the stream, or forgets it at its next start. On a local disk, it can neither list its streams nor start. Queries return none of the stored rows. The files are still there.',
          cause:
            'Something has deleted the folder .stream/: a lifecycle rule of the bucket, or a delete in Parseable that was interrupted or that an ingest node missed.',
          remedy: `Do not delete the stream: its purge would destroy the files. Check the lifecycle rules. ${restoreSteps('.stream/')} Check again afterwards, because an older snapshot does not list the newest days.`,
        },
  PATH_OUTSIDE_STREAM: ({ dayCount }) => ({
    effect: `Parseable looks for the files of ${count(dayCount, 'day')} in another folder. Queries return none of their rows, or the rows of another stream.`,
    cause: 'The folder of the stream was renamed or copied, or was moved from a local disk to a bucket.',
    remedy: `Stop all nodes of Parseable, and correct each manifest_path in the snapshots and each file_path in the manifests. ${OLD_RETENTION} Do not move the folder to the place that the paths name: a live stream there would lose rows, and the purge of a deleted one would destroy the files.`,
  }),
  FILE_IN_NO_MANIFEST: (facts) => ({
    effect: `Queries omit the rows of ${count(facts.objects, 'file')}, without an error.${unlessListed(facts)}`,
    cause:
      'An ingest node has missed a delete of the stream, and cannot record its uploads. Or a node has overwritten its manifest, usually after its hostname changed during the day. Or a node stopped in the middle of an upload, or the files were restored without their manifest.',
    remedy: `${recoverFiles(facts)} If the hostname has changed: ${FIX_HOSTNAME}`,
  }),
  MANIFEST_IN_NO_SNAPSHOT: (facts) => ({
    effect: `Queries omit ${count(facts.rows, 'row')} in ${count(facts.objects, 'file')}, without an error.${unlessListed(facts)}`,
    cause:
      'A node that had forgotten the stream wrote an empty snapshot, or its snapshot was deleted. Or a node stopped in the middle of an upload.',
    remedy: `If the bucket has an earlier version of the snapshot, stop the node and copy the lost entries from it. ${recoverFiles(facts)}`,
  }),
  DANGLING_ENTRY: (facts) => ({
    effect: `Manifests of ${count(facts.dayCount, 'day')} are gone, so queries omit their rows. SQL does not fail. POST /api/v1/counts answers 400 for every range that includes ${facts.dayCount === 1 ? 'this day' : 'one of these days'}, and the statistics are too high.`,
    cause:
      facts.retentionDays === undefined
        ? 'The stream has no retention policy now. Unless an earlier policy deleted the data, a person or a lifecycle rule of the bucket has deleted a manifest or the whole day.'
        : `If the day is older than the retention of ${count(facts.retentionDays, 'day')}, an ingest node was probably down or removed when retention ran. Otherwise a person or a lifecycle rule of the bucket has deleted a manifest or the whole day.`,
    remedy: danglingRemedy(facts),
  }),
  DUPLICATE_ENTRY: (facts) => ({
    effect: repeated(facts),
    cause:
      'The hostname of a node changed during the day. Or a node uploaded into a day that retention had deleted while the node was down. Or a local data directory was moved during the day: in that case, the rows repeat only while both paths lead to the data.',
    remedy: `${FIX_HOSTNAME} Wait until retention deletes the day, or ${EDIT_SNAPSHOT} the repeated entries after that day has ended.`,
  }),
  DUPLICATE_FILE: (facts) => ({
    effect: repeated(facts),
    cause: 'A node stopped in the middle of an upload, and repeated it under another hostname.',
    remedy: `${FIX_HOSTNAME} Wait until retention deletes the day, or remove the files from one of the manifests after that day has ended.`,
  }),
  MISSING_FILE: ({ objects, rows }) => ({
    effect: `The bucket has lost ${count(rows, 'row')} in ${count(objects, 'file')}. Queries that need such a file fail.`,
    cause: 'Something other than Parseable has deleted files, for example a lifecycle rule of the bucket.',
    remedy:
      'Check the lifecycle rules. Restore the files from old versions or from a backup, or remove them from their manifests.',
  }),
  WRONG_SIZE: ({ objects, rows }) => ({
    effect: `Queries that read ${count(objects, 'file')} with ${count(rows, 'row')} are likely to fail.`,
    cause: 'The files were overwritten or cut short, for example by an interrupted copy of the bucket.',
    remedy: 'Restore the files from old versions or from a backup, or remove them from their manifests.',
  }),
  CORRUPT_METADATA: ({ objects, circumstances: { schema = 0 } }) => ({
    effect: sentences(
      schema < objects &&
        'Queries over the day of a corrupt manifest fail. Queries omit the rows of a corrupt snapshot, or fail. The node cannot record uploads in such a file.',
      schema > 0 &&
        'Without its schema, queries that name a column of the stream fail. An empty or corrupt schema file also crashes Parseable 2.9.5 at its next start. Version 3 skips the file, and may replace it with one that lacks its columns.',
    ),
    cause: 'A write was interrupted on a local disk, or another program has changed or deleted the file.',
    remedy: sentences(
      restoreSteps('the file'),
      schema < objects &&
        'Check again afterwards, because an older copy does not list the newest files. If a deleted stream that nobody needs keeps a node from starting, you can remove its whole folder instead.',
      schema > 0 &&
        'If you have no copy of a schema, delete the file if it is empty or corrupt, and restart the nodes. Unless the stream is deleted, then send one event that has every column of the stream with its usual type. Do that even if this finding ends: any event brings back its own columns, and the check cannot see that others are missing. A stream with a static schema refuses the event: create a temporary stream with the same definition, copy its .stream/.schema, and restart the nodes.',
    ),
  }),
  OVERSIZED_METADATA: () => ({
    effect:
      'The check cannot read these files. Parseable reads them for each query, which makes queries slow.',
    cause: 'The stream has very many files or columns in one day, or another program has written the file.',
    remedy: 'Look at the file. Fewer custom partitions and fewer columns make manifests smaller.',
  }),
  DAY_WITHOUT_MANIFESTS: ({ objects }) => ({
    effect: `POST /api/v1/counts omits ${count(objects, 'file')} from days before the oldest entry. SQL looks for them by listing their folders.`,
    cause: 'A version of Parseable without manifests wrote these days, or a retention run was interrupted.',
    remedy: 'Nothing, if the days are that old. Retention deletes them like other days.',
  }),
  DATA_OLDER_THAN_STREAM: ({ objects }) => ({
    effect: `The stream has ${count(objects, 'file')} with events from before it was created. Queries may return rows of an earlier stream of this name, even if that was purged.`,
    cause:
      'A node has uploaded events that it had staged for the earlier stream, for example a released node after a reboot. Or somebody has restored the files without the old metadata in .stream/, or the clock of a node was wrong.',
    remedy:
      'Query the minutes in the names of these files. If those rows must not survive, delete this stream too. Do not remove single files: queries fail if a file of a manifest is missing.',
  }),
  PAST_RETENTION: (facts) => ({
    effect: overdue(facts),
    cause: 'The policy may be new, or a node has uploaded into a day that was already deleted.',
    remedy: 'Wait for the next retention run: at midnight, or when the query or standalone node starts.',
  }),
  RETENTION_STALLED: (facts) => ({
    effect: `${overdue(facts)} Queries over a partly deleted day can fail.`,
    cause: sentences(
      'The query or standalone node was down at midnight, was stopped during the run, or may not delete objects.',
      facts.tenant !== '' &&
        'Before 3.2.7, Parseable removes the entries of a stream that has a tenant, but does not delete its data.',
    ),
    remedy: sentences(
      'Restart the query or standalone node, which begins a retention run, and read its log.',
      facts.tenant !== '' &&
        'Before 3.2.7, delete the folders of these days yourself, once no snapshot has an entry for them.',
    ),
  }),
  RETENTION_BLOCKED: () => ({
    effect: 'Every retention run of this stream fails, and deletes nothing.',
    cause: 'The name of a folder begins with "date" and does not contain a valid date.',
    remedy: 'Move the folder out of the stream.',
  }),
  RETENTION_LOST: (facts) => ({
    effect: `The stream had a retention of ${count(facts.retentionDays ?? 0, 'day')}, and now has no policy. It will grow without a limit.`,
    cause:
      'A second query node has loaded the stream, and has written its metadata without the policy. Or that file was deleted.',
    remedy: `Set the policy again with ${setPolicy(facts)}. To keep all data, set it to [].`,
  }),
  RETENTION_ON_HOLD: (facts) => ({
    effect: `Parseable deletes events after ${count(facts.retentionDays ?? 0, 'day')}, although the stream is held.`,
    cause: 'The helper has not suspended the retention yet, or no helper runs.',
    remedy: `The stream is safe only when the helper has suspended it: 'sexton status' shows that as pending, or as RETENTION_NOT_SUSPENDED. If Parseable is down, start it only when 'sexton check' no longer has this finding. Without a helper, remove the policy: send ${setPolicy(facts)} with the body [] to every query or standalone node.`,
  }),
  STATISTICS_OF_PURGED: ({ objects }) => ({
    effect: `The bucket still has values of this purged stream in ${count(objects, 'file')} of pstats.`,
    cause:
      'Parseable copies up to 50 values of each field of each file into pstats, and keeps them when a stream is deleted.',
    remedy:
      "They expire with the retention of pstats, which the helper sets if there is none; 'sexton doctor' checks it. To remove the statistics of all streams at once, send DELETE /api/v1/logstream/pstats directly to every query or standalone node. Do not delete the current files: that breaks queries on pstats. In a versioned bucket, also let a lifecycle rule expire the old versions below pstats/.",
  }),
};

export function explainFinding(kind: FormatFindingKind, facts: FindingFacts): Explanation {
  return EXPLANATIONS[kind](facts);
}

/** The paths are text from the bucket. In JSON and without an apostrophe, a shell passes them on unchanged. */
export function explainEdit(snapshotKey: string, paths: readonly string[]): string {
  const list = JSON.stringify(paths).replaceAll("'", '\\u0027');
  return [
    'This edit removes the last record of these days. If their data should still exist, restore it instead.',
    `Make sure that the node of ${JSON.stringify(snapshotKey)} is stopped for good. Download that object as old.json, keep this copy, and replace the object with new.json:`,
    `  jq -c --argjson gone '${list}' '.snapshot.manifest_list |= map(select(.manifest_path | IN($gone[]) | not))' old.json > new.json`,
  ].join('\n');
}

/** Clients choose the names. JSON escapes leave no character that a shell or a terminal would act on. */
function retypeCommand(columns: readonly string[]): string {
  const escape = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  const names = columns.map((name) => `"${name.replace(/[^\w.@-]/g, escape)}"`).join(',');
  const filter = `(.fields[] | select(.name | IN([${names}][]))).data_type = "Utf8"`;
  return `mkdir new && for f in .*schema; do jq -c '${filter}' "$f" >"new/$f" || rm "new/$f"; done`;
}

function danglingRemedy(facts: FindingFacts): string {
  const { waiting = 0, goneNode = 0 } = facts.circumstances;
  const repair = checkCommand(facts, '--repair');
  const share = (entries: number): string => `${entries} of ${facts.objects} entries`;
  return sentences(
    waiting < facts.objects &&
      'If retention has not deleted the day, restore its objects from old versions or from a backup, and keep the entries.',
    waiting > 0 &&
      `A repair is waiting for ${share(waiting)}: the next retention run removes them, at local midnight or when the query or standalone node starts. Every ingest node must be up then.`,
    goneNode > 0 &&
      `No retention run removes ${share(goneNode)}, because their node is released or no longer registered. ${repair} prints the edit that does.`,
    waiting + goneNode < facts.objects &&
      `If retention has deleted the day, run ${repair}. If its data is lost for good, ${EDIT_SNAPSHOT} the entry.`,
  );
}
