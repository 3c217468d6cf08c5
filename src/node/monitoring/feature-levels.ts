/**
 * Which features this member may use, and how the cluster moves to a higher level (`catalog/features.ts`).
 *
 *   program replaced --- rollback window ---> member accepts the new level --- all members do ---> leader commits it
 *   |<---- the version before can come back, on any member, until the level is committed ---->|
 *
 * A member accepts a new level only after its program has run for the rollback window. One member that is still in its window, or
 * is down, therefore keeps the whole cluster at the old level. A cluster that this version has created has no earlier version to go
 * back to, so its initial members have no window. A member that joins has one, because replacing the members is a way to upgrade.
 *
 * Features from the time before agreement go by the reports alone, as in the versions that introduced them.
 */
import { type FeatureLevel, readFeatureLevel } from '../../catalog/cluster/feature-level.js';
import { type Feature, LEVEL_BEFORE_AGREEMENT, levelOf, NEWEST_LEVEL } from '../../catalog/features.js';
import type { RaiseFeatureLevel } from '../../catalog/types.js';
import type { Clock } from '../../shared/clock.js';
import type { Logger } from '../../shared/logger.js';
import type { NodeStorage } from '../../storage/node-storage.js';

export interface FeatureLevelsDeps {
  readonly storage: Pick<NodeStorage, 'catalog'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Of this program. */
  readonly programVersion: string;
  readonly rollbackWindowMs: number;
  /** This process has converted a directory that had a mark file instead of a journal, which cannot be undone. */
  readonly isConverted: boolean;
  /** See `MembershipState.firstStartLevel`. */
  readonly firstStartLevel: number | undefined;
  /** The lowest level that any member has reported. 0: one has not reported. */
  readonly lowestLevel: () => number;
  /** The same, but a report that is not recent does not count. */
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
    const canRollBack = !deps.isConverted && deps.firstStartLevel !== NEWEST_LEVEL;
    this.#acceptAtMs = deps.clock.monotonicMs() + (canRollBack ? deps.rollbackWindowMs : 0);
    this.#agreed = readFeatureLevel(deps.storage.catalog);
  }

  /** The level that the members use, as applied here. */
  get level(): number {
    return this.#agreed?.level ?? LEVEL_BEFORE_AGREEMENT;
  }

  /** What this member reports to the others. */
  get acceptedLevel(): number {
    return this.#deps.clock.monotonicMs() >= this.#acceptAtMs ? NEWEST_LEVEL : this.level;
  }

  mayUse(feature: Feature): boolean {
    const level = levelOf(feature);
    if (this.#agreed !== undefined) return level <= this.#agreed.level;
    return level <= LEVEL_BEFORE_AGREEMENT && level <= this.#deps.lowestLevel();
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
