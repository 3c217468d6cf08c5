/** P10: a call that protects data is answered when a rollback would no longer lose it silently (`service/backup/recorder.ts`). */
import { joinNotes } from '../../../shared/text.js';
import { storeWaitMs } from '../grpc/call-scope.js';
import type { UnaryHandler } from '../grpc/handlers.js';
import type { LeaderRouter } from '../grpc/leader-router.js';
import type { ServedMethod } from '../methods.js';
import type { BackupEvidence } from './backup-evidence.js';

const FULL_NOTE =
  "the change is in force, but the record of protections is full until the next backup outside a recovery. Until then, a recovery may report only that changes are lost, and not name this one. 'sexton backup save FILE' keeps it now";

/** The change is committed, so the call succeeds even if it cannot be recorded. Refusing a hold would be worse. */
export function recordedCall(
  {
    leader,
    backups,
  }: {
    readonly leader: LeaderRouter;
    readonly backups: Pick<BackupEvidence, 'recorded' | 'isRecordFullFor'>;
  },
  method: ServedMethod,
  handle: UnaryHandler<unknown, unknown>,
): UnaryHandler<unknown, unknown> {
  return (request, call) => {
    if ((request as { readonly validateOnly?: boolean }).validateOnly === true) return handle(request, call);
    return leader.call(method, request, call, async () => {
      const answer = leader.isLeader ? await handle(request, call) : undefined;
      if (answer === undefined) return undefined;
      // A slow store must not keep other urgent calls waiting.
      call.leaveWindow?.('early');
      const isFull = backups.isRecordFullFor(call.principal.name);
      const obstacle = await backups.recorded(leader.isLeader ? storeWaitMs(call) : 0);
      if (obstacle === undefined && !isFull) return answer;
      const { note } = answer as { readonly note?: string };
      const added = obstacle === undefined ? FULL_NOTE : noteOf(obstacle);
      return { ...(answer as object), note: joinNotes([note || undefined, added]) };
    });
  };
}

function noteOf(obstacle: string): string {
  return `the change is in force, but it is not recorded yet, because ${obstacle}. The leader records it as soon as it can. Until then, a rollback of all disks could lose it unnoticed`;
}
