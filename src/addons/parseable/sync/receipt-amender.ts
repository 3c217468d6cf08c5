/**
 * Adds to receipts what only the helper knows: how much a standalone node deletes, and which streams a query node may still have
 * in its hot tier. A cluster that cannot record it delays no request to a node.
 */
import type { AmendReceiptInput, SextonClient } from '../../../client/index.js';
import type { Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import type { Logger } from '../../../shared/logger.js';
import { withTimeLimit } from '../../../shared/time-limit.js';
import type { Tombstone } from '../catalog-step.js';
import { StreamProblem } from '../parseable-node.js';
import { MINUTE_MS } from '../../../shared/time-units.js';

/** The node's other streams wait meanwhile. A count that is cut short is still a lower bound. */
const COUNT_MS_MAX = 2 * MINUTE_MS;

export type AmenderClient = Pick<SextonClient, 'auditStorage'> & {
  readonly guards: Pick<SextonClient['guards'], 'amendReceipt'>;
};

export interface ReceiptAmenderDeps {
  readonly client: AmenderClient;
  readonly clock: Clock;
  readonly logger: Logger;
}

type Contents = NonNullable<AmendReceiptInput['deletedByNode']>;

const NOTHING: Contents = { objects: 0, bytes: 0 };

export class ReceiptAmender {
  readonly #deps: ReceiptAmenderDeps;

  constructor(deps: ReceiptAmenderDeps) {
    this.#deps = deps;
  }

  /**
   * Records the contents of the prefix before a node empties it. Rejects with SextonError if a later try may succeed, and with
   * {@link StreamProblem} if the prefix may have a symbolic link: the node would remove only the link, and nothing would show
   * where the data is.
   */
  async recordContents(tombstone: Tombstone, signal: AbortSignal): Promise<void> {
    await this.#amend(tombstone, { deletedByNode: await this.#count(tombstone, signal) }, signal);
  }

  /** Lets the leader and any later helper recognise a stream that is put back. Rejects with SextonError if a later try may succeed. */
  async recordFinished(tombstone: Tombstone, signal: AbortSignal): Promise<void> {
    await this.#amend(tombstone, { nodeFinished: true }, signal);
  }

  /** A query node may not have got the delete, which alone clears its hot tier. Rejects with SextonError if a later try may succeed. */
  recordHotTier(tombstone: Tombstone, signal: AbortSignal): Promise<void> {
    return this.#amend(tombstone, { mayRemain: ['HOT_TIER'] }, signal);
  }

  async #amend(
    { tenant, name, incarnation, prefix }: Tombstone,
    amendment: Pick<AmendReceiptInput, 'deletedByNode' | 'nodeFinished' | 'mayRemain'>,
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
