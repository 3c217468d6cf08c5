/**
 * Finds the purged streams that one node still has in memory, for example because it was released and has come back. Such a node
 * breaks the next stream of the name. It gets no delete, because that could hit the next stream: only a restart helps.
 *
 * A stream that was found stays here until the node no longer has it, even if the catalog forgets it or its name is used again.
 */
import type { SextonClient } from '../../../client/index.js';
import type { Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import type { Tombstone } from '../catalog-step.js';
import { NodeProblem, type ParseableNode, StreamProblem } from '../parseable-node.js';
import { nameOf } from '../stream-key.js';
import { TOMBSTONES_MAX } from './options.js';
import { RequestSchedule } from './request-schedule.js';

const CHECK_AGAIN_MS = 30_000;
const NAMED_MAX = 5;
/** These findings count as residue at any age, because a stale node keeps writing. */
const RESIDUE: ReadonlySet<string> = new Set(['RESIDUE', 'PURGED_PREFIX', 'UNFINISHED_UPLOAD']);

interface Suspect {
  readonly tombstone: Tombstone;
  readonly deletedMs: number;
  /** The catalog has given the prefix to another stream. */
  isReused: boolean;
}

export interface StaleStreamsDeps {
  readonly node: ParseableNode;
  readonly queryNode: () => ParseableNode | undefined;
  readonly client: Pick<SextonClient, 'auditStorage'>;
  readonly clock: Clock;
}

export class StaleStreams {
  readonly #deps: StaleStreamsDeps;
  /** By prefix. Beyond the limit, a stream is not checked. */
  readonly #suspects = new Map<string, Suspect>();
  readonly #found = new Set<Suspect>();
  readonly #schedule = new RequestSchedule<Suspect>();
  #foundTotal = 0;

  constructor(deps: StaleStreamsDeps) {
    this.#deps = deps;
  }

  get foundTotal(): number {
    return this.#foundTotal;
  }

  /** Words that follow the name of the node. */
  get problem(): string | undefined {
    if (this.#found.size === 0) return undefined;
    const found = [...this.#found];
    const names = found.slice(0, NAMED_MAX).map(({ tombstone }) => nameOf(tombstone));
    const more = found.length > NAMED_MAX ? ` and ${found.length - NAMED_MAX} more` : '';
    const all = more === '' ? 'those' : "all streams in 'sexton purge history'";
    const text = `still has purged streams in memory (${names.join(', ')}${more}), and cannot handle new streams of these names. Restart this node`;
    return this.#deps.node.kind === 'standalone'
      ? `${text}. On a local disk, first move out of the store each folder that 'sexton inspect' shows as RESIDUE, UNCLEAR or FOREIGN, or Parseable does not start`
      : `${text}. While it is stopped, remove the folders of ${all} that are not in use again from its ${this.#deps.node.kind === 'ingest' ? 'P_STAGING_DIR' : 'P_HOT_TIER_DIR'}. The others can get purged events back: see docs/parseable/alarms.md#a-node-that-still-has-a-purged-stream`;
  }

  suspect(tombstone: Tombstone, deletedMs: number): void {
    if ((this.#suspects.get(tombstone.prefix)?.tombstone.incarnation ?? 0) >= tombstone.incarnation) return;
    this.release(tombstone.prefix);
    if (this.#suspects.size >= TOMBSTONES_MAX) return;
    const suspect: Suspect = { tombstone, deletedMs, isReused: false };
    this.#suspects.set(tombstone.prefix, suspect);
    this.#schedule.put(suspect, 'first', this.#deps.clock.monotonicMs());
  }

  reused(prefix: string): void {
    const suspect = this.#suspects.get(prefix);
    if (suspect !== undefined) suspect.isReused = true;
  }

  /** The node does not have the stream, or another purge will make it forget the name. */
  release(prefix: string): void {
    const suspect = this.#suspects.get(prefix);
    if (suspect === undefined) return;
    this.#suspects.delete(prefix);
    this.#found.delete(suspect);
    this.#schedule.remove(suspect);
  }

  nextTimeMs(): number {
    return this.#schedule.nextTimeMs();
  }

  /** Checks one stream that is due. Rejects with NodeProblem or StreamProblem. */
  async checkNext(signal: AbortSignal): Promise<void> {
    const nowMs = this.#deps.clock.monotonicMs();
    const suspect = this.#schedule.take(nowMs);
    if (suspect === undefined) return;
    this.#schedule.put(suspect, 'again', nowMs + CHECK_AGAIN_MS);
    const isStale = await this.#isStale(suspect, signal);
    if (this.#suspects.get(suspect.tombstone.prefix) !== suspect) return;
    if (!isStale) this.release(suspect.tombstone.prefix);
    else if (!this.#found.has(suspect)) {
      this.#found.add(suspect);
      this.#foundTotal += 1;
    }
  }

  async #isStale(suspect: Suspect, signal: AbortSignal): Promise<boolean> {
    const { tombstone, deletedMs } = suspect;
    const entry = await this.#deps.node.entryOf(tombstone, signal);
    if (entry === undefined) return false;
    const { hasMetadata, createdMs = Infinity, firstEventMs = Infinity } = entry;
    // A stream that was copied back is just as old, but has its old events.
    if (!hasMetadata || (createdMs <= deletedMs && firstEventMs > deletedMs)) return true;
    if (!suspect.isReused && !(await this.#hasMoreThanResidue(tombstone, signal))) return true;
    // An ingest node may have uploaded those old events itself, into the next stream of the name.
    if (this.#deps.node.kind !== 'ingest' || createdMs > deletedMs) return false;
    return (await this.#createdMsAtQueryNode(tombstone, signal)) > deletedMs;
  }

  /** Infinity: the stream does not exist there. A failure of the query node must not count as one of this node. */
  async #createdMsAtQueryNode(tombstone: Tombstone, signal: AbortSignal): Promise<number> {
    const query = this.#deps.queryNode();
    if (query === undefined) throw new StreamProblem('no query node answers');
    try {
      return (await query.entryOf(tombstone, signal))?.createdMs ?? Infinity;
    } catch (error) {
      if (signal.aborted || !(error instanceof NodeProblem)) throw error;
      throw new StreamProblem(`${query.url} ${error.message}`, { cause: error });
    }
  }

  async #hasMoreThanResidue({ prefix }: Tombstone, signal: AbortSignal): Promise<boolean> {
    try {
      for await (const item of this.#deps.client.auditStorage({ prefix }, { signal })) {
        if (item.kind === 'finding' && !RESIDUE.has(item.finding)) return true;
        if (item.kind === 'summary' && !item.complete)
          throw new StreamProblem(`the audit of the prefix is not complete: ${item.incompleteReason}`);
      }
      return false;
    } catch (error) {
      if (signal.aborted || !(error instanceof SextonError)) throw error;
      throw new StreamProblem(`the audit of the prefix failed: ${error.message}`, { cause: error });
    }
  }
}
