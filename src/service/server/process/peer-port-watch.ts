/**
 * Notices a peer port that a firewall blocks. Members then use the gRPC port and work as usual, so the mistake would otherwise show
 * only when a fleet reconnects.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { ProcessAlarm } from '../../node/api/alarm.js';
import { CONNECT_TIMEOUT_MS } from '../../../rpc/connect-timeout.js';
import { type Clock, sleep } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { hostOf, peerAddressOf, portOf } from '../../../shared/host-port.js';
import { withTimeLimit } from '../../../shared/time-limit.js';

const PROBE_EVERY_MS = 10_000;
/** A member that stops closes its ports up to 15 s before it falls silent. */
const FAILURES_FOR_ALARM = 4;

export interface PeerPortWatchDeps {
  readonly clock: Clock;
  readonly offset: number;
  /** The gRPC addresses of the running members that have the same offset. All others have another alarm. */
  readonly addresses: () => readonly string[];
}

interface Failure {
  readonly address: string;
  readonly count: number;
  readonly cause: string;
}

export class PeerPortWatch {
  readonly #deps: PeerPortWatchDeps;
  #failures: readonly Failure[] = [];

  constructor(deps: PeerPortWatchDeps) {
    this.#deps = deps;
  }

  alarms(): readonly ProcessAlarm[] {
    const blocked = this.#failures.filter(({ count }) => count >= FAILURES_FOR_ALARM);
    if (blocked.length === 0) return [];
    const ports = blocked.map(({ address, cause }) => `${address} (${cause})`).join(' or ');
    const message = `it cannot reach the peer port ${ports}, and uses the clients' port instead, where a large fleet can delay it. Open that port between the members`;
    return [{ kind: 'MEMBERS_DISCONNECTED', message }];
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.probe();
      await sleep(this.#deps.clock, PROBE_EVERY_MS, signal);
    }
  }

  async probe(): Promise<void> {
    const { addresses, offset } = this.#deps;
    const results = await Promise.all(
      addresses().map((each) => this.#failureOf(peerAddressOf(each, offset))),
    );
    this.#failures = results.filter((failure) => failure !== undefined);
  }

  async #failureOf(address: string): Promise<Failure | undefined> {
    const limit = {
      clock: this.#deps.clock,
      limitMs: CONNECT_TIMEOUT_MS,
      error: () => new Error('no answer'),
    };
    try {
      await withTimeLimit(limit, async (signal) => {
        const socket = connect(portOf(address), hostOf(address));
        await once(socket, 'connect', { signal }).finally(() => socket.destroy());
      });
      return undefined;
    } catch (error) {
      const before = this.#failures.find((each) => each.address === address)?.count ?? 0;
      return { address, count: before + 1, cause: errorText(error) };
    }
  }
}
