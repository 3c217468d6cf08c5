/**
 * Suspends the retention of each held stream, and restores it when the last hold has ended. retention-rules.ts has the decisions.
 *
 * - A question to a query node can change the bucket. A suspension is therefore confirmed only by a reading of the bucket that follows
 *   the questions, and finds nothing to change.
 * - A write replaces whatever somebody has set since the reading. The gateway acknowledges no change while the leader shows the work as
 *   pending, so a restoring begins only then. For changes past the gateway, the nodes are read again directly before each write.
 * - The nodes are asked again every minute, because somebody may set a retention past the gateway.
 * - While every node is away, the cluster writes the suspension into the bucket. That confirms nothing, because a node may still run.
 */
import { isDeepStrictEqual } from 'node:util';
import type { SextonClient } from '../../../client/index.js';
import { assertDefined } from '../../../shared/assert.js';
import type { Clock } from '../../../shared/clock.js';
import { ignoreReasons, SextonError } from '../../../shared/errors.js';
import { RETENTION_DAYS_MAX } from '../../../service/bucket-layout/suspended-retention.js';
import type { Logger } from '../../../shared/logger.js';
import { MINUTE_MS, SECOND_MS } from '../../../shared/time-units.js';
import { StreamProblem } from '../parseable-node.js';
import { NOT_STORED, readStoredRetentions, type StoredRetention } from '../stored-retention.js';
import { nameOf } from '../stream-key.js';
import type { EntriesClient, Entry, HeldEntries } from './held-entries.js';
import type { Reading, RetentionNodes } from './retention-nodes.js';
import { changesAfterHold, changesAfterLoad, changesUnderHold, deletes } from './retention-rules.js';

const ASK_EVERY_MS = MINUTE_MS;
const RETRY_MS = 10 * SECOND_MS;
/** Until the leader has had the next report. */
const REPORT_WAIT_MS = 2 * SECOND_MS;
const SUSPENDED = 'suspended the retention of a held stream';

export type HoldsClient = EntriesClient &
  Pick<SextonClient, 'getStream' | 'listPurgesPage'> & {
    readonly storage: Pick<SextonClient['storage'], 'suspendRetention'>;
  };

export interface HeldRetentionsDeps {
  readonly client: HoldsClient;
  readonly entries: HeldEntries;
  readonly nodes: RetentionNodes;
  readonly clock: Clock;
  readonly logger: Logger;
}

type Stored = StoredRetention | SextonError;

/** The time until the stream's next turn. Undefined: this turn continues with its next step. */
type Step = Promise<number | undefined>;

export class HeldRetentions {
  readonly #deps: HeldRetentionsDeps;

  constructor(deps: HeldRetentionsDeps) {
    this.#deps = deps;
  }

