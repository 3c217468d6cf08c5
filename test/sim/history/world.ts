/**
 * A history world: people decide while leaders die and freeze. Some worlds begin in the rollback window of an upgrade. In most, the
 * disks go back or a backup is restored, and people go on deciding during the recovery. `oracle.ts` has the promise.
 */
import { readFeatureLevel } from '../../../src/service/catalog/cluster/feature-level.js';
import { FLOOR_LEVEL, NEWEST_LEVEL } from '../../../src/service/catalog/features.js';
import { readStreamByIncarnation } from '../../../src/service/catalog/queries.js';
import { SextonError } from '../../../src/shared/errors.js';
import { HOUR_MS, MINUTE_MS } from '../../../src/shared/time-units.js';
import type { Machine } from '../machine.js';
import { Prng } from '../prng.js';
import { BackupShelf } from '../recovery/backup-shelf.js';
import { restoreMembers } from '../recovery/incidents.js';
import { Stage, SWEEP_AFTER_MS } from '../scenes/stage.js';
import type { RunOptions, RunResult } from '../world.js';
import { CLUSTER, historiesOf, HistoryOracle } from './oracle.js';
import { BUSY, NAMES, People } from './people.js';

const AS_BEFORE = 'in the rollback window, the catalog has no history';
/** Longer than an election. */
const FREEZE_MS_MAX = 15_000;
/** A leader has saved a backup, or has checked the backup location, after this time. */
const SETTLED_WITHIN_MS = 30_000;
/** A purge has ended, its sweep has run, and its fence has passed. */
const FORGOTTEN_WITHIN_MS = SWEEP_AFTER_MS + 2 * MINUTE_MS;

export class HistoryWorld {
  readonly #stage: Stage;
  readonly #shelf = new BackupShelf(5);
  readonly #oracle: HistoryOracle;
  readonly #people: People;
  readonly #counts: Record<string, number> = {};

  constructor(seed: number, options: RunOptions) {
    const random = new Prng(seed).fork('history plan');
    const members = random.pick([1, 3]);
    const isInWindow = random.chance(0.5);
    const windowMs = (): number => (this.#people.isInWindow ? HOUR_MS : 0);
    this.#stage = new Stage(seed, {
      ...options,
      members,
      ...(isInWindow && { firstStartLevel: FLOOR_LEVEL }),
      backupPlace: (clock) => this.#shelf.placeFor(clock),
      adapt: (deps) => ({
        ...deps,
        settings: {
          ...deps.settings,
          // A member reads it at each start.
          get rollbackWindowMs() {
            return windowMs();
          },
        },
      }),
    });
    this.#oracle = new HistoryOracle(this.#stage, BUSY);
    this.#people = new People(this.#stage, this.#oracle, (what) => this.#count(what));
    this.#people.isInWindow = isInWindow;
  }

  run(): Promise<RunResult> {
    return this.#stage.play(() => this.#story(), this.#counts);
  }

  async #story(): Promise<void> {
    const stage = this.#stage;
    const { random } = stage;
    const people = this.#people;
    stage.quiet.isStopExpected = true;
    for (const name of NAMES) await people.create(name);
    await this.#work();
    if (random.chance(0.5)) await this.#endWindow();
    if (random.chance(0.75)) {
      const goBack = await this.#snapshot();
      await this.#work();
      await goBack();
      await this.#work();
      await people.admitWriters();
      if (random.chance(0.5)) await this.#endWindow();
      await this.#work();
      await people.finishRecovery();
    }
    await this.#endWindow();
    await this.#work();
    if (random.chance(0.25)) await people.beBusy(random.pick(NAMES), random.between(48, 55));
    await this.#work();
    await stage.wait(FORGOTTEN_WITHIN_MS);
    await this.#judge();
  }

  async #work(): Promise<void> {
    const stage = this.#stage;
    const { random } = stage;
    const faults: Promise<void>[] = [];
    for (let left = random.between(4, 16); left > 0; left--) {
      if (random.chance(0.2)) await stage.wait(random.pick([10, 3_000]));
      // The fault may hit the middle of the call.
      if (random.chance(0.1)) faults.push(stage.wait(random.between(0, 50)).then(() => this.#fault()));
      await this.#people.act();
    }
    await Promise.all(faults);
    await this.#judge();
  }

  async #judge(): Promise<void> {
    const stage = this.#stage;
    if (!this.#people.isInWindow) return this.#oracle.compare(stage.client, NAMES);
    const answer = await historiesOf(stage.client, CLUSTER.name).catch((error: unknown) => error);
    const isRefused = answer instanceof SextonError && answer.reason === 'FEATURE_NOT_ENABLED';
    stage.demand(isRefused, AS_BEFORE, JSON.stringify(answer));
  }

  async #fault(): Promise<void> {
    const stage = this.#stage;
    const leader = stage.members.find(({ status, isPaused }) => status?.role === 'leader' && !isPaused);
    if (leader === undefined) return;
    const kind = stage.random.pick(['leader dies', 'leader freezes'] as const);
    this.#count(kind);
    stage.note(kind);
    if (kind === 'leader dies') {
      restart(leader);
      return;
    }
    leader.pause();
    await stage.wait(stage.random.between(0, FREEZE_MS_MAX));
    leader.resume();
  }

  async #endWindow(): Promise<void> {
    const stage = this.#stage;
    if (!this.#people.isInWindow) return;
    this.#count('rollback windows');
    stage.note('the rollback window ends');
    this.#people.isInWindow = false;
    stage.members.forEach(restart);
    const raised = () =>
      stage.members.find(
        ({ storage }) => storage && readFeatureLevel(storage.catalog)?.level === NEWEST_LEVEL,
      );
    await stage.when(() => raised() !== undefined);
    const { catalog } = raised()!.storage!;
    this.#oracle.begin((incarnation) => readStreamByIncarnation(catalog, incarnation) !== undefined);
    await this.#judge();
  }

  /** Returns a function that takes the cluster back to this moment, by a rollback of its disks or by a restore. */
  async #snapshot(): Promise<() => Promise<void>> {
    const stage = this.#stage;
    await stage.wait(SETTLED_WITHIN_MS);
    const backup = [...this.#shelf.backups.values()].at(-1)!;
    const disks = stage.copyDisks();
    const knowledge = [this.#oracle.snapshot(), this.#people.snapshot()];
    return async () => {
      for (const each of stage.members) each.crash('power');
      await stage.wait(1_000);
      for (const takeBack of knowledge) takeBack();
      const incident = stage.random.pick(['rollbacks', 'restores'] as const);
      this.#count(incident);
      stage.note(incident);
      if (incident === 'restores') await restoreMembers(stage, backup, 'restored');
      else stage.startCopiesOf(disks);
      await stage.leader();
      await stage.wait(SETTLED_WITHIN_MS);
    };
  }

  #count(what: string): void {
    const name = `history: ${what}`;
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
  }
}

function restart(machine: Machine): void {
  machine.crash('process');
  machine.start();
}
