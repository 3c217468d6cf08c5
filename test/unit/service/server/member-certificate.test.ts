/** A node checks that a certificate can do a member's job before it uses it, and watches when it expires. */
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { afterAll, describe, expect, it } from 'vitest';
import { matchesName } from '../../../../src/rpc/certificate-names.js';
import { openSecurity, type SecuritySettings } from '../../../../src/service/server/security/security.js';
import { createMetrics } from '../../../../src/service/server/metrics.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { systemAuthorities } from '../../../../src/shared/system-authorities.js';
import { VirtualClock } from '../../../support/clocks.js';
import { issue, type Issued, type Wish } from '../../../support/tls/issue.js';

const DAY_MS = 86_400_000;
const NOW_MS = new VirtualClock().wallMs();
const directory = mkdtempSync(join(tmpdir(), 'sexton-certificate-'));
afterAll(() => rmSync(directory, { recursive: true }));
const tls = {
  certFile: join(directory, 'crt'),
  keyFile: join(directory, 'key'),
  caFile: join(directory, 'ca'),
};

const root = issue('root');
const member = (wish: Wish = {}) => issue('member', { by: root, hosts: ['one.example'], ...wish });

function write({ cert, key }: Pick<Issued, 'cert' | 'key'>, authorities = root.cert): void {
  writeFileSync(tls.certFile, cert);
  writeFileSync(tls.keyFile, key);
  writeFileSync(tls.caFile, authorities);
}

function open(changes: Partial<SecuritySettings> = {}, members = ['one.example:1', 'two.example:1']) {
  const clock = new VirtualClock();
  const events: unknown[] = [];
  const { certificate, alarms, certificateExpiries } = openSecurity(
    {
      tls,
      peerNames: [],
      clusterSecretFile: undefined,
      accessFile: undefined,
      insecure: false,
      certificateExpiryAlarmMs: 21 * DAY_MS,
      ...changes,
    },
    {
      listeners: [],
      address: 'one.example:1',
      memberAddresses: () => members,
      clock,
      logger: { ...silentLogger, error: ({ event }) => events.push(event) },
    },
  );
  // The test reads the files again when it wants to.
  let wallMs = NOW_MS;
  clock.wallMs = () => wallMs;
  return {
    events,
    certificateExpiries,
    pass: (ms: number) => (wallMs += ms),
    refresh: () => certificate!.refresh(),
    inUse: () => String(certificate!.context.cert),
    alarms: () => alarms().map(({ kind, message }) => `${kind}: ${message}`),
  };
}

const withChain = (own: Issued, ...others: Issued[]) => ({
  ...own,
  cert: [own, ...others].map(({ cert }) => cert).join(''),
});
const expiredIssuer = issue('old', { by: root, toMs: NOW_MS - DAY_MS });
const noIssuer = member();

describe.each([
  ['has expired', member({ toMs: NOW_MS - DAY_MS }), 'the certificate expired at 2025-12-31T00:00:00.000Z'],
  ['is from the future', member({ fromMs: NOW_MS + DAY_MS }), 'is not valid before 2026-01-02'],
  ['is for servers only', member({ usages: ['serverAuth'] }), 'lacks the extended key usage clientAuth'],
  ['is for clients only', member({ usages: ['clientAuth'] }), 'lacks the extended key usage serverAuth'],
  ['is that of another member', member({ hosts: ['two.example'] }), "but the node's address is one.example"],
  ['has only a wildcard', member({ hosts: ['*.one.example', '*.example'] }), 'other members accept only'],
  ['is of another authority with the same name', member({ by: issue('root') }), "ends at 'CN=root'"],
  ['lacks its intermediate', member({ by: issue('middle', { by: root }) }), "ends at 'CN=middle'"],
  [
    'is signed by one that is no authority',
    withChain(member({ by: noIssuer }), noIssuer),
    "ends at 'CN=member'",
  ],
  [
    'has an expired intermediate',
    withChain(member({ by: expiredIssuer }), expiredIssuer),
    "authority 'CN=old' expired",
  ],
])('a certificate that %s', (_what, bad, cause) => {
  it('does not replace a good one, and is an alarm until the files are good again', async () => {
    const good = member();
    write(good);
    const node = open();
    write(bad);
    await node.refresh();
    await node.refresh();
    expect(node.inUse()).toBe(good.cert);
    expect(node.alarms()).toEqual([expect.stringMatching(`^FILE_REFUSED: .*${cause}`)]);
    expect(node.events).toEqual(['certificate.refused']);
    write(good);
    await node.refresh();
    expect(node.alarms()).toEqual([]);
  });

  it('is logged at the start, and is an alarm until it is replaced', async () => {
    write(bad);
    const node = open();
    expect(node.events).toContain('certificate.invalid');
    expect(node.alarms()).toEqual([expect.stringMatching(`^CERTIFICATE_INVALID: .*${cause}`)]);
    write(member());
    await node.refresh();
    expect(node.alarms()).toEqual([]);
  });
});

