/** Prints results as text. Pure. */
import type { Figures, Measure } from './bench.js';
import { warningsIn, type BenchResult, type MeasureResult } from './results.js';
import type { Summary } from './statistics.js';

/** Three digits are enough to compare: the noise of a shared machine is larger. */
export function formatNumber(value: number): string {
  if (!Number.isFinite(value)) return '-';
  if (value === 0) return '0';
  return Math.abs(value) >= 100 ? Math.round(value).toLocaleString('en-US') : value.toPrecision(3);
}

function formatSummary(summary: Summary | undefined): string {
  if (summary === undefined) return '-';
  const { value, min, max } = summary;
  if (min === max) return formatNumber(value);
  return `${formatNumber(value)} (${formatNumber(min)} to ${formatNumber(max)})`;
}

/** Aligns columns: text to the left, all others to the right. */
export function formatTable(rows: readonly (readonly string[])[], textColumns: number): string {
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(...rows.map((row) => (row[column] ?? '').length)),
  );
  return rows
    .map((row) =>
      row
        .map((cell, column) => {
          const width = widths[column] ?? 0;
          return column < textColumns ? cell.padEnd(width) : cell.padStart(width);
        })
        .join('  ')
        .trimEnd(),
    )
    .join('\n');
}

export function formatResult(result: BenchResult): string {
  const [first = '', ...others] = result.contestants;
  const heading = ['', 'better', ...result.contestants, ...others.map((other) => `${first} / ${other}`)];
  const row = ({ measure, better, outcomes, ratios }: MeasureResult): string[] => [
    measure,
    better,
    ...result.contestants.map((name) =>
      formatSummary(outcomes.find(({ contestant }) => contestant === name)),
    ),
    ...others.map((name) => formatSummary(ratios.find(({ to }) => to === name))),
  ];
  return [
    `${result.name}: ${result.summary}`,
    `median of ${result.rounds} rounds (lowest to highest)`,
    ...result.missing.map(
      (peer) => `WITHOUT ${peer.toUpperCase()}, which was not found: only Sexton was measured`,
    ),
    '',
    formatTable([heading, ...result.measures.map(row)], 2),
    ...result.measures.flatMap(warningsOf),
    ...result.failures.map(
      ({ contestant, round }) => `${contestant} HAS FAILED in round ${round}, and played no further round`,
    ),
  ].join('\n');
}

/** One line with the figures of a round, and one for each warning. */
export function formatRound(measures: readonly Measure[], figures: Figures): string {
  const measured = measures.flatMap(({ key, label }) => {
    const value = figures[key];
    return value === undefined ? [] : [`${label}: ${formatNumber(value)}`];
  });
  return [measured.join(' | '), ...warningsIn(measures, figures).map(({ text }) => text)].join('\n');
}

function warningsOf({ measure, outcomes, warning }: MeasureResult): string[] {
  if (warning === undefined) return [];
  return outcomes
    .filter(({ value }) => value > warning.above)
    .map(({ contestant, value }) => `${warning.text} for ${contestant} (${measure}: ${formatNumber(value)})`);
}
