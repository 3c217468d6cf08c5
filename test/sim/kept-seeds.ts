/**
 * Seeds that were found when members still waited a whole election timeout after a start. They run that way, because an earlier
 * election would change every later event.
 */
const BEFORE_EARLY_CAMPAIGNS = {
  plain: [
    1096, 1100, 2000, 5002, 7098, 20611, 200644, 201690, 300968, 322863, 500275, 5004725, 8005555, 8006316,
    8011009, 8013385,
  ],
  parseable: [
    39, 45, 75, 142, 147, 180, 193, 196, 2059, 4142, 53385, 5014460, 6000164, 8005733, 8009768, 8018565,
  ],
};

/** Likewise, seeds that were found when an idle node still woke up for every tick, and followers applied every entry at once. */
const BEFORE_RESTS = [9004386, 9008601, 9012234];
/** Shows the mutant lease-that-is-not-sure under those conditions. Fewer than one world in 500 does. */
const UNSURE_LEASE_SEED = 344;
const DUPLICATE_SESSION_SEED = 9219613;

/** Seeds without a Parseable that have found a bug in the product or the simulator. Every run includes them. README.md lists the bugs. */
export const KEPT_SEEDS: readonly number[] = [...BEFORE_EARLY_CAMPAIGNS.plain, ...BEFORE_RESTS];

/** The same for worlds with a Parseable. */
export const KEPT_PARSEABLE_SEEDS: readonly number[] = [
  ...BEFORE_EARLY_CAMPAIGNS.parseable,
  DUPLICATE_SESSION_SEED,
];

export function predatesEarlyCampaigns(seed: number): boolean {
  return Object.values(BEFORE_EARLY_CAMPAIGNS).some((seeds) => seeds.includes(seed));
}

export function predatesRests(seed: number): boolean {
  return predatesEarlyCampaigns(seed) || BEFORE_RESTS.includes(seed) || seed === UNSURE_LEASE_SEED;
}

/**
 * Kept seeds and the seeds of mutants were found before a node scanned pages at its start. In their worlds these scans take no time.
 * That is so for all seeds up to 1,000, because the mutants have theirs there.
 */
export function predatesPages(seed: number): boolean {
  return seed <= 1_000 || predatesRests(seed) || seed === DUPLICATE_SESSION_SEED;
}
