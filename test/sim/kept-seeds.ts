/**
 * Seeds that were found when members still waited a whole election timeout after a start. They run that way, because an earlier
 * election would change every later event.
 */
const BEFORE_EARLY_CAMPAIGNS = {
  plain: [
    1096, // An operator gave up a "pause all", and it was executed after "resume". An unknown outcome stays unknown.
    1100, // The same.
    2000, // A new member compacted its log before the entry that added it. The first configuration is not an entry.
    5002, // The disk failed during a snapshot. A fatal error that is only returned to a caller is a swallowed error.
    7098, // A start read a journal record from the page cache after its sync had failed. A start writes it again.
    20611, // Simulator: an invariant about a leader applies only to its own term.
    200644, // The disk was full in a handshake, and the node continued to run.
    201690, // Simulator: it missed the end of a snapshot transfer that resumed after a restart.
    300968, // Simulator: a configuration that was never committed counted as the previous one.
    322863, // Simulator: a leader was killed when it was resumed, and nobody received its last proposal.
    500275, // Simulator: a query node listed every object to find the names of streams.
    5004725, // Simulator: an entry is dated when it is first seen, also in a message.
    8005555, // Simulator: with a drifting clock, the rest of a wait was too short to advance the time.
    8006316, // Simulator: a late vote elected the leader of a past term. Leader completeness concerns later terms.
    8011009, // Simulator: the operator must leave a majority of good disks.
    8013385, // Simulator: a delete that is repeated after its stream was forgotten succeeds without a stream.
  ],
  parseable: [
    39, // A node uploaded events of a purged stream without end, and was never asked to forget it.
    45, // A sweep deleted a stream that Parseable had re-created after PURGED.
    75, // A node that was asked to delete after PURGED emptied the prefix of the next incarnation.
    142, // A failed write during a start was reported as damage.
    147, // An undelete lost data, because nodes were asked to forget the stream during the grace period.
    180, // As 147.
    193, // As 45.
    196, // As 75.
    2059, // Simulator: data that a node accepts after the last sweep is left to the audit.
    4142, // Stale nodes uploaded faster than a sweep deleted. The sweep was never recorded, and no node was notified.
    53385, // Simulator: it waited for an event on a node that no longer knew the stream.
    5014460, // Versioning was suspended, and a delete of the version null hit the next incarnation, which has it too.
    6000164, // Simulator: two clocks that differ do not show which one is right.
    8005733, // Simulator: the clocks of writers may differ by 5 s.
    8009768, // Simulator: the connection to a dead process is broken, whenever it died.
    8018565, // Simulator: a session that opens while beginPurge is in flight counts as opened later.
  ],
};

/** Likewise, seeds that were found when an idle node still woke up for every tick, and followers applied every entry at once. */
const BEFORE_RESTS = [
  9004386, // A member had not finished its first start when two others failed, and waited for them forever.
  9008601, // A clock that jumped counted twice, because the leader knew another clock only through it.
  9012234, // Simulator: an answer ends a snapshot transfer, even if nothing was read.
];
/** Two runs of the helper each asked for a session, and both requests committed late. A request can outlive its process. */
const DUPLICATE_SESSION_SEED = 9219613;

/** Seeds without a Parseable that have found a bug in the product or the simulator. Every run includes them. */
export const KEPT_SEEDS: readonly number[] = [
  ...BEFORE_EARLY_CAMPAIGNS.plain,
  ...BEFORE_RESTS,
  32000691, // A refused undelete by name was repeated after its incarnation was purged, and counted as another request.
];

/** The same for worlds with a Parseable. */
export const KEPT_PARSEABLE_SEEDS: readonly number[] = [
  ...BEFORE_EARLY_CAMPAIGNS.parseable,
  DUPLICATE_SESSION_SEED,
];

export function predatesEarlyCampaigns(seed: number): boolean {
  return Object.values(BEFORE_EARLY_CAMPAIGNS).some((seeds) => seeds.includes(seed));
}

export function predatesRests(seed: number): boolean {
  return predatesEarlyCampaigns(seed) || BEFORE_RESTS.includes(seed);
}

/**
 * Kept seeds and the seeds of mutants were found before a node scanned pages at its start. In their worlds these scans take no time.
 * That is so for all seeds up to 1,000, because the mutants have theirs there.
 */
export function predatesPages(seed: number): boolean {
  return seed <= 1_000 || predatesRests(seed) || seed === DUPLICATE_SESSION_SEED;
}

/** The same for guarded worlds. */
export const KEPT_GUARDED_SEEDS: readonly number[] = [
  14000094, // Simulator: a delete that the store confirmed and did not carry out counts again after a pause.
  14001600, // A policy was committed between a node's check of the role and its proposal. Apply decides.
  16008800, // A node that had not applied the feature level yet left the principal out of a delete.
  20003861, // A block that was read before the store had a cut kept the replaced entry, and a leader sent it.
  20005279, // The same.
];

/** Backups, unfinished uploads or occupied folders would change what happens in these guarded worlds. */
export function predatesExtras(seed: number): boolean {
  return [14000094, 14001600, 16008800].includes(seed);
}

/** The same for calls without an incarnation. */
export function predatesCallsByName(seed: number): boolean {
  return [20003861, 20005279].includes(seed);
}
