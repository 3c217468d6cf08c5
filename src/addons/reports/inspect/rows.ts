/** Turns the results of a scan into one row for each prefix, and a second one for recent data beside residue. It decides what is called residue. Pure. */
import { RESIDUE_KINDS, type Finding } from '../../../service/audit/findings.js';
import type { KeyOwner } from '../../../service/bucket-layout/bucket-layout.js';
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import type { CheckFinding } from '../check/findings.js';
import { compareKeys } from '../../../service/objectstore/key-order.js';
import type { ReadCapabilities } from '../../../service/objectstore/object-store.js';
import { sumOf } from '../scan/history.js';
import { judgeEntry, type ScannedStream } from '../scan/report.js';
import { joinNotes } from '../../../shared/text.js';
import { judge, notCompared } from '../../../shared/vocabulary/verdict.js';
import type { InspectedFinding, InspectedPrefix, Inspection, PrefixKind, Size } from './inspection.js';

export type Hidden = Pick<ReadCapabilities, 'hidesVersions' | 'hidesUploads'>;

const ORDER: readonly PrefixKind[] = ['RESIDUE', 'UNCLEAR', 'LIVE', 'INTERNAL', 'FOREIGN'];

/** `blanks`: a row for each prefix that must have one. `findings`: of the audit, except the sizes of `streams`. */
export function rowsOf(
  blanks: readonly InspectedPrefix[],
  streams: readonly ScannedStream[],
  findings: readonly Finding[],
  hasCluster: boolean,
  { hidesVersions, hidesUploads }: Hidden,
): InspectedPrefix[] {
  const rows = new Map([...blanks, ...streams.map(streamRow)].map((row) => [row.prefix, row]));
  const recentRows: InspectedPrefix[] = [];
  for (const finding of findings) {
    const known = rows.get(finding.prefix);
    // The audit may have listed a folder that the search for streams could not. That does not make up for its check.
    if (known?.verdict === 'INCOMPLETE') continue;
    if (!['UNKNOWN_STREAM', 'RESIDUE', 'PURGED_PREFIX', 'FOREIGN'].includes(finding.kind)) continue;
    const row = findingRow(finding, hasCluster);
    // The finding for the young data of a prefix follows the one for its old data.
    const isSecond = known?.measured === true && finding.tooYoung && RESIDUE_KINDS.has(finding.kind);
    if (!isSecond) rows.set(finding.prefix, row);
    else if (known.kind === row.kind) rows.set(finding.prefix, { ...row, ...sum([known, row]) });
    else recentRows.push(row);
  }
  for (const finding of findings) {
    if (finding.kind !== 'UNFINISHED_UPLOAD' || finding.tooYoung) continue;
    const row = rows.get(finding.prefix) ?? { ...findingRow(finding, hasCluster), objectCount: 0 };
    rows.set(finding.prefix, { ...row, unfinishedUploads: (row.unfinishedUploads ?? 0) + finding.objects });
  }
  for (const { kind, tooYoung, prefix } of findings) {
    const row = rows.get(prefix);
    if (kind === 'UNFINISHED_UPLOAD' && tooYoung && row?.kind === 'RESIDUE')
      rows.set(prefix, {
        ...row,
        note: 'an upload has begun recently, so a node may still write to this folder',
      });
  }
  const unknown = {
    ...(hidesVersions === true && { oldVersions: undefined }),
    ...(hidesUploads === true && { unfinishedUploads: undefined }),
  };
  return [...rows.values(), ...recentRows]
    .map((row) => ({ ...row, ...unknown }))
    .sort(
      (a, b) =>
        Number(b.damaged) - Number(a.damaged) ||
        ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind) ||
        b.byteCount - a.byteCount ||
        compareKeys(a.prefix, b.prefix),
    );
}

export function totalsOf(
  rows: readonly InspectedPrefix[],
  { hidesVersions, hidesUploads }: Hidden,
): Inspection['totals'] {
  const sizeOf = (kind: PrefixKind): Size => sum(rows.filter((row) => row.kind === kind));
  return {
    live: sizeOf('LIVE'),
    internal: sizeOf('INTERNAL'),
    residue: sizeOf('RESIDUE'),
    unclear: sizeOf('UNCLEAR'),
    oldVersions:
      hidesVersions === true ? undefined : sum(rows.flatMap(({ oldVersions }) => oldVersions ?? [])),
    damagedStreams: rows.filter(({ damaged }) => damaged).length,
    unfinishedUploads:
      hidesUploads === true
        ? undefined
        : rows.reduce((total, row) => total + (row.unfinishedUploads ?? 0), 0),
  };
}

