/** `sexton usage --by`: adds up the sizes of streams by tenant, or by the value of one label. */
import { InvalidArgumentError } from 'commander';
import type { SextonClient, StoredAmount, StreamUsage, UsageTotals } from '../../client/index.js';
import type { CsvColumns } from '../terminal/csv.js';
import { bytes, count } from '../terminal/format.js';
import { renderTable, type TableLook } from '../terminal/table.js';

export type Grouping = { readonly kind: 'tenant' } | { readonly kind: 'label'; readonly key: string };

export interface Sum extends StoredAmount {
  readonly streamCount: number;
}

export interface UsageGroups {
  /** `name` is the tenant or the label's value; null for streams without one. */
  readonly groups: readonly (Sum & { readonly name: string | null })[];
  /** What the totals of the scan have beyond the streams that it lists. */
  readonly unlisted: Sum;
  readonly total: Sum;
}

export const UNLISTED_NOTE =
  'streams that are not among the 10,000 streams whose sizes are recorded separately';

export function parseGrouping(text: string): Grouping {
  if (/^tenant$/i.test(text)) return { kind: 'tenant' };
  const [, key] = /^label[:=](.+)$/is.exec(text) ?? [];
  if (key === undefined)
    throw new InvalidArgumentError('It must be tenant or label:KEY, for example label:team.');
  return { kind: 'label', key };
}

/** Returns the name of a stream's group. The scan does not store labels, so they are read from the catalog. */
export async function groupNames(
  client: SextonClient,
  by: Grouping,
  filter: { readonly tenant?: string },
  streams: readonly StreamUsage[],
): Promise<(stream: StreamUsage) => string | null> {
  if (by.kind === 'tenant') return ({ tenant }) => tenant || null;
  const wanted = new Set(streams.map(({ incarnation }) => incarnation));
  const values = new Map<number, string | undefined>();
  for await (const { incarnation, labels } of client.listStreams({ ...filter, showDeleted: true })) {
    if (wanted.has(incarnation) && Object.hasOwn(labels, by.key)) values.set(incarnation, labels[by.key]);
  }
  return ({ incarnation }) => values.get(incarnation) ?? null;
}

export function groupUsage(
  streams: readonly StreamUsage[],
  totals: UsageTotals,
  nameOf: (stream: StreamUsage) => string | null,
  order: 'size' | 'name',
): UsageGroups {
  const sums = new Map<string | null, Sum>();
  for (const stream of streams) {
    const name = nameOf(stream);
    sums.set(name, add(sums.get(name) ?? NOTHING, sumOf(stream)));
  }
  const groups = [...sums]
    .map(([name, sum]) => ({ name, ...sum }))
    .sort(
      (a, b) =>
        (order === 'size' ? b.byteCount - a.byteCount : 0) ||
        (a.name ?? '').localeCompare(b.name ?? '', 'en'),
    );
  const unlisted = unlistedOf(streams, totals);
  return { groups, unlisted, total: [...sums.values()].reduce((sum, one) => add(sum, one), unlisted) };
}

export function unlistedOf(
  streams: readonly StreamUsage[],
  { live, deleted, streamCount }: UsageTotals,
): Sum {
  const all = add({ ...live, streamCount }, { ...deleted, streamCount: 0 });
  return streams.reduce((rest, stream) => combine(rest, sumOf(stream), (a, b) => Math.max(0, a - b)), all);
}

export function groupTable(by: Grouping, { groups, unlisted, total }: UsageGroups, look: TableLook): string {
  const row = (name: string, sum: Sum): string[] => [
    name,
    count(sum.streamCount),
    count(sum.objectCount),
    bytes(sum.byteCount),
    sum.oldVersionCount === 0 ? '-' : bytes(sum.oldVersionBytes),
  ];
  const hasUnlisted = unlisted.objectCount > 0;
  const table = renderTable(
    [
      { title: by.kind === 'tenant' ? 'TENANT' : 'LABEL' },
      ...['STREAMS', 'OBJECTS', 'BYTES', 'OLD VERSIONS'].map((title) => ({ title, align: 'right' as const })),
    ],
    [
      ...groups.map(({ name, ...sum }) =>
        row(name === null ? '(none)' : by.kind === 'tenant' ? name : `${by.key}=${name}`, sum),
      ),
      ...(hasUnlisted ? [row('(unlisted)', unlisted)] : []),
      row('(total)', total),
    ],
    look,
  );
  return hasUnlisted ? `${table}\n(unlisted): ${UNLISTED_NOTE}\n` : table;
}

type GroupRow = Sum & {
  readonly kind: 'group' | 'none' | 'unlisted' | 'total';
  readonly name?: string | null;
};

/** `kind` tells the total from a group that is called so. */
export function groupRows({ groups, unlisted, total }: UsageGroups): readonly GroupRow[] {
  return [
    ...groups.map((group): GroupRow => ({ ...group, kind: group.name === null ? 'none' : 'group' })),
    ...(unlisted.objectCount > 0 ? [{ ...unlisted, kind: 'unlisted' } as const] : []),
    { ...total, kind: 'total' },
  ];
}

export const GROUP_CSV: CsvColumns<GroupRow> = {
  kind: ({ kind }) => kind,
  name: ({ name }) => name ?? undefined,
  streams: ({ streamCount }) => streamCount,
  objects: ({ objectCount }) => objectCount,
  bytes: ({ byteCount }) => byteCount,
  old_versions: ({ oldVersionCount }) => oldVersionCount,
  old_version_bytes: ({ oldVersionBytes }) => oldVersionBytes,
};

const NOTHING: Sum = { streamCount: 0, objectCount: 0, byteCount: 0, oldVersionCount: 0, oldVersionBytes: 0 };

function sumOf({ stored }: StreamUsage): Sum {
  return { ...stored, streamCount: 1 };
}

function add(a: Sum, b: Sum): Sum {
  return combine(a, b, (x, y) => x + y);
}

function combine(a: Sum, b: Sum, operation: (x: number, y: number) => number): Sum {
  return {
    streamCount: operation(a.streamCount, b.streamCount),
    objectCount: operation(a.objectCount, b.objectCount),
    byteCount: operation(a.byteCount, b.byteCount),
    oldVersionCount: operation(a.oldVersionCount, b.oldVersionCount),
    oldVersionBytes: operation(a.oldVersionBytes, b.oldVersionBytes),
  };
}
