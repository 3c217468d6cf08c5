/**
 * The transport between members on the simulated network. As on a real connection, messages are accepted only after the
 * handshake. Unlike on a real connection, single messages may be lost, repeated or reordered, which consensus must tolerate.
 */
import { setMaxListeners } from 'node:events';
import type {
  HandshakeInfo,
  HandshakeOutcome,
  PeerItem,
  SnapshotOffer,
  SnapshotOfferAnswer,
  SnapshotSendOutcome,
  Transport,
  TransportHandler,
} from '../../src/service/transport/transport.js';
import type { Member, MemberId, Term } from '../../src/service/raft/types.js';
import type { SnapshotSource } from '../../src/service/storage/node-storage.js';
import type { Network } from './network.js';
import type { ProcessScope } from './process-scope.js';
import type { Scheduler } from './scheduler.js';
import { SnapshotStream } from './snapshot-stream.js';

const HANDSHAKE_TIMEOUT_MS = 1_000;
/** The time after which a machine refuses a connection because no process listens. */
const REFUSED_MS = 2;

/** Finds the running process of a host. */
export interface PeerDirectory {
  /** Returns undefined if the host is down. */
  transportAt(host: string): SimulatedTransport | undefined;
  hostOf(address: string): string;
}

export interface SimulatedTransportDeps {
  readonly host: string;
  readonly member: MemberId;
  readonly scope: ProcessScope;
  readonly scheduler: Scheduler;
  readonly network: Network;
  readonly peers: PeerDirectory;
  /** Information about this node for the handshake. */
  readonly info: (to: MemberId) => HandshakeInfo;
  /** How long the next peer report is held before it enters the network. Infinity: it is lost. */
  readonly reportDelayMs?: (() => number) | undefined;
  /** Called for every message, before it enters the network. */
  readonly onSend: (to: MemberId, item: PeerItem) => void;
}

export class SimulatedTransport implements Transport {
  readonly #deps: SimulatedTransportDeps;
  #handler: TransportHandler | undefined;
  #peers = new Map<MemberId, string>();
  /** Processes whose handshake was accepted here. A new process of the same member needs a new handshake. */
  readonly #accepted = new WeakSet<ProcessScope>();
  readonly #judging = new WeakSet<ProcessScope>();
  readonly #streams = new Set<SnapshotStream>();

  constructor(deps: SimulatedTransportDeps) {
    this.#deps = deps;
  }

  get scope(): ProcessScope {
    return this.#deps.scope;
  }

  get handler(): TransportHandler | undefined {
    return this.#handler;
  }

  start(handler: TransportHandler): void {
    this.#handler = handler;
  }

