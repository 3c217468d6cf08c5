/** The people of a world with a gateway: Parseable's callers, an admin of Sexton, and accidents that happen outside both. */
import type { StreamRecord } from '../../../src/service/catalog/types.js';
import type { SextonClient } from '../../../src/client/sexton-client.js';
import { delay, type Clock } from '../../../src/shared/clock.js';
import { SextonError } from '../../../src/shared/errors.js';
import type { Prng } from '../prng.js';
import type { Trace } from '../trace.js';
import { describe, type Request } from './oracle.js';
import { authorizationOf, EDITOR, USERS, type GuardedParseable, type User } from './parseable.js';
import type { GatewayPlan } from './plan.js';
import type { Gateway } from './programs.js';

export interface PeopleDeps {
  readonly plan: GatewayPlan;
  readonly gateways: readonly Gateway[];
  readonly parseable: GuardedParseable;
  readonly admin: SextonClient;
  readonly streams: () => readonly StreamRecord[];
  readonly clock: Clock;
  readonly random: Prng;
  readonly trace: Trace;
  readonly count: (what: string) => void;
}

/** Old enough for `--follow-deletes`. Callers do not use them. */
const OLD_NAMES = ['old-1', 'old-2', 'old-3', 'old-4', 'old-5', 'old-6'];
/** The catalog has the objects of `moved` under another name, and a stream of this name elsewhere. `globex` is also a tenant. */
const NAMES = ['web', 'app', 'moved', 'globex'];

export class People {
  readonly #deps: PeopleDeps;

  constructor(deps: PeopleDeps) {
    this.#deps = deps;
  }

  /** Creates the streams that exist before the first call. */
  async prepare(): Promise<void> {
    const { plan, admin, parseable } = this.#deps;
    const tenant = plan.hasTenants ? EDITOR.tenant : '';
    const create = (name: string, folder: string) =>
      admin.createStream({ tenant, name, prefix: `${parseable.folderOf(EDITOR, folder)}/` });
    await Promise.all([
      ...OLD_NAMES.map((name) => create(name, name)),
      create('renamed', 'moved'),
      create('moved', 'elsewhere'),
    ]);
    // Only Parseable knows `app`.
    for (const name of [...OLD_NAMES, 'moved', 'app']) parseable.create(parseable.folderOf(EDITOR, name));
  }

  /** Everybody acts at random until `isOver`. */
  async act(isOver: () => boolean): Promise<void> {
    const { plan, clock, random } = this.#deps;
    const repeat = async (step: () => Promise<unknown>): Promise<void> => {
      while (!isOver()) {
        await delay(clock, random.between(0, plan.thinkMs));
        await step();
      }
    };
    const call = () => this.#callAtRandom();
    await Promise.all([
      repeat(call),
      repeat(call),
      repeat(call),
      repeat(() => this.#administer()),
      this.#accidents(),
    ]);
  }

  /** Without faults, an editor can create a stream and delete it, unless the gateway cannot know the tenant. */
  async useNormally(): Promise<void> {
    const { plan, clock } = this.#deps;
    if (plan.hasTenants && !plan.trustsTenantHeader) return;
    const headers = this.#headers(EDITOR, plan.hasTenants ? EDITOR.tenant : undefined);
    for (const [method, wanted] of [
      ['PUT', 'ready'],
      ['DELETE', 'deleted'],
    ] as const)
      while ((await this.#send({ method, name: 'last', below: '', headers })) !== wanted)
        await delay(clock, 500);
  }

  #callAtRandom(): Promise<string> {
    const { plan, random } = this.#deps;
    const user = random.chance(0.1) ? undefined : random.pick([EDITOR, ...USERS]);
    const isProxied = plan.hasTenants && plan.trustsTenantHeader;
    const claimed = isProxied ? user?.tenant : random.pick(USERS).tenant;
    const headers = this.#headers(user, random.chance(plan.hasTenants ? 0.8 : 0.1) ? claimed : undefined);
    const [method, below] = random.pick([
      ['PUT', ''],
      ['DELETE', ''],
      ['PUT', '/retention'],
      ['POST', ''],
    ] as const);
    const removal = below === '/retention' && random.chance(0.3) ? { 'content-length': '2' } : {};
    return this.#send({ method, name: random.pick(NAMES), below, headers: { ...headers, ...removal } });
  }

  #headers(user: User | undefined, tenant: string | undefined): Request['headers'] {
    return {
      ...(user === undefined ? {} : { authorization: authorizationOf(user) }),
      ...(tenant === undefined ? {} : { 'x-p-tenant': tenant }),
    };
  }

  #send(head: Omit<Request, 'beganMs'>): Promise<string> {
    const { gateways, random } = this.#deps;
    return this.sendTo(random.pick(gateways), head);
  }

  async sendTo(gateway: Gateway, head: Omit<Request, 'beganMs'>): Promise<string> {
    const { clock, trace, count } = this.#deps;
    const request = { ...head, beganMs: clock.monotonicMs() };
    const outcome = await gateway.handle(request);
    trace.write('caller', () => `${describe(request)} at ${gateway.host}: ${outcome}`);
    count(outcome);
    return outcome;
  }

  async #administer(): Promise<void> {
    const { admin, streams, random } = this.#deps;
    const { tenant, name, incarnation, state, hold, lateEvents } = random.pick(streams());
    const stream = { tenant, name, incarnation };
    try {
      if (random.chance(0.1))
        await (random.chance(0.5) ? admin.pausePurges('cluster') : admin.resumePurges('cluster'));
      else if (state !== 'ACTIVE' && random.chance(0.3))
        await admin.createStream({ tenant, name, prefix: `after-${incarnation}/` });
      else if (state === 'DELETED' && lateEvents !== undefined && random.chance(0.5))
        await admin.retryPurge({ ...stream, discardNewWrites: true });
      else if (state === 'DELETED') await admin.undeleteStream(stream);
      else if (hold === undefined) await admin.guards.hold({ ...stream, reason: 'simulated' });
      else if (random.chance(0.5)) await admin.guards.release(stream);
    } catch (error) {
      if (!(error instanceof SextonError)) throw error;
    }
  }

  /** Only one of them is a delete, which the helper may follow. */
  async #accidents(): Promise<void> {
    const { parseable, clock, random, trace } = this.#deps;
    for (const [at, accident] of random.shuffle(['delete', 'overlook', 'loseObjects'] as const).entries()) {
      await delay(clock, random.between(0, 2_000));
      const folder = parseable.folderOf(EDITOR, OLD_NAMES[at]!);
      trace.write('parseable', () => `${accident}: ${folder}`);
      parseable[accident](folder);
    }
  }
}
