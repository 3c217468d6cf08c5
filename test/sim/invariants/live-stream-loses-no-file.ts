/**
 * A writer that follows the manual loses no file of a live stream. If a stream was ACTIVE when a file for its name arrived, and has
 * stayed so, the writer neither discards the file nor stores it in another incarnation.
 */
import type { Invariant } from '../observer.js';

export const liveStreamLosesNoFile: Invariant = {
  name: 'a live stream loses no file',
  source: 'proto/INGEST_CLIENT.md, rule 16',
  watch: ({ committed }, fail) => ({
    fileDone: ({ streamName, arrivalRevision, storedIn }) => {
      for (const { name, state, revision, incarnation } of committed.streams.values()) {
        if (
          name !== streamName ||
          state !== 'ACTIVE' ||
          revision > arrivalRevision ||
          incarnation === storedIn
        )
          continue;
        const fate = storedIn === undefined ? 'is discarded' : `is stored in incarnation ${storedIn}`;
        fail(
          `a file for ${name} arrived at ${arrivalRevision} and ${fate}; incarnation ${incarnation} is ACTIVE since ${revision}`,
        );
      }
    },
  }),
};
