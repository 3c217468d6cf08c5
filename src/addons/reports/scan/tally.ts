/** Adds up the results of a running scan, in limited memory. Pure. */
import type { Finding } from '../../../service/audit/findings.js';
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import type { Severity } from '../check/findings.js';
import { addCounts } from '../../../service/objectstore/store-numbers.js';
import { NOTHING, sumOf, type Amount } from './history.js';
import type { ScanLimits } from './options.js';
import type { PrefixFinding, ScannedStream, ScanTotals, Usage } from './report.js';
import type { ScanResults } from './state.js';
import type { StreamResult } from './stream-results.js';

export const NO_USAGE: Usage = { ...NOTHING, oldVersions: 0, oldVersionBytes: 0 };

const NOTE_LENGTH_MAX = 500;

export function noResults(number: number, startMs: number): ScanResults {
  const amounts = { live: NO_USAGE, deleted: NO_USAGE, unknown: NOTHING, residue: NOTHING };
  return {
    number,
    startMs,
    totals: { ...amounts, streams: 0, damagedStreams: 0, residuePrefixes: 0 },
    streams: [],
    prefixFindings: [],
    requestsMade: 0,
    manifestsRead: 0,
    unreadReason: undefined,
  };
}

export function withStream(totals: ScanTotals, { usage, purged, isDamaged }: ScannedStream): ScanTotals {
  const part = purged === undefined ? 'live' : 'deleted';
  const before = totals[part];
  return {
    ...totals,
    [part]: {
      ...sumOf([before, usage]),
      oldVersions: addCounts(before.oldVersions, usage.oldVersions),
      oldVersionBytes: addCounts(before.oldVersionBytes, usage.oldVersionBytes),
    },
    streams: totals.streams + Number(usage.objects > 0),
    damagedStreams: totals.damagedStreams + Number(isDamaged),
  };
}

/** Everything that a scan counts. */
export function storedIn({
  live,
  deleted,
  unknown,
  internal = NOTHING,
  throwaway = NOTHING,
  residue,
}: ScanTotals): Amount {
  return sumOf([live, deleted, unknown, internal, throwaway, residue]);
}

// ------------------------------------------------------------- keeping the results within their limits

/** Damaged streams first, then held ones, then those whose check was incomplete, then the largest. */
export function topStreams(
  streams: readonly ScannedStream[],
  countMax: number,
  held: ReadonlySet<ScannedStream> = new Set(),
): ScannedStream[] {
  const rank = (stream: ScannedStream): number =>
    (stream.isDamaged ? 4 : Number(stream.coverage?.incompleteReasons[0] !== undefined)) +
    (held.has(stream) ? 2 : 0);
  return streams.toSorted((a, b) => rank(b) - rank(a) || b.usage.bytes - a.usage.bytes).slice(0, countMax);
}

/** Residue first, then the largest. */
export function topFindings(findings: readonly PrefixFinding[], countMax: number): PrefixFinding[] {
  return findings
    .toSorted((a, b) => Number(b.isResidue) - Number(a.isResidue) || b.bytes - a.bytes)
    .slice(0, countMax);
}

/** The room for findings and memos that all streams of one scan share. */
export class DetailBudget {
  readonly #findingsLeft: Record<Severity, number>;
  #memoDaysLeft: number;

  constructor({ findingsMax, memoDaysMax }: ScanLimits) {
    this.#findingsLeft = { DAMAGE: findingsMax, NOTICE: findingsMax };
    this.#memoDaysLeft = memoDaysMax;
  }

  /** Returns the stream without the details that no longer fit. Its verdict and its retention policy always stay. */
  admit(stream: ScannedStream): ScannedStream {
    // An alarm depends on OVERSIZED_METADATA, so other notices must not crowd it out.
    const findings = stream.findings.filter(
      ({ kind, severity }) => this.#findingsLeft[kind === 'OVERSIZED_METADATA' ? 'DAMAGE' : severity]-- > 0,
    );
    const days = Object.keys(stream.memo?.days ?? {}).length;
    const doDaysFit = days <= this.#memoDaysLeft;
    if (doDaysFit) this.#memoDaysLeft -= days;
    if (doDaysFit && findings.length === stream.findings.length) return stream;
    return {
      ...stream,
      findings,
      memo: doDaysFit ? stream.memo : stream.memo && { ...stream.memo, days: {} },
    };
  }
}

