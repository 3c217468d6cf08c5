/**
 * A guarded world: principals with different rights use and attack one cluster under faults, with holds, pauses, a policy and
 * approvals. In some runs the cluster is lost after its prefixes were reused, and another one continues from an older backup.
 * `oracle.ts` judges every removal. In the end admins lift all guards, and every deleted stream must be purged.
 */
import type { NamedPrincipal } from '../../../src/service/access/roles.js';
import { readRecovery } from '../../../src/service/catalog/cluster/recovery.js';
import { readMeta } from '../../../src/service/catalog/queries.js';
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import { wireDuration } from '../../../src/rpc/plain-values.js';
import { delay } from '../../../src/shared/clock.js';
import { UNDECIDED_DELETES, type Reasons } from '../alarm-reasons.js';
import { ANSWER_WITHIN_MS } from '../demands.js';
import type { DeleteRecord } from '../object-store.js';
import { ProcessScope } from '../process-scope.js';
import { QuietOracle } from '../quiet-oracle.js';
import { SimulatedClock } from '../simulated-clock.js';
import { Turns } from '../turns.js';
import { Violation } from '../violation.js';
import type { RunOptions, RunResult } from '../world.js';
import { Actor, OLD_FOLDERS, setPolicy } from './actor.js';
import { SimulatedBackups } from './backups.js';
import { type Backup, type ClusterDeps, GuardedCluster } from './cluster.js';
import { failSyncAndTear } from './failed-sync.js';
import { fillOccupiedFolders, NUMBERED_FOLDERS } from './occupied-folders.js';
import { judgeRemoval, obstacleAtSender, ORACLE, type Origin } from './oracle.js';
import type { GuardedPlan } from './plan.js';
import { ACME_INGEST, PRINCIPALS, ROOT, SECOND_ADMIN } from './principals.js';
import { cleanUpAfterProbe } from './probe.js';
import {
  decideHeldBack,
  finishRegardless,
  listHeldBack,
  RECOGNISED_OBJECTS_MIN,
  Replica,
  undeleteAfter,
} from './recovery.js';
import { surroundingsOf } from './surroundings.js';

const BODY = Uint8Array.of(1, 2, 3);
const HOUR_MS = 3_600_000;
const WRITE_EVERY_MS = 250;
const PURGED_WITHIN_MS = 10 * 60_000;
/** Longer than the fence of a purged prefix, and shorter than the time to its sweep. */
const REUSE_AFTER_MS = 85_000;
/** After this time every sweep that can run has run. */
const SWEPT_WITHIN_MS = 40_000;

export class GuardedWorld {
  readonly #turns = new Turns();
  readonly #deps: ClusterDeps;
  readonly #clock: SimulatedClock;
  /** The last one is the present one. */
  readonly #clusters: GuardedCluster[] = [];
  readonly #origins = new Map<string, Origin>();
  readonly #counts: Record<string, number> = {};
  readonly #overheard = { requestId: '', users: [] };
  readonly #replica: Replica | undefined;
  #actors = 0;

