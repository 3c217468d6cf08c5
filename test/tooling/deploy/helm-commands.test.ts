/** The commands for Kubernetes must prepare everything that the pods need, and must not stop a second member. */
import { execFileSync, spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { readText, root } from './deploy-files.js';

const PAGE = readText('docs/operating/kubernetes.md');
const VALUES = readText('deploy/helm/sexton/values.yaml');
const hasOpenssl = spawnSync('openssl', ['version']).status === 0;
const hasJq = spawnSync('jq', ['--version']).status === 0;

it('creates every Secret that the installation names', () => {
  const text = PAGE.slice(0, PAGE.indexOf('### Beside Parseable')) + VALUES;
  const namesAfter = (pattern: RegExp) => new Set(Array.from(text.matchAll(pattern), ([, name]) => name));
  expect(namesAfter(/^secret (\S+)/gm)).toEqual(
    namesAfter(/(?:--set \S+ecret=|^credentialsSecret: )(\S+)/gm),
  );
});

it.runIf(hasOpenssl)('creates one certificate for the service, the members and their principal', () => {
  const folder = mkdtempSync(join(tmpdir(), 'sexton-chart-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  symlinkSync(join(root, 'deploy'), join(folder, 'deploy'));
  const commands = PAGE.match(/^(peers=|sh ).*/gm) ?? [];
  execFileSync('sh', ['-euc', commands.join('\n')], { cwd: folder, stdio: 'pipe' });

  const fileOf = (key: string) => join(folder, new RegExp(`--from-file=${key}=(\\S+)`).exec(PAGE)![1]!);
  expect(existsSync(fileOf('tls.key'))).toBe(true);
  const certificate = new X509Certificate(readFileSync(fileOf('tls.crt')));
  const members = [1, 2, 3].map((pod) => `sexton-${pod}.sexton-peers.sexton.svc`);
  const principal = /role: "admin", certificates: \["(.+?)"\]/.exec(PAGE)![1]!;
  for (const name of ['sexton.sexton.svc', ...members, principal]) {
    expect(certificate.checkHost(name)).toBe(name);
  }
});

it('checks the members before each command that restarts them unseen by the chart', () => {
  const routine = PAGE.slice(PAGE.indexOf('## The routine')).replaceAll('&&\n', '&&');
  const commands = routine.match(/^kubectl .*(rollout restart|rollback|apply -k).*|^helm rollback.*/gm) ?? [];
  expect(commands).toHaveLength(3);
  for (const command of commands) expect(command).toMatch(/^kubectl -n sexton rollout status \S+ \S+ \S+ &&/);
});

/** Runs a block as a terminal does, without `-e`. Each command that contains `failing` fails. Returns what was removed or deleted. */
function effectsOf(block: string, failing: string, members: readonly string[] = []): string {
  const list = members.map((pod) => ({
    member: { memberId: Number(pod.at(-1)), address: `${pod}.sexton-peers.sexton.svc:7401` },
  }));
  const standIns = `
    helm() { kubectl helm "$@"; }
    kubectl() {
      case "$*" in
        *'${failing}'*) return 1 ;;
        *'member list'*) echo '${JSON.stringify(list)}' ;;
        *'member remove'*) echo removed ;;
        *'delete pvc/data-sexton-2 '*) echo deleted ;;
      esac
    }`;
  return spawnSync('sh', ['-c', `${standIns}\n${block}`], { encoding: 'utf8' }).stdout;
}

function deletesClaim(block: string, failing: string, members: readonly string[] = []): boolean {
  return effectsOf(block, failing, members).includes('deleted');
}

describe.runIf(hasJq)('the replacement of a member', () => {
  const block = /```sh\n([^`]*member remove[^`]*)```/.exec(PAGE)![1]!;
  const others = ['sexton-1', 'sexton-3'];

  it('deletes the claim only if no member has the address of its pod', () => {
    expect(deletesClaim(block, 'nothing', others)).toBe(true);
    expect(deletesClaim(block, 'nothing', [...others, 'sexton-2'])).toBe(false);
  });

  it('removes a member only if the list shows that it does not belong to another pod', () => {
    const all = [...others, 'sexton-2'];
    expect(effectsOf(block, 'nothing', all)).toContain('removed');
    expect(effectsOf(block.replace(' old=2 ', ' old=3 '), 'nothing', all)).toBe('');
    expect(effectsOf(block, 'member list', all)).toBe('');
  });

  it('keeps the claim if only the second list fails', () => {
    const failsLater = block.replace(/(helm upgrade[^]*member list)/, '$1 --fail');
    expect(effectsOf(failsLater, '--fail', others)).toBe('removed\n');
  });

  it.each(['member remove', 'helm upgrade', 'member list'])('keeps the claim if %s fails', (failing) => {
    expect(deletesClaim(block, failing, others)).toBe(false);
  });
});

it('deletes a claim for a restore only if its pod is Pending', () => {
  const paragraphs = readText('deploy/kubernetes/restore/pod.yaml').replaceAll(/^#/gm, '').split('\n\n');
  const block = paragraphs.find((paragraph) => paragraph.includes('delete pvc'))!;
  expect(deletesClaim(block, 'nothing')).toBe(true);
  expect(deletesClaim(block, '=Pending')).toBe(false);
});