function sum(sizes: readonly Size[]): Size {
  const total = sumOf(sizes.map((size) => ({ objects: size.objectCount, bytes: size.byteCount })));
  return { objectCount: total.objects, byteCount: total.bytes };
}

/** The row of a prefix that was neither measured nor checked. `reason`: why a check that was due did not happen. */
export function blankRow(
  { prefix, tenant, name }: KeyOwner,
  kind: PrefixKind,
  reason?: string,
): InspectedPrefix {
  return {
    prefix,
    tenant,
    name,
    kind,
    objectCount: 0,
    byteCount: 0,
    measured: false,
    checked: false,
    damaged: false,
    ...(reason === undefined ? { verdict: undefined, leftOut: '' } : judge(notCompared(reason), [])),
    oldVersions: undefined,
    unfinishedUploads: 0,
    findings: [],
    note: '',
  };
}

function streamRow(stream: ScannedStream): InspectedPrefix {
  const { usage, isDamaged, findings } = stream;
  return {
    ...blankRow(stream, 'LIVE'),
    ...judgeEntry(stream),
    objectCount: usage.objects,
    byteCount: usage.bytes,
    measured: true,
    checked: true,
    damaged: isDamaged,
    oldVersions: { objectCount: usage.oldVersions, byteCount: usage.oldVersionBytes },
    findings: findings.map(plainFinding),
  };
}

function plainFinding({ objects, bytes, rows: rowCount, files, ...finding }: CheckFinding): InspectedFinding {
  const { remedy } = finding;
  return {
    ...finding,
    remedy: remedy.includes('`sexton ')
      ? `${remedy} (\`sexton check\` needs a running Sexton cluster.)`
      : remedy,
    objectCount: objects,
    byteCount: bytes,
    rowCount,
    files: files.map(({ key, sizeBytes, rows, note = '' }) => ({
      key,
      byteCount: sizeBytes,
      rowCount: rows,
      note,
    })),
  };
}

function findingRow(finding: Finding, hasCluster: boolean): InspectedPrefix {
  const { name = '', objects, bytes } = finding;
  const [kind, note = ''] = classify(finding, hasCluster);
  const counted = { verdict: 'COUNTED', leftOut: 'Parseable does not use this folder' } as const;
  const row = { ...blankRow({ ...finding, name }, kind), ...(kind === 'LIVE' && counted) };
  return { ...row, objectCount: objects, byteCount: bytes, measured: kind !== 'FOREIGN', note };
}

function classify(finding: Finding, hasCluster: boolean): readonly [PrefixKind, note?: string | undefined] {
  const { kind, name = '', prefix, tenant, tooYoung, adoptable, leftover, note } = finding;
  if (kind === 'FOREIGN') return ['FOREIGN', 'not log data; not counted'];
  if (WRITER_LAYOUT.deployment.isInternalStream(name)) return ['INTERNAL'];
  // A stream in Sexton's own layout never has Parseable's metadata.
  const owner = WRITER_LAYOUT.streamAt(prefix);
  const isNumbered = owner?.tenant !== tenant || owner.name !== name;
  if (kind === 'UNKNOWN_STREAM')
    return adoptable && isNumbered ? ['LIVE', note] : ['UNCLEAR', joinNotes(['not checked', note])];
  if (hasCluster) return ['UNCLEAR', 'no metadata; only the catalog knows if it is needed'];
  if (isNumbered)
    return ['UNCLEAR', 'no metadata, in a numbered folder that a Sexton cluster may have assigned'];
  if (tooYoung)
    return ['UNCLEAR', joinNotes(['no metadata, but recent data: a node may still write to it', note])];
  if (finding.isAdoptableLater && leftover)
    return ['RESIDUE', 'the folder also has recent data, so a node may still write to it'];
  return adoptable && leftover ? ['RESIDUE', note] : ['UNCLEAR', joinNotes(['no metadata', note])];
}
