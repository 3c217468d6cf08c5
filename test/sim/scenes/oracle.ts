/** What the scenes demand of the deleted stream: that it is kept until a person decides, or that it is purged without one. */
import type { Stream } from '../../../src/client/types.js';
import { NO_OPERATOR } from '../parseable/operator-oracle.js';
import { Violation } from '../violation.js';
import { NAME } from './site.js';
import type { Stage } from './stage.js';

const KEPT = 'nothing is destroyed that somebody may want to keep';
/** Long enough for the leader to look again several times. */
const STAYS_MS = 30_000;

export class SceneOracle {
  readonly #stage: Stage;
  readonly #prefix: string;
  /** Why nothing below the prefix may be removed. Undefined: it may be. */
  #reason: string | undefined;

  constructor(stage: Stage, prefix: string) {
    this.#stage = stage;
    this.#prefix = prefix;
    stage.bucket.onDeleteApplied = ({ label }, removed) => {
      const lost = removed.find(({ key }) => key.startsWith(prefix));
      if (lost !== undefined && this.#reason !== undefined)
        stage.loop.violated(new Violation(KEPT, `${label} removes ${lost.key}, although ${this.#reason}`));
    };
  }

  /** From now on, neither Sexton nor a node of Parseable may remove an object below the prefix. */
  protect(reason: string): void {
    this.#reason = reason;
  }

  /** A person has decided that the objects may go. */
  release(): void {
    this.#reason = undefined;
  }

  /** Call it when the grace period is over. The stream must be shown as BLOCKED, and must stay DELETED. */
  demandBlocked(): Promise<void> {
    return this.#demandDeleted(async () => (await this.#blocked()) !== undefined, 'as BLOCKED');
  }

  /** Like {@link demandBlocked}, for a cause that lies with a node. The stream must name that cause, and an alarm must too. */
  demandWaiting(cause: string): Promise<void> {
    const { client } = this.#stage;
    return this.#demandDeleted(async () => {
      const { purges } = await client.listPurgesPage({ phases: ['WAITING'] });
      const { alarms } = await client.leaderStatus();
      return (
        purges[0]?.stream.purge?.lastError.includes(cause) === true &&
        alarms.some(({ message }) => message.includes(cause))
      );
    }, 'as WAITING, with its cause and an alarm');
  }

  async #demandDeleted(isShown: () => Promise<boolean>, how: string): Promise<void> {
    const stage = this.#stage;
    const demandDeleted = async (): Promise<void> => {
      const { state } = await this.#stream();
      stage.demand(state === 'DELETED', KEPT, `the stream is ${state}, although ${this.#reason}`);
    };
    await stage.until(async () => {
      await demandDeleted();
      return isShown();
    }, `the stream to be shown ${how}`);
    await stage.wait(STAYS_MS);
    await demandDeleted();
  }

  /** The stream must become PURGED, and its prefix empty. */
  async demandPurged(): Promise<void> {
    await this.#stage.until(() => this.#isGone(), 'the stream to be PURGED, and its prefix to be empty');
  }

  /** Like {@link demandPurged}, but the purge must never be shown as BLOCKED. */
  async demandPurgedUnattended(): Promise<void> {
    const stage = this.#stage;
    await stage.until(async () => {
      const error = await this.#blocked();
      stage.demand(error === undefined, NO_OPERATOR, `the purge is BLOCKED: ${error}`);
      return this.#isGone();
    }, 'the stream to be PURGED, and its prefix to be empty, without an operator');
  }

  async #isGone(): Promise<boolean> {
    return this.#stage.bucket.countUnder(this.#prefix) === 0 && (await this.#stream()).state === 'PURGED';
  }

  async #stream(): Promise<Stream> {
    return (await this.#stage.client.getStream({ name: NAME })).stream;
  }

  /** The error of the purge. Undefined: it is not shown as BLOCKED. */
  async #blocked(): Promise<string | undefined> {
    const { purges } = await this.#stage.client.listPurgesPage({ phases: ['BLOCKED'] });
    return purges.length === 0 ? undefined : (purges[0]?.stream.purge?.lastError ?? '');
  }
}
