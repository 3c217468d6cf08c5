/** Keys from a `jwksUrl`: withdrawn ones stop working, and an outage of the issuer is survived and reported. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { afterAll, afterEach, beforeEach, expect, it } from 'vitest';
import { Authenticator } from '../../../../src/service/access/authenticator.js';
import type { SextonError } from '../../../../src/shared/errors.js';
import { type LogFields, silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';

async function keyPair(kid: string) {
  const { publicKey, privateKey } = await generateKeyPair('ES256');
  const token = (jti: string) =>
    new SignJWT({ iss: 'issuer', aud: 'sexton', sub: 'pod', jti, exp: 2e9 })
      .setProtectedHeader({ alg: 'ES256', kid })
      .sign(privateKey);
  return { token, set: JSON.stringify({ keys: [{ ...(await exportJWK(publicKey)), kid }] }) };
}
const [first, second] = [await keyPair('first'), await keyPair('second')];

let answer: readonly [status: number, body: string];
let requests: number;
const issuer = createServer((_request, response) => {
  requests++;
  response.writeHead(answer[0], { connection: 'close' }).end(answer[1]);
});
await once(issuer.listen(0, '127.0.0.1'), 'listening');
const directory = mkdtempSync(join(tmpdir(), 'sexton-issuer-'));
const accessFile = join(directory, 'access.json');
afterAll(() => {
  issuer.close();
  rmSync(directory, { recursive: true });
});

function writeAccess(name: string): void {
  const jwksUrl = `http://127.0.0.1:${(issuer.address() as AddressInfo).port}/keys`;
  const principals = [{ name, role: 'reader', subjects: [{ issuer: 'issuer', subject: 'pod' }] }];
  writeFileSync(
    accessFile,
    JSON.stringify({ principals, issuers: [{ issuer: 'issuer', audience: 'sexton', jwksUrl }] }),
  );
}

let clock: VirtualClock;
let events: unknown[];
let authenticator: Authenticator;
beforeEach(async () => {
  [answer, requests, events, clock] = [[200, first.set], 0, [], new VirtualClock()];
  writeAccess('pod');
  const log = ({ event }: LogFields) => events.push(event);
  authenticator = new Authenticator({
    accessFile,
    clock,
    logger: { ...silentLogger, info: log, error: log },
  });
  expect(await caller(await first.token('warm'))).toBe('pod');
});
afterEach(() => authenticator.close());

async function caller(token: string): Promise<string | undefined> {
  try {
    return (await authenticator.authenticate({ certificateNames: [], authorization: `Bearer ${token}` }))
      .name;
  } catch (error) {
    return (error as SextonError).reason;
  }
}

it('forgets a remembered token within five minutes after its key was withdrawn, and has open calls checked', async () => {
  const token = await first.token('a');
  expect(await caller(token)).toBe('pod');
  answer = [200, second.set];
  const replaced = new Promise<void>((resolve) => authenticator.onReplaced(resolve));
  clock.advanceSync(5 * 60_000);
  await replaced;
  expect(await caller(token)).toBe('UNAUTHENTICATED');
});

it('asks for an unknown key, but not for each token', async () => {
  answer = [200, second.set];
  const token = await second.token('a');
  expect([await caller(token), await caller(token), requests]).toEqual([
    'UNAUTHENTICATED',
    'UNAUTHENTICATED',
    1,
  ]);
  clock.advanceSync(10_000);
  expect([await caller(token), requests]).toEqual(['pod', 2]);
});

it.each([
  [503, '', 'the answer has the HTTP status 503'],
  [200, '<html>', 'the answer is not a JSON Web Key Set'],
  [200, ' '.repeat(2 ** 20 + 1), 'the answer has more than 1048576 bytes'],
])('keeps the last keys while the issuer fails (%#), and reports that once', async (status, body, cause) => {
  answer = [status, body];
  await authenticator.refresh();
  await authenticator.refresh();
  expect(await caller(await first.token('new'))).toBe('pod');
  expect(await caller(await second.token('unknown'))).toBe('UNREACHABLE');
  expect(authenticator.issuerProblems).toEqual([expect.stringContaining(`for up to 24 hours: ${cause}`)]);
  answer = [200, first.set];
  await authenticator.refresh();
  expect([authenticator.issuerProblems, events]).toEqual([[], ['issuer.failed', 'issuer.ready']]);
});

it('keeps them also when the access file is replaced, but only for a day', async () => {
  const token = await first.token('a');
  answer = [503, ''];
  writeAccess('renamed');
  await authenticator.refresh();
  expect(await caller(token)).toBe('renamed');
  clock.advanceSync(24 * 3_600_000 + 1);
  await authenticator.refresh();
  expect(await caller(token)).toBe('UNREACHABLE');
  expect(authenticator.issuerProblems).toEqual([expect.stringContaining('its tokens are refused')]);
});
