/** `sexton token create --rotate`, `sexton token list` and `sexton token revoke`. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parseAccessRules } from '../../../../src/service/access/access-rules.js';
import { createToken, tokenId } from '../../../../src/service/access/tokens.js';
import { run } from '../run.js';

const [alice, bob] = [createToken(), createToken()];
const principals = [
  {
    name: 'alice',
    role: 'reader',
    requestsPerSecond: 5,
    tokens: [alice.hash],
    certificates: ['alice.example'],
  },
  { name: 'bob', role: 'admin', tokens: [bob.hash] },
];
let directory: string;
let access: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'sexton-token-'));
  access = join(directory, 'access.json');
  // As PowerShell saves it.
  writeFileSync(access, `\ufeff${JSON.stringify({ principals })}\r\n`, 'utf16le');
});
afterEach(() => rmSync(directory, { recursive: true }));

const owner = (token: string) =>
  parseAccessRules(readFileSync(access, 'utf8')).tokens.get(tokenId(token)!)?.principal;
const rotate = (...flags: string[]) => run(['token', 'create', '--rotate', '--entry-to', access, ...flags]);
const revoke = (which: string) => run(['token', 'revoke', which, '--access-file', access]);

it('lists who has access, with the ids of tokens and without their hashes', async () => {
  const subjects = [{ issuer: 'https://id.example', subject: 'carol' }];
  const carol = { name: 'carol', role: 'ingest', tenants: ['acme'], namePrefixes: ['web-'], subjects };
  const issuers = [{ issuer: 'https://id.example', audience: 'sexton', jwksFile: 'keys.json' }];
  writeFileSync(access, JSON.stringify({ principals: [...principals, carol], issuers }));
  await revoke('bob');
  const list = async (...flags: string[]) =>
    (await run(['token', 'list', '--access-file', access, ...flags])).stdout.trim().split('\n');

  expect((await list()).map((line) => line.split(/ {2,}/))).toEqual([
    ['NAME', 'ROLE', 'LIMITED TO', 'RECOGNISED BY'],
    ['alice', 'reader', '-', `token ${tokenId(alice.token)}, certificate alice.example`],
    ['bob', 'admin', '-', 'nothing: no access'],
    ['carol', 'ingest', "tenant 'acme', web-*", 'JWT carol from https://id.example'],
  ]);
  expect((await list('-o', 'json')).map((line): unknown => JSON.parse(line))).toEqual([
    {
      name: 'alice',
      role: 'reader',
      requestsPerSecond: 5,
      tokenIds: [tokenId(alice.token)],
      certificates: ['alice.example'],
      subjects: [],
    },
    { name: 'bob', role: 'admin', tokenIds: [], certificates: [], subjects: [] },
    { ...carol, tokenIds: [], certificates: [] },
  ]);
});

it('adds a token with the same role and limits, and prints the command that revokes the old one', async () => {
  const { stdout } = await rotate('--name', 'alice');
  const [, token = ''] = /^ {2}(sexton_\S+)$/m.exec(stdout) ?? [];
  expect(owner(token)).toMatchObject({ name: 'alice', role: 'reader', requestsPerSecond: 5 });
  expect(owner(alice.token)).toEqual(owner(token));
  const [, command = ''] = /^ {2}sexton (token revoke .*)$/m.exec(stdout) ?? [];
  expect((await run(command.replaceAll("'", '').split(' '))).status).toBe(0);
  expect([alice.token, token, bob.token].map((each) => owner(each)?.name)).toEqual([
    undefined,
    'alice',
    'bob',
  ]);
});

it('revokes all tokens of a principal, and says what else it can use', async () => {
  await rotate('--name', 'alice');
  const { stdout } = await revoke('alice');
  expect(stdout).toMatch(/^(Revoked the token \w{16} of alice.\n){2}alice can still use a certificate/);
  expect(parseAccessRules(readFileSync(access, 'utf8')).tokens.size).toBe(1);
});

it('revokes a token that is given itself', async () => {
  await revoke(bob.token);
  expect([owner(alice.token)?.name, owner(bob.token)]).toEqual(['alice', undefined]);
});

it.each([
  [() => rotate('--name', 'carol'), "'carol' is not in the access file"],
  [() => rotate('--name', 'alice', '--role', 'admin'), "'alice' has the role reader"],
  [() => run(['token', 'create', '--name', 'carol', '--entry-to', access]), '--role: is required'],
  [() => revoke(`${bob.token}x`), 'no such token'],
])('changes nothing after a mistake (%#)', async (act, message) => {
  const before = readFileSync(access);
  const { status, stdout, stderr } = await act();
  expect([status, stdout]).toEqual([3, '']);
  expect(stderr).toContain(message);
  expect(stderr).not.toContain(bob.token);
  expect(readFileSync(access)).toEqual(before);
});

it('leaves no token behind if the access file cannot be written', async () => {
  const tokenFile = join(directory, 'carol.token');
  const flags = ['--token-to', tokenFile, '--entry-to', join(directory, 'missing', 'access.json')];
  expect((await run(['token', 'create', '--name', 'carol', '--role', 'reader', ...flags])).status).toBe(3);
  expect(existsSync(tokenFile)).toBe(false);
});
