/**
 * The gateways lose the catalog while clients keep sending: the cluster has no majority, or continues without them. One more gateway
 * starts meanwhile. Where the cluster continues, it purges one stream and undeletes another, and the gateways see neither.
 */
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { SextonClient } from '../../../src/client/sexton-client.js';
import { delay, type Clock } from '../../../src/shared/clock.js';
import { SextonError } from '../../../src/shared/errors.js';
import { HOUR_MS } from '../../../src/shared/time-units.js';
import type { Network } from '../network.js';
import type { Prng } from '../prng.js';
import { Violation } from '../violation.js';
import { describe, type GatewayOracle, type Request } from './oracle.js';
import { authorizationOf, EDITOR, type GuardedParseable } from './parseable.js';
import type { GatewayPlan, OutagePlan } from './plan.js';
import { STALE_AFTER_MS, type Gateway } from './programs.js';

export interface OutageDeps {
  readonly plan: GatewayPlan;
  readonly gateways: readonly Gateway[];
  readonly startGateway: (host: string) => Gateway;
  readonly members: readonly string[];
  readonly network: Network;
  readonly parseable: GuardedParseable;
  readonly oracle: GatewayOracle;
  readonly admin: SextonClient;
  readonly streams: () => readonly StreamRecord[];
  readonly send: (gateway: Gateway, request: Omit<Request, 'beganMs'>) => Promise<string>;
  readonly clock: Clock;
  readonly random: Prng;
  readonly violated: (violation: Violation) => void;
}

/** `fenced` is purged before the outage. `spared` is deleted before it, and `doomed` during it. */
const KNOWN_NAMES = ['steady', 'fenced', 'spared', 'doomed'];
/** Parseable creates `stray` by itself. */
const NAMES = [...KNOWN_NAMES, 'doomed', 'stray'];
const EVENT_PATHS = ['/api/v1/ingest', '/v1/logs', '/v1/metrics', '/v1/traces'];
const LATE_HOST = 'gateway-3';
/** Long enough for the purge of `fenced`, unless something else delays it. */
const LEAD_MS = 8_000;
/** How long messages of a watch may still arrive. A member without a majority first waits for some reads to fail. */
const NOTICED_WITHIN_MS = { 'cut off': 1_000, 'no majority': 15_000 };

export class Outage {
  readonly #deps: OutageDeps;
  readonly #plan: OutagePlan;
  readonly #tenant: string;
  readonly #gateways: Gateway[];
  #isNoticed = false;
  #isOver = false;

  constructor(plan: OutagePlan, deps: OutageDeps) {
    this.#deps = deps;
    this.#plan = plan;
    this.#tenant = deps.plan.hasTenants ? EDITOR.tenant : '';
    this.#gateways = [...deps.gateways];
  }

