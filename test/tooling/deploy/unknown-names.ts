/** Compares the names in an expression with the time series that a node exports. */
import type { Series } from './exported-metrics.js';
import { namesIn } from './promql.js';

/** Labels that Prometheus adds to every series of a target. */
const TARGET_LABELS = ['job', 'namespace', 'instance'];
/** Series that Prometheus makes: about every target, by the recording rules, and by the declarations of the chart or the operator. */
const OWN_METRICS = [
  'up',
  'sexton:member:up',
  'sexton:gateway:up',
  'sexton:members:expected',
  'sexton:members:declared',
  'sexton:gateways:declared',
];

/** Metrics, labels and label values that no node exports. Empty: the expression can find what it looks for. */
export function unknownNames(expression: string, exported: readonly Series[]): string[] {
  const { selectors, groupingLabels } = namesIn(expression);
  const used = selectors.flatMap(({ metric }) => exported.filter((series) => series.metric === metric));
  const labels = new Set([...TARGET_LABELS, ...used.flatMap((series) => Object.keys(series.labels))]);
  return [
    ...groupingLabels.filter((label) => !labels.has(label)),
    ...selectors.flatMap(({ metric, matchers }) => {
      if (OWN_METRICS.includes(metric)) return [];
      const series = used.filter((one) => one.metric === metric);
      if (series.length === 0) return [metric];
      return matchers
        .filter(({ label }) => !TARGET_LABELS.includes(label))
        .flatMap(({ label, values }) => {
          const known = new Set(series.map((one) => one.labels[label]));
          // Members, histogram bounds and versions are numbers of a particular cluster, not names.
          const names = values.filter((value) => !/^([\d.]+|\+Inf)$/.test(value));
          const isMissing = known.has(undefined);
          return isMissing
            ? [`${metric}{${label}}`]
            : names.filter((name) => !known.has(name)).map((name) => `${metric}{${label}="${name}"}`);
        });
    }),
  ];
}
