/**
 * Gives every call of a client to the lane of its method (`service/server/methods.ts`), and reports refusals. Each lane applies the rule of
 * `call-lane.ts` by itself, so a flood in one lane costs the others only its share of the loop's budget. Raft passes through no lane.
 */
import type { ProcessAlarm } from '../../node/api/alarm.js';
import type { Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import { CallLane, type LaneDeps, type LaneLimits } from './call-lane.js';
import type { LoopBudget } from './loop-budget.js';

/** A streaming call waits for its turn, but never counts as in progress. */
const NO_WINDOW = { inProgressMin: Infinity, inProgressMax: Infinity };
/** Opening one is expensive. A renewal takes about ten iterations of the event loop on its way through the cluster, so steps must be short. */
const STREAMING = { ...NO_WINDOW, callsPerStep: 4 };

const LANES = {
  /** New keep-alive calls. The library waits 2 s for the first answer, and then opens another one. */
  lease: { ...STREAMING, inOrderMsMax: 250 },
  /** Thousands of them open after a failover. */
  watch: STREAMING,
  /** What saves data, or changes the members. */
  control: { inProgressMin: 64, inProgressMax: 2_048 },
  /** The leader's status. It is expensive, and the leader cannot tell apart the callers of a follower, so they wait there. */
  status: { inProgressMin: 16, inProgressMax: 32 },
  /** Reads of one stream, which uploads wait for. Any number of them share one round trip to the majority, so a small window only idles. */
  read: { inProgressMin: 512, inProgressMax: 2_048 },
  /** Changes of one stream. */
  ordinary: { inProgressMin: 64, inProgressMax: 4_096 },
  /** Each of these can cost as much as a hundred others. */
  list: { inProgressMin: 4, inProgressMax: 32 },
} as const satisfies Readonly<Record<string, LaneLimits>>;

/** A frame costs a fraction of a call. More frames than calls begin in a step, so frames never pile up behind new calls. */
const FRAMES: LaneLimits = { ...NO_WINDOW, callsPerStep: 128 };

export type Lane = keyof typeof LANES;

export const LANE_NAMES = Object.keys(LANES) as readonly Lane[];

/** Clients add jitter. */
const RETRY_AFTER_MS = 500;

/** The same for all calls, so that it is encoded only once. */
export const OVERLOAD_REFUSAL = new SextonError(
  'TOO_MANY_REQUESTS',
  'this member is overloaded, and did not begin the call',
  { retryAfterMs: RETRY_AFTER_MS },
);

/** Beyond so many waiting keep-alives, the leader opens no session. */
const FRAMES_BEHIND_MAX = 128;
/** The alarm ends this long after the last refusal. */
const ALARM_MS = 30_000;

export interface AdmissionDeps extends Omit<LaneDeps, 'onRefused'> {
  readonly onRefused: (lane: Lane) => void;
}

/** The admission of a node that runs on this process's event loop. */
export function processAdmission(
  clock: Clock,
  { defer }: LoopBudget,
  onRefused: AdmissionDeps['onRefused'],
): CallAdmission {
  return new CallAdmission({
    clock,
    onRefused,
    defer,
    idleMs: () => performance.eventLoopUtilization().idle,
  });
}

export class CallAdmission {
  readonly lanes: Readonly<Record<Lane, CallLane>>;
  /** For the frames of open keep-alive calls. They are never refused. */
  readonly frames: CallLane;
  readonly #deps: AdmissionDeps;
  #refusedMs = -Infinity;
  /** The address of the connection that was refused last. The more calls one has refused, the more likely it is this one. */
  #refusedPeer: string | undefined;

  constructor(deps: AdmissionDeps) {
    this.#deps = deps;
    const lane = (name: Lane): CallLane =>
      new CallLane({ ...deps, onRefused: (caller) => this.#refused(name, caller) }, LANES[name]);
    this.frames = new CallLane({ ...deps, onRefused: () => undefined }, FRAMES);
    this.lanes = {
      lease: lane('lease'),
      watch: lane('watch'),
      control: lane('control'),
      status: lane('status'),
      read: lane('read'),
      ordinary: lane('ordinary'),
      list: lane('list'),
    };
  }

  /** Throws TOO_MANY_REQUESTS. A session is a promise to answer its keep-alives, and those of the open sessions come first. */
  admitSession(): void {
    if (this.lanes.lease.waitingCount + this.frames.waitingCount <= FRAMES_BEHIND_MAX) return;
    this.#refused('lease');
    const text =
      'the leader is behind with the keep-alives of the open sessions, and did not open another one';
    throw new SextonError('TOO_MANY_REQUESTS', text, { retryAfterMs: RETRY_AFTER_MS });
  }

  alarms(): readonly ProcessAlarm[] {
    if (this.#deps.clock.monotonicMs() - this.#refusedMs > ALARM_MS) return [];
    const from = this.#refusedPeer === undefined ? '' : `, most recently from ${this.#refusedPeer}`;
    const message = `more calls arrive than it can answer in time, and it has refused some in the last ${ALARM_MS / 1000} s${from}`;
    return [{ kind: 'CALLS_REFUSED', message }];
  }

  #refused(lane: Lane, caller?: unknown): void {
    this.#refusedPeer = typeof caller === 'string' ? caller : undefined;
    this.#refusedMs = this.#deps.clock.monotonicMs();
    this.#deps.onRefused(lane);
  }
}
