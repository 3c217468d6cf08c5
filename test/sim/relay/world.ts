/**
 * Three members, holders of each kind at each member, and one story in which their frames are held or late. Consecutive seeds take the
 * stories in turn. There are no streams: the oracle reads the reports on which the leader would let a purge begin.
 */
import type { Principal } from '../../../src/service/access/roles.js';
import { wireDuration } from '../../../src/rpc/plain-values.js';
import { hostOf } from '../cast.js';
import { SimulatedClientTransport } from '../client-transport.js';
import { CommittedLog } from '../committed-log.js';
import { healthyDisk, SimulatedDisk } from '../disk.js';
import { dispatch } from '../dispatch.js';
import { Machine } from '../machine.js';
import { Network } from '../network.js';
import { nodeSettingsOf, PURGE_OPTIONS } from '../node-settings.js';
import { healthyBucket, SimulatedBucket } from '../object-store.js';
import { planOf } from '../plan.js';
import { Prng } from '../prng.js';
import { QuietOracle } from '../quiet-oracle.js';
import { RunLoop } from '../run-loop.js';
import { Scheduler } from '../scheduler.js';
import { MachineClock } from '../simulated-clock.js';
import { Trace } from '../trace.js';
import { Turns } from '../turns.js';
import type { Violation } from '../violation.js';
import type { RunOptions, RunResult } from '../world.js';
import { WrongClock } from '../wrong-clock.js';
import { Holder, type HolderPlan } from './holder.js';
import { RelayOracle } from './oracle.js';
import { STORIES } from './stories.js';

const MEMBERS = [1, 2, 3];
const WITHIN_MS = 30_000;
/** Longer than a world. */
const NEVER_MS = 100_000;

const OWNER: Principal = {
  name: 'owner',
  role: 'ingest',
  streams: { tenants: ['acme'], namePrefixes: ['web'] },
};
/** Another principal, and the owner with wider limits than its sessions have. */
const INTRUDERS: readonly Principal[] = [
  { ...OWNER, name: 'other' },
  { ...OWNER, streams: { tenants: ['acme', 'globex'], namePrefixes: ['web'] } },
];

