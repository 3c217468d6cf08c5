/**
 * The settings of an Azure Blob container. For each field, the URL comes first, then Parseable's `P_AZR_*`, then the usual
 * `AZURE_STORAGE_*`. Credentials never come from the URL, and no message here contains one. This file loads no SDK.
 */
import { configError, signable, variable, type Environment, type Setting } from '../settings.js';

/** The settings from `azure://CONTAINER?account=NAME&endpoint=URL`. */
export interface AzureOptions {
  readonly container?: string | undefined;
  readonly account?: string | undefined;
  readonly endpoint?: string | undefined;
}

export type AzureCredentials =
  | { readonly kind: 'key'; readonly key: string }
  | { readonly kind: 'sas'; readonly token: string }
  | { readonly kind: 'client'; readonly tenantId: string; readonly clientId: string; readonly secret: string }
  /** The SDK's chain: environment, workload identity, managed identity, command-line tools. */
  | { readonly kind: 'default' };

export interface AzureConfig {
  readonly kind: 'azure';
  readonly container: string;
  readonly account: string;
  /** Of the account, without a slash at the end. */
  readonly endpoint: string;
  readonly credentials: AzureCredentials;
}

const CONNECTION_STRING = 'AZURE_STORAGE_CONNECTION_STRING';
const CLIENT_VARIABLES = ['P_AZR_TENANT_ID', 'P_AZR_CLIENT_ID', 'P_AZR_CLIENT_SECRET'];

export function readAzureParameters(parameters: URLSearchParams, flag: string): AzureOptions {
  for (const name of parameters.keys()) {
    if (name === 'account' || name === 'endpoint') continue;
    const takes = 'it takes account and endpoint (credentials come from the environment)';
    throw configError(flag, `has the unknown parameter ${JSON.stringify(name)}; ${takes}`);
  }
  return {
    account: parameters.get('account') ?? undefined,
    endpoint: parameters.get('endpoint') ?? undefined,
  };
}

/** Throws INVALID_ARGUMENT. */
export function resolveAzureConfig(options: AzureOptions, env: Environment): AzureConfig {
  const container = options.container ?? variable(env, 'P_AZR_CONTAINER')?.value;
  if (container === undefined)
    throw configError(
      'container',
      'none is named; use --object-store azure://CONTAINER or set P_AZR_CONTAINER',
    );
  if (!/^(?=.{3,63}$)[a-z0-9]+(-[a-z0-9]+)*$/.test(container)) {
    const rule = '3 to 63 small letters, digits and single hyphens';
    throw configError('container', `${JSON.stringify(container)} is not a container name (${rule})`);
  }
  const parameter = (name: 'account' | 'endpoint'): Setting | undefined =>
    options[name] === undefined ? undefined : { name: `--object-store ${name}`, value: options[name] };
  const named = parameter('account') ?? variable(env, 'P_AZR_ACCOUNT');
  const address =
    parameter('endpoint') ?? ofAccount(named, variable(env, 'P_AZR_ACCOUNT'), variable(env, 'P_AZR_URL'));
  const account = named ?? variable(env, 'AZURE_STORAGE_ACCOUNT') ?? connectionField(env, 'AccountName');
  if (account === undefined)
    throw configError('account', 'none is named; use azure://CONTAINER?account=NAME or set P_AZR_ACCOUNT');
  if (!/^[a-z0-9]{3,24}$/.test(account.value))
    throw configError(
      account.name,
      'is not the name of a storage account (3 to 24 small letters and digits)',
    );
  const connection = (field: string): Setting | undefined =>
    ofAccount(account, connectionField(env, 'AccountName'), connectionField(env, field));
  const suffix = connection('EndpointSuffix')?.value ?? 'core.windows.net';
  const endpoint = readEndpoint(
    address ??
      connection('BlobEndpoint') ?? { name: 'endpoint', value: `https://${account.value}.blob.${suffix}` },
  );
  const credentials = readCredentials(env, account, connection);
  if (endpoint.startsWith('http:') && credentials.kind !== 'key' && credentials.kind !== 'sas')
    throw configError(
      'endpoint',
      'a token of Microsoft Entra ID needs https; use https, or set P_AZR_ACCESS_KEY',
    );
  return { kind: 'azure', container, account: account.value, endpoint, credentials };
}

/** An address or a key belongs to the account that is named beside it. Backups may go to another account. */
function ofAccount(
  account: Setting | undefined,
  owner: Setting | undefined,
  setting: Setting | undefined,
): Setting | undefined {
  return owner === undefined || owner.value === account?.value ? setting : undefined;
}

function readEndpoint({ name, value }: Setting): string {
  const url = URL.canParse(value) ? new URL(value) : undefined;
  if (url === undefined || !['http:', 'https:'].includes(url.protocol))
    throw configError(name, 'is not a URL; write it as https://ACCOUNT.blob.core.windows.net');
  if (url.username !== '' || url.password !== '' || url.search !== '' || url.hash !== '')
    throw configError(name, 'must not have credentials or a query; put a SAS into AZURE_STORAGE_SAS_TOKEN');
  return url.href.replace(/\/+$/, '');
}

function readCredentials(
  env: Environment,
  account: Setting,
  connection: (field: string) => Setting | undefined,
): AzureCredentials {
  const parseableKey = ofAccount(account, variable(env, 'P_AZR_ACCOUNT'), variable(env, 'P_AZR_ACCESS_KEY'));
  if (parseableKey !== undefined) return accountKey(parseableKey);
  if (CLIENT_VARIABLES.some((name) => variable(env, name) !== undefined)) {
    const [tenantId = '', clientId = '', secret = ''] = CLIENT_VARIABLES.map((name) => {
      const found = variable(env, name);
      if (found === undefined)
        throw configError(name, `is not set; set all of ${CLIENT_VARIABLES.join(', ')}, or none`);
      return signable(found);
    });
    if (!/^[A-Za-z0-9.-]+$/.test(tenantId)) throw configError('P_AZR_TENANT_ID', 'is not the id of a tenant');
    return { kind: 'client', tenantId, clientId, secret };
  }
  const usual = (name: string): Setting | undefined =>
    ofAccount(account, variable(env, 'AZURE_STORAGE_ACCOUNT'), variable(env, name));
  const key = usual('AZURE_STORAGE_KEY') ?? connection('AccountKey');
  if (key !== undefined) return accountKey(key);
  const token = usual('AZURE_STORAGE_SAS_TOKEN') ?? connection('SharedAccessSignature');
  return token === undefined
    ? { kind: 'default' }
    : { kind: 'sas', token: signable(token).replace(/^\?/, '') };
}

function accountKey(setting: Setting): AzureCredentials {
  const key = signable(setting);
  if (!/^[A-Za-z0-9+/]+={0,2}$/.test(key))
    throw configError(setting.name, 'is not an account key, which is Base64');
  return { kind: 'key', key };
}

/** A connection string is `Name=value;Name=value`. Names have any case, and values may contain `=`. */
function connectionField(env: Environment, field: string): Setting | undefined {
  const value = new RegExp(`(?:^|;)\\s*${field}=([^;]+)`, 'i').exec(env[CONNECTION_STRING] ?? '')?.[1];
  return value === undefined ? undefined : { name: `${CONNECTION_STRING} ${field}`, value: value.trim() };
}
