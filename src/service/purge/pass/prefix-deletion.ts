/**
 * The deletion of everything below one prefix: the state that the steps of `delete-all.ts` share. A purge and a sweep run
 * the same steps. {@link DeletionPolicy} holds the differences: when they may proceed, how they fence their requests, and
 * what they record.
 */
import { setMaxListeners } from 'node:events';
import type { KeyRules } from '../../bucket-layout/bucket-layout.js';
import type { StreamRecord } from '../../catalog/types.js';
import { onAbort } from '../../../shared/abort.js';
import { assert, assertDefined } from '../../../shared/assert.js';
import { clearStream, type Clearance, type StreamFacts } from '../../gate/destruction-gate.js';
import { ALLOWED, type Knowledge } from '../../gate/history-knowledge.js';
import { rulesOf, storeOffsetMs, type PurgeEnvironment } from '../environment.js';
import { Occupants } from '../evidence/findings.js';
import { PurgeFailure, PurgeStopped, type StopReason } from '../failure.js';
import type { ActivePurge } from '../purge-status.js';
import { DeletionSpan } from './deletion-span.js';
import { RemainderEstimate } from './estimate.js';
import { IncarnationVerifier } from './incarnation-verifier.js';
import type { KeySample } from './key-sample.js';
import type { Part } from './listed-key.js';
import { ProgressCount } from './progress.js';
import { ReuseFence, sendsConditions } from './reuse-fence.js';

/** The decisions in which a purge and a sweep differ. */
export interface DeletionPolicy {
  readonly kind: 'purge' | 'sweep';
  /** Whether the prefix still belongs to this purge or sweep, as applied here. */
  ownsPrefix(record: StreamRecord): boolean;
  /** P11: throws PurgeFailure unless the fence of the prefix outlasts a request with this wall-clock expiry. */
  assertFenced(requestDiesMs: number): void;
  /** P11: resolves when the fence of the prefix covers a delete that is prepared from now on. Throws PurgeStopped. */
  coverRequests(): Promise<void>;
  /** Limit on requests that are prepared or in flight. */
  maxParallelRequests(): number;
  /** Called when the progress has grown. */
  progressed(): void;
  /** Called for each listed object, with the time of its write by the store's clock. */
  sawWritten(writtenMs: number): void;
}

export class PrefixDeletion {
  readonly env: PurgeEnvironment;
  /** The stream's record at the start of the deletion. */
  readonly stream: StreamRecord;
  readonly keyRules: KeyRules;
  readonly progress: ProgressCount;
  readonly estimate = new RemainderEstimate();
  readonly fence = new ReuseFence();
  /** Undefined: tracing is off. */
  readonly span: DeletionSpan | undefined;
  /** Stops the deletion if an incarnation has begun below the prefix outside Sexton (P12). */
  readonly verifier: IncarnationVerifier;
  readonly occupants: Occupants;
  /** P11: deletes carry a condition, so that only the object that was listed is deleted. */
  readonly conditional: boolean;
  /** The same for keys with recurring names, even where it costs one request for each key. */
  readonly recurringConditional: boolean;
  readonly startedMs: number;
  /** The start of the purge, by the store's clock. Undefined: not recorded. */
  readonly beganMs: number | undefined;
  /** Keys that the store confirmed in the last pass of each part. If one is listed again, it is not counted again. */
  readonly confirmed: Map<Part, KeySample>;
  step: ActivePurge['step'] = 'data';
  readonly #policy: DeletionPolicy;
  readonly #stopping = new AbortController();
  readonly #forgetLeading: () => void;
  #pagesListed = 0;

