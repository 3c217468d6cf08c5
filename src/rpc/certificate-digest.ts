/** Finds signatures that TLS refuses. Node does not report the digest of RSA-PSS, so this file reads it from the DER form (RFC 5280, 4.1). */
import type { X509Certificate } from 'node:crypto';

/** By the encoded object identifier of the signature algorithm. */
const WEAK_DIGESTS: ReadonlyMap<string, string> = new Map([
  ['2a864886f70d010104', 'MD5'], // md5WithRSAEncryption
  ['2a864886f70d010105', 'SHA-1'], // sha1WithRSAEncryption
  ['2b0e03021d', 'SHA-1'], // sha1WithRSA
  ['2a8648ce3d0401', 'SHA-1'], // ecdsa-with-SHA1
  ['2a8648ce380403', 'SHA-1'], // dsa-with-sha1
]);
const RSA_PSS = '2a864886f70d01010a';
/** The first parameter of RSA-PSS. It is omitted for its default, SHA-1. */
const PSS_DIGEST_TAG = 0xa0;
const LONG_LENGTH = 0x80;

/** Undefined: the digest is not known to be weak. */
export function weakDigestOf({ raw }: X509Certificate): string | undefined {
  const signedPart = firstElement(firstElement(raw).content);
  const { content, rest: parameters } = firstElement(firstElement(signedPart.rest).content);
  const algorithm = content.toString('hex');
  if (algorithm !== RSA_PSS) return WEAK_DIGESTS.get(algorithm);
  return firstElement(parameters).content[0] === PSS_DIGEST_TAG ? undefined : 'SHA-1';
}

function firstElement(bytes: Buffer): { readonly content: Buffer; readonly rest: Buffer } {
  const first = bytes[1] ?? 0;
  const start = 2 + Math.max(0, first - LONG_LENGTH);
  const length =
    first < LONG_LENGTH ? first : bytes.subarray(2, start).reduce((sum, byte) => sum * 256 + byte, 0);
  return { content: bytes.subarray(start, start + length), rest: bytes.subarray(start + length) };
}
