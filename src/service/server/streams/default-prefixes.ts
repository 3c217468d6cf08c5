/**
 * The prefix of a stream that is created without one: `name/<incarnation>/`, or, in a bucket that a Parseable
 * deployment uses, the prefix where Parseable keeps a stream of that name. Parseable writes nowhere else. A
 * stream with any other prefix would own no objects, and deleting it would remove nothing and reach no node.
 *
 * The node checks the bucket at most once a minute, and only when a stream is created. A slow store must not
 * block creates: they wait at most 1.5 seconds, and then use the last result. Until there is a result, the
 * prefix is `name/<incarnation>/`, and the response says that this is a guess.
 *
 * When a deployment has just started to use the bucket, two nodes may give different prefixes for up to a
 * minute. If a create is then repeated on the other node with the same `request_id`, it gets the stream
 * that the first try has created (`service/catalog/idempotency.ts`).
 */
import type { BucketLayout } from '../../bucket-layout/bucket-layout.js';
import { DEFAULT_LAYOUT } from '../../bucket-layout/default-layout.js';
import { WRITER_LAYOUT } from '../../bucket-layout/layouts.js';
import type { ObjectStore } from '../../objectstore/object-store.js';
import { unlessEmpty } from '../../../shared/absent.js';
import type { Clock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import type { Logger } from '../../../shared/logger.js';
import { waitAtMost, withTimeLimit } from '../../../shared/time-limit.js';
import { MINUTE_MS } from '../../../shared/time-units.js';

const REFRESH_EVERY_MS = MINUTE_MS;
/** After a failed check, if there is no result yet. */
const RETRY_MS = 10_000;
/** How long creates wait for a check, counted from its start. The client gives a try two seconds. */
const PATIENCE_MS = 1_500;
/** The maximum duration of a check. */
const REFRESH_TIMEOUT_MS = 10_000;

export class DefaultPrefixes {
  readonly #store: ObjectStore;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #hasChecked = false;
  /** Undefined: no check has succeeded yet, or no Parseable deployment uses the bucket. */
  #deploymentId: string | undefined;
  #nextRefreshMs = -Infinity;
  #refreshing: Promise<void> | undefined;
  /** The same check, but it resolves after `PATIENCE_MS` at the latest. */
  #awaited: Promise<void> | undefined;
  #problem: string | undefined;

  constructor(store: ObjectStore, clock: Clock, logger: Logger) {
    this.#store = store;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Await this before a create. Undefined: no wait is necessary. Never rejects. */
  ready(): Promise<void> | undefined {
    if (this.#refreshing === undefined) {
      if (this.#clock.monotonicMs() < this.#nextRefreshMs) return undefined;
      this.#refreshing = this.#refresh().finally(() => (this.#refreshing = undefined));
      this.#awaited = this.#withPatience(this.#refreshing).finally(() => (this.#awaited = undefined));
    }
    // A deployment rarely stops using a bucket: creates rely on the last result while the node checks again.
    return this.#isParseable ? undefined : this.#awaited;
  }

  /** The result of the last check. */
  get current(): BucketLayout {
    return this.#isParseable ? WRITER_LAYOUT : DEFAULT_LAYOUT;
  }

  /** For people who named no prefix: the reason for the default. Undefined if it is the usual one. */
  get note(): string | undefined {
    if (!this.#hasChecked)
      return `could not check whether a Parseable deployment uses the bucket (${this.#problem}); if one does, name the prefix that it uses`;
    return this.#isParseable
      ? `the Parseable deployment ${this.#deploymentId} uses this bucket: the prefix is where it keeps a stream of this name`
      : undefined;
  }

  get #isParseable(): boolean {
    return this.#deploymentId !== undefined;
  }

  async #withPatience(look: Promise<void>): Promise<void> {
    await waitAtMost(this.#clock, PATIENCE_MS, look);
    if (!this.#hasChecked) this.#problem ??= 'no answer yet';
  }

  async #refresh(): Promise<void> {
    const { deployment } = WRITER_LAYOUT;
    const before = this.#deploymentId;
    try {
      const bytes = await withTimeLimit(
        {
          clock: this.#clock,
          limitMs: REFRESH_TIMEOUT_MS,
          error: () => new Error(`no answer within ${REFRESH_TIMEOUT_MS / 1000} s`),
        },
        (signal) => this.#store.getObject(deployment.key, { signal }),
      );
      this.#deploymentId = bytes === undefined ? undefined : unlessEmpty(deployment.idOf(bytes));
      this.#hasChecked = true;
      this.#problem = undefined;
      this.#nextRefreshMs = this.#clock.monotonicMs() + REFRESH_EVERY_MS;
      if (this.#deploymentId !== before) {
        this.#logger.info(
          { parseableDeploymentId: this.#deploymentId ?? '' },
          this.#isParseable
            ? 'a Parseable deployment uses the bucket: streams created without a prefix get the one that it uses'
            : 'no Parseable deployment uses the bucket any more',
        );
      }
    } catch (error) {
      this.#problem = errorText(error);
      const isKnown = this.#hasChecked;
      this.#nextRefreshMs = this.#clock.monotonicMs() + (isKnown ? REFRESH_EVERY_MS : RETRY_MS);
      this.#logger.warn(
        { cause: this.#problem },
        'could not check whether a Parseable deployment uses the bucket',
      );
    }
  }
}
