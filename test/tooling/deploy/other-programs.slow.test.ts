/** nginx and Prometheus accept the settings that deploy/ has for them. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readText, readYaml, root } from './deploy-files.js';

const JOBS = 'deploy/prometheus/kubernetes-jobs.yaml';

const has = (program: string): boolean => spawnSync(program, ['-h']).error === undefined;

/** A folder with `ca.crt`, `proxy.crt` and `proxy.key`. */
function folderWithCertificates(): string {
  const folder = mkdtempSync(join(tmpdir(), 'sexton-settings-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  execFileSync('sh', [join(root, 'deploy/certificates.sh'), folder, 'proxy'], { stdio: 'pipe' });
  return folder;
}

it.runIf(has('openssl') && has('nginx'))('nginx accepts the proxy for gRPC', () => {
  const folder = folderWithCertificates();
  // Even a test of the settings resolves the names, and opens the port.
  const site = readText('deploy/nginx/grpc.conf')
    .replaceAll(/sexton-\d:/g, '127.0.0.1:')
    .replace('listen 7443', `listen unix:${join(folder, 'socket')}`);
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (kind) => `${kind}_temp_path ${kind};`,
  );
  writeFileSync(
    join(folder, 'nginx.conf'),
    `pid nginx.pid; events {} http { access_log off; ${temporary.join(' ')}\n${site}}`,
  );
  const { status, stderr } = spawnSync('nginx', ['-t', '-p', folder, '-c', 'nginx.conf', '-e', 'nginx.log'], {
    encoding: 'utf8',
  });
  expect(status, stderr).toBe(0);
});

it.runIf(has('openssl') && has('promtool'))('Prometheus accepts the jobs for Kubernetes', () => {
  const folder = folderWithCertificates();
  writeFileSync(join(folder, 'prometheus.token'), 'token');
  // Debian builds promtool without the discovery for Kubernetes. The next test covers that part.
  const settings = JSON.stringify(readYaml(JOBS)[0], (key, value: unknown) =>
    key === 'kubernetes_sd_configs' ? undefined : value,
  );
  writeFileSync(join(folder, 'prometheus.yml'), settings);
  const { status, stderr } = spawnSync('promtool', ['check', 'config', join(folder, 'prometheus.yml')], {
    encoding: 'utf8',
  });
  expect(status, stderr).toBe(0);
});

it('the jobs for Kubernetes select the pods of the members and of the gateway', () => {
  const names = Array.from(
    readText(JOBS).matchAll(/label: app.kubernetes.io\/name=([\w-]+)/g),
    ([, name]) => name,
  );
  expect(names).toHaveLength(2);
  for (const [at, manifest] of ['statefulset', 'parseable'].entries())
    expect(readText(`deploy/kubernetes/${manifest}.yaml`)).toContain(
      `app.kubernetes.io/name: ${names[at]}\n`,
    );
});
