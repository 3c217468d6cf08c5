/** The times of all scenarios. proto/INGEST_CLIENT.md states them. */

/** What every answer to OpenSession contains, whatever the client requested. Both are within the limits of a real cluster. */
export const TTL_MS = 6_000;
export const UPLOAD_DEADLINE_MS = 4_000;

/** How late a client may react to an answer, a message or a timer. A busy machine needs some of it. */
export const REACTION_MS = 1_000;

/** How long a scenario waits for something that the client must do. */
export const PATIENCE_MS = 20_000;

/** A watch without a message for this many progress intervals is silent. */
export const SILENT_INTERVALS = 3;

/** How often the judge looks at uploads in flight. */
export const LOOK_MS = 100;
