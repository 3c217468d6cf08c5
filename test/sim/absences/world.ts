/**
 * A world about absences: three members, the helper, the gateway and a Parseable. One stream is used, deleted and purged, and its
 * name is used again. At steps of that purge, parts go away for seconds or for an hour. Nobody mends anything when they return.
 */
import { BESIDE_PARSEABLE } from '../alarm-reasons.js';
import type { Committed } from '../committed-log.js';
import { isDraining } from '../parseable/guard-faults.js';
import type { Helper } from '../parseable/helper.js';
import { isParquet, isStreamJson, prefixOf } from '../parseable/layout.js';
import type { ParseableNode, Stall } from '../parseable/node.js';
import type { Prng } from '../prng.js';
import { NAME, Site } from '../scenes/site.js';
import { Stage } from '../scenes/stage.js';
import type { RunOptions, RunResult } from '../world.js';
import { Absentees, type Absentee } from './absentees.js';
import { EventOracle } from './event-oracle.js';
import { Gateway, GATEWAY_HOST } from './gateway.js';
import { absencePlanOf, type Absence, type AbsencePlan, type Part, type Step } from './plan.js';
import { RuleOracle } from './rule-oracle.js';

/** The last look takes events for use of a stream if they come this long after its delete, less the errors of the clocks. */
const USE_AFTER_MS = 58_000;
const SECOND_HELPER_HOST = 'helper-2';
/** Longer than a node waits before it repeats an upload. */
const UPLOADED_WITHIN_MS = 90_000;

export class AbsenceWorld {
  readonly #plan: AbsencePlan;
  readonly #stage: Stage;
  readonly #random: Prng;
  readonly #site: Site;
  readonly #gateway: Gateway;
  readonly #helpers: Helper[];
  readonly #absentees: Absentees;
  readonly #events: EventOracle;
  readonly #rules: RuleOracle;
  readonly #reached = new Set<Step>();
  readonly #counts: Record<string, number> = {};
  /** The planned absences whose step has come, and that have not ended. */
  #absences = 0;
  /** The node whose next delete is slow. */
  #slowNode: ParseableNode | undefined;
  #lateWrite: (() => void) | undefined;
  #isUsed = true;
  #isDiscarded = false;
  #deletedMs = Infinity;

  constructor(seed: number, options: RunOptions) {
    const plan = absencePlanOf(seed);
    const stage = new Stage(seed, {
      ...options,
      members: 3,
      sweepAfterMs: plan.sweepAfterMs,
      onCommitted: (made) => this.#committed(made),
    });
    const site = new Site(stage, plan);
    const hosts = [...stage.members, ...site.nodes, site.helper].map(({ host }) => host);
    this.#plan = plan;
    this.#stage = stage;
    this.#random = stage.random.fork('absences');
    this.#site = site;
    this.#gateway = new Gateway(stage, site);
    this.#helpers = [site.helper];
    this.#absentees = new Absentees(stage, [...hosts, SECOND_HELPER_HOST, GATEWAY_HOST, 'people']);
    this.#events = new EventOracle(stage, site);
    this.#rules = new RuleOracle({ stage, site, helpers: this.#helpers, absentees: this.#absentees });
    stage.bucket.onDeleteApplied = (request, removed) => this.#events.deleteApplied(request, removed);
    for (const node of site.nodes) {
      node.onDeleteArrives = () => this.#deleteArrives(node);
      node.onDeleteBegins = () => this.#rules.deleteBegins(node);
    }
  }

  run(): Promise<RunResult> {
    this.#stage.note(JSON.stringify(this.#plan));
    return this.#stage.play(() => this.#story(), this.#counts);
  }

