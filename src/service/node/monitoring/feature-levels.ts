/**
 * How the cluster moves from the floor to the newest feature level (`service/catalog/features.ts`).
 *
 *   program replaced --- rollback window ---> member accepts the new level --- all members do ---> leader commits it
 *   |<---- the version before can come back, on any member, until the level is committed ---->|
 *
 * A member accepts a new level only after its program has run for the rollback window. One member that is still in its window, or
 * is down, therefore keeps the whole cluster at the old level. A cluster that this version has created has no earlier version to go
 * back to, so its initial members have no window. A member that joins has one, because replacing the members is a way to upgrade.
 */
import { type FeatureLevel, readFeatureLevel } from '../../catalog/cluster/feature-level.js';
import { FLOOR_LEVEL, LEVEL_BEFORE_AGREEMENT, NEWEST_LEVEL } from '../../catalog/features.js';
import type { RaiseFeatureLevel } from '../../catalog/types.js';
import type { Clock } from '../../../shared/clock.js';
import type { Logger } from '../../../shared/logger.js';
import type { NodeStorage } from '../../storage/node-storage.js';

export interface FeatureLevelsDeps {
  readonly storage: Pick<NodeStorage, 'catalog'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Of this program. */
  readonly programVersion: string;
  readonly rollbackWindowMs: number;
  /** See `MembershipState.firstStartLevel`. */
  readonly firstStartLevel: number | undefined;
  /** The lowest level that any member has reported recently. 0: one has not. */
  readonly lowestCurrentLevel: () => number;
  /** This node leads, and has applied what its predecessors committed. */
  readonly isServing: () => boolean;
  /** Rejects unless this node leads and it was committed. */
  readonly propose: (command: RaiseFeatureLevel) => Promise<unknown>;
}

export class FeatureLevels {
  readonly #deps: FeatureLevelsDeps;
  readonly #acceptAtMs: number;
  #agreed: FeatureLevel | undefined;
  #isProposed = false;

  constructor(deps: FeatureLevelsDeps) {
    this.#deps = deps;
    const canRollBack = deps.firstStartLevel !== NEWEST_LEVEL;
    this.#acceptAtMs = deps.clock.monotonicMs() + (canRollBack ? deps.rollbackWindowMs : 0);
    this.#agreed = readFeatureLevel(deps.storage.catalog);
  }

  /** The level that the members use, as applied here. */
  get level(): number {
    return this.#agreed?.level ?? LEVEL_BEFORE_AGREEMENT;
  }

  /** What this member reports to the others. The floor needs no window, because the previous program knows it. */
  get acceptedLevel(): number {
    const isWindowOver = this.#deps.clock.monotonicMs() >= this.#acceptAtMs;
    return isWindowOver ? NEWEST_LEVEL : Math.max(this.level, FLOOR_LEVEL);
  }

  /** Called once a tick. */
  tick(): void {
    if (this.level === NEWEST_LEVEL) return;
    const { storage, logger, programVersion, lowestCurrentLevel, isServing, propose } = this.#deps;
    const agreed = readFeatureLevel(storage.catalog);
    if (agreed !== undefined && agreed.level !== this.#agreed?.level) {
      this.#agreed = agreed;
      logger.info(
        { event: 'cluster.upgraded', featureLevel: agreed.level },
        'the cluster uses a new feature level: older programs are refused',
      );
    }
    if (this.level === NEWEST_LEVEL || this.#isProposed || !isServing()) return;
    const level = lowestCurrentLevel();
    if (level <= this.level) return;
    this.#isProposed = true;
    propose({ kind: 'raiseFeatureLevel', level, programVersion })
      .catch((err: unknown) => {
        logger.debug({ err }, 'the feature level was not raised; trying again');
      })
      .finally(() => {
        this.#isProposed = false;
      });
  }
}
