/** The names in a client's certificate, for which an authority has vouched. */
import { isIPv6, SocketAddress } from 'node:net';
import type { PeerCertificate } from 'node:tls';

/**
 * DNS names, addresses and URIs (SPIFFE ids) of the subject's alternative names; without any, the common name. Lower case.
 * A name in quotes has characters that could forge a second name in this text (CVE-2021-44532), and is left out.
 */
export function certificateNames(certificate: PeerCertificate | undefined): readonly string[] {
  if (certificate === undefined) return [];
  const alternatives = (certificate.subjectaltname ?? '')
    .split(', ')
    .map((text) => /^(?:DNS|IP Address|URI):([^"]+)$/.exec(text)?.[1]?.toLowerCase())
    .filter((name) => name !== undefined);
  if (alternatives.length > 0) return alternatives;
  const commonName: unknown = certificate.subject?.CN;
  return typeof commonName === 'string' && commonName !== '' ? [commonName.toLowerCase()] : [];
}

/** `pattern`: a name, or `*.` and a name, which stands for one more label. Both in lower case. */
export function matchesName(pattern: string, name: string): boolean {
  // A certificate spells an IPv6 address in full, and a member's address seldom does.
  if (pattern.includes(':') && isIPv6(pattern) && isIPv6(name)) return shortest(pattern) === shortest(name);
  if (!pattern.startsWith('*.')) return pattern === name;
  const dot = name.indexOf('.');
  return dot > 0 && name.slice(dot) === pattern.slice(1);
}

function shortest(address: string): string {
  return new SocketAddress({ address, family: 'ipv6' }).address;
}
