/** Finds the addresses of a gRPC channel with `nameLookups`. The library's own resolver shares nothing between channels. */
import { isIP } from 'node:net';
import { type ChannelOptions, experimental, Metadata, status } from '@grpc/grpc-js';
import { errorText } from '../shared/error-text.js';
import { nameLookups } from '../shared/name-lookups.js';

/** A channel asks again after each failed attempt to connect. */
const PAUSE_MS = 1_000;

/** `address`: `host:port`. */
export function resolverFor(
  address: string,
  listener: experimental.ResolverListener,
  options: ChannelOptions,
): experimental.Resolver {
  const { host = '', port } = experimental.splitHostPort(address) ?? {};
  return port === undefined || isIP(host) !== 0
    ? experimental.createResolver({ scheme: 'dns', path: address }, listener, options)
    : new NameResolver(host, port, listener);
}

class NameResolver implements experimental.Resolver {
  readonly #host: string;
  readonly #port: number;
  readonly #listener: experimental.ResolverListener;
  /** A lookup and the pause after it. */
  #round: { isAskedAgain: boolean; pause?: NodeJS.Timeout } | undefined;

  constructor(host: string, port: number, listener: experimental.ResolverListener) {
    this.#host = host;
    this.#port = port;
    this.#listener = listener;
  }

  updateResolution(): void {
    if (this.#round === undefined) void this.#runRound();
    else this.#round.isAskedAgain = true;
  }

  /** The library also calls this when a channel becomes idle, and uses the resolver again later. */
  destroy(): void {
    clearTimeout(this.#round?.pause);
    this.#round = undefined;
  }

  async #runRound(): Promise<void> {
    const round = { isAskedAgain: false };
    this.#round = round;
    const found = await this.#find();
    if (this.#round !== round) return;
    round.isAskedAgain = false;
    this.#round.pause = setTimeout(() => {
      this.#round = undefined;
      if (round.isAskedAgain) this.updateResolution();
    }, PAUSE_MS).unref();
    this.#listener(found, {}, null, '');
  }

  async #find(): Promise<experimental.StatusOr<experimental.Endpoint[]>> {
    try {
      const found = await nameLookups.addressesOf(this.#host);
      const value = found.map(({ address }) => ({ addresses: [{ host: address, port: this.#port }] }));
      return { ok: true, value };
    } catch (error) {
      // status.ts concludes from the first words that a call was never sent.
      const details = `Name resolution failed: ${errorText(error)}`;
      return { ok: false, error: { code: status.UNAVAILABLE, details, metadata: new Metadata() } };
    }
  }
}
