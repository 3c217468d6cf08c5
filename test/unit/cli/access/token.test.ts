/** `sexton token create`: what it shows, and what it writes. */
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseAccessRules } from '../../../../src/service/access/access-rules.js';
import { matchesToken, parseTokenHash, tokenId } from '../../../../src/service/access/tokens.js';
import { run } from '../run.js';

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'sexton-token-'));
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

const create = (name: string, ...flags: string[]) =>
  run(['token', 'create', '--name', name, '--role', 'admin', ...flags]);

it('shows a token, and the entry that recognises it', async () => {
  const { status, stdout } = await create('alice');
  expect(status).toBe(0);
  const [, token = ''] = /^ {2}(sexton_\S+)$/m.exec(stdout) ?? [];
  const entry = JSON.parse(/^ {2}(\{.*\})$/m.exec(stdout)?.[1] ?? '') as { tokens: [string] };
  expect(entry).toMatchObject({ name: 'alice', role: 'admin' });
  expect(matchesToken(parseTokenHash(entry.tokens[0])!, token)).toBe(true);
});

it('writes both to files, and keeps the other entries of the access file', async () => {
  const access = join(directory, 'access.json');
  for (const name of ['alice', 'bob']) {
    const file = join(directory, `${name}.token`);
    expect(await create(name, '--token-to', file, '--entry-to', access)).toEqual({
      status: 0,
      stdout: '',
      stderr: expect.stringContaining(`Changed ${access}. Give every node`) as string,
    });
    expect(statSync(file).mode & 0o777).toBe(0o600);
    const { tokens } = parseAccessRules(readFileSync(access, 'utf8'));
    expect(tokens.get(tokenId(readFileSync(file, 'utf8').trim())!)?.principal.name).toBe(name);
  }
  expect(parseAccessRules(readFileSync(access, 'utf8')).tokens.size).toBe(2);
});

it('refuses to replace a token, a second entry of the same name, and a file with other contents', async () => {
  const [file, access, other] = ['a.token', 'a.json', 'b.json'].map((name) => join(directory, name)) as [
    string,
    string,
    string,
  ];
  await create('alice', '--token-to', file, '--entry-to', access);
  const before = readFileSync(access, 'utf8');
  writeFileSync(other, 'not JSON');
  for (const [flags, message] of [
    [['--token-to', file, '--entry-to', join(directory, 'c.json')], 'cannot write'],
    [
      ['--token-to', join(directory, 'c.token'), '--entry-to', access],
      "'alice' is in the access file already; --rotate",
    ],
    [['--entry-to', other], 'is not JSON'],
  ] as const) {
    const { status, stdout, stderr } = await create('alice', ...flags);
    expect([status, stdout]).toEqual([3, '']);
    expect(stderr).toContain(message);
  }
  expect(readFileSync(access, 'utf8')).toBe(before);
  expect(() => statSync(join(directory, 'c.token'))).toThrow('ENOENT');
});
