/**
 * TLS checks a client's certificate only in the handshake, and a connection can last for months. This reports each open connection whose
 * certificate has expired since then, or has lost its authority. The listener then ends the connection, and TLS judges the next one.
 * A client whose certificate was renewed therefore only connects again.
 */
import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { type DetailedPeerCertificate, type PeerCertificate, TLSSocket } from 'node:tls';
import { chainOf } from '../../../rpc/certificate-checks.js';
import type { CertificateFiles } from '../../../rpc/certificate-files.js';
import type { Clock, Timer } from '../../../shared/clock.js';

const REVIEW_EVERY_MS = 1_000;
/** A chain takes about a millisecond to check, and each ended connection causes a handshake. A large fleet is reviewed in steps. */
const CONNECTIONS_PER_STEP = 20;
const STEP_MS = 100;

interface Watched {
  /** What the client has sent, with its own certificate first, in DER. */
  readonly chain: readonly Buffer[];
  readonly expiresAtMs: number;
  /** The value of `withdrawals` at the last check of the chain. */
  checkedAt: number;
  /** `cause` is a sentence. */
  readonly onInvalid: (cause: string) => void;
}

export class ClientCertificates {
  readonly #files: CertificateFiles | undefined;
  readonly #clock: Clock;
  readonly #watched = new Map<Socket, Watched>();
  /** How often a replaced file has lacked an authority of the one before. */
  #withdrawals = 0;
  #timer: Timer | undefined;

  /** `files` undefined: the listener has no TLS. */
  constructor(files: CertificateFiles | undefined, clock: Clock) {
    this.#files = files;
    this.#clock = clock;
    let before: readonly X509Certificate[] = [];
    files?.onContext(() => {
      const kept = new Set(files.authorities.map(({ fingerprint256 }) => fingerprint256));
      const isWithdrawal = before.some(({ fingerprint256 }) => !kept.has(fingerprint256));
      before = files.authorities;
      if (!isWithdrawal) return;
      this.#withdrawals++;
      this.#review();
    });
  }

  /** Calls `onInvalid` at most once, and never for a connection without an accepted certificate. */
  watch(socket: Socket, onInvalid: Watched['onInvalid']): void {
    if (!(socket instanceof TLSSocket) || !socket.authorized) return;
    const nowMs = this.#clock.wallMs();
    // A client may also send an authority that has expired long ago, and that TLS did not need.
    const expiries = certificatesOf(socket)
      .map(({ valid_to: validTo }) => Date.parse(validTo))
      .filter((expiryMs, at) => at === 0 || expiryMs > nowMs);
    this.#watched.set(socket, {
      chain: sentCertificatesOf(socket),
      expiresAtMs: Math.min(...expiries),
      // The handshake may have begun before the last withdrawal.
      checkedAt: 0,
      onInvalid,
    });
    this.#timer ??= this.#clock.setTimer(REVIEW_EVERY_MS, () => this.#review());
  }

  /** The connection has ended. */
  forget(socket: Socket): void {
    this.#watched.delete(socket);
  }

  stop(): void {
    this.#watched.clear();
    this.#timer?.cancel();
  }

  #review(): void {
    this.#timer?.cancel();
    const nowMs = this.#clock.wallMs();
    const due = [...this.#watched].filter(
      ([, { expiresAtMs, checkedAt }]) => nowMs > expiresAtMs || checkedAt < this.#withdrawals,
    );
    for (const [socket, watched] of due.slice(0, CONNECTIONS_PER_STEP)) {
      watched.checkedAt = this.#withdrawals;
      const hasExpired = nowMs > watched.expiresAtMs;
      if (!hasExpired && this.#isTrusted(watched)) continue;
      this.#watched.delete(socket);
      watched.onInvalid(
        `the client certificate of this connection ${hasExpired ? 'has expired' : 'is no longer trusted'}`,
      );
    }
    const waitMs = due.length > CONNECTIONS_PER_STEP ? STEP_MS : REVIEW_EVERY_MS;
    this.#timer = this.#watched.size === 0 ? undefined : this.#clock.setTimer(waitMs, () => this.#review());
  }

  #isTrusted({ chain }: Watched): boolean {
    const [own, ...shown] = chain.map((raw) => new X509Certificate(raw));
    return own !== undefined && chainOf(own, shown, this.#files?.authorities ?? []).isTrusted;
  }
}

/** Why TLS did not accept the certificate that the client sent. Undefined: it sent none, or a good one. */
export function certificateRefusalOf(socket: Socket): string | undefined {
  if (!(socket instanceof TLSSocket) || socket.authorized) return undefined;
  // Node gives an empty object without a certificate, and null for a closed socket.
  if ((socket.getPeerCertificate() as Partial<PeerCertificate> | null)?.raw === undefined) return undefined;
  // Node's types say Error, but it is OpenSSL's code.
  const code = String(socket.authorizationError);
  return `${REFUSALS[code] ?? 'TLS does not accept it'} (${code})`;
}

const UNKNOWN_AUTHORITY = "no authority in the node's --tls-client-ca-file has signed it";
const REFUSALS: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: 'it or its authority has expired',
  CERT_NOT_YET_VALID: 'it or its authority is not valid yet',
  INVALID_PURPOSE: 'it is not meant for clients',
  CERT_SIGNATURE_FAILURE: UNKNOWN_AUTHORITY,
  DEPTH_ZERO_SELF_SIGNED_CERT: UNKNOWN_AUTHORITY,
  SELF_SIGNED_CERT_IN_CHAIN: UNKNOWN_AUTHORITY,
  UNABLE_TO_GET_ISSUER_CERT: UNKNOWN_AUTHORITY,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: UNKNOWN_AUTHORITY,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNKNOWN_AUTHORITY,
};

/** Unlike {@link certificatesOf}, this has no authority that only the server knows. Call it last: Node removes the issuers from the socket. */
function sentCertificatesOf(socket: TLSSocket): readonly Buffer[] {
  const chain: Buffer[] = [];
  for (let next = socket.getPeerX509Certificate(); next !== undefined; next = next.issuerCertificate)
    chain.push(next.raw);
  return chain;
}

/** The client's own certificate first, and then its issuers. Node adds those that it finds among the server's authorities. */
function certificatesOf(socket: TLSSocket): readonly DetailedPeerCertificate[] {
  const chain: DetailedPeerCertificate[] = [];
  // A root is its own issuer.
  let next = socket.getPeerCertificate(true) as DetailedPeerCertificate | null | undefined;
  for (; next?.raw !== undefined && !chain.includes(next); next = next.issuerCertificate) chain.push(next);
  return chain;
}
