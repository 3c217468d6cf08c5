/**
 * Admins make every kind of decision, one call after the other. Whether a call has changed anything follows from the stream before
 * it, and from the answer. Some calls are sent again later, with the same request id.
 */
import type { SextonClient, Stream } from '../../../src/client/index.js';
import { NEW_DATA_REASON } from '../../../src/service/catalog/purges/pauses.js';
import { SextonError } from '../../../src/shared/errors.js';
import { MINUTE_MS } from '../../../src/shared/time-units.js';
import { isRecoveryAlarm } from '../recovery/oracle.js';
import type { Stage } from '../scenes/stage.js';
import { uuid } from '../workload.js';
import { type Acknowledged, CLUSTER, type HistoryOracle, type Subject } from './oracle.js';

export const NAMES = ['a', 'b'];
export const BUSY = 'script';
const PRINCIPALS = ['ann', 'bob', BUSY];
const REASONS = ['case-1', 'case-2'];
/** No purge begins unless somebody ends its grace period. */
const GRACE_MS = 600 * MINUTE_MS;

type Made = Omit<Acknowledged, 'by' | 'fromMs' | 'untilMs'> | false;
type Call = (client: SextonClient, options: { readonly requestId: string }) => Promise<Made>;

/** What the API does not show in every case: the pauses of people, and those of deletes during a recovery. */
interface Pauses {
  /** By incarnation, the reason. */
  readonly ofPeople: Map<number, string>;
  readonly ofRecovery: Set<number>;
}

export class People {
  readonly #stage: Stage;
  readonly #oracle: HistoryOracle;
  readonly #count: (what: string) => void;
  readonly #clients: ReadonlyMap<string, SextonClient>;
  #pauses: Pauses = { ofPeople: new Map(), ofRecovery: new Set() };
  #repeatLast: (() => Promise<unknown>) | undefined;
  #serial = 0;
  /** In the rollback window, a stream has only one pause. */
  isInWindow = false;

  constructor(stage: Stage, oracle: HistoryOracle, count: (what: string) => void) {
    this.#stage = stage;
    this.#oracle = oracle;
    this.#count = count;
    this.#clients = new Map(PRINCIPALS.map((name) => [name, stage.clientAt(name, { name, role: 'admin' })]));
  }

