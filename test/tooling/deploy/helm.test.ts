/**
 * The Helm chart. With the manual's Secrets it must give the manifests in deploy/kubernetes, which other tests check: then the two
 * cannot drift apart. Rendering needs `helm`, and the schemas of Kubernetes need `kubernetes-validate`.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { SERVE_FLAGS } from '../../../src/cli/serve/flags.js';
import { readText, readYaml, root } from './deploy-files.js';
import { refusedCommands } from './documented-commands.js';

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec?: unknown;
  readonly data?: Readonly<Record<string, string>>;
}

interface JobSpec {
  readonly template: {
    readonly metadata: { readonly labels: object };
    readonly spec: { readonly containers: [{ args: string[]; volumeMounts: { mountPath: string }[] }] };
  };
}

interface Workload {
  readonly template: {
    readonly metadata: { readonly labels: object; readonly annotations?: object };
    readonly spec: {
      readonly volumes: readonly object[];
      readonly tolerations?: readonly object[];
      readonly containers: [{ args: string[]; env: object[]; volumeMounts: object[] }];
    };
  };
}

const PAGE = 'docs/operating/kubernetes.md';
const chart = 'deploy/helm/sexton';
const MANIFESTS = ['config', 'services', 'statefulset', 'pod-disruption-budget', 'network-policy'].map(
  (name) => `deploy/kubernetes/${name}.yaml`,
);
/** The oldest version that the manifests are for, see kustomization.yaml. */
const KUBERNETES_VERSION = '1.31';

const call = (program: string, args: readonly string[], input = '') =>
  spawnSync(program, args, { cwd: root, encoding: 'utf8', input, timeout: 80_000 });
const keyOf = ({ kind, metadata }: Manifest) => `${kind}/${metadata.name}`;
const byKey = (manifests: readonly Manifest[]) =>
  Object.fromEntries(manifests.map((manifest) => [keyOf(manifest), manifest]));

const hasHelm = call('helm', ['version']).status === 0;
const plain = MANIFESTS.flatMap((file) => readYaml(file)) as Manifest[];
const secureSettings = plain.find((manifest) => keyOf(manifest) === 'ConfigMap/sexton')?.data ?? {};
/** The Secrets of the manifests. */
const SECRETS = { tls: { secret: 'sexton-tls' }, accessSecret: 'sexton-access' };
/** For the tests that are not about TLS. */
const settings = { ...secureSettings, SEXTON_INSECURE: 'true' };
const ofParseable = readYaml('deploy/kubernetes/parseable.yaml') as Manifest[];
const STANDALONE = { enabled: true, standaloneNode: 'http://logs:8000' };
const extras = (name: string) => ({
  podLabels: { [name]: true },
  podAnnotations: { [name]: 1 },
  extraVolumes: [{ name, configMap: { name } }],
  extraVolumeMounts: [{ name, mountPath: `/etc/${name}` }],
});
/** Every option that adds something. */
const ALL_OPTIONS = {
  settings: secureSettings,
  tls: { secret: 'sexton-tls', issuerRef: { name: 'logs-ca', kind: 'ClusterIssuer' } },
  accessSecret: 'sexton-access',
  alarmWebhookSecret: 'sexton-webhook',
  initialPolicy: { tokenSecret: 'sexton-admin' },
  serviceAccountName: 'sexton',
  ...extras('store-ca'),
  parseable: {
    ...STANDALONE,
    ...extras('parseable-ca'),
    tokenSecret: 'sexton-operator',
    gateway: { settings: { SEXTON_UNKNOWN_STREAMS: 'refuse' } },
  },
  imagePullSecrets: [{ name: 'registry' }],
  nodeSelector: { disk: 'fast' },
  tolerations: [{ key: 'logs', operator: 'Exists' }],
  storage: { className: 'fast' },
  serviceMonitor: { enabled: true, labels: { release: 'prometheus' }, tokenSecret: 'sexton-token' },
  prometheusRule: { enabled: true, labels: { release: 'prometheus' } },
};

function render(values: object): { status: number | null; stdout: string; stderr: string } {
  return call(
    'helm',
    [
      'template',
      'sexton',
      chart,
      '--namespace',
      'sexton',
      '--kube-version',
      KUBERNETES_VERSION,
      '--values',
      '-',
    ],
    JSON.stringify(values),
  );
}
function rendered(values: object): Readonly<Record<string, Manifest>> {
  const { status, stdout, stderr } = render({ settings, ...values });
  expect(status, stderr).toBe(0);
  return byKey(parseAllDocuments(stdout).flatMap((document) => (document.toJS() as Manifest | null) ?? []));
}

