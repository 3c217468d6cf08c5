/**
 * Who may reach this node, and how: TLS, the proof of members, and access control, from the settings of `serve`. Refuses
 * combinations that only look safe.
 */
import { createHash } from 'node:crypto';
import { Authenticator } from '../../access/authenticator.js';
import type { ProcessAlarm } from '../../node/api/alarm.js';
import type { CertificateDuty } from '../../../rpc/certificate-checks.js';
import { CertificateFiles } from '../../../rpc/certificate-files.js';
import type { Clock } from '../../../shared/clock.js';
import { SextonError } from '../../../shared/errors.js';
import type { Logger } from '../../../shared/logger.js';
import { FileProblem, linesOf } from '../../../shared/user-file.js';
import { WatchedFiles } from '../../../shared/watched-files.js';
import { MemberAuthenticator } from '../../transport/member-authenticator.js';
import {
  certificateAlarms,
  type CertificateExpiries,
  certificateExpiries,
  relevantProblems,
} from './certificate-alarms.js';
import { hasPeerProof, hostOf, insecurityOf, type Protection } from './exposure.js';

export interface SecuritySettings extends Protection {
  /** More names that client certificates of members may have, besides the members' hosts. */
  readonly peerNames: readonly string[];
  /** Listen on other addresses than loopback although something is missing. */
  readonly insecure: boolean;
  /** The alarm begins this long before a certificate expires. Default: no alarm. */
  readonly certificateExpiryAlarmMs?: number;
}

