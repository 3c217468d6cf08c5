/**
 * A world with Parseable's gateway: callers with and without permission create and delete streams and set retentions through two
 * gateways, while an ingress fails, an admin holds, pauses and creates deleted names elsewhere, and the helper follows deletes. The cluster and its faults are
 * those of a guarded world, with its checks. `oracle.ts` judges every order, and `event-oracle.ts` every event. Some worlds end with
 * an outage of the catalog (`outage.ts`).
 */
import type { NamedPrincipal } from '../../../src/service/access/roles.js';
import { readMeta } from '../../../src/service/catalog/queries.js';
import { SextonClient } from '../../../src/client/sexton-client.js';
import { BESIDE_PARSEABLE, UNDECIDED_DELETES, unservedTenants } from '../alarm-reasons.js';
import { ANSWER_WITHIN_MS } from '../demands.js';
import { GuardedCluster, type ClusterDeps } from '../guards/cluster.js';
import { ROOT, SECOND_ADMIN } from '../guards/principals.js';
import { surroundingsOf } from '../guards/surroundings.js';
import { ProcessScope } from '../process-scope.js';
import { QuietOracle } from '../quiet-oracle.js';
import { SimulatedClock } from '../simulated-clock.js';
import { Turns } from '../turns.js';
import type { Violation } from '../violation.js';
import { uuid } from '../workload.js';
import type { RunOptions, RunResult } from '../world.js';
import { EventOracle } from './event-oracle.js';
import { playLateEvents } from './late-event.js';
import { GatewayOracle } from './oracle.js';
import { Outage } from './outage.js';
import { EDITOR, GuardedParseable } from './parseable.js';
import { People } from './people.js';
import type { GatewayPlan } from './plan.js';
import { followingHelper, Gateway, type ProgramDeps } from './programs.js';

/** The first streams are created with clocks that are this much behind. The helper follows no delete of a young stream. */
const AGE_MS = 25 * 3_600_000;

export class GatewayWorld {
  readonly #turns = new Turns();
  readonly #plan: GatewayPlan;
  readonly #deps: ClusterDeps;
  readonly #clock: SimulatedClock;
  readonly #cluster: GuardedCluster;
  readonly #parseable: GuardedParseable;
  readonly #oracle: GatewayOracle;
  readonly #eventOracle: EventOracle;
  readonly #counts: Record<string, number> = {};