const podOf = (manifest: Manifest | undefined) => (manifest!.spec as Workload).template;

describe(chart, () => {
  it('has the version of package.json, and the alert rules of deploy/prometheus', () => {
    const { version } = JSON.parse(readText('package.json')) as { version: string };
    expect(readYaml(`${chart}/Chart.yaml`)).toMatchObject([{ version, appVersion: version }]);
    // A copy, because Helm reads only files in the folder of the chart, and npm packs no link.
    const remedy = `cp deploy/prometheus/alerts.yaml ${chart}/files/`;
    expect(readText(`${chart}/files/alerts.yaml`), remedy).toBe(readText('deploy/prometheus/alerts.yaml'));
  });
});

describe('helm', () => {
  if (!hasHelm) {
    it.skip('SKIPPED: install helm 3 or newer to render the chart', () => undefined);
    return;
  }

  const distributed = {
    enabled: true,
    ingestNodes: [0, 1].map((pod) => `http://ingest-${pod}.ingest.parseable.svc.cluster.local:8000`),
    queryNode: 'http://query.parseable.svc.cluster.local:8000',
  };

  it.each([
    ['without', {}, plain],
    ['with', { ...distributed, discover: true, tokenSecret: 'sexton-operator' }, [...plain, ...ofParseable]],
  ])('renders the manifests in deploy/kubernetes, %s those for Parseable', (_, parseable, manifests) => {
    const { version } = JSON.parse(readText('package.json')) as { version: string };
    const withImage = JSON.stringify(manifests).replaceAll('"image":"sexton"', `"image":"sexton:${version}"`);
    const found = JSON.stringify(
      rendered({ settings: secureSettings, ...SECRETS, initialPolicy: { enabled: false }, parseable }),
    );
    // Only Helm can compute the checksum.
    expect(JSON.parse(found.replace(/"checksum\/pod":"\w+",/, ''))).toEqual(
      byKey(JSON.parse(withImage) as Manifest[]),
    );
  });

  it("renders the example for Parseable's chart, and the manual creates every Secret that the pods use", () => {
    const file = 'deploy/helm/beside-parseable.yaml';
    const manifests = rendered(readYaml(file)[0] as object);
    expect(JSON.stringify(manifests['Deployment/sexton-helper'])).toMatch(/"--discover=http:[^"]+"]/);
    const used = JSON.stringify(manifests).matchAll(/"secret(?:Name|(?:Key)?Ref":\{"name)":"(.+?)"/g);
    const created = readText(PAGE).matchAll(/^secret (\S+)/gm);
    expect(new Set(Array.from(used, ([, name]) => name))).toEqual(
      new Set(Array.from(created, ([, name]) => name)),
    );
  });

  it('restarts the members when a setting changes, but not when one member is replaced', () => {
    const podWith = (values: object) => podOf(rendered(values)['StatefulSet/sexton']);
    const before = podWith({});
    expect(podWith({ settings: { ...settings, SEXTON_BACKUP_TO: 's3://backups' } })).not.toEqual(before);
    expect(podWith({ memberIds: { 2: 4 } })).toEqual(before);
  });

  it('sets the policy of the manifests after the installation, as a client of the service', async () => {
    const job = rendered(ALL_OPTIONS)['Job/sexton-policy'];
    expect(job?.metadata).toMatchObject({ annotations: { 'helm.sh/hook': 'post-install' } });
    // Only Helm obeys the hook. Other tools need the Job gone before they can change it.
    expect(job?.spec).toHaveProperty('ttlSecondsAfterFinished');
    const { metadata, spec } = (job!.spec as JobSpec).template;
    // With the label of the members, the services would send calls to this pod.
    expect(metadata.labels).toEqual({ 'sexton.io/client': 'true' });
    const [{ args, volumeMounts }] = spec.containers;
    const command = `sexton ${args.join(' ').replaceAll('=', ' ')}`;
    expect(await refusedCommands(command.replace(/ --\S+-file \S+/g, ''))).toEqual([]);
    expect(command).toContain(/sexton policy set .*/.exec(readText(PAGE))?.[0]);
    const folders = args.flatMap((argument) => /=(\/.*)\//.exec(argument)?.[1] ?? []);
    expect([...new Set(folders)]).toEqual(volumeMounts.map(({ mountPath }) => mountPath));
  });

  it.each([
    ['StatefulSet/sexton', 'store-ca', 'parseable-ca'],
    ['Deployment/sexton-helper', 'parseable-ca', 'store-ca'],
    ['Deployment/sexton-gateway', 'parseable-ca', 'store-ca'],
  ])('gives %s its own labels, annotations and volumes, with strings as values', (key, own, other) => {
    const pod = podOf(rendered(ALL_OPTIONS)[key]);
    expect(pod.metadata).toMatchObject({
      labels: { 'app.kubernetes.io/name': key.split('/')[1], [own]: 'true' },
      annotations: { [own]: '1' },
    });
    expect(pod.spec.volumes).toContainEqual(extras(own).extraVolumes[0]);
    expect(pod.spec.containers[0].volumeMounts).toContainEqual(extras(own).extraVolumeMounts[0]);
    expect(JSON.stringify(pod)).not.toContain(other);
  });

  it("gives the webhook's URL only to the members, as a file", () => {
    const manifests = rendered(ALL_OPTIONS);
    const { volumes, containers } = podOf(manifests['StatefulSet/sexton']).spec;
    expect(volumes).toContainEqual({ name: 'webhook', secret: { secretName: 'sexton-webhook' } });
    expect(containers[0].volumeMounts).toContainEqual({
      name: 'webhook',
      mountPath: '/etc/sexton/webhook',
      readOnly: true,
    });
    expect(containers[0].env).toContainEqual({
      name: 'SEXTON_ALARM_WEBHOOK',
      value: 'file:/etc/sexton/webhook/url',
    });
    expect(
      Object.keys(manifests).filter((key) => JSON.stringify(manifests[key]).includes('sexton-webhook')),
    ).toEqual(['StatefulSet/sexton']);
  });

  it("lets only the helper leave a failed node early, and puts the operator's tolerations first", () => {
    const manifests = rendered(ALL_OPTIONS);
    expect(podOf(manifests['Deployment/sexton-helper']).spec.tolerations).toMatchObject([
      ...ALL_OPTIONS.tolerations,
      { key: 'node.kubernetes.io/unreachable', tolerationSeconds: 30 },
      { key: 'node.kubernetes.io/not-ready', tolerationSeconds: 30 },
    ]);
    expect(podOf(manifests['StatefulSet/sexton']).spec.tolerations).toEqual(ALL_OPTIONS.tolerations);
  });

  it("gives the helper and the gateway a token, but not a member's key, and only the helper Parseable's login", () => {
    const manifests = rendered(ALL_OPTIONS);
    const helper = podOf(manifests['Deployment/sexton-helper']).spec;
    const gateway = podOf(manifests['Deployment/sexton-gateway']).spec;
    for (const { volumes } of [helper, gateway]) {
      expect(volumes.slice(0, 2)).toEqual([
        { name: 'tls', secret: { secretName: 'sexton-tls', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
        { name: 'token', secret: { secretName: 'sexton-operator' } },
      ]);
    }
    expect(helper.containers[0].args).toContain('--standalone-node=http://logs:8000');
    expect(gateway.containers[0].args).toContain('--node=http://logs:8000');
    expect(gateway.containers[0].env).toContainEqual({ name: 'SEXTON_UNKNOWN_STREAMS', value: 'refuse' });
    expect(JSON.stringify(helper)).toContain('P_PASSWORD');
    expect(JSON.stringify(gateway)).not.toContain('P_PASSWORD');
    expect(manifests['ServiceMonitor/sexton-gateway']?.spec).toMatchObject({
      endpoints: [{ port: 'http', path: '/sexton/metrics' }],
    });
  });

  it.each(['[::]:8080', '[::]:9000'])(
    'lets the gateway listen on IPv6, at the port of its Service: %s',
    (listen) => {
      const parseable = { ...distributed, gateway: { settings: { SEXTON_LISTEN: listen } } };
      const { spec } = podOf(rendered({ settings, parseable })['Deployment/sexton-gateway']);
      expect(spec.containers[0].args).toContain('--listen=[::]:8080');
    },
  );

  it.each([
    ['set either parseable.standaloneNode', { parseable: { ...distributed, queryNode: '' } }],
    ['set either parseable.standaloneNode', { parseable: { ...distributed, ...STANDALONE } }],
    ['parseable.ingestNodes must be a list', { parseable: { ...distributed, ingestNodes: 'a,b' } }],
    ['need accessSecret and parseable.tokenSecret', { ...ALL_OPTIONS, parseable: STANDALONE }],
    ['podLabels: the chart sets app.kubernetes.io/name', { podLabels: { 'app.kubernetes.io/name': 'x' } }],
  ])('refuses unsuitable values: %s', (message, values) => {
    expect(render({ settings, ...values }).stderr).toContain(message);
  });

  it('gives a pod that replaced a member its new id, and changes nothing else', () => {
    const { 'ConfigMap/sexton-members': members, ...others } = rendered({ memberIds: { 2: 4 } });
    expect(members?.data).toEqual({
      'sexton-1': 'SEXTON_MEMBER_ID=1\n',
      'sexton-2': 'SEXTON_MEMBER_ID=4\nSEXTON_JOIN=true\n',
      'sexton-3': 'SEXTON_MEMBER_ID=3\n',
    });
    const { 'ConfigMap/sexton-members': _, ...before } = rendered({});
    expect(others).toEqual(before);
  });

  it('gives the Prometheus Operator a monitor and the alert rules', () => {
    const labels = { release: 'prometheus' };
    const manifests = rendered({
      serviceMonitor: { enabled: true, labels },
      prometheusRule: { enabled: true, labels },
    });
    expect(manifests['ServiceMonitor/sexton']).toMatchObject({
      metadata: { labels },
      spec: {
        selector: { matchLabels: { 'app.kubernetes.io/name': 'sexton' } },
        endpoints: [{ port: 'http', path: '/metrics', interval: '15s' }],
      },
    });
    expect(manifests['PrometheusRule/sexton']).toMatchObject({ metadata: { labels } });
  });

  it('declares how many pods should run, if its own monitors name the jobs', () => {
    const [{ groups }] = readYaml('deploy/prometheus/alerts.yaml') as [{ groups: readonly object[] }];
    const specWith = (enabled: boolean) =>
      rendered({
        serviceMonitor: { enabled },
        prometheusRule: { enabled: true },
        parseable: { ...distributed, gateway: { replicas: 4 } },
      })['PrometheusRule/sexton']?.spec;
    const namespace = 'sexton';
    const rules = [
      { record: 'sexton:members:declared', expr: 'vector(3)', labels: { job: 'sexton', namespace } },
      { record: 'sexton:gateways:declared', expr: 'vector(4)', labels: { job: 'sexton-gateway', namespace } },
    ];
    expect(specWith(true)).toEqual({ groups: [...groups, { name: 'sexton-declared', rules }] });
    expect(specWith(false)).toEqual({ groups });
  });

  it('mounts certificates and the access file, and uses TLS for probes, services and metrics', () => {
    const manifests = rendered({ ...ALL_OPTIONS, parseable: {} });
    const text = JSON.stringify(manifests);
    expect(text.match(/"scheme":"HTTPS"/g)).toHaveLength(3);
    expect(text).not.toContain('h2c');
    const variables = [...text.matchAll(/"name":"(SEXTON_[A-Z_]+_FILE)","value":"([^"]+)"/g)];
    const known = SERVE_FLAGS.map((flag) => flag.env);
    // This one is for the command line in the pod.
    expect(variables.map(([, name = '']) => name).filter((name) => !known.includes(name))).toEqual([
      'SEXTON_TLS_CA_FILE',
    ]);
    const mounts = [...text.matchAll(/"mountPath":"([^"]+)"/g)].map(([, folder = '']) => folder);
    for (const [, , file = ''] of variables) expect(mounts).toContain(path.posix.dirname(file));
    expect(manifests['ServiceMonitor/sexton']?.spec).toMatchObject({
      endpoints: [
        {
          scheme: 'https',
          tlsConfig: { serverName: 'sexton.sexton.svc' },
          authorization: { credentials: { name: 'sexton-token', key: 'token' } },
        },
      ],
    });
  });

  it('lets the command line in a pod reach its member with TLS and without a name server', () => {
    const { spec } = podOf(rendered(ALL_OPTIONS)['StatefulSet/sexton']);
    expect(spec).toMatchObject({ hostAliases: [{ ip: '127.0.0.1', hostnames: ['sexton.sexton.svc'] }] });
    expect(spec.containers[0].env).toContainEqual({
      name: 'SEXTON_ENDPOINTS',
      value: 'sexton.sexton.svc:7401',
    });
  });

  it('asks cert-manager for a certificate that names the service and each member', () => {
    const members = [1, 2, 3].map((pod) => `sexton-${pod}.sexton-peers.sexton.svc`);
    expect(rendered(ALL_OPTIONS)['Certificate/sexton']?.spec).toMatchObject({
      secretName: ALL_OPTIONS.tls.secret,
      issuerRef: ALL_OPTIONS.tls.issuerRef,
      dnsNames: ['sexton.sexton.svc', ...members],
      usages: ['digital signature', 'server auth', 'client auth'],
    });
  });

  it('refuses TLS without an access file, as the nodes do', () => {
    expect(render({ ...ALL_OPTIONS, parseable: {}, accessSecret: '' }).stderr).toContain(
      'accessSecret is required',
    );
  });

  it('leaves the choice of the user to the platform', () => {
    const chosen = { runAsUser: null, runAsGroup: null, fsGroup: null };
    const text = JSON.stringify(rendered({ podSecurityContext: chosen }));
    expect(text).toContain('"runAsNonRoot":true');
    expect(text).not.toMatch(/runAsUser|runAsGroup|"fsGroup"/);
  });

  it.each([
    ['settings.SEXTON_CLUSTER_ID is required', {}],
    ['tls.secret is required', secureSettings],
    ['settings.SEXTON_MEMBER_ID: the chart sets this variable', { ...settings, SEXTON_MEMBER_ID: '1' }],
  ])('refuses unsuitable settings: %s', (message, given) => {
    const { status, stderr } = render({ settings: given });
    expect(status).not.toBe(0);
    expect(stderr).toContain(message);
  });
});

describe('the schemas of Kubernetes', () => {
  if (call('kubernetes-validate', ['--version']).status !== 0) {
    it.skip('SKIPPED: install kubernetes-validate (a Python package) to check the manifests', () =>
      undefined);
    return;
  }

  const passed = (...files: readonly string[]): number => {
    const { status, stdout, stderr } = call('kubernetes-validate', [
      '--kubernetes-version',
      KUBERNETES_VERSION,
      '--strict',
      ...files,
    ]);
    expect(status, stdout + stderr).toBe(0);
    return (stdout + stderr).match(/passed for resource/g)?.length ?? 0;
  };

  it('accept the manifests in deploy/kubernetes', () => {
    const others = ['namespace', 'secret.example', 'parseable'].map(
      (name) => `deploy/kubernetes/${name}.yaml`,
    );
    expect(passed(...MANIFESTS, ...others)).toBe(plain.length + others.flatMap(readYaml).length);
  });

  it.runIf(hasHelm)('accept what the chart renders with all options', () => {
    const directory = mkdtempSync(path.join(tmpdir(), 'sexton-chart-'));
    try {
      const file = path.join(directory, 'rendered.yaml');
      writeFileSync(file, render(ALL_OPTIONS).stdout);
      // The schemas do not include those of the Prometheus Operator and cert-manager.
      const policyJobs = 1;
      expect(passed(file)).toBe(plain.length + ofParseable.length + policyJobs);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});

describe('the schemas of cert-manager and the Prometheus Operator', () => {
  const catalog = process.env['CRD_CATALOG'] ?? '';
  if (!hasHelm || catalog === '' || call('kubeconform', ['-v']).status !== 0) {
    it.skip('SKIPPED: install helm and kubeconform, and set CRD_CATALOG to a clone of datreeio/CRDs-catalog', () =>
      undefined);
    return;
  }

  it('accept what the chart renders for them', () => {
    const manifests = rendered(ALL_OPTIONS);
    const documents = ['Certificate', 'ServiceMonitor', 'PrometheusRule'].map((kind) =>
      stringify(manifests[`${kind}/sexton`]),
    );
    const schemas = path.join(catalog, '{{.Group}}/{{.ResourceKind}}_{{.ResourceAPIVersion}}.json');
    const check = (text: string): string =>
      call('kubeconform', ['-strict', '-summary', '-schema-location', schemas], text).stdout;
    const text = documents.join('---\n');
    expect(check(text)).toContain('Valid: 3, Invalid: 0');
    expect(check(text.replaceAll('\nspec:', '\nspec:\n  misspelt: true'))).toContain('Invalid: 3');
  });
});