  setPeers(members: readonly Member[]): void {
    const others = members.filter((member) => member.id !== this.#deps.member);
    this.#peers = new Map(others.map(({ id, address }) => [id, this.#deps.peers.hostOf(address)]));
  }

  send(to: MemberId, item: PeerItem): void {
    const host = this.#peers.get(to);
    if (host === undefined) return;
    const { onSend, reportDelayMs, scheduler } = this.#deps;
    onSend(to, item);
    const delayMs = item.kind === 'report' ? (reportDelayMs?.() ?? 0) : 0;
    if (delayMs === 0) this.#carry(host, item);
    else if (delayMs < Infinity) scheduler.after(delayMs, () => this.#carry(host, item));
  }

  #carry(host: string, item: PeerItem): void {
    const { network, host: from } = this.#deps;
    // Consensus tolerates repeated messages. A forwarded proposal must arrive at most once, as on its real connection.
    network.datagram(from, host, item.kind === 'message', () => {
      const receiver = this.#deps.peers.transportAt(host);
      receiver?.scope.enter(() => {
        receiver.#receive(this, item);
      });
    });
  }

  handshake(member: Member, request: HandshakeInfo): Promise<HandshakeOutcome> {
    const { network, scheduler, scope, host: from, peers } = this.#deps;
    const to = peers.hostOf(member.address);
    return new Promise((resolve) => {
      let settled = false;
      const settle = (outcome: HandshakeOutcome): void => {
        scope.enter(() => {
          if (settled) return;
          settled = true;
          resolve(outcome);
        });
      };
      const broken = (): void => {
        settle({ kind: 'unreachable', message: `no answer from ${to}` });
      };
      scheduler.after(HANDSHAKE_TIMEOUT_MS, broken);
      network.reliable(
        from,
        to,
        () => {
          const receiver = peers.transportAt(to);
          if (receiver?.handler === undefined) {
            scheduler.after(REFUSED_MS, broken);
            return;
          }
          receiver.scope.enter(() => {
            receiver
              .#answer(request)
              .then((outcome) => network.reliable(to, from, () => settle(outcome), broken), broken);
          });
        },
        broken,
      );
    });
  }

  async sendSnapshot(
    to: MemberId,
    term: Term,
    source: SnapshotSource,
    signal: AbortSignal,
  ): Promise<SnapshotSendOutcome> {
    try {
      const host = this.#peers.get(to);
      if (host === undefined) return { kind: 'failed', message: `member ${to} is no peer` };
      return await this.#stream(host, term, source, signal);
    } finally {
      await source.close();
    }
  }

  isConnected(member: MemberId): boolean {
    const { network, host, peers } = this.#deps;
    const to = this.#peers.get(member);
    return to !== undefined && !network.isCut(host, to) && peers.transportAt(to)?.handler !== undefined;
  }

  close(): Promise<void> {
    this.#handler = undefined;
    this.breakStreams();
    return Promise.resolve();
  }

  /** Called when the process has died. Its connections then break at the other end. */
  breakStreams(): void {
    for (const stream of this.#streams) stream.breakOff('the other process is gone');
    this.#streams.clear();
  }

  /** Reports that a connection to the member broke and that a new one was refused. This is only a hint and can be wrong. */
  hintUnreachable(host: string): void {
    for (const [member, at] of this.#peers) {
      if (at === host) this.scope.enter(() => this.#handler?.peerUnreachable(member));
    }
  }

  async #stream(
    host: string,
    term: Term,
    source: SnapshotSource,
    signal: AbortSignal,
  ): Promise<SnapshotSendOutcome> {
    const { network, scheduler, host: from, peers, member } = this.#deps;
    const receiver = peers.transportAt(host);
    const handler = receiver?.handler;
    if (receiver === undefined || handler === undefined || network.isCut(from, host)) {
      return { kind: 'failed', message: `${host} cannot be reached` };
    }
    const answer = await this.#offer(host, receiver, { from: member, term, header: source.header });
    if (answer === undefined) return { kind: 'failed', message: `no answer from ${host}` };
    if (answer.kind === 'notWanted') return { kind: 'installed', matchIndex: answer.matchIndex };
    const after = answer.held.chunks > 0 && source.canResume(answer.held) ? answer.held : undefined;
    const stream = new SnapshotStream({
      network,
      scheduler,
      from: { host: from, scope: this.scope },
      to: { host, scope: receiver.scope },
    });
    this.#streams.add(stream);
    receiver.#streams.add(stream);
    // It may have died after it accepted the offer.
    if (!receiver.scope.isAlive) stream.breakOff('the other process is gone');
    setMaxListeners(0, signal);
    const onAbort = (): void => {
      stream.breakOff('given up by its sender');
    };
    signal.addEventListener('abort', onAbort, { once: true });
    try {
      receiver.scope.enter(() => {
        const { header } = source;
        const received = async (): Promise<{ readonly matchIndex: number }> =>
          handler.receiveSnapshot({
            from: member,
            term,
            header,
            chunks: stream.received(),
            ...(after === undefined ? {} : { after }),
          });
        void received().then(
          ({ matchIndex }) => stream.answer(matchIndex),
          (error: unknown) => stream.breakOff(String(error)),
        );
      });
      return await stream.send(source, after);
    } finally {
      signal.removeEventListener('abort', onAbort);
      this.#streams.delete(stream);
      receiver.#streams.delete(stream);
    }
  }

  /** Resolves with undefined if the connection breaks. */
  #offer(
    host: string,
    receiver: SimulatedTransport,
    offer: SnapshotOffer,
  ): Promise<SnapshotOfferAnswer | undefined> {
    const { network, scheduler, scope, host: from } = this.#deps;
    return new Promise((resolve) => {
      const settle = (answer: SnapshotOfferAnswer | undefined): void => {
        scope.enter(() => resolve(answer));
      };
      const broken = (): void => settle(undefined);
      scheduler.after(HANDSHAKE_TIMEOUT_MS, broken);
      network.reliable(
        from,
        host,
        () => {
          receiver.scope.enter(() => {
            const handler = receiver.#handler;
            if (handler === undefined) return;
            void handler.offerSnapshot(offer).then(
              (answer) => network.reliable(host, from, () => settle(answer), broken),
              // The handler has refused, because the node is stopping or has failed.
              broken,
            );
          });
        },
        broken,
      );
    });
  }

  async #answer(request: HandshakeInfo): Promise<HandshakeOutcome> {
    if (this.#handler === undefined) return { kind: 'unreachable', message: 'not started' };
    const answer = await this.#handler.handshake(request);
    return 'refusal' in answer
      ? { kind: 'refused', refusal: answer.refusal, message: answer.message }
      : { kind: 'answered', info: answer };
  }

  #receive(from: SimulatedTransport, item: PeerItem): void {
    if (this.#handler === undefined) return;
    if (this.#accepted.has(from.scope)) {
      this.#handler.receive(from.#deps.member, item);
      return;
    }
    // Messages that arrive during the handshake are lost, as on a connection that is still being opened.
    if (this.#judging.has(from.scope)) return;
    this.#judging.add(from.scope);
    this.#handler.handshake(from.#deps.info(this.#deps.member)).then(
      (answer) => {
        this.#judging.delete(from.scope);
        if (!('refusal' in answer)) this.#accepted.add(from.scope);
      },
      // The node has failed because of the handshake, and reports that itself.
      () => this.#judging.delete(from.scope),
    );
  }
}
