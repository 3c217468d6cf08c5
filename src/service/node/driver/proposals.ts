/**
 * Matches calls on this node with the entries that answer them, by a proposal id of this process. The
 * three fates of a proposal are kept apart (see `shared/errors.ts`):
 *
 * - refused before it was appended anywhere: NOT_LEADER, NO_LEADER, TOO_MANY_REQUESTS;
 * - applied here: the catalog's own result;
 * - neither seen in time: OUTCOME_UNKNOWN. When leadership moves, every open proposal ends with it at once: waiting
 *   would not reveal the outcome, and the caller's retry with the same request id will.
 */
import { decodeCommand, stampCommand } from '../../catalog/codec.js';
import type { CommandResult } from '../../catalog/types.js';
import type { EntryPayload, LogIndex, MemberId, StepOutcome, Term } from '../../raft/types.js';
import { unlessEmpty } from '../../../shared/absent.js';
import { BinaryReader, BinaryWriter } from '../../../shared/binary.js';
import type { Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import type { Span } from '../../../shared/tracing.js';
import type {
  ForwardedProposal,
  PeerItem,
  ProposalRefusal,
  ProposalRefusalCause,
} from '../../transport/transport.js';
import type { AppliedCommand } from './applier.js';
import type { Leadership } from './driver.js';
import type { EntryTraces } from './entry-traces.js';
import { endWithOutcome } from './proposal-span.js';
import { noLeader, notLeader } from './refusals.js';
import { RequestsInLog } from './requests-in-log.js';

/** How long callers should wait when the leader or this node is full. */
const RETRY_AFTER_MS = 100;

export interface ProposalsDeps {
  readonly memberId: MemberId;
  readonly processEpoch: number;
  readonly clock: Clock;
  /** The cluster's time, which a leader stamps entries with. Undefined: not known yet. */
  readonly stampMs: () => number | undefined;
  /** How long proposals wait for the time to become known. */
  readonly timeWaitMs: number;
  readonly maxPending: number;
  readonly maxCommandBytes: number;
  readonly send: (to: MemberId, item: PeerItem) => void;
  /** `host:port` of a member, if it is known. */
  readonly addressOf: (member: MemberId) => string | undefined;
  /** Gives the cause that {@link noLeader} adds to its message. */
  readonly whyNoLeader?: () => string | undefined;
  /** Asks the driver for a turn, in which `appendBatch` proposes everything that has gathered. */
  readonly wake: () => void;
  /** The traces of entries, or undefined if tracing is off. */
  readonly traces?: EntryTraces | undefined;
}

export interface ProposalOutcome {
  readonly result: CommandResult;
  readonly index: LogIndex;
}

export interface SubmitOptions {
  readonly timeoutMs: number;
  /** If this is set, the command is appended only while this node is the leader in that term. */
  readonly onlyTerm?: Term;
  /** The proposal ends it. Undefined: it is not traced. */
  readonly span?: Span | undefined;
}

interface Pending {
  readonly resolve: (outcome: ProposalOutcome) => void;
  readonly reject: (error: SextonError) => void;
  readonly expiresAtMs: number;
  readonly span: Span | undefined;
  /** Where it went; undefined while it waits for this turn's append. */
  via: { readonly leader: MemberId; readonly term: Term } | undefined;
}

/** One proposal on its way into the log: a caller's here, or a forwarded one. */
interface Candidate {
  readonly origin: MemberId;
  readonly processEpoch: number;
  readonly sequence: number;
  readonly proposed: ProposedCommand;
  /** Only this term's leader may append it; undefined = whoever leads. */
  readonly onlyTerm: Term | undefined;
  readonly traceparent: string | undefined;
}

export class Proposals {
  readonly #deps: ProposalsDeps;
  readonly #pending = new Map<number, Pending>();
  readonly #inLog = new RequestsInLog();
  #batch: Candidate[] = [];
  #sequence = 0;
  #lastStampMs = 0;
  /** Monotonic: since when the batch waits for the time to be known. */
  #waitsSinceMs: number | undefined;

  constructor(deps: ProposalsDeps) {
    this.#deps = deps;
  }

  get pendingCount(): number {
    return this.#pending.size;
  }

  /** Proposes here or through the leader. */
  submit(
    proposed: ProposedCommand,
    leadership: Leadership,
    options: SubmitOptions,
  ): Promise<ProposalOutcome> {
    const outcome = this.#submit(proposed, leadership, options);
    return options.span === undefined ? outcome : endWithOutcome(options.span, outcome);
  }

  #submit(
    proposed: ProposedCommand,
    leadership: Leadership,
    options: SubmitOptions,
  ): Promise<ProposalOutcome> {
    const { onlyTerm } = options;
    if (onlyTerm !== undefined && !(leadership.isLeader && leadership.term === onlyTerm)) {
      return Promise.reject(this.#notLeader(leadership.leader));
    }
    const { isLeader, leader, term } = leadership;
    if (leader === undefined) return Promise.reject(noLeader(this.#deps.whyNoLeader?.()));
    if (this.#pending.size >= this.#deps.maxPending) {
      return Promise.reject(
        new SextonError('TOO_MANY_REQUESTS', `${this.#pending.size} proposals are waiting on this node`, {
          retryAfterMs: RETRY_AFTER_MS,
        }),
      );
    }
    const sequence = ++this.#sequence;
    const traceparent = options.span?.traceparent;
    return new Promise<ProposalOutcome>((resolve, reject) => {
      const pending: Pending = {
        resolve,
        reject,
        expiresAtMs: this.#deps.clock.monotonicMs() + options.timeoutMs,
        span: options.span,
        via: undefined,
      };
      this.#pending.set(sequence, pending);
      if (isLeader) {
        this.#batch.push({
          origin: this.#deps.memberId,
          processEpoch: this.#deps.processEpoch,
          sequence,
          proposed,
          onlyTerm,
          traceparent,
        });
        this.#deps.wake();
      } else {
        pending.via = { leader, term };
        options.span?.event('forwarded to the leader');
        this.#deps.send(leader, {
          kind: 'proposal',
          proposal: {
            sequence,
            processEpoch: this.#deps.processEpoch,
            command: encodeProposal(proposed),
            traceparent,
          },
        });
      }
    });
  }

  /** A follower's proposal. Forwarded once only, never along a chain. Throws DecodeError. */
  receive(from: MemberId, forwarded: ForwardedProposal, leadership: Leadership): void {
    if (forwarded.command.length > this.#deps.maxCommandBytes + 64) {
      this.#refuse(from, forwarded, 'tooLarge', undefined);
    } else if (!leadership.isLeader) {
      this.#refuse(from, forwarded, 'notLeader', leadership.leader);
    } else {
      // Checked here: bytes that do not decode would stop every node that applies them.
      const proposed = decodeProposal(forwarded.command);
      decodeCommand(proposed.commandBytes);
      this.#batch.push({
        origin: from,
        processEpoch: forwarded.processEpoch,
        sequence: forwarded.sequence,
        proposed,
        onlyTerm: undefined,
        traceparent: forwarded.traceparent,
      });
      this.#deps.wake();
    }
  }

  /** The leader answered that it did not append a proposal of ours. */
  refused(refusal: ProposalRefusal): void {
    if (refusal.processEpoch !== this.#deps.processEpoch) return;
    this.#settle(refusal.sequence, (pending) => {
      pending.reject(this.#refusalError(refusal.cause, refusal.leaderHint));
    });
  }

  get hasBatch(): boolean {
    return this.#batch.length > 0;
  }

  /**
   * Everything that gathered since the last turn goes into the log as one input. The leader stamps
   * the time here (C3: before the proposal, never at apply), and never backwards. A leader that does not know the time
   * keeps the batch while it asks the other members, which takes one round trip, and refuses it when the time stays unknown.
   */
  appendBatch(leadership: Leadership, step: (payloads: readonly EntryPayload[]) => StepOutcome): void {
    const nowMs = leadership.isLeader ? this.#deps.stampMs() : this.#lastStampMs;
    if (nowMs === undefined && this.#mayWait()) return;
    this.#waitsSinceMs = undefined;
    const gathered = this.#batch;
    this.#batch = [];
    if (nowMs === undefined) {
      for (const candidate of gathered)
        this.#refuseCandidate(candidate, 'notLeader', undefined, timeUnknown());
      return;
    }
    const candidates = gathered.filter((candidate) => {
      if (candidate.onlyTerm !== undefined && candidate.onlyTerm !== leadership.term) {
        this.#refuseCandidate(candidate, 'notLeader', leadership.leader);
        return false;
      }
      return !(leadership.isLeader && this.#joins(candidate, leadership.term));
    });
    if (candidates.length === 0) return;
    this.#lastStampMs = Math.max(this.#lastStampMs, nowMs);
    const payloads = candidates.map((candidate): EntryPayload => ({
      kind: 'command',
      data: stampCommand({
        proposal: {
          member: candidate.origin,
          processEpoch: candidate.processEpoch,
          sequence: candidate.sequence,
        },
        requestId: candidate.proposed.requestId,
        stampMs: this.#lastStampMs,
        commandBytes: candidate.proposed.commandBytes,
      }),
    }));
    const outcome = step(payloads);
    if (outcome.kind === 'appended') {
      this.#rememberTraces(candidates, outcome.firstIndex, outcome.term);
      for (const candidate of candidates) {
        this.#inLog.appended(candidate.proposed.requestId, candidate.proposed.commandBytes);
        if (candidate.origin !== this.#deps.memberId) continue;
        const pending = this.#pending.get(candidate.sequence);
        if (pending === undefined) continue;
        pending.via = { leader: this.#deps.memberId, term: outcome.term };
        pending.span?.event('appended to the log');
      }
      return;
    }
    const cause: ProposalRefusalCause =
      outcome.kind === 'overloaded'
        ? 'overloaded'
        : outcome.kind === 'transferring'
          ? 'transferring'
          : 'notLeader';
    const hint =
      outcome.kind === 'notLeader'
        ? outcome.leader
        : outcome.kind === 'transferring'
          ? outcome.target
          : undefined;
    for (const candidate of candidates) this.#refuseCandidate(candidate, cause, hint);
  }

  #rememberTraces(candidates: readonly Candidate[], firstIndex: LogIndex, term: Term): void {
    const { traces } = this.#deps;
    if (traces === undefined) return;
    for (const [at, { traceparent }] of candidates.entries()) {
      if (traceparent !== undefined) traces.remember({ index: firstIndex + at, term, traceparent });
    }
  }

  /** The request is in the log already: this proposal gets the same answer, and no entry of its own. */
  #joins({ origin, sequence, proposed }: Candidate, term: Term): boolean {
    const pending = origin === this.#deps.memberId ? this.#pending.get(sequence) : undefined;
    if (pending === undefined || !this.#inLog.join(proposed.requestId, proposed.commandBytes, sequence))
      return false;
    pending.via = { leader: this.#deps.memberId, term };
    return true;
  }

  /** Whether the batch may wait longer for the time. */
  #mayWait(): boolean {
    const nowMs = this.#deps.clock.monotonicMs();
    this.#waitsSinceMs ??= nowMs;
    return nowMs - this.#waitsSinceMs < this.#deps.timeWaitMs;
  }

  /** Entries were applied here: answers those that this process proposed. */
  applied(commands: readonly AppliedCommand[]): void {
    for (const { envelope, result, index } of commands) {
      const { member, processEpoch, sequence } = envelope.proposal;
      for (const joined of this.#inLog.applied(envelope)) {
        this.#settle(joined, (pending) => {
          pending.resolve({ result, index });
        });
      }
      if (member !== this.#deps.memberId || processEpoch !== this.#deps.processEpoch) continue;
      this.#settle(sequence, (pending) => {
        pending.resolve({ result, index });
      });
    }
  }

  /** Leader or term changed: what was sent to, or appended by, another leader may or may not commit. */
  leadershipChanged(now: Leadership): void {
    this.#inLog.clear();
    for (const [sequence, pending] of this.#pending) {
      if (pending.via === undefined) continue;
      if (pending.via.leader === now.leader && pending.via.term === now.term) continue;
      this.#settle(sequence, () => {
        pending.reject(unknownOutcome('the leader changed'));
      });
    }
  }

  /** Called once a tick. */
  expire(): void {
    const nowMs = this.#deps.clock.monotonicMs();
    for (const [sequence, pending] of this.#pending) {
      if (pending.expiresAtMs > nowMs) continue;
      this.#settle(sequence, () => {
        pending.reject(unknownOutcome('the deadline passed'));
      });
    }
  }

  /** The node stops, and will see no more results. */
  stop(): void {
    for (const [sequence, pending] of this.#pending) {
      const error =
        pending.via === undefined
          ? new SextonError('NODE_STOPPING', 'this node is stopping')
          : unknownOutcome('this node is stopping');
      this.#settle(sequence, () => {
        pending.reject(error);
      });
    }
    this.#batch = [];
  }

  #settle(sequence: number, act: (pending: Pending) => void): void {
    const pending = this.#pending.get(sequence);
    if (pending === undefined) return;
    this.#pending.delete(sequence);
    act(pending);
  }

  /** `error`: for a caller on this node. It may carry more detail than a refusal on the wire. */
  #refuseCandidate(
    candidate: Candidate,
    cause: ProposalRefusalCause,
    leaderHint: MemberId | undefined,
    error = this.#refusalError(cause, leaderHint),
  ): void {
    if (candidate.origin === this.#deps.memberId) {
      this.#settle(candidate.sequence, (pending) => {
        pending.reject(error);
      });
    } else {
      this.#refuse(candidate.origin, candidate, cause, leaderHint);
    }
  }

  #refuse(
    to: MemberId,
    proposal: { readonly sequence: number; readonly processEpoch: number },
    cause: ProposalRefusalCause,
    leaderHint: MemberId | undefined,
  ): void {
    this.#deps.send(to, {
      kind: 'refusal',
      refusal: { sequence: proposal.sequence, processEpoch: proposal.processEpoch, cause, leaderHint },
    });
  }

  #refusalError(cause: ProposalRefusalCause, leaderHint: MemberId | undefined): SextonError {
    switch (cause) {
      case 'notLeader':
      case 'transferring':
        return this.#notLeader(leaderHint);
      case 'overloaded':
        return new SextonError('TOO_MANY_REQUESTS', 'the leader has too many uncommitted bytes', {
          retryAfterMs: RETRY_AFTER_MS,
        });
      case 'tooLarge':
        return new SextonError('INVALID_ARGUMENT', 'the request is larger than one log entry may be');
    }
  }

  #notLeader(leader: MemberId | undefined): SextonError {
    if (leader === undefined) return noLeader(this.#deps.whyNoLeader?.());
    return notLeader(leader, this.#deps.addressOf(leader));
  }
}

function timeUnknown(): SextonError {
  return new SextonError(
    'NO_LEADER',
    'the leader does not know the time: it has measured the clocks of too few members, or two clocks differ and no third clock shows which one is right',
  );
}

function unknownOutcome(why: string): SextonError {
  return new SextonError(
    'OUTCOME_UNKNOWN',
    `${why} before the result was seen; repeat the call with the same request_id`,
  );
}

/** What a forwarded proposal carries: the caller's request id and its encoded command. */
export interface ProposedCommand {
  /** The id of the request, if it has one. */
  readonly requestId: string | undefined;
  /** `encodeCommand` of the catalog. */
  readonly commandBytes: Uint8Array;
}

export function encodeProposal(proposed: ProposedCommand): Uint8Array {
  return new BinaryWriter(proposed.commandBytes.length + 64)
    .string(proposed.requestId ?? '')
    .raw(proposed.commandBytes)
    .finish();
}

/** Throws DecodeError. */
function decodeProposal(bytes: Uint8Array): ProposedCommand {
  const reader = new BinaryReader(bytes);
  const requestId = unlessEmpty(reader.string());
  return { requestId, commandBytes: reader.rest() };
}