  constructor(plan: GatewayPlan, options: RunOptions) {
    this.#plan = plan;
    this.#deps = surroundingsOf(plan, options, this.#turns, () => {
      this.#cluster.watch.look(this.#cluster.machines);
      this.#oracle.look();
      this.#eventOracle.look();
    });
    const { scheduler, random, bucket, loop } = this.#deps;
    const clock = new SimulatedClock(scheduler, new ProcessScope('people'));
    this.#clock = clock;
    this.#cluster = new GuardedCluster(this.#deps);
    // The oracle of guarded worlds compares each receipt with these counts.
    const purgesOf = (key: string) =>
      this.#cluster.ledger.incarnations.filter(
        ({ prefix, state }) => key.startsWith(prefix) && (state === 'DRAINING' || state === 'PURGING'),
      );
    bucket.onDeleteApplied = (_request, removed) => {
      for (const incarnation of removed.flatMap(({ key }) => purgesOf(key))) incarnation.removed++;
    };
    const onRemoved = (key: string): void => {
      for (const incarnation of purgesOf(key)) incarnation.removedByNode++;
    };
    this.#parseable = new GuardedParseable({
      ...plan,
      bucket,
      clock,
      random: random.fork('parseable'),
      onRemoved,
    });
    this.#oracle = new GatewayOracle({
      committed: this.#cluster.committed,
      parseable: this.#parseable,
      nowMs: () => scheduler.nowMs,
      violated: (violation) => loop.violated(violation),
    });
    this.#eventOracle = new EventOracle({
      committed: this.#cluster.committed,
      wallMs: () => bucket.wallMs(),
      violated: (violation) => loop.violated(violation),
    });
  }

  async run(): Promise<RunResult> {
    const quiet = new QuietOracle(this.#deps, () => this.#cluster.machines);
    const giveBack = this.#turns.take();
    try {
      await this.#run();
      await quiet.demandAlarmsEnd({
        ...BESIDE_PARSEABLE,
        ...UNDECIDED_DELETES,
        ...unservedTenants(() => this.#cluster.committed.streams.values(), EDITOR.tenant),
      });
      return this.#result();
    } finally {
      giveBack();
    }
  }

  async #run(): Promise<void> {
    const { loop, trace } = this.#deps;
    const { machines, nemesis, committed } = this.#cluster;
    const gatewayAt = (host: string, isStrict = false) =>
      new Gateway(this.#program(host, SECOND_ADMIN), isStrict);
    const gateways = [gatewayAt('gateway-1'), gatewayAt('gateway-2', this.#plan.hasStrictGateway)];
    const streams = () => [...committed.streams.values()];
    const helper = followingHelper(this.#program('helper-1', SECOND_ADMIN));
    const admin = this.#program('admin', ROOT);
    const people = new People({
      ...admin,
      admin: admin.client,
      gateways,
      trace,
      streams,
      count: (what) => this.#count(what, 1),
    });
    for (const { clock } of machines) clock.offsetMs -= AGE_MS;
    await this.#cluster.start();
    await loop.until(
      () => readMeta(committed).hasGuards,
      ANSWER_WITHIN_MS,
      'the feature level of the guards',
    );
    await loop.done(people.prepare(), ANSWER_WITHIN_MS, 'the first streams');
    for (const { clock } of machines) clock.offsetMs += AGE_MS;

    let isOver = false;
    const acting = people.act(() => isOver);
    const running = [acting, helper.run(new AbortController().signal), ...gateways.map((each) => each.run())];
    for (const each of running) each.catch((error: unknown) => loop.surprised(error));
    this.#parseable.ingressFailure = this.#plan.ingressFailure;
    nemesis.start();
    await loop.advance(this.#plan.safetyMs);

    trace.write('world', '--- heal ---');
    isOver = true;
    this.#parseable.ingressFailure = 0;
    nemesis.heal({ asleep: false });
    await loop.done(acting, ANSWER_WITHIN_MS, 'the end of all calls');
    await loop.done(people.useNormally(), 2 * ANSWER_WITHIN_MS, 'a create and a delete through the gateway');
    this.#count('deletes followed', helper.status().comparison?.followedTotal ?? 0);

    const scene = {
      ...admin,
      admin: admin.client,
      gateways,
      streams,
      members: machines.map(({ host }) => host),
      network: this.#deps.network,
      send: people.sendTo.bind(people),
      violated: (violation: Violation) => loop.violated(violation),
    };
    const { lateEvent } = this.#plan;
    if (lateEvent !== undefined) {
      trace.write('world', `--- late event: ${lateEvent} ---`);
      await loop.done(playLateEvents(scene, lateEvent), 3 * ANSWER_WITHIN_MS, 'a late event');
      this.#count(`late event: ${lateEvent}`, 1);
    }

    if (this.#plan.outage === undefined) return;
    const { kind, lengthMs } = this.#plan.outage;
    trace.write('world', `--- outage: ${kind} ---`);
    const outage = new Outage(this.#plan.outage, {
      ...scene,
      random: admin.random.fork('outage'),
      startGateway: (host) => {
        const gateway = gatewayAt(host);
        gateway.run().catch((error: unknown) => loop.surprised(error));
        return gateway;
      },
    });
    await loop.done(outage.run(), lengthMs + 3 * ANSWER_WITHIN_MS, 'gateways that follow the catalog again');
    this.#count(`outage: ${kind}`, 1);
  }

  #program(host: string, principal: NamedPrincipal): ProgramDeps {
    const random = this.#deps.random.fork(host);
    const clock = this.#clock;
    const client = new SextonClient({
      endpoints: this.#cluster.endpoints,
      requestTimeoutMs: 4_000,
      perTryTimeoutMs: 1_000,
      clock,
      random,
      newRequestId: () => uuid(random),
      transport: this.#cluster.transport(host, principal),
    });
    const logger = this.#deps.trace.logger(host);
    return {
      host,
      plan: this.#plan,
      client,
      parseable: this.#parseable,
      oracle: this.#oracle,
      eventOracle: this.#eventOracle,
      clock,
      random,
      logger,
    };
  }

  #count(what: string, count: number): void {
    const name = `gateway: ${what}`;
    this.#counts[name] = (this.#counts[name] ?? 0) + count;
  }

  #result(): RunResult {
    const { loop, trace, scheduler } = this.#deps;
    const { machines, committed, ledger, nemesis } = this.#cluster;
    return {
      violation: loop.violation,
      machines: machines.map((machine) => machine.describe()),
      trace: trace.lines,
      events: scheduler.executed,
      virtualMs: scheduler.nowMs,
      committed: committed.all.length,
      calls: 0,
      purged: ledger.incarnations.filter(({ state }) => state === 'PURGED').length,
      undecided: 0,
      faults: { ...this.#counts, ...nemesis.counts },
    };
  }
}
