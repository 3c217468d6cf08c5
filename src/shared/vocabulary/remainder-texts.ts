/** What each note of a receipt means. `sexton purge history` and the status page show these sentences. */
const MEANINGS = {
  REPLICAS:
    'The bucket replicates its objects to another bucket. That one keeps them, unless the store also replicates deletes.',
  REPLICAS_NOT_CHECKED: 'The store did not say whether it replicates the bucket.',
  SOFT_DELETED_COPIES: 'The store keeps deleted objects for a time.',
  SOFT_DELETE_NOT_CHECKED: 'The store did not say whether it keeps deleted objects.',
  UNLISTED_UPLOADS: 'The store does not list all unfinished uploads, so parts of some may remain.',
  NEW_INCARNATION: 'A later stream uses the prefix, and its objects were spared.',
  LATE_OBJECTS_NOT_CHECKED:
    'Another stream has taken over the prefix, so nobody has looked for late uploads.',
  LATE_OBJECTS_KEPT:
    "A sweep has found objects below the prefix, and has kept them. 'sexton audit' shows them.",
  PARSEABLE_FIELD_STATS:
    'Parseable keeps values of the events in its stream pstats, until the retention of pstats ends. A delete of pstats removes them at once.',
  STAGED_EVENTS: 'A released node may still have events of the stream in its P_STAGING_DIR.',
  HOT_TIER: 'A query node may still have files of the stream in its P_HOT_TIER_DIR.',
} as const;

const BY_CODE: ReadonlyMap<string, string> = new Map(Object.entries(MEANINGS));

export function remainderText(code: string): string {
  return BY_CODE.get(code) ?? 'A newer version of Sexton explains this note.';
}
