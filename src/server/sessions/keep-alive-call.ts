/**
 * One KeepAlive call: the frames of one session. The leader answers each frame once, in order. A node that
 * does not lead forwards the whole call, so that all frames of one call reach the same leader.
 *
 * Frames are read one at a time, so a fast sender uses no memory here. Any error ends the call. The holder of
 * the session then opens another call and loses nothing, because the lease remains valid until it expires.
 */
import type { ClientDuplexStream, ServerDuplexStream } from '@grpc/grpc-js';
import { sessionOwner } from '../../access/roles.js';
import type { ClusterApi } from '../../node/api/cluster-api.js';
import type { SessionsApi } from '../../node/api/session-api.js';
import type { RequestOf, ResponseOf } from '../../rpc/methods.js';
import { ingestServiceDefinition } from '../../rpc/proto.js';
import { fromCallError } from '../../rpc/status.js';
import { onAbort } from '../../shared/abort.js';
import { type Deferred, deferred } from '../../shared/deferred.js';
import { invalidArgument, SextonError } from '../../shared/errors.js';
import { sessionScopeOf } from '../admission/principal-limits.js';
import type { StreamScope } from '../grpc/calls.js';
import { ALLOWED } from '../../shared/history-knowledge.js';
import type { LeaderRouter } from '../grpc/leader-router.js';
import type { Decoded } from '../grpc/tolerant-definition.js';
import type { HistoryCheck } from '../process/history-check.js';
import { fromKeepAlive, sessionIdOf, toKeepAliveResponse } from './messages.js';

export interface KeepAliveDeps {
  readonly sessions: SessionsApi;
  readonly cluster: ClusterApi;
  readonly leader: LeaderRouter;
  /** Undefined: everything is allowed. */
  readonly history?: Pick<HistoryCheck, 'knowledge'> | undefined;
}

type IncomingCall = ServerDuplexStream<Decoded<RequestOf<'KeepAlive'>>, ResponseOf<'KeepAlive'>>;
type LeaderCall = ClientDuplexStream<RequestOf<'KeepAlive'>, ResponseOf<'KeepAlive'>>;

export class KeepAliveCall {
  readonly #deps: KeepAliveDeps;
  readonly #call: IncomingCall;
  readonly #scope: StreamScope<ResponseOf<'KeepAlive'>>;
  readonly #ended: Deferred<void> = deferred();
  #sessionId: string | undefined;
  #lastSequence = 0;
  /** The answer to the frame that the leader has not answered yet. There is at most one. */
  #forwarded: Deferred<ResponseOf<'KeepAlive'>> | undefined;
  #atLeader: LeaderCall | undefined;

  constructor(deps: KeepAliveDeps, call: IncomingCall, scope: StreamScope<ResponseOf<'KeepAlive'>>) {
    this.#deps = deps;
    this.#call = call;
    this.#scope = scope;
  }

  /** Resolves when the sender has half-closed the call. Rejects with the error that ends the call. */
  async run(): Promise<void> {
    const call = this.#call;
    const { signal } = this.#scope;
    const lane = this.#scope.laneOf('KeepAlive');
    const forget = onAbort(signal, () => this.#ended.reject(signal.reason));
    call.on('data', (frame: Decoded<RequestOf<'KeepAlive'>>) => {
      call.pause();
      // Thousands of sessions report at the same moment when a purge starts.
      lane.admit(this, {
        timeoutMs: Infinity,
        isGone: () => signal.aborted,
        begin: () => this.#begin(frame),
      });
    });
    call.on('end', () => {
      this.#ended.resolve();
    });
    call.on('error', (error: Error) => {
      this.#ended.reject(error);
    });
    try {
      await this.#ended.promise;
    } finally {
      forget();
      this.#atLeader?.cancel();
    }
  }

  #begin(frame: Decoded<RequestOf<'KeepAlive'>>): void {
    this.#answer(frame).then(
      () => this.#call.resume(),
      (error: unknown) => {
        this.#ended.reject(error);
      },
    );
  }

  async #answer(decoded: Decoded<RequestOf<'KeepAlive'>>): Promise<void> {
    const leave = this.#scope.laneOf('KeepAlive').enter(Infinity);
    await this.#scope.writer.write(await this.#responseTo(decoded).finally(leave));
  }

  async #responseTo(decoded: Decoded<RequestOf<'KeepAlive'>>): Promise<ResponseOf<'KeepAlive'>> {
    if (!decoded.ok) throw decoded.error;
    // The first released API had only this meaning of a drained revision, and its programs cannot know the header.
    const { isForwarded, namesCluster } = this.#scope.call;
    const frame = isForwarded || namesCluster ? decoded.request : { ...decoded.request, countsDeletes: true };
    const sessionId = sessionIdOf(frame.sessionId, this.#deps.cluster.clusterUid());
    this.#sessionId ??= frame.sessionId;
    if (frame.sessionId !== this.#sessionId) {
      throw invalidArgument('session_id', `must be ${this.#sessionId}, as in the first frame of the call`);
    }
    const report = fromKeepAlive(frame, this.#lastSequence);
    this.#lastSequence = frame.sequence;
    if (sessionId === undefined) throw neverExisted(frame.sessionId);

    const sessions = this.#deps.sessions.asLeader();
    if (sessions === undefined) return this.#forward(frame);
    const { principal } = this.#scope.call;
    const lease = await sessions.keepAlive({
      sessionId,
      ...report,
      by: sessionOwner(principal),
      scope: sessionScopeOf(principal),
    });
    return toKeepAliveResponse(frame.sequence, lease, Math.min(this.#doubtedUpTo(), lease.revision));
  }

  /** A gateway's refusal of events is a discard too. A leader that has not looked for lost history cannot vouch for any tombstone. */
  #doubtedUpTo(): number {
    const { history, sessions } = this.#deps;
    return ALLOWED[history?.knowledge ?? 'recent'].discard
      ? (sessions.recovery()?.inheritedUpTo ?? 0)
      : Infinity;
  }

  #forward(frame: RequestOf<'KeepAlive'>): Promise<ResponseOf<'KeepAlive'>> {
    const answer = deferred<ResponseOf<'KeepAlive'>>();
    this.#forwarded = answer;
    this.#atLeader ??= this.#openAtLeader();
    this.#atLeader.write(frame);
    return answer.promise;
  }

  #openAtLeader(): LeaderCall {
    const call = this.#deps.leader.openAtLeader(ingestServiceDefinition.KeepAlive, this.#scope.call);
    call.on('data', (response: ResponseOf<'KeepAlive'>) => {
      this.#forwarded?.resolve(response);
      this.#forwarded = undefined;
    });
    // Also between two frames: the holder then has the rest of the lease to open another call.
    const lost = (error: unknown): void => {
      this.#forwarded?.reject(error);
      this.#ended.reject(error);
    };
    call.on('error', (error) => {
      lost(forwardingError(fromCallError(error, { readOnly: true })));
    });
    call.on('end', () => {
      lost(new SextonError('NO_LEADER', 'the leader has ended the call'));
    });
    return call;
  }
}

/**
 * Leaves an error from the leader as it is. A connection that broke on the way means that there is no leader
 * for now.
 */
function forwardingError(error: SextonError): SextonError {
  if (error.metadata['grpc_code'] === undefined) return error;
  return new SextonError('NO_LEADER', `forwarded to the leader: ${error.rawMessage}`, { cause: error });
}

function neverExisted(sessionId: string): SextonError {
  return new SextonError('SESSION_EXPIRED', `session ${sessionId} never existed; open one first`, {
    metadata: { session_id: sessionId },
  });
}