  /** Returns a function that takes the people's knowledge back to this moment. */
  snapshot(): () => void {
    const { isInWindow } = this;
    const pauses = structuredClone(this.#pauses);
    return () => {
      this.#pauses = structuredClone(pauses);
      this.isInWindow = isInWindow;
      this.#repeatLast = undefined;
    };
  }

  async act(): Promise<void> {
    const { client, random } = this.#stage;
    const repeat = this.#repeatLast;
    const name = random.pick(NAMES);
    const streams = await client.listIncarnations({ name });
    const alarms = (await client.leaderStatus()).alarms;
    if (streams.length === 0 || random.chance(0.05)) await this.create(name);
    else if (random.chance(0.2))
      await this.#make(CLUSTER, random.pick(this.#callsForCluster(alarms.some(isBeforeResume))));
    else {
      const stream = random.pick(streams);
      await this.#make(stream, random.pick(this.#callsFor(stream, alarms.some(isRecoveryAlarm))));
    }
    if (repeat !== undefined && random.chance(0.2)) await repeat();
  }

  async create(name: string): Promise<void> {
    const stream = await this.#stage.client.createStream({ name }).catch(unlessRefused);
    if (stream !== undefined) this.#oracle.created(stream);
  }

  /** A script holds and releases a stream until its history is full. */
  async beBusy(name: string, rounds: number): Promise<void> {
    const stream = (await this.#stage.client.listIncarnations({ name })).find(
      ({ purge }) => !purge?.graceEnd,
    );
    if (stream === undefined) return;
    const target = { name, incarnation: stream.incarnation, reason: 'busy' };
    for (let round = 0; round < rounds; round++) {
      for (const [kind, method] of [
        ['HOLD', 'hold'],
        ['RELEASE', 'release'],
      ] as const) {
        const call: Call = async (client, options) =>
          (await client.guards[method](target, options)) && { kind, reason: 'busy' };
        await this.#make(stream, call, BUSY);
      }
    }
  }

  async admitWriters(): Promise<void> {
    const { alarms } = await this.#stage.client.leaderStatus();
    if (alarms.some(isBeforeResume)) await this.#make(CLUSTER, this.#resumeAll(true));
  }

  /** The admin overrides every blocker. The protection worlds follow them. */
  async finishRecovery(): Promise<void> {
    const { client } = this.#stage;
    while ((await client.leaderStatus()).alarms.some(isRecoveryAlarm)) {
      const ignore = (await client.finishRecovery({ validateOnly: true })).objections.map(({ name }) => name);
      await this.#make(CLUSTER, async (admin, options) => {
        const { outdated } = await admin.finishRecovery({ ...options, ignore });
        return !outdated && { kind: 'FINISH_RECOVERY' };
      });
      this.#repeatLast = undefined;
      await this.#stage.wait(5_000);
    }
  }

  async #make(subject: Subject, call: Call, by = this.#stage.random.pick(PRINCIPALS)): Promise<void> {
    const stage = this.#stage;
    const client = this.#clients.get(by)!;
    const options = { requestId: uuid(stage.random) };
    const fromMs = stage.clock.wallMs();
    const made = await call(client, options).catch(unlessRefused);
    stage.note(`${by}, '${subject.name}' ${subject.incarnation}: ${JSON.stringify(made) ?? 'refused'}`);
    if (!made) return;
    this.#count(made.kind);
    this.#oracle.acknowledged(subject, { ...made, by, fromMs, untilMs: stage.clock.wallMs() });
    this.#repeatLast = async () => {
      // The answer to a repetition must not change what the people know.
      const pauses = structuredClone(this.#pauses);
      this.#count('repetitions');
      await call(client, options).catch(unlessRefused);
      this.#pauses = pauses;
    };
  }

  #callsFor(before: Stream, isInRecovery: boolean): readonly Call[] {
    const { name, incarnation, etag, state, purge } = before;
    const target = { name, incarnation };
    const reason = this.#stage.random.pick(REASONS);
    const isHeld = before.holds.some((hold) => hold.reason === reason);
    const text = `text-${++this.#serial}`;
    const remove: Call = async (client, options) => {
      await client.deleteStream({ ...target, gracePeriodMs: GRACE_MS, note: text }, options);
      if (state === 'ACTIVE' && isInRecovery) this.#pauses.ofRecovery.add(incarnation);
      return state === 'ACTIVE' && { kind: 'DELETE', note: text };
    };
    const hold: Call = async (client, options) => {
      await client.guards.hold({ ...target, reason }, options);
      return !isHeld && { kind: 'HOLD', reason };
    };
    const release: Call = async (client, options) => {
      // A single hold ends without its reason too.
      await client.guards.release(
        isHeld && before.holds.length === 1 ? target : { ...target, reason },
        options,
      );
      return isHeld && { kind: 'RELEASE', reason };
    };
    if (state === 'ACTIVE') return [remove, remove, remove, hold, release, release];
    return [
      remove,
      hold,
      release,
      release,
      async (client, options) => {
        await client.undeleteStream(target, options);
        this.#pauses.ofPeople.delete(incarnation);
        this.#pauses.ofRecovery.delete(incarnation);
        return { kind: 'UNDELETE' };
      },
      async (client, options) => {
        await client.pausePurges(target, { ...options, reason: text });
        return this.#paused(incarnation, text);
      },
      async (client, options) => {
        await client.resumePurges(target, options);
        return this.#resumed(incarnation);
      },
      async (client, options) => {
        const after = await client.guards.approve(target, options);
        return !purge?.approval && after.purge?.approval !== undefined && { kind: 'APPROVE' };
      },
      async (client, options) => {
        const after = await client.guards.endGracePeriod({ ...target, etag }, options);
        return !purge?.graceEnd && after.purge?.graceEnd !== undefined && { kind: 'END_GRACE_PERIOD' };
      },
      async (client, options) => {
        // A running purge takes a discard back by itself, at a moment that the people cannot know.
        const discardNewWrites = !purge?.graceEnd;
        await client.retryPurge({ ...target, discardNewWrites }, options);
        return discardNewWrites && !purge?.discardNewWrites && { kind: 'DISCARD_NEW_WRITES' };
      },
    ];
  }

  #callsForCluster(areWritersWaiting: boolean): readonly Call[] {
    const budget = 1_000 + ++this.#serial;
    const reason = `text-${this.#serial}`;
    return [
      async (client, options) => {
        await client.guards.setPolicy({ purgesPerHourMax: budget }, options);
        return { kind: 'SET_POLICY', budget };
      },
      async (client, options) => {
        const { policy } = await client.guards.getPolicy();
        await client.guards.removePolicy(options);
        return policy !== undefined && { kind: 'REMOVE_POLICY' };
      },
      async (client, options) => {
        await client.pausePurges('cluster', { ...options, reason });
        return this.#paused(CLUSTER.incarnation, reason);
      },
      this.#resumeAll(areWritersWaiting),
    ];
  }

  #resumeAll(areWritersWaiting: boolean): Call {
    return async (client, options) => {
      await client.resumePurges('cluster', options);
      return areWritersWaiting ? { kind: 'ADMIT_WRITERS' } : this.#resumed(CLUSTER.incarnation);
    };
  }

  #paused(incarnation: number, reason: string): Made {
    const { ofPeople, ofRecovery } = this.#pauses;
    if (ofPeople.has(incarnation) || (this.isInWindow && ofRecovery.has(incarnation))) return false;
    ofPeople.set(incarnation, reason);
    return { kind: 'PAUSE', reason };
  }

  /** The first resume ends the pause of the recovery, and the next one that of the person. */
  #resumed(incarnation: number): Made {
    const { ofPeople, ofRecovery } = this.#pauses;
    if (ofRecovery.delete(incarnation)) return { kind: 'RESUME', reason: NEW_DATA_REASON };
    const reason = ofPeople.get(incarnation);
    ofPeople.delete(incarnation);
    return reason !== undefined && { kind: 'RESUME', reason };
  }
}

function isBeforeResume({ kind }: { readonly kind: string }): boolean {
  return kind === 'PURGES_PAUSED_AFTER_RESTORE';
}

/** The client repeats a call for longer than any fault lasts, so every outcome is known. */
function unlessRefused(error: unknown): undefined {
  // After a lost answer, the client cannot tell whether a role has changed between its tries. Here none does.
  if (error instanceof SextonError && error.reason === 'OUTCOME_UNKNOWN') {
    const { cause } = error;
    if (cause instanceof SextonError && cause.reason === 'PERMISSION_DENIED') return undefined;
  }
  const isRefusal =
    error instanceof SextonError && (error.advice === 'never' || error.reason === 'STORAGE_NOT_READY');
  if (!isRefusal || error.reason === 'INTERNAL') throw error;
  return undefined;
}
