/** The security settings of a node: what is refused, and what may be replaced while it runs. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import {
  openSecurity,
  type Security,
  type SecuritySettings,
} from '../../../../src/service/server/security/security.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';
import { clientTls, pemPath } from '../../../support/tls/files.js';

const directory = mkdtempSync(join(tmpdir(), 'sexton-security-'));
const secretFile = join(directory, 'secret');
afterAll(() => rmSync(directory, { recursive: true }));

function open(logged: (message: string) => void = () => undefined, clock = new VirtualClock()): Security {
  return openSecurity(
    { tls: undefined, peerNames: [], clusterSecretFile: secretFile, accessFile: undefined, insecure: false },
    {
      listeners: ['127.0.0.1:7401'],
      memberAddresses: () => [],
      clock,
      logger: { ...silentLogger, info: (_facts, message) => logged(message) },
    },
  );
}

describe('the file with the cluster secret', () => {
  it.each([
    ['', /--cluster-secret-file: .*secret is empty/],
    ['short', /has a secret of 5 characters in line 1; it needs at least 32/],
    [`${'a'.repeat(32)}\nshort\n`, /has a secret of 5 characters in line 2/],
  ])('is refused with the content %j', (content, message) => {
    writeFileSync(secretFile, content);
    expect(() => open()).toThrow(message);
  });

  it('may have two secrets, and is read again when it was replaced', async () => {
    writeFileSync(secretFile, `${'a'.repeat(32)}\n`);
    const clock = new VirtualClock();
    const replaced = new Promise<string>((resolve) => {
      const security = open((message) => {
        security.close();
        resolve(message);
      }, clock);
    });
    writeFileSync(secretFile, `${'a'.repeat(32)}\n${'b'.repeat(64)}\n`);
    clock.advanceSync(10_000);
    expect(await replaced).toBe('the cluster secret was replaced, and the new one is in use');
  });
});

describe('the access file', () => {
  const accessFile = join(directory, 'replaced.json');
  const jwksFile = join(directory, 'keys.json');
  const openWith = (contents: string | Buffer) => {
    writeFileSync(accessFile, contents);
    // The certificate is made by the real time.
    const clock = new VirtualClock();
    clock.wallOffsetMs = Date.now() - clock.wallMs();
    return openSecurity(
      { tls: clientTls('member'), peerNames: [], clusterSecretFile: undefined, accessFile, insecure: false },
      { listeners: [], memberAddresses: () => [], clock, logger: silentLogger },
    );
  };

  it('may be in UTF-16, and a wrong field is named with its line', () => {
    const text = '\ufeff{"principals": [\r\n{"name": "a",\r\n"role": "root"}]}';
    expect(() => openWith(Buffer.from(text, 'utf16le'))).toThrow(/role: must be one of .* \(line 3\)/);
  });

  it('is an alarm while its replacement is refused, and is taken when the file that it names appears', async () => {
    const { authenticator, alarms } = openWith('{}');
    writeFileSync(accessFile, JSON.stringify({ issuers: [{ issuer: 'i', audience: 'a', jwksFile }] }));
    await authenticator?.refresh();
    expect(alarms()).toEqual([
      { kind: 'FILE_REFUSED', message: expect.stringContaining('keys.json cannot be read') as string },
    ]);
    writeFileSync(jwksFile, '\ufeff{"keys": []}');
    await authenticator?.refresh();
    expect(alarms()).toEqual([]);
    for (const [text, cause] of [
      ['[]', /not a JSON Web Key Set/],
      ['{"keys": [\n{"kty": "ec"}]}', /no usable key.*line 2/],
    ] as const) {
      writeFileSync(jwksFile, text);
      await authenticator?.refresh();
      expect(alarms().map(({ message }) => message)).toEqual([expect.stringMatching(cause)]);
    }
  });
});

it('compares the authorities and the secrets of members too, in any order', () => {
  const caFile = join(directory, 'authorities.pem');
  const digestWith = (authorities: ('authority' | 'foreign-authority')[], secrets: string[]) => {
    writeFileSync(caFile, authorities.map((name) => readFileSync(pemPath(name), 'utf8')).join(''));
    writeFileSync(secretFile, secrets.map((letter) => letter.repeat(32)).join('\n'));
    const tls = { ...clientTls('member'), caFile };
    const security = openSecurity(
      { tls, peerNames: [], clusterSecretFile: secretFile, accessFile: undefined, insecure: false },
      { listeners: [], memberAddresses: () => [], clock: new VirtualClock(), logger: silentLogger },
    );
    security.close();
    return security.accessDigest();
  };
  const digest = digestWith(['authority', 'foreign-authority'], ['a', 'b']);
  expect(digestWith(['foreign-authority', 'authority'], ['b', 'a'])).toBe(digest);
  expect(digestWith(['authority'], ['a', 'b'])).not.toBe(digest);
  expect(digestWith(['authority', 'foreign-authority'], ['a'])).not.toBe(digest);
});

describe('a node that listens on a network', () => {
  const accessFile = join(directory, 'access.json');
  writeFileSync(
    accessFile,
    JSON.stringify({ principals: [{ name: 'alice', role: 'admin', certificates: ['alice.example'] }] }),
  );

  function insecurity(changes: Partial<SecuritySettings>): string | undefined {
    const security = openSecurity(
      {
        tls: clientTls('member'),
        peerNames: [],
        clusterSecretFile: undefined,
        accessFile,
        insecure: false,
        ...changes,
      },
      {
        listeners: ['0.0.0.0:7401'],
        memberAddresses: () => [],
        clock: new VirtualClock(),
        logger: silentLogger,
      },
    );
    security.close();
    return security.alarms().find(({ kind }) => kind === 'INSECURE')?.message;
  }

  it('has no alarm with TLS and an access file', () => {
    expect(insecurity({})).toBeUndefined();
  });

  it('needs --insecure with TLS alone, and then has an alarm', () => {
    expect(() => insecurity({ accessFile: undefined })).toThrow(/--insecure is required.*--access-file/);
    expect(insecurity({ accessFile: undefined, insecure: true })).toBe(
      'whoever reaches 0.0.0.0:7401 can delete every stream',
    );
  });
});
