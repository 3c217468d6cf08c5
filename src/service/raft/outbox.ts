/**
 * The messages and answers that gather until the next batch of effects. There are two lists of messages, because there are two
 * orders: a promise waits for the write, everything else leaves at once (`Effects` in types.ts has the contract).
 */
import type { AppendAccepted, Contradiction, LogIndex, MemberId, Message, ReadState, Term } from './types.js';

/** A follower that needs a snapshot, and the term in which this node leads. */
export interface SnapshotRequest {
  readonly to: MemberId;
  readonly term: Term;
}

export class Outbox {
  #sendNow: Message[] = [];
  #sendAfterPersist: Message[] = [];
  #readStates: ReadState[] = [];
  #snapshotsToSend: SnapshotRequest[] = [];
  #contradiction: Contradiction | undefined;
  #contradictedBy: MemberId[] = [];

  get isEmpty(): boolean {
    return (
      this.#sendNow.length === 0 &&
      this.#sendAfterPersist.length === 0 &&
      this.#readStates.length === 0 &&
      this.#snapshotsToSend.length === 0 &&
      this.#contradiction === undefined &&
      this.#contradictedBy.length === 0
    );
  }

  /** For messages that promise nothing a crash could take back. */
  sendNow(message: Message): void {
    this.#sendNow.push(message);
  }

  /** For vote requests, granted votes, and everything else that relies on the write of this batch (R3, R8). */
  sendAfterPersist(message: Message): void {
    this.#sendAfterPersist.push(message);
  }

  /**
   * R12: for accepted appends. All appends between two batches become durable at the same moment, so one answer, the
   * highest, is enough.
   */
  acceptAppend(response: AppendAccepted): void {
    const at = this.#sendAfterPersist.findIndex(
      (queued) => isAcceptance(queued) && queued.to === response.to,
    );
    const queued = this.#sendAfterPersist[at];
    if (queued === undefined || !isAcceptance(queued)) {
      this.#sendAfterPersist.push(response);
      return;
    }
    if (queued.term === response.term && queued.matchIndex > response.matchIndex) return;
    this.#sendAfterPersist[at] = response;
  }

  /**
   * R13: removes the acceptances of entries from `from` on, which were cut off before they were written. A message
   * must not promise more than this batch and the earlier ones make durable.
   */
  retractAcceptances(from: LogIndex): void {
    this.#sendAfterPersist = this.#sendAfterPersist.filter(
      (message) => !isAcceptance(message) || message.matchIndex < from,
    );
  }

  answerRead(context: number, index: LogIndex | undefined): void {
    this.#readStates.push({ context, index });
  }

  sendSnapshot(request: SnapshotRequest): void {
    this.#snapshotsToSend.push(request);
  }

  /** R20: drops everything that has not left yet. From now on this node promises nothing. */
  contradicted(contradiction: Contradiction): void {
    this.#contradiction = contradiction;
    this.#sendNow = [];
    this.#sendAfterPersist = [];
  }

  contradictedBy(member: MemberId): void {
    if (!this.#contradictedBy.includes(member)) this.#contradictedBy.push(member);
  }

  take(): {
    readonly sendNow: readonly Message[];
    readonly sendAfterPersist: readonly Message[];
    readonly readStates: readonly ReadState[];
    readonly snapshotsToSend: readonly SnapshotRequest[];
    readonly contradiction: Contradiction | undefined;
    readonly contradictedBy: readonly MemberId[];
  } {
    const taken = {
      sendNow: this.#sendNow,
      sendAfterPersist: this.#sendAfterPersist,
      readStates: this.#readStates,
      snapshotsToSend: this.#snapshotsToSend,
      contradiction: this.#contradiction,
      contradictedBy: this.#contradictedBy,
    };
    this.#contradiction = undefined;
    this.#contradictedBy = [];
    this.#sendNow = [];
    this.#sendAfterPersist = [];
    this.#readStates = [];
    this.#snapshotsToSend = [];
    return taken;
  }
}

function isAcceptance(message: Message): message is AppendAccepted {
  return message.kind === 'appendResponse' && !message.rejected;
}
