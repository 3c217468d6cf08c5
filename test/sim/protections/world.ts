/**
 * A protection world: people hold, undelete and pause while leaders die and freeze, and while the backup location is away. The disks
 * are copied at any moment, and go back to that copy at any later one, or the cluster is restored. `oracle.ts` has the promises.
 */
import { MINUTE_MS } from '../../../src/shared/time-units.js';
import type { Machine } from '../machine.js';
import { Prng } from '../prng.js';
import { BackupShelf } from '../recovery/backup-shelf.js';
import { demandFinish } from '../recovery/finish.js';
import { restoreMembers } from '../recovery/incidents.js';
import { Stage } from '../scenes/stage.js';
import type { RunOptions, RunResult } from '../world.js';
import { ProtectionOracle } from './oracle.js';
import { GRACE_MS, People } from './people.js';

const STREAMS = ['a', 'b', 'c'];
/** Longer than an election. */
const FREEZE_MS_MAX = 20_000;
/** A leader has checked the backup location, and has marked a newer backup, after this time. */
const EVIDENCE_WITHIN_MS = 30_000;
/** Requests of the dead members reach the store within this time. */
const OUTAGE_MS_MIN = 1_000;

export class ProtectionWorld {
  readonly #stage: Stage;
  readonly #shelf: BackupShelf;
  readonly #oracle: ProtectionOracle;
  readonly #people: People;
  readonly #counts: Record<string, number> = {};
  /** Members that are frozen, and outages of the backup location. */
  #faults: Promise<unknown>[] = [];

  constructor(seed: number, options: RunOptions) {
    const random = new Prng(seed).fork('protection plan');
    const shelf = new BackupShelf(random.pick([5, 5, 200, 600]));
    const members = random.pick([1, 3]);
    this.#shelf = shelf;
    this.#stage = new Stage(seed, { ...options, members, backupPlace: (clock) => shelf.placeFor(clock) });
    this.#oracle = new ProtectionOracle(this.#stage);
    this.#people = new People(this.#stage, this.#oracle, (what) => this.#count(what));
  }

  run(): Promise<RunResult> {
    return this.#stage.play(() => this.#story(), this.#counts);
  }

  async #story(): Promise<void> {
    const stage = this.#stage;
    const { random } = stage;
    const people = this.#people;
    stage.quiet.isStopExpected = true;
    for (const name of STREAMS) await people.createAndDelete(name);
    // Every later backup has all streams. The recovery worlds adopt lost ones.
    await stage.wait(EVIDENCE_WITHIN_MS);
    const early = new Set(this.#shelf.backups.keys());
    await stage.until(() => this.#shelf.backups.keys().some((name) => !early.has(name)), 'a backup');

    await this.#work(random.between(0, 6));
    const snapshot = stage.wait(random.between(0, 50)).then(() => stage.copyDisks());
    await this.#work(random.between(1, 12));
    if (random.chance(0.2)) await people.pauseAll();
    const disks = await snapshot;
    await this.#goBack(random.chance(0.7) ? disks : early);
    if (random.chance(0.3)) {
      this.#count('second incident');
      await people.admitWriters();
      if (await people.isRecoveryOpen()) await people.followBlockers();
      if (random.chance(0.5)) await this.#recover();
      await this.#work(random.between(0, 4));
      // The old disks of a restored cluster would find its marker. The recovery worlds play that.
      await this.#goBack(stage.member.deps.settings.clusterId === 'simulated' ? disks : early);
    }
    await this.#recover(random.chance(0.5));
    await this.#oracle.demandRepeated();

    stage.quiet.isStopExpected = false;
    await stage.restartLeader();
    await stage.wait(GRACE_MS + MINUTE_MS);
    this.#oracle.demandRunning();
    const uid = (await stage.leader()).node!.cluster.clusterUid()!;
    const files = this.#shelf.names.filter((name) => name.includes(uid));
    stage.demand(files.length <= 2, 'old generation files are removed', files.join(', '));
  }

  async #work(calls: number): Promise<void> {
    const stage = this.#stage;
    const { random } = stage;
    for (let left = calls; left > 0; left--) {
      if (random.chance(0.3)) await stage.wait(random.pick([10, 2_000, 15_000]));
      // The fault may hit the middle of the call.
      if (random.chance(0.25)) this.#faults.push(stage.wait(random.between(0, 30)).then(() => this.#fault()));
      await this.#people.act();
      this.#oracle.demandRunning();
    }
  }

