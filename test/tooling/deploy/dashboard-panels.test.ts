/** What the panels of the dashboard show in health and in outages. `promtool` evaluates their queries. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { readText, root } from './deploy-files.js';
import { namesIn } from './promql.js';

interface Panel {
  readonly type: string;
  readonly title: string;
  readonly targets?: readonly { readonly expr: string }[];
  readonly fieldConfig: {
    readonly defaults: {
      readonly mappings?: readonly object[];
      readonly thresholds: {
        readonly steps: readonly { readonly color: string; readonly value: number | null }[];
      };
    };
  };
}
/** The values of each series, one a minute, in the notation of promtool. */
type Input = Readonly<Record<string, string>>;
/** By the title of a panel: the value of each set of labels. */
type Shown = Readonly<Record<string, Readonly<Record<string, number>>>>;

const { panels } = JSON.parse(readText('deploy/grafana/sexton.json')) as { panels: readonly Panel[] };
const panel = (title: string): Panel => panels.find((each) => each.title === title)!;
const SHARE = 'Members with a leader';
const NO_LEADER = '{kind="Unknown: no leader is scraped"}';
const NOT_SCRAPED = '{kind="Members not scraped"}';

/** Member 1 leads. */
function member(id: number, peers: readonly number[]): Input {
  const labels = `job="logs", instance="${id}"`;
  return {
    [`sexton_build_info{${labels}}`]: '1x10',
    [`sexton_has_leader{${labels}}`]: '1x10',
    [`sexton_is_leader{${labels}}`]: id === 1 ? '1x10' : '0x10',
    [`sexton_purge_oldest_pending_age_seconds{${labels}}`]: '0x10',
    [`sexton_purges_stopped{${labels}, reason="storage"}`]: '0x10',
    ...Object.fromEntries(peers.map((peer) => [`sexton_peer_heard{${labels}, peer="${peer}"}`, '1x10'])),
  };
}

function expectShown(
  input: Input,
  shown: Shown,
  rules = [path.join(root, 'deploy/prometheus/alerts.yaml')],
): void {
  const test = {
    interval: '1m',
    input_series: Object.entries(input).map(([series, values]) => ({ series, values })),
    promql_expr_test: Object.entries(shown).flatMap(([title, samples]) =>
      panel(title).targets!.map(({ expr }) => ({
        expr: expr
          .replaceAll(/\$job|\$gateway/g, 'logs')
          .replaceAll('$namespace', '.*')
          .replaceAll('$__rate_interval', '4m'),
        eval_time: '10m',
        exp_samples: Object.entries(samples).map(([labels, value]) => ({ labels, value })),
      })),
    ),
  };
  const directory = mkdtempSync(path.join(tmpdir(), 'sexton-panels-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = path.join(directory, 'test.json');
  writeFileSync(file, JSON.stringify({ rule_files: rules, evaluation_interval: '5m', tests: [test] }));
  const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' });
  expect(status, stdout + stderr).toBe(0);
}

it('paints a figure without a value grey, instead of the colour of its lowest threshold', () => {
  for (const { title, fieldConfig } of panels.filter(({ type }) => type === 'stat'))
    expect(fieldConfig.defaults.mappings?.at(-1), title).toMatchObject({
      options: { match: 'null+nan', result: { color: '#6e6e6e' } },
    });
});

it('paints all members green, a majority orange, and fewer red', () => {
  const { steps } = panel(SHARE).fieldConfig.defaults.thresholds;
  const colours = [1, 2 / 3, 1 / 2].map(
    (share) => steps.findLast(({ value }) => share >= (value ?? 0))?.color,
  );
  expect(colours).toEqual(['green', 'orange', 'red']);
});

describe('the panels', () => {
  if (spawnSync('promtool', ['--version']).status !== 0) {
    it.skip('SKIPPED: install promtool to run it (Debian: apt-get install prometheus)', () => undefined);
    return;
  }
  const followers = { ...member(2, [1, 3]), ...member(3, [1, 2]) };
  const healthy = {
    Alarms: { '{kind="No alarms"}': 0 },
    [SHARE]: { '{}': 1 },
    'Oldest due purge': { '{}': 0 },
  };

  it('show three healthy members', () => {
    expectShown({ ...member(1, [2, 3]), ...followers }, healthy);
  });

  it('show a single member as healthy, also without the rules', () => {
    expectShown(member(1, []), healthy, []);
  });

  it('show an alarm', () => {
    expectShown(
      { ...member(1, []), 'sexton_alarms{job="logs", instance="1", kind="insecure", member="1"}': '1x10' },
      { Alarms: { '{kind="insecure", member="1"}': 1 } },
    );
  });

  it('do not show the zeros of followers in place of a leader that is not scraped', () => {
    expectShown(followers, {
      Alarms: { [NO_LEADER]: 1, [NOT_SCRAPED]: 1 },
      [SHARE]: { '{}': 2 / 3 },
      'Oldest due purge': {},
      'Why nothing is purged': {},
    });
  });

  it('do not hide a dead cluster behind a healthy one in another namespace', () => {
    expectShown(
      { ...member(1, []), 'sexton_build_info{job="logs", namespace="us", instance="1"}': '1 stale' },
      { Alarms: { [NOT_SCRAPED]: 1 }, [SHARE]: { '{}': 0 } },
    );
  });

  it('all show the outage or nothing when every process is gone', () => {
    const graphs = panels.filter(({ type }) => type !== 'row');
    const metrics = graphs
      .flatMap(({ targets = [] }) => targets.flatMap(({ expr }) => namesIn(expr).selectors))
      .flatMap(({ metric }) => (metric.includes(':') ? [] : metric));
    expectShown(
      Object.fromEntries(metrics.map((metric) => [`${metric}{job="logs", instance="1"}`, '1 1 stale'])),
      {
        ...Object.fromEntries(graphs.map(({ title }) => [title, {}])),
        Alarms: { [NO_LEADER]: 1, [NOT_SCRAPED]: 2 },
        Leader: { '{instance="None is scraped"}': 0 },
        [SHARE]: { '{}': 0 },
      },
    );
  });

  it('tell the four states of a gateway apart', () => {
    const labels = (instance: string): string => `{job="logs", instance="${instance}"}`;
    const gateway = (instance: string, up: string, ready: string, known: string): Input => ({
      [`up${labels(instance)}`]: up,
      [`sexton_gateway_ready${labels(instance)}`]: ready,
      [`sexton_gateway_state_known${labels(instance)}`]: known,
    });
    expectShown(
      {
        ...gateway('a', '1x10', '1x10', '1x10'),
        ...gateway('b', '1x10', '1x10', '0x10'),
        ...gateway('c', '1x10', '0x10', '1x10'),
        ...gateway('d', '1 0x9', '1 stale', '1 stale'),
      },
      {
        'State of the gateways': { [labels('a')]: 2, [labels('b')]: 1, [labels('c')]: 0, [labels('d')]: -1 },
      },
    );
  });
});
