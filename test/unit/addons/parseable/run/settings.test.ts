/** What `sexton parseable run` takes from Parseable's settings, and what each part gets of them. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parseEnvFile, readEnvFile } from '../../../../../src/addons/parseable/run/env-file.js';
import { environmentOf } from '../../../../../src/addons/parseable/run/run.js';
import {
  deploymentOf,
  findObjectStore,
  objectStoreOf,
  oidcWarning,
} from '../../../../../src/addons/parseable/run/settings.js';
import { checkoutFiles } from '../../../../support/checkout-files.js';

const NO_FLAGS = { node: undefined, query: undefined, ingest: [] };
const parse = (text: string) => parseEnvFile(Buffer.from(text));

describe('the env file', () => {
  it.each([
    ['P_PASSWORD=a#b=$c', 'a#b=$c'],
    ['\ufeff export P_PASSWORD = abc \r\n', 'abc'],
    ['P_PASSWORD="a \\"b\\" # \\n" # comment', 'a "b" # \\n'],
    ["P_PASSWORD='a\\b '", 'a\\b '],
    ['P_PASSWORD=a\\\nb\\\\', 'ab\\'],
    ["export P_PASSWORD='it'\\''s'\\'''", "it's'"],
    ['P_PASSWORD=old\nP_PASSWORD=new\n#P_PASSWORD=x\n;P_PASSWORD=y', 'new'],
    ['P_PASSWORD=abc\nPATH=/bin # other\nKEY="first\nP_PASSWORD=inner"', 'abc'],
    ['P_STAGING_DIR=/a # fast\nP_S3_CHECKSUM="a"b\nP_OIDC_ISSUER=\ufffd\nP_PASSWORD=abc', 'abc'],
    ['P_STAGING_DIR="/a\nP_PASSWORD="abc"', 'abc'],
  ])('%j', (text, password) => {
    expect(parse(text)).toEqual({ P_PASSWORD: password });
  });

  it('may be left out, as the error says only if it does not exist', () => {
    expect(() => readEnvFile(join(import.meta.dirname, 'absent'))).toThrow(/not exist.*leave the flag out/);
    expect(() => readEnvFile(join(import.meta.filename, 'below-a-file'))).toThrow(/correct the path/);
  });

  it("passes on each of Parseable's variables that the program reads", () => {
    const source = join(import.meta.dirname, '../../../../../src');
    const names = ['service/objectstore', 'addons/parseable/run', 'cli'].flatMap((folder) =>
      checkoutFiles(join(source, folder))
        .filter((file) => file.endsWith('.ts'))
        .flatMap((file) => readFileSync(join(source, folder, file), 'utf8').match(/(?<=')P_\w+(?=')/g) ?? []),
    );
    expect(Object.keys(parse(names.map((name) => `${name}=x\n`).join('')))).toEqual([...new Set(names)]);
  });

  it('may have only settings that Sexton does not use, or only keys', () => {
    expect(parse('P_STAGING_DIR=/a')).toEqual({});
    expect(parse('AWS_ACCESS_KEY_ID=a')).toEqual({ AWS_ACCESS_KEY_ID: 'a' });
  });

  it.each([
    ['\nP_PASSWORD=hunter2 # mine', "'#' in line 2 (P_PASSWORD)"],
    ['P_USERNAME=a\n\nP_PASSWORD="hunter2', 'not closed in line 3'],
    ['P_PASSWORD="hunter2"x', 'after the closing quote'],
    ['P_PASSWORD: hunter2', "none of Parseable's settings"],
  ])('%j is refused without its value', (text, cause) => {
    expect(() => parse(text)).toThrow(cause);
    expect(() => parse(text)).not.toThrow('hunter2');
  });
});

it("has Parseable's defaults", () => {
  expect(deploymentOf(NO_FLAGS, {})).toEqual({
    url: 'http://127.0.0.1:8000',
    ingest: [],
    credentials: { username: 'admin', password: 'admin' },
  });
  expect(findObjectStore({}, '', ['/nowhere']).location).toBe('local:/nowhere/data');
});

it('says that no store is set, and names the file that Parseable writes', () => {
  const { doubt } = findObjectStore({ P_S3_URL: 'http://store' }, '', ['/nowhere']);
  expect(doubt).toMatch(/^No store is set \(P_S3_BUCKET.*--parseable-env.*\.parseable\.env/);
});

it("looks for a relative directory below Parseable's usual working directory too", () => {
  const root = mkdtempSync(join(tmpdir(), 'sexton-store-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const find = () => findObjectStore({}, '', [join(root, 'here'), join(root, 'unit')]).location;
  const initialise = (name: string): void => {
    mkdirSync(join(root, name, 'data/.parseable'), { recursive: true });
    writeFileSync(join(root, name, 'data/.parseable/.parseable.json'), '{}');
  };
  mkdirSync(join(root, 'here/data'), { recursive: true });
  initialise('unit');
  expect(find()).toBe(`local:${root}/unit/data`);
  initialise('here');
  expect(find()).toBe(`local:${root}/here/data`);
  expect(() => objectStoreOf({ P_FS_DIR: 'no-such-folder' })).toThrow('P_FS_DIR is relative');
});

it.each([
  [{}, undefined],
  [{ P_OIDC_CLIENT_ID: 'id' }, 'is not set'],
  [{ P_OIDC_CLIENT_ID: 'id', P_ORIGIN_URI: 'http://logs:8000' }, "has Parseable's own port"],
  [{ P_OIDC_CLIENT_ID: 'id', P_ORIGIN_URI: 'http://logs:8080' }, undefined],
  [{ P_OIDC_CLIENT_ID: 'id', P_ORIGIN_URI: 'https://logs.example.com' }, undefined],
])('with %j, the warning about OIDC says that P_ORIGIN_URI %s', (env, cause) => {
  const warning = oidcWarning(env, deploymentOf(NO_FLAGS, env), 'http://127.0.0.1:8080');
  expect(warning && /P_ORIGIN_URI (.*?)\./.exec(warning)?.[1]).toBe(cause);
});

it('finds the node whose settings it has, but never takes an ingest node for the query node', () => {
  const env = { P_ADDR: '[::]:9000', P_TLS_CERT_PATH: 'c', P_TLS_KEY_PATH: 'k', P_MODE: 'query' };
  const flags = { ...NO_FLAGS, ingest: ['i:8000'] };
  expect(deploymentOf(flags, env)).toMatchObject({ url: 'https://[::1]:9000', ingest: ['http://i:8000'] });
  expect(() => deploymentOf(NO_FLAGS, env)).toThrow('--ingest: is missing');
  expect(() => deploymentOf(flags, { P_MODE: 'ingest' })).toThrow('--query: is missing');
});

it('does not guess between stores', () => {
  expect(objectStoreOf({ P_S3_BUCKET: 'logs', P_FS_DIR: '' })).toBe('s3://logs');
  expect(objectStoreOf({ P_AZR_CONTAINER: 'logs' })).toBe('azure://logs');
  expect(() => objectStoreOf({ P_S3_BUCKET: 'logs', P_FS_DIR: '/data' })).toThrow('P_S3_BUCKET and P_FS_DIR');
  expect(() => objectStoreOf({ P_GCS_BUCKET: 'logs' })).toThrow('HMAC');
});

it.each([
  ['member', ['secret key', 'secret token'], 'm:1'],
  ['helper', ['secret password'], undefined],
  ['gateway', [], 'g:1'],
] as const)('gives the %s only its own secrets and address', (name, secrets, listen) => {
  const env = {
    P_PASSWORD: 'secret password',
    P_S3_SECRET_KEY: 'secret key',
    AWS_SESSION_TOKEN: 'secret token',
  };
  const store = {
    location: 's3://logs',
    description: '',
    directory: undefined,
    read: () => Promise.resolve(undefined),
    readOwner: () => Promise.resolve(undefined),
  };
  const listeners = { '--listen': 'm:1', '--http-listen': 'off', '--gateway-listen': 'g:1' };
  const deployment = deploymentOf(NO_FLAGS, env);
  const own = environmentOf(
    name,
    { env, deployment, store, directory: '/d', listeners, makesAccess: false },
    'c',
  );
  expect(Object.values(own).filter((value) => value?.startsWith('secret'))).toEqual(secrets);
  expect(own['SEXTON_LISTEN']).toBe(listen);
});

it.each([
  ['', 'http://i:1', 'http://q:1'],
  ['q:1', undefined, undefined],
])("names the gateway's nodes to the helper only without discovery: '%s'", (discover, ingest, query) => {
  const env = { SEXTON_DISCOVER: discover };
  const read = () => Promise.resolve(undefined);
  const settings = {
    env,
    deployment: deploymentOf({ node: undefined, query: 'q:1', ingest: ['i:1'] }, env),
    store: { location: '', description: '', directory: undefined, read, readOwner: read },
    directory: '/d',
    makesAccess: false,
    listeners: { '--listen': 'm:1', '--http-listen': 'off', '--gateway-listen': 'g:1' },
  };
  const helper = environmentOf('helper', settings, 'c');
  expect([helper['SEXTON_INGEST_NODE'], helper['SEXTON_QUERY_NODE']]).toEqual([ingest, query]);
  expect(environmentOf('gateway', settings, 'c')['SEXTON_INGEST']).toBe('http://i:1');
});
