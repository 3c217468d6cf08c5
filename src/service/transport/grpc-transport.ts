/**
 * The Transport over gRPC: a PeerLink to each other member, the handlers for their calls, handshakes and
 * snapshot streams. The listener is shared with the services for clients. The code that opens it adds
 * `service` to it.
 */
import { Metadata, type ServiceError } from '@grpc/grpc-js';
import type { FeatureLevel } from '../catalog/cluster/feature-level.js';
import type { ConnectResponse__Output } from '../../generated/sexton/raft/v1/ConnectResponse.js';
import type { Member, MemberId, Term } from '../raft/types.js';
import { CONNECT_TIMEOUT_MS } from '../../rpc/connect-timeout.js';
import { callErrorText } from '../../rpc/connection.js';
import type { Clock } from '../../shared/clock.js';
import type { Logger } from '../../shared/logger.js';
import type { Random } from '../../shared/random.js';
import type { SnapshotSource } from '../storage/node-storage.js';
import { MemberAuthenticator } from './member-authenticator.js';
import { CAUSE_OF_REFUSAL } from './peer-error.js';
import { PeerFailures } from './peer-failures.js';
import { PeerLink } from './peer-link.js';
import { type PeerRefusalCause, PeerRefusals } from './peer-refusals.js';
import { RaftHandlers } from './raft-handlers.js';
import { sendSnapshotTo } from './snapshot-call.js';
import type {
  HandshakeInfo,
  HandshakeOutcome,
  PeerItem,
  PeerOutage,
  SnapshotSendOutcome,
  Transport,
  TransportHandler,
} from './transport.js';
import { checkHelloAck, fromHandshake, refusalOf, toHandshake } from './wire/raft-handshake.js';
import { type TolerantRaftServiceHandlers, RaftClient } from './wire/raft-service.js';

/** Each handshake has a new connection, so it needs time to connect as well as time for the answer. */
const HANDSHAKE_TIMEOUT_MS = CONNECT_TIMEOUT_MS + 2_000;

export interface GrpcTransportDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly processEpoch: number;
  /** Default: every connection counts as a member's. */
  readonly authenticator?: MemberAuthenticator;
  readonly defer: (callback: () => void) => void;
  readonly info: (to: MemberId) => HandshakeInfo;
  /** What the cluster has agreed on, as far as this node knows. */
  readonly featureLevel: () => FeatureLevel | undefined;
  readonly dropped: (peer: MemberId) => void;
  /** Something that a peer sent was refused. Undefined: the peer is not known here. */
  readonly refused: (peer: MemberId | undefined, cause: PeerRefusalCause) => void;
}

const CHANNEL_OPTIONS = {
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1_000,
  'grpc.keepalive_time_ms': 10_000,
  'grpc.keepalive_timeout_ms': 5_000,
  'grpc.max_send_message_length': -1,
  'grpc.max_receive_message_length': 4 * 1024 * 1024,
  'grpc.enable_retries': 0,
} as const;

export class GrpcTransport implements Transport {
  readonly #deps: GrpcTransportDeps;
  readonly handlers: RaftHandlers;
  readonly #authenticator: MemberAuthenticator;
  readonly #refusals: PeerRefusals;
  readonly #failures: PeerFailures;
  readonly #links = new Map<MemberId, PeerLink>();
  #handler: TransportHandler | undefined;
  #closed = false;

