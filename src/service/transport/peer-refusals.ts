/**
 * Counts what this node refuses from peers, by peer and cause, and logs each pair once. A broken peer repeats
 * the same mistake and must fill neither the log nor the metrics. The causes are therefore a fixed set. A
 * peer is a known member, or undefined for all others, because anyone can claim any id.
 */
import type { MemberId } from '../raft/types.js';
import type { Logger } from '../../shared/logger.js';

export const PEER_REFUSAL_CAUSES = [
  /** The peer belongs to another cluster. */
  'cluster_mismatch',
  /** The id of a member, but not its known data directory: a wiped disk (S6). */
  'directory_mismatch',
  /** The peer is unknown here, or was removed. */
  'not_a_member',
  /** The peer wanted to reach another member. */
  'wrong_member',
  'protocol_mismatch',
  /** The program of the peer does not know the feature level that the cluster has agreed on. */
  'program_too_old',
  /** On a first start: its directory began with another state than the one here. */
  'backup_mismatch',
  /** A handshake or Hello with invalid fields. */
  'bad_handshake',
  /** A frame that cannot be decoded, has a number out of range, or is out of order. */
  'bad_frame',
  /** A log entry or a snapshot chunk that was damaged on the way. */
  'checksum',
  /** A message in the name of a member other than the one that opened the connection. */
  'forged_sender',
  /** A snapshot that is incomplete, out of order or does not match its header. */
  'bad_snapshot',
  /** A forwarded command that cannot be decoded. It would stop every member that applies it. */
  'bad_proposal',
] as const;

export type PeerRefusalCause = (typeof PEER_REFUSAL_CAUSES)[number];

/** Far more pairs than the members of a cluster can cause. After this many, new ones are not logged. */
const LOGGED_MAX = 1_000;

export interface PeerRefusalsDeps {
  readonly logger: Logger;
  readonly isMember: (id: MemberId) => boolean;
  readonly count: (peer: MemberId | undefined, cause: PeerRefusalCause) => void;
  /** Gets each refusal with the id that the peer claims, which may be anybody's. */
  readonly note?: (claimed: MemberId, cause: PeerRefusalCause, details: string) => void;
}

export class PeerRefusals {
  readonly #deps: PeerRefusalsDeps;
  readonly #logged = new Set<string>();

  constructor(deps: PeerRefusalsDeps) {
    this.#deps = deps;
  }

  /** `claimed`: the id that the peer claims. Undefined: it has not sent one yet. */
  refused(claimed: MemberId | undefined, cause: PeerRefusalCause, details: string): void {
    const peer = claimed !== undefined && this.#deps.isMember(claimed) ? claimed : undefined;
    this.#deps.count(peer, cause);
    if (claimed !== undefined) this.#deps.note?.(claimed, cause, details);
    const key = `${peer} ${cause}`;
    if (this.#logged.has(key) || this.#logged.size >= LOGGED_MAX) return;
    this.#logged.add(key);
    this.#deps.logger.warn(
      { event: 'peer.refused', peer: claimed ?? 0, cause, details },
      'refused a request from a peer; repetitions are not logged',
    );
  }
}