  /** Resolves when all gateways know the state again, and accept events for the stream that was undeleted. */
  async run(): Promise<void> {
    await this.#prepare();
    await Promise.all([this.#send(), this.#interrupt()]);
  }

  async #prepare(): Promise<void> {
    const { admin, parseable, streams, clock } = this.#deps;
    const tenant = this.#tenant;
    await insist(this.#deps.clock, () => admin.resumePurges('cluster'));
    for (const { tenant: owner, name, incarnation, hold } of streams())
      if (hold !== undefined)
        await insist(this.#deps.clock, () => admin.guards.release({ tenant: owner, name, incarnation }));
    for (const name of KNOWN_NAMES) {
      const folder = parseable.folderOf(EDITOR, name);
      await insist(this.#deps.clock, () => admin.createStream({ tenant, name, prefix: `${folder}/` }));
      parseable.create(folder);
    }
    // The helper cannot tell a stream that is deleted right after its creation from a later one.
    await delay(clock, LEAD_MS);
    await this.#delete('fenced', 0);
    await this.#delete('spared', HOUR_MS);
    await delay(clock, LEAD_MS);
    // After this record, the events of the stream need no call to the catalog.
    for (const gateway of this.#gateways) await this.#deps.send(gateway, this.#events('spared'));
  }

  async #interrupt(): Promise<void> {
    const { members, network, admin, clock, random, startGateway } = this.#deps;
    const { kind, lengthMs } = this.#plan;
    const hosts = kind === 'cut off' ? [...this.#gateways.map(({ host }) => host), LATE_HOST] : members;
    const undelete = () =>
      insist(this.#deps.clock, () => admin.undeleteStream({ tenant: this.#tenant, name: 'spared' }));
    for (const host of hosts)
      for (const member of members.filter((each) => each !== host)) {
        network.cut(host, member);
        network.cut(member, host);
      }
    const noticing = clock.setTimer(STALE_AFTER_MS + NOTICED_WITHIN_MS[kind], () => (this.#isNoticed = true));
    const ending = delay(clock, lengthMs);
    await delay(clock, random.between(0, 5_000));
    this.#gateways.push(startGateway(LATE_HOST));
    if (kind === 'cut off') await Promise.all([this.#delete('doomed', 0), undelete()]);
    await ending;
    noticing.cancel();
    this.#isNoticed = false;
    network.healAll();
    if (kind === 'no majority') await undelete();
    for (const gateway of this.#gateways)
      while (
        !gateway.isStateKnown ||
        (await this.#deps.send(gateway, this.#events('spared'))) !== 'forwarded'
      )
        await delay(clock, 500);
    // Purges that waited for the gateways begin now.
    await delay(clock, 3_000);
    this.#isOver = true;
  }

  async #send(): Promise<void> {
    const { send, clock, random, violated } = this.#deps;
    // Events that the node refuses leave the helper nothing to see, and only the gateway's session delays a purge.
    const isAuthorized = random.chance(0.5);
    while (!this.#isOver) {
      await delay(clock, random.between(0, this.#plan.lengthMs / 100));
      const gateway = random.pick(this.#gateways);
      const isChange = this.#isNoticed && random.chance(0.1);
      const request = isChange ? this.#change() : this.#events(random.pick(NAMES), isAuthorized);
      const mustRefuse = isChange || (this.#isNoticed && gateway.isStrict);
      const outcome = await send(gateway, request);
      if (mustRefuse && outcome !== 'STATE_UNKNOWN')
        violated(
          new Violation(
            'a gateway without the catalog refuses at once',
            `${describe({ ...request, beganMs: 0 })}: ${outcome}`,
          ),
        );
    }
  }

  #events(name: string, isAuthorized = true): Omit<Request, 'beganMs'> {
    const { random } = this.#deps;
    const headers = {
      ...(isAuthorized ? { authorization: authorizationOf(EDITOR) } : {}),
      ...(this.#tenant === '' ? {} : { 'x-p-tenant': this.#tenant }),
    };
    const request = { method: 'POST', name, below: '', headers } as const;
    if (random.chance(0.3)) return request;
    return { ...request, path: random.pick(EVENT_PATHS), headers: { ...headers, 'x-p-stream': name } };
  }

  #change(): Omit<Request, 'beganMs'> {
    const [method, below] = this.#deps.random.pick([
      ['PUT', ''],
      ['DELETE', ''],
      ['PUT', '/retention'],
    ] as const);
    return { method, name: 'steady', below, headers: { authorization: authorizationOf(EDITOR) } };
  }

  #delete(name: string, gracePeriodMs: number): Promise<void> {
    const { admin, streams, oracle } = this.#deps;
    oracle.permits(streams().find((stream) => stream.name === name)?.incarnation);
    return insist(this.#deps.clock, () => admin.deleteStream({ tenant: this.#tenant, name, gracePeriodMs }));
  }
}

/** Repeats a call until the catalog has answered it. A refusal counts: an earlier try may have been executed. */
export async function insist(clock: Clock, call: () => Promise<unknown>): Promise<void> {
  for (;;) {
    try {
      await call();
      return;
    } catch (error) {
      if (!(error instanceof SextonError)) throw error;
      if (error.advice === 'never' && !UNANSWERED.has(error.reason)) return;
      await delay(clock, 500);
    }
  }
}

const UNANSWERED = new Set(['DEADLINE_EXCEEDED', 'OUTCOME_UNKNOWN']);
