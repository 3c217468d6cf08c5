/** One member of the built program with its store, in a directory of its own. Everything ends with the test. */
import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { freePorts, LocalCluster } from '../../../src/addons/demo/local-cluster.js';
import { ParseableNode } from '../parseable/parseable-node.js';
import { Background, PROGRAM } from '../parseable/program.js';
import { ScratchBucket } from '../s3/bucket.js';
import { Programs } from '../stores/programs.js';
import { ACCESS_KEY, at, CREDENTIALS, SECRET_KEY } from '../stores/recipe.js';

export class Deployment {
  /** For a store that is a directory. */
  readonly storeDirectory: string;
  readonly #directory: string;
  readonly #env: NodeJS.ProcessEnv;
  readonly #programs: Programs;
  readonly #connection = ['--timeout=60s'];
  readonly #serveArguments: string[] = [];

  private constructor(directory: string) {
    this.#directory = directory;
    this.storeDirectory = join(directory, 'store');
    // Only these settings, so that no request can go to the user's own store.
    this.#env = {
      PATH: process.env['PATH'],
      HOME: directory,
      ...CREDENTIALS,
      AWS_EC2_METADATA_DISABLED: 'true',
    };
    this.#programs = new Programs(directory, this.#env);
  }

  static async create(): Promise<Deployment> {
    const deployment = new Deployment(await mkdtemp(join(tmpdir(), 'sexton-page-')));
    onTestFinished(async () => {
      await deployment.#programs.stop();
      await rm(deployment.#directory, { recursive: true });
    });
    await mkdir(deployment.storeDirectory);
    return deployment;
  }

  /** Returns a bucket with versions, and the value of `--object-store` for it. */
  async startMinio(): Promise<{ readonly bucket: ScratchBucket; readonly url: string }> {
    const [port = 0] = await freePorts('127.0.0.1', 1);
    this.#programs.start('minio', ['server', this.storeDirectory, '--address', at(port)], {
      MINIO_ROOT_USER: ACCESS_KEY,
      MINIO_ROOT_PASSWORD: SECRET_KEY,
      MINIO_UPDATE: 'off',
      MINIO_BROWSER: 'off',
    });
    for (const [name, value] of Object.entries(CREDENTIALS)) vi.stubEnv(name, value);
    onTestFinished(() => void vi.unstubAllEnvs());
    const endpoint = `http://${at(port)}`;
    // The attempts also cover the start of MinIO.
    const bucket = new ScratchBucket('logs', endpoint, 'us-east-1', 12);
    await bucket.create();
    await bucket.enableVersioning();
    return { bucket, url: bucket.urlAt(endpoint) };
  }

  /** It keeps its data in {@link storeDirectory}. */
  async startParseable(program: string): Promise<ParseableNode> {
    const [port = 0, grpcPort, flightPort] = await freePorts('127.0.0.1', 3);
    const credentials = { username: 'admin', password: randomBytes(16).toString('hex') };
    const env = {
      ...this.#env,
      P_ADDR: at(port),
      P_GRPC_PORT: String(grpcPort),
      P_FLIGHT_PORT: String(flightPort),
      P_USERNAME: credentials.username,
      P_PASSWORD: credentials.password,
      P_FS_DIR: this.storeDirectory,
      P_STAGING_DIR: join(this.#directory, 'staging'),
      P_CHECK_UPDATE: 'false',
      P_SEND_ANONYMOUS_USAGE_DATA: 'false',
    };
    const parseable = new Background(program, ['local-store'], env, join(this.#directory, 'parseable.log'));
    parseable.start();
    onTestFinished(() => parseable.kill());
    const node = new ParseableNode(`http://${at(port)}`, credentials);
    await expect.poll(() => node.isReady(), { timeout: 60_000 }).toBe(true);
    return node;
  }

  /** Call it before {@link serve}. Commands then come from the admin alice. Returns the token of a reader. */
  async requireTokens(): Promise<string> {
    const file = (name: string): string => join(this.#directory, name);
    for (const [name, role] of Object.entries({ alice: 'admin', eve: 'reader' })) {
      const flags = [`--name=${name}`, `--role=${role}`, `--token-to=${name}`, '--entry-to=access.json'];
      await this.#programs.run(process.execPath, [PROGRAM, 'token', 'create', ...flags]);
    }
    await writeFile(file('secret'), randomBytes(32).toString('hex'), { mode: 0o600 });
    this.#serveArguments.push(
      `--access-file=${file('access.json')}`,
      `--cluster-secret-file=${file('secret')}`,
    );
    this.#connection.push('--token-file=alice');
    return (await readFile(file('eve'), 'utf8')).trim();
  }

  /** Returns the address of the status page. */
  async serve(objectStore = this.storeDirectory): Promise<string> {
    const cluster = await LocalCluster.create({
      clusterId: 'logs',
      directory: this.#directory,
      members: 1,
      basePort: 0,
      objectStore,
      serveArguments: this.#serveArguments,
      program: PROGRAM,
      env: this.#env,
    });
    cluster.start();
    onTestFinished(() => cluster.kill());
    this.#connection.push(`--endpoints=${cluster.endpoints.join(',')}`);
    await this.sexton('stream list');
    return `${cluster.member(1).httpUrl}/`;
  }

  /** Returns the output of a command that must succeed. */
  sexton(command: string): Promise<string> {
    return this.#programs.run(process.execPath, [PROGRAM, ...command.split(' '), ...this.#connection]);
  }
}
