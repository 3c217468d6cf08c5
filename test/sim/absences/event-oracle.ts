/**
 * The promise to users: an event that the gateway has acknowledged can be queried, and is not destroyed before its stream is
 * deleted. A query of the name's next stream finds nothing of the deleted one. This oracle knows nothing of how Sexton achieves that.
 */
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { DeleteRecord, Removed } from '../object-store.js';
import { prefixOf } from '../parseable/layout.js';
import { findEvents } from '../parseable/visible-events.js';
import { NAME, type Site } from '../scenes/site.js';
import type { Stage } from '../scenes/stage.js';

const KEPT = 'an acknowledged event is not destroyed';
const FOUND = 'a query finds exactly the events of the living stream';

export class EventOracle {
  readonly #stage: Stage;
  readonly #site: Site;
  readonly #promised = new Set<number>();
  /** When the first stream passed its point of no return. */
  #noReturnMs = -Infinity;
  #isPurging = false;

  constructor(stage: Stage, site: Site) {
    this.#stage = stage;
    this.#site = site;
  }

  changed({ state }: StreamRecord): void {
    if (state === 'PURGING' && !this.#isPurging) {
      this.#promised.clear();
      this.#noReturnMs = this.#stage.scheduler.nowMs;
    }
    this.#isPurging = state === 'PURGING';
  }

  /** An event that was on its way at the point of no return belongs to the deleted stream. */
  acknowledged(id: number): void {
    if (!this.#isPurging) this.promise(id);
  }

  promise(id: number): void {
    this.#promised.add(id);
  }

  deleteApplied({ label }: DeleteRecord, removed: readonly Removed[]): void {
    const lost = removed.find(({ key, isDeleteMarker }) => key.startsWith(prefixOf(NAME)) && !isDeleteMarker);
    const { size } = this.#promised;
    this.#stage.demand(
      lost === undefined || size === 0,
      KEPT,
      `${label} removes ${lost?.key} of a stream with ${size} events`,
    );
  }

  /** The promised events that the bucket does not list. */
  get missing(): readonly number[] {
    const { visible } = findEvents(this.#stage.bucket, NAME);
    return [...this.#promised].filter((id) => !visible.has(id));
  }

  /** Call it when all nodes are up, and have had the time to upload. */
  check(): void {
    const stage = this.#stage;
    const { incarnations, queryNodes } = this.#site;
    const { missing } = this;
    const dropped = missing.find((id) => incarnations.droppedMs(id) !== undefined);
    stage.demand(dropped === undefined, KEPT, `a node was made to drop event ${dropped}`);
    stage.demand(
      missing.length === 0,
      FOUND,
      `${missing.length} of ${this.#promised.size} events are missing, first ${missing[0]}`,
    );
    const found = findEvents(stage.bucket, NAME);
    const old = [...found.stored].find((id) => incarnations.event(id)!.acknowledgedMs < this.#noReturnMs);
    stage.demand(old === undefined, FOUND, `event ${old} of the deleted stream is back`);
    for (const node of queryNodes) {
      // It would read the new files with the old schema.
      const isStale = (node.incarnationOf(NAME)?.beganMs ?? Infinity) < this.#noReturnMs;
      stage.demand(!isStale, FOUND, `queries fail on ${node.host}, which still has the deleted stream`);
    }
  }
}
