/** The commands at the top of the chart's values.yaml must prepare everything that the pods need. */
import { execFileSync, spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readText, root } from './deploy-files.js';

const VALUES = readText('deploy/helm/sexton/values.yaml');
const hasOpenssl = spawnSync('openssl', ['version']).status === 0;

it('creates every Secret that the installation names', () => {
  const namesAfter = (pattern: RegExp) => new Set(Array.from(VALUES.matchAll(pattern), ([, name]) => name));
  expect(namesAfter(/^# +secret (\S+)/gm)).toEqual(
    namesAfter(/(?:--set \S+ecret=|^credentialsSecret: )(\S+)/gm),
  );
});

it.runIf(hasOpenssl)('creates one certificate for the service, the members and their principal', () => {
  const folder = mkdtempSync(join(tmpdir(), 'sexton-chart-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  symlinkSync(join(root, 'deploy'), join(folder, 'deploy'));
  const commands = VALUES.match(/(?<=^# {3})(peers=|sh ).*/gm) ?? [];
  execFileSync('sh', ['-euc', commands.join('\n')], { cwd: folder, stdio: 'pipe' });

  const fileOf = (key: string) => join(folder, new RegExp(`--from-file=${key}=(\\S+)`).exec(VALUES)![1]!);
  expect(existsSync(fileOf('tls.key'))).toBe(true);
  const certificate = new X509Certificate(readFileSync(fileOf('tls.crt')));
  const members = [1, 2, 3].map((pod) => `sexton-${pod}.sexton-peers.sexton.svc`);
  const principals = [VALUES, readText('deploy/helm/beside-parseable.yaml')].map(
    (text) => /role: "admin", certificates: \["(.+?)"\]/.exec(text)![1]!,
  );
  for (const name of ['sexton.sexton.svc', ...members, ...principals]) {
    expect(certificate.checkHost(name)).toBe(name);
  }
});
