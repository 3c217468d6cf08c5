/** The Grafana dashboard: every query finds what a node exports, and the panels lie beside each other. */
import { beforeAll, describe, expect, it } from 'vitest';
import { readText } from './deploy-files.js';
import { refusedCommands } from './documented-commands.js';
import { exportedSeries, type Series } from './exported-metrics.js';
import { namesIn } from './promql.js';
import { unknownNames } from './unknown-names.js';

interface Panel {
  readonly id: number;
  readonly type: string;
  readonly title: string;
  readonly description?: string;
  readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
  readonly targets?: readonly { readonly expr: string; readonly legendFormat: string }[];
}
interface Dashboard {
  readonly panels: readonly Panel[];
  readonly templating: { readonly list: readonly { readonly name: string; readonly definition?: string }[] };
  readonly annotations: { readonly list: readonly { readonly expr: string }[] };
}

const file = 'deploy/grafana/sexton.json';
const text = readText(file);
const { panels, templating, annotations } = JSON.parse(text) as Dashboard;
const graphs = panels.filter((panel) => panel.type !== 'row');

let exported: readonly Series[];
beforeAll(async () => {
  exported = await exportedSeries();
});

describe(file, () => {
  it('names only metrics, labels and values that a node exports', () => {
    const queries = [...graphs.flatMap((panel) => panel.targets ?? []), ...annotations.list].map(
      ({ expr }) => expr,
    );
    expect(queries.length).toBeGreaterThan(graphs.length);
    expect(queries.flatMap((expr) => unknownNames(expr, exported))).toEqual([]);
  });

  it('shows only labels in its legends that the query keeps', () => {
    const faults = graphs.flatMap(({ title, targets = [] }) =>
      targets.flatMap(({ expr, legendFormat }) => {
        const { selectors, groupingLabels } = namesIn(expr);
        const isAggregated = /\b(sum|min|max|count)\b/.test(expr);
        const kept = isAggregated
          ? groupingLabels
          : [
              'instance',
              ...exported
                .filter(({ metric }) => metric === selectors[0]?.metric)
                .flatMap(({ labels }) => Object.keys(labels)),
            ];
        const shown = [...legendFormat.matchAll(/\{\{(\w+)\}\}/g)].map(([, label = '']) => label);
        return shown.filter((label) => !kept.includes(label)).map((label) => `${title}: ${label}`);
      }),
    );
    expect(faults).toEqual([]);
  });

  it('uses only variables that it defines, and fills them from a metric that exists', () => {
    const defined = templating.list.map(({ name }) => name);
    const used = [...text.matchAll(/\$\{?([a-z]\w*)/g)].map(([, name = '']) => name);
    expect(used.filter((name) => !defined.includes(name))).toEqual([]);
    const sources = templating.list.flatMap(({ definition }) => definition ?? []);
    for (const source of sources) {
      const metrics = /^label_values\(\{__name__=~"([^"]+)".*\}, \w+\)$/.exec(source)?.[1]?.split('|') ?? [];
      expect(metrics.flatMap((metric) => unknownNames(metric, exported))).toEqual([]);
      // Only a recorded series keeps a job in the list when its outage is longer than the time range.
      expect(metrics).toContainEqual(expect.stringMatching(/^sexton:/));
    }
  });

  it('has panels that fill the width and do not overlap', () => {
    const cells = panels.flatMap(({ gridPos: { x, y, w, h } }) =>
      Array.from({ length: w * h }, (_, cell) => `${y + Math.floor(cell / w)}:${x + (cell % w)}`),
    );
    expect(new Set(cells).size).toBe(cells.length);
    const height = Math.max(...panels.map(({ gridPos }) => gridPos.y + gridPos.h));
    expect(cells.length).toBe(24 * height);
    expect(new Set(panels.map(({ id }) => id)).size).toBe(panels.length);
  });

  it('recommends only commands that the program accepts', async () => {
    expect(await refusedCommands(graphs.map(({ description = '' }) => description).join('\n'))).toEqual([]);
  });
});
