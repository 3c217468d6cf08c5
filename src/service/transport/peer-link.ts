/**
 * The outgoing connection to one other member: a long-lived Connect call that is opened again whenever it
 * ends. Everything that is sent in one turn of the event loop leaves in one frame. While the connection
 * cannot accept more, items wait in a bounded queue. Items that do not fit the queue are dropped, and so are
 * all items while there is no connection: consensus repeats what matters, and old messages are useless.
 *
 * An append request without entries announces a commit. It waits a moment for the next item, so that a caller who writes one entry
 * after the other costs two frames for each, not four. To consensus this is a delay of the network, and the order stays the same.
 */
import { type ClientDuplexStream, Metadata, status as grpcStatus, type ServiceError } from '@grpc/grpc-js';
import type { ConnectResponse__Output } from '../../generated/sexton/raft/v1/ConnectResponse.js';
import type { Member } from '../raft/types.js';
import { callErrorText } from '../../rpc/connection.js';
import { assertDefined } from '../../shared/assert.js';
import { estimateItemBytes, PEER_PROTOCOL_VERSION, type PeerFrame } from './wire/raft-wire.js';
import type { RaftClient } from './wire/raft-service.js';
import { backoffMs } from '../../shared/backoff.js';
import type { Clock, Timer } from '../../shared/clock.js';
import type { Logger } from '../../shared/logger.js';
import type { Random } from '../../shared/random.js';
import type { PeerFailures } from './peer-failures.js';
import type { HandshakeInfo, PeerItem } from './transport.js';

/** The maximum size of a frame. Only a single larger item may exceed it. */
const FRAME_BYTES = 2 * 1024 * 1024;
/** The maximum size of the queue for a slow connection. */
const QUEUE_BYTES = 32 * 1024 * 1024;
/** How long the announcement of a commit waits for another item. Watches on followers are late by this much. */
const LINGER_MS = 5;
/** After the peer has forwarded a proposal, announcements do not wait for this long. */
const AWAITED_MS = 1_000;
/** A backstop for a peer or proxy that accepts the connection and never answers Hello. Connecting has a shorter limit. */
const HELLO_TIMEOUT_MS = 15_000;
const RECONNECT = { initialMs: 20, maxMs: 1_000 } as const;

export interface PeerLinkDeps {
  readonly member: Member;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly failures: PeerFailures;
  readonly processEpoch: number;
  readonly defer: (callback: () => void) => void;
  /** Opens a channel to the member. */
  readonly connect: () => RaftClient;
  /** The current handshake information of this node. */
  readonly info: () => HandshakeInfo;
  /** An established connection broke, and a new one was refused. */
  readonly unreachable: () => void;
  readonly dropped: () => void;
  /** Returns what is wrong with the answer to Hello. Undefined: nothing, so the connection is established. */
  readonly checkAck: (response: ConnectResponse__Output) => string | undefined;
}

type Call = ClientDuplexStream<PeerFrame, ConnectResponse__Output>;

interface Connection {
  readonly call: Call;
  readonly client: RaftClient;
}

type LinkState =
  | { readonly kind: 'waiting'; readonly timer: Timer }
  | (Connection & { readonly kind: 'connecting'; readonly timer: Timer })
  | (Connection & { readonly kind: 'connected'; readonly bootId: number | undefined })
  | { readonly kind: 'closed' };

export class PeerLink {
  readonly #deps: PeerLinkDeps;
  #state: LinkState;
  #items: PeerItem[] = [];
  #queuedBytes = 0;
  #flushAsked = false;
  #linger: Timer | undefined;
  #commitsAwaitedUntilMs = -Infinity;
  #blocked = false;
  #failures = 0;
  /** There was a connection, and `unreachable` has not been called since. */
  #wasConnected = false;
  /** The peer's process that this link has last heard from. */
  #peerBootId: number | undefined;

  constructor(deps: PeerLinkDeps) {
    this.#deps = deps;
    this.#state = { kind: 'closed' };
    this.#open();
  }

  get member(): Member {
    return this.#deps.member;
  }

  get isConnected(): boolean {
    return this.#state.kind === 'connected';
  }

  /** Undefined: there is no connection now. */
  get client(): RaftClient | undefined {
    return this.#state.kind === 'connected' ? this.#state.client : undefined;
  }

