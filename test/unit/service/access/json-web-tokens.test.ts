/** Key sets as real issuers publish them. */
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { expect, it, onTestFinished } from 'vitest';
import { JsonWebTokens } from '../../../../src/service/access/json-web-tokens.js';
import { errorText } from '../../../../src/shared/error-text.js';
import { silentLogger } from '../../../../src/shared/logger.js';
import { VirtualClock } from '../../../support/clocks.js';

async function keyPair(alg: string) {
  const { publicKey, privateKey } = await generateKeyPair(alg);
  return {
    jwk: { ...(await exportJWK(publicKey)), kid: 'one' },
    token: (claims: object = {}) =>
      new SignJWT({ iss: 'issuer', aud: 'sexton', sub: 'pod', exp: 2e9, ...claims })
        .setProtectedHeader({ alg, kid: 'one' })
        .sign(privateKey),
  };
}

/** The subject, or why the token is refused. */
async function outcome(keys: readonly object[], token: Promise<string>): Promise<string> {
  const tokens = new JsonWebTokens({
    clock: new VirtualClock(),
    logger: silentLogger,
    keysReplaced: () => undefined,
  });
  onTestFinished(() => tokens.close());
  const issuer = { issuer: 'issuer', audience: 'sexton', jwksFile: 'keys.json', jwksUrl: undefined };
  tokens.trust([issuer], new Map([[issuer, Buffer.from(JSON.stringify({ keys }))]]));
  return Promise.resolve(tokens.verify(await token)).then(({ subject }) => subject, errorText);
}

const [signer, other] = [await keyPair('ES256'), await keyPair('ES256')];

it('accepts a token of a key that is listed twice, or shares its id with another', async () => {
  expect(await outcome([signer.jwk, signer.jwk], signer.token())).toBe('pod');
  expect(await outcome([other.jwk, signer.jwk], signer.token())).toBe('pod');
});

it('checks the signature and the claims if several keys fit', async () => {
  expect(await outcome([other.jwk, other.jwk], signer.token())).toContain('signature verification failed');
  expect(await outcome([other.jwk, signer.jwk], signer.token({ exp: 1 }))).toContain('has expired');
  expect(await outcome([other.jwk, signer.jwk], signer.token({ aud: 'x' }))).toContain("wrong claim 'aud'");
});

it('tries 16 keys at most', async () => {
  const after = (others: number) => [...Array.from({ length: others }, () => other.jwk), signer.jwk];
  expect(await outcome(after(15), signer.token())).toBe('pod');
  expect(await outcome(after(16), signer.token())).toContain('multiple matching keys');
});

it.each(['Ed25519', 'EdDSA'])('accepts the algorithm %s', async (alg) => {
  const { jwk, token } = await keyPair(alg);
  expect(await outcome([jwk], token())).toBe('pod');
});
