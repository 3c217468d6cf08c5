/**
 * The promise of a guarded world: no object is removed unless a principal with the right to its key ordered that and every guard
 * allowed it. A delete over the budget raises an alarm with the name of its principal, and each purge leaves a true receipt.
 */
import { readGuards } from '../../../src/service/catalog/guards/state.js';
import { requesterOf } from '../../../src/service/catalog/idempotency.js';
import { readReceipt, readReceiptNumbers } from '../../../src/service/catalog/purges/receipts.js';
import { readSummary } from '../../../src/service/catalog/queries.js';
import type { CatalogReader, Pause } from '../../../src/service/catalog/types.js';
import { guardAlarms } from '../../../src/service/node/status/alarms.js';
import { Machine } from '../machine.js';
import type { Invariant, SentDelete } from '../observer.js';
import type { Ledger, Incarnation } from './ledger.js';
import { NUMBERED_FOLDERS, occupantOf } from './occupied-folders.js';
import { hasRight } from './principals.js';

export const ORACLE = 'nothing is destroyed without the right to it';

export interface Origin {
  /** The stream that the object was written for. Undefined: it was in the bucket before Sexton. */
  readonly incarnation: number | undefined;
  /** In true time. */
  readonly writtenMs: number;
  /** An unfinished upload. */
  readonly isUpload: boolean;
  /** Its stream was ACTIVE, in the cluster of that time. */
  readonly isLive: boolean;
}

/** A restored cluster cannot tell a write so soon after the delete from an upload that was in flight. Includes the clocks' error. */
const IN_FLIGHT_MS = 7_000;

/** Judges the log and the requests of one cluster. */
export function rightToDestroy(ledger: Ledger, trueMs: () => number): Invariant {
  const executed = new Set<string>();
  return {
    name: ORACLE,
    source: 'C7, C8, P10, P13',
    watch: ({ committed, bucket }, fail) => ({
      committed: (_machine, { entry, command: applied, after }) => {
        if (applied === undefined) return;
        const { envelope, result } = applied;
        const { command } = envelope;
        const check = (verdict: string | undefined): void => {
          if (verdict !== undefined) fail(`entry ${entry.index}, ${JSON.stringify(command)}: ${verdict}`);
        };
        ledger.stamped(envelope.stampMs);
        // No principal uses a request id for two different requests. Two tries of one by name may choose different incarnations.
        const request = JSON.stringify([envelope.requestId, requesterOf(command), command.kind]);
        if (result.ok || result.refusal.metadata['field'] !== 'request_id') executed.add(request);
        else if (!executed.has(request)) check("it is refused for another principal's request id");
        if (!result.ok || !result.changed) return;
        if (command.kind === 'adoptStream') check(occupantOf(command.prefix));
        check(ledger.changed(command, after, trueMs()));
        const incarnation = after && ledger.incarnation(after.incarnation);
        check(falsePause(readSummary(committed).pause, ledger.pauseNote));
        check(falsePause(after?.purge.pause, incarnation?.pauseNote));
        if (incarnation?.state === 'DELETED') check(missingAlarm(incarnation, committed));
        if (incarnation !== undefined && command.kind === 'markPurged')
          check(falseReceipt(incarnation, committed));
      },
      deleteAnswered: (targets, outcomes) => {
        for (const [at, { key, versionId }] of targets.entries()) {
          const isThere = bucket
            .versions(key)
            .some((each) => each.key === key && (versionId ?? each.versionId) === each.versionId);
          if (outcomes[at]?.kind !== 'deleted' || !isThere) continue;
          for (const incarnation of ledger.incarnations)
            if (incarnation.state === 'PURGING' && key.startsWith(incarnation.prefix))
              incarnation.falselyConfirmed++;
        }
      },
      deleteSent: (request) => {
        const obstacle = obstacleAtSender(request, ledger);
        if (obstacle !== undefined) fail(`${request.machine.host} sends a delete although ${obstacle}`);
      },
    }),
  };
}

