/**
 * Converts one item of a frame, other than a consensus message, to and from a Batch (sexton/raft/v1) that contains only this item.
 * Every received item is complete and within its limits; otherwise reading it throws a WireError.
 */
import type { Batch, Batch__Output } from '../../../generated/sexton/raft/v1/Batch.js';
import type { DigestNotice__Output } from '../../../generated/sexton/raft/v1/DigestNotice.js';
import type { ForwardedProposal__Output } from '../../../generated/sexton/raft/v1/ForwardedProposal.js';
import type { ProposalRefusal__Output } from '../../../generated/sexton/raft/v1/ProposalRefusal.js';
import type { StateDigest__Output } from '../../../generated/sexton/raft/v1/StateDigest.js';
import { COUNT_MAX } from '../../raft/message-validation.js';
import { WireError } from '../../../rpc/protobuf-wire.js';
import { unlessZero } from '../../../shared/absent.js';
import { TRACEPARENT_LENGTH } from '../../../shared/tracing.js';
import type {
  DigestNotice,
  ForwardedProposal,
  PeerItem,
  ProposalRefusal,
  ProposalRefusalCause,
  StateDigest,
} from '../transport.js';
import { readPeerReport, toWireReport } from './raft-report-codec.js';

const REFUSAL_REASON = {
  notLeader: 'PROPOSAL_REFUSAL_REASON_NOT_LEADER',
  overloaded: 'PROPOSAL_REFUSAL_REASON_OVERLOADED',
  transferring: 'PROPOSAL_REFUSAL_REASON_TRANSFERRING',
  tooLarge: 'PROPOSAL_REFUSAL_REASON_TOO_LARGE',
} as const satisfies Record<ProposalRefusalCause, string>;

/** The size of a state digest (S7): two words of 32 bits. */
const DIGEST_BYTES = 8;

export function toBatch(item: Exclude<PeerItem, { readonly kind: 'message' }>): Batch {
  switch (item.kind) {
    case 'proposal': {
      const { sequence, processEpoch, command, traceparent = '' } = item.proposal;
      return {
        proposals: [{ proposalSequence: sequence, proposerBootId: processEpoch, command, traceparent }],
      };
    }
    case 'refusal': {
      const { sequence, processEpoch, cause, leaderHint = 0 } = item.refusal;
      const reason = REFUSAL_REASON[cause];
      return { refusals: [{ proposalSequence: sequence, proposerBootId: processEpoch, reason, leaderHint }] };
    }
    case 'digest':
      return { digests: [{ index: item.digest.index, digest: Buffer.from(item.digest.digest, 'hex') }] };
    case 'digestNotice': {
      const { term, index, reported, expected, agreeing, voters } = item.notice;
      const digests = {
        reportedDigest: Buffer.from(reported, 'hex'),
        expectedDigest: Buffer.from(expected, 'hex'),
      };
      return { digestNotices: [{ term, index, ...digests, agreeingVoters: agreeing, voters }] };
    }
    case 'report':
      return { reports: [toWireReport(item.report)] };
    case 'trace':
      return { traces: [item.trace] };
  }
}

/** Undefined: the item is ignored, because this version does not know or cannot use it. Throws WireError. */
export function readItem(batch: Batch__Output): PeerItem | undefined {
  const { proposals, refusals, digests, digestNotices, reports, traces } = batch;
  if (proposals[0]) return { kind: 'proposal', proposal: readProposal(proposals[0]) };
  if (refusals[0]) return { kind: 'refusal', refusal: readRefusal(refusals[0]) };
  if (digests[0]) return { kind: 'digest', digest: readDigest(digests[0]) };
  if (digestNotices[0]) return { kind: 'digestNotice', notice: readDigestNotice(digestNotices[0]) };
  if (reports[0]) return { kind: 'report', report: readPeerReport(reports[0]) };
  const [trace] = traces;
  if (trace === undefined) return undefined;
  checkCounts(trace);
  return isTraceparent(trace.traceparent) ? { kind: 'trace', trace } : undefined;
}

function readProposal(wire: ForwardedProposal__Output): ForwardedProposal {
  const { proposalSequence: sequence, proposerBootId: processEpoch, command, traceparent } = wire;
  if (sequence === 0 || command.length === 0) throw new WireError('a proposal has no sequence or no command');
  return { sequence, processEpoch, command, ...(isTraceparent(traceparent) ? { traceparent } : {}) };
}

/** A context of another length is ignored: it must neither fill the memory nor cost the frame. */
function isTraceparent(text: string): boolean {
  return text.length === TRACEPARENT_LENGTH;
}

function readRefusal(wire: ProposalRefusal__Output): ProposalRefusal {
  const { proposalSequence: sequence, proposerBootId: processEpoch, reason, leaderHint } = wire;
  if (sequence === 0) throw new WireError('a refusal has no sequence');
  const causes = Object.keys(REFUSAL_REASON) as ProposalRefusalCause[];
  const cause = causes.find((each) => REFUSAL_REASON[each] === reason);
  if (cause === undefined) throw new WireError(`unknown refusal reason ${reason}`);
  return { sequence, processEpoch, cause, leaderHint: unlessZero(leaderHint) };
}

function readDigest({ index, digest }: StateDigest__Output): StateDigest {
  checkCounts({ index });
  if (index === 0 || digest.length === 0) throw new WireError('a state digest has no index or no digest');
  return { index, digest: digestText(digest) };
}

function readDigestNotice(wire: DigestNotice__Output): DigestNotice {
  const { term, index, reportedDigest, expectedDigest, agreeingVoters: agreeing, voters } = wire;
  checkCounts({ term, index });
  if (term === 0 || index === 0 || reportedDigest.length === 0 || expectedDigest.length === 0) {
    throw new WireError('a digest notice lacks its term, index or digests');
  }
  if (voters === 0 || agreeing > voters) {
    throw new WireError(`a digest notice reports ${agreeing} of ${voters} voters`);
  }
  return {
    term,
    index,
    reported: digestText(reportedDigest),
    expected: digestText(expectedDigest),
    agreeing,
    voters,
  };
}

/** Checks terms and indexes. Throws WireError. */
function checkCounts(message: object): void {
  for (const [name, value] of Object.entries(message)) {
    if (typeof value === 'number' && value > COUNT_MAX)
      throw new WireError(`${name} is ${value}; at most ${COUNT_MAX} is allowed`);
  }
}

function digestText(bytes: Buffer): string {
  if (bytes.length !== DIGEST_BYTES)
    throw new WireError(`a state digest has ${bytes.length} bytes instead of ${DIGEST_BYTES}`);
  return bytes.toString('hex');
}
