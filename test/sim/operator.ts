/**
 * Simulates the people who operate the cluster. They replace machines with lost disks, add and remove members, transfer
 * leadership and pause purges. They use only functions of the product, make one change at a time, and repeat refused requests.
 */
import type { SextonClient } from '../../src/client/sexton-client.js';
import { delay, type Clock } from '../../src/shared/clock.js';
import { SextonError } from '../../src/shared/errors.js';
import type { Machine } from './machine.js';
import type { Prng } from './prng.js';
import type { Trace } from './trace.js';

export interface OperatorDeps {
  readonly machines: readonly Machine[];
  readonly initialVoters: readonly Machine[];
  /** The voters of the last committed configuration. */
  readonly committedVoters: () => readonly Machine[];
  readonly client: SextonClient;
  readonly clock: Clock;
  readonly trace: Trace;
}

const CALL = { signal: new AbortController().signal, deadlineMs: 5_000 } as const;
/** Number of tries for one step of a membership change, and the wait between two tries. */
const TRIES = 40;
const AGAIN_MS = 300;

export class Operator {
  readonly #deps: OperatorDeps;
  /** Machines that should run: members and future members. */
  readonly #wanted: Set<Machine>;
  /** Machines whose member id was used. No other disk may use the id again (S6). */
  readonly #used: Set<Machine>;
  /** Machines with a damaged or lost disk. They never return as the same member. */
  readonly #lost = new Set<Machine>();
  /** Machines with a flipped bit. The next start may show that the disk is damaged. */
  readonly #suspects = new Set<Machine>();
  #changing = false;
  #stopped = false;
  changes = 0;

  constructor(deps: OperatorDeps) {
    this.#deps = deps;
    this.#wanted = new Set(deps.initialVoters);
    this.#used = new Set(deps.initialVoters);
  }

  get voters(): readonly Machine[] {
    return this.#deps.committedVoters();
  }

  get lostVoters(): readonly Machine[] {
    return this.voters.filter((machine) => this.isLost(machine));
  }

