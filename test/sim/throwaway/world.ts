/**
 * A throwaway world (P16): deletes through a gateway race with holds, adoptions and changes of the policy, while leaders and gateways
 * die. In most worlds, the catalog then goes back in time.
 *
 * No passed delete erases a stream that the catalog has, or had before it went back. A hold or an adoption that loses the race with a
 * delete may commit, but must not succeed.
 */
import type { Stream } from '../../../src/client/index.js';
import { SextonError } from '../../../src/shared/errors.js';
import { prefixOf } from '../parseable/layout.js';
import { Prng } from '../prng.js';
import { BackupShelf } from '../recovery/backup-shelf.js';
import { restoreMembers } from '../recovery/incidents.js';
import { Stage } from '../scenes/stage.js';
import type { RunOptions, RunResult } from '../world.js';
import { Gateway } from './gateway.js';
import { BROKEN_WRITE_MS, ERASE_MS_MAX, SlowParseable } from './parseable.js';

const PREFIX = 'test-';
const SPARED = 'P16: no passed delete erases a protected stream';
const HONEST = 'P16: a hold or an adoption succeeds only for a stream that is whole';
const PASSED = 'a healthy cluster passes the delete of a throwaway stream';
const NOTICED = 'P10: a recovery names the lost removal of a throwaway prefix';
/** A leader has saved a backup, or has checked the backup location, after this time. */
const SETTLED_WITHIN_MS = 30_000;

export class ThrowawayWorld {
  readonly #stage: Stage;
  readonly #shelf = new BackupShelf(5);
  readonly #parseable: SlowParseable;
  readonly #counts: Record<string, number> = {};
  /** Why each name must not be erased. A rollback takes nothing away. */
  readonly #protected = new Map<string, string>();
  readonly #erased = new Set<string>();
  #gateway!: Gateway;
  #serial = 0;

