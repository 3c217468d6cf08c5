/** The cluster of docs/operating/by-hand.md, and what its operator knows about it. */
import assert from 'node:assert/strict';
import type { Stream } from '../../../src/client/index.js';
import { assertDefined } from '../../../src/shared/assert.js';
import type { Bucket } from '../../support/s3-endpoint/bucket.js';
import { eventually } from './eventually.js';
import type { Machine } from './machine.js';
import { adapt, blocks, byHand, lines, section } from './page.js';
import type { Site, Version } from './site.js';

export interface Member {
  id: number;
  machine: Machine;
}
export type Three = [Member, Member, Member];

export const EXAMPLE_HOSTS = 'sexton-1 sexton-2 sexton-3';
export const EXAMPLE_ENDPOINTS = 'sexton-1:7401,sexton-2:7401,sexton-3:7401';
export const EXAMPLE_MEMBERS = '1=sexton-1:7401,2=sexton-2:7401,3=sexton-3:7401';

const guide = (title: string): string => section('docs/operating/deploy.md', title);
const PROGRAM = lines(blocks(byHand('Install the program'), 'install').install, 'build', 'link');
const BUCKETS = blocks(guide('2. Create the buckets'), 'create');
const SECRETS = blocks(byHand('Create certificates and tokens'), 'create', 'distribute');
const NODE = blocks(byHand('Start the members'), 'start');
const POLICY = blocks(byHand('Set a policy'), 'set');
const BACKUPS = blocks(guide('5. Check the backups'), 'check');

/** As `SEXTON_MEMBERS` takes them. */
export function listed(...members: readonly Member[]): string {
  return members.map(({ id, machine }) => `${id}=${machine.host}:7401`).join(',');
}

export class Cluster {
  readonly site: Site;
  /** "Your machine" in the manual. */
  readonly desk: Machine;
  readonly members: Three;
  version: Version;
  /** Where the writers upload. */
  bucketName = 'logs';

  private constructor(site: Site, desk: Machine, members: Three, version: Version) {
    this.site = site;
    this.desk = desk;
    this.members = members;
    this.version = version;
  }

  /** Follows "Set up", and the steps of the production guide to which it refers. */
  static async deploy(site: Site, version: Version): Promise<Cluster> {
    const boot = async (id: number): Promise<Member> => ({ id, machine: await site.boot(site.newHost()) });
    const desk = await site.boot('desk');
    const cluster = new Cluster(site, desk, [await boot(1), await boot(2), await boot(3)], version);
    for (const machine of [desk, ...cluster.machines]) await cluster.#install(machine);
    await desk.run(adapt(BUCKETS.create, site.storeReplacements));
    await desk.run(SECRETS.create);
    await desk.run(SECRETS.distribute);
    for (const { id, machine } of cluster.members)
      await machine.run(adapt(NODE.start, { ...site.storeReplacements, 'MEMBER_ID=1': `MEMBER_ID=${id}` }));
    cluster.updateEndpoints();
    await cluster.ready(...cluster.machines);
    // A person types more slowly than a new leader probes the bucket and saves a backup.
    await eventually(() => desk.run(POLICY.set));
    await eventually(() => desk.run(BACKUPS.check));
    return cluster;
  }

  get machines(): Machine[] {
    return this.members.map(({ machine }) => machine);
  }

  get bucket(): Bucket {
    return assertDefined(this.site.store.buckets.get(this.bucketName), this.bucketName);
  }

  get endpoints(): string {
    return this.machines.map(({ host }) => `${host}:7401`).join(',');
  }

  setting(name: string): string {
    const value = new RegExp(`^${name}=(.*)$`, 'm').exec(this.#settings())?.[1];
    assert(value !== undefined, `${name} is not set`);
    return value;
  }

  updateEndpoints(): void {
    const exports = `${BUCKETS.create}\n${POLICY.set}`.replaceAll(/^(?!export ).*/gm, '');
    this.desk.profile = adapt(exports, {
      ...this.site.storeReplacements,
      [EXAMPLE_ENDPOINTS]: this.endpoints,
    });
  }

  async activeStreams(): Promise<Stream[]> {
    const output = await this.desk.run('sexton stream list --state active -o json');
    return (output.match(/^.+$/gm) ?? []).map((line) => JSON.parse(line) as Stream);
  }

  async ready(...machines: readonly Machine[]): Promise<void> {
    for (const { host } of machines)
      await eventually(() =>
        this.desk.run(`curl -sS --fail-with-body --cacert certificates/ca.crt https://${host}:7411/readyz`),
      );
  }

  /** Stands in for the build in "Install the program", which needs a registry. */
  async replaceProgram(machine: Machine): Promise<void> {
    await machine.run(`ln -sfn '${this.site.programs[this.version]}' /opt/sexton`);
  }

  /** Follows "Add a machine". */
  async addMachine(): Promise<Machine> {
    const machine = await this.site.boot(this.site.newHost());
    await this.#install(machine);
    await this.certify(machine);
    await machine.run(
      adapt(NODE.start, { ' --now': '' }).replace(/(?<=<<END\n)[^]*(?=^END$)/m, this.#settings()),
    );
    return machine;
  }

  async certify({ host }: Machine): Promise<void> {
    const withoutTokens = SECRETS.create.replaceAll(/\nsexton token .*/g, '');
    await this.desk.run(adapt(`${withoutTokens}\n${SECRETS.distribute}`, { [EXAMPLE_HOSTS]: host }));
  }

  async #install(machine: Machine): Promise<void> {
    await this.replaceProgram(machine);
    await machine.run(PROGRAM.link);
  }

  #settings(): string {
    return this.members[0].machine.read('/etc/sexton/sexton.env');
  }
}
