/**
 * The TLS certificate of this process, its key, and the authorities that it trusts, from files that may be replaced at any time.
 * New connections use the new files. It serves gRPC and HTTP servers, clients, and connections between members.
 *
 * A replacement is refused if it has a kind of problem that the certificate in use does not have.
 */
import { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import {
  type ChannelCredentials,
  experimental,
  type ServerCredentials,
  type VerifyOptions,
} from '@grpc/grpc-js';
import type { Clock } from '../shared/clock.js';
import { errorText } from '../shared/error-text.js';
import { invalidArgument } from '../shared/errors.js';
import type { Logger } from '../shared/logger.js';
import { parseCertificates, parsePrivateKey } from '../shared/pem-file.js';
import { systemAuthorities } from '../shared/system-authorities.js';
import { aboutFile, type UserFile } from '../shared/user-file.js';
import { WatchedFiles } from '../shared/watched-files.js';
import {
  type CertificateChain,
  type CertificateDuty,
  type CertificateProblem,
  chainOf,
  problemsOf,
  weakSignatureOf,
} from './certificate-checks.js';
import { ListenerCredentials } from './listener-credentials.js';
import { MemberCredentials } from './member-credentials.js';

/** Files in PEM or DER format. They may be replaced at any time. */
export interface CertificatePaths {
  /** With `keyFile`, or neither. Undefined: this side shows no certificate, as most clients. */
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
  /** Authorities (PEM) of the other side. Undefined: a server asks for no certificates, a client trusts those of the system. */
  readonly caFile?: string | undefined;
}

/** What `https.createServer` and its `setSecureContext` take. */
export interface SecureContext {
  readonly cert?: Buffer;
  readonly key?: Buffer;
  readonly ca?: Buffer;
}

/** The names of the flags or options, for errors. */
export interface CertificateFields {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

export interface CertificateDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Default: only the dates matter. */
  readonly duty?: () => CertificateDuty;
}

interface ReadFile extends UserFile {
  readonly bytes: Buffer;
}

type ReadFiles = { readonly [kind in keyof CertificateFields]?: ReadFile };
type CaListener = experimental.CaCertificateUpdateListener;
type IdentityListener = experimental.IdentityCertificateUpdateListener;

export class CertificateFiles implements experimental.CertificateProvider {
  readonly #files: WatchedFiles;
  readonly #deps: CertificateDeps;
  readonly #caListeners = new Set<CaListener>();
  readonly #identityListeners = new Set<IdentityListener>();
  readonly #contextListeners = new Set<(context: SecureContext) => void>();
  #context: SecureContext = {};
  #chain: CertificateChain | undefined;
  #authorities: readonly X509Certificate[] = [];
  #system: readonly string[] | undefined;
  #parsedSystem: readonly X509Certificate[] | undefined;

  /** Throws INVALID_ARGUMENT, which names the field, if a file cannot be read or used. */
  constructor(
    { certFile, keyFile, caFile }: CertificatePaths,
    fields: CertificateFields,
    deps: CertificateDeps,
  ) {
    this.#deps = deps;
    if (certFile !== undefined && keyFile === undefined)
      throw invalidArgument(fields.key, `is required with ${fields.cert}`);
    if (certFile === undefined && keyFile !== undefined)
      throw invalidArgument(fields.cert, `is required with ${fields.key}`);
    const paths = { cert: certFile, key: keyFile, ca: caFile };
    const files = (['cert', 'key', 'ca'] as const).flatMap((kind) => {
      const path = paths[kind];
      return path === undefined ? [] : [{ kind, field: fields[kind], path }];
    });
    this.#files = new WatchedFiles({
      name: 'the TLS certificate',
      subject: 'certificate',
      paths: files,
      clock: deps.clock,
      logger: deps.logger,
      accept: (contents) =>
        this.#accept(
          Object.fromEntries(files.map((file, at) => [file.kind, { ...file, bytes: contents[at] }])),
        ),
    });
  }

  get context(): SecureContext {
    return this.#context;
  }

  /** Undefined: this side has no certificate. */
  get chain(): CertificateChain | undefined {
    return this.#chain;
  }

  /** Those in `caFile`. */
  get authorities(): readonly X509Certificate[] {
    return this.#authorities;
  }

  /** Why the files on disk are not the ones in use. Undefined: they are. */
  get refusal(): string | undefined {
    return this.#files.refusal;
  }

  /** Why the other side would refuse the certificate in use now. */
  problems(): readonly CertificateProblem[] {
    return this.#problemsOf(this.#chain);
  }

  /** Calls `listener` now and after each replacement. */
  onContext(listener: (context: SecureContext) => void): void {
    this.#contextListeners.add(listener);
    listener(this.#context);
  }

  serverCredentials(): ServerCredentials {
    return new ListenerCredentials(this);
  }

  /** For connections to servers whose certificates the authorities have signed. */
  channelCredentials(verify: VerifyOptions = {}): ChannelCredentials {
    const identity = this.#context.cert === undefined ? null : this;
    return experimental.createCertificateProviderChannelCredentials(this, identity, verify);
  }

  /** The same for a connection from one member to another. */
  memberCredentials(servername: string, verify: VerifyOptions): ChannelCredentials {
    return new MemberCredentials(() => ({
      ...this.#context,
      ca: this.#caUpdate().caCertificate,
      servername,
      ...verify,
    }));
  }

  refresh(): Promise<void> {
    return this.#files.refresh();
  }

  close(): void {
    this.#files.close();
  }

  addCaCertificateListener(listener: CaListener): void {
    this.#caListeners.add(listener);
    // Later, because the library is not ready for it while it adds a listener.
    process.nextTick(() => listener(this.#caUpdate()));
  }

  removeCaCertificateListener(listener: CaListener): void {
    this.#caListeners.delete(listener);
  }

  addIdentityCertificateListener(listener: IdentityListener): void {
    this.#identityListeners.add(listener);
    process.nextTick(() => listener(this.#identityUpdate()));
  }

  removeIdentityCertificateListener(listener: IdentityListener): void {
    this.#identityListeners.delete(listener);
  }

  #accept({ cert, key, ca }: ReadFiles): void {
    const trusted = ca === undefined ? undefined : aboutFile(ca, () => parseCertificates(ca.bytes));
    let context: SecureContext = trusted === undefined ? {} : { ca: Buffer.from(trusted.pem) };
    if (cert !== undefined && key !== undefined) {
      const { own, others, pems } = readIdentity(cert, key);
      const chain = chainOf(own, others, trusted?.certificates ?? this.#systemAuthoritiesForChain());
      this.#refuseIfWorse(chain, cert);
      this.#chain = chain;
      context = { ...context, ...pems };
    }
    this.#authorities = trusted?.certificates ?? [];
    this.#context = context;
    for (const listener of this.#identityListeners) listener(this.#identityUpdate());
    for (const listener of this.#caListeners) listener(this.#caUpdate());
    for (const listener of this.#contextListeners) listener(context);
  }

  #refuseIfWorse(chain: CertificateChain, { field, path }: UserFile): void {
    if (this.#chain === undefined) return;
    const before = new Set(this.problems().map(({ kind }) => kind));
    const problems = this.#problemsOf(chain);
    // Nobody accepts an expired certificate, so any other is better.
    if (before.has('dates') && !problems.some(({ kind }) => kind === 'dates')) return;
    const worse = problems.filter(({ kind }) => !before.has(kind));
    if (worse.length > 0)
      throw invalidArgument(field, `${path}: ${worse.map(({ text }) => text).join('; ')}`);
  }

  #problemsOf(chain: CertificateChain | undefined): readonly CertificateProblem[] {
    const { clock, duty } = this.#deps;
    return chain === undefined ? [] : problemsOf(chain, duty?.() ?? {}, clock.wallMs());
  }

  /** Parsing them takes a moment. A client's certificate is judged by the server's authorities, so a client does without. */
  #systemAuthoritiesForChain(): readonly X509Certificate[] {
    if (this.#deps.duty === undefined) return [];
    return (this.#parsedSystem ??= this.#systemAuthorities().map((pem) => new X509Certificate(pem)));
  }

  #systemAuthorities(): readonly string[] {
    return (this.#system ??= systemAuthorities());
  }

  #caUpdate(): experimental.CaCertificateUpdate {
    return { caCertificate: this.#context.ca ?? Buffer.from(this.#systemAuthorities().join('\n')) };
  }

  #identityUpdate(): experimental.IdentityCertificateUpdate | null {
    const { cert, key } = this.#context;
    return cert === undefined || key === undefined ? null : { certificate: cert, privateKey: key };
  }
}

/** The key shows which certificate of the file is this side's own. TLS needs that one first. */
function readIdentity(cert: ReadFile, key: ReadFile) {
  const { certificates } = aboutFile(cert, () => parseCertificates(cert.bytes));
  const privateKey = aboutFile(key, () => parsePrivateKey(key.bytes));
  const own = certificates.find((each) => each.checkPrivateKey(privateKey));
  if (own === undefined)
    throw invalidArgument(key.field, `does not belong to the certificate in ${cert.field}`);
  const others = certificates.filter((each) => each !== own);
  const pems = {
    cert: Buffer.from([own, ...others].map(String).join('')),
    key: Buffer.from(privateKey.export({ type: 'pkcs8', format: 'pem' })),
  };
  try {
    // OpenSSL refuses short keys and weak signatures only here.
    createSecureContext(pems);
  } catch (error) {
    const [cause = errorText(error)] = certificates.flatMap((each) => weakSignatureOf(each, own) ?? []);
    throw invalidArgument(cert.field, `${cert.path} cannot be used for TLS: ${cause}`);
  }
  return { own, others, pems };
}