  constructor(env: PurgeEnvironment, stream: StreamRecord, policy: DeletionPolicy) {
    assertPurgeablePrefix(stream.prefix);
    setMaxListeners(0, this.#stopping.signal); // One for each waiting request: the throttle's limit bounds them.
    this.#policy = policy;
    this.span = DeletionSpan.start(policy.kind, env, stream);
    this.env = this.span?.env ?? env;
    this.stream = stream;
    const rules = rulesOf(env, stream);
    this.keyRules = rules.layout.keys;
    this.verifier = new IncarnationVerifier(this.env, stream, this.keyRules);
    this.occupants = new Occupants(rules, storeOffsetMs(env), () => this.verifier.sawMetadata);
    this.conditional = stream.prefixReusable && sendsConditions(env.capabilities());
    this.recurringConditional = stream.prefixReusable && env.capabilities().conditionalDelete;
    this.startedMs = env.clock.monotonicMs();
    const { beginTimeMs } = stream.purge;
    this.beganMs =
      beginTimeMs === undefined ? undefined : beginTimeMs + (env.capabilities().clockOffsetMs ?? 0);
    this.confirmed = new Map(env.confirmed.of(stream.incarnation));
    this.progress = new ProgressCount(stream.purge, env.clock, {
      intervalMs: env.options.progressIntervalMs,
      everyObjects: env.options.progressObjects,
    });
    this.#forgetLeading = onAbort(env.leading, () => this.stop('leadership'));
  }

  /** Fires when no new request may be sent: after a pause, when nothing is left to do, or when leadership is over. */
  get stopSignal(): AbortSignal {
    return this.#stopping.signal;
  }

  /** Requests in flight complete, unless leadership is over. Idempotent: the first reason is kept. */
  stop(because: StopReason): void {
    if (!this.#stopping.signal.aborted) this.#stopping.abort(new PurgeStopped(because));
  }

  /**
   * Asks the gate (P13), with the state applied here. `confirmed`: the result of the rollback check for this request.
   * Throws PurgeStopped, PurgeFailure, StreamRecreated.
   */
  clearance(confirmed: Knowledge): Clearance<'purge' | 'sweep'> {
    const decided = this.#decide(confirmed);
    if (decided === 'unchecked') throw new PurgeStopped('paused');
    if (decided !== 'occupied') return decided;
    throw assertDefined(this.occupants.found, 'the prefix is occupied, but nothing was found');
  }

  /** Asks the gate about the point of no return, after the last look has judged what else is below the prefix. */
  mayDrain(confirmed: Knowledge): boolean {
    return typeof clearStream('drain', { ...this.#facts(confirmed), occupant: 'none' }) !== 'string';
  }

  /** For steps that destroy nothing, and that data of somebody else therefore does not stop. Throws PurgeStopped, PurgeFailure. */
  assertMayProceed(): void {
    const knowledge = this.env.cluster.knowledge();
    this.#decide(knowledge);
    if (!ALLOWED[knowledge].schedule) throw new PurgeStopped('paused');
  }

  #facts(confirmed: Knowledge): StreamFacts {
    const { cluster, ownership } = this.env;
    const record = cluster.stream(this.stream.incarnation);
    return {
      target: this.stream,
      stream: record,
      isClusterPaused: cluster.summary().purgesPaused,
      isBucketInDoubt: cluster.bucketDoubt() !== undefined,
      // The check may age during a slow quorum round, or no request could follow one. A jump of the clock still voids it.
      knowledge: ALLOWED[cluster.knowledge()].schedule ? confirmed : 'none',
      // The bucket must be ours too: two clusters never purge one bucket (P9).
      ownsPrefix: record !== undefined && this.#policy.ownsPrefix(record) && ownership.obstacle === undefined,
      occupant: this.occupants.found === undefined ? 'none' : 'other',
    };
  }

  #decide(knowledge: Knowledge): Clearance<'purge' | 'sweep'> | 'occupied' | 'unchecked' {
    this.stopSignal.throwIfAborted();
    const { obstacle } = this.env.ownership;
    const decided = clearStream(this.#policy.kind, this.#facts(knowledge));
    if (typeof decided !== 'string' || decided === 'occupied' || decided === 'unchecked') return decided;
    if (decided === 'held' || decided === 'paused') throw new PurgeStopped('paused');
    if (decided === 'not-owned' && obstacle !== undefined)
      throw new PurgeFailure('FOREIGN_MARKER', obstacle, { storeWide: true });
    throw new PurgeStopped('gone');
  }

  /** See {@link DeletionPolicy.assertFenced}. */
  assertFenced(requestDiesMs: number): void {
    this.#policy.assertFenced(requestDiesMs);
  }

  /** See {@link DeletionPolicy.coverRequests}. */
  coverRequests(): Promise<void> {
    return this.#policy.coverRequests();
  }

  get maxParallelRequests(): number {
    return this.#policy.maxParallelRequests();
  }

  sawWritten(writtenMs: number): void {
    this.#policy.sawWritten(writtenMs);
  }

  pageListed(): void {
    this.env.idleTimes[this.#policy.kind].listed(this.stream, ++this.#pagesListed);
  }

  /** Counts objects that are confirmed as deleted. */
  removed(objects: number, bytes: number, areVersions: boolean): void {
    this.progress.add(objects, bytes, areVersions);
    if (objects > 0) this.env.idleTimes[this.#policy.kind].progressed(this.stream.incarnation);
    this.#policy.progressed();
  }

  /** Counts one aborted upload. */
  uploadAborted(): void {
    this.progress.addUpload();
    this.env.idleTimes[this.#policy.kind].progressed(this.stream.incarnation);
    this.#policy.progressed();
  }

  /** Removes the listener on leadership and keeps the confirmed keys for the next attempt. Call it once, at the end. */
  dispose(): void {
    this.env.confirmed.keep(this.stream.incarnation, this.confirmed);
    this.#forgetLeading();
    this.span?.end(this.progress.removalsThisTry);
  }
}

/**
 * A prefix never names the root, a dot directory, or an empty, `.` or `..` segment (C6). This checks it again, at the last
 * place before keys are deleted. The catalog never accepts such a prefix, and a deletion below one
 * would be the worst possible fault of this program.
 */
function assertPurgeablePrefix(prefix: string): void {
  const segments = prefix.split('/');
  const closed = segments.pop() === '';
  const proper =
    segments.length > 0 && segments.every((part) => part !== '' && part !== '.' && part !== '..');
  assert(
    closed && proper && !prefix.startsWith('.'),
    () => `not a prefix that may be purged: ${JSON.stringify(prefix)}`,
  );
}
