/** One cluster of a guarded world: three machines, their nemesis, and the oracle's view of their log. A restore begins another one. */
import type { Principal } from '../../../src/service/access/roles.js';
import { SextonClient } from '../../../src/client/sexton-client.js';
import { hostOf } from '../cast.js';
import { SimulatedClientTransport } from '../client-transport.js';
import { CommitWatch } from '../commit-watch.js';
import { CommittedLog } from '../committed-log.js';
import { healthyDisk, SimulatedDisk } from '../disk.js';
import { dispatch } from '../dispatch.js';
import { catalogIntegrity } from '../invariants/catalog-integrity.js';
import { durability } from '../invariants/durability.js';
import { quorumBeforeDelete } from '../invariants/quorum-before-delete.js';
import { stateMachineSafety } from '../invariants/state-machine-safety.js';
import { Machine } from '../machine.js';
import { Nemesis } from '../nemesis.js';
import type { Network, NetworkFaults } from '../network.js';
import { nodeSettingsOf, PURGE_OPTIONS } from '../node-settings.js';
import type { SimulatedBucket } from '../object-store.js';
import type { Checks, Invariant } from '../observer.js';
import { Operator } from '../operator.js';
import type { Prng } from '../prng.js';
import { ProcessScope } from '../process-scope.js';
import { restoreDisk, stateAfterRestore, type RestoredState } from '../restore.js';
import type { RunLoop } from '../run-loop.js';
import type { Scheduler } from '../scheduler.js';
import { MachineClock, SimulatedClock } from '../simulated-clock.js';
import type { Trace } from '../trace.js';
import type { SimulatedBackups } from './backups.js';
import { Ledger } from './ledger.js';
import { rightToDestroy } from './oracle.js';
import type { GuardedPlan } from './plan.js';

export interface ClusterDeps {
  readonly plan: GuardedPlan;
  readonly scheduler: Scheduler;
  readonly random: Prng;
  readonly trace: Trace;
  readonly loop: RunLoop;
  readonly network: Network;
  readonly networkFaults: NetworkFaults;
  readonly bucket: SimulatedBucket;
  /** Undefined: leaders make no backups. */
  readonly backups: SimulatedBackups | undefined;
}

/** What a restore makes of a backup, with the oracle's account. */
export interface Backup extends RestoredState {
  readonly log: CommittedLog;
  readonly ledger: Ledger;
}

const FIRST_ID = 'simulated';
const RESTORED_ID = 'restored';

export class GuardedCluster {
  readonly machines: Machine[] = [];
  readonly committed: CommittedLog;
  readonly ledger: Ledger;
  readonly watch: CommitWatch;
  readonly nemesis: Nemesis;
  readonly #deps: ClusterDeps;
  readonly #operator: Operator;
  readonly #backup: Backup | undefined;

  constructor(deps: ClusterDeps, backup?: Backup) {
    const { scheduler, trace, loop, bucket, random } = deps;
    const { machines } = this;
    this.#deps = deps;
    this.#backup = backup;
    this.committed = backup?.log ?? new CommittedLog();
    this.ledger = backup?.ledger ?? new Ledger();
    const { committed } = this;
    const elections: Invariant = {
      name: 'elections',
      source: '',
      watch: () => ({ role: (machine, role) => role === 'leader' && this.nemesis.elected(machine) }),
    };
    const oracle = rightToDestroy(this.ledger, () => scheduler.nowMs);
    const invariants = [
      oracle,
      catalogIntegrity,
      durability,
      stateMachineSafety,
      quorumBeforeDelete,
      elections,
    ];
    const observed = { machines, committed, bucket, hasParseable: false };
    const checks = dispatch(invariants, observed, (violation) => loop.violated(violation));
    this.watch = new CommitWatch({ committed, scheduler, trace, checks });
    const members = backup === undefined ? [1, 2, 3] : [4, 5, 6];
    for (const member of members) machines.push(this.#machine(member, members, this.watch.checks));
    const clock = new SimulatedClock(scheduler, new ProcessScope('operator'));
    const client = new SextonClient({
      endpoints: this.endpoints,
      clock,
      random,
      transport: this.transport('operator'),
    });
    this.#operator = new Operator({
      machines,
      initialVoters: machines,
      committedVoters: () => machines,
      client,
      clock,
      trace,
    });
    this.nemesis = new Nemesis({
      ...deps,
      random: random.fork('nemesis'),
      machines,
      hosts: machines.map(({ host }) => host),
      operator: this.#operator,
      hurry: () => undefined,
    });
  }

  get endpoints(): readonly string[] {
    return this.machines.map(({ host }) => `${host}:7401`);
  }

  transport(host: string, principal?: Principal): SimulatedClientTransport {
    return new SimulatedClientTransport({
      ...this.#deps,
      host,
      listenerAt: (endpoint) => this.machines.find((each) => each.host === hostOf(endpoint))?.listener,
      hostOf,
      ...(principal === undefined ? {} : { principal }),
    });
  }

  async start(): Promise<void> {
    const backup = this.#backup;
    await this.#deps.backups?.inherit(backup === undefined ? FIRST_ID : RESTORED_ID);
    if (backup !== undefined) await Promise.all(this.machines.map((machine) => restoreDisk(machine, backup)));
    for (const machine of this.machines) machine.start();
  }

  /** The catalog as it is committed now, changed by the production code of a restore. */
  backUp(): Backup {
    const { committed, ledger } = this;
    const { index, records } = stateAfterRestore(committed, committed.entries(), committed.lastIndex);
    const writes = records.map(([key, value]) => ({ key, value }));
    return { index, records, log: CommittedLog.beginningAfter(index, writes), ledger: ledger.restored() };
  }

  /** All machines die and never return. Their requests to the store may still arrive. */
  lose(): void {
    for (const machine of this.machines) {
      this.#operator.lose(machine, 'disaster');
      machine.crash('power');
    }
  }

  #machine(member: number, members: readonly number[], checks: Required<Checks>): Machine {
    const { plan, scheduler, loop, backups } = this.#deps;
    const random = this.#deps.random.fork(`node-${member}`);
    const isRestored = this.#backup !== undefined;
    return new Machine({
      ...this.#deps,
      member,
      settings: { ...nodeSettingsOf(plan, member, members), clusterId: isRestored ? RESTORED_ID : FIRST_ID },
      purge: PURGE_OPTIONS,
      sweepAfterMs: plan.sweepAfterMs,
      takeOverBucketFrom: isRestored ? FIRST_ID : undefined,
      whileLeading: backups && ((node, signal) => backups.run(node, this.committed, signal)),
      machineAt: (at) => this.machines.find(({ host }) => host === at),
      disk: new SimulatedDisk({
        scheduler,
        random: random.fork('disk'),
        faults: { ...healthyDisk(), syncMs: plan.diskSyncMs },
      }),
      clock: new MachineClock(scheduler),
      random,
      checks,
      spoke: (machine, item) => this.nemesis.sent(machine, item),
      died: () => undefined,
      violated: (violation) => loop.violated(violation),
    });
  }
}