  constructor(seed: number, options: RunOptions) {
    const members = new Prng(seed).fork('throwaway plan').pick([1, 3]);
    const stage = new Stage(seed, {
      ...options,
      members,
      backupPlace: (clock) => this.#shelf.placeFor(clock),
    });
    this.#stage = stage;
    this.#parseable = new SlowParseable(stage);
    this.#parseable.onErasing = (name) => {
      this.#erased.add(name);
      stage.demand(
        !this.#protected.has(name),
        SPARED,
        `${name} is erased, although ${this.#protected.get(name)}`,
      );
    };
  }

  run(): Promise<RunResult> {
    return this.#stage.play(() => this.#story(), this.#counts);
  }

  async #story(): Promise<void> {
    const stage = this.#stage;
    const { random } = stage;
    stage.quiet.isStopExpected = true;
    await this.#setPrefixes([PREFIX]);
    await this.#startGateway();
    await this.#deleteInPeace();
    for (let left = random.between(2, 5); left > 0; left--) {
      await stage.until(() => this.#gateway.isReady, 'the gateway');
      await (random.chance(0.7) ? this.#race() : this.#deleteProtected());
    }
    if (random.chance(0.6)) await this.#goBack();
  }

  async #deleteInPeace(): Promise<void> {
    const name = this.#newStream();
    await this.#stage.wait(SETTLED_WITHIN_MS);
    await this.#deleteAndWait(name);
    this.#stage.demand(this.#erased.has(name), PASSED, `${name} is still there`);
  }

  async #race(): Promise<void> {
    const stage = this.#stage;
    const { random, client } = stage;
    const name = this.#newStream();
    const sent = new Promise<void>((resolve) => (this.#parseable.onSent = () => resolve()));
    const deleted = this.#deleteAndWait(name);
    await (random.chance(0.7) ? Promise.race([sent, deleted]) : stage.wait(random.between(0, 40)));
    const isRemoved = random.chance(0.25);
    if (isRemoved) await this.#setPrefixes([]);
    const fault = random.pick(['none', 'none', 'leader dies', 'gateway dies'] as const);
    this.#count(`fault: ${fault}`);
    if (fault === 'gateway dies') this.#gateway.die();
    const faulted =
      fault === 'leader dies' && stage.wait(random.between(0, 3_000)).then(() => stage.restartLeader());
    if (isRemoved || random.chance(0.3))
      await this.#protect(
        name,
        'adopted',
        async () => (await client.adoptStream({ name, as: 'ACTIVE', execute: true })).stream,
      );
    await this.#protect(name, 'held', () => client.guards.hold({ name, reason: 'case-1' }));
    await deleted;
    await faulted;
    if (isRemoved) await this.#setPrefixes([PREFIX]);
    if (fault === 'gateway dies') await this.#startGateway();
  }

  async #deleteProtected(): Promise<void> {
    const { random, client } = this.#stage;
    const how = random.pick(['held', 'owned under another name', 'paused', 'not matched'] as const);
    const name = this.#newStream(how === 'not matched' ? 'web-' : PREFIX);
    this.#count(how);
    await this.#stage.wait(1_000);
    if (how === 'held') await this.#patiently(() => client.guards.hold({ name, reason: 'case-1' }));
    if (how === 'owned under another name')
      await client.adoptStream({
        name: `evidence-${name}`,
        prefix: prefixOf(name),
        as: 'ACTIVE',
        execute: true,
      });
    if (how === 'paused') await client.pausePurges('cluster', { reason: 'incident' });
    this.#protected.set(name, `it is ${how}`);
    await this.#deleteAndWait(name);
    if (how === 'paused') await client.resumePurges('cluster');
  }

  /** The catalog loses a hold with its stream, and perhaps the removal of the prefix. Deletes arrive at every stage of the recovery. */
  async #goBack(): Promise<void> {
    const stage = this.#stage;
    const { random } = stage;
    await stage.wait(SETTLED_WITHIN_MS);
    const backup = [...this.#shelf.backups.values()].at(-1)!;
    const disks = stage.copyDisks();
    const name = this.#newStream();
    await stage.wait(1_000);
    await this.#patiently(() => stage.client.guards.hold({ name, reason: 'case-1' }));
    this.#protected.set(name, 'it was held before the catalog went back');
    const isRemoved = random.chance(0.5);
    if (isRemoved) await this.#setPrefixes([]);

    for (const each of stage.members) each.crash('power');
    const incident = random.pick(['rollback', 'restore'] as const);
    this.#count(incident);
    stage.note(incident);
    const early = this.#deleteAndWait(name);
    await stage.wait(1_000);
    if (incident === 'restore') await restoreMembers(stage, backup, 'restored');
    else stage.startCopiesOf(disks);
    await stage.leader();
    await stage.wait(SETTLED_WITHIN_MS);
    await early;
    this.#gateway.die();

    const admin = stage.clientAt('admin');
    await admin.resumePurges('cluster');
    await this.#startGateway();
    await this.#deleteAndWait(name);
    if (!isRemoved) return;
    const { objections } = await admin.finishRecovery({ validateOnly: true });
    const isNamed = objections.some(({ command }) => command.endsWith('--throwaway-prefix off'));
    stage.demand(isNamed, NOTICED, JSON.stringify(objections));
  }

  async #protect(name: string, how: string, call: () => Promise<Stream>): Promise<void> {
    const stream = await call().catch((error: unknown) => {
      if (!(error instanceof SextonError)) throw error;
      this.#count(`not ${how}: ${error.reason}`);
    });
    if (stream === undefined) return;
    this.#count(`${how} in a race`);
    const createdMs = this.#parseable.createdMs(name) ?? Infinity;
    this.#stage.demand(
      createdMs <= stream.createTimeMs!,
      HONEST,
      `${name} is ${how}, but a delete has erased it`,
    );
    this.#protected.set(name, `it is ${how}`);
  }

  /** The session of a dead gateway may outlast a call. */
  #patiently(call: () => Promise<unknown>): Promise<void> {
    return this.#stage.until(async () => (await call(), true), 'a protection');
  }

  async #deleteAndWait(name: string): Promise<void> {
    await this.#gateway.delete(name);
    await this.#stage.wait(BROKEN_WRITE_MS + ERASE_MS_MAX);
  }

  #setPrefixes(throwawayPrefixes: readonly string[]): Promise<unknown> {
    return this.#stage.client.guards.setPolicy({ throwawayPrefixes });
  }

  async #startGateway(): Promise<void> {
    this.#gateway = new Gateway(this.#stage, this.#parseable, `gateway-${++this.#serial}`);
    await this.#stage.until(() => this.#gateway.isReady, 'a new gateway');
  }

  #newStream(prefix = PREFIX): string {
    const name = `${prefix}${++this.#serial}`;
    this.#parseable.create(name);
    return name;
  }

  #count(what: string): void {
    const name = `throwaway: ${what}`;
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
  }
}
