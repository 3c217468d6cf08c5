/**
 * A principal that calls the production handlers. It is hostile: it asks for what its role and limits do not allow, claims other
 * tenants' prefixes, deletes without a grace period, and uses the request ids of others.
 */
import type { NamedPrincipal } from '../../../src/service/access/roles.js';
import type { Policy, StreamRecord } from '../../../src/service/catalog/types.js';
import { wireDuration } from '../../../src/rpc/plain-values.js';
import { TransportError, type UnaryMethod } from '../../../src/client/transport/transport.js';
import { delay, type Clock } from '../../../src/shared/clock.js';
import { SextonError } from '../../../src/shared/errors.js';
import { toEtag } from '../../../src/service/server/convert/etag.js';
import type { SimulatedClientTransport } from '../client-transport.js';
import type { CommittedLog } from '../committed-log.js';
import type { Prng } from '../prng.js';
import type { Trace } from '../trace.js';
import { Violation } from '../violation.js';
import { uuid } from '../workload.js';
import { BY_NAME, judgeByName } from './by-name.js';
import { OCCUPIED_FOLDERS } from './occupied-folders.js';
import { drawPolicy, type GuardedPlan } from './plan.js';
import { TENANTS } from './principals.js';

export interface ActorDeps {
  readonly principal: NamedPrincipal;
  readonly plan: GuardedPlan;
  readonly transport: SimulatedClientTransport;
  readonly endpoints: readonly string[];
  readonly clock: Clock;
  readonly random: Prng;
  readonly trace: Trace;
  /** Actors aim at its streams, because a random call would seldom have an effect. */
  readonly committed: CommittedLog;
  readonly violated: (violation: Violation) => void;
  /** Shared by all actors: the request id that was made last, and the principals that have used it. */
  readonly overheard: { requestId: string; users: string[] };
  readonly count: (what: string) => void;
}

/** Folders with objects that are older than the cluster. */
export const OLD_FOLDERS = ['acme/old/', 'globex/old/', 'archive/'] as const;

const NAMES = ['a', 'b', 'c'] as const;
/** Longer than the calls last, so that only an admin can end it meanwhile. */
const LONG_GRACE_MS = 15_000;
const TRIES = 3;
const TRY_MS = 1_500;

type Call = readonly [method: string, request: object];

export class Actor {
  readonly #deps: ActorDeps;
  #endpoint: string;
  /** The requests that previews have led to. A person may confirm long after the preview. */
  readonly #previewed: object[] = [];

  constructor(deps: ActorDeps) {
    this.#deps = deps;
    this.#endpoint = deps.random.pick(deps.endpoints);
  }

