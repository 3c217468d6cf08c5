/**
 * The access control that `sexton parseable run` gives its member if the operator has no access file. Loopback keeps out only other
 * machines. The tokens are files in `--data-dir` that only the command's user, and root, can read.
 */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errorText } from '../../../shared/error-text.js';
import { ADDRESS_FILE, type OwnPrincipal, tokenFileOf } from './own-tokens.js';
import { using } from './data-directory.js';
import type { Variables } from './settings.js';

const ACCESS_FILE = 'access.json';
/** A member with an access file must also tell other members from strangers. */
const SECRET_FILE = 'cluster.secret';
const SECRET_BYTES = 32;

const ROLES: Readonly<Record<OwnPrincipal, string>> = {
  admin: 'admin',
  approver: 'admin',
  parseable: 'operator',
  prometheus: 'reader',
};

/** `hash` is the token's entry in an access file. */
export type CreateToken = () => { readonly token: string; readonly hash: string };

export function hasOwnAccess(directory: string): boolean {
  return existsSync(join(directory, ACCESS_FILE));
}

/** Leaves an existing access file alone, because an operator may have added to it. Throws INVALID_ARGUMENT. */
export async function createOwnAccess(directory: string, createToken: CreateToken): Promise<void> {
  if (hasOwnAccess(directory)) return;
  const principals = [];
  for (const name of Object.keys(ROLES) as OwnPrincipal[]) {
    const { token, hash } = createToken();
    await writePrivately(tokenFileOf(directory, name), token);
    principals.push({ name, role: ROLES[name], tokens: [hash] });
  }
  await writePrivately(join(directory, SECRET_FILE), randomBytes(SECRET_BYTES).toString('hex'));
  // It comes last, so that the next start repeats an interrupted one.
  await writePrivately(join(directory, ACCESS_FILE), JSON.stringify({ principals }, undefined, 2));
}

/** The settings of the parts. Members that already prove themselves in another way keep it. */
export function ownAccessVariables(directory: string, env: Variables): Variables {
  const hasProof = Boolean(env['SEXTON_CLUSTER_SECRET_FILE']) || Boolean(env['SEXTON_TLS_CLIENT_CA_FILE']);
  return {
    SEXTON_ACCESS_FILE: join(directory, ACCESS_FILE),
    SEXTON_TOKEN_FILE: tokenFileOf(directory, 'parseable'),
    ...(!hasProof && { SEXTON_CLUSTER_SECRET_FILE: join(directory, SECRET_FILE) }),
  };
}

/**
 * Tells the command line at which address the tokens are valid, but only while the member is kept running: afterwards another
 * program may take its port. Undefined: the tokens are not in use. A full or read-only disk must not keep the member down.
 */
export async function whilePublished(
  directory: string,
  address: string | undefined,
  warn: (text: string) => void,
  keepMember: () => Promise<void>,
): Promise<void> {
  await publishAddress(directory, address).catch((error: unknown) =>
    warn(`commands may need --token-file: ${errorText(error)}`),
  );
  try {
    await keepMember();
  } finally {
    await publishAddress(directory, undefined).catch((error: unknown) =>
      warn(`commands still send their token to the stopped member's address: ${errorText(error)}`),
    );
  }
}

/** Throws INVALID_ARGUMENT. */
export function publishAddress(directory: string, address: string | undefined): Promise<void> {
  const path = join(directory, ADDRESS_FILE);
  if (address !== undefined) return writePrivately(path, address);
  return using(() => rm(path, { force: true }));
}

/** A new file takes the place of an old one, whose mode may be wider. */
function writePrivately(path: string, text: string): Promise<void> {
  const draft = `${path}.new`;
  return using(async () => {
    await rm(draft, { force: true });
    await writeFile(draft, `${text}\n`, { flag: 'wx', mode: 0o600, flush: true });
    await rename(draft, path);
  });
}
