/** Looks at the certificate that a node shows, without trusting it. */
import { isIP } from 'node:net';
import { checkServerIdentity, connect, type DetailedPeerCertificate } from 'node:tls';
import { errorText } from '../../shared/error-text.js';
import { systemAuthorities } from '../../shared/system-authorities.js';
import { type NextCommand, quoted } from '../error-advice.js';
import { DAY_MS } from '../../shared/time-units.js';
import { hostOf } from '../../shared/host-port.js';
import { FOR_SOCKETS, nameLookups } from '../../shared/name-lookups.js';
import { type Finding, error, ok, warning } from './finding.js';

export const CONNECT_MS_MAX = 3_000;
const LOOKUP_MS_MAX = 10_000;
/** Authorities and operators need time to renew a certificate. */
const EXPIRES_SOON_MS = 21 * DAY_MS;

export type CertificateLook =
  | {
      readonly kind: 'shown';
      readonly expiresMs: number;
      /** The earliest end among the authorities in its chain. Undefined: none is known. */
      readonly authorityExpiresMs?: number | undefined;
      /** Why no client that trusts the given authorities accepts it; undefined: accepted. */
      readonly distrust: string | undefined;
      /** Why it does not belong to the host; undefined: it does. */
      readonly wrongName: string | undefined;
    }
  | { readonly kind: 'none' | 'unreachable'; readonly problem: string; readonly isPlaintext?: boolean };

/** `ca` contains the CA certificates (PEM) to trust. If it is undefined, the system's CA certificates are used. */
export async function lookAtCertificate(endpoint: string, ca: Buffer | undefined): Promise<CertificateLook> {
  const colon = endpoint.lastIndexOf(':');
  const host = hostOf(endpoint);
  await nameLookups.prepare([host], LOOKUP_MS_MAX, FOR_SOCKETS);
  return new Promise((resolve) => {
    const socket = connect({
      host,
      port: Number(endpoint.slice(colon + 1)),
      ...(isIP(host) === 0 ? { servername: host } : {}),
      ca: ca ?? [...systemAuthorities()],
      ALPNProtocols: ['h2'],
      // The look must not fail for what it is to find. Nothing is sent over this connection.
      rejectUnauthorized: false,
      checkServerIdentity: () => undefined,
    });
    const end = (look: CertificateLook): void => {
      socket.destroy();
      resolve(look);
    };
    let kind: 'none' | 'unreachable' = 'unreachable';
    socket.once('connect', () => {
      kind = 'none';
    });
    // A node without TLS answers a handshake at once. Silence says nothing about a certificate.
    socket.setTimeout(CONNECT_MS_MAX, () =>
      end({ kind: 'unreachable', problem: nameLookups.delayOf(host) ?? 'no answer in time' }),
    );
    socket.on('error', (cause: NodeJS.ErrnoException) =>
      end(
        cause.code === 'ERR_SSL_WRONG_VERSION_NUMBER'
          ? { kind, problem: 'it answers without TLS', isPlaintext: true }
          : { kind, problem: errorText(cause) },
      ),
    );
    socket.on('secureConnect', () => {
      const certificate = socket.getPeerCertificate(true);
      end({
        kind: 'shown',
        expiresMs: Date.parse(certificate.valid_to),
        authorityExpiresMs: authorityExpiryOf(certificate),
        distrust: socket.authorized ? undefined : String(socket.authorizationError),
        wrongName: checkServerIdentity(host, certificate)?.message,
      });
    });
  });
}

function authorityExpiryOf(own: DetailedPeerCertificate): number | undefined {
  // A root is its own issuer, and a chain that is not complete ends without one.
  const chain = new Set([own]);
  for (const each of chain) if (Object.hasOwn(each, 'issuerCertificate')) chain.add(each.issuerCertificate);
  const ends = [...chain].slice(1).map((each) => Date.parse(each.valid_to));
  return ends.length === 0 ? undefined : Math.min(...ends);
}

