/** `sexton token`: bearer tokens for the access file of `sexton serve`. */
import { existsSync, realpathSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { Argument } from 'commander';
import {
  ACCESS_FILE,
  clusterDirectoryPath,
  isClusterDirectory,
} from '../../addons/cluster/directory/location.js';
import type { Role } from '../../service/access/roles.js';
import type { ShownPrincipal } from '../../service/access/token-entries.js';
import { errorText } from '../../shared/error-text.js';
import { invalidArgument } from '../../shared/errors.js';
import { quoted, shellWord } from '../../shared/text.js';
import { ACCESS_FILE_BYTES_MAX, decodeText, readUserFile } from '../../shared/user-file.js';
import { OUTPUT } from '../client-command.js';
import { commandGroup, localCommand } from '../command.js';
import { CLUSTER, defaultAccessFile, findClusterDirectory } from '../flags/cluster-directory.js';
import { VALIDATE_ONLY } from '../flags/common.js';
import { flag, type FlagValues } from '../flags/flag.js';
import type { CliIo } from '../io.js';
import { type ListFormat, printPages } from '../terminal/print.js';

const CREATE_HELP = `
The client reads the token from a file (--token-file). Each node needs the entry in its access file (--access-file of 'sexton
serve'), which has no secrets. After 'sexton cluster init', the entry goes into the cluster directory, and 'sexton cluster apply'
sends it. Otherwise, without --token-to and --entry-to both are shown, and stored nowhere.

To replace a token without an interruption: create the new one with --rotate, give every node the access file, give the client
the new token, and then revoke the old one.

Examples:
  sexton token create --name alice --role admin
  sexton token create --name alice --role admin --token-to alice.token --entry-to access.json
  sexton token create --name alice --rotate --token-to alice-2.token --entry-to access.json`;

const LIST_HELP = `
It shows the file, which the nodes may not have yet. A principal without a token, a certificate or a JWT has no access.
The id of a token is no secret; 'sexton token revoke ID' takes it.

Examples:
  sexton token list
  sexton token list --access-file access.json -o json`;

const REVOKE_HELP = `
The id of a token is its middle part (sexton_ID_...), and the first part of its entry in the access file. A node refuses the token
within 10 seconds after it can read the changed file. Kubernetes needs a minute or two to update a mounted Secret, and never updates
a subPath. The principal stays. To give it a new token, create one with --rotate.

Examples:
  sexton token revoke 3f9c0a1b2d4e5f60 --access-file access.json
  sexton token revoke alice --access-file access.json`;

const DISTRIBUTE_ADVICE =
  'Give every node the changed file. It takes effect within 10 seconds after the node can read it.\n' +
  'A Kubernetes Secret needs a minute or two more. A container that mounts only the file does not see a copy that replaces it.\n';

const BY_DEFAULT = 'default: that of the cluster directory';

const ROLES = ['reader', 'ingest', 'operator', 'admin'] satisfies Role[];

const CREATE_FLAGS = [
  flag('--name <name>', 'name of the person or program that will use the token', { isRequired: true }),
  flag('--role <role>', 'role that decides what the token allows; required without --rotate', {
    choices: ROLES,
  }),
  flag('--rotate', 'give a principal in --entry-to one more token; its old ones stay valid'),
  flag('--token-to <file>', 'write the token to a new file, and do not show it'),
  flag('--entry-to <file>', 'add the entry to this access file; create the file if it is missing'),
  CLUSTER,
];
type CreateFlags = FlagValues<typeof CREATE_FLAGS>;

const createCommand = localCommand({
  name: 'create',
  description: 'create a token; needs no node',
  flags: CREATE_FLAGS,
  help: CREATE_HELP,
  run: (io, flags) =>
    create(io, { ...flags, entryTo: flags.entryTo ?? defaultAccessFile(flags.cluster, io.env) }),
});

const listCommand = localCommand({
  name: 'list',
  description: 'show who has access, from an access file; needs no node',
  effect: 'reads',
  flags: [flag('--access-file <path>', `the access file to show; ${BY_DEFAULT}`), CLUSTER, OUTPUT],
  help: LIST_HELP,
  run: (io, flags) => list(io, accessFileOf(io, flags), flags.output),
});

const revokeCommand = localCommand({
  name: 'revoke',
  description: 'withdraw a token from an access file; needs no node',
  argument: new Argument('<id-or-name>', 'the id of a token, or the name of a principal for all its tokens'),
  flags: [flag('--access-file <path>', `the access file to change; ${BY_DEFAULT}`), CLUSTER, VALIDATE_ONLY],
  help: REVOKE_HELP,
  run: (io, flags, which: string) => revoke(io, which, flags),
});

export const tokenCommands = commandGroup(
  'token',
  'create, list and revoke bearer tokens for access control',
  [createCommand, listCommand, revokeCommand],
);

async function create(io: CliIo, flags: CreateFlags): Promise<void> {
  const { tokenTo, entryTo } = flags;
  const { createToken } = await import('../../service/access/tokens.js');
  const { token, hash } = createToken();
  // The entry is checked before the token is written, because a refused entry must leave nothing behind.
  const { text, output } = await (flags.rotate === true ? rotated(flags, hash) : added(flags, hash));
  if (tokenTo !== undefined) await write('--token-to', tokenTo, `${token}\n`, { flag: 'wx', mode: 0o600 });
  try {
    if (entryTo !== undefined) await write('--entry-to', entryTo, text);
  } catch (error) {
    if (tokenTo !== undefined) await rm(tokenTo);
    throw error;
  }
  if (tokenTo === undefined) io.stdout(`Token, shown only now:\n  ${token}\n`);
  io.stdout(output);
  // Not on stdout, from which a script may read the token.
  if (entryTo !== undefined) io.stderr(`Changed ${entryTo}. ${distributeAdvice(io, entryTo)}`);
}

interface Change {
  /** The text of the access file. */
  readonly text: string;
  readonly output: string;
}

async function added({ name, role, entryTo }: CreateFlags, hash: string): Promise<Change> {
  if (role === undefined) throw invalidArgument('--role', `is required: one of ${ROLES.join(', ')}`);
  const { addPrincipal } = await import('../../service/access/token-entries.js');
  const entry = { name, role, tokens: [hash] };
  const before = entryTo !== undefined && existsSync(entryTo) ? read('--entry-to', entryTo) : '';
  const shown = `Entry for "principals" in the access file:\n  ${JSON.stringify(entry)}\n`;
  return {
    text: addPrincipal(before.trim() === '' ? '{}' : before, entry),
    output: entryTo === undefined ? shown : '',
  };
}

async function rotated({ name, role, entryTo }: CreateFlags, hash: string): Promise<Change> {
  if (entryTo === undefined) throw invalidArgument('--entry-to', 'is required with --rotate');
  const { addTokenTo, idsOf } = await import('../../service/access/token-entries.js');
  const { text, before } = addTokenTo(read('--entry-to', entryTo), name, role, hash);
  const commands = idsOf(before).map(
    (id) => `  sexton token revoke ${id} --access-file ${quoted(entryTo)}\n`,
  );
  const lead =
    'The old token stays valid. When the nodes have the access file and the client has the new token, run:\n';
  return { text, output: commands.length === 0 ? '' : lead + commands.join('') };
}

const PRINCIPALS: ListFormat<ShownPrincipal> = {
  columns: [{ title: 'NAME' }, { title: 'ROLE' }, { title: 'LIMITED TO' }, { title: 'RECOGNISED BY' }],
  row: (principal) => [principal.name, principal.role, limitsText(principal), credentialsText(principal)],
};

function limitsText({ tenants = [], namePrefixes = [] }: ShownPrincipal): string {
  const limits = [
    ...tenants.map((tenant) => `tenant ${quoted(tenant)}`),
    ...namePrefixes.map((prefix) => `${prefix}*`),
  ];
  return limits.length === 0 ? '-' : limits.join(', ');
}

function credentialsText({ tokenIds, certificates, subjects }: ShownPrincipal): string {
  const credentials = [
    ...tokenIds.map((id) => `token ${id}`),
    ...certificates.map((name) => `certificate ${name}`),
    ...subjects.map(({ issuer, subject }) => `JWT ${subject} from ${issuer}`),
  ];
  return credentials.length === 0 ? 'nothing: no access' : credentials.join(', ');
}

async function list(io: CliIo, path: string, output: 'table' | 'json'): Promise<void> {
  const { listPrincipals } = await import('../../service/access/token-entries.js');
  await printPages(io, output, [listPrincipals(read('--access-file', path))], PRINCIPALS);
}

interface FileFlags {
  readonly accessFile: string | undefined;
  readonly cluster: string | undefined;
}

async function revoke(
  io: CliIo,
  which: string,
  flags: FileFlags & { readonly validateOnly: boolean },
): Promise<void> {
  const path = accessFileOf(io, flags);
  const { removeTokens } = await import('../../service/access/token-entries.js');
  const { text, before, ids } = removeTokens(read('--access-file', path), which);
  refuseCopy(path, ids, findClusterDirectory(flags.cluster, io.env));
  if (flags.validateOnly) {
    io.stdout(`Nothing was changed. These tokens of ${before.name} would be revoked: ${ids.join(', ')}\n`);
    return;
  }
  await write('--access-file', path, text);
  for (const id of ids) io.stdout(`Revoked the token ${id} of ${before.name}.\n`);
  if (before.certificates !== undefined || (before.subjects ?? []).length > 0)
    io.stdout(
      `${before.name} can still use a certificate or a JWT; remove these from the file to end that.\n`,
    );
  io.stdout(distributeAdvice(io, path));
}

/** The members get the file of the cluster directory, so a token that is revoked only in an older copy would still work. */
function refuseCopy(path: string, ids: readonly string[], directory: string | undefined): void {
  if (directory === undefined) return;
  const applied = join(directory, ACCESS_FILE);
  if (!existsSync(applied) || realpathSync(applied) === realpathSync(path)) return;
  const text = read('--cluster', applied);
  const id = ids.find((each) => text.includes(each));
  if (id !== undefined)
    throw invalidArgument(
      '--access-file',
      `the token ${id} is also in ${applied}, which is the file that the members get. Revoke it there first: sexton token revoke ${id} --cluster ${shellWord(directory)}`,
    );
}

function accessFileOf(io: CliIo, flags: FileFlags): string {
  const path = flags.accessFile ?? defaultAccessFile(flags.cluster, io.env);
  if (path === undefined)
    throw invalidArgument(
      '--access-file',
      io.env['SEXTON_ENDPOINTS']
        ? 'is required while SEXTON_ENDPOINTS names no host of a cluster directory'
        : 'is required without a cluster directory',
    );
  return path;
}

function distributeAdvice({ env }: CliIo, path: string): string {
  const directory = dirname(resolve(path));
  if (!isClusterDirectory(directory) || resolve(path) !== resolve(directory, ACCESS_FILE))
    return DISTRIBUTE_ADVICE;
  const isUsual = directory === clusterDirectoryPath(env['SEXTON_CLUSTER'] || undefined, env);
  const apply = isUsual ? 'sexton cluster apply' : `sexton cluster apply --cluster ${shellWord(directory)}`;
  return `The members know nothing of this change until you run:\n  ${apply}\n`;
}

function read(field: string, path: string): string {
  return readUserFile({ field, path, bytesMax: ACCESS_FILE_BYTES_MAX }, decodeText);
}

/** Writes the file in place, because a container that has mounted the file would not see another one that is renamed to its name. */
async function write(flag: string, file: string, text: string, options: object = {}): Promise<void> {
  try {
    await writeFile(file, text, options);
  } catch (error) {
    throw invalidArgument(flag, `cannot write ${file}: ${errorText(error)}`, error);
  }
}
