/** Takes from the env file of Parseable, or of a member, the settings that Sexton uses. */
import { parseVariables } from '../../../shared/env-file.js';
import { decodeText, FileProblem, readUserFile } from '../../../shared/user-file.js';

/** Other variables, such as PATH or LD_PRELOAD, are meant for Parseable's own process. */
const USED: readonly RegExp[] = [
  /^P_(ADDR|MODE|USERNAME|PASSWORD|TLS_CERT_PATH|TLS_KEY_PATH|OIDC_CLIENT_ID|ORIGIN_URI|FS_DIR|GCS_BUCKET)$/,
  /^P_S3_(URL|BUCKET|REGION|ACCESS_KEY|SECRET_KEY|PATH_STYLE|SSEC_ENCRYPTION_KEY|TLS_SKIP_VERIFY)$/,
  /^P_AZR_(URL|ACCOUNT|CONTAINER|ACCESS_KEY|CLIENT_ID|CLIENT_SECRET|TENANT_ID)$/,
  /^SEXTON_/i,
  // The libraries for object stores read these, to find their credentials and their way to the store.
  /^(AWS_|AZURE_|IDENTITY_|MSI_)/,
  /^(S3_PROXY_URL|IMDS_ENDPOINT|DEFAULT_IDENTITY_CLIENT_ID|HOME|SSL_CERT_FILE)$/,
  /^(HTTPS?|ALL|NO)_PROXY$/i,
  // These come too late for Node, and the caller warns of that.
  /^NODE_(EXTRA_CA_CERTS|OPTIONS|USE_SYSTEM_CA)$/,
];

/** Throws INVALID_ARGUMENT. */
export function readEnvFile(path: string): Record<string, string> {
  const ifMissing =
    "If Parseable has no env file, leave the flag out: Sexton then uses the P_ variables of this shell, or Parseable's defaults";
  return readUserFile({ field: '--parseable-env', path, ifMissing }, parseEnvFile);
}

/** Throws INVALID_ARGUMENT. */
export function readMemberEnvFile(path: string): Record<string, string> {
  return readUserFile({ field: '--member-env', path }, (bytes) => parseVariables(decodeText(bytes), isUsed));
}

function isUsed(name: string): boolean {
  return USED.some((names) => names.test(name));
}

/** Throws FileProblem. */
export function parseEnvFile(bytes: Buffer): Record<string, string> {
  const text = decodeText(bytes);
  const found = parseVariables(text, isUsed);
  // With the wrong file, Parseable's defaults would apply without a word.
  if (Object.keys(found).length === 0 && !/^[ \t]*(export[ \t]+)?P_\w+[ \t]*=/m.test(text))
    throw new FileProblem("has none of Parseable's settings, which are lines such as P_USERNAME=admin");
  return found;
}
