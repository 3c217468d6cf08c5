/** People protect streams and take that back. After an incident, the operator knows only what Sexton says. */
import { ignoreReasons, SextonError } from '../../../src/shared/errors.js';
import { MINUTE_MS } from '../../../src/shared/time-units.js';
import { isRecoveryAlarm } from '../recovery/oracle.js';
import type { Stage } from '../scenes/stage.js';
import type { Promises, ProtectionOracle } from './oracle.js';

/** Longer than most stories, so that the purges are due at their end. */
export const GRACE_MS = 8 * MINUTE_MS;
/** The clocks of the members may be this far ahead of true time. */
const CLOCK_ERROR_MS = 1_000;
const REASONS = ['case-1', 'case-2'];
const OWN_REASON = 'on call';
const END_OTHER_PAUSE = "end it with 'sexton purge resume --all'";
/** A repeated undelete, or the end of another pause, changes the command for a lost pause. Nothing needs a third round. */
const ROUNDS_MAX = 2;

export class People {
  readonly #stage: Stage;
  readonly #oracle: ProtectionOracle;
  readonly #count: (what: string) => void;
  #budget = 1_000;

  constructor(stage: Stage, oracle: ProtectionOracle, count: (what: string) => void) {
    this.#stage = stage;
    this.#oracle = oracle;
    this.#count = count;
  }

  async createAndDelete(name: string): Promise<void> {
    const { client, bucket } = this.#stage;
    const { prefix } = await client.createStream({ name });
    bucket.seed(`${prefix}evidence.log`, Uint8Array.of(1));
    this.#oracle.streams.push({ name, prefix, holds: new Set(), isPaused: false, keptUntilMs: 0 });
    await client.deleteStream({ name, gracePeriodMs: GRACE_MS });
  }

  /** One call. It may be refused, or its outcome may stay unknown. */
  async act(): Promise<void> {
    const { random } = this.#stage;
    const stream = random.pick(this.#oracle.streams);
    const [what, call] = random.pick(Object.entries(this.#callsFor(stream, random.pick(REASONS))));
    this.#stage.note(`${what} ${stream.name}`);
    await call().catch((error: unknown) => {
      if (!(error instanceof SextonError) || error.reason === 'INTERNAL') throw error;
      this.#stage.note(`refused: ${error.message}`);
    });
  }

  pauseAll(): Promise<void> {
    return this.#protect(
      (options) => this.#stage.client.pausePurges('cluster', options),
      () => (this.#oracle.isClusterPaused = true),
    );
  }

  async isRecoveryOpen(): Promise<boolean> {
    return (await this.#stage.client.leaderStatus()).alarms.some(isRecoveryAlarm);
  }

  /** A second resume would end a person's pause. */
  async admitWriters(): Promise<void> {
    const { client } = this.#stage;
    const { alarms } = await client.leaderStatus();
    if (alarms.some(({ kind }) => kind === 'PURGES_PAUSED_AFTER_RESTORE'))
      await client.resumePurges('cluster');
  }

  /** Does what each blocker says, until the list is settled. Returns the names of those that have no command. */
  async followBlockers(): Promise<readonly string[]> {
    const { client } = this.#stage;
    for (let round = 1; ; round++) {
      const { objections } = await client.finishRecovery({ validateOnly: true });
      const commands = objections.flatMap(({ command }) => command || []);
      const isInTheWay = objections.some(({ message }) => message.includes(END_OTHER_PAUSE));
      if (round > ROUNDS_MAX || (commands.length === 0 && !isInTheWay))
        return objections.filter(({ command }) => command === '').map(({ name }) => name);
      if (isInTheWay) await client.resumePurges('cluster');
      for (const command of commands) await this.#run(command);
    }
  }

  /** The operator pauses all purges for the time of `work`, and ends that pause unless another has taken its place. */
  async whilePaused(work: () => Promise<void>): Promise<void> {
    const { client } = this.#stage;
    await client.pausePurges('cluster', { reason: OWN_REASON });
    await work();
    const { summary } = await client.listPurgesPage({ pageSize: 1 });
    if (summary.clusterPause?.reason === OWN_REASON) await client.resumePurges('cluster');
  }

  #callsFor(stream: Promises, reason: string): Readonly<Record<string, () => Promise<unknown>>> {
    const { client, scheduler } = this.#stage;
    const { name } = stream;
    return {
      hold: () =>
        this.#protect(
          (options) => client.guards.hold({ name, reason }, options),
          () => stream.holds.add(reason),
        ),
      release: () => {
        stream.holds.delete(reason);
        return client.guards.release({ name, reason });
      },
      undelete: () => {
        stream.isPaused = false;
        return this.#protect(
          (options) => client.undeleteStream({ name }, options),
          () => (stream.keptUntilMs = Infinity),
        );
      },
      delete: () => {
        if (stream.keptUntilMs === Infinity) stream.keptUntilMs = scheduler.nowMs + GRACE_MS - CLOCK_ERROR_MS;
        return client.deleteStream({ name, gracePeriodMs: GRACE_MS });
      },
      pause: () =>
        this.#protect(
          (options) => client.pausePurges({ name }, options),
          () => (stream.isPaused = true),
        ),
      resume: () => {
        stream.isPaused = false;
        return client.resumePurges({ name });
      },
      policy: () => {
        const purgesPerHourMax = ++this.#budget;
        return this.#protect(
          (options) => client.guards.setPolicy({ purgesPerHourMax }, options),
          () => (this.#oracle.budget = purgesPerHourMax),
        );
      },
    };
  }

  async #protect(
    call: (options: { onNote: () => void }) => Promise<unknown>,
    promise: () => unknown,
  ): Promise<void> {
    const notes: true[] = [];
    await call({ onNote: () => void notes.push(true) });
    this.#count(notes.length > 0 ? 'answers with a note' : 'answers without a note');
    if (notes.length === 0) promise();
  }

  #run(command: string): Promise<unknown> {
    const { client } = this.#stage;
    this.#stage.note(command);
    const [, noun, verb, name = ''] = command.split(' ');
    const flag = (wanted: string): string | undefined =>
      new RegExp(`--${wanted}[ =]('.*'|\\S+)`).exec(command)?.[1]?.replaceAll("'", '');
    const target = { name, incarnation: Number(flag('incarnation')) };
    this.#count(`repeated: ${noun} ${verb}`);
    if (verb === 'hold') return client.guards.hold({ ...target, reason: flag('reason')! });
    if (verb === 'undelete') return client.undeleteStream(target);
    if (verb === 'set')
      return client.guards.setPolicy({ purgesPerHourMax: Number(flag('max-purges-per-hour')) });
    // The command before it may have undeleted the stream.
    return client
      .pausePurges(name === '--all' ? 'cluster' : target, { reason: flag('reason')! })
      .catch(ignoreReasons('STREAM_NOT_DELETED'));
  }
}