function dateOf(timeMs: number): string {
  return new Date(timeMs).toISOString().slice(0, 10);
}

/** Returns the problems of a certificate, or else the good news with its date. */
export function orValidUntil(
  problems: readonly Finding[],
  owner: string,
  expiresMs: number,
): readonly Finding[] {
  return problems.length > 0
    ? problems
    : [ok(`the certificate of ${owner} is valid until ${dateOf(expiresMs)}`)];
}

/** The findings about all nodes. Their authority is usually the same, and gets one line. */
export function judgeCertificates(looks: ReadonlyMap<string, CertificateLook>, nowMs: number): Finding[] {
  const findings: Finding[] = [];
  const authorityEndsMs = new Set<number>();
  for (const [endpoint, look] of looks) {
    const problems = judgeCertificate(endpoint, look, nowMs);
    if (look.kind !== 'shown') {
      findings.push(...problems);
      continue;
    }
    findings.push(...orValidUntil(problems, endpoint, look.expiresMs));
    const { authorityExpiresMs: endMs, distrust } = look;
    if (endMs !== undefined && distrust === undefined && endMs - nowMs > EXPIRES_SOON_MS)
      authorityEndsMs.add(endMs);
  }
  for (const endMs of authorityEndsMs)
    findings.push(ok(`the certificate authority is valid until ${dateOf(endMs)}`));
  return findings;
}

/** `owner`: whose certificate it is, for messages. `show`: the command that shows it. */
export function judgeExpiry(owner: string, expiresMs: number, nowMs: number, show: NextCommand): Finding[] {
  const leftMs = expiresMs - nowMs;
  const date = dateOf(expiresMs);
  const advice = 'replace its files; a running node reads them again';
  if (leftMs <= 0) return [error(`the certificate of ${owner} expired on ${date}`, advice, show)];
  if (leftMs > EXPIRES_SOON_MS) return [];
  return [
    warning(
      `the certificate of ${owner} expires on ${date}, in ${Math.ceil(leftMs / DAY_MS)} days`,
      advice,
      show,
    ),
  ];
}

export function judgeCertificate(endpoint: string, look: CertificateLook, nowMs: number): Finding[] {
  const handshake: NextCommand = `openssl s_client -connect ${quoted(endpoint)} </dev/null`;
  const show: NextCommand = `${handshake} | openssl x509 -noout -issuer -dates -ext subjectAltName`;
  if (look.kind === 'unreachable')
    return [
      warning(
        `the certificate of ${endpoint} was not checked: ${look.problem}`,
        'check it when the node can be reached',
        show,
      ),
    ];
  if (look.kind !== 'shown')
    return [
      error(
        `${endpoint} shows no certificate: ${look.problem}`,
        'if the node runs without TLS, give it --tls-cert-file or omit the TLS flags here; a proxy in front of a stopped node looks the same',
        handshake,
      ),
    ];
  const expiry = judgeExpiry(endpoint, look.expiresMs, nowMs, show);
  if (look.authorityExpiresMs !== undefined)
    expiry.push(
      ...judgeExpiry(`a certificate authority of ${endpoint}`, look.authorityExpiresMs, nowMs, handshake),
    );
  if (look.wrongName !== undefined)
    expiry.push(
      error(
        `the certificate of ${endpoint} is for another name: ${look.wrongName}`,
        'connect with an address that is in the certificate, or give the node a certificate for this address',
        show,
      ),
    );
  if (look.distrust !== undefined && !expiry.some(({ severity }) => severity === 'error'))
    expiry.push(
      error(
        `the certificate of ${endpoint} is not trusted: ${look.distrust}`,
        look.distrust === 'CERT_NOT_YET_VALID'
          ? 'compare its dates with the clock of this machine'
          : 'pass the CA certificate that signed it with --tls-ca-file',
        show,
      ),
    );
  return expiry;
}
