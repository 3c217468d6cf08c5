/**
 * The chart refuses an upgrade that would stop a second member, and no other. Helm's `lookup` needs a cluster, so a copy of the
 * chart looks up the objects in a value instead.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { root } from './deploy-files.js';

/** What Kubernetes shows. Revisions are those of the StatefulSet. */
interface Cluster {
  /** The numbers of the pods that are not ready. */
  readonly down: readonly number[];
  /** The numbers of the pods that an unfinished rollout has replaced. */
  readonly updated?: readonly number[];
  readonly missing?: number;
}

const INSTALLED = { SEXTON_CLUSTER_ID: 'logs', SEXTON_OBJECT_STORE: 's3://logs', SEXTON_INSECURE: 'true' };
const NEW_SETTING = { settings: { ...INSTALLED, SEXTON_LOG_LEVEL: 'debug' } };
/** `helm template` always renders the first revision of a release. */
const REVISION = 1;
const PODS = [1, 2, 3];
const RUNNING = { running: {} };
const CRASHING = { waiting: { reason: 'CrashLoopBackOff' } };

describe('an upgrade with Helm', () => {
  if (spawnSync('helm', ['version']).status !== 0) {
    it.skip('SKIPPED: install helm 3 or newer to render the chart', () => undefined);
    return;
  }

  let chart: string;
  let installedChecksum: string;

  const render = (values: object) =>
    spawnSync('helm', ['template', 'sexton', chart, '--kube-version', '1.31', '--values', '-'], {
      encoding: 'utf8',
      input: JSON.stringify({ settings: INSTALLED, live: {}, ...values }),
    });

  beforeAll(() => {
    chart = mkdtempSync(join(tmpdir(), 'sexton-chart-'));
    cpSync(join(root, 'deploy/helm/sexton'), chart, { recursive: true });
    const file = join(chart, 'templates/_rollout-check.tpl');
    const lookup = /lookup "\S+" ("\w+") \$release\.Namespace (\$[\w.]+|\(.+?\))/g;
    writeFileSync(file, readFileSync(file, 'utf8').replace(lookup, 'dig $1 $2 dict $$.root.Values.live'));
    installedChecksum = /"checksum\/pod": "(\w+)"/.exec(render({}).stdout)![1]!;
  });
  afterAll(() => rmSync(chart, { recursive: true }));

  function objectsOf({ down, updated = [], missing }: Cluster): object {
    const podOf = (pod: number) => ({
      metadata: { labels: { 'controller-revision-hash': updated.includes(pod) ? 'new' : 'old' } },
      status: {
        conditions: [
          { type: 'Ready', status: down.includes(pod) ? 'False' : 'True' },
          { type: 'PodScheduled', status: 'True' },
        ],
        containerStatuses: [{ state: down.includes(pod) ? CRASHING : RUNNING }],
      },
    });
    const byPod = (pods: readonly number[], valueOf: (pod: number) => unknown) =>
      Object.fromEntries(pods.map((pod) => [`sexton-${pod}`, valueOf(pod)]));
    const existing = PODS.filter((pod) => pod !== missing);
    return {
      StatefulSet: {
        sexton: {
          spec: { template: { metadata: { annotations: { 'checksum/pod': installedChecksum } } } },
          status: {
            readyReplicas: PODS.length - down.length,
            currentRevision: 'old',
            updateRevision: updated.length > 0 ? 'new' : 'old',
          },
        },
      },
      Pod: byPod(existing, podOf),
    };
  }

  it.each<[string, Cluster, object]>([
    ['a setting while pod 1 is down', { down: [1] }, NEW_SETTING],
    ['an image while pod 2 is down', { down: [2] }, { image: { tag: 'next' } }],
    ['a pod label while pod 1 does not exist', { down: [1], missing: 1 }, { podLabels: { team: 'logs' } }],
    ['a pod that is down before a rollout has reached it', { down: [1], updated: [3] }, NEW_SETTING],
    ['a rollout that is stuck at pod 2', { down: [2], updated: [2, 3] }, NEW_SETTING],
    ['a setting beside a change of memberIds', { down: [2] }, { ...NEW_SETTING, memberIds: { 2: 4 } }],
    ['the override of another revision', { down: [1] }, { ...NEW_SETTING, allowOutageInRevision: 7 }],
  ])('is refused with %s', (_, cluster, values) => {
    const { status, stderr } = render({ ...values, live: objectsOf(cluster) });
    expect(status).not.toBe(0);
    expect(stderr).toContain(`sexton-${cluster.down[0]} is not ready`);
    expect(stderr).toContain(`--set allowOutageInRevision=${REVISION}`);
  });

  it.each<[string, Cluster, object]>([
    ['all members are ready', { down: [] }, NEW_SETTING],
    ['the rollout begins with the pod that is down', { down: [3] }, NEW_SETTING],
    ['there is no majority anyway', { down: [1, 2] }, NEW_SETTING],
    ['it restarts no member', { down: [1] }, { networkPolicy: { enabled: false } }],
    ['it changes memberIds', { down: [2] }, { memberIds: { 2: 4 } }],
    ['it corrects a rollout that is stuck at pod 3', { down: [3], updated: [3] }, NEW_SETTING],
    ['the override names it', { down: [1] }, { ...NEW_SETTING, allowOutageInRevision: REVISION }],
  ])('passes if %s', (_, cluster, values) => {
    const { status, stderr } = render({ ...values, live: objectsOf(cluster) });
    expect(status, stderr).toBe(0);
  });
});