describe('a replacement', () => {
  it('from the future is taken when its time has come', async () => {
    write(member());
    const node = open();
    const next = member({ fromMs: NOW_MS + DAY_MS });
    write(next);
    await node.refresh();
    node.pass(DAY_MS);
    await node.refresh();
    expect([node.inUse(), node.alarms()]).toEqual([next.cert, []]);
  });

  it('with another fault is better than an expired certificate', async () => {
    write(member({ toMs: NOW_MS - 1000 }));
    const node = open();
    const next = member({ usages: ['serverAuth'] });
    write(next);
    await node.refresh();
    expect(node.inUse()).toBe(next.cert);
  });

  it('may have its chain in the wrong order, and its key in DER', async () => {
    write(member());
    const node = open();
    const middle = issue('middle', { by: root });
    const next = member({ by: middle });
    writeFileSync(tls.certFile, middle.cert + next.cert);
    writeFileSync(tls.keyFile, next.privateKey.export({ type: 'sec1', format: 'der' }));
    await node.refresh();
    expect([node.inUse(), node.alarms()]).toEqual([next.cert + middle.cert, []]);
  });
});

describe('a certificate needs', () => {
  it('no client use if a secret proves the members', () => {
    const clusterSecretFile = join(directory, 'secret');
    writeFileSync(clusterSecretFile, 's'.repeat(32));
    write(member({ usages: ['serverAuth'] }));
    expect(open({ clusterSecretFile }).alarms()).toEqual([]);
  });

  it('neither client use, name nor known authority on the only member', () => {
    write(member({ by: issue('public'), hosts: ['balancer.example'], usages: ['serverAuth'] }));
    expect(open({}, ['one.example:1']).alarms()).toEqual([]);
  });

  it('no authority if it is itself among the trusted ones', () => {
    const own = issue('member', { hosts: ['one.example'] });
    write(own, own.cert);
    expect(open().alarms()).toEqual([]);
  });
});

it('raises an alarm before a certificate or its authority expires, and exports both times', async () => {
  const ending = issue('ending', { toMs: NOW_MS + 22 * DAY_MS });
  const others = [-1, 5].map((days) => issue(`clients ${days}`, { toMs: NOW_MS + days * DAY_MS }).cert);
  write(member({ by: ending, toMs: NOW_MS + 30 * DAY_MS }), others.join('') + ending.cert);
  const { alarms, pass, certificateExpiries } = open();
  expect(alarms()).toEqual([]);
  const scrape = await createMetrics({ version: '1', processMetrics: false, certificateExpiries }).render();
  for (const [kind, days] of Object.entries({ certificate: 30, authority: 22, other_authority: 5 }))
    expect(scrape).toContain(
      `_expiry_timestamp_seconds{kind="${kind}"} ${(NOW_MS + days * DAY_MS) / 1000}\n`,
    );
  pass(2 * DAY_MS);
  expect(alarms()).toEqual([
    expect.stringMatching(/^CERTIFICATE_EXPIRING: the certificate authority 'CN=ending' .* 20 days$/),
  ]);
  pass(8 * DAY_MS);
  expect(alarms()).toEqual([
    expect.stringMatching(/^CERTIFICATE_EXPIRING: the certificate expires .* 20 days; .* 12 days$/),
  ]);
});

it('knows an IPv6 address in both spellings', () => {
  expect(matchesName('fd00::1', 'fd00:0:0:0:0:0:0:1')).toBe(true);
  expect(matchesName('fd00::2', 'fd00:0:0:0:0:0:0:1')).toBe(false);
});

it("trusts Node's authorities, the extra ones and the system's, each once", () => {
  const [extra, system] = [issue('extra'), issue('system')];
  writeFileSync(tls.certFile, extra.cert);
  writeFileSync(tls.caFile, system.cert + extra.cert);
  const all = systemAuthorities({ NODE_EXTRA_CA_CERTS: tls.certFile, SSL_CERT_FILE: tls.caFile });
  const added = all.slice(rootCertificates.length).map((pem) => new X509Certificate(pem).subject);
  expect(added.filter((name) => /^CN=(extra|system)$/.test(name))).toEqual(['CN=extra', 'CN=system']);
  const missing = join(directory, 'missing');
  expect(
    systemAuthorities({ NODE_EXTRA_CA_CERTS: missing, SSL_CERT_FILE: missing }).length,
  ).toBeGreaterThanOrEqual(rootCertificates.length);
});
