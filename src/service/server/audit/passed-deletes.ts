/**
 * P16: a gateway may have passed a delete of a throwaway stream just before the catalog took that stream. An adoption or a hold commits
 * at once, but succeeds only if the stream has outlasted all such deletes.
 *
 * A gateway counts a delete from before it asks the catalog, and reports no later revision until Parseable has answered. An expired
 * session is awaited until it is gone, as for a purge (P3).
 */
import { type Erasure, signOfErasure } from '../../audit/erased-stream.js';
import { wasEverThrowaway } from '../../catalog/guards/throwaway.js';
import { describeName } from '../../catalog/refusals.js';
import { ancestorsOf } from '../../catalog/streams/ownership.js';
import type { StreamRecord } from '../../catalog/types.js';
import type { NodeApi } from '../../node/api/node-api.js';
import type { LeaderSessions } from '../../node/api/session-api.js';
import { type Clock, delay } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import { streamWord } from '../../../shared/text.js';
import { holderOf } from '../../../shared/vocabulary/session-holders.js';
import { type CallScope, storeWaitMs } from '../grpc/call-scope.js';
import type { AuditRunner } from './audit-storage.js';

const POLL_MS = 50;

const SIGNS: Readonly<Record<Exclude<Erasure, 'CREATED_AGAIN'>, string>> = {
  IN_PROGRESS: 'Parseable is erasing it',
  EMPTY: 'its folder is empty',
  NO_METADATA: 'Parseable has no metadata of it',
};

export interface PassedDeletesDeps extends Pick<NodeApi, 'purges' | 'sessions'> {
  readonly audits: AuditRunner;
  readonly clock: Clock;
}

/** The folder whose delete would erase this prefix, if a gateway may have passed one. By what this node has applied. */
export async function exposedFolder(
  { purges }: PassedDeletesDeps,
  prefix: string,
  call: CallScope,
): Promise<string | undefined> {
  const guards = await purges.getGuards('local', call);
  return [...ancestorsOf(prefix), prefix].find((folder) => wasEverThrowaway(guards, folder));
}

/** For the leader. Undefined: no delete came first. Rejects with OUTCOME_UNKNOWN while one may be on its way. */
export async function findErasure(
  deps: PassedDeletesDeps,
  stream: StreamRecord,
  folder: string,
  askedMs: number,
  call: CallScope,
): Promise<Erasure | undefined> {
  // The wait must not keep other urgent calls waiting.
  call.leaveWindow?.('early');
  await awaitGateways(deps, stream, call);
  return signOfErasure(deps.audits.recentlyProbedDeps, stream, folder, askedMs, call.signal);
}

export function erasedError(stream: StreamRecord, erasure: Erasure): SextonError {
  if (erasure === 'CREATED_AGAIN') return new SextonError('PURGE_STARTED', createdAgainText(stream));
  const message =
    `${standingOf(stream)}, but it is NOT SAFE: ${SIGNS[erasure]}. Its name is or was throwaway, and a delete may have come first. ` +
    `Only events that it gets from now on are protected. To destroy the stream with those, release any hold, and run 'sexton stream delete ${streamWord(stream)} --incarnation ${stream.incarnation}'. Its name is then free after the purge, which 'sexton purge now ${streamWord(stream)}' starts early`;
  return new SextonError('PURGE_STARTED', message);
}

export function createdAgainText(stream: StreamRecord): string {
  return `${standingOf(stream)}, but its earlier events are lost: its name is or was throwaway, and a delete came first. Parseable has created it again, and the events since then are protected`;
}

async function awaitGateways(
  { sessions, clock }: PassedDeletesDeps,
  stream: StreamRecord,
  call: CallScope,
): Promise<void> {
  const endMs = clock.monotonicMs() + storeWaitMs(call);
  for (;;) {
    const leader = sessions.asLeader();
    const behind = leader === undefined ? unconfirmedBy('a gateway') : gatewayBehind(leader, stream);
    if (behind === undefined) return;
    if (clock.monotonicMs() >= endMs) {
      const message = `${standingOf(stream)}, but it may not be safe yet: ${behind}`;
      throw new SextonError('OUTCOME_UNKNOWN', message);
    }
    await delay(clock, POLL_MS, call.signal);
  }
}

/** What the call waits for. The incarnation is the revision from which the catalog has refused to pass a delete. */
function gatewayBehind(leader: LeaderSessions, stream: StreamRecord): string | undefined {
  const behind = leader
    .list({ isWanted: (record) => holderOf(record) === 'gateway' })
    .find(({ record, drainedRevision = record.openedRevision }) => drainedRevision < stream.incarnation);
  if (behind === undefined) return undefined;
  const { nodeId, settledAfterMs } = behind.record;
  const gateway = JSON.stringify(nodeId);
  if (settledAfterMs === undefined) return unconfirmedBy(gateway);
  const end = new Date(settledAfterMs).toISOString();
  return `a session of ${gateway} has ended, as after a crash or a restore, and an earlier delete could still arrive. Repeat the call about a minute after ${end}`;
}

function unconfirmedBy(gateway: string): string {
  return `${gateway} has not confirmed that no delete of it is on its way. Repeat the call`;
}

function standingOf(stream: StreamRecord): string {
  return `stream ${describeName(stream)} is ${stream.hold === undefined ? 'in the catalog' : 'held'}`;
}