export class RelayWorld {
  readonly #turns = new Turns();
  readonly scheduler = new Scheduler(() => this.#turns.next());
  readonly oracle: RelayOracle = new RelayOracle(this);
  readonly holders: Holder[] = [];
  readonly random: Prng;
  readonly trace: Trace;
  readonly loop: RunLoop;
  readonly network: Network;
  readonly machines: readonly Machine[];
  /** The share of the batches and their answers that are late or lost. */
  relayFaultShare = 0;
  lastRelayFaultMs = -Infinity;
  readonly #seed: number;
  readonly #quiet: QuietOracle;
  readonly #counts: Record<string, number> = {};

  constructor(seed: number, options: RunOptions) {
    const { scheduler } = this;
    const random = new Prng(seed).fork('relay');
    this.#seed = seed;
    this.random = random;
    this.trace = new Trace(scheduler, options.trace);
    this.loop = new RunLoop(scheduler, this.trace, () => this.oracle.look());
    const faults = { latencyMs: random.pick([0.5, 2]), loss: 0, duplication: 0, reordering: 0 };
    this.network = new Network({ scheduler, random: random.fork('network'), faults });
    const bucket = new SimulatedBucket({ scheduler, random: random.fork('bucket'), faults: healthyBucket() });
    const { network, loop } = this;
    this.#quiet = new QuietOracle({ scheduler, network, bucket, loop }, () => this.machines);
    const violated = (violation: Violation): void => this.loop.violated(violation);
    const observed = { machines: [], committed: new CommittedLog(), bucket, hasParseable: false };
    const plan = { ...planOf(seed, false), tickMs: 100, electionTicks: 10 };
    this.machines = MEMBERS.map(
      (member) =>
        new Machine({
          member,
          settings: nodeSettingsOf(plan, member, MEMBERS),
          purge: PURGE_OPTIONS,
          sweepAfterMs: undefined,
          scheduler,
          network: this.network,
          machineAt: (host) => this.#machineAt(host),
          relayFaults: { delayMs: () => this.#relayDelayMs() },
          disk: new SimulatedDisk({
            scheduler,
            random: random.fork(`disk ${member}`),
            faults: healthyDisk(),
          }),
          bucket,
          clock: new MachineClock(scheduler),
          random: random.fork(`node ${member}`),
          trace: this.trace,
          checks: dispatch([], observed, violated),
          spoke: () => undefined,
          died: () => undefined,
          violated,
        }),
    );
  }

  /** The member that serves sessions in the highest term. A deposed leader learns that term a moment before its services stop. */
  get leader(): Machine | undefined {
    const term = Math.max(...this.machines.map(({ core }) => core?.term ?? 0));
    return this.machines.find(
      ({ core, node }) =>
        core?.term === term && core.role === 'leader' && node?.sessions.asLeader() !== undefined,
    );
  }

  wait(minMs: number, maxMs: number): Promise<void> {
    return this.loop.advance(this.random.between(minMs, maxMs));
  }

  /** Its clients still reach it. */
  cutOff({ host }: Machine): void {
    this.trace.write(host, 'is cut off');
    for (const other of this.machines.filter((each) => each.host !== host)) {
      this.network.cut(host, other.host);
      this.network.cut(other.host, host);
    }
  }

  addPlainHolder(member: Machine): Promise<HolderPlan> {
    return this.#hold(member, { kind: 'plain', everyMs: 500, patienceMs: NEVER_MS });
  }

  count(what: string): void {
    this.#counts[what] = (this.#counts[what] ?? 0) + 1;
  }

  async run(): Promise<RunResult> {
    const giveBack = this.#turns.take();
    await this.#play().finally(giveBack);
    return {
      violation: this.loop.violation,
      machines: this.machines.map((machine) => machine.describe()),
      trace: this.trace.lines,
      events: this.scheduler.executed,
      virtualMs: this.scheduler.nowMs,
      committed: this.leader?.core?.commitIndex ?? 0,
      calls: 0,
      purged: 0,
      undecided: 0,
      faults: this.#counts,
    };
  }

  async #play(): Promise<void> {
    const stories = Object.entries(STORIES);
    const [title, story] = stories[(this.#seed - 1) % stories.length]!;
    this.count(`story: ${title}`);
    for (const machine of this.machines) machine.start();
    await this.#untilLed();
    await this.loop.done(this.#addHolders(), WITHIN_MS, 'the sessions');
    await this.wait(500, 1_500);
    await this.#untilLed();
    if (this.loop.violation !== undefined) return;
    const { scheduler, trace, machines } = this;
    const wrongClock = new WrongClock({
      scheduler,
      trace,
      machines,
      random: this.random.fork('wrong clock'),
    });
    if (planOf(this.#seed, false).wrongClock) wrongClock.start();
    await story(this, this.leader!);
    // Two clocks that differ leave a cluster without a time.
    wrongClock.end({ mayStay: machines.every(({ isUp }) => isUp) });
    this.#counts['wrong clock'] = wrongClock.changes;
    await this.#untilLed();
    await this.wait(2_000, 2_500);
    await this.#quiet.demandAlarmsEnd();
  }

  #untilLed(): Promise<void> {
    return this.loop.until(() => this.leader !== undefined, WITHIN_MS, 'a leader');
  }

  async #addHolders(): Promise<void> {
    const { machines, random } = this;
    await this.#hold(random.pick(machines), { kind: 'objecting', everyMs: 20_000, patienceMs: 2_000 });
    for (const member of machines) {
      await this.#hold(member, {
        kind: 'taking up',
        everyMs: 500,
        patienceMs: random.pick([400, 1_000, 2_000]),
      });
      const plain = await this.addPlainHolder(member);
      const transport = this.#transport(random.pick(INTRUDERS));
      this.holders.push(new Holder(this, member, { ...plain, kind: 'intruding', everyMs: 2_000, transport }));
    }
  }

  async #hold(
    member: Machine,
    pace: Pick<HolderPlan, 'kind' | 'everyMs' | 'patienceMs'>,
  ): Promise<HolderPlan> {
    const transport = this.#transport(OWNER);
    // Each session has another TTL, by which the oracle recognises its answers.
    const ttlMs = NEVER_MS + 1_000 * this.holders.length;
    const { session } = await transport.unary(
      `${this.leader!.host}:7401`,
      'OpenSession',
      { nodeId: pace.kind, ttl: wireDuration(ttlMs) },
      { timeoutMs: WITHIN_MS, signal: new AbortController().signal },
    );
    const plan = { ...pace, sessionId: session!.openedRevision, ttlMs, transport };
    this.holders.push(new Holder(this, member, plan));
    return plan;
  }

  #transport(principal: Principal): SimulatedClientTransport {
    const { scheduler, network } = this;
    const listenerAt = (endpoint: string) => this.#machineAt(hostOf(endpoint))?.listener;
    return new SimulatedClientTransport({
      host: 'holders',
      scheduler,
      network,
      listenerAt,
      hostOf,
      principal,
    });
  }

  #machineAt(host: string): Machine | undefined {
    return this.machines.find((each) => each.host === host);
  }

  #relayDelayMs(): number {
    if (!this.random.chance(this.relayFaultShare)) return 0;
    this.lastRelayFaultMs = this.scheduler.nowMs;
    const isLost = this.random.chance(0.2);
    this.count(isLost ? 'batch or answer: lost' : 'batch or answer: late');
    return isLost ? Infinity : this.random.between(100, 7_000);
  }
}
