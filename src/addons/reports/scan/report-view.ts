/** A report together with what has happened to its streams since. It follows the catalog, so that every answer comes from memory. */
import { layoutOf } from '../../../service/bucket-layout/layouts.js';
import type { StreamRecord } from '../../../service/catalog/types.js';
import { allTargets, type CheckedStream } from '../check/targets.js';
import { isDamage, isKept, type Verdict } from '../../../shared/vocabulary/verdict.js';
import { NOTHING, type Amount } from './history.js';
import { forEachInTurns, type ScanDeps } from './options.js';
import { judgeEntry, type ScannedStream, type ScanReport, type StreamId } from './report.js';
import { keyOf } from './state.js';

type State = StreamRecord['state'];

interface Followed {
  readonly entry: ScannedStream;
  readonly verdict: Verdict;
  state: State;
  isKept: boolean;
  isHeld: boolean;
  purged: Amount;
}

export function purgedOf({ purge }: StreamRecord): Amount {
  return { objects: purge.objectsDeleted, bytes: purge.bytesDeleted };
}

/** A suspension takes a minute, and the next scan comes a day later. */
export function scannedFindings(
  findings: ScannedStream['findings'],
  { watchesRetentions }: Pick<ScanDeps, 'watchesRetentions'>,
): ScannedStream['findings'] {
  return watchesRetentions?.() === true
    ? findings.filter(({ kind }) => kind !== 'RETENTION_ON_HOLD')
    : findings;
}

export class ReportView {
  readonly report: ScanReport | undefined;
  readonly #streams = new Map<string, Followed>();
  /** The folders of the report's findings that have no new owner yet. */
  readonly #unowned: Set<string>;
  #isOutdated = false;
  #deps: Pick<ScanDeps, 'watchesRetentions'> = {};
  #unsubscribe = (): void => undefined;

  constructor(report?: ScanReport) {
    this.report = report;
    this.#unowned = new Set(report?.prefixFindings.map(({ prefix }) => prefix));
  }

  /**
   * A new stream owns data of a finding, and only another scan can correct the findings and the totals. Or a stream of
   * Parseable has been held, whose loss only a scan that has seen it can show.
   */
  get isOutdated(): boolean {
    return this.#isOutdated;
  }

  /**
   * Reads the state of each stream, and follows it until {@link close}. Rejects with the signal's reason.
   * `onOutdated` is called for each change that makes the report outdated.
   */
  async follow(deps: ScanDeps, onOutdated: () => void): Promise<void> {
    const { cluster } = deps;
    const outdate = (): void => {
      this.#isOutdated = true;
      onOutdated();
    };
    this.#unsubscribe = cluster.onStreamChanged((record) => {
      if (record !== undefined && (this.#takeFindings(record) || this.#isHeldUnseen(record))) outdate();
      this.#update(record);
    });
    for (const prefix of this.#unowned) {
      const owner = cluster.ownerOf(prefix);
      if (owner !== undefined && this.#takeFindings(owner)) outdate();
    }
    this.#deps = deps;
    await forEachInTurns(deps, this.report?.streams ?? [], (entry) => {
      const { verdict } = judgeEntry(entry);
      this.#streams.set(keyOf(entry), {
        entry,
        verdict,
        state: 'PURGED',
        isKept: false,
        isHeld: false,
        purged: NOTHING,
      });
      this.#update(cluster.stream(entry.incarnation));
    });
  }

  /**
   * Looks for holds and adoptions from before {@link follow}: during the scan, or under another leader. Rejects with the errors of the
   * catalog, and the signal's reason.
   */
  async findEarlierChanges({ catalog, clock, signal }: ScanDeps): Promise<void> {
    // A time in the future would start one scan after the other.
    const isDue = (record: CheckedStream): boolean =>
      (this.#isHeldUnseen(record) && (record.hold?.timeMs ?? 0) <= clock.wallMs()) ||
      (record.createTimeMs <= clock.wallMs() && this.#takeFindings(record));
    for await (const page of allTargets(catalog, signal)) this.#isOutdated ||= page.some(isDue);
  }

  close(): void {
    this.#unsubscribe();
  }

  stream(id: StreamId): ScannedStream | undefined {
    return this.#streams.get(keyOf(id))?.entry;
  }

  stateOf(id: StreamId): State {
    return this.#streams.get(keyOf(id))?.state ?? 'PURGED';
  }

  isHeld(id: StreamId): boolean {
    return this.#streams.get(keyOf(id))?.isHeld === true;
  }

  keptStreams(verdicts: readonly Verdict[]): readonly ScannedStream[] {
    const kept = [...this.#streams.values()].filter(
      (one) => one.isKept && verdicts.includes(this.#verdictOf(one)),
    );
    return kept.map(({ entry }) => entry);
  }

  willFree(id: StreamId): Amount | undefined {
    const followed = this.#streams.get(keyOf(id));
    return followed && leftOf(followed);
  }

  /** The helper may have started after the scan. */
  #verdictOf({ entry, verdict }: Followed): Verdict {
    if (verdict !== 'DAMAGE') return verdict;
    const findings = scannedFindings(entry.findings, this.#deps);
    if (findings.length === entry.findings.length) return verdict;
    return judgeEntry({ ...entry, findings, isDamaged: findings.some(isDamage) }).verdict;
  }

  #update(record: StreamRecord | undefined): void {
    const followed = record && this.#streams.get(keyOf(record));
    if (record === undefined || followed === undefined) return;
    followed.state = record.state;
    followed.isKept = isKept(record, followed.entry.findings);
    followed.isHeld = record.hold !== undefined;
    followed.purged = purgedOf(record);
  }

  /**
   * Whether the stream is new, and owns data of findings that had no owner. An adoption may take a part of a reported folder, or several
   * folders. A create inside such a folder takes nothing, and must not cost a scan.
   */
  #takeFindings({ prefix, origin, createTimeMs }: CheckedStream): boolean {
    if (createTimeMs < (this.report?.startMs ?? Infinity)) return false;
    if (origin !== 'ADOPTED') return this.#unowned.delete(prefix);
    const taken = [...this.#unowned].filter(
      (folder) => folder.startsWith(prefix) || prefix.startsWith(folder),
    );
    for (const folder of taken) this.#unowned.delete(folder);
    return taken.length > 0;
  }

  #isHeldUnseen(record: CheckedStream): boolean {
    if (record.hold === undefined || layoutOf(record).deployment === undefined) return false;
    return (
      record.hold.timeMs >= (this.report?.startMs ?? 0) && this.stream(record)?.memo?.identity === undefined
    );
  }
}

function leftOf({ entry, state, purged }: Followed): Amount {
  return state === 'PURGED' ? NOTHING : less(entry.usage, less(purged, entry.purged ?? NOTHING));
}

function less(a: Amount, b: Amount): Amount {
  return { objects: Math.max(0, a.objects - b.objects), bytes: Math.max(0, a.bytes - b.bytes) };
}
