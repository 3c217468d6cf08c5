/** What every command refuses before its first change. */
import { FLOOR_LEVEL } from '../../../service/catalog/features.js';
import { isArch, type Program } from '../archive/program.js';
import { refusal } from '../failure.js';
import { hostText } from '../host.js';
import { CONFIG_DIRECTORY, DATA_ROOT } from '../layout.js';
import { stemOf } from '../names.js';
import { revokedIds, unknownOn } from './marks.js';
import type { Facts, HostFacts, Wanted } from './types.js';

const COMPARE_VERSIONS = new Intl.Collator('en', { numeric: true });

/** Throws ClusterFailure. */
export function refuseUnsafe(facts: Facts, wanted: Wanted): void {
  for (const host of facts.hosts) refuseOtherUse(host, wanted);
  for (const host of facts.hosts) refuseUnknownChanges(host, wanted);
  const revived = revokedIds(facts.hosts, wanted.applied).filter((id) => wanted.tokenIds.includes(id));
  if (revived[0] !== undefined)
    throw refusal(
      `access.json has a token that was revoked, so it is an old copy: ${revived.join(', ')}`,
      `sexton token revoke ${revived[0]}`,
    );
  for (const host of facts.hosts) {
    refuseOldProgram(host, facts, wanted);
    refuseWithoutCertificate(host, wanted);
  }
}

/** Throws ClusterFailure. */
export function programFor({ name, arch }: HostFacts, { programs }: Wanted): Program {
  const program = programs.find((each) => each.arch === arch);
  if (program !== undefined) return program;
  if (!isArch(arch))
    throw refusal(`${name} has the processor ${arch}, and Sexton's archive exists only for x86-64 and arm64`);
  throw refusal(
    `${name} needs the archive for ${arch}, which 'npm run archive' builds in a checkout`,
    `sexton cluster apply --program sexton-VERSION-linux-${arch}.tar.gz`,
  );
}

/** A host that has only got files, in a first run that failed, belongs to nobody. */
export function isOfOtherCluster(host: HostFacts, wanted: Wanted): boolean {
  // A new operating system beside the old data disk has no authority.
  if (host.authority === undefined)
    return (
      host.env !== undefined ||
      host.directories.some(({ clusterId }) => stemOf(clusterId) !== stemOf(wanted.firstName))
    );
  return isUsed(host) && unknownOn(host, wanted).includes('certificate authority');
}

function isUsed(host: HostFacts): boolean {
  return host.env !== undefined || host.directories.length > 0;
}

function takeOverCommand({ name }: HostFacts, { hosts }: Wanted): string {
  return `sexton cluster init --from ${hostText(hosts.find((each) => each.name === name) ?? { name, user: undefined })}`;
}

function refuseOtherUse(host: HostFacts, wanted: Wanted): void {
  const { name, env, directories } = host;
  if (host.hasParseableMember)
    throw refusal(
      `${name} has the member of 'sexton parseable run', which this command cannot manage. Choose another host`,
    );
  if (host.isDiskUnmounted)
    throw refusal(`${name}: ${DATA_ROOT} is in /etc/fstab, but is not mounted. Mount it, or its replacement`);
  if (!isOfOtherCluster(host, wanted)) return;
  const clusterId = env?.['SEXTON_CLUSTER_ID'] ?? directories[0]?.clusterId ?? 'without a name';
  throw refusal(
    `${name} belongs to the cluster ${clusterId}, and this directory does not have its certificate authority.\n` +
      `To manage that cluster, take it over into another directory: ${takeOverCommand(host, wanted)} --cluster DIRECTORY\n` +
      `If it no longer exists, stop its member, and move the files in ${CONFIG_DIRECTORY} and ${DATA_ROOT} away`,
  );
}

function refuseUnknownChanges(host: HostFacts, wanted: Wanted): void {
  const unknown = unknownOn(host, wanted);
  if (unknown.length === 0 || (!isUsed(host) && unknown.includes('certificate authority'))) return;
  throw refusal(
    `${host.name}: its ${unknown.join(' and ')} did not come from this directory. Another copy of the directory or a person has changed the host. ` +
      'Take over what the hosts have, and then repeat your own changes',
    takeOverCommand(host, wanted),
  );
}

function refuseOldProgram(host: HostFacts, facts: Facts, wanted: Wanted): void {
  const { version, featureLevel } = programFor(host, wanted);
  const used = host.directories.find(({ path }) => path === host.env?.['SEXTON_DATA_DIR']);
  const present = host.program?.version ?? facts.versions.get(host.name) ?? version;
  const levelInUse = used?.featureLevel ?? 0;
  const isOlder =
    COMPARE_VERSIONS.compare(version, present) < 0 ||
    featureLevel < Math.max(host.program?.featureLevel ?? 0, levelInUse);
  if (isOlder && !wanted.downgrades)
    throw refusal(
      `${host.name} has Sexton ${present}, which is newer than this program (${version}, feature level ${featureLevel}). ` +
        'Use the newer program, or add --downgrade to go back',
    );
}

/** Members of such a release cannot run beside this one. Throws ClusterFailure. */
export function refuseRollingFromTooOld({ leader }: Facts): void {
  if (leader !== undefined && leader.featureLevelMax < FLOOR_LEVEL)
    throw refusal(
      "the cluster runs a release that is too old for a rolling upgrade. Follow docs/operating/upgrade.md up to 'systemctl stop sexton' on every host",
      'sexton cluster apply',
    );
}

function refuseWithoutCertificate(host: HostFacts, wanted: Wanted): void {
  const { name, certificate } = host;
  // The other members would close their connections to it.
  if (certificate?.isTrusted === false && isUsed(host) && host.authority !== wanted.authority)
    throw refusal(
      `ca.crt lacks the authority of the certificate of ${name}. Keep the old authority in it until 'sexton cluster apply --renew' has replaced the certificates`,
    );
  if (!wanted.canSign && (wanted.renews || certificate?.isTrusted !== true))
    throw refusal(
      `${name} needs a new certificate, and the cluster directory has no ca.key. Put that key there, or put tls.crt, tls.key and ca.crt into ${CONFIG_DIRECTORY} on the host`,
    );
}
