/** Derives from Parseable's own variables where it is and where its data is, with Parseable's defaults. */
import { existsSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { WRITER_LAYOUT } from '../../../service/bucket-layout/layouts.js';
import { invalidArgument } from '../../../shared/errors.js';
import { isHostPort } from '../../../shared/host-port.js';
import { parseNodeUrl } from '../node-address.js';
import type { Credentials } from '../parseable-node.js';

export type Variables = Readonly<Record<string, string | undefined>>;

export interface Deployment {
  /** The URL of the standalone node, or of the query node. */
  readonly url: string;
  /** The ingest nodes. The list is empty if Parseable is standalone. */
  readonly ingest: readonly string[];
  readonly credentials: Credentials;
  /** The helper finds the nodes itself. */
  readonly isDiscovered?: boolean;
}

export interface NodeFlags {
  readonly node: string | undefined;
  readonly query: string | undefined;
  readonly ingest: readonly string[];
}

/** Throws INVALID_ARGUMENT. */
export function deploymentOf({ node, query, ingest }: NodeFlags, env: Variables): Deployment {
  const credentials = { username: env['P_USERNAME'] || 'admin', password: env['P_PASSWORD'] || 'admin' };
  if (node !== undefined) {
    if (ingest.length > 0 || query !== undefined)
      throw invalidArgument(
        '--node',
        'is for a standalone Parseable; use either --node, or --ingest and --query',
      );
    return { url: parseNodeUrl(node, '--node'), ingest, credentials };
  }
  const mode = env['P_MODE'] || 'all';
  if (mode === 'all' && query === undefined && ingest.length === 0)
    return { url: ownUrl(env), ingest, credentials };
  if (ingest.length === 0)
    throw invalidArgument(
      '--ingest',
      'is missing: name every ingest node of a distributed Parseable. The gateway needs them even with --discover',
    );
  if (query === undefined && mode !== 'query')
    throw invalidArgument('--query', 'is missing: name the query node, or use its settings (P_MODE=query)');
  return {
    url: query === undefined ? ownUrl(env) : parseNodeUrl(query, '--query'),
    ingest: ingest.map((each) => parseNodeUrl(each, '--ingest')),
    credentials,
    ...(env['SEXTON_DISCOVER'] && { isDiscovered: true }),
  };
}

/** The node whose settings these are, on this machine. */
function ownUrl(env: Variables): string {
  const address = env['P_ADDR'] || '0.0.0.0:8000';
  if (!isHostPort(address)) throw invalidArgument('P_ADDR', 'is not host:port, such as 0.0.0.0:8000');
  const scheme = env['P_TLS_CERT_PATH'] && env['P_TLS_KEY_PATH'] ? 'https' : 'http';
  return parseNodeUrl(`${scheme}://${onThisMachine(address)}`, 'P_ADDR');
}

/** Where this machine reaches its own listener. */
export function onThisMachine(listener: string): string {
  return listener.replace(/^0\.0\.0\.0:/, '127.0.0.1:').replace(/^\[::\]:/, '[::1]:');
}

const STORE_VARIABLES = ['P_S3_BUCKET', 'P_AZR_CONTAINER', 'P_GCS_BUCKET', 'P_FS_DIR'] as const;

/** The working directory in Parseable's own systemd units. */
const PARSEABLE_WORKING_DIRECTORY = '/usr/local';

export interface FoundStore {
  /** The location of the store, in the syntax of `--object-store`. */
  readonly location: string;
  /** Why the location may be wrong, with the remedy. */
  readonly doubt?: string;
}

/** Returns Parseable's store, for a command that cannot wait until Parseable creates its directory. Throws INVALID_ARGUMENT. */
export function objectStoreOf(env: Variables, field = '--object-store'): string {
  const { location, doubt } = findObjectStore(env, field);
  if (doubt !== undefined && !existsSync(location.slice('local:'.length)))
    throw invalidArgument(field, `is needed, because Parseable's store was not found. ${doubt}`);
  return location;
}

/** Parseable's `local-store`, if the variables name no bucket and the directory is certain or has Parseable's files. */
export function parseableDirectoryOf(env: Variables): string | undefined {
  if (STORE_VARIABLES.some((name) => name !== 'P_FS_DIR' && env[name])) return undefined;
  const { location, doubt } = findObjectStore(env);
  const deployment = join(location.slice('local:'.length), WRITER_LAYOUT.deployment.key);
  return doubt === undefined || existsSync(deployment) ? location : undefined;
}

/** Parseable selects its store by a command, which its variables do not show. Throws INVALID_ARGUMENT. */
export function findObjectStore(
  env: Variables,
  field = '--object-store',
  workingDirectories: readonly string[] = [process.cwd(), PARSEABLE_WORKING_DIRECTORY],
): FoundStore {
  const [name = 'P_FS_DIR', other] = STORE_VARIABLES.filter((each) => env[each]);
  if (other !== undefined)
    throw invalidArgument(
      field,
      `is needed, because both ${name} and ${other} are set: name the store that Parseable uses`,
    );
  if (name === 'P_GCS_BUCKET')
    throw invalidArgument(
      field,
      "is needed for GCS: use 's3://BUCKET?endpoint=https://storage.googleapis.com', with an HMAC key in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
    );
  if (name === 'P_FS_DIR') return findDirectory(env[name] || undefined, workingDirectories);
  return { location: `${name === 'P_S3_BUCKET' ? 's3' : 'azure'}://${env[name]}` };
}

/** A relative directory is below Parseable's working directory, which its variables do not show either. */
function findDirectory(setting: string | undefined, workingDirectories: readonly string[]): FoundStore {
  const path = setting ?? './data';
  if (isAbsolute(path)) return { location: `local:${resolve(path)}` };
  const candidates = [...new Set(workingDirectories.map((each) => resolve(each, path)))];
  const found = candidates.find((each) => existsSync(join(each, WRITER_LAYOUT.deployment.key)));
  const looked = `Sexton has looked at ${candidates.join(' and ')}`;
  const remedy = "run this command in Parseable's working directory, or set P_FS_DIR to the absolute path";
  return {
    location: `local:${found ?? candidates[0]}`,
    doubt:
      setting === undefined
        ? `No store is set (${STORE_VARIABLES.join(', ')}), so ${looked}. ` +
          'It reads an env file only if --parseable-env names it. If Parseable asked for its settings, it saved them as .parseable.env in its working directory. ' +
          `If it uses its default directory ${path}, ${remedy}`
        : `P_FS_DIR is relative, so Parseable keeps its data in ${path} below its own working directory. ${looked}: ${remedy}`,
  };
}

/**
 * After a login with OIDC, the provider sends the browser to P_ORIGIN_URI, or without it to P_ADDR. The console then works past the
 * gateway. Returns a warning if that is likely. A proxy may stand in front of the gateway, so only Parseable's own port is suspicious.
 */
export function oidcWarning(env: Variables, { url }: Deployment, gateway: string): string | undefined {
  if (!env['P_OIDC_CLIENT_ID']) return undefined;
  const origin = env['P_ORIGIN_URI'] ?? '';
  const portOf = (of: string): string => (URL.canParse(of) ? new URL(of).port : '');
  const isOfNode =
    portOf(origin) !== '' && portOf(origin) === portOf(url) && portOf(origin) !== portOf(gateway);
  if (origin !== '' && !isOfNode) return undefined;
  return (
    `Parseable uses OIDC, and P_ORIGIN_URI ${isOfNode ? "has Parseable's own port" : 'is not set'}. After a login, the browser therefore bypasses the gateway, and its deletes cannot be undone. ` +
    `Set P_ORIGIN_URI to the URL at which browsers reach the gateway (on this machine, ${gateway}), ` +
    'allow that URL with the path /api/v1/o/code as a redirect URI at your provider, and restart Parseable'
  );
}
