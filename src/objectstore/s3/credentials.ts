/**
 * The credentials that sign requests. Credentials from the environment are fixed for the life of the process. All others come
 * from the SDK's chain of providers (shared credentials file, web identity token, container and instance roles) and can change
 * while the node runs: when the store refuses them, they are read again from their source.
 */
import { homedir } from 'node:os';
import type { S3Config, StaticCredentials } from './config.js';
import { ObjectStoreError } from '../object-store.js';
import { errorText } from '../../shared/error-text.js';

const MISSING_ADVICE =
  'set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (or P_S3_ACCESS_KEY and P_S3_SECRET_KEY), or give this machine a role';

type Chain = (options?: { readonly forceRefresh?: boolean }) => Promise<StaticCredentials>;

export class S3Credentials {
  readonly #fixed: StaticCredentials | undefined;
  readonly #region: string;
  readonly #bucketUrl: string;
  #chain: Promise<Chain> | undefined;
  #last = '';
  #generation = 0;

  constructor({ credentials, region }: S3Config, bucketUrl: string) {
    this.#fixed = credentials;
    this.#region = region;
    this.#bucketUrl = bucketUrl;
  }

  /** Increases with each change. Read it after signing, to know which credentials a request was signed with. */
  get generation(): number {
    return this.#generation;
  }

  /** The provider caches the credentials and renews them before they expire. Throws BAD_CREDENTIALS. */
  current(): Promise<StaticCredentials> {
    return this.#read(false);
  }

  /** Call it after the store refused a request signed at `generation`. True: there are new credentials now. Throws BAD_CREDENTIALS. */
  async renew(generation: number): Promise<boolean> {
    if (this.#fixed !== undefined) return false;
    if (generation === this.#generation) await this.#read(true);
    return generation !== this.#generation;
  }

  async #read(forceRefresh: boolean): Promise<StaticCredentials> {
    if (this.#fixed !== undefined) return this.#fixed;
    let found;
    try {
      this.#chain ??= openChain(this.#region);
      found = await (await this.#chain)({ forceRefresh });
    } catch (error) {
      const said = errorText(error);
      const message = `no credentials for ${this.#bucketUrl}: ${said}; ${MISSING_ADVICE}`;
      throw new ObjectStoreError('BAD_CREDENTIALS', undefined, message, { cause: error });
    }
    const identity = JSON.stringify([found.accessKeyId, found.secretAccessKey, found.sessionToken]);
    if (identity !== this.#last) this.#generation++;
    this.#last = identity;
    return found;
  }
}

/** The SDK's default chain. Without `ignoreCache` it would read each file only once per process. */
async function openChain(region: string): Promise<Chain> {
  provideHome();
  const { defaultProvider } = await import('@aws-sdk/credential-provider-node');
  // oxlint-disable-next-line typescript/no-deprecated -- the SDK marks it so, and adds that it is not truly deprecated
  return defaultProvider({ ignoreCache: true, parentClientConfig: { region } });
}

/**
 * The SDK looks for files in the home directory first, and fails if there is none: in a container with a uid that belongs to no
 * user, and without HOME. Credentials from a web identity token or the metadata service would then never be found.
 */
export function provideHome(home: () => string = homedir, env: NodeJS.ProcessEnv = process.env): void {
  try {
    home();
  } catch {
    env['HOME'] = '/';
  }
}
