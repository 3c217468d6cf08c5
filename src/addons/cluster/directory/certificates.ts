/** Issues the certificates of a cluster. They have the form of those of `deploy/certificates.sh`. */
import 'reflect-metadata';
import type { KeyObject, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import * as x509 from '@peculiar/x509';
import { DAY_MS } from '../../../shared/time-units.js';

const AUTHORITY_DAYS = 3_650;
const CERTIFICATE_DAYS = 825;
const NEW_KEY = { name: 'ECDSA', namedCurve: 'P-256' };
/** For the command line and the probes on the host itself. */
const LOCAL_NAMES = ['localhost', '127.0.0.1', '::1'];
const CURVES: Readonly<Record<string, string>> = {
  prime256v1: 'P-256',
  secp384r1: 'P-384',
  secp521r1: 'P-521',
};

/** In PEM. */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

export interface Signer {
  readonly certificate: X509Certificate;
  readonly key: KeyObject;
}

export async function newAuthority(clusterName: string, nowMs: number): Promise<KeyPair> {
  const keys = await crypto.subtle.generateKey(NEW_KEY, true, ['sign', 'verify']);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: [{ CN: [`Sexton ${clusterName}`.slice(0, 64)] }],
    ...validity(nowMs, AUTHORITY_DAYS),
    keys,
    signingAlgorithm: { name: 'ECDSA', hash: 'SHA-256' },
    extensions: [
      new x509.BasicConstraintsExtension(true, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return pairOf(certificate, keys.privateKey);
}

export async function newHostPair(host: string, signer: Signer, nowMs: number): Promise<KeyPair> {
  const keys = await crypto.subtle.generateKey(NEW_KEY, true, ['sign', 'verify']);
  const authority = new x509.X509Certificate(new Uint8Array(signer.certificate.raw));
  const keyId = authority.getExtension(x509.SubjectKeyIdentifierExtension)?.keyId;
  const algorithm = algorithmOf(signer.key);
  const names = [...new Set([host, ...LOCAL_NAMES])];
  const certificate = await x509.X509CertificateGenerator.create({
    subject: [{ CN: [host.slice(0, 64)] }],
    issuer: authority.subjectName,
    ...validity(nowMs, CERTIFICATE_DAYS),
    publicKey: keys.publicKey,
    signingKey: signer.key.toCryptoKey(algorithm, false, ['sign']),
    signingAlgorithm: algorithm,
    extensions: [
      new x509.SubjectAlternativeNameExtension(
        names.map((value) => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value })),
      ),
      new x509.ExtendedKeyUsageExtension([
        x509.ExtendedKeyUsage.serverAuth,
        x509.ExtendedKeyUsage.clientAuth,
      ]),
      // Python's TLS refuses a certificate without it.
      ...(keyId === undefined ? [] : [new x509.AuthorityKeyIdentifierExtension(keyId)]),
    ],
  });
  return pairOf(certificate, keys.privateKey);
}

/** It begins a day early, because the clock of a host may be behind. */
function validity(nowMs: number, days: number): { readonly notBefore: Date; readonly notAfter: Date } {
  return { notBefore: new Date(nowMs - DAY_MS), notAfter: new Date(nowMs + (days - 1) * DAY_MS) };
}

/** An authority that was made by hand may have another kind of key. */
function algorithmOf({ asymmetricKeyType, asymmetricKeyDetails }: KeyObject) {
  if (asymmetricKeyType === 'rsa') return { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' };
  if (asymmetricKeyType === 'ed25519') return { name: 'Ed25519' };
  return { name: 'ECDSA', hash: 'SHA-256', namedCurve: CURVES[asymmetricKeyDetails?.namedCurve ?? ''] ?? '' };
}

async function pairOf(certificate: x509.X509Certificate, key: CryptoKey): Promise<KeyPair> {
  const der = await crypto.subtle.exportKey('pkcs8', key);
  return {
    certificate: `${certificate.toString('pem')}\n`,
    key: `${x509.PemConverter.encode(der, 'PRIVATE KEY')}\n`,
  };
}
