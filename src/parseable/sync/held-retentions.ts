/**
 * Suspends the retention of each held stream, and restores it when the last hold has ended. retention-rules.ts has the decisions.
 *
 * - A suspension is confirmed only by a later reading of the nodes and the bucket that finds nothing to change. The leader raises an
 *   alarm for every held stream without that confirmation.
 * - The nodes are asked again every minute, because somebody may set a retention past the gateway.
 * - A hold may end while no helper runs. A search of the bucket finds those streams, at the start and every hour.
 */
import { layoutOf, WRITER_LAYOUT } from '../../bucket-layout/layouts.js';
import type { NodeProblems, SextonClient, Stream } from '../../client/index.js';
import type { Clock } from '../../shared/clock.js';
import { ignoreReasons, SextonError } from '../../shared/errors.js';
import { RETENTION_DAYS_MAX, SUSPENSIONS_MAX } from '../../shared/held-retentions.js';
import type { Logger } from '../../shared/logger.js';
import { MINUTE_MS, SECOND_MS } from '../../shared/time-units.js';
import { StreamProblem } from '../parseable-node.js';
import { readStoredRetention, type StorageReader } from '../stored-retention.js';
import { nameOf, type StreamKey } from '../stream-key.js';
import type { Reading, RetentionNodes } from './retention-nodes.js';
import { changesAfterHold, changesUnderHold, deletes } from './retention-rules.js';

const ASK_EVERY_MS = MINUTE_MS;
const RETRY_MS = 10 * SECOND_MS;

export type HoldsClient = StorageReader &
  Pick<SextonClient, 'getStream' | 'listStreams' | 'listPurgesPage' | 'leaderStatus'>;

export interface HeldRetentionsDeps {
  readonly client: HoldsClient;
  readonly nodes: RetentionNodes;
  readonly clock: Clock;
  readonly logger: Logger;
}

type CatalogStream = Pick<Stream, 'tenant' | 'name' | 'incarnation' | 'prefix'>;

/** A stream that is held, or whose retention may still be suspended. */
interface Entry {
  readonly stream: CatalogStream;
  /** The catalog may have the folder under another name. */
  readonly inParseable: StreamKey;
  readonly isHeld: boolean;
  /** The URLs of the nodes that are known to delete nothing. It outlasts a node's outage, because the bucket has the suspension too. */
  confirmedUrls: ReadonlySet<string>;
  /** The bucket needed no change when it was last read. */
  isStored: boolean;
  /** Monotonic. */
  dueMs: number;
  problem: string | undefined;
}

interface Plan {
  readonly reading: Reading;
  readonly changes: Reading['nodes'];
}

export class HeldRetentions {
  readonly #deps: HeldRetentionsDeps;
  /** By incarnation. */
  readonly #entries = new Map<number, Entry>();
  /** Held streams whose folder cannot be one of Parseable's. */
  #unconcerned: readonly number[] = [];

  constructor(deps: HeldRetentionsDeps) {
    this.#deps = deps;
  }

