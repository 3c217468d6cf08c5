/**
 * Adds to receipts what only the helper knows: how much a standalone node deletes, and which streams a query node may still have
 * in its hot tier. A cluster that cannot record it delays no request to a node.
 */
import type { AmendReceiptInput, SextonClient } from '../../client/index.js';
import { backoffMs, type BackoffOptions } from '../../shared/backoff.js';
import { sleep, type Clock } from '../../shared/clock.js';
import { WakeUp } from '../../shared/condition.js';
import { SextonError } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import type { Random } from '../../shared/random.js';
import { withTimeLimit } from '../../shared/time-limit.js';
import type { Tombstone } from '../catalog-step.js';
import { StreamProblem } from '../parseable-node.js';
import { TOMBSTONES_MAX } from './options.js';
import { MINUTE_MS } from '../../shared/time-units.js';

/** The node's other streams wait meanwhile. A count that is cut short is still a lower bound. */
const COUNT_MS_MAX = 2 * MINUTE_MS;

export type AmenderClient = Pick<SextonClient, 'auditStorage'> & {
  readonly guards: Pick<SextonClient['guards'], 'amendReceipt'>;
};

export interface ReceiptAmenderDeps {
  readonly client: AmenderClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly backoff: BackoffOptions;
}

type Contents = NonNullable<AmendReceiptInput['deletedByNode']>;

const NOTHING: Contents = { objects: 0, bytes: 0 };

export class ReceiptAmender {
  readonly #deps: ReceiptAmenderDeps;
  readonly #wakeUp: WakeUp;
  /** By incarnation. */
  readonly #missed = new Map<number, Tombstone>();

  constructor(deps: ReceiptAmenderDeps) {
    this.#deps = deps;
    this.#wakeUp = new WakeUp(deps.clock);
  }

  /**
   * Records the contents of the prefix before a node empties it. Rejects with SextonError if a later try may succeed, and with
   * {@link StreamProblem} if the prefix may have a symbolic link: the node would remove only the link, and nothing would show
   * where the data is.
   */
  async recordContents(tombstone: Tombstone, signal: AbortSignal): Promise<void> {
    await this.#amend(tombstone, { deletedByNode: await this.#count(tombstone, signal) }, signal);
  }

  /** A query node has not confirmed the delete of this PURGED stream. {@link run} records it. */
  queryNodeMissed(node: string, tombstone: Tombstone): void {
    const { prefix, incarnation } = tombstone;
    this.#deps.logger.warn(
      { node, prefix, incarnation },
      'the node has missed the delete of a stream, and may keep its files in its hot tier',
    );
    if (this.#missed.size < TOMBSTONES_MAX) this.#missed.set(incarnation, tombstone);
    this.#wakeUp.notify();
  }

  /** Runs until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, random, logger, backoff } = this.#deps;
    let failures = 0;
    while (!signal.aborted) {
      const [next] = this.#missed.values();
      try {
        if (next === undefined) await this.#wakeUp.wait(Infinity, signal);
        else {
          await this.#amend(next, { mayRemain: ['HOT_TIER'] }, signal);
          this.#missed.delete(next.incarnation);
          failures = 0;
        }
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof SextonError)) throw error;
        if (++failures === 1) logger.warn({ err: error.message }, 'cannot amend a receipt yet');
        await sleep(clock, backoffMs(backoff, failures, random), signal);
      }
    }
  }

  async #amend(
    { tenant, name, incarnation, prefix }: Tombstone,
    amendment: Pick<AmendReceiptInput, 'deletedByNode' | 'mayRemain'>,
    signal: AbortSignal,
  ): Promise<void> {
    const { client, logger } = this.#deps;
    try {
      await client.guards.amendReceipt({ tenant, name, incarnation, ...amendment }, { signal });
    } catch (error) {
      if (signal.aborted || !(error instanceof SextonError) || error.advice !== 'never') throw error;
      logger.warn({ prefix, incarnation, ...amendment, err: error.message }, 'the receipt is not amended');
    }
  }

  /** What an audit lists in time. A cluster that refuses the audit must not keep a node from forgetting the stream. */
  async #count({ prefix, incarnation }: Tombstone, signal: AbortSignal): Promise<Contents> {
    const { client, clock, logger } = this.#deps;
    let listed = NOTHING;
    const tooLong = new SextonError('STORAGE_NOT_READY', `it took more than ${COUNT_MS_MAX / 1_000} s`);
    try {
      return await withTimeLimit(
        { clock, limitMs: COUNT_MS_MAX, error: () => tooLong, signal },
        async (limited) => {
          for await (const item of client.auditStorage({ prefix, includeUsage: true }, { signal: limited })) {
            if (item.kind === 'progress') listed = { objects: item.objectsListed, bytes: item.bytesListed };
            if (item.kind === 'summary' && !item.complete)
              throw new StreamProblem(`the objects of the stream cannot be listed: ${item.incompleteReason}`);
            if (
              item.kind !== 'finding' ||
              item.finding !== 'USAGE' ||
              item.stream?.incarnation !== incarnation
            )
              continue;
            if (item.linkKey !== undefined)
              throw new StreamProblem(
                `${JSON.stringify(item.linkKey)} is a symbolic link: remove its target if that belongs to the stream, and then the link`,
              );
            return { objects: item.objectCount, bytes: item.byteCount };
          }
          return NOTHING;
        },
      );
    } catch (failure) {
      if (signal.aborted || !(failure instanceof SextonError)) throw failure;
      logger.warn(
        { prefix, incarnation, err: failure.message },
        'the objects of a stream are not all counted',
      );
      // The progress also counts a few objects outside the prefix. That matters only for a short listing.
      return failure === tooLong ? listed : NOTHING;
    }
  }
}
