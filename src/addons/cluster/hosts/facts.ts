/** Reads what the planner needs to know about a host. */
import type { X509Certificate } from 'node:crypto';
import { dirname } from 'node:path/posix';
import { parseAccessRules } from '../../../service/access/access-rules.js';
import { parseIdentity } from '../../../service/storage/files/identity-file.js';
import { parseVariables } from '../../../shared/env-file.js';
import { errorText } from '../../../shared/error-text.js';
import { parseCertificates } from '../../../shared/pem-file.js';
import { tryDecode } from '../../../shared/try-decode.js';
import { decodeText } from '../../../shared/user-file.js';
import { parseProgram, type Program } from '../archive/program.js';
import { ClusterFailure } from '../failure.js';
import { CONFIG_DIRECTORY } from '../layout.js';
import type { Variables } from '../member-env.js';
import type { DataDirectory, HostFacts, TokenRecord } from '../plan/types.js';
import { READ_FACTS } from './scripts.js';
import type { Ssh } from './ssh.js';

const ARCHITECTURES: Readonly<Record<string, Program['arch']>> = { x86_64: 'x64', aarch64: 'arm64' };

/** `authorities`: those that the host's certificate should have. Throws ClusterFailure. */
export async function readHostFacts(
  ssh: Ssh,
  host: string,
  authorities: readonly X509Certificate[],
): Promise<HostFacts> {
  const lines: string[] = [];
  await ssh.run(host, { text: READ_FACTS, onLine: (line) => lines.push(line) });
  return parseHostFacts(host, lines, authorities);
}

export function parseHostFacts(
  name: string,
  lines: readonly string[],
  authorities: readonly X509Certificate[],
): HostFacts {
  const facts = Map.groupBy(lines, (line) => line.split(' ', 1)[0]);
  const all = (fact: string): Buffer[] =>
    (facts.get(fact) ?? []).map((line) => Buffer.from(line.slice(fact.length + 1), 'base64'));
  const text = (fact: string): string => all(fact)[0]?.toString().trim() ?? '';
  const file = <T>(fact: string, parse: (bytes: Buffer) => T): T | undefined => {
    const [bytes] = all(fact);
    try {
      return bytes && parse(bytes);
    } catch (error) {
      throw new ClusterFailure(
        `${name}: ${CONFIG_DIRECTORY}/${fact} is not valid; correct or remove it: ${errorText(error)}`,
      );
    }
  };
  if (!facts.has('end')) throw new ClusterFailure(`${name}: its answer is incomplete`);
  const unit = assignments(text('unit').split('\n'));
  const executable = text('executable');
  return {
    name,
    arch: ARCHITECTURES[text('machine')] ?? text('machine'),
    process:
      executable === ''
        ? undefined
        : { executable, environment: assignments(text('environment').split('\0')) },
    exitStatus: unit['ActiveState'] === 'failed' ? Number(unit['ExecMainStatus']) : 0,
    installedProgramIds: text('programs').split('\n'),
    program: parseProgram(text('program')),
    hasParseableMember: facts.has('parseable'),
    isDiskUnmounted: facts.has('unmounted'),
    env: file('sexton.env', (bytes) => parseVariables(decodeText(bytes), () => true)),
    authority: file('ca.crt', (bytes) => parseCertificates(bytes).pem),
    certificate: file('tls.crt', (bytes) =>
      certificateFacts(parseCertificates(bytes).certificates, authorities),
    ),
    access: file('access.json', decodeText),
    tokenIds: file('access.json', (bytes) => tokenIdsOf(decodeText(bytes))) ?? [],
    tokenRecord: file('tokens.json', (bytes) => JSON.parse(bytes.toString()) as TokenRecord) ?? {
      serial: 0,
      revokedIds: [],
    },
    directories: all('identity').flatMap((bytes) => dataDirectoryOf(bytes) ?? []),
  };
}

/** Throws INVALID_ARGUMENT. */
export function tokenIdsOf(access: string): readonly string[] {
  return [...parseAccessRules(access).tokens.keys()];
}

function assignments(entries: readonly string[]): Variables {
  return Object.fromEntries(
    entries.map((entry) => [entry.split('=', 1)[0] ?? '', entry.slice(entry.indexOf('=') + 1)]),
  );
}

function certificateFacts(
  chain: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
): HostFacts['certificate'] {
  return {
    expireTimeMs: Math.min(...chain.map(({ validToDate }) => validToDate.getTime())),
    isTrusted: chain.some((link) =>
      authorities.some((each) => link.checkIssued(each) && link.verify(each.publicKey)),
    ),
  };
}

/** Undefined: the file is damaged. No member starts on such a directory, and nothing here touches it. */
function dataDirectoryOf(pathAndContent: Buffer): DataDirectory | undefined {
  const end = pathAndContent.indexOf(0);
  const stored = tryDecode(() => parseIdentity(pathAndContent.subarray(end + 1)));
  return (
    stored && {
      path: dirname(pathAndContent.toString('utf8', 0, end)),
      clusterId: stored.cluster_id,
      memberId: stored.member_id,
      directoryId: stored.directory_id,
      isInitialized: stored.initialized,
      isRestored: stored.restored_from !== undefined,
      knownDirectoryIds: stored.known_directories.map(([, id]) => id),
      condemnedAs: stored.condemned === undefined ? undefined : (stored.condemned_as ?? 'CATALOG_DIVERGED'),
      featureLevel: stored.feature_level ?? 0,
    }
  );
}