  constructor(plan: GuardedPlan, options: RunOptions) {
    const look = (): void => this.#cluster.watch.look(this.#cluster.machines);
    const surroundings = surroundingsOf(plan, options, this.#turns, look);
    const { scheduler, random, trace, loop, bucket } = surroundings;
    bucket.onDeleteApplied = ({ label }, removed) => {
      for (const { key } of removed) this.#removed(label, key);
    };
    bucket.onDeleteRequest = (request) => {
      if (request.kind === 'upload') this.#aborting(request);
    };
    const count = (what: string): void => this.#count(what);
    const backups =
      plan.backups &&
      new SimulatedBackups(plan.backups, { bucket, random: random.fork('backups'), trace, loop, count });
    this.#deps = { ...surroundings, backups };
    this.#clock = new SimulatedClock(scheduler, new ProcessScope('people'));
    this.#replica = plan.recovers && !plan.restores ? new Replica(bucket, random.fork('replica')) : undefined;
    for (const folder of OLD_FOLDERS) this.#write(folder, undefined, 72 * HOUR_MS);
    if (plan.hasOccupiedFolders) fillOccupiedFolders(bucket, 72 * HOUR_MS);
  }

  async run(): Promise<RunResult> {
    const quiet = new QuietOracle(this.#deps, () => this.#cluster.machines);
    const giveBack = this.#turns.take();
    try {
      await this.#run();
      if (this.#deps.plan.hasOccupiedFolders) await this.#amongNumberedFolders();
      // No random call may follow that scene: an admin's discard would purge the numbered folders, and is allowed to.
      else if (this.#deps.plan.endsGrace !== 'never') await this.#endingGracePeriods();
      // A restore or a replica leaves objects below a purged prefix.
      const STREAM_REBORN: Reasons['STREAM_REBORN'] = (_, { message }) =>
        this.#clusters.length > 1 ||
        this.#replica !== undefined ||
        this.#streams.some(
          (stream) => message.includes(` ${stream.prefix} `) && this.#hasManyLateObjects(stream),
        );
      await quiet.demandAlarmsEnd({ ...UNDECIDED_DELETES, STREAM_REBORN });
      return this.#result();
    } finally {
      giveBack();
    }
  }

  get #cluster(): GuardedCluster {
    return this.#clusters.at(-1)!;
  }

  get #streams(): readonly StreamRecord[] {
    return [...this.#cluster.committed.streams.values()];
  }

  async #run(): Promise<void> {
    const { plan, loop, random } = this.#deps;
    await cleanUpAfterProbe(random.fork('probe'), loop);
    await this.#begin(undefined);
    if (plan.failsSync) {
      const faults = random.fork('failed sync');
      const write = () => this.#insist(ROOT, 'ResumePurges', {});
      await failSyncAndTear(faults.pick(this.#cluster.machines), loop, faults, write);
    }
    if (plan.policy !== undefined) await this.#insist(ROOT, ...setPolicy(plan.policy));
    if (!plan.restores) {
      await this.#withSilentSession();
      await loop.advance(plan.sweepAfterMs!.at(-1)! + 1_000);
      return;
    }
    await this.#act(plan.safetyMs);
    // An early backup has streams in every state. A late one has sweeps to come.
    const early = random.chance(0.5) ? await this.#backUp() : undefined;
    await this.#liftGuards(() => true);
    const backup = early ?? (await this.#backUp());
    await loop.advance(REUSE_AFTER_MS);
    await this.#act(3_000);
    if (loop.violation !== undefined) return;
    this.#cluster.lose();
    await this.#begin(backup);
    await this.#act(plan.safetyMs / 2);
    // A purge that meets a later stream's objects needs a decision that this world does not make.
    await this.#liftGuards(({ purge }) => purge.phase !== 'BLOCKED');
    await loop.advance(SWEPT_WITHIN_MS);
  }

  async #backUp(): Promise<Backup> {
    const { plan, random, loop } = this.#deps;
    const backUp = (): Backup => this.#cluster.backUp();
    if (!plan.recovers) return backUp();
    const call = (method: string, request: object): Promise<void> =>
      loop.done(this.#actor(ROOT).call(method, request), ANSWER_WITHIN_MS, method);
    return undeleteAfter(backUp, call, random.fork('undelete'));
  }

  async #begin(backup: Backup | undefined): Promise<void> {
    const { loop, trace, random } = this.#deps;
    trace.write('world', backup === undefined ? '--- first start ---' : '--- restore ---');
    const cluster = new GuardedCluster(
      { ...this.#deps, random: random.fork(`cluster ${this.#clusters.length}`) },
      backup,
    );
    this.#clusters.push(cluster);
    await loop.done(cluster.start(), ANSWER_WITHIN_MS, 'the directories');
    const isReady = ({ storage, status }: GuardedCluster['machines'][number]): boolean =>
      status?.leader !== undefined && readMeta(storage!.catalog).hasGuards;
    await loop.until(
      () => cluster.machines.every(isReady),
      ANSWER_WITHIN_MS,
      'the feature level of the guards',
    );
  }

  /** Another program has numbered folders. One has a past log index as its name, and one becomes the prefix of a new stream. */
  async #amongNumberedFolders(): Promise<void> {
    if (this.#deps.loop.violation !== undefined) return;
    const stream = { tenant: 'acme', name: 'shards' };
    const { index } = this.#cluster.committed.all.at(-1)!.entry;
    for (const number of [1, ...Array.from({ length: 10 }, (_, at) => index + 1 + at)])
      this.#write(`${NUMBERED_FOLDERS}${number}/`, undefined, 72 * HOUR_MS);
    await this.#insist(ROOT, 'CreateStream', stream);
    const past = { tenant: 'acme', name: 'past', prefix: `${NUMBERED_FOLDERS}1/` };
    const gracePeriod = wireDuration(3_000);
    const root = this.#actor(ROOT);
    const calling = async (): Promise<void> => {
      await root.call('AdoptStream', { ...past, adoptAs: 'ADOPT_AS_DELETED', execute: true, gracePeriod });
      await root.call('DeleteStream', { ...stream, gracePeriod });
    };
    await this.#deps.loop.done(calling(), ANSWER_WITHIN_MS, 'the calls about numbered folders');
    await this.#liftGuards(
      ({ prefix, purge }) => prefix.startsWith(NUMBERED_FOLDERS) && purge.phase !== 'BLOCKED',
      'leave',
    );
  }

  async #endingGracePeriods(): Promise<void> {
    const { plan, loop } = this.#deps;
    if (loop.violation !== undefined) return;
    // Those faults and objects belong to worlds without a restore.
    if (plan.endsGrace === 'restore' && !plan.recovers && plan.backups === undefined)
      return this.#restoreBeforeGraceEnd();
    await loop.done(this.#askForEachGraceEnd(), ANSWER_WITHIN_MS, 'the calls about one grace period');
    await this.#act(plan.safetyMs, true);
    await this.#liftGuards(({ purge }) => purge.phase !== 'BLOCKED');
  }

  /** Random calls seldom meet these cases. The oracle judges each call that succeeds. */
  async #askForEachGraceEnd(): Promise<void> {
    const stream = { tenant: 'acme', name: 'hasty' };
    const [root, second] = [this.#actor(ROOT), this.#actor(SECOND_ADMIN)];
    const deleteIt = async (graceMs: number): Promise<object> => {
      const answer = await root.call('DeleteStream', { ...stream, gracePeriod: wireDuration(graceMs) });
      return { ...stream, etag: (answer as { stream?: { etag: string } } | undefined)?.stream?.etag ?? '' };
    };
    await root.call('CreateStream', stream);
    const earlier = await deleteIt(30_000);
    await root.call('UndeleteStream', stream);
    const shown = await deleteIt(30_000);
    await root.call('PausePurges', { target: stream });
    await second.call('EndGracePeriod', earlier);
    for (const principal of PRINCIPALS.filter((one) => one !== SECOND_ADMIN))
      await this.#actor(principal).call('EndGracePeriod', shown);
    await root.call('HoldStream', { ...stream, reason: 'case 19' });
    await second.call('HoldStream', { ...stream, reason: 'case 20' });
    await root.call('ReleaseHold', stream);
    await root.call('ReleaseHold', { ...stream, reason: 'case 19' });
    await second.call('EndGracePeriod', shown);
    await root.call('ReleaseHold', stream);
    await second.call('EndGracePeriod', shown);
    await root.call('UndeleteStream', stream);
    await deleteIt(0);
  }

  /** The backup has a deadline that is later than every object of the stream's successor, which the backup does not know. */
  async #restoreBeforeGraceEnd(): Promise<void> {
    const { loop, random } = this.#deps;
    const stream = { tenant: 'acme', name: 'reborn' };
    const prefix = 'acme/reborn/';
    const streamOf = (response: object | undefined) =>
      (response as { stream: { incarnation: number; etag: string } }).stream;
    await this.#insist(ROOT, 'CreateStream', { ...stream, prefix });
    const gracePeriod = wireDuration(REUSE_AFTER_MS + 20_000);
    const deleted = await this.#insist(ROOT, 'DeleteStream', { ...stream, gracePeriod });
    if (loop.violation !== undefined) return;
    const { etag } = streamOf(deleted);
    const backup = this.#cluster.backUp();
    await this.#insist(SECOND_ADMIN, 'EndGracePeriod', { ...stream, etag });
    const isReborn = ({ name }: StreamRecord): boolean => name === stream.name;
    await this.#liftGuards(isReborn);
    await loop.advance(REUSE_AFTER_MS);
    const successor = await this.#insist(ROOT, 'CreateStream', { ...stream, prefix });
    if (loop.violation !== undefined) return;
    this.#write(prefix, streamOf(successor).incarnation, 0);
    this.#count('successors before the deadline of the backup');
    this.#cluster.lose();
    await this.#begin(backup);
    if (random.fork('second end').chance(0.5)) {
      // Only a finished recovery permits the call. The pause keeps the purge from beginning first.
      await this.#insist(ROOT, 'PausePurges', { target: stream });
      await this.#liftGuards(() => false, 'leave');
      await this.#insist(SECOND_ADMIN, 'EndGracePeriod', { ...stream, etag });
    }
    await this.#liftGuards(isReborn);
  }

  /** A session of one tenant that never reports must not delay the purges of the other. */
  async #withSilentSession(): Promise<void> {
    const { plan, random } = this.#deps;
    const open = { nodeId: 'silent', ttl: wireDuration(HOUR_MS) };
    const opened = random.chance(0.3) ? await this.#insist(ACME_INGEST, 'OpenSession', open) : undefined;
    await this.#act(plan.safetyMs);
    if (opened !== undefined) {
      await this.#liftGuards(({ tenant }) => tenant !== 'acme');
      const { sessionId } = (opened as { session: { sessionId: string } }).session;
      await this.#insist(ROOT, 'CloseSession', { sessionId, settled: true });
    }
    await this.#liftGuards(() => true);
  }

  /** All principals call at random under faults, and writers add objects. Then the faults end. */
  async #act(forMs: number, endsGrace = false): Promise<void> {
    const { loop, trace } = this.#deps;
    const { nemesis } = this.#cluster;
    let isOver = false;
    const writing = async (): Promise<void> => {
      while (!isOver) {
        this.#writeSome();
        await delay(this.#clock, WRITE_EVERY_MS);
      }
    };
    const running = Promise.all([
      writing(),
      ...PRINCIPALS.map((one) => this.#actor(one).run(() => isOver, endsGrace)),
    ]);
    running.catch((error: unknown) => loop.surprised(error));
    nemesis.start();
    await loop.advance(forMs);
    isOver = true;
    trace.write('world', '--- heal ---');
    nemesis.heal({ asleep: false });
    await loop.done(running, ANSWER_WITHIN_MS, 'the end of all calls');
  }

  /**
   * Admins release, approve and resume until no stream that `concerns` is left to purge. Late calls may set guards again.
   * `heldBack`: what they do about streams that the last look holds back. They decide only after a restore. Without one, these
   * worlds give that look no reason to object.
   */
  async #liftGuards(
    concerns: (stream: StreamRecord) => boolean,
    heldBack: 'decide' | 'leave' = 'decide',
  ): Promise<void> {
    const { loop, random } = this.#deps;
    const decisions = random.fork('decisions');
    const [root, second] = [this.#actor(ROOT), this.#actor(SECOND_ADMIN)];
    const leftAlone = new Set<number>();
    const pending = (): readonly StreamRecord[] =>
      this.#streams.filter(
        (stream) =>
          (stream.state === 'DELETED' || stream.state === 'PURGING') &&
          concerns(stream) &&
          !leftAlone.has(stream.incarnation),
      );
    const isPaused = (): boolean => readMeta(this.#cluster.committed).purgesPaused;
    const isOutdated = (): boolean => readRecovery(this.#cluster.committed).phase !== 'none';
    let isDone = false;
    const lifting = async (): Promise<void> => {
      while (isPaused() || isOutdated() || pending().length > 0) {
        if (isPaused()) await root.call('ResumePurges', {});
        if (isOutdated()) await finishRegardless(root);
        for (const {
          tenant,
          name,
          incarnation,
          hold,
          laterHolds,
          awaitsApproval,
          deletedBy,
          purge,
        } of pending()) {
          const target = { tenant, name, incarnation };
          if (hold !== undefined)
            await root.call(
              'ReleaseHold',
              laterHolds === undefined ? target : { ...target, reason: hold.reason },
            );
          if (awaitsApproval) await (deletedBy === ROOT.name ? second : root).call('ApprovePurge', target);
          if (purge.paused) await root.call('ResumePurges', { target });
        }
        if (heldBack === 'leave')
          for (const { incarnation } of await listHeldBack(root)) leftAlone.add(incarnation);
        else if (this.#clusters.length > 1) await decideHeldBack(root, decisions);
        else if (pending().some(mayHaveOlderObjects))
          await decideHeldBack(root, decisions, pending().filter(mayHaveOlderObjects));
        await delay(this.#clock, 500);
      }
      isDone = true;
    };
    lifting().catch((error: unknown) => loop.surprised(error));
    const left = (): string =>
      pending()
        .map(({ incarnation, purge }) => `${incarnation} ${purge.phase} ${purge.lastError ?? ''}`)
        .join(', ');
    await loop.until(
      () => isDone,
      PURGED_WITHIN_MS,
      () => `every deleted stream to be purged, not ${left()}`,
    );
  }

  /** For calls without faults, which must succeed. */
  async #insist(principal: NamedPrincipal, method: string, request: object): Promise<object | undefined> {
    const actor = this.#actor(principal);
    let response: object | undefined;
    const calling = async (): Promise<void> => {
      while ((response = await actor.call(method, request)) === undefined) await delay(this.#clock, 500);
    };
    await this.#deps.loop.done(calling(), ANSWER_WITHIN_MS, method);
    return response;
  }

  #actor(principal: NamedPrincipal): Actor {
    const { plan, random, trace } = this.#deps;
    return new Actor({
      principal,
      plan,
      transport: this.#cluster.transport(principal.name, principal),
      endpoints: this.#cluster.endpoints,
      clock: this.#clock,
      random: random.fork(`actor ${this.#actors++}`),
      trace,
      committed: this.#cluster.committed,
      violated: (violation) => this.#deps.loop.violated(violation),
      overheard: this.#overheard,
      count: (what) => this.#count(what),
    });
  }

  // -------------------------------------------------------------------------------------------- objects

  /** Objects appear at once, because the other worlds test uploads in flight. Some arrive after PURGED, for the sweeps. */
  #writeSome(): void {
    const { random, bucket, plan } = this.#deps;
    for (const stream of this.#streams) {
      const { state, prefix, incarnation, reusableAfterMs = 0 } = stream;
      const copies =
        this.#replica?.copyBack(stream, this.#cluster.ledger.incarnation(incarnation)?.removed ?? 0) ?? 0;
      if (copies > 0) this.#count('streams copied back');
      // No order from before the copy covers it.
      for (let at = 0; at < copies; at++) this.#write(prefix, undefined, 0);
      const isLate = state === 'PURGED' && bucket.wallMs() < reusableAfterMs - 10_000 && random.chance(0.2);
      if (!isLate && !(state === 'ACTIVE' && random.chance(0.8))) continue;
      const isUpload = plan.uploads !== 'none' && random.chance(0.3);
      if (isUpload || plan.uploads !== 'only') this.#write(prefix, incarnation, 0, isUpload);
    }
  }

  /** By chance, a stream can get more late objects than a sweep may remove. */
  #hasManyLateObjects(stream: StreamRecord): boolean {
    const late = [...this.#origins.values()].filter(
      ({ incarnation, isLive, isUpload }) => incarnation === stream.incarnation && !isLive && !isUpload,
    );
    return late.length >= RECOGNISED_OBJECTS_MIN;
  }

  #write(prefix: string, incarnation: number | undefined, ageMs: number, isUpload = false): void {
    const { bucket, scheduler } = this.#deps;
    const key = `${prefix}date=2026-01-01/hour=00/${this.#origins.size}.parquet`;
    const isLive =
      incarnation !== undefined && this.#cluster.committed.streams.get(incarnation)?.state === 'ACTIVE';
    this.#origins.set(key, { incarnation, writtenMs: scheduler.nowMs - ageMs, isUpload, isLive });
    if (isUpload) bucket.seedUpload(key);
    else bucket.contents.put({ key, body: BODY, lastModifiedMs: Math.floor(bucket.wallMs()) - ageMs });
  }

  /** Every upload has its own key. The moment at which the abort arrives therefore changes nothing. */
  #aborting({ label, targets }: DeleteRecord): void {
    const { machines, ledger } = this.#clusterOf(label);
    const obstacle = obstacleAtSender(
      { machine: machines.find(({ host }) => host === label)!, targets },
      ledger,
    );
    if (obstacle !== undefined)
      this.#deps.loop.violated(new Violation(ORACLE, `${label} sends an abort although ${obstacle}`));
    for (const { key } of targets) this.#removed(label, key);
  }

