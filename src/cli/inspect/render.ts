/** Formats an inspection, and chooses the commands that follow it. */
import type {
  InspectedPrefix,
  Inspection,
  InspectionProgress,
} from '../../addons/reports/inspect/inspection.js';
import { printable, quoted } from '../../shared/text.js';
import { DAY_MS } from '../../shared/time-units.js';
import { isOtherDirectory } from '../../shared/vocabulary/verdict.js';
import { findingText } from '../check/render.js';
import { formatDuration } from '../duration.js';
import type { CsvCell } from '../terminal/csv.js';
import { amountText, bytes, count, counted, qualifiedName } from '../terminal/format.js';
import { type Column, renderFields, renderTable, type TableLook } from '../terminal/table.js';

export interface NextStep {
  readonly command: string;
  readonly purpose: string;
}

const COLUMNS: readonly Column[] = [
  { title: 'STREAM' },
  { title: 'KIND' },
  { title: 'OBJECTS', align: 'right' },
  { title: 'BYTES', align: 'right' },
  { title: 'FINDINGS' },
];

export const CSV_COLUMNS: Readonly<Record<string, (row: InspectedPrefix) => CsvCell>> = {
  tenant: (row) => row.tenant,
  name: (row) => row.name,
  prefix: (row) => row.prefix,
  kind: (row) => row.kind,
  objects: (row) => (row.measured ? row.objectCount : undefined),
  bytes: (row) => (row.measured ? row.byteCount : undefined),
  old_versions: (row) => row.oldVersions?.objectCount,
  old_version_bytes: (row) => row.oldVersions?.byteCount,
  unfinished_uploads: (row) => row.unfinishedUploads,
  damaged: (row) => (row.checked ? row.damaged : undefined),
  findings: (row) => row.findings.map(({ kind }) => kind).join(' '),
  note: (row) => row.note,
  verdict: (row) => row.verdict,
  left_out: (row) => row.leftOut,
};

export function progressText(progress: InspectionProgress): string {
  const { streamsDone, streamCount, objectsListed, bytesListed } = progress;
  const listed = amountText({ objectCount: objectsListed, byteCount: bytesListed });
  return `${count(streamsDone)} of ${counted(streamCount, 'stream')}; listed ${listed}`;
}

export function inspectionText(inspection: Inspection, steps: readonly NextStep[], look: TableLook): string {
  const { description, clusterId, prefixes, totals, unknowns, incompleteReasons } = inspection;
  const owner =
    clusterId === undefined
      ? ''
      : `, owned by ${clusterId === '' ? 'a Sexton cluster' : `the Sexton cluster '${clusterId}'`}`;
  const findings = prefixes.flatMap((row) =>
    row.findings
      // The summary has the old versions of all streams.
      .filter(({ kind }) => kind !== 'OLD_VERSIONS')
      .map((finding) => findingText(nameOf(row), { ...finding, acknowledged: false }, look)),
  );
  const lines = (label: string, texts: readonly string[]): (readonly [string, string])[] =>
    texts.map((text, at) => [at === 0 ? label : '', text]);
  const summary = renderFields([
    ['live', amountText(totals.live)],
    ['residue', amountText(totals.residue)],
    ...lines('unclear', prefixes.some(({ kind }) => kind === 'UNCLEAR') ? [amountText(totals.unclear)] : []),
    ['old versions', totals.oldVersions === undefined ? 'not counted' : amountText(totals.oldVersions)],
    [
      'unfinished uploads',
      totals.unfinishedUploads === undefined ? 'not counted' : count(totals.unfinishedUploads),
    ],
    ...lines('not complete', incompleteReasons),
    ...lines('not known', unknowns),
    ['verdict', verdictText(inspection)],
  ]);
  // The purpose has its own line, because zsh would take a pasted comment for arguments.
  const next = steps.map(({ command, purpose }) => `  ${printable(command)}\n      ${printable(purpose)}\n`);
  return [
    `${printable(description + owner)}\n\n`,
    renderTable(COLUMNS, prefixes.map(cellsOf), look),
    ...findings,
    `\n${summary}\nNext:\n`,
    ...next,
  ].join('');
}

function nameOf(row: InspectedPrefix): string {
  return row.name === '' || row.kind === 'FOREIGN' || row.kind === 'UNCLEAR'
    ? row.prefix
    : qualifiedName(row);
}

