/**
 * The credentials that sign requests. Credentials from the environment are fixed for the lifetime of the process. All others come
 * from the SDK's chain of providers (shared credentials file, web identity token, container and instance roles) and can change
 * while the node runs: after a failure, they are read again from their source (`renewal.ts`).
 *
 * A source that fails is a temporary error. The SDK reports an outage of the instance metadata service in the same words as a machine
 * that has none.
 */
import type { S3Config, StaticCredentials } from './config.js';
import { ignoredHint } from './ignored-variables.js';
import { KeptConnections } from './kept-connections.js';
import { ObjectStoreError, type StoreErrorKind } from '../object-store.js';
import { sleep, systemClock } from '../../../shared/clock.js';
import { errorText } from '../../../shared/error-text.js';
import { Reload } from '../../../shared/renewal.js';
import { withTimeLimit } from '../../../shared/time-limit.js';

const MISSING_ADVICE =
  'set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (or P_S3_ACCESS_KEY and P_S3_SECRET_KEY), or give this machine a role';

/** The SDK has no time limit of its own for STS. It tries three times. */
const SILENCE_MS_MAX = 3_000;
const READ_MS_MAX = 12_000;

type Found = StaticCredentials & { readonly expiration?: Date };
type Chain = (options?: { readonly forceRefresh?: boolean }) => Promise<Found>;

export class S3Credentials {
  readonly #fixed: StaticCredentials | undefined;
  readonly #config: S3Config;
  readonly #bucketUrl: string;
  readonly #toSts: KeptConnections;
  readonly #reload = new Reload(() => this.#replaceChain());
  #chain: Promise<Chain> | undefined;
  #last = '';
  #generation = 0;
  /** Credentials from a service have an expiry, and those from a file do not. */
  #isFromFile = false;

  constructor(config: S3Config, bucketUrl: string) {
    this.#fixed = config.credentials;
    this.#config = config;
    this.#bucketUrl = bucketUrl;
    this.#toSts = new KeptConnections({ ...config, tlsSkipVerify: false });
  }

  /** Increases with each change. Read it after signing, to know which credentials a request was signed with. */
  get generation(): number {
    return this.#generation;
  }

  /** The provider caches the credentials and renews them before they expire. Throws TRANSIENT, or BAD_CREDENTIALS without any source. */
  current(): Promise<StaticCredentials> {
    return this.#read(false);
  }

  /** Searches all sources again in the background, as a new process would. */
  renew(): void {
    if (this.#fixed !== undefined) return;
    this.#toSts.renew();
    this.#reload.start();
  }

  /** Whether a request that was signed at `generation` may succeed with newer credentials. Throws as {@link current}. */
  async areReplaced(generation: number, refusal: StoreErrorKind): Promise<boolean> {
    if (refusal !== 'BAD_CREDENTIALS' && refusal !== 'ACCESS_DENIED') return false;
    // A denial blocks a purge for minutes. Reading a file costs little, so that does not wait for the next renewal.
    if (refusal === 'ACCESS_DENIED' && this.#isFromFile && generation === this.#generation)
      this.#reload.start();
    const { running } = this.#reload;
    if (running !== undefined) {
      const ended = new AbortController();
      void running.then(() => ended.abort());
      await sleep(systemClock, SILENCE_MS_MAX, ended.signal);
    }
    // No request can succeed with credentials that the store calls invalid, so they do not wait for the next renewal.
    if (refusal === 'BAD_CREDENTIALS' && generation === this.#generation) await this.#read(true);
    return generation !== this.#generation;
  }

  async #replaceChain(): Promise<void> {
    const chain = await openChain(this.#config, this.#toSts);
    this.#note(await chain());
    this.#chain = Promise.resolve(chain);
  }

  async #read(forceRefresh: boolean): Promise<StaticCredentials> {
    if (this.#fixed !== undefined) return this.#fixed;
    const chain = (this.#chain ??= openChain(this.#config, this.#toSts));
    const dropChain = (): void => {
      if (this.#chain === chain) this.#chain = undefined;
    };
    const late = (): Error => {
      // Every later call of this chain would wait for the same answer.
      dropChain();
      return new Error(`no answer within ${READ_MS_MAX} ms`);
    };
    let found;
    try {
      const limit = { clock: systemClock, limitMs: READ_MS_MAX, error: late };
      found = await withTimeLimit(limit, async () => (await chain)({ forceRefresh }));
    } catch (error) {
      throw sourceError(error, this.#bucketUrl, this.#config);
    }
    // If its source fails, a chain returns the expired credentials instead of the error. A new chain has none, and reports it.
    if (forceRefresh && (found.expiration?.getTime() ?? Infinity) <= systemClock.wallMs()) {
      dropChain();
      return this.#read(false);
    }
    this.#note(found);
    return found;
  }

  #note(found: Found): void {
    this.#isFromFile = found.expiration === undefined;
    const identity = JSON.stringify([found.accessKeyId, found.secretAccessKey, found.sessionToken]);
    if (identity !== this.#last) this.#generation++;
    this.#last = identity;
  }
}

/** Advice is added only if the SDK has found no source. Otherwise its error says what is wrong. */
function sourceError(cause: unknown, bucketUrl: string, { ignored }: S3Config): ObjectStoreError {
  const name = cause instanceof Error ? cause.name : 'Error';
  const said = `no credentials for ${bucketUrl}: ${errorText(cause)}`;
  let message = `no credentials for ${bucketUrl}: their source fails with ${name}: ${errorText(cause)}`;
  if (name === 'CredentialsProviderError') {
    if (!hasRemoteSource(process.env))
      return new ObjectStoreError('BAD_CREDENTIALS', undefined, `${said}; ${MISSING_ADVICE}`, { cause });
    message = `${said}; unless a source such as the metadata service has an outage, ${MISSING_ADVICE}`;
  }
  return new ObjectStoreError('TRANSIENT', 'CredentialsUnavailable', message, {
    cause,
    remedy: ignoredHint(cause, ignored),
  });
}

/** Whether the SDK asks a service for credentials, by the variables that it reads. */
function hasRemoteSource(env: NodeJS.ProcessEnv): boolean {
  const isSet = (name: string): boolean => (env[name] ?? '') !== '';
  const isMetadataOff = isSet('AWS_EC2_METADATA_DISABLED') && env['AWS_EC2_METADATA_DISABLED'] !== 'false';
  return (
    !isMetadataOff ||
    [
      'AWS_WEB_IDENTITY_TOKEN_FILE',
      'AWS_CONTAINER_CREDENTIALS_RELATIVE_URI',
      'AWS_CONTAINER_CREDENTIALS_FULL_URI',
    ].some(isSet)
  );
}

/**
 * The SDK's default chain. Without `ignoreCache` it would read each file only once per process. Requests to STS use the proxy
 * and the certificate authorities of the store, but always verify the certificate. The local services for metadata are asked directly.
 */
async function openChain({ region }: S3Config, toSts: KeptConnections): Promise<Chain> {
  const { defaultProvider } = await import('@aws-sdk/credential-provider-node');
  const { http: httpAgent, https: httpsAgent } = toSts;
  const clientConfig = {
    requestHandler: {
      connectionTimeout: SILENCE_MS_MAX,
      socketTimeout: SILENCE_MS_MAX,
      httpAgent,
      httpsAgent,
    },
  };
  // oxlint-disable-next-line typescript/no-deprecated -- the SDK marks it so, and adds that it is not truly deprecated
  return defaultProvider({ ignoreCache: true, parentClientConfig: { region }, clientConfig });
}
