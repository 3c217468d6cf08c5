/** `sexton doctor`: what it finds in deployments, certificates and buckets, and its exit status. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:tls';
import { afterEach, describe, expect, it } from 'vitest';
import {
  judgeCertificate,
  judgeCertificates,
  judgeExpiry,
  lookAtCertificate,
} from '../../../../src/cli/doctor/certificates.js';
import {
  type DeploymentLook,
  hasNoCluster,
  judgeDeployment,
  type NodeLook,
} from '../../../../src/cli/doctor/deployment.js';
import { type Finding, notChecked } from '../../../../src/cli/doctor/finding.js';
import type { LeaderStatus, NodeStatus } from '../../../../src/client/index.js';
import { SextonError } from '../../../../src/shared/errors.js';
import { packageVersion } from '../../../../src/shared/package-path.js';
import { S3Endpoint } from '../../../support/s3-endpoint/endpoint.js';
import { ScriptedNode } from '../../../support/scripted-node.js';
import { pemPath } from '../../../support/tls/files.js';
import { run, type CliRun } from '../run.js';

const ended: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ended.splice(0)) await end();
});

const wrong = (findings: readonly Finding[]): string[] =>
  findings
    .filter(({ severity }) => severity !== 'ok')
    .map(({ severity, message }) => `${severity}: ${message}`);

/** One node that leads a cluster of its own. Returns its address. */
async function startLeader(alarms: readonly object[] = []): Promise<string> {
  const node = await ScriptedNode.start();
  ended.push(() => node.stop());
  const member = { memberId: 1, address: node.address, role: 'MEMBER_ROLE_VOTER' };
  node
    .on('GetNodeStatus', () => ({
      clusterId: 'logs',
      memberId: 1,
      role: 'NODE_ROLE_LEADER',
      term: 3,
      leaderId: 1,
      version: packageVersion(),
      backupTo: 's3://backups/',
      members: [member],
    }))
    .on('GetLeaderStatus', () => ({
      clusterId: 'logs',
      leader: member,
      term: 3,
      members: [{ member, alarmsReported: true }],
      alarms,
    }))
    .on('GetPolicy', () => ({ policy: { etag: 'a' } }))
    .on('ListStreams', () => ({}));
  return node.address;
}

async function examine(url: string, env: NodeJS.ProcessEnv, ...flags: string[]): Promise<CliRun> {
  return run(['doctor', `--endpoints=${await startLeader()}`, `--object-store=${url}`, ...flags], { env });
}

it('reports a node without TLS once, and in its own words', async () => {
  const endpoint = await startLeader();
  const { status, stdout } = await run(['doctor', `--endpoints=${endpoint}`, '--tls']);
  expect([status, stdout.match(/^ERROR.*/gm)]).toEqual([
    2,
    [`ERROR    ${endpoint} answers without TLS, but this command uses it`],
  ]);
});

it.each([
  ['GATEWAY_GONE', 'ERROR', 2, 'error'],
  ['GRACE_PERIOD_SHORT', 'ERROR', 2, 'error'],
  ['PURGE_BLOCKED', 'ERROR', 2, 'error'],
  ['TIME_UNKNOWN', 'ERROR', 2, 'error'],
  ['INSECURE', 'WARNING', 1, 'warning'],
  ['STREAMS_UNCHECKED', 'NOTICE', 0, 'notice'],
])('%s is shown as %s, and the exit status and the JSON agree', async (kind, label, status, worst) => {
  const args = ['doctor', `--endpoints=${await startLeader([{ kind: `ALARM_KIND_${kind}` }])}`];
  const text = await run(args);
  expect([text.status, text.stdout]).toEqual([status, expect.stringMatching(`${label} +${kind}`)]);
  expect(JSON.parse((await run([...args, '--output=json'])).stdout)).toMatchObject({ worst });
});

it('names the MTU if a member is unreachable although all nodes answer', async () => {
  const message = "member 2 is unreachable: see 'sexton status'";
  const address = await startLeader([{ kind: 'ALARM_KIND_MEMBER_UNREACHABLE', message }]);
  const doctor = async (...flags: string[]) => (await run(['doctor', ...flags])).stdout;
  expect(await doctor(`--endpoints=${address}`)).toContain('MTU');
  expect(await doctor(`--endpoints=${address},127.0.0.1:1`)).not.toContain('MTU');
});

