/**
 * Three members that compare their buckets, and one story in which some restart on a copy. Streams are deleted throughout. At the end
 * all members get one bucket, and must purge every stream. Consecutive seeds take the stories in turn.
 */
import { ObjectStoreError, type ObjectStore } from '../../../src/service/objectstore/object-store.js';
import { SextonError } from '../../../src/shared/errors.js';
import type { Machine, MachineDeps } from '../machine.js';
import { healthyBucket, SimulatedBucket } from '../object-store.js';
import { Stage } from '../scenes/stage.js';
import type { RunOptions, RunResult } from '../world.js';
import { BucketOracle, REPORT_DELAY_MS_MAX } from './oracle.js';
import { QUIET_STORIES } from './quiet-stories.js';
import { STORIES } from './stories.js';

const STREAMS = 8;
const COMPARISON_MS = 8_000;
const BODY = Uint8Array.of(1);

export class BucketWorld {
  readonly stage: Stage;
  /** The buckets that refuse every write. */
  readonly full = new Set<SimulatedBucket>();
  areReportsLost = false;
  readonly #seed: number;
  readonly #oracle: BucketOracle;
  readonly #lateShare: number;
  readonly #active: { readonly name: string; readonly incarnation: number }[] = [];
  readonly #deleted: number[] = [];

