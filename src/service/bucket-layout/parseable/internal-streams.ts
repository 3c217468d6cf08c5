/**
 * Parseable's internal streams, which have the same layout as those of its users. They must not be adopted or deleted, because
 * Parseable creates them again.
 */
const INTERNAL_STREAMS: ReadonlySet<string> = new Set(['pmeta', 'pstats', 'pbilling']);

export function isInternalStream(name: string): boolean {
  return INTERNAL_STREAMS.has(name);
}
