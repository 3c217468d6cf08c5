/** Collects what the check of one stream finds. Its size does not depend on the number of affected files. */
import { createHash } from 'node:crypto';
import { ListingFailed } from '../../../service/audit/lister.js';
import {
  checkCommand,
  SEVERITIES,
  type Circumstance,
  type Day,
  type Explanation,
  type FindingFacts,
  type LiveFormat,
  restoreSteps,
} from '../../../service/bucket-layout/live-format.js';
import { addCounts } from '../../../service/objectstore/store-numbers.js';
import { ONGOING_DAMAGE } from '../../../shared/vocabulary/ongoing-damage.js';
import { counted } from '../../../shared/text.js';
import { harmsOtherStreams } from '../../../shared/vocabulary/verdict.js';
import {
  DAMAGE_IDS_MAX,
  type CheckFinding,
  type CheckFindingKind,
  type CheckMemo,
  type FindingFile,
} from './findings.js';

const REASONS_MAX = 3;
/** Of all names of columns in one remedy. The next check names the others. */
const COLUMNS_LENGTH_MAX = 1_000;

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
  remedy:
    'Add a lifecycle rule that expires noncurrent versions and delete markers. First restore what any stream has lost: old versions may be its only copy.',
};
const UNFINISHED_UPLOADS: Explanation = {
  effect: 'The store bills the parts of these uploads. A listing does not show their size.',
  cause: 'A writer stopped in the middle of a multipart upload.',
  remedy: 'Add a lifecycle rule that aborts incomplete multipart uploads.',
};

function explainMissingData(facts: FindingFacts): Explanation {
  const { dayCount, circumstances } = facts;
  const days = counted(dayCount, 'day');
  const restore = `${restoreSteps('the missing objects')} Do not overwrite an object that exists: older metadata would hide the rows that were sent since the loss. Check again afterwards, because restored files may still be hidden.`;
  const keep = 'Do not delete the stream before the restore: its purge removes old versions too.';
  const acknowledge = checkCommand(facts, '--acknowledge');
  if (circumstances.recreated !== undefined)
    return {
      effect:
        'Parseable has created the stream again since a scan saw it. Any events that it had before are gone, unless they were restored.',
      cause:
        "The catalog has no record of a purge. Somebody deleted the stream outside Sexton, for example in Parseable's console, and a client created it again. If the catalog was restored, Sexton may have purged the stream after the backup.",
      remedy: `${restore} ${keep} The check cannot tell whether the restore is complete. After it, or if the loss is intended or final, run ${acknowledge}.`,
    };
  const remedy = `${restore} The check remembers only days, so it does not notice if the copy lacks a part of a day. ${keep} If the loss is intended or final, run ${acknowledge}.`;
  if (circumstances.emptied !== undefined)
    return {
      effect: `The stream is empty. ${dayCount === 0 ? 'It had objects before' : `It had data of ${days} before`}.`,
      cause:
        "The catalog has no record of a purge. Somebody deleted the stream outside Sexton, for example in Parseable's console, or a lifecycle rule of the bucket did. If the catalog was restored, Sexton may have purged the stream after the backup.",
      remedy,
    };
  return {
    effect: `Data of ${days} is gone. An earlier scan saw it, or the bucket has its delete markers.`,
    cause:
      'The catalog has no record of a purge. The stream was deleted outside Sexton and created again, or a person or a lifecycle rule deleted the days, or a shorter policy was in force between two scans, or retention ran although the stream is held. If the catalog was restored, Sexton may have purged the stream after the backup.',
    remedy,
  };
}

/** One file or folder that belongs to a finding. */
export interface Fault {
  readonly kind: CheckFindingKind;
  readonly day?: Day;
  readonly file: FindingFile;
  /** For a folder. Default 1. */
  readonly objects?: number;
  readonly surplusRows?: number;
  readonly circumstance?: Circumstance | undefined;
  readonly columns?: readonly string[];
}

type StreamFacts = Pick<FindingFacts, 'retentionDays' | 'tenant' | 'name'> & {
  readonly oldestEntryDay: Day | undefined;
};

interface Sum {
  objects: number;
  bytes: number;
  rows: number;
  surplusRows: number;
  readonly days: Set<Day>;
  readonly columns: string[];
  readonly files: FindingFile[];
  readonly circumstances: Partial<Record<Circumstance, number>>;
  /** Of damage that may be acknowledged, by day or ''. A sum of hashes does not depend on the order of the files. */
  readonly hashes: Map<Day, bigint>;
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
    if (this.first.length < REASONS_MAX && !this.first.includes(reason)) this.first.push(reason);
  }
}

export class Report {
  readonly incomplete = new Reasons();
  readonly leftOut = { youngFiles: 0, days: 0 };
  /** An old file of these days has just been uploaded. It may be one that an earlier check has reported. */
  readonly inFlightDays = new Set<Day>();
  readonly #sampleMax: number;
  readonly #previous: CheckMemo | undefined;
  readonly #damagedAfterMs: Partial<Record<CheckFindingKind, number>> = {};
  readonly #sums = new Map<string, Sum>();

  constructor(sampleMax: number, previous?: CheckMemo) {
    this.#previous = previous;
    this.#sampleMax = sampleMax;
  }

