/** Finds purged streams whose values are still in the statistics that the writer keeps about all streams. */
import { ListingFailed } from '../audit/lister.js';
import type { LiveFormat } from '../bucket-layout/live-format.js';
import type { StreamRecord } from '../catalog/types.js';
import type { PurgedStreamFinding } from './findings.js';
import { CHECK_LIMITS, type CheckDeps } from './options.js';
import { Report } from './report.js';

const NAMES_MAX = 100_000;

export interface StatisticsCheck {
  readonly found: readonly PurgedStreamFinding[];
  readonly incompleteReason: string | undefined;
}

/** Only streams that the catalog still has as PURGED are found. Throws like `checkStream`. */
export async function checkStatistics(
  deps: CheckDeps,
  format: LiveFormat,
  tenant: string,
  isWanted: (name: string) => boolean = () => true,
): Promise<StatisticsCheck> {
  const { lister, catalog, signal } = deps;
  const sampleMax = deps.limits?.sampleMax ?? CHECK_LIMITS.sampleMax;
  const prefix = format.statistics.prefixOf(tenant);
  const byName = new Map<string, { readonly stream: StreamRecord; readonly report: Report } | undefined>();
  try {
    for await (const page of lister.objects(prefix)) {
      for (const { key, sizeBytes } of page) {
        const relative = key.slice(prefix.length);
        const name = format.statistics.streamOf(relative);
        if (name === undefined || !isWanted(name)) continue;
        if (!byName.has(name)) {
          if (byName.size >= NAMES_MAX) throw new ListingFailed(prefix, `more than ${NAMES_MAX} streams`);
          const stream = await catalog.current(tenant, name, signal);
          byName.set(
            name,
            stream?.state === 'PURGED' ? { stream, report: new Report(sampleMax) } : undefined,
          );
        }
        const place = format.classify(relative);
        const day = 'day' in place ? { day: place.day } : {};
        byName.get(name)?.report.add({ kind: 'STATISTICS_OF_PURGED', ...day, file: { key, sizeBytes } });
      }
    }
  } catch (error) {
    if (!(error instanceof ListingFailed)) throw error;
    return { found: [], incompleteReason: error.message };
  }
  const facts = { tenant, retentionDays: undefined, oldestEntryDay: undefined };
  const found = [...byName].flatMap(([name, purged]) =>
    purged === undefined
      ? []
      : purged.report
          .findings(format, { ...facts, name })
          .map((finding) => ({ tenant, name, incarnation: purged.stream.incarnation, finding })),
  );
  return { found, incompleteReason: undefined };
}