  async #story(): Promise<void> {
    const stage = this.#stage;
    const { gracePeriodMs, isStubborn } = this.#plan;
    this.#site.start();
    this.#begin(this.#gateway.run());
    await this.#createAndUse();
    await this.#checkEvents();
    // The stream is older than the difference between any two clocks.
    await stage.wait(10_000);
    if (isStubborn) this.#begin(this.#keepUsing());
    const twist = this.#twist();
    this.#begin(twist);
    this.#reach('in use');
    await this.#send(this.#random.pick(this.#site.writers));
    await this.#until(async () => {
      if (!this.#reached.has('deleted')) await stage.client.deleteStream({ name: NAME, gracePeriodMs });
      return true;
    }, 'the delete');
    this.#begin(this.#decideAboutLateEvents());
    await twist;
    await this.#untilReached('purged');
    await this.#createAndUse();
    await this.#until(() => this.#absences === 0, 'all parts to be back');
    // A part that has come back gets the time to do harm.
    await stage.wait(20_000);
    this.#isUsed = false;
    await this.#createAndUse();
    await this.#checkEvents();
    await this.#until(async () => (await this.#rules.alarms()).length === 0, 'the alarms to end');
    await this.#until(() => this.#rules.hasOneSessionForEachNode(), 'one session for each node');
    await stage.quiet.untilAlarmsEnd(BESIDE_PARSEABLE);
  }

  // ----------------------------------------------------------------------------------------- clients

  async #createAndUse(): Promise<void> {
    await this.#until(() => this.#gateway.create(), 'the gateway to create the stream');
    for (const node of this.#site.writers)
      await this.#until(() => this.#send(node), `${node.host} to take an event`);
    // A query node that nobody asks does not load the stream.
    for (const node of this.#site.queryNodes.filter(() => this.#random.chance(0.8)))
      await this.#until(() => this.#gateway.query(node), `${node.host} to answer a query`);
  }

  async #keepUsing(): Promise<void> {
    while (this.#isUsed) {
      const node = this.#random.pick(this.#site.nodes);
      await (node.kind === 'query' ? this.#gateway.query(node) : this.#send(node));
      await this.#stage.wait(this.#random.between(1_000, 10_000));
    }
  }

  async #send(node: ParseableNode): Promise<boolean> {
    const id = await this.#gateway.send(node);
    if (id === undefined) return false;
    this.#rules.eventAccepted(node);
    this.#events.acknowledged(id);
    return true;
  }

  async #checkEvents(): Promise<void> {
    const { scheduler } = this.#stage;
    const endMs = scheduler.nowMs + UPLOADED_WITHIN_MS;
    await this.#until(() => this.#events.missing.length === 0 || scheduler.nowMs > endMs, 'the uploads');
    this.#events.check();
  }

  // ---------------------------------------------------------------------------------------- absences

  #committed(made: Committed): void {
    const { before, after } = made;
    this.#rules.committed(made);
    if (after === undefined) return;
    this.#events.changed(after);
    if (after.state === 'DELETED') this.#deletedMs = Math.min(this.#deletedMs, this.#stage.scheduler.nowMs);
    if (after.state === 'DELETED') this.#reach('deleted');
    if (after.state === 'PURGING') this.#reach(isDraining(after) ? 'draining' : 'drained');
    if (after.state === 'PURGED' || after.purge.emptied !== undefined) this.#reach('emptied');
    if (after.state === 'PURGED') this.#reach('purged');
    if (before === undefined && this.#reached.has('purged')) this.#reach('in use again');
  }

  #deleteArrives(node: ParseableNode): Stall | undefined {
    const ofWriter = this.#reached.has('emptied')
      ? 'an ingest node gets another delete'
      : 'a writer gets a delete';
    this.#reach(node.kind === 'query' ? 'a query node gets a delete' : ofWriter, node);
    // Either of the deletes of an ingest node may be the slow one.
    if (node !== this.#slowNode || (node.kind === 'ingest' && this.#random.chance(0.5))) return undefined;
    this.#slowNode = undefined;
    const forMs = this.#random.between(2_000, this.#plan.uploadDeadlineMs - 1_000);
    this.#stage.note(`${node.host} needs ${forMs} ms for a delete`);
    // The helper asks four times in each deadline, and waits a second for an answer.
    const unseenFreezeMs = this.#plan.uploadDeadlineMs / 4 + 1_000;
    return { forMs, unseenFreezeMs, isReset: this.#random.chance(0.5) };
  }

  /** `node`: the node that the step is about. */
  #reach(step: Step, node?: ParseableNode): void {
    if (this.#reached.has(step)) return;
    this.#reached.add(step);
    this.#stage.note(step);
    if (step === 'emptied') this.#lateWrite?.();
    if (step === this.#plan.secondHelperAt) {
      const helper = this.#site.helperAt(SECOND_HELPER_HOST);
      this.#count('second helper');
      this.#helpers.push(helper);
      helper.start();
    }
    for (const absence of this.#plan.absences)
      if (absence.step === step) this.#begin(this.#beAway(absence, node));
  }

  async #beAway({ part, how, afterMs, forMs }: Absence, node: ParseableNode | undefined): Promise<void> {
    const absentees = this.#absentees;
    this.#absences += 1;
    // A member may be in the middle of the commit that is the step.
    if (afterMs > 0 || part === 'leader') await this.#stage.wait(afterMs);
    const present = this.#machinesOf(part).filter((each) => !absentees.has(each));
    if (present.length > 0) {
      const who = present.find((each) => each === node) ?? this.#random.pick(present);
      this.#count(`${part} ${how}`);
      absentees.leave(who, how);
      await this.#stage.wait(forMs);
      await this.#rules.checkAlarm(who);
      absentees.comeBack(who);
    }
    this.#absences -= 1;
  }

  /**
   * An operator is needed if a client keeps sending, and after one kind of return. A node that was frozen with an event in its socket files that event under the minute of its
   * return. The last look cannot tell that from a client that still uses the stream.
   */
  async #decideAboutLateEvents(): Promise<void> {
    const { client } = this.#stage;
    await this.#until(async () => {
      if (this.#reached.has('draining')) return true;
      const isLate = this.#site.incarnations.events.at(-1)!.acknowledgedMs >= this.#deletedMs + USE_AFTER_MS;
      if (!isLate && !this.#plan.isStubborn) return false;
      const [blocked] = (await client.listPurgesPage({ phases: ['BLOCKED'] })).purges;
      if (blocked === undefined || (!isLate && blocked.stream.purge?.lateEvents === undefined)) return false;
      this.#isDiscarded = true;
      await client.retryPurge({ name: NAME, discardNewWrites: true });
      this.#count('operator discards a late event');
      return true;
    }, 'the drain to begin');
  }

  #machinesOf(part: Part): readonly Absentee[] {
    if (part === 'leader') return this.#stage.members.filter(({ core }) => core?.role === 'leader');
    if (part === 'helper') return this.#helpers;
    return part === 'writer' ? this.#site.writers : this.#site.queryNodes;
  }

  // ------------------------------------------------------------------------------------------ twists

  async #twist(): Promise<void> {
    const { twist } = this.#plan;
    if (twist !== 'none') this.#count(twist);
    if (twist === 'slow delete') this.#slowNode = this.#random.pick(this.#site.nodes);
    if (twist === 'late write') this.#prepareLateWrite();
    if (twist === 'put back') await this.#putBack();
    if (twist === 'release') await this.#release();
    if (twist === 'newer stream') await this.#createNewerStream();
  }

  #prepareLateWrite(): void {
    const { bucket } = this.#stage;
    const key = bucket.keys(prefixOf(NAME)).find(this.#random.pick([isParquet, isStreamJson]))!;
    const { body } = bucket.contents.current(key)!;
    this.#lateWrite = () => bucket.seed(key, body);
  }

  async #putBack(): Promise<void> {
    const { bucket, client } = this.#stage;
    const keys = [isStreamJson, isParquet].map((is) => bucket.keys(prefixOf(NAME)).find(is)!);
    const bodies = keys.map((key) => bucket.contents.current(key)!.body);
    this.#lateWrite = () => keys.forEach((key, at) => bucket.seed(key, bodies[at]!));
    await this.#untilReached('emptied');
    await this.#until(async () => {
      const { purges } = await client.listPurgesPage({ phases: ['BLOCKED'] });
      return purges.length > 0 && keys.every((key) => bucket.contents.current(key) !== undefined);
    }, 'the purge to stop at the whole copy');
    await this.#until(async () => {
      if (!this.#reached.has('purged')) await client.retryPurge({ name: NAME, discardNewWrites: true });
      return true;
    }, 'the discard');
  }

  async #release(): Promise<void> {
    const { client } = this.#stage;
    const { nodes, queryNodes } = this.#site;
    // A helper cannot discover anything from a node that is gone for good.
    const node = this.#random.pick(nodes.filter((each) => !this.#plan.discovers || each !== queryNodes[0]));
    await this.#untilReached(this.#random.pick(['deleted', 'draining']));
    await this.#takeAway(node, 'killed');
    await this.#stage.wait(40_000);
    this.#rules.released = node;
    await this.#until(async () => {
      this.#stage.note(`the operator releases ${node.host}`);
      for await (const { sessionId } of client.sessions.list({ nodeId: node.url }))
        await client.sessions.close(sessionId, { settled: false });
      return true;
    }, 'the release');
    await this.#takeAway(this.#site.helper, 'killed');
    this.#absentees.comeBack(this.#site.helper);
    await this.#untilReached('purged');
    // The manual demands this before a released node starts again.
    node.staging.removeAll(NAME);
    // An event could not reach the node while the name is in its fence.
    if (node.kind === 'ingest') await this.#until(() => this.#gateway.create(), 'the name to be free');
    await this.#takeAway(this.#site.helper, this.#random.pick(['killed', 'cut off']));
    this.#absentees.comeBack(node);
    for (let round = 0; round < 5; round++) {
      await this.#stage.wait(4_000);
      if (node.kind === 'ingest') await this.#send(node);
    }
    this.#absentees.comeBack(this.#site.helper);
    await this.#until(() => this.#gateway.uses(node), `the gateway to use ${node.host} again`);
  }

  async #createNewerStream(): Promise<void> {
    const site = this.#site;
    for (const node of site.queryNodes) this.#absentees.leave(node, this.#random.pick(['frozen', 'cut off']));
    await this.#untilReached('emptied');
    await this.#stage.wait(10_000);
    // An operator who discards new writes gives up a newer stream too.
    if (!this.#isDiscarded) {
      this.#rules.hasNewerStream = true;
      await this.#until(() => site.send(site.writers[0]), 'an event past the gateway');
      this.#events.promise(site.incarnations.events.at(-1)!.id);
    }
    await this.#stage.wait(20_000);
    const stale = site.queryNodes.filter((node) => node.incarnationOf(NAME) !== undefined);
    for (const node of site.queryNodes) this.#absentees.comeBack(node);
    await this.#untilReached('purged');
    const [deleted] = site.incarnations.of(NAME);
    for (const node of stale) {
      const isNamed = async (): Promise<boolean> =>
        (await this.#rules.alarms()).some((text) => text.includes(node.url));
      await this.#until(
        () => node.incarnationOf(NAME) !== deleted || isNamed(),
        `an alarm that asks to restart ${node.host}`,
      );
      await this.#takeAway(node, 'killed');
      this.#absentees.comeBack(node);
    }
  }

  async #takeAway(who: Absentee, how: Absence['how']): Promise<void> {
    await this.#until(() => !this.#absentees.has(who), `${who.host} to be back`);
    this.#absentees.leave(who, how);
  }

  // ------------------------------------------------------------------------------------------- tools

  #until(holds: () => boolean | Promise<boolean>, what: string): Promise<void> {
    return this.#stage.until(holds, what, () => this.#absences > 0);
  }

  #untilReached(step: Step): Promise<void> {
    return this.#until(() => this.#reached.has(step), `the stream to be ${step}`);
  }

  #begin(work: Promise<void>): void {
    work.catch((error: unknown) => this.#stage.loop.surprised(error));
  }

  #count(what: string): void {
    const name = `absences: ${what}`;
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
  }
}