// ------------------------------------------------------------------------------------ the running scan

export class ScanTally {
  readonly #before: ScanResults;
  readonly #limits: ScanLimits;
  readonly #isKnown: (stream: ScannedStream) => boolean;
  readonly #budget: DetailBudget;
  /** The streams of the last report are never dropped here. One that is missing at the end was therefore not counted. */
  readonly #known: ScannedStream[] = [];
  #newcomers: ScannedStream[] = [];
  #prefixFindings: PrefixFinding[];
  #totals: ScanTotals;
  #manifestsRead: number;
  #unreadReason: string | undefined;

  /** `isKnown`: the last report has an entry for the stream, or the stream is held. */
  constructor(before: ScanResults, limits: ScanLimits, isKnown: (stream: ScannedStream) => boolean) {
    this.#before = before;
    this.#limits = limits;
    this.#isKnown = isKnown;
    this.#budget = new DetailBudget(limits);
    this.#prefixFindings = [...before.prefixFindings];
    this.#totals = before.totals;
    this.#manifestsRead = before.manifestsRead;
    this.#unreadReason = before.unreadReason;
    for (const stream of before.streams) this.#keep(stream);
  }

  get totals(): ScanTotals {
    return this.#totals;
  }

  addStream({ entry, manifestsRead, unreadReason }: StreamResult): void {
    this.#totals = withStream(this.#totals, entry);
    this.#manifestsRead += manifestsRead;
    this.#unreadReason ??= unreadReason;
    this.#keep(entry);
  }

  addFinding(finding: Finding): void {
    const { kind, prefix, objects, bytes, leftover, tooYoung, isThrowaway, note } = finding;
    // A sweep may still remove a young leftover.
    const isResidue = leftover && !tooYoung;
    const { residue, residuePrefixes } = this.#totals;
    if (isResidue)
      this.#totals = {
        ...this.#totals,
        residue: sumOf([residue, finding]),
        residuePrefixes: residuePrefixes + 1,
      };
    if (kind === 'UNKNOWN_STREAM') {
      const isInternal = WRITER_LAYOUT.deployment.isInternalStream(finding.name ?? '');
      const part = isInternal ? 'internal' : isThrowaway ? 'throwaway' : 'unknown';
      this.#totals = { ...this.#totals, [part]: sumOf([this.#totals[part] ?? NOTHING, finding]) };
    }
    this.#prefixFindings.push({
      kind,
      prefix,
      objects,
      bytes,
      isResidue,
      ...(isThrowaway && { isThrowaway }),
      note: note?.slice(0, NOTE_LENGTH_MAX),
    });
    const { prefixFindingsMax } = this.#limits;
    if (this.#prefixFindings.length >= 2 * prefixFindingsMax)
      this.#prefixFindings = topFindings(this.#prefixFindings, prefixFindingsMax);
  }

  /** `requestsMade`: since this tally began. */
  results(requestsMade: number): ScanResults {
    const before = this.#before;
    return {
      number: before.number,
      startMs: before.startMs,
      totals: this.#totals,
      streams: [...this.#known, ...this.#newcomers],
      prefixFindings: topFindings(this.#prefixFindings, this.#limits.prefixFindingsMax),
      requestsMade: before.requestsMade + requestsMade,
      manifestsRead: this.#manifestsRead,
      unreadReason: this.#unreadReason,
    };
  }

  #keep(stream: ScannedStream): void {
    (this.#isKnown(stream) ? this.#known : this.#newcomers).push(this.#budget.admit(stream));
    const { streamsMax } = this.#limits;
    if (this.#newcomers.length >= 2 * streamsMax) this.#newcomers = topStreams(this.#newcomers, streamsMax);
  }
}