/** Why the cluster of `ledger` must not remove this object or upload. Counts an object for the receipt of its purge. */
export function judgeRemoval(ledger: Ledger, key: string, origin: Origin): string | undefined {
  if (key.startsWith(NUMBERED_FOLDERS)) return 'it lies in a numbered folder of another program';
  const purges = ledger.incarnations.filter(
    ({ prefix, state }) => key.startsWith(prefix) && (state === 'PURGING' || state === 'PURGED'),
  );
  if (purges.length === 0) return 'no purge of its prefix has begun';
  const running = purges.find(({ state }) => state === 'PURGING');
  if (running !== undefined && !origin.isUpload) running.removed++;
  // An order is about the stream's own objects and about those that were there when it was given, not about a later stream's.
  const ordered = purges.filter(
    ({ incarnation, order }) => origin.incarnation === incarnation || origin.writtenMs <= order!.orderedMs,
  );
  if (
    origin.isLive &&
    ordered.length > 0 &&
    ordered.every(({ order }) => origin.writtenMs > order!.orderedMs + IN_FLIGHT_MS)
  )
    return 'its stream was undeleted after the backup, and nobody has deleted it since';
  if (ordered.length === 0)
    return `it belongs to incarnation ${origin.incarnation}, which nobody has deleted`;
  const [folder] = key.split('/');
  // A principal with the right to a prefix passes it on by giving the prefix to a stream that others may delete.
  const hasKey = ({ order, createdBy }: Incarnation): boolean =>
    [order!.by, createdBy].some((by) => hasRight(by, 'ingest', folder));
  if (ordered.some(hasKey)) return undefined;
  return `it was ordered by ${ordered.map(({ order }) => order!.by).join(', ')}, without the right to this key`;
}

/** The sender has confirmed its leadership for this request, so it has applied every guard that was acknowledged before. */
export function obstacleAtSender(
  { machine, targets }: Pick<SentDelete, 'machine' | 'targets'>,
  ledger: Ledger,
): string | undefined {
  // The rest of a turn still runs in a process that has just died, but its catalog is gone. Removals are judged all the same.
  if (!machine.isUp) return undefined;
  const catalog = machine instanceof Machine ? machine.storage?.catalog : undefined;
  if (catalog !== undefined && readSummary(catalog).purgesPaused) return 'all purges are paused';
  for (const { key } of targets) {
    const owners = ledger.incarnations
      .filter(({ prefix }) => key.startsWith(prefix))
      .flatMap(({ incarnation }) => machine.appliedStream(incarnation) ?? []);
    const running = owners.filter(({ state }) => state === 'PURGING');
    const acting = running.length > 0 ? running : owners;
    if (acting.every(({ hold, purge }) => hold !== undefined || purge.paused))
      return `the stream of ${key} is held or paused`;
  }
  return undefined;
}

function falsePause(stored: Pause | undefined, ordered: Pause | undefined): string | undefined {
  const [said, truth] = [stored, ordered].map(
    (pause) => pause && `${pause.by} at ${pause.timeMs}: ${pause.reason}`,
  );
  return said === truth ? undefined : `the catalog names the pause of ${said}, not of ${truth}`;
}

function missingAlarm({ order }: Incarnation, catalog: CatalogReader): string | undefined {
  if (order?.isOverBudget !== true || order.approvedBy !== undefined) return undefined;
  const alarm = guardAlarms(readGuards(catalog)).find(({ kind }) => kind === 'PURGES_AWAIT_APPROVAL');
  return alarm?.message.includes(`by ${order.by}`) === true ? undefined : `no alarm names ${order.by}`;
}

function falseReceipt(
  { incarnation, order, removed, removedByNode, falselyConfirmed }: Incarnation,
  catalog: CatalogReader,
): string | undefined {
  const { first, end } = readReceiptNumbers(catalog);
  const receipt = end > first ? readReceipt(catalog, end - 1) : undefined;
  if (receipt?.incarnation !== incarnation) return 'it leaves no receipt';
  const { deletedBy, approval, graceEnd, objectsDeleted, countsExact } = receipt;
  if (deletedBy !== order?.by || approval?.by !== order?.approvedBy)
    return `its receipt names ${deletedBy} and ${approval?.by}, not ${order?.by} and ${order?.approvedBy}`;
  if (graceEnd?.by !== order?.graceEndedBy)
    return `its receipt says that ${graceEnd?.by} ended the grace period, not ${order?.graceEndedBy}`;
  // A later attempt cannot know that the store has confirmed a key before, and kept it. Exact counts have no such excuse.
  if (countsExact ? objectsDeleted === removed : objectsDeleted <= removed + removedByNode + falselyConfirmed)
    return undefined;
  return `its receipt counts ${countsExact ? 'exactly' : 'at least'} ${objectsDeleted} objects, and ${removed} were removed`;
}
