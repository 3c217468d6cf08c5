/**
 * Raises SESSIONS_REFUSED for the writers that keep asking this member for a session of another cluster, as after a restore. The catalog
 * may never have heard of them, so only their calls show that they exist.
 */
import { keepNewest } from '../../../shared/bounded-map.js';
import type { Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import { printable } from '../../../shared/text.js';
import { MINUTE_MS, SECOND_MS } from '../../../shared/time-units.js';
import type { ProcessAlarm } from '../../node/api/alarm.js';
import { some } from '../../node/leader/alarm-text.js';

/** A client that can move to this cluster is refused once or twice first. */
const STRANDED_AFTER_MS = 10 * SECOND_MS;
/** A writer that has not asked for this long has stopped, or has a session through another member. */
const FORGET_AFTER_MS = 5 * MINUTE_MS;
const WRITERS_MAX = 1_000;
/** The request has not been validated. */
const NODE_ID_LENGTH_MAX = 128;

export class StrandedWriters {
  readonly #clock: Clock;
  readonly #admitsWriters: () => boolean;
  /** By node id, monotonic. */
  readonly #refused = new Map<string, { readonly firstMs: number; readonly lastMs: number }>();

  /** `admitsWriters`: false while a recovery lets no writer in, which has its own alarm. */
  constructor(clock: Clock, admitsWriters: () => boolean) {
    this.#clock = clock;
    this.#admitsWriters = admitsWriters;
  }

  /** Gets the outcome of each OpenSession. `error` undefined: it has succeeded. */
  note(requestedNodeId: string, error: unknown): void {
    const nodeId = requestedNodeId.slice(0, NODE_ID_LENGTH_MAX);
    if (error === undefined) this.#refused.delete(nodeId);
    if (!(error instanceof SextonError) || error.reason !== 'CLUSTER_REPLACED' || !this.#admitsWriters())
      return;
    const nowMs = this.#clock.monotonicMs();
    const known = this.#refused.get(nodeId);
    const firstMs = known !== undefined && nowMs - known.lastMs <= FORGET_AFTER_MS ? known.firstMs : nowMs;
    this.#refused.delete(nodeId);
    this.#refused.set(nodeId, { firstMs, lastMs: nowMs });
    keepNewest(this.#refused, WRITERS_MAX);
  }

  alarms(): readonly ProcessAlarm[] {
    const nowMs = this.#clock.monotonicMs();
    const stranded = [...this.#refused].flatMap(([nodeId, { firstMs, lastMs }]) =>
      lastMs - firstMs >= STRANDED_AFTER_MS && nowMs - lastMs <= FORGET_AFTER_MS ? printable(nodeId) : [],
    );
    if (stranded.length === 0) return [];
    const message =
      `these writers get no session, because they still belong to another cluster: ${some(stranded.toSorted(), ', ')}. ` +
      'Their logs say why. If this is the right cluster for them, restart them; otherwise correct their endpoints';
    return [{ kind: 'SESSIONS_REFUSED', message }];
  }
}