  /** Gives each of these streams one turn. They share the readings of the bucket. */
  async work(due: readonly Entry[], signal: AbortSignal): Promise<void> {
    const { nodes } = this.#deps;
    const each = (entries: readonly Entry[], step: (entry: Entry) => Step) =>
      this.#each(entries, step, signal);
    const wanted = await each(due, (entry) => this.#checkCatalog(entry, signal));
    if (nodes.areAllAway) {
      await each(wanted, (entry) => this.#suspendStored(entry, signal));
      return;
    }
    const mayBeLoaded = nodes.hasQueryNode ? wanted.filter((entry) => !this.#isSettled(entry)) : [];
    const before = await this.#readBucket(mayBeLoaded, signal);
    const readings = new Map<Entry, Reading>();
    const asked = await each(wanted, async (entry) => {
      const earlier = before.get(entry);
      if (!entry.isHeld && earlier instanceof SextonError) throw earlier;
      const reading = await nodes.read(entry.inParseable, signal);
      readings.set(entry, reading);
      return entry.isHeld ? this.#judgeNodes(entry, reading, signal) : undefined;
    });
    const after = await this.#readBucket(asked, signal);
    await each(asked, (entry) => {
      const [earlier, stored = NOT_STORED] = [before.get(entry), after.get(entry)];
      const reading = assertDefined(readings.get(entry), 'the nodes were asked');
      if (isRead(earlier) && isRead(stored) && stored.hasMetadata && earlier.days !== stored.days)
        return this.#undoLoad(entry, earlier, stored, signal);
      return entry.isHeld
        ? this.#suspend(entry, reading, stored, signal)
        : this.#restore(entry, reading, stored, signal);
    });
  }

  /** Returns the entries whose turn continues. */
  async #each(
    entries: readonly Entry[],
    step: (entry: Entry) => Step,
    signal: AbortSignal,
  ): Promise<Entry[]> {
    const { clock, logger } = this.#deps;
    const continuing: Entry[] = [];
    for (const entry of entries) {
      let waitMs: number | undefined = RETRY_MS;
      try {
        waitMs = await step(entry);
        if (waitMs !== undefined) entry.problem = undefined;
      } catch (error) {
        if (signal.aborted || !(error instanceof StreamProblem || error instanceof SextonError)) throw error;
        const text = entry.isHeld
          ? 'the retention of a held stream is not checked'
          : 'the retention is not restored yet';
        if (entry.problem !== error.message)
          logger.warn({ stream: nameOf(entry.stream), problem: error.message }, text);
        // A problem raises an alarm at once, and a member that is busy with other checks needs none.
        if (!(error instanceof SextonError && error.reason === 'TOO_MANY_REQUESTS'))
          entry.problem = error.message;
      }
      if (waitMs === undefined) continuing.push(entry);
      else entry.dueMs = clock.monotonicMs() + waitMs;
    }
    return continuing;
  }

  /** Ends the turn of a released stream that is held again, has nothing left to restore, or is not pending yet. */
  async #checkCatalog(entry: Entry, signal: AbortSignal): Step {
    if (entry.isHeld) return undefined;
    const { client, entries } = this.#deps;
    const { tenant, name, incarnation } = entry.stream;
    const found = await client
      .getStream({ tenant, name, incarnation }, { signal })
      .catch(ignoreReasons('STREAM_NOT_FOUND', 'INCARNATION_MISMATCH'));
    const { state, hold } = found?.stream ?? {};
    if (hold !== undefined) entries.note(entry.stream, true);
    else if (state === 'ACTIVE' || state === 'DELETED') return this.#awaitPending(entry, signal);
    // A purge removes the retention too, and a request could make a node load the stream again.
    else entries.forget(incarnation);
    return 0;
  }

  /** The leader learns only from a report of a suspension that the search has found, or that was released under another leader. */
  async #awaitPending({ stream }: Entry, signal: AbortSignal): Step {
    const incarnations = [stream.incarnation];
    const { streams } = await this.#deps.client.storage.listRetentionWork({ incarnations }, { signal });
    return streams.some(({ pending }) => pending) ? undefined : REPORT_WAIT_MS;
  }