  add({ kind, day, file, objects = 1, surplusRows = 0, circumstance, columns = [] }: Fault): void {
    let sum = this.#sums.get(kind);
    if (sum === undefined) {
      const counts = { objects: 0, bytes: 0, rows: 0, surplusRows: 0 };
      sum = { ...counts, days: new Set(), columns: [], files: [], circumstances: {}, hashes: new Map() };
      this.#sums.set(kind, sum);
    }
    sum.objects += objects;
    sum.bytes = addCounts(sum.bytes, file.sizeBytes);
    sum.rows = addCounts(sum.rows, file.rows ?? 0);
    sum.surplusRows = addCounts(sum.surplusRows, surplusRows);
    if (day !== undefined) sum.days.add(day);
    for (const name of columns)
      if (!sum.columns.includes(name) && sum.columns.join().length + name.length <= COLUMNS_LENGTH_MAX)
        sum.columns.push(name);
    // The file that makes a deleted stream count must be in every sample, however short.
    if (harmsOtherStreams({ kind, files: [file] }) && !harmsOtherStreams({ kind, files: sum.files }))
      sum.files.unshift(file);
    else sum.files.push(file);
    sum.files.length = Math.min(sum.files.length, this.#sampleMax);
    if (circumstance !== undefined)
      sum.circumstances[circumstance] = (sum.circumstances[circumstance] ?? 0) + 1;
    if (SEVERITIES[kind] !== 'DAMAGE' || ONGOING_DAMAGE.has(kind)) return;
    const afterMs = this.#previous?.damagedAfterMs?.[kind] ?? this.#previous?.completeMs ?? 0;
    this.#damagedAfterMs[kind] = afterMs;
    const hash = createHash('sha256')
      .update(`${kind} ${afterMs} ${day} ${objects} ${surplusRows} ${file.key}`)
      .digest();
    const before = sum.hashes.get(day ?? '') ?? 0n;
    sum.hashes.set(day ?? '', BigInt.asUintN(64, before + hash.readBigUInt64BE()));
  }

  /** Undefined: a request has failed, and the check is incomplete. */
  async attempt<T>(work: () => Promise<T> | undefined): Promise<T | undefined> {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof ListingFailed)) throw error;
      this.incomplete.add(error.message);
      return undefined;
    }
  }

  /** `key`: the file or folder that exceeds a limit. */
  overLimit(key: string, reason: string): void {
    this.add({ kind: 'OVERSIZED_METADATA', file: { key, sizeBytes: 0, note: reason } });
    this.incomplete.addLasting(reason);
  }

  /** No acknowledgement so far covers what later checks find of this kind. */
  renewIds(kind: CheckFindingKind, nowMs: number): void {
    this.#damagedAfterMs[kind] = nowMs;
  }

  /** For the memo. Only a complete check shows that damage has healed. */
  times(nowMs: number): Pick<CheckMemo, 'completeMs' | 'damagedAfterMs'> {
    if (this.incomplete.first.length === 0 && this.inFlightDays.size === 0)
      return { completeMs: nowMs, damagedAfterMs: this.#damagedAfterMs };
    const { completeMs = 0, damagedAfterMs } = this.#previous ?? {};
    return { completeMs, damagedAfterMs: { ...damagedAfterMs, ...this.#damagedAfterMs } };
  }

  get damageIds(): string[] {
    const hashes = [...this.#sums.values()].flatMap((sum) => [...sum.hashes.values()]);
    return hashes.slice(0, DAMAGE_IDS_MAX).map(damageIdOf);
  }

  /** `acknowledged`: ids of known damage. */
  findings(
    format: LiveFormat | undefined,
    stream: StreamFacts,
    acknowledged: ReadonlySet<unknown> = new Set(),
  ): CheckFinding[] {
    return (Object.keys(SEVERITIES) as CheckFindingKind[]).flatMap((kind) => {
      const sum = this.#sums.get(kind);
      if (sum === undefined) return [];
      const { objects, bytes, rows, surplusRows, files, circumstances, hashes, columns } = sum;
      const days = [...sum.days].sort();
      const dayCount = days.length;
      const isBeforeEntries = stream.oldestEntryDay === undefined || (days[0] ?? '') < stream.oldestEntryDay;
      const facts = {
        ...stream,
        objects,
        rows,
        surplusRows,
        dayCount,
        isBeforeEntries,
        circumstances,
        columns,
      };
      const { effect, cause, remedy } = explain(kind, format, facts);
      const fresh = [...hashes].flatMap(([day, hash]) => (acknowledged.has(damageIdOf(hash)) ? [] : [day]));
      const isKnown = fresh.length < hashes.size;
      return {
        kind,
        ...(isKnown && fresh.length === 0
          ? { severity: 'NOTICE', isAcknowledged: true }
          : { severity: SEVERITIES[kind] }),
        days: days.slice(0, this.#sampleMax),
        dayCount,
        objects,
        bytes,
        rows: WITH_ROWS.has(kind) ? rows : undefined,
        files,
        effect: isKnown && fresh.length > 0 ? `${effect} ${newDamageText(fresh, this.#sampleMax)}` : effect,
        cause,
        remedy,
      };
    });
  }
}

function damageIdOf(hash: bigint): string {
  return hash.toString(36);
}

function newDamageText(days: readonly Day[], countMax: number): string {
  const named = days.toSorted().map((day) => day || 'the stream as a whole');
  const more = days.length > countMax ? ` and ${days.length - countMax} more` : '';
  return `Not acknowledged yet: ${named.slice(0, countMax).join(', ')}${more}.`;
}

function explain(kind: CheckFindingKind, format: LiveFormat | undefined, facts: FindingFacts): Explanation {
  if (kind === 'MISSING_DATA') return explainMissingData(facts);
  if (kind === 'OLD_VERSIONS') return OLD_VERSIONS;
  if (kind === 'UNFINISHED_UPLOADS') return UNFINISHED_UPLOADS;
  if (format === undefined) throw new Error(`${kind} was found in a stream without snapshots and manifests`);
  return format.explain(kind, facts);
}
