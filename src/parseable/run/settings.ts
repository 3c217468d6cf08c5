/** Derives from Parseable's own variables where it is and where its data is, with the defaults of version 2.9.5. */
import { resolve } from 'node:path';
import { invalidArgument } from '../../shared/errors.js';
import { isHostPort } from '../../shared/host-port.js';
import { parseNodeUrl } from '../node-address.js';
import type { Credentials } from '../parseable-node.js';

export type Variables = Readonly<Record<string, string | undefined>>;

export interface Deployment {
  /** The URL of the standalone node, or of the query node. */
  readonly url: string;
  /** Empty: Parseable is standalone. */
  readonly ingest: readonly string[];
  readonly credentials: Credentials;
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
      throw invalidArgument('--node', 'is a complete Parseable; use either --node, or --ingest and --query');
    return { url: parseNodeUrl(node, '--node'), ingest, credentials };
  }
  const mode = env['P_MODE'] || 'all';
  if (mode === 'all' && query === undefined && ingest.length === 0)
    return { url: ownUrl(env), ingest, credentials };
  if (ingest.length === 0)
    throw invalidArgument('--ingest', 'is missing: name every ingest node of a distributed Parseable');
  if (query === undefined && mode !== 'query')
    throw invalidArgument('--query', 'is missing: name the query node, or use its settings (P_MODE=query)');
  return {
    url: query === undefined ? ownUrl(env) : parseNodeUrl(query, '--query'),
    ingest: ingest.map((each) => parseNodeUrl(each, '--ingest')),
    credentials,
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

/** As for `--object-store`. Parseable selects its store by a command, which its variables do not show. Throws INVALID_ARGUMENT. */
export function objectStoreOf(env: Variables, field = '--object-store'): string {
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
  if (name === 'P_FS_DIR') return `local:${resolve(env[name] || 'data')}`;
  return `${name === 'P_S3_BUCKET' ? 's3' : 'azure'}://${env[name]}`;
}