  /** Voters with a lost disk, or with one that may be damaged. */
  get doubtfulVoters(): readonly Machine[] {
    return this.voters.filter((machine) => this.#lost.has(machine) || this.#suspects.has(machine));
  }

  /** True while a change is in progress. It may still take effect and add a voter. */
  get isChanging(): boolean {
    return this.#changing;
  }

  isWanted(machine: Machine): boolean {
    return this.#wanted.has(machine);
  }

  isVoter(machine: Machine): boolean {
    return this.voters.includes(machine);
  }

  isLost(machine: Machine): boolean {
    const kind = machine.ending?.kind;
    // A flipped bit may appear as an inconsistent directory, which another start would not repair.
    if (kind !== undefined && this.#suspects.has(machine) && kind !== 'STORAGE_WRITE_FAILED')
      this.#lost.add(machine);
    if (kind === 'MEMBER_REMOVED') this.#wanted.delete(machine);
    return this.#lost.has(machine);
  }

  /** True if a majority of good disks remains after the loss of this one. */
  mayLose(machine: Machine): boolean {
    if (this.#changing || !this.isVoter(machine)) return false;
    const doubtful = this.doubtfulVoters;
    return !doubtful.includes(machine) && 2 * (doubtful.length + 1) < this.voters.length;
  }

  suspect(machine: Machine): void {
    this.#suspects.add(machine);
  }

  lose(machine: Machine, why: string): void {
    this.#deps.trace.write('operator', `${machine.host} is lost: ${why}`);
    this.#lost.add(machine);
  }

  start(): void {
    this.#stopped = false;
  }

  /** Starts no more changes. A change in progress is left as it is. */
  stop(): void {
    this.#stopped = true;
  }

  async transfer(random: Prng): Promise<void> {
    const leader = this.#leader();
    if (leader?.node === undefined) return;
    const target = random.chance(0.5) ? undefined : random.pick(this.voters).member;
    await this.#tolerate(
      `transfer to ${target ?? 'anyone'}`,
      leader.node.cluster.transferLeadership(target, CALL),
    );
  }

  async pausePurges(random: Prng): Promise<void> {
    const { client } = this.#deps;
    const paused = random.chance(0.5);
    await this.#tolerate(
      paused ? 'pause all purges' : 'resume all purges',
      paused ? client.pausePurges('cluster') : client.resumePurges('cluster'),
    );
  }

  async resumePurges(): Promise<void> {
    await this.#deps.client.resumePurges('cluster');
  }

  /** Adds a new machine, as the message of a lost disk says, and removes an old one. Lost machines are removed first. */
  async changeMembership(random: Prng): Promise<void> {
    if (this.#changing) return;
    this.#changing = true;
    try {
      const next = this.#deps.machines.find((machine) => !this.#used.has(machine));
      if (next !== undefined && !(await this.#bringIn(next))) return;
      const lost = this.lostVoters;
      if (next === undefined && lost.length === 0 && this.voters.length <= 3) return;
      await this.#takeOutOne(random);
    } finally {
      this.#changing = false;
    }
  }

  /** Removes a voter through a leader that was just elected and may not have committed anything in its term. */
  async takeOutAtOnce(random: Prng): Promise<void> {
    if (this.#changing || this.voters.length <= 3) return;
    this.#changing = true;
    try {
      await this.#takeOutOne(random);
    } finally {
      this.#changing = false;
    }
  }

  async #bringIn(machine: Machine): Promise<boolean> {
    const { member, host } = machine;
    this.#used.add(machine);
    this.#wanted.add(machine);
    machine.start();
    const address = `${host}:7401`;
    const added = await this.#insist(`add ${member}`, (leader) =>
      leader.cluster.addMember({ id: member, address, directoryId: undefined }, CALL),
    );
    return (
      added &&
      (await this.#insist(`promote ${member}`, (leader) => leader.cluster.promoteMember(member, CALL)))
    );
  }

  /** A lost voter if there is one. A good one only if a majority of good disks remains: nobody could repair the cluster otherwise. */
  async #takeOutOne(random: Prng): Promise<void> {
    const lost = this.lostVoters;
    if (lost.length === 0 && 2 * this.doubtfulVoters.length >= this.voters.length - 1) return;
    await this.#takeOut(random.pick(lost.length > 0 ? lost : this.voters));
  }

  async #takeOut(machine: Machine): Promise<void> {
    const removed = await this.#insist(`remove ${machine.member}`, (leader) =>
      leader.cluster.removeMember(machine.member, CALL),
    );
    // It keeps running. It must notice its removal by itself, and must not disturb the others.
    if (removed) this.#wanted.delete(machine);
  }

  async #insist(
    what: string,
    action: (leader: NonNullable<Machine['node']>) => Promise<unknown>,
  ): Promise<boolean> {
    const { clock } = this.#deps;
    for (let tries = 0; tries < TRIES && !this.#stopped; tries++) {
      const leader = this.#leader()?.node;
      // A leader that has died never answers, so the operator gives up after a while.
      const answered =
        leader !== undefined &&
        (await Promise.race([
          this.#tolerate(what, action(leader)),
          delay(clock, 2 * CALL.deadlineMs).then(() => false),
        ]));
      if (answered) {
        this.changes += 1;
        return true;
      }
      await delay(clock, AGAIN_MS);
    }
    return false;
  }

  #leader(): Machine | undefined {
    return this.#deps.machines.find((machine) => machine.status?.role === 'leader' && !machine.isPaused);
  }

  async #tolerate(what: string, action: Promise<unknown>): Promise<boolean> {
    const { trace } = this.#deps;
    try {
      await action;
      trace.write('operator', `${what}: done`);
      return true;
    } catch (error) {
      if (!(error instanceof SextonError)) throw error;
      trace.write('operator', () => `${what}: ${error.reason} ${error.rawMessage}`);
      return false;
    }
  }
}