  send(item: PeerItem): void {
    const bytes = estimateItemBytes(item);
    if (this.#state.kind !== 'connected' || this.#queuedBytes + bytes > QUEUE_BYTES) {
      this.#deps.dropped();
      return;
    }
    this.#items.push(item);
    this.#queuedBytes += bytes;
    if (this.#flushAsked || this.#blocked) return;
    if (announcesCommit(item) && this.#deps.clock.monotonicMs() > this.#commitsAwaitedUntilMs) {
      this.#linger ??= this.#deps.clock.setTimer(LINGER_MS, () => this.#flush());
      return;
    }
    this.#flushAsked = true;
    this.#deps.defer(() => {
      this.#flushAsked = false;
      this.#flush();
    });
  }

  /** The peer has forwarded a proposal. It can answer its caller only when it hears of the commit. */
  peerAwaitsCommit(): void {
    this.#commitsAwaitedUntilMs = this.#deps.clock.monotonicMs() + AWAITED_MS;
  }

  /**
   * The peer has just connected to this node, so it runs: connect now instead of waiting for the back-off to
   * end. Until then this node would hear the peer but could not answer. If a leader died in that time, its
   * replacement would take an election timeout longer.
   *
   * A peer that has restarted may be at another address, and its old one neither closes a connection nor refuses an attempt. Its new
   * `bootId` therefore ends both. That happens once for each restart.
   *
   * Any other attempt stays, whatever its age. Its Hello may be on the way, so two distant members would cancel each other's attempts for
   * ever. If it goes to an old address, the connect limit ends it, and the next one follows with the shortest back-off.
   */
  peerIsUp(bootId: number): void {
    const state = this.#state;
    const hasRestarted = (this.#peerBootId ?? bootId) !== bootId;
    this.#peerBootId = bootId;
    if (state.kind === 'connecting') this.#failures = 0;
    const isWorthKeeping =
      state.kind === 'closed' ||
      (state.kind === 'connecting' && !hasRestarted) ||
      (state.kind === 'connected' && state.bootId === bootId);
    if (isWorthKeeping) return;
    this.close();
    this.#open();
  }

  close(): void {
    const state = this.#state;
    this.#state = { kind: 'closed' };
    this.#forgetQueue();
    if ('timer' in state) state.timer.cancel();
    if ('call' in state) {
      state.call.cancel();
      state.client.close();
    }
  }

  #flush(): void {
    this.#stopLingering();
    const state = this.#state;
    if (state.kind !== 'connected' || this.#blocked) return;
    while (this.#items.length > 0) {
      if (!state.call.write({ kind: 'batch', items: this.#takeFrame() })) {
        this.#blocked = true;
        state.call.once('drain', () => {
          this.#blocked = false;
          this.#flush();
        });
        return;
      }
    }
  }

  #takeFrame(): PeerItem[] {
    let bytes = 0;
    let count = 0;
    for (const item of this.#items) {
      const more = estimateItemBytes(item);
      if (count > 0 && bytes + more > FRAME_BYTES) break;
      bytes += more;
      count++;
    }
    this.#queuedBytes -= bytes;
    if (count === this.#items.length) {
      const all = this.#items;
      this.#items = [];
      return all;
    }
    return this.#items.splice(0, count);
  }

  #open(): void {
    const client = this.#deps.connect();
    const call = client.Connect(new Metadata());
    const { clock } = this.#deps;
    const timer = clock.setTimer(HELLO_TIMEOUT_MS, () => {
      this.close();
      this.#retry(`no answer to Hello within ${HELLO_TIMEOUT_MS} ms`, grpcStatus.DEADLINE_EXCEEDED);
    });
    this.#state = { kind: 'connecting', call, client, timer };
    call.on('data', (response: ConnectResponse__Output) => {
      this.#onHelloAck(call, response);
    });
    call.on('error', (error: ServiceError) => {
      this.#onEnd(call, error);
    });
    call.on('end', () => {
      this.#onEnd(call, undefined);
    });
    const { clusterId, from, to, directoryId, addresses, featureLevelMax } = this.#deps.info();
    call.write({
      kind: 'hello',
      hello: {
        protocolVersion: PEER_PROTOCOL_VERSION,
        clusterId,
        from,
        to: assertDefined(to, 'a link leads to a known member'),
        directoryId,
        bootId: this.#deps.processEpoch,
        address: addresses?.get(from),
        featureLevelMax,
      },
    });
  }

  #onHelloAck(call: Call, response: ConnectResponse__Output): void {
    const state = this.#state;
    if (state.kind !== 'connecting' || state.call !== call) return;
    const wrong = this.#deps.checkAck(response);
    if (wrong !== undefined) {
      this.close();
      this.#retry(wrong, grpcStatus.FAILED_PRECONDITION);
      return;
    }
    state.timer.cancel();
    this.#state = { kind: 'connected', call, client: state.client, bootId: response.helloAck?.bootId };
    this.#peerBootId = response.helloAck?.bootId;
    this.#failures = 0;
    this.#wasConnected = true;
    this.#deps.failures.forget(this.member.id);
    this.#deps.logger.info({ event: 'peer.connected', peer: this.#deps.member.id }, 'connected to peer');
  }

  #onEnd(call: Call, error: ServiceError | undefined): void {
    const state = this.#state;
    if ((state.kind !== 'connecting' && state.kind !== 'connected') || state.call !== call) return;
    if (state.kind === 'connecting') state.timer.cancel();
    state.client.close();
    this.#forgetQueue();
    const { member, logger } = this.#deps;
    const cause = error === undefined ? 'the peer closed the connection' : callErrorText(error);
    if (state.kind === 'connected') {
      logger.warn({ event: 'peer.lost', peer: member.id, cause }, 'lost the connection to a peer');
      // Immediately: if the port refuses the new connection, the peer's process is gone.
      this.#open();
      return;
    }
    if (this.#wasConnected && error?.code === grpcStatus.UNAVAILABLE) {
      this.#wasConnected = false;
      this.#deps.unreachable();
    }
    this.#retry(cause, error?.code);
  }

  #retry(cause: string, code: number | undefined): void {
    const { clock, random } = this.#deps;
    this.#deps.failures.failed(this.member, cause, code);
    this.#failures++;
    this.#state = {
      kind: 'waiting',
      timer: clock.setTimer(backoffMs(RECONNECT, this.#failures, random), () => {
        this.#open();
      }),
    };
  }

  #stopLingering(): void {
    this.#linger?.cancel();
    this.#linger = undefined;
  }

  #forgetQueue(): void {
    this.#stopLingering();
    this.#items = [];
    this.#queuedBytes = 0;
    this.#blocked = false;
  }
}

function announcesCommit(item: PeerItem): boolean {
  return (
    item.kind === 'message' && item.message.kind === 'appendRequest' && item.message.entries.length === 0
  );
}