  /** For the session of a query or standalone node. */
  reportFor(url: string): Pick<NodeProblems, 'safeHolds' | 'retentionProblem'> {
    const safeHolds = [...this.#unconcerned];
    let retentionProblem: string | undefined;
    for (const { stream, isHeld, confirmedUrls, problem } of this.#entries.values()) {
      if (confirmedUrls.has(url)) safeHolds.push(stream.incarnation);
      else if (isHeld && problem !== undefined) retentionProblem ??= `${nameOf(stream)}: ${problem}`;
    }
    return { safeHolds: safeHolds.slice(0, SUSPENSIONS_MAX), retentionProblem };
  }

  /** A hold makes no event, so the caller asks for a list whenever the catalog has changed. Rejects with SextonError. */
  async listHolds(signal: AbortSignal): Promise<void> {
    const held = new Map<number, Stream>();
    for await (const stream of this.#deps.client.listStreams({ held: true }, { signal }))
      held.set(stream.incarnation, stream);
    for (const [incarnation, { stream, isHeld }] of this.#entries)
      if (isHeld && !held.has(incarnation)) this.#add(stream, false);
    for (const [incarnation, stream] of held)
      if (this.#entries.get(incarnation)?.isHeld !== true) this.#add(stream, true);
    this.#unconcerned = [...held.keys()].filter((incarnation) => !this.#entries.has(incarnation));
  }

  /** Asks no node, because a query node would load every stream, and lose its retention. Rejects with SextonError. */
  async search(signal: AbortSignal): Promise<void> {
    for await (const item of this.#deps.client.storage.check({ retentionOnly: true }, { signal })) {
      if (item.kind === 'summary' && !item.complete)
        this.#deps.logger.warn(
          { problem: item.incompleteReasons.join('; ') },
          'the search for suspended retentions is incomplete',
        );
      if (item.kind !== 'stream') continue;
      if (item.retentionDays === RETENTION_DAYS_MAX && !this.#entries.has(item.incarnation))
        this.#add(item, false);
    }
    this.#doubtAll();
  }

  /** Works on the streams that are due, the unconfirmed holds first. */
  async work(signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#deps;
    const isUrgent = ({ isHeld, confirmedUrls }: Entry): number => Number(isHeld && confirmedUrls.size === 0);
    const due = [...this.#entries.values()].filter(({ dueMs }) => dueMs <= clock.monotonicMs());
    for (const entry of due.sort((a, b) => isUrgent(b) - isUrgent(a))) {
      let waitMs = RETRY_MS;
      try {
        waitMs = await (entry.isHeld ? this.#suspend(entry, signal) : this.#restore(entry, signal));
        entry.problem = undefined;
      } catch (error) {
        if (signal.aborted || !(error instanceof StreamProblem || error instanceof SextonError)) throw error;
        const text = entry.isHeld
          ? 'the retention of a held stream is not checked'
          : 'the retention is not restored yet';
        if (entry.problem !== error.message)
          logger.warn({ stream: nameOf(entry.stream), problem: error.message }, text);
        entry.problem = error.message;
      }
      entry.dueMs = clock.monotonicMs() + waitMs;
    }
  }

  /** Makes every stream due, because a node has returned. */
  hurry(): void {
    this.#doubtAll();
    for (const entry of this.#entries.values()) entry.dueMs = -Infinity;
  }

  /** The bucket is read again for every stream. The confirmations stay until that finds something to change. */
  #doubtAll(): void {
    for (const entry of this.#entries.values()) entry.isStored = false;
  }

  #add({ tenant, name, incarnation, prefix }: CatalogStream, isHeld: boolean): void {
    const stream = { tenant, name, incarnation, prefix };
    const inParseable = layoutOf(stream) === WRITER_LAYOUT ? WRITER_LAYOUT.streamAt(prefix) : undefined;
    if (inParseable === undefined) return;
    const unknown = { confirmedUrls: new Set<string>(), isStored: false, problem: undefined };
    this.#entries.set(incarnation, { stream, inParseable, isHeld, dueMs: -Infinity, ...unknown });
  }

  /** Resolves to the time until the next step. */
  async #suspend(entry: Entry, signal: AbortSignal): Promise<number> {
    if (entry.isStored) {
      const reading = await this.#deps.nodes.read(entry.inParseable, signal);
      if (!reading.nodes.some(({ rules }) => deletes(rules))) return confirm(entry, reading);
      entry.confirmedUrls = new Set();
    }
    const { reading, changes } = await this.#read(entry, changesUnderHold, signal).catch((error: unknown) =>
      this.#readOnlyNodes(entry, error, signal),
    );
    if (entry.isStored) return confirm(entry, reading);
    entry.confirmedUrls = new Set();
    if (changes.length === 0)
      throw new StreamProblem(
        reading.problem ?? 'the bucket has a retention for it, but no node that answers has the stream',
      );
    return this.#write(entry, changes, 'suspended the retention of a held stream', signal);
  }

  /** Resolves to the time until the next step. */
  async #restore(entry: Entry, signal: AbortSignal): Promise<number> {
    const { tenant, name, incarnation } = entry.stream;
    const found = await this.#deps.client
      .getStream({ tenant, name, incarnation }, { signal })
      .catch(ignoreReasons('STREAM_NOT_FOUND', 'INCARNATION_MISMATCH'));
    const { state, hold } = found?.stream ?? {};
    if (hold !== undefined) {
      this.#add(entry.stream, true);
      return 0;
    }
    // A purge removes the retention too, and a request could make a node load the stream again.
    if (state === 'ACTIVE' || state === 'DELETED') {
      const { reading, changes } = await this.#read(entry, changesAfterHold, signal);
      if (changes.length > 0) {
        await this.#requireTrustedCatalog(signal);
        return this.#write(
          entry,
          changes,
          'restored the retention of a stream that is no longer held',
          signal,
        );
      }
      if (!reading.isComplete) return ASK_EVERY_MS;
    }
    this.#entries.delete(incarnation);
    return 0;
  }

  async #read(entry: Entry, changesOf: typeof changesUnderHold, signal: AbortSignal): Promise<Plan> {
    entry.isStored = false;
    const { hasMetadata, days = Infinity } = await readStoredRetention(
      this.#deps.client,
      entry.stream,
      signal,
    );
    const reading = await this.#deps.nodes.read(entry.inParseable, signal);
    // Without metadata, a node can neither run nor change a retention.
    const changes = hasMetadata ? changesOf({ storedDays: days, nodes: reading.nodes }) : [];
    entry.isStored = changes.length === 0 && days >= RETENTION_DAYS_MAX;
    return { reading, changes };
  }

  /** The cluster may be unable to read the bucket, while a node can delete in it. Rethrows `error` if no node would. */
  async #readOnlyNodes(entry: Entry, error: unknown, signal: AbortSignal): Promise<Plan> {
    if (signal.aborted || !(error instanceof SextonError)) throw error;
    const reading = await this.#deps.nodes.read(entry.inParseable, signal);
    if (!reading.nodes.some(({ rules }) => deletes(rules))) throw error;
    return { reading, changes: changesUnderHold({ storedDays: Infinity, nodes: reading.nodes }) };
  }

  async #write(entry: Entry, changes: Reading['nodes'], done: string, signal: AbortSignal): Promise<number> {
    const { isSent, waitMs } = await this.#deps.nodes.write(entry.inParseable, changes, signal);
    for (const { node, rules } of isSent ? changes : [])
      this.#deps.logger.info({ stream: nameOf(entry.stream), node: node.url, rules }, done);
    return waitMs;
  }

  /** A retention destroys data, and a catalog that was restored or rolled back may lack a hold. */
  async #requireTrustedCatalog(signal: AbortSignal): Promise<void> {
    const { client } = this.#deps;
    const { summary } = await client.listPurgesPage({ pageSize: 1 }, { signal });
    if (summary.clusterPaused) throw new StreamProblem('all purges are paused');
    const { alarms } = await client.leaderStatus({ signal });
    if (alarms.some(({ kind }) => kind === 'RECOVERY_UNFINISHED'))
      throw new StreamProblem('the recovery of the catalog is not finished');
  }
}

/** Returns the time until the next step. Throws StreamProblem if a usable node has not answered. */
function confirm(entry: Entry, reading: Reading): number {
  entry.confirmedUrls = new Set([...entry.confirmedUrls, ...reading.answeredUrls]);
  if (reading.problem !== undefined) throw new StreamProblem(reading.problem);
  return ASK_EVERY_MS;
}
