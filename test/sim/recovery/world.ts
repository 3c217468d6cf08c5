/**
 * A recovery world: the catalog goes back in time, perhaps twice, and an operator who is usually hasty recovers it. `oracle.ts` has
 * the promise. This file demands progress: the resume ends the outage, and the finish lets the deleted streams go.
 */
import { readRecovery } from '../../../src/service/catalog/cluster/recovery.js';
import { BESIDE_PARSEABLE, blockedWhileHeld } from '../alarm-reasons.js';
import { NAME, Site } from '../scenes/site.js';
import { Stage } from '../scenes/stage.js';
import type { RunOptions, RunResult } from '../world.js';
import { BackupShelf } from './backup-shelf.js';
import type { Fate } from './fates.js';
import {
  demandFinish,
  demandObjections,
  demandRefusalWhileBlind,
  objectionsToOverride,
  type Doubts,
} from './finish.js';
import { Incidents } from './incidents.js';
import { RecoveryOperator } from './operator.js';
import { isRecoveryAlarm, RecoveryOracle } from './oracle.js';
import { GRACE_MS, Owners, type OwnedStream } from './owners.js';
import { recoveryPlanOf, type Cause, type RecoveryPlan, type Snapshot } from './plan.js';
import { playTwin } from './twin.js';
import { WRITER_FORMS } from './writer-forms.js';
import { Writers } from './writers.js';

/** Requests of the dead members reach the store within this time. */
const OUTAGE_MS_MIN = 1_000;
/** After a smaller jump of its clock, a leader does not measure the store's clock again, and its last look may block a purge. */
const MEMORY_OUTAGE_MS_MIN = 31_000;
/** Long enough for a purge or a sweep that is due to remove something. */
const LINGER_MS = 15_000;
/** Longer than the time limit of one check of the backups. */
const SHELF_DOWN_MS = 40_000;

export class RecoveryWorld {
  readonly #plan: RecoveryPlan;
  readonly #stage: Stage;
  readonly #shelf: BackupShelf;
  readonly #site: Site | undefined;
  readonly #writers: Writers;
  readonly #owners: Owners;
  readonly #oracle: RecoveryOracle;
  readonly #incidents: Incidents;
  readonly #operator: RecoveryOperator;
  readonly #counts: Record<string, number> = {};

  constructor(seed: number, options: RunOptions) {
    const plan = recoveryPlanOf(seed);
    const shelf = new BackupShelf(plan.backupLatencyMs);
    const stage = new Stage(seed, {
      ...options,
      members: plan.members,
      sweepAfterMs: GRACE_MS,
      backupPlace: (clock) => shelf.placeFor(clock),
    });
    this.#plan = plan;
    this.#stage = stage;
    this.#shelf = shelf;
    this.#site = plan.parseableFate && new Site(stage, { ingestNodes: 0 });
    this.#writers = new Writers(stage, (host, file) => this.#oracle.discarded(host, file));
    this.#owners = new Owners(stage, this.#writers, this.#site);
    this.#oracle = new RecoveryOracle(stage, this.#owners.streams);
    this.#incidents = new Incidents(stage, shelf);
    this.#operator = new RecoveryOperator(stage, this.#owners);
  }

  run(): Promise<RunResult> {
    return this.#stage.play(() => this.#story(), this.#counts);
  }

