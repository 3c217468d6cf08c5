/**
 * ListUsage and StartScan. The leader answers from the report of its last scan. A principal with limits gets totals and a history
 * that are added up from its own streams.
 */
import type { Principal } from '../../../../service/access/roles.js';
import { isInScope } from '../../../../service/catalog/sessions/scope.js';
import type { CatalogSummary } from '../../../../service/catalog/types.js';
import type { ClusterApi } from '../../../../service/node/api/cluster-api.js';
import type { RequestOf, ResponseOf } from '../../../../rpc/methods.js';
import { type Amount, sumOf } from '../../scan/history.js';
import { SCAN_LIMITS } from '../../scan/options.js';
import type { ScannedStream, Scans } from '../../scan/report.js';
import type { Clock } from '../../../../shared/clock.js';
import { invalidArgument, SextonError } from '../../../../shared/errors.js';
import { withTimeLimit } from '../../../../shared/time-limit.js';
import { SECOND_MS } from '../../../../shared/time-units.js';
import { type Verdict, VERDICTS } from '../../../../shared/vocabulary/verdict.js';
import { type CallScope, storeWaitMs } from '../../../../service/server/grpc/call-scope.js';
import type { HandlersOf } from '../../../../service/server/grpc/handlers.js';
import type { LeaderRouter } from '../../../../service/server/grpc/leader-router.js';
import { SERVED_METHODS } from '../../../../service/server/methods.js';
import { currentTotals } from './current-sizes.js';
import { fromListUsage, type ListUsageCall, toScanState, toStreamUsage, toUsageTotals } from './messages.js';
import { viewsOf } from './report-views.js';

/** Returns undefined while this node does not lead. */
export type CurrentScans = () => Scans | undefined;

export interface UsageDeps {
  readonly cluster: ClusterApi;
  readonly leader: LeaderRouter;
  readonly scans?: CurrentScans | undefined;
}

export function usageHandlers(
  deps: UsageDeps & { readonly clock: Clock },
): HandlersOf<'ListUsage' | 'StartScan'> {
  return {
    ListUsage: (request, call) => listUsage(deps, fromListUsage(request), call.principal),
    StartScan: async (_request, call) => {
      const scans = deps.leader.isLeader ? scansOf(deps) : undefined;
      const limit = { clock: deps.clock, limitMs: storeWaitMs(call), error: stillLoading };
      return scans && { number: await withTimeLimit(limit, () => scans.scanNow()) };
    },
  };
}

function stillLoading(): SextonError {
  const text = 'the leader still waits for the bucket, from which it reads the results of the last scan';
  return new SextonError('STORAGE_NOT_READY', text, { retryAfterMs: SECOND_MS });
}

/** ListUsage on any node. */
export function askUsage(
  deps: UsageDeps,
  request: RequestOf<'ListUsage'>,
  call: CallScope,
): Promise<ResponseOf<'ListUsage'>> {
  const list = fromListUsage(request);
  return deps.leader.call(SERVED_METHODS.ListUsage, request, call, () =>
    listUsage(deps, list, call.principal),
  );
}

/** Undefined when this node does not lead. */
export async function listUsage(
  deps: Omit<UsageDeps, 'leader'>,
  list: ListUsageCall,
  principal: Principal,
): Promise<ResponseOf<'ListUsage'> | undefined> {
  const view = await deps.cluster.leaderView();
  const scans = view && scansOf(deps);
  if (view === undefined || scans === undefined) return undefined;
  const report = scans.report();
  const state = toScanState(scans.status(), report, principal.streams !== undefined);
  if (report === undefined) return { scans: state, totals: null, streams: [], nextPageToken: '' };

  const { tenant, position, pageSize } = list;
  const limits = tenant === undefined ? principal.streams : { ...principal.streams, tenants: [tenant] };
  const isVisible = (stream: ScannedStream): boolean => isInScope(limits, stream);
  const views = viewsOf(report);
  const listed = views.sorted(list.order).filter((stream) => isVisible(stream) && list.matches(stream));
  const kept = (...verdicts: Verdict[]): ScannedStream[] => scans.keptStreams(...verdicts).filter(isVisible);
  const damaged = new Set(kept('DAMAGE'));
  const findings = kept(...VERDICTS).map((stream) => stream.findings);
  const isOversized = ({ kind }: { readonly kind: string }): boolean => kind === 'OVERSIZED_METADATA';
  // The report's order also counts the damage of streams that were deleted.
  if (list.order === 'DAMAGE') listed.sort((a, b) => Number(damaged.has(b)) - Number(damaged.has(a)));
  const afterAt = listed.findIndex(({ incarnation }) => incarnation === position?.incarnation);
  if (position !== undefined && (position.scanNumber !== report.number || afterAt < 0))
    throw invalidArgument('page_token', 'belongs to an earlier scan; start again without it');
  // One more than a page shows whether another page follows.
  const rest: ScannedStream[] = [];
  for (const stream of listed.slice(afterAt + 1)) {
    if (rest.length > pageSize) break;
    if (scans.stateOf(stream) !== 'PURGED') rest.push(stream);
  }
  const last = rest.length > pageSize ? rest[pageSize - 1] : undefined;
  const part = views.within(limits);
  return {
    scans: state,
    totals:
      position === undefined
        ? toUsageTotals(
            { totals: currentTotals(scans, part), history: part.history },
            limits === undefined ? freedBy(view.summary) : undefined,
            {
              damagedStreams: damaged.size,
              acknowledgedStreams: findings.filter((all) => all.some((one) => one.isAcknowledged)).length,
              oversizedStreams: findings.filter((all) => all.some(isOversized)).length,
              uncheckedStreams: kept('INCOMPLETE').length,
              partlyCheckedStreams: kept('COUNTED', 'PARTIAL').length,
              uncountedFolders: part.prefixFindings.filter(({ kind }) => kind === 'FOREIGN').length,
              uncountedFoldersMayBeMore: report.prefixFindings.length >= SCAN_LIMITS.prefixFindingsMax,
            },
          )
        : null,
    streams: rest.slice(0, pageSize).map((stream) => toStreamUsage(stream, scans, list)),
    nextPageToken: last ? list.nextToken({ scanNumber: report.number, incarnation: last.incarnation }) : '',
  };
}

function scansOf({ scans }: Pick<UsageDeps, 'scans'>): Scans | undefined {
  if (scans === undefined) throw new SextonError('UNIMPLEMENTED', 'this server does not scan a bucket');
  return scans();
}

function freedBy(summary: CatalogSummary): Amount {
  return sumOf([
    { objects: summary.objectsDeletedTotal, bytes: summary.bytesDeletedTotal },
    { objects: summary.objectsSweptTotal, bytes: summary.bytesSweptTotal },
  ]);
}
