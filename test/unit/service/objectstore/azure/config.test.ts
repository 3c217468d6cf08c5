/** The settings of an Azure container, from the URL and from the environment. */
import { expect, it } from 'vitest';
import {
  parseObjectStoreUrl,
  resolveObjectStoreConfig,
} from '../../../../../src/service/objectstore/object-store-url.js';

const PARSEABLE = { P_AZR_URL: 'https://acct.blob.example/', P_AZR_ACCOUNT: 'acct', P_AZR_CONTAINER: 'logs' };
const CLIENT = { P_AZR_TENANT_ID: 't', P_AZR_CLIENT_ID: 'c', P_AZR_CLIENT_SECRET: 's' };
const resolve = (url: string | undefined, env: Record<string, string>) =>
  resolveObjectStoreConfig(url === undefined ? undefined : parseObjectStoreUrl(url), env);

it("takes a Parseable node's environment as it is", () => {
  expect(resolve(undefined, { ...PARSEABLE, ...CLIENT, P_AZR_ACCESS_KEY: 'a2V5' })).toEqual({
    kind: 'azure',
    container: 'logs',
    account: 'acct',
    endpoint: 'https://acct.blob.example',
    credentials: { kind: 'key', key: 'a2V5' },
  });
  expect(resolve(undefined, { ...PARSEABLE, ...CLIENT })).toMatchObject({
    credentials: { kind: 'client', secret: 's' },
  });
  expect(resolve(undefined, PARSEABLE)).toMatchObject({ credentials: { kind: 'default' } });
});

it('reads a connection string', () => {
  const text =
    'DefaultEndpointsProtocol=https;AccountName=acct;AccountKey=a2V5cw==;EndpointSuffix=core.example\n';
  expect(resolve('azure://logs', { AZURE_STORAGE_CONNECTION_STRING: text })).toMatchObject({
    endpoint: 'https://acct.blob.core.example',
    credentials: { kind: 'key', key: 'a2V5cw==' },
  });
});

it('does not use the address and the key of one account for another', () => {
  expect(resolve('azure://backups?account=vault', { ...PARSEABLE, P_AZR_ACCESS_KEY: 'a2V5' })).toMatchObject({
    endpoint: 'https://vault.blob.core.windows.net',
    credentials: { kind: 'default' },
  });
});

it.each([
  ['azure://logs', {}, 'P_AZR_ACCOUNT'],
  ['azure://Logs_1', PARSEABLE, 'not a container name'],
  ['azure://logs/web', PARSEABLE, 'inside the bucket'],
  ['azure://logs?sig=hidden', PARSEABLE, 'unknown parameter "sig"'],
  ['azure://user:hidden@logs', PARSEABLE, 'contains credentials'],
  ['azure://logs', { ...PARSEABLE, P_AZR_URL: 'https://acct.example?sig=hidden' }, 'AZURE_STORAGE_SAS_TOKEN'],
  ['azure://logs', { ...PARSEABLE, P_AZR_URL: 'http://127.0.0.1:1' }, 'needs https'],
  ['azure://logs', { ...PARSEABLE, P_AZR_ACCESS_KEY: 'hidden\n' }, 'white space'],
  ['azure://logs', { ...PARSEABLE, P_AZR_CLIENT_SECRET: 'hidden' }, 'P_AZR_TENANT_ID: is not set'],
])('refuses %s with %j', (url, env, message) => {
  expect(() => resolve(url, env)).toThrow(message);
  expect(() => resolve(url, env)).not.toThrow('hidden');
});