function cellsOf(row: InspectedPrefix): string[] {
  const { kind, damaged, verdict, leftOut, findings, unfinishedUploads = 0, note } = row;
  const kinds = findings.map((finding) => finding.kind).join(', ');
  const remarks = [
    damaged ? `DAMAGE ${kinds}`.trim() : kinds,
    unfinishedUploads > 0 ? counted(unfinishedUploads, 'unfinished upload') : '',
    note,
    damaged || leftOut === '' ? leftOut : `${verdict}: ${leftOut}`,
  ];
  const size = row.measured ? [count(row.objectCount), bytes(row.byteCount)] : ['-', '-'];
  return [nameOf(row), kind, ...size, remarks.filter((text) => text !== '').join('; ')];
}

function verdictText({ verdict, prefixes, totals, incompleteReasons }: Inspection): string {
  const rows = (matches: (row: InspectedPrefix) => boolean): number => prefixes.filter(matches).length;
  const residue = rows(({ kind }) => kind === 'RESIDUE');
  const unclear = rows(({ kind }) => kind === 'UNCLEAR');
  const unchecked = rows(({ kind, checked }) => kind === 'LIVE' && !checked);
  const partly = rows(({ checked, leftOut }) => checked && leftOut !== '');
  const strays = rows(({ stray }) => stray === true);
  const elsewhere = rows(({ findings }) => findings.some(isOtherDirectory));
  const parts = [
    strays > 0 && `Parseable cannot start until you move out ${counted(strays, 'folder')} without metadata`,
    totals.damagedStreams > 0 ? counted(totals.damagedStreams, 'damaged stream') : 'no damage found',
    unchecked > 0 && `${counted(unchecked, 'live stream')} not checked`,
    partly > 0 && `${counted(partly, 'stream')} not fully compared`,
    elsewhere > 0 &&
      `the paths of ${counted(elsewhere, 'stream')} name another directory, so queries may omit rows`,
    residue > 0 &&
      `${bytes(totals.residue.byteCount)} in ${counted(residue, 'stream')} without metadata, probably deleted`,
    unclear > 0 && `${counted(unclear, 'prefix', 'prefixes')} that may be residue or still in use`,
    residue + unclear === 0 && 'no residue found',
    totals.oldVersions === undefined && 'old versions not listed',
    totals.unfinishedUploads === undefined && 'unfinished uploads not listed',
    incompleteReasons.length > 0 && 'there may be more',
  ];
  return `${verdict}: ${parts.filter((part) => part !== false).join('; ')}`;
}

/** What the caller has given. Without `url`, Parseable's variables name the bucket. */
interface Given {
  readonly url: string | undefined;
  readonly envFiles: readonly string[] | undefined;
  readonly minimumAgeMs: number;
}

/** No step destroys anything: the operator has to add `--yes`. */
export function nextSteps(inspection: Inspection, { url, envFiles, minimumAgeMs }: Given): NextStep[] {
  const { verdict, clusterId, distributed, prefixes, totals } = inspection;
  const has = (kind: InspectedPrefix['kind']): boolean => prefixes.some((row) => row.kind === kind);
  const line = (...words: (string | false | undefined)[]): string => words.filter(Boolean).join(' ');
  const file = envFiles?.map((path) => `--parseable-env ${quoted(path)}`).join(' ');
  const again = line('sexton inspect', url && quoted(url), file);
  if (verdict === 'INCOMPLETE')
    return [{ command: again, purpose: 'run it again after you have corrected the cause' }];
  const later = (command: string, purpose: string): NextStep => ({
    command,
    purpose: `needs ${clusterId === undefined ? 'a running Sexton' : 'the cluster'}: ${purpose}`,
  });
  const check = totals.damagedStreams > 0 && later('sexton check', 'can repair or acknowledge damage');
  const audit = has('UNCLEAR') && later('sexton audit', 'compares what is unclear with the catalog');
  const usage = later('sexton usage', 'shows its last scan, with the state of each stream');
  if (clusterId !== undefined) return [check, audit, usage].filter((step) => step !== false);
  // A store that was named by hand may be a copy, and `run` would reach the original Parseable at its default address.
  const isComplete = file !== undefined && url === undefined && !distributed;
  const run = {
    command: line(
      'sexton parseable run',
      isComplete ? `${file} --data-dir /var/lib/sexton-parseable` : '--help',
    ),
    purpose: `${isComplete ? 'starts' : 'how to start'} Sexton on Parseable's own store, never on a copy${distributed ? '; it needs --query and --ingest' : ''}`,
  };
  const age = minimumAgeMs !== DAY_MS && `--minimum-age ${formatDuration(minimumAgeMs).replace(' ', '')}`;
  const adopt =
    has('RESIDUE') &&
    later(line('sexton adopt --all --as deleted', age), 'a preview; --yes schedules the purges');
  return [run, adopt, check, audit].filter((step) => step !== false);
}
