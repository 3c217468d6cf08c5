/** `sexton cluster init --from`: makes or refreshes the directory from the hosts of a cluster. It changes no host. */
import { copyFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAccessRules } from '../../../service/access/access-rules.js';
import { addPrincipal, addTokenTo, removeTokens } from '../../../service/access/token-entries.js';
import { createToken } from '../../../service/access/tokens.js';
import { allInOrder } from '../../../shared/all-in-order.js';
import { hostOf } from '../../../shared/host-port.js';
import { parseCertificates } from '../../../shared/pem-file.js';
import { tryDecode } from '../../../shared/try-decode.js';
import { parseTokenFile, readUserFile } from '../../../shared/user-file.js';
import { refusal } from '../failure.js';
import { type Host, parseHost } from '../host.js';
import { readHostFacts, tokenIdsOf } from '../hosts/facts.js';
import { Ssh, type SshOptions } from '../hosts/ssh.js';
import { differingNames, envFileText, listedMembers } from '../member-env.js';
import { originOf, planTakeOver, type TakenOver } from '../plan/plan-take-over.js';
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
import { hostFileOf, readSettings, refuseUnusable, settingsText } from './settings.js';

const ADMIN = 'admin';

export interface TakeOverOptions extends SshOptions {
  readonly from: Host;
  /** A folder with the authority's `ca.key`. */
  readonly authority: string | undefined;
}

/** Returns what the operator must know. Throws ClusterFailure and INVALID_ARGUMENT. */
export async function initFrom(path: string, options: TakeOverOptions): Promise<readonly string[]> {
  const { from } = options;
  using ssh = new Ssh(options);
  await ssh.connect([from]);
  const failure = ssh.failureOf(from.name);
  if (failure !== undefined) throw refusal(`${from.name} cannot be reached: ${failure}`);
  const first = await readHostFacts(ssh, from.name, []);
  const { clusterId, authority, hostNames } = originOf(first);
  const exists = isClusterDirectory(path);
  if (exists) refuseOtherAuthority(path, authority, from.name);
  // The operator may know this host by another name than the members do.
  const ownName = hostOf(
    listedMembers(first.env).find(({ id }) => String(id) === first.env?.['SEXTON_MEMBER_ID'])?.address ??
      `${from.name}:`,
  );
  const before = exists ? tryDecode(() => readSettings(path)) : undefined;
  const hosts = hostNames.map((name) => ({
    ...parseHost(`SEXTON_MEMBERS of ${from.name}`, name),
    user: before?.hosts.find((each) => each.name === name)?.user ?? from.user,
  }));
  const others = hosts.filter(({ name }) => name !== ownName);
  await ssh.connect(others);
  const down = others.filter(({ name }) => ssh.failureOf(name) !== undefined);
  const rest = await allInOrder(
    others.filter((host) => !down.includes(host)).map(({ name }) => readHostFacts(ssh, name, [])),
  );
  const taken = planTakeOver(
    [{ ...first, name: ownName }, ...rest],
    exists ? tryDecode(() => readApplied(path)) : undefined,
  );
  for (const [name, own] of taken.own) refuseUnusable(`the settings of ${name}`, { ...taken.common, ...own });

  const admin = withAdminToken(path, withoutRevoked(taken));
  const files = new Map([
    [AUTHORITY_FILE, authority],
    [ACCESS_FILE, admin.access],
    [ADMIN_TOKEN_FILE, `${admin.token}\n`],
    [SETTINGS_FILE, settingsText(clusterId, hosts, taken.common)],
  ]);
  const ownFiles = [...taken.own].filter(([, own]) => Object.keys(own).length > 0);
  for (const [name, own] of taken.own)
    if (Object.keys(own).length > 0 || existsSync(join(path, hostFileOf(name))))
      files.set(hostFileOf(name), envFileText(own));
  if (options.authority !== undefined) {
    const { key } = readSigner(
      options.authority,
      parseCertificates(Buffer.from(authority)).certificates,
      '--authority',
    );
    files.set(AUTHORITY_KEY_FILE, key.export({ type: 'pkcs8', format: 'pem' }));
  }
  const changed = [...taken.own].flatMap(([name, own]) =>
    before === undefined
      ? []
      : differingNames(tryDecode(() => before.chosenFor(name)) ?? {}, { ...taken.common, ...own }),
  );
  // It comes last, so that an interrupted run leaves a directory that is still refused as stale.
  files.set(APPLIED_FILE, appliedText(taken.applied));
  const replaced = exists ? replaceFiles(path, files) : [];
  if (!exists) createDirectory(path, files);
  return [
    `The cluster is ${clusterId}, on ${hostNames.join(', ')}.`,
    ...down.map(
      ({ name }) =>
        `${name} cannot be reached, so repeat this command when it is back: ${ssh.failureOf(name)}`,
    ),
    ...ownFiles.map(
      ([name, own]) =>
        `${hostFileOf(name)} has the settings in which that host differs: ${Object.keys(own).join(', ')}.`,
    ),
    ...(changed.length > 0
      ? [`The directory had other values for ${[...new Set(changed)].join(', ')}.`]
      : []),
    ...replaced.map(
      (name) => `Your ${name} is kept as ${name}.before. Repeat the changes that you had not applied.`,
    ),
    ...admin.notes,
    ...(existsSync(join(path, AUTHORITY_KEY_FILE))
      ? []
      : [
          'The directory has no ca.key, so it can neither renew certificates nor prepare a new host. If you have that key, copy it there.',
        ]),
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

/** Hosts have only the hashes of tokens. Whoever is root on them may give itself a new one. */
function withAdminToken(
  path: string,
  access: string,
): { readonly access: string; readonly token: string; readonly notes: readonly string[] } {
  const kept = tryDecode(() => parseTokenFile(readFileSync(join(path, ADMIN_TOKEN_FILE))));
  if (kept !== undefined && admitsAdmin(access, kept)) return { access, token: kept, notes: [] };
  const { token, hash } = createToken();
  const notes = [`${ADMIN_TOKEN_FILE} is a new token, and works after 'sexton cluster apply'.`];
  const rotated = tryDecode(() => addTokenTo(access, ADMIN, ADMIN, hash).text);
  if (rotated === undefined || !admitsAdmin(rotated, token)) {
    const entry = { role: ADMIN, tokens: [hash] };
    // The name may belong to a principal with fewer rights.
    const added = tryDecode(() => addPrincipal(access, { name: ADMIN, ...entry }));
    return {
      access: added ?? addPrincipal(access, { name: `${ADMIN}-${hash.slice(0, 6)}`, ...entry }),
      token,
      notes,
    };
  }
  const old = [...parseAccessRules(access).tokens].filter(([, { principal }]) => principal.name === ADMIN);
  const advice = old.map(
    ([id]) => `If the earlier token of ${ADMIN} is lost, revoke it: sexton token revoke ${id}`,
  );
  return { access: rotated, token, notes: [...notes, ...advice] };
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
