/**
 * Logs and remembers why this node cannot reach a peer, by a link or by a handshake. Each cause is logged once in an outage. A closed port
 * is normal during a start or a restart; a refusal or a failure of TLS needs an operator.
 */
import { status as grpcStatus } from '@grpc/grpc-js';
import type { Member, MemberId } from '../raft/types.js';
import type { Logger } from '../../shared/logger.js';
import type { PeerOutage } from './transport.js';

/** Distinct causes that are logged during one outage of a peer. */
const CAUSES_MAX = 16;
/** The peer chooses the text of a refusal, and alarms repeat it. */
const CAUSE_LENGTH_MAX = 300;

export class PeerFailures {
  readonly #logger: Logger;
  readonly #logged = new Map<MemberId, Set<string>>();
  readonly #refusals = new Map<MemberId, string>();
  readonly #causes = new Map<MemberId, string>();
  readonly #handshakeFailures = new Map<MemberId, string>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** See `Transport.refusals`. */
  get refusals(): ReadonlyMap<MemberId, string> {
    return this.#refusals;
  }

  outageOf(id: MemberId): PeerOutage | undefined {
    const cause = this.#causes.get(id);
    return cause === undefined ? undefined : { cause, handshakeFailure: this.#handshakeFailures.get(id) };
  }

  /** This node has refused the handshake of a caller with this id. */
  refusedCaller(id: MemberId, text: string): void {
    this.#handshakeFailures.set(id, shortened(text));
  }

  failed({ id, address }: Member, text: string, code: number | undefined): void {
    const cause = causeOf(text);
    const isRefused = code === grpcStatus.FAILED_PRECONDITION || code === grpcStatus.UNAUTHENTICATED;
    const shown = shortened(cause);
    this.#causes.set(id, shown);
    if (isRefused || isSecurityFailure(cause)) {
      this.#handshakeFailures.set(id, shown);
      this.#refusals.set(id, `member ${id} at ${address} answers, but the handshake fails: ${shown}`);
    } else this.#refusals.delete(id);
    const logged = this.#logged.getOrInsert(id, new Set());
    if (logged.has(cause) || logged.size >= CAUSES_MAX) return;
    logged.add(cause);
    const fields = { peer: id, address, cause };
    if (isRefused) this.#logger.error({ event: 'peer.refused', ...fields }, 'a peer refuses this node');
    else if (isSecurityFailure(cause))
      this.#logger.error(
        { event: 'peer.refused', ...fields },
        'cannot establish a secure connection to a peer',
      );
    else if (cause.includes('ECONNREFUSED')) this.#logger.info(fields, 'a peer does not listen');
    else this.#logger.warn(fields, 'cannot connect to a peer');
  }

  /** The outage is over, or the member is no longer at that address. */
  forget(id: MemberId): void {
    this.#refusals.delete(id);
    this.#causes.delete(id);
    this.#handshakeFailures.delete(id);
    this.#logged.delete(id);
  }
}

function shortened(text: string): string {
  return text.slice(0, CAUSE_LENGTH_MAX).trim();
}

function causeOf(text: string): string {
  if (text.includes('wrong version number'))
    return 'the peer does not use TLS; start all members with certificates, or none';
  // The library appends the time to some of its texts.
  return text.replace(/\s*\(\d{4}-[\d-]+T[\d:.]+Z\)/, '');
}

/** The library reports TLS and the proof of the cluster secret as UNAVAILABLE, like a port that is closed. */
function isSecurityFailure(cause: string): boolean {
  return (
    !cause.startsWith('Name resolution failed') && /certificate|SSL routines|cluster-secret-file/i.test(cause)
  );
}