describe('a bucket', () => {
  async function endpoint(): Promise<S3Endpoint> {
    const started = await S3Endpoint.start();
    ended.push(() => started.stop());
    started.createBucket('logs');
    return started;
  }
  const lifecycle = (rules: string): string =>
    `<?xml version="1.0"?><LifecycleConfiguration>${rules}</LifecycleConfiguration>`;
  const rule = (id: string, filter: string): string =>
    `<Rule><ID>${id}</ID><Status>Enabled</Status><Filter>${filter}</Filter><Expiration><Days>30</Days></Expiration></Rule>`;

  it('of a healthy deployment has nothing wrong, and keeps nothing of the check', async () => {
    const s3 = await endpoint();
    s3.onRequest = ({ query }) =>
      query.has('lifecycle')
        ? { kind: 'error', status: 404, code: 'NoSuchLifecycleConfiguration' }
        : undefined;
    const { status, stdout, stderr } = await examine(s3.storeUrl('logs'), s3.environment);
    expect([status, stderr]).toEqual([0, '']);
    expect(stdout.match(/^\S+/gm)).toEqual(Array.from({ length: 11 }, () => 'OK'));
    expect(s3.buckets.get('logs')?.objects.size).toBe(0);
  });

  it('that refuses writes, belongs to another cluster or removes the marker is an error', async () => {
    const s3 = await endpoint();
    s3.buckets.get('logs')?.put('.sexton/owner.json', Buffer.from('{"cluster_id":"other"}'));
    s3.onRequest = ({ query, operation }) => {
      if (operation === 'PutObject') return { kind: 'error', status: 403, code: 'AccessDenied' };
      if (!query.has('lifecycle')) return undefined;
      const rules = [
        rule('all', '<Prefix></Prefix>'),
        rule('web', '<Prefix>web/</Prefix>'),
        rule('tagged', '<Tag><Key>a</Key><Value>b</Value></Tag>'),
      ];
      return { kind: 'answer', status: 200, body: lifecycle(rules.join('')) };
    };
    const { status, stdout } = await examine(s3.storeUrl('logs'), s3.environment, '-o', 'json');
    expect(status).toBe(2);
    const { worst, findings } = JSON.parse(stdout) as {
      worst: string;
      findings: (Finding & { next: string })[];
    };
    expect(worst).toBe('error');
    for (const { next } of findings) expect(next).toBeTypeOf('string');
    expect(wrong(findings)).toEqual([
      expect.stringContaining('belongs to the cluster other, and this one is logs'),
      "error: the lifecycle rule 'all' removes objects below '', also the ownership marker",
      expect.stringMatching(/^warning: .* accepts no writes: writing a scratch object.*AccessDenied/),
    ]);
  });

  it.each([
    ['Amazon', rule('all', ''), 2, /^ERROR +the lifecycle rule 'all'/],
    [
      'Google',
      '<Rule><Action><Delete/></Action><Condition><Age>9</Age></Condition></Rule>',
      0,
      /^NOTICE +the lifecycle rules are not known/,
    ],
  ])(
    'reports a rule in the form of %s, and does not pass beside an error',
    async (_, rules, expected, text) => {
      const s3 = await endpoint();
      s3.onRequest = ({ query }) =>
        query.has('lifecycle') ? { kind: 'answer', status: 200, body: lifecycle(rules) } : undefined;
      const { status, stdout } = await examine(s3.storeUrl('logs'), s3.environment);
      expect([status, stdout]).toEqual([expected, expect.stringMatching(text)]);
      expect(stdout.includes('passes the probe')).toBe(expected === 0);
    },
  );

  it('that does not exist is not named in the next command', async () => {
    const s3 = await endpoint();
    const { stdout } = await examine(s3.storeUrl('mistyped'), s3.environment);
    expect(stdout).toContain('Next: sexton doctor --object-store URL ');
  });

  it("that Google denies gets Google's cause and permission", async () => {
    const s3 = await endpoint();
    const body =
      '<Error><Code>AccessDenied</Code><Details>a@b does not have storage.objects.list access</Details></Error>';
    s3.onRequest = () => ({ kind: 'answer', status: 403, body });
    const { stdout } = await examine(s3.storeUrl('logs'), s3.environment);
    expect(stdout).toMatch(/a@b does not have.*\n +allow storage.objects.list.*\n +Next: .* 's3:\/\/logs/);
    expect(stdout).not.toMatch(/s3:[A-Z]|sexton permissions/);
  });

  it('that fails to answer about replication gets a warning', async () => {
    const s3 = await endpoint();
    s3.onRequest = ({ query }) =>
      query.has('replication') ? { kind: 'error', status: 500, code: 'InternalError' } : undefined;
    const { status, stdout } = await examine(s3.storeUrl('logs'), s3.environment);
    expect([status, stdout]).toEqual([1, expect.stringMatching(/^WARNING .* keeps copies/m)]);
  });

  it('that has a problem ends the finding with a command for this bucket', async () => {
    const s3 = await endpoint();
    s3.onRequest = ({ query }) =>
      query.has('lifecycle') ? { kind: 'error', status: 403, code: 'AccessDenied' } : undefined;
    const { stdout } = await examine(s3.storeUrl('logs'), s3.environment);
    expect(stdout).toMatch(
      /^WARNING .*\n +check that no rule .*\n +Next: aws s3api \S+ --bucket 'logs' --endpoint-url 'http:\S+'\nOK /,
    );
  });
});

describe('a deployment', () => {
  const members = [1, 2].map((memberId) => ({ memberId, address: `n${memberId}:1`, role: 'VOTER' }));
  const node = (memberId: number, status: Partial<NodeStatus> = {}): NodeLook => ({
    endpoint: `n${memberId}:1`,
    isNamed: true,
    speaksTls: false,
    status: {
      ...{ clusterId: 'logs', memberId, term: 3, leaderId: 1, version: '1.0.0', alarms: [] },
      ...({ members, role: 'FOLLOWER' } as unknown as NodeStatus),
      ...status,
    },
  });
  const leader = { leader: members[0], term: 3, members: [], alarms: [] } as unknown as LeaderStatus;
  const gone = new SextonError('UNREACHABLE', 'refused');
  const judge = (look: Partial<DeploymentLook>): string[] =>
    wrong(
      judgeDeployment({ nodes: [node(1), node(2)], leader, clock: undefined, version: '1.0.0', ...look }),
    );

  it('claims no version for a node that does not answer', () => {
    const look = {
      nodes: [node(1), { ...node(2), status: gone }],
      leader,
      clock: undefined,
      version: '1.0.0',
    };
    expect(judgeDeployment(look)).toContainEqual({
      severity: 'ok',
      message: 'version 1.0.0 on the nodes that answer',
    });
  });

  it('advises a transfer first if a node cannot follow a leader that is being moved', () => {
    const moved = [{ ...members[0], address: 'new:1' }, members[1]] as unknown as NodeStatus['members'];
    const firstProblem = (reachable: boolean): Finding | undefined => {
      const progress = [1, 2, 3].map((memberId) => ({
        member: { memberId, role: 'VOTER' },
        reachable: memberId !== 2 || reachable,
      }));
      return judgeDeployment({
        nodes: [node(1), node(2, { members: moved })],
        leader: { ...leader, clusterId: 'logs', members: progress } as unknown as LeaderStatus,
        clock: undefined,
        version: '1.0.0',
      }).find(({ severity }) => severity !== 'ok');
    };
    expect(firstProblem(false)).toMatchObject({
      message: 'n2:1 looks for the leader, member 1, at new:1, not at n1:1',
      next: 'sexton leader transfer',
    });
    // Both names may lead to the same machine.
    expect(firstProblem(true)).toMatchObject({ severity: 'warning', next: 'sexton member list' });
  });

  it('does not blame the MTU while the nodes have different addresses for a member', () => {
    const moved = [members[0], { ...members[1], address: 'new:1' }] as unknown as NodeStatus['members'];
    const alarms = [{ kind: 'MEMBER_UNREACHABLE', message: 'member 2 does not answer' }];
    const findings = (second: NodeLook): string =>
      JSON.stringify(
        judgeDeployment({
          nodes: [node(1), second],
          leader: { ...leader, alarms } as unknown as LeaderStatus,
          clock: undefined,
          version: '1.0.0',
        }),
      );
    expect(findings(node(2))).toContain('MTU');
    expect(findings(node(2, { members: moved }))).not.toContain('MTU');
  });

  it.each<[string, Partial<DeploymentLook>, string[]]>([
    ['healthy', {}, []],
    ['down', { nodes: [{ ...node(1), status: gone }], leader: gone }, ['error: n1:1 does not answer']],
    [
      'an unknown address',
      { nodes: [node(1), { ...node(2), endpoint: 'x:1', status: gone }] },
      ['warning: x:1 does not answer'],
    ],
    [
      'a hidden member',
      { nodes: [node(1), { ...node(2), isNamed: false, status: gone }] },
      ['warning: the members use n2:1, which does not answer here'],
    ],
    ['TLS', { nodes: [node(1), { ...node(2), status: gone, speaksTls: true }] }, ['error: n2:1 speaks TLS']],
    [
      'access control',
      { nodes: [node(1), { ...node(2), status: new SextonError('UNAUTHENTICATED', 'no token') }] },
      ['error: n2:1 answers, but refuses this caller: [UNAUTHENTICATED] no token'],
    ],
    ['without a leader', { leader: new SextonError('NO_LEADER', 'none') }, ['error: no leader answers']],
    [
      'two leaders',
      { nodes: [node(1), node(2, { leaderId: 2 })] },
      ['warning: n2:1 follows member 2, but member 1 leads'],
    ],
    [
      'two clusters',
      { nodes: [node(1), node(2, { clusterId: 'b' })] },
      ['error: n1:1 and n2:1 have different clusters: logs, and b'],
    ],
    [
      'different members',
      { nodes: [node(1), node(2, { members: [] })] },
      ['warning: n1:1 and n2:1 have different members: 1=n1:1, 2=n2:1, and'],
    ],
    [
      'swapped addresses',
      { nodes: [node(1), node(2, { memberId: 3 })] },
      ['error: n2:1 is the address of member 2, but member 3 answers there'],
    ],
    [
      'different versions',
      { nodes: [node(1), node(2, { version: '0.9.0' })] },
      ['warning: the nodes run different versions: n1:1 1.0.0, n2:1 0.9.0'],
    ],
    [
      'another version here',
      { version: '2.0.0' },
      ['notice: the nodes run version 1.0.0, and this command is 2.0.0'],
    ],
    [
      'a wrong clock here',
      { clock: { offsetMs: -9_000, errorMs: 5 } },
      ['warning: the clock of the cluster differs from the one of this machine: -9.00s'],
    ],
    [
      'alarms, the most serious one first',
      {
        leader: {
          ...leader,
          alarms: [
            { kind: 'INSECURE', memberId: 1, message: 'open', raiseTimeMs: 1 },
            { kind: 'PURGE_BLOCKED', memberId: 0, message: 'stuck', raiseTimeMs: 1 },
            { kind: 'STREAMS_UNCHECKED', memberId: 0, message: 'large', raiseTimeMs: 1 },
            { kind: 'UNKNOWN', memberId: 0, message: 'new', raiseTimeMs: 1 },
            { kind: 'GATEWAY_GONE', memberId: 0, message: 'silent', raiseTimeMs: 1 },
          ],
        },
      },
      [
        'error: GATEWAY_GONE: silent',
        'error: UNKNOWN: new',
        'error: PURGE_BLOCKED: stuck',
        'notice: STREAMS_UNCHECKED: large',
        'warning: INSECURE: open',
      ],
    ],
  ])('%s', (_name, look, expected) => {
    expect(judge(look)).toEqual(expected.map((text): unknown => expect.stringContaining(text)));
  });
});

it.each([
  ['UNREACHABLE', false, true],
  ['UNREACHABLE', true, false],
  ['DEADLINE_EXCEEDED', false, false],
  ['UNAUTHENTICATED', false, false],
] as const)('sees no cluster only where nothing listens: %s, TLS %s', (reason, speaksTls, expected) => {
  const absent = {
    endpoint: 'n:1',
    isNamed: true,
    speaksTls: false,
    status: new SextonError('UNREACHABLE', ''),
  };
  expect(
    hasNoCluster({ nodes: [absent, { ...absent, speaksTls, status: new SextonError(reason, '') }] }),
  ).toBe(expected);
});

it.each([
  ['UNIMPLEMENTED', 'notice'],
  ['PERMISSION_DENIED', 'notice'],
  ['DEADLINE_EXCEEDED', 'warning'],
] as const)('reports a check that ends in %s as a %s', (reason, severity) => {
  expect(notChecked(new SextonError(reason, ''), '', '', 'sexton doctor').severity).toBe(severity);
});

describe('a certificate', () => {
  const pem = (name: Parameters<typeof pemPath>[0]): Buffer => readFileSync(pemPath(name));
  async function judge(name: 'member' | 'expired' | 'forged'): Promise<string[]> {
    const server = createServer({ cert: pem(name), key: pem(`${name}-key`), ALPNProtocols: ['h2'] });
    ended.push(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const look = await lookAtCertificate(endpoint, pem('authority'));
    return wrong(judgeCertificate('node', look, Date.now()));
  }

  it('is checked for its authority, its names and its end', async () => {
    expect(await judge('member')).toEqual([]);
    expect(await judge('forged')).toEqual([
      expect.stringMatching(/^error: the certificate of node is not trusted/),
    ]);
    expect(await judge('expired')).toEqual([
      expect.stringMatching(/^error: the certificate of node expired on /),
      expect.stringMatching(/^error: the certificate of node is for another name/),
    ]);
    expect(wrong(judgeExpiry('node', 5 * 86_400_000, 0, 'openssl x509'))).toEqual([
      'warning: the certificate of node expires on 1970-01-06, in 5 days',
    ]);
  });

  it('is shown with its date, and so is the one authority of all nodes', () => {
    const shown = (expires: string, authorityExpires = '2036-01-01', distrust?: string) =>
      ({
        kind: 'shown',
        expiresMs: Date.parse(expires),
        authorityExpiresMs: Date.parse(authorityExpires),
        distrust,
        wrongName: undefined,
      }) as const;
    const judged = (looks: Record<string, ReturnType<typeof shown>>): string[] =>
      judgeCertificates(new Map(Object.entries(looks)), Date.parse('2026-01-01')).map(
        ({ severity, message }) => `${severity}: ${message}`,
      );
    expect(judged({ a: shown('2027-01-01'), b: shown('2027-02-01'), c: shown('2026-01-06') })).toEqual([
      'ok: the certificate of a is valid until 2027-01-01',
      'ok: the certificate of b is valid until 2027-02-01',
      'warning: the certificate of c expires on 2026-01-06, in 5 days',
      'ok: the certificate authority is valid until 2036-01-01',
    ]);
    expect(
      judged({ a: shown('2027-01-01', '2026-01-06'), b: shown('2027-01-01', '2036-01-01', 'FORGED') }),
    ).toEqual([
      'warning: the certificate of a certificate authority of a expires on 2026-01-06, in 5 days',
      'error: the certificate of b is not trusted: FORGED',
    ]);
  });

  it('is not called missing where no connection is possible', async () => {
    // Nothing can listen on port 0.
    const look = await lookAtCertificate('127.0.0.1:0', undefined);
    expect(wrong(judgeCertificate('node', look, 0))).toEqual([
      expect.stringMatching(/^warning: the certificate of node was not checked/),
    ]);
  });

  it('is missing where a node speaks plain text', async () => {
    const node = await ScriptedNode.start();
    ended.push(() => node.stop());
    const look = await lookAtCertificate(node.address, undefined);
    expect(wrong(judgeCertificate('node', look, 0))).toEqual([
      expect.stringMatching(/^error: node shows no certificate/),
    ]);
  });
});
