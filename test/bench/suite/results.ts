/** Turns the figures of all rounds into medians, ranges and ratios. Pure. */
import type { Figures, Measure } from './bench.js';
import { summarize, type Summary } from './statistics.js';

export interface Outcome extends Summary {
  readonly contestant: string;
  /** One value for each round. */
  readonly values: readonly number[];
}

/** The first contestant divided by another one. The range is that of the ratios of single rounds. */
export interface Ratio extends Summary {
  readonly to: string;
}

export interface MeasureResult {
  readonly measure: string;
  readonly better: Measure['better'];
  /** A contestant for which the figure cannot be measured is missing. */
  readonly outcomes: readonly Outcome[];
  readonly ratios: readonly Ratio[];
  /** Absent: the measure has none. */
  readonly warning?: Measure['warning'];
}

export interface BenchResult {
  readonly name: string;
  readonly summary: string;
  readonly rounds: number;
  readonly contestants: readonly string[];
  /** A peer that was not found, and was therefore not measured. */
  readonly missing: readonly string[];
  readonly measures: readonly MeasureResult[];
  readonly failures: readonly Failure[];
}

export interface Failure {
  readonly contestant: string;
  /** Counted from 1. */
  readonly round: number;
}

/** The rounds of one contestant, in order. */
export interface Rounds {
  readonly contestant: string;
  readonly figures: readonly Figures[];
}

/** The warnings that the figures of one round cause. */
export function warningsIn(
  measures: readonly Measure[],
  figures: Figures,
): NonNullable<Measure['warning']>[] {
  return measures.flatMap(({ key, warning }) =>
    warning !== undefined && (figures[key] ?? -Infinity) > warning.above ? [warning] : [],
  );
}

export function hasFailed(measures: readonly Measure[], figures: Figures): boolean {
  return warningsIn(measures, figures).some(({ isFailure }) => isFailure);
}

export function evaluate(measures: readonly Measure[], all: readonly Rounds[]): MeasureResult[] {
  return measures.map(({ key, label, better, quantile, warning }) => {
    const outcomes = all.flatMap(({ contestant, figures }): Outcome[] => {
      const values = figures.map((round) => round[key]).filter((value) => value !== undefined);
      return values.length === 0 ? [] : [{ contestant, values, ...summarize(values, quantile) }];
    });
    const [first, ...others] = outcomes;
    // Without the first contestant, there is nothing to compare with the others.
    const isComparable = first !== undefined && first.contestant === all[0]?.contestant;
    return {
      measure: label,
      better,
      outcomes,
      ratios: isComparable ? others.map((other) => ratioOf(first, other)) : [],
      ...(warning === undefined ? {} : { warning }),
    };
  });
}

function ratioOf(first: Outcome, other: Outcome): Ratio {
  const ofRounds = first.values
    .slice(0, other.values.length)
    .map((value, round) => value / (other.values[round] ?? NaN));
  const { min, max } = summarize(ofRounds);
  return { to: other.contestant, value: first.value / other.value, min, max };
}