  async #story(): Promise<void> {
    const { cause, secondCause, snapshot } = this.#plan;
    const owners = this.#owners;
    const isRollback = cause === 'rollback';
    if (isRollback && snapshot === 'disks, second try') {
      await this.#stage.until(() => this.#shelf.backups.size > 0, 'the first backup');
      this.#incidents.takeEarliestSnapshot();
    }
    const fated = await this.#beginFates();
    const dueMs = this.#stage.scheduler.nowMs + GRACE_MS;
    await this.#incident(cause, isRollback ? snapshot : 'disks', async () => {
      for (const [stream, { lost }] of fated) await lost?.(owners, stream);
    });
    if (secondCause !== undefined) await this.#secondIncident(secondCause);
    await this.#recover(dueMs);
    await this.#demandEnd();
    const { twin } = this.#plan;
    if (twin === undefined) return;
    this.#count(`twin: ${twin}`);
    this.#site?.helper.kill();
    await playTwin(twin, {
      stage: this.#stage,
      owners,
      writers: this.#writers,
      incidents: this.#incidents,
      operator: this.#operator,
    });
  }

  async #beginFates(): Promise<ReadonlyMap<OwnedStream, Fate>> {
    const { fates, parseableFate } = this.#plan;
    const owners = this.#owners;
    const fated = new Map<OwnedStream, Fate>();
    this.#writers.start();
    await owners.create('steady');
    await owners.write('steady');
    for (const fate of fates) fated.set(await owners.create(fate.name), fate);
    const inParseable = this.#site && (await owners.createInParseable(this.#site));
    await Promise.all([...fated].map(async ([stream, { kept }]) => kept?.(owners, stream)));
    // It comes last, because it may end the helper, for which the other purges wait.
    if (parseableFate !== undefined && inParseable !== undefined) {
      this.#count('with Parseable');
      await parseableFate.kept?.(owners, inParseable);
      fated.set(inParseable, parseableFate);
    }
    return fated;
  }

  /** The catalog loses what `change` does, and the create of one stream. */
  async #incident(cause: Cause, snapshot: Snapshot, change: () => Promise<void>): Promise<void> {
    const stage = this.#stage;
    const { streams } = this.#owners;
    const goBack = await this.#incidents.prepare(cause, snapshot);
    stage.note('the following changes will be lost');
    await change();
    await this.#owners.create(`created-${streams.length}`);
    // A member stores that an entry is committed only with a later one. Without that, the witness would have no evidence.
    if (cause === 'lost entries') await this.#owners.create(`created-${streams.length}`);
    if (cause === 'rollback' || stage.random.chance(0.7)) await this.#incidents.backedUp();
    await stage.until(
      () => stage.members.every(({ status }) => status?.appliedIndex === status?.lastIndex),
      'the followers',
    );

    stage.note(`incident: ${cause}`);
    this.#count(cause === 'rollback' ? `rollback to ${snapshot}` : cause);
    for (const each of stage.members) each.crash('power');
    // Real clients begin anew when they meet another cluster, and so does the helper when it meets an older catalog.
    const isQuick = stage.random.chance(0.4);
    if (cause !== 'rollback' || !isQuick) this.#writers.kill();
    this.#site?.helper.kill();
    const quickMs = snapshot.startsWith('memory') ? MEMORY_OUTAGE_MS_MIN : OUTAGE_MS_MIN;
    await stage.wait(isQuick ? quickMs : GRACE_MS);
    this.#oracle.outdated();
    stage.bucket.faults.lockedPrefixes.clear();
    if (snapshot === 'disks, second try')
      await this.#incidents.tryEarliestSnapshot(() => this.#operator.noticeAlarm());
    // While no clock shows the gap, only the place does, and the status relies on the look of the last minute.
    const isUnseen = snapshot === 'memory and clocks';
    const hidesBackups = cause === 'rollback' && this.#plan.hidesBackups && !isUnseen;
    if (hidesBackups) this.#breakShelf();
    await goBack();
    if (!isUnseen) this.#oracle.evidenceShown();
    for (const { name, wish } of streams) if (wish === 'live' && name !== NAME) this.#writers.hand(name);
    this.#writers.start();
    this.#site?.helper.start();
    if (cause === 'rollback' && this.#plan.overtakesBackups) await this.#incidents.overtakeBackups();
    if (hidesBackups) await this.#repairShelf();
    await this.#disturb();
    await this.#operator.noticeAlarm();
    if (isUnseen) {
      this.#oracle.evidenceShown();
      this.#incidents.setClocks();
    }
    if (cause === 'predecessor') this.#incidents.takeBucketBack();
    for (const { state } of (await this.#owners.records()).values()) this.#count(`inherited ${state}`);
  }

  #breakShelf(): void {
    const shelf = this.#shelf;
    this.#stage.quiet.isStopExpected = true;
    if (this.#plan.refusesOnlyReads) for (const name of shelf.backups.keys()) shelf.unreadable.add(name);
    else shelf.isDown = true;
  }

  async #repairShelf(): Promise<void> {
    await this.#stage.wait(SHELF_DOWN_MS);
    // The next leader must not trust a backup that was saved meanwhile.
    if (this.#plan.refusesOnlyReads) {
      await this.#stage.restartLeader();
      await this.#stage.wait(LINGER_MS);
    }
    this.#shelf.unreadable.clear();
    this.#shelf.isDown = false;
    this.#stage.quiet.isStopExpected = false;
  }

  /** The catalog goes back to before or after the first resume. A delete that was a later one becomes an inherited one. */
  async #secondIncident(cause: Cause): Promise<void> {
    const owners = this.#owners;
    const { random } = this.#stage;
    this.#count('second incident');
    // A successor with the same name takes the bucket only with its resume.
    if (random.chance(0.6) || cause === 'predecessor') await this.#operator.resume();
    if (cause === 'predecessor') await this.#stage.wait(LINGER_MS);
    const stream = await owners.create('undeleted-meanwhile');
    await owners.delete(stream, GRACE_MS / 2);
    await this.#incident(cause, 'disks', async () => {
      await owners.undelete(stream);
      if (random.chance(0.5)) await this.#operator.resume();
    });
  }

  /** `dueMs`: when the inherited purges and sweeps are due. */
  async #recover(dueMs: number): Promise<void> {
    const stage = this.#stage;
    const operator = this.#operator;
    const resume = [
      () => operator.endOutage(),
      () => this.#demandService(),
      () => operator.push(),
      () => stage.wait(Math.max(0, dueMs - stage.scheduler.nowMs) + LINGER_MS),
    ];
    const repeat = () => operator.repeatChanges();
    const adopt = () => operator.adoptLostStreams();
    const tryFinish = async () => demandObjections(stage, await this.#doubts());
    const steps = this.#plan.isHasty
      ? [...resume, tryFinish, repeat, adopt]
      : [repeat, adopt, ...resume, tryFinish];
    for (const step of steps) {
      await step();
      await this.#disturb();
    }
    if (stage.random.chance(0.3)) await demandRefusalWhileBlind(stage, this.#shelf);
    const ignore = await objectionsToOverride(stage, await this.#doubts());
    this.#oracle.finishing();
    await demandFinish(stage, ignore);
    await stage.until(() => this.#incidents.hasBackupOfFinish(), 'a backup of the finished recovery');
  }

  async #doubts(): Promise<Doubts> {
    const stage = this.#stage;
    const witnessIds = stage.members
      .filter(({ ending }) => ending?.kind === 'COMMITTED_ENTRIES_LOST')
      .map(({ deps }) => deps.settings.memberId);
    await stage.until(async () => {
      const { members } = await stage.client.leaderStatus();
      return members.every(
        ({ member, reachable, matchIndex }) =>
          (reachable && matchIndex > 0) || witnessIds.includes(member.memberId),
      );
    }, 'the members that were restarted');
    const records = [...(await this.#owners.records()).values()];
    return {
      unknown: await this.#operator.unknownStreams(),
      discarding: records.filter(
        ({ state, purge }) => state === 'PURGING' && purge?.discardNewWrites === true,
      ),
      witnessIds,
      hasNewerBackup: this.#incidents.hasNewerBackup,
    };
  }

  /** After the resume, ACTIVE streams get their files, and a later delete is purged and makes the writers discard. */
  async #demandService(): Promise<void> {
    const owners = this.#owners;
    for (const { name, state } of (await owners.records()).values())
      if (state === 'ACTIVE')
        await this.#stage.until(() => !this.#writers.hasWaiting(name), `the uploads to ${name}`);
    const stream = await owners.create('later');
    await owners.write(stream.name);
    await owners.purge(stream);
    await owners.write(stream.name);
    await this.#demandNewSessions();
  }

  /** The view of an earlier session may have missed a tombstone. The purge has waited for each to report or to end. */
  async #demandNewSessions(): Promise<void> {
    const { node, storage } = await this.#stage.leader();
    const { inheritedUpTo } = readRecovery(storage!.catalog);
    for (const { record } of node!.sessions.asLeader()?.list() ?? [])
      this.#stage.demand(
        record.id > inheritedUpTo || !WRITER_FORMS.some(({ host }) => host === record.nodeId),
        "no writer's session outlives the lost history",
        `${record.nodeId} still has session ${record.id}`,
      );
  }

  async #demandEnd(): Promise<void> {
    const stage = this.#stage;
    const { client } = stage;
    const deleted = this.#owners.streams.filter(({ wish }) => wish === 'deleted');
    for (const { name } of deleted) if (name !== NAME) this.#writers.hand(name);
    this.#writers.hand('never-created');
    await this.#disturb();
    for (const stream of deleted) await this.#owners.untilEmpty(stream);
    await stage.until(() => !this.#writers.hasWaiting(), 'the spools to be empty');
    await stage.until(
      async () => !(await client.leaderStatus()).alarms.some(isRecoveryAlarm),
      'the alarm to end',
    );
    await stage.wait(LINGER_MS);
    const held = [...(await this.#owners.records()).values()].filter(({ hold }) => hold !== undefined);
    await stage.quiet.untilAlarmsEnd({
      ...(this.#site && BESIDE_PARSEABLE),
      ...blockedWhileHeld(held),
    });
  }

  async #disturb(): Promise<void> {
    if (!this.#stage.random.chance(this.#plan.restartProbability)) return;
    this.#count('leader restarts');
    await this.#stage.restartLeader();
  }

  #count(what: string): void {
    const name = `recovery: ${what}`;
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
  }
}
