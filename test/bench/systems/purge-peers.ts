/** Other programs that delete everything below a prefix of an S3 bucket: rclone and s3cmd, with their default settings. */
import { runProcess, startProcess } from '../../support/run-process.js';

export interface PurgePeer {
  readonly name: string;
  /** Deletes everything below `bucket/prefix`. Returns false if the program was stopped after `timeoutMs`. */
  readonly purge: (bucket: string, prefix: string, timeoutMs: number) => Promise<boolean>;
}

interface Server {
  readonly endpoint: string;
  readonly region: string;
  /** With AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. */
  readonly env: NodeJS.ProcessEnv;
}

/** The programs that are on the PATH. */
export async function findPurgePeers(server: Server): Promise<readonly PurgePeer[]> {
  const peers = [rclone(server), s3cmd(server)];
  const found = await Promise.all(peers.map(({ name }) => isOnPath(name)));
  return peers.filter((_, at) => found[at]);
}

function rclone({ endpoint, region, env }: Server): PurgePeer {
  const settings = {
    ...{ RCLONE_S3_PROVIDER: 'Other', RCLONE_S3_ENV_AUTH: 'true', RCLONE_S3_FORCE_PATH_STYLE: 'true' },
    ...{ RCLONE_S3_ENDPOINT: endpoint, RCLONE_S3_REGION: region, RCLONE_CONFIG: '/dev/null' },
  };
  return {
    name: 'rclone',
    purge: (bucket, prefix, timeoutMs) =>
      run('rclone', ['purge', `:s3:${bucket}/${prefix}`], { ...env, ...settings }, timeoutMs),
  };
}

function s3cmd({ endpoint, region, env }: Server): PurgePeer {
  const { host, protocol } = new URL(endpoint);
  const settings = [
    ...['--config=/dev/null', `--host=${host}`, `--host-bucket=${host}`, `--region=${region}`],
    ...[protocol === 'https:' ? '--ssl' : '--no-ssl', '--quiet'],
  ];
  return {
    name: 's3cmd',
    purge: (bucket, prefix, timeoutMs) =>
      run('s3cmd', [...settings, 'del', '--recursive', `s3://${bucket}/${prefix}`], env, timeoutMs),
  };
}

async function isOnPath(program: string): Promise<boolean> {
  try {
    const { code, stderr } = await runProcess(program, ['--version'], 60_000);
    if (code !== 0) throw new Error(`${program} --version has failed with exit code ${code}: ${stderr}`);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}

async function run(
  program: string,
  programArguments: readonly string[],
  env: NodeJS.ProcessEnv,
  timeoutMs: number,
): Promise<boolean> {
  // Old versions of rclone refuse to start with AWS_CA_BUNDLE, even if nothing is encrypted.
  const { child, ran } = startProcess(program, programArguments, Math.ceil(timeoutMs), {
    ...env,
    AWS_CA_BUNDLE: undefined,
  });
  const { code, stderr } = await ran;
  process.stderr.write(stderr);
  if (child.killed) return false;
  if (code !== 0) throw new Error(`${program} has failed with exit code ${code}`);
  return true;
}
