/**
 * A client sends events around a delete. No node uploads them, so only the gateway knows of them. `event-oracle.ts` judges the events
 * for a delete that the gateway knows.
 */
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import { delay } from '../../../src/shared/clock.js';
import { Violation } from '../violation.js';
import { insist, type OutageDeps } from './outage.js';
import { authorizationOf, EDITOR } from './parseable.js';
import type { LateEventStory } from './plan.js';
import type { Gateway } from './programs.js';

/** Covers the errors of the clocks, the time that a node needs for an event, and a round of records. */
const SLACK_MS = 15_000;
const GRACE_MS = 2 * SLACK_MS;

/** The moment between the last look and the point of no return is short, so a world tries to hit it several times. */
const RACES = 8;

export async function playLateEvents(
  deps: Omit<OutageDeps, 'startGateway'>,
  story: LateEventStory,
): Promise<void> {
  const length = story === 'race' ? RACES : 1;
  await Promise.all(Array.from({ length }, (_, at) => new LateEvent(deps, `late-${at}`).play(story)));
}

class LateEvent {
  readonly #deps: Omit<OutageDeps, 'startGateway'>;
  readonly #stream: { readonly tenant: string; readonly name: string };
  readonly #gateway: Gateway;

  constructor(deps: Omit<OutageDeps, 'startGateway'>, name: string) {
    this.#deps = deps;
    this.#stream = { tenant: deps.plan.hasTenants ? EDITOR.tenant : '', name };
    this.#gateway = deps.random.pick(deps.gateways);
  }

  async play(story: LateEventStory): Promise<void> {
    const { parseable, admin, clock, network } = this.#deps;
    const folder = parseable.folderOf(EDITOR, this.#stream.name);
    await insist(clock, () => admin.resumePurges('cluster'));
    await insist(clock, () => admin.createStream({ ...this.#stream, prefix: `${folder}/` }));
    // Metadata from around the delete would stop the purge by itself.
    parseable.create(folder);
    await delay(clock, SLACK_MS);
    await {
      race: () => this.#race(),
      'cut off': () => this.#cutOff(),
      'second delete': () => this.#secondDelete(),
      'missed delete': () => this.#missedDelete(),
      'earlier request': () => this.#earlierRequest(),
      discard: () => this.#discard(),
      'discard in flight': () => this.#discardInFlight(),
      'discard while away': () => this.#discardWhileAway(),
    }[story]();
    network.healAll();
    while (!this.#gateway.isStateKnown) await delay(clock, 500);
  }

  /** The record and the point of no return are proposed at about the same time. */
  async #race(): Promise<void> {
    const { clock, random } = this.#deps;
    await this.#delete(random.pick([0, 20]));
    // The stream may be PURGING, or wait for a decision. The oracle accepts both.
    for (let sent = 0; sent < 10; sent++) {
      await delay(clock, random.between(0, 5));
      await this.#send();
    }
    await delay(clock, SLACK_MS);
  }

  /** For the catalog, that is the same as a crash of the gateway. */
  async #cutOff(): Promise<void> {
    await this.#delete(SLACK_MS);
    await delay(this.#deps.clock, 1_000);
    await this.#send();
    this.#isolate();
    await delay(this.#deps.clock, 2 * SLACK_MS);
  }

  async #secondDelete(): Promise<void> {
    const { admin, clock } = this.#deps;
    await this.#delete(GRACE_MS);
    await delay(clock, 1_000);
    await this.#send();
    await delay(clock, SLACK_MS);
    await insist(clock, () => admin.undeleteStream(this.#stream));
    this.#demand(this.#record()?.lateEvents === undefined, 'an undelete clears the record of events');
    await this.#cutOff();
  }

  /** Without a grace period, only the wait for the report of the gateway's session keeps the stream. */
  async #missedDelete(): Promise<void> {
    const { clock, network } = this.#deps;
    const gracePeriodMs = this.#gateway.isStateKnown ? 0 : GRACE_MS;
    this.#isolate();
    await this.#delete(gracePeriodMs);
    await delay(clock, 2_000);
    await this.#send();
    await delay(clock, 3_000);
    network.healAll();
    await delay(clock, GRACE_MS);
    const isKept = this.#record()?.lateEvents !== undefined;
    this.#demand(
      isKept || !this.#gateway.acknowledged.has(this.#stream.name),
      'an acknowledged event needs a decision',
    );
  }

  async #earlierRequest(): Promise<void> {
    const { clock } = this.#deps;
    await this.#send();
    await delay(clock, 500);
    await this.#delete(GRACE_MS);
    await delay(clock, SLACK_MS);
    this.#demand(
      this.#record()?.lateEvents === undefined,
      'a request from before the delete needs no decision',
    );
  }

  async #discard(): Promise<void> {
    const { admin, clock } = this.#deps;
    await this.#delete(GRACE_MS);
    await delay(clock, 1_000);
    await this.#send();
    await delay(clock, SLACK_MS);
    await insist(clock, () => admin.retryPurge({ ...this.#stream, discardNewWrites: true }));
    await delay(clock, 3_000);
    this.#demand((await this.#send()) !== 'forwarded', 'a stream gets no events after a discard');
  }

  /** Events block the purge of their stream. Only a discard can therefore begin it while they are in flight. */
  async #discardInFlight(): Promise<void> {
    const { admin, clock } = this.#deps;
    await this.#delete(1_500);
    await delay(clock, 1_000);
    for (let sent = 0; sent < 10; sent++) await this.#send();
    await insist(clock, () => admin.retryPurge({ ...this.#stream, discardNewWrites: true }));
    await delay(clock, SLACK_MS);
  }

  /** The gateway keeps its session, and forwards unchecked events until it hears of the delete. */
  async #discardWhileAway(): Promise<void> {
    const { admin, clock, network } = this.#deps;
    this.#isolate();
    await this.#delete(0);
    await insist(clock, () => admin.retryPurge({ ...this.#stream, discardNewWrites: true }));
    while (this.#gateway.isStateKnown) await delay(clock, 500);
    network.healAll();
    while (!this.#gateway.isStateKnown) {
      await this.#send();
      await delay(clock, 100);
    }
    await delay(clock, SLACK_MS);
  }

  #record(): StreamRecord | undefined {
    return this.#deps.streams().find(({ name }) => name === this.#stream.name);
  }

  #delete(gracePeriodMs: number): Promise<void> {
    const { admin, oracle, clock } = this.#deps;
    oracle.permits(this.#record()?.incarnation);
    return insist(clock, () => admin.deleteStream({ ...this.#stream, gracePeriodMs }));
  }

  #send(): Promise<string> {
    const { tenant } = this.#stream;
    const headers = { authorization: authorizationOf(EDITOR), ...(tenant && { 'x-p-tenant': tenant }) };
    return this.#deps.send(this.#gateway, { method: 'POST', name: this.#stream.name, below: '', headers });
  }

  #isolate(): void {
    const { members, network } = this.#deps;
    for (const member of members) {
      network.cut(this.#gateway.host, member);
      network.cut(member, this.#gateway.host);
    }
  }

  #demand(holds: boolean, invariant: string): void {
    if (!holds)
      this.#deps.violated(new Violation(invariant, `${this.#stream.name} is ${this.#record()?.state}`));
  }
}