  async #suspendStored(entry: Entry, signal: AbortSignal): Step {
    if (!entry.isHeld || entry.isStored) return ASK_EVERY_MS;
    const { client, logger } = this.#deps;
    await client.storage.suspendRetention(entry.stream, { signal });
    entry.isStored = true;
    logger.info(
      { stream: nameOf(entry.stream) },
      'no node answers; the stored retention spares a held stream',
    );
    return ASK_EVERY_MS;
  }

  /** Every usable node has been asked since the bucket was last found safe, so another question cannot make one load the stream. */
  #isSettled({ isHeld, isStored, confirmedUrls }: Entry): boolean {
    return isHeld && isStored && this.#deps.nodes.areUsableAmong(confirmedUrls);
  }

  /** Ends the turn of a held stream if the bucket need not be read now. */
  async #judgeNodes(entry: Entry, reading: Reading, signal: AbortSignal): Step {
    const deleting = reading.nodes.filter(({ rules }) => deletes(rules));
    if (deleting.length === 0) return this.#isSettled(entry) ? confirm(entry, reading) : undefined;
    entry.confirmedUrls = new Set();
    entry.isStored = false;
    entry.isSent = false;
    const waitMs = this.#deps.nodes.untilQuietMs(deleting);
    if (waitMs > 0) return waitMs;
    // A standalone node takes changes only for a few seconds, and its memory decides them. The bucket may explain a refusal.
    if (entry.problem !== undefined || this.#deps.nodes.hasQueryNode) return undefined;
    return this.#write(entry, changesUnderHold({ ...reading, storedDays: Infinity }), SUSPENDED, signal);
  }

  async #readBucket(entries: readonly Entry[], signal: AbortSignal): Promise<ReadonlyMap<Entry, Stored>> {
    const streams = entries.map(({ stream }) => stream);
    try {
      const stored = await readStoredRetentions(this.#deps.client, streams, signal);
      return new Map(entries.map((entry) => [entry, stored.get(entry.stream.incarnation) ?? NOT_STORED]));
    } catch (error) {
      if (signal.aborted || !(error instanceof SextonError)) throw error;
      return new Map(entries.map((entry) => [entry, error]));
    }
  }

  async #undoLoad(entry: Entry, before: StoredRetention, after: StoredRetention, signal: AbortSignal): Step {
    entry.confirmedUrls = new Set();
    entry.isStored = false;
    // A user may have set the new retention after the first questions.
    const { nodes } = await this.#deps.nodes.read(entry.inParseable, signal);
    const changes = changesAfterLoad(before.days ?? Infinity, { storedDays: after.days ?? Infinity, nodes });
    return this.#write(
      entry,
      changes,
      'put back the stored retention, which a query node had overwritten',
      signal,
    );
  }

  async #suspend(entry: Entry, reading: Reading, stored: Stored, signal: AbortSignal): Step {
    // The cluster may be unable to read the bucket, while a node can delete in it.
    if (!isRead(stored) && !reading.nodes.some(({ rules }) => deletes(rules))) throw stored;
    const { hasMetadata, days = Infinity } = isRead(stored) ? stored : { hasMetadata: true, days: undefined };
    // Without metadata, a node can neither run nor change a retention.
    const changes = hasMetadata ? changesUnderHold({ ...reading, storedDays: days }) : [];
    entry.isStored = changes.length === 0 && days >= RETENTION_DAYS_MAX;
    if (entry.isStored) return confirm(entry, reading);
    entry.confirmedUrls = new Set();
    if (changes.length === 0)
      throw new StreamProblem(
        reading.problem ?? 'the bucket has a retention for it, but no node that answers has the stream',
      );
    return this.#writeIfUnchanged(entry, reading, changes, SUSPENDED, signal);
  }

  async #restore(entry: Entry, reading: Reading, stored: Stored, signal: AbortSignal): Step {
    if (!isRead(stored)) throw stored;
    const storedDays = stored.days ?? Infinity;
    const changes = stored.hasMetadata ? changesAfterHold({ ...reading, storedDays }) : [];
    if (changes.length > 0) {
      await this.#requireTrustedCatalog(signal);
      const done = 'restored the retention of a stream that is no longer held';
      return this.#writeIfUnchanged(entry, reading, changes, done, signal);
    }
    if (!reading.isComplete) return ASK_EVERY_MS;
    this.#deps.entries.forget(entry.stream.incarnation);
    return 0;
  }

  /** `reading`: from before the bucket was read, which takes seconds for a large batch. */
  async #writeIfUnchanged(
    entry: Entry,
    reading: Reading,
    changes: Reading['nodes'],
    done: string,
    signal: AbortSignal,
  ): Step {
    const { nodes } = this.#deps;
    const waitMs = nodes.untilQuietMs(changes);
    if (waitMs > 0) return waitMs;
    const latest = await nodes.read(entry.inParseable, signal);
    const rulesIn = (found: Reading) => found.nodes.map(({ node, rules }) => [node.url, rules]);
    return isDeepStrictEqual(rulesIn(latest), rulesIn(reading))
      ? this.#write(entry, changes, done, signal)
      : 0;
  }

  async #write(entry: Entry, changes: Reading['nodes'], done: string, signal: AbortSignal): Step {
    const { isSent, waitMs } = await this.#deps.nodes.write(entry.inParseable, changes, signal);
    entry.isSent = isSent && !this.#deps.nodes.hasQueryNode;
    for (const { node, rules } of isSent ? changes : [])
      this.#deps.logger.info({ stream: nameOf(entry.stream), node: node.url, rules }, done);
    return waitMs;
  }

  /** A retention destroys data, and a catalog that was restored or rolled back may lack a hold. */
  async #requireTrustedCatalog(signal: AbortSignal): Promise<void> {
    const { client } = this.#deps;
    const { summary } = await client.listPurgesPage({ pageSize: 1 }, { signal });
    if (summary.clusterPaused) throw new StreamProblem('all purges are paused');
    if (summary.recoveryPhase === undefined)
      throw new StreamProblem('the leader does not say whether a recovery is open; upgrade the members');
    if (summary.recoveryPhase !== 'NONE')
      throw new StreamProblem('the recovery of the catalog is not finished');
  }
}

function isRead(stored: Stored | undefined): stored is StoredRetention {
  return stored !== undefined && !(stored instanceof SextonError);
}

/** Returns the time until the next turn. Throws StreamProblem if a usable node has not answered. */
function confirm(entry: Entry, reading: Reading): number {
  entry.confirmedUrls = new Set([...entry.confirmedUrls, ...reading.answeredUrls]);
  if (reading.problem !== undefined) throw new StreamProblem(reading.problem);
  return ASK_EVERY_MS;
}
