/**
 * One KeepAlive call: the frames of one session. Each frame gets one answer, in order. The call stays at this member when the leader
 * changes (`keep-alive-relay.ts`).
 *
 * Frames are read one at a time, so a fast sender uses no memory here. Any error ends the call. The holder of
 * the session then opens another call and loses nothing, because the lease remains valid until it expires.
 */
import type { ServerDuplexStream } from '@grpc/grpc-js';
import type { ClusterApi } from '../../node/api/cluster-api.js';
import type { RequestOf, ResponseOf } from '../../../rpc/methods.js';
import { onAbort } from '../../../shared/abort.js';
import type { Clock } from '../../../shared/clock.js';
import { invalidArgument, SextonError } from '../../../shared/errors.js';
import type { StreamScope } from '../grpc/calls.js';
import type { Decoded } from '../grpc/tolerant-definition.js';
import type { KeepAliveRelay } from './keep-alive-relay.js';
import { fromKeepAlive, sessionIdOf } from './messages.js';
import { neverExisted } from './renewal.js';

export interface KeepAliveDeps {
  readonly clock: Clock;
  readonly cluster: ClusterApi;
  readonly relay: KeepAliveRelay;
}

type Frame = RequestOf<'KeepAlive'>;
type IncomingCall = ServerDuplexStream<Decoded<Frame>, ResponseOf<'KeepAlive'>>;

export class KeepAliveCall {
  readonly #deps: KeepAliveDeps;
  readonly #call: IncomingCall;
  readonly #scope: StreamScope<ResponseOf<'KeepAlive'>>;
  readonly #ended: PromiseWithResolvers<void> = Promise.withResolvers();
  #sessionId: string | undefined;
  #lastSequence = 0;
  #isAnswering = false;
  #isHalfClosed = false;
  #isOver = false;
  /** The signal alone would miss a call that this member has ended with an error. */
  readonly #isGone = (): boolean => this.#isOver || this.#scope.signal.aborted;
  #stopWatchingLeader: (() => void) | undefined;

  constructor(deps: KeepAliveDeps, call: IncomingCall, scope: StreamScope<ResponseOf<'KeepAlive'>>) {
    this.#deps = deps;
    this.#call = call;
    this.#scope = scope;
  }

  /** Resolves when the sender has half-closed the call, and has all its answers. Rejects with the error that ends the call. */
  async run(): Promise<void> {
    const call = this.#call;
    const { signal, frameLane } = this.#scope;
    const forget = onAbort(signal, () => this.#ended.reject(signal.reason));
    call.on('data', (frame: Decoded<Frame>) => {
      call.pause();
      this.#isAnswering = true;
      const receivedMs = this.#deps.clock.monotonicMs();
      // Thousands of sessions report at the same moment when a purge starts.
      frameLane.admit(this, {
        timeoutMs: Infinity,
        isGone: this.#isGone,
        begin: () => void this.#answer(frame, receivedMs).catch(this.#ended.reject),
      });
    });
    call.on('end', () => {
      this.#isHalfClosed = true;
      if (!this.#isAnswering) this.#ended.resolve();
    });
    call.on('error', this.#ended.reject);
    try {
      await this.#ended.promise;
    } finally {
      this.#isOver = true;
      forget();
      this.#stopWatchingLeader?.();
    }
  }

  async #answer(decoded: Decoded<Frame>, receivedMs: number): Promise<void> {
    if (this.#isOver) return;
    const { call, writer } = this.#scope;
    const frame = this.#validated(decoded);
    this.#stopWatchingLeader?.();
    this.#stopWatchingLeader = frame.objection === '' ? undefined : this.#endWithLeader();
    const answer = await this.#deps.relay.renew({
      frame,
      principal: call.principal,
      receivedMs,
      isGone: this.#isGone,
    });
    if (this.#isOver) return;
    await writer.write(answer);
    this.#isAnswering = false;
    if (this.#isHalfClosed) this.#ended.resolve();
    else this.#call.resume();
  }

  /**
   * A new leader waits for everything that a session reports, except for a veto: it cannot know that there is one. The end of
   * the call makes the holder repeat it at once.
   */
  #endWithLeader(): () => void {
    return this.#deps.cluster.onLeaderChanged(() =>
      this.#ended.reject(
        new SextonError('NO_LEADER', 'the leader has changed; send the veto (`objection`) again'),
      ),
    );
  }

  /** A wrong frame is refused at once, even while there is no leader. */
  #validated(decoded: Decoded<Frame>): Frame {
    if (!decoded.ok) throw decoded.error;
    const frame = decoded.request;
    const sessionId = sessionIdOf(frame.sessionId, this.#deps.cluster.clusterUid());
    this.#sessionId ??= frame.sessionId;
    if (frame.sessionId !== this.#sessionId) {
      throw invalidArgument('session_id', `must be ${this.#sessionId}, as in the first frame of the call`);
    }
    fromKeepAlive(frame, this.#lastSequence);
    this.#lastSequence = frame.sequence;
    if (sessionId === undefined) throw neverExisted(frame.sessionId);
    // With `renew_only` this list has no meaning and no limit. It could make a batch too large for the leader.
    return frame.renewOnly ? { ...frame, takenUp: [] } : frame;
  }
}
