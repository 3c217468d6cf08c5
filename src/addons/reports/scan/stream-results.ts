/** Checks and measures the streams that the audit meets, and holds each result until the audit accepts it. */
import type { Contents } from '../../../service/audit/contents.js';
import type { HookTools, StreamHook } from '../../../service/audit/stream-hook.js';
import type { StreamRecord } from '../../../service/catalog/types.js';
import { liveFormatOf } from '../check/check-stream.js';
import { containedCheck, type ContainedDeps } from '../check/contained-check.js';
import type { CheckFinding, StreamCheck } from '../check/findings.js';
import { isWorthChecking } from '../check/targets.js';
import { assertDefined } from '../../../shared/assert.js';
import { WeightedSemaphore } from '../../../shared/semaphore.js';
import { isDamage, notCompared } from '../../../shared/vocabulary/verdict.js';
import type { Amount } from './history.js';
import type { BucketScanDeps } from './options.js';
import type { PreviousScan } from './previous-scan.js';
import { purgedOf, scannedFindings } from './report-view.js';
import type { ScannedStream } from './report.js';

export const NOT_LISTED = 'the stream could not be listed';
export const PURGE_BEGUN = { ...notCompared(), scope: 'GONE' };

export interface StreamResult {
  readonly entry: ScannedStream;
  readonly manifestsRead: number;
  /** Why the check was incomplete, if another scan may get further. */
  readonly unreadReason: string | undefined;
}

export class StreamResults implements StreamHook {
  readonly #deps: BucketScanDeps;
  readonly #previous: PreviousScan;
  readonly #waiting = new Map<number, StreamResult>();
  /** The audit explores many streams of each tenant in parallel. */
  readonly #checks: WeightedSemaphore;

  constructor(deps: BucketScanDeps, previous: PreviousScan) {
    this.#deps = deps;
    this.#previous = previous;
    this.#checks = new WeightedSemaphore(deps.limits.prefixesAtOnce);
  }

  async listActive(stream: StreamRecord, tools: HookTools): Promise<Amount | undefined> {
    const result = await this.check(stream, tools);
    if (result === undefined) return undefined;
    this.#waiting.set(stream.incarnation, result);
    const { objects, bytes } = result.entry.usage;
    return { objects, bytes };
  }

  async listedDeleted(stream: StreamRecord, { everything, old }: Contents, tools: HookTools): Promise<void> {
    const isChecked = isWorthChecking(stream) && liveFormatOf(stream) !== undefined;
    const checked = isChecked ? await this.check(stream, tools) : undefined;
    const { objects, bytes } = everything.totals();
    const before = this.#previous.stream(stream);
    const standing = isChecked ? before : undefined;
    const entry = this.#entryOf(stream, {
      usage: { objects, bytes, oldVersions: old.objects, oldVersionBytes: old.totals().bytes },
      isDamaged: standing?.isDamaged ?? false,
      findings: standing?.findings ?? [],
      coverage: isChecked ? notCompared(NOT_LISTED) : isWorthChecking(stream) ? notCompared() : PURGE_BEGUN,
      memo: before?.memo,
    });
    this.#waiting.set(stream.incarnation, checked ?? { entry, manifestsRead: 0, unreadReason: undefined });
  }

  /** Undefined: the stream could not be listed. */
  async check(stream: StreamRecord, tools: HookTools): Promise<StreamResult | undefined> {
    const before = this.#previous.stream(stream);
    const check = await this.#checks.run(1, tools.signal, () =>
      containedCheck(this.#checkDeps(tools), stream, before?.memo),
    );
    const unreadReason = check.failure === undefined ? undefined : `${stream.prefix}: ${check.failure}`;
    if (check.usage === undefined) {
      if (unreadReason !== undefined) tools.incomplete(unreadReason);
      return undefined;
    }
    const { scope, leftOut, incompleteReasons, complete } = check;
    const earlier = (before?.findings ?? []).filter((one) => isDamage(one) && stillStands(one, check));
    const fresh = check.findings.filter(({ kind }) => !earlier.some((one) => one.kind === kind));
    const findings = scannedFindings([...earlier, ...fresh], this.#deps);
    // Beyond the limit of findings, an entry says only that the stream is damaged.
    const wasDamaged = before?.isDamaged === true && !before.findings.some(isDamage);
    const { objects, bytes, oldVersions, oldVersionBytes } = check.usage;
    const entry = this.#entryOf(stream, {
      usage: { objects, bytes, oldVersions, oldVersionBytes },
      isDamaged: findings.some(isDamage) || (wasDamaged && !complete),
      findings,
      coverage: { scope, leftOut, incompleteReasons: incompleteReasons.slice(0, 1) },
      memo: check.memo,
    });
    return { entry, manifestsRead: check.manifestsRead, unreadReason };
  }

  /** For the stream of a USAGE finding. */
  take({ incarnation }: StreamRecord): StreamResult {
    const result = assertDefined(this.#waiting.get(incarnation), 'a USAGE finding without a listing');
    this.#waiting.delete(incarnation);
    return result;
  }

  #entryOf(
    stream: StreamRecord,
    found: Pick<ScannedStream, 'usage' | 'isDamaged' | 'findings' | 'coverage' | 'memo'>,
  ): ScannedStream {
    const { tenant, name, incarnation, prefix } = stream;
    const purged = stream.state === 'ACTIVE' ? undefined : purgedOf(stream);
    const scannedMs = this.#deps.clock.wallMs();
    return { tenant, name, incarnation, prefix, scannedMs, purged, ...found, history: [] };
  }

  #checkDeps({ lister, ages, signal }: HookTools): ContainedDeps {
    const { catalog, budget, readAhead, takeTurn, limits } = this.#deps;
    return {
      lister,
      catalog,
      storeNowMs: () => ages().storeNowMs,
      signal,
      limits: { settleMs: limits.settleMs, sampleMax: limits.sampleMax },
      takeTurn,
      skipUploads: true,
      budget,
      readAhead,
      isUrgent: false,
    };
  }
}

/** Earlier damage stays until a check has looked at the same place again. */
function stillStands({ kind, days, dayCount, objects, files }: CheckFinding, check: StreamCheck): boolean {
  const again = check.findings.find((finding) => finding.kind === kind);
  if (again !== undefined && (isDamage(again) || check.failure === undefined)) return false;
  // The check has failed elsewhere, but has found all of this damage again, and it is acknowledged.
  if (again !== undefined && again.objects >= objects && days.every((day) => again.days.includes(day)))
    return false;
  // A finding names only its oldest days, and a corrupt file has its day only in its key.
  const mayInclude = (day: string): boolean =>
    [...days, ...files.map(({ key }) => key)].some((text) => text.includes(day)) ||
    (dayCount > days.length && day > (days.at(-1) ?? ''));
  return check.unreadDays?.some(mayInclude) ?? !check.complete;
}
