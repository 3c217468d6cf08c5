/**
 * Detects that a member's disk was restored from an older copy of the directory. The copy
 * itself is intact. But the member could vote twice in one term, or elect a leader that lacks entries which it acknowledged.
 *
 * While its process runs, each node remembers the terms and entries that the other members have acknowledged. A handshake
 * reports to a member what the sender remembers of it, and the member compares that with its own disk. A member acknowledges
 * only what is durable.
 * Therefore nobody remembers more than an intact disk contains. If the member is in a later term than its acknowledgement,
 * a shorter log is not an error: the leader of a later term may have cut off entries.
 *
 * The memory is not durable. If no process survived the fault, no member remembers, and `service/raft/contradiction.ts` must find it.
 */
import type { MemberId, Message } from '../../raft/types.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import type { RememberedPromise } from '../../transport/transport.js';

const NOTHING: RememberedPromise = { term: 0, ackTerm: 0, ackIndex: 0 };

export class PeerAcknowledgements {
  readonly #isMember: (id: MemberId) => boolean;
  readonly #of = new Map<MemberId, RememberedPromise>();

  /** Only the acknowledgements of members are kept, so that the number of members bounds the memory. */
  constructor(isMember: (id: MemberId) => boolean) {
    this.#isMember = isMember;
  }

  of(member: MemberId): RememberedPromise | undefined {
    return this.#of.get(member);
  }

  heard(from: MemberId, message: Message): void {
    if (message.from !== from || !isAfterWrite(message) || !this.#isMember(from)) return;
    const before = this.#of.get(from) ?? NOTHING;
    const term = Math.max(before.term, message.term);
    let { ackTerm, ackIndex } = before;
    if (message.kind === 'appendResponse' && !message.rejected && message.term >= ackTerm) {
      ackIndex = message.term > ackTerm ? message.matchIndex : Math.max(ackIndex, message.matchIndex);
      ackTerm = message.term;
    }
    if (term !== before.term || ackTerm !== before.ackTerm || ackIndex !== before.ackIndex) {
      this.#of.set(from, { term, ackTerm, ackIndex });
    }
  }

  /** Forgets removed members. */
  retain(members: ReadonlySet<MemberId>): void {
    for (const id of this.#of.keys()) if (!members.has(id)) this.#of.delete(id);
  }
}

/** True if the sender's term was durable before the message left. Refusals and heartbeat responses may leave earlier. */
function isAfterWrite(message: Message): boolean {
  switch (message.kind) {
    case 'voteRequest':
    case 'appendRequest':
    case 'heartbeatRequest':
      return true;
    case 'voteResponse':
      return message.granted;
    case 'appendResponse':
      return !message.rejected;
    // They carry the requested term, or acknowledge nothing.
    case 'preVoteRequest':
    case 'preVoteResponse':
    case 'heartbeatResponse':
    case 'readIndexRequest':
    case 'readIndexResponse':
    case 'timeoutNow':
      return false;
  }
}

/** Which part of what it acknowledged is missing on this node's disk, as a clause. Undefined: nothing is missing. */
export function missingOnDisk(
  { hardState, log }: Pick<NodeStorage, 'hardState' | 'log'>,
  { term, ackTerm, ackIndex }: RememberedPromise,
): string | undefined {
  if (hardState.term < term) {
    return `this member has acted in term ${term}, but the latest term on its disk is ${hardState.term}`;
  }
  if (hardState.term === ackTerm && log.lastIndex < ackIndex) {
    return (
      `this member acknowledged entry ${ackIndex} in term ${ackTerm}, but its disk is in that term and ends at ` +
      `entry ${log.lastIndex}`
    );
  }
  return undefined;
}
