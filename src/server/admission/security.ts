/**
 * Who may reach this node, and how: TLS, the proof of members, and access control, from the settings of `serve`. Refuses
 * combinations that only look safe.
 */
import { Authenticator } from '../../access/authenticator.js';
import { CertificateFiles, type CertificatePaths } from '../../rpc/certificate-files.js';
import type { Clock } from '../../shared/clock.js';
import { errorText } from '../../shared/error-text.js';
import { SextonError } from '../../shared/errors.js';
import type { Logger } from '../../shared/logger.js';
import { WatchedFiles } from '../../shared/watched-files.js';
import { MemberGate } from '../../transport/member-gate.js';

export interface SecuritySettings {
  /** Undefined: plain text. */
  readonly tls: CertificatePaths | undefined;
  /** More names that client certificates of members may have, besides the members' hosts. */
  readonly peerNames: readonly string[];
  readonly clusterSecretFile: string | undefined;
  readonly accessFile: string | undefined;
  /** Listen on other addresses than loopback although something is missing. */
  readonly insecure: boolean;
}

export interface SecurityDeps {
  /** The addresses to listen on. */
  readonly listeners: readonly string[];
  /** `host:port` of all members that this node knows now. */
  readonly memberAddresses: () => readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface Security {
  readonly certificate: CertificateFiles | undefined;
  readonly gate: MemberGate;
  /** Undefined: everybody may do everything. */
  readonly authenticator: Authenticator | undefined;
  /** What anybody on the network can do, for the alarm. Undefined: nothing. */
  readonly insecurity: string | undefined;
  close(): void;
}

const SECRET_BYTES_MIN = 32;
const FIELDS = { cert: '--tls-cert-file', key: '--tls-key-file', ca: '--tls-client-ca-file' };

/** Throws SextonError INVALID_ARGUMENT, which names the flag. */
export function openSecurity(settings: SecuritySettings, deps: SecurityDeps): Security {
  const { tls, peerNames, clusterSecretFile, accessFile } = settings;
  const { clock, logger, memberAddresses } = deps;
  const hasPeerProof = clusterSecretFile !== undefined || tls?.caFile !== undefined;
  if (accessFile !== undefined && !hasPeerProof) {
    throw invalid(
      '--access-file',
      'needs --cluster-secret-file or --tls-client-ca-file: without them, anybody can claim to be a member',
    );
  }
  const insecurity = insecurityOf(settings, hasPeerProof, deps.listeners);
  if (insecurity !== undefined && !settings.insecure) {
    throw invalid(
      '--insecure',
      `is required to start like this: ${insecurity}. Set --tls-cert-file, --tls-key-file, --tls-client-ca-file and ` +
        '--access-file, or listen on 127.0.0.1 only',
    );
  }
  if (insecurity !== undefined) logger.warn({}, `--insecure: ${insecurity}`);
  const secrets =
    clusterSecretFile === undefined
      ? undefined
      : named(() => new ClusterSecrets(clusterSecretFile, deps), '--cluster-secret-file');
  const certificate = tls === undefined ? undefined : named(() => new CertificateFiles(tls, FIELDS, deps));
  const gate = new MemberGate({
    clock,
    certificate,
    secrets: secrets === undefined ? undefined : () => secrets.current,
    memberNames:
      tls?.caFile === undefined
        ? undefined
        : () => [...peerNames.map((name) => name.toLowerCase()), ...memberAddresses().map(hostOf)],
  });
  const authenticator =
    accessFile === undefined
      ? undefined
      : named(() => new Authenticator({ accessFile, clock, logger }), '--access-file');
  return {
    certificate,
    gate,
    authenticator,
    insecurity,
    close: () => {
      secrets?.close();
      certificate?.close();
      authenticator?.close();
    },
  };
}

function insecurityOf(
  { tls, accessFile }: SecuritySettings,
  hasPeerProof: boolean,
  listeners: readonly string[],
): string | undefined {
  const open = listeners.filter((address) => !isLoopback(hostOf(address)));
  if (open.length === 0) return undefined;
  const found = [
    ...(tls === undefined ? ['can read and change all traffic'] : []),
    // TLS alone refuses nobody: a client certificate is optional, because a caller may have a token instead.
    ...(accessFile === undefined ? ['can delete every stream'] : []),
    ...(hasPeerProof ? [] : ['can take part as a member']),
  ];
  if (found.length === 0) return undefined;
  return `whoever reaches ${open.join(' or ')} ${found.join(', and ')}`;
}

function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127\.\d+\.\d+\.\d+$/.test(host);
}

/** Without the port and the brackets of IPv6. '' = all addresses. */
function hostOf(address: string): string {
  return address
    .slice(0, address.lastIndexOf(':'))
    .replace(/^\[|\]$/g, '')
    .toLowerCase();
}

/** The secrets in the file, one a line: more than one while they are being replaced. */
class ClusterSecrets {
  current: readonly Buffer[] = [];
  readonly #file: WatchedFiles;

  constructor(path: string, { clock, logger }: Pick<SecurityDeps, 'clock' | 'logger'>) {
    this.#file = new WatchedFiles({
      name: 'the cluster secret',
      subject: 'secret',
      paths: [path],
      clock,
      logger,
      accept: ([content]) => {
        this.current = readSecrets(String(content));
      },
    });
  }

  close(): void {
    this.#file.close();
  }
}

function readSecrets(text: string): readonly Buffer[] {
  const lines = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  const shortest = Math.min(...lines.map((line) => line.length));
  if (lines.length > 0 && shortest >= SECRET_BYTES_MIN) return lines.map((line) => Buffer.from(line));
  throw invalid(
    '--cluster-secret-file',
    lines.length === 0
      ? 'is empty; create a secret with: openssl rand -hex 32'
      : `has a secret of ${shortest} characters; it needs at least ${SECRET_BYTES_MIN}. Create one with: openssl rand -hex 32`,
  );
}

/** Gives errors of the file system the name of the flag. */
function named<T>(open: () => T, flag = '--tls-cert-file, --tls-key-file or --tls-client-ca-file'): T {
  try {
    return open();
  } catch (error) {
    if (error instanceof SextonError) throw error;
    throw invalid(flag, errorText(error));
  }
}

function invalid(field: string, description: string): SextonError {
  return new SextonError('INVALID_ARGUMENT', `${field} ${description}`, {
    violations: [{ field, description }],
  });
}
