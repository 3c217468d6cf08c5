/** What the helper, the leader and the check agree on about the retention of held streams. */

/** The longest retention that Parseable accepts, about 100 years. It deletes nothing, and a suspended retention has this duration. */
export const RETENTION_DAYS_MAX = 36_500;

/** Held streams in one report of the helper. */
export const SUSPENSIONS_MAX = 10_000;
