/**
 * The alert rules: they name only what a node exports, cover every alarm, and give commands that exist. If `promtool` is
 * installed, it checks their syntax and runs the scenarios beside this file.
 */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { parseDuration } from '../../../src/cli/duration.js';
import { alarmAdvice, ALARMS, describeAlarm, NO_LEADER } from '../../../src/shared/vocabulary/alarm-table.js';
import { readYaml, root } from './deploy-files.js';
import { refusedCommands } from './documented-commands.js';
import { exportedSeries, type Series } from './exported-metrics.js';
import { namesIn } from './promql.js';
import { unknownNames } from './unknown-names.js';

interface Alert {
  readonly alert: string;
  readonly expr: string;
  readonly for?: string;
  readonly labels: { readonly severity: string };
  readonly annotations: { readonly summary: string; readonly description: string };
}
interface Scenarios {
  readonly tests: readonly {
    readonly name: string;
    readonly input_series: readonly { readonly series: string }[];
    readonly promql_expr_test: readonly { readonly exp_samples: readonly { readonly labels: string }[] }[];
  }[];
}

const file = 'deploy/prometheus/alerts.yaml';
const scenarioFile = 'test/tooling/deploy/alert-scenarios.yaml';
const [{ groups }] = readYaml(file) as [
  { groups: readonly { readonly rules: readonly (Alert | { readonly record: string })[] }[] },
];
const alerts = groups.flatMap((group) => group.rules).filter((rule) => 'alert' in rule);
const [scenarios] = readYaml(scenarioFile) as [Scenarios];
const expected = scenarios.tests.flatMap((test) =>
  test.promql_expr_test.flatMap((moment) =>
    moment.exp_samples.map(({ labels }) => namesIn(labels).selectors[0]?.matchers ?? []),
  ),
);
const valueOf = (matchers: (typeof expected)[number], label: string) =>
  matchers.find((matcher) => matcher.label === label)?.values[0];

const waitMsOf = (alert: Alert | undefined): number =>
  parseDuration(alert?.for ?? '0s', { minMs: 0, maxMs: Infinity });

let exported: readonly Series[];
beforeAll(async () => {
  exported = await exportedSeries();
});

describe(file, () => {
  it('names only metrics, labels and values that a node exports', () => {
    expect(
      alerts.flatMap(({ alert, expr }) => unknownNames(expr, exported).map((name) => [alert, name])),
    ).toEqual([]);
  });

  it('has one alert for every alarm, with the severity and the waiting time of the table', () => {
    const covered = alerts.flatMap((alert) =>
      namesIn(alert.expr)
        .selectors.filter(({ metric }) => metric === 'sexton_alarms')
        .flatMap(({ matchers }) => matchers.flatMap(({ label, values }) => (label === 'kind' ? values : [])))
        .map((kind) => `${kind} ${alert.labels.severity} ${waitMsOf(alert)}`),
    );
    const table = Object.keys(ALARMS).map((kind) => {
      const { severity, waitMs = 0 } = describeAlarm(kind);
      return `${kind.toLowerCase()} ${severity} ${waitMs}`;
    });
    expect(covered.toSorted()).toEqual(table.toSorted());
  });

  it('waits as long for a member without a leader as the webhook does', () => {
    expect(waitMsOf(alerts.find(({ alert }) => alert === 'SextonMemberWithoutLeader'))).toBe(
      NO_LEADER.waitMs,
    );
  });

  it('has a severity, a summary on one line and a description for each alert', () => {
    for (const { alert, labels, annotations } of alerts) {
      expect(alert).toMatch(/^Sexton[A-Z][A-Za-z]+$/);
      expect(labels.severity, alert).toMatch(/^(critical|warning|info)$/);
      expect(annotations.summary, alert).toMatch(/^\S.{20,140}$/);
      expect(annotations.description, alert).toMatch(/^\S.+\.$/);
    }
    expect(new Set(alerts.map(({ alert, labels }) => `${alert} ${labels.severity}`)).size).toBe(
      alerts.length,
    );
  });

  it('has no group with more rules than Mimir accepts by default', () => {
    expect(groups.filter(({ rules }) => rules.length > 20)).toEqual([]);
  });

  it('recommends only commands that the program accepts', async () => {
    expect(
      await refusedCommands(alerts.map(({ annotations }) => annotations.description).join('\n')),
    ).toEqual([]);
  });
});

it('the table of alarms recommends only commands that the program accepts', async () => {
  const commands = Object.entries(ALARMS).flatMap(([kind, { next }]) => [
    next,
    ...(alarmAdvice(kind, 1).match(/(?<=')sexton [^']+/g) ?? []),
  ]);
  const runnable = [...new Set(commands)].filter((command) => !command.endsWith('--help'));
  expect(await refusedCommands(runnable.map((command) => `\`${command}\``).join('\n'))).toEqual([]);
});

describe(scenarioFile, () => {
  it('lets every alert fire, with every label that its texts show', () => {
    const faults = alerts.flatMap(({ alert, annotations }) => {
      const fired = expected.find((matchers) => valueOf(matchers, 'alertname') === alert);
      if (fired === undefined) return [`${alert}: no scenario`];
      const shown = [...JSON.stringify(annotations).matchAll(/\$labels\.(\w+)/g)].map(
        ([, label = '']) => label,
      );
      return shown
        .filter((label) => valueOf(fired, label) === undefined)
        .map((label) => `${alert}: no ${label}`);
    });
    expect(faults).toEqual([]);
  });

  it('feeds only series that a node exports', () => {
    const series = scenarios.tests.flatMap((test) => test.input_series.map((input) => input.series));
    expect(series.flatMap((text) => unknownNames(text, exported))).toEqual([]);
  });
});

describe('promtool', () => {
  const promtool = (...args: string[]) =>
    spawnSync('promtool', args, { cwd: root, encoding: 'utf8', timeout: 300_000 });
  if (promtool('--version').status !== 0) {
    it.skip('SKIPPED: install promtool to run it (Debian: apt-get install prometheus)', () => undefined);
    return;
  }

  it('accepts the rules', () => {
    const { status, stdout, stderr } = promtool('check', 'rules', path.join(root, file));
    expect(status, stdout + stderr).toBe(0);
  });

  it('sees the alerts about dead processes outlast every window of the rules', () => {
    const { status, stdout, stderr } = promtool('test', 'rules', 'test/tooling/deploy/long-outages.yaml');
    expect(status, stdout + stderr).toBe(0);
  });

  it('sees each alert fire in its scenario, and no other', { timeout: 300_000 }, () => {
    const { status, stdout, stderr } = promtool('test', 'rules', path.join(root, scenarioFile));
    expect(status, stdout + stderr).toBe(0);
  });
});
