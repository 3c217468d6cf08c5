/**
 * Limits the time in which a connection must be established: TCP, TLS and the settings of HTTP/2 together.
 *
 * grpc-js has no such limit, and resolves a name again only after an attempt has failed. An address that drops packets would
 * occupy a channel for two minutes, and one that accepts and stays silent for ever. The old address of a moved pod does either.
 *
 * The library passes each resolved address to `net.connect` as its options. This resolver therefore adds a `signal` to the
 * addresses that name-resolver.ts finds. `test/unit/rpc/connect-timeout.test.ts` fails if that stops working.
 */
import { randomUUID } from 'node:crypto';
import { type ChannelInterface, type ChannelOptions, connectivityState, experimental } from '@grpc/grpc-js';
import { PORT_MAX } from '../shared/host-port.js';
import { resolverFor } from './name-resolver.js';

/** Linux repeats a lost SYN after 1 s and after 3 s. */
export const CONNECT_TIMEOUT_MS = 4_000;

/** The library has one table of resolvers, and another version of Sexton in the same process must not replace this one. */
const SCHEME = `sexton-dns-${randomUUID()}`;
const OPTION = 'sexton.connect_attempts';

/** The attempts of one channel to connect. */
export class ConnectAttempts {
  readonly #timeoutMs: number;
  readonly #peerPortOffset: number | undefined;
  readonly #pending = new Map<
    AbortController,
    { readonly address: string; readonly timer: NodeJS.Timeout }
  >();
  #channel: ChannelInterface | undefined;
  #isWatching = false;

  constructor(timeoutMs: number, peerPortOffset?: number) {
    this.#timeoutMs = timeoutMs;
    this.#peerPortOffset = peerPortOffset;
  }

  /**
   * The addresses to try, with the peer ports first. The library begins the next attempt when one has failed or has taken 250 ms, so
   * a member without a peer port is reached too.
   */
  candidates(found: readonly experimental.SubchannelAddress[]): readonly experimental.SubchannelAddress[] {
    const offset = this.#peerPortOffset;
    if (offset === undefined) return found;
    const peerPorts = found.flatMap((address) =>
      'port' in address && address.port + offset <= PORT_MAX
        ? { ...address, port: address.port + offset }
        : [],
    );
    return [...peerPorts, ...found];
  }

  /** The target and the options with which the channel must be created. */
  settings(address: string): { readonly target: string; readonly options: ChannelOptions } {
    const options = {
      [OPTION]: this,
      // A shared connection would belong to the attempts of another channel, and inherit its backoff.
      'grpc.use_local_subchannel_pool': 1,
      'grpc.service_config_disable_resolution': 1,
    };
    return { target: `${SCHEME}:${address}`, options };
  }

  /** Call this before the channel's first call. */
  bind(channel: ChannelInterface): void {
    this.#channel = channel;
  }

  /** Returns a signal that aborts unless the channel connects in time. */
  begin(address: experimental.SubchannelAddress): AbortSignal {
    const attempt = new AbortController();
    const timer = setTimeout(() => {
      this.#pending.delete(attempt);
      attempt.abort();
    }, this.#timeoutMs);
    this.#pending.set(attempt, {
      address: experimental.subchannelAddressToString(address),
      timer: timer.unref(),
    });
    if (!this.#isWatching) this.#watch();
    return attempt.signal;
  }

  /**
   * Aborts the attempts to all other addresses. The library abandons them without closing their sockets, and their timers end as soon
   * as a new address connects. Such a socket would keep a stopping process alive.
   */
  keepOnly(addresses: readonly experimental.SubchannelAddress[]): void {
    const kept = new Set(addresses.map(experimental.subchannelAddressToString));
    for (const [attempt, { address }] of this.#pending) if (!kept.has(address)) attempt.abort();
  }

  #watch(): void {
    const state = this.#channel?.getConnectivityState(false) ?? connectivityState.SHUTDOWN;
    this.#isWatching = state !== connectivityState.READY && state !== connectivityState.SHUTDOWN;
    if (this.#isWatching) {
      this.#channel?.watchConnectivityState(state, Infinity, () => this.#watch());
      return;
    }
    // A socket that is still connecting would keep the process alive after its channel was closed.
    // The library can even begin an attempt after that. Its abort must wait until the socket exists: with a signal that is
    // already aborted, `net.connect` reports an error but connects all the same, and nobody would close that socket.
    if (state === connectivityState.SHUTDOWN)
      for (const attempt of this.#pending.keys()) queueMicrotask(() => attempt.abort());
    for (const { timer } of this.#pending.values()) clearTimeout(timer);
    this.#pending.clear();
  }
}

class TimeLimitedResolver implements experimental.Resolver {
  readonly #dns: experimental.Resolver;

  constructor(
    target: experimental.GrpcUri,
    listener: experimental.ResolverListener,
    options: ChannelOptions,
  ) {
    const attempts = options[OPTION] as ConnectAttempts;
    // A getter, because the library uses the same address for many attempts.
    const limited = (address: experimental.SubchannelAddress) => ({
      ...address,
      get signal(): AbortSignal {
        return attempts.begin(address);
      },
    });
    const onResolved: experimental.ResolverListener = (found, ...rest) => {
      if (!found.ok) return listener(found, ...rest);
      const candidates = attempts.candidates(found.value.flatMap(({ addresses }) => addresses));
      attempts.keepOnly(candidates);
      const value = candidates.map((address) => ({ addresses: [limited(address)] }));
      return listener({ ok: true, value }, ...rest);
    };
    this.#dns = resolverFor(target.path, onResolved, options);
  }

  updateResolution(): void {
    this.#dns.updateResolution();
  }

  destroy(): void {
    this.#dns.destroy();
  }

  static getDefaultAuthority(target: experimental.GrpcUri): string {
    return target.path;
  }
}

experimental.registerResolver(SCHEME, TimeLimitedResolver);
