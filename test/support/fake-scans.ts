/** The results of scans that a test makes up: 40 days of history for the streams that it names. */
import type { StreamRecord } from '../../src/service/catalog/types.js';
import type { CheckFinding } from '../../src/addons/reports/check/findings.js';
import {
  type History,
  NOTHING,
  sumOf,
  sumOfHistories,
  withPoint,
} from '../../src/addons/reports/scan/history.js';
import {
  judgeEntry,
  type ScannedStream,
  type ScanReport,
  type Scans,
  type ScanStatus,
  type StreamId,
} from '../../src/addons/reports/scan/report.js';
import { isDamage, notCompared, type Coverage, type Verdict } from '../../src/shared/vocabulary/verdict.js';

const DAY_MS = 24 * 3_600_000;
const OBJECT_BYTES = 2 ** 20;

export function hiddenFiles(key: string): CheckFinding {
  return {
    kind: 'FILE_IN_NO_MANIFEST',
    severity: 'DAMAGE',
    effect: 'Queries omit the rows of 2 files, without an error.',
    cause: 'A node has overwritten its manifest, usually after its hostname changed during the day.',
    remedy: 'Give each node a fixed hostname. List the files with `sexton check --files`.',
    days: ['2026-03-01'],
    dayCount: 1,
    objects: 2,
    bytes: 3_492,
    rows: undefined,
    files: [{ key, sizeBytes: 1_744, rows: 11 }],
  };
}

export class FakeScans implements Scans {
  state: ScanStatus = {
    everyMs: DAY_MS,
    isLoading: false,
    running: undefined,
    nextMs: undefined,
    failures: 0,
    lastFailure: undefined,
    storeProblem: undefined,
  };
  /** By incarnation. */
  readonly states = new Map<number, StreamRecord['state']>();
  readonly #streams: ScannedStream[] = [];
  readonly #endMs = Date.now() - 3 * 3_600_000;
  incompleteReason: string | undefined;
  #report: ScanReport | undefined;

  /** The stream has `objects` of 1 MiB now, and has gained `daily` of them each day. It is part of the next scan. */
  add(
    record: StreamId & Pick<StreamRecord, 'prefix' | 'state'>,
    objects: number,
    daily: number,
    findings: CheckFinding[] = [],
    coverage: Coverage = { ...notCompared(), scope: 'COMPARED' },
  ): void {
    let history: History = [];
    for (let days = 40; days >= 0; days--) {
      const then = Math.max(0, objects - days * daily);
      history = withPoint(history, {
        atMs: this.#endMs - days * DAY_MS,
        objects: then,
        bytes: then * OBJECT_BYTES,
      });
    }
    const { tenant, name, incarnation, prefix, state } = record;
    this.states.set(incarnation, state);
    this.#streams.push({
      tenant,
      name,
      incarnation,
      prefix,
      scannedMs: this.#endMs,
      usage: { objects, bytes: objects * OBJECT_BYTES, oldVersions: 0, oldVersionBytes: 0 },
      purged: state === 'ACTIVE' ? undefined : NOTHING,
      isDamaged: findings.some(isDamage),
      findings,
      coverage,
      memo: { incarnation, retention: { days: 90, sinceMs: this.#endMs - 40 * DAY_MS }, days: {} },
      history,
    });
  }

  scanNow(): Promise<number> {
    const streams = [...this.#streams];
    const usageOf = (isLive: boolean) => ({
      ...sumOf(streams.filter(({ purged }) => (purged === undefined) === isLive).map(({ usage }) => usage)),
      oldVersions: 0,
      oldVersionBytes: 0,
    });
    const residue = { objects: 12, bytes: 12 * OBJECT_BYTES };
    const damagedStreams = streams.filter(({ isDamaged }) => isDamaged).length;
    const counts = { streams: streams.length, damagedStreams, residuePrefixes: 1 };
    this.#report = {
      number: (this.#report?.number ?? 0) + 1,
      startMs: this.#endMs - 60_000,
      endMs: this.#endMs,
      incompleteReason: this.incompleteReason,
      objectsListed: usageOf(true).objects,
      requestsMade: 1,
      manifestsRead: 0,
      totals: { live: usageOf(true), deleted: usageOf(false), unknown: NOTHING, residue, ...counts },
      history: sumOfHistories(streams.map(({ history }) => history)),
      streams,
      prefixFindings: [{ kind: 'RESIDUE', prefix: 'gone/', isResidue: true, note: undefined, ...residue }],
    };
    return Promise.resolve(this.#report.number);
  }

  status = () => this.state;
  report = () => this.#report;
  stream = ({ incarnation }: StreamId) =>
    this.#report?.streams.find((each) => each.incarnation === incarnation);
  stateOf = ({ incarnation }: ScannedStream) => this.states.get(incarnation)!;
  keptStreams = (...verdicts: Verdict[]) =>
    this.#report?.streams.filter(
      (each) => verdicts.includes(judgeEntry(each).verdict) && this.stateOf(each) === 'ACTIVE',
    ) ?? [];
  willFree = (id: StreamId) => this.stream(id)?.usage;
}
