/** `sexton cluster init --from`: makes or refreshes the directory from the hosts of a cluster. It changes no host. */
import { copyFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type AccessRules, parseAccessRules } from '../../../service/access/access-rules.js';
import {
  addPrincipal,
  addTokenTo,
  idsOf,
  listPrincipals,
  removeTokens,
} from '../../../service/access/token-entries.js';
import { createToken } from '../../../service/access/tokens.js';
import { allInOrder } from '../../../shared/all-in-order.js';
import { parseCertificates } from '../../../shared/pem-file.js';
import { tryDecode } from '../../../shared/try-decode.js';
import { decodeText, parseTokenFile, readUserFile } from '../../../shared/user-file.js';
import { refusal } from '../failure.js';
import { type Host, parseHost } from '../host.js';
import { readHostFacts, tokenIdsOf } from '../hosts/facts.js';
import { Ssh, type SshOptions } from '../hosts/ssh.js';
import { differingNames, envFileText } from '../member-env.js';
import { stemOf } from '../names.js';
import { type Origin, originOf, planTakeOver, type TakenOver } from '../plan/plan-take-over.js';
import type { HostFacts } from '../plan/types.js';
import { admitsAdmin, appliedText, readApplied, readSigner, writeInDirectory } from './cluster-directory.js';
import {
  ACCESS_FILE,
  ADMIN_TOKEN_FILE,
  APPLIED_FILE,
  AUTHORITY_FILE,
  AUTHORITY_KEY_FILE,
  isClusterDirectory,
  SETTINGS_FILE,
} from './location.js';
import { createDirectory } from './new-directory.js';
import { hostFileOf, readSettings, refuseUnusable, type Settings, settingsText } from './settings.js';

const ADMIN = 'admin';
const NO_KEY_NOTE =
  'The directory has no ca.key, so it can neither renew certificates nor prepare a new host. If you have that key, copy it there.';

export interface TakeOverOptions extends SshOptions {
  readonly from: Host;
  /** A folder with the authority's `ca.key`. */
  readonly authority: string | undefined;
}

export interface TakeOverReport {
  /** What the operator must know. */
  readonly notes: readonly string[];
  /** The ids of the admin's earlier tokens, which may have been lost with the directory. */
  readonly earlierTokenIds: readonly string[];
}

interface FoundCluster extends Origin {
  readonly hosts: readonly Host[];
  readonly facts: readonly HostFacts[];
  readonly notes: readonly string[];
}

/** Throws ClusterFailure and INVALID_ARGUMENT. */
export async function initFrom(path: string, options: TakeOverOptions): Promise<TakeOverReport> {
  const exists = isClusterDirectory(path);
  // This command also repairs a directory, so a file that cannot be read counts as missing.
  const before = exists ? tryDecode(() => readSettings(path)) : undefined;
  const found = await findCluster(options, before?.hosts ?? []);
  const { clusterId, authority, hosts } = found;
  if (exists) refuseOtherAuthority(path, authority, options.from.name);
  const taken = planTakeOver(found.facts, exists ? tryDecode(() => readApplied(path)) : undefined);
  for (const [name, own] of taken.own) refuseUnusable(`the settings of ${name}`, { ...taken.common, ...own });

  const access = withoutRevoked(taken);
  const admin = withAdminToken(path, access);
  const settings = settingsFiles(path, found, taken, before);
  const files = new Map([
    [AUTHORITY_FILE, authority],
    [ACCESS_FILE, admin.access],
    [ADMIN_TOKEN_FILE, `${admin.token}\n`],
    ...settings.files,
  ]);
  if (options.authority !== undefined) {
    const { certificates } = parseCertificates(Buffer.from(authority));
    const { key } = readSigner(options.authority, certificates, '--authority');
    files.set(AUTHORITY_KEY_FILE, key.export({ type: 'pkcs8', format: 'pem' }));
  }
  // It comes last, so that an interrupted run leaves a directory that is still refused as stale.
  files.set(APPLIED_FILE, appliedText(taken.applied));
  const tokenNotes = exists ? tokenDifferences(path, access) : [];
  const replaced = exists ? replaceFiles(path, files) : [];
  if (!exists) createDirectory(path, files);
  const notes = [
    `The cluster is ${clusterId}, on ${hosts.map(({ name }) => name).join(', ')}.`,
    ...found.notes,
    ...settings.notes,
    ...tokenNotes,
    ...replaced.map((name) => `Your ${name} is kept as ${name}.before.`),
    ...(admin.access === access
      ? []
      : [`${ADMIN_TOKEN_FILE} is a new token, and works after 'sexton cluster apply'.`]),
    ...(existsSync(join(path, AUTHORITY_KEY_FILE)) ? [] : [NO_KEY_NOTE]),
  ];
  return { notes, earlierTokenIds: admin.earlierTokenIds };
}

/** `known`: the hosts in the directory, for their users. */
async function findCluster(options: TakeOverOptions, known: readonly Host[]): Promise<FoundCluster> {
  const { from } = options;
  using ssh = new Ssh(options);
  await ssh.connect([from]);
  const failure = ssh.failureOf(from.name);
  if (failure !== undefined) throw refusal(`${from.name} cannot be reached: ${failure}`);
  const first = await readHostFacts(ssh, from.name, []);
  const origin = originOf(first);
  const hosts = origin.hostNames.map((name) => ({
    ...parseHost(`SEXTON_MEMBERS of ${from.name}`, name),
    user: known.find((each) => each.name === name)?.user ?? from.user,
  }));
  const others = hosts.filter(({ name }) => name !== origin.ownName);
  await ssh.connect(others);
  const down = others.filter(({ name }) => ssh.failureOf(name) !== undefined);
  const reached = others.filter((host) => !down.includes(host));
  const rest = await allInOrder(reached.map(({ name }) => readHostFacts(ssh, name, [])));
  const notes = down.map(
    ({ name }) => `${name} cannot be reached, so repeat this command when it is back: ${ssh.failureOf(name)}`,
  );
  return { ...origin, hosts, facts: [{ ...first, name: origin.ownName }, ...rest], notes };
}

