/**
 * The directory on the operator's machine. It says what is wanted, and has neither a member's id nor the present name of the cluster.
 * Those are read from the hosts in each run, so that a stale copy cannot bring back an old cluster.
 */
import type { X509Certificate } from 'node:crypto';
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAccessRules } from '../../../service/access/access-rules.js';
import { matchesToken } from '../../../service/access/tokens.js';
import { invalidArgument } from '../../../shared/errors.js';
import { parseCertificates, parsePrivateKey } from '../../../shared/pem-file.js';
import { tryDecode } from '../../../shared/try-decode.js';
import {
  ACCESS_FILE_BYTES_MAX,
  decodeText,
  FileProblem,
  parseTokenFile,
  readUserFile,
} from '../../../shared/user-file.js';
import type { Applied } from '../plan/types.js';
import type { Signer } from './certificates.js';
import {
  ACCESS_FILE,
  ADMIN_TOKEN_FILE,
  APPLIED_FILE,
  AUTHORITY_FILE,
  AUTHORITY_KEY_FILE,
  isClusterDirectory,
} from './location.js';
import { readSettings, type Settings } from './settings.js';

export interface ClusterDirectory {
  readonly path: string;
  readonly settings: Settings;
  /** In PEM. */
  readonly authority: string;
  readonly authorities: readonly X509Certificate[];
  /** Undefined: the authority's key is kept elsewhere. */
  readonly signer: Signer | undefined;
  readonly access: string;
  readonly applied: Applied;
}

/** Throws INVALID_ARGUMENT. */
export function readClusterDirectory(path: string): ClusterDirectory {
  if (!isClusterDirectory(path))
    throw invalidArgument('--cluster', `${path} is not a cluster directory; 'sexton cluster init' makes one`);
  const { pem, certificates } = read(path, AUTHORITY_FILE, parseCertificates);
  const access = read(path, ACCESS_FILE, decodeText);
  if (!admitsAdmin(access, read(path, ADMIN_TOKEN_FILE, parseTokenFile)))
    throw invalidArgument(
      '--cluster',
      `${join(path, ACCESS_FILE)} does not admit ${ADMIN_TOKEN_FILE} as an admin without limits, so the next change would lock you out. ` +
        `Put such a token into ${join(path, ADMIN_TOKEN_FILE)}`,
    );
  return {
    path,
    settings: readSettings(path),
    authority: pem,
    authorities: certificates,
    signer: existsSync(join(path, AUTHORITY_KEY_FILE)) ? readSigner(path, certificates) : undefined,
    access,
    applied: readApplied(path),
  };
}

/** Throws INVALID_ARGUMENT if a member would refuse the access file. */
export function admitsAdmin(access: string, token: string): boolean {
  return parseAccessRules(access)
    .tokens.values()
    .some(
      ({ hash, principal }) => matchesToken(hash, token) && principal.role === 'admin' && !principal.streams,
    );
}

/** Throws INVALID_ARGUMENT. */
export function readSigner(
  directory: string,
  authorities: readonly X509Certificate[],
  field = '--cluster',
): Signer {
  return readUserFile({ field, path: join(directory, AUTHORITY_KEY_FILE) }, (bytes) => {
    const key = parsePrivateKey(bytes);
    const certificate = authorities.find((each) => each.checkPrivateKey(key));
    if (certificate === undefined)
      throw new FileProblem("is not the key of the cluster's certificate authority");
    return { certificate, key };
  });
}

export function readApplied(directory: string): Applied {
  const ifMissing = "'sexton cluster init --from HOST' writes it again";
  return readUserFile({ field: '--cluster', path: join(directory, APPLIED_FILE), ifMissing }, (bytes) => {
    const applied = tryDecode(() => JSON.parse(decodeText(bytes)) as Partial<Applied> | null);
    const { marks, revokedTokenIds, hasRun } = applied ?? {};
    if (!Array.isArray(marks) || !Array.isArray(revokedTokenIds) || typeof hasRun !== 'boolean')
      throw new FileProblem(`is damaged; remove it, and ${ifMissing}`);
    return { marks, revokedTokenIds, hasRun };
  });
}

export function appliedText(applied: Applied): string {
  return `${JSON.stringify(applied, undefined, 2)}\n`;
}

/** An interruption leaves the old file or the new one. */
export function writeInDirectory(directory: string, name: string, text: string): void {
  const partial = join(directory, `.${name}.partial`);
  writeFileSync(partial, text, { mode: 0o600, flush: true });
  renameSync(partial, join(directory, name));
}

function read<T>(directory: string, name: string, parse: (bytes: Buffer) => T): T {
  return readUserFile(
    { field: '--cluster', path: join(directory, name), bytesMax: ACCESS_FILE_BYTES_MAX },
    parse,
  );
}
