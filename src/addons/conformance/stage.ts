/**
 * What a scenario works with: the scripted cluster and its two nodes, the bucket, the judge, and the program under test. Every wait ends
 * early when a rule is broken.
 */
import { delay, type Clock } from '../../shared/clock.js';
import { Condition } from '../../shared/condition.js';
import { Bucket } from './bucket.js';
import { Judge } from './judge.js';
import { Program } from './program.js';
import { ScenarioFailure } from './scenario-failure.js';
import { ScriptedCluster } from './scripted-cluster.js';
import { ScriptedNode, type AfterRead, type BeforeAnswer } from './scripted-node.js';
import { LOOK_MS, PATIENCE_MS } from './timing.js';

/** Data arrives for these streams all the time. The first two exist when a scenario begins. */
const STREAMS = ['web', 'app', 'late'];

export interface StageOptions {
  /** The program under test and its arguments. */
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly clock: Clock;
  /** Ends the scenario with the signal's reason. */
  readonly signal: AbortSignal;
}

export class Stage {
  cluster = new ScriptedCluster(1);
  /** When and whether the nodes answer. */
  beforeAnswer: BeforeAnswer = answer;
  afterRead: AfterRead = answer;
  /** Added to the result of a scenario that the client has passed. */
  remark = '';
  readonly judge: Judge;
  readonly bucket: Bucket;
  readonly nodes: readonly ScriptedNode[];
  readonly program: Program;
  readonly #options: StageOptions;
  readonly #looked = new Condition();
  #failure: Error | undefined;
  #refusal = '';

  constructor(options: StageOptions) {
    this.#options = options;
    const { clock, command, env } = options;
    const fail = (error: Error): void => {
      this.#failure ??= error;
    };
    this.judge = new Judge({
      clock,
      streamAt: (prefix) => this.cluster.streamAt(prefix),
      activeSinceMs: (name) => this.cluster.activeSinceMs(name),
      isRecovering: () => this.cluster.isRecovering,
      onViolation: fail,
    });
    this.bucket = new Bucket(this.judge);
    const node = {
      clock,
      judge: this.judge,
      cluster: () => this.cluster,
      beforeAnswer: ((...call) => this.beforeAnswer(...call)) satisfies BeforeAnswer,
      afterRead: ((...read) => this.afterRead(...read)) satisfies AfterRead,
      onRefused: (method: string, error: Error) => {
        this.#refusal = `; the last refused call was ${method}: ${error.message}`;
      },
    };
    this.nodes = [new ScriptedNode(node), new ScriptedNode(node)];
    this.program = new Program({
      command,
      env: () => ({
        ...env,
        SEXTON_ENDPOINTS: this.nodes.map(({ address }) => address).join(','),
        SEXTON_UPLOAD_URL: this.bucket.url,
        SEXTON_STREAMS: STREAMS.join(','),
      }),
      onStart: () => this.judge.programStarted(),
      onFailed: fail,
    });
  }

  /** Runs the program through `scenario`. Throws {@link ScenarioFailure}. */
  async play(scenario: (stage: Stage) => Promise<void>): Promise<void> {
    this.cluster.create('web');
    this.cluster.create('app');
    const playing = new AbortController();
    try {
      await Promise.all([this.bucket.start(), ...this.nodes.map((node) => node.start())]);
      this.program.start();
      void this.#look(playing.signal);
      await scenario(this);
      // What has just happened may break a rule a moment later.
      await this.observe(LOOK_MS);
    } finally {
      playing.abort();
      this.program.kill();
      this.bucket.stop();
      for (const node of this.nodes) node.stop();
    }
  }

  /** Waits until the client has done what it must do. `what` completes the sentence "the client did not ...". */
  async until(isDone: () => boolean, what: string, maxMs = PATIENCE_MS): Promise<void> {
    if (!(await this.#wait(isDone, maxMs)))
      throw new ScenarioFailure(`the client did not ${what} within ${maxMs / 1000} s${this.#refusal}`);
  }

  /** Lets the client run, and the judge look. Ends early if `isDone`. */
  async observe(durationMs: number, isDone = (): boolean => false): Promise<void> {
    await this.#wait(isDone, durationMs);
  }

  /** Waits for an upload that begins from now on. */
  async uploadTo(name: string): Promise<void> {
    const count = (): number => this.judge.uploadsTo(this.cluster.stream(name)?.prefix ?? '');
    const before = count();
    await this.until(() => count() > before, `upload to ${name}`);
  }

  /** Deletes the stream without a grace period, and waits until its purge no longer has to wait for the client. */
  async deleteAndDrain(name: string): Promise<void> {
    await this.drained(this.cluster.delete(name));
  }

  hasDrained(revision: number): boolean {
    return (this.judge.session?.drainedRevision ?? 0) >= revision;
  }

  async drained(revision: number): Promise<void> {
    await this.until(() => this.hasDrained(revision), `report a drained revision of ${revision} or more`);
  }

  async renewal(): Promise<void> {
    const leaseUntilMs = (): number => this.judge.session?.leaseUntilMs ?? 0;
    const beforeMs = leaseUntilMs();
    await this.until(() => leaseUntilMs() > beforeMs, 'renew its lease');
  }

  /** Waits until `beforeMs` before the lease runs out. */
  async leaseEnds(beforeMs = 0): Promise<void> {
    const endMs = (): number => this.judge.session?.leaseUntilMs ?? Infinity;
    await this.until(() => this.#options.clock.monotonicMs() >= endMs() - beforeMs, 'keep its lease');
  }

  async #wait(isDone: () => boolean, maxMs: number): Promise<boolean> {
    const { clock } = this.#options;
    await this.#looked.until(() => this.#failure !== undefined || isDone(), { clock, maxMs });
    if (this.#failure !== undefined) throw this.#failure;
    return isDone();
  }

  async #look(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.#options.signal.aborted) this.#failure ??= this.#options.signal.reason as Error;
      this.judge.look();
      this.#looked.notify();
      await delay(this.#options.clock, LOOK_MS);
    }
  }
}

/** For nodes that work. */
export const answer = async (): Promise<void> => undefined;
