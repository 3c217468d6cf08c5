/** Asks every node of a deployment about itself: those that the caller names, and those that these name as members. */
import type { ClockMeasurement, SextonClient } from '../../client/index.js';
import { SextonError } from '../../shared/errors.js';
import { packageVersion } from '../../shared/package-path.js';
import { parseCertificates } from '../../shared/pem-file.js';
import { quoted } from '../../shared/text.js';
import { readUserFile } from '../../shared/user-file.js';
import { hostOf } from '../../shared/host-port.js';
import { nameLookups } from '../../shared/name-lookups.js';
import type { NextCommand } from '../error-advice.js';
import type { ReportStep } from '../terminal/steps.js';
import {
  CONNECT_MS_MAX,
  judgeCertificates,
  judgeExpiry,
  lookAtCertificate,
  orValidUntil,
} from './certificates.js';
import type { DeploymentLook, NodeLook } from './deployment.js';
import type { Finding } from './finding.js';

/** An election takes one or two seconds. */
const CALL_MS_MAX = 5_000;

export interface TlsPaths {
  readonly usesTls: boolean;
  readonly caFile: string | undefined;
  readonly certFile: string | undefined;
}

export async function examineDeployment(
  client: SextonClient,
  endpoints: readonly string[],
  timeoutMs: number,
  { usesTls }: TlsPaths,
  report: ReportStep,
): Promise<DeploymentLook> {
  const call = { timeoutMs: Math.min(timeoutMs, CALL_MS_MAX) };
  const ask = async (endpoint: string, isNamed: boolean): Promise<NodeLook> => {
    // A slow lookup must not use up the short wait for the node.
    await nameLookups.prepare([hostOf(endpoint)], timeoutMs);
    try {
      return { endpoint, isNamed, status: await client.nodeStatus(endpoint, call), speaksTls: false };
    } catch (error) {
      if (!(error instanceof SextonError) || error.reason === 'CANCELLED') throw error;
      const mayDiffer = error.reason === 'UNREACHABLE' || (!usesTls && error.reason === 'DEADLINE_EXCEEDED');
      const look = mayDiffer ? await lookAtCertificate(endpoint, undefined) : undefined;
      const lacksTls = usesTls && look?.kind === 'none' && look.isPlaintext === true;
      return { endpoint, isNamed, status: error, speaksTls: !usesTls && look?.kind === 'shown', lacksTls };
    }
  };
  // A node answers at once or not at all. The time limit is therefore the best estimate.
  const limitMs = call.timeoutMs + (usesTls ? 0 : CONNECT_MS_MAX);
  report({ name: 'checking the nodes', limitMs });
  const named = await Promise.all(endpoints.map((endpoint) => ask(endpoint, true)));
  const members = named.flatMap(({ status }) => (status instanceof Error ? [] : status.members));
  const answering = new Set(
    named.flatMap(({ status }) => (status instanceof Error ? [] : [status.memberId])),
  );
  // A member that answers under the caller's name for it need not answer under the other one.
  const others = new Set(
    members
      .filter(({ memberId, address }) => !answering.has(memberId) && !endpoints.includes(address))
      .map(({ address }) => address),
  );
  report({ name: 'checking the other members', limitMs });
  const nodes = [...named, ...(await Promise.all([...others].map((endpoint) => ask(endpoint, false))))];
  const version = packageVersion();
  try {
    if (answering.size === 0) return { nodes, leader: firstError(named), clock: undefined, version };
    report({ name: 'checking the leader', limitMs: 2 * call.timeoutMs });
    return { nodes, leader: await client.leaderStatus(call), clock: await clockOf(client, call), version };
  } catch (error) {
    if (!(error instanceof SextonError) || error.reason === 'CANCELLED') throw error;
    return { nodes, leader: error, clock: undefined, version };
  }
}

function firstError(nodes: readonly NodeLook[]): SextonError {
  const error = nodes.map(({ status }) => status).find((status) => status instanceof SextonError);
  return error ?? new SextonError('UNREACHABLE', 'no node answers');
}

async function clockOf(
  client: SextonClient,
  call: { readonly timeoutMs: number },
): Promise<ClockMeasurement | undefined> {
  const sentMs = Date.now();
  const { clusterTimeMs } = await client.listStreamsPage({ pageSize: 1 }, call);
  if (clusterTimeMs === undefined) return undefined;
  const errorMs = (Date.now() - sentMs) / 2;
  return { offsetMs: clusterTimeMs - (sentMs + errorMs), errorMs };
}

/** The certificates of the nodes, if the caller uses TLS, and the caller's own. */
export async function examineCertificates(
  { nodes }: DeploymentLook,
  { usesTls, caFile, certFile }: TlsPaths,
  report: ReportStep,
): Promise<readonly Finding[]> {
  if (!usesTls) return [];
  report({ name: 'checking the certificates', limitMs: CONNECT_MS_MAX });
  const nowMs = Date.now();
  const ca =
    caFile === undefined
      ? undefined
      : Buffer.from(readUserFile({ field: '--tls-ca-file', path: caFile }, parseCertificates).pem);
  const looks = await Promise.all(
    nodes
      .filter(({ lacksTls }) => lacksTls !== true)
      .map(async ({ endpoint }) => [endpoint, await lookAtCertificate(endpoint, ca)] as const),
  );
  const found = judgeCertificates(new Map(looks), nowMs);
  if (certFile === undefined) return found;
  const { certificates } = readUserFile({ field: '--tls-cert-file', path: certFile }, parseCertificates);
  const endMs = Math.min(...certificates.map(({ validTo }) => Date.parse(validTo)));
  const show: NextCommand = `openssl x509 -noout -dates -in ${quoted(certFile)}`;
  return [...found, ...orValidUntil(judgeExpiry(certFile, endMs, nowMs, show), certFile, endMs)];
}
