/**
 * Periods have their promised length, even if the clock of one member is wrong. Deadlines are kept in committed time, which is
 * part of the entries. This invariant measures them in the true time of the simulation, between the moments at which the two
 * entries were stamped:
 *
 * - grace: a drain begins only after the grace period of the tombstone (C5);
 * - idempotency: a request id is remembered for one hour (AIP-155);
 * - reuse: a chosen prefix is reassigned only after all delete requests for its old owner have expired (P11).
 */
import { readRequest } from '../../../src/service/catalog/idempotency.js';
import { REQUEST_RETENTION_MS, REQUESTS_MAX, TIME_MS_MAX } from '../../../src/service/catalog/limits.js';
import type { Incarnation } from '../../../src/service/catalog/types.js';
import { DELETE_EXPIRY_MS } from '../../../src/service/objectstore/limits.js';
import type { Committed } from '../committed-log.js';
import type { Invariant } from '../observer.js';

/** The largest error of a clock that counts as correct, `CLOCK_ERROR_MAX_MS`, at both ends of a period. */
const SLACK_MS = 1_400;

interface Executed {
  readonly requestId: string;
  readonly index: number;
  readonly appendedMs: number;
}

export const trueTime: Invariant = {
  name: 'deadlines are kept in true time',
  source: 'C3, C5, P11',
  watch: (world, fail) => {
    const tombstones = new Map<Incarnation, { readonly appendedMs: number; readonly graceMs: number }>();
    const purged = new Map<string, { readonly incarnation: Incarnation; readonly appendedMs: number }>();
    const executed: Executed[] = [];
    const known = new Set<string>();

    const checkGrace = ({ entry, appendedMs, before, after }: Committed): void => {
      if (before === undefined || after === undefined) return;
      const { incarnation } = after;
      if (before.state === 'ACTIVE' && after.state === 'DELETED') {
        tombstones.set(incarnation, { appendedMs, graceMs: after.purgeAfterMs! - after.deleteTimeMs! });
      }
      const tombstone = tombstones.get(incarnation);
      if (before.state !== 'DELETED' || after.state !== 'PURGING' || tombstone === undefined) return;
      const waitedMs = appendedMs - tombstone.appendedMs;
      if (waitedMs + SLACK_MS >= tombstone.graceMs) return;
      fail(
        `entry ${entry.index} begins the drain of incarnation ${incarnation} ${waitedMs} ms after its tombstone, ` +
          `whose grace period is ${tombstone.graceMs} ms`,
      );
    };

    const checkReuse = ({ entry, appendedMs, before, after }: Committed): void => {
      if (after === undefined || !after.prefixReusable) return;
      const { incarnation, prefix } = after;
      if (before?.state === 'PURGING' && after.state === 'PURGED' && after.reusableAfterMs! < TIME_MS_MAX) {
        purged.set(prefix, { incarnation, appendedMs });
      }
      const last = purged.get(prefix);
      if (before !== undefined || last === undefined) return;
      const waitedMs = appendedMs - last.appendedMs;
      if (waitedMs + SLACK_MS >= DELETE_EXPIRY_MS) return;
      fail(
        `entry ${entry.index} gives ${prefix} to a new stream ${waitedMs} ms after incarnation ${last.incarnation} was ` +
          `purged: delete requests live for ${DELETE_EXPIRY_MS} ms`,
      );
    };

    const checkRequests = ({ entry, appendedMs, command }: Committed): void => {
      const requestId = command?.envelope.requestId;
      if (
        requestId !== undefined &&
        !known.has(requestId) &&
        readRequest(world.committed, requestId) !== undefined
      ) {
        known.add(requestId);
        executed.push({ requestId, index: entry.index, appendedMs });
      }
      // The oldest entry is removed first.
      const oldest = executed[0];
      if (oldest === undefined || executed.length >= REQUESTS_MAX) return;
      if (readRequest(world.committed, oldest.requestId) !== undefined) return;
      const rememberedMs = appendedMs - oldest.appendedMs;
      if (rememberedMs + SLACK_MS >= REQUEST_RETENTION_MS) {
        executed.shift();
        return;
      }
      fail(
        `entry ${entry.index} forgets the request of entry ${oldest.index} after ${rememberedMs} ms: its repetition would ` +
          'be executed again',
      );
    };

    return {
      committed: (_machine, made) => {
        checkGrace(made);
        checkReuse(made);
        checkRequests(made);
      },
    };
  },
};
