/** Collects what the check of one stream finds. Its size does not depend on the number of affected files. */
import type { Day, Explanation, FindingFacts, LiveFormat } from '../bucket-layout/live-format.js';
import { addCounts } from '../objectstore/store-numbers.js';
import { SEVERITIES, type CheckFinding, type CheckFindingKind, type FindingFile } from './findings.js';

const REASONS_MAX = 3;

/** The findings for which manifests have the number of rows. */
const WITH_ROWS: ReadonlySet<CheckFindingKind> = new Set([
  'MANIFEST_IN_NO_SNAPSHOT',
  'DUPLICATE_ENTRY',
  'DUPLICATE_FILE',
  'MISSING_FILE',
  'WRONG_SIZE',
]);

const OLD_VERSIONS: Explanation = {
  effect: 'The store bills these bytes, and no query reads them.',
  cause: 'The bucket is versioned. Every overwrite and every delete, also by retention, leaves a version.',
  remedy: 'Add a lifecycle rule that expires noncurrent versions and delete markers.',
};
const UNFINISHED_UPLOADS: Explanation = {
  effect: 'The store bills the parts of these uploads. A listing does not show their size.',
  cause: 'A writer stopped in the middle of a multipart upload.',
  remedy: 'Add a lifecycle rule that aborts incomplete multipart uploads.',
};

/** One file or folder that belongs to a finding. */
export interface Fault {
  readonly kind: CheckFindingKind;
  readonly day?: Day;
  readonly file: FindingFile;
  /** For a folder. Default 1. */
  readonly objects?: number;
  readonly surplusRows?: number;
}

type StreamFacts = Pick<FindingFacts, 'retentionDays' | 'hasTenant'> & {
  readonly oldestEntryDay: Day | undefined;
};

interface Sum {
  objects: number;
  bytes: number;
  rows: number;
  surplusRows: number;
  readonly days: Set<Day>;
  readonly files: FindingFile[];
}

/** Why something is incomplete. Only the first reasons are kept. */
export class Reasons {
  readonly first: string[] = [];
  /** The first reason that is not lasting. */
  failure: string | undefined;

  add(reason: string): void {
    this.failure ??= reason;
    this.addLasting(reason);
  }

  /** Another check would meet it again. Add a finding too: the scan does not count this as a failure. */
  addLasting(reason: string): void {
    if (this.first.length < REASONS_MAX) this.first.push(reason);
  }
}

export class Report {
  readonly incomplete = new Reasons();
  readonly leftOut = { youngFiles: 0, days: 0 };
  readonly #sampleMax: number;
  readonly #sums = new Map<string, Sum>();

  constructor(sampleMax: number) {
    this.#sampleMax = sampleMax;
  }

  add({ kind, day, file, objects = 1, surplusRows = 0 }: Fault): void {
    let sum = this.#sums.get(kind);
    if (sum === undefined) {
      sum = { objects: 0, bytes: 0, rows: 0, surplusRows: 0, days: new Set(), files: [] };
      this.#sums.set(kind, sum);
    }
    sum.objects += objects;
    sum.bytes = addCounts(sum.bytes, file.sizeBytes);
    sum.rows = addCounts(sum.rows, file.rows ?? 0);
    sum.surplusRows = addCounts(sum.surplusRows, surplusRows);
    if (day !== undefined) sum.days.add(day);
    if (sum.files.length < this.#sampleMax) sum.files.push(file);
  }

  /** `key`: the file or folder that exceeds a limit. */
  overLimit(key: string, reason: string): void {
    this.add({ kind: 'OVERSIZED_METADATA', file: { key, sizeBytes: 0, note: reason } });
    this.incomplete.addLasting(reason);
  }

  findings(format: LiveFormat | undefined, stream: StreamFacts): CheckFinding[] {
    return (Object.keys(SEVERITIES) as CheckFindingKind[]).flatMap((kind) => {
      const sum = this.#sums.get(kind);
      if (sum === undefined) return [];
      const { objects, bytes, rows, surplusRows, files } = sum;
      const days = [...sum.days].sort();
      const dayCount = days.length;
      const isBeforeEntries = stream.oldestEntryDay === undefined || (days[0] ?? '') < stream.oldestEntryDay;
      const facts = { ...stream, objects, rows, surplusRows, dayCount, isBeforeEntries };
      return {
        kind,
        severity: SEVERITIES[kind],
        days: days.slice(0, this.#sampleMax),
        dayCount,
        objects,
        bytes,
        rows: WITH_ROWS.has(kind) ? rows : undefined,
        files,
        ...explain(kind, format, facts),
      };
    });
  }
}

function explain(kind: CheckFindingKind, format: LiveFormat | undefined, facts: FindingFacts): Explanation {
  if (kind === 'OLD_VERSIONS') return OLD_VERSIONS;
  if (kind === 'UNFINISHED_UPLOADS') return UNFINISHED_UPLOADS;
  if (format === undefined) throw new Error(`${kind} was found in a stream without snapshots and manifests`);
  return format.explain(kind, facts);
}