  async #fault(): Promise<void> {
    const stage = this.#stage;
    const { members, random } = stage;
    const leader = members.find(({ status, isPaused }) => status?.role === 'leader' && !isPaused);
    const kind = random.pick(['leader dies', 'leader freezes', 'backup location is away'] as const);
    if (leader === undefined || this.#shelf.isDown) return;
    this.#count(kind);
    stage.note(kind);
    if (kind === 'leader dies') {
      leader.crash('process');
      leader.start();
    } else if (kind === 'leader freezes') {
      leader.pause();
      await stage.wait(random.between(0, FREEZE_MS_MAX));
      leader.resume();
    } else await this.#outage(random.between(0, FREEZE_MS_MAX));
  }

  async #outage(forMs: number): Promise<void> {
    this.#shelf.isDown = true;
    await this.#stage.wait(forMs);
    this.#shelf.isDown = false;
  }

  /** `to`: copies of the disks, or the names of the backups that are too early for a restore. */
  async #goBack(to: readonly Machine[] | ReadonlySet<string>): Promise<void> {
    const stage = this.#stage;
    const { members, random } = stage;
    stage.members = [];
    for (const each of members) each.crash('power');
    await Promise.all(this.#faults.splice(0));
    await stage.wait(OUTAGE_MS_MIN);
    stage.members = members;
    this.#oracle.hasGoneBack = true;
    if ('has' in to) {
      const [name, bytes] = random.pick([...this.#shelf.backups].filter(([each]) => !to.has(each)));
      this.#count('restores');
      stage.note(`restore of ${name}`);
      await restoreMembers(stage, bytes, `restored-${this.#counts['protections: restores']}`);
    } else {
      this.#count('rollbacks');
      stage.note('rollback');
      stage.startCopiesOf(to);
      if (random.chance(0.3)) await this.#tryToOvertake();
    }
    await stage.leader();
    await stage.wait(EVIDENCE_WITHIN_MS);
  }

  /** The catalog that was rolled back works and changes its leader while it cannot see the evidence. */
  async #tryToOvertake(): Promise<void> {
    const stage = this.#stage;
    this.#shelf.isDown = true;
    for (let round = 0; round < 3; round++) {
      const { name } = await stage.client.createStream({
        name: `filler-${Math.floor(stage.scheduler.nowMs)}`,
      });
      await stage.client.guards.hold({ name, reason: 'filler' });
      await stage.restartLeader();
    }
    this.#shelf.isDown = false;
  }

  /** Without an alarm, the operator does nothing. */
  async #recover(pausesMeanwhile = false): Promise<void> {
    const stage = this.#stage;
    const people = this.#people;
    if (await people.isRecoveryOpen()) {
      await people.admitWriters();
      // The backups and generation files of the recovery must not push out the evidence.
      if (stage.random.chance(0.3)) await stage.restartLeader();
      await stage.wait(stage.random.pick([0, EVIDENCE_WITHIN_MS]));
      const finish = async (): Promise<void> => demandFinish(stage, await people.followBlockers());
      await (pausesMeanwhile ? people.whilePaused(finish) : finish());
    } else this.#count('incidents without an alarm');
    this.#oracle.hasGoneBack = false;
  }

  #count(what: string): void {
    const name = `protections: ${what}`;
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
  }
}