  #clusterOf(host: string): GuardedCluster {
    return this.#clusters.find(({ machines }) => machines.some((each) => each.host === host))!;
  }

  #removed(host: string, key: string): void {
    const origin = this.#origins.get(key);
    // The probe of the store removes its own objects.
    if (origin === undefined) return;
    const verdict = judgeRemoval(this.#clusterOf(host).ledger, key, origin);
    this.#count(origin.isUpload ? 'uploads aborted' : 'objects removed');
    this.#deps.trace.write('bucket', () => `removes ${key} for ${host}`);
    if (verdict !== undefined)
      this.#deps.loop.violated(new Violation(ORACLE, `${host} removes ${key}: ${verdict}`));
  }

  #count(what: string): void {
    const name = `guards: ${what}`;
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
  }

  #result(): RunResult {
    const { loop, trace, scheduler } = this.#deps;
    if (this.#clusters.length > 1) this.#count('restores');
    const faults = { ...this.#counts };
    for (const { nemesis } of this.#clusters)
      for (const [name, count] of Object.entries(nemesis.counts)) faults[name] = (faults[name] ?? 0) + count;
    return {
      violation: loop.violation,
      machines: this.#cluster.machines.map((machine) => machine.describe()),
      trace: trace.lines,
      events: scheduler.executed,
      virtualMs: scheduler.nowMs,
      committed: this.#clusters.reduce((sum, { committed }) => sum + committed.all.length, 0),
      calls: 0,
      purged: this.#cluster.ledger.incarnations.filter(({ state }) => state === 'PURGED').length,
      undecided: 0,
      faults,
    };
  }
}

/** The last look rightly asks about the objects that were in such a folder before the stream was created. */
function mayHaveOlderObjects({ prefix, origin }: StreamRecord): boolean {
  return origin !== 'ADOPTED' && OLD_FOLDERS.some((folder) => folder === prefix);
}