export interface SecurityDeps {
  /** The addresses to listen on. */
  readonly listeners: readonly string[];
  /** `host:port` at which the others reach this node. Default: the certificate is checked only for its dates. */
  readonly address?: string;
  /** `host:port` of all members that this node knows now. */
  readonly memberAddresses: () => readonly string[];
  /** For the connections to them. */
  readonly peerPortOffset?: number | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface Security {
  readonly certificate: CertificateFiles | undefined;
  readonly memberAuthenticator: MemberAuthenticator;
  /** Without an authenticator, everybody may do everything. */
  readonly authenticator: Authenticator | undefined;
  /** Equal on members that admit the same callers and the same members. */
  readonly accessDigest: () => string;
  readonly alarms: () => readonly ProcessAlarm[];
  readonly certificateExpiries: () => CertificateExpiries;
  close(): void;
}

const SECRET_LENGTH_MIN = 32;
const FIELDS = { cert: '--tls-cert-file', key: '--tls-key-file', ca: '--tls-client-ca-file' };

/** Throws SextonError INVALID_ARGUMENT, which names the flag. */
export function openSecurity(settings: SecuritySettings, deps: SecurityDeps): Security {
  const { tls, peerNames, clusterSecretFile, accessFile, certificateExpiryAlarmMs: warnMs = 0 } = settings;
  const { clock, logger, address, memberAddresses } = deps;
  const insecurity = checkExposure(settings, deps);
  const hasPeers = (): boolean => memberAddresses().some((each) => each !== address);
  const memberNames =
    tls?.caFile === undefined
      ? undefined
      : () => [...peerNames.map((name) => name.toLowerCase()), ...memberAddresses().map(hostOf)];
  const duty = (): CertificateDuty => {
    if (address === undefined) return {};
    const host = hostOf(address);
    const provesMembership = memberNames !== undefined && clusterSecretFile === undefined && hasPeers();
    return provesMembership ? { host, clientNames: [host, ...memberNames()] } : { host };
  };
  const secrets = clusterSecretFile === undefined ? undefined : new ClusterSecrets(clusterSecretFile, deps);
  const certificate =
    tls === undefined ? undefined : new CertificateFiles(tls, FIELDS, { clock, logger, duty });
  // The node starts nevertheless: there is no other certificate, its own clock may be wrong, and it takes corrected files by itself.
  for (const { text } of certificate === undefined ? [] : relevantProblems(certificate, hasPeers()))
    logger.error({ event: 'certificate.invalid', path: tls?.certFile }, `connections will fail: ${text}`);
  const memberAuthenticator = new MemberAuthenticator({
    clock,
    certificate,
    secrets: secrets === undefined ? undefined : () => secrets.current,
    memberNames,
    peerPortOffset: deps.peerPortOffset,
  });
  const authenticator =
    accessFile === undefined ? undefined : new Authenticator({ accessFile, clock, logger });
  return {
    certificate,
    memberAuthenticator,
    authenticator,
    accessDigest: () => accessDigest(authenticator, certificate, secrets),
    alarms: () => [
      ...(certificate === undefined
        ? []
        : certificateAlarms(certificate, { hasPeers: hasPeers(), nowMs: clock.wallMs(), warnMs })),
      ...alarmOf('FILE_REFUSED', [
        ...(authenticator?.refusals ?? []),
        certificate?.refusal,
        secrets?.file.refusal,
      ]),
      ...alarmOf('ISSUER_UNREACHABLE', authenticator?.issuerProblems ?? []),
      ...alarmOf('INSECURE', [insecurity]),
    ],
    certificateExpiries: () =>
      certificate === undefined ? {} : certificateExpiries(certificate, clock.wallMs()),
    close: () => {
      secrets?.file.close();
      certificate?.close();
      authenticator?.close();
    },
  };
}

function accessDigest(
  authenticator: Authenticator | undefined,
  certificate: CertificateFiles | undefined,
  secrets: ClusterSecrets | undefined,
): string {
  const lines = new Set([
    authenticator?.digest ?? 'everybody',
    ...(certificate?.authorities ?? []).map(({ fingerprint256 }) => fingerprint256),
    ...(secrets?.current ?? []).map((secret) => secret.toString('hex')),
  ]);
  return createHash('sha256')
    .update([...lines].sort().join('\n'))
    .digest('base64url');
}

/** Returns what anybody on the network can do, if the settings allow that. */
function checkExposure(settings: SecuritySettings, { listeners, logger }: SecurityDeps): string | undefined {
  if (settings.accessFile !== undefined && !hasPeerProof(settings)) {
    throw invalid(
      '--access-file',
      'needs --cluster-secret-file or --tls-client-ca-file: without them, anybody can claim to be a member',
    );
  }
  const insecurity = insecurityOf(settings, listeners);
  if (insecurity === undefined) return undefined;
  if (!settings.insecure) {
    throw invalid(
      '--insecure',
      `is required to start with these settings: ${insecurity}. Set --tls-cert-file, --tls-key-file, --tls-client-ca-file and ` +
        "--access-file, or listen on 127.0.0.1 only. 'parseable run' takes these four as variables, such as SEXTON_TLS_CERT_FILE",
    );
  }
  logger.warn({}, `the node is insecure: ${insecurity}`);
  return insecurity;
}

/** Status shows one alarm of a kind for each member. */
function alarmOf(
  kind: ProcessAlarm['kind'],
  causes: readonly (string | undefined)[],
): readonly ProcessAlarm[] {
  const message = causes.filter((cause) => cause !== undefined).join('; ');
  return message === '' ? [] : [{ kind, message }];
}

/** The secrets in the file, one a line: more than one while they are being replaced. */
class ClusterSecrets {
  current: readonly Buffer[] = [];
  readonly file: WatchedFiles;

  constructor(path: string, { clock, logger }: Pick<SecurityDeps, 'clock' | 'logger'>) {
    this.file = new WatchedFiles({
      name: 'the cluster secret',
      subject: 'secret',
      paths: [{ field: '--cluster-secret-file', path }],
      clock,
      logger,
      accept: ([content = Buffer.alloc(0)]) => {
        const lines = linesOf(content);
        const advice = 'create one with: openssl rand -hex 32';
        if (lines.length === 0) throw new FileProblem(`is empty; it needs a secret: ${advice}`);
        for (const { number, text } of lines) {
          if (text.length < SECRET_LENGTH_MIN) {
            const size = `${text.length} characters in line ${number}; it needs at least ${SECRET_LENGTH_MIN}`;
            throw new FileProblem(`has a secret of ${size}: ${advice}`);
          }
          if (text.startsWith('# '))
            logger.warn(
              { path, line: number },
              'this line looks like a comment, but it counts as a cluster secret',
            );
        }
        this.current = lines.map(({ text }) => Buffer.from(text));
      },
    });
  }
}

function invalid(field: string, description: string): SextonError {
  return new SextonError('INVALID_ARGUMENT', `${field} ${description}`, {
    violations: [{ field, description }],
  });
}
