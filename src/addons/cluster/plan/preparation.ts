/** The steps with which every command begins. None of them restarts a member. */
import { DAY_MS } from '../../../shared/time-units.js';
import type { SentFile } from '../layout.js';
import { nextTokenRecord } from './marks.js';
import { programFor } from './refusals.js';
import type { Facts, HostFacts, Problem, Step, TokenRecord, Wanted } from './types.js';

/** A cluster that is applied once a year never meets an expired certificate. */
const RENEW_BEFORE_MS = 400 * DAY_MS;

/** Tokens and certificates go to every host that answers, whatever else the command can do. */
export function fileSteps({ hosts, nowMs }: Facts, wanted: Wanted): readonly Step[] {
  const tokens = nextTokenRecord(hosts, wanted);
  return hosts.flatMap((host) => {
    const files = outdatedFiles(host, wanted, tokens, nowMs);
    return files.length === 0 ? [] : [{ kind: 'sendFiles', host: host.name, files, tokens }];
  });
}

function outdatedFiles(
  host: HostFacts,
  wanted: Wanted,
  tokens: TokenRecord,
  nowMs: number,
): readonly SentFile[] {
  const { certificate, tokenRecord } = host;
  const isExpiring = certificate?.isTrusted !== true || certificate.expireTimeMs < nowMs + RENEW_BEFORE_MS;
  const hasRecord =
    tokenRecord.serial === tokens.serial && tokenRecord.revokedIds.length === tokens.revokedIds.length;
  return [
    ...(host.authority === wanted.authority ? [] : (['ca.crt'] as const)),
    ...(wanted.canSign && (wanted.renews || isExpiring) ? (['tls.key', 'tls.crt'] as const) : []),
    ...(host.access === wanted.access && hasRecord ? [] : (['tokens.json', 'access.json'] as const)),
  ];
}

export function programSteps(hosts: readonly HostFacts[], wanted: Wanted): readonly Step[] {
  return hosts
    .filter((host) => !host.installedProgramIds.includes(programFor(host, wanted).id))
    .map(({ name }) => ({ kind: 'installProgram', host: name }));
}

export function unreachableProblems({ unreachable }: Facts): readonly Problem[] {
  return unreachable.map(({ name, cause }) => ({
    message:
      `${name} cannot be reached: ${cause}\n` +
      'It keeps its old settings and tokens, and accepts a revoked token until this command has reached it. ' +
      `If the machine is lost, run 'sexton cluster replace ${name} NEW_HOST'`,
    next: 'sexton cluster apply',
  }));
}

/** The members that run but do not answer could be a majority that serves others, as behind a firewall. */
export function mayServeUnseen({ hosts, unreachable, leader, silentMembers }: Facts): boolean {
  const running = hosts.filter(
    ({ name, directories }) => silentMembers.has(name) && directories.some((each) => each.isInitialized),
  );
  return (
    leader === undefined &&
    running.length > 0 &&
    2 * (running.length + unreachable.length) > hosts.length + unreachable.length
  );
}

export function silenceText({ silentMembers }: Facts): string {
  const causes = [...silentMembers].map(
    ([host, cause]) => `${host}: its member runs, but does not answer this machine: ${cause}`,
  );
  return [...causes, 'This machine must reach port 7401 of every host, by the name in HOSTS'].join('\n');
}