/** Settings that mean the same stay as they are, with their comments. */
function settingsFiles(
  path: string,
  { clusterId, hosts }: FoundCluster,
  { common, own }: TakenOver,
  before: Settings | undefined,
): { readonly files: ReadonlyMap<string, string>; readonly notes: readonly string[] } {
  const names = (list: readonly Host[] = []): string =>
    list
      .map(({ name }) => name)
      .sort()
      .join();
  const changed = new Set([
    ...(names(before?.hosts) === names(hosts) ? [] : ['HOSTS']),
    ...(stemOf(before?.firstName ?? '') === stemOf(clusterId) ? [] : ['NAME']),
    ...[...own].flatMap(([name, each]) =>
      differingNames(tryDecode(() => before?.chosenFor(name)) ?? {}, { ...common, ...each }),
    ),
  ]);
  if (changed.size === 0) return { files: new Map(), notes: [] };
  const differing = [...own].filter(([, each]) => Object.keys(each).length > 0);
  const hostFiles = [...own].filter(
    ([name, each]) => Object.keys(each).length > 0 || existsSync(join(path, hostFileOf(name))),
  );
  return {
    files: new Map([
      [SETTINGS_FILE, settingsText(clusterId, hosts, common)],
      ...hostFiles.map(([name, each]) => [hostFileOf(name), envFileText(each)] as const),
    ]),
    notes: [
      ...differing.map(
        ([name, each]) =>
          `${hostFileOf(name)} has the settings in which that host differs: ${Object.keys(each).join(', ')}.`,
      ),
      ...(before === undefined
        ? []
        : [
            `The hosts have other values for ${[...changed].join(', ')}. If you had changed these, do it again.`,
          ]),
    ],
  };
}

/** A token that was revoked in this directory, but not yet on the hosts, comes back with their file. */
function tokenDifferences(path: string, access: string): readonly string[] {
  const ours =
    tryDecode(() => parseAccessRules(decodeText(readFileSync(join(path, ACCESS_FILE))))) ??
    parseAccessRules('{}');
  const theirs = parseAccessRules(access);
  const only = (some: AccessRules, others: AccessRules): string =>
    [...some.tokens]
      .flatMap(([id, { principal }]) => (others.tokens.has(id) ? [] : `${principal.name} (${id})`))
      .join(', ');
  const [added, gone] = [only(theirs, ours), only(ours, theirs)];
  return [
    ...(added === ''
      ? []
      : [
          `The hosts accept tokens that this directory lacked. If you had revoked one, do it again: ${added}.`,
        ]),
    ...(gone === '' ? [] : [`These tokens are revoked, or were never applied: ${gone}.`]),
  ];
}

function refuseOtherAuthority(path: string, authority: string, host: string): void {
  const ours = readUserFile(
    { field: '--cluster', path: join(path, AUTHORITY_FILE) },
    parseCertificates,
  ).certificates;
  const theirs = parseCertificates(Buffer.from(authority)).certificates;
  if (!ours.some((each) => theirs.some(({ fingerprint256 }) => fingerprint256 === each.fingerprint256)))
    throw refusal(
      `${path} is the directory of another cluster than that of ${host}. Move it away, or name another directory with --cluster`,
    );
}

function withoutRevoked({ access, applied }: TakenOver): string {
  const revoked = tokenIdsOf(access).filter((id) => applied.revokedTokenIds.includes(id));
  return revoked.reduce((text, id) => removeTokens(text, id).text, access);
}

interface AdminToken extends Pick<TakeOverReport, 'earlierTokenIds'> {
  readonly access: string;
  readonly token: string;
}

/** Hosts have only the hashes of tokens. Whoever is root on them may give itself a new one. */
function withAdminToken(path: string, access: string): AdminToken {
  const kept = tryDecode(() => parseTokenFile(readFileSync(join(path, ADMIN_TOKEN_FILE))));
  if (kept !== undefined && admitsAdmin(access, kept)) return { access, token: kept, earlierTokenIds: [] };
  const { token, hash } = createToken();
  const rotated = tryDecode(() => addTokenTo(access, ADMIN, ADMIN, hash));
  if (rotated !== undefined && admitsAdmin(rotated.text, token))
    return { access: rotated.text, token, earlierTokenIds: idsOf(rotated.before) };
  // The name may belong to a principal with fewer rights.
  const isTaken = listPrincipals(access).some(({ name }) => name === ADMIN);
  const name = isTaken ? `${ADMIN}-${hash.slice(0, 6)}` : ADMIN;
  return { access: addPrincipal(access, { name, role: ADMIN, tokens: [hash] }), token, earlierTokenIds: [] };
}

/** Returns the names of the files that a person may have edited, and that had another content. */
function replaceFiles(path: string, files: ReadonlyMap<string, string>): readonly string[] {
  const replaced = [];
  for (const [name, text] of files) {
    const file = join(path, name);
    if (name !== APPLIED_FILE && existsSync(file) && readFileSync(file, 'utf8') !== text) {
      copyFileSync(file, `${file}.before`);
      replaced.push(name);
    }
    writeInDirectory(path, name, text);
  }
  return replaced;
}