  constructor(seed: number, options: RunOptions) {
    this.#seed = seed;
    this.stage = new Stage(seed, { ...options, members: 3, adapt: (deps) => this.#adapted(deps) });
    this.#oracle = new BucketOracle(this.stage);
    this.#lateShare = this.stage.random.pick([0, 0.3]);
    // The stories count seconds, and choose their own lag.
    this.stage.bucket.tokenLagMs = 0;
  }

  run(): Promise<RunResult> {
    const { stage } = this;
    const stories = Object.entries({ ...STORIES, ...QUIET_STORIES });
    const [title, story] = stories[(this.#seed - 1) % stories.length]!;
    const play = async (): Promise<void> => {
      for (let at = 0; at < STREAMS; at++) await this.create(`web-${at}`, 2);
      await this.purgeOne();
      stage.note(title);
      stage.quiet.isStopExpected = title in STORIES;
      const leader = await stage.leader();
      await story(
        this,
        leader,
        stage.members.filter((each) => each !== leader),
      );
      await this.#agreeAgain();
    };
    return stage.play(play, { [`story: ${title}`]: 1 });
  }

  async create(name: string, objects: number): Promise<void> {
    const { prefix, incarnation } = await this.stage.client.createStream({ name });
    for (let at = 0; at < objects; at++) this.stage.bucket.seed(`${prefix}${at}.log`, BODY);
    this.#active.push({ name, incarnation });
  }

  /** Deletes the newest stream, and returns its incarnation. */
  async deleteOne(): Promise<number> {
    const { name, incarnation } = this.#active.pop()!;
    this.#deleted.push(incarnation);
    await this.stage.client.deleteStream({ name, gracePeriodMs: 0 });
    return incarnation;
  }

  /** Also waits for the streams that were deleted earlier. */
  async purgeOne(): Promise<void> {
    const { stage } = this;
    await this.deleteOne();
    const isPurged = (incarnation: number): boolean =>
      stage.members.some((member) => member.appliedStream(incarnation)?.state === 'PURGED');
    await stage.until(() => this.#deleted.every(isPurged), 'the purges of members that agree');
    // The catalog forgets them after their sweeps.
    this.#deleted.length = 0;
  }

  /** Lets the member lead, and gives it streams to purge before and after a token counts as missing. */
  async tempt(member: Machine): Promise<void> {
    for (let round = 0; round < 3; round++) {
      await this.elect(member);
      await this.deleteOne();
      await this.stage.wait(this.stage.random.between(6_000, 8_000));
    }
  }

  async elect(member: Machine): Promise<void> {
    const { stage } = this;
    await stage.until(async () => {
      if ((await stage.leader()) === member) return true;
      await stage.client.transferLeadership(member.member).catch((error: unknown) => {
        // A member that has just started cannot take over yet.
        if (!(error instanceof SextonError)) throw error;
      });
      return member.core?.role === 'leader';
    }, `${member.host} to lead`);
  }

  /** A mount point without its volume, or a bucket with a mistyped name. */
  emptyBucket(): SimulatedBucket {
    const { scheduler, random } = this.stage;
    const empty = new SimulatedBucket({ scheduler, random: random.fork('copy'), faults: healthyBucket() });
    this.#oracle.watch(empty);
    return empty;
  }

  /** Waits until the leader shows such an alarm. */
  untilAlarm(kind: string, text: RegExp): Promise<void> {
    const { stage } = this;
    return stage.until(async () => {
      const { alarms } = await stage.client.leaderStatus();
      return alarms.some((alarm) => alarm.kind === kind && text.test(alarm.message));
    }, `the alarm ${kind}`);
  }

  /** The copy has the marker and all tokens. A mirror also gets what is written to the original later. */
  copy(kind: 'copy' | 'mirror' = 'copy'): SimulatedBucket {
    const { bucket } = this.stage;
    const copy = this.emptyBucket();
    const take = (key: string): void => copy.seed(key, bucket.contents.current(key)!.body);
    bucket.keys().forEach(take);
    if (kind === 'mirror') bucket.onUploadApplied = ({ key }) => take(key);
    return copy;
  }

  /** Restarts one member after the other. */
  async move(members: readonly Machine[], bucket: SimulatedBucket): Promise<void> {
    for (const member of members) {
      member.crash('process');
      this.#oracle.restarts(member, bucket);
      member.start();
      await this.stage.wait(this.stage.random.between(300, 1_500));
    }
  }

  async #agreeAgain(): Promise<void> {
    const { stage } = this;
    const { members, random } = stage;
    stage.note('all members get one bucket');
    this.areReportsLost = false;
    const bucket = members
      .map((each) => this.#oracle.bucketOf(each))
      .find((each) => this.#oracle.hasMajority(each))!;
    const strays = members.filter((each) => this.#oracle.bucketOf(each) !== bucket);
    await this.move(strays, bucket);
    if (random.chance(0.5) && members.every(({ isUp }) => isUp)) {
      const lost = random.pick(members);
      // A member that dies before it has shown its new bucket stops all purges. One of the stories demands that.
      if (strays.includes(lost)) await stage.wait(COMPARISON_MS);
      lost.crash('process');
    }
    await this.purgeOne();
    await stage.until(
      () => members.every(({ node }) => (node?.engine?.agreement.alarms ?? []).length === 0),
      'the end of SETTINGS_DIFFER',
    );
    stage.quiet.isStopExpected = false;
    await stage.quiet.untilAlarmsEnd();
  }

  #adapted(deps: MachineDeps): MachineDeps {
    return {
      ...deps,
      settings: { ...deps.settings, tickMs: 100 },
      reportDelayMs: () => this.#reportDelayMs(),
      checks: { ...deps.checks, proposedByPurger: (proposal) => this.#oracle.proposed(proposal) },
      bucket: { store: (...caller) => this.#storeOf(this.#oracle.bucketOf(deps), caller) },
    };
  }

  #storeOf(bucket: SimulatedBucket, caller: Parameters<SimulatedBucket['store']>): ObjectStore {
    const store = bucket.store(...caller);
    const put = store.putObject.bind(store);
    store.putObject = (...request) =>
      this.full.has(bucket)
        ? Promise.reject(new ObjectStoreError('TRANSIENT', 'XMinioStorageFull', 'the store is full'))
        : put(...request);
    return store;
  }

  #reportDelayMs(): number {
    const { random } = this.stage;
    if (this.areReportsLost) return Infinity;
    return random.chance(this.#lateShare) ? random.between(1, REPORT_DELAY_MS_MAX) : 0;
  }
}
