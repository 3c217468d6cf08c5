/**
 * Looks up host names so that a slow name server stops nothing that already works.
 *
 * - Every new connection asks the system's resolver. While that answers promptly, no old address is ever used.
 * - Callers with the same question share one lookup. Only a few lookups run at once (`thread-pool.ts`),
 *   and Node cannot cancel one. Lookups of abandoned connections would pile up without end.
 * - If the resolver is slow or fails, the last known addresses are used. A prompt answer that the name does not exist removes them.
 *   glibc also gives that answer after some prompt failures of a name server, and Node cannot tell the two apart.
 * - A slow "does not exist" proves little. After a timeout the resolver skips the rest of its search list, and reports the answer for
 *   the bare name. It removes the addresses only if it keeps coming, as it does for a removed name when every lookup is slow.
 */
import dns, { type LookupAddress, type LookupOptions } from 'node:dns';
import { isIP } from 'node:net';
import { keepNewest } from './bounded-map.js';
import { systemClock, type Clock } from './clock.js';
import { errorText } from './error-text.js';
import { silentLogger, type Logger } from './logger.js';
import { threadShares } from './thread-share.js';
import { waitAtMost } from './time-limit.js';

/** How long a lookup may delay a connection whose address is known. */
const PATIENCE_MS = 250;
const SLOW_MS = 1_000;
const SLOW_DENIALS_MAX = 10;
const NAMES_MAX = 4_096;

/** What `net.connect` asks. gRPC asks without hints. */
export const FOR_SOCKETS: LookupOptions = { hints: dns.ADDRCONFIG };

type Addresses = readonly LookupAddress[];
export type SystemLookup = (host: string, options: LookupOptions) => Promise<Addresses>;

interface Name {
  readonly host: string;
  known?: Addresses | undefined;
  /** What callers get until the running lookup ends. */
  pending?: Promise<Addresses> | undefined;
  /** How often the resolver has said "does not exist" since it last gave an address. */
  denials: number;
  isTroubled: boolean;
}

export class NameLookups {
  /** Gets a line when the lookups of a name become slow or fail, and when they recover. */
  logger: Logger = silentLogger;
  readonly #system: SystemLookup;
  readonly #clock: Clock;
  /** By question, the least recently used first. */
  readonly #names = new Map<string, Name>();

  constructor(system: SystemLookup, clock: Clock) {
    this.#system = system;
    this.#clock = clock;
  }

  /** Without a known address, this takes as long as the system's resolver, and rejects with its error. */
  addressesOf(host: string, options: LookupOptions = {}): Promise<Addresses> {
    if (isIP(host) !== 0) return Promise.resolve([{ address: host, family: isIP(host) }]);
    const key = [host, options.family ?? 0, options.hints ?? 0, options.order].join(' ');
    const name = this.#names.get(key) ?? { host, denials: 0, isTroubled: false };
    this.#names.delete(key);
    this.#names.set(key, name);
    keepNewest(this.#names, NAMES_MAX);
    if (name.pending === undefined) {
      const lookup = this.#lookUp(name, options).finally(() => (name.pending = undefined));
      const { known } = name;
      name.pending =
        known === undefined
          ? lookup
          : waitAtMost(this.#clock, PATIENCE_MS, lookup).then((found) => found ?? known);
    }
    return name.pending;
  }

  /**
   * Looks up all hosts before they are needed. Resolves when one has an address, when all have failed, or after `waitMs`.
   * It never rejects, because the connection that follows reports the failure.
   */
  async prepare(hosts: readonly string[], waitMs: number, options: LookupOptions = {}): Promise<void> {
    const first = Promise.any(hosts.map((host) => this.addressesOf(host, options)));
    await Promise.allSettled([waitAtMost(this.#clock, waitMs, first)]);
  }

  /** For the message of a timeout. Undefined: connections to this host do not wait for its lookup. */
  delayOf(host: string): string | undefined {
    for (const name of this.#names.values())
      if (name.host === host && name.known === undefined && name.pending !== undefined)
        return `the lookup of the name ${host} has no answer yet`;
    return undefined;
  }

  async #lookUp(name: Name, options: LookupOptions): Promise<Addresses> {
    const startMs = this.#clock.monotonicMs();
    try {
      name.known = await this.#system(name.host, options);
      name.denials = 0;
      const tookMs = Math.round(this.#clock.monotonicMs() - startMs);
      this.#report(name, tookMs < SLOW_MS ? undefined : `it took ${tookMs} ms`);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOTFOUND') {
        name.denials += 1;
        const isPrompt = this.#clock.monotonicMs() - startMs < SLOW_MS;
        // The old address of a removed name may belong to another machine by now.
        if (isPrompt || name.denials >= SLOW_DENIALS_MAX) name.known = undefined;
      }
      this.#report(name, errorText(error));
      if (name.known === undefined) throw error;
    }
    return name.known;
  }

  #report(name: Name, problem: string | undefined): void {
    if (name.isTroubled === (problem !== undefined)) return;
    name.isTroubled = !name.isTroubled;
    const fields = { host: name.host, addresses: name.known?.map(({ address }) => address) ?? [] };
    if (name.isTroubled)
      this.logger.warn({ event: 'lookup.failing', ...fields, problem }, 'a name lookup is slow or fails');
    else this.logger.info({ event: 'lookup.ready', ...fields }, 'a name lookup works again');
  }
}

/** One for the process, like the threads on which lookups run. */
export const nameLookups = new NameLookups(
  (host, options) => threadShares.nameLookups.run(() => dns.promises.lookup(host, { ...options, all: true })),
  systemClock,
);

/** A failed lookup gives no addresses. {@link nameLookups} logs its cause. */
export async function ipAddressesOf(host: string): Promise<readonly string[]> {
  return (await nameLookups.addressesOf(host).catch(() => [])).map(({ address }) => address);
}
