/**
 * A state of the model, and its small bounds: one name with two incarnations, of which the first may be purged; one
 * session of one ingest node; two uploads at a time; two leaders, A and then B, where A may continue without knowing
 * that it is deposed; one request in the hand of each, and one more on its way; one undelete; at most one write by a node that
 * has no session, and at most one new incarnation that such a node begins; a node that is asked to forget takes the stream
 * up again once; one hold or pause; one restore.
 *
 * Each incarnation has one object, the key that every upload writes: the worst case, and Parseable's `.stream/.stream.json`.
 * Where a prefix is reused both incarnations have the same key. Nothing counts up, so the space is finite, and
 * uploads and requests may follow each other without end.
 */
import { assert } from '../../src/shared/assert.js';
import type { LifecycleState } from '../../src/service/catalog/lifecycle.js';
import type { Stop, UploadOutcome } from './guards.js';
import type { Config } from './step.js';

export type Incarnation = 1 | 2;

export interface Upload {
  readonly incarnation: Incarnation;
  /** `stray`: begun when no OPEN session covered it, which the rules forbid. */
  readonly client: UploadOutcome | 'stray';
  /** At the store: not applied yet. */
  readonly isFlying: boolean;
}

export type Leader = 'A' | 'B';

export interface Purger {
  /**
   * `empty`: a complete listing has shown nothing; `younger`: nothing but a new incarnation; `answered`: its delete request
   * has ended.
   */
  readonly step: 'idle' | 'empty' | 'younger' | 'answered' | 'prepared' | 'confirmed' | 'sent';
  /** reusable_after lies beyond its expiry: prepared before PURGED was committed, or under the fence of a sweep. */
  readonly isFenced: boolean;
  /** Its request goes through only while the key holds the object of this incarnation. 0: whatever it holds. */
  readonly ifIncarnation: Incarnation | 0;
}

export const IDLE: Purger = { step: 'idle', isFenced: true, ifIncarnation: 0 };

export interface State {
  readonly incarnation1: LifecycleState;
  readonly incarnation2: LifecycleState;
  /** Of incarnation 1, DELETED. */
  readonly graceOver: boolean;
  /** Of incarnation 1, PURGED. */
  readonly fencePassed: boolean;
  readonly undeletes: number;
  /** Writes to come below the prefix of incarnation 1, once it is PURGED, by a node that has no session. */
  readonly strays: number;
  /** reusable_after of incarnation 1 lies beyond every request that a sweep prepares now. */
  readonly sweepFenced: boolean;

  /**
   * Changes on their way to the node's watch, oldest first: C2 is "incarnation 2 created", then D, U, and P for a drain that begins.
   */
  readonly pending: string;
  /** The incarnation that its view shows as ACTIVE. */
  readonly sees: Incarnation | 0;
  /** How many of the pending changes are older than the session. */
  readonly behind: number;
  readonly session: 'none' | 'OPEN' | 'EXPIRED' | 'gone';
  /** By the node's own clock. */
  readonly leaseIsSure: boolean;
  /** Whether the drain of incarnation 1 waits for the session. */
  readonly barrier: 'free' | 'owed' | 'drained';
  /** In a fixed order: which of the two is which makes no difference. */
  readonly uploads: readonly Upload[];

  /** `electing`: A is deposed, B has not committed an entry of its own yet. */
  readonly leadership: 'A' | 'electing' | 'B';
  /** Incarnation 1 as A saw it last, once A is deposed. */
  readonly frozen: LifecycleState;
  /** In the log and not committed. */
  readonly proposal: 'none' | 'beginDrain' | 'beginPurge' | 'expireSession';
  readonly a: Purger;
  readonly b: Purger;
  /** A request that its sender has given up, or that the network repeats. */
  readonly late: 'none' | 'fenced' | 'unfenced';
  readonly lateIfIncarnation: Incarnation | 0;

  /** Of a forgetting node: it has incarnation 1, and uploads what it is sent. */
  readonly isHeld: boolean;
  /** It has forgotten the stream once: what it uploaded before is of no use to the stream any more. */
  readonly hasForgotten: boolean;
  /** Its helper. `waits`: for the uploads that were under way when the node forgot; `settled`: they are over. */
  readonly helper: 'idle' | 'waits' | 'settled';
  /** How often a client will still make it take the stream up. */
  readonly takeUps: number;

  /** The incarnation that a node has begun behind the catalog: metadata first, then an object under the key that recurs. */
  readonly recreated: 'none' | 'metadata' | 'data';

  /** `over`: the one hold or pause has ended. */
  readonly stop: 'never' | 'hold' | 'pause' | 'over';
  readonly isRestored: boolean;

  readonly object1: boolean;
  readonly object2: boolean;
}

