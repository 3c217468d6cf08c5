/**
 * The protocol model allows every step of the real catalog, purger and client. The model replays the run while it happens. See
 * docs/internals/model.md.
 */
import { lifecycleStateOf, type LifecycleState } from '../../../src/service/catalog/lifecycle.js';
import type { Incarnation } from '../../../src/service/catalog/types.js';
import type { Proof } from '../../model/guards.js';
import { Replay } from '../../model/replay.js';
import type { SeenReports } from '../../model/replayed-sessions.js';
import { Machine } from '../machine.js';
import type { Invariant, ObservedMachine, ProposedByPurger } from '../observer.js';
import type { SimulatedBucket } from '../object-store.js';

export const modelConformance: Invariant = {
  name: 'a step of the model',
  source: 'the model of the purge protocol',
  watch: ({ bucket }, fail) => {
    const replay = new Replay();
    const check = (what: () => string, verdict: string | undefined): void => {
      if (verdict !== undefined) fail(`${what()}, which the model does not allow: ${verdict}`);
    };
    return {
      committed: (_machine, { entry, command }) => {
        if (command === undefined) return;
        const { envelope, result } = command;
        const verdict = replay.committed({
          index: entry.index,
          stampMs: envelope.stampMs,
          command: envelope.command,
          result,
        });
        check(() => `entry ${entry.index} is ${envelope.command.kind}`, verdict);
      },
      proposedByPurger: (proposal) => {
        const { machine, command } = proposal;
        const incarnation = 'incarnation' in command ? (command.incarnation ?? 0) : 0;
        const verdict = replay.proposed({
          command,
          seen: seenBy(machine, incarnation),
          proof: proofOf(proposal, bucket),
          reports: reportsAt(machine, incarnation),
        });
        check(() => `member ${machine.member} proposes ${JSON.stringify(command)}`, verdict);
      },
      deleteSent: ({ machine, targets, confirmedSincePrepared, lookedSinceConfirmed, expiresAtMs }) => {
        const verdict = replay.deleteSent({
          keys: targets.map(({ key }) => key),
          isConfirmed: confirmedSincePrepared,
          seen: (incarnation) => seenBy(machine, incarnation),
          isLookedAt: (incarnation) => {
            const stream = machine.appliedStream(incarnation);
            if (stream === undefined) return false;
            const discardsNewWrites = stream.state === 'PURGING' && stream.purge.discardNewWrites;
            return discardsNewWrites || lookedSinceConfirmed(stream.prefix);
          },
          expiresAtMs,
        });
        check(() => `member ${machine.member} sends a delete`, verdict);
      },
      deleteApplied: (keys) => {
        check(() => 'the bucket carries out a delete', replay.deleteApplied(keys, bucket.wallMs()));
      },
      guardAdmits: (upload) => {
        check(() => `guard admits an upload of ${upload.incarnation}`, replay.guardAdmits(upload));
      },
    };
  },
};

/** `incarnation` 0 means that there is no stream. */
function seenBy(machine: ObservedMachine, incarnation: Incarnation): LifecycleState {
  return incarnation === 0 ? 'ABSENT' : lifecycleStateOf(machine.appliedStream(incarnation));
}

/** If the bucket keeps versions, versions are listed instead of objects. */
function proofOf({ provenEmpty }: ProposedByPurger, { versioning }: SimulatedBucket): Proof {
  const { objects, versions, uploads, butNewIncarnation } = provenEmpty;
  if (uploads && (versions || (versioning === 'never' && objects))) return 'empty';
  return butNewIncarnation ? 'younger' : 'none';
}

/** The reports of sessions to this leader. Only its process has them, so they must be read there. */
function reportsAt(machine: ObservedMachine, incarnation: Incarnation): SeenReports | undefined {
  const sessions = machine instanceof Machine ? machine.node?.sessions.asLeader() : undefined;
  if (sessions === undefined) return undefined;
  const stream = incarnation === 0 ? undefined : machine.appliedStream(incarnation);
  return {
    drained: new Map(sessions.list().map(({ record, drainedRevision = 0 }) => [record.id, drainedRevision])),
    // Simulated sessions use the client library, which sets this unless a session covers earlier ones.
    countDeletes: true,
    isTakenUp: stream !== undefined && sessions.waitingFor(stream).takenUp.length > 0,
  };
}
