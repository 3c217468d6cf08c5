/** The alarms about the TLS certificate that a node uses, and the times at which its certificates expire. */
import type { ProcessAlarm } from '../../node/api/alarm.js';
import { type CertificateProblem, describe, expiryMsOf } from '../../../rpc/certificate-checks.js';
import type { CertificateFiles } from '../../../rpc/certificate-files.js';
import { DAY_MS } from '../../../shared/time-units.js';

/** The earliest end of each kind. A kind without a certificate is absent. */
export interface CertificateExpiries {
  /** The node's own. */
  readonly certificate?: number;
  /** The authorities in its chain. */
  readonly authority?: number;
  /** Those in `--tls-client-ca-file` that are not in its chain and have not expired. Clients may depend on them. */
  readonly other_authority?: number;
}

/**
 * The problems of the certificate in use. Clients may know a node by another name and trust other authorities, so name and chain
 * matter only to other members.
 */
export function relevantProblems(files: CertificateFiles, hasPeers: boolean): readonly CertificateProblem[] {
  return files.problems().filter(({ kind }) => hasPeers || (kind !== 'host' && kind !== 'chain'));
}

export function certificateAlarms(
  files: CertificateFiles,
  {
    hasPeers,
    nowMs,
    warnMs,
  }: { readonly hasPeers: boolean; readonly nowMs: number; readonly warnMs: number },
): readonly ProcessAlarm[] {
  const { chain } = files;
  if (chain === undefined) return [];
  const alarms: ProcessAlarm[] = [];
  const problems = relevantProblems(files, hasPeers).map(({ text }) => text);
  if (problems.length > 0)
    alarms.push({ kind: 'CERTIFICATE_INVALID', message: `new connections fail: ${problems.join('; ')}` });
  const ending = [chain.own, ...chain.issuers].flatMap((each) => {
    const leftMs = expiryMsOf(each) - nowMs;
    if (leftMs < 0 || leftMs > warnMs) return [];
    const days = Math.ceil(leftMs / DAY_MS);
    const at = new Date(expiryMsOf(each)).toISOString();
    return [`${describe(each, chain.own)} expires at ${at}, within ${days === 1 ? 'a day' : `${days} days`}`];
  });
  if (ending.length > 0) alarms.push({ kind: 'CERTIFICATE_EXPIRING', message: ending.join('; ') });
  return alarms;
}

export function certificateExpiries(
  { chain, authorities }: CertificateFiles,
  nowMs: number,
): CertificateExpiries {
  if (chain === undefined) return {};
  const others = authorities
    .filter(({ raw }) => ![chain.own, ...chain.issuers].some((each) => each.raw.equals(raw)))
    .map(expiryMsOf)
    .filter((endMs) => endMs > nowMs);
  return {
    certificate: expiryMsOf(chain.own),
    ...(chain.issuers.length === 0 ? {} : { authority: Math.min(...chain.issuers.map(expiryMsOf)) }),
    ...(others.length === 0 ? {} : { other_authority: Math.min(...others) }),
  };
}
