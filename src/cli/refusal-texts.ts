/**
 * Facts that a refusal has only in its text. The catalog stores refusals, so it cannot add a field for them without a feature level.
 * These words are therefore permanent. Put every new fact into the metadata.
 */

/** `tenant/name` or `name` of the stream that a refusal of the catalog is about. */
export function refusedStream(message: string): string | undefined {
  return /^stream '([^']+)'/.exec(message)?.[1];
}

/** The weakest role that a PERMISSION_DENIED asks for. */
export function neededRole(message: string): string | undefined {
  return /needs the role (\w+)/.exec(message)?.[1];
}