  constructor(deps: GrpcTransportDeps) {
    this.#deps = deps;
    this.#authenticator = deps.authenticator ?? new MemberAuthenticator({ clock: deps.clock });
    this.#failures = new PeerFailures(deps.logger);
    this.#refusals = new PeerRefusals({
      logger: deps.logger,
      isMember: (id) => deps.info(id).knownDirectories.has(id),
      count: deps.refused,
      note: (claimed, cause, details) => {
        // While the member is connected, the caller is another node with its id.
        const isAway = this.#links.get(claimed)?.isConnected === false;
        if (isAway && Object.values(CAUSE_OF_REFUSAL).includes(cause))
          this.#failures.refusedCaller(claimed, details);
      },
    });
    this.handlers = new RaftHandlers({
      handler: () => this.#handler,
      info: deps.info,
      refusals: this.#refusals,
      processEpoch: deps.processEpoch,
      connected: (from, bootId) => this.#links.get(from)?.peerIsUp(bootId),
      proposed: (from) => this.#links.get(from)?.peerAwaitsCommit(),
    });
  }

  /** The handlers for the listener's server. */
  get service(): TolerantRaftServiceHandlers {
    return this.#authenticator.forMembersOnly(this.handlers.service);
  }

  start(handler: TransportHandler): void {
    this.#handler = handler;
  }

  setPeers(members: readonly Member[]): void {
    if (this.#closed) return;
    const self = this.#deps.info(0).from;
    const wanted = new Map(
      members.filter((member) => member.id !== self).map((member) => [member.id, member]),
    );
    for (const [id, link] of this.#links) {
      if (wanted.get(id)?.address === link.member.address) continue;
      link.close();
      this.#links.delete(id);
      this.#failures.forget(id);
      if (!wanted.has(id)) this.handlers.dismiss(id);
    }
    for (const member of wanted.values()) {
      if (!this.#links.has(member.id)) this.#links.set(member.id, this.#link(member));
    }
  }

  send(to: MemberId, item: PeerItem): void {
    this.#links.get(to)?.send(item);
  }

  isConnected(member: MemberId): boolean {
    return this.#links.get(member)?.isConnected ?? false;
  }

  get refusals(): ReadonlyMap<MemberId, string> {
    return this.#failures.refusals;
  }

  outageOf(member: MemberId): PeerOutage | undefined {
    return this.isConnected(member) ? undefined : this.#failures.outageOf(member);
  }

  /** The established connection to the member at this address, for small calls that must work whenever Raft does. */
  linkTo(address: string): RaftClient | undefined {
    return [...this.#links.values()].find(({ member }) => member.address === address)?.client;
  }

  async handshake(member: Member, request: HandshakeInfo): Promise<HandshakeOutcome> {
    const client = this.#connect(member.address);
    const answer = Promise.withResolvers<HandshakeOutcome>();
    client.Handshake(
      toHandshake(request),
      new Metadata(),
      { deadline: Date.now() + HANDSHAKE_TIMEOUT_MS },
      (error, response) => {
        if (error !== null) answer.resolve(this.#failedHandshake(member, error));
        else if (response === undefined)
          answer.resolve({ kind: 'unreachable', message: 'the peer sent an empty response' });
        else {
          if (!this.#links.has(member.id)) this.#failures.forget(member.id);
          const decoded = fromHandshake(response);
          answer.resolve(
            decoded.ok
              ? { kind: 'answered', info: decoded.value.info }
              : { kind: 'unreachable', message: decoded.cause },
          );
        }
      },
    );
    try {
      return await answer.promise;
    } finally {
      client.close();
    }
  }

  async sendSnapshot(
    to: MemberId,
    term: Term,
    source: SnapshotSource,
    signal: AbortSignal,
  ): Promise<SnapshotSendOutcome> {
    const link = this.#links.get(to);
    if (link === undefined || !link.isConnected) {
      await source.close();
      return { kind: 'failed', message: `member ${to} is not connected` };
    }
    const client = this.#connect(link.member.address);
    try {
      const { clusterId, from } = this.#deps.info(to);
      const { header, approximateSizeBytes: approximateBytes } = source;
      const preamble = { clusterId, from, to, term, header, approximateBytes };
      return await sendSnapshotTo({ client, clock: this.#deps.clock, preamble, source, signal });
    } finally {
      await source.close();
      client.close();
    }
  }

  close(): Promise<void> {
    this.#closed = true;
    for (const link of this.#links.values()) link.close();
    this.#links.clear();
    this.handlers.close();
    return Promise.resolve();
  }

  /** The caller reports a refusal. It repeats every other failure silently, so the cause is logged here. */
  #failedHandshake(member: Member, error: ServiceError): HandshakeOutcome {
    const refusal = refusalOf(error);
    if (refusal !== undefined) return { kind: 'refused', ...refusal };
    const message = callErrorText(error);
    this.#failures.failed(member, message, error.code);
    return { kind: 'unreachable', message };
  }

  #link(member: Member): PeerLink {
    const { clock, random, logger, processEpoch, defer, info } = this.#deps;
    return new PeerLink({
      member,
      clock,
      random,
      logger,
      failures: this.#failures,
      processEpoch,
      defer,
      connect: () => this.#connect(member.address),
      info: () => info(member.id),
      unreachable: () => this.#handler?.peerUnreachable(member.id),
      dropped: () => {
        this.#deps.dropped(member.id);
      },
      checkAck: (response) => this.#checkAck(member.id, response),
    });
  }

  #checkAck(from: MemberId, response: ConnectResponse__Output): string | undefined {
    const { info, featureLevel } = this.#deps;
    const wrong = checkHelloAck(response, info(from).knownDirectories.get(from), featureLevel());
    if (wrong === undefined) return undefined;
    const cause = wrong.refusal === undefined ? 'bad_handshake' : CAUSE_OF_REFUSAL[wrong.refusal];
    this.#refusals.refused(from, cause, wrong.message);
    return wrong.message;
  }

  #connect(address: string): RaftClient {
    return this.#authenticator.connect(RaftClient, address, CHANNEL_OPTIONS);
  }
}