/** Incarnation 1 exists, the ingest node watches, A leads. */
const INITIAL: State = {
  incarnation1: 'ACTIVE',
  incarnation2: 'ABSENT',
  graceOver: false,
  fencePassed: false,
  undeletes: 1,
  strays: 0,
  sweepFenced: false,
  pending: '',
  sees: 1,
  behind: 0,
  session: 'none',
  leaseIsSure: false,
  barrier: 'free',
  uploads: [],
  leadership: 'A',
  frozen: 'ABSENT',
  proposal: 'none',
  a: IDLE,
  b: IDLE,
  late: 'none',
  lateIfIncarnation: 0,
  isHeld: false,
  hasForgotten: false,
  helper: 'idle',
  takeUps: 0,
  recreated: 'none',
  stop: 'never',
  isRestored: false,
  object1: false,
  object2: false,
};

export function initialState({ withStray, withForgettingNode }: Config): State {
  const strays = withStray ? 1 : 0;
  return withForgettingNode ? { ...INITIAL, strays, isHeld: true, takeUps: 1 } : { ...INITIAL, strays };
}

export const UPLOADS_MAX = 2;
export const INCARNATIONS: readonly Incarnation[] = [1, 2];

/** A purge waits for the session that exists at this moment. */
export function newBarrier({ session }: State): State['barrier'] {
  return session === 'OPEN' || session === 'EXPIRED' ? 'owed' : 'free';
}

export function stopOf({ stop }: State): Stop {
  return stop === 'hold' || stop === 'pause' ? stop : undefined;
}

export function incarnationOf(state: State, incarnation: Incarnation): LifecycleState {
  return incarnation === 1 ? state.incarnation1 : state.incarnation2;
}

/**
 * Copies field by field. Each spread gives its result another hidden class, and a spread that sees many classes is
 * slow: it took most of the time of a search.
 */
export function copyOf(state: State): { -readonly [Field in keyof State]: State[Field] } {
  return {
    incarnation1: state.incarnation1,
    incarnation2: state.incarnation2,
    graceOver: state.graceOver,
    fencePassed: state.fencePassed,
    undeletes: state.undeletes,
    strays: state.strays,
    sweepFenced: state.sweepFenced,
    pending: state.pending,
    sees: state.sees,
    behind: state.behind,
    session: state.session,
    leaseIsSure: state.leaseIsSure,
    barrier: state.barrier,
    uploads: state.uploads,
    leadership: state.leadership,
    frozen: state.frozen,
    proposal: state.proposal,
    a: state.a,
    b: state.b,
    late: state.late,
    lateIfIncarnation: state.lateIfIncarnation,
    isHeld: state.isHeld,
    hasForgotten: state.hasForgotten,
    helper: state.helper,
    takeUps: state.takeUps,
    recreated: state.recreated,
    stop: state.stop,
    isRestored: state.isRestored,
    object1: state.object1,
    object2: state.object2,
  };
}

export function withUploads(state: State, uploads: readonly Upload[]): State {
  const [first, second] = uploads;
  const isSorted = first === undefined || second === undefined || codeOf(first) <= codeOf(second);
  const next = copyOf(state);
  next.uploads = isSorted ? uploads : [second, first];
  return next;
}

export function withPurger(state: State, leader: Leader, purger: Purger): State {
  return leader === 'A' ? { ...state, a: purger } : { ...state, b: purger };
}

/** Equal texts, equal states. */
export function encode(state: State): string {
  const { uploads, a, b } = state;
  const flags =
    (state.graceOver ? 1 : 0) +
    (state.fencePassed ? 2 : 0) +
    (state.leaseIsSure ? 4 : 0) +
    (state.object1 ? 8 : 0) +
    (state.object2 ? 16 : 0) +
    (a.isFenced ? 32 : 0) +
    (b.isFenced ? 64 : 0) +
    (state.sweepFenced ? 128 : 0) +
    (state.isHeld ? 256 : 0) +
    (state.hasForgotten ? 512 : 0) +
    (state.isRestored ? 1024 : 0);
  let uploadsText = '';
  for (const upload of uploads) uploadsText += codeOf(upload);
  // One character for each field: a long text that was joined from parts is slow as a key.
  return String.fromCharCode(
    flags,
    state.undeletes,
    state.strays,
    state.sees,
    state.behind,
    state.lateIfIncarnation,
    state.takeUps,
    a.ifIncarnation,
    b.ifIncarnation,
    numberOf(state.incarnation1),
    numberOf(state.incarnation2),
    numberOf(state.pending),
    numberOf(state.session),
    numberOf(state.barrier),
    numberOf(state.leadership),
    numberOf(state.frozen),
    numberOf(state.proposal),
    numberOf(state.late),
    numberOf(state.helper),
    numberOf(state.recreated),
    numberOf(state.stop),
    numberOf(a.step),
    numberOf(b.step),
    numberOf(uploadsText),
  );
}

const CHARACTER_CODES = 2 ** 16;
const numbers = new Map<string, number>();

/** Gives each text a number of its own. */
function numberOf(text: string): number {
  const known = numbers.get(text);
  if (known !== undefined) return known;
  assert(numbers.size < CHARACTER_CODES, 'more texts than character codes');
  numbers.set(text, numbers.size);
  return numbers.size - 1;
}

function codeOf({ incarnation, client, isFlying }: Upload): string {
  return `${client}${incarnation}${isFlying ? 'f' : ''}`;
}
