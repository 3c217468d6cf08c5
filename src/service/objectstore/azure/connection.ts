/** What the process keeps about a storage account: the SDK's clients, their token and their sockets. Failures renew it (`renewal.ts`). */
import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import type { TokenCredential } from '@azure/identity';
import {
  BlobServiceClient,
  StorageOAuthScopes,
  StorageSharedKeyCredential,
  type ContainerClient,
  type StoragePipelineOptions,
} from '@azure/storage-blob';
import type { Clock } from '../../../shared/clock.js';
import { Reload, Renewal } from '../../../shared/renewal.js';
import { retireConnections } from '../../../shared/retire-connections.js';
import type { ObjectStoreError } from '../object-store.js';
import type { AzureConfig } from './config.js';
import { isBlobAbsent } from './errors.js';
import { proxyRemedy } from './proxy.js';

const TOKEN_MS_MAX = 60_000;

export class AzureConnection {
  /** For further clients that share the sockets. The SDK passes `agent` on to its pipeline, although its own type omits it. */
  readonly options: StoragePipelineOptions & { readonly agent?: HttpAgent };
  readonly #config: AzureConfig;
  readonly #agent: HttpAgent;
  readonly #renewal: Renewal;
  #service: BlobServiceClient;
  #container: ContainerClient | undefined;

  private constructor(
    config: AzureConfig,
    identity: TokenCredential | undefined,
    options: StoragePipelineOptions,
    clock: Clock,
  ) {
    this.#config = config;
    const Agent = new URL(config.endpoint).protocol === 'https:' ? HttpsAgent : HttpAgent;
    this.#agent = new Agent({ keepAlive: true });
    // Our agent would bypass a proxy. The SDK's agent for proxies keeps no connections.
    this.options = proxyRemedy(config.endpoint) === undefined ? { ...options, agent: this.#agent } : options;
    this.#service = this.#openService(identity);
    const login = new Reload(() => this.#logInAgain());
    this.#renewal = new Renewal(clock, () => {
      retireConnections(this.#agent);
      login.start();
    });
  }

  /** Sends nothing. A token is fetched with the first request. */
  static async open(
    config: AzureConfig,
    options: StoragePipelineOptions,
    clock: Clock,
  ): Promise<AzureConnection> {
    return new AzureConnection(config, await openIdentity(config), options, clock);
  }

  /** Each new login replaces it. */
  get service(): BlobServiceClient {
    return this.#service;
  }

  get container(): ContainerClient {
    return (this.#container ??= this.#service.getContainerClient(this.#config.container));
  }

  /** Returns `error`. A missing blob and an unmet condition are ordinary answers. */
  failed(error: ObjectStoreError): ObjectStoreError {
    if (!isBlobAbsent(error) && error.kind !== 'PRECONDITION_FAILED') this.#renewal.requestFailed();
    return error;
  }

  close(): void {
    retireConnections(this.#agent);
  }

  /** The old token stays in use until there is a new one, because the login service may be unavailable. */
  async #logInAgain(): Promise<void> {
    const identity = await openIdentity(this.#config);
    if (identity === undefined) return;
    await identity.getToken(StorageOAuthScopes, { abortSignal: AbortSignal.timeout(TOKEN_MS_MAX) });
    this.#service = this.#openService(identity);
    this.#container = undefined;
  }

  #openService(identity: TokenCredential | undefined): BlobServiceClient {
    const { endpoint, account, credentials } = this.#config;
    return new BlobServiceClient(
      credentials.kind === 'sas' ? `${endpoint}?${credentials.token}` : endpoint,
      credentials.kind === 'key' ? new StorageSharedKeyCredential(account, credentials.key) : identity,
      this.options,
    );
  }
}

/** Undefined: a key or a SAS needs no login. */
async function openIdentity({ credentials }: AzureConfig): Promise<TokenCredential | undefined> {
  if (credentials.kind === 'sas' || credentials.kind === 'key') return undefined;
  const { ClientSecretCredential, DefaultAzureCredential } = await import('@azure/identity');
  return credentials.kind === 'client'
    ? new ClientSecretCredential(credentials.tenantId, credentials.clientId, credentials.secret)
    : new DefaultAzureCredential();
}
