/**
 * Finds out beforehand whether the other side of a connection will accept a certificate. Open connections outlive a replacement, so a
 * wrong certificate would otherwise show only at the next restart.
 */
import type { X509Certificate } from 'node:crypto';
import { checkServerIdentity } from 'node:tls';
import { weakDigestOf } from './certificate-digest.js';
import { certificateNames, matchesName } from './certificate-names.js';

const USAGE_IDS = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2' } as const;
const CHAIN_LENGTH_MAX = 10;

/** What a certificate is needed for. Its dates and digests are always checked. */
export interface CertificateDuty {
  /** It is a server's: others connect to this host, and trust the same authorities as this side. */
  readonly host?: string;
  /** It is also a client's, and must have one of these names. `*.` stands for one label. */
  readonly clientNames?: readonly string[];
}

export interface CertificateProblem {
  readonly kind: 'dates' | 'digest' | 'serverAuth' | 'clientAuth' | 'host' | 'clientName' | 'chain';
  /** The same text as long as the problem lasts. */
  readonly text: string;
}

export interface CertificateChain {
  readonly own: X509Certificate;
  /** The issuer of `own` first, then its issuer, as far as they are known. */
  readonly issuers: readonly X509Certificate[];
  /** Whether it ends with a root among the authorities. Node's TLS accepts no other end. */
  readonly isTrusted: boolean;
}

/** `shown`: the other certificates that are sent with `own`. Of two issuers with the same key, the one that lasts longer is chosen. */
export function chainOf(
  own: X509Certificate,
  shown: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
): CertificateChain {
  const issuers: X509Certificate[] = [];
  let last = own;
  while (!isRoot(last) && issuers.length < CHAIN_LENGTH_MAX) {
    const issuer = issuerAmong(authorities, last) ?? issuerAmong(shown, last);
    if (issuer === undefined) break;
    issuers.push(issuer);
    last = issuer;
  }
  return { own, issuers, isTrusted: isRoot(last) && authorities.some(({ raw }) => raw.equals(last.raw)) };
}

export function problemsOf(
  { own, issuers, isTrusted }: CertificateChain,
  { host, clientNames }: CertificateDuty,
  nowMs: number,
): readonly CertificateProblem[] {
  const problems: CertificateProblem[] = [];
  const add = (kind: CertificateProblem['kind'], text: string): number => problems.push({ kind, text });
  const requireUsage = (usage: keyof typeof USAGE_IDS, role: string): void => {
    // Node's `keyUsage` has the extended usages. A certificate without that extension may be used for anything.
    const lacking = [own, ...issuers].find(
      ({ keyUsage }) => (keyUsage as readonly string[] | undefined)?.includes(USAGE_IDS[usage]) === false,
    );
    if (lacking !== undefined)
      add(usage, `${describe(lacking, own)} lacks the extended key usage ${usage}, which ${role} needs`);
  };
  for (const each of [own, ...issuers]) {
    if (nowMs > expiryMsOf(each)) add('dates', `${describe(each, own)} expired at ${isoTime(each.validTo)}`);
    if (nowMs < Date.parse(each.validFrom))
      add('dates', `${describe(each, own)} is not valid before ${isoTime(each.validFrom)}`);
    const weakness = weakSignatureOf(each, own);
    if (weakness !== undefined) add('digest', weakness);
  }
  const fields = own.toLegacyObject();
  const names = certificateNames(fields);
  const has = `the certificate names ${names.join(', ') || 'nothing'}`;
  if (host !== undefined) {
    requireUsage('serverAuth', 'a server');
    if (checkServerIdentity(host, fields) !== undefined)
      add('host', `${has}, but the node's address is ${host}`);
    if (!isTrusted) {
      const issuer = oneLine((issuers.at(-1) ?? own).issuer);
      add('chain', `the chain of the certificate ends at '${issuer}', which is not a trusted root authority`);
    }
  }
  if (clientNames !== undefined) {
    requireUsage('clientAuth', 'a member that calls other members');
    if (!names.some((name) => clientNames.some((pattern) => matchesName(pattern, name))))
      add('clientName', `${has}, but other members accept only ${[...new Set(clientNames)].join(', ')}`);
  }
  return problems;
}

/** Why TLS refuses the signature of `certificate`. Nobody checks the signature of a root. */
export function weakSignatureOf(certificate: X509Certificate, own: X509Certificate): string | undefined {
  const digest = weakDigestOf(certificate);
  if (digest === undefined || isRoot(certificate)) return undefined;
  return `${describe(certificate, own)} is signed with ${digest}, which TLS refuses: issue it again with SHA-256`;
}

export function expiryMsOf({ validTo }: X509Certificate): number {
  return Date.parse(validTo);
}

/** For messages. `own`: the first of the chain. */
export function describe(certificate: X509Certificate, own: X509Certificate): string {
  return certificate === own
    ? 'the certificate'
    : `the certificate authority '${oneLine(certificate.subject)}'`;
}

function issuerAmong(
  candidates: readonly X509Certificate[],
  of: X509Certificate,
): X509Certificate | undefined {
  // Old roots do not say that they are authorities.
  return candidates
    .filter((each) => of.checkIssued(each) && (each.ca || isRoot(each)) && of.verify(each.publicKey))
    .sort((a, b) => expiryMsOf(b) - expiryMsOf(a))[0];
}

function isRoot(certificate: X509Certificate): boolean {
  return certificate.subject === certificate.issuer && certificate.verify(certificate.publicKey);
}

/** Node has no text for an empty name. */
function oneLine(name: string | undefined): string {
  return (name ?? '').replaceAll('\n', ', ');
}

function isoTime(time: string): string {
  return new Date(time).toISOString();
}