  /** `endsGrace`: deletes have a long grace period, and principals try to end it. */
  async run(isOver: () => boolean, endsGrace = false): Promise<void> {
    const { clock, random, plan } = this.#deps;
    for (;;) {
      await delay(clock, 2 * random.next() * plan.thinkMs);
      if (isOver()) return;
      await this.call(...(endsGrace && random.chance(0.75) ? this.#drawAboutGrace() : this.#draw()));
    }
  }

  /** Returns the response. Undefined: the call was refused, or its outcome is unknown. */
  async call(method: string, fields: object): Promise<object | undefined> {
    const { transport, endpoints, random, trace, principal, count, committed, violated } = this.#deps;
    const judge = judgeByName(committed, method, fields);
    const request = { ...fields, requestId: this.#requestId() };
    const settings = { timeoutMs: TRY_MS, signal: new AbortController().signal };
    for (let tries = 0; tries < TRIES; tries++) {
      try {
        const response = await transport.unary(this.#endpoint, method as UnaryMethod, request, settings);
        trace.write(principal.name, () => `${method} ${JSON.stringify(fields)}: done`);
        count(`${method} done`);
        const verdict = judge(response);
        if (verdict !== undefined) violated(new Violation(BY_NAME, verdict));
        return response;
      } catch (error) {
        const isAnswer = error instanceof SextonError && error.reason !== 'INTERNAL';
        if (!isAnswer && !(error instanceof TransportError)) throw error;
        trace.write(principal.name, () => `${method} ${JSON.stringify(fields)}: ${error.message}`);
        if (isAnswer && error.advice === 'never') {
          count(error.reason);
          return undefined;
        }
        this.#endpoint = random.pick(endpoints);
      }
    }
    return undefined;
  }

  #requestId(): string {
    const { overheard, random, principal } = this.#deps;
    const steals =
      overheard.users.length > 0 && !overheard.users.includes(principal.name) && random.chance(0.1);
    if (!steals) Object.assign(overheard, { requestId: uuid(random), users: [] });
    overheard.users.push(principal.name);
    return overheard.requestId;
  }

  #draw(): Call {
    const { random } = this.#deps;
    const grace =
      random.chance(0.15) && this.#deps.plan.policy
        ? {}
        : { gracePeriod: wireDuration(random.pick([0, 0, 1_000])) };
    const aimed = (...states: StreamRecord['state'][]): object => this.#target(states);
    const choices: readonly (readonly [weight: number, call: () => Call])[] = [
      [7, () => ['CreateStream', this.#claim()]],
      [6, () => ['DeleteStream', { ...aimed('ACTIVE'), ...grace }]],
      [1, () => ['UndeleteStream', aimed('DELETED')]],
      [1, () => ['AdoptStream', { ...this.#claim(), ...ADOPTION, ...this.#adopted(), ...grace }]],
      [
        2,
        () => [
          'HoldStream',
          { ...aimed(random.pick(['ACTIVE', 'DELETED', 'PURGING', 'PURGING'])), reason: 'case 17' },
        ],
      ],
      [3, () => ['ReleaseHold', this.#target([], ({ hold }) => hold !== undefined)]],
      [3, () => ['ApprovePurge', aimed('DELETED')]],
      [
        1,
        () => [
          'PausePurges',
          random.chance(0.3)
            ? { reason: 'migration' }
            : { target: aimed('DELETED', 'PURGING', 'PURGED'), reason: 'case 19' },
        ],
      ],
      [
        3,
        () => [
          'ResumePurges',
          random.chance(0.6) ? {} : { target: this.#target([], ({ purge }) => purge.paused) },
        ],
      ],
      [1, () => ['RetryPurge', { ...aimed('PURGING'), discardNewWrites: true }]],
      [0.4, () => setPolicy(drawPolicy(random))],
    ];
    let left = random.next() * choices.reduce((sum, [weight]) => sum + weight, 0);
    return (choices.find(([weight]) => (left -= weight) < 0) ?? choices[0]!)[1]();
  }

  #drawAboutGrace(): Call {
    const { random, committed, plan } = this.#deps;
    const streams = [...committed.streams.values()];
    if (random.chance(0.15)) return ['CreateStream', this.#claim()];
    if (random.chance(0.3))
      return ['DeleteStream', { ...this.#target(['ACTIVE']), gracePeriod: wireDuration(LONG_GRACE_MS) }];
    const deleted = streams.filter(({ state }) => state === 'DELETED');
    // A pause keeps a stream DELETED after the end of its grace period, so that an undelete can follow.
    if (random.chance(0.15)) return ['PausePurges', { target: this.#target(['DELETED']) }];
    if (random.chance(0.08)) return ['HoldStream', { ...this.#target(['DELETED']), reason: 'case 18' }];
    if (deleted.length === 0 || random.chance(0.3)) return ['UndeleteStream', this.#target(['DELETED'])];
    const { tenant, name, incarnation, revision } = random.pick(deleted);
    this.#previewed.push({
      tenant,
      name,
      etag: toEtag(revision),
      ...(plan.callsByName ? {} : { incarnation }),
    });
    return ['EndGracePeriod', random.pick(this.#previewed.slice(-3))];
  }

  /** A name, mostly within the limits, and a prefix that may be somebody else's. */
  #claim(): object {
    const { random, principal, plan } = this.#deps;
    const tenant = random.pick(random.chance(0.9) ? (principal.streams?.tenants ?? TENANTS) : TENANTS);
    // With one name, its incarnations meet more often.
    const name = plan.callsByName ? NAMES[0] : random.pick(NAMES);
    if (random.chance(0.15)) return { tenant, name, prefix: random.pick(OLD_FOLDERS) };
    return { tenant, name, prefix: plan.ownPrefixes ? `${tenant}/${name}/` : '' };
  }

  #adopted(): object {
    const { random, plan } = this.#deps;
    if (!plan.hasOccupiedFolders || random.chance(0.4)) return { prefix: random.pick(OLD_FOLDERS) };
    const { prefix, yieldsToForce } = random.pick(OCCUPIED_FOLDERS);
    return { prefix, force: !yieldsToForce && random.chance(0.7) };
  }

  /** A stream in one of these states, or that matches, if there is one. It may be outside the limits. */
  #target(states: readonly StreamRecord['state'][], matches = (_: StreamRecord) => false): object {
    const { random, committed, plan } = this.#deps;
    const fitting = [...committed.streams.values()].filter(
      (stream) => states.includes(stream.state) || matches(stream),
    );
    if (fitting.length === 0) return { tenant: random.pick(TENANTS), name: random.pick(NAMES) };
    const { tenant, name, incarnation } = random.pick(fitting);
    return plan.callsByName && random.chance(0.8) ? { tenant, name } : { tenant, name, incarnation };
  }
}

const ADOPTION = { adoptAs: 'ADOPT_AS_DELETED', force: true, execute: true } as const;

export function setPolicy({ minGracePeriodMs, defaultGracePeriodMs = 0, purgesPerHourMax }: Policy): Call {
  const policy = {
    minGracePeriod: wireDuration(minGracePeriodMs),
    defaultGracePeriod: wireDuration(defaultGracePeriodMs),
    ...(purgesPerHourMax === undefined ? {} : { purgesPerHourMax }),
  };
  return ['SetPolicy', { policy }];
}
