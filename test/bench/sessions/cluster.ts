/** Starts three members as production runs them: with TLS, tokens, the access log and backups. The stores are directories. */
import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { SextonClient } from '../../../src/client/index.js';
import { LocalCluster } from '../../../src/addons/demo/local-cluster.js';
import { clientTls, pemPath } from '../../support/tls/files.js';
import type { Build } from '../systems/builds.js';
import { IMAGE_FLAGS } from '../systems/image-flags.js';
import { MemberLogs } from './member-logs.js';
import { Member } from './member.js';
import type { Stage } from './stage.js';

/** The streams are named `base-0`, `base-1` and so on. */
export const STREAM_PREFIX = 'base';
const ACCESS_FILE = 'access.json';
const CREATES_AT_ONCE = 100;
const START_LIMIT_MS = 60_000;
/** This is longer than any scene, so that a slow call becomes a figure and not an error. */
const ADMIN_TIMEOUT_MS = 300_000;

export interface Cluster {
  readonly members: readonly Member[];
  readonly endpoints: readonly string[];
  readonly logs: MemberLogs;
  readonly admin: SextonClient;
  readonly ingestTokenFile: string;
  readonly streams: number;
}

export async function startCluster(stage: Stage, build: Build, streams: number): Promise<Cluster> {
  const tokenFile = await createToken(stage, build, 'admin');
  const ingestTokenFile = await createToken(stage, build, 'ingest');
  const { endpoints, members: templates } = await configure(stage);
  const logs = new MemberLogs(templates.map(({ options }) => options));
  stage.cleanup.add(() => logs.close());
  const members = templates.map((template) => new Member(stage, template));
  for (const member of members) member.start(build);

  const admin = new SextonClient({
    endpoints,
    tls: clientTls(),
    tokenFile,
    requestTimeoutMs: ADMIN_TIMEOUT_MS,
  });
  stage.cleanup.add(() => admin.close());
  // Ingest nodes send the cluster's uid with each call, and the first leader needs a moment to choose it.
  const hasStarted = await stage.until(async () => {
    if (logs.read().leaderId === undefined) return false;
    await admin.listStreamsPage({ pageSize: 1 });
    return admin.clusterUid !== '';
  }, START_LIMIT_MS);
  if (!hasStarted) throw new Error(`the cluster has not started within ${START_LIMIT_MS / 1_000} s`);

  const names = Array.from({ length: streams }, (_, at) => `${STREAM_PREFIX}-${at}`);
  while (names.length > 0)
    await Promise.all(names.splice(0, CREATES_AT_ONCE).map((name) => admin.createStream({ name })));
  return { members, endpoints, logs, admin, ingestTokenFile, streams };
}

/** Returns the file with the token. */
async function createToken({ directory }: Stage, { program }: Build, role: string): Promise<string> {
  const tokenFile = join(directory, `${role}.token`);
  const flags = [`--name=${role}`, `--role=${role}`, `--token-to=${tokenFile}`, `--entry-to=${ACCESS_FILE}`];
  await promisify(execFile)(process.execPath, [program, 'token', 'create', ...flags], { cwd: directory });
  return tokenFile;
}

async function configure({ directory }: Stage): Promise<LocalCluster> {
  const bucket = join(directory, 'bucket');
  const backups = join(directory, 'backups');
  await Promise.all([mkdir(bucket), mkdir(backups)]);
  return LocalCluster.create({
    clusterId: 'bench',
    directory,
    members: 3,
    basePort: 0,
    objectStore: `local:${bucket}`,
    serveArguments: [
      // Elections are logged at this level.
      '--log-level=info',
      `--tls-cert-file=${pemPath('member')}`,
      `--tls-key-file=${pemPath('member-key')}`,
      `--tls-client-ca-file=${pemPath('authority')}`,
      `--access-file=${join(directory, ACCESS_FILE)}`,
      `--backup-to=${backups}`,
    ],
    nodeArguments: IMAGE_FLAGS,
    // As a variable, because earlier builds would refuse the flag.
    env: {
      SEXTON_PEER_PORT_OFFSET: '20',
      ...process.env,
      NODE_ENV: 'production',
      AWS_EC2_METADATA_DISABLED: 'true',
    },
  });
}
