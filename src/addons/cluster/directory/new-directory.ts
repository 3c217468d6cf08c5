/** `sexton cluster init`: makes the directory of a new cluster. It contacts no host. */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { addPrincipal } from '../../../service/access/token-entries.js';
import { createToken } from '../../../service/access/tokens.js';
import { parseBucketPath, parseObjectStoreUrl } from '../../../service/objectstore/object-store-url.js';
import { systemClock } from '../../../shared/clock.js';
import { invalidArgument } from '../../../shared/errors.js';
import { silentLogger } from '../../../shared/logger.js';
import { WebhookUrl } from '../../webhook/webhook-url.js';
import { refusal } from '../failure.js';
import type { Host } from '../host.js';
import type { Variables } from '../member-env.js';
import { newAuthority } from './certificates.js';
import { appliedText, writeInDirectory } from './cluster-directory.js';
import {
  ACCESS_FILE,
  APPLIED_FILE,
  AUTHORITY_FILE,
  AUTHORITY_KEY_FILE,
  isClusterDirectory,
  SETTINGS_FILE,
} from './location.js';
import { readSettings, settingsText } from './settings.js';

/** No admin may approve or hasten the purge of their own delete, so there are two. */
const PRINCIPALS = { admin: 'admin', approver: 'admin', ingest: 'ingest', prometheus: 'reader' };

/** What the members need from the operator's environment to reach each kind of store. */
const STORE_VARIABLES = {
  's3://':
    /^(AWS_(ACCESS_KEY_ID|SECRET_ACCESS_KEY|REGION|DEFAULT_REGION|ENDPOINT_URL|ENDPOINT_URL_S3)|P_S3_(URL|REGION|ACCESS_KEY|SECRET_KEY|PATH_STYLE|SSEC_ENCRYPTION_KEY))$/,
  'azure://': /^(AZURE_(STORAGE_\w+|CLIENT_ID|CLIENT_SECRET|TENANT_ID)|P_AZR_\w+)$/,
};
const KEY_OF_SESSION = /^AWS_(ACCESS_KEY_ID|SECRET_ACCESS_KEY)$/;

export interface NewCluster {
  readonly hosts: readonly Host[];
  readonly objectStore: string;
  readonly backupTo: string | undefined;
  /** Each is a URL, `file:PATH` on the operator's machine, or `off`. */
  readonly alarmWebhook: string | undefined;
  readonly noticeWebhook: string | undefined;
  readonly env: NodeJS.ProcessEnv;
}

/** Returns the names of the variables that it has copied from the environment. Throws INVALID_ARGUMENT and ClusterFailure. */
export async function initNew(path: string, cluster: NewCluster): Promise<readonly string[]> {
  const { hosts, objectStore, backupTo, alarmWebhook, noticeWebhook, env } = cluster;
  if (isClusterDirectory(path))
    throw refusal(
      `${path} has a cluster already. Edit its ${SETTINGS_FILE}, or name another directory with --cluster`,
      'sexton cluster apply',
    );
  const copied = storeVariables([objectStore, backupTo ?? ''], env);
  parseObjectStoreUrl(objectStore);
  if (backupTo !== undefined) parseBucketPath(backupTo, env, '--backup-to');
  const common: Variables = {
    SEXTON_OBJECT_STORE: objectStore,
    ...(backupTo !== undefined && { SEXTON_BACKUP_TO: backupTo }),
    ...(alarmWebhook !== undefined && { SEXTON_ALARM_WEBHOOK: webhookUrl('alarm', alarmWebhook) }),
    ...(noticeWebhook !== undefined && { SEXTON_NOTICE_WEBHOOK: webhookUrl('notice', noticeWebhook) }),
    SEXTON_PEER_PORT_OFFSET: '20',
    SEXTON_ACCESS_LOG: '/var/log/sexton/access.log',
    ...(hosts.some(({ name }) => isIPv6(name)) && {
      SEXTON_LISTEN: '[::]:7401',
      SEXTON_HTTP_LISTEN: '[::]:7411',
    }),
    ...copied,
  };
  // The random part tells its data directories from those of any other cluster.
  const name = `sexton-${randomBytes(3).toString('hex')}-1`;
  const authority = await newAuthority(name, Date.now());
  const files = new Map([
    [SETTINGS_FILE, settingsText(name, hosts, common)],
    [AUTHORITY_FILE, authority.certificate],
    [AUTHORITY_KEY_FILE, authority.key],
    [APPLIED_FILE, appliedText({ marks: [], revokedTokenIds: [], hasRun: false })],
  ]);
  let access = '{}';
  for (const [principal, role] of Object.entries(PRINCIPALS)) {
    const { token, hash } = createToken();
    files.set(`${principal}.token`, `${token}\n`);
    access = addPrincipal(access, { name: principal, role, tokens: [hash] });
  }
  createDirectory(path, files.set(ACCESS_FILE, access));
  return Object.keys(copied);
}

/** The directory appears whole or not at all, and only its owner can enter it. Throws INVALID_ARGUMENT. */
export function createDirectory(path: string, files: ReadonlyMap<string, string>): void {
  if (existsSync(path) && readdirSync(path).length > 0)
    throw invalidArgument('--cluster', `${path} is neither empty nor a cluster directory; name another one`);
  mkdirSync(dirname(path), { recursive: true });
  const partial = mkdtempSync(join(dirname(path), `.${basename(path)}-`));
  try {
    for (const [name, text] of files) writeInDirectory(partial, name, text);
    // A value that no later command could read is refused now.
    readSettings(partial);
    renameSync(partial, path);
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
}

/** The keys of a login session would expire within hours. */
function storeVariables(locations: readonly string[], env: NodeJS.ProcessEnv): Variables {
  const patterns = Object.entries(STORE_VARIABLES).filter(([scheme]) =>
    locations.some((each) => each.startsWith(scheme)),
  );
  const isLasting = (name: string): boolean => !env['AWS_SESSION_TOKEN'] || !KEY_OF_SESSION.test(name);
  const entries = Object.entries(env).flatMap(([name, value]) =>
    value && isLasting(name) && patterns.some(([, pattern]) => pattern.test(name))
      ? [[name, value] as const]
      : [],
  );
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

function webhookUrl(topic: 'alarm' | 'notice', setting: string): string {
  if (setting === 'off') return setting;
  const url = new WebhookUrl(topic, setting, { clock: systemClock, logger: silentLogger });
  url.close();
  return url.current;
}
